//! `grow`: a cluster of three with many messages and files grows to five nodes under a steady load. Then, on a fresh
//! cluster, the lag of a replica of a replica.

pub(super) mod files;
mod probe;
mod replicas;

use std::cell::Cell;
use std::rc::Rc;
use std::time::{Duration, Instant};

use self::files::Files;
use super::send::{Manner, people_in_twos};
use super::{Run, cluster, restart};
use crate::cluster::Role;
use crate::crew::Crew;
use crate::error::BenchError;
use crate::growth::{Activity, Growth, JoinFigures, PhaseFigures};
use crate::limits::{
    BENCH_FILL_CONNECTIONS, BENCH_FILL_WINDOW, BENCH_GROW_CLIENTS, BENCH_GROW_FILE_BYTES, BENCH_GROW_MESSAGES,
    BENCH_GROW_NODES_AFTER, BENCH_GROW_NODES_BEFORE, BENCH_GROW_RATE, BENCH_MEMORY_SAMPLE_MS, BENCH_RESTART_BODY_BYTES,
    BENCH_WARMUP_MS,
};
use crate::report::BenchReport;
use crate::server::NewChannel;
use crate::station::Body;
use crate::stats::{Latency, Phase, Stats};
use crate::{BenchOptions, archive, machine};

fn messages(options: &BenchOptions) -> u64 {
    options.messages.unwrap_or(BENCH_GROW_MESSAGES)
}

fn file_bytes(options: &BenchOptions) -> u64 {
    options.file_bytes.unwrap_or(BENCH_GROW_FILE_BYTES)
}

/// The disk space that a run needs, if every node had everything.
pub(super) fn room_bytes(options: &BenchOptions) -> u64 {
    let body_bytes = options.body_bytes.unwrap_or(BENCH_RESTART_BODY_BYTES) as u64;
    let one_node = archive::room_bytes(messages(options), body_bytes, 0).saturating_add(file_bytes(options));
    one_node.saturating_mul(BENCH_GROW_NODES_AFTER as u64)
}

/// The load of both parts.
fn manner(options: &BenchOptions, body: Body) -> Manner {
    let clients = options.clients.unwrap_or(BENCH_GROW_CLIENTS) / 2 * 2;
    let rate = Some(options.rate.unwrap_or(BENCH_GROW_RATE));
    Manner { clients, body, window: BENCH_FILL_WINDOW, rate, side: None }
}

/// Keeps a connection at one node.
fn pin(node: usize) -> Rc<Cell<Option<usize>>> {
    Rc::new(Cell::new(Some(node)))
}

/// Measures both parts. If a measurement fails, the report has the error and the figures up to then.
///
/// # Errors
/// The second cluster did not start.
pub(super) async fn run(mut first: Run<'_>) -> Result<BenchReport, BenchError> {
    let options = first.options;
    let (mut report, mut growth) = (first.report.clone(), Growth::default());
    let grown = Box::pin(grow(&mut first, &mut growth)).await;
    report.messages = first.report.messages;
    add_part(&mut report, "growing", first, grown).await;

    let mut second = Run::start(options).await?;
    let followed = Box::pin(replicas::measure(&mut second, &mut growth)).await;
    add_part(&mut report, "replicas", second, followed).await;
    growth.judge();
    report.growth = Some(growth);
    Ok(report)
}

async fn add_part(report: &mut BenchReport, name: &str, mut part: Run<'_>, result: Result<(), BenchError>) {
    if let Err(error) = result {
        part.report.add_error(error.to_string());
    }
    report.add_part(name, part.finish().await);
}

async fn grow(run: &mut Run<'_>, growth: &mut Growth) -> Result<(), BenchError> {
    let filler = restart::store(run, BENCH_FILL_CONNECTIONS, messages(run.options)).await?;
    let files = Files::upload(run, file_bytes(run.options)).await?;
    let body = run.body(BENCH_RESTART_BODY_BYTES);
    let (watched, mut plans) = people_in_twos(run, &manner(run.options, body)).await?;
    for (index, (plan, _)) in plans.iter_mut().enumerate() {
        plan.side = Some(pin(index % BENCH_GROW_NODES_BEFORE));
    }
    // Work that is left from the preparation would raise the p99 at rest.
    cluster(&mut run.target)?.indexed(&mut run.progress).await?;
    let mut disks = files.trimmed(run).await?;

    let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
    let shares_before = cluster(&mut run.target)?.balanced(&mut run.progress).await?.file_bytes;
    let shares_after = tokio::select! {
        shares = add_nodes(run, &crew, growth) => shares?,
        error = disks.watch() => return Err(error),
    };
    crew.enter(Phase::Drain);
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    // Reading a file copies it to the node that is asked, so the disks are counted first.
    disks.look().await?;
    let mut figures = files.figures(&disks, &shares_before, &shares_after);
    figures.readable = files.read_back(run).await?;
    growth.files = Some(figures);

    run.verify(&crew, &watched, body).await?;
    run.target.nodes.prefer(BENCH_GROW_NODES_BEFORE);
    let verdict = restart::compare(run, &filler).await?;
    run.report.judge(verdict);
    Ok(())
}

