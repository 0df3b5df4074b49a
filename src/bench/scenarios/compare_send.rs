//! `send --cluster` and `send --baseline`: the load of `send` on each case in turn, on fresh servers every time.

use std::cell::Cell;
use std::rc::Rc;
use std::time::{Duration, Instant};

use rustix::process::Signal;

use super::send::{Manner, people_in_twos};
use super::{Compare, Run};
use crate::comparison::{Case, Sample, Writes};
use crate::crew::Crew;
use crate::error::BenchError;
use crate::limits::{
    BENCH_BODY_BYTES, BENCH_COMPARISON_ROUNDS, BENCH_FILL_WINDOW, BENCH_MEMORY_SAMPLE_MS, BENCH_REFERENCE_CONNECTIONS,
    BENCH_SEND_CLIENTS, BENCH_SEND_WINDOW,
};
use crate::process::Process;
use crate::reference::Reference;
use crate::reference::load::{Load, Shape, count_lost};
use crate::stats::{Latency, Phase, Stats};
use crate::{BenchOptions, System, machine};

pub(super) async fn run(compare: &mut Compare<'_>) {
    let rounds = compare.options.rounds.unwrap_or(BENCH_COMPARISON_ROUNDS);
    let mut cases = cases(compare);
    for round in 1..=rounds {
        for &case in &cases {
            let name = format!("round {round} of {rounds}, {case}");
            let measured = match compare.references.iter().find(|reference| reference.kind.case() == case) {
                Some(reference) => Box::pin(measure_reference(reference, compare.options)).await,
                None => Box::pin(measure_holdfast(compare, case, &name)).await,
            };
            match measured {
                Ok((sample, writes)) => {
                    compare.progress.tell(&format!("{name}: {:.0} writes/s", sample.rate_per_s));
                    compare.comparison.add_sends(case, sample, writes);
                }
                Err(error) => {
                    compare.progress.tell(&format!("{name}: failed"));
                    compare.report.add_error(format!("{name}: {error}"));
                }
            }
        }
        // A machine that gets faster or slower over time favours no case.
        cases.reverse();
    }
}

/// The cases of a round, with those that are compared close together.
fn cases(compare: &Compare<'_>) -> Vec<Case> {
    let mut cases = Vec::new();
    if compare.options.baseline.is_some() {
        cases.extend([Case::BaselinePair, Case::Pair, Case::BaselineSingle, Case::Single]);
    }
    if compare.options.measures(System::Holdfast) {
        cases.extend([Case::Single, Case::Leader, Case::Follower, Case::FollowerStopped]);
    }
    cases.dedup();
    cases.extend(compare.references.iter().map(|reference| reference.kind.case()));
    cases
}

pub(super) fn clients(options: &BenchOptions) -> usize {
    options.clients.unwrap_or(BENCH_SEND_CLIENTS) / 2 * 2
}

/// The options that start the servers of one of Holdfast's cases.
fn options_of(case: Case, options: &BenchOptions) -> BenchOptions {
    let is_baseline = matches!(case, Case::BaselineSingle | Case::BaselinePair);
    BenchOptions {
        cluster: options.cluster.filter(|_| matches!(case, Case::Leader | Case::Follower | Case::FollowerStopped)),
        pair: matches!(case, Case::Pair | Case::BaselinePair),
        program: if is_baseline { options.baseline.clone() } else { options.program.clone() },
        ..options.clone()
    }
}

