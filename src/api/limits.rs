//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

/// Milliseconds between two looks at whether a node needs a tunnel, and whether the node at its end still serves.
pub const TUNNEL_LOOK_MS: u64 = 200;
/// Milliseconds of silence after which a tunnel is given up.
pub const TUNNEL_SILENCE_MS_MAX: u64 = 2_000;
/// Bytes of one client that may be on their way in a tunnel.
pub const TUNNEL_STREAM_WINDOW_BYTES: u32 = 128 << 10;
/// The same of all clients: large, so that those who do not read never hold up the others.
pub const TUNNEL_WINDOW_BYTES: u32 = 1 << 30;
pub use holdfast_services::limits::CARD_TEXT_CHARS_MAX;

// ---- HTTP ----

/// A request body. The longest legitimate one is a message in the worst escaping, or a certificate chain.
pub const HTTP_BODY_BYTES_MAX: usize = 128 << 10;
/// How long a request may take in all, upload included. For an admin request, how long it may make no progress.
pub const HTTP_REQUEST_SECONDS_MAX: u64 = 60;
/// Characters of a query in the staff directory.
pub const STAFF_QUERY_CHARS_MAX: usize = 80;
/// Users whose labels one request asks for: their IDs fit into a URL.
pub const NAMESAKE_IDS_MAX: usize = 80;
/// People of a department who are changed or added to a channel at the same time, so that they share a few syncs of the log.
pub const DEPARTMENT_ADDS_AT_ONCE: usize = 32;
/// Items of a page when the client does not say.
pub const PAGE_ITEMS_DEFAULT: usize = 50;
/// Unread messages that are looked through for deleted ones, for one conversation: a badge counts no further than 99.
pub const UNREAD_LOOK_ROWS: u64 = 120;
/// The same for all conversations of one answer: whoever was away for long waits no longer for the list.
pub const UNREAD_LOOK_ROWS_ALL: u64 = 6_000;
/// How long an invitation is good for unless said: 7 days.
pub const INVITE_SECONDS_DEFAULT: u64 = 7 * 86_400;

// ---- audit ----

/// Failed sign-ins are summed, and written at most this often, so that strangers cannot fill the log.
pub const SIGN_IN_FAILURES_SECONDS: u64 = 60;
/// How long a request waits for its audit record before that is queued, in milliseconds.
pub const AUDIT_NOTE_MS_MAX: u64 = 2_000;

// ---- files ----

/// People, and channels, whose files take the most and are named: whoever looks for room finds it among these.
pub const FILE_USAGE_SHOWN_MAX: usize = 50;
/// Such pieces that wait for a slow reader: 1 MiB in memory, whatever the file has.
pub const FILE_READ_AHEAD: usize = 4;

// ---- marks ----

/// Members of a channel in which it is told who has read how far.
pub const READ_MARKS_MEMBERS_MAX: u32 = 1_000;
/// Members of a channel in which every reader gets the total of a receipt. Counting reads all members, so above this only the sender does.
pub const RECEIPT_TOTAL_MEMBERS_MAX: u32 = 200;
/// Messages that one request asks for because others have links to them: as many as fit into an address.
pub const LINKED_MESSAGES_MAX: usize = 70;
/// Threads that one follows which a client gets at once, those with the latest answers.
pub const THREADS_FOLLOWED_SHOWN: usize = 2_000;
/// Rows read at a time for a list of files: a page of the default size needs one read.
pub(crate) const FILE_LIST_CHUNK_ROWS: usize = 64;

// ---- outgoing webhooks ----

/// Characters of such a word.
pub const OUTGOING_WORD_CHARS_MAX: usize = 80;
/// What people type behind the `/`.
pub const SLASH_NAME_CHARS_MAX: usize = 32;
/// What a command does, and what may stand behind it: one line in a list of them.
pub const SLASH_TEXT_CHARS_MAX: usize = 120;
/// Events that are counted as waiting; beyond that it is "or more".
pub const HEARD_COUNTED_MAX: usize = 1_000;
/// How long a program may answer later.
pub const SLASH_LATER_MS: u64 = 30 * 60_000;
/// Commands of all people that wait for an answer at once: each holds a connection.
pub const SLASH_AT_ONCE: usize = 64;

// ---- people ----

/// The request with it: Base64 takes a third more.
pub const IMPORT_BODY_BYTES_MAX: usize = 6 << 20;
/// The name of such a field.
pub const CARD_NAME_CHARS_MAX: usize = 40;

// ---- what is asked ----

