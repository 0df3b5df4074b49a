//! Records by their time, as many as are kept: each has one place, which the next one of that place takes. So whatever a clock does, a
//! ring never grows, and a record is found by its own time or not at all.

use super::record::Record;
use crate::limits::{FIGURE_HOURS_KEPT, FIGURE_MINUTES_KEPT};

/// A minute, in milliseconds.
pub(super) const MINUTE_MS: u64 = 60_000;
/// An hour.
pub(super) const HOUR_MS: u64 = 60 * MINUTE_MS;
/// A day.
pub(super) const DAY_MS: u64 = 24 * HOUR_MS;

/// The time from one record to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    /// Kept for a day.
    Minute,
    /// Kept for a year.
    Hour,
}

impl Step {
    /// In milliseconds.
    pub(super) const fn ms(self) -> u64 {
        match self {
            Self::Minute => MINUTE_MS,
            Self::Hour => HOUR_MS,
        }
    }

    /// How many are kept.
    pub(super) const fn kept(self) -> usize {
        match self {
            Self::Minute => FIGURE_MINUTES_KEPT,
            Self::Hour => FIGURE_HOURS_KEPT,
        }
    }

    /// When the one began in which this moment is.
    pub(super) const fn begin(self, at_ms: u64) -> u64 {
        at_ms - at_ms % self.ms()
    }

    /// The place of the record of this moment.
    pub(super) const fn place(self, at_ms: u64) -> usize {
        ((at_ms / self.ms()) % self.kept() as u64) as usize
    }
}

/// See the module.
pub(super) struct Ring {
    step: Step,
    places: Vec<Record>,
}

impl Ring {
    /// The ring with these records. Those that stand where they do not belong are left out.
    pub(super) fn new(step: Step, records: &[Record]) -> Self {
        let mut ring = Self { step, places: vec![Record::NONE; step.kept()] };
        for record in records {
            ring.put(*record);
        }
        ring
    }

    /// Takes a record in, in the place of the one there. `None`: it is the record of no moment.
    pub(super) fn put(&mut self, record: Record) -> Option<Record> {
        let own = record.is_some() && record.at_ms.is_multiple_of(self.step.ms());
        let place = self.places.get_mut(self.step.place(record.at_ms)).filter(|_| own)?;
        *place = record;
        Some(record)
    }

    /// The record of the minute or hour that began then.
    pub(super) fn get(&self, at_ms: u64) -> Option<Record> {
        self.places.get(self.step.place(at_ms)).copied().filter(|record| record.is_some() && record.at_ms == at_ms)
    }

    /// The records that began from `from_ms` on and before `to_ms`, the oldest first.
    pub(super) fn between(&self, from_ms: u64, to_ms: u64) -> Vec<Record> {
        let within = |record: &&Record| record.is_some() && (from_ms..to_ms).contains(&record.at_ms);
        let mut found: Vec<Record> = self.places.iter().filter(within).copied().collect();
        found.sort_unstable_by_key(|record| record.at_ms);
        found
    }

    /// The newest record that is not of a time to come: a clock that was ahead has left some of those.
    pub(super) fn newest(&self, now_ms: u64) -> Option<Record> {
        let past = self.places.iter().filter(|record| record.is_some() && record.at_ms <= now_ms);
        past.max_by_key(|record| record.at_ms).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minute(number: u64) -> Record {
        Record::new(number * MINUTE_MS, 1)
    }

    #[test]
    fn a_ring_holds_a_day_and_never_more() {
        let mut ring = Ring::new(Step::Minute, &[]);
        let kept = FIGURE_MINUTES_KEPT as u64;
        (1..=3 * kept).for_each(|number| assert_eq!(ring.put(minute(number)), Some(minute(number))));
        let all = ring.between(0, u64::MAX);
        assert_eq!((all.len(), all[0]), (FIGURE_MINUTES_KEPT, minute(2 * kept + 1)));
        assert!(all.is_sorted_by_key(|record| record.at_ms));
        assert_eq!((ring.get(5 * MINUTE_MS), ring.get(3 * kept * MINUTE_MS)), (None, Some(minute(3 * kept))));
        assert_eq!(ring.between(3 * kept * MINUTE_MS, u64::MAX), [minute(3 * kept)]);
    }

    #[test]
    fn a_record_of_another_time_takes_one_place_and_is_never_the_newest() {
        let now = 20_000_000;
        let mut ring = Ring::new(Step::Minute, &(now - 100..=now).map(minute).collect::<Vec<_>>());
        // The clock was a year ahead for a minute, then in 1970.
        ring.put(minute(now + 525_600 + 700));
        ring.put(minute(7));
        assert_eq!(ring.newest(now * MINUTE_MS), Some(minute(now)));
        assert!(ring.between((now - 100) * MINUTE_MS, now * MINUTE_MS).len() >= 98);
        assert_eq!(ring.put(Record::new(0, 1)), None, "before 1970 a machine has no clock");
        assert_eq!(ring.put(Record::new(MINUTE_MS + 1, 1)), None, "nothing begins there");
    }
}
