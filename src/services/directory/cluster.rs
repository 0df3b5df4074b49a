//! Directories in a cluster: the leader syncs them and every node signs people in, so their state combines what all nodes know.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::DirectoryState;
use crate::limits::DIRECTORY_LISTED_MAX;

/// What one node knows of the directories.
#[derive(Default, Serialize, Deserialize)]
pub struct DirectoryReport {
    /// It is the node that syncs.
    pub(super) leads: bool,
    /// By the directory's id.
    pub(super) states: BTreeMap<u64, DirectoryState>,
}

/// The leader's state of a directory, or without a leader this node's, with the trouble and the refused people of the other nodes.
pub(super) fn combine(id: u64, own: &DirectoryReport, others: &[DirectoryReport]) -> DirectoryState {
    let mut reports: Vec<_> = std::iter::once(own).chain(others).collect();
    reports.sort_by_key(|report| !report.leads);
    let mut states = reports.into_iter().filter_map(|report| report.states.get(&id));
    let mut combined = states.next().cloned().unwrap_or_default();
    for state in states {
        combined.standby_trouble = combined.standby_trouble.or_else(|| state.trouble.clone());
        for person in &state.waiting {
            if combined.waiting.len() < DIRECTORY_LISTED_MAX && !combined.waiting.contains(person) {
                combined.waiting.push(person.clone());
            }
        }
    }
    combined
}

#[cfg(test)]
mod tests {
    use super::super::Cause;
    use super::*;

    #[test]
    fn a_follower_shows_the_leaders_sync_and_its_own_trouble_beside_it() {
        let report = |leads, state| DirectoryReport { leads, states: [(7, state)].into() };
        let own = report(false, DirectoryState { trouble: Some(Cause::Timeout.of("here")), ..Default::default() });
        let leader = report(true, DirectoryState { people: 40, ..Default::default() });
        let shown = combine(7, &own, &[report(false, DirectoryState::default()), leader]);
        assert_eq!((shown.people, shown.trouble.is_none()), (40, true));
        assert_eq!(shown.standby_trouble.map(|trouble| trouble.code), Some(Cause::Timeout));
        assert!(combine(7, &own, &[]).trouble.is_some());
    }
}
