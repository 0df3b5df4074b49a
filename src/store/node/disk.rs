//! How long the log thread has waited for the disk. A disk that hangs gives no error, so somebody else has to look: the thread
//! itself cannot tell.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// The write that is on its way, if there is one.
#[derive(Debug)]
pub(super) struct DiskWait {
    epoch: Instant,
    /// When it began, in milliseconds after `epoch`, plus one; 0: there is none.
    since: AtomicU64,
}

impl Default for DiskWait {
    fn default() -> Self {
        Self { epoch: Instant::now(), since: AtomicU64::new(0) }
    }
}

impl DiskWait {
    /// Does what waits for the disk.
    pub(super) fn during<T>(&self, work: impl FnOnce() -> T) -> T {
        self.since.store(self.now_ms() + 1, Ordering::Relaxed);
        let done = work();
        self.since.store(0, Ordering::Relaxed);
        done
    }

    /// For how long it has been waited.
    pub(super) fn so_far(&self) -> Duration {
        let since = self.since.load(Ordering::Relaxed).checked_sub(1);
        since.map_or(Duration::ZERO, |since| Duration::from_millis(self.now_ms().saturating_sub(since)))
    }

    fn now_ms(&self) -> u64 {
        self.epoch.elapsed().as_millis() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_write_that_is_on_its_way_counts() {
        let wait = DiskWait::default();
        assert_eq!(wait.so_far(), Duration::ZERO);
        let seen = wait.during(|| {
            while wait.so_far() < Duration::from_millis(2) {
                std::thread::yield_now();
            }
            true
        });
        assert!(seen);
        assert_eq!(wait.so_far(), Duration::ZERO);
    }
}
