//! The rules that remove expired messages. Each is idempotent and checks every row again, so a stale command removes nothing else.

use std::sync::Arc;

use super::commands::{ExpiredMessage, Finish};
use super::row::{Floor, Trimmed};
use super::{floor, note_removal, removals, scan, update_state};
use crate::chat::parts::MessageContent;
use crate::chat::{Context, Ruled, channels, messages};
use crate::event::Event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::PURGE_ROWS_MAX;
use crate::refusal::{RefusalCode, at_most};
use crate::rows::{Message, Reference, UnreadFrom, Value};
use crate::sites::{self, Read, eviction, expiry};
use crate::view::{View, ViewExt};

/// Which messages of a channel are to go.
pub(super) struct Selection {
    floor: Arc<Floor>,
    is_evicted: bool,
}

impl Selection {
    pub(super) fn of(view: &dyn View, channel: ChannelId) -> Read<Self> {
        Ok(Self { floor: floor::of(view, channel)?, is_evicted: eviction::has_started(view, channel.0)? })
    }

    pub(super) fn includes(&self, row: &Message) -> bool {
        !row.is_stub() && (self.is_evicted || self.floor.has_expired(row.id, row.created_ms))
    }
}

/// Refuses while a hold may be on its way behind a floor.
pub(super) fn require_settings(view: &dyn View) -> Ruled<()> {
    if expiry::has_all_settings(view)? { Ok(()) } else { Err(RefusalCode::ExpiryPaused.into()) }
}

/// Turns messages into stubs.
pub(super) fn expire(ctx: &mut Context<'_>, messages: &[ExpiredMessage]) -> Ruled<()> {
    at_most(messages.len(), PURGE_ROWS_MAX, "messages")?;
    require_settings(&ctx.changes)?;
    let (is_site, index, mut count) = (sites::own(&ctx.changes)?.is_some(), ctx.index, 0);
    for run in messages.chunk_by(|one, next| one.stream == next.stream) {
        let stream = ChannelId(run.first().map_or(0, |first| first.stream));
        let channel = floor::channel_of(&ctx.changes, stream)?;
        let (selection, mut sent_ms) = (Selection::of(&ctx.changes, channel)?, Vec::new());
        for &ExpiredMessage { seq, id, .. } in run {
            let row = ctx.changes.row::<Message>(Key::Message(stream, seq))?;
            let Some(row) = row.filter(|row| row.id == id && selection.includes(row)) else { continue };
            if is_site {
                expiry::forget_message(ctx, (stream, seq), &row)?;
            }
            sent_ms.extend((row.deleted_ms == 0).then_some(row.created_ms));
            make_stub(ctx, (stream, seq), row)?;
            ctx.events.push(Event::MessagePurged { channel, stream, seq, id });
            count += 1;
        }
        removals::count_expired(ctx, channel, &sent_ms)?;
    }
    update_state(ctx, |state| (state.purge_index, state.purged) = (index, state.purged + count))?;
    Ok(note_removal(ctx)?)
}

fn make_stub(ctx: &mut Context<'_>, (stream, seq): (ChannelId, u64), row: Arc<Message>) -> Ruled<()> {
    // Most messages have only a text, and removing parts takes scans.
    if row.edits > 0 || MessageContent::read(&ctx.changes, (stream, seq), &row)? != MessageContent::default() {
        MessageContent::remove(ctx, (stream, seq), &row)?;
    }
    for key in [Key::Addition, Key::CopyOf, Key::CopiedTo] {
        delete_if_present(ctx, key(stream, seq))?;
    }
    // The time of arrival stays, because readers bisect by it.
    let received_ms = if row.is_imported() { row.arrived_ms() } else { row.received_ms };
    let Message { id, created_ms, late_ms, .. } = *row;
    let (edits, deleted_ms) = (row.edits + 1, ctx.now_ms);
    let stub = Message { id, created_ms, late_ms, received_ms, edits, deleted_ms, ..Message::default() };
    ctx.changes.replace(Key::Message(stream, seq), Some(Value::Message(row)), stub);
    Ok(())
}

pub(super) fn delete_if_present(ctx: &mut Context<'_>, key: Key) -> Read<()> {
    if ctx.changes.get(&key)?.is_some() { ctx.changes.delete(key) } else { Ok(()) }
}

