//! The figures of a cluster that grows, and the targets that they are held against. Pure.
//!
//! Must never call a target met or missed unless it was measured.

use std::fmt;

use serde::Serialize;

use super::comparison::{Bound, Outcome, ratio};

/// What the cluster does while the load is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Activity {
    /// Nothing but the load.
    AtRest,
    /// The newest node receives the data.
    Filling,
    /// Files move to the new nodes.
    Rebalancing,
    /// Nothing but the load, with all five nodes.
    Grown,
}

impl fmt::Display for Activity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::AtRest => "at rest",
            Self::Filling => "filling",
            Self::Rebalancing => "rebalancing",
            Self::Grown => "grown",
        })
    }
}

/// The load and the nodes during one activity.
#[derive(Clone, Debug, Serialize)]
pub struct PhaseFigures {
    /// Which one.
    pub activity: Activity,
    /// How long it lasted.
    pub seconds: f64,
    /// The p99 of the sends that were acknowledged meanwhile; `null` if there were none.
    pub p99_ms: Option<f64>,
    /// The peak resident memory of each node, the newest last, in MB.
    pub rss_mb: Vec<f64>,
    /// The same without mapped files.
    pub anonymous_mb: Vec<f64>,
}

/// What clients of a new node see. Times count from the start of its process.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct JoinFigures {
    /// Until its first successful response to an authenticated read.
    pub first_answer_ms: f64,
    /// Until its first acknowledged send.
    pub first_send_ms: f64,
    /// Until it serves by itself: the first 200 of `/readyz`.
    pub ready_ms: f64,
    /// The longest time between two successful reads, or two acknowledged sends.
    pub gap_ms_max: f64,
}

/// The files that moved between three nodes and five.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct MoveFigures {
    /// The files in the cluster.
    pub files: u64,
    /// Their bytes, counted once.
    pub bytes: u64,
    /// Bytes that arrived on the disk of a node that did not have them.
    pub moved_bytes: u64,
    /// The growth of the nodes' shares, summed over those that grew.
    pub minimum_bytes: u64,
    /// Files that were read back unchanged afterwards.
    pub readable: u64,
}

/// From the time a send to a voter is due until its event arrives at a replica of a replica.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct LagFigures {
    /// The median.
    pub p50_ms: f64,
    /// The time that 99 % stay below.
    pub p99_ms: f64,
    /// The longest.
    pub max_ms: f64,
}

/// What `grow` finds. A missed target does not fail the run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Growth {
    /// The fourth node and the fifth.
    pub joins: Vec<JoinFigures>,
    /// In the order in which they were measured.
    pub phases: Vec<PhaseFigures>,
    /// The files.
    pub files: Option<MoveFigures>,
    /// The replicas.
    pub replica_lag: Option<LagFigures>,
    /// The figures that have a target. Of two joins, the worse one counts.
    pub outcomes: Vec<Outcome>,
}

fn worst(values: impl Iterator<Item = f64>) -> Option<f64> {
    values.reduce(f64::max)
}

impl Growth {
    /// Works out the outcomes from what was measured.
    pub(crate) fn judge(&mut self) {
        let p99 = |activity| {
            worst(self.phases.iter().filter(|phase| phase.activity == activity).filter_map(|phase| phase.p99_ms))
        };
        let slowdown = |activity| ratio(p99(activity), p99(Activity::AtRest));
        let seconds = |ms: fn(&JoinFigures) -> f64| worst(self.joins.iter().map(|join| ms(join) / 1e3));
        let moved =
            self.files.and_then(|files| ratio(Some(files.moved_bytes as f64), Some(files.minimum_bytes as f64)));
        let rows = [
            ("new node: first answer, s", seconds(|join| join.first_answer_ms), 2.0),
            ("new node: first send, s", seconds(|join| join.first_send_ms), 2.0),
            ("p99: filling / at rest", slowdown(Activity::Filling), 2.0),
            ("p99: rebalancing / at rest", slowdown(Activity::Rebalancing), 2.0),
            ("file bytes: moved / minimum", moved, 1.2),
            ("replica of a replica: longest lag, ms", self.replica_lag.map(|lag| lag.max_ms), 200.0),
        ];
        let outcome = |(name, value, bound)| Outcome::new(name, value, Some(Bound::AtMost(bound)));
        self.outcomes = rows.into_iter().filter_map(outcome).collect();
        // On one machine, five nodes share the cores that three had.
        self.outcomes.extend(Outcome::new("p99: grown / at rest", slowdown(Activity::Grown), None));
    }

