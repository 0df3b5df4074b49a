//! The commands of this node's clients, from their proposal until this node applies them. Each has a ticket, which travels through the
//! log and names whom to answer.

use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::Waker;

use bytes::Bytes;
use holdfast_core::command::{Envelope, Via};
use holdfast_core::entry::{Entry, EntryKind};
use holdfast_core::failover::{Epoch, Member};
use holdfast_store::limits::{PROPOSAL_BYTES_MAX, PROPOSALS_MAX};
use holdfast_store::node::{Consensus, ProposeError, ReplyTo};
use parking_lot::Mutex;
use prost::Message as _;
use tokio::sync::{Notify, mpsc, watch};
use tokio::time::Instant;

use crate::barrier::Barriers;
use crate::forward::Submission;
use crate::limits::{self, ms};
use crate::wire::Ticketed;

/// Bits of a ticket that count within one start.
const TICKET_COUNT_BITS: u32 = 40;

struct Waiting {
    command: Ticketed,
    /// `None` once it is answered.
    reply: Option<ReplyTo>,
    since: Instant,
}

/// Its tickets are contiguous and end before `next_ticket`.
#[derive(Default)]
struct Queue {
    waiting: VecDeque<Waiting>,
    next_ticket: u64,
    bytes: usize,
}

impl Queue {
    fn first_ticket(&self) -> u64 {
        self.next_ticket - self.waiting.len() as u64
    }

    /// Removes commands from the front while `is_over` says so, and gives the replies that were not answered.
    fn drain_while(&mut self, is_over: impl Fn(&Waiting) -> bool) -> Vec<ReplyTo> {
        let mut replies = Vec::new();
        while let Some(over) = self.waiting.pop_front_if(|first| first.reply.is_none() || is_over(first)) {
            self.bytes -= over.command.payload.len();
            replies.extend(over.reply);
        }
        replies
    }
}

pub(crate) struct Relay {
    me: Member,
    queue: Mutex<Queue>,
    /// A command was added.
    pub(crate) arrived: Notify,
    /// The epoch of the last record published: commands go to its leader.
    pub(crate) epoch: watch::Sender<u64>,
    published: watch::Sender<u64>,
    pub(crate) barriers: Barriers,
    pub(crate) sequencer: mpsc::Sender<Submission>,
    pub(crate) has_room: AtomicBool,
}

impl Relay {
    pub(crate) fn new(me: Member, starts: u64, sequencer: mpsc::Sender<Submission>) -> Self {
        Self {
            me,
            queue: Mutex::new(Queue { next_ticket: (starts << TICKET_COUNT_BITS) + 1, ..Queue::default() }),
            arrived: Notify::new(),
            epoch: watch::Sender::new(0),
            published: watch::Sender::new(0),
            barriers: Barriers::default(),
            sequencer,
            has_room: AtomicBool::new(true),
        }
    }

    pub(crate) fn note_published(&self, index: u64, epoch: u64) {
        self.published.send_replace(index);
        self.epoch.send_if_modified(|known| std::mem::replace(known, epoch) != epoch);
    }

    pub(crate) async fn wait_until_published(&self, index: u64) {
        // The sender lives as long as this relay.
        drop(self.published.subscribe().wait_for(|published| *published >= index).await);
    }

    /// Waits until the commands up to this ticket are applied or have expired.
    pub(crate) async fn wait_until_answered(&self, ticket: u64) {
        let mut published = self.published.subscribe();
        while self.queue.lock().first_ticket() <= ticket {
            // Nothing is published when a command expires.
            drop(tokio::time::timeout(ms(limits::CLUSTER_PAUSE_MS), published.changed()).await);
        }
    }

    /// One batch of the unanswered commands whose tickets are above `sent`.
    pub(crate) fn after(&self, sent: u64) -> Vec<Ticketed> {
        let queue = self.queue.lock();
        let skipped = ((sent + 1).saturating_sub(queue.first_ticket()) as usize).min(queue.waiting.len());
        let (mut commands, mut bytes) = (Vec::new(), 0);
        for waiting in queue.waiting.range(skipped..).filter(|waiting| waiting.reply.is_some()) {
            bytes += waiting.command.payload.len();
            commands.push(waiting.command.clone());
            if bytes >= limits::RAFT_BATCH_BYTES || commands.len() == limits::RAFT_BATCH_RECORDS_MAX {
                break;
            }
        }
        commands
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.queue.lock().waiting.is_empty()
    }

