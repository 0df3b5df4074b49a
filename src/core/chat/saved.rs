//! Messages that people have saved for themselves. Nobody else learns of it.

use super::{Context, Reply, Ruled, marks};
use crate::access::{Readable, Seat};
use crate::command::SaveMessage;
use crate::event::{Event, Message};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows;
use crate::view::{Direction, View, ViewError, ViewExt};

/// Saves a message, or forgets that. What is so already stays so.
pub(crate) fn save(ctx: &mut Context<'_>, command: &SaveMessage) -> Ruled<Reply> {
    let (id, seq) = (ChannelId(command.channel), command.seq);
    let (message, _) = marks::message(ctx, (id, seq), Seat::read)?;
    let user = UserId(ctx.actor.user);
    let key = Key::Saved(user, message.id);
    if ctx.changes.get(&key)?.is_some() != command.back {
        return Ok(Reply::Done);
    }
    let mut before = count(&ctx.changes, user)?;
    if !command.back && before >= limits::SAVED_PER_PERSON_MAX && ctx.has_third_rules()? {
        before -= forget_unreachable(ctx, user)?;
    }
    if command.back {
        ctx.changes.delete(key)?;
    } else if before >= limits::SAVED_PER_PERSON_MAX {
        return Err(RefusalCode::TooManySaved.into());
    } else {
        ctx.changes.put(key, rows::Saved { channel: id.0, seq, order: ctx.id })?;
    }
    match if command.back { before.saturating_sub(1) } else { before + 1 } {
        0 => ctx.changes.delete(Key::SavedCount(user))?,
        messages => ctx.changes.put(Key::SavedCount(user), rows::SavedCount { messages })?,
    }
    ctx.events.push(Event::MessageSaved { channel_id: id, seq, user, saved: !command.back });
    Ok(Reply::Done)
}

/// Forgets the saved messages that are deleted or in a conversation that the user can no longer read. Returns how many there were.
fn forget_unreachable(ctx: &mut Context<'_>, user: UserId) -> Ruled<u32> {
    let mut readable = Readable::new(&ctx.changes, (user, ctx.acting_role()?));
    let mut gone = Vec::new();
    for (message, row) in between(&ctx.changes, user, (0, u64::MAX))? {
        let id = ChannelId(row.channel);
        let exists = || {
            Ok::<_, ViewError>(
                ctx.changes.row::<rows::Message>(Key::Message(id, row.seq))?.is_some_and(|row| row.deleted_ms == 0),
            )
        };
        gone.extend((readable.channel(id)?.is_none() || !exists()?).then_some(message));
    }
    gone.iter().try_for_each(|message| ctx.changes.delete(Key::Saved(user, *message)))?;
    Ok(gone.len() as u32)
}

fn count(view: &(impl View + ?Sized), user: UserId) -> Result<u32, ViewError> {
    Ok(view.row::<rows::SavedCount>(Key::SavedCount(user))?.map_or(0, |row| row.messages))
}

/// What somebody has saved among messages from one id to another, by the message's id: also where it may not read any more.
///
/// # Errors
/// A failing state.
pub fn between(
    view: &(impl View + ?Sized),
    user: UserId,
    (first, last): (u64, u64),
) -> Result<Vec<(u64, rows::Saved)>, ViewError> {
    let most = count(view, user)? as usize;
    if most == 0 || first > last {
        return Ok(Vec::new());
    }
    let rows = view.rows::<rows::Saved>(Key::Saved(user, first)..=Key::Saved(user, last), Direction::Up, most)?;
    Ok(rows
        .iter()
        .filter_map(|(key, row)| if let Key::Saved(_, id) = key { Some((*id, **row)) } else { None })
        .collect())
}

/// Says which of these messages `reader` has saved.
pub(super) fn add(view: &(impl View + ?Sized), reader: UserId, messages: &mut [Message]) -> Result<(), ViewError> {
    // What arrived late has an older id than its neighbours.
    let ids = || messages.iter().map(|message| message.id.0);
    let (first, last) = (ids().min().unwrap_or(u64::MAX), ids().max().unwrap_or(0));
    for (id, _) in between(view, reader, (first, last))? {
        messages.iter_mut().filter(|message| message.id.0 == id).for_each(|message| message.saved = true);
    }
    Ok(())
}
