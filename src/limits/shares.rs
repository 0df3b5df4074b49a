//! What one user, or one address that is not signed in, may take of the queues and pools that all use.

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
/// From this size on an answer keeps its place until it is written, and a page of messages is encoded off the serving threads.
pub const LARGE_ANSWER_BYTES: usize = 128 << 10;
/// "Typing" notices of one user that are passed on each second; the web client sends one every few seconds.
pub const TYPING_PER_SECOND_MAX: u32 = 20;

/// Open WebSockets: a fortieth of the connections that a server takes by default.
pub const SHARE_SOCKETS_MAX: usize = 2_500;

/// Request bodies and WebSocket messages up to this size are not paced.
pub const UNPACED_BYTES_MAX: u64 = 4 << 10;
/// Larger ones are taken at this rate, except uploads and administration.
pub const SHARE_BYTES_PER_SECOND: u64 = 4_000_000;
/// A long read that queued behind one of the same user waits this many times as long as that one took: a quarter of a core is left to a flood.
pub const SHARE_REST_FACTOR: u32 = 3;
/// The longest pause for a body, or between two long reads, in milliseconds.
pub const SHARE_PAUSE_MS_MAX: u64 = 250;
/// How long a refusal for too many requests takes, in milliseconds: a client that ignores `Retry-After` cannot spin.
pub const REFUSAL_PAUSE_MS: u64 = 20;
