//! The limits of this crate, each with its unit and reason, and the shared ones.

pub use holdfast_limits::*;

// ---- Operations: configuration, TLS, authentication, blobs, disk, logging, command line ----

/// Bytes of a configuration file. Ours is 4 KiB with every comment; more is a wrong file.
pub const CONFIG_FILE_BYTES_MAX: u64 = 1024 * 1024;
/// Bytes kept free on the data disk whatever its size: room for a checkpoint and a full segment while writes are refused.
pub const DISK_RESERVE_BYTES_DEFAULT: u64 = 256 * 1024 * 1024;
/// Percent of the data disk kept free: on a large disk, other tenants fill 256 MiB faster than a person reacts.
pub const DISK_RESERVE_PERCENT_DEFAULT: u64 = 2;
/// Percent by which free space must exceed the reserve before writes are accepted again, so that the state does not flap.
pub const DISK_RESUME_MARGIN_PERCENT: u64 = 10;
/// Log files kept (one a day): two weeks is what a fault report usually needs.
pub const LOG_FILES_MAX_DEFAULT: usize = 14;
/// Log lines waiting for the disk. Beyond it lines are dropped and counted: logging must never slow a write.
pub const LOG_LINES_BUFFERED_MAX: usize = 16 * 1024;
/// Bytes of a log filter directive: a longer one is a mistake, and it is parsed on every change.
pub const LOG_FILTER_BYTES_MAX: usize = 1024;
/// Addresses of this machine that are told and named by its certificate: a machine with more is a router.
pub const ADDRESSES_MAX: usize = 32;
/// How long looking up a name may take before it counts as unknown.
pub const ADDRESS_LOOKUP_MS_MAX: u64 = 5_000;
/// Days that the own CA is valid: longer than any machine; a new CA means trusting anew on every client.
pub const TLS_CA_DAYS: u64 = 3_650;
/// Days that the node certificate is valid: two years less two days, under the 825 days that Apple's clients allow.
pub const TLS_NODE_DAYS: u64 = 728;
/// Days of validity left at which the node certificate is issued anew.
pub const TLS_RENEW_DAYS: u64 = 30;
/// Hours that a new certificate is back-dated, so that a client whose clock is behind accepts it.
pub const TLS_BACKDATE_HOURS: u64 = 24;
/// Certificates in the files of an upload, with those that are not needed.
pub const TLS_FILE_CERTIFICATES_MAX: usize = 64;
/// Rounds that the password of an uploaded key may go through: some seconds.
pub const TLS_KEY_ROUNDS_MAX: u64 = 10_000_000;
/// Certificates of an uploaded chain: public chains have at most 4.
pub const TLS_CHAIN_CERTIFICATES_MAX: usize = 8;
/// TLS 1.3 tickets sent after a handshake: one suffices for a reconnect, and they are stateless, so none is kept here.
pub const TLS_TICKETS_PER_HANDSHAKE: usize = 1;
/// Failed logins of one account before it must wait. A person mistypes three times, not ten.
pub const LOGIN_ACCOUNT_BURST: u32 = 10;
/// Seconds until an account may try once more after its burst: 5,760 guesses a day, useless against our policy.
pub const LOGIN_ACCOUNT_REFILL_SECONDS: u32 = 15;
/// Failed logins of one address before it must wait: an office of 200 behind one address shares it.
pub const LOGIN_ADDRESS_BURST: u32 = 100;
/// Seconds until an address may try once more after its burst.
pub const LOGIN_ADDRESS_REFILL_SECONDS: u32 = 2;
/// Accounts, and addresses, that the login limiter remembers: about 2 MiB in all under an attack with random names.
pub const LOGIN_BUCKETS_MAX: usize = 10_000;
/// Bytes of an account name that the limiter keys on; longer names are cut, which only joins their buckets.
pub const LOGIN_ACCOUNT_BYTES_MAX: usize = 128;
/// Changes that a user may make each second, unless the settings say otherwise: a part of what a small machine takes, and more than a
/// person, a quick bot or one client of `bench` sends.
pub const SENDS_PER_SECOND_DEFAULT: u32 = 5_000;

// ---- the pair ----

/// How long a hook may take unless told otherwise: moving an address takes milliseconds, a careful script some seconds.
pub const HOOK_TIMEOUT_SECONDS_DEFAULT: u64 = 20;

// ---- files ----

/// Contents of which is remembered that they are whole (50 bytes each), so that they are read once and not for each part.
pub const BLOBS_CHECKED_MAX: usize = 100_000;
/// Contents that failed to open and wait for the file check.
pub const BLOB_SUSPECTS_MAX: usize = 10_000;
/// Newly stored contents that wait for the hourly sweep (32 bytes each). Beyond that, it lists the whole store.
pub(crate) const BLOBS_STORED_MAX: usize = 65_536;

// ---- insight ----

/// Bytes of the latest lines of the server's own log in memory: days at the usual level, some minutes at `debug`.
pub const LOG_RING_BYTES_MAX: usize = 4 << 20;
/// Bytes of a line's message, and of each of its fields, in memory: longer ones are cut there, the files have them whole.
pub const LOG_RING_TEXT_BYTES_MAX: usize = 4_096;
/// What a line costs in memory beside its texts: counted, so that many short ones are bounded too.
pub const LOG_RING_LINE_OVERHEAD_BYTES: usize = 256;
/// Lines that a search takes out of the memory at once: whoever writes a line meanwhile waits for microseconds.
pub const LOG_RING_PIECE_LINES: u64 = 256;
/// Bytes of the log files that go into a bundle that is made without a server: some days.
pub const SUPPORT_LOG_FILE_BYTES_MAX: u64 = 4 << 20;

// ---- people ----

/// Cells of a table that hold something, in all its sheets: what a list of thousands has with every column that a company keeps.
pub const TABLE_CELLS_MAX: usize = 500_000;
/// Columns of a table that are read: one stray cell far to the right must not make every row long.
pub const TABLE_COLUMNS_MAX: usize = 256;
/// What a spreadsheet may unpack to: a list of thousands has 2 MB.
pub const TABLE_UNPACKED_BYTES_MAX: u64 = 64 << 20;
