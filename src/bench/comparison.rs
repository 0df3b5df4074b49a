//! The figures of a comparison, and the targets that they are held against. Pure.
//!
//! Must never call a target met or missed unless both sides of its ratio were measured.

use std::fmt;

use serde::Serialize;

use super::gaps::quantile;
use super::stats::Stats;
use super::{BenchOptions, BenchReport};
use crate::limits::BENCH_REFERENCE_NODES;

/// One row of a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Case {
    /// Sends to a single server.
    Single,
    /// Sends to the leader of a cluster.
    Leader,
    /// Sends through a follower.
    Follower,
    /// Sends to the leader while one follower is stopped.
    FollowerStopped,
    /// The leader of a cluster is killed.
    Kill,
    /// The leader of a cluster transfers the leadership.
    Transfer,
    /// etcd.
    Etcd,
    /// NATS JetStream.
    #[serde(rename = "jetstream")]
    JetStream,
    /// Sends to a single server of the older program.
    BaselineSingle,
    /// Sends to a pair.
    Pair,
    /// Sends to a pair of the older program.
    BaselinePair,
    /// Sends to a single server without a search index.
    NoIndex,
    /// One NATS server: a file stream with publish acknowledgements, and plain subscribers.
    NatsCore,
    /// mosquitto, with QoS 1.
    Mosquitto,
    /// A site whose two peers are down.
    SitesCut,
    /// A site with two linked peers, which get only the CPU time that it leaves.
    SitesLinked,
    /// The same, with peers that compete for the CPU.
    SitesCompeting,
    /// The same, with a legal hold on the conversations.
    SitesHeld,
    /// A single server that records the change feed.
    Feed,
    /// It also pushes the feed to Redis.
    FeedToRedis,
    /// Or to NATS.
    FeedToNats,
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Single => "single server",
            Self::Leader => "at the leader",
            Self::Follower => "through a follower",
            Self::FollowerStopped => "one follower stopped",
            Self::Kill => "Holdfast",
            Self::Transfer => "leadership transfer",
            Self::Etcd => "etcd",
            Self::JetStream => "JetStream",
            Self::BaselineSingle => "baseline single server",
            Self::Pair => "pair",
            Self::BaselinePair => "baseline pair",
            Self::NoIndex => "without the index",
            Self::NatsCore => "NATS core",
            Self::Mosquitto => "mosquitto",
            Self::Feed => "feed recorded",
            Self::FeedToRedis => "feed pushed to Redis",
            Self::FeedToNats => "feed pushed to NATS",
            Self::SitesCut => "two peers cut off",
            Self::SitesLinked => "two peers linked",
            Self::SitesCompeting => "peers on equal terms",
            Self::SitesHeld => "equal terms, with a hold",
        })
    }
}

/// The speed and cost of writes.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Sample {
    /// Acknowledged writes per second.
    pub rate_per_s: f64,
    /// The median latency.
    pub p50_ms: f64,
    /// The latency that 99 % stay below.
    pub p99_ms: f64,
    /// Processor time of all nodes per write, in microseconds.
    pub server_cpu_us: f64,
    /// Processor time of the load generator per write, in microseconds.
    pub client_cpu_us: f64,
    /// The peak resident memory of each running node, the leader first, in MB.
    pub rss_mb: Vec<f64>,
}

/// What became of the writes of one case.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Writes {
    /// Acknowledged, including the warm-up.
    pub acknowledged: u64,
    /// Answered with an error, even if a resend then succeeded; for etcd and JetStream also those never answered.
    pub failed: u64,
    /// Acknowledged but missing.
    pub lost: u64,
    /// Stored or delivered more than once. Writes to etcd and JetStream are never resent.
    pub duplicated: u64,
}

impl Writes {
    /// What the clients counted.
    pub(crate) fn counted(stats: &Stats) -> Self {
        let failed = stats.failed_sends.get() + stats.repeated_sends.get() + stats.busy.get();
        Self { acknowledged: stats.acknowledged.get(), failed, ..Self::default() }
    }

    /// Adds what the verification found.
    pub(crate) fn with_verdict(self, report: &BenchReport) -> Self {
        Self { lost: report.lost.unwrap_or(0), duplicated: report.duplicated.unwrap_or(0), ..self }
    }
}

