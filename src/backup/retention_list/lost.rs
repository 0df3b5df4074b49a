//! What a running server has lost of a list, as after a forced recovery or a rolled-back machine.

use holdfast_core::keys::Key;
use holdfast_core::retention::commands::PolicyChange;
use holdfast_core::retention::manifest::Manifest;
use holdfast_core::retention::policy;
use holdfast_core::rows::Value;
use holdfast_core::view::{View, ViewError};

use super::RetentionList;

impl RetentionList {
    /// The holds, erasures and longer periods that a state lacks. Releases, shorter periods and expiry are left out: the list may be
    /// from the losing side of a split, and losing those destroys nothing.
    ///
    /// Policies are compared by their times, so only those of another history count.
    pub(crate) fn lost_in(mut self, state: &dyn View, is_other_history: bool) -> Result<Manifest, ViewError> {
        let doubtful = self.fit_to(state)?;
        self.leave_out(&doubtful);
        let (mut lost, mut has_rule, now_ms) = (Manifest::default(), false, holdfast_base::clock::now_ms());
        for entry in self.manifest.entries {
            let Some((key, listed)) = entry.row() else { continue };
            let here = state.get(&key)?;
            let is_lost = match (key, &listed, &here) {
                (_, Value::Hold(listed), Some(Value::Hold(here))) => {
                    !listed.released && listed.changed_ms > here.changed_ms
                }
                (_, Value::Hold(listed), _) => !listed.released,
                (_, Value::Erased(listed), Some(Value::Erased(here))) => listed.messages && !here.messages,
                (Key::Policy(target), Value::Policy(listed), _) if is_other_history => {
                    let is_newer = !matches!(&here, Some(Value::Policy(here)) if here.changed_ms >= listed.changed_ms);
                    let mut changes = listed.schedules.iter().map(|one| PolicyChange { target, periods: one.periods });
                    changes.try_fold(is_newer, |all, change| {
                        Ok::<_, ViewError>(all && !policy::is_shorter(state, &change, now_ms)?)
                    })?
                }
                (Key::Erased(_) | Key::HoldNote(_), ..) => here.is_none(),
                (Key::HeldMember(channel, user), ..) => {
                    here.is_none() && state.get(&Key::Member(channel, user))?.is_none()
                }
                _ => false,
            };
            has_rule |= is_lost
                && !matches!(key, Key::HoldNote(_))
                && (is_other_history || !matches!(key, Key::HeldMember(..)));
            lost.entries.extend(is_lost.then_some(entry));
        }
        Ok(if has_rule { Manifest { import_links: self.manifest.import_links, ..lost } } else { Manifest::default() })
    }
}
