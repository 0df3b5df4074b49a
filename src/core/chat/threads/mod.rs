//! Threads: answers to one message, in a stream of their own.
//!
//! - A thread has an id like a channel's, its own `seq`, and its messages are found under that id. Who may read and write in it is said by the
//!   channel of the message that it answers, so it has no members.
//! - Who writes in a thread follows it, and so does whoever wrote the message that it answers. Who follows it has a read mark.
//! - In a direct or group conversation, every participant follows a thread from its first reply.

pub(crate) mod commands;
pub(crate) mod row;

use std::sync::Arc;

use super::messages::reading;
use super::{Context, Reply, Ruled, announcements, head, marks};
use crate::access::{channel, stream};
use crate::command::{FollowThread, OpenThread};
use crate::event::{self, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::retention::floor;
use crate::rows;
use crate::view::{Direction, View, ViewError, ViewExt};

/// The thread of a message, as it is told under the message.
///
/// # Errors
/// A failing state.
pub fn of_message(
    view: &(impl View + ?Sized),
    (channel, seq): (ChannelId, u64),
) -> Result<Option<event::Thread>, ViewError> {
    let found = view.row::<rows::Reference>(Key::ThreadAt(channel, seq))?;
    found.map_or(Ok(None), |reference| shown(view, ChannelId(reference.id)))
}

/// Adds what is told of their threads to messages in the order of a channel.
pub(super) fn add(
    view: &(impl View + ?Sized),
    id: ChannelId,
    messages: &mut [event::Message],
) -> Result<(), ViewError> {
    let (Some(first), Some(last)) = (messages.first(), messages.last()) else { return Ok(()) };
    let range = Key::ThreadAt(id, first.seq)..=Key::ThreadAt(id, last.seq);
    for (key, row) in view.rows::<rows::Reference>(range, Direction::Up, messages.len())? {
        let Key::ThreadAt(_, seq) = key else { continue };
        let Some(message) = messages.iter_mut().find(|message| message.seq == seq) else { continue };
        message.thread = shown(view, ChannelId(row.id))?;
    }
    Ok(())
}

/// A thread as clients see it; `None` when there is none with this id.
///
/// # Errors
/// A failing state.
pub fn shown(view: &(impl View + ?Sized), id: ChannelId) -> Result<Option<event::Thread>, ViewError> {
    let Some(row) = view.row::<rows::Thread>(Key::Thread(id))? else { return Ok(None) };
    let head = view.row::<rows::ChannelHead>(Key::ChannelHead(id))?.unwrap_or_default();
    let people = row.people.iter().copied().map(UserId).collect();
    let first = (head.last_seq + 1).saturating_sub(limits::THREAD_DELETED_LOOK_ROWS);
    let newest = view.rows::<rows::Message>(
        Key::Message(id, first)..=Key::Message(id, head.last_seq),
        Direction::Up,
        usize::MAX,
    )?;
    let deleted = newest.iter().filter(|(_, reply)| reply.deleted_ms > 0);
    let deleted_seqs =
        deleted.filter_map(|(key, _)| if let Key::Message(_, seq) = key { Some(*seq) } else { None }).collect();
    let first_seq = floor::shown_first_seq(view, id)?;
    Ok(Some(event::Thread { id, first_seq, last_seq: head.last_seq, last_ms: head.last_ms, people, deleted_seqs }))
}

/// The message that the thread with this id answers; `None`: it is a channel.
///
/// # Errors
/// A failing state.
pub fn root(view: &(impl View + ?Sized), id: ChannelId) -> Result<Option<event::Root>, ViewError> {
    Ok(view.row::<rows::Thread>(Key::Thread(id))?.map(|row| event::Root::of(&row)))
}

/// Opens the thread of a message, or finds it.
pub fn open(ctx: &mut Context<'_>, command: &OpenThread) -> Ruled<Reply> {
    ctx.acting_user()?;
    let id = ChannelId(command.channel);
    let row = channel(&ctx.changes, id)?;
    announcements::check_reply(&ctx.changes, &row, ctx.acting_seat(&row)?)?;
    open_at(ctx, (id, command.seq))
}

/// The same, whoever asked.
pub(crate) fn open_at(ctx: &mut Context<'_>, (id, seq): (ChannelId, u64)) -> Ruled<Reply> {
    let root = ctx.changes.row::<rows::Message>(Key::Message(id, seq))?.ok_or(RefusalCode::MessageNotFound)?;
    if let Some(found) = ctx.changes.row::<rows::Reference>(Key::ThreadAt(id, seq))? {
        return Ok(Reply::Thread { id: ChannelId(found.id), created: false });
    }
    // What was answered on the other side of a fork is not lost because the message was deleted here.
    if root.deleted_ms > 0 && ctx.late_ms == 0 {
        return Err(RefusalCode::MessageNotFound.into());
    }
    let thread = create(ctx, (id, seq), root.id, ctx.id)?;
    if !root.is_stub() {
        follow_from(ctx, (thread, UserId(root.sender)), floor::first_seq(&ctx.changes, thread)? - 1)?;
    }
    Ok(Reply::Thread { id: thread, created: true })
}

/// Somebody follows a thread, or goes on following it as before, and has read so far.
fn follow_from(ctx: &mut Context<'_>, (thread, user): (ChannelId, UserId), read_seq: u64) -> Ruled<()> {
    let before = ctx.changes.row::<rows::Following>(Key::Following(user, thread))?;
    let quiet = before.as_ref().is_some_and(|row| row.quiet);
    follow_as(ctx, (thread, user), (before, rows::Following { read_seq, quiet }))
}

/// The same, with how it was and how it is to be.
pub(crate) fn follow_as(
    ctx: &mut Context<'_>,
    (thread, user): (ChannelId, UserId),
    (before, row): (Option<Arc<rows::Following>>, rows::Following),
) -> Ruled<()> {
    if before.as_deref() == Some(&row) {
        return Ok(());
    }
    let (read_seq, quiet) = (Some(row.read_seq), row.quiet);
    ctx.changes.put(Key::Following(user, thread), row)?;
    if before.is_none() {
        ctx.changes.put(Key::Follower(thread, user), rows::Reference { id: user.0 })?;
    }
    if before.is_none_or(|before| before.quiet != quiet) {
        ctx.events.push(Event::FollowingUpdated { user, thread_id: thread, read_seq, quiet });
    }
    Ok(())
}

/// Notes who has answered last. Who writes has read, but for what came before an answer that arrived late.
pub(crate) fn answered(
    ctx: &mut Context<'_>,
    thread: (ChannelId, &rows::Thread),
    sender: UserId,
    seq: u64,
) -> Ruled<()> {
    let (id, row) = thread;
    note_writer(ctx, thread, sender)?;
    if seq == 1 && ctx.has_third_rules()? {
        let channel = channel(&ctx.changes, ChannelId(row.channel))?;
        for user in channel.direct.iter().filter(|user| **user != sender.0) {
            call(ctx, (id, UserId(*user)), seq)?;
        }
    }
    let before = ctx.changes.row::<rows::Following>(Key::Following(sender, id))?.map_or(seq - 1, |row| row.read_seq);
    let is_read = (ctx.late_ms == 0 || before + 1 == seq) && reading::is_read_by_sending(ctx, (id, seq), before)?;
    let read_seq = if is_read { seq } else { before };
    follow_from(ctx, (id, sender), read_seq)
}

/// Somebody is called in a thread: who did not follow it does, and has this to read.
pub(crate) fn call(ctx: &mut Context<'_>, (thread, user): (ChannelId, UserId), seq: u64) -> Ruled<()> {
    if ctx.changes.get(&Key::Following(user, thread))?.is_some() {
        return Ok(());
    }
    follow_from(ctx, (thread, user), seq - 1)
}

/// Follows a thread, with or without being notified, or does not any more. What was said before counts as read.
pub(crate) fn follow(ctx: &mut Context<'_>, command: FollowThread) -> Ruled<Reply> {
    let user = UserId(ctx.acting_user()?.id);
    let id = ChannelId(command.thread);
    let stream = stream(&ctx.changes, id)?;
    ctx.acting_seat(&stream.channel)?.read()?;
    if stream.thread.is_none() {
        return Err(RefusalCode::WrongChannelKind.into());
    }
    let key = Key::Following(user, id);
    let before = ctx.changes.row::<rows::Following>(key)?;
    if command.follow {
        let read_seq = match &before {
            Some(row) => row.read_seq,
            None => head(&ctx.changes, id)?.last_seq,
        };
        follow_as(ctx, (id, user), (before, rows::Following { read_seq, quiet: command.quiet }))?;
    } else if before.is_some() {
        unfollow(ctx, id, user)?;
    }
    Ok(Reply::Done)
}

/// Moves a read mark in a thread that one follows; it never goes back.
pub(crate) fn mark_read(ctx: &mut Context<'_>, (thread, user): (ChannelId, UserId), seq: u64) -> Ruled<()> {
    let key = Key::Following(user, thread);
    let Some(row) = ctx.changes.row::<rows::Following>(key)? else { return Ok(()) };
    let seq = reading::settle(ctx, (thread, seq), user)?;
    if seq > row.read_seq {
        ctx.changes.put(key, rows::Following { read_seq: seq, ..(*row).clone() })?;
        ctx.events.push(Event::Read { channel_id: thread, user_id: user, read_seq: seq });
    }
    Ok(())
}

/// Makes a user follow a thread, with everything read, unless the user follows it already. Returns the read mark.
pub(super) fn ensure_following(ctx: &mut Context<'_>, thread: ChannelId, user: UserId) -> Ruled<u64> {
    if let Some(row) = ctx.changes.row::<rows::Following>(Key::Following(user, thread))? {
        return Ok(row.read_seq);
    }
    let last_seq = head(&ctx.changes, thread)?.last_seq;
    follow_from(ctx, (thread, user), last_seq)?;
    Ok(last_seq)
}

/// The reply from which a follower marked a thread as unread, unless the read mark has moved since.
///
/// # Errors
/// A failing state.
pub fn unread_from(
    view: &(impl View + ?Sized),
    thread: ChannelId,
    user: UserId,
) -> Result<Option<event::UnreadFrom>, ViewError> {
    let Some(mark) = view.row::<rows::UnreadFrom>(Key::UnreadFrom(user, thread))? else { return Ok(None) };
    let following = view.row::<rows::Following>(Key::Following(user, thread))?;
    Ok(following.filter(|row| row.read_seq == mark.read_seq).map(|_| (&*mark).into()))
}

/// Creates the empty thread of the message `root`. It gets `local_id`, except at a site.
pub(crate) fn create(ctx: &mut Context<'_>, (id, seq): (ChannelId, u64), root: u64, local_id: u64) -> Ruled<ChannelId> {
    let thread = ChannelId(crate::sites::thread_id(&ctx.changes, id, root)?.unwrap_or(local_id));
    ctx.changes.put(Key::Thread(thread), rows::Thread { channel: id.0, seq, people: Vec::new() })?;
    ctx.changes.put(Key::ThreadAt(id, seq), rows::Reference { id: thread.0 })?;
    floor::start_thread(ctx, id, root, thread)?;
    let beside = marks::of_channel(&ctx.changes, id)?;
    marks::put_of_channel(ctx, id, rows::ChannelMarks { threads: beside.threads + 1, ..beside })?;
    Ok(thread)
}

/// Puts a sender first among the recent writers of a thread.
pub(crate) fn note_writer(ctx: &mut Context<'_>, (id, row): (ChannelId, &rows::Thread), sender: UserId) -> Ruled<()> {
    let mut people = vec![sender.0];
    people.extend(row.people.iter().copied().filter(|other| *other != sender.0));
    people.truncate(limits::THREAD_PEOPLE_SHOWN);
    if people != row.people {
        ctx.changes.put(Key::Thread(id), rows::Thread { people, ..row.clone() })?;
    }
    Ok(())
}

pub(crate) fn unfollow(ctx: &mut Context<'_>, id: ChannelId, user: UserId) -> Ruled<()> {
    ctx.changes.delete(Key::Following(user, id))?;
    ctx.changes.delete(Key::Follower(id, user))?;
    ctx.changes.delete(Key::UnreadFrom(user, id))?;
    ctx.events.push(Event::FollowingUpdated { user, thread_id: id, read_seq: None, quiet: false });
    Ok(())
}
