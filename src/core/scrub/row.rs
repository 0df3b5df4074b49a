//! The latest scrub, and how far each node is with it. Times are Unix milliseconds.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The order to erase removed data from the disks of this site.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Scrub {
    /// Its log index. 0: there has been none, and `started_ms` is when the first became necessary.
    #[prost(uint64, tag = "1")]
    pub index: u64,
    /// When it was logged.
    #[prost(uint64, tag = "2")]
    pub started_ms: u64,
    /// It erases what was removed before this time. The change feed still has later removals.
    #[prost(uint64, tag = "3")]
    pub covers_ms: u64,
    /// The earliest of the times at which the other sites were last heard. Their later removals were unknown here.
    #[prost(uint64, tag = "4")]
    pub heard_ms: u64,
    /// When the first scrub was logged.
    #[prost(uint64, tag = "5")]
    pub first_ms: u64,
    /// For each node that has not finished the previous scrub: when the earliest of its unfinished ones was logged.
    #[prost(btree_map = "uint32, uint64", tag = "6")]
    pub unfinished: BTreeMap<u32, u64>,
}

impl Scrub {
    /// Since when a node that is not clean has had to scrub.
    #[must_use]
    pub fn ordered_ms(&self, node: u32) -> u64 {
        self.unfinished.get(&node).map_or(self.started_ms, |at_ms| self.started_ms.min(*at_ms))
    }
}

/// Why a node, site or backup target may still have removed data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum ScrubReason {
    /// The scrub is running.
    Working = 0,
    /// The node has not reported on this scrub.
    Absent = 1,
    /// The node lacks disk space.
    NoRoom = 2,
    /// Conflicts are open, or records are not merged.
    Unmerged = 3,
    /// Another node is away or behind.
    Peer = 4,
    /// A backup target still needs the log.
    Backup = 5,
    /// An error occurred.
    Failed = 6,
    /// There are folders that a scrub does not delete.
    Leftovers = 7,
    /// The site was removed.
    Removed = 8,
    /// The site has not reported a recent scrub.
    Unreported = 9,
    /// Older backups have not expired yet.
    Retention = 10,
    /// An older backup is pinned.
    Pinned = 11,
    /// The server deletes nothing on the target.
    AppendOnly = 12,
    /// No schedule or retention will remove the older backups.
    Kept = 13,
    /// The target is disabled, or cannot be read.
    Unreachable = 14,
}

/// A node's report.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, Deserialize)]
#[serde(default)]
pub struct NodeScrub {
    /// The node's number.
    #[prost(uint32, tag = "1")]
    pub node: u32,
    /// Its applied index, which orders its reports.
    #[prost(uint64, tag = "2")]
    pub applied: u64,
    /// The index of the scrub that the report is about.
    #[prost(uint64, tag = "3")]
    pub scrub: u64,
    /// Absent once it is clean.
    #[prost(enumeration = "ScrubReason", optional, tag = "4")]
    pub reason: Option<i32>,
    /// Paths, or an error text.
    #[prost(string, repeated, tag = "5")]
    pub details: Vec<String>,
    /// Nothing that was removed before this time is left; 0: unknown.
    #[prost(uint64, tag = "6")]
    pub clean_before_ms: u64,
    /// When it erased the deleted files, by its own clock; 0: not yet.
    #[prost(uint64, tag = "7")]
    pub files_ms: u64,
    /// The last record that it has to trim, which the backups must have first.
    #[prost(uint64, tag = "8")]
    pub log_end: u64,
    /// Its newest snapshot. Logging this gives an idle node the new index that its second snapshot needs.
    #[prost(uint64, tag = "9")]
    pub snapshot: u64,
    /// How far it has seen the log on all backup targets, up to the highest `log_end`. Not every node can reach them.
    #[prost(uint64, tag = "10")]
    pub backed_up: u64,
}

/// What a site publishes about its nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SiteScrub {
    /// None of them has anything that was removed before this time; 0: unknown.
    pub clean_before_ms: u64,
    /// When its running or next scrub should be finished.
    pub due_ms: Option<u64>,
    /// The days for which its change feed keeps removed text.
    pub feed_keep_days: u32,
}
