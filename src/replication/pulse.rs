//! Whether this node still does its part. A disk that hangs gives no error, and whoever waits for it cannot say so: a thread of
//! its own looks, which touches no disk and waits for nobody.
//!
//! - The log has waited too long for its last write: the protocol is told, and an active makes room for its standby.
//! - The protocol's driver itself does not move, so the others hear nothing and go on without this node: its clients are sent
//!   to the other one.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use holdfast_core::failover::Input;
use holdfast_store::node::Node;
use tokio::time::Instant;

use super::context::Context;
use crate::limits;

/// The code of a disk that does not answer.
pub const DISK_HANGS: &str = "disk_hangs";

const LOOK: Duration = Duration::from_millis(limits::PULSE_LOOK_MS);

/// When the driver moved last, and what was found.
#[derive(Debug)]
pub(super) struct Pulse {
    origin: Instant,
    beat_ms: AtomicU64,
    stuck: AtomicBool,
    /// The disk does not answer.
    hangs: AtomicBool,
}

impl Default for Pulse {
    fn default() -> Self {
        Self {
            origin: Instant::now(),
            beat_ms: AtomicU64::new(0),
            stuck: AtomicBool::new(false),
            hangs: AtomicBool::new(false),
        }
    }
}

impl Pulse {
    /// The driver moves.
    pub(super) fn beat(&self) {
        self.beat_ms.store(self.now_ms(), Ordering::Relaxed);
    }

    /// Whether the driver has not moved for too long.
    pub(super) fn is_stuck(&self) -> bool {
        self.stuck.load(Ordering::Relaxed)
    }

    /// Whether the log has waited for the disk for too long.
    pub(super) fn disk_hangs(&self) -> bool {
        self.hangs.load(Ordering::Relaxed)
    }

    fn silence(&self) -> Duration {
        Duration::from_millis(self.now_ms().saturating_sub(self.beat_ms.load(Ordering::Relaxed)))
    }

    fn now_ms(&self) -> u64 {
        self.origin.elapsed().as_millis() as u64
    }
}

/// Looks until the pair's part ends.
pub(super) fn watch(context: Arc<Context>, node: Node) -> std::io::Result<JoinHandle<()>> {
    context.pulse.beat();
    let look = move || {
        let mut looker = Looker { context, node, moves_since: None };
        let mut last = Instant::now();
        while !looker.context.ending.is_cancelled() {
            std::thread::park_timeout(LOOK);
            // After a pause of the whole process the driver finds out by itself what has happened meanwhile.
            if std::mem::replace(&mut last, Instant::now()).elapsed() < LOOK * 5 {
                looker.look();
            }
        }
    };
    std::thread::Builder::new().name("pulse".to_owned()).spawn(look)
}

/// The same where time is simulated, so that no thread may look.
pub(super) async fn look_along(context: Arc<Context>, node: Node) {
    let mut looker = Looker { context, node, moves_since: None };
    loop {
        tokio::time::sleep(LOOK).await;
        looker.look();
    }
}

struct Looker {
    context: Arc<Context>,
    node: Node,
    /// Since when the driver moves again.
    moves_since: Option<Instant>,
}

impl Looker {
    fn look(&mut self) {
        let settings = self.context.settings.latest();
        let patience = Duration::from_millis(settings.timings().solo_after_ms.into()) * limits::PULSE_PATIENCE;
        let waited = self.node.waits_for_disk();
        let hangs = waited > patience;
        if self.context.pulse.hangs.swap(hangs, Ordering::Relaxed) != hangs {
            self.context.driver.input(Input::Hangs(hangs));
            if hangs {
                tracing::error!(
                    ms = waited.as_millis() as u64,
                    "the disk does not answer: the log waits for its last write"
                );
            } else {
                tracing::warn!("the disk answers again");
            }
        }
        // A node that is alone sends nobody away: there is no better place.
        let in_pair = settings.others(self.context.member).0.is_some();
        self.look_at_driver(in_pair && self.context.pulse.silence() > patience);
    }

    fn look_at_driver(&mut self, silent: bool) {
        let pulse = &self.context.pulse;
        if silent {
            self.moves_since = None;
            if !pulse.stuck.swap(true, Ordering::Relaxed) {
                self.node.set_stuck(true);
                self.tell_other();
                self.context.close_sessions();
                tracing::error!("the pair's part of this node does not move: the others go on without it");
            }
        } else if pulse.is_stuck() {
            let since = *self.moves_since.get_or_insert_with(Instant::now);
            if since.elapsed() >= Duration::from_millis(limits::PULSE_SETTLE_MS) {
                pulse.stuck.store(false, Ordering::Relaxed);
                self.node.set_stuck(false);
                tracing::warn!("the pair's part of this node moves again");
            }
        }
    }

    /// Clients are told the other node until the driver can tell them again who is active.
    fn tell_other(&self) {
        let settings = self.context.settings.latest();
        let other = settings.others(self.context.member).0.and_then(|peer| settings.member(peer));
        self.context.face.set(settings.client_urls(), other.map(|other| other.client_url.clone()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silence_is_counted_from_the_last_beat() {
        let pulse = Pulse::default();
        while pulse.silence() < Duration::from_millis(3) {
            std::thread::yield_now();
        }
        pulse.beat();
        assert!(pulse.beat_ms.load(Ordering::Relaxed) >= 3);
        assert!(!pulse.is_stuck());
    }
}
