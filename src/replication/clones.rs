//! Tells a data node of a pair from a copy of its machine. Both have the same number and certificate, so they differ only in when
//! their process started. The original is the one that answers at the member's address. A copy of the memory has even the same
//! process, and shows by a second link to the same address.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_core::failover::Member;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::limits::{CLONE_SHOWN_MS, CLONES_MAX};

/// A member's process: its number, and when it started.
pub(super) type Process = (Member, u64);

/// A process that speaks as a member while another one answers at that member's address.
struct Suspect {
    since: Instant,
    heard: Instant,
    /// That has lasted longer than a link to a dead process stays up, so it is not the original after a restart.
    is_clone: bool,
}

/// Stands for a copy of a member's memory.
const SAME_PROCESS: u64 = u64::MAX;

#[derive(Default)]
pub(super) struct Clones {
    /// When this process started, in Unix milliseconds.
    pub(super) started_ms: u64,
    /// When the process started that answered last at each member's address.
    originals: Mutex<BTreeMap<Member, u64>>,
    suspects: Mutex<BTreeMap<Process, Suspect>>,
    links_opened: AtomicU64,
    /// The newest control link of each process to each of this node's addresses, and when it was heard.
    newest_links: Mutex<BTreeMap<(Process, String), (u64, Instant)>>,
}

impl Clones {
    pub(super) fn new(started_ms: u64) -> Self {
        Self { started_ms, ..Self::default() }
    }

    /// This process has answered at its member's address.
    pub(super) fn note_original(&self, process: Process) {
        self.originals.lock().insert(process.0, process.1);
        self.suspects.lock().remove(&process);
    }

    /// Whether the member's version names its process.
    pub(super) fn is_identified(&self, member: Member) -> bool {
        self.originals.lock().get(&member).is_some_and(|started_ms| *started_ms != 0)
    }

    /// Whether a process that was heard just now counts as its member. `is_reached` tells whether the link to the member's address is
    /// up, and `patience` is longer than such a link survives its process.
    pub(super) fn admits(&self, process: Process, is_reached: impl FnOnce() -> bool, patience: Duration) -> bool {
        if self.originals.lock().get(&process.0).is_none_or(|started_ms| *started_ms == process.1) {
            return true;
        }
        self.suspect(process, is_reached(), patience)
    }

    /// Numbers an incoming control link.
    pub(super) fn open_link(&self) -> u64 {
        self.links_opened.fetch_add(1, Ordering::Relaxed)
    }

    /// Notes a message on the control link that `process` has opened to the address `dialled`. A process uses only its newest one.
    pub(super) fn note_message(&self, (process, dialled): (Process, &str), link: u64, patience: Duration) {
        let (now, mut links) = (Instant::now(), self.newest_links.lock());
        links.retain(|_, (_, heard)| now - *heard < patience / 2);
        let newest = links.entry((process, dialled.to_owned())).or_insert((link, now));
        if link >= newest.0 {
            *newest = (link, now);
        } else if process.1 != 0 {
            self.suspect((process.0, SAME_PROCESS), true, patience);
        }
    }

    /// Watches a process that is not known as the original. Returns whether it counts as its member.
    fn suspect(&self, process: Process, is_reached: bool, patience: Duration) -> bool {
        let (now, mut suspects) = (Instant::now(), self.suspects.lock());
        suspects.retain(|_, it| now - it.heard < if it.is_clone { shown_for() } else { patience / 2 });
        if !is_reached && !suspects.get(&process).is_some_and(|it| it.is_clone) {
            suspects.remove(&process);
            return true;
        }
        if suspects.len() < CLONES_MAX || suspects.contains_key(&process) {
            let suspect = suspects.entry(process).or_insert(Suspect { since: now, heard: now, is_clone: false });
            suspect.heard = now;
            if now - suspect.since >= patience && !std::mem::replace(&mut suspect.is_clone, true) {
                tracing::error!(member = process.0, "two machines run as the same member of the pair: stop the copy");
            }
        }
        false
    }

    /// The members of which a clone is running.
    pub(super) fn members(&self) -> Vec<Member> {
        let suspects = self.suspects.lock();
        let running = suspects.iter().filter(|(_, it)| it.is_clone && it.heard.elapsed() < shown_for());
        running.map(|((member, _), _)| *member).collect()
    }
}

const fn shown_for() -> Duration {
    Duration::from_millis(CLONE_SHOWN_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    const PATIENCE: Duration = Duration::from_secs(3);

    /// Whether each of so many heartbeats was admitted.
    async fn beat(clones: &Clones, process: Process, is_reached: bool, count: usize) -> Vec<bool> {
        let mut admitted = Vec::new();
        for _ in 0..count {
            admitted.push(clones.admits(process, || is_reached, PATIENCE));
            tokio::time::advance(Duration::from_millis(250)).await;
        }
        admitted
    }

    #[tokio::test(start_paused = true)]
    async fn a_clone_is_refused_while_it_runs_even_if_the_original_stops() {
        let clones = Clones::default();
        clones.note_original((2, 100));
        assert_eq!(beat(&clones, (2, 200), true, 13).await, [false; 13]);
        assert_eq!(clones.members(), [2]);
        assert_eq!(beat(&clones, (2, 100), true, 1).await, [true]);
        assert_eq!(beat(&clones, (2, 200), false, 100).await, [false; 100]);
        assert_eq!(beat(&clones, (2, 300), false, 1).await, [true], "the original has restarted");
        assert_eq!(clones.members(), [2]);
        tokio::time::advance(shown_for()).await;
        assert!(clones.members().is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn two_lasting_links_of_one_process_to_one_address_are_a_clone() {
        // Two networks; a new link, while a partition holds the old one's messages; a copy of the memory.
        for (old_address, old_beats, members) in [("b:1", 20, vec![]), ("a:1", 3, vec![]), ("a:1", 20, vec![2])] {
            let clones = Clones::default();
            let (old, new) = (clones.open_link(), clones.open_link());
            for beat in 0..20 {
                clones.note_message(((2, 100), "a:1"), new, PATIENCE);
                if beat >= 20 - old_beats {
                    clones.note_message(((2, 100), old_address), old, PATIENCE);
                }
                tokio::time::advance(Duration::from_millis(250)).await;
            }
            assert_eq!(clones.members(), members);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn neither_a_restart_nor_a_late_message_is_a_clone() {
        let clones = Clones::default();
        clones.note_original((2, 100));
        assert_eq!(beat(&clones, (2, 200), true, 4).await, [false; 4], "the old link is still up");
        assert_eq!(beat(&clones, (2, 200), false, 20).await, [true; 20]);
        clones.note_original((2, 200));
        for _ in 0..3 {
            assert_eq!(beat(&clones, (2, 100), true, 1).await, [false]);
            tokio::time::advance(PATIENCE).await;
            assert!(clones.members().is_empty());
        }
    }
}
