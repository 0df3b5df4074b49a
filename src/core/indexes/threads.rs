//! The threads of each channel and of each follower, by their latest reply.
//!
//! A reply moves its thread in the list of every follower. To bound that, the time of a long thread is rounded up, and it lists the
//! followers who have read it: until the rounded time changes, a reply affects only them.

use std::ops::RangeInclusive;
use std::sync::Arc;

use super::order::{self, Candidates};
use super::{Entries, IndexEntry, List, is_complete};
use crate::chat::threads::unread_from;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{INDEX_LONG_THREAD_REPLIES, INDEX_LONG_THREAD_STEP_MS, PAGE_CHUNK_ROWS, PAGE_ROWS_SCANNED_MAX};
use crate::sites::Read;
use crate::view::{Direction, View, ViewExt as _};
use crate::{event, rows};

/// A thread as one of its followers sees it.
#[derive(Clone, Debug, PartialEq)]
pub struct FollowedThread {
    /// The thread.
    pub id: ChannelId,
    /// The follower's read mark and settings.
    pub following: Arc<rows::Following>,
    /// Its latest reply.
    pub head: Arc<rows::ChannelHead>,
    /// The reply from which the follower marked it as unread.
    pub unread_from: Option<event::UnreadFrom>,
}

impl FollowedThread {
    fn find(view: &dyn View, user: UserId, id: ChannelId) -> Read<Option<Self>> {
        let Some(following) = view.row(Key::Following(user, id))? else { return Ok(None) };
        Ok(Some(Self { id, following, head: head(view, id)?, unread_from: unread_from(view, id, user)? }))
    }

    fn is_unread(&self) -> bool {
        self.following.read_seq < self.head.last_seq || self.unread_from.is_some()
    }
}

/// Which followed threads to list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selection {
    /// All.
    All,
    /// Those that have unread replies or are marked as unread.
    Unread,
}

/// The threads that a user follows and whose latest reply is in a range of Unix milliseconds, the latest first. Access is not checked.
/// `expected` is about how many the caller will take.
///
/// # Errors
/// A failing state.
pub fn followed(
    view: &dyn View,
    (user, selection): (UserId, Selection),
    times: RangeInclusive<u64>,
    expected: usize,
) -> Read<impl Iterator<Item = Read<FollowedThread>>> {
    let candidates: Candidates<'_> = if is_complete(view)? {
        let list = List(if selection == Selection::All { Key::FollowedThreads } else { Key::UnreadThreads }, user.0);
        let rounded = *times.start()..=round_up(*times.end());
        // Above the range, only the entries of long threads can belong to it.
        let end = *times.end();
        let may_fit = move |time: u64| time <= end || time == round_up(end);
        let entries = list.descending(view, order::ranks(rounded), expected);
        Box::new(entries.filter(move |entry| entry.as_ref().ok().is_none_or(|entry| may_fit(order::value(entry.rank)))))
    } else {
        let all = Key::Following(user, ChannelId(0))..=Key::Following(user, ChannelId(u64::MAX));
        order::unordered(view.scan(all, Direction::Up, usize::MAX)?.into_iter().map(|(key, _)| key.rank() as u64))
    };
    Ok(order::newest_first(candidates, move |id| {
        let found = FollowedThread::find(view, user, ChannelId(id))?;
        let found =
            found.filter(|one| times.contains(&one.head.last_ms) && (selection == Selection::All || one.is_unread()));
        Ok(found.map(|one| (one.head.last_ms, one)))
    }))
}

/// The `seq` of a thread's latest reply, and when it arrived here in Unix milliseconds. Zeros without replies.
///
/// # Errors
/// A failing state.
pub fn last_arrival(view: &dyn View, thread: ChannelId) -> Read<(u64, u64)> {
    let head = head(view, thread)?;
    // A reply from a diverged tail or another site was written before it arrived.
    let last = if head.last_seq == 0 { None } else { view.row::<rows::Message>(Key::Message(thread, head.last_seq))? };
    Ok((head.last_seq, last.map_or(0, |last| head.last_ms.max(last.late_ms).max(last.received_ms))))
}

