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
