//! The node's side of a Raft cluster. The engine decides what is appended and what is committed; the log thread and the apply thread do
//! it. Must never apply a record that is not durable here, so the state is never ahead of the log.

use std::pin::Pin;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use holdfast_core::command::Envelope;
use holdfast_core::entry::Entry;

use super::writer::{Batch, LogThread};
use super::{Node, ProposeError, ReplyTo, Role};
use crate::limits;
use crate::oplog::LogError;
use crate::projection::Applied;

/// What takes the place of the proposal queue in a cluster. No method blocks.
pub trait Consensus: Send + Sync {
    /// Has a command that passed the check logged by the leader, once.
    ///
    /// # Errors
    /// What is known at once; `reply` is then dropped unused.
    fn submit(&self, envelope: &Envelope, reply: ReplyTo) -> Result<(), ProposeError>;

    /// Checks a command again after a barrier: the state that refused it may be behind.
    ///
    /// # Errors
    /// As [`Consensus::submit`].
    fn check_again(&self, envelope: &Envelope, reply: ReplyTo) -> Result<(), ProposeError>;

    /// Whether a majority of the voters has room on its disks.
    fn has_room(&self) -> bool;

    /// Logs a state hash if this node leads.
    fn record_state_hash(&self, payload: Bytes);

    /// Who waits at this node for each of these entries, which are committed.
    fn replies(&self, entries: &[Entry]) -> Vec<ReplyTo>;

    /// Everything up to this entry is applied, and its events are published.
    fn published(&self, entry: &Entry);

    /// The index of the last entry that was [`published`](Consensus::published).
    fn published_index(&self) -> u64;

    /// Resolves when everything that was committed before the call is published here (`true`), or that cannot be confirmed.
    fn barrier(&self) -> Pin<Box<dyn Future<Output = bool> + Send>>;
}

/// Something that the log thread does for the engine. Tasks are done in order.
pub enum LogTask {
    /// Appends entries.
    Append(Vec<Entry>),
    /// Removes the entries above this index.
    Truncate(u64),
    /// Writes another file that must keep its order with the log: the vote.
    Write(Box<dyn Fn() -> std::io::Result<()> + Send>),
}

/// Called when a task is durable; dropped if the node stops first.
pub type TaskDone = Box<dyn FnOnce() + Send>;

impl Node {
    /// Whether the node answers writes and keeps sessions.
    #[must_use]
    pub fn serves(&self) -> bool {
        self.role() == Role::Active
    }

    /// Whether the node does the work that must be done once. Only in a cluster is that less than serving.
    #[must_use]
    pub fn leads(&self) -> bool {
        self.serves() && (!self.is_clustered() || self.shared.leading.load(Ordering::Relaxed))
    }

    /// Whether the node belongs to a Raft cluster.
    #[must_use]
    pub fn is_clustered(&self) -> bool {
        self.shared.consensus.is_some()
    }

    /// A log position beyond which no read has seen anything.
    #[must_use]
    pub fn position(&self) -> u64 {
        self.shared.projection.applied().index
    }

    /// Waits until everything that was acknowledged before, by any node, is applied here.
    ///
    /// # Errors
    /// [`ProposeError::NotActive`] on a node that does not serve, and without a majority.
    pub async fn barrier(&self) -> Result<(), ProposeError> {
        let passed = match &self.shared.consensus {
            Some(consensus) if self.serves() => consensus.barrier().await,
            _ => self.serves(),
        };
        passed.then_some(()).ok_or(ProposeError::NotActive)
    }

    /// Waits until a node of a cluster has reached a position that a client has seen. A position that the cluster does not have, as
    /// after a restore, costs one barrier.
    ///
    /// # Errors
    /// As [`Node::barrier`].
    pub async fn reach(&self, position: u64) -> Result<(), ProposeError> {
        match &self.shared.consensus {
            Some(consensus) if consensus.published_index() < position => self.barrier().await,
            _ => Ok(()),
        }
    }

    /// Says what a node of a cluster is now, and in which epoch.
    pub fn set_standing(&self, serves: bool, leads: bool, epoch: u64) {
        self.shared.leading.store(leads, Ordering::Relaxed);
        self.shared.epoch.store(epoch, Ordering::Release);
        let mut role = self.shared.role.write();
        *role = if serves { Role::Active } else { Role::Standby };
        self.shared.tell_role(*role);
    }

