//! The pair at work: drives `core::failover`, keeps the links to the other members, ships the log, fills a new standby,
//! takes care of what a returning node has too much.
//!
//! | module | |
//! |---|---|
//! | [`net`] | where connections come from: TCP, or a simulation |
//! | [`pki`] | the pair's own CA, this member's certificate, who is allowed |
//! | [`wire`] | every message, its limits and its bytes |
//! | [`link`] | dialling and accepting: TLS, hello, framed messages |
//! | [`invite`] | `pair invite` and `pair join` |
//! | `driver` | the only executor of the protocol's effects |
//! | `control`, `shipper`, `follower`, `compare` | heartbeats and votes; records, from both sides |
//! | `contacts`, `peer_port`, `pulse` | where everybody is; whether this node still moves |
//! | `bootstrap`, `rejoin`, `quarantine`, `salvage` | a new standby; a diverged tail |
//! | `files`, `uploads`, `copies` | files and uploads on both data nodes |
//!
//! Must never decide who is active or what may be acknowledged: that is `core::failover`. Whatever a peer sends is
//! bounded before it is allocated, and is never trusted to be well-formed.

mod copies;
pub mod invite;
pub mod limits;
pub mod link;
pub mod net;
pub mod pki;
pub mod wire;

mod bootstrap;
mod checkup;
mod compare;
mod contacts;
mod context;
mod control;
mod desk;
mod driver;
mod durable;
mod face;
mod files;
mod follower;
mod handler;
mod hooks;
mod jobs;
mod mending;
mod notices;
mod peer_port;
mod probe;
mod pulse;
mod quarantine;
mod questions;
mod rejoin;
mod renewal;
mod report;
mod room;
mod salvage;
mod service;
mod settings;
mod shipper;
mod soundness;
mod uploads;
mod watched;
mod watcher;
mod witness;

pub use checkup::Checkup;
pub use contacts::LinkState;
pub use context::{Identity, Restart};
pub use copies::PairFiles;
pub use desk::{DeskError, ForceReport, SwitchoverReason, host_name, level_held};
pub use driver::DriverHandle;
pub use pulse::DISK_HANGS;

/// Gives a data node that has just joined, with its files in `pair_dir`, an empty memory of votes.
///
/// # Errors
/// When it cannot be written.
pub fn begin_membership(pair_dir: &std::path::Path) -> std::io::Result<()> {
    durable::DurableFile::begin(pair_dir)
}

pub use face::Face;
pub use hooks::Hooks;
pub use jobs::{OtherJobs, TellJobs};
pub use mending::Loss;
pub use questions::{Asked, NoAnswer};
pub use rejoin::{Place, RejoinError, settle};
pub use report::{MemberReport, PairingReport};
pub use report::{PairCondition, PairStatus};
pub use service::{PairError, PairHandle, PairOptions, PairService};
pub use settings::{PairSettings, SettingsCache};
pub use wire::one_line;
pub use wire::{Answer, Question};
pub use witness::{WitnessError, WitnessHandle, WitnessOptions, WitnessReport, WitnessService};
