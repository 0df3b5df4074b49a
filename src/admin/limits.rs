//! The limits of this crate, each with its unit and reason, and the shared ones.

use std::time::Duration;

pub use holdfast_limits::*;

// ---- Operations: configuration, TLS, authentication, blobs, disk, logging, command line ----

/// Files of an uploaded certificate: server, authorities and key, each in its own.
pub const TLS_UPLOAD_FILES_MAX: usize = 16;
/// Open files wanted: 10,000 connections and the store; less is a warning of `doctor`.
pub const OPEN_FILES_WANTED: u64 = 16_384;
/// Milliseconds of one fsync above which `doctor` warns: a spinning disk takes 10, a network disk 30.
pub const DOCTOR_FSYNC_WARN_MS: u64 = 30;
/// Milliseconds of one fsync above which `doctor` fails: sends would time out under load.
pub const DOCTOR_FSYNC_FAIL_MS: u64 = 500;
/// Bytes of a stopped server's state up to which `doctor` always reads it: that takes seconds.
pub(crate) const DOCTOR_STATE_BYTES_MAX: u64 = 256 << 20;
/// `doctor` copies a state or loads a snapshot only if the disk has this many times its size free. A state is about three times its snapshot.
pub(crate) const DOCTOR_STATE_ROOM_FACTOR: u64 = 4;
/// Writes that `doctor` measures; the median is judged.
pub const DOCTOR_FSYNC_ROUNDS: usize = 9;
/// Bytes of one write that `doctor` measures: a small commit batch.
pub const DOCTOR_FSYNC_BYTES: usize = 4096;
/// Days of certificate validity left at which `doctor` warns.
pub const DOCTOR_CERTIFICATE_WARN_DAYS: i64 = 14;
/// The same for the built-in CA: every device has to import the renewed certificate, which takes months.
pub const DOCTOR_CA_WARN_DAYS: i64 = 180;

// ---- Operation log (`oplog`) ----

/// How long after its start a server begins to read its log through: people come back in the first minute.
pub const LOG_READ_AFTER_SECONDS: u64 = 60;
/// How often it does that: rot that nobody has met stays unknown for a week at most.
pub const LOG_READ_EVERY_SECONDS: u64 = 7 * 24 * 3_600;
/// Bytes a second at which it does: nobody feels that, and a log of 10 GB takes 20 minutes.
pub const LOG_READ_BYTES_PER_SECOND: u64 = 8 << 20;

// ---- HTTP ----

/// Days that a session may live.
pub const SESSION_DAYS_MAX: u32 = 3_650;

// ---- the pair ----

/// How often it is looked whether a local snapshot is due and the log can be trimmed.
pub const UPKEEP_EVERY_SECONDS: u64 = 60;
/// A snapshot is worth its cost once the log since the last one has this share of its size.
pub(crate) const SNAPSHOT_LOG_PERCENT: u64 = 10;
/// With less log, one is made after this time. It is also how long the verification of a snapshot counts.
pub(crate) const SNAPSHOT_AGE_MS_MAX: u64 = 7 * SNAPSHOT_EVERY_MS;
/// A local snapshot is made at most once a day, ...
pub const SNAPSHOT_EVERY_MS: u64 = 24 * 3_600_000;
/// ... if there is anything worth it: as many records as lie between two state hashes.
pub const SNAPSHOT_RECORDS_MIN: u64 = 1_024;
/// ... or sooner when the log since the last one has grown to this: a rebuild replays it in some minutes.
pub const SNAPSHOT_LOG_BYTES: u64 = 1 << 30;
/// Records before the standby's end that the log keeps for it: it compares positions there when it returns.
pub const LOG_KEPT_RECORDS: u64 = 10_000;
/// The log is trimmed below what the backups have when the free space comes this near to the reserve, in percent of it.
pub const DISK_PRESSED_PERCENT: u64 = 50;

// ---- backup ----

/// Messages that may be named when texts are put back; without names all of the channel are meant.
pub const RESTORE_NAMED_MESSAGES_MAX: usize = 10_000;
/// Messages that may wait for the search index before a merge pauses.
pub(crate) const MERGE_INDEX_BACKLOG_MAX: usize = 100_000;
/// A merge's pause while the server or the search index is busy, in milliseconds.
pub(crate) const MERGE_PAUSE_MS: u64 = 20;
/// Next runs of one schedule that are told before it is saved: a month of nightly ones, and a moment of work.
pub const BACKUP_PREVIEW_RUNS_MAX: u64 = 50;

