//! A video call in which one receiver's downlink is limited for a while.

use std::time::{Duration, Instant};

use super::room::Room;
use super::{Run, period};
use crate::BenchError;
use crate::calls::Kind;
use crate::calls::figures::{Bandwidth, CallFigures, Reception};
use crate::calls::peer::SharedDevice;
use crate::calls::traffic::Traffic;
use crate::limits::{BENCH_CALL_SPEAKERS, BENCH_CALL_WAIT_SECONDS_MAX};

const PARTICIPANTS: usize = 4;
/// The index of the slow receiver, who does not speak.
const SLOW: usize = PARTICIPANTS - 1;
const LIMIT_BITS_PER_S: u32 = 300_000;
/// The share of its earlier frames, overall and of the high layer, at which the receiver has recovered.
const RECOVERED_SHARE: f64 = 0.9;

pub(super) async fn measure(run: &mut Run<'_>, figures: &mut CallFigures) -> Result<(), BenchError> {
    let people = run.target.people(PARTICIPANTS, &mut run.progress).await?;
    let room = Room::start(&run.target, 0, &people).await?;
    let (devices, seconds) = (room.devices(), run.options.seconds());
    room.participants.iter().for_each(|participant| participant.camera(true));
    let has_high_layer = |device: &SharedDevice| device.lock().traffic.received(Kind::HighLayer) > 0;
    room.wait_until("wait for the high layer", || devices.iter().all(has_high_layer)).await?;
    // A warm-up, in which the bandwidth estimates settle.
    observe(&devices, seconds).await?;
    let [others_before, receiver_before] = observe(&devices, seconds).await?;
    devices[SLOW].lock().downlink_bits_per_s = Some(LIMIT_BITS_PER_S);
    let [others_during, receiver_limited] = observe(&devices, seconds).await?;
    devices[SLOW].lock().downlink_bits_per_s = None;
    let recovery_seconds = wait_for_recovery(&devices, receiver_before).await?;
    if recovery_seconds.is_none() {
        run.report
            .add_error(format!("the slow receiver's picture did not recover within {BENCH_CALL_WAIT_SECONDS_MAX} s"));
    }
    figures.bandwidth =
        Some(Bandwidth { receiver_before, receiver_limited, others_before, others_during, recovery_seconds });
    Ok(())
}

/// Returns the seconds until the start of the first sample in which the slow receiver's picture is as `before`.
async fn wait_for_recovery(devices: &[SharedDevice], before: Reception) -> Result<Option<f64>, BenchError> {
    let lifted = Instant::now();
    while lifted.elapsed().as_secs() < BENCH_CALL_WAIT_SECONDS_MAX {
        let seconds = lifted.elapsed().as_secs_f64();
        let [_, now] = observe(devices, 1).await?;
        if now.frames >= before.frames * RECOVERED_SHARE && now.high_frames >= before.high_frames * RECOVERED_SHARE {
            return Ok(Some(seconds));
        }
    }
    Ok(None)
}

/// What the others and the slow receiver get in the next `seconds`.
async fn observe(devices: &[SharedDevice], seconds: u64) -> Result<[Reception; 2], BenchError> {
    let end = Instant::now() + Duration::from_secs(seconds);
    period::start(devices, Some(end));
    period::drain(end).await;
    let call = period::collect(devices)?;
    Ok([&call[..SLOW], &call[SLOW..]].map(|receivers| reception(receivers, &call)))
}

fn reception(receivers: &[Traffic], call: &[Traffic]) -> Reception {
    let share = |kind| {
        let expected: u64 = receivers.iter().map(|receiver| receiver.expected(kind, call)).sum();
        receivers.iter().map(|receiver| receiver.received(kind)).sum::<u64>() as f64 / expected.max(1) as f64
    };
    let gaps_ms = receivers.iter().map(|receiver| receiver.longest_gap_ms(&call[..BENCH_CALL_SPEAKERS]));
    Reception {
        audio: share(Kind::Speech),
        audio_gap_ms: gaps_ms.fold(0.0, f64::max),
        frames: share(Kind::LowLayer) + share(Kind::HighLayer),
        high_frames: share(Kind::HighLayer),
    }
}
