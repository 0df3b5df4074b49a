//! The settings of an importing conversation, and the own state of its members.

use super::commands::{ImportPreferences, ImportSettings, MemberState};
use super::require_importing;
use crate::assistants::row::KeywordReplies;
use crate::chat::{Context, Ruled, channels, head, marks, messages, readers, sidebar};
use crate::event::{Event, OwnMember};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::SLOW_SECONDS_MAX;
use crate::rows::{self, Reference};
use crate::view::{View as _, ViewExt as _};

pub(super) fn set_settings(ctx: &mut Context<'_>, command: &ImportSettings) -> Ruled<()> {
    let ImportSettings { channel, slow_seconds, members_may_reply, only_managers_add, closed_to_ai, keyword_replies } =
        command;
    let (id, mark) = (ChannelId(*channel), Reference { id: *channel });
    require_importing(ctx, id)?;
    if let Some(seconds) = slow_seconds {
        let row =
            rows::ChannelMarks { slow_seconds: SLOW_SECONDS_MAX.min(*seconds), ..marks::of_channel(&ctx.changes, id)? };
        marks::put_of_channel(ctx, id, row)?;
    }
    match members_may_reply {
        Some(true) => ctx.changes.put(Key::RepliesAllowed(id), mark.clone())?,
        Some(false) => ctx.changes.delete(Key::RepliesAllowed(id))?,
        None => {}
    }
    if *only_managers_add && !readers::is_adding_restricted(&ctx.changes, id)? {
        readers::switch_adding(ctx, id)?;
    }
    if *closed_to_ai && ctx.changes.get(&Key::ClosedToAi(id))?.is_none() {
        ctx.changes.put(Key::ClosedToAi(id), mark)?;
    }
    if let Some(replies) = keyword_replies {
        let version = ctx.changes.row::<KeywordReplies>(Key::KeywordReplies(id))?.map_or(0, |old| old.version) + 1;
        ctx.changes.put(Key::KeywordReplies(id), KeywordReplies { version, ..replies.clone() })?;
    }
    channels::announce(ctx, id)
}

pub(super) fn set_members(ctx: &mut Context<'_>, command: &ImportPreferences) -> Ruled<()> {
    let id = ChannelId(command.channel);
    let (channel, last_seq) = (require_importing(ctx, id)?, head(&ctx.changes, id)?.last_seq);
    for MemberState { user, notify, is_favourite, is_closed, read_seq } in command.members.iter().copied() {
        let user = UserId(user);
        let member = ctx.changes.row::<rows::Member>(Key::Member(id, user))?;
        let Some((member, own)) = member.zip(ctx.changes.row::<rows::Membership>(Key::Membership(user, id))?) else {
            continue;
        };
        if let Some(notify) = notify {
            let row = rows::Membership { notify, ..(*own).clone() };
            ctx.events.push(Event::MembershipUpdated { user, channel_id: id, member: OwnMember::of(&member, &row) });
            ctx.changes.put(Key::Membership(user, id), row)?;
        }
        if let Some(is_favourite) = is_favourite {
            sidebar::set_favourite(ctx, user, id, is_favourite)?;
        }
        if let Some(is_closed) = is_closed.filter(|_| !channel.direct.is_empty()) {
            sidebar::closed::store(ctx, user, id, is_closed.then_some(last_seq))?;
        }
        match read_seq.map(|seq| seq.min(last_seq)) {
            // A read mark never goes back.
            Some(seq) if seq < own.read_seq => {
                ctx.changes
                    .put(Key::UnreadFrom(user, id), rows::UnreadFrom { seq: seq + 1, read_seq: own.read_seq })?;
            }
            Some(seq) => {
                if ctx.changes.get(&Key::UnreadFrom(user, id))?.is_some() {
                    ctx.changes.delete(Key::UnreadFrom(user, id))?;
                }
                messages::move_read_mark(ctx, id, user, seq)?;
            }
            None => {}
        }
    }
    Ok(())
}