/// Measures the load at rest, while one node after the other joins, while the files move, and at rest again. Returns the bytes of
/// each node's share then.
async fn add_nodes(run: &mut Run<'_>, crew: &Crew, growth: &mut Growth) -> Result<Vec<u64>, BenchError> {
    crew.enter(Phase::Load);
    tokio::time::sleep(Duration::from_millis(BENCH_WARMUP_MS)).await;
    crew.enter(Phase::Measure);
    let rest = Duration::from_secs(run.options.seconds());
    growth.phases.push(observe(Activity::AtRest, &crew.stats, run.target.pids(), tokio::time::sleep(rest)).await.0);
    for node in BENCH_GROW_NODES_BEFORE..BENCH_GROW_NODES_AFTER {
        let join = fill_node(run, node, &crew.stats, growth).await?;
        growth.joins.push(join);
    }
    let cluster = cluster(&mut run.target)?;
    let (phase, balanced) =
        observe(Activity::Rebalancing, &crew.stats, cluster.pids(), cluster.balanced(&mut run.progress)).await;
    growth.phases.push(phase);
    let shares = balanced?.file_bytes;
    cluster.indexed(&mut run.progress).await?;
    growth.phases.push(observe(Activity::Grown, &crew.stats, cluster.pids(), tokio::time::sleep(rest)).await.0);
    Ok(shares)
}

/// Adds a node, and uses it from the start of its process until it serves by itself.
async fn fill_node(
    run: &mut Run<'_>,
    node: usize,
    stats: &Stats,
    growth: &mut Growth,
) -> Result<JoinFigures, BenchError> {
    let admin = run.target.admin.clone();
    let new = NewChannel { token: &admin, index: usize::MAX - node, members: &[] };
    let channel = run.target.channel(&mut run.target.http().await?, &new).await?;
    run.progress.tell(&format!("node {} joins", node + 1));
    let started = cluster(&mut run.target)?.add(run.options, Role::Voter).await?;
    let endpoint = run.target.learn_node(node)?;
    let cluster = cluster(&mut run.target)?;
    let probing = probe::until_ready(&endpoint, &admin, channel, started);
    let (phase, probed) = observe(Activity::Filling, stats, cluster.pids(), probing).await;
    growth.phases.push(phase);
    cluster.process(node).check_running("the new node")?;
    let (figures, verdict) = probed?;
    run.report.judge(verdict);
    Ok(figures)
}

/// Watches the running load and the memory of the processes `pids` for as long as `work` takes.
async fn observe<T>(
    activity: Activity,
    stats: &Stats,
    pids: Vec<u32>,
    work: impl Future<Output = T>,
) -> (PhaseFigures, T) {
    let (mut rss_mb, mut anonymous_mb) = (vec![0.0; pids.len()], vec![0.0; pids.len()]);
    let mut samples = tokio::time::interval(Duration::from_millis(BENCH_MEMORY_SAMPLE_MS));
    let (started, mut work) = (Instant::now(), std::pin::pin!(work));
    stats.measure_anew();
    let done = loop {
        let done = tokio::select! {
            done = &mut work => Some(done),
            _ = samples.tick() => None,
        };
        machine::raise_peaks(&mut rss_mb, &pids, machine::rss_bytes);
        machine::raise_peaks(&mut anonymous_mb, &pids, machine::own_bytes);
        if let Some(done) = done {
            break done;
        }
    };
    let p99_ms = stats.latencies_ms().map(|[_, _, p99, _]| p99);
    (PhaseFigures { activity, seconds: started.elapsed().as_secs_f64(), p99_ms, rss_mb, anonymous_mb }, done)
}
