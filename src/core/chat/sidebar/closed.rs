//! Closed direct and group conversations. The row holds the number of messages at the time, so the next message reopens the conversation
//! without a write.

use crate::chat::{Context, Reply, Ruled, head};
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{Channel, Reference};
use crate::view::ViewExt;

/// Take a direct or group conversation off the actor's list, or put it back. Level 6.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct CloseConversation {
    /// The conversation.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The newest message that the actor knows; absent: reopen it.
    #[prost(uint64, optional, tag = "2")]
    pub last_seq: Option<u64>,
}

pub(crate) fn close(ctx: &mut Context<'_>, command: CloseConversation) -> Ruled<Reply> {
    let (user, id) = (UserId(ctx.acting_user()?.id), ChannelId(command.channel));
    let channel = ctx.changes.row::<Channel>(Key::Channel(id))?.ok_or(RefusalCode::ChannelNotFound)?;
    ctx.acting_seat(&channel)?.read()?;
    ctx.require_fourth_rules()?;
    if channel.direct.is_empty() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    let last_seq = head(&ctx.changes, id)?.last_seq;
    store(ctx, user, id, command.last_seq.map(|seq| seq.min(last_seq))).map(|()| Reply::Done)
}

pub(crate) fn store(ctx: &mut Context<'_>, user: UserId, channel_id: ChannelId, last_seq: Option<u64>) -> Ruled<()> {
    let key = Key::ClosedConversation(user, channel_id);
    if ctx.changes.row::<Reference>(key)?.map(|row| row.id) == last_seq {
        return Ok(());
    }
    match last_seq {
        Some(id) => ctx.changes.put(key, Reference { id })?,
        None => ctx.changes.delete(key)?,
    }
    ctx.events.push(Event::ConversationClosed { user, channel_id, last_seq });
    Ok(())
}
