//! Every limit of every crate, and those of the server and the command line.

pub use holdfast_admin::limits::*;
pub use holdfast_api::limits::*;
pub use holdfast_backup::limits::*;
pub use holdfast_base::limits::*;
pub use holdfast_bench::limits::*;
pub use holdfast_cluster::limits::*;
pub use holdfast_core::limits::*;
pub use holdfast_media::limits::*;
pub use holdfast_replication::limits::*;
pub use holdfast_search::limits::*;
pub use holdfast_services::limits::*;
pub use holdfast_store::limits::*;
pub use holdfast_targets::limits::*;

// ---- Operations: configuration, TLS, authentication, blobs, disk, logging, command line ----

/// How often the machine's networks are looked at for new addresses.
pub const ADDRESSES_LOOK_SECONDS: u64 = 60;
/// How often they are compared with `run/urls`, which the appliance's screen shows. That needs no name lookup.
pub const ADDRESSES_COMPARE_SECONDS: u64 = 5;
/// Bytes of an answer of the admin socket: a list of 10,000 users is 3 MiB.
pub const ADMIN_ANSWER_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Seconds after which a command checks that the server still responds, and again for that check.
pub const ADMIN_REQUEST_TIMEOUT_SECONDS: u64 = 60;

// ---- HTTP ----

/// Headers of a request.
pub const HTTP_HEADERS_MAX: usize = 64;
/// How long a client may take to send its headers: slow ones must not hold connections.
pub const HTTP_HEADER_SECONDS_MAX: u64 = 15;
/// Open requests of one HTTP/2 connection.
pub(crate) const HTTP2_STREAMS_MAX: u32 = 100;
/// What one request may send before its route reads it.
pub(crate) const HTTP2_STREAM_WINDOW_BYTES: u32 = 512 << 10;
/// And all of a connection together. A few uploads that wait must leave room for a message.
pub(crate) const HTTP2_WINDOW_BYTES: u32 = 4 << 20;
/// What is buffered of each response, and what the kernel holds unsent. A message waits behind no more of a download than this.
pub(crate) const HTTP2_SEND_BYTES_MAX: usize = 64 << 10;
/// How long the unread rest of a request's body is discarded, so that its client reads the refusal first.
pub(crate) const HTTP2_DISCARD_MS: u64 = 2_000;
/// How long an HTTP/2 connection stays open without a request.
pub(crate) const HTTP2_IDLE_SECONDS: u64 = 60;
/// How long it stays open after its last response, once the client has been told to close it.
pub(crate) const HTTP2_CLOSE_MS: u64 = 1_000;
/// How long a TLS handshake may take.
pub const TLS_HANDSHAKE_SECONDS_MAX: u64 = 15;
/// Handshakes at once: each costs about 1 ms of CPU and 20 KiB, so a storm of them must queue at the kernel instead.
pub const TLS_HANDSHAKES_MAX: usize = 512;
/// Connections that the kernel queues until they are accepted. After a failover all clients connect at once, and a dropped
/// attempt is retried only after a second or more.
pub const LISTEN_BACKLOG: u32 = 65_535;
/// How long after a start scheduled messages wait for the other sites' changes.
pub const PLANNED_SITES_WAIT: std::time::Duration = std::time::Duration::from_secs(30);
/// The share of `limits.connections_max`, or of the open-file limit, that raises an alarm.
pub const CONNECTIONS_HIGH_PERCENT: usize = 80;
/// The least time between two warnings that `limits.connections_max` is reached, in seconds.
pub const CONNECTIONS_WARNING_SECONDS: u64 = 60;
/// How long the standby may take at a shutdown to confirm what was written last, in milliseconds.
pub const SHUTDOWN_COMMIT_MS: u64 = 2_000;
/// How long open connections may take to end at a shutdown; in all it takes at most 10 seconds.
pub const SHUTDOWN_CONNECTIONS_SECONDS_MAX: u64 = 4;

// ---- the pair ----

/// How long a join command waits for the server on its data directory to start or restart, without progress.
pub const JOIN_START_SECONDS_MAX: u64 = 60;
/// How often it asks meanwhile.
pub const JOIN_POLL_MS: u64 = 100;
/// How long a server that is told to stop tries to hand over to the standby first.
pub const SHUTDOWN_HAND_OVER_MS: u64 = 1_500;

// ---- backup ----

/// Bytes of a file that describes a backup target, or has one of its secrets: a description, a key and certificates fit twice.
pub const BACKUP_TARGET_FILE_BYTES_MAX: u64 = 64 << 10;
/// How long the doctor keeps asking a process that holds the data directory and does not answer.
pub(crate) const DOCTOR_ANSWER_SECONDS_MAX: u64 = 10;
/// How often the command line asks the server how far a job is.
pub const RESTORE_LOOK_MS: u64 = 200;

// ---- insight ----

/// How often `holdfast logs --follow` asks for new lines.
pub const LOGS_FOLLOW_MS: u64 = 1_000;

// ---- marks ----

/// What is due that is looked at together: the rest comes a second later.
pub const PLANNED_DONE_AT_ONCE: usize = 50;

// ---- outgoing webhooks ----

/// How long events stay that all webhooks have delivered, so that one can be set back: as long as a receiver that is restored from last
/// week's backup needs.
pub const HEARD_KEPT_MS: u64 = 7 * 86_400_000;
/// How long a receiver may take to answer an event. Shorter than the time after which proxies give up.
pub const OUTGOING_ANSWER_SECONDS: u64 = 20;
/// The first pause after a failure. Each later one is twice as long.
pub const OUTGOING_PAUSE_MS: u64 = 1_000;
/// The longest pause: whoever has repaired a receiver does not wait longer for the first event.
pub const OUTGOING_PAUSE_MS_MAX: u64 = 300_000;
/// The longest pause that a receiver can ask for with `Retry-After`: a daily quota is back by then.
pub const OUTGOING_RETRY_AFTER_SECONDS_MAX: u64 = 86_400;
/// After how long without success a webhook is switched off: a long weekend passes.
pub const OUTGOING_GIVES_UP_MS: u64 = 4 * 86_400_000;
/// Between two looks for new events: nobody notices it, and a look is one read.
pub const OUTGOING_LOOK_MS: u64 = 200;
/// Between two notes that a webhook has only passed over events that are not for it.
pub const OUTGOING_PASSED_MS: u64 = 60_000;
