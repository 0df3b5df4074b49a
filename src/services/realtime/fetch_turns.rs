//! Spreads what pages fetch after a resume. After a failover all of them return at once, and their requests would keep the last ones
//! from connecting.

use std::time::{Duration, Instant};

use crate::limits::{RESUME_CROWD_MS, RESUME_CROWD_PAGES, RESUME_PAUSE_MS_EACH, RESUME_PAUSE_MS_MAX};

/// When the turn of the next page is.
#[derive(Default)]
pub(super) struct FetchTurns(Option<Instant>);

impl FetchTurns {
    /// Gives a page the next free turn, and returns the milliseconds until then. A crowd that is too large shares the turns.
    pub(super) fn take(&mut self, now: Instant) -> u64 {
        let turn = self.0.map_or(now, |next| next.max(now));
        let pause_ms = (turn - now).as_millis() as u64 % (RESUME_PAUSE_MS_MAX - RESUME_CROWD_MS);
        self.0 = Some(now + Duration::from_millis(pause_ms + RESUME_PAUSE_MS_EACH));
        if pause_ms < RESUME_CROWD_PAGES * RESUME_PAUSE_MS_EACH { pause_ms } else { RESUME_CROWD_MS + pause_ms }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crowd_is_spread_evenly_and_a_lone_page_does_not_wait() {
        let (mut turns, now) = (FetchTurns::default(), Instant::now());
        let pauses: Vec<u64> = (0..100_000).map(|_| turns.take(now)).collect();
        assert_eq!(pauses[..3], [0, 5, 10]);
        let in_second = |second| pauses.iter().filter(|pause| **pause / 1_000 == second).count();
        assert_eq!([0, 1, 10, 11, 119, 120].map(in_second), [1_000, 0, 0, 1_000, 800, 0]);
        assert_eq!(turns.take(now + Duration::from_millis(RESUME_PAUSE_MS_MAX)), 0);
    }
}
