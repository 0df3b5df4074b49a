//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

// ---- Operation log (`oplog`) ----

/// Entries in one frame at most. Bounds what a reader must decode to find one entry.
pub const LOG_FRAME_ENTRIES_MAX: usize = 8_192;
/// Bytes of one frame's body before compression at most. Bounds the memory that one frame costs a reader, and is checked
/// before anything is allocated for a frame that a damaged header announces.
pub const LOG_FRAME_BODY_BYTES_MAX: usize = 4 << 20;
/// Bytes (uncompressed) of one append at most, as one append is one write into one segment. The caller takes fewer
/// proposals at a time instead.
pub const LOG_APPEND_BYTES_MAX: usize = 64 << 20;
/// Zeros that are written behind the frames at once, so that the next writes find their place written already and a sync is
/// short.
pub const LOG_WRITTEN_AHEAD_BYTES: u64 = 256 << 10;
/// A sync of the log that takes no longer than this is never called long: nobody notices it.
pub const LOG_SYNC_LONG_MS_MIN: u64 = 4;
/// What is called long as long as too few syncs were seen to know what is usual: more than a spinning disk needs for one.
pub const LOG_SYNC_LONG_MS_UNKNOWN: u64 = 25;
/// Syncs from which on it is known what is usual: one of them is above the p99.
pub const LOG_SYNCS_KNOWN_MIN: u32 = 100;
/// Seconds of use after which what was seen of the log's syncs counts half: a disk that changed is known within some minutes.
pub const LOG_SYNCS_REMEMBERED_SECONDS: u64 = 300;
/// A pause between two syncs counts for this long at most: a quiet night must not make the syncs of a day look rare.
pub const LOG_SYNC_IDLE_MS_MAX: u64 = 1_000;
/// Distance of two points of a segment's sparse index. 512 points of 48 bytes in a full segment; finding an entry hops over
/// at most this much.
pub const LOG_SPARSE_INDEX_BYTES: u64 = 128 << 10;
/// Bytes that a log reader asks the system for at once.
pub const LOG_READ_AHEAD_BYTES: usize = 256 << 10;
/// Segment files larger than this are not read into memory: no build ever writes one (segment size plus one append).
pub const LOG_SEGMENT_FILE_BYTES_MAX: u64 = 1 << 30;
/// Bodies below this many bytes are not worth trying to compress: zstd's own frame costs about a dozen bytes.
pub const LOG_COMPRESS_BYTES_MIN: usize = 64;
/// Damaged places of a log that are remembered and named; a disk that has more of them needs no longer list.
pub const LOG_DAMAGE_PLACES_MAX: usize = 100;
/// Threads that check the last log segment when the log is opened. Beyond four, reading the file takes longer.
pub const LOG_OPEN_THREADS_MAX: usize = 4;
/// Origins (nodes of sites) in the entries taken from another node since the log was opened. A site has 1,023 nodes; each
/// entry is compared with the last one of its origin, so a forged log must not bring any number of them.
pub const LOG_ORIGINS_MAX: usize = 4_096;
/// Bytes of a line of a readable archive at most: a payload in base64 (4/3 MiB), its readable form, and 1 KiB of the rest.
pub const LOG_ARCHIVE_LINE_BYTES_MAX: usize = 2 << 20;
/// Bytes of a payload's readable form in an archive; longer ones are cut, as the payload stands beside it in full. Quoting
/// what is left of a cut one can double it.
pub const LOG_ARCHIVE_READABLE_BYTES_MAX: usize = 64 << 10;

// ---- The applied state (`projection`) ----