/// Characters of a search: some sentences out of a message. What is longer was pasted by mistake.
pub const SEARCH_CHARS_MAX: usize = 500;
/// People, and channels, that an answer names: a list of names to choose from; the lists of people and of channels have all.
pub const SEARCH_NAMES_MAX: usize = 10;

// ---- shares ----

/// From this size on an answer keeps its place until it is written, and a page of messages is encoded off the serving threads.
pub const LARGE_ANSWER_BYTES: usize = 128 << 10;
/// How long a refusal for too many requests takes, in milliseconds: a client that ignores `Retry-After` cannot spin.
pub const REFUSAL_PAUSE_MS: u64 = 20;

// ---- webhooks ----

/// The start of a refused post that is searched for its form, so that the refusal has that form too. The robots of WeCom, DingTalk and
/// Feishu take at most 30 KB.
pub const WEBHOOK_SNIFF_BYTES_MAX: usize = 64 << 10;
/// The largest post that is parsed on a serving thread: an ordinary alert never waits behind large posts.
pub const WEBHOOK_INLINE_BYTES_MAX: usize = 8 << 10;
/// Larger posts that are parsed at once, each on a thread of its own.
pub const WEBHOOK_PARSES_AT_ONCE: usize = 1;
/// A post with a group of alerts, which Alertmanager does not split: 8,000 alerts of 1 KiB.
pub const ALERT_BODY_BYTES_MAX: usize = 8 << 20;
/// Such posts above [`WEBHOOK_BODY_BYTES_MAX`] that are in memory at once, each of another webhook.
pub const ALERT_LARGE_POSTS_MAX: usize = 2;
/// Text that waits in the queue of one webhook: the largest group of alerts fits, and all of it is sent in about ten seconds.
pub const ALERT_QUEUE_BYTES_MAX: usize = 16 * MESSAGE_BYTES_MAX;
/// How long a post waits in that queue: a failover passes, and the request does not time out.
pub const ALERT_WAIT_SECONDS_MAX: u64 = 25;
/// How long a post of Alertmanager above the rate limit waits for others to share a message with, in milliseconds.
pub const ALERT_GATHER_MS: u64 = 50;
/// After how many seconds a program tries again when the server does not take anything: a failover takes two.
pub const WEBHOOK_RETRY_SECONDS: u64 = 5;
/// Channels that are named for a bot: as many as for an invitation.
pub const BOT_CHANNELS_MAX: usize = 50;
/// Bots of one name that get a number behind it.
pub const BOT_NAMES_TRIED_MAX: usize = 100;

/// How long a long poll waits by default: less than the usual timeouts of proxies.
pub const POLL_SECONDS: u64 = 25;
/// And at most: less than [`HTTP_REQUEST_SECONDS_MAX`].
pub const POLL_SECONDS_MAX: u64 = 50;
/// Events of a long poll that are copied for one write.
pub const POLL_CHUNK_EVENTS: usize = 32;
/// Messages in one request: a quarter of the sends in which a resend is recognised.
pub const BATCH_MESSAGES_MAX: usize = 64;
/// How long a WebSocket with `takeover=true` waits at a standby in any case: a switchover takes less.
pub const TAKEOVER_WAIT_MS_MIN: u64 = 1_000;
/// How long it waits while the standby does not reach the active node. Without a witness, a takeover takes 4 s.
pub const TAKEOVER_WAIT_MS_MAX: u64 = 6_000;
/// Milliseconds between two notes of the last contact with the active node or the majority.
pub const CONTACT_NOTE_MS: u64 = 1_000;

/// How far ahead a poll's deadline may be. More is most likely a wrong unit.
pub const POLL_OPEN_MS_MAX: u64 = 366 * 86_400_000;

/// Buttons of a message: a few rows on a phone.
pub const BUTTONS_MAX: usize = 10;
/// Users to whom buttons can be limited: about half of a message's `data`.
pub const BUTTON_USERS_MAX: usize = 100;
/// Fields of a form.
pub const FORM_FIELDS_MAX: usize = 10;
/// Options of one field.
pub const FORM_OPTIONS_MAX: usize = 50;
/// One value. A full form is then at most 40 KB.
pub const FORM_VALUE_CHARS_MAX: usize = 1_000;
/// Presses that a bot gets at once, each with its message.
pub const PRESSES_LISTED_MAX: usize = 50;

/// After how many seconds the same disclosure to the same session is audited again.
pub const DISCLOSURE_REPEAT_SECONDS: u64 = 3_600;
