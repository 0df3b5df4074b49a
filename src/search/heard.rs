//! Which messages have changed: told by the apply thread, taken by the index. Bounded: who is too far behind reads the log instead.

use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_core::event::Event;
use holdfast_core::ids::ChannelId;
use holdfast_store::node::Published;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::limits::{SEARCH_COMMIT_CHANGES, SEARCH_WAITING_MAX};

/// A message that is new or has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Change {
    /// The log index of the change.
    pub(super) at: u64,
    pub(super) channel: ChannelId,
    pub(super) seq: u64,
    /// The message was not there before.
    pub(super) is_new: bool,
    /// Of most it is known that they have none, and looking costs as much as reading the message.
    pub(super) may_have_files: bool,
    /// The ID of a purged message, whose row may be gone.
    pub(super) purged: Option<u64>,
}

impl Change {
    pub(super) const fn purge(at: u64, channel: ChannelId, seq: u64, id: u64) -> Self {
        Self { at, channel, seq, is_new: false, may_have_files: false, purged: Some(id) }
    }
}

/// The changes of a stretch of the log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Stretch {
    /// Every change after this index of the log is here...
    pub(super) after: u64,
    /// ...up to this one.
    pub(super) to: u64,
    pub(super) changes: Vec<Change>,
}

/// What was heard and not taken yet.
#[derive(Default)]
pub(super) struct Heard {
    waiting: Mutex<Stretch>,
    /// The log index of the newest change.
    newest: AtomicU64,
    /// Changes beyond one per log entry. A packet from another site is one entry with hundreds.
    surplus: AtomicU64,
    news: Notify,
}

impl Heard {
    pub(super) fn surplus(&self) -> u64 {
        self.surplus.load(Ordering::Relaxed)
    }

    /// The state is at this index of the log.
    pub(super) fn start_from(&self, index: u64) {
        *self.waiting.lock() = Stretch { after: index, to: index, changes: Vec::new() };
    }

    /// Notes what has changed, up to this index of the log. Called by the apply thread, so it only notes.
    pub(super) fn follow(&self, events: &[Published], to: u64) {
        let changes = events.iter().filter_map(|one| {
            let (message, is_new) = match &one.event {
                Event::MessageCreated { message } => (message, true),
                Event::MessageUpdated { message } => (message, false),
                &Event::MessageImported { stream, seq, has_files, .. } => {
                    return Some(Change {
                        at: one.pos,
                        channel: stream,
                        seq,
                        is_new: true,
                        may_have_files: has_files,
                        purged: None,
                    });
                }
                &Event::MessagePurged { stream, seq, id, .. } => return Some(Change::purge(one.pos, stream, seq, id)),
                _ => return None,
            };
            let may_have_files = !is_new || !message.files.is_empty();
            Some(Change {
                at: one.pos,
                channel: message.channel_id,
                seq: message.seq,
                is_new,
                may_have_files,
                purged: None,
            })
        });
        let mut waiting = self.waiting.lock();
        let before = waiting.changes.len();
        waiting.changes.extend(changes);
        let entries = to.saturating_sub(std::mem::replace(&mut waiting.to, to));
        self.surplus.fetch_add(((waiting.changes.len() - before) as u64).saturating_sub(entries), Ordering::Relaxed);
        let added = &waiting.changes[before..];
        if let Some(last) = added.last() {
            self.newest.store(last.at, Ordering::Release);
        }
        // The text of a file is read only when its message is taken, which a search could not wait for.
        let has_news = added.iter().any(|change| change.may_have_files)
            || !added.is_empty() && waiting.changes.len() >= SEARCH_COMMIT_CHANGES;
        if waiting.changes.len() > SEARCH_WAITING_MAX {
            *waiting = Stretch { after: to, to, changes: Vec::new() };
        }
        drop(waiting);
        if has_news {
            self.news.notify_one();
        }
    }

    /// The log index of the newest change; 0 before the first.
    pub(super) fn newest(&self) -> u64 {
        self.newest.load(Ordering::Acquire)
    }

    /// The number of changes that were not taken yet.
    pub(super) fn backlog(&self) -> usize {
        self.waiting.lock().changes.len()
    }

    /// Takes what was noted.
    pub(super) fn take(&self) -> Stretch {
        let mut waiting = self.waiting.lock();
        let rest = Stretch { after: waiting.to, to: waiting.to, changes: Vec::new() };
        std::mem::replace(&mut waiting, rest)
    }

    /// Has the index look at once whether there is something to do.
    pub(super) fn wake(&self) {
        self.news.notify_one();
    }

    /// Resolves when many changes wait, or one with files, or after [`Heard::wake`].
    pub(super) async fn news(&self) {
        self.news.notified().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_core::event::Message;
    use holdfast_core::rows;
    use std::task::{Context, Waker};

    fn sent(pos: u64) -> Published {
        let message = Message::of(ChannelId(1), pos, &rows::Message::default());
        Published { pos, at_ms: 0, event: Event::MessageCreated { message } }
    }

    #[test]
    fn a_few_new_messages_do_not_wake_the_index() {
        let heard = Heard::default();
        let is_woken = || std::pin::pin!(heard.news()).poll(&mut Context::from_waker(Waker::noop())).is_ready();
        let last = SEARCH_COMMIT_CHANGES as u64;
        heard.follow(&(1..last).map(sent).collect::<Vec<_>>(), last - 1);
        assert_eq!((is_woken(), heard.newest()), (false, last - 1));
        heard.follow(&[sent(last)], last);
        assert!(is_woken());
    }

    #[test]
    fn changes_wait_until_they_are_too_many() {
        let heard = Heard::default();
        heard.start_from(5);
        heard.follow(&[sent(6), sent(7)], 9);
        let taken = heard.take();
        assert_eq!((taken.after, taken.to, taken.changes.len(), taken.changes[1].at), (5, 9, 2, 7));
        assert_eq!(heard.take(), Stretch { after: 9, to: 9, changes: Vec::new() });

        let many: Vec<Published> = (0..=SEARCH_WAITING_MAX as u64).map(|more| sent(10 + more)).collect();
        let last = many.last().unwrap().pos;
        heard.follow(&many, last);
        assert_eq!(heard.take(), Stretch { after: last, to: last, changes: Vec::new() }, "the log has them");
    }
}
