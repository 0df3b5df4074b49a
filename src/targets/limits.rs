//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

// ---- backup ----

/// Bytes copied to or from a backup target at once: large enough for a remote store's round trips, times the parallel copies.
pub const BACKUP_COPY_BYTES: usize = 1 << 20;
/// Bytes of a file that are written to a folder before they are synced, when the folder may be on the disk of the log: the log's own
/// sync waits behind them. With 8 MiB and four copies at once the p99 of sends was three to five times that without a backup.
pub const BACKUP_SYNC_BYTES: usize = 512 << 10;
/// The least time for [`BACKUP_COPY_BYTES`] of a large file into such a folder: 260 MB/s leave time of a quick disk to those who write
/// messages, and a slow one needs longer anyway.
pub const BACKUP_PIECE_MS_MIN: u64 = 4;
/// Bytes that are synced at once in a folder on another disk: there a sync costs only the backup, on a spinning disk or a share 10 ms and more.
pub const BACKUP_SYNC_ELSEWHERE_BYTES: usize = 16 << 20;
/// How often one call to a backup target is tried again, with growing pauses, before the backup fails and is tried as a whole.
pub const BACKUP_RETRIES_MAX: usize = 4;
/// How long a backup target may take for one call or one piece, in seconds: a spun-down disk or a slow link wakes up in it.
pub const BACKUP_TARGET_TIMEOUT_SECONDS: u64 = 60;
/// The same while somebody waits for the test of a target: two tries end before a command gives up on the server.
pub const BACKUP_TEST_TIMEOUT_SECONDS: u64 = 10;
/// Bytes of one part of an upload to a store: S3 takes 10,000 parts, so that a file may have 80 GB; smaller files are sent, and
/// sent again, as a whole.
pub const BACKUP_PART_BYTES: usize = 8 << 20;
/// Threads that talk to remote backup targets: TLS and SSH of a gigabit link keep one busy.
pub const BACKUP_TARGET_THREADS: usize = 2;
/// Parts of one upload on their way at once: one fills while another is confirmed.
pub const BACKUP_PARTS_IN_FLIGHT: usize = 2;
/// Connections to one HTTP target that are kept for the next request.
pub const BACKUP_HTTP_IDLE_MAX: usize = 8;
/// Bytes of an error that an HTTP target may explain itself with.
pub const BACKUP_HTTP_ERROR_BYTES_MAX: usize = 64 << 10;
/// Bytes of one SFTP request: every server takes 32 KiB.
pub const BACKUP_SFTP_PIECE_BYTES: usize = 32 << 10;
/// SFTP requests of one file on their way at once: 1 MiB per round trip.
pub const BACKUP_SFTP_IN_FLIGHT: usize = 32;
/// Folders of an SFTP target that are read at once: `blobs/` has up to 65,792.
pub const BACKUP_SFTP_FOLDERS_IN_FLIGHT: usize = 16;
/// Seconds between two signs of life on an idle SSH link: routers forget links after some minutes.
pub const BACKUP_SSH_KEEPALIVE_SECONDS: u64 = 30;
/// How long the first pause before a target is tried again lasts, in milliseconds; doubles each time.
pub const BACKUP_RETRY_FIRST_MS: u64 = 1_000;
/// Bytes of the file that a probe writes: enough to measure, small enough to stay on an append-only target.
pub const BACKUP_PROBE_BYTES: usize = 256 << 10;
/// A target with less room than this is pointed out by its probe.
pub const BACKUP_PROBE_FREE_BYTES: u64 = 1 << 30;
