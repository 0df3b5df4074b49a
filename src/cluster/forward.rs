//! How a command gets from any node into the leader's log exactly once.
//!
//! - A node sends its commands, in the order of their tickets, to the leader of the epoch that it has applied.
//! - That leader takes each ticket once, and logs it in that epoch or never.
//! - So once the node applies a later epoch, whatever it has not applied never will be, and is sent to the new leader.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use bytes::Bytes;
use holdfast_core::command::{EpochRecord, rules_at};
use holdfast_core::entry::{EntryKind, Origin};
use holdfast_core::failover::{Epoch, Member};
use holdfast_core::ids::Hlc;
use holdfast_peer::link::{LinkError, LinkReceiver, LinkSender};
use holdfast_store::node::dated;
use prost::Message as _;
use tokio::sync::mpsc;
use tokio::time::sleep;

use crate::engine::{Engine, Proposal};
use crate::limits::{self, ms};
use crate::service::Shared;
use crate::wire::{Body, Forward, Frame};

/// What the leader is asked to log.
pub(crate) enum Submission {
    Commands(Member, Forward),
    StateHash { epoch: u64, payload: Bytes },
}

/// Sends this node's commands to the leader, until it is dropped.
pub(crate) async fn forward(shared: Arc<Shared>) {
    let mut epochs = shared.relay.epoch.subscribe();
    loop {
        let epoch = *epochs.borrow_and_update();
        let sending = async {
            if Epoch(epoch).member() == shared.me {
                return forward_here(&shared, epoch).await;
            }
            loop {
                if let Err(error) = forward_there(&shared, epoch).await {
                    tracing::trace!(%error, "commands cannot be forwarded to the leader");
                }
                sleep(ms(limits::CLUSTER_RETRY_MS)).await;
            }
        };
        tokio::select! {
            biased;
            _ = epochs.changed() => {}
            () = sending => return,
        }
    }
}

/// The next commands. `sent` has the last ticket of each recent batch: while too many of those are unanswered, commands gather into a
/// larger batch, which saves messages and fsyncs on every node.
async fn next_batch(shared: &Shared, epoch: u64, sent: &mut VecDeque<u64>) -> Forward {
    let after = sent.back().copied().unwrap_or(0);
    if sent.len() == limits::CLUSTER_BATCHES_UNANSWERED_MAX
        && let Some(oldest) = sent.pop_front()
    {
        shared.relay.wait_until_answered(oldest).await;
    }
    loop {
        let commands = shared.relay.after(after);
        if let Some(last) = commands.last() {
            sent.push_back(last.ticket);
            return Forward { epoch, commands, replica: if shared.is_replica { shared.me.into() } else { 0 } };
        }
        shared.relay.arrived.notified().await;
    }
}

async fn forward_here(shared: &Shared, epoch: u64) {
    // An empty batch has the leader begin its epoch.
    let (mut batch, mut sent) = (Forward { epoch, ..Forward::default() }, VecDeque::new());
    while shared.relay.sequencer.send(Submission::Commands(shared.me, batch)).await.is_ok() {
        batch = next_batch(shared, epoch, &mut sent).await;
    }
}

/// A new link begins with the oldest command that is not answered.
async fn forward_there(shared: &Shared, epoch: u64) -> Result<(), LinkError> {
    let sending = |mut sender: LinkSender| async move {
        let mut sent = VecDeque::new();
        loop {
            sender.send(&Frame::from(Body::Forward(next_batch(shared, epoch, &mut sent).await))).await?;
        }
    };
    towards_leader(shared, epoch, sending).await
}

/// Passes a read replica's commands on. The two links end together, so that the replica sends again what may be lost.
pub(crate) async fn relay(shared: &Shared, first: Forward, mut downstream: LinkReceiver) -> Result<(), LinkError> {
    let epoch = first.epoch;
    let sending = |mut sender: LinkSender| async move {
        let mut batch = first;
        loop {
            sender.send(&Frame::from(Body::Forward(batch))).await?;
            let Some(Body::Forward(next)) = downstream.receive::<Frame>().await?.body else { return Ok(()) };
            batch = next;
        }
    };
    towards_leader(shared, epoch, sending).await
}

