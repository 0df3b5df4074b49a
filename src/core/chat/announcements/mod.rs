//! Replies to announcements. Only managers post in an announcement channel, but they can allow all members to reply in threads.
//!
//! A member who may only reply must never reach the whole channel: such a reply cannot request a receipt or mention everybody.

pub(crate) mod commands;

use super::{Context, Reply, Ruled};
use crate::access::{Seat, Stream, channel};
use crate::audit::{self, Act};
use crate::command::AllowReplies;
use crate::event::Event;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, ChannelKind};
use crate::view::{View, ViewError};

/// Whether this is an announcement channel in which all members may reply.
///
/// # Errors
/// A failing state.
pub fn allows_replies(view: &(impl View + ?Sized), channel: &rows::Channel) -> Result<bool, ViewError> {
    let key = Key::RepliesAllowed(ChannelId(channel.id));
    Ok(channel.kind() == ChannelKind::Announcement && view.get(&key)?.is_some())
}

/// Checks that a user with this seat may open threads in a channel and reply in them.
pub(super) fn check_reply(view: &(impl View + ?Sized), channel: &rows::Channel, seat: Seat) -> Ruled<()> {
    match seat.write() {
        Err(RefusalCode::ChannelReadOnly) if allows_replies(view, channel)? => Ok(()),
        verdict => Ok(verdict?),
    }
}

/// Checks that a user with this seat may send a message to a channel or thread.
///
/// # Errors
/// As [`Seat::write`], or a failing state.
pub fn check_write(view: &(impl View + ?Sized), stream: &Stream, seat: Seat) -> Ruled<()> {
    if stream.thread.is_some() { check_reply(view, &stream.channel, seat) } else { Ok(seat.write()?) }
}

/// Turns replies by all members on or off.
pub(crate) fn allow_replies(ctx: &mut Context<'_>, command: AllowReplies) -> Ruled<Reply> {
    ctx.acting_user()?;
    let (id, allowed) = (ChannelId(command.channel), command.allowed);
    let row = channel(&ctx.changes, id)?;
    ctx.acting_seat(&row)?.manage()?;
    if row.kind() != ChannelKind::Announcement {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    if allows_replies(&ctx.changes, &row)? == allowed {
        return Ok(Reply::Done);
    }
    if allowed {
        ctx.changes.put(Key::RepliesAllowed(id), rows::Reference { id: id.0 })?;
    } else {
        ctx.changes.delete(Key::RepliesAllowed(id))?;
    }
    let (before, after) = (Some(audit::replies(!allowed)), Some(audit::replies(allowed)));
    ctx.audit(Act { action: "channel.replies", kind: "channel", target: id.0, before, after });
    ctx.events.push(Event::RepliesUpdated { channel_id: id, allowed });
    Ok(Reply::Done)
}
