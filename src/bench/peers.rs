//! The figures of `peers`, and the targets that they are held against. Pure.

use std::fmt;

use serde::Serialize;

use super::comparison::Bound::{AtLeast, AtMost};
use super::comparison::{Case, Comparison, Outcome, median_of, ratio};

/// The p99 of deliveries up to which the rate of a fan-out counts, in milliseconds.
const FANOUT_P99_MS_MAX: f64 = 500.0;

/// What follows a burst of sends, during which the search index gives way.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct AfterBurst {
    /// From its end until everything is found.
    pub found_seconds: f64,
    /// Processor time of the server per send until then, in microseconds.
    pub server_cpu_us: f64,
    /// Its sends, divided by the time from the first one until then.
    pub rate_per_s: f64,
}

impl AfterBurst {
    /// The median of each figure.
    pub(crate) fn median(rounds: &[Self]) -> Option<Self> {
        Some(Self {
            found_seconds: median_of(rounds, |round| Some(round.found_seconds))?,
            server_cpu_us: median_of(rounds, |round| Some(round.server_cpu_us))?,
            rate_per_s: median_of(rounds, |round| Some(round.rate_per_s))?,
        })
    }
}

impl fmt::Display for AfterBurst {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { found_seconds, server_cpu_us, rate_per_s } = self;
        write!(f, "until searchable: {rate_per_s:.0} sends/s, {server_cpu_us:.1} us of server CPU per send, ")?;
        write!(f, "{found_seconds:.1} s after the last send")
    }
}

/// What `peers` finds. A missed target does not fail the run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Peers {
    /// Many pairs, each client with several sends in flight.
    pub pairs: Comparison,
    /// Few pairs, each client with one send in flight.
    pub lone: Comparison,
    /// Few senders and many receivers; the figures are per delivery.
    pub fanout: Comparison,
    /// Pairs with their indexing included: the medians of the rounds.
    pub burst: Option<AfterBurst>,
    /// The ratios and their targets.
    pub outcomes: Vec<Outcome>,
    /// The versions of the peers, or why one was not measured.
    pub notes: Vec<String>,
}

impl Peers {
    /// Works out the outcomes from what was measured.
    pub(crate) fn judge(&mut self) {
        let rates = |load: &Comparison, peer| {
            let rate = |case| load.median(case).map(|median| median.rate_per_s);
            ratio(rate(Case::Single), rate(peer))
        };
        let cpu = |case| self.pairs.median(case).map(|median| median.server_cpu_us);
        let with_index = self.burst.map(|burst| burst.server_cpu_us);
        let nats_rate = self.pairs.median(Case::NatsCore).map(|median| median.rate_per_s);
        let fanout_p99 = self.fanout.median(Case::Single).map(|median| median.p99_ms);
        let rows = [
            ("sends / NATS core", rates(&self.pairs, Case::NatsCore), Some(AtLeast(1.0))),
            ("sends / mosquitto", rates(&self.pairs, Case::Mosquitto), None),
            ("sends / without the index", rates(&self.pairs, Case::NoIndex), Some(AtLeast(0.9))),
            ("all found after a burst, s", self.burst.map(|burst| burst.found_seconds), Some(AtMost(30.0))),
            ("CPU per send / NATS core", ratio(cpu(Case::Single), cpu(Case::NatsCore)), Some(AtMost(1.25))),
            ("the same with the deferred indexing", ratio(with_index, cpu(Case::NatsCore)), Some(AtMost(1.5))),
            ("searchable sends / NATS core", ratio(self.burst.map(|burst| burst.rate_per_s), nats_rate), None),
            ("one at a time / NATS core", rates(&self.lone, Case::NatsCore), Some(AtLeast(0.6))),
            ("one at a time / mosquitto", rates(&self.lone, Case::Mosquitto), None),
            ("fan-out / NATS core", rates(&self.fanout, Case::NatsCore), Some(AtLeast(2.5))),
            ("fan-out / mosquitto", rates(&self.fanout, Case::Mosquitto), None),
            ("fan-out p99, ms", fanout_p99, Some(AtMost(FANOUT_P99_MS_MAX))),
        ];
        self.outcomes =
            rows.into_iter().filter_map(|(name, value, target)| Outcome::new(name, value, target)).collect();
    }
}

impl fmt::Display for Peers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.pairs.write_sends(f, ("pairs, medians", "sends/s"))?;
        self.burst.iter().try_for_each(|burst| writeln!(f, "{burst}"))?;
        self.lone.write_sends(f, ("one at a time", "sends/s"))?;
        self.fanout.write_sends(f, ("fan-out", "deliveries/s"))?;
        writeln!(f)?;
        self.outcomes.iter().try_for_each(|outcome| writeln!(f, "{outcome}"))?;
        writeln!(f, "Only Holdfast syncs each message to disk before it acknowledges it.")?;
        self.notes.iter().try_for_each(|note| writeln!(f, "{note}"))
    }
}
