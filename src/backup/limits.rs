//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

// ---- backup ----

/// Bytes that a manifest may have in addition for each part in its repository; an entry has about 250.
pub(crate) const BACKUP_MANIFEST_BYTES_PER_PART: usize = 512;
/// Bytes that a manifest may have in any repository. It stops a damaged file from taking memory.
pub const BACKUP_MANIFEST_BYTES_MAX: usize = 64 << 20;
/// Bytes of a marker. The largest names [`BACKUP_VANISHED_MAX`] backups.
pub(crate) const BACKUP_MARKER_BYTES_MAX: usize = 256 << 10;
/// Vanished backups that are named and counted.
pub(crate) const BACKUP_VANISHED_MAX: usize = 1_000;
/// Ends of histories that a node remembers for each target: one or two for each rotated disk.
pub(crate) const BACKUP_REMEMBERED_MAX: usize = 1_024;
/// How many of them may be of one history that has ended.
pub(crate) const BACKUP_REMEMBERED_PAST: usize = 64;
/// By how much the clocks of two machines may differ before one of them counts as wrong.
pub(crate) const BACKUP_CLOCK_SLACK_MS: u64 = 600_000;
/// Stored files whose presence an incremental backup checks. A full one checks all.
pub(crate) const BACKUP_SAMPLED_FILES: usize = 32;
/// Blob lists that an incremental backup reads at most, if it can find its new files in the log instead.
pub(crate) const BACKUP_READ_LISTS_MAX: usize = 8;
/// How long `promote` and `cluster recover` wait for the targets, which may have gone down with the other nodes.
pub(crate) const BACKUP_ASK_MS_MAX: u64 = 3_000;
/// The newest manifests that are read for that: more than one, as another history may have written last.
pub(crate) const BACKUP_ASKED_MANIFESTS: usize = 16;
/// How long a request waits for a target to be looked at again; after that the alarms follow by themselves.
pub(crate) const BACKUP_LOOK_AGAIN_MS_MAX: u64 = 10_000;
/// How long encrypted backups may go without a drill that proves their key: a day to fetch the key.
pub(crate) const BACKUP_KEY_UNTESTED_HOURS: u64 = 24;
/// Of 1,000 seconds of a backup, how many may go into syncs of the log that are longer than usual: half of the one in a hundred that a
/// p99 leaves out, as who sends waits for other things too.
pub const BACKUP_LONG_SYNCS_PER_MILLE: u32 = 5;
/// Bytes a second with which a backup begins: it finds out from there what the disk can bear.
pub const BACKUP_PACE_BEGIN: u64 = 120_000_000;
/// Bytes a second below which a backup never steps back, whatever the disk does: 100 GB take less than two hours.
pub const BACKUP_PACE_MIN: u64 = 20_000_000;
/// Bytes a second from which on a backup is not held back at all.
pub const BACKUP_PACE_FREE: u64 = 1_000_000_000;
/// How often it is looked how the log fares beside a backup.
pub const BACKUP_PACE_LOOK_MS: u64 = 100;
/// Milliseconds of long syncs, beyond those allowed, that are put up with before a backup gets slower: a few of a quick disk.
pub const BACKUP_PACE_PATIENCE_MS_MIN: u64 = 20;
/// How long a slower pace is given to show its effect: what waits for the disk already has to get there.
pub const BACKUP_PACE_SETTLE_MS: u64 = 500;
/// A standby makes backups only while it heard the active node within this time.
pub const BACKUP_ACTIVE_HEARD_MS: u64 = 5_000;
/// The active node makes the backups itself when the standby has not been in step for this long: long enough that the standby
/// has noticed and given up, and that a restart of it does not move the work to and fro.
pub const BACKUP_TAKE_OVER_MS: u64 = 30_000;
/// A standby that is further behind than this catches up first.
pub const BACKUP_LAG_RECORDS_MAX: u64 = 100_000;
/// Between two runs of the continuous mode: a minute is what may be lost with both nodes.
pub const BACKUP_CONTINUOUS_SECONDS: u64 = 60;
/// How long a target is left alone after it failed; doubles each time.
pub const BACKUP_RETRY_SECONDS: u64 = 30;
/// The longest such time: a disk that was plugged in again is found within it.
pub const BACKUP_RETRY_SECONDS_MAX: u64 = 1_800;
/// A target that has not answered for this long is an alarm: a mount that is renewed, or a router, is back sooner.
pub const BACKUP_UNREACHABLE_SECONDS: u64 = 600;
/// A full backup whose state has less than this share of the one before is an alarm.
pub const BACKUP_SMALL_PERCENT: u64 = 50;
/// How often each target is looked at: what it holds, and whether it is there.
pub const BACKUP_LOOK_SECONDS: u64 = 60;
/// The same while somebody looks at the status of the backups.
pub const BACKUP_WATCHED_SECONDS: u64 = 5;
/// How often it is looked whether something is due.
pub const BACKUP_TICK_MS: u64 = 1_000;
/// Jobs that are remembered after they ended: some months of nightly ones on several targets.
pub const BACKUP_JOBS_KEPT: usize = 500;
/// Jobs that may wait: a person who clicks more often is told that it is busy.
pub const BACKUP_JOBS_WAITING_MAX: usize = 32;
/// Bytes of the file of jobs: far above what is kept; it stops a damaged file from taking memory.
pub const BACKUP_JOBS_FILE_BYTES_MAX: u64 = 4 << 20;
/// Bytes of a job's findings that the other data node is told: a hundred jobs fit into one message.
pub const BACKUP_JOB_TOLD_BYTES_MAX: usize = 4 << 10;
/// Messages that a restore names as incomplete; it counts all.
pub const RESTORE_PROBLEMS_MAX: usize = 100;
/// The largest window of a zstd part that is unpacked, as a power of two: 128 MiB, what `zstd -d` takes without being asked.
pub const BACKUP_ZSTD_WINDOW_LOG_MAX: u32 = 27;
/// By how much the number of the epoch grows with a restore: more than any history that was lost can have grown by, so that
/// whoever remembers that history notices.
pub const RESTORE_EPOCH_STEP: u64 = 1 << 20;
/// How long the first command of a restored log may take: two writes to the disk.
pub const RESTORE_NOTE_SECONDS_MAX: u64 = 60;
/// How long a server that was restored from its set-up page waits before it starts again: two looks of that page.
pub const RESTORE_LINGER_MS: u64 = 2_500;
/// A file that is fetched beside a running server is synced after so many bytes: the log's own sync waits for at most that much.
pub(crate) const RESTORE_SYNC_BYTES: u64 = 4 << 20;
/// Threads that fetch files after a restore. As many again fetch only those that users wait for.
pub(crate) const RESTORE_FILE_WORKERS: usize = 2;
/// Free space above the reserve that fetching the files of a restore leaves for messages: two segments of the log.
pub(crate) const RESTORE_FILES_SPARE_BYTES: u64 = 2 * LOG_SEGMENT_BYTES;
/// Between two attempts to reach the backup that still has files of a restore.
pub(crate) const RESTORE_RETRY_SECONDS: u64 = 3;
/// Between two attempts to fetch a file that is missing or damaged there, and between two checks of that backup's pin.
pub(crate) const RESTORE_RECHECK_SECONDS: u64 = 60;
/// How long a running server keeps what an interrupted restore has fetched.
pub(crate) const RESTORE_RESUME_SECONDS_MAX: u64 = 86_400;
/// Messages of a channel that are compared at once with what a backup has.
pub const RESTORE_PAGE_MESSAGES: usize = 1_024;
/// Reports of drills that are looked at for the newest good one: more failures in a row are an alarm of their own.
pub const DRILLS_LOOKED_AT_MAX: usize = 16;
/// Reports of drills that are listed and believed, the newest: daily ones of almost three years.
pub const DRILL_REPORTS_MAX: usize = 1_000;
/// zstd level of log parts and blob lists: log frames are compressed already, what is left to win is little.
pub const BACKUP_ZSTD_LEVEL: i32 = 1;
/// How many times its stored size a blob list may unpack to in addition: each line has a hash, which does not compress.
pub(crate) const BACKUP_BLOB_LIST_RATIO_MAX: u64 = 16;
/// Bytes that any blob list may unpack to: twelve million blobs. It stops a forged one from taking memory.
pub const BACKUP_BLOB_LIST_BYTES_MAX: u64 = 3 << 30;
/// Bytes of one line of a blob list; ours have about 250.
pub const BACKUP_BLOB_LINE_BYTES_MAX: u64 = 1 << 10;
/// Bytes between two reports of progress within one large part.
pub const BACKUP_PROGRESS_BYTES: u64 = 4 << 20;
/// Bytes of one additional file of the node in a backup (certificates, configuration): a few kilobytes each.
pub const BACKUP_EXTRA_BYTES_MAX: u64 = 16 << 20;
/// Bytes of a file of keys; a key has 75 characters.
pub const BACKUP_KEY_FILE_BYTES_MAX: usize = 64 << 10;
/// How old a part without a manifest must be before it goes: longer than any backup takes that may still want it.
pub const BACKUP_ORPHAN_HOURS: u64 = 24;
/// Bytes of a drill's report; ours have about a thousand.
pub const BACKUP_DRILL_BYTES_MAX: usize = 1 << 20;
/// How often a target is pruned after backups that were made by themselves.
pub const BACKUP_PRUNE_SECONDS: u64 = 3_600;
/// How long a server that stops waits for its backup jobs to notice.
pub const BACKUP_STOP_MS_MAX: u64 = 3_000;
/// Stored bytes of snapshot and log that a restore is assumed to load in a millisecond, on two slow cores.
pub(crate) const RESTORE_STATE_BYTES_PER_MS: u64 = 5_000;
/// The same for files, which are only copied: about half of a gigabit link.
pub(crate) const RESTORE_FILE_BYTES_PER_MS: u64 = 50_000;
/// Milliseconds that a restore is assumed to take whatever its size.
pub(crate) const RESTORE_FIXED_MS: u64 = 1_000;
/// How many times the work of a drill a restore may be, for the drill to predict its time.
pub(crate) const RESTORE_DRILL_SCALE_MAX: u64 = 10;
/// Milliseconds between two progress reports while a restore builds the state.
pub(crate) const RESTORE_PROGRESS_MS: u64 = 500;
/// Files up to which every incremental backup lists them all. With more, it checks only the new ones.
pub(crate) const BACKUP_LISTED_FILES_MAX: u64 = 1_000;

