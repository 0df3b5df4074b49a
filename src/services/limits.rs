//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

/// Seconds between two looks at the cached files of a cluster's node, at least.
pub const FILE_CACHE_LOOK_SECONDS: u64 = 2;
/// How much longer than such a look the pause after it is.
pub const FILE_CACHE_REST_FACTOR: u32 = 50;
/// Seconds for which a cached file stays at least: whoever had it fetched is about to open it.
pub const FILE_CACHE_AGE_SECONDS_MIN: u64 = 10;
/// Cached files that are removed after one look, at most; it bounds the memory.
pub const FILE_CACHE_TRIMMED_MAX: usize = 50_000;

// ---- Operations: configuration, TLS, authentication, blobs, disk, logging, command line ----

/// KiB of memory for one password hash (19 MiB, the OWASP minimum for argon2id with two passes).
pub const PASSWORD_HASH_MEMORY_KIB: u32 = 19 * 1024;
/// Passes of a password hash over its memory.
pub const PASSWORD_HASH_PASSES: u32 = 2;
/// Lanes of a password hash: one, so that one login takes one core.
pub const PASSWORD_HASH_LANES: u32 = 1;
/// Password hashes computed at once: 2 × 19 MiB, and a login storm leaves the other cores to the chat.
pub const PASSWORD_HASH_CONCURRENCY: usize = 2;
/// Logins that wait for a hash. At 30 ms a hash and two at once, the last waits a second; beyond that: busy.
pub const PASSWORD_HASH_WAITING_MAX: usize = 64;
/// Seconds a client is told to wait when the hash queue is full.
pub const PASSWORD_BUSY_RETRY_AFTER_SECONDS: u64 = 2;
/// Seconds of that rate which a rested user may use up at once: a bot that catches up, somebody who pastes and deletes.
pub const SENDS_BURST_SECONDS: u32 = 30;
/// Users whose rate is remembered: about 2 MiB. Only those count who sent in the last seconds.
pub const SENDS_BUCKETS_MAX: usize = 100_000;
/// Wrong setup codes or tokens before the setup locks.
pub const SETUP_WRONG_TRIES_MAX: u32 = 10;
/// How long that lock lasts: an admin without a shell can wait it out, and an address gets under 3,000 guesses a day.
pub const SETUP_LOCK_SECONDS: u64 = 300;
/// Addresses that get one try each during a lock. Beyond that, the lock applies to everybody.
pub const SETUP_GUESSERS_MAX: usize = 1_024;
/// Characters of the setup code: 52 bits, which the tries that the lock allows would take millions of years to find.
pub const SETUP_CODE_CHARS: usize = 12;

// ---- realtime ----

/// Bytes of frames that may wait for one reader. A reader who is further behind is faster with a fresh page.
pub const SESSION_QUEUE_BYTES_MAX: usize = 4 << 20;
/// What a waiting frame costs beside its bytes: counted, so that many tiny frames are bounded too.
pub const SESSION_FRAME_OVERHEAD_BYTES: usize = 64;
/// Bytes of the latest events kept for clients that were away: a minute at a thousand messages a second, hours in a
/// normal day.
pub const EVENT_RING_BYTES_MAX: usize = 32 << 20;
/// The usual size of an event's JSON: the first guess of a buffer, not a bound.
pub const EVENT_BYTES_TYPICAL: usize = 512;
/// A request on the WebSocket: a message of the full length, escaped in the worst way (`\u0001`), and its frame.
pub const WS_MESSAGE_BYTES_MAX: usize = 6 * MESSAGE_BYTES_MAX + 1_024;
/// Requests of one connection that may be unanswered. Less than [`SENT_RING`], so that all of them can be sent again
/// and be recognised.
pub const WS_UNANSWERED_MAX: u32 = 64;
/// How long a new connection may take to say `hello`.
pub const WS_HELLO_SECONDS_MAX: u64 = 10;
/// How long a closing connection may take to read its last frames.
pub const WS_CLOSE_SECONDS_MAX: u64 = 3;
/// How long the server waits, after its close frame, for the peer to end its side: some round trips, and short enough that
/// peers who are gone do not hold up a server that stops.
pub const WS_LINGER_MS_MAX: u64 = 500;
/// For how long a client may say nothing, not even a pong.
pub const WS_SILENT_SECONDS_MAX: u64 = 75;
/// Channels in which one user's read mark may move in one second.
pub const READ_MARKS_PER_USER_MAX: usize = 500;

