//! What people put on messages, as far as it is the same for reactions, threads, pins and saved messages: which message is meant, and what a reader
//! sees of it. None of it changes the message's row.

pub(crate) mod commands;
pub(crate) mod events;
pub(crate) mod row;

use std::sync::Arc;

use super::{Context, Ruled, extras, groups, pins, reactions, saved, threads};
use crate::access::{Seat, Stream, stream};
use crate::event::Message;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows;
use crate::view::{View, ViewError, ViewExt};

/// What there is in a channel beside its messages.
pub fn of_channel(view: &(impl View + ?Sized), id: ChannelId) -> Result<rows::ChannelMarks, ViewError> {
    Ok(view.row::<rows::ChannelMarks>(Key::ChannelMarks(id))?.map_or_else(Default::default, |row| (*row).clone()))
}

/// Changes that; a channel without any has no row.
pub(crate) fn put_of_channel(ctx: &mut Context<'_>, id: ChannelId, marks: rows::ChannelMarks) -> Ruled<()> {
    if marks == rows::ChannelMarks::default() {
        return Ok(ctx.changes.delete(Key::ChannelMarks(id))?);
    }
    Ok(ctx.changes.put(Key::ChannelMarks(id), marks)?)
}

/// The message that the actor puts something on, and where it is, when the actor's place before the channel allows it.
pub(super) fn message(
    ctx: &Context<'_>,
    (id, seq): (ChannelId, u64),
    allowed: impl FnOnce(&Seat) -> Result<(), RefusalCode>,
) -> Ruled<(Arc<rows::Message>, Stream)> {
    ctx.acting_user()?;
    let stream = stream(&ctx.changes, id)?;
    allowed(&ctx.acting_seat(&stream.channel)?)?;
    let row = ctx.changes.row::<rows::Message>(Key::Message(id, seq))?;
    Ok((row.filter(|row| row.deleted_ms == 0).ok_or(RefusalCode::MessageNotFound)?, stream))
}

/// Adds to messages of one channel, in their order, what `reader` sees on them. Most channels have nothing, so they are only looked through
/// where there is something.
///
/// # Errors
/// A failing state.
pub fn add(
    view: &(impl View + ?Sized),
    (id, reader): (ChannelId, UserId),
    messages: &mut [Message],
) -> Result<(), ViewError> {
    if messages.is_empty() {
        return Ok(());
    }
    if let Some(marks) = view.row::<rows::ChannelMarks>(Key::ChannelMarks(id))? {
        if marks.threads > 0 {
            threads::add(view, id, messages)?;
        }
        if marks.extras > 0 {
            extras::add(view, (id, reader), messages)?;
        }
        if marks.reacted > 0 {
            reactions::add(view, (id, reader), messages)?;
        }
        pins::add(&marks, messages);
    }
    groups::additions::mark_notices(view, id, messages)?;
    saved::add(view, reader, messages)
}
