//! What an operator sees of a cluster.

use holdfast_core::failover::Member;
use serde::Serialize;
use utoipa::ToSchema;

/// The state of a cluster in one word.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ClusterCondition {
    /// Three or five voters are in sync and reach each other, and every file has all its copies.
    Protected,
    /// Writes are accepted, but a voter is missing, behind or lacks files, a link is down, a file is lost, or there is only one voter.
    Exposed,
    /// This node reaches no leader with a majority.
    ReadOnly,
    /// This node has joined and is receiving the data.
    Joining,
    /// The other nodes refuse this one: it was removed, rolled back or cloned.
    Refused,
}

/// Why a node cannot do its part.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema, prost::Enumeration)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum NodeTrouble {
    /// It does not respond.
    Unreachable = 0,
    /// It has not applied what the cluster has committed.
    Behind = 1,
    /// It is receiving a snapshot.
    Filling = 2,
    /// Its disk does not respond.
    DiskHangs = 3,
    /// Its disk is nearly full.
    DiskFull = 4,
    /// Its log is damaged, or differs from the majority's.
    LogDamaged = 5,
    /// It returned with less than it had acknowledged, and must join again.
    RolledBack = 6,
    /// It lacks files of its share.
    FilesMissing = 7,
}

/// Whether a node with this trouble can lead, and counts toward a majority that goes on.
pub(crate) const fn is_fit(trouble: Option<NodeTrouble>) -> bool {
    matches!(trouble, None | Some(NodeTrouble::FilesMissing))
}

pub(crate) const fn is_reachable(trouble: Option<NodeTrouble>) -> bool {
    !matches!(trouble, Some(NodeTrouble::Unreachable | NodeTrouble::RolledBack))
}

/// The cluster, as one node sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct ClusterStatus {
    /// The state in one word.
    pub condition: ClusterCondition,
    /// The state in one sentence.
    pub summary: String,
    /// This node's number.
    pub member: Member,
    /// Whether this node serves clients.
    pub serves: bool,
    /// The leader, if this node knows one.
    pub leader: Option<Member>,
    /// The Raft term.
    pub term: u64,
    /// The term of the last record in this node's log.
    pub last_term: u64,
    /// The index of that record.
    pub last_index: u64,
    /// How many more nodes may fail, whichever they are, before writing stops or a file becomes unavailable.
    pub tolerated_failures: u32,
    /// How many more may fail before writing stops.
    pub tolerated_for_writes: u32,
    /// A majority responds, but elects no leader: a node has lost records that only a node that is down may still have.
    pub awaits_lost_records: bool,
    /// Pairs of voters or learners that respond to this node, but do not reach each other.
    pub broken_links: Vec<[Member; 2]>,
    /// Since when the cluster has not been protected, in Unix milliseconds.
    pub exposed_since_ms: Option<u64>,
    /// A change of the voters is in progress.
    pub changing: bool,
    /// The zone that the leader returns to.
    pub preferred_zone: Option<String>,
    /// The zone that has a majority of the voters: the cluster does not survive its loss.
    pub majority_zone: Option<String>,
    /// The disks of a majority of the voters are full, so writes are refused.
    pub disks_full: bool,
    /// The copies of each file.
    pub file_copies: u32,
    /// The copies that an admin has asked for: `majority`, `all` or a number.
    pub file_copies_wanted: String,
    /// Files that no node has. Only a backup can bring them back.
    pub files_lost: u64,
    /// As many nodes are down as a file has copies, so some files may not be readable.
    pub files_unavailable: bool,
    /// All nodes, in the order of their numbers.
    pub nodes: Vec<ClusterNode>,
}

/// One node of a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct ClusterNode {
    /// Its number.
    pub number: Member,
    /// Its name.
    pub name: String,
    /// Where clients reach it.
    pub client_url: String,
    /// Whether it is the node that answers.
    pub this: bool,
    /// Whether it votes. A learner serves clients, and becomes a voter when that makes three or five.
    pub voter: bool,
    /// It is a read replica: it serves clients, but never votes and holds no files.
    pub replica: bool,
    /// Of a read replica: the nodes that it may follow, in the order of preference. Empty: any voter.
    pub upstreams: Vec<Member>,
    /// Of a read replica: the node that it follows now.
    pub upstream: Option<Member>,
    /// It is to be replaced or removed.
    pub leaving: bool,
    /// It makes the scheduled backups.
    pub makes_backups: bool,
    /// Its zone.
    pub zone: Option<String>,
    /// It votes, but serves clients only if no other voter can.
    pub drained: bool,
    /// Without it and all drained nodes, the others still have a connected majority and every file.
    pub may_stop: bool,
    /// Why it cannot do its part; null: it is in sync.
    pub trouble: Option<NodeTrouble>,
    /// When it was last heard, in milliseconds before now; null: never since this node started.
    pub heard_ms_ago: Option<u64>,
    /// The last record that it has applied, as it last reported.
    pub applied_index: u64,
    /// The files in its share.
    pub files: u64,
    /// Their bytes.
    pub file_bytes: u64,
    /// Those of them that it has yet to fetch.
    pub files_missing: u64,
    /// Its WebSocket connections, as last heard.
    pub connections: u64,
    /// Its program version; empty until it is heard.
    pub version: String,
}