// ---- audit ----

/// Audit records that are written to the syslog server at once, and over the first connection after a failure.
pub const SYSLOG_BATCH_RECORDS: usize = 500;
/// RELP messages that may wait for their acknowledgement: the default of rsyslog's own sender.
pub const SYSLOG_RELP_WINDOW: usize = 128;
/// Bytes of one syslog message: RFC 5425 recommends that receivers take 8,192, and rsyslog takes 8,096 by default.
pub const SYSLOG_MESSAGE_BYTES_MAX: usize = 8_000;
/// Audit records over one connection. A failure sends all of them again.
pub const SYSLOG_CONNECTION_RECORDS_MAX: usize = 256_000;
/// How long connecting to the syslog server, or one write, may take.
pub const SYSLOG_SECONDS_MAX: u64 = 20;
/// How long a connection with audit records is held open. Linux gives up connecting after 127 s, nginx after 60 s, and HAProxy after four attempts.
pub const SYSLOG_HOLD_SECONDS: u64 = 135;
/// The age from which the status no longer counts a connection's records as waiting, if the receiver is responsive.
pub const SYSLOG_PROVISIONAL_SECONDS: u64 = 25;
/// How long a connection is held open for a test message or a chain hash. HAProxy gives up a receiver that refuses connections after 3 s.
pub const SYSLOG_SHORT_HOLD_SECONDS: u64 = 5;
/// The longest silence on a connection that is held open, so that no idle timeout closes it.
pub const SYSLOG_IDLE_SECONDS_MAX: u64 = 6;
/// How long the server may take to close after us. A relay that gives up within this time looks like a receiver that has read everything.
pub const SYSLOG_CLOSE_SECONDS_MAX: u64 = 2;
/// Before a syslog server that failed is tried again.
pub const SYSLOG_RETRY_SECONDS: u64 = 5;
/// Between two messages with the log's chain hash.
pub const SYSLOG_CHAIN_SECONDS: u64 = 60;

// ---- files ----

/// Uploads of one person that are not complete yet.
pub const UPLOADS_PER_USER_MAX: usize = 100;
/// Pieces of an upload that wait for the disk: 1 MiB in memory, whatever the file has.
pub const UPLOAD_PIECES_MAX: usize = 4;
/// How long a piece of an upload is gathered before what there is of it is written, in milliseconds: a break loses no more.
pub const UPLOAD_GATHER_MS: u64 = 20;
/// How often a long part of an upload is synced, in milliseconds: a crash loses no more of it, and only synced bytes go to a standby.
pub const UPLOAD_SYNC_MS: u64 = 1_000;
/// Uploads whose hash goes on in memory (2 KiB each); others are read again at their end.
pub const UPLOAD_HASHERS_MAX: usize = 1_000;
/// After so many hours without a byte an upload is forgotten: a weekend, and the day after.
pub const UPLOAD_IDLE_HOURS: u64 = 72;
/// For so many hours a complete upload can be sent, and be sent again after a lost answer.
pub const UPLOAD_DONE_HOURS: u64 = 24;
/// For so many hours a content stays that nothing refers to: longer than an upload can still be sent.
pub const FILE_KEEP_HOURS: u64 = 25;
/// Between two looks for contents that nothing refers to.
pub const FILE_SWEEP_SECONDS: u64 = 3_600;
/// Between two listings of the whole store, which find contents that were copied there by hand.
pub(crate) const FILE_LISTING_SECONDS: u64 = 7 * 86_400;
/// How long a virus scanner may take for one file; clamd itself gives up after two minutes.
pub const SCAN_SECONDS_MAX: u64 = 300;
/// Bytes of its answer: one line.
pub const SCAN_ANSWER_BYTES_MAX: u64 = 4_096;
/// Files with a virus that administrators are shown; the log has all.
pub const SCAN_CAUGHT_MAX: usize = 20;
/// Contents that are looked at in one go.
pub const FILE_SWEEP_PAGE: usize = 4_096;
/// Uploads of one user that were not sent yet, complete or not.
pub const UPLOADS_UNSENT_MAX: usize = 200;
/// How long a node of a cluster waits for the record of an upload that was finished on another node, in milliseconds. The upload
/// was acknowledged when a majority had it, and the other nodes get it at the same time.
pub const UPLOAD_RECORD_WAIT_MS: u64 = 2_000;
/// How often it looks meanwhile, in milliseconds.
pub const UPLOAD_RECORD_POLL_MS: u64 = 20;