    /// Hands a task to the log thread.
    pub fn log_task(&self, task: LogTask, done: TaskDone) {
        self.shared.queue.push_task((task, done));
        self.kick();
    }

    /// Hands entries that are committed, and durable here, to the apply thread. `permit` is dropped when they are applied; the caller
    /// has at most [`limits::BATCHES_WAITING_ALONE_MAX`] of them.
    pub fn apply_committed(&self, entries: Vec<Entry>, permit: tokio::sync::OwnedSemaphorePermit) {
        let (Some(last), Some(batches)) = (entries.last(), self.shared.committed.lock().clone()) else { return };
        self.shared.gate.commit(last.index);
        self.shared.gate.enter(usize::MAX, 0);
        // The apply thread is gone only when it has stopped the process.
        drop(batches.send(Batch { entries, replies: Vec::new(), term: u64::MAX, _permit: Some(permit) }));
        self.kick();
    }
}

impl LogThread {
    /// Does the engine's tasks; appends that follow each other share one write. Returns false when the thread must end.
    pub(super) fn run_tasks(&mut self, tasks: Vec<(LogTask, TaskDone)>) -> bool {
        let bytes = |entries: &[Entry]| entries.iter().map(|entry| entry.payload.len()).sum::<usize>();
        let mut tasks = tasks.into_iter().peekable();
        while let Some((mut task, done)) = tasks.next() {
            let mut waiting = vec![done];
            if let LogTask::Append(entries) = &mut task {
                let mut total = bytes(entries);
                while total < limits::COMMIT_BYTES_MAX
                    && let Some((LogTask::Append(more), done)) =
                        tasks.next_if(|next| matches!(next.0, LogTask::Append(_)))
                {
                    total += bytes(&more);
                    entries.extend(more);
                    waiting.push(done);
                }
            }
            let shared = self.shared.clone();
            match shared.disk.during(|| self.run_when_there_is_room(&task)) {
                Ok(true) => waiting.into_iter().for_each(|done| done()),
                Ok(false) => return false,
                Err(reason) => {
                    shared.fatal(&reason);
                    return false;
                }
            }
        }
        true
    }

    /// A task cannot be refused, so a full disk is waited for like one that hangs. `false`: the node stops.
    fn run_when_there_is_room(&mut self, task: &LogTask) -> Result<bool, String> {
        let mut written = 0;
        while !self.run_task(task, &mut written)? {
            self.shared.accepting.store(false, Ordering::Relaxed);
            if self.shared.queue.closes_within(Duration::from_millis(limits::DISK_FULL_RETRY_MS)) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// `false`: the disk is full. `written` counts the entries of an append that are in the log.
    fn run_task(&mut self, task: &LogTask, written: &mut usize) -> Result<bool, String> {
        let done = match task {
            LogTask::Append(entries) => self.append_rest(entries, written),
            LogTask::Truncate(index) => self.truncate(*index),
            LogTask::Write(write) => {
                use std::io::ErrorKind::{QuotaExceeded, StorageFull};
                return match write() {
                    Err(error) if matches!(error.kind(), StorageFull | QuotaExceeded) => Ok(false),
                    other => other.map(|()| true).map_err(|error| format!("cannot write the vote: {error}")),
                };
            }
        };
        match done {
            Err(LogError::DiskFull { .. }) => Ok(false),
            other => other.map(|()| true).map_err(|error| error.to_string()),
        }
    }

    fn truncate(&mut self, index: u64) -> Result<(), LogError> {
        let epoch = self.shared.reader.position_at(index).map_or(0, |kept| kept.epoch);
        self.shared.watermark.note_truncation(self.log.position().into(), Applied { epoch, index });
        self.log.truncate_after(index)
    }

    fn append_rest(&mut self, entries: &[Entry], written: &mut usize) -> Result<(), LogError> {
        while *written < entries.len() {
            let mut bytes = 0;
            let fits = |entry: &&Entry| {
                bytes += entry.payload.len();
                bytes <= limits::LOG_APPEND_BYTES_MAX / 2
            };
            let count = entries[*written..].iter().take(limits::PROPOSALS_MAX).take_while(fits).count();
            let appended = self.log.append(&entries[*written..*written + count])?;
            holdfast_base::ops::metrics::record_commit(count, appended.fsync);
            self.shared.watermark.note_durable(appended.after.into());
            *written += count;
        }
        Ok(())
    }
}
