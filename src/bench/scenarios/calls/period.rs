//! Counts and verifies the media of one call during a period, on any server.

use std::time::{Duration, Instant};

use crate::BenchError;
use crate::calls::failed;
use crate::calls::peer::SharedDevice;
use crate::calls::traffic::Traffic;
use crate::limits::{BENCH_CALL_DRAIN_MS, BENCH_CALL_SPEAKERS};

/// Resets the counters. They count what is sent from now until `end`.
pub(super) fn start(call: &[SharedDevice], end: Option<Instant>) {
    let now = Instant::now();
    for device in call {
        let traffic = &mut device.lock().traffic;
        *traffic = Traffic::new(traffic.id, now, end);
    }
}

/// Waits for the media that was sent before `end`.
pub(super) async fn drain(end: Instant) {
    tokio::time::sleep_until((end + Duration::from_millis(BENCH_CALL_DRAIN_MS)).into()).await;
}

/// Returns the counters. Fails if anyone received media that it should not have.
pub(super) fn collect(call: &[SharedDevice]) -> Result<Vec<Traffic>, BenchError> {
    let call: Vec<Traffic> = call.iter().map(|device| device.lock().traffic.clone()).collect();
    match call.iter().map(|receiver| receiver.unexpected(&call)).sum::<u64>() {
        0 => Ok(call),
        count => Err(failed("verify the media")(format!("{count} frames were damaged, repeated or misrouted"))),
    }
}

/// Whether everyone has heard something that each other speaker sent after `since`.
pub(super) fn all_hear(call: &[SharedDevice], since: Instant) -> bool {
    call[..BENCH_CALL_SPEAKERS].iter().all(|speaker| {
        let speaker = speaker.lock().traffic.id;
        call.iter().all(|device| {
            let traffic = &device.lock().traffic;
            traffic.id == speaker || traffic.speech(speaker).is_some_and(|flow| flow.last_sent > since)
        })
    })
}