// ---- gossip ----

/// After how many seconds without a heartbeat a node's users count as offline: enough for them to reconnect to another node.
pub const GOSSIP_SILENCE_SECONDS: u64 = 5;
/// Changes of users, and of phones, in one heartbeat: together under 3 MiB, so that they fit one message.
pub const GOSSIP_CHANGES_MAX: usize = 40_000;
/// How old a message with `@online` may be when it is applied, in milliseconds, and still mention users on other nodes. A node that
/// catches up must not take those who are online now for those who were then.
pub const ONLINE_MENTION_AGE_MS_MAX: u64 = 60_000;

// ---- marks ----

/// Sessions in a channel that are told at once how far somebody has read: in larger ones whoever wants to know asks.
pub const READ_BY_TOLD_SESSIONS_MAX: usize = 50;
/// Sessions in a channel up to which each message wakes them, and selective ones get every reaction, confirmation and change of members;
/// and on a node, every change of an account.
pub const COUNTS_LIVE_SESSIONS_MAX: usize = 50;
/// Missed changes of accounts up to which a selective session gets them all on a resume. Above that it gets those that it watches.
pub const RESUME_ACCOUNTS_MAX: usize = 50;
/// How far before its position a selective resume repeats counts, in milliseconds: [`COUNTS_SECONDS`], and room for a node that lagged.
pub const RESUME_COUNTS_MS: u64 = 10_000;
/// Seconds between two `message.counts` events for one message.
pub const COUNTS_SECONDS: u64 = 2;
/// People that one session can watch.
pub const WATCHED_PEOPLE_MAX: usize = 500;
/// Milliseconds between the fetches of two pages that have resumed. Pages that return more slowly than this form no crowd, so it is
/// well above the cost of a resume and its fetches.
pub const RESUME_PAUSE_MS_EACH: u64 = 5;
/// The longest that a page waits with them, in milliseconds.
pub const RESUME_PAUSE_MS_MAX: u64 = 120_000;
/// Waiting pages from which a resume counts as part of a crowd.
pub const RESUME_CROWD_PAGES: u64 = 200;
/// What a crowd waits in addition, in milliseconds, so that all can connect first.
pub const RESUME_CROWD_MS: u64 = 10_000;
/// Changes of presence in one second from which selective sessions get them in batches.
pub const PRESENCE_CROWD_CHANGES: usize = 100;
/// The most seconds that such a batch covers.
pub const PRESENCE_CROWD_TICKS: u32 = 10;
/// The most delivery shards. There is one per core.
pub const HUB_SHARDS_MAX: usize = 16;
/// Sessions of a channel from which its shards deliver in parallel. For fewer, waking the threads costs more than it saves.
pub const HUB_PARALLEL_SESSIONS_MIN: usize = 8_000;
/// The shortest time between two wake-ups of a large channel's sessions for new messages: too short for a reader to notice.
pub const FLUSH_INTERVAL_MS: u64 = 25;
/// The same in a flood, where fewer and larger writes save CPU time.
pub const FLUSH_FLOOD_INTERVAL_MS: u64 = 100;
/// The rate of a channel's events from which it is a flood: about 400 messages a second, which nobody reads as they arrive.
pub const FLUSH_FLOOD_BYTES_PER_MS: u64 = 200;
/// Queued bytes at which a session is woken before the interval ends. Far below [`SESSION_QUEUE_BYTES_MAX`], so that waiting closes nobody.
pub const FLUSH_QUEUE_BYTES: usize = 256 << 10;

// ---- notifications ----

