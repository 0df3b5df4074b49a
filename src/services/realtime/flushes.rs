//! Limits how often the sessions of a large, busy channel are woken. A write to a socket costs as much as copying dozens of messages,
//! so messages that closely follow a wake-up wait for the next one. The first message after a pause goes out at once.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use foldhash::HashMap;
use holdfast_core::ids::ChannelId;

use crate::limits::{FLUSH_FLOOD_BYTES_PER_MS, FLUSH_FLOOD_INTERVAL_MS, FLUSH_INTERVAL_MS};

/// The time between two wake-ups of a channel's sessions.
struct Interval {
    ms: u64,
    /// The frames that wait for its end.
    bytes: u64,
}

/// The channels whose sessions were woken within the last interval.
#[derive(Default)]
pub(super) struct Flushes {
    intervals: HashMap<ChannelId, Interval>,
    /// When they end.
    due: BTreeSet<(Instant, ChannelId)>,
}

impl Flushes {
    /// Notes new messages of so many bytes. Returns true if they wait for a flush, and false if the caller wakes the sessions now.
    pub(super) fn defer(&mut self, channel: ChannelId, bytes: usize, now: Instant) -> bool {
        if let Some(interval) = self.intervals.get_mut(&channel) {
            interval.bytes += bytes as u64;
            return true;
        }
        self.begin(channel, FLUSH_INTERVAL_MS, now);
        false
    }

    fn begin(&mut self, channel: ChannelId, ms: u64, now: Instant) {
        self.intervals.insert(channel, Interval { ms, bytes: 0 });
        self.due.insert((now + Duration::from_millis(ms), channel));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.due.is_empty()
    }

    /// When to call [`Flushes::take_due`] again: in time also for an interval that begins meanwhile.
    pub(super) fn next_due(&self, now: Instant) -> Option<Instant> {
        self.due.first().map(|(at, _)| (now + Duration::from_millis(FLUSH_INTERVAL_MS)).min(*at))
    }

    /// The channels whose sessions have to be woken now. Each begins a new interval, a longer one in a flood.
    pub(super) fn take_due(&mut self, now: Instant) -> Vec<ChannelId> {
        let mut channels = Vec::new();
        while let Some(&(at, channel)) = self.due.first()
            && at <= now
        {
            self.due.pop_first();
            if let Some(ended) = self.intervals.remove(&channel).filter(|ended| ended.bytes > 0) {
                let is_flood = ended.bytes >= ended.ms * FLUSH_FLOOD_BYTES_PER_MS;
                self.begin(channel, if is_flood { FLUSH_FLOOD_INTERVAL_MS } else { FLUSH_INTERVAL_MS }, now);
                channels.push(channel);
            }
        }
        channels
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const INTERVAL: Duration = Duration::from_millis(FLUSH_INTERVAL_MS);

    #[test]
    fn only_messages_within_an_interval_wait_and_an_idle_channel_is_forgotten() {
        let (mut flushes, start) = (Flushes::default(), Instant::now());
        let (busy, quiet) = (ChannelId(1), ChannelId(2));
        let deferred = [busy, quiet, busy, busy].map(|channel| flushes.defer(channel, 500, start));
        assert_eq!(deferred, [false, false, true, true]);
        assert_eq!(flushes.take_due(start + INTERVAL / 2), []);
        assert_eq!(flushes.take_due(start + INTERVAL), [busy]);
        assert!(flushes.defer(busy, 500, start + INTERVAL));
        assert_eq!(flushes.next_due(start + INTERVAL), Some(start + 2 * INTERVAL));
        assert_eq!(flushes.take_due(start + 2 * INTERVAL), [busy]);
        assert_eq!(flushes.take_due(start + 3 * INTERVAL), []);
        assert_eq!((flushes.next_due(start), flushes.intervals.len()), (None, 0));
        assert!(!flushes.defer(busy, 500, start + 3 * INTERVAL));
    }

    #[test]
    fn a_flood_gets_longer_intervals_while_it_lasts_and_delays_no_other_channel() {
        let (mut flushes, start) = (Flushes::default(), Instant::now());
        let (flooded, other, long) = (ChannelId(1), ChannelId(2), Duration::from_millis(FLUSH_FLOOD_INTERVAL_MS));
        let flood = (FLUSH_INTERVAL_MS * FLUSH_FLOOD_BYTES_PER_MS) as usize;
        assert_eq!([1, flood].map(|bytes| flushes.defer(flooded, bytes, start)), [false, true]);
        let begun = start + INTERVAL;
        assert_eq!(flushes.take_due(begun), [flooded]);
        assert_eq!(flushes.next_due(begun), Some(begun + INTERVAL));

        assert!(flushes.defer(flooded, flood, begun));
        assert_eq!([1, 1].map(|bytes| flushes.defer(other, bytes, begun)), [false, true]);
        assert_eq!(flushes.take_due(begun + INTERVAL), [other]);
        assert_eq!(flushes.take_due(begun + long), [flooded]);

        assert!(flushes.defer(flooded, 1, begun + long));
        assert_eq!(flushes.take_due(begun + long + INTERVAL), [flooded], "the flood has ended");
    }
}
