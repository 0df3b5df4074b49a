//! How fast work on backups may go beside people who write messages: as fast as it can, as long as the log's syncs take hardly longer
//! than usual. Must never hold work back where they are as long as ever, and never stop it altogether.

use std::time::{Duration, Instant};

use holdfast_store::oplog::{LogReader, SyncWatch};
use parking_lot::Mutex;

use crate::limits::{
    BACKUP_LONG_SYNCS_PER_MILLE, BACKUP_PACE_BEGIN, BACKUP_PACE_FREE, BACKUP_PACE_LOOK_MS, BACKUP_PACE_MIN,
    BACKUP_PACE_PATIENCE_MS_MIN, BACKUP_PACE_SETTLE_MS,
};

const LOOK: Duration = Duration::from_millis(BACKUP_PACE_LOOK_MS);

/// Holds back whoever copies on the machine of a log. Shared by all threads of one job.
#[derive(Debug)]
pub struct Pace {
    syncs: SyncWatch,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    rule: Rule,
    /// When what has passed should have, at the speed allowed.
    due: Instant,
    /// Since then `bytes` have passed, and the log's long syncs have grown from `long`.
    looked: Instant,
    bytes: u64,
    long: Duration,
}

impl Pace {
    /// For work beside `log`, from now on.
    #[must_use]
    pub fn beside(log: &LogReader) -> Self {
        Self::no_faster(log, BACKUP_PACE_FREE)
    }

    /// The same for work that has all the time of the world: never more than `most` bytes a second.
    #[must_use]
    pub fn no_faster(log: &LogReader, most: u64) -> Self {
        let (syncs, now) = (log.watch_syncs(), Instant::now());
        let rule = Rule::new(syncs.limit()).no_faster(most as f64);
        let state = State { rule, due: now, looked: now, bytes: 0, long: syncs.long() };
        Self { syncs, state: Mutex::new(state) }
    }

    /// `bytes` were copied. Returns when more may be.
    pub fn passed(&self, bytes: u64) {
        let now = Instant::now();
        let wait = {
            let mut state = self.state.lock();
            state.bytes += bytes;
            if now.saturating_duration_since(state.looked) >= LOOK {
                self.look(&mut state, now);
            }
            // Who was kept up by something else must not make up for all of it at once.
            let from = state.due.max(now.checked_sub(LOOK).unwrap_or(now));
            state.due = from + Duration::from_secs_f64(bytes as f64 / state.rule.speed);
            state.due.saturating_duration_since(now)
        };
        std::thread::sleep(wait);
    }

    fn look(&self, state: &mut State, now: Instant) {
        let (long, seconds) = (self.syncs.long(), (now - state.looked).as_secs_f64());
        let is_first = state.rule.ceiling == f64::MAX;
        if state.rule.look(seconds, long.saturating_sub(state.long).as_secs_f64(), state.bytes as f64) {
            // What waits for the disk already goes first.
            state.due = now + LOOK;
            if is_first && state.rule.most >= BACKUP_PACE_FREE as f64 {
                let (long_sync_ms, mb_per_s) = (self.syncs.limit().as_millis(), (state.rule.speed / 1e6).round());
                tracing::info!(
                    long_sync_ms,
                    mb_per_s,
                    "a backup gives way to messages: it goes as fast as the disk can bear"
                );
            }
        }
        (state.looked, state.bytes, state.long) = (now, 0, long);
    }
}

/// Decides about the speed. Pure: times are inputs.
///
/// - Long syncs may take [`BACKUP_LONG_SYNCS_PER_MILLE`] of the time; what they take beyond that adds up, and when it is more than the
///   patience it goes on more slowly.
/// - It grows quickly to where it was too fast, slowly past that point, and quickly again when that went well: then something else had
///   been the reason.
#[derive(Debug)]
struct Rule {
    /// Seconds of long syncs beyond what is allowed that are put up with.
    patience: f64,
    /// Bytes a second.
    speed: f64,
    /// The speed that was too much the last time.
    ceiling: f64,
    /// Seconds of long syncs beyond what is allowed.
    excess: f64,
    /// Seconds since it became slower.
    settled: f64,
    /// The speed that it never exceeds.
    most: f64,
}

/// Which part of the speed is left after a step back.
const STEP_BACK: f64 = 0.8;
/// By how much the speed grows within a second.
const GROWTH: f64 = 0.3;
/// The same close to the ceiling: it is reached again after some 10 s, so that trying costs people next to nothing.
const GROWTH_NEAR: f64 = 0.01;
/// What is close to the ceiling.
const NEAR: std::ops::Range<f64> = 0.9..1.05;

impl Rule {
    /// For syncs that are long from `long` on.
    fn new(long: Duration) -> Self {
        let least = Duration::from_millis(BACKUP_PACE_PATIENCE_MS_MIN);
        // One sync that is just long says nothing yet.
        let patience = long.mul_f64(1.5).max(least).as_secs_f64();
        let (speed, most) = (BACKUP_PACE_BEGIN as f64, BACKUP_PACE_FREE as f64);
        Self { patience, speed, ceiling: f64::MAX, excess: 0.0, settled: f64::MAX, most }
    }

