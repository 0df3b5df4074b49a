//! Collects changes of presence for selective sessions while a crowd arrives. Each of them gets a frame of its own, and a frame
//! per page and second would slow down the pages that are still connecting.

use foldhash::HashMap;
use holdfast_core::ids::UserId;

use crate::limits::{PRESENCE_CROWD_CHANGES, PRESENCE_CROWD_TICKS};

/// A person, and whether they are online now.
pub(super) type Presence = (UserId, bool);

#[derive(Default)]
pub(super) struct PresenceBatch {
    latest: HashMap<UserId, bool>,
    ticks: u32,
}

impl PresenceBatch {
    /// Adds the changes of one tick, and returns those that are due. Somebody who came and left is included, because a page may have
    /// begun to watch them in between.
    pub(super) fn tick(&mut self, changes: &[Presence]) -> HashMap<UserId, bool> {
        self.latest.extend(changes.iter().copied());
        self.ticks += 1;
        if changes.len() >= PRESENCE_CROWD_CHANGES && self.ticks < PRESENCE_CROWD_TICKS {
            return HashMap::default();
        }
        std::mem::take(self).latest
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn arrivals(ids: std::ops::Range<u64>) -> Vec<Presence> {
        ids.map(|id| (UserId(id), true)).collect()
    }

    #[test]
    fn a_few_are_reported_at_once_and_a_crowd_when_it_ends() {
        let mut batch = PresenceBatch::default();
        assert_eq!(batch.tick(&arrivals(0..99)).len(), 99);
        assert!(batch.tick(&arrivals(100..200)).is_empty());
        let due = batch.tick(&[(UserId(100), false)]);
        assert_eq!((due.len(), due[&UserId(100)], due[&UserId(101)]), (100, false, true));
        assert!(batch.tick(&[]).is_empty());
    }

    #[test]
    fn a_lasting_crowd_is_reported_every_ten_ticks() {
        let mut batch = PresenceBatch::default();
        let due = (1..=25).map(|tick| (tick, batch.tick(&arrivals(tick * 100..tick * 100 + 100)).len()));
        assert_eq!(due.filter(|(_, count)| *count > 0).collect::<Vec<_>>(), [(10, 1_000), (20, 1_000)]);
    }
}
