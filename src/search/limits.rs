//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

// ---- the staff directory ----

/// Digits from which a query is looked for in phone numbers: the shortest extension.
pub const STAFF_PHONE_DIGITS_MIN: usize = 3;
/// Digits from which a stored number is also found with a country code before it.
pub const STAFF_PHONE_WHOLE_DIGITS_MIN: usize = 7;

/// Large channels whose members are cached in order, at 8 bytes a member.
pub const ROSTERS_CACHED_MAX: usize = 64;

// ---- what is asked ----

/// Whole terms that the index is asked for. The others are only checked in the messages that it proposes.
pub const SEARCH_TERMS_MAX: usize = 64;
/// The same for prefixes, each of which reads up to [`SEARCH_BEGINNING_WORDS_MAX`] words side by side.
pub const SEARCH_PREFIXES_MAX: usize = 10;
/// Characters of a word or number that the index keeps; the rest is checked in the text. Enough to tell words apart, and it bounds
/// what the parts of a long name or number add to the index.
pub const SEARCH_WORD_CHARS_MAX: usize = 16;
/// Last digits of a number that the index keeps. Three typed digits then stand for at most 1,111 terms, however many numbers there are.
pub const SEARCH_ENDING_DIGITS_MAX: usize = 6;
/// Digits in a row of numbers that may still be one number written with spaces, such as a bank account. More are a table.
pub const SEARCH_NUMBER_DIGITS_MAX: u32 = 24;
/// Bytes of all patterns of a search, each a bit of the matcher's state. The longest search of the widest characters fits.
pub const SEARCH_PATTERN_BYTES_MAX: usize = 2_048;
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
/// Consecutive messages of a segment that a search skips together if it covers none of their channels, as after a flood of alerts.
pub const SEARCH_ZONE_MESSAGES: u32 = 256;
/// Places in one message that are marked: more than anybody looks at.
pub const SEARCH_HIGHLIGHTS_MAX: usize = 50;
/// The passage of a file from its first match on, in code units of UTF-16: about two lines in the list of results.
pub const SEARCH_PASSAGE_CHARS: u32 = 160;
/// The most that a passage has before its first match: the match is in the first lines on a phone too.
pub const SEARCH_PASSAGE_LEAD_CHARS: u32 = 30;

// ---- sources for assistants ----

/// Distinct terms of a question whose frequency is looked up. The rarest [`SEARCH_TERMS_MAX`] of them are used.
pub const SOURCE_QUESTION_TERMS_MAX: usize = 256;
/// Postings that are read for one question. More frequent terms are left out, so the time does not grow with the index.
pub const SOURCE_POSTINGS_MAX: u64 = 4_000_000;
/// Candidates that a ranking keeps. Far more than are used: earlier questions and answers rank high, and are no sources.
pub const SOURCE_CANDIDATES_MAX: usize = 500;
/// Text of files, and again of messages, after which no more is scored for one question. The longest file does not use it up.
pub const SOURCE_TEXT_BYTES_MAX: usize = 3 << 19;
/// The longest message that is a source as a whole: a saved question with its answer fits.
pub const SOURCE_WHOLE_CHARS_MAX: usize = 1_000;
/// Characters after which a passage may end.
pub const SOURCE_PASSAGE_CHARS_MIN: usize = 200;
/// The longest passage. In Chinese too, it fits the 512 tokens of small embedding models.
pub const SOURCE_PASSAGE_CHARS_MAX: usize = 360;
/// Passages of one file that are found by words, so that other sources have room.
pub const SOURCE_FILE_PASSAGES_MAX: usize = 3;
/// Embedded passages on a node. Each takes about 100 bytes of memory, and a question may read them all.
pub const EMBEDDING_PASSAGES_MAX: usize = 100_000;
/// Components of a vector, a byte each on the disk: twice what the largest common models have.
pub const EMBEDDING_DIMENSIONS_MAX: usize = 8_192;
/// Changed messages that wait to be compared with their embeddings. Beyond that, all messages are compared.
pub const EMBEDDING_CHANGES_MAX: usize = 50_000;
/// How long each of the three phases of that comparison runs in one call, in milliseconds.
pub const EMBEDDING_STEP_MS: u64 = 100;

// ---- how the index is written ----

