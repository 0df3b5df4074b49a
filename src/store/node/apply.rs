//! The apply thread: takes durable batches in order, waits until they are committed, applies each entry to the state, publishes
//! the events and answers whoever waits. The only caller of the rules, so they need no lock.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::Receiver;
use std::task::Waker;

use holdfast_core::command::{LEVEL, StateHashRecord};
use holdfast_core::entry::{Digest, Entry, EntryKind};
use holdfast_core::machine::{Applied, Machine};
use holdfast_core::records::FORMAT_SAME_BYTES;
use prost::Message as _;

use super::contents;
use super::gate::Waited;
use super::queue::Proposal;
use super::writer::{Batch, refuse_all};
use super::{Answer, EventSink, ProposeError, Published, ReplyTo, Shared};
use crate::limits;
use crate::projection::Staged;

/// Applies entries one by one; shared by the apply thread and the replay at start.
pub(super) struct Applier {
    pub(super) shared: Arc<Shared>,
    machine: Machine,
    state: Staged,
    pub(super) sink: Arc<dyn EventSink>,
}

impl Applier {
    pub(super) fn new(shared: Arc<Shared>, sink: Arc<dyn EventSink>) -> Self {
        Self { state: Staged::new(shared.projection.clone()), shared, machine: Machine::default(), sink }
    }

    /// Applies one entry. Readers see it after [`Applier::commit`] at the latest. `Err` is the reason to stop the process.
    pub(super) fn apply(&mut self, entry: &Entry, events: &mut Vec<Published>) -> Result<Applied, String> {
        let mut applied = self.machine.apply(entry, &self.state).map_err(|e| e.to_string())?;
        let (new_contents, released_contents) = contents::added_and_released(&applied.writes);
        let position = crate::projection::Applied { index: entry.index, epoch: entry.epoch };
        self.state.stage(position, std::mem::take(&mut applied.writes)).map_err(|e| e.to_string())?;
        // Other threads learn of these before the chunk ends, and then read the state.
        if entry.kind == EntryKind::EpochStarted || !new_contents.is_empty() || !released_contents.is_empty() {
            self.state.commit().map_err(|e| e.to_string())?;
            self.shared.new_contents.note(new_contents);
            self.shared.released_contents.note(released_contents);
            self.shared.applied.store(entry.index, Ordering::Release);
        }
        if let Some((index, recorded)) = applied.recorded_hash {
            self.compare(index, recorded);
        }
        let at_ms = entry.unix_ms();
        let happened = std::mem::take(&mut applied.events);
        events.extend(happened.into_iter().map(|event| Published { pos: entry.index, at_ms, event }));
        Ok(applied)
    }

    /// Commits the applied entries, the last of which has this index.
    pub(super) fn commit(&self, index: u64) -> Result<(), String> {
        self.state.commit().map_err(|e| e.to_string())?;
        self.shared.applied.store(index, Ordering::Release);
        Ok(())
    }

    /// Compares a recorded state hash with our own at that index. A difference is an alarm, not a reason to stop: the
    /// log is still right, and the state can be rebuilt from it.
    fn compare(&self, index: u64, recorded: Digest) {
        match self.shared.projection.state_hash_at(index) {
            Some(own) if own.to_bytes() != recorded => {
                metrics::counter!(holdfast_base::ops::metrics::STATE_MISMATCHES_TOTAL).increment(1);
                self.shared.mismatches.fetch_add(1, Ordering::Relaxed);
                tracing::error!(
                    index,
                    "the state differs from the recorded state hash; stop the server, delete state/ in the data \
                     directory and start it again: the state is rebuilt from the log"
                );
            }
            _ => {}
        }
    }
}

/// The apply thread's own state.
pub(super) struct ApplyThread {
    pub(super) applier: Applier,
    pub(super) batches: Receiver<Batch>,
    /// Entries that were in the log at the start but not known to be committed: the next one and the last.
    pub(super) backlog: Option<(u64, u64)>,
    /// A batch that is not committed yet: only without threads.
    pub(super) kept: Option<Batch>,
}

impl ApplyThread {
    /// Runs until the log thread is gone; then writes the last checkpoint.
    pub(super) fn run(mut self) {
        let result = self.run_backlog().and_then(|()| {
            while let Ok(mut batch) = self.batches.recv() {
                let shared = Arc::clone(&self.applier.shared);
                while let Some(last) = batch.entries.last().map(|entry| entry.index) {
                    let waited = shared.gate.wait(last, batch.term);
                    if self.settle(&mut batch, waited)? {
                        break;
                    }
                }
                shared.gate.leave();
            }
            Ok(())
        });
        let closed = result.and_then(|()| self.applier.shared.projection.clone().close().map_err(|e| e.to_string()));
        match closed {
            Ok(()) => self.applier.shared.watermark.close(),
            Err(reason) => self.applier.shared.fatal(&reason),
        }
    }

