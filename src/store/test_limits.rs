//! Scaled-down limits for `tests/procedures`, so that a few dozen records lead to snapshots and log trimming.
//! Must only change when maintenance happens, never a rule or a stored format.

use std::sync::LazyLock;

static ENABLED: LazyLock<bool> = LazyLock::new(|| std::env::var_os("HOLDFAST_TEST_SMALL_LIMITS").is_some());

/// Returns `small` if the environment variable `HOLDFAST_TEST_SMALL_LIMITS` is set, otherwise `normal`.
#[must_use]
pub fn scaled(normal: u64, small: u64) -> u64 {
    if *ENABLED { small } else { normal }
}
