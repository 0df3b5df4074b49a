//! "Also send to channel": a thread reply and its copy in the channel.
//!
//! - One entry creates both, so there is never a reply without the copy that was asked for.
//! - They act as one message: editing, deleting or confirming either does the same to the other.
//! - The copy quotes the thread's root. It shares the reply's files, which count towards quotas once.
//! - The rows that link the two outlive their deletion, so a restored copy is still a copy.

use super::messages::{self, SentRings};
use super::{Context, Reply, Ruled, earlier, extras, files, head};
use crate::access::stream;
use crate::command::{ConfirmMessage, SendMessage};
use crate::event::{self, Event};
use crate::ids::{ChannelId, UserId, earlier_id};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows;
use crate::view::{View, ViewError, ViewExt};

type Place = (ChannelId, u64);

fn linked(view: &(impl View + ?Sized), key: Key) -> Result<Option<Place>, ViewError> {
    Ok(view.row::<rows::Place>(key)?.map(|row| (ChannelId(row.channel), row.seq)))
}

/// The reply that this channel message is a copy of, if it is one.
///
/// # Errors
/// A failing state.
pub fn original(view: &(impl View + ?Sized), (id, seq): Place) -> Result<Option<Place>, ViewError> {
    linked(view, Key::CopyOf(id, seq))
}

/// The copy of this reply in its channel, if it has one.
///
/// # Errors
/// A failing state.
pub fn copy(view: &(impl View + ?Sized), (id, seq): Place) -> Result<Option<Place>, ViewError> {
    linked(view, Key::CopiedTo(id, seq))
}

/// The copy of a reply, or the reply of a copy.
///
/// # Errors
/// A failing state.
pub fn counterpart(view: &(impl View + ?Sized), place: Place) -> Result<Option<Place>, ViewError> {
    copy(view, place)?.map_or_else(|| original(view, place), |found| Ok(Some(found)))
}

/// The reply that a copy leads to, as clients see it.
pub(super) fn shown(view: &(impl View + ?Sized), place: Place) -> Result<Option<event::CopyOf>, ViewError> {
    Ok(original(view, place)?.map(|(channel_id, seq)| event::CopyOf { channel_id, seq }))
}

/// Sends a reply and its copy, or finds the reply when it was sent before.
pub(crate) fn send(ctx: &mut Context<'_>, rings: &mut SentRings, command: &SendMessage) -> Ruled<Reply> {
    let stream = stream(&ctx.changes, ChannelId(command.channel))?;
    // The copy is a post in the channel. A resend is answered whatever has changed since.
    if rings.ring(&ctx.changes, UserId(ctx.actor.user))?.find(&ctx.changes, &command.client_id)?.is_none() {
        ctx.acting_seat(&stream.channel)?.write()?;
    }
    if stream.thread.is_none() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    with_copy(ctx, |ctx| messages::send(ctx, rings, command))
}

/// Runs a rule that sends a reply, then adds the copy. The entry has two IDs: the reply takes the earlier one.
pub(crate) fn with_copy(ctx: &mut Context<'_>, rule: impl FnOnce(&mut Context<'_>) -> Ruled<Reply>) -> Ruled<Reply> {
    let id = ctx.id;
    ctx.id = earlier_id(id, 1);
    let outcome = rule(ctx);
    ctx.id = id;
    let outcome = outcome?;
    if let Reply::Sent(sent) = &outcome
        && !sent.duplicate
    {
        append(ctx, (sent.channel, sent.seq))?;
    }
    Ok(outcome)
}

