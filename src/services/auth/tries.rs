//! Counts wrong tries where only a few may be made. As directories do, it forgets them when there was none for a time.

use std::collections::HashMap;

use holdfast_base::clock::now_ms;
use parking_lot::Mutex;

use crate::gossip::{Attempt, Gossip, Message, TryCounter};
use crate::limits::TRIES_COUNTED_MAX;

/// How many tries there were, and until when they count, by the hash of whose they are.
#[derive(Default)]
struct Counts(HashMap<[u8; 32], (u32, u64)>);

impl Counts {
    fn current(&self, key: &[u8; 32], now_ms: u64) -> (u32, u64) {
        self.0.get(key).copied().filter(|(_, until_ms)| *until_ms > now_ms).unwrap_or((0, now_ms))
    }

    fn add(&mut self, key: [u8; 32], minutes: u32, now_ms: u64) {
        if self.0.len() >= TRIES_COUNTED_MAX {
            self.0.retain(|_, (_, until_ms)| *until_ms > now_ms);
            if self.0.len() >= TRIES_COUNTED_MAX / 2 {
                self.0.clear();
            }
        }
        let (count, _) = self.current(&key, now_ms);
        self.0.insert(key, (count + 1, now_ms + u64::from(minutes) * 60_000));
    }
}

/// One limit on wrong tries, shared by the nodes of a cluster.
#[derive(Default)]
pub struct Tries {
    counts: Mutex<Counts>,
    counter: TryCounter,
    gossip: Gossip,
}

impl Tries {
    pub(crate) fn new(counter: TryCounter, gossip: Gossip) -> Self {
        Self { counts: Mutex::default(), counter, gossip }
    }

    /// Takes one of `most` within so many minutes, or says after how many seconds there is one again.
    pub(crate) fn take(&self, whose: &[u8], (most, minutes): (u32, u32), now_ms: u64) -> Result<(), u64> {
        let (mut counts, key) = (self.counts.lock(), blake3::hash(whose).into());
        let (count, until_ms) = counts.current(&key, now_ms);
        if count >= most {
            return Err((until_ms - now_ms).div_ceil(1_000));
        }
        counts.add(key, minutes, now_ms);
        self.gossip.tell(|| Message::Try { counter: self.counter, key, attempt: Attempt::Started, minutes });
        Ok(())
    }

    /// The last one was not judged.
    pub(crate) fn give_back(&self, whose: &[u8]) {
        self.end(whose, Attempt::Abandoned);
    }

    /// The last one was right.
    pub(crate) fn forget(&self, whose: &[u8]) {
        self.end(whose, Attempt::Succeeded);
    }

    fn end(&self, whose: &[u8], attempt: Attempt) {
        let key = blake3::hash(whose).into();
        self.apply(key, attempt, 0);
        self.gossip.tell(|| Message::Try { counter: self.counter, key, attempt, minutes: 0 });
    }

    /// Counts a step on this node only, such as one that another node has reported. A started try counts for `minutes`.
    pub fn apply(&self, key: [u8; 32], attempt: Attempt, minutes: u32) {
        let mut counts = self.counts.lock();
        match attempt {
            Attempt::Started => counts.add(key, minutes, now_ms()),
            Attempt::Succeeded => {
                counts.0.remove(&key);
            }
            Attempt::Abandoned => {
                counts.0.entry(key).and_modify(|(count, _)| *count = count.saturating_sub(1));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tries_count_from_the_last_one_and_refused_ones_do_not() {
        let tries = Tries::default();
        let at = |seconds: u64| tries.take(b"anna", (2, 1), seconds * 1_000);
        assert_eq!([0, 50, 70, 109, 110, 111, 112].map(at), [Ok(()), Ok(()), Err(40), Err(1), Ok(()), Ok(()), Err(59)]);
        assert_eq!(tries.take(b"bert", (2, 1), 112_000), Ok(()));
        tries.give_back(b"anna");
        assert_eq!([113, 113].map(at), [Ok(()), Err(60)]);
        tries.forget(b"anna");
        assert_eq!([114, 114].map(at), [Ok(()), Ok(())]);
    }
}
