//! Reads any number of rows in bounded memory. The state may change between two pages.

use std::ops::RangeInclusive;
use std::sync::Arc;

use super::row::Preserved;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::PAGE_CHUNK_ROWS;
use crate::rows::{Message, Reference, TypedRow, Value};
use crate::sites::Read;
use crate::view::{Direction, View, ViewError};

/// The rows in a range, in the order of their keys.
pub fn values(view: &dyn View, range: RangeInclusive<Key>) -> impl Iterator<Item = Read<(Key, Value)>> {
    let (mut next, mut page) = (Some(*range.start()), Vec::new().into_iter());
    std::iter::from_fn(move || {
        if page.len() == 0 {
            let mut rows = match view.scan(next.take()?..=*range.end(), Direction::Up, PAGE_CHUNK_ROWS + 1) {
                Ok(rows) => rows,
                Err(error) => return Some(Err(error)),
            };
            next = if rows.len() > PAGE_CHUNK_ROWS { rows.pop().map(|(key, _)| key) } else { None };
            page = rows.into_iter();
        }
        page.next().map(Ok)
    })
}

/// The same for rows of one kind.
pub fn rows<R: TypedRow>(view: &dyn View, range: RangeInclusive<Key>) -> impl Iterator<Item = Read<(Key, Arc<R>)>> {
    values(view, range).map(|found| {
        let (key, value) = found?;
        Ok((key, R::from_value(value).ok_or_else(|| ViewError(format!("{key:?} holds a row of another kind")))?))
    })
}

/// The rows whose keys differ in their last number, each with that number.
pub fn by_id<R: TypedRow>(view: &dyn View, key: impl Fn(u64) -> Key) -> impl Iterator<Item = Read<(u64, Arc<R>)>> {
    rows(view, key(0)..=key(u64::MAX)).map(|found| found.map(|(key, row)| (key.rank() as u64, row)))
}

/// The range of all keys of the same kind as this one.
#[must_use]
pub fn kind_of(key: Key) -> RangeInclusive<Key> {
    Key::ranges().find(|range| range.contains(&key)).unwrap_or(key..=key)
}

/// The IDs of a channel's threads, and then its own.
pub fn streams(view: &dyn View, channel: ChannelId) -> impl Iterator<Item = Read<ChannelId>> {
    let threads = by_id::<Reference>(view, move |seq| Key::ThreadAt(channel, seq));
    threads.map(|found| Ok(ChannelId(found?.1.id))).chain([Ok(channel)])
}

/// Visits the messages of a channel and its threads, without stubs.
pub fn messages<E: From<ViewError>>(
    view: &dyn View,
    channel: ChannelId,
    mut visit: impl FnMut((ChannelId, u64), &Message) -> Result<(), E>,
) -> Result<(), E> {
    for stream in streams(view, channel) {
        let stream = stream?;
        for found in by_id::<Message>(view, |seq| Key::Message(stream, seq)) {
            let (seq, row) = found?;
            if !row.is_stub() {
                visit((stream, seq), &row)?;
            }
        }
    }
    Ok(())
}

/// All preserved rows by channel, and there by the millisecond in the ID of their message.
pub fn preserved(view: &dyn View) -> impl Iterator<Item = Read<(Key, Arc<Preserved>)>> {
    rows(view, kind_of(Key::Preserved(ChannelId(0), 0)))
}
