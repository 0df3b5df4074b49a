//! What messages said before they were edited. Whoever may read a message may read that too; it goes with the message.

use std::sync::Arc;

use super::{Context, Ruled};
use crate::keys::Key;
use crate::limits;
use crate::machine::rules_in_force;
use crate::rows;
use crate::view::{Direction, View, ViewError, ViewExt};

/// The rules from which on earlier texts are kept: an older log gives the state that it gave.
const KEPT_SINCE: u32 = 2;

/// Keeps the text that a message had.
pub(crate) fn keep(ctx: &mut Context<'_>, before: &rows::Message) -> Ruled<()> {
    if before.body.is_empty() || rules_in_force(&ctx.changes)? < KEPT_SINCE {
        return Ok(());
    }
    let version = u64::from(before.edits) + 1;
    let at_ms = if before.edited_ms > 0 { before.edited_ms } else { before.created_ms };
    ctx.changes.put(Key::Earlier(before.id, version), rows::Earlier { body: before.body.clone(), at_ms })?;
    if let Some(oldest) = version.checked_sub(limits::EARLIER_TEXTS_MAX).filter(|oldest| *oldest > 0) {
        ctx.changes.delete(Key::Earlier(before.id, oldest))?;
    }
    Ok(())
}

/// The earlier texts of a message by their version, the oldest first.
///
/// # Errors
/// A failing state.
pub fn of_message(view: &(impl View + ?Sized), message: u64) -> Result<Vec<(u64, Arc<rows::Earlier>)>, ViewError> {
    let all = Key::Earlier(message, 0)..=Key::Earlier(message, u64::MAX);
    let found = view.rows::<rows::Earlier>(all, Direction::Up, usize::MAX)?;
    let version = |(key, row)| if let Key::Earlier(_, version) = key { Some((version, row)) } else { None };
    Ok(found.into_iter().filter_map(version).collect())
}
