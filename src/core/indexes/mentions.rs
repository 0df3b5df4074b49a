//! The mentions of everyone in a channel and its threads, and those of a user in one conversation. `chat::calls` reads them.

use std::ops::RangeInclusive;

use super::{Entries, IndexEntry, List};
use crate::chat::threads;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{INDEX_MENTIONS_FROM_SEQ, PAGE_CHUNK_ROWS, PAGE_ROWS_SCANNED_MAX};
use crate::rows::{Place, Reference};
use crate::sites::Read;
use crate::sites::name::checksum;
use crate::view::{View, ViewExt as _};

fn user_list(user: UserId, stream: u64) -> List {
    List(Key::UserMentions, checksum([user.0, stream]))
}

pub(super) fn user_entries(view: &dyn View, user: UserId, message: u64) -> Read<Entries> {
    let place = view.row::<Place>(Key::Call(user, message))?.filter(|place| place.seq >= INDEX_MENTIONS_FROM_SEQ);
    let Some(place) = place else { return Ok(Vec::new()) };
    Ok(vec![(user_list(user, place.channel), IndexEntry { rank: place.seq, id: place.channel, detail: 0 })])
}

pub(super) fn everyone_entries(view: &dyn View, stream: ChannelId, seq: u64) -> Read<Entries> {
    let Some(message) = view.row::<Reference>(Key::CallOfAll(stream, seq))? else { return Ok(Vec::new()) };
    let channel = threads::root(view, stream)?.map_or(stream, |root| root.channel_id);
    Ok(vec![(List(Key::ChannelMentions, channel.0), IndexEntry { rank: message.id, id: stream.0, detail: seq })])
}

/// The latest messages in a range that mention a user by name or group, from [`INDEX_MENTIONS_FROM_SEQ`] on.
pub(crate) fn of_user(
    view: &(impl View + ?Sized),
    (stream, user): (ChannelId, UserId),
    seqs: RangeInclusive<u64>,
) -> Read<Vec<u64>> {
    let entries = user_list(user, stream.0).descending(view, seqs, PAGE_CHUNK_ROWS).take(PAGE_ROWS_SCANNED_MAX);
    entries.filter_map(|entry| entry.map(|entry| (entry.id == stream.0).then_some(entry.rank)).transpose()).collect()
}

/// The messages and replies of a channel in a range of IDs that mention everyone, the latest first.
pub(crate) fn of_everyone(
    view: &(impl View + ?Sized),
    channel: ChannelId,
    ids: RangeInclusive<u64>,
) -> impl Iterator<Item = Read<(u64, Place)>> {
    let entries = List(Key::ChannelMentions, channel.0).descending(view, ids, 0);
    entries.map(|entry| entry.map(|entry| (entry.rank, Place { channel: entry.id, seq: entry.detail })))
}
