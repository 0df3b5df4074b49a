//! The figures of `calls`, and their targets. Pure.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::comparison::Bound::{self, AtLeast, AtMost};
use crate::comparison::{Outcome, median_of, ratio};
use crate::limits::BENCH_CALL_DELIVERED_MIN;

/// A part of `calls` that can be run alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Part {
    /// From Join to sound.
    Join,
    /// The host in a pair with a witness is killed, and switched over.
    Pair,
    /// The host in a pair without a witness is killed.
    #[serde(rename = "no-witness")]
    NoWitness,
    /// The host in a cluster is killed, and stopped.
    Cluster,
    /// Many calls at once.
    Load,
    /// The same calls on Janus.
    Janus,
    /// One receiver has a slow downlink.
    Bandwidth,
}

impl Part {
    /// All parts with their names on the command line, in the order in which they run.
    pub const ALL: [(&'static str, Self); 7] = [
        ("join", Self::Join),
        ("pair", Self::Pair),
        ("no-witness", Self::NoWitness),
        ("cluster", Self::Cluster),
        ("load", Self::Load),
        ("janus", Self::Janus),
        ("bandwidth", Self::Bandwidth),
    ];
}

/// The rounds of one case in which people wait for sound.
#[derive(Clone, Debug, Serialize)]
pub struct Wait {
    /// The case.
    pub name: &'static str,
    /// The wait in each round.
    pub seconds: Vec<f64>,
    /// The target for the longest round.
    pub target_seconds: f64,
}

/// One server under the load of many calls.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Load {
    /// The server's CPU time per second.
    pub cores: f64,
    /// The load generator's.
    pub client_cores: f64,
    /// The server's largest resident set.
    pub peak_mb: f64,
    /// The same without mapped files, such as its program.
    pub own_peak_mb: f64,
    /// Audio packets that the clients sent, including silence.
    pub packets_in_per_s: f64,
    /// Those that they received.
    pub packets_out_per_s: f64,
    /// The share of the expected speech that arrived.
    pub delivered: f64,
    /// From writing a packet of speech to its arrival.
    pub forwarding_p99_ms: f64,
}

impl Load {
    /// Whether enough was delivered for its cost to be compared.
    pub(crate) fn is_complete(&self) -> bool {
        self.delivered >= BENCH_CALL_DELIVERED_MIN
    }
}

/// What a group of receivers got, as shares of what was sent to the call.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Reception {
    /// Packets of speech.
    pub audio: f64,
    /// The longest time without a packet from a speaker.
    pub audio_gap_ms: f64,
    /// Decodable frames of either layer.
    pub frames: f64,
    /// Decodable frames of the high layer.
    pub high_frames: f64,
}

/// A call in which one receiver's downlink is limited.
#[derive(Clone, Debug, Serialize)]
pub struct Bandwidth {
    /// That receiver, before the limit.
    pub receiver_before: Reception,
    /// That receiver, from the moment of the limit.
    pub receiver_limited: Reception,
    /// The others, before the limit.
    pub others_before: Reception,
    /// The others, during it.
    pub others_during: Reception,
    /// From lifting the limit until the receiver's picture is as before; `null` if that did not happen in time.
    pub recovery_seconds: Option<f64>,
}

/// What `calls` finds. A missed target does not fail the run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct CallFigures {
    /// Joins and failovers.
    pub waits: Vec<Wait>,
    /// Holdfast with calls only.
    pub holdfast: Option<Load>,
    /// Holdfast with calls and chat.
    pub with_chat: Option<Load>,
    /// The p99 of the chat's sends.
    pub send_p99_ms: Option<f64>,
    /// Janus with the same calls.
    pub janus: Option<Load>,
    /// The version that it reports.
    pub janus_version: Option<String>,
    /// The slow downlink.
    pub bandwidth: Option<Bandwidth>,
    /// What was not measured.
    pub notes: Vec<String>,
    /// The results and their targets.
    pub outcomes: Vec<Outcome>,
}

impl CallFigures {
    /// The loads that were measured, with their names.
    pub(crate) fn loads(&self) -> impl Iterator<Item = (&'static str, &Load)> {
        [("Holdfast", &self.holdfast), ("Holdfast with chat", &self.with_chat), ("Janus", &self.janus)]
            .into_iter()
            .filter_map(|(name, load)| Some((name, load.as_ref()?)))
    }

