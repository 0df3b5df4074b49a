//! What is known of one member: its minutes of a day, its hours of a year. Pure: what has to be written is given back.
//!
//! - What was measured last for a minute counts: a clock that is set back measures some minutes again.
//! - An hour follows from its minutes, unless more of them were known when it was written last.

use super::record::Record;
use super::ring::{DAY_MS, HOUR_MS, MINUTE_MS, Ring, Step};
use crate::limits::{FIGURE_DAYS_ASKED, FIGURE_HOURS_KEPT};

/// A record that changed, for the disk.
pub(super) type Changed = (Step, Record);

/// From a moment on, up to another; in Unix milliseconds.
pub(super) type Span = std::ops::Range<u64>;

/// See the module.
pub(super) struct History {
    minutes: Ring,
    hours: Ring,
}

impl History {
    /// The history with these records.
    pub(super) fn new(minutes: &[Record], hours: &[Record]) -> Self {
        Self { minutes: Ring::new(Step::Minute, minutes), hours: Ring::new(Step::Hour, hours) }
    }

    /// Takes minutes in, and with them their hours.
    pub(super) fn add_minutes(&mut self, minutes: &[Record]) -> Vec<Changed> {
        let taken: Vec<Record> = minutes.iter().filter_map(|minute| self.minutes.put(*minute)).collect();
        let mut begun: Vec<u64> = taken.iter().map(|minute| Step::Hour.begin(minute.at_ms)).collect();
        begun.sort_unstable();
        begun.dedup();
        let hours: Vec<Record> = begun
            .into_iter()
            .map(|at_ms| Record::hour(at_ms, &self.minutes.between(at_ms, at_ms.saturating_add(HOUR_MS))))
            .filter(|hour| hour.minutes > 0) // of very many minutes the first are gone already
            .collect();
        let mut changed: Vec<Changed> = taken.into_iter().map(|minute| (Step::Minute, minute)).collect();
        changed.extend(self.add_hours(&hours));
        changed
    }

    /// Takes whole hours in, but for those of which more is known.
    pub(super) fn add_hours(&mut self, hours: &[Record]) -> Vec<Changed> {
        let tells_more =
            |known: &Ring, hour: &Record| known.get(hour.at_ms).is_none_or(|before| before.minutes <= hour.minutes);
        let mut changed = Vec::new();
        for hour in hours {
            if tells_more(&self.hours, hour) {
                changed.extend(self.hours.put(*hour).map(|hour| (Step::Hour, hour)));
            }
        }
        changed
    }

    /// The records of a time, the oldest first.
    pub(super) fn between(&self, step: Step, span: &Span) -> Vec<Record> {
        match step {
            Step::Minute => self.minutes.between(span.start, span.end),
            Step::Hour => self.hours.between(span.start, span.end),
        }
    }

    /// The newest minute.
    pub(super) fn newest(&self, now_ms: u64) -> Option<Record> {
        self.minutes.newest(now_ms)
    }

    /// What is to be asked for to know all that there is to know: the hours before the last day in parts, if any are missing, then the
    /// minutes.
    pub(super) fn missing(&self, now_ms: u64) -> Vec<Span> {
        let known = self.minutes.newest(now_ms).map_or(0, |minute| minute.at_ms + MINUTE_MS);
        let yesterday = now_ms.saturating_sub(DAY_MS);
        let mut spans = Vec::new();
        if known < yesterday {
            let year = now_ms.saturating_sub(FIGURE_HOURS_KEPT as u64 * HOUR_MS);
            // The newest hour is a part of one, if the minutes ended in it.
            let mut from = self.hours.newest(now_ms).map_or(0, |hour| hour.at_ms).max(Step::Hour.begin(year));
            while from < yesterday {
                let to = (from + FIGURE_DAYS_ASKED * DAY_MS).min(Step::Hour.begin(now_ms));
                spans.push(from..to);
                from = to;
            }
        }
        spans.push(known.max(yesterday)..now_ms);
        spans
    }
}

#[cfg(test)]
mod tests {
    use super::super::record::Figure;
    use super::*;

    /// 2026-11-20T12:00:00Z.
    const NOON: u64 = 1_795_176_000_000;

    fn minutes(from: u64, count: u64, messages: u64) -> Vec<Record> {
        let record = |number| Record::new(from + number * MINUTE_MS, 1).with(Figure::Messages, Some(messages));
        (0..count).map(record).collect()
    }

    fn messages(history: &History, at_ms: u64) -> Option<u64> {
        history.hours.get(at_ms)?.get(Figure::Messages)
    }

    #[test]
    fn hours_follow_from_minutes_and_stay_when_those_are_gone() {
        let mut history = History::new(&[], &[]);
        for minute in minutes(NOON, 90, 2) {
            let changed = history.add_minutes(&[minute]);
            assert_eq!(changed.iter().map(|(step, _)| *step).collect::<Vec<_>>(), [Step::Minute, Step::Hour]);
        }
        assert_eq!((messages(&history, NOON), messages(&history, NOON + HOUR_MS)), (Some(120), Some(60)));
        // Two days later the minutes are others, but for one that is measured again.
        history.add_minutes(&minutes(NOON + 2 * DAY_MS, 1_440, 1));
        history.add_minutes(&minutes(NOON, 1, 50));
        assert_eq!(messages(&history, NOON), Some(120), "one minute says less of the hour than sixty did");
    }

    #[test]
    fn a_clock_that_is_set_back_measures_its_minutes_again() {
        let mut history = History::new(&[], &[]);
        history.add_minutes(&minutes(NOON, 60, 2));
        history.add_minutes(&minutes(NOON + 30 * MINUTE_MS, 30, 4));
        assert_eq!(messages(&history, NOON), Some(30 * 2 + 30 * 4), "each minute counts once");
        let all = history.between(Step::Minute, &(0..u64::MAX));
        assert_eq!(all.len(), 60);
    }

    #[test]
    #[expect(clippy::single_range_in_vec_init, reason = "a list of ranges is what is asked for")]
    fn what_is_missing_is_asked_for_once() {
        let mut history = History::new(&[], &[]);
        let asked = history.missing(NOON);
        assert!(asked.len() >= 5 && asked.iter().all(|span| span.end - span.start <= FIGURE_DAYS_ASKED * DAY_MS));
        assert!(asked[..asked.len() - 1].windows(2).all(|pair| pair[0].end == pair[1].start), "{asked:?}");
        assert_eq!(asked.last(), Some(&(NOON - DAY_MS..NOON)));
        history.add_minutes(&minutes(NOON - 10 * MINUTE_MS, 9, 1));
        assert_eq!(history.missing(NOON), [NOON - MINUTE_MS..NOON], "as every minute");
        let later = NOON + 3 * DAY_MS + 5;
        let asked = history.missing(later);
        assert_eq!(asked, [NOON - HOUR_MS..NOON + 3 * DAY_MS, later - DAY_MS..later], "after a cut of three days");
        // The other one's clock was a year ahead for a while.
        history.add_minutes(&minutes(NOON + 366 * DAY_MS, 3, 1));
        assert_eq!(history.missing(NOON), [NOON - MINUTE_MS..NOON]);
        assert_eq!(history.missing(0), [0..0], "before this machine has a clock");
    }
}
