//! The whole history: over restarts, over cuts, with both nodes.

use super::ring::HOUR_MS;
use super::*;
use crate::statistics::record::Figure;

/// 2026-11-20T12:00:00Z.
const NOON: u64 = 1_795_176_000_000;

/// So many minutes, each with as many messages as its number in the day.
fn minutes(from: u64, to: u64) -> Vec<Record> {
    let numbers = (from..to).step_by(MINUTE_MS as usize);
    numbers.map(|at| Record::new(at, 1).with(Figure::Messages, Some(at / MINUTE_MS % 1_440))).collect()
}

/// A node with a history of its own.
fn node(dir: &Path, member: Member, own: &[Record]) -> FigureKeeper {
    let keeper = FigureKeeper::new(dir, member);
    keeper.load();
    keeper.take(member, (Step::Minute, own));
    keeper
}

/// One asks the other, as every minute.
fn fetch(from: &FigureKeeper, to: &FigureKeeper, now_ms: u64) -> usize {
    let other = from.0.member;
    let spans = to.missing(other, now_ms);
    for span in &spans {
        let json = serde_json::to_vec(&from.figures(span, now_ms)).unwrap();
        assert!(json.len() < crate::limits::PEER_ANSWER_BYTES_MAX, "{} bytes", json.len());
        to.take_over(other, (&serde_json::from_slice(&json).unwrap(), span));
    }
    spans.len()
}

fn points(keeper: &FigureKeeper, member: Member, span: Span) -> Vec<FigurePoint> {
    let figures = keeper.figures(&span, span.end);
    figures.series.into_iter().find(|series| series.member == u64::from(member)).map_or_else(Vec::new, |it| it.points)
}

#[test]
fn the_survivor_shows_both_histories_after_a_restart() {
    let (one, two) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let lost = node(one.path(), 1, &minutes(NOON - 5 * HOUR_MS, NOON));
    let left = node(two.path(), 2, &minutes(NOON - HOUR_MS, NOON));
    fetch(&lost, &left, NOON);
    let day = NOON - DAY_MS..NOON;
    let before = points(&lost, 1, day.clone());
    assert_eq!(before.len(), 300);
    drop((lost, left));
    let again = node(two.path(), 2, &[]);
    assert_eq!(points(&again, 1, day.clone()), before);
    assert_eq!(points(&again, 2, day).len(), 60);
    let hours = points(&again, 1, NOON - 3 * DAY_MS..NOON);
    assert_eq!((hours.len(), hours[0].messages), (5, Some((7 * 60..8 * 60_u64).sum())), "{hours:?}");
}

#[test]
fn a_cut_is_caught_up_by_the_minute_and_by_the_hour() {
    let (one, two) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (active, standby) = (node(one.path(), 1, &minutes(NOON - HOUR_MS, NOON)), node(two.path(), 2, &[]));
    fetch(&active, &standby, NOON);
    let mut now = NOON;
    for cut in [2 * HOUR_MS, 4 * DAY_MS + 90 * MINUTE_MS] {
        for at in (now..now + cut).step_by(HOUR_MS as usize) {
            active.take(1, (Step::Minute, &minutes(at, (at + HOUR_MS).min(now + cut))));
        }
        now += cut;
        assert!(fetch(&active, &standby, now) <= 2);
        for span in [now - DAY_MS..now, NOON - HOUR_MS..now] {
            assert_eq!(points(&standby, 1, span.clone()), points(&active, 1, span.clone()), "{span:?} after {cut} ms");
        }
        assert_eq!(fetch(&active, &standby, now), 0, "nothing is asked for twice");
    }
}

#[test]
fn a_new_standby_fetches_a_whole_year() {
    let (one, two) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let hour = |number: u64| {
        let full = [Figure::Online, Figure::SyncMicros, Figure::LagRecords, Figure::DiskUsed, Figure::DiskTotal];
        let record = Record::new(NOON - number * HOUR_MS, 60).with(Figure::Messages, Some(number));
        full.into_iter().fold(record, |record, figure| record.with(figure, Some(1_234_567_890_123)))
    };
    let year: Vec<Record> = (1..=360 * 24).map(hour).collect();
    let active = node(one.path(), 1, &[]);
    active.take(1, (Step::Hour, &year));
    let standby = node(two.path(), 2, &[]);
    fetch(&active, &standby, NOON);
    let all = NOON - 366 * DAY_MS..NOON;
    assert_eq!(points(&standby, 1, all.clone()).len(), year.len());
    assert_eq!(points(&standby, 1, all.clone()), points(&active, 1, all));
}

#[test]
fn a_clock_that_jumps_spoils_no_other_minute() {
    let dir = tempfile::tempdir().unwrap();
    let keeper = node(dir.path(), 1, &minutes(NOON - HOUR_MS, NOON));
    // A battery is empty: 1970 for a while. Then somebody types the wrong year.
    keeper.take(1, (Step::Minute, &minutes(MINUTE_MS, 4 * MINUTE_MS)));
    keeper.take(1, (Step::Minute, &minutes(NOON + 400 * DAY_MS, NOON + 400 * DAY_MS + 3 * MINUTE_MS)));
    keeper.take(1, (Step::Minute, &minutes(NOON, NOON + 5 * MINUTE_MS)));
    let now = NOON + 5 * MINUTE_MS;
    for keeper in [&keeper, &node(dir.path(), 1, &[])] {
        let shown = points(keeper, 1, NOON - HOUR_MS..now);
        assert_eq!((shown.len(), shown.last().unwrap().at_ms), (65, NOON + 4 * MINUTE_MS));
        assert_eq!(keeper.latest(1, now).unwrap().at_ms, NOON + 4 * MINUTE_MS);
        let all = keeper.figures(&(0..u64::MAX), now);
        assert!(all.series[0].points.iter().all(|point| point.at_ms < now), "nobody is shown what is to come");
        // While the clock is wrong, what is known is of a time to come.
        assert_eq!(keeper.latest(1, 3), None);
    }
}

#[test]
fn members_that_are_gone_make_room() {
    let dir = tempfile::tempdir().unwrap();
    let keeper = node(dir.path(), 1, &minutes(NOON - DAY_MS, NOON - DAY_MS + MINUTE_MS));
    for member in 2..8 {
        let at = NOON + u64::from(member) * MINUTE_MS;
        keeper.take(member, (Step::Minute, &minutes(at, at + MINUTE_MS)));
    }
    let members = |keeper: &FigureKeeper| keeper.0.known.lock().keys().copied().collect::<Vec<_>>();
    assert_eq!(members(&keeper), [1, 5, 6, 7], "this node stays, and the latest others");
    assert_eq!(members(&node(dir.path(), 1, &[])), [1, 5, 6, 7]);
}

#[test]
fn only_messages_of_this_moment_count() {
    let dir = tempfile::tempdir().unwrap();
    let keeper = FigureKeeper::new(dir.path(), 1);
    let row = holdfast_core::rows::Message::default();
    let message = |at_ms: u64| {
        let message = holdfast_core::event::Message::of(holdfast_core::ids::ChannelId(1), 1, &row);
        Published { pos: 1, at_ms, event: Event::MessageCreated { message } }
    };
    let now = now_ms();
    keeper.follow(&[message(now), message(now), message(now - 10 * MINUTE_MS)]);
    assert_eq!(keeper.0.written.load(Ordering::Relaxed), 2, "a standby that catches up writes no day in a minute");
}
