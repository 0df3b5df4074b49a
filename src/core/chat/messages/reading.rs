//! Read marks, and how a user's own messages move them.
//!
//! Sending marks a conversation as read, unless the client ID ends in [`KEEP_UNREAD_SUFFIX`]. The flag is part of the ID because the ID
//! reaches all who derive the mark: the sender's other devices, readers' pages, other sites and a merge.

use crate::chat::{Context, Reply, Ruled, head, threads};
use crate::command::MarkRead;
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::view::{View, ViewError, ViewExt};
use crate::{machine, rows};

const KEEP_UNREAD_SUFFIX: &[u8] = b"keep";

/// Whether the message with this client ID leaves unread what its sender has not read.
pub(crate) fn keeps_unread(view: &(impl View + ?Sized), client_id: &[u8]) -> Result<bool, ViewError> {
    Ok(client_id.ends_with(KEEP_UNREAD_SUFFIX) && machine::has_fourth_rules(view)?)
}

/// Whether a new message moves its sender's read mark from `read_seq` to itself.
pub(crate) fn is_read_by_sending(ctx: &Context<'_>, (id, seq): (ChannelId, u64), read_seq: u64) -> Ruled<bool> {
    if read_seq + 1 == seq {
        return Ok(true);
    }
    let message = ctx.changes.row::<rows::Message>(Key::Message(id, seq))?.unwrap_or_default();
    Ok(!keeps_unread(&ctx.changes, &message.client_id)?)
}

/// Where a read mark at `seq` ends up: at the newest message at most, and behind the user's own messages that overtook it.
pub(crate) fn settle(ctx: &Context<'_>, (id, seq): (ChannelId, u64), user: UserId) -> Ruled<u64> {
    let last_seq = head(&ctx.changes, id)?.last_seq;
    for read_seq in seq..last_seq {
        let next = ctx.changes.row::<rows::Message>(Key::Message(id, read_seq + 1))?.unwrap_or_default();
        if next.sender != user.0 || !keeps_unread(&ctx.changes, &next.client_id)? {
            return Ok(read_seq);
        }
    }
    Ok(last_seq)
}

/// Moves the actor's read marks. A mark never goes back, never beyond the newest message; one for a channel that the
/// actor has left is passed over, because it may have been on its way.
pub(crate) fn mark_read(ctx: &mut Context<'_>, command: &MarkRead) -> Ruled<Reply> {
    let user = UserId(ctx.actor.user);
    for mark in &command.marks {
        move_read_mark(ctx, ChannelId(mark.channel), user, mark.seq)?;
    }
    Ok(Reply::Done)
}

/// Moves a user's read mark in a channel or thread forward.
pub(crate) fn move_read_mark(ctx: &mut Context<'_>, id: ChannelId, user: UserId, seq: u64) -> Ruled<()> {
    let Some(row) = ctx.changes.row::<rows::Membership>(Key::Membership(user, id))? else {
        return threads::mark_read(ctx, (id, user), seq);
    };
    let seq = settle(ctx, (id, seq), user)?;
    if seq > row.read_seq {
        let moved = rows::Membership { read_seq: seq, ..(*row).clone() };
        ctx.changes.put(Key::Membership(user, id), moved)?;
        ctx.events.push(Event::Read { channel_id: id, user_id: user, read_seq: seq });
    }
    Ok(())
}
