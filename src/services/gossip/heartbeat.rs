//! The state that each node reports once a second, as differences. Pure: time is passed in.
//!
//! - Heartbeats are numbered. A receiver that misses one asks for a snapshot, and never applies a difference to the wrong state.
//! - A node's state ends after [`GOSSIP_SILENCE_SECONDS`] without a heartbeat.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use holdfast_core::failover::Member;
use holdfast_core::ids::{SessionId, UserId};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::limits::{GOSSIP_CHANGES_MAX, GOSSIP_SILENCE_SECONDS};

/// A phone: its user and its session.
pub type PhoneId = (UserId, SessionId);

/// What a node reports of itself.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NodeState {
    /// The users who have a WebSocket open there.
    pub online: BTreeSet<UserId>,
    /// The phones that listen there.
    pub phones: BTreeSet<PhoneId>,
    /// The status of its chores, which this module does not interpret.
    pub chores: Value,
}

/// The difference between a node's state and the one that it last reported.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct Heartbeat {
    number: u64,
    /// It is the difference to the empty state.
    is_snapshot: bool,
    online: Changes<UserId>,
    phones: Changes<PhoneId>,
    /// `None`: unchanged.
    chores: Option<Value>,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Changes<T> {
    added: Vec<T>,
    removed: Vec<T>,
}

impl<T: Copy + Ord> Changes<T> {
    /// At most [`GOSSIP_CHANGES_MAX`] of the changes; the rest is left for the next heartbeat.
    fn between(before: &BTreeSet<T>, now: &BTreeSet<T>) -> Self {
        let changed = before.symmetric_difference(now).take(GOSSIP_CHANGES_MAX).copied();
        let (added, removed) = changed.partition(|item| now.contains(item));
        Self { added, removed }
    }

    fn is_empty(&self) -> bool {
        self.added.is_empty() && self.removed.is_empty()
    }

    fn apply_to(&self, set: &mut BTreeSet<T>) {
        set.extend(&self.added);
        for item in &self.removed {
            set.remove(item);
        }
    }
}

impl NodeState {
    fn apply(&mut self, heartbeat: &Heartbeat) {
        heartbeat.online.apply_to(&mut self.online);
        heartbeat.phones.apply_to(&mut self.phones);
        if let Some(chores) = &heartbeat.chores {
            self.chores = chores.clone();
        }
    }
}

/// Makes this node's heartbeats. The first one is a snapshot.
#[derive(Default)]
pub struct Announcer {
    number: u64,
    /// `None`: a snapshot is due.
    reported: Option<NodeState>,
}

impl Announcer {
    /// Makes the next heartbeat a snapshot.
    pub fn restart(&mut self) {
        self.reported = None;
    }

    /// The heartbeat that leads from the last reported state to this one.
    pub fn heartbeat(&mut self, now: NodeState) -> Heartbeat {
        let is_snapshot = self.reported.is_none();
        let reported = self.reported.get_or_insert_default();
        let heartbeat = Heartbeat {
            number: self.number,
            is_snapshot,
            online: Changes::between(&reported.online, &now.online),
            phones: Changes::between(&reported.phones, &now.phones),
            chores: (now.chores != reported.chores).then_some(now.chores),
        };
        self.number += 1;
        reported.apply(&heartbeat);
        heartbeat
    }
}

/// What a received heartbeat did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Heard {
    /// Its sender's state is as before.
    Unchanged,
    /// It may be different.
    Changed,
    /// An earlier heartbeat is missing: ask the sender for a snapshot.
    Gap,
}

struct Peer {
    state: NodeState,
    number: u64,
    heard: Instant,
}

/// The states of the other nodes.
#[derive(Default)]
pub struct Peers(BTreeMap<Member, Peer>);

impl Peers {
    /// Applies a heartbeat that arrived at `now`.
    pub fn hear(&mut self, from: Member, heartbeat: &Heartbeat, now: Instant) -> Heard {
        let is_snapshot = heartbeat.is_snapshot;
        if is_snapshot {
            self.0.insert(from, Peer { state: NodeState::default(), number: 0, heard: now });
        }
        let Some(peer) = self.0.get_mut(&from).filter(|peer| is_snapshot || peer.number + 1 == heartbeat.number) else {
            return Heard::Gap;
        };
        (peer.number, peer.heard) = (heartbeat.number, now);
        peer.state.apply(heartbeat);
        let is_empty = heartbeat.online.is_empty() && heartbeat.phones.is_empty() && heartbeat.chores.is_none();
        if is_empty && !is_snapshot { Heard::Unchanged } else { Heard::Changed }
    }

    /// Forgets the nodes that are silent. Returns whether there were any.
    pub fn expire(&mut self, now: Instant) -> bool {
        let before = self.0.len();
        self.0.retain(|_, peer| now.duration_since(peer.heard) < Duration::from_secs(GOSSIP_SILENCE_SECONDS));
        self.0.len() < before
    }

    /// The state of each node.
    pub fn states(&self) -> impl Iterator<Item = &NodeState> {
        self.0.values().map(|peer| &peer.state)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn state(online: impl IntoIterator<Item = u64>) -> NodeState {
        let online: BTreeSet<_> = online.into_iter().map(UserId).collect();
        let phones = online.iter().map(|user| (*user, SessionId(u64::MAX))).collect();
        NodeState { chores: online.len().into(), online, phones }
    }

    #[test]
    fn a_missed_heartbeat_is_noticed_and_a_snapshot_repairs_it() {
        let (mut announcer, mut peers, now) = (Announcer::default(), Peers::default(), Instant::now());
        let mut hear = |heartbeat| (peers.hear(2, &heartbeat, now), peers.states().next().unwrap().clone());
        assert_eq!(hear(announcer.heartbeat(state([1, 2]))), (Heard::Changed, state([1, 2])));
        assert_eq!(hear(announcer.heartbeat(state([1, 2]))), (Heard::Unchanged, state([1, 2])));
        assert_eq!(hear(announcer.heartbeat(state([2, 3]))), (Heard::Changed, state([2, 3])));
        announcer.heartbeat(state([3]));
        assert_eq!(hear(announcer.heartbeat(state([3, 4]))), (Heard::Gap, state([2, 3])));
        announcer.restart();
        assert_eq!(hear(announcer.heartbeat(state([3, 4]))), (Heard::Changed, state([3, 4])));
    }

    #[test]
    fn a_silent_node_is_forgotten_and_needs_a_snapshot_when_it_returns() {
        let (mut announcer, mut peers, start) = (Announcer::default(), Peers::default(), Instant::now());
        let after = |seconds| start + Duration::from_secs(seconds);
        peers.hear(2, &announcer.heartbeat(state([1])), start);
        assert_eq!([4, 5, 6].map(|seconds| peers.expire(after(seconds))), [false, true, false]);
        assert_eq!(peers.hear(2, &announcer.heartbeat(state([1])), after(7)), Heard::Gap);
        assert_eq!(peers.states().count(), 0);
    }

    #[test]
    fn a_large_state_takes_several_heartbeats_that_each_fit_a_message() {
        let (mut announcer, mut peers) = (Announcer::default(), Peers::default());
        let large = state(u64::MAX - GOSSIP_CHANGES_MAX as u64..=u64::MAX);
        for is_complete in [false, true] {
            let heartbeat = announcer.heartbeat(large.clone());
            assert!(serde_json::to_vec(&heartbeat).unwrap().len() < 3 << 20);
            peers.hear(2, &heartbeat, Instant::now());
            assert_eq!(peers.states().eq([&large]), is_complete);
        }
    }
}