// ---- the history of figures ----

/// Minutes that are kept of each member: a day. 80 bytes each, 115 KiB.
pub const FIGURE_MINUTES_KEPT: usize = 24 * 60;
/// Hours that are kept of each member: a leap year. 80 bytes each, 686 KiB.
pub const FIGURE_HOURS_KEPT: usize = 366 * 24;
/// Members whose figures are kept: both of a pair, and two whose place others have taken.
pub const FIGURE_MEMBERS_MAX: usize = 4;
/// The same in a cluster: its seven nodes at most, and three that were replaced.
pub(crate) const FIGURE_CLUSTER_MEMBERS_MAX: usize = 10;
/// Days by the hour that are asked of the other node at once after a cut: half a megabyte for each of two members.
pub const FIGURE_DAYS_ASKED: u64 = 90;
/// A message that was written longer ago than this when it reaches a standby says nothing of the present minute: the standby catches
/// up, or its clock is wrong.
pub const FIGURE_MESSAGE_LATE_MS_MAX: u64 = 120_000;
/// Days of which the pace is taken at which the disk fills: what was half a year ago says little of next month.
pub const FORECAST_DAYS: u64 = 35;
/// Hours that must be known before anything is foretold: people write by day.
pub const FORECAST_HOURS_MIN: u64 = 24;
/// A disk that is full later than in so many days is not foretold: machines and habits change before.
pub const FORECAST_DAYS_MAX: u64 = 730;

// ---- the overview ----

/// A disk that is full within so many days is a finding: buying and building in another one takes about as long.
pub const DISK_FILLING_DAYS: u64 = 30;
/// For so long a standby that is heard may take to fetch what it missed before people are told that one machine is alone: the largest
/// states take about as long.
pub const CATCH_UP_SECONDS_MAX: u64 = 3_600;

// ---- files ----

/// For so long they are shown such a file.
pub const SCAN_CAUGHT_SHOWN_MS: u64 = 3 * 24 * 3_600_000;
/// Files in the admin's list of the largest ones, in that of the missing ones, and in one removal.
pub const STORED_FILES_LISTED_MAX: usize = 100;
/// Between two rounds of the file check.
pub const FILE_CHECK_SECONDS: u64 = 3_600;
/// A round reads one of this many slices of the contents, so each file is read once a week. Prime, so that a server that is off every night
/// skips other slices each week.
pub const FILE_CHECK_SLICES: u64 = 167;
/// Bytes a second that a round reads at most. A check that an admin starts is only held back for the chat.
pub const FILE_CHECK_BYTES_PER_SECOND: u64 = 20 << 20;
/// Between two attempts to fetch missing files from the backups.
pub const FILE_REPAIR_SECONDS: u64 = 300;

// ---- insight ----

/// Bytes a second at which the operation log is read through while somebody waits for it: 10 GB take three minutes, and half a
/// processor stays for people.
pub const LOG_CHECK_BYTES_PER_SECOND: u64 = 64 << 20;
/// How long a part of the bundle may take that asks others, such as the other members of the pair: the rest is worth having without it.
pub const SUPPORT_PART_SECONDS_MAX: u64 = 30;

// ---- outgoing webhooks ----

/// After how long without success an administrator is told: a restart of the receiver passes.
pub const OUTGOING_FAILING_TOLD_MS: u64 = 10 * 60_000;

// ---- people ----

/// How long hashing their passwords may take. A request is given up after a minute, and nobody must be made whose first password is
/// told to nobody.
pub const IMPORT_HASH_SECONDS_MAX: u64 = 40;
/// Accounts that an import job creates with one log entry: messages wait for about a millisecond while it is applied.
pub const IMPORT_BATCH_PEOPLE_MAX: usize = 50;
/// How long the job collects a batch, so that its progress also moves on a slow machine.
pub const IMPORT_BATCH_MS_MAX: u64 = 1_000;
/// How long unsaved initial passwords stay in memory: an import that was started before a holiday week can still be fetched.
pub const IMPORT_RESULT_KEPT_SECONDS: u64 = 7 * 86_400;
/// Members of channels that one page of the channels for administrators looks at, beside the channels themselves: some ten
/// milliseconds.
pub const PAGE_MEMBERS_LOOKED_MAX: usize = 50_000;
/// Acts that an export of the audit trail looks at before others may have the thread: a few milliseconds.
pub const AUDIT_EXPORT_ROWS: usize = 1_000;
/// Erasures in their list. Older ones are found by the user's ID.
pub const ERASURES_LISTED_MAX: usize = 200;