/// The shortest time between two commits of the index, in milliseconds. Each one costs about 40 ms and 20 small writes to the disk.
pub const SEARCH_COMMIT_EVERY_MS: u64 = 1_000;
/// The longest time that a change waits for a commit while nobody searches, in milliseconds.
pub const SEARCH_COMMIT_MS_MAX: u64 = 30_000;
/// Changes that are committed without a search: more would keep the next search waiting for over 100 ms.
pub const SEARCH_COMMIT_CHANGES: usize = 2_000;
/// For so long after a commit, in milliseconds, a search does not wait for the next. Busy servers commit more often than that.
pub const SEARCH_RECENT_MS: u64 = 1_500;
/// How long a search waits for the commit that it has asked for, in milliseconds.
pub const SEARCH_CATCH_UP_MS_MAX: u64 = 1_000;
/// Changed messages that wait for the index in memory (32 bytes each). Beyond that it reads from the log what has changed.
pub const SEARCH_WAITING_MAX: usize = 500_000;
/// Records of the log that are looked through at once for changed messages. Their segment is too large for a small merge.
pub const SEARCH_LOG_RECORDS: u64 = 120_000;
/// Records without a message after which the index notes how far it is all the same: the log must still have what follows.
pub const SEARCH_POSITION_RECORDS: u64 = 5_000;
/// How long the index is filled from old messages before it takes the new ones, in milliseconds: they are found meanwhile, too.
pub const SEARCH_FILL_MS: u64 = 1_000;
/// About so many of the newest messages are indexed first in a rebuild: half a full segment, so that they end up in one.
pub const SEARCH_RECENT_MESSAGES: u64 = SEARCH_MERGE_MESSAGES_MAX as u64 / 2;
/// Messages that are read among that many, to estimate where the newest begin.
pub const SEARCH_RECENT_SAMPLES: u64 = 200;
/// Memory in which the index gathers texts before they go to the disk. Only a backlog fills it, and then saves a level of merges.
pub const SEARCH_BUFFER_BYTES: usize = 75_000_000;
/// Texts that are tokenised together, since each handover wakes a thread.
pub(crate) const SEARCH_BATCH_BYTES: usize = 512 << 10;
/// Changed messages whose rows are read together: at most 64 MiB of text.
pub(crate) const SEARCH_READ_CHANGES: usize = 4_096;
/// Frequent words of a prefix that are read side by side in one segment, at about 2 KB each. Further ones are read at once.
pub const SEARCH_BEGINNING_WORDS_MAX: usize = 4_096;
/// How far the index steps back (`nice`): while chat needs the whole machine it only just goes on, and catches up afterwards.
pub const SEARCH_NICE: i32 = 19;
/// Messages that make a full segment of the index; it can have up to half as many more. A merge takes about 55 bytes of memory for each.
pub const SEARCH_MERGE_MESSAGES_MAX: usize = 2_000_000;
/// Messages in a segment that is still merged with seven of its size. Larger ones wait until together they make a full one.
pub const SEARCH_MERGE_SMALL_MESSAGES_MAX: usize = 100_000;
/// The share of deleted messages from which a segment is rewritten before the nightly sweep.
pub const SEARCH_MERGE_DELETED_RATIO: f32 = 0.2;
/// How long the index waits after a failure, in milliseconds: a full disk has room again only after somebody has made some.
pub const SEARCH_RETRY_MS: u64 = 5_000;
/// Failures one after the other, with room on the disk, after which the index is made anew.
pub const SEARCH_FAILURES_MAX: u32 = 5;
/// The hour, by the clock of the machine, at which words of edited and deleted messages leave the disk: nobody searches then.
pub const SEARCH_SWEEP_HOUR: i8 = 3;

// ---- measuring it ----

/// Files that wait to be read for the search, some 100 bytes each; others are found by their names.
pub const SEARCH_FILES_WAITING_MAX: usize = 100_000;
/// How often it is tried to read a file that is not here yet, a second apart: a standby has a message before its file.
pub const SEARCH_FILE_TRIES_MAX: u32 = 600;
/// An index of up to this size is verified before it is searched, which takes milliseconds.
pub(crate) const SEARCH_VERIFY_AT_ONCE_BYTES: u64 = 4 << 20;
/// How much longer than a read the background verification pauses after it. After a reboot, searches and pages wait for the same disk.
pub(crate) const SEARCH_VERIFY_PAUSE_FACTOR: u32 = 4;