impl std::ops::AddAssign for Writes {
    fn add_assign(&mut self, other: Self) {
        self.acknowledged += other.acknowledged;
        self.failed += other.failed;
        self.lost += other.lost;
        self.duplicated += other.duplicated;
    }
}

/// One case of `send`.
#[derive(Clone, Debug, Serialize)]
pub struct SendFigures {
    /// Which one.
    pub case: Case,
    /// The median of each figure over the rounds.
    #[serde(flatten)]
    pub median: Sample,
    /// The sums over the rounds.
    #[serde(flatten)]
    pub writes: Writes,
    /// The rounds.
    pub per_round: Vec<Sample>,
}

/// One case of `failover`.
#[derive(Clone, Debug, Serialize)]
pub struct GapFigures {
    /// Which one.
    pub case: Case,
    /// The median gap.
    pub gap_ms_p50: f64,
    /// The longest gap.
    pub gap_ms_max: f64,
    /// The sums over the rounds.
    #[serde(flatten)]
    pub writes: Writes,
    /// The gap of each round.
    pub gaps_ms: Vec<f64>,
}

/// The bound of a target.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Bound {
    /// The value must reach this.
    AtLeast(f64),
    /// The value must not exceed this.
    AtMost(f64),
}

/// A measured value beside its target.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Outcome {
    /// What the value is.
    pub name: &'static str,
    /// A ratio, unless the name gives a unit.
    pub value: f64,
    /// The target; `null` if none applies to this run.
    pub target: Option<Bound>,
    /// Whether the value meets it.
    pub met: Option<bool>,
}

impl Outcome {
    /// Holds a value against its target, if it was measured.
    pub(crate) fn new(name: &'static str, value: Option<f64>, target: Option<Bound>) -> Option<Self> {
        let value = value?;
        let met = target.map(|target| match target {
            Bound::AtLeast(bound) => value >= bound,
            Bound::AtMost(bound) => value <= bound,
        });
        Some(Self { name, value, target, met })
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verdict = if self.met == Some(true) { "met" } else { "MISSED" };
        write!(f, "{:<38}{:>8.3}", self.name, self.value)?;
        match self.target {
            Some(Bound::AtLeast(bound)) => write!(f, "  target >= {bound:<5} {verdict}"),
            Some(Bound::AtMost(bound)) => write!(f, "  target <= {bound:<5} {verdict}"),
            None => Ok(()),
        }
    }
}

/// What `--cluster` and `--baseline` find. A missed target does not fail the run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Comparison {
    /// The cases of `send`.
    pub sends: Vec<SendFigures>,
    /// The cases of `failover`.
    pub gaps: Vec<GapFigures>,
    /// The ratios and their targets.
    pub outcomes: Vec<Outcome>,
    /// The versions of etcd and NATS, as they print them.
    pub versions: Vec<String>,
    /// What was not measured, and what disturbed a measurement.
    pub notes: Vec<String>,
}

pub(crate) fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    quantile(&values, 0.5).unwrap_or_default()
}

/// The median of the rounds that have a figure.
pub(crate) fn median_of<T>(rounds: &[T], figure: impl Fn(&T) -> Option<f64>) -> Option<f64> {
    let mut values = rounds.iter().filter_map(figure).peekable();
    values.peek().is_some().then(|| median(values))
}

fn largest(values: &[f64]) -> f64 {
    values.iter().copied().fold(0.0, f64::max)
}

/// `value` divided by `base`, if both were measured.
pub(crate) fn ratio(value: Option<f64>, base: Option<f64>) -> Option<f64> {
    Some(value? / base.filter(|base| *base > 0.0)?)
}

impl Comparison {
    /// Adds one round of a case of `send`.
    pub(crate) fn add_sends(&mut self, case: Case, sample: Sample, writes: Writes) {
        let at = self.sends.binary_search_by_key(&case, |figures| figures.case).unwrap_or_else(|at| {
            let empty =
                SendFigures { case, median: Sample::default(), writes: Writes::default(), per_round: Vec::new() };
            self.sends.insert(at, empty);
            at
        });
        let (figures, nodes) = (&mut self.sends[at], sample.rss_mb.len());
        figures.writes += writes;
        figures.per_round.push(sample);
        let rounds = || figures.per_round.iter();
        figures.median = Sample {
            rate_per_s: median(rounds().map(|round| round.rate_per_s)),
            p50_ms: median(rounds().map(|round| round.p50_ms)),
            p99_ms: median(rounds().map(|round| round.p99_ms)),
            server_cpu_us: median(rounds().map(|round| round.server_cpu_us)),
            client_cpu_us: median(rounds().map(|round| round.client_cpu_us)),
            rss_mb: (0..nodes).map(|node| median(rounds().map(|round| round.rss_mb[node]))).collect(),
        };
    }

