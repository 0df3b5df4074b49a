//! Limits how often the sessions of a large, busy channel are woken. A write to a socket costs as much as copying dozens of messages,
//! so messages that closely follow a wake-up wait for the next one. The first message after a pause goes out at once.

use std::collections::VecDeque;
use std::collections::hash_map::Entry;
use std::time::{Duration, Instant};

use foldhash::HashMap;
use holdfast_core::ids::ChannelId;

use crate::limits::FLUSH_INTERVAL_MS;

const INTERVAL: Duration = Duration::from_millis(FLUSH_INTERVAL_MS);

/// The channels whose sessions were woken within the last interval.
#[derive(Default)]
pub(super) struct Flushes {
    /// Whether each has messages that wait.
    is_pending: HashMap<ChannelId, bool>,
    /// When their intervals end, in order.
    due: VecDeque<(Instant, ChannelId)>,
}

impl Flushes {
    /// Notes new messages. Returns true if they wait for a flush, and false if the caller wakes the sessions now.
    pub(super) fn defer(&mut self, channel: ChannelId, now: Instant) -> bool {
        match self.is_pending.entry(channel) {
            Entry::Occupied(mut pending) => {
                pending.insert(true);
                true
            }
            Entry::Vacant(pending) => {
                pending.insert(false);
                self.due.push_back((now + INTERVAL, channel));
                false
            }
        }
    }

    /// When the next interval ends.
    pub(super) fn next_due(&self) -> Option<Instant> {
        self.due.front().map(|(at, _)| *at)
    }

    /// The channels whose sessions have to be woken now. Each begins a new interval.
    pub(super) fn take_due(&mut self, now: Instant) -> Vec<ChannelId> {
        let mut channels = Vec::new();
        while let Some((_, channel)) = self.due.pop_front_if(|(at, _)| *at <= now) {
            if self.is_pending.remove(&channel) == Some(true) {
                self.defer(channel, now);
                channels.push(channel);
            }
        }
        channels
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_messages_within_an_interval_wait_and_an_idle_channel_is_forgotten() {
        let (mut flushes, start) = (Flushes::default(), Instant::now());
        let (busy, quiet) = (ChannelId(1), ChannelId(2));
        assert_eq!([busy, quiet, busy, busy].map(|channel| flushes.defer(channel, start)), [false, false, true, true]);
        assert_eq!(flushes.take_due(start + INTERVAL / 2), []);
        assert_eq!(flushes.take_due(start + INTERVAL), [busy]);
        assert!(flushes.defer(busy, start + INTERVAL));
        assert_eq!(flushes.next_due(), Some(start + 2 * INTERVAL));
        assert_eq!(flushes.take_due(start + 2 * INTERVAL), [busy]);
        assert_eq!(flushes.take_due(start + 3 * INTERVAL), []);
        assert_eq!((flushes.next_due(), flushes.is_pending.len()), (None, 0));
        assert!(!flushes.defer(busy, start + 3 * INTERVAL));
    }
}
