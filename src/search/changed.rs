//! Reads the rows of changed messages. Consecutive messages of a channel share a stored block, so they are read by one scan.

use std::sync::Arc;

use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};

use super::heard::Change;

/// A message as it is now, and its files.
pub(super) type Rows = (Arc<rows::Message>, Option<Arc<rows::Files>>);

/// The rows for each change, in the same order; `None`: there is no such message.
pub(super) fn read(view: &impl View, changes: &[&Change]) -> Result<Vec<Option<Rows>>, ViewError> {
    let mut sorted = Vec::from_iter(changes.iter().enumerate().map(|(at, change)| (change.channel, change.seq, at)));
    sorted.sort_unstable();
    let mut found = vec![None; changes.len()];
    for run in sorted.chunk_by(|one, next| one.0 == next.0 && next.1 - one.1 <= 1) {
        let (Some(&(channel, first, _)), Some(&(_, last, _))) = (run.first(), run.last()) else { continue };
        let range = Key::Message(channel, first)..=Key::Message(channel, last);
        let messages = view.rows::<rows::Message>(range, Direction::Up, run.len())?;
        let files = if run.iter().any(|(_, _, at)| changes[*at].may_have_files) {
            view.rows::<rows::Files>(Key::Files(channel, first)..=Key::Files(channel, last), Direction::Up, run.len())?
        } else {
            Vec::new()
        };
        for &(_, seq, at) in run {
            let message = find(&messages, Key::Message(channel, seq));
            found[at] = message.map(|message| (message, find(&files, Key::Files(channel, seq))));
        }
    }
    Ok(found)
}

/// `sorted` has keys of one kind.
fn find<T>(sorted: &[(Key, Arc<T>)], key: Key) -> Option<Arc<T>> {
    sorted.binary_search_by_key(&key.rank(), |(key, _)| key.rank()).ok().map(|at| sorted[at].1.clone())
}
