//! The messages of an import. Each names the place that it expects, so a repeated command cannot duplicate it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::commands::{ImportMessages, ImportedContent, ImportedMessage};
use super::{client_id, is_importing};
use crate::chat::pins::PlacedPin;
use crate::chat::{
    Context, Ruled, copies, earlier, extras, files, head, marks, pins, polls, reactions, threads, transcripts,
};
use crate::command::React;
use crate::event::Event;
use crate::ids::{ChannelId, UserId, earlier_id};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, Reference};
use crate::view::{Direction, View as _, ViewExt as _};
use crate::{access, limits, sites};

type Place = (ChannelId, u64);

pub(super) fn import(ctx: &mut Context<'_>, batch: &ImportMessages) -> Ruled<()> {
    let channel = ChannelId(access::channel(&ctx.changes, ChannelId(batch.channel))?.id);
    if head(&ctx.changes, channel)?.last_seq != batch.last_seq {
        return Err(RefusalCode::StaleVersion.into());
    }
    ctx.changes.scan_own_writes();
    let (entry_id, may_update) = (ctx.id, is_importing(&ctx.changes, channel)?);
    let mut ids = (0..batch.ids()).rev().map(|behind| earlier_id(entry_id, behind));
    // The first new reply of each thread.
    let mut replies = BTreeMap::new();
    for message in &batch.messages {
        check(ctx, message)?;
        let place = (open_stream(ctx, channel, message.root)?, message.seq);
        if message.version > 0 {
            may_update.then_some(()).ok_or(RefusalCode::ImportNotOpen)?;
            update(ctx, channel, place, message)?;
            continue;
        }
        let (events, id) = (ctx.events.len(), ids.next().unwrap_or(entry_id));
        insert(ctx, place, id, message)?;
        crate::retention::lineage::note_author(ctx, channel, UserId(message.sender))?;
        set_marks(ctx, channel, (place, id), message)?;
        let mut copy = None;
        if message.root > 0 {
            replies.entry(place.0).or_insert(place.1);
            if message.also_to_channel {
                copy = Some(insert_copy(ctx, channel, place, ids.next().unwrap_or(entry_id), message)?);
            }
        }
        ctx.events.truncate(events);
        let has_files = message.content.as_ref().is_some_and(|content| !content.files.is_empty());
        let event = |(stream, seq)| Event::MessageImported { channel, stream, seq, has_files };
        ctx.events.extend([place].into_iter().chain(copy).map(event));
    }
    let events = ctx.events.len();
    replies.into_iter().try_for_each(|first| update_followers(ctx, channel, first))?;
    ctx.events.truncate(events);
    Ok(())
}

fn check(ctx: &Context<'_>, message: &ImportedMessage) -> Ruled<()> {
    ctx.changes.get(&Key::User(UserId(message.sender)))?.ok_or(RefusalCode::UserNotFound)?;
    let Some(content) = &message.content else { return Ok(()) };
    let is_empty = content.body.trim().is_empty() && content.files.is_empty();
    let is_valid = content.body.len() <= limits::MESSAGE_BYTES_MAX
        && content.files.len() <= limits::FILES_PER_MESSAGE_MAX
        && content.files.iter().all(files::is_whole)
        && content.versions.len() as u64 <= limits::EARLIER_TEXTS_MAX
        && is_empty == (content.deleted_ms > 0)
        && (message.version == 0 || content.deleted_ms == 0);
    if is_valid { Ok(()) } else { Err(RefusalCode::InvalidCommand.into()) }
}

/// The channel itself, or the thread of the message at `root`.
fn open_stream(ctx: &mut Context<'_>, channel: ChannelId, root: u64) -> Ruled<ChannelId> {
    if root == 0 {
        return Ok(channel);
    }
    if let Some(thread) = ctx.changes.row::<Reference>(Key::ThreadAt(channel, root))? {
        return Ok(ChannelId(thread.id));
    }
    let first = ctx.changes.row::<rows::Message>(Key::Message(channel, root))?.ok_or(RefusalCode::MessageNotFound)?;
    threads::create(ctx, (channel, root), first.id, sites::DERIVED | first.id)
}