/// Connections to one topic; one more ends the oldest, which a phone that changed its network has left behind.
pub const PHONE_CONNECTIONS_MAX: usize = 2;
/// Topics of one connection.
pub const PHONE_TOPICS_MAX: usize = 8;
/// Messages that a phone is told one by one when they come together; more are one summary.
pub const PHONE_NOTICES_MAX: usize = 50;
/// What is noted for a phone between two looks; after more, it looks at everything.
pub const PHONE_NEWS_MAX: usize = 256;
/// The least time between two looks for one phone.
pub const PHONE_PAUSE_MS: u64 = 100;
/// The same while something is held back.
pub const PHONE_HOLD_PAUSE_MS: u64 = 1_000;
/// The same after a look at everything that a flood has caused.
pub const PHONE_SUMMARY_PAUSE_MS: u64 = 5_000;
/// Silence in a stream of lines: the app gives up after 77 s, proxies after 60.
pub const PHONE_KEEPALIVE_SECONDS: u64 = 55;
/// Silence on a WebSocket before the server asks: the app does by itself every 180 s. Twice as much ends it.
pub const PHONE_PING_SECONDS: u64 = 200;
/// How long a phone may take to accept what is written.
pub const PHONE_WRITE_SECONDS: u64 = 20;
/// So long after reading or writing, somebody with an open page counts as being there...
pub const PHONE_ACTIVE_MS: u64 = 60_000;
/// ...and has so long to read a message before the phone rings.
pub const PHONE_HOLD_MS: u64 = 15_000;
/// How long a pairing code is valid: the browser and the companion each ask a question first.
pub const DESKTOP_CODE_MS: u64 = 300_000;
/// The time between two keepalives. A companion reconnects after 12 s of silence.
pub const DESKTOP_KEEPALIVE_MS: u64 = 5_000;
/// At every so many keepalives, what no event reports is checked: quiet hours, the idle time-out, addresses and unread counts.
pub const DESKTOP_CHECK_BEATS: u64 = 2;
/// The least time between two pings of one companion. Each answer costs a TLS handshake.
pub const DESKTOP_PING_PAUSE_MS: u64 = 30_000;
/// A companion that has not answered a ping for so long is disconnected at its next keepalive.
pub const DESKTOP_PONG_MS: u64 = 5_000;
/// The least time between two updates of one companion.
pub const DESKTOP_PAUSE_MS: u64 = 50;
/// The same after a pass through all its conversations.
pub const DESKTOP_RELOAD_PAUSE_MS: u64 = 1_000;
/// How long a page's report of what it shows is valid. The page renews it in half that time.
pub const DESKTOP_VIEWING_MS: u64 = 40_000;
/// The latest notifications that a page has shown, and that its companion therefore does not repeat.
pub const DESKTOP_NOTIFIED_MAX: usize = 200;
/// Conversations and threads in a page's report.
pub const DESKTOP_VIEWED_MAX: usize = 8;
/// A conversation in which nothing was said for so long is not looked at.
pub const NOTICE_AGE_MS_MAX: u64 = 30 * 86_400_000;
/// Followed threads of one user that are looked at, the newest.
pub const NOTICE_THREADS_MAX: usize = 2_000;
/// Users mentioned by `@online` that are remembered, over all messages.
pub const ONLINE_MENTIONS_KEPT_MAX: usize = 200_000;
/// Entries of the list that a page fetches.
pub const NOTIFICATIONS_LISTED_MAX: usize = 500;
/// Characters of a message's text in that list.
pub const NOTIFICATION_CHARS_MAX: usize = 300;
/// Messages that wait to be announced to pages; beyond it, the pages are told to fetch their lists.
pub const NOTIFICATION_QUEUE_MAX: usize = 16_384;
/// People of an OpenID provider, which does not tell who has left, are notified for so long after a sign-in.
pub const NOTICE_PROVIDER_MS_MAX: u64 = 7 * 86_400_000;
/// Of the text of a message.
pub const NOTICE_CHARS_MAX: usize = 200;
/// Conversations that a summary names.
pub const NOTICE_CONVERSATIONS_MAX: usize = 20;
/// Messages of one conversation in a mail.
pub const MAIL_MESSAGES_SHOWN: usize = 3;
/// How long a message is unread before a mail, unless an admin says otherwise.
pub const MAIL_AFTER_SECONDS: u32 = 600;
/// So many times as long passes between two mails to one person.
pub const MAIL_PAUSE_TIMES: u64 = 6;
/// How long a connection attempt, or a step of a test email, may take. After this long, waiting emails raise an alarm.
pub const MAIL_STEP_SECONDS: u64 = 30;
/// How long the greeting or a reply may take; twice as long after a message (RFC 5321, 4.5.3.2).
pub const MAIL_REPLY: std::time::Duration = std::time::Duration::from_secs(300);
/// After this long with one email, the next ones get another connection.
pub const MAIL_SLOW: std::time::Duration = std::time::Duration::from_secs(1);
/// Connections to the mail server at once, which limits those of one client.
pub const MAIL_CONNECTIONS_MAX: usize = 16;
/// Those that may wait for their greeting: more do not help with a server that hangs.
pub const MAIL_OPENING_MAX: usize = 2;
/// The longest pause before a failed email is tried again.
pub const MAIL_RETRY_MAX: std::time::Duration = std::time::Duration::from_secs(3_600);
/// Attempts after which an email that got no reply is given up, because each may have arrived.
pub const MAIL_UNANSWERED_MAX: u32 = 3;
/// One reply of the mail server, with all its lines: RFC 5321 allows 512 bytes a line.
pub const MAIL_REPLY_BYTES_MAX: u64 = 64 << 10;
/// Mails of one connection: servers end long ones.
pub const MAIL_PER_CONNECTION_MAX: usize = 20;

