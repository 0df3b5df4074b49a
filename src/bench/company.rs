//! The figures of `company`, and the targets that they are held against. Pure.

use std::fmt;

use serde::Serialize;

use super::comparison::{Bound, Outcome, median, median_of, ratio};

/// From this size on, a tenth of the people fill a page's first list of people.
const TELLING_PEOPLE_MIN: u64 = 2_000;

/// A part of a company's day.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Period {
    /// Everybody opens the page.
    Start,
    /// People write, read and react.
    Work,
    /// Most read an announcement, and some confirm it.
    Announcement,
    /// Everybody answers a poll.
    Poll,
    /// Nothing happens.
    Silence,
    /// A node is killed, and its pages return.
    Failover,
}

impl Period {
    /// Its name, and those of its two ratios.
    const fn names(self) -> [&'static str; 3] {
        match self {
            Self::Start => ["start", "start: CPU per person", "start: bytes per person"],
            Self::Work => ["work", "work: CPU per person", "work: bytes per person"],
            Self::Announcement => ["announcement", "announcement: CPU per person", "announcement: bytes per person"],
            Self::Poll => ["poll", "poll: CPU per person", "poll: bytes per person"],
            Self::Silence => ["silence", "silence: CPU per person", "silence: bytes per person"],
            Self::Failover => ["failover", "failover: CPU per person", "failover: bytes per person"],
        }
    }
}

/// What one period cost.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Cost {
    /// Which one.
    pub period: Period,
    /// How long it took.
    pub seconds: f64,
    /// Processor time of all data nodes per person, in milliseconds.
    pub cpu_ms: f64,
    /// Bytes of responses and events per person, without headers and pings.
    pub bytes: f64,
    /// WebSocket messages per person, without pings.
    pub frames: f64,
    /// The resident memory of the largest node at its end, in MB.
    pub rss_mb: f64,
}

/// The day of a company of one size.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Day {
    /// People, all online.
    pub people: u64,
    /// Its periods, in order.
    pub costs: Vec<Cost>,
    /// The latency that 99 % of the sends stay below.
    pub send_p99_ms: Option<f64>,
    /// From the kill until the last page is connected and current.
    pub back_seconds: f64,
    /// Pages that could not resume then, and fetched everything again.
    pub refetches: u64,
    /// The memory of each further online person, without the store's caches. Measured on a single server, from 500 people.
    pub online_bytes: Option<f64>,
}

impl Day {
    /// The median of each figure, and the sum of the refetches.
    pub(crate) fn median(days: &[Self]) -> Self {
        let Some(first) = days.first() else { return Self::default() };
        let cost = |&Cost { period, .. }: &Cost| {
            let of = |figure: fn(&Cost) -> f64| median(days.iter().filter_map(|day| day.cost(period)).map(figure));
            Cost {
                period,
                seconds: of(|cost| cost.seconds),
                cpu_ms: of(|cost| cost.cpu_ms),
                bytes: of(|cost| cost.bytes),
                frames: of(|cost| cost.frames),
                rss_mb: of(|cost| cost.rss_mb),
            }
        };
        Self {
            people: first.people,
            costs: first.costs.iter().map(cost).collect(),
            send_p99_ms: median_of(days, |day| day.send_p99_ms),
            back_seconds: median(days.iter().map(|day| day.back_seconds)),
            refetches: days.iter().map(|day| day.refetches).sum(),
            online_bytes: None,
        }
    }

    /// What a period cost.
    #[must_use]
    pub fn cost(&self, period: Period) -> Option<&Cost> {
        self.costs.iter().find(|cost| cost.period == period)
    }
}

/// What `company` finds. A missed target does not fail the run.
#[derive(Clone, Debug, Serialize)]
pub struct Company {
    /// With a tenth of the people.
    pub small: Day,
    /// With all.
    pub large: Day,
    /// With all, on the servers of `--baseline`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub baseline: Option<Day>,
    /// The ratios of the large to the small, and the targets of the large.
    pub outcomes: Vec<Outcome>,
}

