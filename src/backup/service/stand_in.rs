//! The active node helps out where the standby, whose work the backups are, makes none: a disk may be in the active's machine only.
//! In a cluster, a node that reaches a target serves it if the backup node does not. Must never work beside another node on one repository.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use holdfast_core::rows::BackupTarget;
use holdfast_replication::TargetAccess;

use super::due::Plan;
use super::{BackupService, others};
use crate::limits::BACKUP_TAKE_OVER_MS;

/// Since when something is due that the standby has not done, in Unix milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Overdue(Option<u64>);

impl Overdue {
    /// Notes what the newest look, of `looked_ms`, says; whether the standby has had its time.
    fn note(&mut self, is_due: bool, (looked_ms, now_ms): (u64, u64)) -> bool {
        if !is_due {
            self.0 = None;
            return false;
        }
        let since = *self.0.get_or_insert(now_ms);
        // An older look does not show what the standby has done since.
        looked_ms >= since + BACKUP_TAKE_OVER_MS
    }
}

/// The lowest of the nodes that reach a target best, if they reach it better than the backup node is known to.
fn choose_stand_in(backup_node: u16, access: &BTreeMap<u16, TargetAccess>) -> Option<u16> {
    let (node, best) = access.iter().max_by_key(|(node, access)| (**access, Reverse(**node)))?;
    (best > access.get(&backup_node)?).then_some(*node)
}

impl BackupService {
    /// Tells the other nodes of a cluster which targets this one could serve.
    pub(super) fn report_targets(&self) {
        let access = |(name, held): (&String, &super::Held)| {
            let access = match held.look.as_ref().filter(|_| self.0.options.node.serves())? {
                look if look.error.is_some() => TargetAccess::Unreachable,
                look if look.on_data_disk => TargetAccess::OnDataDisk,
                _ => TargetAccess::Reachable,
            };
            Some((name.clone(), access))
        };
        self.0.options.pair.report_targets(self.0.held.lock().iter().filter_map(access).collect());
    }

    /// In a cluster: the node that serves a target in place of the backup node.
    pub(super) fn stand_in_for(&self, target: &str) -> Option<u16> {
        let group = &self.0.options.pair;
        choose_stand_in(group.cluster()?.backup_node()?, &group.access_to(target))
    }

    /// Whether this node makes the backup that is due on a target, although another node has the duty.
    pub(super) async fn stands_in(&self, target: &BackupTarget, (plan, now): (&Plan, u64)) -> bool {
        if !self.0.duty.lock().is_of_standby() {
            return self.stand_in_for(&target.name) == Some(self.0.options.member);
        }
        {
            let mut held = self.0.held.lock();
            let Some(held) = held.get_mut(&target.name) else { return false };
            let looked_ms = held.look.as_ref().filter(|look| look.error.is_none()).map(|look| look.at_ms);
            let is_due = looked_ms.is_some() && plan.due(&target.name, &held.done(now), now).is_some();
            if !held.overdue.note(is_due, (looked_ms.unwrap_or(0), now)) {
                return false;
            }
        }
        // It may be at work there, for hours.
        let Some(Ok(told)) = self.0.options.pair.other_jobs().await.map(|other| other.jobs) else { return false };
        let is_busy = told.iter().filter_map(|job| others::heard(job, 0)).any(|job| job.is_live_on(&target.name));
        if is_busy && let Some(held) = self.0.held.lock().get_mut(&target.name) {
            held.overdue = Overdue::default();
        }
        !is_busy
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_node_stands_in_if_it_reaches_the_target_better() {
        use TargetAccess::{OnDataDisk, Reachable, Unreachable};
        let chosen = |access: &[TargetAccess]| choose_stand_in(3, &(1..).zip(access.iter().copied()).collect());
        assert_eq!(chosen(&[Reachable, Reachable, Unreachable]), Some(1));
        assert_eq!(chosen(&[OnDataDisk, Reachable, OnDataDisk]), Some(2), "the others have an empty mount point");
        assert_eq!((chosen(&[Reachable; 3]), chosen(&[Unreachable; 3])), (None, None));
        assert_eq!(chosen(&[Reachable; 2]), None, "the backup node has not reported");
    }

    #[test]
    fn the_standby_has_its_time_and_only_a_look_after_it_counts() {
        let mut overdue = Overdue::default();
        let second = 1_000;
        assert!(!overdue.note(true, (0, 100 * second)), "just due");
        assert!(!overdue.note(true, (99 * second, 150 * second)), "seen before it was due");
        assert!(overdue.note(true, (150 * second, 151 * second)), "still due long after");
        assert!(!overdue.note(false, (160 * second, 161 * second)), "done");
        assert!(!overdue.note(true, (160 * second, 162 * second)), "due again: it begins anew");
    }
}
