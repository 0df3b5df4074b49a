//! The wall clock: the one place where the system time is read.

/// The wall clock, in Unix milliseconds; 0 before 1970.
#[must_use]
pub fn now_ms() -> u64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    since.map_or(0, |elapsed| elapsed.as_millis() as u64).saturating_add_signed(test_offset_ms())
}

/// The environment variable with which tests and benchmarks move the clock. It names a file with a number of days, which may change at any time.
pub const TEST_OFFSET_VARIABLE: &str = "HOLDFAST_TEST_CLOCK_FILE";

fn test_offset_ms() -> i64 {
    static FILE: std::sync::LazyLock<Option<std::ffi::OsString>> =
        std::sync::LazyLock::new(|| std::env::var_os(TEST_OFFSET_VARIABLE));
    let days = FILE.as_ref().and_then(|file| std::fs::read_to_string(file).ok()?.trim().parse::<i64>().ok());
    days.unwrap_or(0).saturating_mul(86_400_000)
}

/// The wall clock, in Unix seconds, as certificates count.
#[must_use]
pub fn now_seconds() -> i64 {
    (now_ms() / 1_000) as i64
}
