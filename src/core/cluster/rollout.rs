//! A rolling update. It is in the log, so a new leader continues it and each node sees when its turn has come.

use bytes::Bytes;

/// How far a rolling update is.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, prost::Enumeration, serde::Serialize, utoipa::ToSchema,
)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum RolloutPhase {
    /// Every node fetches and checks the bundle, and a backup runs.
    Preparing = 0,
    /// One node after the other switches to the new version.
    Updating = 1,
    /// All nodes run the new version, and can still be rolled back.
    Done = 2,
    /// An admin has accepted the new version.
    Accepted = 3,
    /// One node after the other returns to its previous version.
    RollingBack = 4,
    /// All nodes run their previous version again.
    RolledBack = 5,
    /// It could not begin, or a node could not be rolled back.
    Failed = 6,
}

impl RolloutPhase {
    /// Whether the nodes are still working on it.
    #[must_use]
    pub const fn is_running(self) -> bool {
        matches!(self, Self::Preparing | Self::Updating | Self::RollingBack)
    }
}

/// The row: the latest rolling update.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Rollout {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// How far it is.
    #[prost(enumeration = "RolloutPhase", tag = "2")]
    pub phase: i32,
    /// When it began, in Unix milliseconds; also its id.
    #[prost(uint64, tag = "3")]
    pub started_ms: u64,
    /// The program version of the node that began it.
    #[prost(string, tag = "4")]
    pub from: String,
    /// The program version to install.
    #[prost(string, tag = "5")]
    pub to: String,
    /// The hash of the bundle, which that node keeps among its files.
    #[prost(bytes = "bytes", tag = "6")]
    pub bundle: Bytes,
    /// Also if the version is older.
    #[prost(bool, tag = "7")]
    pub allow_downgrade: bool,
    /// A backup runs first.
    #[prost(bool, tag = "8")]
    pub backup: bool,
    /// The node whose turn it is; 0: none.
    #[prost(uint32, tag = "9")]
    pub turn: u32,
    /// When the latest turn began; also the id of that node's run.
    #[prost(uint64, tag = "10")]
    pub turn_ms: u64,
    /// The nodes that were told to update.
    #[prost(uint32, repeated, tag = "11")]
    pub begun: Vec<u32>,
    /// An admin has asked for a rollback, which begins after the current turn.
    #[prost(bool, tag = "12")]
    pub cancelled: bool,
    /// The code of what went wrong; empty: nothing.
    #[prost(string, tag = "13")]
    pub error_code: String,
    /// The same in a sentence.
    #[prost(string, tag = "14")]
    pub error: String,
}
