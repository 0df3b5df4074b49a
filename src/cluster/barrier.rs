//! Barriers: a node asks the leader for its read index and waits until that is published here. All who wait share the next one. A node
//! passes one regularly, and serves only as long as it does.

use std::collections::VecDeque;
use std::sync::Arc;

use holdfast_core::command::Envelope;
use holdfast_core::limits::CLUSTER_NODES_MAX;
use holdfast_store::node::{ProposeError, ReplyTo};
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};
use tokio::time::{Instant, sleep, timeout};

use crate::limits::{self, ms};
use crate::relay::fail;
use crate::service::Shared;
use crate::wire::Body;

/// A command that this node's state has refused.
struct Doubtful {
    envelope: Envelope,
    reply: ReplyTo,
    since: Instant,
}

/// Who waits. A barrier counts only for those who came before it began.
#[derive(Default)]
struct Waiting {
    readers: VecDeque<(u64, oneshot::Sender<()>)>,
    doubtful: VecDeque<(u64, Doubtful)>,
    /// The number of the next barrier.
    round: u64,
    /// When the last one that passed began.
    passed: Option<Instant>,
}

#[derive(Default)]
pub(crate) struct Barriers {
    waiting: Mutex<Waiting>,
    wanted: Notify,
}

impl Barriers {
    pub(crate) fn wait(&self) -> oneshot::Receiver<()> {
        let (sender, passed) = oneshot::channel();
        let mut waiting = self.waiting.lock();
        let round = waiting.round;
        waiting.readers.push_back((round, sender));
        self.wanted.notify_one();
        passed
    }

    pub(crate) fn check_again(&self, envelope: &Envelope, reply: ReplyTo) -> Result<(), ProposeError> {
        let doubtful = Doubtful { envelope: envelope.clone(), reply, since: Instant::now() };
        let mut waiting = self.waiting.lock();
        if waiting.doubtful.len() >= limits::CLUSTER_QUEUE_MAX {
            return Err(ProposeError::Busy);
        }
        let round = waiting.round;
        waiting.doubtful.push_back((round, doubtful));
        self.wanted.notify_one();
        Ok(())
    }

    /// Gives up the commands that `is_over` names, and forgets readers that have gone.
    pub(crate) fn expire(&self, is_over: impl Fn(Instant) -> bool) -> Vec<ReplyTo> {
        let mut waiting = self.waiting.lock();
        waiting.readers.retain(|(_, reader)| !reader.is_closed());
        let count = waiting.doubtful.partition_point(|(_, doubtful)| is_over(doubtful.since));
        waiting.doubtful.drain(..count).map(|(_, doubtful)| doubtful.reply).collect()
    }

    /// Whether this node had everything that the cluster had committed a moment ago.
    pub(crate) fn is_current(&self) -> bool {
        self.waiting.lock().passed.is_some_and(|at| at.elapsed() < ms(limits::CLUSTER_CURRENT_MS))
    }

    fn begin(&self) -> u64 {
        let mut waiting = self.waiting.lock();
        waiting.round += 1;
        waiting.round - 1
    }

    /// Releases the readers of this round and of earlier ones, and gives their commands.
    fn pass(&self, round: u64, begun: Instant) -> Vec<Doubtful> {
        let mut waiting = self.waiting.lock();
        waiting.passed = Some(begun);
        while let Some((_, reader)) = waiting.readers.pop_front_if(|(asked, _)| *asked <= round) {
            _ = reader.send(());
        }
        let count = waiting.doubtful.partition_point(|(asked, _)| *asked <= round);
        waiting.doubtful.drain(..count).map(|(_, doubtful)| doubtful).collect()
    }
}

/// Passes barriers, until it is dropped.
pub(crate) async fn run(shared: Arc<Shared>) {
    let barriers = &shared.relay.barriers;
    loop {
        let (round, begun) = (barriers.begin(), Instant::now());
        if timeout(ms(limits::CLUSTER_CURRENT_MS), catch_up(&shared)).await != Ok(true) {
            sleep(ms(limits::CLUSTER_RETRY_MS)).await;
            continue;
        }
        let doubtful = barriers.pass(round, begun);
        if !doubtful.is_empty() {
            let judge = shared.clone();
            shared.blocking(move || doubtful.into_iter().for_each(|doubtful| decide(&judge, doubtful))).await;
        }
        _ = timeout(ms(limits::CLUSTER_PROBE_MS), barriers.wanted.notified()).await;
    }
}

/// The leader's read index. `hops` counts the nodes that have passed the question on.
pub(crate) async fn read_index(shared: &Shared, hops: u32) -> Option<u64> {
    let engine = shared.engine.get();
    let node = shared.next_hop(engine.and_then(|engine| engine.view().leader))?;
    if node == shared.me {
        return engine?.read_index().await;
    }
    let question = match shared.is_replica {
        true if hops as usize >= CLUSTER_NODES_MAX => return None,
        true => Body::RelayReadIndex(hops + 1),
        false => Body::AskReadIndex(()),
    };
    match shared.peers.call(node, question, ms(limits::CLUSTER_CALL_MS_MAX)).await? {
        Body::ReadIndex(index) => Some(index),
        _ => None,
    }
}

async fn catch_up(shared: &Shared) -> bool {
    let Some(index) = read_index(shared, 0).await else { return false };
    shared.relay.wait_until_published(index).await;
    true
}

fn decide(shared: &Shared, Doubtful { envelope, reply, .. }: Doubtful) {
    match shared.node.check(&envelope, shared.host.now_ms()) {
        Ok(()) => shared.relay.push(&envelope, reply).unwrap_or_else(|reply| fail(reply, ProposeError::Busy)),
        Err(refused) => fail(reply, refused),
    }
}
