//! When a standby without a witness may have missed that the active node went on alone: it was paused, its network was away, or the
//! heartbeats had a gap. Messages that arrive right after such an outage have waited in a socket, and prove nothing.

use holdfast_core::failover::Settings;
use holdfast_virtual_ip::Connection;

use crate::limits::PAUSE_MS_MIN;

/// All times are milliseconds of the driver's clock.
#[derive(Default)]
pub(super) struct Outages {
    stepped_ms: u64,
    heard_ms: Option<u64>,
    /// When the latest outage ended in which the active node could go on alone.
    short_ms: Option<u64>,
    /// The same for one that rules a takeover out.
    long_ms: Option<u64>,
    /// The best that the machine has had.
    connection: Connection,
}

impl Outages {
    /// A running process takes a step with each heartbeat.
    pub(super) fn note_step(&mut self, now_ms: u64, settings: impl FnOnce() -> Settings) {
        let idle_ms = now_ms - std::mem::replace(&mut self.stepped_ms, now_ms);
        self.note_gap(now_ms, idle_ms, settings);
    }

    pub(super) fn note_message(&mut self, now_ms: u64, settings: impl FnOnce() -> Settings) {
        let silent_ms = self.heard_ms.replace(now_ms).map_or(0, |heard_ms| now_ms - heard_ms);
        self.note_gap(now_ms, silent_ms, settings);
    }

    fn note_gap(&mut self, now_ms: u64, gap_ms: u64, settings: impl FnOnce() -> Settings) {
        let Some(settings) = (gap_ms > PAUSE_MS_MIN).then(settings) else { return };
        self.short_ms =
            (gap_ms > settings.solo_after_ms.max(2 * settings.heartbeat_ms)).then_some(now_ms).or(self.short_ms);
        self.long_ms = (gap_ms > settings.promote_after_ms).then_some(now_ms).or(self.long_ms);
    }

    /// Reads the connection while the peer is silent, and until the machine has had one.
    pub(super) fn note_network(&mut self, now_ms: u64, read: impl FnOnce() -> Option<Connection>) {
        if self.connection > Connection::None && self.heard_ms.is_some_and(|heard_ms| now_ms - heard_ms <= PAUSE_MS_MIN)
        {
            return;
        }
        match read() {
            Some(now) if now >= self.connection => self.connection = now,
            Some(Connection::None) => self.long_ms = Some(now_ms),
            // A direct cable also loses its carrier when the other machine fails.
            Some(_) => self.short_ms = Some(now_ms),
            None => {}
        }
    }

    /// Whether the standby must wait for the other node.
    pub(super) fn forbid_takeover(&self) -> bool {
        self.is_unheard_since(self.long_ms)
    }

    /// Whether a takeover would be without proof.
    pub(super) fn leave_doubt(&self) -> bool {
        self.is_unheard_since(self.short_ms)
    }

    fn is_unheard_since(&self, ended_ms: Option<u64>) -> bool {
        ended_ms.is_some_and(|ended_ms| self.heard_ms < Some(ended_ms + PAUSE_MS_MIN))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::PairSettings;

    /// One letter for each 250 ms: `h` a heartbeat, `s` silence, `c` silence without a cable, `o` with only another network, `p` a pause.
    fn after(story: &str) -> (bool, bool) {
        let (mut outages, settings) = (Outages::default(), || PairSettings::default().protocol());
        for (now_ms, what) in (0..).step_by(250).zip(story.chars()).filter(|(_, what)| *what != 'p') {
            outages.note_step(now_ms, settings);
            if what == 'h' {
                outages.note_message(now_ms, settings);
            }
            outages.note_network(now_ms, || {
                Some(match what {
                    'c' => Connection::None,
                    'o' => Connection::Other,
                    _ => Connection::Peer,
                })
            });
        }
        (outages.forbid_takeover(), outages.leave_doubt())
    }

    #[test]
    fn only_heartbeats_that_go_on_after_an_outage_end_the_doubt() {
        let (long, silence) = ("p".repeat(20), "s".repeat(20));
        assert_eq!(after(&format!("hhh{silence}")), (false, false));
        assert_eq!(after(&format!("hhhpppppp{silence}")), (false, true));
        assert_eq!(after(&format!("hhhssssssh{silence}")), (false, true));
        assert_eq!(after(&format!("hhh{long}ssssh{silence}")), (true, true));
        assert_eq!(after(&format!("hhh{silence}h{silence}")), (true, true));
        assert_eq!(after(&format!("hhhcccc{silence}")), (true, false));
        assert_eq!(after(&format!("hhhoooo{silence}")), (false, true));
        assert_eq!(after(&format!("hhhcccc{long}hhhh{silence}")), (false, false));
    }
}
