//! `failover --cluster`: how long no write is acknowledged after the leader is killed, for each system in turn, and
//! during Holdfast's leadership transfers.
//!
//! A round: all nodes are in sync; writes arrive at all of them at a fixed rate; the leader fails at a random moment; a
//! write sent after that is acknowledged; the load stops and the node is started again.
//!
//! Must never drop a round silently: one that does not finish is an error of the run.

use std::cell::Cell;
use std::rc::Rc;
use std::time::{Duration, Instant};

use futures_util::future::{join_all, try_join_all};

use super::send::{Manner, people_in_twos};
use super::{Compare, Run, cluster};
use crate::check::Watched;
use crate::comparison::{Case, Writes};
use crate::crew::Crew;
use crate::error::BenchError;
use crate::limits::{
    BENCH_BODY_BYTES, BENCH_CLUSTER_FAILOVER_RATE, BENCH_CLUSTER_FAULT_AFTER_MS, BENCH_CLUSTER_SETTLED_MS,
    BENCH_FAILOVER_CLIENTS, BENCH_FAILOVER_ROUNDS, BENCH_FILL_WINDOW, BENCH_JETSTREAM_CLUSTERS, BENCH_POLL_MS,
    BENCH_REFERENCE_NODES, BENCH_TAKEOVER_SECONDS_MAX, BENCH_TRANSFERS_MAX,
};
use crate::nodes::NodeIndex;
use crate::reference::load::{Load, Shape, count_lost};
use crate::reference::{Kind, Reference, ReferenceCluster};
use crate::station::Body;
use crate::stats::{Latency, Phase, Stats};
use crate::{BenchOptions, Fault, System};

pub(super) async fn run(compare: &mut Compare<'_>) {
    let options = compare.options;
    let rounds = options.rounds.unwrap_or(BENCH_FAILOVER_ROUNDS);
    let with_holdfast = options.measures(System::Holdfast);
    if options.fault == Fault::Kill {
        let mut series = Vec::new();
        if with_holdfast {
            series.push(Series::start_holdfast(compare, Case::Kill).await);
        }
        for reference in compare.references.clone() {
            series.push(Series::start_reference(compare, &reference, rounds).await);
        }
        Box::pin(take_turns(compare, series, rounds)).await;
    }
    if with_holdfast {
        let transfers = if options.fault == Fault::Kill { rounds.min(BENCH_TRANSFERS_MAX) } else { rounds };
        let series = vec![Series::start_holdfast(compare, Case::Transfer).await];
        Box::pin(take_turns(compare, series, transfers)).await;
    }
}

/// Gives each series a round in turn, until each has `rounds` or has failed.
async fn take_turns<'a>(compare: &mut Compare<'a>, mut all: Vec<Series<'a>>, rounds: u64) {
    let rounds = rounds as usize;
    for turn in 0..rounds {
        for series in all.iter_mut().filter(|series| series.gaps_ms.len() <= turn) {
            series.take_turn(compare, rounds).await;
        }
    }
    for series in all {
        series.finish(compare).await;
    }
}

/// The rounds of one case.
struct Series<'a> {
    case: Case,
    /// The clusters that each play a round in a turn, at the same time.
    subjects: Vec<Subject<'a>>,
    /// Those that failed in a round, and play no more.
    retired: Vec<Subject<'a>>,
    gaps_ms: Vec<f64>,
}

impl<'a> Series<'a> {
    fn new(compare: &mut Compare<'a>, case: Case, started: Result<Vec<Subject<'a>>, BenchError>) -> Self {
        let subjects =
            started.map_err(|error| compare.report.add_error(format!("{case}: {error}"))).unwrap_or_default();
        Self { case, subjects, retired: Vec::new(), gaps_ms: Vec::new() }
    }

    async fn start_holdfast(compare: &mut Compare<'a>, case: Case) -> Self {
        let started = Box::pin(HoldfastSubject::start(compare.options, case)).await;
        Self::new(compare, case, started.map(|subject| vec![Subject::Holdfast(Box::new(subject))]))
    }

    async fn start_reference(compare: &mut Compare<'a>, reference: &Reference, rounds: u64) -> Self {
        let count = if reference.kind == Kind::JetStream { BENCH_JETSTREAM_CLUSTERS.min(rounds) } else { 1 };
        let shape = shape(compare.options);
        let started = try_join_all((0..count).map(|_| reference.start())).await;
        let subject = |cluster| Subject::Reference(ReferenceSubject::new(cluster, shape));
        Self::new(compare, reference.kind.case(), started.map(|all| all.into_iter().map(subject).collect()))
    }