// ---- outgoing webhooks ----

/// An address: the ones of chat services have some 200 characters.
pub const OUTGOING_URL_BYTES_MAX: usize = 2_000;
/// How long finding and reaching a receiver may take.
pub const OUTGOING_CONNECT_SECONDS: u64 = 5;
/// What is read of an answer: Slack's blocks, or the claims of a user in thousands of groups.
pub const OUTGOING_ANSWER_BYTES_MAX: usize = 1 << 20;
/// How long the body of the answer to an event is awaited. Only its status counts; reading it keeps the connection usable.
pub const OUTGOING_DISCARD_MS: u64 = 500;
/// How long somebody waits for the answer to a command.
pub const SLASH_ANSWER_SECONDS: u64 = 8;

// ---- people ----

/// People of one import. What takes time is hashing their passwords: 30 ms each and two at once make 8 seconds for 500 people. With the
/// longest names there are, so many still fit into one entry of the log.
pub const IMPORT_PEOPLE_MAX: usize = 1_000;
/// People of one import job: the largest organisation that a server is sized for.
pub const IMPORT_JOB_PEOPLE_MAX: usize = 10_000;
/// Rows, columns or sheets that a note of an import lists; the rest are counted.
pub const IMPORT_NOTE_ITEMS_MAX: usize = 20;
/// People with one display name who are compared with each other. Of more, the others are mentioned by username or from the list.
pub const NAMESAKES_COMPARED_MAX: usize = 100;
/// Levels of a department's path, as in WeCom; deeper ones are ignored.
pub const DEPARTMENT_LEVELS_MAX: usize = 15;
/// When more people than this, and more than half, leave a department or LDAP group at once, a channel's manager has to confirm it.
pub const RULE_REMOVALS_UNREVIEWED_MAX: usize = 5;
/// How often membership rules are checked without a known change.
pub const RULE_CHECK_SECONDS: u64 = 30;
/// How often that includes channels whose sources are unchanged: another site may have changed their members.
pub const RULE_FULL_CHECK_SECONDS: u64 = 600;
/// How long that waits while changes keep coming. A check in the middle of a rename would remove those who were renamed first.
pub const RULE_WAIT_SECONDS_MAX: u64 = 300;
/// Bytes that a directory account's channels (16 each) and profile fields may take in its link, a row that must stay below 4,000 bytes.
pub const DIRECTORY_LINK_EXTRA_BYTES_MAX: usize = 2_000;
/// What a card says in one field.
pub const CARD_TEXT_CHARS_MAX: usize = 120;
/// Bytes of an imported email address (RFC 5321, 4.5.3.1.3).
pub const IMPORT_EMAIL_BYTES_MAX: usize = 254;
/// Problems of an import that are named: after so many the file is another one.
pub const IMPORT_PROBLEMS_MAX: usize = 1_000;

// ---- shares ----

