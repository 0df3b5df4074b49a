//! What outgoing webhooks have to deliver: a row for each event of a channel that one of them hears, in the order of the log, and how far each
//! webhook has come.
//!
//! - The row says which message it was, not what it said: that is read when it is delivered, so nothing is stored twice, and what was deleted
//!   meanwhile is not told.
//! - The active node delivers, and notes now and then how far it has come. After a crash or a failover some events are delivered again.

use std::sync::Arc;

use super::{Context, Reply, Ruled};
use crate::audit::{self, Act};
use crate::command::{DeliveryNote, NoteDeliveries};
use crate::event::{Event, Message};
use crate::ids::{ChannelId, UserId, WebhookId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::RefusalCode;
use crate::rows::{self, Happened, Heard};
use crate::view::{Direction, View, ViewError, ViewExt};

/// Where an event stands: the log index, and its place among the events of that record.
pub type At = (u64, u64);

fn of_message(message: &Message, is_new: bool) -> Heard {
    let what = match message {
        _ if is_new => Happened::Sent,
        Message { deleted_ms: Some(_), .. } => Happened::Deleted,
        _ => Happened::Edited,
    };
    Heard {
        what: what.into(),
        channel: message.heard_in().0,
        thread: message.root.map_or(0, |_| message.channel_id.0),
        seq: message.seq,
        version: message.version,
        user: 0,
        at_ms: 0,
    }
}

fn of_member(what: Happened, channel: ChannelId, user: UserId) -> Heard {
    Heard { what: what.into(), channel: channel.0, user: user.0, ..Heard::default() }
}

fn told(event: &Event) -> Option<Heard> {
    match event {
        Event::MessageCreated { message } => Some(of_message(message, true)),
        Event::MessageUpdated { message } => Some(of_message(message, false)),
        Event::MemberAdded { channel_id, member } => Some(of_member(Happened::Joined, *channel_id, member.user_id)),
        Event::MemberRemoved { channel_id, user_id } => Some(of_member(Happened::Left, *channel_id, *user_id)),
        _ => None,
    }
}

/// Keeps what an outgoing webhook has to deliver of the events of an entry.
pub(crate) fn hear(ctx: &mut Context<'_>) -> Ruled<()> {
    if !ctx.events.iter().any(|event| told(event).is_some()) {
        return Ok(());
    }
    let Some(hearing) = ctx.changes.row::<rows::Hearing>(Key::Hearing)? else { return Ok(()) };
    let heard = ctx.events.iter().filter_map(told);
    let heard = heard.filter(|heard| hearing.channels.binary_search(&heard.channel).is_ok());
    for (place, heard) in (0..).zip(heard) {
        if !super::history::is_importing(&ctx.changes, ChannelId(heard.channel))? {
            ctx.changes.replace(Key::Heard(ctx.index, place), None, Heard { at_ms: ctx.now_ms, ..heard });
        }
    }
    Ok(())
}

/// What happened after that, the oldest first.
///
/// # Errors
/// A failing state.
pub fn after(view: &(impl View + ?Sized), (index, place): At, most: usize) -> Result<Vec<(At, Arc<Heard>)>, ViewError> {
    let first = match place.checked_add(1) {
        Some(place) => Key::Heard(index, place),
        None => Key::Heard(index.saturating_add(1), 0),
    };
    let found = view.rows::<Heard>(first..=Key::Heard(u64::MAX, u64::MAX), Direction::Up, most)?;
    let at = |(key, row)| if let Key::Heard(index, place) = key { Some(((index, place), row)) } else { None };
    Ok(found.into_iter().filter_map(at).collect())
}

/// The newest event.
///
/// # Errors
/// A failing state.
pub fn newest(view: &(impl View + ?Sized)) -> Result<Option<At>, ViewError> {
    let found = view.scan(Key::Heard(0, 0)..=Key::Heard(u64::MAX, u64::MAX), Direction::Down, 1)?;
    Ok(found
        .first()
        .and_then(|(key, _)| if let Key::Heard(index, place) = key { Some((*index, *place)) } else { None }))
}

/// The record of the log behind which everything happened then or later. Events stand in the order of their times, but for clocks that were
/// set back.
///
/// # Errors
/// A failing state.
pub fn before(view: &(impl View + ?Sized), from_ms: u64) -> Result<u64, ViewError> {
    let (mut low, mut high) = (0, newest(view)?.map_or(0, |(index, _)| index));
    while low < high {
        let middle = low + (high - low) / 2;
        let next = after(view, (middle, u64::MAX), 1)?;
        let is_earlier = next.first().is_some_and(|(_, heard)| heard.at_ms < from_ms);
        if is_earlier { low = middle + 1 } else { high = middle }
    }
    Ok(low)
}

/// Notes how far the webhooks have come, and forgets what none needs any more.
pub(crate) fn note(ctx: &mut Context<'_>, command: &NoteDeliveries) -> Ruled<Reply> {
    if !ctx.actor.is_system() {
        return Err(RefusalCode::Forbidden.into());
    }
    for note in &command.notes {
        note_one(ctx, note)?;
    }
    if let Some(last) = command.forget_below.checked_sub(1) {
        let old = Key::Heard(0, 0)..=Key::Heard(last, u64::MAX);
        for (key, _) in ctx.changes.scan(old, Direction::Up, limits::HEARD_FORGOTTEN_AT_ONCE)? {
            ctx.changes.delete(key)?;
        }
    }
    Ok(Reply::Done)
}

/// What was noted of a webhook that was set elsewhere meanwhile, or ended, is passed over.
fn note_one(ctx: &mut Context<'_>, note: &DeliveryNote) -> Ruled<()> {
    let id = WebhookId(note.webhook);
    let Some(delivery) = &note.delivery else { return Ok(()) };
    let row = ctx.changes.row::<rows::Outgoing>(Key::Outgoing(id))?;
    let now = ctx.changes.row::<rows::Delivery>(Key::Delivery(id))?;
    let Some((row, now)) = row.zip(now).filter(|(_, now)| now.turn == delivery.turn) else { return Ok(()) };
    if *now != *delivery {
        ctx.changes.put(Key::Delivery(id), delivery.clone())?;
    }
    if note.gives_up && !row.off {
        let new = rows::Outgoing { off: true, gave_up_ms: ctx.now_ms, ..(*row).clone() };
        let (before, after) = (Some(audit::outgoing(&row)), Some(audit::outgoing(&new)));
        ctx.changes.put(Key::Outgoing(id), new)?;
        ctx.audit(Act { action: "outgoing.give_up", kind: "outgoing", target: id.0, before, after });
    }
    Ok(())
}