/// The threads of a channel in which a reply arrived after a time, each after its root's `seq`, in that order.
/// `None` if they are too many to sort, or the indexes are incomplete.
///
/// # Errors
/// A failing state.
pub fn active_after(view: &dyn View, channel: ChannelId, after_ms: u64) -> Read<Option<Vec<(u64, ChannelId)>>> {
    if !is_complete(view)? {
        return Ok(None);
    }
    let ranks = order::ranks(after_ms.saturating_add(1)..=u64::MAX);
    let entries = List(Key::ChannelThreads, channel.0).descending(view, ranks, PAGE_ROWS_SCANNED_MAX);
    let threads =
        entries.take(PAGE_ROWS_SCANNED_MAX).map(|entry| entry.map(|entry| (entry.detail, ChannelId(entry.id))));
    let mut threads = threads.collect::<Read<Vec<_>>>()?;
    threads.sort_unstable();
    Ok((threads.len() < PAGE_ROWS_SCANNED_MAX).then_some(threads))
}

fn head(view: &dyn View, thread: ChannelId) -> Read<Arc<rows::ChannelHead>> {
    Ok(view.row(Key::ChannelHead(thread))?.unwrap_or_default())
}

fn round_up(time_ms: u64) -> u64 {
    time_ms.checked_next_multiple_of(INDEX_LONG_THREAD_STEP_MS).unwrap_or(u64::MAX)
}

/// `None` for a short thread.
fn rounded_ms(head: &rows::ChannelHead) -> Option<u64> {
    (head.last_seq > INDEX_LONG_THREAD_REPLIES).then(|| round_up(head.last_ms))
}

pub(super) fn thread_entries(view: &dyn View, thread: ChannelId) -> Read<Entries> {
    let Some(row) = view.row::<rows::Thread>(Key::Thread(thread))? else { return Ok(Vec::new()) };
    let (_, arrived_ms) = last_arrival(view, thread)?;
    let entry = (List(Key::ChannelThreads, row.channel), order::entry(arrived_ms, thread.0, row.seq));
    Ok(if arrived_ms > 0 { vec![entry] } else { Vec::new() })
}

pub(super) fn follower_entries(view: &dyn View, user: UserId, thread: ChannelId) -> Read<Entries> {
    let Some(followed) = FollowedThread::find(view, user, thread)? else { return Ok(Vec::new()) };
    let rounded_ms = rounded_ms(&followed.head);
    let entry = order::entry(rounded_ms.unwrap_or(followed.head.last_ms), thread.0, 0);
    let mut entries = vec![(List(Key::FollowedThreads, user.0), entry)];
    if followed.is_unread() {
        entries.push((List(Key::UnreadThreads, user.0), entry));
    } else if rounded_ms.is_some() {
        entries.push((List(Key::ThreadReaders, thread.0), IndexEntry { rank: user.0, id: 0, detail: 0 }));
    }
    Ok(entries)
}

/// The `Following` rows whose entries change with a thread's head.
pub(super) fn affected_followers(before: &dyn View, after: &dyn View, thread: ChannelId) -> Read<Vec<Key>> {
    let (old, new) = (head(before, thread)?, head(after, thread)?);
    let following = |user| Key::Following(UserId(user), thread);
    if (old.last_seq, old.last_ms) == (new.last_seq, new.last_ms) {
        return Ok(Vec::new());
    }
    if rounded_ms(&old).is_some() && rounded_ms(&old) == rounded_ms(&new) {
        let readers = List(Key::ThreadReaders, thread.0).descending(before, 0..=u64::MAX, PAGE_CHUNK_ROWS);
        return readers.map(|entry| Ok(following(entry?.rank))).collect();
    }
    let all = Key::Follower(thread, UserId(0))..=Key::Follower(thread, UserId(u64::MAX));
    Ok(before.scan(all, Direction::Up, usize::MAX)?.iter().map(|(key, _)| following(key.rank() as u64)).collect())
}
