//! The messages that call somebody. Whom a text calls was decided when it was written, and a name that changes later changes nothing: the list
//! of one's mentions and the search both go by this.

use std::cmp::Reverse;

use super::marks;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::rows;
use crate::view::{Direction, View, ViewError, ViewExt};

/// The places of messages that call somebody and are older than the one with the id `before`, the latest first.
///
/// # Errors
/// A failing state.
pub fn of_user(view: &(impl View + ?Sized), user: UserId, before: u64) -> Result<Vec<(u64, rows::Place)>, ViewError> {
    let by_name = Key::Call(user, 0)..=Key::Call(user, before.saturating_sub(1));
    let by_name = view.rows::<rows::Place>(by_name, Direction::Down, limits::PAGE_ROWS_SCANNED_MAX)?;
    let message = |key: &Key| if let Key::Call(_, message) = key { *message } else { 0 };
    let mut found: Vec<_> = by_name.iter().map(|(key, place)| (message(key), **place)).collect();
    let own = Key::Membership(user, ChannelId(0))..=Key::Membership(user, ChannelId(u64::MAX));
    let followed = Key::Following(user, ChannelId(0))..=Key::Following(user, ChannelId(u64::MAX));
    let followed = view.scan(followed, Direction::Down, limits::PAGE_ROWS_SCANNED_MAX)?;
    for (key, _) in view.scan(own, Direction::Up, usize::MAX)?.into_iter().chain(followed) {
        let (Key::Membership(_, channel) | Key::Following(_, channel)) = key else { continue };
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
    found.sort_by_key(|(message, _)| Reverse(*message));
    found.dedup_by_key(|(message, _)| *message);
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
    let range = Key::Extras(id, first)..=Key::Extras(id, last);
    let beside = view.rows::<rows::Extras>(range, Direction::Up, limits::PAGE_CHUNK_ROWS)?;
    if beside.len() < limits::PAGE_CHUNK_ROWS {
        let called = beside.iter().filter(|(_, row)| row.calls.as_ref().is_some_and(|calls| calls.mentions(user)));
        return Ok(called.filter_map(|(key, _)| seq_of(key)).collect());
    }
    // So much is unread that it is less work to go through what calls this person.
    let of_all = Key::CallOfAll(id, first)..=Key::CallOfAll(id, last);
    let of_all = view.scan(of_all, Direction::Down, limits::PAGE_ROWS_SCANNED_MAX)?;
    let by_name = Key::Call(user, 0)..=Key::Call(user, u64::MAX);
    let by_name = view.rows::<rows::Place>(by_name, Direction::Down, limits::PAGE_ROWS_SCANNED_MAX)?;
    let here = by_name.iter().filter(|(_, place)| place.channel == id.0 && (first..=last).contains(&place.seq));
    let mut found: Vec<u64> = here.map(|(_, place)| place.seq).collect();
    found.extend(of_all.iter().filter_map(|(key, _)| seq_of(key)));
    found.sort_unstable();
    found.dedup();
    Ok(found)
}
