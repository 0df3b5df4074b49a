//! Tells when background work should leave the processors to a burst of writes. Low priority is not enough: the work still takes memory
//! bandwidth, and delays the threads that wake up.

use std::time::{Duration, Instant};

use crate::limits::{BURST_MS_MAX, BURST_RECORDS_PER_SECOND, BURST_SAMPLE_MS};

/// Watches the rate at which records are applied.
#[derive(Default)]
pub struct Burst {
    /// The applied index at the last sample, and when that was.
    sample: Option<(u64, Instant)>,
    /// When the current burst was noticed.
    since: Option<Instant>,
}

impl Burst {
    /// Whether the work should wait now, given the applied index. It does so once in a burst, for a limited time.
    pub fn is_waited_for(&mut self, applied: u64, now: Instant) -> bool {
        let (before, at) = *self.sample.get_or_insert((applied, now));
        let elapsed_ms = now.duration_since(at).as_millis() as u64;
        // One large batch is no rate.
        if elapsed_ms >= BURST_SAMPLE_MS {
            let is_burst = applied.saturating_sub(before) * 1_000 / elapsed_ms >= BURST_RECORDS_PER_SECOND;
            self.since = is_burst.then(|| self.since.unwrap_or(now));
            self.sample = Some((applied, now));
        }
        self.since.is_some_and(|since| now.duration_since(since) < Duration::from_millis(BURST_MS_MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seconds in which the work waits, given the records of each second.
    fn waits(rates: impl IntoIterator<Item = u64>) -> Vec<u64> {
        let (mut burst, start, mut applied) = (Burst::default(), Instant::now(), 0);
        assert!(!burst.is_waited_for(applied, start));
        let mut waits = |(second, rate): &(u64, u64)| {
            applied += rate;
            burst.is_waited_for(applied, start + Duration::from_secs(*second))
        };
        (1..).zip(rates).filter(|pair| waits(pair)).map(|(second, _)| second).collect()
    }

    #[test]
    fn work_waits_only_during_a_burst() {
        assert_eq!(waits([2_000, 9_999, 10_000, 50_000, 100, 30_000]), [3, 4, 6]);
    }

    #[test]
    fn a_lasting_load_is_waited_for_once() {
        assert_eq!(waits([50_000; 60]), Vec::from_iter(1..=BURST_MS_MAX / 1_000));
    }
}
