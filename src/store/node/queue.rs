//! The queue before the log thread. On the active: proposals, bounded, in arrival order, stamped with the clock under the
//! queue's lock so that queue order and clock order are the same. On a standby: what came from the active. A full queue
//! refuses; nothing is dropped silently.

use bytes::Bytes;
use holdfast_core::command::{Dated, Envelope};
use holdfast_core::entry::EntryKind;
use holdfast_core::ids::{Hlc, ID_EPOCH_MS};
use parking_lot::{Condvar, Mutex};
use prost::Message as _;

use super::{LogTask, ProposeError, ReplyTo, TaskDone};
use crate::limits;

/// One change on its way to the log.
pub(super) struct Proposal {
    pub(super) kind: EntryKind,
    pub(super) payload: Bytes,
    pub(super) hlc: Hlc,
    pub(super) reply: ReplyTo,
    /// Every member of the pair knows [`Dated`].
    pub(super) may_be_dated: bool,
    /// How many ids it needs.
    pub(super) ids: u64,
}

/// The log's clock may be ahead of the wall clock by this much before a command says when it was asked for: the clocks of two nodes
/// differ a little.
const AHEAD_MS_MAX: u64 = 1_000;

/// What has to stand behind a command that is stamped with `clock` when the wall clock says `now_ms`.
#[must_use]
pub fn dated(clock: Hlc, now_ms: u64) -> Option<Dated> {
    (now_ms >= ID_EPOCH_MS && clock.unix_ms() > now_ms + AHEAD_MS_MAX).then_some(Dated { at_ms: Some(now_ms) })
}

impl Proposal {
    /// Encodes on the caller's thread: the log thread has better things to do. `level` is what every member of the pair understands.
    pub(super) fn command(envelope: &Envelope, level: u32, reply: ReplyTo) -> Self {
        let made = Self::internal(EntryKind::Command, envelope.encode_to_vec().into(), reply);
        let ids = envelope.command.as_ref().map_or(1, |command| command.facts().ids);
        Self { may_be_dated: level >= Dated::LEVEL, ids, ..made }
    }

    /// Stamps it with the log's clock, and with the wall clock where that is another time.
    fn stamp(&mut self, clock: Hlc, now_ms: u64) {
        self.hlc = clock;
        if let Some(dated) = dated(clock, now_ms).filter(|_| self.may_be_dated) {
            let mut payload = self.payload.to_vec();
            payload.extend(dated.encode_to_vec());
            self.payload = payload.into();
        }
    }

    pub(super) const fn internal(kind: EntryKind, payload: Bytes, reply: ReplyTo) -> Self {
        Self { kind, payload, hlc: Hlc(0), reply, may_be_dated: false, ids: 1 }
    }
}

/// Records that came from the active.
pub struct Received {
    /// The epoch in which it sent them.
    pub epoch: u64,
    /// Frames of the log, as they were sent.
    pub frames: Bytes,
    /// Dropped when they are durable or refused: bounds what is on its way.
    pub permit: Option<tokio::sync::OwnedSemaphorePermit>,
}

/// How full the queue is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QueueState {
    /// Proposals that wait.
    pub proposals: usize,
    /// Their payload bytes.
    pub bytes: usize,
}

/// What the log thread has to do.
#[derive(Default)]
pub(super) struct Work {
    pub(super) proposals: Vec<Proposal>,
    pub(super) received: Vec<Received>,
    pub(super) tasks: Vec<(LogTask, TaskDone)>,
    /// How often the node had stepped down when the proposals were made.
    pub(super) term: u64,
    /// Segments whose records are all below this index go.
    pub(super) trim_below: Option<u64>,
    /// The last segment is to be sealed.
    pub(super) seal: bool,
}

impl Work {
    pub(super) const fn is_empty(&self) -> bool {
        self.proposals.is_empty()
            && self.received.is_empty()
            && self.tasks.is_empty()
            && self.trim_below.is_none()
            && !self.seal
    }
}

#[derive(Default)]
struct Waiting {
    work: Work,
    bytes: usize,
    clock: Hlc,
    /// The node is active: proposals are taken.
    open: bool,
    /// The node stops: nothing is taken any more.
    closed: bool,
}

impl Waiting {
    fn all(&mut self) -> Work {
        self.bytes = 0;
        let term = self.work.term;
        std::mem::replace(&mut self.work, Work { term, ..Work::default() })
    }
}

/// The queue between all who propose and the log thread.
#[derive(Default)]
pub(super) struct Queue {
    waiting: Mutex<Waiting>,
    arrived: Condvar,
}

