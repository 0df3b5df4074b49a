//! Counts what one client sends and receives. Both sides count a frame by its time of sending, so their totals are comparable.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use hdrhistogram::Histogram;

use super::media::{Frame, Kind};

/// The frames of one kind that arrived from one sender.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Flow {
    pub count: u64,
    pub first_arrival: Instant,
    pub last_arrival: Instant,
    pub last_sent: Instant,
    /// Includes the time from the start of the period to the first arrival.
    pub longest_gap: Duration,
}

/// The counters of one client for one period.
#[derive(Clone, Debug)]
pub(crate) struct Traffic {
    /// The client's own ID.
    pub id: u64,
    pub start: Instant,
    pub end: Option<Instant>,
    sent: BTreeMap<Kind, u64>,
    /// By sender and kind.
    pub flows: BTreeMap<(u64, Kind), Flow>,
    pub silence_sent: u64,
    pub silence_received: u64,
    /// Frames that were damaged, repeated or the client's own.
    pub wrong: u64,
    pub speech_delays_us: Histogram<u64>,
}

impl Traffic {
    pub(crate) fn new(id: u64, start: Instant, end: Option<Instant>) -> Self {
        Self {
            id,
            start,
            end,
            sent: BTreeMap::new(),
            flows: BTreeMap::new(),
            silence_sent: 0,
            silence_received: 0,
            wrong: 0,
            speech_delays_us: Histogram::new(2).expect("a histogram supports two significant digits"),
        }
    }

    pub(super) fn covers(&self, time: Instant) -> bool {
        time >= self.start && self.end.is_none_or(|end| time < end)
    }

    pub(super) fn count_sent(&mut self, frame: &Frame) {
        if self.covers(frame.sent) {
            *self.sent.entry(frame.kind).or_default() += 1;
        }
    }

    pub(super) fn count_received(&mut self, frame: &Frame, now: Instant) {
        if !self.covers(frame.sent) {
            return;
        }
        let last = self.flows.get(&(frame.sender, frame.kind));
        if frame.sender == self.id || last.is_some_and(|last| last.last_sent == frame.sent) {
            self.wrong += 1;
            return;
        }
        let flow = Flow {
            count: last.map_or(1, |last| last.count + 1),
            first_arrival: last.map_or(now, |last| last.first_arrival),
            last_arrival: now,
            last_sent: frame.sent,
            longest_gap: last.map_or(now - self.start, |last| last.longest_gap.max(now - last.last_arrival)),
        };
        self.flows.insert((frame.sender, frame.kind), flow);
        if frame.kind == Kind::Speech {
            self.speech_delays_us += (now - frame.sent).as_micros() as u64;
        }
    }

    pub(crate) fn sent(&self, kind: Kind) -> u64 {
        self.sent.get(&kind).copied().unwrap_or(0)
    }

    /// The frames of a kind that arrived from all senders.
    pub(crate) fn received(&self, kind: Kind) -> u64 {
        self.flows.iter().filter(|((_, of), _)| *of == kind).map(|(_, flow)| flow.count).sum()
    }

    /// The frames of a kind that the others in `call` have sent.
    pub(crate) fn expected(&self, kind: Kind, call: &[Self]) -> u64 {
        call.iter().filter(|other| other.id != self.id).map(|other| other.sent(kind)).sum()
    }

    /// The speech that arrived from a sender.
    pub(crate) fn speech(&self, sender: u64) -> Option<&Flow> {
        self.flows.get(&(sender, Kind::Speech))
    }

    /// The longest time in the period without a packet from one of `speakers`, in milliseconds.
    pub(crate) fn longest_gap_ms(&self, speakers: &[Self]) -> f64 {
        let end = self.end.unwrap_or_else(Instant::now);
        let gap = |speaker: &Self| {
            self.speech(speaker.id).map_or(end - self.start, |flow| flow.longest_gap.max(end - flow.last_arrival))
        };
        speakers.iter().filter(|speaker| speaker.id != self.id).map(gap).max().unwrap_or_default().as_secs_f64() * 1e3
    }

    /// The frames that should not have arrived: wrong ones, and more than their sender in `call` has sent.
    pub(crate) fn unexpected(&self, call: &[Self]) -> u64 {
        let sent = |sender, kind| call.iter().find(|other| other.id == sender).map_or(0, |other| other.sent(kind));
        let surplus = self.flows.iter().map(|(&(sender, kind), flow)| flow.count.saturating_sub(sent(sender, kind)));
        self.wrong + surplus.sum::<u64>()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn losses_gaps_and_stray_packets_are_found() {
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let packet = |sender, ms| Frame { sent: at(ms), ..Frame::new(sender, Kind::Speech, 0, false) };
        let [mut speaker, mut listener] = [1, 2].map(|id| Traffic::new(id, at(100), Some(at(1_000))));
        for ms in [50, 200, 490, 900, 1_000] {
            speaker.count_sent(&packet(1, ms));
        }
        let (repeated, echo, stranger) = ((1, 490), (2, 600), (3, 600));
        for (sender, ms) in [(1, 50), (1, 200), (1, 490), repeated, echo, stranger] {
            listener.count_received(&packet(sender, ms), at(ms + 10));
        }
        let call = [speaker];
        assert_eq!((listener.speech(1).unwrap().count, listener.expected(Kind::Speech, &call)), (2, 3));
        assert_eq!((listener.longest_gap_ms(&call), listener.unexpected(&call)), (500.0, 3));
    }
}
