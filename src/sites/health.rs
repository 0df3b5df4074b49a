//! What the carriers notice about each peer: faults, and two live copies of one site. The worst fault is logged, so every node shows it.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use holdfast_core::sites::row::{Fault, Link, OneWay};
use holdfast_services::actions::ApiError;
use parking_lot::Mutex;

use crate::envelope::Frame;
use crate::limits::{CLOCK_MS_MAX, CLONE_CHANGES, FAULT_SHOWN, REFUSAL_SHOWN, RUNS_MAX};

/// The shortest silence that is a fault: three heartbeats of a folder.
const SILENCE_MIN: Duration = Duration::from_secs(30);
/// The same on a one-way link, which may lose one of its heartbeats.
const ONE_WAY_SILENCE_MIN: Duration = Duration::from_secs(75);

/// How long a link may carry nothing.
pub(crate) fn silence_max(link: &Link) -> Duration {
    Duration::from_secs(link.behind_seconds).max(if link.one_way.is_some() { ONE_WAY_SILENCE_MIN } else { SILENCE_MIN })
}

/// The kinds of faults, the worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FaultKind {
    /// The peer says that this site has been removed.
    Removed,
    Cloned,
    TooNew,
    Unreachable,
    /// The carrier works, but delivers nothing.
    Silent,
    Gap,
    Refused,
    Clock,
}

#[derive(Default)]
struct Peer {
    /// Each with the time at which it expires.
    faults: BTreeMap<FaultKind, (String, Instant)>,
    /// Its recent runs with their highest serial. The last one was heard last.
    runs: Vec<(u64, u64)>,
    /// How often an earlier run has sent something new since the last run began.
    changes: u32,
    /// When its last authentic frame arrived, or else when the link started.
    heard: Option<Instant>,
}

#[derive(Default)]
pub(crate) struct Health(Mutex<BTreeMap<u32, Peer>>);

impl Health {
    pub(crate) fn raise(&self, site: u32, kind: FaultKind, text: impl Into<String>) {
        let until = Instant::now() + if kind == FaultKind::Refused { REFUSAL_SHOWN } else { FAULT_SHOWN };
        self.0.lock().entry(site).or_default().faults.insert(kind, (text.into(), until));
    }

    pub(crate) fn raise_cloned(&self, site: u32) {
        self.raise(site, FaultKind::Cloned, "Two copies of this site are running. Shut one down permanently.");
    }

    /// Raises the fault that fits an error of a carrier.
    pub(crate) fn report(&self, site: u32, error: &ApiError) {
        match error.code() {
            "packet_too_new" => self.raise(site, FaultKind::TooNew, error.detail()),
            code if code.starts_with("packet_") => {
                self.raise(site, FaultKind::Refused, format!("{code}: {}", error.detail()))
            }
            _ => self.raise(site, FaultKind::Unreachable, error.detail()),
        }
    }

    pub(crate) fn clear(&self, site: u32, kind: FaultKind) {
        self.0.lock().entry(site).or_default().faults.remove(&kind);
    }

    pub(crate) fn forget(&self, site: u32) {
        self.0.lock().remove(&site);
    }

    pub(crate) fn has(&self, site: u32, kind: FaultKind) -> bool {
        self.0
            .lock()
            .get(&site)
            .and_then(|peer| peer.faults.get(&kind))
            .is_some_and(|(_, until)| *until > Instant::now())
    }

    pub(crate) fn worst(&self, site: u32) -> Option<Fault> {
        let all = self.0.lock();
        let (kind, (text, _)) = all.get(&site)?.faults.iter().find(|(_, (_, until))| *until > Instant::now())?;
        let code = match kind {
            FaultKind::Removed => "site_removed",
            FaultKind::Cloned => "site_cloned",
            FaultKind::TooNew => "site_too_new",
            FaultKind::Unreachable | FaultKind::Silent => "site_unreachable",
            FaultKind::Gap => "site_gap",
            FaultKind::Refused => "site_refused",
            FaultKind::Clock => "site_clock",
        };
        Some(Fault { code: code.to_owned(), text: text.clone() })
    }

    /// Notes an authentic frame on any carrier.
    pub(crate) fn note_arrival(&self, frame: &Frame, now_ms: u64) {
        self.0.lock().entry(frame.sender).or_default().heard = Some(Instant::now());
        self.clear(frame.sender, FaultKind::Silent);
        // A clock that is behind looks like a slow line, so the other site reports that.
        if frame.sent_ms > now_ms + CLOCK_MS_MAX {
            self.raise(frame.sender, FaultKind::Clock, "Its clock is more than a minute ahead of this site's.");
        }
    }