impl Queue {
    /// Takes proposals from now on, on a clock beyond `last`; `first` is in front of all others.
    pub(super) fn open(&self, last: Hlc, first: Proposal, now_ms: u64) -> Result<(), ProposeError> {
        let mut waiting = self.waiting.lock();
        waiting.clock = waiting.clock.max(last);
        waiting.open = true;
        Self::insert(&mut waiting, first, now_ms)?;
        drop(waiting);
        self.arrived.notify_one();
        Ok(())
    }

    pub(super) fn advance(&self, unix_ms: u64) {
        let mut waiting = self.waiting.lock();
        waiting.clock = waiting.clock.next(unix_ms);
    }

    /// Takes no proposals until the next `open`. Returns those that waited.
    pub(super) fn shut(&self) -> Vec<Proposal> {
        let mut waiting = self.waiting.lock();
        waiting.open = false;
        waiting.bytes = 0;
        waiting.work.term += 1;
        std::mem::take(&mut waiting.work.proposals)
    }

    /// Adds a proposal, stamped with the clock.
    pub(super) fn push(&self, proposal: Proposal, now_ms: u64) -> Result<(), ProposeError> {
        let mut waiting = self.waiting.lock();
        let full = waiting.work.proposals.len() >= limits::PROPOSALS_MAX
            || waiting.bytes + proposal.payload.len() > limits::PROPOSAL_BYTES_MAX;
        if full && proposal.kind == EntryKind::Command {
            metrics::counter!(holdfast_base::ops::metrics::PROPOSALS_BUSY_TOTAL).increment(1);
            return Err(ProposeError::Busy);
        }
        Self::insert(&mut waiting, proposal, now_ms)?;
        drop(waiting);
        self.arrived.notify_one();
        Ok(())
    }

    fn insert(waiting: &mut Waiting, mut proposal: Proposal, now_ms: u64) -> Result<(), ProposeError> {
        if waiting.closed {
            return Err(ProposeError::Stopping);
        }
        if !waiting.open {
            return Err(ProposeError::NotActive);
        }
        waiting.clock = waiting.clock.next_of(now_ms, proposal.ids);
        proposal.stamp(waiting.clock, now_ms);
        waiting.bytes += proposal.payload.len();
        waiting.work.proposals.push(proposal);
        Ok(())
    }

    /// Adds what came from the active; false when the node stops.
    pub(super) fn push_received(&self, received: Received) -> bool {
        let mut waiting = self.waiting.lock();
        if waiting.closed {
            return false;
        }
        waiting.work.received.push(received);
        drop(waiting);
        self.arrived.notify_one();
        true
    }

    /// Adds a task of the Raft engine, unless the node stops.
    pub(super) fn push_task(&self, task: (LogTask, TaskDone)) {
        let mut waiting = self.waiting.lock();
        if !waiting.closed {
            waiting.work.tasks.push(task);
            drop(waiting);
            self.arrived.notify_one();
        }
    }

    /// Waits so long, unless the queue is closed first (`true`). Only for the log thread.
    pub(super) fn closes_within(&self, time: std::time::Duration) -> bool {
        !self.arrived.wait_while_for(&mut self.waiting.lock(), |waiting| !waiting.closed, time).timed_out()
    }

    /// Has the last segment sealed when the log thread comes to it.
    pub(super) fn push_seal(&self) {
        self.waiting.lock().work.seal = true;
        self.arrived.notify_one();
    }

    /// Has the log trimmed when its thread comes to it.
    pub(super) fn push_trim(&self, below: u64) {
        let mut waiting = self.waiting.lock();
        if waiting.closed {
            return; // the next start looks again
        }
        waiting.work.trim_below = waiting.work.trim_below.max(Some(below));
        drop(waiting);
        self.arrived.notify_one();
    }

    /// Waits for work and takes all of it. `None` once the queue is closed and empty.
    pub(super) fn take(&self) -> Option<Work> {
        let mut waiting = self.waiting.lock();
        while waiting.work.is_empty() && !waiting.closed {
            self.arrived.wait(&mut waiting);
        }
        let work = waiting.all();
        (!work.is_empty()).then_some(work)
    }

    /// Takes all that waits, without waiting.
    pub(super) fn take_now(&self) -> Work {
        self.waiting.lock().all()
    }

    /// How often the node has stepped down.
    pub(super) fn term(&self) -> u64 {
        self.waiting.lock().work.term
    }

    /// Takes no more; what waits is still handed out.
    pub(super) fn close(&self) {
        self.waiting.lock().closed = true;
        self.arrived.notify_all();
    }

