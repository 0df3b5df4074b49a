//! The figures as people and the other data node get them.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::history::Span;
use super::record::{Figure, Record};
use super::ring::{DAY_MS, HOUR_MS, Step};

/// Figures of the data nodes over a time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Figures {
    /// The time from one point to the next, in seconds: 60 or 3,600.
    pub step_seconds: u64,
    /// One for each data node of which anything is known, also for one that was lost.
    pub series: Vec<FigureSeries>,
}

/// The figures of one data node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct FigureSeries {
    /// Its number.
    pub member: u64,
    /// The oldest first. Where nothing is known for a while, one point without figures stands at its beginning.
    pub points: Vec<FigurePoint>,
}

/// What a data node was like in a minute, or on average in an hour. Null: not known.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct FigurePoint {
    /// When it began by the clock of that node, in Unix milliseconds.
    pub at_ms: u64,
    /// Messages that were written in it.
    pub messages: Option<u64>,
    /// People with an open connection to this node.
    pub online: Option<u64>,
    /// How long a sync of the log took on average, in milliseconds.
    pub sync_ms: Option<f64>,
    /// Records that the standby was behind; null also without one.
    pub lag_records: Option<u64>,
    /// Bytes of the data disk that are taken, also by others.
    pub disk_used_bytes: Option<u64>,
    /// Bytes of the data disk.
    pub disk_total_bytes: Option<u64>,
    /// Resident memory of the server.
    pub memory_bytes: Option<u64>,
    /// Bytes of its log and its applied state.
    pub data_bytes: Option<u64>,
}

impl From<&Record> for FigurePoint {
    fn from(record: &Record) -> Self {
        Self {
            at_ms: record.at_ms,
            messages: record.get(Figure::Messages),
            online: record.get(Figure::Online),
            sync_ms: record.get(Figure::SyncMicros).map(|micros| micros as f64 / 1_000.0),
            lag_records: record.get(Figure::LagRecords),
            disk_used_bytes: record.get(Figure::DiskUsed),
            disk_total_bytes: record.get(Figure::DiskTotal),
            memory_bytes: record.get(Figure::Memory),
            data_bytes: record.get(Figure::Data),
        }
    }
}

impl FigurePoint {
    /// The record that it was made of; `None` for one without figures.
    pub(super) fn to_record(&self, minutes: u32) -> Option<Record> {
        let empty = Record::new(self.at_ms, minutes);
        let record = empty
            .with(Figure::Messages, self.messages)
            .with(Figure::Online, self.online)
            .with(Figure::SyncMicros, self.sync_ms.map(|ms| (ms * 1_000.0).round() as u64))
            .with(Figure::LagRecords, self.lag_records)
            .with(Figure::DiskUsed, self.disk_used_bytes)
            .with(Figure::DiskTotal, self.disk_total_bytes)
            .with(Figure::Memory, self.memory_bytes)
            .with(Figure::Data, self.data_bytes);
        (record != empty).then_some(record)
    }
}

/// By which step a time is told: a day by the minute, as long as its minutes are kept; all else by the hour.
pub(super) fn step_for(span: &Span, now_ms: u64) -> Step {
    // Whoever asks for "the last day" has another clock.
    let kept = span.start.saturating_add(DAY_MS + HOUR_MS) >= now_ms;
    if kept && span.end.saturating_sub(span.start) <= DAY_MS { Step::Minute } else { Step::Hour }
}

/// The points of some records, with one that breaks the line where any are missing.
pub(super) fn points(records: &[Record], step: Step) -> Vec<FigurePoint> {
    let mut points: Vec<FigurePoint> = Vec::with_capacity(records.len());
    for record in records {
        let next = points.last().map(|last| last.at_ms + step.ms());
        if let Some(at_ms) = next.filter(|at_ms| *at_ms < record.at_ms) {
            points.push(FigurePoint { at_ms, ..FigurePoint::default() });
        }
        points.push(record.into());
    }
    points
}

#[cfg(test)]
mod tests {
    use super::super::ring::MINUTE_MS;
    use super::*;

    #[test]
    fn a_point_becomes_the_record_that_it_was() {
        let record = Record::new(MINUTE_MS, 1)
            .with(Figure::Messages, Some(3))
            .with(Figure::SyncMicros, Some(1_234))
            .with(Figure::DiskTotal, Some(1 << 40));
        let json = serde_json::to_string(&FigurePoint::from(&record)).unwrap();
        assert!(json.contains("\"sync_ms\":1.234") && json.contains("\"online\":null"), "{json}");
        let heard: FigurePoint = serde_json::from_str(&json).unwrap();
        assert_eq!(heard.to_record(1), Some(record));
        assert_eq!(FigurePoint { at_ms: 5, ..FigurePoint::default() }.to_record(1), None);
    }

    #[test]
    fn a_gap_breaks_the_line_once() {
        let records = [1, 2, 9, 10].map(|number| Record::new(number * MINUTE_MS, 1).with(Figure::Online, Some(1)));
        let points = points(&records, Step::Minute);
        let times: Vec<u64> = points.iter().map(|point| point.at_ms / MINUTE_MS).collect();
        assert_eq!((times, points[2].online), (vec![1, 2, 3, 9, 10], None));
    }

    #[test]
    fn a_day_is_told_by_the_minute_while_its_minutes_are_kept() {
        let now = 100 * DAY_MS;
        assert_eq!(step_for(&(now - DAY_MS..now), now), Step::Minute);
        assert_eq!(step_for(&(now - DAY_MS - 5 * MINUTE_MS..now - 5 * MINUTE_MS), now), Step::Minute);
        assert_eq!(step_for(&(now - DAY_MS - 1..now), now), Step::Hour);
        assert_eq!(step_for(&(now - 9 * DAY_MS..now - 8 * DAY_MS), now), Step::Hour);
    }
}
