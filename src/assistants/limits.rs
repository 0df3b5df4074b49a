//! The limits of this crate, each with its unit and reason.

use std::time::Duration;

/// Requests that wait for the model on one node. Later ones would expire anyway.
pub(crate) const WAITING_MAX: usize = 100;
/// Waiting and running requests of one user, so that nobody fills the queue.
pub(crate) const REQUESTS_PER_USER_MAX: usize = 10;
/// How often new questions are looked for. It adds to the time to the first token.
pub(crate) const POLL: Duration = Duration::from_millis(25);
/// How often open questions are checked for cancellation, and rules are matched in one batch.
pub(crate) const RECHECK: Duration = Duration::from_millis(250);
/// How often a running request checks its rights and sources again.
pub(crate) const RIGHTS_CHECK: Duration = Duration::from_secs(1);
/// Tries to log a result, [`RECHECK`] apart.
pub(crate) const PROPOSE_TRIES: u32 = 20;
/// The least time between two parts of an answer.
pub(crate) const PART_INTERVAL: Duration = Duration::from_millis(200);
/// The most time between two parts, so that proxies keep a stream open.
pub(crate) const KEEP_ALIVE: Duration = Duration::from_secs(15);
/// Every so many parts repeat the whole text: parts between nodes may be lost.
pub(crate) const PARTS_PER_REPEAT: u32 = 25;
/// How often others are told that the assistant is typing.
pub(crate) const TYPING_INTERVAL: Duration = Duration::from_secs(3);
/// How long Stop waits for the answering node before it ends the question itself.
pub(crate) const STOP_WAIT: Duration = Duration::from_secs(2);
/// How long a question waits for its embedding before words alone are used.
pub(crate) const QUERY_EMBEDDING_WAIT: Duration = Duration::from_secs(5);
/// How often new passages are looked for.
pub(crate) const EMBEDDING_IDLE: Duration = Duration::from_secs(1);
/// The pause after a failure of the embedding server.
pub(crate) const EMBEDDING_RETRY: Duration = Duration::from_secs(5);
/// Passages per request: a question may have to wait behind one.
pub(crate) const EMBEDDING_BATCH: usize = 8;
/// How long the list of models may take.
pub(crate) const MODEL_LIST_WAIT: Duration = Duration::from_secs(10);
/// A response that is not streamed, such as a batch of embeddings.
pub(crate) const RESPONSE_BYTES_MAX: usize = 4 << 20;
/// One line of a stream, and all content including reasoning.
pub(crate) const STREAM_BYTES_MAX: usize = 256 << 10;
/// Tokens reserved for an answer: a quarter of the context, but no more than fit a message.
pub(crate) const ANSWER_TOKENS_MAX: usize = 4_096;
/// Search hits per question.
pub(crate) const HITS: usize = 8;
/// Passages that a desk without a model shows, and that a file near the question contributes at least.
pub(crate) const PASSAGES: usize = 3;
/// Messages before a question that are its context.
pub(crate) const RECENT_MESSAGES: usize = 12;
/// Characters of a citation's preview, and of a nearby message before the prompt's remaining room is shared out.
pub(crate) const SOURCE_CHARS_MAX: usize = 1_000;
/// Characters of a question that are embedded; the size of a passage.
pub(crate) const QUERY_CHARS_MAX: usize = 300;
/// Sources that an answer inherits from earlier answers. They are stored with it.
pub(crate) const INHERITED_SOURCES_MAX: usize = READING_MESSAGES_MAX + 200;
/// Messages of threads and named channels that one question reads. The answer stores a reference to each.
pub(crate) const READING_MESSAGES_MAX: usize = 500;
/// Files that one question reads in full: those of three full messages.
pub(crate) const READING_FILES_MAX: usize = 60;
/// The latest messages that a `#channel` brings, without their replies.
pub(crate) const CHANNEL_MESSAGES: usize = 100;
/// Pieces of one input. With a context of 8,192 tokens they hold the longest text of a file.
pub(crate) const PIECES_MAX: usize = 128;
/// How often notes that do not fit are condensed before they are cut.
pub(crate) const NOTE_ROUNDS_MAX: usize = 4;
/// The smallest useful part of a text in tokens, and the overlap of two parts.
pub(crate) const PART_TOKENS_MIN: usize = 64;
/// How long a question waits for the text of its files: the time limit of one extraction.
pub(crate) const EXTRACTION_WAIT: Duration = Duration::from_secs(120);
/// Tokens for the answer to the probe. Only a model that is still reasoning uses them up.
pub(crate) const PROBE_TOKENS: usize = 256;
/// Messages in one summary.
pub(crate) const SUMMARY_MESSAGES_MAX: usize = 500;
/// Threads before the start of a summary that are checked for new replies.
pub(crate) const SUMMARY_OLDER_THREADS: usize = 2_000;
/// Messages in one result of an MCP tool.
pub(crate) const MCP_MESSAGES_MAX: usize = 100;
/// Characters of a file's text in one result.
pub(crate) const MCP_FILE_CHARS: usize = 20_000;
/// Connection tests that a node keeps; one more cancels the oldest.
pub(crate) const TEST_RUNS_MAX: usize = 4;
/// Knowledge channels of one assistant, and embedded channels.
pub(crate) const NAMED_CHANNELS_MAX: usize = 50;
/// Users that an assistant can be limited to. They are stored in its row.
pub(crate) const AUDIENCE_MAX: usize = 1_000;
/// Keyword rules of one channel or desk. Each message is matched against all.
pub(crate) const RULES_MAX: usize = 50;
/// Keywords of one rule.
pub(crate) const KEYWORDS_MAX: usize = 20;
/// Characters of a keyword.
pub(crate) const KEYWORD_CHARS_MAX: usize = 80;
/// Periods in one schedule: two for each day.
pub(crate) const HOURS_MAX: usize = 14;
/// Characters of a fixed reply or greeting.
pub(crate) const REPLY_CHARS_MAX: usize = 1_000;
/// Characters of instructions, and of the extra JSON.
pub(crate) const INSTRUCTIONS_CHARS_MAX: usize = 4_000;
/// Characters of a model's name, which may be a file's path.
pub(crate) const MODEL_NAME_CHARS_MAX: usize = 300;
/// The last messages of a case in which the visitor's question and the desk's offer are looked for.
pub(crate) const CASE_RECENT_MESSAGES: usize = 30;
/// Bytes of a message that may be a mere courtesy. It bounds the cost of matching.
pub(crate) const COURTESY_BYTES_MAX: usize = 300;

/// Documents that one person sends in a row within this time are read together.
pub(crate) const DOCUMENT_BATCH_MS: u64 = 5 * 60_000;

/// The pauses before a later piece is sent again to an overloaded model server.
pub(crate) const OVERLOAD_PAUSES: [Duration; 3] =
    [Duration::from_secs(1), Duration::from_secs(5), Duration::from_secs(20)];