/// The largest retention list that is read: the floors of about a million conversations.
pub(crate) const RETENTION_LIST_BYTES_MAX: usize = 128 << 20;
/// Retention lists in a repository. A restore falls back to an older one if the newest is damaged.
pub(crate) const RETENTION_LISTS_KEPT: usize = 8;
/// Retention lists that a node recognizes as its own. An older one on a returning disk may pause expiry.
pub(crate) const RETENTION_LISTS_REMEMBERED_MAX: usize = 16_384;
/// How far a restore moves a log's clock that is ahead. A clock that stands still needs 245 million records to get there.
pub(crate) const RESTORE_CLOCK_STEP_MS: u64 = 60_000;
/// The pause after reading the list from the state, as a multiple of the time that it took.
pub(crate) const RETENTION_LIST_REST_FACTOR: u32 = 50;
/// The time between attempts to replace an unreadable list after an admin has resumed expiry.
pub(crate) const RETENTION_LIST_WAIVED_SECONDS: u64 = 5;
/// The coming runs of a schedule in which its longest gap is sought: more than a week of hourly ones.
pub(crate) const SCHEDULE_GAP_RUNS: usize = 200;
/// The newest lines about readers that a merge brings back with a lost channel. They are logged in one entry.
pub const MERGE_READER_CHANGES_MAX: usize = 100;
