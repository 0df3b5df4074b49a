//! When the data disk is full at the pace of the last weeks. Pure.
//!
//! What happens once must not count as if it went on: a backup that is copied to the disk, a file that somebody deletes. So the pace is the
//! usual growth of a whole week, or of a whole day while less is known, and not the way from the first figure to the last.

use super::record::{Figure, Record};
use super::ring::HOUR_MS;
use crate::limits::{FORECAST_DAYS_MAX, FORECAST_HOURS_MIN};

/// The hours of a week and of a day: people write by day, and less on Sundays.
const WINDOWS: [u64; 2] = [7 * 24, 24];
/// So many windows must have passed: then what happened once is in a third of them at most, and not in the middle one.
const WINDOWS_MIN: u64 = 4;

/// When there is no room left, in Unix milliseconds; `None` when that is not foretold. `hours` are the latest, the oldest first; `room_bytes`
/// is what may still be written.
pub(super) fn full_ms(hours: &[Record], room_bytes: u64, now_ms: u64) -> Option<u64> {
    let pace = pace(hours).filter(|pace| *pace > 0.0)?;
    let hours_left = room_bytes as f64 / pace;
    (hours_left <= (FORECAST_DAYS_MAX * 24) as f64).then(|| now_ms + (hours_left * HOUR_MS as f64) as u64)
}

/// The bytes by which the disk fills in an hour.
fn pace(hours: &[Record]) -> Option<f64> {
    let used = |hour: &Record| Some((hour.at_ms / HOUR_MS, hour.get(Figure::DiskUsed)? as f64));
    let used: Vec<(u64, f64)> = hours.iter().filter_map(used).collect();
    let known = used.last()?.0 - used.first()?.0;
    if known < FORECAST_HOURS_MIN {
        return None;
    }
    let mut windows = WINDOWS.into_iter().filter(|window| known >= window * WINDOWS_MIN);
    windows.find_map(|window| usual(&used, window)).or_else(|| steady(&used))
}

/// The growth in the middle one of all windows of so many hours, for an hour.
fn usual(used: &[(u64, f64)], window: u64) -> Option<f64> {
    let grown = |(hour, now): &(u64, f64)| {
        let before = used.binary_search_by_key(&hour.checked_sub(window)?, |(hour, _)| *hour).ok()?;
        Some(now - used.get(before)?.1)
    };
    let mut growths: Vec<f64> = used.iter().filter_map(grown).collect();
    // A machine that is off half the time says too little of whole weeks.
    if (growths.len() as u64) < window {
        return None;
    }
    growths.sort_unstable_by(f64::total_cmp);
    growths.get(growths.len() / 2).map(|growth| growth / window as f64)
}

/// In the first days: the mean of all hours but for the one that took most and the one that gave most back.
fn steady(used: &[(u64, f64)]) -> Option<f64> {
    let next = |pair: &[(u64, f64)]| match pair {
        [(hour, before), (next, now)] if hour + 1 == *next => Some(now - before),
        _ => None,
    };
    let mut growths: Vec<f64> = used.windows(2).filter_map(next).collect();
    growths.sort_unstable_by(f64::total_cmp);
    let [_, steady @ .., _] = &growths[..] else { return None };
    (!steady.is_empty()).then(|| steady.iter().sum::<f64>() / steady.len() as f64)
}

#[cfg(test)]
mod tests {
    use super::*;

    const GB: f64 = 1e9;
    const DAY: u64 = 24 * HOUR_MS;
    /// A Monday, 0:00.
    const START: u64 = 20_780 * DAY;

    /// So many hours in which people write 1 GB on each working day, from 8 to 18, and what else is on the disk.
    fn hours(count: u64, beside: impl Fn(u64) -> f64) -> Vec<Record> {
        let mut written = 100.0 * GB;
        let hour = |number: u64| {
            let (day, time) = (number / 24 % 7, number % 24);
            written += if day < 5 && (8..18).contains(&time) { GB / 10.0 } else { 0.0 };
            let used = written + beside(number);
            Record::new(START + number * HOUR_MS, 60).with(Figure::DiskUsed, Some(used as u64))
        };
        (0..count).map(hour).collect()
    }

    /// In how many days 50 GB are full.
    fn days(hours: &[Record]) -> Option<f64> {
        let now = hours.last().unwrap().at_ms;
        full_ms(hours, (50.0 * GB) as u64, now).map(|at| (at - now) as f64 / DAY as f64)
    }

    #[test]
    fn the_pace_of_weeks_is_found() {
        let found = days(&hours(35 * 24, |_| 0.0)).unwrap();
        assert!((69.0..71.0).contains(&found), "5 GB a week: {found}");
        let found = days(&hours(10 * 24, |_| 0.0)).unwrap();
        assert!((45.0..75.0).contains(&found), "{found}");
    }

    #[test]
    fn what_happens_once_changes_nothing() {
        for count in [2 * 24, 5 * 24, 10 * 24, 35 * 24] {
            let (usual, middle) = (days(&hours(count, |_| 0.0)).unwrap(), count / 2);
            // A backup that stays, a file that goes, a copy that is there for three hours.
            for there in [middle..count, 0..middle, middle..middle + 3] {
                let beside = |at: u64| if there.contains(&at) { 40.0 * GB } else { 0.0 };
                let found = days(&hours(count, beside)).unwrap();
                assert!(
                    (usual * 0.9..usual * 1.1).contains(&found),
                    "{there:?} of {count} hours: {found}, not {usual}"
                );
            }
        }
    }

    #[test]
    fn what_happens_every_night_counts() {
        let nightly = |at: u64| (at / 24) as f64 * 2.0 * GB;
        let found = days(&hours(35 * 24, nightly)).unwrap();
        assert!((17.0..20.0).contains(&found), "19 GB a week: {found}");
    }

    #[test]
    fn nothing_is_foretold_from_a_few_hours_nor_for_years() {
        assert_eq!(days(&hours(20, |_| 0.0)), None);
        assert_eq!(days(&[Record::new(START, 60)]), None);
        let still: Vec<Record> =
            (0..800).map(|at| Record::new(START + at * HOUR_MS, 60).with(Figure::DiskUsed, Some(5))).collect();
        assert_eq!(days(&still), None);
        let slow: Vec<Record> = (0..800)
            .map(|at| Record::new(START + at * HOUR_MS, 60).with(Figure::DiskUsed, Some(at * 1_000_000)))
            .collect();
        assert_eq!(days(&slow), None, "50,000 hours");
        let emptied = hours(35 * 24, |at| 1e12 - at as f64 * GB);
        assert_eq!(days(&emptied), None, "it gets emptier");
    }
}
