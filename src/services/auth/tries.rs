//! Counts wrong tries where only a few may be made. As directories do, it forgets them when there was none for a time.

use std::collections::HashMap;

use parking_lot::Mutex;

use crate::limits::TRIES_COUNTED_MAX;

/// How many tries there were, and until when they count, by the hash of whose they are.
#[derive(Default)]
pub(crate) struct Tries(Mutex<HashMap<blake3::Hash, (u32, u64)>>);

impl Tries {
    /// Takes one of `most` within so many minutes, or says after how many seconds there is one again.
    pub(crate) fn take(&self, whose: &[u8], (most, minutes): (u32, u32), now_ms: u64) -> Result<(), u64> {
        let (mut all, whose) = (self.0.lock(), blake3::hash(whose));
        if all.len() >= TRIES_COUNTED_MAX {
            all.retain(|_, (_, until_ms)| *until_ms > now_ms);
            if all.len() >= TRIES_COUNTED_MAX / 2 {
                all.clear();
            }
        }
        let (count, until_ms) =
            all.get(&whose).copied().filter(|(_, until_ms)| *until_ms > now_ms).unwrap_or((0, now_ms));
        if count >= most {
            return Err((until_ms - now_ms).div_ceil(1_000));
        }
        all.insert(whose, (count + 1, now_ms + u64::from(minutes) * 60_000));
        Ok(())
    }

    /// The last one was not judged.
    pub(crate) fn give_back(&self, whose: &[u8]) {
        if let Some((count, _)) = self.0.lock().get_mut(&blake3::hash(whose)) {
            *count = count.saturating_sub(1);
        }
    }

    /// The last one was right.
    pub(crate) fn forget(&self, whose: &[u8]) {
        self.0.lock().remove(&blake3::hash(whose));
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