/// Conflicts between sites that are listed, and awaited files that are counted.
pub const SITE_ITEMS_MAX: usize = 10_000;
/// Milliseconds for which a dropped change or a noticed restore is shown: long enough for a daily look.
pub const SITE_EVENT_SHOWN_MS: u64 = 86_400_000;
/// Seconds without progress after which a step of `site verify` is given up.
pub const SITE_VERIFY_SECONDS_MAX: u64 = 1_800;
/// A peer that was heard within this time counts as connected. Heartbeats are logged once a minute.
pub const SITE_HEARD_RECENTLY_MS: u64 = 120_000;
/// Attempts to invite a site while other invitations take its number: one for each number that there is.
pub const SITE_INVITE_ATTEMPTS_MAX: u32 = 64;
/// The pause between them, in which this node applies the other invitation.
pub const SITE_INVITE_RETRY: Duration = Duration::from_millis(50);
/// How long a test of a link waits for a receipt.
pub const SITE_TEST_WAIT: Duration = Duration::from_secs(8);
/// Journal rows that the status counts. A larger backlog is estimated.
pub const SITE_BACKLOG_COUNTED_MAX: usize = 1_000;
/// How long a disaster drill waits for the other site.
pub const SITE_DRILL_WAIT: Duration = Duration::from_secs(15);
/// How long that site waits for a directory.
pub const SITE_DRILL_STEP: Duration = Duration::from_secs(8);
/// A drill warns of a certificate with fewer days left.
pub const SITE_DRILL_CERTIFICATE_DAYS: i64 = 30;
/// The clock difference at which a drill fails: one step of a two-factor code.
pub const SITE_DRILL_CLOCK_MS_MAX: u64 = 30_000;
/// Files of a lost site that the status names.
pub const SITE_LOST_FILES_LISTED_MAX: usize = 100;
/// Names that a check lists.
pub const CHECK_ITEMS_MAX: usize = 20;
/// Bytes of a broker's username or password.
pub const BROKER_CREDENTIAL_BYTES_MAX: usize = 4_096;
/// Events per page of the change feed.
pub const FEED_PAGE_EVENTS_MAX: usize = 1_000;
/// The message size that a broker needs for the feed: the longest text, with every byte escaped.
pub const FEED_EVENT_BYTES_MAX: usize = 512 << 10;
/// The longest time that the feed keeps events.
pub const FEED_KEEP_DAYS_MAX: u32 = 90;
/// The longest wait of a long poll: below the time limit of requests and of common proxies.
pub const FEED_WAIT_SECONDS_MAX: u64 = 50;
/// How often a waiting reader looks for events.
pub const FEED_POLL: Duration = Duration::from_millis(100);
/// How often old events are removed.
pub const FEED_TRIM_EVERY: Duration = Duration::from_secs(60);
/// The lag of the feed's broker that raises an alarm.
pub const FEED_BEHIND_SECONDS: u64 = 60;
/// The oldest backup that the MLPS checklist accepts: a daily one, with a day to spare.
pub(crate) const MLPS_BACKUP_AGE_MS_MAX: u64 = 2 * 86_400_000;
/// Above this many log entries a second, pushing the feed gives way to the chat.
pub const FEED_BURST_PER_SECOND: f64 = 20_000.0;
/// Its pause between two pages then.
pub const FEED_BURST_PAUSE: Duration = Duration::from_secs(1);
/// How long before its end a stored certificate raises an alarm: 30 days, to get a new one from the company's CA.
pub const STORED_CERTIFICATE_WARN_SECONDS: i64 = 30 * 86_400;
/// How long a peak of connections stays an alarm: a day, because the console cannot be opened during it.
pub const CONNECTIONS_HIGH_SHOWN_MS: u64 = 86_400_000;
/// How long the overview shows that a background task has panicked: until an admin has looked once.
pub(crate) const TASK_PANIC_SHOWN_MS: u64 = 86_400_000;
