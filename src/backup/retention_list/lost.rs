//! What a running server has lost of a list, as after a forced recovery or a rolled-back machine.

use holdfast_core::keys::Key;
use holdfast_core::retention::commands::PolicyChange;
use holdfast_core::retention::manifest::{Manifest, ManifestEntry};
use holdfast_core::retention::policy::{self, Chain};
use holdfast_core::retention::row::{Hold, Policy, Schedule};
use holdfast_core::retention::{clock, holds};
use holdfast_core::rows::Value;
use holdfast_core::view::{Changes, View, ViewError, ViewExt as _};

use super::RetentionList;

/// Compares the rows of a list with a state.
struct Comparison<'a> {
    state: &'a dyn View,
    /// The state with the list's policies.
    listed: Changes<'a>,
    is_other_history: bool,
    now_ms: u64,
}

impl RetentionList {
    /// The holds, erasures and longer periods that a state lacks. Releases, shorter periods and expiry are left out: the list may be
    /// from the losing side of a split, and losing those destroys nothing.
    ///
    /// Only the policies of another history count, because the state may have shortened its own since.
    pub(crate) fn lost_in(mut self, state: &dyn View, is_other_history: bool) -> Result<Manifest, ViewError> {
        let doubtful = self.fit_to(state)?;
        self.leave_out(&doubtful);
        let mut listed = Changes::new(state);
        for (key, row) in self.manifest.entries.iter().filter_map(ManifestEntry::row) {
            if matches!(key, Key::Policy(_)) {
                listed.put(key, row)?;
            }
        }
        let comparison = Comparison { state, listed, is_other_history, now_ms: holdfast_base::clock::now_ms() };
        let (mut lost, mut has_rule, active) = (Manifest::default(), false, holds::active(state)?);
        for entry in self.manifest.entries {
            let Some((key, listed)) = entry.row() else { continue };
            // A site merges the cells, not the row, and gets its lost changes back from its peers.
            let Some(row) = comparison.lost_row(key, listed, entry.cells.is_empty())? else { continue };
            has_rule |= match key {
                Key::HoldNote(_) => false,
                Key::HeldMember(_, user) => is_other_history && active.iter().any(|(_, hold)| hold.names(user.0)),
                _ => true,
            };
            lost.entries.push(ManifestEntry { value: row.encode().into(), ..entry });
        }
        Ok(if has_rule { Manifest { import_links: self.manifest.import_links, ..lost } } else { Manifest::default() })
    }
}

impl Comparison<'_> {
    /// The row to merge into the state. With `joins`, that includes what a later change of the same row lacks.
    fn lost_row(&self, key: Key, listed: Value, joins: bool) -> Result<Option<Value>, ViewError> {
        let here = self.state.get(&key)?;
        let is_lost = match (key, &listed, &here) {
            (_, Value::Hold(listed), Some(Value::Hold(here))) => {
                let is_wider = joins && !here.released && !includes(here, listed);
                !listed.released && (listed.changed_ms > here.changed_ms || is_wider)
            }
            (_, Value::Hold(listed), _) => !listed.released,
            (_, Value::Erased(listed), Some(Value::Erased(here))) => listed.messages && !here.messages,
            (Key::Policy(target), Value::Policy(listed), _) if self.is_other_history => {
                return Ok(self.lost_policy(target, listed, joins)?.map(Value::from));
            }
            (Key::Erased(_) | Key::HoldNote(_), ..) => here.is_none(),
            (Key::HeldMember(channel, user), ..) => {
                here.is_none() && self.state.get(&Key::Member(channel, user))?.is_none()
            }
            _ => false,
        };
        Ok(is_lost.then_some(listed))
    }

    fn lost_policy(&self, target: u64, listed: &Policy, joins: bool) -> Result<Option<Policy>, ViewError> {
        let here = self.state.row::<Policy>(Key::Policy(target))?;
        let mut replaces = here.as_ref().is_none_or(|here| here.changed_ms < listed.changed_ms);
        for schedule in &listed.schedules {
            let change = PolicyChange { target, periods: schedule.periods };
            replaces &= !policy::is_shorter(self.state, &change, self.now_ms)?;
        }
        if replaces || !joins {
            return Ok(replaces.then(|| listed.clone()));
        }
        // Of several schedules, the longest periods apply. A target without one inherits.
        let inherited = || Policy { schedules: vec![Schedule::default()], changed_ms: 0 };
        let Policy { mut schedules, changed_ms } = here.map_or_else(inherited, |here| Policy::clone(&here));
        let added = Vec::from_iter(listed.schedules.iter().filter(|one| !schedules.contains(one)).copied());
        if added.is_empty() || !self.is_ever_longer(target)? {
            return Ok(None);
        }
        schedules.extend(added);
        Ok(Some(Policy { schedules, changed_ms: changed_ms.max(listed.changed_ms) }))
    }

    /// Whether the list gives a target a longer period than the state does, now or after a pending change.
    fn is_ever_longer(&self, target: u64) -> Result<bool, ViewError> {
        let (here, listed) = (Chain::of(self.state, target)?, Chain::of(&self.listed, target)?);
        let next = |at_ms: &u64| [&here, &listed].into_iter().filter_map(|chain| chain.next_change_ms(*at_ms)).min();
        let mut times = std::iter::successors(Some(clock::trusted_ms(self.state, self.now_ms)?), next);
        Ok(times.any(|at_ms| here.at(at_ms).longest(listed.at(at_ms)) != here.at(at_ms)))
    }
}

