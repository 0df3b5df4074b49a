//! Ties the entries of a retention list to the users, conversations and holds that they mean.
//!
//! While the log's clock is ahead of the real one, two histories give the same IDs to different things. So a list records when each of its
//! subjects was created, and is compared with a state before it is applied to it.

use std::collections::{BTreeMap, HashMap, HashSet};

use holdfast_core::chat::history::row::{ImportedAccount, ImportedChannel};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::manifest::{Manifest, ManifestEntry};
use holdfast_core::retention::row::HoldNote;
use holdfast_core::retention::scan;
use holdfast_core::rows::{self, Value};
use holdfast_core::view::{View, ViewError, ViewExt as _};

use super::RetentionList;
use crate::restore::renumber::{DERIVED, id_ms, is_redated, replacement};

type Result<T> = std::result::Result<T, ViewError>;

/// When each subject of a list was created. Stored behind the list's [`Manifest`], where version 0.3 ignores it.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Subjects {
    #[prost(btree_map = "fixed64, uint64", tag = "2")]
    created_ms: BTreeMap<u64, u64>,
}

/// The user or conversation of an entry that removes data or grants a right.
fn subject(entry: &ManifestEntry) -> Option<u64> {
    match Key::decode(&entry.key)? {
        Key::Duty(UserId(id)) | Key::Erased(UserId(id)) | Key::Floor(ChannelId(id)) | Key::Policy(id) => Some(id),
        _ => None,
    }
}

fn created_ms(view: &dyn View, id: u64) -> Result<Option<u64>> {
    if let Some(channel) = view.row::<rows::Channel>(Key::Channel(ChannelId(id)))? {
        return Ok(Some(channel.created_ms));
    }
    Ok(view.row::<rows::User>(Key::User(UserId(id)))?.map(|user| user.created_ms))
}

/// These have a new ID and an old time of creation, whatever the clock said.
fn imported(view: &dyn View) -> Result<HashSet<u64>> {
    let accounts = scan::by_id::<ImportedAccount>(view, Key::ImportedAccount).map(|found| Ok(found?.1.user));
    let channels = scan::by_id::<ImportedChannel>(view, Key::ImportedChannel).map(|found| Ok(found?.1.channel));
    accounts.chain(channels).collect()
}

impl Subjects {
    pub(crate) fn read(view: &dyn View, manifest: &Manifest) -> Result<Self> {
        let mut subjects = Self::default();
        for id in manifest.entries.iter().filter_map(subject) {
            subjects.created_ms.extend(created_ms(view, id)?.map(|at_ms| (id, at_ms)));
        }
        Ok(subjects)
    }
}

impl RetentionList {
    /// Removes the entries that mean something else than `state` has under their ID, and gives such a hold an ID of its own.
    /// Returns the subjects for which the list cannot tell; their entries stay.
    pub(crate) fn fit_to(&mut self, state: &dyn View) -> Result<HashSet<u64>> {
        let (mut others, mut doubtful) = (HashSet::new(), HashSet::new());
        for entry in &self.manifest.entries {
            let Some((id, key)) = subject(entry).zip(Key::decode(&entry.key)) else { continue };
            let Some(here_ms) = created_ms(state, id)? else { continue };
            match self.subjects.created_ms.get(&id) {
                Some(listed_ms) if *listed_ms == here_ms || is_redated(id, *listed_ms, here_ms) => {}
                Some(_) => drop(others.insert(id)),
                // Only a clock that was ahead hands out an ID twice.
                None if id & DERIVED != 0 || here_ms >= id_ms(id) => {}
                None if state.get(&key)? == Value::decode(&key, &entry.value).ok() => {}
                None => drop(doubtful.insert(id)),
            }
        }
        self.leave_out(&others);
        self.separate_holds(state)?;
        Ok(if doubtful.is_empty() { doubtful } else { &doubtful - &imported(state)? })
    }

    pub(crate) fn leave_out(&mut self, subjects: &HashSet<u64>) {
        self.manifest.entries.retain(|entry| subject(entry).is_none_or(|id| !subjects.contains(&id)));
    }