/// Whether the first row of a stream is a stub.
pub(super) fn starts_with_stub(view: &dyn View, stream: ChannelId) -> Read<bool> {
    let first = view.row::<Message>(Key::Message(stream, floor::first_seq(view, stream)?))?;
    Ok(first.is_some_and(|row| row.is_stub()))
}

/// Removes leading stubs, at most [`PURGE_ROWS_MAX`] in all.
pub(super) fn trim(ctx: &mut Context<'_>, heads: &[Key]) -> Ruled<()> {
    require_settings(&ctx.changes)?;
    let (is_site, mut budget) = (sites::own(&ctx.changes)?.is_some(), PURGE_ROWS_MAX);
    for head in heads {
        let Key::ChannelHead(stream) = *head else { return Err(RefusalCode::InvalidCommand.into()) };
        let old = floor::trimmed(&ctx.changes, stream)?;
        let mut seq = old.seq;
        while budget > 0
            && let Some(stub) = ctx.changes.row::<Message>(Key::Message(stream, seq + 1))?.filter(|row| row.is_stub())
        {
            (seq, budget) = (seq + 1, budget - 1);
            if ctx.changes.get(&Key::ThreadAt(stream, seq))?.is_none() {
                remove_stub(ctx, (stream, seq), stub.id)?;
            } else if is_site {
                expiry::index_stub(ctx, (stream, seq), stub.id)?;
            }
        }
        if seq > old.seq {
            ctx.changes.put(Key::Trimmed(stream), Trimmed { seq, ..old })?;
            expiry::trim_index(ctx, stream)?;
            skip_expired(ctx, stream, Key::Follower)?;
        }
    }
    Ok(())
}

pub(super) fn remove_stub(ctx: &mut Context<'_>, (stream, seq): (ChannelId, u64), id: u64) -> Read<()> {
    if ctx.changes.row::<Reference>(Key::StrayMessage(stream, id))?.is_some_and(|row| row.id == seq) {
        ctx.changes.delete(Key::StrayMessage(stream, id))?;
    }
    ctx.changes.delete(Key::Message(stream, seq))
}

/// The members or followers of a stream.
pub(super) fn readers(view: &dyn View, stream: ChannelId, key: fn(ChannelId, UserId) -> Key) -> Read<Vec<UserId>> {
    let rows = scan::values(view, key(stream, UserId(0))..=key(stream, UserId(u64::MAX)));
    rows.map(|found| Ok(UserId(found?.0.rank() as u64))).collect()
}

/// Moves read marks over what was trimmed, so that it does not count as unread.
fn skip_expired(ctx: &mut Context<'_>, stream: ChannelId, key: fn(ChannelId, UserId) -> Key) -> Ruled<()> {
    let (seq, events) = (floor::trimmed(&ctx.changes, stream)?.seq, ctx.events.len());
    for user in readers(&ctx.changes, stream, key)? {
        messages::move_read_mark(ctx, stream, user, seq)?;
        if ctx.changes.row::<UnreadFrom>(Key::UnreadFrom(user, stream))?.is_some_and(|mark| mark.seq <= seq) {
            ctx.changes.delete(Key::UnreadFrom(user, stream))?;
        }
    }
    // Clients get one event for the channel, not one for each of its threads.
    if ctx.changes.get(&Key::Thread(stream))?.is_some() {
        ctx.events.truncate(events);
    }
    Ok(())
}

pub(super) fn finish(ctx: &mut Context<'_>, Finish { scope, index }: Finish) -> Ruled<()> {
    if ctx.changes.row::<Reference>(Key::PurgeDue(scope))?.is_some_and(|due| due.id == index) {
        ctx.changes.delete(Key::PurgeDue(scope))?;
    }
    let channel_id = ChannelId(scope);
    if ctx.changes.get(&Key::Channel(channel_id))?.is_some() {
        let before_ms = floor::of(&ctx.changes, channel_id)?.before_ms;
        let first_seq = floor::first_seq(&ctx.changes, channel_id)?;
        ctx.events.push(Event::MessagesExpired { channel_id, first_seq, before_ms });
        skip_expired(ctx, channel_id, Key::Member)?;
        channels::announce(ctx, channel_id)?;
    }
    Ok(())
}
