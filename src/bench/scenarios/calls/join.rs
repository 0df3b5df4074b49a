//! The time from Join until the speakers of a call are heard, with and without UDP.

use std::time::Instant;

use super::room::Room;
use super::{Run, period};
use crate::BenchError;
use crate::calls::Network;
use crate::calls::figures::{CallFigures, Wait};
use crate::limits::{BENCH_CALL_ROUNDS, BENCH_CALL_SPEAKERS};

pub(super) async fn measure(run: &mut Run<'_>, figures: &mut CallFigures) -> Result<(), BenchError> {
    let people = run.target.people(BENCH_CALL_SPEAKERS + 1, &mut run.progress).await?;
    let mut room = Room::start(&run.target, 0, &people).await?;
    for (name, network, target_seconds) in
        [("Join to sound, s", Network::Open, 1.0), ("Join to sound, UDP blocked, s", Network::UdpBlocked, 3.0)]
    {
        let mut seconds = Vec::new();
        for _ in 0..run.options.rounds.unwrap_or(BENCH_CALL_ROUNDS) {
            room.participants.remove(BENCH_CALL_SPEAKERS).leave().await;
            let start = Instant::now();
            room.join(&people[BENCH_CALL_SPEAKERS], network);
            room.wait_for_sound().await?;
            let call = period::collect(&room.devices())?;
            let heard = call[BENCH_CALL_SPEAKERS].flows.values().map(|flow| flow.first_arrival).max();
            seconds.extend(heard.map(|heard| (heard - start).as_secs_f64()));
        }
        figures.waits.push(Wait { name, seconds, target_seconds });
    }
    Ok(())
}