/// The memory of sled's page cache. Our own cache of decoded rows sits above it, so it needs to hold only inner nodes and hot leaves.
pub const STATE_STORE_CACHE_BYTES: u64 = 64 << 20;
/// The capacity that sled is given for that. It counts a page's bytes on disk, and none of the pages that were read last.
pub(crate) const STATE_STORE_CAPACITY_BYTES: u64 = STATE_STORE_CACHE_BYTES / 3;
/// The average entries of a sled leaf, which splits at 17.
pub(crate) const STATE_PAGE_ENTRIES: usize = 12;
/// Bytes of a page per access that sled's cache is told of. It then overlooks at most 16,384 times as much.
pub(crate) const STATE_PAGE_TOUCH_BYTES: usize = 2_048;
/// Kept for compatibility: sled's flusher thread does not run.
pub const STATE_STORE_FLUSH_MS: u64 = 1_000;
/// Writes that drive garbage collection, per changed entry. Two keep the file under 2.5 times its live data; more gain nothing.
pub(crate) const STATE_COLLECT_WRITES_PER_ENTRY: usize = 3;
/// The size above which a group of small pairs is split. Every change of a pair rewrites its group.
pub(crate) const STATE_GROUP_BYTES: usize = 2_000;
/// The longest value in a group. Together with a full group it stays below [`STATE_VALUE_BYTES_MAX`].
pub(crate) const STATE_GROUPED_VALUE_BYTES_MAX: usize = 1_000;
/// Pairs applied to sled at once: it locks readers out meanwhile, for a few milliseconds at this size.
pub const STATE_STEP_PAIRS: usize = 128;
/// Bytes of a checkpoint between two syncs. On a journalling file system the log's fsync waits for what others have
/// dirtied, so a checkpoint's 40 MB in one piece would be a stall of 200 ms for every sender, on a disk that writes 80 MB/s of
/// half a second. In pieces of this size it is 7 ms there.
pub const STATE_SYNC_BYTES: usize = 512 << 10;
/// How long an open waits for another process to let go of the state.
pub const STATE_LOCK_WAIT_MS: u64 = 3_000;
/// A stored value. sled puts larger items into files of their own that it never syncs; a leaf holds about 17 pairs.
pub const STATE_VALUE_BYTES_MAX: usize = 4_000;
/// Rows of one block of messages or sends: a page of 50 touches two or three blocks, a block of chat text compresses
/// well and rewriting the open one stays cheap.
pub const STATE_BLOCK_ROWS: u16 = 32;
/// How often a cached block of messages is read in full before it is kept decoded. The search index and a few sites stay below it.
pub const STATE_BLOCK_ENCODED_READS: usize = 4;
/// The compression level of blocks: the first level whose size gain over level 1 (3 %) pays for its time. Level 3 would save
/// another 1 % for half as much time again, on both nodes of a pair.
pub const STATE_BLOCK_ZSTD_LEVEL: i32 = 2;
/// Rows and blocks shorter than this are stored as they are: a zstd frame costs about as much as it gains.
pub const STATE_COMPRESS_FROM_BYTES: usize = 256;
/// A decompressed block or row. Far above 32 of the largest messages; it only stops damaged lengths from taking memory.
pub const STATE_UNIT_BYTES_MAX: usize = 64 << 20;
/// Decoded rows and blocks that readers keep, estimated in bytes.
pub const STATE_CACHE_BYTES: usize = 48 << 20;
/// Cached lists of memberships, estimated in bytes: those of a few hundred users who are searching or starting a page.
pub const STATE_LIST_CACHE_BYTES: usize = 4 << 20;
/// A kind with this many stored keys gets no filter: checkpoints would wait too long for its build. The largest filter takes 1 MiB.
pub const STATE_FILTER_KEYS_MAX: usize = 1 << 18;
/// Rows that the apply thread remembers between two commits: those of a chunk of sends fit, and stay in the CPU's cache.
pub const STAGED_ROWS_MAX: usize = 1_024;
/// An entry with more writes is committed by itself: it gains nothing from sharing a commit.
pub const STAGED_ENTRY_WRITES_MAX: usize = 64;
/// The overlay's size that starts a checkpoint early, estimated in bytes.
pub const OVERLAY_BYTES: usize = 64 << 20;
/// The overlay's size at which applying waits for the running checkpoint. Reached only when entries arrive faster than
/// the disk takes checkpoints, as in a replay: it bounds memory.
pub const OVERLAY_BYTES_MAX: usize = 192 << 20;
/// Stored pairs read from the store at a time by a scan: large enough to amortise the seek, small enough to hold no one up.
pub const STATE_SCAN_PAGE: usize = 256;
/// Rows between two progress reports of a verification: a few milliseconds.
pub(crate) const STATE_REPORT_ROWS: u64 = 4_096;
/// The rows of one snapshot chunk before compression: small enough to re-send after a broken link.
pub const SNAPSHOT_CHUNK_BYTES: usize = 1 << 20;
/// The compression level of snapshot chunks: checkpoints wait while they are written, and senders want the processor.
pub const SNAPSHOT_ZSTD_LEVEL: i32 = 1;
/// Snapshots kept: the newest, and one more in case it turns out damaged.
pub const SNAPSHOTS_KEPT: usize = 2;
/// Threads that decode a snapshot being loaded. One more stores the rows, and could not keep up with a larger number.
pub(crate) const SNAPSHOT_LOAD_THREADS_MAX: usize = 4;
/// Bytes of a snapshot that are loaded between two syncs, so that a log on the same disk never waits for all of it.
pub const SNAPSHOT_LOAD_BATCH_BYTES: usize = 16 << 20;