fn insert(ctx: &mut Context<'_>, (stream, seq): Place, id: u64, message: &ImportedMessage) -> Ruled<()> {
    let content = message.content.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let old = head(&ctx.changes, stream)?;
    if old.last_seq + 1 != seq {
        return Err(RefusalCode::StaleVersion.into());
    }
    let last_ms = old.last_ms.max(message.created_ms.min(ctx.now_ms));
    ctx.changes.put(Key::ChannelHead(stream), rows::ChannelHead { last_seq: seq, last_ms, ..*old })?;
    let row = rows::Message {
        id,
        sender: message.sender,
        client_id: client_id(message.key),
        body: content.body.clone(),
        edits: content.versions.len() as u32 + u32::from(content.deleted_ms > 0 && !content.is_placeholder),
        created_ms: message.created_ms,
        edited_ms: content.edited_ms,
        deleted_ms: content.deleted_ms,
        late_ms: 0,
        received_ms: 0,
    };
    ctx.changes.replace(Key::Message(stream, seq), None, row);
    for (version, text) in (1..).zip(&content.versions) {
        ctx.changes.replace(Key::Earlier(id, version), None, text.clone());
    }
    if message.root > 0
        && let Some(thread) = ctx.changes.row::<rows::Thread>(Key::Thread(stream))?
    {
        threads::note_writer(ctx, (stream, &thread), UserId(message.sender))?;
    }
    attach(ctx, ((stream, seq), id), UserId(message.sender), content)
}

/// Stores the parts beside a message's row.
fn attach(ctx: &mut Context<'_>, (place, id): (Place, u64), sender: UserId, content: &ImportedContent) -> Ruled<()> {
    files::attach_to(ctx, place, (sender, id), &content.files)?;
    transcripts::attach(ctx, place, content.transcript.clone())?;
    if let Some(addition) = &content.addition {
        ctx.changes.put(Key::Addition(place.0, place.1), addition.clone())?;
    }
    let Some(wanted) = &content.extras else { return Ok(()) };
    extras::check(&ctx.changes, place.0, wanted)?;
    let mut confirmed = extras::of_message(&ctx.changes, place)?.map_or(0, |old| old.confirmed);
    for receipt in content.receipts.iter().filter(|_| wanted.receipt) {
        let key = Key::Confirmed(id, UserId(receipt.user));
        confirmed += u32::from(ctx.changes.get(&key)?.is_none());
        ctx.changes.put(key, rows::Confirmed { at_ms: receipt.at_ms })?;
    }
    extras::restore(ctx, (place, id), &rows::Extras { confirmed, ..wanted.clone() })?;
    if content.votes.is_empty() {
        return Ok(());
    }
    polls::set_votes(ctx, place, id, content.votes.iter().map(|one| (UserId(one.user), one.vote.clone())))
}

/// Appends the copy of a reply to its channel.
fn insert_copy(
    ctx: &mut Context<'_>,
    channel: ChannelId,
    reply: Place,
    id: u64,
    message: &ImportedMessage,
) -> Ruled<Place> {
    let seq = head(&ctx.changes, channel)?.last_seq + 1;
    ctx.changes.put(Key::CopyOf(channel, seq), rows::Place { channel: reply.0.0, seq: reply.1 })?;
    ctx.changes.put(Key::CopiedTo(reply.0, reply.1), rows::Place { channel: channel.0, seq })?;
    let mut copy = ImportedMessage { root: 0, ..message.clone() };
    if let Some(content) = copy.content.as_mut().filter(|content| content.deleted_ms == 0) {
        content.extras.get_or_insert_default().quote = message.root;
    }
    insert(ctx, (channel, seq), id, &copy).map(|()| (channel, seq))
}

/// Applies what a newer archive says of a message.
fn update(ctx: &mut Context<'_>, channel: ChannelId, place: Place, message: &ImportedMessage) -> Ruled<()> {
    let is_expected = |row: &Arc<rows::Message>| {
        row.import_key() == Some(message.key)
            && row.edits + 1 == message.version
            && (row.deleted_ms == 0 || message.content.as_ref().is_some_and(|new| new.replaces || row.is_placeholder()))
    };
    let key = Key::Message(place.0, place.1);
    let old = ctx.changes.row::<rows::Message>(key)?.filter(is_expected).ok_or(RefusalCode::StaleVersion)?;
    if let Some(content) = &message.content {
        set_content(ctx, place, &old, content)?;
        if let Some(copy) = copies::copy(&ctx.changes, place)?.filter(|_| content.replaces)
            && let Some(row) = ctx.changes.row::<rows::Message>(Key::Message(copy.0, copy.1))?
            && (row.deleted_ms == 0 || old.deleted_ms > 0)
        {
            let extras = Some(rows::Extras { quote: message.root, ..content.extras.clone().unwrap_or_default() });
            set_content(ctx, copy, &row, &ImportedContent { extras, ..content.clone() })?;
        }
    }
    set_marks(ctx, channel, (place, old.id), message)
}