async fn measure_holdfast(compare: &mut Compare<'_>, case: Case, name: &str) -> Result<(Sample, Writes), BenchError> {
    let options = options_of(case, compare.options);
    let mut run = Run::start(&options).await?;
    let leadership = match run.target.cluster() {
        Some(cluster) => Some(cluster.in_sync(&mut run.progress).await?),
        None => None,
    };
    let (leader, mut pids) = (leadership.map_or(0, |leadership| leadership.node), run.target.pids());
    let follower = (leader + pids.len() - 1) % pids.len();
    pids.rotate_left(leader);
    let node = if case == Case::Follower { follower } else { leader };
    run.target.nodes.prefer(node);

    let body = run.body(BENCH_BODY_BYTES);
    let manner = Manner { clients: clients(&options), body, window: BENCH_SEND_WINDOW, rate: options.rate, side: None };
    let (watched, mut plans) = people_in_twos(&mut run, &manner).await?;
    // Clients would leave a node that is slow to respond.
    let side = Rc::new(Cell::new(Some(node)));
    plans.iter_mut().for_each(|(plan, _)| plan.side = Some(side.clone()));
    let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
    let mut stopped = run.target.cluster().filter(|_| case == Case::FollowerStopped);
    if let Some(cluster) = &mut stopped {
        cluster.process(follower).signal(Signal::STOP)?;
        pids.pop();
    }
    let sample = observe(&crew.stats, |phase| crew.enter(phase), &pids, options.seconds()).await;
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    if let Some(cluster) = stopped {
        cluster.process(follower).signal(Signal::CONT)?;
    }

    run.verify(&crew, &watched, body).await?;
    if let Some(cluster) = run.target.cluster()
        && Some(cluster.in_sync(&mut run.progress).await?) != leadership
    {
        compare.comparison.notes.push(format!("{name}: there was an election, so the roles may have changed"));
    }
    let report = run.finish().await;
    let writes = Writes::counted(&crew.stats).with_verdict(&report);
    compare.report.add_part(name, report);
    Ok((with_latencies(sample, &crew.stats), writes))
}

async fn measure_reference(reference: &Reference, options: &BenchOptions) -> Result<(Sample, Writes), BenchError> {
    let mut cluster = reference.start().await?;
    let leader = cluster.in_sync().await?;
    let mut pids: Vec<u32> = cluster.processes.iter().map(Process::pid).collect();
    pids.rotate_left(leader);
    let window = if options.rate.is_some() { BENCH_FILL_WINDOW } else { BENCH_SEND_WINDOW };
    let shape = Shape {
        body_bytes: options.body_bytes.unwrap_or(BENCH_BODY_BYTES),
        in_flight: clients(options) * window,
        rate: options.rate,
    };
    let mut load = Load::start(cluster.connect(std::iter::repeat_n(leader, BENCH_REFERENCE_CONNECTIONS)).await?, shape);
    let sample = observe(&load.stats, |phase| load.stats.enter(phase), &pids, options.seconds()).await;
    load.drain().await;
    let (sample, writes) = (with_latencies(sample, &load.stats), Writes::counted(&load.stats));
    let lost = count_lost(&mut cluster, load.stop().await).await?;
    Ok((sample, Writes { lost, ..writes }))
}

/// Takes a load through a warm-up of a quarter of `seconds` and the measurement, and watches the processes `pids`.
pub(super) async fn observe(stats: &Stats, enter: impl Fn(Phase), pids: &[u32], seconds: u64) -> Sample {
    let time = Duration::from_secs(seconds);
    let cpu_seconds = |pids: &[u32]| pids.iter().filter_map(|pid| machine::cpu_seconds(*pid)).sum::<f64>();
    let own = [std::process::id()];
    enter(Phase::Load);
    tokio::time::sleep(time / 4).await;
    let (server_before, client_before, start) = (cpu_seconds(pids), cpu_seconds(&own), Instant::now());
    enter(Phase::Measure);
    let end = start + time;
    let mut rss_mb = vec![0.0_f64; pids.len()];
    while Instant::now() < end {
        tokio::time::sleep(Duration::from_millis(BENCH_MEMORY_SAMPLE_MS)).await;
        machine::raise_peaks(&mut rss_mb, pids, machine::rss_bytes);
    }
    enter(Phase::Drain);
    let rate_per_s = stats.measured_per_s();
    let writes = (rate_per_s * start.elapsed().as_secs_f64()).max(1.0);
    let server_cpu_us = (cpu_seconds(pids) - server_before) * 1e6 / writes;
    let client_cpu_us = (cpu_seconds(&own) - client_before) * 1e6 / writes;
    Sample { rate_per_s, server_cpu_us, client_cpu_us, rss_mb, ..Sample::default() }
}

/// Adds the latencies. They are complete only when the load has drained.
pub(super) fn with_latencies(sample: Sample, stats: &Stats) -> Sample {
    let [p50_ms, _, p99_ms, _] = stats.latencies_ms().unwrap_or_default();
    Sample { p50_ms, p99_ms, ..sample }
}
