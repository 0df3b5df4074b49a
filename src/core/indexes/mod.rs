//! Indexes that keep the cost of a request independent of the size of history.
//!
//! - An index entry is a function of the state. No rule writes one: `update` follows the writes of each command, whether they
//!   come from a user, a diverged tail, a restore or another site.
//! - A state without an [`IndexProgress`] row has no indexes and gets none, so older logs replay unchanged.
//! - Incomplete indexes may lack entries but have no wrong ones. Until they are complete, readers walk the rows themselves.

pub mod build;
pub mod cases;
pub mod files;
mod list;
pub(crate) mod mentions;
mod order;
pub mod row;
#[cfg(any(test, feature = "test-support"))]
pub(crate) mod samples;
pub mod threads;

use std::collections::BTreeSet;

use self::list::List;
use self::row::{IndexEntry, IndexProgress};
use crate::keys::Key;
use crate::rows::Value;
use crate::sites::Read;
use crate::view::{Changes, View, ViewExt as _, Write};

type Entries = Vec<(List, IndexEntry)>;

/// Whether the indexes cover all data.
///
/// # Errors
/// A failing state.
pub fn is_complete(view: &(impl View + ?Sized)) -> Read<bool> {
    Ok(view.row::<IndexProgress>(Key::IndexProgress)?.is_some_and(|row| row.last_key.is_empty()))
}

/// Whether rows of this kind are indexed.
#[rustfmt::skip]
const fn is_source(key: &Key) -> bool {
    matches!(key, Key::Files(..) | Key::Blob(_) | Key::FileUsage(_) | Key::Thread(_) | Key::Following(..) | Key::Call(..)
        | Key::CallOfAll(..) | Key::Case(_))
}

/// The index entries of a row.
fn entries(view: &dyn View, source: Key) -> Read<Entries> {
    match source {
        Key::Files(stream, seq) => files::message_entries(view, stream, seq),
        Key::Blob(hash) => files::content_entries(view, hash),
        Key::Thread(thread) => threads::thread_entries(view, thread),
        Key::Following(user, thread) => threads::follower_entries(view, user, thread),
        Key::Call(user, message) => mentions::user_entries(view, user, message),
        Key::CallOfAll(stream, seq) => mentions::everyone_entries(view, stream, seq),
        Key::Case(channel) => cases::entries(view, channel),
        _ => Ok(Vec::new()),
    }
}

/// The indexed row whose entries a write may change. A plain message in a channel changes none.
fn source_of(write: &Write) -> Option<Key> {
    match (write.key, &write.after) {
        // A thread has no members.
        (_, Some(Value::ChannelHead(head))) if head.members > 0 => None,
        (Key::ChannelHead(id), _) => Some(Key::Thread(id)),
        (Key::Message(id, _), _) => write.before.is_some().then_some(Key::Thread(id)),
        (Key::UnreadFrom(user, id), _) => Some(Key::Following(user, id)),
        (Key::Channel(id), _) => Some(Key::Case(id)),
        (key, _) => is_source(&key).then_some(key),
    }
}

/// Adds the index changes that follow from a command's writes. `before` is the state without those.
pub(crate) fn update(changes: &mut Changes<'_>, before: &dyn View) -> Read<()> {
    if changes.writes().iter().all(|write| source_of(write).is_none()) {
        return Ok(());
    }
    let Some(progress) = changes.row::<IndexProgress>(Key::IndexProgress)? else { return Ok(()) };
    let mut sources: BTreeSet<Key> = changes.writes().iter().filter_map(source_of).collect();
    changes.scan_own_writes();
    while let Some(source) = sources.pop_first() {
        match source {
            Key::Thread(thread) => sources.extend(threads::affected_followers(before, changes, thread)?),
            // The build adds a row to its sum when it gets there.
            Key::FileUsage(id) if Key::decode(&progress.last_key).is_none_or(|last| source <= last) => {
                files::update_usage(changes, id, crate::chat::files::usage(before, id)?)?;
            }
            _ => {}
        }
        let (old, new) = (entries(before, source)?, entries(changes, source)?);
        old.iter().filter(|one| !new.contains(one)).try_for_each(|(list, entry)| list.remove(changes, *entry))?;
        new.iter().filter(|one| !old.contains(one)).try_for_each(|(list, entry)| list.insert(changes, *entry))?;
    }
    Ok(())
}
