//! The Raft membership of a cluster: a record of the log, copied into a row. Addresses, certificates and levels stay in the pair's row.

mod layout;
mod rollout;

use prost::Message as _;

use super::chat::{Context, Reply, Ruled};
use super::command::facts::facts;
use super::command::{Facts, Late};
use super::entry::Entry;
use super::failover::Member;
use super::keys::Key;
use super::machine::ApplyError;
use super::refusal::RefusalCode;
use super::view::{Changes, View, ViewExt as _, Write};

pub use layout::{COPIES_ALL, ClusterLayout, FileHolder};
pub use rollout::{Rollout, RolloutPhase};

/// The level of a program that knows clusters.
pub const LEVEL: u32 = 5;

/// What an operator has decided about a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, prost::Enumeration)]
#[repr(i32)]
pub enum Leaving {
    /// It stays.
    No = 0,
    /// It leaves when a learner can take its place.
    Replaced = 1,
    /// It leaves when the remaining voters are an odd number.
    Removed = 2,
}

/// A voter, a learner or a read replica.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ClusterSeat {
    /// The member's number.
    #[prost(uint32, tag = "1")]
    pub number: u32,
    /// Whether it is to leave.
    #[prost(enumeration = "Leaving", tag = "2")]
    pub leaving: i32,
    /// It makes the scheduled backups.
    #[prost(bool, tag = "3")]
    pub backups: bool,
    /// Its zone; empty: none.
    #[prost(string, tag = "4")]
    pub zone: String,
    /// Its zone is the one that the leader returns to.
    #[prost(bool, tag = "5")]
    pub preferred: bool,
    /// It votes, but leaves the clients and the leadership to the others.
    #[prost(bool, tag = "6")]
    pub drained: bool,
    /// Of a read replica: the nodes that it takes the log from, in the order of preference. Empty: any voter.
    #[prost(uint32, repeated, tag = "7")]
    pub upstreams: Vec<u32>,
}

/// Nodes of which a majority must agree.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct VoterSet {
    /// Their numbers, ascending.
    #[prost(uint32, repeated, tag = "1")]
    pub numbers: Vec<u32>,
}

/// The membership: the payload of a `Members` record, and the row that holds the last one applied.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Cluster {
    /// One set, or the old and the new one during a joint change.
    #[prost(message, repeated, tag = "1")]
    pub voters: Vec<VoterSet>,
    /// All nodes, ascending.
    #[prost(message, repeated, tag = "2")]
    pub seats: Vec<ClusterSeat>,
    /// In the row: the index of the record.
    #[prost(uint64, tag = "3")]
    pub index: u64,
    /// In the row: the epoch of the record.
    #[prost(uint64, tag = "4")]
    pub epoch: u64,
}

impl Cluster {
    /// The node with this number.
    #[must_use]
    pub fn seat(&self, number: Member) -> Option<&ClusterSeat> {
        self.seats.iter().find(|seat| seat.number == u32::from(number))
    }
}

/// Copies a `Members` record into its row.
pub(crate) fn apply(entry: &Entry, view: &dyn View) -> Result<Vec<Write>, ApplyError> {
    let undecodable =
        |error: prost::DecodeError| ApplyError::Undecodable { index: entry.index, cause: error.to_string() };
    let members = Cluster::decode(entry.payload.clone()).map_err(undecodable)?;
    let mut changes = Changes::new(view);
    changes.put(Key::Cluster, Cluster { index: entry.index, epoch: entry.epoch, ..members })?;
    Ok(changes.into_writes())
}

/// Replace the rows that are given. Each has the version that it is based on. Only nodes ask for it, so it is not audited.
#[derive(Clone, PartialEq, prost::Message)]
pub struct UpdateCluster {
    /// The replicas, and where files are kept.
    #[prost(message, optional, tag = "1")]
    pub layout: Option<ClusterLayout>,
    /// The rolling update.
    #[prost(message, optional, tag = "2")]
    pub rollout: Option<Rollout>,
}

impl UpdateCluster {
    pub(crate) const fn facts(&self) -> Facts {
        let Self { layout: _, rollout: _ } = self;
        facts("update_cluster", LEVEL, Late::Overruled("the cluster is what its leader says"))
    }
}

pub(crate) fn update(ctx: &mut Context<'_>, UpdateCluster { layout, rollout }: &UpdateCluster) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        return Err(RefusalCode::Forbidden.into());
    }
    let next = |stored: Option<u64>, based_on: u64| {
        (stored.unwrap_or(0) == based_on).then(|| based_on + 1).ok_or(RefusalCode::StaleVersion)
    };
    if let Some(new) = layout {
        let version = next(ctx.changes.row::<ClusterLayout>(Key::ClusterLayout)?.map(|row| row.version), new.version)?;
        ctx.changes.put(Key::ClusterLayout, ClusterLayout { version, ..new.clone() })?;
    }
    if let Some(new) = rollout {
        let version = next(ctx.changes.row::<Rollout>(Key::Rollout)?.map(|row| row.version), new.version)?;
        ctx.changes.put(Key::Rollout, Rollout { version, ..new.clone() })?;
    }
    Ok(Reply::Done)
}