impl Company {
    pub(crate) fn new(small: Day, large: Day, baseline: Option<Day>) -> Self {
        let mut rows = Vec::new();
        for (small, large) in small.costs.iter().zip(&large.costs) {
            let [_, cpu, bytes] = large.period.names();
            rows.push((cpu, ratio(Some(large.cpu_ms), Some(small.cpu_ms)), 1.5));
            rows.push((bytes, ratio(Some(large.bytes), Some(small.bytes)), 1.5));
        }
        rows.extend([
            ("all back after the failover, s", Some(large.back_seconds), 10.0),
            ("send p99, ms", large.send_p99_ms, 100.0),
            ("memory at work, GB", large.cost(Period::Work).map(|cost| cost.rss_mb / 1e3), 2.0),
            ("memory per further online person, KB", large.online_bytes.map(|bytes| bytes / 1e3), 25.0),
        ]);
        if let Some(old) = &baseline {
            let against = |figure: fn(&Day) -> Option<f64>| ratio(figure(&large), figure(old));
            rows.extend([
                ("failover: time until all are back / baseline", against(|day| Some(day.back_seconds)), 0.65),
                ("failover: CPU per person / baseline", against(|day| Some(day.cost(Period::Failover)?.cpu_ms)), 0.6),
            ]);
        }
        let outcome = |(name, value, bound)| Outcome::new(name, value, Some(Bound::AtMost(bound)));
        Self { small, large, baseline, outcomes: rows.into_iter().filter_map(outcome).collect() }
    }
}

impl fmt::Display for Company {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "\nphase           people  seconds    CPU ms      bytes   frames  server MB")?;
        for Day { people, costs, .. } in [&self.small, &self.large] {
            for Cost { period, seconds, cpu_ms, bytes, frames, rss_mb } in costs {
                let [name, ..] = period.names();
                writeln!(
                    f,
                    "{name:<14}{people:>8}{seconds:>9.1}{cpu_ms:>10.2}{bytes:>11.0}{frames:>9.1}{rss_mb:>11.0}"
                )?;
            }
        }
        if let Some(old) = &self.baseline
            && let Some(Cost { cpu_ms, .. }) = old.cost(Period::Failover)
        {
            writeln!(f, "baseline: all back after {:.1} s, for {cpu_ms:.2} ms of CPU", old.back_seconds)?;
        }
        writeln!(f, "CPU, bytes and frames are per person. The memory is that of the largest node.")?;
        if self.large.people < TELLING_PEOPLE_MIN {
            writeln!(
                f,
                "Below {TELLING_PEOPLE_MIN} people the ratios and the p99 say little: lists are not full, and few messages are sent."
            )?;
        }
        writeln!(f, "\n{} people against {}: ratios, unless a unit is named", self.large.people, self.small.people)?;
        self.outcomes.iter().try_for_each(|outcome| writeln!(f, "{outcome}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cost_that_grows_with_the_company_misses_its_target() {
        let day = |cpu_ms, bytes| {
            let cost = Cost { period: Period::Start, seconds: 1.0, cpu_ms, bytes, frames: 0.0, rss_mb: 50.0 };
            Day { costs: vec![cost], back_seconds: 4.0, ..Day::default() }
        };
        let large = Day::median(&[day(9.0, 6_000.0), day(3.0, 7_000.0), day(1.0, 900.0)]);
        let baseline = Day { back_seconds: 8.0, ..Day::default() };
        let outcomes = Company::new(day(2.0, 1_000.0), large, Some(baseline)).outcomes;
        let expected = [
            ("start: CPU per person", 1.5, Some(true)),
            ("start: bytes per person", 6.0, Some(false)),
            ("all back after the failover, s", 4.0, Some(true)),
            ("failover: time until all are back / baseline", 0.5, Some(true)),
        ];
        assert_eq!(outcomes.iter().map(|one| (one.name, one.value, one.met)).collect::<Vec<_>>(), expected);
    }
}
