//! Which voices a participant hears: the loudest, by the audio level in each packet (RFC 6464).

use std::time::Instant;

use crate::limits::{FADE_DB_PER_SECOND, LOUDER_DB};
use crate::peer::PeerId;

const SILENCE_DBOV: f32 = -127.0;

/// A peak level that fades, so that a voice keeps its slot between words.
#[derive(Clone, Copy, Default)]
pub(crate) struct Loudness(Option<(f32, Instant)>);

impl Loudness {
    pub(crate) fn dbov(self, now: Instant) -> f32 {
        let faded =
            |(peak, at): (f32, Instant)| peak - now.saturating_duration_since(at).as_secs_f32() * FADE_DB_PER_SECOND;
        self.0.map_or(SILENCE_DBOV, faded).max(SILENCE_DBOV)
    }

    pub(crate) fn observe(&mut self, dbov: f32, now: Instant) {
        self.0 = Some((dbov.max(self.dbov(now)), now));
    }
}

/// The speakers in one receiver's voice slots.
pub(crate) struct VoiceSlots(Vec<Option<(PeerId, Loudness)>>);

impl VoiceSlots {
    pub(crate) fn new(count: usize) -> Self {
        Self(vec![None; count])
    }

    /// The slot for a packet, and whether its speaker is new there. `None`: the others are louder.
    pub(crate) fn assign(&mut self, speaker: PeerId, loudness: Loudness, now: Instant) -> Option<(usize, bool)> {
        let own = self.0.iter().position(|slot| slot.is_some_and(|(holder, _)| holder == speaker));
        let index = own.or_else(|| {
            let levels = self.0.iter().map(|slot| slot.map_or(f32::MIN, |(_, held)| held.dbov(now)));
            let (index, quietest) = levels.enumerate().min_by(|(_, one), (_, other)| one.total_cmp(other))?;
            (loudness.dbov(now) > quietest + LOUDER_DB).then_some(index)
        })?;
        self.0[index] = Some((speaker, loudness));
        Some((index, own.is_none()))
    }

    /// Frees the slot of a speaker who has left or muted.
    pub(crate) fn release(&mut self, speaker: PeerId) {
        for slot in &mut self.0 {
            slot.take_if(|(holder, _)| *holder == speaker);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_voice_takes_a_slot_only_from_a_clearly_quieter_one() {
        let (mut slots, start) = (VoiceSlots::new(2), Instant::now());
        let mut speak = |speaker, dbov, ms| {
            let now = start + Duration::from_millis(ms);
            slots.assign(speaker, Loudness(Some((dbov, now))), now)
        };
        assert_eq!([speak(1, -30.0, 0), speak(2, -127.0, 0)], [Some((0, true)), Some((1, true))]);
        assert_eq!(speak(3, -30.0, 0), Some((1, true)));
        assert_eq!(speak(4, -28.0, 100), None);
        assert_eq!(speak(1, -30.0, 280), Some((0, false)));
        assert_eq!(speak(4, -30.0, 300), Some((1, true)), "the third has paused");
    }
}