/// Whether a hold covers all that another does.
fn includes(hold: &Hold, other: &Hold) -> bool {
    other.channels.iter().all(|channel| hold.channels.binary_search(channel).is_ok())
        && other.users.iter().all(|user| hold.names(*user))
        && hold.from_ms <= other.from_ms
        && (hold.until_ms == 0 || (1..=hold.until_ms).contains(&other.until_ms))
}

#[cfg(test)]
mod tests {
    use holdfast_core::limits::DAY_MS;
    use holdfast_core::retention::manifest;
    use holdfast_core::retention::policy::CHANNELS;
    use holdfast_core::retention::row::RetentionPeriods;
    use holdfast_core::view::Write;
    use holdfast_store::projection::memory_view::MemoryView;

    use super::*;

    fn state(key: Key, row: Option<Value>) -> MemoryView {
        let mut state = MemoryView::new();
        state.commit(&[Write { key, before: None, after: row }]);
        state
    }

    fn lost(key: Key, here: Option<Value>, listed: Value) -> Option<Value> {
        let manifest = manifest::read(&state(key, Some(listed))).unwrap();
        let lost = RetentionList { manifest, ..RetentionList::default() }.lost_in(&state(key, here), true).unwrap();
        Some(lost.entries.first()?.row()?.1)
    }

    fn periods((delete_after_days, preserve_days): (u32, u32)) -> RetentionPeriods {
        RetentionPeriods { delete_after_days, preserve_days }
    }

    #[test]
    fn a_lost_policy_gives_the_longer_of_each_period_now_and_later() {
        let (key, now_ms) = (Key::Policy(CHANNELS), holdfast_base::clock::now_ms());
        let policy = |earlier, later, changed_ms: u64| {
            let from_ms = now_ms + DAY_MS + changed_ms;
            let schedule = Schedule { earlier: Some(periods(earlier)), periods: Some(periods(later)), from_ms };
            Value::from(Policy { schedules: vec![schedule], changed_ms })
        };
        for (here, listed, expected) in [
            (None, policy((0, 9), (3_650, 9), 2), Some([(0, 9), (0, 9)])),
            (Some(policy((1, 2), (1, 2), 1)), policy((90, 2), (90, 1), 2), Some([(90, 2), (90, 2)])),
            (Some(policy((0, 0), (3, 0), 1)), policy((0, 0), (300, 0), 2), Some([(0, 0), (300, 0)])),
            (Some(policy((1, 1), (1, 1), 3)), policy((90, 0), (90, 0), 2), Some([(90, 1), (90, 1)])),
            (Some(policy((90, 0), (90, 0), 1)), policy((90, 0), (3, 0), 2), None),
        ] {
            let merged = lost(key, here, listed.clone());
            let chain = merged.clone().map(|row| Chain::of(&state(key, Some(row)), CHANNELS).unwrap());
            assert_eq!(chain.map(|chain| [chain.at(now_ms), chain.at(u64::MAX)]), expected.map(|all| all.map(periods)));
            assert!(merged.is_none() || lost(key, merged, listed).is_none());
        }
    }

    #[test]
    fn a_later_extension_of_a_hold_does_not_hide_a_lost_one() {
        let listed = Hold { channels: vec![1, 2], users: vec![7], from_ms: 5, changed_ms: 1, ..Hold::default() };
        let later = Hold { changed_ms: 2, ..listed.clone() };
        for (here, is_lost) in [
            (Hold { channels: vec![1, 3], ..later.clone() }, true),
            (Hold { users: Vec::new(), ..later.clone() }, true),
            (Hold { from_ms: 6, ..later.clone() }, true),
            (Hold { until_ms: 9, ..later.clone() }, true),
            (Hold { channels: vec![1, 2, 3], ..later.clone() }, false),
            (Hold { channels: vec![1], released: true, ..later }, false),
        ] {
            assert_eq!(
                lost(Key::Hold(1), Some(here.clone().into()), listed.clone().into()).is_some(),
                is_lost,
                "{here:?}"
            );
        }
    }
}
