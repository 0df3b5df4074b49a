//! The command for approvals and exports.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::row::{ApprovalSubject, ExportKey};
use crate::command::Command;
use crate::command::facts::{Facts, Late, facts};

/// Change an approval, or record a step of an export.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ComplianceCommand {
    /// What to do.
    #[prost(oneof = "Action", tags = "1, 2, 3, 4, 5, 6, 7")]
    pub action: Option<Action>,
}

/// What a [`ComplianceCommand`] does.
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Action {
    /// Ask for an approval.
    #[prost(message, tag = "1")]
    Request(ApprovalRequest),
    /// Approve a request. The proposer must first call [`super::independence::require`].
    #[prost(fixed64, tag = "2")]
    Approve(u64),
    /// Reject a request.
    #[prost(fixed64, tag = "3")]
    Reject(u64),
    /// Withdraw a request or an approval.
    #[prost(fixed64, tag = "4")]
    Withdraw(u64),
    /// An export starts.
    #[prost(message, tag = "5")]
    StartExport(ExportNote),
    /// An export is complete, which uses up its approval.
    #[prost(message, tag = "6")]
    FinishExport(ExportNote),
    /// An export is downloaded.
    #[prost(message, tag = "7")]
    DownloadExport(ExportNote),
}

/// A request for an approval.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ApprovalRequest {
    /// What it is to allow.
    #[prost(enumeration = "ApprovalSubject", tag = "1")]
    pub subject: i32,
    /// Why.
    #[prost(string, tag = "2")]
    pub reason: String,
    /// What exactly it allows.
    #[prost(oneof = "super::terms::Terms", tags = "20, 21")]
    pub terms: Option<super::terms::Terms>,
}

/// What an export contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum ExportScope {
    /// The messages that the requester wrote.
    Own = 0,
    /// Public and announcement channels.
    Public = 1,
    /// All conversations, including private ones.
    Everything = 2,
}

/// One step of an export.
#[derive(Clone, PartialEq, prost::Message)]
pub struct ExportNote {
    /// What it contains.
    #[prost(enumeration = "ExportScope", tag = "1")]
    pub scope: i32,
    /// Its approval; 0: none.
    #[prost(fixed64, tag = "2")]
    pub approval: u64,
    /// The BLAKE3 of its manifest; empty at the start.
    #[prost(bytes = "bytes", tag = "3")]
    pub manifest_hash: Bytes,
    /// At the start of the first export: the signing key.
    #[prost(message, optional, tag = "4")]
    pub key: Option<ExportKey>,
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Compliance(Box::new(ComplianceCommand { action: Some(action) }))
    }
}

impl ComplianceCommand {
    pub(crate) const fn facts(&self) -> Facts {
        let late = match &self.action {
            None | Some(Action::Request(ApprovalRequest { subject: _, reason: _, terms: _ }) | Action::Approve(_)) => {
                Late::Overruled("only approvals on the active node count")
            }
            Some(Action::Reject(_) | Action::Withdraw(_)) => Late::Gone,
            Some(Action::StartExport(note) | Action::FinishExport(note) | Action::DownloadExport(note)) => {
                let ExportNote { scope: _, approval: _, manifest_hash: _, key: _ } = note;
                Late::Gone
            }
        };
        facts("compliance", 6, late)
    }
}
