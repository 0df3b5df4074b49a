//! The rows that refer to purged messages. The job selects them with [`is_due`], and the rule asks it again.

use std::collections::BTreeSet;

use bytes::Bytes;

use super::purge::{delete_if_present, readers, remove_stub, require_settings};
use super::row::Trimmed;
use super::{floor, note_removal, scan};
use crate::chat::{Context, Ruled, head, marks, reports, threads};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::{self, ConflictKind, ConflictState, Message, Value};
use crate::sites::{Read, eviction, expiry};
use crate::view::{View, ViewExt};

/// One key of each kind that refers to messages without an index from the message.
pub(super) const UNINDEXED: [Key; 6] = [
    Key::Saved(UserId(0), 0),
    Key::Report(0),
    Key::Conflict(0),
    Key::Planned(UserId(0), 0),
    Key::PlanContent(UserId(0), 0),
    Key::Draft(UserId(0), ChannelId(0)),
];

/// The ID of the stub that a row refers to.
fn stub_of(view: &dyn View, key: Key, value: &Value) -> Read<Option<u64>> {
    let (stream, seq) = match (key, value) {
        (Key::Extras(stream, _), Value::Extras(row)) => (stream.0, row.quote),
        (Key::ThreadAt(channel, seq), _) => (channel.0, seq),
        (Key::PlanContent(user, plan), Value::PlanContent(row)) => {
            let stream = view.row::<rows::Planned>(Key::Planned(user, plan))?.unwrap_or_default().channel;
            (stream, row.extras.as_ref().map_or(0, |extras| extras.quote))
        }
        (_, Value::Planned(row)) => (row.channel, row.seq),
        (_, Value::Saved(row)) => (row.channel, row.seq),
        (_, Value::Report(row)) => (row.stream, row.seq),
        _ => return Ok(None),
    };
    let row = if seq == 0 { None } else { view.row::<Message>(Key::Message(ChannelId(stream), seq))? };
    Ok(row.filter(|row| row.is_stub()).map(|row| row.id))
}

/// Whether a row is to be removed or rewritten.
pub(super) fn is_due(view: &dyn View, key: Key, value: &Value) -> Ruled<bool> {
    Ok(match (key, value) {
        (_, Value::SiteCell(row)) => expiry::is_removable(view, row)?,
        (Key::Draft(_, stream), _) => eviction::has_started(view, floor::channel_of(view, stream)?.0)?,
        (_, Value::Conflict(row)) => has_removed_text(view, row)?,
        (Key::ReaderChange(channel, _), Value::ReaderChange(row)) => {
            row.at_ms < floor::of(view, channel)?.before_ms || eviction::has_started(view, channel.0)?
        }
        (Key::ThreadAt(..), Value::Reference(thread)) => {
            let thread = ChannelId(thread.id);
            stub_of(view, key, value)?.is_some() && floor::first_seq(view, thread)? > head(view, thread)?.last_seq
        }
        _ => stub_of(view, key, value)?.is_some(),
    })
}

/// Whether a pair's conflict has a text of a purged message or, once it is decided, of a deleted one.
fn has_removed_text(view: &dyn View, row: &rows::Conflict) -> Read<bool> {
    let stream = ChannelId(row.channel);
    if row.kind() != ConflictKind::Message || row.seq == 0 || row.other.is_empty() && row.command.is_empty() {
        return Ok(false);
    }
    let is_deleted = view.row::<Message>(Key::Message(stream, row.seq))?.is_none_or(|message| message.deleted_ms > 0);
    Ok(floor::is_purged(view, (stream, row.seq))? || is_deleted && row.state() != ConflictState::Open)
}

/// Clears those texts before a scrub, because no purge follows a deletion.
pub(crate) fn clear_conflicts(ctx: &mut Context<'_>) -> Ruled<()> {
    let mut due = Vec::new();
    for found in scan::values(&ctx.changes, scan::kind_of(Key::Conflict(0))) {
        let (key, value) = found?;
        due.extend(is_due(&ctx.changes, key, &value)?.then_some((key, value)));
    }
    due.iter().try_for_each(|(key, value)| apply(ctx, *key, value))
}

