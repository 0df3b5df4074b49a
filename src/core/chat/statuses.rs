//! What people do just now: an emoji, a few words, and when it is over. It ends by itself: whoever reads it compares the time.

use super::{Context, Reply, Ruled, emoji};
use crate::command::SetStatus;
use crate::event::{self, Event};
use crate::ids::UserId;
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows;
use crate::view::ViewExt;

/// Says what the actor does, or that there is nothing to say. Of two that were said on both sides of a fork the later one stays.
pub(crate) fn set(ctx: &mut Context<'_>, command: &SetStatus) -> Ruled<Reply> {
    let user = UserId(ctx.acting_user()?.id);
    if !command.emoji.is_empty() && !emoji::is_emoji(&command.emoji) {
        return Err(RefusalCode::NotAnEmoji.into());
    }
    let old = ctx.changes.row::<rows::Status>(Key::Status(user))?.unwrap_or_default();
    let new = rows::Status {
        emoji: command.emoji.clone(),
        text: command.text.clone(),
        until_ms: command.until_ms,
        changed_ms: ctx.now_ms,
    };
    let comes_too_late = ctx.late_ms > 0 && old.changed_ms > ctx.now_ms;
    if comes_too_late || (rows::Status { changed_ms: old.changed_ms, ..new.clone() }) == *old {
        return Ok(Reply::Done);
    }
    ctx.events.push(Event::StatusUpdated { user_id: user, status: event::Status::of(&new) });
    ctx.changes.put(Key::Status(user), new)?;
    Ok(Reply::Done)
}

/// Whether a status is over.
#[must_use]
pub const fn is_over(row: &rows::Status, now_ms: u64) -> bool {
    row.until_ms > 0 && row.until_ms <= now_ms
}
