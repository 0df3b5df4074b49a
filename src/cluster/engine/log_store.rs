//! The operation log as the engine's log. The newest records stay in memory, because the engine reads them before their fsync.
//!
//! - Appends, truncations and votes reach the disk in the order of the calls.
//! - An append is reported only after its fsync.
//! - Purging only hides records from the engine; whoever trims the log removes the segments afterwards.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::io;
use std::ops::{Bound, Range, RangeBounds};
use std::sync::Arc;

use futures_util::{Stream, StreamExt as _, TryStreamExt as _, stream};
use holdfast_base::workers::blocking;
use holdfast_core::entry::Entry;
use holdfast_core::ids::Hlc;
use holdfast_store::node::{LogTask, Node, TaskDone};
use holdfast_store::oplog::LogReader;
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::{LogState, RaftLogReader};
use parking_lot::Mutex;
use tokio::sync::{oneshot, watch};

use super::types::{LogId, Record, Types, Vote, log_id_of, position_of, vote_of, wire_vote};
use crate::batch;
use crate::limits::{self, ms};
use crate::vote::VoteFile;
use crate::wire::{self, Position};

/// Who owns the log's writer.
pub(super) trait LogOwner: Send + Sync {
    fn run(&self, task: LogTask, done: TaskDone);
    fn reader(&self) -> LogReader;
    /// Whether reads must stay on the caller's thread, as in a simulation.
    fn is_inline(&self) -> bool;
}

impl LogOwner for Node {
    fn run(&self, task: LogTask, done: TaskDone) {
        self.log_task(task, done);
    }

    fn reader(&self) -> LogReader {
        self.log().clone()
    }

    fn is_inline(&self) -> bool {
        Self::is_inline(self)
    }
}

/// The end of the log, including what is not durable yet.
struct Tail {
    /// They end at `last`.
    entries: VecDeque<Entry>,
    bytes: usize,
    last: Position,
    purged: Position,
    /// No record has a higher one.
    clock: Hlc,
}

const fn size(entry: &Entry) -> usize {
    entry.payload.len() + size_of::<Entry>()
}

struct Shared {
    owner: Arc<dyn LogOwner>,
    vote: Arc<VoteFile>,
    tail: Mutex<Tail>,
    durable: watch::Sender<u64>,
    now_ms: Box<dyn Fn() -> u64 + Send + Sync>,
}

/// Clones share it.
#[derive(Clone)]
pub(super) struct LogStore(Arc<Shared>);

impl LogStore {
    /// The engine sees the records above `purged`.
    pub(super) fn new(
        owner: Arc<dyn LogOwner>,
        vote: Arc<VoteFile>,
        purged: Position,
        now_ms: Box<dyn Fn() -> u64 + Send + Sync>,
    ) -> Self {
        let end = owner.reader().last_position();
        let last = Position { epoch: end.epoch, index: end.index };
        let tail = Mutex::new(Tail { entries: VecDeque::new(), bytes: 0, last, purged, clock: end.hlc });
        Self(Arc::new(Shared { owner, vote, tail, durable: watch::Sender::new(end.index), now_ms }))
    }

    pub(super) fn last(&self) -> Position {
        self.0.tail.lock().last
    }

    pub(super) fn clock(&self) -> Hlc {
        self.0.tail.lock().clock
    }

    pub(super) async fn wait_until_durable(&self, index: u64) {
        // The sender lives as long as this store.
        drop(self.0.durable.subscribe().wait_for(|durable| *durable >= index).await);
    }

    /// The first records of the range that the log has: at most one batch, and at least one if there is any.
    async fn read_batch(&self, range: Range<u64>) -> io::Result<Vec<Record>> {
        let on_disk = {
            let tail = self.0.tail.lock();
            let (start, end) = (range.start.max(tail.purged.index + 1), range.end.min(tail.last.index + 1));
            let first_kept = tail.last.index + 1 - tail.entries.len() as u64;
            if start >= end {
                return Ok(Vec::new());
            }
            if start >= first_kept {
                let kept = tail.entries.range((start - first_kept) as usize..(end - first_kept) as usize);
                return batch::take(kept.cloned().map(Ok));
            }
            start..end.min(first_kept)
        };
        let reader = self.0.owner.reader();
        blocking(self.0.owner.is_inline(), move || batch::read(&reader, on_disk)).await
    }