    /// Applies what can be applied now. Returns whether that was anything.
    pub(super) fn turn(&mut self) -> Result<bool, String> {
        let shared = Arc::clone(&self.applier.shared);
        let mut moved = false;
        while let Some((next, end)) = self.backlog {
            let Some(Waited::Committed(committed)) = shared.gate.poll(next, u64::MAX) else { return Ok(moved) };
            self.apply_from_log(next, committed.min(end))?;
            moved = true;
        }
        while let Some(mut batch) = self.kept.take().or_else(|| self.batches.try_recv().ok()) {
            let Some(last) = batch.entries.last().map(|entry| entry.index) else { continue };
            let Some(waited) = shared.gate.poll(last, batch.term) else {
                self.kept = Some(batch);
                break;
            };
            moved = true;
            if self.settle(&mut batch, waited)? {
                shared.gate.leave();
            } else {
                self.kept = Some(batch);
            }
        }
        Ok(moved)
    }

    /// Applies the entries that were in the log at the start as they turn out to be committed.
    fn run_backlog(&mut self) -> Result<(), String> {
        while let Some((next, end)) = self.backlog {
            match self.applier.shared.gate.wait(next, u64::MAX) {
                Waited::Committed(committed) => self.apply_from_log(next, committed.min(end))?,
                Waited::Stopping | Waited::SteppedDown => self.backlog = None,
            }
        }
        Ok(())
    }

    fn apply_from_log(&mut self, next: u64, last: u64) -> Result<(), String> {
        let entries = self.applier.shared.reader.read_from(next).map_err(|e| e.to_string())?;
        let mut chunk = Vec::with_capacity(limits::APPLY_CHUNK_ENTRIES);
        for entry in entries.take((last + 1 - next) as usize) {
            chunk.push(entry.map_err(|e| e.to_string())?);
            if chunk.len() == limits::APPLY_CHUNK_ENTRIES {
                self.apply_chunk(&std::mem::take(&mut chunk), &mut std::iter::empty())?;
            }
        }
        self.apply_chunk(&chunk, &mut std::iter::empty())?;
        self.backlog = self.backlog.map(|(_, end)| (last + 1, end)).filter(|(next, end)| next <= end);
        Ok(())
    }

    /// Does what the end of a wait asks for. Returns true when the batch is done with.
    fn settle(&mut self, batch: &mut Batch, waited: Waited) -> Result<bool, String> {
        let replies = match &self.applier.shared.consensus {
            Some(consensus) => consensus.replies(&batch.entries),
            None => std::mem::take(&mut batch.replies),
        };
        match waited {
            Waited::Committed(_) => {
                let mut replies = replies.into_iter();
                for chunk in batch.entries.chunks(limits::APPLY_CHUNK_ENTRIES) {
                    self.apply_chunk(chunk, &mut replies)?;
                }
                Ok(true)
            }
            Waited::SteppedDown => {
                // The next active may have these entries: then they are applied when it says so.
                refuse_all(replies, || ProposeError::NotActive);
                batch.term = u64::MAX;
                Ok(false)
            }
            Waited::Stopping => {
                refuse_all(replies, || ProposeError::Stopping);
                Ok(true)
            }
        }
    }

    /// Applies and commits some entries, then delivers their events and answers together, then wakes each session once.
    fn apply_chunk(&mut self, entries: &[Entry], replies: &mut impl Iterator<Item = ReplyTo>) -> Result<(), String> {
        let Some(last) = entries.last() else { return Ok(()) };
        self.applier.shared.watermark.note_applied(crate::projection::Applied { epoch: last.epoch, index: last.index });
        let mut events = Vec::with_capacity(entries.len());
        let mut answers = Vec::with_capacity(entries.len());
        let mut pos = 0;
        for entry in entries {
            let applied = self.applier.apply(entry, &mut events)?;
            pos = entry.index;
            if let Some(reply) = replies.next().filter(|reply| !matches!(reply, ReplyTo::Nobody)) {
                answers.push((reply, Answer { outcome: applied.outcome, pos }));
            }
            if entry.index.is_multiple_of(limits::STATE_HASH_EVERY) {
                self.record_state_hash(entry.index);
            }
            if entry.kind == EntryKind::EpochStarted {
                self.applier.shared.epoch_applied(entry.epoch);
            }
        }
        self.applier.commit(pos)?;
        let mut wakes = Vec::new();
        self.applier.sink.publish(&events, pos, &mut wakes);
        if let Some(consensus) = &self.applier.shared.consensus {
            consensus.published(last);
        }
        for (reply, answer) in answers {
            reply.deliver(Ok(answer), &mut wakes);
        }
        wakes.into_iter().for_each(Waker::wake);
        Ok(())
    }

    /// Writes our state hash into the log, for every later reader to compare with.
    fn record_state_hash(&self, index: u64) {
        let shared = &self.applier.shared;
        // A member of version 0.1 compares any hash with its own: none while it would have other bytes for the same state.
        if FORMAT_SAME_BYTES > 1 && shared.level.load(Ordering::Relaxed) < LEVEL {
            return;
        }
        let Some(hash) = shared.projection.state_hash_at(index) else { return };
        let same_bytes = (FORMAT_SAME_BYTES > 1).then_some(FORMAT_SAME_BYTES);
        let record = StateHashRecord { index, hash: hash.to_bytes().to_vec().into(), same_bytes };
        if let Some(consensus) = &shared.consensus {
            return consensus.record_state_hash(record.encode_to_vec().into());
        }
        let proposal = Proposal::internal(EntryKind::StateHash, record.encode_to_vec().into(), ReplyTo::Nobody);
        // Refused while the node stops, and on a standby: the active records its own.
        drop(shared.queue.push(proposal, shared.execution.now_ms()));
    }
}
