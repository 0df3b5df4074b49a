//! The contents of `manifest.json`.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Describes an export and lists its parts.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Manifest {
    /// Always `holdfast-export`.
    pub format: String,
    /// The version of the format.
    pub version: u64,
    /// Where the export comes from.
    #[serde(flatten)]
    pub provenance: Provenance,
    /// What it contains.
    pub counts: Counts,
    /// What the exporting site lacked.
    pub missing: Missing,
    /// The BLAKE3 of each part except the manifest and its signature, in hex.
    pub parts: BTreeMap<String, String>,
}

/// Where an export comes from, and who asked for it.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct Provenance {
    /// Identifies the organisation. It is the same in every export and at every site.
    pub source: String,
    /// The organisation's name.
    pub organisation: String,
    /// The version of the server.
    pub server_version: String,
    /// When the export started.
    pub created_ms: u64,
    /// The export has all changes up to this log index, and may have later ones.
    pub log_index: u64,
    /// The log's chain hash at that index, in hex.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub chain_hash: Option<String>,
    /// Only in e-discovery: what was approved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<Request>,
    /// `own`, `public`, `everything` or `discovery`.
    pub scope: String,
    /// Null for the server's command line.
    pub requested_by: Option<Party>,
    /// Null if none was needed.
    pub approval: Option<Approval>,
    /// The name of the exporting site, if there are several.
    pub site: Option<String>,
    /// The other sites.
    pub peers: Vec<Peer>,
}

/// The terms of an e-discovery export.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Request {
    /// The people.
    pub people: Vec<Party>,
    /// The IDs of the channels.
    pub channels: Vec<String>,
    /// Only messages that were sent at or after this time.
    pub from_ms: Option<u64>,
    /// Only messages that were sent before this time.
    pub until_ms: Option<u64>,
    /// Only messages with one of these words, if there are any.
    pub words: Vec<String>,
    /// The `age` public key that it was encrypted to.
    pub recipient: String,
}

/// A person that the manifest names.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Party {
    /// The person's ID.
    pub id: String,
    /// The sign-in name.
    pub username: String,
}

/// The second administrator's approval.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Approval {
    /// Its ID in the audit log.
    pub id: String,
    /// The requester's reason.
    pub reason: String,
    /// Who approved.
    pub approved_by: Party,
    /// When.
    pub approved_ms: u64,
    /// How the approver's account was created: `admin`, `operator`, `setup`, `invitation`, `directory` or `unknown`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub approver_created_through: String,
    /// The admin who created it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approver_created_by: Option<Party>,
}

/// Another site, whose latest changes may be absent.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct Peer {
    /// Its name.
    pub name: String,
    /// When changes last arrived directly from it; 0: never.
    pub heard_ms: u64,
}

/// The numbers of records and files in an export.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = ExportCounts)]
pub struct Counts {
    /// People and bots.
    pub people: u64,
    /// Conversations of all kinds.
    pub channels: u64,
    /// Messages, including replies and deleted ones.
    pub messages: u64,
    /// Only in e-discovery: preserved versions of messages.
    #[serde(default, skip_serializing_if = "crate::model::is_default")]
    pub preserved: u64,
    /// Distinct file contents.
    pub files: u64,
    /// Their total size.
    pub file_bytes: u64,
}

/// What the exporting site lacked.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct Missing {
    /// The IDs of conversations that only other sites may hold.
    pub channels: BTreeSet<String>,
    /// The BLAKE3 of file contents that were unavailable or damaged.
    pub files: BTreeSet<String>,
    /// By channel ID: the time before which its messages have expired.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub expired_before_ms: BTreeMap<String, u64>,
    /// Only in e-discovery: the names of the sites that are lost, or do not send their preserved versions to this one.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub sites: BTreeSet<String>,
}