    async fn take_turn(&mut self, compare: &mut Compare<'a>, rounds: usize) {
        let playing = self.subjects.iter_mut().take(rounds - self.gaps_ms.len());
        let results = join_all(playing.map(|subject| Box::pin(subject.round()))).await;
        for (at, result) in results.into_iter().enumerate().rev() {
            let name = format!("round {} of {rounds}, {}", self.gaps_ms.len() + 1, self.case);
            match result {
                Ok(gap_ms) => {
                    compare.progress.tell(&format!("{name}: gap {gap_ms:.0} ms"));
                    self.gaps_ms.push(gap_ms);
                }
                Err(error) => {
                    compare.progress.tell(&format!("{name}: failed"));
                    compare.report.add_error(format!("{name}: {error}"));
                    self.retired.push(self.subjects.remove(at));
                }
            }
        }
    }

    /// Verifies the writes, ends the clusters and reports the case.
    async fn finish(self, compare: &mut Compare<'a>) {
        let mut writes = Writes::default();
        for subject in self.subjects.into_iter().chain(self.retired) {
            writes += match subject {
                Subject::Holdfast(subject) => Box::pin(subject.finish(compare)).await,
                Subject::Reference(ReferenceSubject { mut cluster, positions, writes, .. }) => {
                    let lost = count_lost(&mut cluster, positions).await;
                    let lost = lost.map_err(|error| compare.report.add_error(format!("{}: {error}", self.case)));
                    Writes { lost: lost.unwrap_or(0), ..writes }
                }
            };
        }
        compare.comparison.add_gaps(self.case, self.gaps_ms, writes);
    }
}

/// A cluster whose leader fails.
enum Subject<'a> {
    Holdfast(Box<HoldfastSubject<'a>>),
    Reference(ReferenceSubject),
}

impl Subject<'_> {
    /// Plays one round and returns its gap in milliseconds.
    async fn round(&mut self) -> Result<f64, BenchError> {
        match self {
            Self::Holdfast(subject) => subject.round().await,
            Self::Reference(subject) => subject.round().await,
        }
    }
}

fn clients(options: &BenchOptions) -> usize {
    options.clients.unwrap_or(BENCH_FAILOVER_CLIENTS) / 2 * 2
}

/// The load of every system.
fn shape(options: &BenchOptions) -> Shape {
    Shape {
        body_bytes: options.body_bytes.unwrap_or(BENCH_BODY_BYTES),
        in_flight: clients(options) * BENCH_FILL_WINDOW,
        rate: Some(options.rate.unwrap_or(BENCH_CLUSTER_FAILOVER_RATE)),
    }
}

/// Causes `fault` at a random moment of a running load. Returns the longest time between two acknowledgements from then
/// until shortly after writes have resumed, in milliseconds.
async fn measure_gap(stats: &Stats, fault: impl Future<Output = Result<(), BenchError>>) -> Result<f64, BenchError> {
    wait_for_new_write(stats).await?;
    let random_ms = uuid::Uuid::new_v4().as_u128() as u64 % BENCH_CLUSTER_FAULT_AFTER_MS;
    tokio::time::sleep(Duration::from_millis(BENCH_CLUSTER_FAULT_AFTER_MS + random_ms)).await;
    stats.watch_silence();
    fault.await?;
    wait_for_new_write(stats).await?;
    tokio::time::sleep(Duration::from_millis(BENCH_CLUSTER_SETTLED_MS)).await;
    Ok(stats.longest_silence_ms())
}

/// Waits until a write that is sent from now on is acknowledged. An earlier one may have been committed by the old leader.
async fn wait_for_new_write(stats: &Stats) -> Result<(), BenchError> {
    let (now_ns, deadline) = (stats.now_ns(), Instant::now() + Duration::from_secs(BENCH_TAKEOVER_SECONDS_MAX));
    while stats.newest_due_ns.get() <= now_ns {
        if Instant::now() > deadline {
            let detail = format!("none within {BENCH_TAKEOVER_SECONDS_MAX} s");
            return Err(BenchError::Protocol { op: "wait for an acknowledged write".to_owned(), detail });
        }
        tokio::time::sleep(Duration::from_millis(BENCH_POLL_MS)).await;
    }
    Ok(())
}

