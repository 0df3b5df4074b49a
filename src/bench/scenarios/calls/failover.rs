//! The silence in a call when its host is killed or hands over. A muted participant keeps sending and must stay unheard.

use std::time::Duration;

use super::room::Room;
use super::{Run, period};
use crate::calls::figures::{CallFigures, Wait};
use crate::calls::{Part, Participant, failed};
use crate::limits::{BENCH_CALL_ROUNDS, BENCH_CALL_SPEAKERS, BENCH_FAULT_AFTER_MS};
use crate::text::Picker;
use crate::{BenchError, Fault};

pub(super) const CLUSTER_NODES: usize = 3;

/// Each case with its name and its target in seconds.
const CASES: [(Part, Fault, &str, f64); 5] = [
    (Part::Pair, Fault::Kill, "silence: pair, kill -9, s", 5.0),
    (Part::Pair, Fault::Switchover, "silence: pair, switchover, s", 1.0),
    (Part::NoWitness, Fault::Kill, "silence: no witness, kill -9, s", 7.0),
    (Part::Cluster, Fault::Kill, "silence: cluster, kill -9, s", 5.0),
    (Part::Cluster, Fault::Switchover, "silence: cluster, SIGTERM, s", 1.0),
];

pub(super) async fn measure(run: &mut Run<'_>, part: Part, figures: &mut CallFigures) -> Result<(), BenchError> {
    let people = run.target.people(BENCH_CALL_SPEAKERS + 1, &mut run.progress).await?;
    let room = Room::start(&run.target, 0, &people).await?;
    let muted = &room.participants[BENCH_CALL_SPEAKERS];
    muted.mute(true);
    room.wait_until("mute a participant", || muted.participants().iter().any(|item| item["muted"] == true)).await?;
    muted.speak(true);
    let mut picker = Picker::new(run.target.run.into());
    for (_, fault, name, target_seconds) in CASES.into_iter().filter(|(of, ..)| *of == part) {
        let mut seconds = Vec::new();
        for round in 1..=run.options.rounds.unwrap_or(BENCH_CALL_ROUNDS) {
            room.wait_until("wait for the spare links", || room.participants.iter().all(Participant::has_spare))
                .await?;
            // The fault comes at a random point between the nodes' heartbeats.
            let delay_ms = BENCH_FAULT_AFTER_MS + picker.below(BENCH_FAULT_AFTER_MS as usize) as u64;
            tokio::time::sleep(Duration::from_millis(delay_ms)).await;
            let silence = measure_round(run, &room, fault).await?;
            run.progress.tell(&format!("round {round}, {name}: {silence:.3}"));
            seconds.push(silence);
        }
        figures.waits.push(Wait { name, seconds, target_seconds });
    }
    Ok(())
}

/// Returns the longest silence in seconds, from the fault until the old host is back in sync.
async fn measure_round(run: &mut Run<'_>, room: &Room, fault: Fault) -> Result<f64, BenchError> {
    let (devices, host) = (room.devices(), room.participants[0].host());
    let node = room.options.nodes.iter().find(|node| Some(node.node) == host);
    let node = node.and_then(|node| run.target.nodes.index_of(&node.url));
    let node = node.ok_or_else(|| failed("find the host")("it is not one of the nodes"))?;
    let moved = async {
        let has_moved = |participant: &Participant| participant.host().is_some_and(|now| Some(now) != host);
        room.wait_until("wait for a new host", || room.participants.iter().all(has_moved)).await?;
        room.wait_for_sound().await
    };
    period::start(&devices, None);
    if let Some(pair) = run.target.pair() {
        pair.break_node(node, fault).await?;
        moved.await?;
        pair.repair_node(node, fault)?;
        pair.whole(&mut run.progress).await?;
    } else if let Some(cluster) = run.target.cluster() {
        match fault {
            Fault::Kill => cluster.process(node).kill_under_load().await?,
            _ => cluster.process(node).end().await?,
        }
        moved.await?;
        cluster.process(node).start_again()?;
        cluster.in_sync(&mut run.progress).await?;
    }
    room.wait_for_sound().await?;
    let call = period::collect(&devices)?;
    let (speakers, muted) = (&call[..BENCH_CALL_SPEAKERS], &call[BENCH_CALL_SPEAKERS]);
    if speakers.iter().any(|listener| listener.speech(muted.id).is_some()) {
        return Err(failed("verify the media")("a muted participant was heard"));
    }
    Ok(call.iter().map(|listener| listener.longest_gap_ms(speakers)).fold(0.0, f64::max) / 1e3)
}
