//! Synthetic Opus packets and VP8 frames: a real header and a realistic size, with a stamp in place of the content.

use std::sync::LazyLock;
use std::time::{Duration, Instant};

/// 20 ms of Opus at 32 kbit/s.
const SPEECH_BYTES: usize = 80;
/// 120 kbit/s at 25 frames a second.
const LOW_FRAME_BYTES: usize = 600;
/// 600 kbit/s at 25 frames a second.
const HIGH_FRAME_BYTES: usize = 3_000;
/// How many times larger a keyframe is.
const KEYFRAME_FACTOR: usize = 4;
/// The header of a VP8 keyframe (RFC 6386, 9.1), the longest one. The stamp follows it.
const HEADER_BYTES: usize = 10;
/// Opus's first byte for one fullband frame of 20 ms (RFC 6716, 3.1).
const OPUS_TOC: u8 = 0x78;
/// What Opus with DTX sends during silence.
pub(super) const SILENCE: &[u8] = &[OPUS_TOC];

/// The origin of the times in stamps.
static EPOCH: LazyLock<Instant> = LazyLock::new(Instant::now);

/// What a frame carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Speech,
    LowLayer,
    HighLayer,
}

/// One audio packet or video frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Frame {
    pub sender: u64,
    pub kind: Kind,
    /// Consecutive within a video layer.
    pub number: u64,
    pub is_keyframe: bool,
    pub sent: Instant,
}

impl Frame {
    /// A frame that is sent now.
    pub(super) fn new(sender: u64, kind: Kind, number: u64, is_keyframe: bool) -> Self {
        Self { sender, kind, number, is_keyframe, sent: *EPOCH + EPOCH.elapsed() }
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let (mut bytes, length) = match self.kind {
            Kind::Speech => (vec![OPUS_TOC], SPEECH_BYTES),
            Kind::LowLayer => (self.vp8_header(320, 180), LOW_FRAME_BYTES),
            Kind::HighLayer => (self.vp8_header(640, 360), HIGH_FRAME_BYTES),
        };
        bytes.resize(HEADER_BYTES, 0);
        bytes.extend([self.kind as u8, self.is_keyframe.into()]);
        for field in [self.sender, self.number, (self.sent - *EPOCH).as_nanos() as u64] {
            bytes.extend_from_slice(&field.to_be_bytes());
        }
        bytes.resize(if self.is_keyframe { length * KEYFRAME_FACTOR } else { length }, self.number as u8);
        bytes
    }

    fn vp8_header(&self, width: u16, height: u16) -> Vec<u8> {
        if self.is_keyframe {
            [&[0x10, 0, 0, 0x9d, 0x01, 0x2a][..], &width.to_le_bytes(), &height.to_le_bytes()].concat()
        } else {
            vec![0x11]
        }
    }

    /// Returns `None` unless [`Self::encode`] produces exactly these bytes.
    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        let (&[kind, is_keyframe], fields) = bytes.get(HEADER_BYTES..)?.split_first_chunk()?;
        let field = |index: usize| Some(u64::from_be_bytes(*fields.get(index * 8..)?.first_chunk()?));
        let frame = Self {
            sender: field(0)?,
            kind: *[Kind::Speech, Kind::LowLayer, Kind::HighLayer].get(usize::from(kind))?,
            number: field(1)?,
            is_keyframe: is_keyframe == 1,
            sent: EPOCH.checked_add(Duration::from_nanos(field(2)?))?,
        };
        (frame.encode() == bytes).then_some(frame)
    }

    /// Whether a decoder that last showed `previous` can show this frame.
    pub(super) fn is_decodable_after(&self, previous: Option<&Self>) -> bool {
        let follows = |last: &Self| (last.sender, last.kind, last.number + 1) == (self.sender, self.kind, self.number);
        self.is_keyframe || previous.is_some_and(follows)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_complete_frames_are_accepted() {
        for frame in [Frame::new(7, Kind::Speech, 3, false), Frame::new(7, Kind::HighLayer, 3, true)] {
            let bytes = frame.encode();
            assert_eq!(Frame::decode(&bytes), Some(frame));
            assert_eq!(Frame::decode(&bytes[..bytes.len() - 1]), None);
        }
    }

    #[test]
    fn a_loss_or_a_switch_needs_a_keyframe() {
        let shown = Frame::new(7, Kind::LowLayer, 3, false);
        let next = Frame { number: 4, ..shown };
        assert!(next.is_decodable_after(Some(&shown)));
        for frame in [Frame { number: 5, ..next }, Frame { sender: 8, ..next }, Frame { kind: Kind::HighLayer, ..next }]
        {
            assert!(!frame.is_decodable_after(Some(&shown)));
            assert!(Frame { is_keyframe: true, ..frame }.is_decodable_after(Some(&shown)));
        }
    }
}
