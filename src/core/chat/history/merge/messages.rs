//! The messages of a merge. They are appended like those of a diverged tail, and are as silent as imported ones.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::commands::{MergeMessages, MergedChange, MergedMessage, MessageRef};
use super::mark_key;
use crate::chat::history::messages::update_followers;
use crate::chat::{
    Context, Ruled, channels, earlier, extras, files, head, messages, polls, restores, threads, transcripts,
};
use crate::command::RestoredContent;
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::refusal::{RefusalCode, at_most};
use crate::retention::scan;
use crate::rows::{self, Message, Reference};
use crate::sites::{self, Read};
use crate::view::{Direction, View, ViewExt as _};
use crate::{access, limits};

type Place = (ChannelId, u64);

pub(super) fn merge(ctx: &mut Context<'_>, batch: &MergeMessages) -> Ruled<()> {
    at_most(batch.messages.len() + batch.changes.len(), limits::RESTORE_MESSAGES_MAX, "messages")?;
    let channel = ChannelId(crate::merge::alias(&ctx.changes, batch.channel)?);
    access::channel(&ctx.changes, channel)?;
    let stream = batch.root.map_or(Ok(channel), |root| open_thread(ctx, (channel, root), batch.thread))?;
    let unchecked = Key::Message(stream, batch.checked_seq.saturating_add(1))..=Key::Message(stream, u64::MAX);
    let mut wanted: BTreeSet<u64> = batch.messages.iter().map(|message| message.row.id).collect();
    for found in scan::rows::<Message>(&ctx.changes, unchecked) {
        wanted.remove(&found?.1.id);
    }
    let (events, mut added) = (ctx.events.len(), Vec::new());
    for message in batch.messages.iter().filter(|message| wanted.remove(&message.row.id)) {
        added.push((append(ctx, stream, message)?, !message.content.files.is_empty()));
    }
    if let Some((first, _)) = added.first().filter(|_| stream != channel) {
        update_followers(ctx, channel, (stream, *first))?;
    }
    ctx.events.truncate(events);
    if !added.is_empty() {
        let at_ms = arrival_ms(ctx);
        ctx.changes.put(mark_key(at_ms), rows::TailMark { first_ms: at_ms, last_ms: at_ms, ..Default::default() })?;
        let event = |(seq, has_files)| Event::MessageImported { channel, stream, seq, has_files };
        ctx.events.extend(added.into_iter().map(event));
        channels::announce(ctx, channel)?;
    }
    batch.changes.iter().try_for_each(|change| apply_change(ctx, stream, change))
}

/// The step may itself come from a diverged tail.
fn arrival_ms(ctx: &Context<'_>) -> u64 {
    ctx.now_ms.max(ctx.late_ms)
}

fn find(view: &dyn View, stream: ChannelId, wanted: MessageRef) -> Read<Option<(u64, Arc<Message>)>> {
    if let Some(row) = view.row::<Message>(Key::Message(stream, wanted.seq))?.filter(|row| row.id == wanted.id) {
        return Ok(Some((wanted.seq, row)));
    }
    let mut last = u64::MAX;
    loop {
        let range = Key::Message(stream, 0)..=Key::Message(stream, last);
        let page = view.rows::<Message>(range, Direction::Down, limits::PAGE_CHUNK_ROWS)?;
        if let Some((key, row)) = page.iter().find(|(_, row)| row.id == wanted.id) {
            return Ok(Some((key.rank() as u64, row.clone())));
        }
        let Some(next) = page.last().and_then(|(key, _)| (key.rank() as u64).checked_sub(1)) else { return Ok(None) };
        last = next;
    }
}

/// The alias lets the replies of a diverged tail find the thread later.
fn open_thread(ctx: &mut Context<'_>, (channel, root): (ChannelId, MessageRef), lost: u64) -> Ruled<ChannelId> {
    let (seq, _) = find(&ctx.changes, channel, root)?.ok_or(RefusalCode::MessageNotFound)?;
    let is_free = ctx.changes.get(&Key::Thread(ChannelId(lost)))?.is_none()
        && ctx.changes.get(&Key::Channel(ChannelId(lost)))?.is_none();
    let thread = match ctx.changes.row::<Reference>(Key::ThreadAt(channel, seq))? {
        Some(existing) => ChannelId(existing.id),
        None => threads::create(ctx, (channel, seq), root.id, if is_free { lost } else { sites::DERIVED | root.id })?,
    };
    if is_free && thread.0 != lost {
        ctx.changes.put(Key::ChannelAlias(ChannelId(lost)), Reference { id: thread.0 })?;
    }
    Ok(thread)
}

