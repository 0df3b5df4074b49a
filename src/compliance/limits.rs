//! The bounds of this crate.

/// How often the retention job looks for work.
pub(crate) const RETENTION_POLL_MS: u64 = 500;
/// The pause after a failed run, so that a full disk is not scanned again and again.
pub(crate) const RETENTION_RETRY_MS: u64 = 10_000;
/// How often the clock is verified. A server that stops for two days after that pauses expiry.
pub(crate) const CLOCK_CHECK_MS: u64 = 3_600_000;