    /// Answers `not_active` to the commands that have waited too long, or to `all`. They may still be committed.
    pub(crate) fn expire(&self, all: bool) {
        let is_over = |since: Instant| all || since.elapsed() >= ms(limits::CLUSTER_WRITE_MS_MAX);
        let mut replies = self.queue.lock().drain_while(|waiting| is_over(waiting.since));
        replies.extend(self.barriers.expire(is_over));
        for reply in replies {
            fail(reply, ProposeError::NotActive);
        }
    }

    /// Adds a command, or gives its reply back if too many wait.
    pub(crate) fn push(&self, envelope: &Envelope, reply: ReplyTo) -> Result<(), ReplyTo> {
        let longest = Via { node: u32::MAX, ticket: u64::MAX }.encoded_len();
        let mut payload = Vec::with_capacity(envelope.encoded_len() + longest);
        envelope.encode_raw(&mut payload);
        let ids = envelope.command.as_ref().map_or(1, |command| command.facts().ids);
        let since = Instant::now();
        let mut queue = self.queue.lock();
        if queue.waiting.len() >= PROPOSALS_MAX || queue.bytes + payload.len() > PROPOSAL_BYTES_MAX {
            return Err(reply);
        }
        let ticket = queue.next_ticket;
        Via { node: self.me.into(), ticket }.encode_raw(&mut payload);
        queue.next_ticket += 1;
        queue.bytes += payload.len();
        queue.waiting.push_back(Waiting {
            command: Ticketed { ticket, ids, payload: payload.into() },
            reply: Some(reply),
            since,
        });
        drop(queue);
        self.arrived.notify_one();
        Ok(())
    }
}

pub(crate) fn fail(reply: ReplyTo, error: ProposeError) {
    let mut wakes = Vec::new();
    reply.deliver(Err(error), &mut wakes);
    wakes.into_iter().for_each(Waker::wake);
}

impl Consensus for Relay {
    fn submit(&self, envelope: &Envelope, reply: ReplyTo) -> Result<(), ProposeError> {
        self.push(envelope, reply).map_err(|_| ProposeError::Busy)
    }

    fn check_again(&self, envelope: &Envelope, reply: ReplyTo) -> Result<(), ProposeError> {
        self.barriers.check_again(envelope, reply)
    }

    fn has_room(&self) -> bool {
        self.has_room.load(Ordering::Relaxed)
    }

    fn record_state_hash(&self, payload: Bytes) {
        let epoch = *self.epoch.borrow();
        if Epoch(epoch).member() == self.me {
            // With a full queue the next one will do.
            drop(self.sequencer.try_send(Submission::StateHash { epoch, payload }));
        }
    }

    fn replies(&self, entries: &[Entry]) -> Vec<ReplyTo> {
        if self.is_empty() {
            return Vec::new();
        }
        let ticket = |entry: &Entry| {
            let via = (entry.kind == EntryKind::Command).then(|| Via::decode(&entry.payload[..]).ok()).flatten()?;
            (via.node == u32::from(self.me)).then_some(via.ticket)
        };
        let tickets: Vec<Option<u64>> = entries.iter().map(ticket).collect();
        let mut queue = self.queue.lock();
        let first = queue.first_ticket();
        let mut take = |ticket: Option<u64>| queue.waiting.get_mut(ticket?.checked_sub(first)? as usize)?.reply.take();
        let replies = tickets.into_iter().map(|ticket| take(ticket).unwrap_or(ReplyTo::Nobody)).collect();
        queue.drain_while(|_| false);
        replies
    }

    fn published(&self, entry: &Entry) {
        self.note_published(entry.index, entry.epoch);
    }

    fn published_index(&self) -> u64 {
        *self.published.borrow()
    }

    fn barrier(&self) -> Pin<Box<dyn Future<Output = bool> + Send>> {
        let passed = self.barriers.wait();
        Box::pin(async { matches!(tokio::time::timeout(ms(limits::CLUSTER_CURRENT_MS), passed).await, Ok(Ok(()))) })
    }
}
