//! The bounds of an import.

/// Bytes of one part of an upload: below the 1 MB that proxies accept by default.
pub const UPLOAD_PART_BYTES_MAX: usize = 896 << 10;
/// Bytes of the options of a run: decisions on about 20,000 matches, and the most that nodes forward.
pub const OPTIONS_BYTES_MAX: usize = 1 << 20;
/// Characters of an archive's name, its fingerprint and the name of its source.
pub(super) const NAME_CHARS_MAX: usize = 255;
/// Matches that a report lists, undecided ones first. It must fit a response between nodes.
pub(super) const MATCHES_LISTED_MAX: usize = 5_000;
/// Bytes of the matches in an audit record.
pub(super) const AUDIT_MATCHES_BYTES_MAX: usize = 32 << 10;
/// Rows that one command of messages writes, roughly. Sends wait while it is applied.
pub(super) const BATCH_ROWS_MAX: usize = 400;
/// Bytes after which a command of messages is logged. With one more message, it stays below the 1 MiB of a log record.
pub(super) const BATCH_BYTES_MAX: usize = 64 << 10;
/// Bytes of one message with all its parts. The longest edit history fits.
pub(super) const MESSAGE_BYTES_MAX: usize = 900 << 10;
/// Votes of an anonymous poll: more would not fit into such a message.
pub(super) const ANONYMOUS_VOTES_MAX: u64 = 20_000;
/// Messages by which a renamed person or channel is recognised, although some were edited or deleted.
pub(super) const SAMPLE_MESSAGES: usize = 32;
/// Mattermost posts of one author and millisecond that are told apart by their text.
pub(super) const TWINS_MAX: usize = 100;
/// How often a node with an imported archive checks whether the import was finished elsewhere, in seconds.
pub(super) const FINISH_CHECK_SECONDS: u64 = 10;
/// Files after which a command is logged.
pub(super) const BATCH_FILES_MAX: usize = 20;
/// People, members or channels in one command. Each sends events to open pages.
pub(super) const BATCH_RECORDS_MAX: usize = 50;
/// Messages that may wait for the search index before the import pauses.
pub(super) const INDEX_BACKLOG_MAX: usize = 100_000;
/// The pause while the server or the index is busy, in milliseconds.
pub(super) const PAUSE_MS: u64 = 20;
/// Attempts at a conversation in which people write at the same time.
pub(super) const CHANNEL_ATTEMPTS_MAX: u32 = 10;
/// How far a message's time may lie ahead, in milliseconds: more than any time zone error.
pub(super) const FUTURE_MS_MAX: u64 = 24 * 3_600_000;
/// Disk space of a message beside its text, in bytes: the log, the state, two snapshots and the index.
pub(super) const DISK_BYTES_PER_MESSAGE: u64 = 700;
/// Disk space per byte of text, for the same places.
pub(super) const DISK_BYTES_PER_TEXT_BYTE: u64 = 5;
/// Memory for sorting, the state's cache and the index, in bytes.
pub(super) const MEMORY_BYTES_BASE: u64 = 400 << 20;
/// Memory per message of the largest conversation, in bytes.
pub(super) const MEMORY_BYTES_PER_MESSAGE: u64 = 40;
/// The nice value of the job's thread.
pub(super) const NICE: i32 = 5;
/// A linked site whose last logged packet is older than this counts as unreachable. Idle links log one every few minutes.
pub(super) const SITE_SILENT_MS: u64 = 2 * holdfast_core::limits::SITE_NOTED_EVERY_MS;
/// Bytes of a channel's keyword replies as JSON.
pub(super) const KEYWORD_REPLIES_BYTES_MAX: usize = 512 << 10;
/// Bytes of the line that opens a code block, if it is repeated after a split.
pub(super) const FENCE_BYTES_MAX: usize = 64;
