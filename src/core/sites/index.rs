//! Finds messages by ID, and translates read marks between `seq` and IDs.
//!
//! The messages of one site arrive in the order of their IDs, so one *anchor* row serves all that follow within a short range. A message
//! that arrives out of order, after a restore or from a diverged tail, is a *stray* and has its own row.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Read;
use super::ids::{DERIVED, by_site, site_bits};
use super::mutation::Mutation;
use super::name::{Kind, Name};
use super::row::{Origin, SiteScope};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::SITE_ANCHOR_MESSAGES;
use crate::retention::floor;
use crate::rows::{self, Reference};
use crate::view::{Changes, Direction, View, ViewExt};

/// The highest ID read, for each site of origin.
pub(super) type ReadMarks = BTreeMap<u64, u64>;

/// A channel or thread, and a `seq` in it.
pub(super) type Place = (ChannelId, u64);

pub(super) fn scope(view: &dyn View, id: u64) -> Read<Arc<SiteScope>> {
    Ok(view.row(Key::SiteScope(id))?.unwrap_or_default())
}

/// Adds the newest message of a stream. Returns whether it is a stray.
pub(super) fn add(changes: &mut Changes<'_>, origins: &mut Vec<Origin>, (stream, seq): Place, id: u64) -> Read<bool> {
    let site = site_bits(id);
    if origins.iter().all(|origin| origin.site != site) {
        origins.push(Origin { site, ..Origin::default() });
    }
    let Some(origin) = origins.iter_mut().find(|origin| origin.site == site && origin.id < id) else {
        return changes.put(Key::StrayMessage(stream, id), Reference { id: seq }).map(|()| true);
    };
    if origin.anchor == 0 || seq >= origin.anchor + SITE_ANCHOR_MESSAGES {
        origin.anchor = seq;
        changes.replace(Key::MessageAnchor(stream, by_site(site, id)), None, Reference { id: seq });
    }
    (origin.id, origin.seq) = (id, seq);
    Ok(false)
}

/// The `seq` of the first or last anchor among some IDs of a site.
fn anchor(view: &dyn View, stream: ChannelId, site: u32, ids: [u64; 2], direction: Direction) -> Read<Option<u64>> {
    let [first, last] = ids.map(|id| Key::MessageAnchor(stream, by_site(site, id)));
    Ok(view.rows::<Reference>(first..=last, direction, 1)?.first().map(|(_, row)| row.id))
}

/// The messages that an anchor serves, with their `seq`.
fn window(view: &dyn View, stream: ChannelId, anchor: Option<u64>) -> Read<Vec<(u64, Arc<rows::Message>)>> {
    let Some(first) = anchor else { return Ok(Vec::new()) };
    let range = Key::Message(stream, first)..=Key::Message(stream, first + SITE_ANCHOR_MESSAGES - 1);
    let rows = view.rows(range, Direction::Up, SITE_ANCHOR_MESSAGES as usize)?;
    Ok(rows.into_iter().map(|(key, row)| (key.rank() as u64, row)).collect())
}

/// The `seq` of a message or its stub in a channel or thread. Only a site has this index.
pub fn find(view: &dyn View, stream: ChannelId, id: u64) -> Read<Option<u64>> {
    let site = site_bits(id);
    let row = scope(view, stream.0)?;
    let anchored = match row.origins.iter().find(|origin| origin.site == site && origin.id >= id) {
        None => None,
        Some(origin) if origin.id == id => Some(origin.seq),
        Some(_) => {
            let near = window(view, stream, anchor(view, stream, site, [0, id], Direction::Down)?)?;
            near.iter().rfind(|(_, row)| row.id == id).map(|(seq, _)| *seq)
        }
    };
    match anchored {
        Some(seq) if !floor::is_purged(view, (stream, seq))? => Ok(anchored),
        _ => Ok(view.row::<Reference>(Key::StrayMessage(stream, id))?.map(|row| row.id).max(anchored)),
    }
}

/// The ID of a message; 0 if there is none.
pub(super) fn id_at(view: &dyn View, (stream, seq): Place) -> Read<u64> {
    if floor::is_expired_reference(seq) {
        return Ok(seq);
    }
    Ok(view.row::<rows::Message>(Key::Message(stream, seq))?.map_or(0, |row| row.id))
}

/// The name of a cell in a channel or thread.
pub(super) fn name_in(view: &dyn View, kind: Kind, stream: ChannelId) -> Read<Name> {
    let Some(thread) = view.row::<rows::Thread>(Key::Thread(stream))? else { return Ok(Name::new(kind, stream.0)) };
    Ok(Name { root: id_at(view, (ChannelId(thread.channel), thread.seq))?, ..Name::new(kind, thread.channel) })
}

/// The channel or existing thread of a cell.
pub(super) fn stream_of(view: &dyn View, name: &Name) -> Read<Option<ChannelId>> {
    let (channel, derived) = (ChannelId(name.scope), ChannelId(DERIVED | name.root));
    if name.root == 0 {
        return Ok(Some(channel));
    }
    if view.row::<rows::Thread>(Key::Thread(derived))?.is_some_and(|thread| thread.channel == name.scope) {
        return Ok(Some(derived));
    }
    let Some(seq) = find(view, channel, name.root)? else { return Ok(None) };
    Ok(view.row::<Reference>(Key::ThreadAt(channel, seq))?.map(|row| ChannelId(row.id)))
}

