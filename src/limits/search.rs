//! Bounds of the full-text search: what may be asked, what an answer costs, how the index is written.

// ---- what is asked ----

/// Characters of a search: some sentences out of a message. What is longer was pasted by mistake.
pub const SEARCH_CHARS_MAX: usize = 500;
/// Different words and phrases of a search: each has highlights of its own in every message that is read.
pub const SEARCH_PARTS_MAX: usize = 32;
/// Different filters of a search: `from:` and `in:` each go through all of one's conversations.
pub const SEARCH_FILTERS_MAX: usize = 8;
/// Whole terms that the index is asked for. The others are only checked in the messages that it proposes.
pub const SEARCH_TERMS_MAX: usize = 64;
/// The same for prefixes, each of which reads up to [`SEARCH_BEGINNING_WORDS_MAX`] words side by side.
pub const SEARCH_PREFIXES_MAX: usize = 6;
/// Letters of a word that the index keeps together; a longer one, such as a key or an address, becomes several. Every dictionary word
/// is shorter, and 10 million messages have fewer terms.
pub const SEARCH_WORD_CHARS_MAX: usize = 64;
/// People, and channels, that an answer names: a list of names to choose from; the lists of people and of channels have all.
pub const SEARCH_NAMES_MAX: usize = 10;
/// People or channels that `from:` and `in:` may mean at once, when what was typed is only a part of their names.
pub const SEARCH_MEANT_MAX: usize = 200;
/// Messages that are read for one page. Mostly as many as are shown; more when the terms of a long search stand apart in many texts, or
/// much was edited lately.
pub const SEARCH_ROWS_READ_MAX: usize = 1_000;
/// Text that is searched for one page; then the page ends with a cursor. The longest page of the largest messages fits.
pub const SEARCH_TEXT_BYTES_MAX: usize = 4 << 20;
/// So many bytes of a file's text count as one of those when they are only loaded.
pub const SEARCH_LOADED_BYTES_PER_BYTE: usize = 16;
/// Messages that a search passes over in one part of the index before it asks whether the others have newer ones.
pub const SEARCH_STRIDE_MESSAGES: usize = 16;
/// Places in one message that are marked: more than anybody looks at.
pub const SEARCH_HIGHLIGHTS_MAX: usize = 50;

// ---- how the index is written ----

/// Time between two commits of the index, in milliseconds. Each one costs about 40 ms and 20 small writes to the disk; a new message is found
/// after this at the latest.
pub const SEARCH_COMMIT_EVERY_MS: u64 = 1_000;
/// Changed messages that wait for the index in memory (32 bytes each). Beyond that it reads from the log what has changed.
pub const SEARCH_WAITING_MAX: usize = 500_000;
/// Records of the log that are looked through at once for changed messages.
pub const SEARCH_LOG_RECORDS: u64 = 50_000;
/// Records without a message after which the index notes how far it is all the same: the log must still have what follows.
pub const SEARCH_POSITION_RECORDS: u64 = 5_000;
/// How long the index is filled from old messages before it takes the new ones, in milliseconds: they are found meanwhile, too.
pub const SEARCH_FILL_MS: u64 = 1_000;
/// Memory in which the index gathers texts before they go to the disk; the least that the library takes, and enough for a second.
pub const SEARCH_BUFFER_BYTES: usize = 15_000_000;
/// Words that begin in the same way and are read side by side in one part of the index: about 2 KB each.
pub const SEARCH_BEGINNING_WORDS_MAX: usize = 4_096;
/// How far the index steps back (`nice`): while chat needs the whole machine it only just goes on, and catches up afterwards.
pub const SEARCH_NICE: i32 = 19;
/// Messages in a part of the index that is still merged with others. A merge takes about 55 bytes of memory for each.
pub const SEARCH_MERGE_MESSAGES_MAX: usize = 2_000_000;
/// How long the index waits after a failure, in milliseconds: a full disk has room again only after somebody has made some.
pub const SEARCH_RETRY_MS: u64 = 5_000;
/// Failures one after the other, with room on the disk, after which the index is made anew.
pub const SEARCH_FAILURES_MAX: u32 = 5;
/// The hour, by the clock of the machine, at which words of edited and deleted messages leave the disk: nobody searches then.
pub const SEARCH_SWEEP_HOUR: i8 = 3;
/// For so long the index may be behind before the doctor says so: a large merge takes less.
pub const SEARCH_BEHIND_SECONDS_MAX: u64 = 120;

// ---- measuring it ----

/// Messages in the `search` scenario: enough for a first idea within a minute.
pub const BENCH_SEARCH_MESSAGES: u64 = 100_000;
/// People who search at once.
pub const BENCH_SEARCH_CLIENTS: usize = 20;
/// Searches a second of all of them: what ten thousand people ask in a busy minute.
pub const BENCH_SEARCH_RATE: u64 = 200;
/// People who write meanwhile.
pub const BENCH_SEARCH_SEND_CLIENTS: usize = 100;
/// Messages a second of all of them.
pub const BENCH_SEARCH_SEND_RATE: u64 = 2_000;
/// Messages that SQLite stores at once: about a second of its work, as between two commits of the server's index.
pub const BENCH_SQLITE_ROWS: u64 = 20_000;

/// Files that wait to be read for the search, some 100 bytes each; others are found by their names.
pub const SEARCH_FILES_WAITING_MAX: usize = 100_000;
/// How often it is tried to read a file that is not here yet, a second apart: a standby has a message before its file.
pub const SEARCH_FILE_TRIES_MAX: u32 = 600;
/// How long it waits at most for the merges of a new index.
pub const BENCH_SEARCH_MERGE_SECONDS: u64 = 600;
