//! Records the events of a log entry.

use super::row::{Feed, FeedEvent, FeedRow, Item};
use crate::access::is_open;
use crate::chat::Context;
use crate::command::Command;
use crate::event::{Audience, Event, Message};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::rows;
use crate::view::{Changes, View, ViewError, ViewExt};

/// The channel of an event, or 0 for the organisation. `None` for what only keeps one user's devices in step.
const fn channel_of(event: &Event) -> Option<u64> {
    match (event, event.audience()) {
        (
            Event::ModerationChanged { .. }
            | Event::CaseUpdated { .. }
            | Event::PressUpdated { .. }
            | Event::CallUpdated { .. },
            _,
        ) => None,
        (Event::ChannelCreated { entry, .. }, _) => Some(entry.channel.id.0),
        (_, Audience::Channel(channel)) => Some(channel.0),
        (_, Audience::Everyone) => Some(0),
        _ => None,
    }
}

/// Whether [`Message::of`] restores it from its row.
fn is_plain(message: &Message) -> bool {
    #[rustfmt::skip]
    let Message {
        id: _, channel_id: _, seq: _, sender_id: _, client_id: _, body: _, created_ms: _, edited_ms: _, deleted_ms: _, late: _, expired: false,
        version: 1, thread: None, root: None, quote: None, copy_of: None, forwarded: None, transcript: None, everybody: None,
        receipt: None, data: None, automatic: None, pinned: false, saved: false, files, added, mentions, departments, reactions,
    } = message else { return false };
    files.is_empty() && added.is_empty() && mentions.is_empty() && departments.is_empty() && reactions.is_empty()
}

fn stored(event: &Event) -> FeedEvent {
    FeedEvent { json: serde_json::to_string(event).unwrap_or_default() }
}

/// The event of a plain message that has never been changed.
pub(super) fn unchanged(view: &dyn View, channel: ChannelId, seq: u64) -> Result<Option<FeedEvent>, ViewError> {
    let row = view.row::<rows::Message>(Key::Message(channel, seq))?.filter(|row| row.edits == 0);
    Ok(row.map(|row| stored(&Event::MessageCreated { message: Message::of(channel, seq, &row) })))
}

fn is_private(view: &dyn View, channel: u64) -> Result<bool, ViewError> {
    Ok(channel != 0
        && view.row::<rows::Channel>(Key::Channel(ChannelId(channel)))?.is_none_or(|row| !is_open(row.kind())))
}

/// Saves the events that the feed still reads from the rows of purged messages. The returned items have no event; they let a trim find these.
fn keep_purged(
    changes: &mut Changes<'_>,
    before: &dyn View,
    feed: &Feed,
    events: &[Event],
) -> Result<Vec<Item>, ViewError> {
    let (oldest, mut items) = (super::rows(before, feed.trimmed + 1, u64::MAX, 1)?, Vec::new());
    let is_in_feed =
        |row: &rows::Message| !row.is_imported() && oldest.iter().any(|(_, first)| first.at_ms <= row.arrived_ms());
    for event in events {
        if let Event::MessagePurged { channel, stream, seq, .. } = *event
            && channel == stream
            && before.row::<rows::Message>(Key::Message(channel, seq))?.is_some_and(|row| is_in_feed(&row))
            && (feed.settings.private || !is_private(before, channel.0)?)
            && let Some(original) = unchanged(before, channel, seq)?
        {
            changes.put(Key::FeedOriginal(channel, seq), original)?;
            items.push(Item { channel: channel.0, seq, stored: true, private: false });
        }
    }
    Ok(items)
}

/// The messages that a merge has added are silent everywhere else, but an archive may never have received them.
fn merged_messages(view: &dyn View, command: &Command, events: &[Event]) -> Result<Vec<Event>, ViewError> {
    let mut created = Vec::new();
    if crate::chat::history::merge::step_of(command).is_none() {
        return Ok(created);
    }
    for event in events {
        if let Event::MessageImported { stream, seq, .. } = *event
            && let Some(row) = view.row::<rows::Message>(Key::Message(stream, seq))?.filter(|row| row.deleted_ms == 0)
        {
            created.push(Event::MessageCreated { message: crate::chat::files::message(view, (stream, seq), &row)? });
        }
    }
    Ok(created)
}

/// `before` is the state without the entry.
pub(crate) fn record(
    ctx: &mut Context<'_>,
    (entry, command): (u64, &Command),
    before: &dyn View,
) -> Result<(), ViewError> {
    let Some(feed) = ctx.changes.row::<Feed>(Key::Feed)?.filter(|feed| feed.settings.on && feed.trimmed < ctx.index)
    else {
        return Ok(());
    };
    let (mut items, changes) = (Vec::with_capacity(ctx.events.len()), &mut ctx.changes);
    let has_updates = ctx.events.iter().any(|event| matches!(event, Event::MessageUpdated { .. }));
    let merged = merged_messages(changes, command, &ctx.events)?;
    for (event, channel) in merged.iter().chain(&ctx.events).filter_map(|event| Some((event, channel_of(event)?))) {
        let id = ChannelId(channel);
        let private = is_private(changes, channel)?;
        let mut item = Item { channel, seq: 0, stored: true, private };
        match event {
            // Without a change it only has pages fetch something again.
            Event::SettingsUpdated { .. } if changes.get(&Key::Settings)? == before.get(&Key::Settings)? => continue,
            _ if private && !feed.settings.private => continue,
            // An imported channel has one event, when the import is finished.
            _ if !matches!(event, Event::MessageCreated { .. }) && crate::chat::history::is_importing(changes, id)? => {
                continue;
            }
            Event::MessageCreated { message } if is_plain(message) && !has_updates => {
                (item.seq, item.stored) = (message.seq, false);
            }
            Event::MessageUpdated { message } if message.root.is_none() && message.version > 1 => {
                if let Some(original) = unchanged(before, id, message.seq)? {
                    changes.put(Key::FeedOriginal(id, message.seq), original)?;
                    item.seq = message.seq;
                }
            }
            _ => {}
        }
        if item.stored {
            changes.replace(Key::FeedEvent(ctx.index, items.len() as u64), None, stored(event));
        }
        items.push(item);
    }
    if matches!(command, Command::Site(_)) && crate::machine::has_fourth_rules(before)? {
        for (channel, message) in crate::sites::superseded::arrived(before, changes, command)? {
            let private = is_private(changes, channel)?;
            if !private || feed.settings.private {
                let json = crate::event::superseded(&message);
                changes.replace(Key::FeedEvent(ctx.index, items.len() as u64), None, FeedEvent { json });
                items.push(Item { channel, seq: 0, stored: true, private });
            }
        }
    }
    if matches!(command, Command::Retention(_)) {
        items.extend(keep_purged(changes, before, &feed, &ctx.events)?);
    }
    if !items.is_empty() {
        changes.replace(Key::FeedRow(0, ctx.index), None, FeedRow { entry, at_ms: ctx.now_ms, items });
    }
    Ok(())
}