/// Puts the copy of a new reply at the end of its channel. Must not refuse: the sender's ring has the reply already.
fn append(ctx: &mut Context<'_>, (thread_id, reply_seq): Place) -> Ruled<()> {
    let stream = stream(&ctx.changes, thread_id)?;
    let reply = ctx.changes.row::<rows::Message>(Key::Message(thread_id, reply_seq))?;
    let (Some(thread), Some(reply)) = (stream.thread, reply) else { return Ok(()) };
    let (id, sender) = (ChannelId(thread.channel), UserId(reply.sender));
    let mut head = (*head(&ctx.changes, id)?).clone();
    head.last_seq += 1;
    head.last_ms = head.last_ms.max(ctx.now_ms);
    let seq = head.last_seq;
    ctx.changes.put(Key::ChannelHead(id), head)?;
    ctx.changes.put(Key::CopyOf(id, seq), rows::Place { channel: thread_id.0, seq: reply_seq })?;
    ctx.changes.put(Key::CopiedTo(thread_id, reply_seq), rows::Place { channel: id.0, seq })?;
    let attached = ctx.changes.row::<rows::Files>(Key::Files(thread_id, reply_seq))?.unwrap_or_default();
    files::attach(ctx, (id, seq), &attached.files)?;
    let of_reply = extras::of_message(&ctx.changes, (thread_id, reply_seq))?.unwrap_or_default();
    extras::restore(ctx, ((id, seq), ctx.id), &rows::Extras { quote: thread.seq, ..(*of_reply).clone() })?;
    let row = rows::Message { id: ctx.id, ..(*reply).clone() };
    ctx.events.push(Event::MessageCreated { message: files::message(&ctx.changes, (id, seq), &row)? });
    ctx.changes.put(Key::Message(id, seq), row)?;
    // Like any message that is sent now it marks the channel as read; one that arrives late hides nothing unread.
    if let Some(own) = ctx.changes.row::<rows::Membership>(Key::Membership(sender, id))?
        && (ctx.late_ms == 0 || own.read_seq + 1 == seq)
        && messages::reading::is_read_by_sending(ctx, (id, seq), own.read_seq)?
    {
        ctx.changes.put(Key::Membership(sender, id), rows::Membership { read_seq: seq, ..(*own).clone() })?;
    }
    Ok(())
}

/// Confirms a message and its counterpart: nobody is asked twice.
pub(crate) fn confirm(ctx: &mut Context<'_>, command: ConfirmMessage) -> Ruled<Reply> {
    let reply = extras::confirm(ctx, command)?;
    if let Some((id, seq)) = counterpart(&ctx.changes, (ChannelId(command.channel), command.seq))?
        && extras::of_message(&ctx.changes, (id, seq))?.is_some_and(|row| row.receipt)
    {
        extras::confirm(ctx, ConfirmMessage { channel: id.0, seq })?;
    }
    Ok(reply)
}

/// Repeats the edits and deletions of an entry on the counterparts, whichever rule made them.
pub(crate) fn synchronise(ctx: &mut Context<'_>) -> Ruled<()> {
    let updated = |event: &Event| match event {
        Event::MessageUpdated { message } => Some((message.channel_id, message.seq)),
        _ => None,
    };
    let changed: Vec<Place> = ctx.events.iter().filter_map(updated).collect();
    for place in changed {
        if let Some(other) = counterpart(&ctx.changes, place)? {
            repeat_change(ctx, place, other)?;
        }
    }
    Ok(())
}

fn repeat_change(ctx: &mut Context<'_>, from: Place, to: Place) -> Ruled<()> {
    let source = ctx.changes.row::<rows::Message>(Key::Message(from.0, from.1))?;
    let target = ctx.changes.row::<rows::Message>(Key::Message(to.0, to.1))?.filter(|row| row.deleted_ms == 0);
    let (Some(source), Some(target)) = (source, target) else { return Ok(()) };
    if source.deleted_ms > 0 {
        return messages::take_away(ctx, to, &target).map(drop);
    }
    if source.body == target.body {
        return Ok(());
    }
    let calls = extras::of_message(&ctx.changes, from)?.and_then(|row| row.calls.clone());
    let before = extras::of_message(&ctx.changes, to)?.unwrap_or_default();
    extras::restore(ctx, (to, target.id), &rows::Extras { calls, ..(*before).clone() })?;
    earlier::keep(ctx, &target)?;
    let (body, edited_ms) = (source.body.clone(), source.edited_ms);
    let row = rows::Message { body, edited_ms, edits: target.edits + 1, ..(*target).clone() };
    ctx.events.push(Event::MessageUpdated { message: files::message(&ctx.changes, to, &row)? });
    Ok(ctx.changes.put(Key::Message(to.0, to.1), row)?)
}