/// Reading requests at once. A large answer keeps its place until it is written, so this bounds memory too.
pub const SHARE_READS_MAX: usize = 4;
/// Writing requests at once: half of the queue for password hashes, and 1 MiB each at most.
pub const SHARE_WRITES_MAX: usize = 32;
/// Threads for long reads of the state and for password hashes: on two cores one stays free.
pub const SHARE_THREADS_MAX: usize = 1;
/// TLS handshakes at once: a quarter of all.
pub const SHARE_HANDSHAKES_MAX: usize = 128;
/// Unanswered changes over all WebSockets: a sixteenth of the proposal queue.
pub const SHARE_UNANSWERED_MAX: u32 = 1_024;
/// Typing notices that wait for a link to another site.
pub const SITE_TYPING_QUEUE_MAX: usize = 1_024;
/// "Typing" notices of one user that are passed on each second; the web client sends one every few seconds.
pub const TYPING_PER_SECOND_MAX: u32 = 20;
/// Request bodies and WebSocket messages up to this size are not paced.
pub const UNPACED_BYTES_MAX: u64 = 4 << 10;
/// Larger ones are taken at this rate, except uploads and administration.
pub const SHARE_BYTES_PER_SECOND: u64 = 4_000_000;
/// A long read that queued behind one of the same user waits this many times as long as that one took: a quarter of a core is left to a flood.
pub const SHARE_REST_FACTOR: u32 = 3;
/// The longest pause for a body, or between two long reads, in milliseconds.
pub const SHARE_PAUSE_MS_MAX: u64 = 250;

// ---- sign-in ----

/// Servers of one directory: one more is tried each second, within one step.
pub const DIRECTORY_URLS_MAX: usize = 4;
/// Groups that give a role or channels, and channels that they give in all.
pub const DIRECTORY_RULES_MAX: usize = 200;
/// A filter, a distinguished name, the id of a person.
pub const DIRECTORY_TEXT_BYTES_MAX: usize = 2_048;
/// People, and groups, that are read of one directory.
pub const DIRECTORY_ENTRIES_MAX: usize = 50_000;
/// Entries of one page: the usual limit of OpenLDAP, half of that of Windows.
pub const DIRECTORY_PAGE_ENTRIES: i32 = 500;
/// Alternatives in one filter.
pub const DIRECTORY_FILTER_TERMS: usize = 100;
/// How long a directory may be silent.
pub const DIRECTORY_STEP_SECONDS: u64 = 5;
/// How long somebody who signs in waits for it in all.
pub const DIRECTORY_SIGN_IN_SECONDS: u64 = 8;
/// How long reading all of it may take: less than a request.
pub const DIRECTORY_READ_SECONDS: u64 = 50;
/// Sign-ins that talk to one directory at once.
pub const DIRECTORY_EXCHANGES_MAX: usize = 32;
/// After so many in a row only one sign-in at a time waits for it.
pub const DIRECTORY_TIMEOUTS_MAX: u32 = 3;
/// Memory for its answers in one sign-in: some thousand groups.
pub const DIRECTORY_SIGN_IN_BYTES_MAX: usize = 2 << 20;
/// The same in reading all of it, of which a part is held at a time.
pub const DIRECTORY_READ_BYTES_MAX: usize = 256 << 20;
/// The same of one entry: a group of everybody.
pub const DIRECTORY_ANSWER_BYTES_MAX: usize = 12 << 20;
/// Parts within parts of an answer. LDAP needs six, and the library reads them by recursion.
pub const DIRECTORY_ANSWER_DEPTH_MAX: usize = 16;
/// When more accounts than this, and more than a tenth, are missing, an admin has to confirm it.
pub const DIRECTORY_GONE_AT_ONCE: usize = 5;
/// People who are listed as left out, or as waiting for an admin.
pub const DIRECTORY_LISTED_MAX: usize = 200;
/// Rows of a file of pairs: as many people as a directory may have.
pub const DIRECTORY_PAIRS_MAX: usize = 50_000;
/// Groups that a test lists.
pub const DIRECTORY_GROUPS_LISTED_MAX: usize = 2_000;
/// People whom a test shows.
pub const DIRECTORY_SAMPLE_PEOPLE: usize = 10;
/// How often a standby tries a directory, at least.
pub const DIRECTORY_STANDBY_SECONDS: u32 = 600;
/// How often the active node asks what came of that.
pub const DIRECTORY_STANDBY_ASKED_SECONDS: u64 = 10;
/// One response of an OpenID provider: three tokens that each list some thousand groups.
pub const PROVIDER_ANSWER_BYTES_MAX: usize = 2 << 20;
/// How far the clock of an OpenID provider may be off: closed networks have no common time.
pub const PROVIDER_CLOCK_SECONDS: u64 = 600;
/// How far a phone's clock is looked for, in steps of 30 s.
pub const FACTOR_CLOCK_STEPS: u64 = 20;
/// Recovery codes of one person.
pub const FACTOR_RECOVERY_CODES: usize = 10;
/// Wrong codes of one person...
pub const FACTOR_TRIES: u32 = 10;
/// ...within so long.
pub const FACTOR_TRIES_MINUTES: u32 = 30;
/// People whose wrong tries are remembered.
pub const TRIES_COUNTED_MAX: usize = 100_000;
/// How soon after the last time a sign-in may have a directory read before it is due.
pub const DIRECTORY_REST_MS: u64 = 60_000;