// ---- write path ----

/// Proposals that may wait for the log thread. At 30,000 a second it is half a second of work; beyond it clients are
/// told to come back, which is kinder than an answer after many seconds.
pub const PROPOSALS_MAX: usize = 16_384;
/// Payload bytes that may wait for the log thread: bounds the memory of a storm of large messages.
pub const PROPOSAL_BYTES_MAX: usize = 64 << 20;
/// Entries in one append: an fdatasync is worth sharing, but the first must not wait for thousands of others, and the
/// next batch is written while this one is applied.
pub const COMMIT_ENTRIES_MAX: usize = 1_024;
/// Payload bytes in one append.
pub const COMMIT_BYTES_MAX: usize = 4 << 20;
/// Durable batches of a node alone that may wait to be applied: enough to keep both threads busy, few enough that
/// proposals gather meanwhile.
pub const BATCHES_WAITING_ALONE_MAX: usize = 4;
/// The same with a standby: its disk and the network are in between. With more, batches get smaller, and each costs both nodes a
/// write, a message and an ack; with fewer, who sends over a slow link waits longer for the next batch: an eighth of the way
/// there and back at most.
pub const BATCHES_WAITING_PAIRED_MAX: usize = 8;
/// The same on the standby, which learns a little later what is committed. Bytes are bounded before they get here.
pub const BATCHES_WAITING_FOLLOWING_MAX: usize = 1_024;
/// Entries applied before their answers and events go out together: enough to share the wake-ups, few enough that
/// clients send the next ones meanwhile.
pub const APPLY_CHUNK_ENTRIES: usize = 128;
/// Entries that the replay at start hands from its reading to its applying thread at once.
pub const REPLAY_CHUNK_ENTRIES: usize = 1_024;
/// Such chunks that may wait: bounds the memory of a long replay.
pub const REPLAY_CHUNKS_WAITING_MAX: usize = 8;
/// Records a second from which a load counts as a burst: far more than people write.
pub const BURST_RECORDS_PER_SECOND: u64 = 10_000;
/// The shortest time over which that rate is measured, in milliseconds.
pub const BURST_SAMPLE_MS: u64 = 500;
/// How long the search index waits for a burst to end, in milliseconds. After that it works beside it.
pub const BURST_MS_MAX: u64 = 15_000;
/// The pause after which a high rate counts as a new burst, in milliseconds.
pub const BURST_PAUSE_MS: u64 = 5_000;

// ---- the pair ----

/// How long a request still waits for its answer when the node stops being active to its clients.
pub const LAST_WORD_MS_MAX: u64 = 500;
/// Bytes of one frame's records in an exported range of the log: large enough to compress well, small enough that whoever
/// looks for one record unpacks little.
pub const LOG_EXPORT_FRAME_BYTES: usize = 256 << 10;

// ---- files ----

/// Changed contents that are remembered for the other node, the sweep and backups (about 40 bytes each). Beyond that, all are checked.
pub const NEW_CONTENTS_MAX: usize = 65_536;
/// Milliseconds until a node of a cluster tries again to write to a full disk.
pub const DISK_FULL_RETRY_MS: u64 = 200;

/// Positions in a log's lineage, two per epoch; the oldest are dropped. Less than a megabyte, so that it fits one message.
pub const LINEAGE_POSITIONS_MAX: usize = 16_384;
/// Records between two progress lines while the state at a fork is rebuilt: a few seconds.
pub const REPLAY_REPORT_RECORDS: u64 = 500_000;
/// A state without a chain hash of up to this size is verified before the node starts, which takes seconds.
pub(crate) const UNBOUND_STATE_BYTES_AT_START_MAX: u64 = 64 << 20;
/// The free space for that verification, as a multiple of the state's size.
pub(crate) const UNBOUND_STATE_ROOM_FACTOR: u64 = 3;
/// The niceness of the thread that verifies a larger one.
pub(crate) const UNBOUND_STATE_NICE: i32 = 10;
