//! A slow downlink: a token bucket with a short queue that drops new packets when it is full, like `tc tbf`. Pure.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// The size of the bucket: one full Ethernet packet.
const BURST_BYTES: usize = 1_500;
/// The longest wait in the queue.
const DELAY_MAX: Duration = Duration::from_millis(100);
/// The IPv4 and UDP headers, which count towards the rate.
const OVERHEAD_BYTES: usize = 28;

#[derive(Default)]
pub(super) struct Throttle {
    /// Packets and their times of release.
    queue: VecDeque<(Instant, Vec<u8>)>,
    /// When the bucket will be full again.
    refilled: Option<Instant>,
}

impl Throttle {
    /// Queues a packet, or drops it.
    pub(super) fn push(&mut self, packet: &[u8], bits_per_s: u32, now: Instant) {
        let time = |bytes: usize| Duration::from_secs(bytes as u64 * 8) / bits_per_s;
        let refilled = self.refilled.map_or(now, |at| at.max(now)) + time(packet.len() + OVERHEAD_BYTES);
        let delay = (refilled - now).saturating_sub(time(BURST_BYTES));
        if delay <= DELAY_MAX {
            self.refilled = Some(refilled);
            self.queue.push_back((now + delay, packet.to_vec()));
        }
    }

    pub(super) fn next_release(&self) -> Option<Instant> {
        self.queue.front().map(|(at, _)| *at)
    }

    /// Takes the next packet if it is due.
    pub(super) fn pop(&mut self, now: Instant) -> Option<Vec<u8>> {
        self.next_release().filter(|at| *at <= now)?;
        self.queue.pop_front().map(|(_, packet)| packet)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_overload_passes_at_the_rate_and_the_rest_is_dropped() {
        let (start, mut throttle, mut passed) = (Instant::now(), Throttle::default(), 0);
        for now in (0..=1_000).map(|ms| start + Duration::from_millis(ms)) {
            throttle.push(&[0; 375 - OVERHEAD_BYTES], 300_000, now);
            passed += std::iter::from_fn(|| throttle.pop(now)).count();
        }
        assert_eq!((passed, throttle.queue.len()), (100 + BURST_BYTES / 375, 10));
    }
}
