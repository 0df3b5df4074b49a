//! Whether the data may be a rolled-back copy. Each leader compares it with the backup targets, and the nodes pass on its verdict.

use std::collections::BTreeSet;
use std::path::PathBuf;

use holdfast_base::ops::durable_file::{create_private_dir, remove_durably};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::bootstrap::blocking;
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

#[derive(Default)]
pub(crate) struct RollbackCheck {
    verdict: Mutex<Verdict>,
    /// See [`Group::uncompared_targets`]; `None` until the file has been read.
    uncompared: Mutex<Option<BTreeSet<String>>>,
}

impl RollbackCheck {
    pub(crate) fn verdict(&self) -> Verdict {
        *self.verdict.lock()
    }

    /// Adopts another node's verdict if it is later, and of the current `epoch`.
    pub(crate) fn merge(&self, reported: Verdict, epoch: u64) {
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
    /// Sets the verdict of this node, which leads in `epoch`.
    pub fn set_rollback_excluded(&self, epoch: u64, is_excluded: bool) {
        self.context.exchange.rollback_check.decide(epoch, is_excluded);
    }

    /// Whether the present leader has excluded a rollback. The other nodes may have been rolled back since an earlier one did.
    #[must_use]
    pub fn is_rollback_excluded(&self) -> bool {
        let verdict = self.context.exchange.rollback_check.verdict();
        verdict.is_excluded && verdict.epoch == self.node.projection().applied().epoch
    }

    fn uncompared_path(&self) -> PathBuf {
        self.context.place.data.join("backup").join("uncompared-targets.json")
    }

    /// The backup targets that have been enabled since a rollback was last excluded. They are stored, so that neither removing one nor a
    /// restart passes for a comparison.
    #[must_use]
    pub fn uncompared_targets(&self) -> BTreeSet<String> {
        // A damaged file stands for a target that nobody can compare.
        let read = || read_json(&self.uncompared_path()).unwrap_or_else(|_| Some(BTreeSet::from([String::new()])));
        self.context.exchange.rollback_check.uncompared.lock().get_or_insert_with(|| read().unwrap_or_default()).clone()
    }

    /// Adds the enabled targets to [`Self::uncompared_targets`], or clears those once a rollback is excluded.
    pub async fn track_uncompared_targets(&self, enabled: BTreeSet<String>) {
        let (known, path) = (self.uncompared_targets(), self.uncompared_path());
        let targets = if self.is_rollback_excluded() { BTreeSet::new() } else { &known | &enabled };
        if targets == known {
            return;
        }
        *self.context.exchange.rollback_check.uncompared.lock() = Some(targets.clone());
        let store = move || match targets.is_empty() {
            true => remove_durably(&path),
            false => path.parent().map_or(Ok(()), create_private_dir).and_then(|()| write_json(&path, &targets)),
        };
        if let Err(error) = blocking(&self.context, store).await {
            tracing::warn!(%error, "cannot record which backup targets are yet to be compared");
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