    /// Adds a case of `failover`, unless it finished no round.
    pub(crate) fn add_gaps(&mut self, case: Case, gaps_ms: Vec<f64>, writes: Writes) {
        if !gaps_ms.is_empty() {
            let (gap_ms_p50, gap_ms_max) = (median(gaps_ms.iter().copied()), largest(&gaps_ms));
            self.gaps.push(GapFigures { case, gap_ms_p50, gap_ms_max, writes, gaps_ms });
            self.gaps.sort_by_key(|figures| figures.case);
        }
    }

    /// The medians of a case of `send`, if it was measured.
    pub(crate) fn median(&self, case: Case) -> Option<&Sample> {
        self.sends.iter().find(|figures| figures.case == case).map(|figures| &figures.median)
    }

    /// Works out the outcomes from what was measured.
    pub(crate) fn judge(&mut self, options: &BenchOptions) {
        use Bound::{AtLeast, AtMost};
        let sends = |case| self.median(case);
        // At a fixed rate all cases are equally fast.
        let rate = |case| sends(case).filter(|_| options.rate.is_none()).map(|median| median.rate_per_s);
        let rates = |case, base| ratio(rate(case), rate(base));
        let peak = |case| sends(case).map(|median| largest(&median.rss_mb));
        let memory = |case| ratio(peak(case), peak(Case::Single));
        let gaps = |case| self.gaps.iter().find(|figures| figures.case == case);
        let gap = |case| gaps(case).map(|figures| figures.gap_ms_p50);
        let longest = |case| gaps(case).map(|figures| figures.gap_ms_max / 1e3);
        let of_three = |bound| (options.cluster == Some(BENCH_REFERENCE_NODES)).then_some(bound);
        let failed = gaps(Case::Transfer).map(|figures| figures.writes.failed as f64);
        let rows = [
            ("sends: leader / single server", rates(Case::Leader, Case::Single), of_three(AtLeast(0.4))),
            ("sends: leader / etcd", rates(Case::Leader, Case::Etcd), of_three(AtLeast(2.0))),
            ("sends: leader / JetStream", rates(Case::Leader, Case::JetStream), of_three(AtLeast(0.75))),
            ("sends: follower / leader", rates(Case::Follower, Case::Leader), Some(AtLeast(0.8))),
            ("sends: single server / baseline", rates(Case::Single, Case::BaselineSingle), Some(AtLeast(0.95))),
            ("sends: pair / baseline", rates(Case::Pair, Case::BaselinePair), Some(AtLeast(0.95))),
            ("memory / single: at the leader", memory(Case::Leader), Some(AtMost(1.3))),
            ("memory / single: through a follower", memory(Case::Follower), Some(AtMost(1.3))),
            ("memory / single: follower stopped", memory(Case::FollowerStopped), Some(AtMost(1.3))),
            ("median gap: Holdfast / etcd", ratio(gap(Case::Kill), gap(Case::Etcd)), Some(AtMost(1.5))),
            ("median gap: Holdfast / JetStream", ratio(gap(Case::Kill), gap(Case::JetStream)), Some(AtMost(0.5))),
            ("longest gap, s", longest(Case::Kill), Some(AtMost(3.0))),
            ("transfer: longest pause, s", longest(Case::Transfer), Some(AtMost(1.0))),
            ("transfer: failed sends", failed, Some(AtMost(0.0))),
        ];
        self.outcomes =
            rows.into_iter().filter_map(|(name, value, target)| Outcome::new(name, value, target)).collect();
    }

