//! Builds the indexes for data of an older version: in key order, a bounded number of rows per command.

use super::row::{BuildIndexes, IndexProgress};
use super::{entries, files, is_complete, is_source};
use crate::chat::{Context, Reply, Ruled};
use crate::keys::Key;
use crate::limits::INDEX_BUILD_ROWS_MAX;
use crate::machine::has_fourth_rules;
use crate::refusal::RefusalCode;
use crate::rows::FileUsage;
use crate::sites::Read;
use crate::view::{Direction, View, ViewExt as _};

/// Whether the build can and must continue.
///
/// # Errors
/// A failing state.
pub fn is_due(view: &dyn View) -> Read<bool> {
    Ok(!is_complete(view)? && has_fourth_rules(view)? && view.get(&Key::Settings)?.is_some())
}

/// How many rows an unfinished build has indexed, and the last of them.
///
/// # Errors
/// A failing state.
pub fn position(view: &dyn View) -> Read<(u64, Option<Key>)> {
    let progress = view.row::<IndexProgress>(Key::IndexProgress)?.unwrap_or_default();
    Ok((progress.rows, Key::decode(&progress.last_key)))
}

/// The next rows to index.
///
/// # Errors
/// A failing state.
pub fn next_rows(view: &dyn View, after: Option<Key>, limit: usize) -> Read<Vec<Key>> {
    let mut keys = Vec::new();
    for range in Key::ranges().filter(|range| is_source(range.start()) && Some(*range.end()) > after) {
        let (first, wanted) = (after.unwrap_or(Key::FIRST).max(*range.start()), limit - keys.len());
        let found = view.scan(first..=*range.end(), Direction::Up, wanted + 1)?;
        keys.extend(found.into_iter().map(|(key, _)| key).filter(|key| Some(*key) > after).take(wanted));
    }
    Ok(keys)
}

/// A new server has nothing to index.
pub(crate) fn start_empty(ctx: &mut Context<'_>) -> Read<()> {
    if has_fourth_rules(&ctx.changes)? {
        ctx.changes.put(Key::IndexProgress, IndexProgress::default())?;
    }
    Ok(())
}

pub(crate) fn run(ctx: &mut Context<'_>, command: BuildIndexes) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        return Err(RefusalCode::Forbidden.into());
    }
    if ctx.index == Context::UNLOGGED || !is_due(&ctx.changes)? {
        return Ok(Reply::Done);
    }
    let (changes, limit) = (&mut ctx.changes, command.rows.clamp(1, INDEX_BUILD_ROWS_MAX) as usize);
    let (done, last) = position(changes)?;
    let sources = next_rows(changes, last, limit)?;
    changes.scan_own_writes();
    for source in &sources {
        if let Key::FileUsage(id) = source {
            files::update_usage(changes, *id, FileUsage::default())?;
        }
        entries(changes, *source)?.into_iter().try_for_each(|(list, entry)| list.insert(changes, entry))?;
    }
    let last_key = sources.get(limit - 1).map(|key| key.encode().to_vec()).unwrap_or_default();
    changes.put(Key::IndexProgress, IndexProgress { last_key, rows: done + sources.len() as u64 })?;
    Ok(Reply::Done)
}