// ---- webhooks ----

/// Levels of JSON that are kept. A Feishu card with columns in columns has about 15.
pub const WEBHOOK_JSON_DEPTH_MAX: usize = 32;
/// JSON values that are kept of a post, at about 64 bytes each: enough for 1 MiB of alerts or of GitLab jobs.
pub const WEBHOOK_JSON_VALUES_MAX: usize = 120_000;
/// The last of those go to fields of objects only: the fields that identify a form may follow a long array.
pub const WEBHOOK_JSON_VALUES_RESERVED: usize = 20_000;
/// How many values an object counts as beside its fields: even a small one allocates a whole tree node.
pub const WEBHOOK_JSON_OBJECT_VALUES: usize = 10;
/// Where a string, and text that is being put together, is cut. More than a message, as markup is still to be removed.
pub const WEBHOOK_TEXT_BYTES_MAX: usize = 4 * MESSAGE_BYTES_MAX;
/// Fields that are read of a posted form. Senders use about five.
pub const WEBHOOK_FORM_FIELDS_MAX: usize = 100;
/// Alerts that are read of one group: more than the largest post of Alertmanager holds. Others are counted.
pub const ALERTS_MAX: usize = 50_000;
/// Alerts of one group that are shown in full. Others are listed by name and place.
pub const ALERTS_DETAILED_MAX: usize = 20;
/// Bytes that those share equally, so that long descriptions leave room for the list.
pub const ALERTS_DETAILED_BYTES_MAX: usize = 3 * MESSAGE_BYTES_MAX;
/// Messages for one group: room for the names of about 5,000 alerts.
pub const ALERT_MESSAGES_MAX: usize = 10;
/// An alert that began this long before the latest change of its group is not news: twice Alertmanager's default `group_interval`.
pub const ALERT_RECENT_SECONDS: i64 = 600;
/// Bytes of an alert's name or place: a host name with a port fits.
pub const ALERT_NAME_BYTES_MAX: usize = 300;
/// Bytes of an alert's other labels that are kept to tell it from others.
pub const ALERT_LABELS_BYTES_MAX: usize = 1_000;
/// Posts that a webhook may make each second, and [`SENDS_BURST_SECONDS`] times as many at once: what comes
/// faster is read by nobody, and hides what people write.
pub const WEBHOOK_POSTS_PER_SECOND: u32 = 2;
/// Between two notes that a bot's token is in use: whoever looks wants to know the day, and each note is a record of the log.
pub const BOT_NOTED_MS: u64 = 3_600_000;

/// Milliseconds that a download waits for a file from another site. A browser has only six connections.
pub const SITE_FILE_WAIT_MS: u64 = 3_000;
/// How often the leading node looks for approval requests whose approvers have had no email.
pub(crate) const APPROVAL_MAIL_POLL_SECONDS: u64 = 3;
/// The pause after such an email was not taken.
pub(crate) const APPROVAL_MAIL_RETRY_SECONDS: u64 = 300;

/// How long a ticket for one file is valid, in milliseconds.
pub const OBJECT_TICKET_MS: u64 = 5 * 60_000;
/// How far the clock of the node that issued such a ticket may be ahead, in milliseconds. No ticket lasts ten minutes.
pub const CLOCK_SKEW_OF_TICKETS_MS: u64 = 4 * 60_000;
/// How long a browser can resume a download that began with such a ticket, in milliseconds.
pub const RESUME_KEY_MS: u64 = 24 * 3_600_000;

/// How long a reader waits for a file that is still in the backup of a restore. Proxies give up after 30 seconds or more.
pub const RESTORED_FILE_WAIT_MS: u64 = 20_000;
