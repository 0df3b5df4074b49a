//! Pinned messages of a channel: by whoever manages it, and in a direct one by both. There are few, so one row has them all.

use super::{Context, Reply, Ruled, marks};
use crate::access::Seat;
use crate::command::PinMessage;
use crate::event::{Event, Message};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows;
use crate::view::{View, ViewError, ViewExt};

/// The pinned messages of a channel, in the order in which they were pinned.
///
/// # Errors
/// A failing state.
pub fn of_channel(view: &(impl View + ?Sized), id: ChannelId) -> Result<Vec<rows::Pin>, ViewError> {
    Ok(view.row::<rows::ChannelMarks>(Key::ChannelMarks(id))?.map_or_else(Vec::new, |row| row.pins.clone()))
}

/// Pins a message, or unpins it. What is so already stays so.
pub(crate) fn pin(ctx: &mut Context<'_>, command: &PinMessage) -> Ruled<Reply> {
    let (id, seq) = (ChannelId(command.channel), command.seq);
    if marks::message(ctx, (id, seq), Seat::pin)?.1.thread.is_some() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    let mut beside = marks::of_channel(&ctx.changes, id)?;
    if beside.pins.iter().any(|pin| pin.seq == seq) != command.back {
        return Ok(Reply::Done);
    }
    if command.back {
        beside.pins.retain(|pin| pin.seq != seq);
    } else if beside.pins.len() >= limits::PINS_PER_CHANNEL_MAX {
        return Err(RefusalCode::TooManyPins.into());
    } else {
        beside.pins.push(rows::Pin { seq, user: ctx.actor.user, at_ms: ctx.now_ms });
    }
    marks::put_of_channel(ctx, id, beside)?;
    ctx.events.push(Event::MessagePinned {
        channel_id: id,
        seq,
        user_id: UserId(ctx.actor.user),
        pinned: !command.back,
    });
    Ok(Reply::Done)
}

/// Says which of these messages are pinned.
pub(super) fn add(beside: &rows::ChannelMarks, messages: &mut [Message]) {
    for pin in &beside.pins {
        messages.iter_mut().filter(|message| message.seq == pin.seq).for_each(|message| message.pinned = true);
    }
}
