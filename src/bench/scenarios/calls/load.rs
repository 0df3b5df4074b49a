//! Many calls at once: what they cost the server, alone and then beside chat.

use std::time::{Duration, Instant};

use hdrhistogram::Histogram;

use super::room::Room;
use super::{Run, period};
use crate::calls::figures::{CallFigures, Load};
use crate::calls::peer::SharedDevice;
use crate::calls::{Kind, failed};
use crate::crew::Crew;
use crate::limits::{
    BENCH_BODY_BYTES, BENCH_CALL_PARTICIPANTS, BENCH_CALL_SPEAKERS, BENCH_CALLS, BENCH_STATUS_MS, BENCH_WARMUP_MS,
};
use crate::scenarios::send::{Manner, people_in_twos};
use crate::stats::Latency;
use crate::{BenchError, BenchOptions, machine};

/// The people who chat during the calls.
const CHAT_CLIENTS: usize = 20;
/// Their sends per second.
const CHAT_RATE: u64 = 200;
/// A speaker who sends fewer of its 50 packets a second invalidates the load.
const SPEECH_PER_S_MIN: u64 = 45;

/// The number of calls, and the participants of each.
pub(super) fn size(options: &BenchOptions) -> (usize, usize) {
    (options.calls.unwrap_or(BENCH_CALLS), options.clients.unwrap_or(BENCH_CALL_PARTICIPANTS))
}

pub(super) async fn measure(run: &mut Run<'_>, figures: &mut CallFigures) -> Result<(), BenchError> {
    let ((count, participants), seconds) = (size(run.options), run.options.seconds());
    let (body, rate) = (run.body(BENCH_BODY_BYTES), run.options.rate.or(Some(CHAT_RATE)));
    let manner = Manner { clients: CHAT_CLIENTS.min(count * participants / 2 * 2), body, window: 1, rate, side: None };
    let (watched, plans) = people_in_twos(run, &manner).await?;
    let people = run.target.people(count * participants, &mut run.progress).await?;
    if let Some(server) = run.target.server() {
        // Otherwise the memory of hundreds of password hashes would count.
        let url = server.end_and_start().await?;
        run.target.nodes.moved(&url)?;
    }
    let mut rooms = Vec::new();
    for (index, members) in people.chunks(participants).enumerate() {
        run.progress.say(|| format!("{index} of {count} calls started"));
        rooms.push(Room::start(&run.target, index, members).await?);
    }
    let (calls, pid): (Vec<_>, _) = (rooms.iter().map(Room::devices).collect(), run.target.pids()[0]);
    tokio::time::sleep(Duration::from_millis(BENCH_WARMUP_MS)).await;
    figures.holdfast = Some(measure_server(pid, &calls, seconds).await?);

    let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
    let (_, load) =
        crew.measure_during(&run.target, &mut run.progress, async |_| measure_server(pid, &calls, seconds).await).await;
    figures.with_chat = Some(load?);
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    drop(rooms);
    run.verify(&crew, &watched, body).await?;
    figures.send_p99_ms = run.report.p99_ms;
    Ok(())
}

/// Measures the process `pid` while it carries `calls`.
pub(super) async fn measure_server(pid: u32, calls: &[Vec<SharedDevice>], seconds: u64) -> Result<Load, BenchError> {
    let op = "measure the server";
    let cpu_seconds = |pid| machine::cpu_seconds(pid).ok_or_else(|| failed(op)("its process has ended"));
    let (start, server_before, client_before) = (Instant::now(), cpu_seconds(pid)?, cpu_seconds(std::process::id())?);
    let (end, mut load) = (start + Duration::from_secs(seconds), Load::default());
    calls.iter().for_each(|call| period::start(call, Some(end)));
    while Instant::now() < end {
        tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        machine::raise_peaks(std::slice::from_mut(&mut load.peak_mb), &[pid], machine::rss_bytes);
        machine::raise_peaks(std::slice::from_mut(&mut load.own_peak_mb), &[pid], machine::own_bytes);
    }
    load.cores = (cpu_seconds(pid)? - server_before) / start.elapsed().as_secs_f64();
    load.client_cores = (cpu_seconds(std::process::id())? - client_before) / start.elapsed().as_secs_f64();
    period::drain(end).await;

    let (mut expected, mut received, mut delays_us) = (0, 0, Histogram::<u64>::new(2).map_err(failed(op))?);
    for call in calls {
        let call = period::collect(call)?;
        if call[..BENCH_CALL_SPEAKERS].iter().any(|speaker| speaker.sent(Kind::Speech) < seconds * SPEECH_PER_S_MIN) {
            return Err(failed(op)("a speaker was disconnected, or the load generator was too slow"));
        }
        for traffic in &call {
            load.packets_in_per_s += (traffic.sent(Kind::Speech) + traffic.silence_sent) as f64 / seconds as f64;
            load.packets_out_per_s +=
                (traffic.received(Kind::Speech) + traffic.silence_received) as f64 / seconds as f64;
            expected += traffic.expected(Kind::Speech, &call);
            received += traffic.received(Kind::Speech);
            delays_us += &traffic.speech_delays_us;
        }
    }
    load.delivered = received as f64 / expected as f64;
    load.forwarding_p99_ms = delays_us.value_at_quantile(0.99) as f64 / 1e3;
    Ok(load)
}