    fn read<R: RangeBounds<u64>>(&self, range: &R) -> impl Stream<Item = io::Result<Record>> + Send + use<R> {
        let start = match range.start_bound() {
            Bound::Included(start) => *start,
            Bound::Excluded(start) => start + 1,
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(end) => end.saturating_add(1),
            Bound::Excluded(end) => *end,
            Bound::Unbounded => u64::MAX,
        };
        let batches = stream::try_unfold((self.clone(), start), move |(store, start)| async move {
            let records = store.read_batch(start..end).await?;
            let next = records.last().map(|record| record.entry.index + 1);
            io::Result::Ok(next.map(|next| (stream::iter(records).map(Ok), (store, next))))
        });
        batches.try_flatten()
    }

    async fn run(&self, task: LogTask) -> io::Result<()> {
        let (done, finished) = oneshot::channel();
        self.0.owner.run(task, Box::new(move || _ = done.send(())));
        finished.await.map_err(|_| io::Error::other("the log is closed"))
    }
}

impl RaftLogReader<Types> for LogStore {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + Send>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<Record>> {
        let records = self.read(&range);
        records.try_collect().await
    }

    async fn entries_stream<R: RangeBounds<u64> + Clone + Debug + Send>(
        &mut self,
        range: R,
    ) -> impl Stream<Item = io::Result<Record>> + Send {
        self.read(&range)
    }

    /// An error here would stop the engine. The damage is known to the log by now, so this node gives way and is filled again.
    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Record>> {
        let read = self.read_batch(start..end).await;
        if let Err(error) = &read {
            tracing::warn!(start, %error, "cannot read records for a follower");
            tokio::time::sleep(ms(limits::CLUSTER_CALL_MS_MAX)).await;
        }
        Ok(read.unwrap_or_default())
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        let ballot = self.0.vote.ballot();
        Ok((ballot.epoch > 0).then(|| vote_of(wire::Vote { epoch: ballot.epoch, committed: ballot.committed })))
    }
}

impl RaftLogStorage<Types> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        let tail = self.0.tail.lock();
        Ok(LogState { last_purged_log_id: Some(log_id_of(tail.purged)), last_log_id: Some(log_id_of(tail.last)) })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let (file, vote) = (self.0.vote.clone(), wire_vote(vote));
        let write = move || file.update(|ballot| (ballot.epoch, ballot.committed) = (vote.epoch, vote.committed));
        self.run(LogTask::Write(Box::new(write))).await
    }

    async fn append<I>(&mut self, records: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = Record> + Send,
    {
        let mut entries: Vec<Entry> = records.into_iter().map(|record| record.entry).collect();
        let last = {
            let mut tail = self.0.tail.lock();
            for entry in &mut entries {
                if entry.hlc == Hlc(0) {
                    entry.hlc = tail.clock.next((self.0.now_ms)());
                }
                (tail.clock, tail.last) = (tail.clock.max(entry.hlc), Position::of(entry));
                tail.bytes += size(entry);
                tail.entries.push_back(entry.clone());
            }
            let durable = *self.0.durable.borrow();
            while tail.bytes > limits::RAFT_TAIL_BYTES
                && let Some(oldest) = tail.entries.pop_front_if(|oldest| oldest.index <= durable)
            {
                tail.bytes -= size(&oldest);
            }
            tail.last.index
        };
        let durable = self.0.durable.clone();
        let done = move || {
            durable.send_replace(last);
            callback.io_completed(Ok(()));
        };
        self.0.owner.run(LogTask::Append(entries), Box::new(done));
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let last = {
            let mut tail = self.0.tail.lock();
            let last = last.as_ref().map_or(tail.purged, position_of);
            if last.index >= tail.last.index {
                return Ok(());
            }
            tracing::info!(
                after = last.index,
                records = tail.last.index - last.index,
                "truncating uncommitted records"
            );
            while let Some(newest) = tail.entries.pop_back_if(|newest| newest.index > last.index) {
                tail.bytes -= size(&newest);
            }
            tail.last = last;
            last
        };
        self.run(LogTask::Truncate(last.index)).await?;
        self.0.durable.send_replace(last.index);
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        let mut tail = self.0.tail.lock();
        if upto.index > tail.last.index {
            return Err(io::Error::other("the log cannot begin beyond its end: its chain hash is not known there"));
        }
        tail.purged = tail.purged.max(position_of(&upto));
        Ok(())
    }
}