/// The message that a cell is about.
pub(super) fn message_of(view: &dyn View, name: &Name) -> Read<Option<(Place, Arc<rows::Message>)>> {
    let Some(stream) = stream_of(view, name)? else { return Ok(None) };
    let Some(seq) = find(view, stream, name.id)? else { return Ok(None) };
    let row = view.row::<rows::Message>(Key::Message(stream, seq))?;
    Ok(row.filter(|row| !row.is_stub()).map(|row| ((stream, seq), row)))
}

/// The marks of somebody who has read up to `seq`.
pub(super) fn marks_at(view: &dyn View, (stream, seq): Place) -> Read<ReadMarks> {
    let mut marks = ReadMarks::new();
    for origin in scope(view, stream.0)?.origins.iter().filter(|_| seq > 0) {
        if origin.seq <= seq {
            marks.insert(origin.site.into(), origin.id);
            continue;
        }
        let near = window(view, stream, anchor_before(view, (stream, seq), origin)?)?;
        let read = near.iter().filter(|(at, row)| *at <= seq && site_bits(row.id) == origin.site);
        marks.extend(read.map(|(_, row)| (origin.site.into(), row.id)).max());
    }
    Ok(marks)
}

/// The last anchor of a site at or before `seq`, by bisecting the keys.
fn anchor_before(view: &dyn View, (stream, seq): Place, origin: &Origin) -> Read<Option<u64>> {
    if origin.anchor <= seq {
        return Ok(Some(origin.anchor));
    }
    let (mut low, mut high, mut best) = (by_site(origin.site, 0), by_site(origin.site, origin.id), None);
    while low < high {
        let middle = low + (high - low) / 2;
        let range = Key::MessageAnchor(stream, middle)..=Key::MessageAnchor(stream, high);
        match view.rows::<Reference>(range, Direction::Up, 1)?.first().filter(|(_, row)| row.id <= seq) {
            Some((key, row)) => (low, best) = (key.rank() as u64 + 1, Some(row.id)),
            None => high = middle,
        }
    }
    Ok(best)
}

/// The key among read marks of how many messages they covered where they were set, above a checksum of those marks.
const COUNT: u64 = u64::BITS as u64;
const CHECKSUM_BITS: u32 = 20;

fn checksum_of(marks: &ReadMarks) -> u64 {
    marks.range(..COUNT).fold(0, |sum, (_, id)| super::name::checksum([sum, *id])) % (1 << CHECKSUM_BITS)
}

pub(super) fn add_count(marks: &mut ReadMarks, count: u64) {
    marks.insert(COUNT, count << CHECKSUM_BITS | checksum_of(marks));
}

/// Whether marks cover more messages here than their reader saw, because the reader's site had lost some.
pub(super) fn covers_unseen(view: &dyn View, stream: ChannelId, marks: &ReadMarks) -> Read<bool> {
    // Counts differ between sites once messages have been removed.
    if view.get(&Key::RetentionState)?.is_some() {
        return Ok(false);
    }
    let count = marks.get(&COUNT).filter(|count| *count % (1 << CHECKSUM_BITS) == checksum_of(marks));
    count.map_or(Ok(false), |count| Ok(covered(view, stream, marks)? > count >> CHECKSUM_BITS))
}

fn mark_of(marks: &ReadMarks, site: u32) -> u64 {
    let found = if Mutation::ReadById.is_on() { marks.values().max() } else { marks.get(&site.into()) };
    found.copied().unwrap_or(0)
}

/// The `seq` up to which marks cover every message. A user's own messages count as read.
pub(super) fn read_seq(view: &dyn View, stream: ChannelId, user: u64, marks: &ReadMarks) -> Read<u64> {
    let read = covered(view, stream, marks)?;
    let is_read =
        |row: &rows::Message| row.sender == user || row.is_stub() || row.id <= mark_of(marks, site_bits(row.id));
    Ok(read + window(view, stream, Some(read + 1))?.iter().take_while(|(_, row)| is_read(row)).count() as u64)
}

fn covered(view: &dyn View, stream: ChannelId, marks: &ReadMarks) -> Read<u64> {
    let mark = |site: u32| mark_of(marks, site);
    let mut read = view.row::<rows::ChannelHead>(Key::ChannelHead(stream))?.map_or(0, |head| head.last_seq);
    for &Origin { site, id, .. } in scope(view, stream.0)?.origins.iter().filter(|origin| origin.id > mark(origin.site))
    {
        let first_unread = |anchor| {
            let is_unread = |row: &rows::Message| site_bits(row.id) == site && row.id > mark(site) && !row.is_stub();
            Read::Ok(window(view, stream, anchor)?.iter().find(|(_, row)| is_unread(row)).map(|(seq, _)| *seq))
        };
        let unread = match first_unread(anchor(view, stream, site, [0, mark(site)], Direction::Down)?)? {
            Some(seq) => Some(seq),
            None => match anchor(view, stream, site, [mark(site) + 1, id], Direction::Up)? {
                Some(seq) if !floor::is_purged(view, (stream, seq))? => Some(seq),
                Some(seq) => first_unread(Some(seq))?.or(Some(seq + SITE_ANCHOR_MESSAGES)),
                None => None,
            },
        };
        read = read.min(unread.map_or(read, |seq| seq - 1));
    }
    Ok(read.max(floor::first_seq(view, stream)? - 1))
}

/// Whether everything after `seq` came from one site. If a user then sends a message there, other sites infer that the user has read it
/// all, and no read mark has to travel.
pub(super) fn is_of_one_site(scope: &SiteScope, seq: u64, site: u32) -> bool {
    scope.origins.iter().all(|origin| origin.site == site || origin.seq <= seq)
}
