//! The queue from the apply thread to the task that notifies pages. It names what changed; whom that notifies is decided later.

use holdfast_core::event::Event;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::rows::ChannelKind;

use crate::limits::NOTIFICATION_QUEUE_MAX;

/// Something that may notify.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Change {
    /// A message was sent or edited.
    Message { id: ChannelId, seq: u64 },
    /// A press on a message was made or completed. After a failed one, the message waits again.
    Pressed { id: ChannelId, seq: u64, only: Option<UserId> },
    /// A user has begun to follow a thread quietly, perhaps for a keyword in this reply.
    Followed { user: UserId, id: ChannelId, seq: u64 },
    /// A reminder is due, or a scheduled message was refused.
    Plan { user: UserId, id: u64, at_ms: u64 },
    /// A user has become a member of a private channel.
    Added { user: UserId, id: ChannelId },
}

impl Change {
    /// A reply in a thread was sent or edited.
    pub(super) fn of_reply(event: &Event) -> Option<Self> {
        let (Event::MessageCreated { message } | Event::MessageUpdated { message }) = event else { return None };
        message.root.as_ref().and_then(|_| Self::of(event))
    }

    pub(super) fn of(event: &Event) -> Option<Self> {
        match event {
            Event::MessageCreated { message } | Event::MessageUpdated { message } if message.deleted_ms.is_none() => {
                Some(Self::Message { id: message.channel_id, seq: message.seq })
            }
            Event::PressUpdated { channel_id, seq, only, .. } => {
                Some(Self::Pressed { id: *channel_id, seq: *seq, only: *only })
            }
            Event::PlannedUpdated { user, planned, ended: false } if planned.due => {
                Some(Self::Plan { user: *user, id: planned.id.parse().ok()?, at_ms: planned.at_ms })
            }
            Event::FollowingUpdated { user, thread_id, read_seq: Some(read), quiet: true } => {
                Some(Self::Followed { user: *user, id: *thread_id, seq: read + 1 })
            }
            Event::ChannelCreated { user, entry } if entry.channel.kind == ChannelKind::Private => {
                Some(Self::Added { user: *user, id: entry.channel.id })
            }
            _ => None,
        }
    }
}

/// A bounded queue that remembers an overflow.
#[derive(Default)]
pub(super) struct Changes {
    queued: Vec<Change>,
    overflowed: bool,
}

/// How far notifications have been queued for the sessions.
#[derive(Default)]
pub(super) struct Dispatched {
    /// The position of the last batch that was finished.
    done: u64,
    /// The position of the batch in progress.
    running: Option<u64>,
}

impl Dispatched {
    pub(super) const fn begin(&mut self, pos: u64) {
        self.running = Some(pos);
    }

    pub(super) fn end(&mut self) {
        self.done = self.running.take().unwrap_or(self.done);
    }

    /// The position up to which nothing is outstanding, when everything up to `published` has been through `waiting`.
    pub(super) const fn pos(&self, waiting: &Changes, published: u64) -> u64 {
        if self.running.is_none() && waiting.queued.is_empty() { published } else { self.done }
    }
}

impl Changes {
    pub(super) fn push(&mut self, change: Change) {
        self.overflowed |= self.queued.len() >= NOTIFICATION_QUEUE_MAX;
        if !self.overflowed {
            self.queued.push(change);
        }
    }

    /// Empties it, and says whether later changes were lost.
    pub(super) fn take(&mut self) -> (Vec<Change>, bool) {
        let Self { queued, overflowed } = std::mem::take(self);
        (queued, overflowed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_counts_as_dispatched_only_after_its_batch() {
        let (mut changes, mut dispatched) = (Changes::default(), Dispatched::default());
        assert_eq!(dispatched.pos(&changes, 4), 4);
        changes.push(Change::Message { id: ChannelId(1), seq: 1 });
        assert!(dispatched.pos(&changes, 5) < 5);
        changes.take();
        dispatched.begin(5);
        assert!(dispatched.pos(&changes, 6) < 5);
        changes.push(Change::Message { id: ChannelId(1), seq: 2 });
        dispatched.end();
        assert_eq!(dispatched.pos(&changes, 7), 5);
    }

    #[test]
    fn an_overflow_is_reported_once_and_the_queue_works_again() {
        let (mut changes, change) = (Changes::default(), Change::Message { id: ChannelId(1), seq: 1 });
        (0..=NOTIFICATION_QUEUE_MAX).for_each(|_| changes.push(change));
        assert_eq!(changes.take(), (vec![change; NOTIFICATION_QUEUE_MAX], true));
        changes.push(change);
        assert_eq!(changes.take(), (vec![change], false));
    }
}
