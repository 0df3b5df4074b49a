//! Whether the data may be a rolled-back copy. Each leader compares it with the backup targets, and the nodes pass on its verdict.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_base::ops::durable_file::create_private_dir;
use parking_lot::{MappedMutexGuard, Mutex, MutexGuard};
use serde::{Deserialize, Serialize};

use crate::bootstrap::blocking;
use crate::limits::CLOCK_JUMP_MS;
use crate::rejoin::{read_json, write_json};
use crate::service::Group;

/// A leader's verdict. The greater of two is the later one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Verdict {
    epoch: u64,
    /// How often it has changed.
    revision: u64,
    is_excluded: bool,
}

/// What must outlast a backup target's removal, a restart and a change of leader. It is in `backup/rollback-doubts.json`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct RollbackDoubts {
    /// The targets that have been enabled since a rollback was last excluded.
    pub uncompared: BTreeSet<String>,
    /// When the newest backup with lost records was made, and when a leader first saw it, in Unix milliseconds.
    pub loss: Option<(u64, u64)>,
}

struct Doubts {
    current: RollbackDoubts,
    stored: RollbackDoubts,
    /// The last write has failed.
    is_failing: bool,
}

#[derive(Default)]
pub(crate) struct RollbackCheck {
    verdict: Mutex<Verdict>,
    /// When this node last gave the verdict, in Unix milliseconds.
    decided_ms: AtomicU64,
    /// `None` until the file has been read.
    doubts: Mutex<Option<Doubts>>,
}

impl RollbackCheck {
    pub(crate) fn verdict(&self) -> Verdict {
        *self.verdict.lock()
    }

    /// Adopts another node's verdict if it is later, and of the current `epoch`.
    fn merge(&self, reported: Verdict, epoch: u64) {
        let mut verdict = self.verdict.lock();
        if reported.epoch == epoch && (verdict.epoch != epoch || reported > *verdict) {
            *verdict = reported;
        }
    }

    fn decide(&self, epoch: u64, is_excluded: bool) {
        let mut verdict = self.verdict.lock();
        if (verdict.epoch, verdict.is_excluded) != (epoch, is_excluded) {
            *verdict = Verdict { epoch, revision: verdict.revision.saturating_add(1), is_excluded };
        }
    }
}

impl Group {
    /// Sets the verdict that this node, which leads in `epoch`, has reached at `at_ms`.
    pub fn set_rollback_excluded(&self, epoch: u64, at_ms: u64, is_excluded: bool) {
        let check = &self.context.exchange.rollback_check;
        check.decide(epoch, is_excluded);
        check.decided_ms.store(at_ms, Ordering::Release);
    }

    /// Whether the present leader has excluded a rollback. The other nodes may have been rolled back since an earlier one did.
    #[must_use]
    pub fn is_rollback_excluded(&self) -> bool {
        let check = &self.context.exchange.rollback_check;
        let age_ms = holdfast_base::clock::now_ms().abs_diff(check.decided_ms.load(Ordering::Acquire));
        let (verdict, is_stale) = (check.verdict(), self.node.leads() && age_ms > CLOCK_JUMP_MS);
        verdict.is_excluded && verdict.epoch == self.node.projection().applied().epoch && !is_stale
    }

    fn doubts_path(&self) -> PathBuf {
        self.context.place.data.join("backup").join("rollback-doubts.json")
    }

    fn doubts(&self) -> MappedMutexGuard<'_, Doubts> {
        // A damaged file stands for a target that nobody can compare.
        let damaged = |_| Some(RollbackDoubts { uncompared: BTreeSet::from([String::new()]), loss: None });
        let read = || {
            let stored = read_json(&self.doubts_path()).unwrap_or_else(damaged).unwrap_or_default();
            Doubts { current: stored.clone(), stored, is_failing: false }
        };
        MutexGuard::map(self.context.exchange.rollback_check.doubts.lock(), |doubts| doubts.get_or_insert_with(read))
    }

    /// This node's doubts.
    #[must_use]
    pub fn rollback_doubts(&self) -> RollbackDoubts {
        self.doubts().current.clone()
    }

    /// Takes in another node's report. A leader adopts no targets: a node that was away may name one that has since been compared.
    pub(crate) fn merge_rollback_check(&self, verdict: Verdict, reported: &RollbackDoubts) {
        self.context.exchange.rollback_check.merge(verdict, self.node.projection().applied().epoch);
        let adopts_targets = !self.node.leads() && !self.is_rollback_excluded();
        let doubts = &mut self.doubts().current;
        doubts.uncompared.extend(reported.uncompared.iter().filter(|_| adopts_targets).cloned());
        doubts.loss = doubts.loss.max(reported.loss);
    }

    /// Notes that a backup of this time has lost records. Returns whether it is the newest such backup so far.
    pub fn note_loss(&self, made_ms: u64) -> bool {
        let doubts = &mut self.doubts().current;
        let is_newest = doubts.loss.is_none_or(|(known_ms, _)| known_ms < made_ms);
        if is_newest {
            doubts.loss = Some((made_ms, holdfast_base::clock::now_ms()));
        }
        is_newest
    }

    /// Adds the enabled targets to the uncompared ones, or clears those once a rollback is excluded, and stores the doubts.
    pub async fn track_rollback_doubts(&self, enabled: BTreeSet<String>) {
        let (is_excluded, path) = (self.is_rollback_excluded(), self.doubts_path());
        let changed = {
            let Doubts { current: doubts, stored, .. } = &mut *self.doubts();
            doubts.uncompared = if is_excluded { BTreeSet::new() } else { &doubts.uncompared | &enabled };
            (doubts != stored).then(|| doubts.clone())
        };
        let Some(doubts) = changed else { return };
        let store = move || {
            path.parent().map_or(Ok(()), create_private_dir)?;
            write_json(&path, &doubts).map(|()| doubts)
        };
        let outcome = blocking(&self.context, store).await;
        let mut doubts = self.doubts();
        let was_failing = std::mem::replace(&mut doubts.is_failing, outcome.is_err());
        match outcome {
            Ok(stored) => doubts.stored = stored,
            Err(error) if !was_failing => tracing::warn!(%error, "cannot write rollback-doubts.json; retrying"),
            Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_withdrawn_verdict_is_not_revived_by_a_node_that_missed_it() {
        let (leader, follower) = <(RollbackCheck, RollbackCheck)>::default();
        leader.decide(7, true);
        follower.merge(leader.verdict(), 7);
        assert!(follower.verdict().is_excluded);
        leader.decide(7, false);
        leader.merge(follower.verdict(), 7);
        follower.merge(leader.verdict(), 7);
        assert_eq!((leader.verdict().is_excluded, follower.verdict().is_excluded), (false, false));
        leader.decide(8, true);
        follower.merge(leader.verdict(), 7);
        assert!(!follower.verdict().is_excluded);
    }
}
