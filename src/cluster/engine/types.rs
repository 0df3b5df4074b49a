//! The engine's types, and how they map to ours: its leader ID (term, node) is our epoch, its log index is ours.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use bytes::Bytes;
use holdfast_core::cluster::{Cluster, ClusterSeat, VoterSet};
use holdfast_core::entry::{Entry, EntryKind, Origin};
use holdfast_core::failover::{Epoch, Member};
use holdfast_core::ids::Hlc;
use openraft::entry::RaftEntry;
use openraft::{EntryPayload, Membership};
use prost::Message as _;

use crate::wire::{self, Position};

openraft::declare_raft_types!(
    pub(super) Types: D = Proposal, R = (), Node = ClusterSeat, Entry = Record, AsyncRuntime = super::runtime::Runtime
);

pub(super) type LeaderId = openraft::impls::leader_id_adv::LeaderId<u64, u64>;
pub(super) type LogId = openraft::LogId<LeaderId>;
pub(super) type Vote = openraft::Vote<LeaderId>;

/// A record that the leader of `epoch` has stamped.
#[derive(Clone, Debug)]
pub(crate) struct Proposal {
    pub(crate) epoch: u64,
    pub(crate) hlc: Hlc,
    pub(crate) origin: Origin,
    pub(crate) kind: EntryKind,
    pub(crate) payload: Bytes,
}

/// One record of our log as one entry of the engine's. The engine's own entries have no clock until the leader's log store appends them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Record {
    leader: LeaderId,
    pub(super) entry: Entry,
}

impl From<Entry> for Record {
    fn from(entry: Entry) -> Self {
        Self { leader: leader_of(entry.epoch), entry }
    }
}

impl RaftEntry for Record {
    type CommittedLeaderId = LeaderId;
    type Payload = EntryPayload<Proposal, Membership<u64, ClusterSeat>>;

    fn new(log_id: LogId, payload: Self::Payload) -> Self {
        let Position { epoch, index } = position_of(&log_id);
        let (hlc, origin, kind, payload) = match payload {
            EntryPayload::Normal(proposal) if proposal.epoch == epoch => {
                (proposal.hlc, proposal.origin, proposal.kind, proposal.payload)
            }
            // A command is logged in the epoch that it was sent to or never: its sender repeats it in the next one.
            EntryPayload::Normal(_) | EntryPayload::Blank => {
                (Hlc(0), Origin::default(), EntryKind::Elected, Bytes::new())
            }
            EntryPayload::Membership(membership) => {
                (Hlc(0), Origin::default(), EntryKind::Members, members_of(&membership).encode_to_vec().into())
            }
        };
        Entry { index, epoch, hlc, origin, kind, payload, erased: false }.into()
    }

    fn log_id_parts(&self) -> (&LeaderId, u64) {
        (&self.leader, self.entry.index)
    }

    fn get_membership(&self) -> Option<Membership<u64, ClusterSeat>> {
        if self.entry.kind != EntryKind::Members {
            return None;
        }
        // One that does not decode stops the node when it is applied.
        Cluster::decode(self.entry.payload.clone()).ok().map(|members| membership_of(&members))
    }
}

impl fmt::Display for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.kind)
    }
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{} {:?}", self.leader, self.entry.index, self.entry.kind)
    }
}

pub(super) const fn leader_of(epoch: u64) -> LeaderId {
    LeaderId { term: Epoch(epoch).number(), node_id: Epoch(epoch).member() as u64 }
}

pub(super) const fn epoch_of(leader: &LeaderId) -> u64 {
    Epoch::new(leader.term, leader.node_id as Member).0
}

pub(super) fn log_id_of(position: Position) -> LogId {
    LogId::new(leader_of(position.epoch), position.index)
}

pub(super) const fn position_of(log_id: &LogId) -> Position {
    Position { epoch: epoch_of(&log_id.leader_id), index: log_id.index }
}

pub(super) const fn vote_of(vote: wire::Vote) -> Vote {
    Vote { leader_id: leader_of(vote.epoch), committed: vote.committed }
}

pub(super) const fn wire_vote(vote: &Vote) -> wire::Vote {
    wire::Vote { epoch: epoch_of(&vote.leader_id), committed: vote.committed }
}

pub(super) fn members_of(membership: &Membership<u64, ClusterSeat>) -> Cluster {
    let set = |voters: &BTreeSet<u64>| VoterSet { numbers: voters.iter().map(|number| *number as u32).collect() };
    Cluster {
        voters: membership.get_joint_config().iter().map(set).collect(),
        seats: membership
            .nodes()
            .map(|(number, seat)| ClusterSeat { number: *number as u32, ..seat.clone() })
            .collect(),
        ..Cluster::default()
    }
}

pub(super) fn membership_of(members: &Cluster) -> Membership<u64, ClusterSeat> {
    let voters: Vec<BTreeSet<u64>> =
        members.voters.iter().map(|set| set.numbers.iter().copied().map(u64::from).collect()).collect();
    Membership::new(voters.clone(), seats_of(&members.seats))
        .unwrap_or_else(|_| Membership::new_with_defaults(voters, []))
}

/// The engine has the number as the key.
pub(super) fn seats_of(seats: &[ClusterSeat]) -> BTreeMap<u64, ClusterSeat> {
    seats.iter().map(|seat| (u64::from(seat.number), ClusterSeat { number: 0, ..seat.clone() })).collect()
}