    /// Writes the table of `send`, with the headings of its first two columns.
    pub(crate) fn write_sends(&self, f: &mut fmt::Formatter<'_>, (title, rate): (&str, &str)) -> fmt::Result {
        writeln!(f, "\n{title:<20}{rate:>12}   p50 ms   p99 ms  server µs  client µs  failed  lost  peak MB by node")?;
        for SendFigures { case, median, writes: Writes { failed, lost, .. }, .. } in &self.sends {
            let Sample { rate_per_s, p50_ms, p99_ms, server_cpu_us, client_cpu_us, rss_mb } = median;
            write!(f, "{case:<22}{rate_per_s:>10.0}{p50_ms:>9.1}{p99_ms:>9.1}")?;
            write!(f, "{server_cpu_us:>11.1}{client_cpu_us:>11.1}{failed:>8}{lost:>6} ")?;
            rss_mb.iter().try_for_each(|mb| write!(f, " {mb:.0}"))?;
            writeln!(f)?;
        }
        Ok(())
    }

    fn write_gaps(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "\ngaps                    rounds  median ms  longest ms  acknowledged  failed  lost  duplicated")?;
        for GapFigures { case, gap_ms_p50, gap_ms_max, writes, gaps_ms } in &self.gaps {
            let Writes { acknowledged, failed, lost, duplicated } = writes;
            write!(f, "{case:<22}{:>8}{gap_ms_p50:>11.0}{gap_ms_max:>12.0}", gaps_ms.len())?;
            writeln!(f, "{acknowledged:>14}{failed:>8}{lost:>6}{duplicated:>12}")?;
        }
        Ok(())
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.sends.is_empty() {
            self.write_sends(f, ("medians", "writes/s"))?;
        }
        if !self.gaps.is_empty() {
            self.write_gaps(f)?;
        }
        writeln!(f)?;
        self.outcomes.iter().try_for_each(|outcome| writeln!(f, "{outcome}"))?;
        self.notes.iter().try_for_each(|note| writeln!(f, "note: {note}"))?;
        self.versions.iter().try_for_each(|version| writeln!(f, "{version}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scenario;

    fn outcomes(
        comparison: &mut Comparison,
        nodes: usize,
        rate: Option<u64>,
    ) -> Vec<(&'static str, f64, Option<bool>)> {
        comparison.judge(&BenchOptions { cluster: Some(nodes), rate, ..BenchOptions::new(Scenario::Send) });
        comparison.outcomes.iter().map(|outcome| (outcome.name, outcome.value, outcome.met)).collect()
    }

    #[test]
    fn ratios_are_of_medians_and_only_of_what_was_measured() {
        let mut comparison = Comparison::default();
        for (case, rate_per_s, rss_mb) in [
            (Case::Leader, 900.0, vec![100.0, 140.0, 90.0]),
            (Case::Single, 1_000.0, vec![100.0]),
            (Case::Leader, 400.0, vec![110.0, 500.0, 90.0]),
            (Case::Leader, 10.0, vec![120.0, 130.0, 90.0]),
        ] {
            let sample = Sample { rate_per_s, rss_mb, ..Sample::default() };
            comparison.add_sends(case, sample, Writes { acknowledged: 5, ..Writes::default() });
        }
        assert_eq!(comparison.sends[1].writes.acknowledged, 15);
        let (sends, memory) = ("sends: leader / single server", ("memory / single: at the leader", 1.4, Some(false)));
        assert_eq!(outcomes(&mut comparison, 3, None), [(sends, 0.4, Some(true)), memory]);
        let text = comparison.to_string();
        assert!(text.contains(" 110 140 90\n") && text.contains("1.400  target <= 1.3   MISSED"), "{text}");
        assert_eq!(outcomes(&mut comparison, 5, None), [(sends, 0.4, None), memory], "the target is for three nodes");
        assert_eq!(outcomes(&mut comparison, 3, Some(100)), [memory], "fixed rates are not compared");
    }

    #[test]
    fn one_long_gap_or_one_failed_send_misses_its_target() {
        let mut comparison = Comparison::default();
        comparison.add_gaps(Case::Etcd, vec![1_000.0], Writes::default());
        comparison.add_gaps(Case::JetStream, Vec::new(), Writes::default());
        comparison.add_gaps(Case::Kill, vec![1_500.0, 3_500.0, 900.0], Writes::default());
        comparison.add_gaps(Case::Transfer, vec![50.0], Writes { failed: 1, ..Writes::default() });
        let expected = [
            ("median gap: Holdfast / etcd", 1.5, Some(true)),
            ("longest gap, s", 3.5, Some(false)),
            ("transfer: longest pause, s", 0.05, Some(true)),
            ("transfer: failed sends", 1.0, Some(false)),
        ];
        assert_eq!(outcomes(&mut comparison, 3, None), expected);
    }
}