    fn write_joins(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "\nnew node  first answer ms  first send ms  serves by itself ms  longest gap ms")?;
        for (name, join) in ["fourth", "fifth"].iter().zip(&self.joins) {
            let JoinFigures { first_answer_ms, first_send_ms, ready_ms, gap_ms_max } = join;
            writeln!(f, "{name:<8}{first_answer_ms:>17.0}{first_send_ms:>15.0}{ready_ms:>21.0}{gap_ms_max:>16.0}")?;
        }
        Ok(())
    }

    fn write_phases(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "\nphase        nodes  seconds   p99 ms  peak MB by node (without mapped files)")?;
        for PhaseFigures { activity, seconds, p99_ms, rss_mb, anonymous_mb } in &self.phases {
            let p99_ms = p99_ms.map_or_else(|| "-".to_owned(), |ms| format!("{ms:.1}"));
            write!(f, "{activity:<12}{:>6}{seconds:>9.1}{p99_ms:>9}", rss_mb.len())?;
            rss_mb.iter().zip(anonymous_mb).try_for_each(|(all, own)| write!(f, "  {all:.0} ({own:.0})"))?;
            writeln!(f)?;
        }
        Ok(())
    }
}

impl fmt::Display for Growth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_joins(f)?;
        self.write_phases(f)?;
        writeln!(f)?;
        if let Some(MoveFigures { files, bytes, moved_bytes, minimum_bytes, readable }) = self.files {
            let [all, moved, minimum] = [bytes, moved_bytes, minimum_bytes].map(|bytes| bytes as f64 / 1e6);
            write!(f, "{files} files of {all:.0} MB in all: {moved:.0} MB moved, ")?;
            writeln!(f, "the minimum is {minimum:.0} MB; {readable} readable afterwards")?;
        }
        if let Some(LagFigures { p50_ms, p99_ms, max_ms }) = self.replica_lag {
            writeln!(
                f,
                "from a send to a replica of a replica: p50 {p50_ms:.1} ms, p99 {p99_ms:.1} ms, max {max_ms:.1} ms"
            )?;
        }
        writeln!(f)?;
        self.outcomes.iter().try_for_each(|outcome| writeln!(f, "{outcome}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_worse_join_counts_and_only_what_was_measured() {
        let phase = |(activity, p99_ms)| PhaseFigures {
            activity,
            seconds: 1.0,
            p99_ms,
            rss_mb: vec![90.0],
            anonymous_mb: vec![60.0],
        };
        let phases = [
            (Activity::AtRest, Some(10.0)),
            (Activity::Filling, Some(25.0)),
            (Activity::Rebalancing, None),
            (Activity::Filling, Some(15.0)),
        ];
        let files = Some(MoveFigures { moved_bytes: 12, minimum_bytes: 10, ..MoveFigures::default() });
        let mut growth = Growth { phases: phases.map(phase).into(), files, ..Growth::default() };
        growth.judge();
        let found: Vec<_> = growth.outcomes.iter().map(|outcome| (outcome.name, outcome.value, outcome.met)).collect();
        assert_eq!(
            found,
            [("p99: filling / at rest", 2.5, Some(false)), ("file bytes: moved / minimum", 1.2, Some(true))]
        );
        assert!(growth.to_string().contains("25.0  90 (60)\n"), "{growth}");
    }
}