    pub(super) fn state(&self) -> QueueState {
        let waiting = self.waiting.lock();
        QueueState { proposals: waiting.work.proposals.len(), bytes: waiting.bytes }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_core::command::{Command, CreateUsers, NewUser, RevokeInvite};

    fn proposal(bytes: usize) -> Proposal {
        Proposal::internal(EntryKind::Command, vec![0; bytes].into(), ReplyTo::Nobody)
    }

    fn open() -> Queue {
        let queue = Queue::default();
        queue.open(Hlc(0), proposal(0), 5).unwrap();
        queue.take().unwrap();
        queue
    }

    #[test]
    fn a_full_queue_refuses_and_loses_nothing() {
        let queue = open();
        for _ in 0..limits::PROPOSALS_MAX {
            queue.push(proposal(1), 5).unwrap();
        }
        assert!(matches!(queue.push(proposal(1), 5), Err(ProposeError::Busy)));
        let taken = queue.take().unwrap().proposals;
        assert_eq!(taken.len(), limits::PROPOSALS_MAX);
        assert!(taken.windows(2).all(|pair| pair[0].hlc < pair[1].hlc), "queue order is clock order");
        queue.push(proposal(limits::PROPOSAL_BYTES_MAX), 5).unwrap();
        assert!(matches!(queue.push(proposal(1), 5), Err(ProposeError::Busy)), "bytes are bounded too");
    }

    #[test]
    fn a_closed_queue_hands_out_what_waits_and_takes_no_more() {
        let queue = open();
        queue.push(proposal(1), 5).unwrap();
        queue.close();
        assert!(matches!(queue.push(proposal(1), 5), Err(ProposeError::Stopping)));
        assert_eq!(queue.take().unwrap().proposals.len(), 1);
        assert!(queue.take().is_none());
    }

    #[test]
    fn a_command_says_its_time_where_the_log_is_ahead_of_the_clock() {
        const NOW: u64 = 1_795_219_200_000;
        let dated = |ahead_ms: u64, level: u32| {
            let queue = Queue::default();
            queue.open(Hlc((NOW + ahead_ms) << 16), proposal(0), NOW).unwrap();
            let command = Some(Command::RevokeInvite(RevokeInvite { invite: 7 }));
            let envelope = Envelope { actor: None, command };
            queue.push(Proposal::command(&envelope, level, ReplyTo::Nobody), NOW).unwrap();
            let waiting = queue.take().unwrap().proposals.pop().unwrap();
            let (read, dated) = Envelope::read_dated(&waiting.payload).unwrap();
            assert_eq!(read, envelope);
            dated.at_ms
        };
        assert_eq!(dated(0, Dated::LEVEL), None, "it would say the same twice");
        assert_eq!(dated(28_800_000, Dated::LEVEL), Some(NOW), "the clock was eight hours ahead and was put right");
        assert_eq!(dated(28_800_000, Dated::LEVEL - 1), None, "a member of the pair does not know it");
    }

    #[test]
    fn a_command_that_makes_many_has_the_readings_before_its_own() {
        const NOW: u64 = 1_795_219_200_000;
        let queue = Queue::default();
        queue.open(Hlc(0), proposal(0), NOW).unwrap();
        let people = vec![NewUser::default(); 5_000];
        let import = Command::CreateUsers(CreateUsers { people, ..CreateUsers::default() });
        let envelope = Envelope { actor: None, command: Some(import) };
        queue.push(Proposal::command(&envelope, Dated::LEVEL, ReplyTo::Nobody), NOW).unwrap();
        queue.push(proposal(0), NOW).unwrap();
        let [first, import, next] = &queue.take().unwrap().proposals[..] else { panic!("three were proposed") };
        assert!(import.hlc.earlier(4_999) > first.hlc && next.hlc > import.hlc);
    }

    #[test]
    fn only_an_active_node_takes_proposals_and_its_clock_goes_on_from_the_log() {
        let queue = Queue::default();
        assert!(matches!(queue.push(proposal(1), 5), Err(ProposeError::NotActive)));
        queue.open(Hlc(9 << 16), proposal(0), 5).unwrap();
        queue.push(proposal(1), 5).unwrap();
        let waiting = queue.shut();
        assert!(waiting.iter().all(|proposal| proposal.hlc > Hlc(9 << 16)));
        assert_eq!(waiting.len(), 2);
        assert!(matches!(queue.push(proposal(1), 5), Err(ProposeError::NotActive)));
    }
}