struct HoldfastSubject<'a> {
    run: Run<'a>,
    case: Case,
    crew: Crew,
    watched: Vec<Watched>,
    body: Body,
    /// One for each node: while it is set, that node's share of the clients connects to it.
    sides: Vec<Rc<Cell<Option<NodeIndex>>>>,
    /// Requests for a transfer that had to be repeated.
    refusals: Vec<BenchError>,
}

impl<'a> HoldfastSubject<'a> {
    async fn start(options: &'a BenchOptions, case: Case) -> Result<Self, BenchError> {
        let mut run = Run::start(options).await?;
        let body = run.body(BENCH_BODY_BYTES);
        let rate = shape(options).rate;
        let manner = Manner { clients: clients(options), body, window: BENCH_FILL_WINDOW, rate, side: None };
        let (watched, mut plans) = people_in_twos(&mut run, &manner).await?;
        let sides: Vec<_> = (0..cluster(&mut run.target)?.count()).map(|_| Rc::new(Cell::new(None))).collect();
        for ((plan, _), side) in plans.iter_mut().zip(sides.iter().cycle()) {
            plan.side = Some(side.clone());
        }
        let crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
        Ok(Self { run, case, crew, watched, body, sides, refusals: Vec::new() })
    }

    async fn round(&mut self) -> Result<f64, BenchError> {
        let Run { target, progress, .. } = &mut self.run;
        let cluster = cluster(target)?;
        let leader = cluster.in_sync(progress).await?.node;
        self.sides.iter().enumerate().for_each(|(node, side)| side.set(Some(node)));
        self.crew.enter(Phase::Load);
        let is_kill = self.case == Case::Kill;
        let fault = async {
            if is_kill {
                self.sides[leader].set(None);
                cluster.process(leader).kill_under_load().await
            } else {
                cluster.transfer(leader).await.map(|refusals| self.refusals.extend(refusals))
            }
        };
        let gap_ms = measure_gap(&self.crew.stats, fault).await;
        self.crew.enter(Phase::Drain);
        // Also after a failed round, so that the messages can be verified.
        if is_kill && cluster.process(leader).ended().is_some() {
            cluster.process(leader).start_again()?;
        }
        let gap_ms = gap_ms?;
        self.crew.drain(1, progress).await;
        let unanswered = self.crew.stats.unanswered.get();
        if unanswered > 0 {
            let detail = format!("{unanswered} sends were never answered");
            return Err(BenchError::Protocol { op: "end the load".to_owned(), detail });
        }
        cluster.in_sync(progress).await?;
        Ok(gap_ms)
    }

    async fn finish(mut self, compare: &mut Compare<'_>) -> Writes {
        self.crew.leave().await;
        if let Some(first) = self.refusals.first() {
            let count = self.refusals.len();
            compare.comparison.notes.push(format!("requests for a transfer were repeated {count} times; {first}"));
        }
        if let Err(error) = self.run.verify(&self.crew, &self.watched, self.body).await {
            self.run.report.add_error(error.to_string());
        }
        let report = self.run.finish().await;
        let writes = Writes::counted(&self.crew.stats).with_verdict(&report);
        compare.report.add_part(&self.case.to_string(), report);
        writes
    }
}

struct ReferenceSubject {
    cluster: ReferenceCluster,
    shape: Shape,
    /// The positions of all acknowledged writes.
    positions: Vec<u64>,
    writes: Writes,
}

impl ReferenceSubject {
    fn new(cluster: ReferenceCluster, shape: Shape) -> Self {
        Self { cluster, shape, positions: Vec::new(), writes: Writes::default() }
    }

    async fn round(&mut self) -> Result<f64, BenchError> {
        let leader = self.cluster.in_sync().await?;
        let load = Load::start(self.cluster.connect(0..BENCH_REFERENCE_NODES).await?, self.shape);
        let gap_ms = measure_gap(&load.stats, self.cluster.processes[leader].kill_under_load()).await?;
        self.writes += Writes::counted(&load.stats);
        self.positions.extend(load.stop().await);
        self.cluster.processes[leader].start_again()?;
        self.cluster.in_sync().await?;
        Ok(gap_ms)
    }
}
