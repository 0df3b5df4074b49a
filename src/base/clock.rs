//! The wall clock: the one place where the system time is read.

/// The wall clock, in Unix milliseconds; 0 before 1970.
#[must_use]
pub fn now_ms() -> u64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    since.map_or(0, |elapsed| elapsed.as_millis() as u64)
}

/// The wall clock, in Unix seconds, as certificates count.
#[must_use]
pub fn now_seconds() -> i64 {
    (now_ms() / 1_000) as i64
}