    fn no_faster(self, most: f64) -> Self {
        Self { speed: self.speed.min(most), most, ..self }
    }

    /// In the last `seconds`, long syncs took `long` seconds, and `bytes` passed. Returns whether that was too fast.
    fn look(&mut self, seconds: f64, long: f64, bytes: f64) -> bool {
        self.settled += seconds;
        if self.settled * 1_000.0 < BACKUP_PACE_SETTLE_MS as f64 {
            return false;
        }
        let (allowed, passed) = (seconds * f64::from(BACKUP_LONG_SYNCS_PER_MILLE) / 1_000.0, bytes / seconds);
        self.excess = (self.excess + long - allowed).max(0.0);
        if self.excess > self.patience {
            self.ceiling = passed.clamp(self.speed / 2.0, self.speed);
            self.speed = (self.ceiling * STEP_BACK).max(self.least());
            (self.excess, self.settled) = (0.0, 0.0);
            return true;
        }
        if passed > self.speed / 2.0 {
            // Only who uses the speed finds out whether it is too much.
            let growth = if NEAR.contains(&(self.speed / self.ceiling)) { GROWTH_NEAR } else { GROWTH };
            self.speed = (self.speed * (1.0 + growth * seconds.min(1.0))).min(self.most);
        }
        false
    }

    /// It never stops altogether.
    fn least(&self) -> f64 {
        (BACKUP_PACE_MIN as f64).min(self.most / 4.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A disk that takes `can` bytes a second; beyond that all that is not taken yet waits, and the log's syncs with it. Gives the bytes
    /// and the seconds of long syncs of `seconds` of copying.
    fn copy(rule: &mut Rule, (can, own_long): (f64, f64), seconds: u32) -> (f64, f64) {
        let (mut waiting, mut copied, mut all_long) = (0.0_f64, 0.0, 0.0);
        for look in 0..seconds * 10 {
            let offered = rule.speed.min(260e6) / 10.0;
            waiting = (waiting + offered - can / 10.0).max(0.0);
            // A long sync of the disk's own, once a second.
            let own = if look % 10 == 0 { own_long } else { 0.0 };
            let long = if waiting > 1e6 { 0.1 } else { own };
            let passed = if waiting > 8e6 { can / 10.0 } else { offered };
            waiting = waiting.min(8e6);
            rule.look(0.1, long, passed);
            (copied, all_long) = (copied + passed, all_long + long);
        }
        (copied / f64::from(seconds), all_long / f64::from(seconds))
    }

    #[test]
    fn a_copy_stays_below_what_the_disk_can_bear() {
        for can in [60e6, 100e6, 150e6, 200e6] {
            let mut rule = Rule::new(Duration::from_millis(4));
            copy(&mut rule, (can, 0.0), 60);
            let (speed, long) = copy(&mut rule, (can, 0.0), 300);
            assert!(speed > can * 0.6 && speed < can, "{speed} of {can}");
            assert!(long < 0.01, "{long} at {can}");
        }
    }

    #[test]
    fn a_quick_disk_is_used_and_a_bad_one_does_not_stop_it() {
        let mut rule = Rule::new(Duration::from_millis(4));
        let (speed, _) = copy(&mut rule, (1e9, 0.004), 60);
        assert!(speed > 240e6, "{speed}");
        assert!(copy(&mut rule, (1e9, 0.1), 600).0 >= BACKUP_PACE_MIN as f64);
        assert!(rule.speed < BACKUP_PACE_MIN as f64 * 1.5, "{}", rule.speed);
        copy(&mut rule, (1e9, 0.0), 300);
        assert!(rule.speed > 250e6, "it recovers");
    }

    #[test]
    fn work_without_haste_stays_slow_and_gives_way_all_the_same() {
        let mut rule = Rule::new(Duration::from_millis(4)).no_faster(8e6);
        assert!(copy(&mut rule, (1e9, 0.0), 600).0 < 8.1e6);
        let (speed, _) = copy(&mut rule, (1e9, 0.1), 600);
        assert!((1e6..6e6).contains(&speed), "{speed}");
    }

    #[test]
    fn who_copies_waits_for_its_turn() {
        let dir = tempfile::tempdir().unwrap();
        let options = holdfast_store::oplog::LogOptions::new(dir.path().join("log"), [1; 16]);
        let (writer, _) = holdfast_store::oplog::LogWriter::open(options).unwrap();
        let (pace, begun) = (Pace::beside(&writer.reader()), Instant::now());
        for _ in 0..40 {
            pace.passed(BACKUP_PACE_BEGIN / 100);
        }
        // 0.4 s at the speed at which it begins; it may have grown, and a tenth of a second is made up for.
        assert!(begun.elapsed() > Duration::from_millis(200), "{:?}", begun.elapsed());
    }
}
