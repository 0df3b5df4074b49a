//! `pair/unmerged.json`: which nodes have unmerged data in quarantine. Every node stores and passes on what it has heard, so the
//! knowledge outlasts that node's shutdown and a change of leader.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use holdfast_core::failover::Member;
use parking_lot::Mutex;

use crate::rejoin::{read_json, write_json};

/// A counter per node, which is odd while the node has unmerged data. Only that node increments it, and the highest value wins.
pub(crate) type Counters = BTreeMap<Member, u64>;

pub(crate) struct Keepers {
    path: PathBuf,
    known: Mutex<Counters>,
    stored: Mutex<Counters>,
}

impl Keepers {
    pub(crate) fn open(pair_dir: &Path) -> Self {
        let path = pair_dir.join("unmerged.json");
        let read =
            read_json(&path).inspect_err(|error| tracing::warn!(%error, "cannot read the nodes with unmerged data"));
        let known: Counters = read.ok().flatten().unwrap_or_default();
        Self { path, stored: known.clone().into(), known: known.into() }
    }

    pub(crate) fn contains(&self, node: Member) -> bool {
        self.known.lock().get(&node).is_some_and(|counter| counter % 2 == 1)
    }

    /// Takes in what another node knows.
    pub(crate) fn merge(&self, heard: &Counters) {
        let mut known = self.known.lock();
        for (node, counter) in heard {
            let own = known.entry(*node).or_default();
            *own = (*own).max(*counter);
        }
    }

    /// Brings this node's own counter up to date, and returns all.
    pub(crate) fn report(&self, me: Member, has_unmerged: bool) -> Counters {
        let mut known = self.known.lock();
        let counter = known.get(&me).copied().unwrap_or(0);
        if counter % 2 != u64::from(has_unmerged) {
            known.insert(me, counter.saturating_add(1));
        }
        known.clone()
    }

    /// Writes the file if it is out of date. Blocks.
    pub(crate) fn store(&self) {
        let mut stored = self.stored.lock();
        let known = self.known.lock().clone();
        if known != *stored {
            match write_json(&self.path, &known) {
                Ok(()) => *stored = known,
                Err(error) => tracing::warn!(%error, "cannot store the nodes with unmerged data"),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_third_node_learns_it_and_only_the_keeper_ends_it() {
        let dir = tempfile::tempdir().unwrap();
        let [keeper, second, third] = [(); 3].map(|()| Keepers::open(dir.path()));
        second.merge(&keeper.report(1, true));
        third.merge(&second.report(2, false));
        third.store();
        assert!(Keepers::open(dir.path()).contains(1) && !third.contains(2));
        third.merge(&keeper.report(1, false));
        third.merge(&second.report(2, false));
        assert!(!third.contains(1));
    }
}
