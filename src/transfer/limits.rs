//! The limits of this crate, each with its unit and reason.

// ---- export ----

/// How long a finished export can be downloaded: one that ends at night is still there the next day.
pub const EXPORT_KEEP_MS: u64 = 24 * 3_600_000;
/// Exports of a person's own messages per day and node. Each reads all of that person's channels.
pub const EXPORT_OWN_PER_DAY_MAX: u32 = 10;
/// People whose exports are counted for that limit at once.
pub const EXPORT_COUNTED_PEOPLE_MAX: usize = 100_000;
/// Space that an export leaves above the disk's reserve, so that it fails before chat does.
pub const EXPORT_SPARE_BYTES: u64 = 128 << 20;
/// Bytes written between two syncs and space checks. More unwritten data would delay the log's fsync.
pub const EXPORT_SYNC_BYTES: u64 = 4 << 20;
/// Bytes that are copied or downloaded at once; less than a response between nodes may have.
pub const EXPORT_PIECE_BYTES: usize = 1 << 20;
/// Bytes after which an HTML page of an e-discovery export ends. A page is built in memory, and must open quickly.
pub const DISCOVERY_PAGE_BYTES: usize = 512 << 10;
/// The scheduling priority of an export, the same as that of a backup.
pub const EXPORT_NICE: i32 = 10;
/// Attempts, one per second, to log the end of an export: enough for a cluster to elect a leader.
pub const EXPORT_FINISH_ATTEMPTS: u32 = 30;
/// Characters of a quoted message that a page of an e-discovery export repeats.
pub const DISCOVERY_QUOTE_CHARS: usize = 120;
/// Bytes of an attachment's name in such an export, so that its whole path fits the 260 characters of Windows.
pub const DISCOVERY_FILE_NAME_BYTES: usize = 150;