    /// Works out the outcomes from what was measured.
    pub(crate) fn judge(&mut self) {
        let cores = |load: &Option<Load>| load.as_ref().filter(|load| load.is_complete()).map(|load| load.cores);
        let peak_mb = self.holdfast.iter().chain(&self.with_chat).map(|load| load.peak_mb).reduce(f64::max);
        let slow = |figure: fn(&Bandwidth) -> f64| self.bandwidth.as_ref().map(figure);
        let layer = ratio(slow(|of| of.others_during.high_frames), slow(|of| of.others_before.high_frames));
        let waits = self
            .waits
            .iter()
            .map(|wait| (wait.name, wait.seconds.iter().copied().reduce(f64::max), Some(AtMost(wait.target_seconds))));
        let rows: [(_, _, Option<Bound>); 8] = [
            ("CPU: Holdfast / Janus", ratio(cores(&self.holdfast), cores(&self.janus)), Some(AtMost(1.0))),
            ("peak memory, MB", peak_mb, Some(AtMost(200.0))),
            ("p99 of sends, ms", self.send_p99_ms, Some(AtMost(100.0))),
            ("slow receiver: share of audio", slow(|of| of.receiver_limited.audio), Some(AtLeast(0.95))),
            ("slow receiver: longest gap, ms", slow(|of| of.receiver_limited.audio_gap_ms), Some(AtMost(200.0))),
            ("slow receiver: recovery, s", self.bandwidth.as_ref().and_then(|of| of.recovery_seconds), None),
            ("others: share of frames", slow(|of| of.others_during.frames), Some(AtLeast(0.95))),
            ("others: high layer, during / before", layer, Some(AtLeast(0.95))),
        ];
        self.outcomes =
            waits.chain(rows).filter_map(|(name, value, target)| Outcome::new(name, value, target)).collect();
    }
}

impl fmt::Display for Bandwidth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "\n{:24}   audio  gap ms  frames  high layer", "")?;
        for (name, Reception { audio, audio_gap_ms, frames, high_frames }) in [
            ("slow receiver, before", self.receiver_before),
            ("slow receiver, limited", self.receiver_limited),
            ("others, before", self.others_before),
            ("others, during", self.others_during),
        ] {
            writeln!(f, "{name:24}{audio:8.3}{audio_gap_ms:8.0}{frames:8.3}{high_frames:12.3}")?;
        }
        Ok(())
    }
}

impl fmt::Display for CallFigures {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for Wait { name, seconds, .. } in &self.waits {
            let median = median_of(seconds, |seconds| Some(*seconds)).unwrap_or_default();
            writeln!(f, "{name:<38}median {median:.3} of {seconds:.3?}")?;
        }
        if self.loads().next().is_some() {
            writeln!(f, "\n{:20}  cores  peak MB    own MB    in/s   out/s  delivered  p99 ms  client cores", "")?;
        }
        for (name, load) in self.loads() {
            let Load { cores, peak_mb, own_peak_mb, packets_in_per_s, packets_out_per_s, .. } = load;
            write!(
                f,
                "{name:20}{cores:7.3}{peak_mb:9.1}{own_peak_mb:10.1}{packets_in_per_s:8.0}{packets_out_per_s:8.0}"
            )?;
            writeln!(f, "{:11.4}{:8.1}{:14.3}", load.delivered, load.forwarding_p99_ms, load.client_cores)?;
        }
        self.janus_version.iter().try_for_each(|version| writeln!(f, "Janus {version}"))?;
        self.bandwidth.iter().try_for_each(|bandwidth| write!(f, "{bandwidth}"))?;
        writeln!(f)?;
        self.outcomes.iter().try_for_each(|outcome| writeln!(f, "{outcome}"))?;
        self.notes.iter().try_for_each(|note| writeln!(f, "note: {note}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_is_compared_only_if_both_servers_delivered() {
        let load = |cores, delivered| Some(Load { cores, delivered, ..Load::default() });
        let cpu_ratio = |holdfast, janus| {
            let mut figures = CallFigures { holdfast, janus, ..CallFigures::default() };
            figures.judge();
            figures.outcomes.iter().find(|outcome| outcome.name.starts_with("CPU")).map(|outcome| outcome.value)
        };
        assert_eq!(cpu_ratio(load(0.25, 1.0), load(0.5, 1.0)), Some(0.5));
        assert_eq!(cpu_ratio(load(0.25, 0.9), load(0.5, 1.0)), None);
        assert_eq!(cpu_ratio(load(0.25, 1.0), None), None);
    }
}
