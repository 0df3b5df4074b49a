//! The rows of approvals and exports.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::rows::Secret;

/// What an approval allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum ApprovalSubject {
    /// One export of all conversations.
    Export = 0,
    /// A shorter retention period.
    Retention = 1,
    /// The release of a legal hold.
    HoldRelease = 2,
    /// One e-discovery export.
    Discovery = 3,
    /// The erasure of a person.
    Erasure = 4,
    /// One request to the admin API while duties are separated.
    AdminRequest = 5,
}

/// The state of an approval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum ApprovalState {
    /// It waits for a second admin.
    Pending = 0,
    /// The requester can use it.
    Approved = 1,
    /// The second admin refused.
    Rejected = 2,
    /// The requester or the approver withdrew it.
    Withdrawn = 3,
    /// The requester has used it, or it was carried out when it was approved.
    Used = 4,
    /// It was not decided or used in time.
    Expired = 5,
}

/// A request for something that takes two admins.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Approval {
    /// Its ID.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// What it allows.
    #[prost(enumeration = "ApprovalSubject", tag = "2")]
    pub subject: i32,
    /// The requester's reason.
    #[prost(string, tag = "3")]
    pub reason: String,
    /// The only user who can use it.
    #[prost(fixed64, tag = "4")]
    pub requester: u64,
    /// When it was requested.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// Never `Expired`: see [`Approval::state_at`].
    #[prost(enumeration = "ApprovalState", tag = "6")]
    pub state: i32,
    /// Who approved or rejected it; 0: nobody.
    #[prost(fixed64, tag = "7")]
    pub decider: u64,
    /// When that was.
    #[prost(uint64, tag = "8")]
    pub decided_ms: u64,
    /// The deadline for the decision, and then for the use.
    #[prost(uint64, tag = "9")]
    pub expires_ms: u64,
    /// Identifies its one use, such as the hash of an export's manifest.
    #[prost(bytes = "bytes", tag = "10")]
    pub used_for: Bytes,
    /// What exactly it allows.
    #[prost(oneof = "super::terms::Terms", tags = "20, 21, 22, 23, 24")]
    pub terms: Option<super::terms::Terms>,
}

impl Approval {
    /// Its state at a time.
    #[must_use]
    pub fn state_at(&self, now_ms: u64) -> ApprovalState {
        match self.state() {
            ApprovalState::Pending | ApprovalState::Approved if now_ms >= self.expires_ms => ApprovalState::Expired,
            state => state,
        }
    }

    /// Whether it waits for a decision or for its use.
    #[must_use]
    pub fn is_open(&self, now_ms: u64) -> bool {
        matches!(self.state_at(now_ms), ApprovalState::Pending | ApprovalState::Approved)
    }
}

/// The key that signs this site's exports.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ExportKey {
    /// The 32-byte seed of an Ed25519 key.
    #[prost(message, required, tag = "1")]
    pub seed: Secret,
}
