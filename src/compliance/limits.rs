//! The bounds of this crate.

/// How often the job of the sign-in rules runs. An idle WebSocket stays open for at most this long after its time-out.
pub(crate) const SIGN_IN_JOB_SECONDS: u64 = 10;
/// How often the retention job looks for work.
pub(crate) const RETENTION_POLL_MS: u64 = 500;
/// The pause after a failed run, so that a full disk is not scanned again and again.
pub(crate) const RETENTION_RETRY_MS: u64 = 10_000;
/// How long it waits after a takeover. A forced one pauses expiry, but is logged a moment later.
pub(crate) const RETENTION_TAKEOVER_MS: u64 = 5_000;
/// How often the erasure job looks for work.
pub(crate) const ERASURE_POLL_MS: u64 = 500;
/// Its pause after a failed step.
pub(crate) const ERASURE_RETRY_MS: u64 = 5_000;
/// How often the clock is verified. A server that stops for two days after that pauses expiry.
pub(crate) const CLOCK_CHECK_MS: u64 = 3_600_000;

/// The time between two automatic scrubs. Each rewrites all history.
pub(crate) const SCRUB_EVERY_MS: u64 = 7 * 86_400_000;
/// The time that a place has beyond its planned date before it is late. An unsent upload alone can take a day.
pub(crate) const SCRUB_GRACE_MS: u64 = 2 * 86_400_000;
/// How often a scrub takes a step.
pub(crate) const SCRUB_TICK_MS: u64 = 500;
/// The pause after a failed step, which may have written the whole state.
pub(crate) const SCRUB_RETRY_MS: u64 = 15 * 60_000;
/// The space that a scrub needs, in states: a new one, and two snapshots of half its size.
pub const SCRUB_STATE_COPIES: u64 = 2;
/// The paths or backups that are named for one place.
pub(crate) const SCRUB_DETAILS_MAX: usize = 10;
