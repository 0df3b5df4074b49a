//! openraft's storage suite, on the real log and vote file. The suite counts from 0 and begins a log anywhere, so `Shifted` adds one to
//! each index and makes a new log where the suite jumps. It also applies records that are in no log, so its state machine is in memory;
//! ours runs in the simulation.

use std::fmt::Debug;
use std::io;
use std::ops::RangeBounds;
use std::sync::Arc;

use futures_util::{Stream, TryStreamExt as _};
use holdfast_store::node::{LogTask, TaskDone};
use holdfast_store::oplog::{LogOptions, LogPosition, LogReader, LogWriter};
use openraft::entry::RaftEntry as _;
use openraft::storage::{EntryResponder, IOFlushed, RaftLogStorage, RaftStateMachine};
use openraft::testing::log::{StoreBuilder, Suite};
use openraft::type_config::alias::{SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use openraft::{LogState, RaftLogReader, RaftSnapshotBuilder, Snapshot, StorageError, StoredMembership};
use parking_lot::Mutex;
use tempfile::TempDir;

use super::log_store::{LogOwner, LogStore};
use super::types::{LogId, Record, Types, Vote, position_of};
use crate::wire::Position;
use crate::{Ballot, VoteFile};

impl LogOwner for Mutex<LogWriter> {
    fn run(&self, task: LogTask, done: TaskDone) {
        match task {
            LogTask::Append(entries) => drop(self.lock().append(&entries).unwrap()),
            LogTask::Truncate(index) => self.lock().truncate_after(index).unwrap(),
            LogTask::Write(write) => write().unwrap(),
        }
        done();
    }

    fn reader(&self) -> LogReader {
        self.lock().reader()
    }

    fn is_inline(&self) -> bool {
        true
    }
}

#[derive(Clone)]
struct Shifted {
    dir: Arc<TempDir>,
    vote: Arc<VoteFile>,
    store: Arc<Mutex<LogStore>>,
    /// Whether the suite has purged, as opposed to having begun its log at a later index.
    has_purged: bool,
}

fn up(id: LogId) -> LogId {
    LogId { index: id.index + 1, ..id }
}

fn down(id: LogId) -> Option<LogId> {
    Some(LogId { index: id.index.checked_sub(1)?, ..id })
}

fn store_after(dir: &TempDir, vote: &Arc<VoteFile>, before: Position) -> LogStore {
    let options =
        LogOptions { segment_bytes: 4_096, ..LogOptions::new(dir.path().join(before.index.to_string()), [7; 16]) };
    let start = LogPosition { index: before.index, epoch: before.epoch, ..LogPosition::default() };
    LogStore::new(
        Arc::new(Mutex::new(LogWriter::create_after(options, start).unwrap())),
        vote.clone(),
        before,
        Box::new(|| 0),
    )
}

impl Shifted {
    fn store(&self) -> LogStore {
        self.store.lock().clone()
    }

    fn begin_after(&self, before: Position) {
        *self.store.lock() = store_after(&self.dir, &self.vote, before);
    }
}

impl RaftLogReader<Types> for Shifted {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + Send>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<Record>> {
        let shifted = (range.start_bound().map(|start| start + 1), range.end_bound().map(|end| end + 1));
        let mut records = self.store().try_get_log_entries(shifted).await?;
        records.iter_mut().for_each(|record| record.entry.index -= 1);
        Ok(records)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        self.store().read_vote().await
    }
}

impl RaftLogStorage<Types> for Shifted {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let state = self.store().get_log_state().await?;
        let last_purged_log_id = state.last_purged_log_id.and_then(down).filter(|_| self.has_purged);
        Ok(LogState { last_purged_log_id, last_log_id: state.last_log_id.and_then(down) })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        self.store().save_vote(vote).await
    }

    async fn append<I: IntoIterator<Item = Record> + Send>(
        &mut self,
        records: I,
        callback: IOFlushed<Types>,
    ) -> io::Result<()> {
        let mut records: Vec<Record> = records.into_iter().collect();
        records.iter_mut().for_each(|record| record.entry.index += 1);
        if records[0].entry.index > self.store().last().index + 1 {
            self.begin_after(Position { epoch: 0, index: records[0].entry.index - 1 });
        }
        self.store().append(records, callback).await
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        self.store().truncate_after(last.map(up)).await
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        self.has_purged = true;
        if up(upto).index > self.store().last().index {
            self.begin_after(position_of(&up(upto)));
        }
        self.store().purge(up(upto)).await
    }
}

#[derive(Clone, Default)]
struct Memory {
    applied: SnapshotMetaOf<Types>,
    snapshot: Arc<Mutex<Option<SnapshotMetaOf<Types>>>>,
}

impl RaftStateMachine<Types> for Memory {
    type SnapshotData = ();
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembershipOf<Types>)> {
        Ok((self.applied.last_log_id, self.applied.last_membership.clone()))
    }

    async fn apply<S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + Send>(
        &mut self,
        mut records: S,
    ) -> io::Result<()> {
        while let Some((record, responder)) = records.try_next().await? {
            self.applied.last_log_id = Some(record.log_id());
            if let Some(membership) = record.get_membership() {
                self.applied.last_membership = StoredMembership::new(self.applied.last_log_id, membership);
            }
            responder.into_iter().for_each(|responder| responder.send(()));
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<Types>, (): ()) -> io::Result<()> {
        self.applied = meta.clone();
        self.build_snapshot().await.map(drop)
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<Types, ()>>> {
        Ok(self.snapshot.lock().clone().map(|meta| Snapshot { meta, snapshot: () }))
    }
}

impl RaftSnapshotBuilder<Types> for Memory {
    type SnapshotData = ();

    async fn build_snapshot(&mut self) -> io::Result<SnapshotOf<Types, ()>> {
        *self.snapshot.lock() = Some(self.applied.clone());
        Ok(Snapshot { meta: self.applied.clone(), snapshot: () })
    }
}

struct Builder;

impl StoreBuilder<Types, Shifted, Memory> for Builder {
    async fn build(&self) -> Result<((), Shifted, Memory), StorageError<Types>> {
        let dir = Arc::new(tempfile::tempdir().unwrap());
        VoteFile::create(dir.path(), Ballot::default()).unwrap();
        let vote = Arc::new(VoteFile::open(dir.path()).unwrap().unwrap());
        let store = Arc::new(Mutex::new(store_after(&dir, &vote, Position::default())));
        Ok(((), Shifted { dir, vote, store, has_purged: false }, Memory::default()))
    }
}

#[tokio::test]
async fn the_log_passes_the_engines_storage_suite() {
    Box::pin(Suite::test_all(Builder)).await.unwrap();
}

#[test]
fn a_command_that_reaches_the_engine_in_another_epoch_is_not_logged() {
    let (kind, payload) = (holdfast_core::entry::EntryKind::Command, bytes::Bytes::from_static(b"command"));
    let proposal =
        super::Proposal { epoch: 0x2_0001, hlc: Default::default(), origin: Default::default(), kind, payload };
    let logged = |epoch| {
        Record::new_normal(super::types::log_id_of(Position { epoch, index: 9 }), proposal.clone()).entry.payload
    };
    assert_eq!((&logged(0x2_0001)[..], &logged(0x4_0001)[..]), (&b"command"[..], &b""[..]));
}