pub(super) fn run(ctx: &mut Context<'_>, keys: &[Key]) -> Ruled<()> {
    require_settings(&ctx.changes)?;
    let has_threads = keys.iter().any(|key| matches!(key, Key::ThreadAt(..)));
    let in_use = if has_threads { streams_in_use(&ctx.changes)? } else { BTreeSet::new() };
    for &key in keys {
        let Some(value) = ctx.changes.get(&key)? else { continue };
        let is_in_use = matches!(&value, Value::Reference(thread) if in_use.contains(&thread.id));
        if !is_in_use && is_due(&ctx.changes, key, &value)? {
            apply(ctx, key, &value)?;
            note_removal(ctx)?;
        }
    }
    Ok(())
}

/// The streams with a draft, a scheduled message or a reminder.
fn streams_in_use(view: &dyn View) -> Read<BTreeSet<u64>> {
    let drafts = scan::values(view, scan::kind_of(Key::Draft(UserId(0), ChannelId(0))));
    let plans = scan::rows::<rows::Planned>(view, scan::kind_of(Key::Planned(UserId(0), 0)));
    drafts.map(|found| Ok(found?.0.rank() as u64)).chain(plans.map(|found| Ok(found?.1.channel))).collect()
}

fn apply(ctx: &mut Context<'_>, key: Key, value: &Value) -> Ruled<()> {
    let stub = stub_of(&ctx.changes, key, value)?.unwrap_or(0);
    match (key, value) {
        (_, Value::SiteCell(row)) => expiry::forget_cell(ctx, key, row)?,
        (Key::ThreadAt(channel, seq), Value::Reference(row)) => {
            remove_thread(ctx, (channel, seq), stub, ChannelId(row.id))?
        }
        (_, Value::Extras(row)) => ctx.changes.put(key, rows::Extras { quote: stub, ..(**row).clone() })?,
        (_, Value::Planned(row)) => ctx.changes.put(key, rows::Planned { seq: stub, ..(**row).clone() })?,
        (_, Value::PlanContent(row)) => {
            let extras = row.extras.clone().map(|extras| rows::Extras { quote: stub, ..extras });
            ctx.changes.put(key, rows::PlanContent { extras, ..(**row).clone() })?;
        }
        (Key::Saved(user, _), _) => {
            ctx.changes.delete(key)?;
            match ctx.changes.row::<rows::SavedCount>(Key::SavedCount(user))?.filter(|row| row.messages > 1) {
                Some(row) => ctx.changes.put(Key::SavedCount(user), rows::SavedCount { messages: row.messages - 1 })?,
                None => ctx.changes.delete(Key::SavedCount(user))?,
            }
        }
        (_, Value::Report(row)) => {
            for key in [key, Key::OpenReport(row.id), Key::OwnReport(UserId(row.reporter), row.id)] {
                delete_if_present(ctx, key)?;
            }
            reports::tell_deciders(ctx, ChannelId(row.channel))?;
        }
        (_, Value::Conflict(row)) => {
            ctx.changes.put(key, rows::Conflict { other: String::new(), command: Bytes::new(), ..(**row).clone() })?;
        }
        _ => ctx.changes.delete(key)?,
    }
    Ok(())
}

/// Removes a thread whose root and replies have all been purged.
fn remove_thread(ctx: &mut Context<'_>, (channel, seq): (ChannelId, u64), root: u64, thread: ChannelId) -> Ruled<()> {
    let (trimmed, events) = (floor::trimmed(&ctx.changes, channel)?, ctx.events.len());
    for user in readers(&ctx.changes, thread, Key::Follower)? {
        threads::unfollow(ctx, thread, user)?;
    }
    ctx.events.truncate(events);
    let reply_seq = trimmed.reply_seq.max(head(&ctx.changes, thread)?.last_seq);
    ctx.changes.put(Key::Trimmed(channel), Trimmed { root: trimmed.root.max(root), reply_seq, ..trimmed })?;
    let own = [Key::Thread, Key::ChannelHead, Key::ChannelMarks, Key::Trimmed].map(|key| key(thread));
    for key in own.into_iter().chain([Key::SiteScope(thread.0), Key::ThreadAt(channel, seq)]) {
        delete_if_present(ctx, key)?;
    }
    if seq <= trimmed.seq {
        remove_stub(ctx, (channel, seq), root)?;
    }
    let old = marks::of_channel(&ctx.changes, channel)?;
    marks::put_of_channel(ctx, channel, rows::ChannelMarks { threads: old.threads.saturating_sub(1), ..old })
}