fn set_content(ctx: &mut Context<'_>, place: Place, old: &rows::Message, content: &ImportedContent) -> Ruled<()> {
    if content.replaces {
        for (version, _) in earlier::of_message(&ctx.changes, old.id)? {
            ctx.changes.delete(Key::Earlier(old.id, version))?;
        }
    } else if content.edited_ms > old.edited_ms && content.body != old.body {
        earlier::keep(ctx, old)?;
    }
    files::detach(ctx, place, old)?;
    let (body, edited_ms) = (content.body.clone(), content.edited_ms);
    let row = rows::Message { body, edited_ms, deleted_ms: 0, edits: old.edits + 1, ..old.clone() };
    ctx.changes.put(Key::Message(place.0, place.1), row.clone())?;
    attach(ctx, (place, old.id), UserId(old.sender), content)?;
    ctx.events.push(Event::MessageUpdated { message: files::message(&ctx.changes, place, &row)? });
    Ok(())
}

/// Changes a message's reactions and its pin.
fn set_marks(
    ctx: &mut Context<'_>,
    channel: ChannelId,
    (place, id): (Place, u64),
    message: &ImportedMessage,
) -> Ruled<()> {
    let (stream, seq) = place;
    for reaction in &message.reactions {
        let react = React { channel: stream.0, seq, emoji: reaction.emoji.clone(), back: reaction.is_removed };
        for user in &reaction.users {
            reactions::set(ctx, &react, id, UserId(*user), channel, limits::REACTIONS_PER_MESSAGE_MAX)?;
        }
    }
    let Some(pin) = message.pin.map(|pin| rows::Pin { seq, ..pin }) else { return Ok(()) };
    let mut row = marks::of_channel(&ctx.changes, stream)?;
    row.pins.retain(|other| other.seq != seq);
    row.pins.extend((!message.unpins).then_some(pin));
    pins::update_index(ctx, stream, &row)?;
    marks::put_of_channel(ctx, stream, row)?;
    pins::publish(ctx, PlacedPin { stream, pin }, !message.unpins)
}

/// Marks the replies from `first` on as read. The members who wrote in a recently active thread follow it.
pub(super) fn update_followers(ctx: &mut Context<'_>, channel: ChannelId, (thread, first): Place) -> Ruled<()> {
    let head = head(&ctx.changes, thread)?;
    let mut users = BTreeSet::new();
    if first > 1 {
        let followers = Key::Follower(thread, UserId(0))..=Key::Follower(thread, UserId(u64::MAX));
        users
            .extend(ctx.changes.rows::<Reference>(followers, Direction::Up, usize::MAX)?.iter().map(|(_, row)| row.id));
    }
    if head.last_ms + limits::IMPORT_FOLLOW_MS >= ctx.now_ms {
        let from = first.saturating_sub(limits::PAGE_CHUNK_ROWS as u64);
        let range = Key::Message(thread, from)..=Key::Message(thread, head.last_seq);
        users.extend(
            ctx.changes.rows::<rows::Message>(range, Direction::Up, usize::MAX)?.iter().map(|(_, row)| row.sender),
        );
        let root = ctx.changes.row::<rows::Thread>(Key::Thread(thread))?.unwrap_or_default().seq;
        users.extend(ctx.changes.row::<rows::Message>(Key::Message(channel, root))?.map(|row| row.sender));
    }
    for user in users.into_iter().map(UserId) {
        let before = ctx.changes.row::<rows::Following>(Key::Following(user, thread))?;
        let has_unread = before.as_ref().is_some_and(|row| row.read_seq + 1 < first);
        if !has_unread && ctx.changes.get(&Key::Member(channel, user))?.is_some() {
            let row = rows::Following { read_seq: head.last_seq, quiet: before.as_ref().is_some_and(|row| row.quiet) };
            threads::follow_as(ctx, (thread, user), (before, row))?;
        }
    }
    Ok(())
}
