//! One outgoing RTP stream, which carries the frames of changing sources.

use std::time::{Duration, Instant};

use str0m::media::{MediaData, MediaTime, Mid, Pt};
use str0m::rtp::Ssrc;
use str0m::{Rtc, RtcError};

/// The length of an Opus frame, and the unit in which a pause between two sources is counted.
const FRAME_MS: u64 = 20;
/// How far a source's timestamps may run ahead of their arrival.
const JITTER_MAX: Duration = Duration::from_secs(2);

/// The packets kept for retransmission, their age, and their share of the traffic: str0m's defaults.
const RESEND_PACKETS_MAX: usize = 1_000;
const RESEND_AGE_MAX: Duration = Duration::from_secs(3);
const RESEND_SHARE_MAX: f32 = 0.15;

pub(crate) struct Outlet {
    pub(crate) mid: Mid,
    pub(super) pt: Pt,
    /// The SSRCs of the answer, until the first frame. str0m visits every declared stream for every packet, and pads video streams.
    /// A stream that has been used is never declared again, because that would repeat SRTP nonces.
    undeclared: Option<(Ssrc, Option<Ssrc>)>,
    clock: Clock,
}

/// Continuous timestamps, whatever the sources send.
#[derive(Default)]
struct Clock {
    time: u64,
    /// The last frame's timestamp at its source, and its arrival.
    last: Option<(u64, Instant)>,
}

impl Clock {
    fn advance(&mut self, source: MediaTime, at: Instant, is_new_source: bool) -> MediaTime {
        let ticks =
            |time: Duration| (time.as_millis() as u64 / FRAME_MS).max(1) * FRAME_MS * u64::from(source.denom()) / 1_000;
        if let Some((last, last_at)) = self.last.replace((source.numer(), at)) {
            let (step, elapsed) = (source.numer().wrapping_sub(last), at.saturating_duration_since(last_at));
            self.time +=
                if !is_new_source && (1..=ticks(elapsed + JITTER_MAX)).contains(&step) { step } else { ticks(elapsed) };
        }
        MediaTime::new(self.time, source.frequency())
    }
}

impl Outlet {
    /// `None`: the media section has no codec of ours.
    pub(super) fn new(rtc: &mut Rtc, mid: Mid) -> Option<Self> {
        let pt = rtc.writer(mid)?.payload_params().next()?.pt();
        let (ssrc, rtx) = rtc.direct_api().stream_tx_by_mid(mid, None).map(|stream| (stream.ssrc(), stream.rtx()))?;
        rtc.direct_api().remove_stream_tx(ssrc);
        Some(Self { mid, pt, undeclared: Some((ssrc, rtx)), clock: Clock::default() })
    }

    /// Retransmits nothing that has been sent so far.
    pub(super) fn forget_sent(&self, rtc: &mut Rtc) {
        if let Some(stream) = rtc.direct_api().stream_tx_by_mid(self.mid, None) {
            stream.set_rtx_cache(RESEND_PACKETS_MAX, RESEND_AGE_MAX, Some(RESEND_SHARE_MAX));
        }
    }

    pub(super) fn write(&mut self, rtc: &mut Rtc, frame: &MediaData, is_new_source: bool) -> Result<(), RtcError> {
        if let Some((ssrc, rtx)) = self.undeclared.take() {
            rtc.direct_api().declare_stream_tx(ssrc, rtx, self.mid, None);
        }
        let time = self.clock.advance(frame.time, frame.network_time, is_new_source);
        let Some(writer) = rtc.writer(self.mid) else { return Ok(()) };
        let is_audio = frame.params.spec().codec.is_audio();
        let writer = writer.start_of_talkspurt(is_audio && (is_new_source || frame.audio_start_of_talk_spurt));
        writer.write(self.pt, frame.network_time, time, frame.data.clone())
    }
}

#[cfg(test)]
mod tests {
    use str0m::media::Frequency;

    use super::*;

    #[test]
    fn timestamps_continue_over_losses_switches_and_jumps() {
        let (mut clock, start) = (Clock::default(), Instant::now());
        let frames = [
            (5_000, 0, true),
            (5_960, 33, false),
            (7_880, 60, false),
            (9, 165, true),
            (u64::MAX / 2, 185, false),
            (3, 186, false),
        ];
        let times = frames.map(|(time, ms, is_new)| {
            clock
                .advance(MediaTime::new(time, Frequency::FORTY_EIGHT_KHZ), start + Duration::from_millis(ms), is_new)
                .numer()
        });
        assert_eq!(times, [0, 1, 3, 8, 9, 10].map(|frames| frames * 960));
    }
}