/// Returns the message's `seq`.
fn append(ctx: &mut Context<'_>, stream: ChannelId, message: &MergedMessage) -> Ruled<u64> {
    let MergedMessage { row, content, addition, quote, copy_of } = message;
    let is_valid = row.body.len() <= limits::MESSAGE_BYTES_MAX
        && content.files.len() <= limits::FILES_PER_MESSAGE_MAX
        && content.files.iter().all(files::is_whole)
        && (row.deleted_ms == 0 || row.body.is_empty() && *content == RestoredContent::default());
    if !is_valid {
        return Err(RefusalCode::InvalidCommand.into());
    }
    let quote = quote.map(|quote| find(&ctx.changes, stream, quote)).transpose()?.flatten().map_or(0, |(seq, _)| seq);
    let old = head(&ctx.changes, stream)?;
    let (seq, last_ms) = (old.last_seq + 1, old.last_ms.max(row.created_ms.min(ctx.now_ms)));
    ctx.changes.put(Key::ChannelHead(stream), rows::ChannelHead { last_seq: seq, last_ms, ..*old })?;
    let late = Message { late_ms: arrival_ms(ctx), received_ms: 0, ..row.clone() };
    ctx.changes.replace(Key::Message(stream, seq), None, late);
    if let Some(thread) = ctx.changes.row::<rows::Thread>(Key::Thread(stream))? {
        threads::note_writer(ctx, (stream, &thread), UserId(row.sender))?;
    }
    if let Some(reply) = *copy_of {
        link_copy(ctx, (stream, seq), quote, reply)?;
    }
    if let Some(addition) = addition {
        ctx.changes.put(Key::Addition(stream, seq), addition.clone())?;
    }
    attach(ctx, ((stream, seq), row), quote, content).map(|()| seq)
}

fn link_copy(ctx: &mut Context<'_>, (channel, seq): Place, root: u64, reply: MessageRef) -> Ruled<()> {
    let Some(thread) = ctx.changes.row::<Reference>(Key::ThreadAt(channel, root))? else { return Ok(()) };
    let thread = ChannelId(thread.id);
    if let Some((reply, _)) = find(&ctx.changes, thread, reply)?
        && ctx.changes.get(&Key::CopiedTo(thread, reply))?.is_none()
    {
        ctx.changes.put(Key::CopyOf(channel, seq), rows::Place { channel: thread.0, seq: reply })?;
        ctx.changes.put(Key::CopiedTo(thread, reply), rows::Place { channel: channel.0, seq })?;
    }
    Ok(())
}

fn attach(ctx: &mut Context<'_>, (place, row): (Place, &Message), quote: u64, content: &RestoredContent) -> Ruled<()> {
    let RestoredContent { files, extras, emoji, reactions, receipts, pin, versions, transcript, votes } = content;
    files::attach_to(ctx, place, (UserId(row.sender), row.id), files)?;
    transcripts::attach(ctx, place, transcript.clone())?;
    restores::restore_history(ctx, row.id, versions, receipts)?;
    if let Some(beside) = extras {
        extras::restore(ctx, (place, row.id), &rows::Extras { quote, ..beside.clone() })?;
    }
    restores::restore_marks(ctx, (place, row.id), (emoji, reactions), *pin)?;
    if votes.is_empty() {
        return Ok(());
    }
    polls::set_votes(ctx, place, row.id, votes.iter().map(|one| (UserId(one.user), one.vote.clone())))
}

fn apply_change(ctx: &mut Context<'_>, stream: ChannelId, change: &MergedChange) -> Ruled<()> {
    let found = find(&ctx.changes, stream, change.message)?;
    let Some((seq, old)) = found.filter(|(_, row)| row.deleted_ms == 0 && row.edited_ms < change.at_ms) else {
        return Ok(());
    };
    let place = (stream, seq);
    let Some(body) = &change.body else { return messages::take_away(ctx, place, &old).map(drop) };
    at_most(body.len(), limits::MESSAGE_BYTES_MAX, "bytes")?;
    earlier::keep(ctx, &old)?;
    let before = extras::of_message(&ctx.changes, place)?.unwrap_or_default();
    extras::restore(ctx, (place, old.id), &rows::Extras { calls: change.calls.clone(), ..(*before).clone() })?;
    let row = Message { body: body.clone(), edited_ms: change.at_ms, edits: old.edits + 1, ..(*old).clone() };
    ctx.events.push(Event::MessageUpdated { message: files::message(&ctx.changes, place, &row)? });
    Ok(ctx.changes.put(Key::Message(stream, seq), row)?)
}