    /// Otherwise the release of one hold would end the other.
    fn separate_holds(&mut self, state: &dyn View) -> Result<()> {
        let mut new_ids = HashMap::new();
        for entry in &self.manifest.entries {
            if let Some(key @ Key::HoldNote(id)) = Key::decode(&entry.key)
                && let Ok(Value::HoldNote(listed)) = Value::decode(&key, &entry.value)
                && let Some(here) = state.row::<HoldNote>(key)?
                && here.placed_ms != listed.placed_ms
                && !is_redated(id, here.placed_ms, listed.placed_ms)
            {
                new_ids.insert(id, replacement(id, listed.placed_ms));
            }
        }
        for entry in &mut self.manifest.entries {
            let key = match Key::decode(&entry.key) {
                Some(Key::Hold(id)) => new_ids.get(&id).copied().map(Key::Hold),
                Some(Key::HoldNote(id)) => new_ids.get(&id).copied().map(Key::HoldNote),
                _ => None,
            };
            if let Some(key) = key {
                // A site's cells have the old ID.
                (entry.key, entry.cells) = (key.encode().to_vec().into(), Vec::new());
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use holdfast_core::erasure::row::Erased;
    use holdfast_core::ids::{ID_EPOCH_MS, first_id_at};
    use holdfast_core::retention::manifest;
    use holdfast_core::retention::row::Hold;
    use holdfast_core::view::Write;
    use holdfast_store::projection::memory_view::MemoryView;

    use super::*;

    const NOW_MS: u64 = ID_EPOCH_MS + 1_000_000;
    /// From a clock that is a day ahead.
    const ID: u64 = first_id_at(NOW_MS + 86_400_000);

    fn state(rows: impl IntoIterator<Item = (Key, Value)>) -> MemoryView {
        let mut state = MemoryView::new();
        state.commit(&Vec::from_iter(rows.into_iter().map(|(key, row)| Write { key, before: None, after: Some(row) })));
        state
    }

    fn list_of(view: &dyn View) -> RetentionList {
        let manifest = manifest::read(view).unwrap();
        RetentionList { subjects: Subjects::read(view, &manifest).unwrap(), manifest, ..RetentionList::default() }
    }

    #[test]
    fn an_erasure_applies_only_to_the_user_that_it_means() {
        let user = |created_ms| (Key::User(UserId(ID)), rows::User { id: ID, created_ms, ..Default::default() }.into());
        let erased = (Key::Erased(UserId(ID)), Erased { at_ms: NOW_MS + 9, messages: true }.into());
        let list = list_of(&state([user(NOW_MS), erased.clone()]));
        let released = RetentionList { subjects: Subjects::default(), ..list.clone() };
        let imported = (Key::ImportedAccount(7), ImportedAccount { user: ID, ..Default::default() }.into());
        for (list, rows, entries, doubtful) in [
            (&list, vec![user(NOW_MS)], 1, 0),
            (&list, vec![user(NOW_MS + 5)], 0, 0),
            (&list, vec![], 1, 0),
            (&released, vec![user(id_ms(ID))], 1, 0),
            (&released, vec![user(NOW_MS)], 1, 1),
            (&released, vec![user(NOW_MS), imported], 1, 0),
            (&released, vec![user(NOW_MS), erased], 1, 0),
        ] {
            let mut list = list.clone();
            let found = list.fit_to(&state(rows.clone())).unwrap();
            assert_eq!((list.manifest.entries.len(), found.len()), (entries, doubtful), "{rows:?}");
        }
    }

    #[test]
    fn the_release_of_another_hold_with_the_same_id_ends_no_hold() {
        let hold = |placed_ms, released| {
            let note = HoldNote { placed_ms, ..HoldNote::default() };
            state([(Key::Hold(ID), Hold { released, ..Hold::default() }.into()), (Key::HoldNote(ID), note.into())])
        };
        for (placed_ms, id) in [(NOW_MS, ID), (NOW_MS + 5, replacement(ID, NOW_MS + 5))] {
            let mut list = list_of(&hold(placed_ms, true));
            list.fit_to(&hold(NOW_MS, false)).unwrap();
            let keys = Vec::from_iter(list.manifest.entries.iter().filter_map(|entry| Key::decode(&entry.key)));
            assert_eq!(keys, [Key::Hold(id), Key::HoldNote(id)]);
        }
    }
}
