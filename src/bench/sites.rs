//! The figures of `sites`, and the targets that they are held against. Pure.

use std::fmt;

use serde::Serialize;

use crate::comparison::Bound::{AtLeast, AtMost};
use crate::comparison::{Case, Comparison, Outcome, ratio};

/// A broker between sites.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Carrier {
    /// Redis streams.
    Redis,
    /// NATS JetStream.
    Nats,
}

impl Carrier {
    /// Both.
    pub const ALL: [Self; 2] = [Self::Redis, Self::Nats];

    /// As on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        if matches!(self, Self::Redis) { "redis" } else { "nats" }
    }

    pub(crate) const fn feed_case(self) -> Case {
        if matches!(self, Self::Redis) { Case::FeedToRedis } else { Case::FeedToNats }
    }
}

/// A backlog on one carrier.
#[derive(Clone, Debug, Serialize)]
pub struct CarrierFigures {
    /// `None` for the direct link.
    pub carrier: Option<Carrier>,
    /// Messages per second at which it reaches the peer.
    pub catch_up_per_s: f64,
    /// The sender's peak memory while the carrier is absent.
    pub absent_mb: f64,
}

/// The sender's peak memory after some messages.
#[derive(Clone, Debug, Serialize)]
pub struct MemoryFigures {
    /// How many it has stored.
    pub messages: u64,
    /// With the link down, so that all of them are backlog.
    pub backlog_mb: f64,
    /// With the link up.
    pub no_backlog_mb: f64,
}

/// What `sites` measures.
#[derive(Clone, Debug, Default, Serialize)]
pub struct SiteFigures {
    /// Local sends with and without peers.
    pub sends: Comparison,
    /// Messages per second at which a backlog reaches a peer.
    pub catch_up_per_s: Option<f64>,
    /// The same for a new site.
    pub fill_per_s: Option<f64>,
    /// The bytes of the backlog's packets, divided by those of its texts.
    pub wire_ratio: Option<f64>,
    /// From a send to its delivery at another site.
    pub lag_p99_ms: Option<f64>,
    /// The highest send rate that another site follows.
    pub sustained_per_s: Option<f64>,
    /// The lag at half of that rate.
    pub half_rate_lag_p99_ms: Option<f64>,
    /// The memory at half of that rate, after each quarter of the messages.
    pub memory: Vec<MemoryFigures>,
    /// From opening the link until an account that was disabled behind the backlog is disabled there.
    pub disable_seconds: Option<f64>,
    /// The sender's peak memory while the backlog grows.
    pub backlog_mb: Option<f64>,
    /// The same while a peer takes the messages.
    pub no_backlog_mb: Option<f64>,
    /// With `--carrier`: the direct link and each broker.
    pub carriers: Vec<CarrierFigures>,
    /// The ratios.
    pub outcomes: Vec<Outcome>,
}

impl SiteFigures {
    pub(crate) fn judge(&mut self) {
        let rate = |case| self.sends.median(case).map(|median| median.rate_per_s);
        let p99 = |case| self.sends.median(case).map(|median| median.p99_ms);
        let alone = rate(Case::Single);
        let of = |carrier| self.carriers.iter().find(|one| one.carrier == carrier);
        let against_direct =
            |carrier, figure: fn(&CarrierFigures) -> f64| ratio(of(Some(carrier)).map(figure), of(None).map(figure));
        let catching_up = |carrier| against_direct(carrier, |one| one.catch_up_per_s);
        let memory = |carrier| against_direct(carrier, |one| one.absent_mb);
        let rows = [
            ("highest sustained rate, 1,000 sends/s", self.sustained_per_s.map(|rate| rate / 1e3), None),
            ("lag p99 at half of that rate, ms", self.half_rate_lag_p99_ms, Some(AtMost(1_000.0))),
            ("sends: peers cut off / no sites", ratio(rate(Case::SitesCut), alone), None),
            ("p99: peers cut off / no sites", ratio(p99(Case::SitesCut), p99(Case::Single)), None),
            ("sends: peers linked / no sites", ratio(rate(Case::SitesLinked), alone), None),
            ("p99: peers linked / no sites", ratio(p99(Case::SitesLinked), p99(Case::Single)), None),
            ("sends: peers on equal terms / no sites", ratio(rate(Case::SitesCompeting), alone), None),
            (
                "sends: with a hold / without",
                ratio(rate(Case::SitesHeld), rate(Case::SitesCompeting)),
                Some(AtLeast(0.9)),
            ),
            ("sends: no sites / baseline", ratio(alone, rate(Case::BaselineSingle)), Some(AtLeast(0.97))),
            ("catching up / sends without sites", ratio(self.catch_up_per_s, alone), None),
            ("first fill / sends without sites", ratio(self.fill_per_s, alone), None),
            ("bytes on the wire / texts", self.wire_ratio, Some(AtMost(1.0))),
            ("lag p99 at 100 ms round trip, ms", self.lag_p99_ms, Some(AtMost(200.0))),
            ("disabling behind the backlog, s", self.disable_seconds, Some(AtMost(2.0))),
            ("memory: backlog / none", ratio(self.backlog_mb, self.no_backlog_mb), Some(AtMost(1.2))),
            ("sends: feed recorded / no feed", ratio(rate(Case::Feed), alone), Some(AtLeast(0.9))),
            ("sends: feed to Redis / no feed", ratio(rate(Case::FeedToRedis), alone), Some(AtLeast(0.9))),
            ("sends: feed to NATS / no feed", ratio(rate(Case::FeedToNats), alone), Some(AtLeast(0.9))),
            ("catching up: Redis / direct", catching_up(Carrier::Redis), None),
            ("catching up: NATS / direct", catching_up(Carrier::Nats), None),
            ("memory: Redis absent / no broker", memory(Carrier::Redis), Some(AtMost(1.2))),
            ("memory: NATS absent / no broker", memory(Carrier::Nats), Some(AtMost(1.2))),
        ];
        self.outcomes =
            rows.into_iter().filter_map(|(name, value, target)| Outcome::new(name, value, target)).collect();
    }
}

impl fmt::Display for SiteFigures {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.sends.write_sends(f, ("medians", "sends/s"))?;
        writeln!(f)?;
        self.outcomes.iter().try_for_each(|outcome| writeln!(f, "{outcome}"))?;
        for MemoryFigures { messages, backlog_mb, no_backlog_mb } in &self.memory {
            writeln!(
                f,
                "memory after {messages} messages: {backlog_mb:.0} MB as backlog, {no_backlog_mb:.0} MB with the link up"
            )?;
        }
        if !self.carriers.is_empty() {
            return writeln!(
                f,
                "Sites and brokers share this machine. At this rate of sends, pushing the feed gives way and catches up afterwards."
            );
        }
        writeln!(
            f,
            "All sites share this machine. Linked peers run at the lowest priority and may fall behind; on equal terms they compete."
        )
    }
}
