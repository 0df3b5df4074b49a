//! How long the log's syncs take: what is usual, and how much time goes into longer ones while somebody copies beside them. Must
//! never keep the log waiting for who looks.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::limits::{
    LOG_SYNC_IDLE_MS_MAX, LOG_SYNC_LONG_MS_MIN, LOG_SYNC_LONG_MS_UNKNOWN, LOG_SYNCS_KNOWN_MIN,
    LOG_SYNCS_REMEMBERED_SECONDS,
};

/// Of a log on one disk. The log notes each sync.
#[derive(Debug, Default)]
pub(super) struct SyncTimes(Mutex<Known>);

/// All syncs of a log since it was opened. Who wants to know of a time takes the difference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Syncs {
    /// How many.
    pub count: u64,
    /// The time that went into them.
    pub took: Duration,
}

#[derive(Debug, Default)]
struct Known {
    all: Syncs,
    usual: Usual,
    last: Option<Instant>,
    watches: usize,
    /// What is long for those who watch.
    limit: Duration,
    /// What went into long syncs while somebody watched.
    long: Duration,
}

impl SyncTimes {
    /// A sync took `took` and ended at `now`.
    pub(super) fn add(&self, took: Duration, now: Instant) {
        let mut known = self.0.lock();
        known.all.count += 1;
        known.all.took += took;
        let since = known.last.replace(now).map_or(took, |last| now.saturating_duration_since(last));
        if known.watches == 0 {
            known.usual.add(took, since);
        } else if took > known.limit {
            known.long += took;
        }
    }

    /// All of them.
    pub(super) fn all(&self) -> Syncs {
        self.0.lock().all
    }

    /// From now on long syncs are counted, and what is usual stays as it is known.
    pub(super) fn watch(self: &Arc<Self>) -> SyncWatch {
        let mut known = self.0.lock();
        if known.watches == 0 {
            let least = Duration::from_millis(LOG_SYNC_LONG_MS_MIN);
            let unknown = Duration::from_millis(LOG_SYNC_LONG_MS_UNKNOWN);
            known.limit = known.usual.p99().map_or(unknown, |p99| (2 * p99).max(least));
        }
        known.watches += 1;
        SyncWatch(Arc::clone(self))
    }
}

/// Counts the log's long syncs, beside work that may be the reason for them. A sync is long when it takes more than twice what 99 of
/// 100 people who sent something had to wait for one before.
#[derive(Debug)]
pub struct SyncWatch(Arc<SyncTimes>);

impl SyncWatch {
    /// The time that went into long syncs. It only grows; where it begins means nothing.
    #[must_use]
    pub fn long(&self) -> Duration {
        self.0.0.lock().long
    }

    /// What counts as long.
    #[must_use]
    pub fn limit(&self) -> Duration {
        self.0.0.lock().limit
    }
}

impl Drop for SyncWatch {
    fn drop(&mut self) {
        self.0.0.lock().watches -= 1;
    }
}

/// Steps of the histogram for each doubling of a time.
const STEPS: f64 = 4.0;
/// Up to a minute, in microseconds.
const PLACES: usize = 26 * STEPS as usize;

/// Times of the latest syncs. Older ones count less and less.
#[derive(Debug)]
struct Usual {
    counts: [u32; PLACES],
    /// The time in which they were.
    over: Duration,
}

impl Default for Usual {
    fn default() -> Self {
        Self { counts: [0; PLACES], over: Duration::ZERO }
    }
}

impl Usual {
    fn add(&mut self, took: Duration, since: Duration) {
        let place = (took.as_micros().max(1) as f64).log2() * STEPS;
        self.counts[(place as usize).min(PLACES - 1)] += 1;
        // Nights say nothing of the day.
        self.over += since.min(Duration::from_millis(LOG_SYNC_IDLE_MS_MAX)).max(took);
        if self.over > Duration::from_secs(LOG_SYNCS_REMEMBERED_SECONDS) {
            self.counts.iter_mut().for_each(|count| *count /= 2);
            self.over /= 2;
        }
    }

    /// What 99 of 100 senders wait for a sync at most; `None` when too few were seen. On an idle log each meets one sync, so the
    /// number of syncs counts; on a busy one, where a long sync meets everybody who sends meanwhile, their time does.
    fn p99(&self) -> Option<Duration> {
        let all: u32 = self.counts.iter().sum();
        if all < LOG_SYNCS_KNOWN_MIN {
            return None;
        }
        let (mut count, mut seconds) = (0, 0.0);
        for (place, found) in self.counts.iter().enumerate().rev() {
            let time = (place as f64 / STEPS).exp2() / 1e6;
            count += found;
            seconds += time * f64::from(*found);
            if count > all / 100 || seconds > self.over.as_secs_f64() / 100.0 {
                return Some(Duration::from_secs_f64(time));
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    /// Syncs of `took`, one every `every`.
    fn add(times: &SyncTimes, now: &mut Instant, (count, took, every): (u64, Duration, Duration)) {
        for _ in 0..count {
            *now += every;
            times.add(took, *now);
        }
    }

    #[test]
    fn what_is_long_follows_from_what_is_usual() {
        let limit = |syncs: &[(u64, Duration, Duration)]| {
            let (times, mut now) = (Arc::new(SyncTimes::default()), Instant::now());
            syncs.iter().for_each(|syncs| add(&times, &mut now, *syncs));
            times.watch().limit()
        };
        let near = |found: Duration, wanted: Duration| found <= wanted && found > wanted.mul_f64(0.8);
        assert_eq!(limit(&[]), ms(LOG_SYNC_LONG_MS_UNKNOWN), "nothing is known");
        assert_eq!(limit(&[(10_000, ms(1) / 10, ms(1))]), ms(LOG_SYNC_LONG_MS_MIN), "a quick disk");
        // A spinning disk with little to do: each sender waits for a sync of its own.
        assert!(near(limit(&[(2_000, ms(12), ms(5_000))]), ms(24)));
        // A quick one that stands still now and then: few syncs, but whoever sends meanwhile waits for them.
        let stalls = [(9_000, ms(1) / 10, ms(1)), (9, ms(50), ms(50))];
        let found = limit(&stalls.repeat(3));
        assert!(near(found, ms(100)), "{found:?}");
        // What was long ago does not count any more.
        let found = limit(&[(2_000, ms(40), ms(50)), (2_000_000, ms(5), ms(5))]);
        assert!(near(found, ms(10)), "{found:?}");
    }

    #[test]
    fn long_syncs_count_while_somebody_watches_and_become_usual_for_nobody() {
        let (times, mut now) = (Arc::new(SyncTimes::default()), Instant::now());
        add(&times, &mut now, (10_000, ms(5), ms(5)));
        assert_eq!(times.watch().long(), ms(0));
        assert_eq!(times.all(), Syncs { count: 10_000, took: ms(50_000) });
        let (one, other) = (times.watch(), times.watch());
        let limit = one.limit();
        add(&times, &mut now, (1_000, ms(30), ms(30)));
        add(&times, &mut now, (1_000, ms(6), ms(6)));
        drop(one);
        add(&times, &mut now, (1_000, ms(30), ms(30)));
        assert_eq!(other.long(), ms(60_000));
        drop(other);
        assert_eq!(times.watch().limit(), limit);
        add(&times, &mut now, (1_000, ms(30), ms(30)));
        assert_eq!(times.watch().long(), ms(60_000), "nobody watched");
        assert!(times.watch().limit() > limit);
    }
}
