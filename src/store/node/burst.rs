//! Tells when background work should leave the processors to a burst of writes. Low priority is not enough: the work still takes memory
//! bandwidth, and delays the threads that wake up.

use std::time::{Duration, Instant};

use crate::limits::{BURST_MS_MAX, BURST_PAUSE_MS, BURST_RECORDS_PER_SECOND, BURST_SAMPLE_MS};

/// Watches the rate at which records are applied.
#[derive(Default)]
pub struct Burst {
    /// The applied index at the last sample, and when that was.
    sample: Option<(u64, Instant)>,
    /// The last sample was above the rate, or the current one already is.
    is_high: bool,
    /// When the latest burst was first and last noticed. A short pause does not end it, or the work could wait again and again.
    span: Option<(Instant, Instant)>,
}

impl Burst {
    /// Whether the work should wait now, given the applied index. It does so once in a burst, for a limited time.
    pub fn is_waited_for(&mut self, applied: u64, now: Instant) -> bool {
        let (before, at) = *self.sample.get_or_insert((applied, now));
        let elapsed_ms = now.duration_since(at).as_millis() as u64;
        // One large batch is no rate, but a sample that already has enough records need not run to its end.
        let rate = applied.saturating_sub(before) * 1_000 / elapsed_ms.max(BURST_SAMPLE_MS);
        if elapsed_ms >= BURST_SAMPLE_MS {
            (self.sample, self.is_high) = (Some((applied, now)), false);
        }
        if rate >= BURST_RECORDS_PER_SECOND {
            let ongoing = self.span.filter(|(_, last)| now < *last + Duration::from_millis(BURST_PAUSE_MS));
            (self.span, self.is_high) = (Some((ongoing.map_or(now, |(first, _)| first), now)), true);
        }
        self.is_high && self.span.is_some_and(|(first, _)| now < first + Duration::from_millis(BURST_MS_MAX))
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
    fn a_burst_is_noticed_as_soon_as_a_sample_has_enough_records() {
        let (mut burst, start) = (Burst::default(), Instant::now());
        let steps = [(0, 0), (20, 4_999), (100, 5_000), (500, 5_000), (520, 5_000), (1_000, 5_000)];
        let waits = steps.map(|(ms, applied)| burst.is_waited_for(applied, start + Duration::from_millis(ms)));
        assert_eq!(waits, [false, false, true, true, true, false]);
    }

    #[test]
    fn a_lasting_load_is_waited_for_once() {
        assert_eq!(waits([50_000; 60]), Vec::from_iter(1..=BURST_MS_MAX / 1_000));
    }

    #[test]
    fn only_a_long_pause_starts_the_wait_again() {
        let stalling = [50_000, 50_000, 50_000, 0].repeat(10);
        assert_eq!(waits(stalling.clone()).last(), Some(&(BURST_MS_MAX / 1_000)));
        assert_eq!(waits([stalling, vec![0; 4], vec![50_000]].concat()).last(), Some(&45));
    }
}