    /// No heartbeat follows an import, so a wrong clock is shown for as long as a refusal.
    pub(crate) fn note_import(&self, frame: &Frame, now_ms: u64) {
        if let Some((_, until)) = self.0.lock().entry(frame.sender).or_default().faults.get_mut(&FaultKind::Clock) {
            *until =
                Instant::now() + if frame.sent_ms > now_ms + CLOCK_MS_MAX { REFUSAL_SHOWN } else { Duration::ZERO };
        }
    }

    /// Raises a fault if a link that should bring heartbeats has brought nothing for too long.
    pub(crate) fn check_silence(&self, site: u32, link: &Link, now: Instant) {
        let is_live = link.direct || link.broker.is_some() || !link.folder.is_empty();
        let heard = *self.0.lock().entry(site).or_default().heard.get_or_insert(now);
        if is_live && link.direction() != Some(OneWay::Send) && now.duration_since(heard) > silence_max(link) {
            let refusal = self.0.lock().entry(site).or_default().faults.get(&FaultKind::Refused).cloned();
            let cause =
                refusal.filter(|(_, until)| *until > now).map(|(text, _)| format!(", and one was refused with {text}"));
            self.raise(site, FaultKind::Silent, format!("no packets arrive{}", cause.unwrap_or_default()));
        }
    }

    /// Notes a frame. Returns false while two copies of its site are sending.
    pub(crate) fn hear(&self, frame: &Frame) -> bool {
        let is_clone = self.0.lock().entry(frame.sender).or_default().is_clone(frame);
        if is_clone {
            self.raise_cloned(frame.sender);
        }
        !self.has(frame.sender, FaultKind::Cloned)
    }
}

impl Peer {
    /// After a restart or a failover the earlier run falls silent. A clone's goes on.
    fn is_clone(&mut self, frame: &Frame) -> bool {
        let known = self.runs.iter().position(|(run, _)| *run == frame.run);
        if known.is_some_and(|at| self.runs[at].1 >= frame.serial) {
            return false;
        }
        let has_returned = known.is_some_and(|at| at + 1 < self.runs.len());
        self.changes = known.map_or(0, |_| self.changes.saturating_add(has_returned.into()));
        if let Some(at) = known.or((self.runs.len() == RUNS_MAX).then_some(0)) {
            self.runs.remove(at);
        }
        self.runs.push((frame.run, frame.serial));
        has_returned && self.changes >= CLONE_CHANGES
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silence_and_a_wrong_clock_are_faults_on_every_live_carrier() {
        let manual = Link { behind_seconds: 5, ..Link::default() };
        let folder = Link { folder: "/gateway".into(), ..manual.clone() };
        let one_way = |end: OneWay| Link { one_way: Some(end.into()), ..folder.clone() };
        for (link, seconds) in [
            (Link { direct: true, ..manual.clone() }, Some(31)),
            (Link { broker: Some(Default::default()), ..manual.clone() }, Some(31)),
            (Link { behind_seconds: 100, ..folder.clone() }, Some(101)),
            (one_way(OneWay::Receive), Some(76)),
            (one_way(OneWay::Send), None),
            (manual, None),
        ] {
            let (health, start) = (Health::default(), Instant::now());
            let is_silent = |second: &u64| {
                health.check_silence(0, &link, start + Duration::from_secs(*second));
                health.worst(0).is_some_and(|fault| fault.code == "site_unreachable")
            };
            assert_eq!((0..200).find(is_silent), seconds);
            health.note_arrival(&Frame::default(), 0);
            assert_eq!(health.worst(0), None);
            health.note_arrival(&Frame { sent_ms: CLOCK_MS_MAX + 1, ..Frame::default() }, 0);
            assert_eq!(health.worst(0).unwrap().code, "site_clock");
        }
    }

    #[test]
    fn only_two_runs_that_both_go_on_are_a_clone() {
        let accepts = |frames: &[(u64, u64)]| {
            let health = Health::default();
            frames.iter().all(|&(run, serial)| health.hear(&Frame { run, serial, ..Frame::default() }))
        };
        assert!(accepts(&[(1, 1), (2, 1), (1, 2), (2, 2), (3, 1), (2, 3), (3, 2)]), "failovers with a late frame");
        assert!(accepts(&[(1, 5), (2, 1), (1, 3), (2, 2), (1, 4), (2, 3), (1, 5)]), "old frames again");
        assert!(!accepts(&[(1, 1), (2, 1), (1, 2), (2, 2), (1, 3)]));
    }
}
