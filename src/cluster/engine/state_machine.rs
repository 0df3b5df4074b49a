//! The node's apply thread as the engine's state machine. A snapshot is only a position: a follower that needs one fetches the state
//! itself and restarts with it.

use std::io;
use std::sync::Arc;

use futures_util::{Stream, TryStreamExt as _};
use holdfast_core::cluster::Cluster;
use holdfast_core::entry::Entry;
use holdfast_core::keys::Key;
use holdfast_core::view::ViewExt as _;
use holdfast_store::node::Node;
use openraft::entry::RaftEntry as _;
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::type_config::alias::{SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use openraft::{RaftSnapshotBuilder, Snapshot, StoredMembership};
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use super::log_store::LogStore;
use super::types::{LogId, Types, log_id_of, membership_of};
use crate::limits;
use crate::wire::Position;

type Meta = SnapshotMetaOf<Types>;

pub(super) struct StateMachine {
    node: Node,
    log: LogStore,
    /// What was handed to the apply thread.
    applied: Meta,
    snapshot: Arc<Mutex<Option<Meta>>>,
    batches: Arc<Semaphore>,
}

impl StateMachine {
    pub(super) fn new(node: Node, log: LogStore) -> io::Result<Self> {
        let at = node.projection().applied();
        let row = node.projection().row::<Cluster>(Key::Cluster).map_err(io::Error::other)?;
        let stored = |row: Arc<Cluster>| {
            StoredMembership::new(Some(log_id_of(Position { epoch: row.epoch, index: row.index })), membership_of(&row))
        };
        let applied = Meta {
            last_log_id: Some(log_id_of(Position { epoch: at.epoch, index: at.index })),
            last_membership: row.map(stored).unwrap_or_default(),
        };
        let batches = Arc::new(Semaphore::new(holdfast_store::limits::BATCHES_WAITING_ALONE_MAX));
        Ok(Self { node, log, applied, snapshot: Arc::default(), batches })
    }

    /// A majority may have a record before this node's own disk does.
    async fn hand_over(&self, entries: Vec<Entry>) -> io::Result<()> {
        let Some(last) = entries.last() else { return Ok(()) };
        self.log.wait_until_durable(last.index).await;
        let permit = self.batches.clone().acquire_owned().await.map_err(io::Error::other)?;
        self.node.apply_committed(entries, permit);
        Ok(())
    }
}

impl RaftStateMachine<Types> for StateMachine {
    type SnapshotData = ();
    type SnapshotBuilder = SnapshotBuilder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembershipOf<Types>)> {
        Ok((self.applied.last_log_id, self.applied.last_membership.clone()))
    }

    async fn apply<S>(&mut self, mut records: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + Send,
    {
        let (mut entries, mut bytes) = (Vec::new(), 0);
        while let Some((record, responder)) = records.try_next().await? {
            self.applied.last_log_id = Some(record.log_id());
            if let Some(membership) = record.get_membership() {
                self.applied.last_membership = StoredMembership::new(self.applied.last_log_id, membership);
            }
            // Only changes of the membership listen here; commands are answered by their tickets.
            if let Some(responder) = responder {
                responder.send(());
            }
            bytes += record.entry.payload.len();
            entries.push(record.entry);
            if entries.len() == limits::RAFT_BATCH_RECORDS_MAX || bytes >= limits::RAFT_BATCH_BYTES {
                self.hand_over(std::mem::take(&mut entries)).await?;
                bytes = 0;
            }
        }
        self.hand_over(entries).await
    }

    async fn get_snapshot_builder(&mut self) -> SnapshotBuilder {
        SnapshotBuilder { meta: self.applied.clone(), current: self.snapshot.clone() }
    }

    async fn install_snapshot(&mut self, _meta: &Meta, (): ()) -> io::Result<()> {
        Err(io::Error::other("a snapshot is installed only by a restart"))
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<Types, ()>>> {
        Ok(self.snapshot.lock().clone().map(|meta| Snapshot { meta, snapshot: () }))
    }
}

pub(super) struct SnapshotBuilder {
    meta: Meta,
    current: Arc<Mutex<Option<Meta>>>,
}

impl RaftSnapshotBuilder<Types> for SnapshotBuilder {
    type SnapshotData = ();

    async fn build_snapshot(&mut self) -> io::Result<SnapshotOf<Types, ()>> {
        *self.current.lock() = Some(self.meta.clone());
        Ok(Snapshot { meta: self.meta.clone(), snapshot: () })
    }
}
