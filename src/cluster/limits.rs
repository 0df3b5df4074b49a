//! The limits of this crate, each with its unit and reason.

/// Milliseconds between a leader's heartbeats.
pub const RAFT_HEARTBEAT_MS: u64 = 100;
/// Milliseconds that a follower waits at least, after the leader's lease has ended, before it stands for election.
pub const RAFT_ELECTION_MS_MIN: u64 = 400;
/// The same at most; also the length of the lease.
pub const RAFT_ELECTION_MS_MAX: u64 = 800;
/// Milliseconds for which a leader without a majority sends no heartbeats, so that the nodes it still reaches may vote for another.
pub const RAFT_QUORUM_PROBE_MS: u64 = 2_000;
/// Records in one message, one engine write or one batch for the apply thread.
pub const RAFT_BATCH_RECORDS_MAX: usize = 1_024;
/// Bytes at which such a batch ends; its last record may add a megabyte.
pub const RAFT_BATCH_BYTES: usize = 1 << 20;
/// Bytes of the newest records that stay in memory once they are durable. A follower that is further behind is served from disk.
pub const RAFT_TAIL_BYTES: usize = 2 << 20;
/// Batches that are on their way to one follower.
pub const RAFT_IN_FLIGHT_MAX: usize = 8;
/// Batches of one node's commands that are forwarded and not applied yet. Further commands wait and go together.
pub const CLUSTER_BATCHES_UNANSWERED_MAX: usize = 4;
/// Milliseconds that a reachable follower may take for a batch: a megabyte on a slow line.
pub const RAFT_APPEND_MS_MAX: u64 = 30_000;
/// Milliseconds that the engine may take to give up records before the log is trimmed.
pub const RAFT_PURGE_MS_MAX: u64 = 5_000;
/// Milliseconds between two batches for a read replica, at least.
pub const REPLICA_BATCH_MS: u64 = 4;

/// Milliseconds before something that failed is tried again.
pub const CLUSTER_RETRY_MS: u64 = 25;
/// Milliseconds before a link is dialled again, a filling node is asked again, or the leader looks at the membership again.
pub const CLUSTER_PAUSE_MS: u64 = 200;
/// Milliseconds that a request to another node may take.
pub const CLUSTER_CALL_MS_MAX: u64 = 1_000;
/// Milliseconds between two reports to another node.
pub const CLUSTER_REPORT_MS: u64 = 250;
/// Milliseconds of silence after which a node counts as unreachable and its link is dialled again.
pub const CLUSTER_SILENT_MS: u64 = 2_000;
/// Requests, or messages outside the log, that wait for one link.
pub const CLUSTER_QUEUE_MAX: usize = 1_024;
/// Milliseconds after which a write that is not committed is answered with `not_active`.
pub const CLUSTER_WRITE_MS_MAX: u64 = 5_000;
/// Milliseconds between the barriers by which a node proves that it is current.
pub const CLUSTER_PROBE_MS: u64 = 400;
/// Milliseconds after its last barrier for which a node serves: longer than an election.
pub const CLUSTER_CURRENT_MS: u64 = 3_000;
/// Milliseconds between two looks at this node's health.
pub const CLUSTER_HEALTH_MS: u64 = 50;
/// Milliseconds that a write may wait for the disk before the node gives way.
pub const CLUSTER_DISK_HANGS_MS: u64 = 2_000;
/// Milliseconds between two comparisons of the chain hashes.
pub const CLUSTER_COMPARE_MS: u64 = 1_000;
/// Milliseconds that a leadership transfer or a change of the membership may take.
pub const CLUSTER_CHANGE_MS_MAX: u64 = 4_000;
/// Milliseconds for which the leader reserves a new member's number for its role: longer than logging both may take.
pub const CLUSTER_CLAIM_MS: u64 = 10_000;
/// Milliseconds for which a process is refused as the second with its number before it gives up for good. A restart is let in sooner.
pub const CLUSTER_DUPLICATE_MS_MAX: u64 = 10_000;
/// Milliseconds for which the node that makes the backups may be unfit before another is named.
pub const CLUSTER_BACKUP_PATIENCE_MS: u64 = 30_000;
/// Milliseconds that a node waits after it was named: the one before has stopped by then, even if it was cut off.
pub const CLUSTER_BACKUP_WAIT_MS: u64 = 10_000;
/// Milliseconds for which a voter in the preferred zone must be in sync before it is made the leader: one that keeps failing is not.
pub const CLUSTER_PREFERRED_WAIT_MS: u64 = 10_000;
/// Milliseconds for which the log is kept for a node that is away: a day.
pub const CLUSTER_AWAY_MS_MAX: u64 = 86_400_000;
/// Milliseconds for which a node may be away before others take over its share of the files: longer than a restart or an update.
pub const CLUSTER_FILES_AWAY_MS_MAX: u64 = 1_800_000;
/// Milliseconds after a change of the layout before a node is retired: a write has been applied and reported by then, or has timed out.
pub const CLUSTER_RETIRE_WAIT_MS: u64 = CLUSTER_WRITE_MS_MAX + 2 * CLUSTER_REPORT_MS;
/// Milliseconds for which version 0.2 waited for a silent node that was to be removed. The wait has no limit now.
pub const CLUSTER_FILES_SILENT_MS_MAX: u64 = 30_000;
/// Copies of a file at least, if there are that many nodes.
pub const CLUSTER_COPIES_MIN: u32 = 2;
/// Percent by which a disk's size must change before its share of the files does.
pub const CLUSTER_WEIGHT_PERCENT: u64 = 10;
/// Voters at most: more make every write slower and tolerate failures that nobody has.
pub const CLUSTER_VOTERS_MAX: usize = 5;

pub(crate) const fn ms(milliseconds: u64) -> std::time::Duration {
    std::time::Duration::from_millis(milliseconds)
}
