//! A [`Group`] is the servers that hold one log: a single server, a pair or a cluster. This crate drives the pair's protocol
//! (`core::failover`), and has what all three share: membership, snapshots, files and diverged tails.
//!
//! | module | |
//! |---|---|
//! | `cluster` | runs `holdfast_cluster` in place of the driver |
//! | `driver` | the only executor of the protocol's effects |
//! | `control`, `shipper`, `follower`, `compare` | heartbeats and votes; records, from both sides |
//! | `contacts`, `peer_port`, `pulse` | where everybody is; whether this node still moves |
//! | `bootstrap`, `rejoin`, `fork`, `quarantine`, `salvage` | a new standby; a diverged tail |
//! | `files`, `uploads`, `copies` | files and uploads on both data nodes |
//! | `exchange`, `policy`, `invitations`, `addresses`, `findings`, `rollback_check` | what nodes keep and compare outside the log |
//!
//! Must never decide who is active or what may be acknowledged: that is `core::failover`. Whatever a peer sends is
//! bounded before it is allocated, and is never trusted to be well-formed.

mod copies;
pub mod limits;

mod addresses;
mod bootstrap;
mod checkup;
mod clones;
mod cluster;
mod compare;
mod contacts;
mod context;
mod control;
mod desk;
mod driver;
mod durable;
mod edit;
mod exchange;
mod face;
mod file_slices;
mod files;
mod findings;
mod follower;
mod fork;
mod former;
mod handler;
mod hooks;
mod invitations;
mod jobs;
mod keepers;
mod mending;
mod merging;
mod notices;
mod outages;
mod peer_port;
mod policy;
mod probe;
mod pulse;
mod quarantine;
mod questions;
mod rebase;
mod rejoin;
mod renewal;
mod report;
mod rollback_check;
mod room;
mod salvage;
mod service;
mod settings;
mod shipper;
mod snapshot_source;
mod soundness;
mod tasks;
mod tunnel;
mod unproven;
mod uploads;
mod virtual_ip;
mod watched;
mod watcher;
mod witness;

pub use addresses::{AddressBook, assign_addresses, peer_addresses};
pub use checkup::Checkup;
pub use cluster::founding::is_cluster_node;
pub use cluster::recovery::{RecoveryReport, order_recovery, recovery_report};
pub use cluster::starting::announce_start;
pub use cluster::surplus::Verifier;
pub use contacts::LinkState;
pub use context::{Identity, Restart};
pub use copies::PairFiles;
pub use desk::{DeskError, ForceReport, SwitchoverReason, host_name, level_held};
pub use driver::DriverHandle;
pub use exchange::TargetAccess;
pub use holdfast_cluster::{Cluster, ClusterCondition, ClusterNode, ClusterStatus, NodeTrouble};
pub use holdfast_peer::{invite, link, net, pki, wire};
pub use invitations::{InvitedRole, NodeInvitation, NodeInvitationList};
pub use policy::{PolicyDifference, adopt_policy, restore_policy};
pub use pulse::DISK_HANGS;
pub use virtual_ip::{AddressAlarm, AddressAlarmKind, VirtualIpNode, VirtualIpState};

/// Gives a data node that has just joined, with its files in `pair_dir`, an empty memory of votes.
///
/// # Errors
/// When it cannot be written.
pub fn begin_membership(pair_dir: &std::path::Path) -> std::io::Result<()> {
    cluster::founding::begin_membership(pair_dir)
}

/// Node numbers for a message: `2, 3`.
#[must_use]
pub fn number_list(nodes: &[u16]) -> String {
    nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

pub use face::Face;
pub use findings::{Finding, Findings};
pub use hooks::Hooks;
pub use jobs::{OtherJobs, TellJobs};
pub use mending::{Loss, has_lost_identity, has_other_node, is_repair_pending, restore_identity};
pub use questions::{Asked, NoAnswer};
pub use rebase::{Diagnosis, Rebase};
pub use rejoin::{Place, RejoinError, settle};
pub use report::{MemberReport, PairingReport};
pub use report::{PairCondition, PairStatus};
/// The earlier name of [`Group`].
pub type PairHandle = Group;
pub use rollback_check::RollbackDoubts;
pub use service::{Group, PairError, PairOptions, PairRuntime, PairService};
pub use settings::{PairSettings, SettingsCache};
pub use tunnel::Tunnel;
pub use wire::one_line;
pub use wire::{Answer, Question};
pub use witness::{WitnessError, WitnessHandle, WitnessOptions, WitnessReport, WitnessService};
