//! The messages that call somebody. Whom a text calls was decided when it was written, and a name that changes later changes nothing: the list
//! of one's mentions and the search both go by this.

use std::collections::BTreeMap;

use super::marks;
use crate::access::channels_of;
use crate::ids::{ChannelId, UserId};
use crate::indexes::{self, mentions};
use crate::keys::Key;
use crate::limits;
use crate::rows;
use crate::view::{Direction, View, ViewError, ViewExt};

/// The places of messages that call somebody and are older than the one with the id `before`, the latest first.
///
/// # Errors
/// A failing state.
pub fn of_user(view: &(impl View + ?Sized), user: UserId, before: u64) -> Result<Vec<(u64, rows::Place)>, ViewError> {
    latest(view, user, before, limits::PAGE_ROWS_SCANNED_MAX)
}

/// The first `limit` of [`of_user`].
///
/// # Errors
/// A failing state.
pub fn latest(
    view: &(impl View + ?Sized),
    user: UserId,
    before: u64,
    limit: usize,
) -> Result<Vec<(u64, rows::Place)>, ViewError> {
    let last = before.saturating_sub(1);
    let by_name = view.rows::<rows::Place>(Key::Call(user, 0)..=Key::Call(user, last), Direction::Down, limit)?;
    let mut found: BTreeMap<_, _> = by_name.iter().map(|(key, place)| (key.rank() as u64, **place)).collect();
    if !indexes::is_complete(view)? {
        found.extend(of_everyone_unindexed(view, user, before)?);
        return Ok(found.into_iter().rev().take(limit).collect());
    }
    let oldest_kept =
        |found: &BTreeMap<u64, _>| found.keys().next().copied().filter(|_| found.len() >= limit).unwrap_or(0);
    for channel in channels_of(view, user)? {
        for mention in mentions::of_everyone(view, channel, oldest_kept(&found)..=last) {
            let (message, place) = mention?;
            if message < oldest_kept(&found) {
                break;
            }
            if place.channel == channel.0 || view.get(&Key::Following(user, ChannelId(place.channel)))?.is_some() {
                found.insert(message, place);
            }
            if found.len() > limit {
                found.pop_first();
            }
        }
    }
    Ok(found.into_iter().rev().collect())
}

/// The mentions of everyone in a user's channels and followed threads, by visiting each of those.
fn of_everyone_unindexed(
    view: &(impl View + ?Sized),
    user: UserId,
    before: u64,
) -> Result<Vec<(u64, rows::Place)>, ViewError> {
    let mut found = Vec::new();
    let followed = Key::Following(user, ChannelId(0))..=Key::Following(user, ChannelId(u64::MAX));
    let followed = view.scan(followed, Direction::Down, limits::PAGE_ROWS_SCANNED_MAX)?;
    let threads = followed.iter().map(|(key, _)| ChannelId(key.rank() as u64));
    for channel in channels_of(view, user)?.into_iter().chain(threads) {
        if view.row::<rows::ChannelMarks>(Key::ChannelMarks(channel))?.is_none_or(|marks| marks.extras == 0) {
            continue;
        }
        let all = Key::CallOfAll(channel, 0)..=Key::CallOfAll(channel, u64::MAX);
        for (key, row) in view.rows::<rows::Reference>(all, Direction::Down, limits::CALLS_OF_ALL_LISTED)? {
            let Key::CallOfAll(_, seq) = key else { continue };
            if row.id < before {
                found.push((row.id, rows::Place { channel: channel.0, seq }));
            }
        }
    }
    Ok(found)
}

/// The numbers of the messages from one to another in a conversation that call somebody, in order.
///
/// # Errors
/// A failing state.
pub fn between(
    view: &(impl View + ?Sized),
    (id, user): (ChannelId, UserId),
    (first, last): (u64, u64),
) -> Result<Vec<u64>, ViewError> {
    if first > last || marks::of_channel(view, id)?.extras == 0 {
        return Ok(Vec::new());
    }
    let seq_of = |key: &Key| if let Key::Extras(_, seq) | Key::CallOfAll(_, seq) = key { Some(*seq) } else { None };
    let is_indexed = last - first >= limits::INDEX_MENTIONS_FROM_SEQ && indexes::is_complete(view)?;
    let end = if is_indexed { limits::INDEX_MENTIONS_FROM_SEQ - 1 } else { last };
    let range = Key::Extras(id, first)..=Key::Extras(id, end);
    let beside = if first > end {
        Vec::new()
    } else {
        view.rows::<rows::Extras>(range, Direction::Up, limits::PAGE_CHUNK_ROWS)?
    };
    let called = beside.iter().filter(|(_, row)| row.calls.as_ref().is_some_and(|calls| calls.mentions(user)));
    let mut found: Vec<u64> = called.filter_map(|(key, _)| seq_of(key)).collect();
    if is_indexed {
        found.extend(mentions::of_user(view, (id, user), first..=last)?);
    } else if beside.len() < limits::PAGE_CHUNK_ROWS {
        return Ok(found);
    } else {
        // So much is unread that it is less work to go through all mentions of the user.
        let by_name = Key::Call(user, 0)..=Key::Call(user, u64::MAX);
        let by_name = view.rows::<rows::Place>(by_name, Direction::Down, limits::PAGE_ROWS_SCANNED_MAX)?;
        let here = by_name.iter().filter(|(_, place)| place.channel == id.0 && (first..=last).contains(&place.seq));
        found.extend(here.map(|(_, place)| place.seq));
    }
    let of_all = Key::CallOfAll(id, first)..=Key::CallOfAll(id, last);
    let of_all = view.scan(of_all, Direction::Down, limits::PAGE_ROWS_SCANNED_MAX)?;
    found.extend(of_all.iter().filter_map(|(key, _)| seq_of(key)));
    found.sort_unstable();
    found.dedup();
    Ok(found)
}