/// Runs `sending` on a link to the leader of `epoch`, or from a read replica to its upstream, as long as that is the way.
async fn towards_leader<F: Future<Output = Result<(), LinkError>>>(
    shared: &Shared,
    epoch: u64,
    sending: impl FnOnce(LinkSender) -> F,
) -> Result<(), LinkError> {
    let next_hop = || shared.next_hop(Some(Epoch(epoch).member())).filter(|node| shared.peers.is_reached(*node));
    let node = next_hop().ok_or(LinkError::Closed)?;
    let (sender, mut receiver) = shared.connect(node).await?.split();
    let lost = async {
        while next_hop() == Some(node) {
            sleep(ms(limits::CLUSTER_PAUSE_MS)).await;
        }
    };
    tokio::select! {
        biased;
        failed = sending(sender) => failed,
        // The other node says nothing here, so this is the end of the link.
        ended = receiver.receive::<Frame>() => ended.map(drop),
        () = lost => Err(LinkError::Closed),
    }
}

/// What the leader remembers within one epoch.
#[derive(Default)]
struct Sequencer {
    origin: Origin,
    epoch: u64,
    /// This node leads in `epoch`, as far as it knows.
    is_open: bool,
    clock: Hlc,
    /// The last ticket taken of each node.
    tickets: BTreeMap<Member, u64>,
    batch: Vec<Proposal>,
    bytes: usize,
}

/// Stamps what the nodes submit and hands it to the engine, until it is dropped.
pub(crate) async fn sequence(shared: Arc<Shared>, engine: Arc<Engine>, mut submissions: mpsc::Receiver<Submission>) {
    let mut sequencer = Sequencer { origin: shared.origin, ..Sequencer::default() };
    while let Some(submission) = submissions.recv().await {
        let (Submission::Commands(_, Forward { epoch, .. }) | Submission::StateHash { epoch, .. }) = submission;
        let now_ms = shared.host.now_ms();
        if epoch > sequencer.epoch {
            let is_open = engine.leads_in(epoch).await;
            sequencer =
                Sequencer { origin: shared.origin, epoch, is_open, clock: engine.clock(), ..Sequencer::default() };
            let record = EpochRecord { rules: Some(rules_at(shared.node.level())) };
            sequencer.stamp(EntryKind::EpochStarted, record.encode_to_vec().into(), 1, now_ms);
        }
        if epoch == sequencer.epoch {
            sequencer.take(submission, now_ms);
        }
        let is_full =
            sequencer.batch.len() >= limits::RAFT_BATCH_RECORDS_MAX || sequencer.bytes >= limits::RAFT_BATCH_BYTES;
        if is_full || submissions.is_empty() {
            sequencer.flush(&engine).await;
        }
    }
}

impl Sequencer {
    fn take(&mut self, submission: Submission, now_ms: u64) {
        match submission {
            Submission::StateHash { payload, .. } => self.stamp(EntryKind::StateHash, payload, 1, now_ms),
            Submission::Commands(from, forward) => {
                let mut taken = self.tickets.get(&from).copied().unwrap_or(0);
                for command in forward.commands {
                    if command.ticket > taken {
                        taken = command.ticket;
                        self.stamp(EntryKind::Command, command.payload, command.ids, now_ms);
                    }
                }
                self.tickets.insert(from, taken);
            }
        }
    }

    fn stamp(&mut self, kind: EntryKind, mut payload: Bytes, ids: u64, now_ms: u64) {
        self.clock = self.clock.next_of(now_ms, ids);
        if let Some(dated) = dated(self.clock, now_ms).filter(|_| kind == EntryKind::Command) {
            payload = [&payload[..], &dated.encode_to_vec()].concat().into();
        }
        self.bytes += payload.len();
        self.batch.push(Proposal { epoch: self.epoch, hlc: self.clock, origin: self.origin, kind, payload });
    }

    /// The engine refuses writes while it has no majority. Nothing may overtake them, so they wait until it has one or the epoch ends.
    async fn flush(&mut self, engine: &Engine) {
        while self.is_open && !self.batch.is_empty() && !engine.write(&self.batch).await {
            sleep(ms(limits::CLUSTER_RETRY_MS)).await;
            self.is_open = engine.leads_in(self.epoch).await;
        }
        self.batch.clear();
        self.bytes = 0;
    }
}
