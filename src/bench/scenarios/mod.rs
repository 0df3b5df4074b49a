//! The measurements. Each prepares people and channels through the API, measures, and then checks.

mod abuse;
mod assistants;
mod backup;
mod calls;
mod company;
mod compare_failover;
mod compare_send;
mod directory;
mod failover;
mod fanout;
mod grow;
mod history;
mod idle;
mod import;
mod indexing;
mod peers;
mod phones;
mod restart;
mod search;
mod send;
mod sites;
mod transfer;
mod years;

use std::cell::Cell;
use std::rc::Rc;

use holdfast_base::ops::disk::{DiskReserve, DiskWatch};
use tokio::sync::{Notify, oneshot};

use super::check::{self, Watched};
use super::cluster::Cluster;
use super::comparison::Comparison;
use super::crew::Crew;
use super::error::BenchError;
use super::machine::{self, Machine};
use super::progress::Progress;
use super::reference::{Kind, Reference, search_path};
use super::report::BenchReport;
use super::server::{NewChannel, Person, Target};
use super::station::{Body, Plan};
use super::stats::Latency;
use super::{BenchOptions, Scenario};
use crate::limits::{BENCH_BODY_BYTES, BENCH_FILL_WINDOW, BENCH_RESTART_BODY_BYTES};

/// What a scenario works with.
struct Run<'a> {
    options: &'a BenchOptions,
    target: Target,
    progress: Progress,
    report: BenchReport,
}

/// Runs the scenario of the options.
pub(super) async fn run(options: &BenchOptions, end: Option<oneshot::Receiver<()>>) -> Result<BenchReport, BenchError> {
    machine::raise_open_files();
    match options.scenario {
        Scenario::Backup => check_room(backup::room_bytes(options))?,
        Scenario::Grow => check_room(grow::room_bytes(options))?,
        Scenario::Company => return Box::pin(company::run(options)).await,
        Scenario::Peers => return Box::pin(peers::run(options)).await,
        Scenario::Sites => return Box::pin(sites::run(options)).await,
        Scenario::Assistants => return Box::pin(assistants::run(options)).await,
        Scenario::Years => return Box::pin(years::run(options)).await,
        Scenario::Transfer => return Box::pin(transfer::run(options)).await,
        Scenario::Retention => return Box::pin(transfer::retention::run(options)).await,
        Scenario::Calls => return Ok(Box::pin(calls::run(options)).await),
        _ => {}
    }
    if options.is_comparison() {
        return Box::pin(compare(options)).await;
    }
    let mut run = Run::start(options).await?;
    match options.scenario {
        Scenario::Send => Box::pin(send::run(&mut run, end)).await?,
        Scenario::Fanout => Box::pin(fanout::run(&mut run)).await?,
        Scenario::Idle => Box::pin(idle::run(&mut run)).await?,
        Scenario::History => Box::pin(history::run(&mut run)).await?,
        Scenario::Restart => Box::pin(restart::run(&mut run)).await?,
        Scenario::Failover => Box::pin(failover::run(&mut run)).await?,
        Scenario::Backup => Box::pin(backup::run(&mut run)).await?,
        Scenario::Search => Box::pin(search::run(&mut run)).await?,
        Scenario::Abuse => Box::pin(abuse::run(&mut run)).await?,
        Scenario::Import => Box::pin(import::run(&mut run)).await?,
        Scenario::Directory => Box::pin(directory::run(&mut run)).await?,
        Scenario::Grow => return Box::pin(grow::run(run)).await,
        Scenario::Company
        | Scenario::Peers
        | Scenario::Sites
        | Scenario::Assistants
        | Scenario::Years
        | Scenario::Transfer
        | Scenario::Retention
        | Scenario::Calls => {
            unreachable!("they start their own servers, above")
        }
    }
    Ok(run.finish().await)
}

/// Refuses a run that would fill the disk.
fn check_room(bytes: u64) -> Result<(), BenchError> {
    let place = std::env::temp_dir();
    let disk =
        DiskWatch::new(&place, DiskReserve::default()).check().map_err(BenchError::on_path("look at", &place))?;
    // Below the reserve a server takes no messages.
    let needed = bytes.saturating_add(disk.reserve_bytes);
    if disk.free_bytes >= needed {
        return Ok(());
    }
    let gb = |bytes: u64| bytes as f64 / 1e9;
    Err(BenchError::options(format!(
        "this needs {:.1} GB in {}, where {:.1} GB are free: set TMPDIR to a folder on a larger disk, or lower --messages and \
         --file-bytes",
        gb(needed),
        place.display(),
        gb(disk.free_bytes)
    )))
}

fn cluster(target: &mut Target) -> Result<&mut Cluster, BenchError> {
    target.cluster().ok_or_else(|| BenchError::options("this measurement needs --cluster"))
}

/// What a comparison works with. Each of its cases starts its own servers.
struct Compare<'a> {
    options: &'a BenchOptions,
    /// The other systems that were asked for and are installed.
    references: Vec<Reference>,
    progress: Progress,
    report: BenchReport,
    comparison: Comparison,
}

/// Measures several cases in turn.
async fn compare(options: &BenchOptions) -> Result<BenchReport, BenchError> {
    let machine = Machine::here(Some(&std::env::temp_dir()));
    let report = BenchReport::new(options.scenario.name().to_owned(), machine, options.to_json());
    let (mut comparison, mut references) = (Comparison::default(), Vec::new());
    for kind in Kind::ALL.into_iter().filter(|kind| options.measures(kind.system())) {
        match Reference::find(kind, &search_path()) {
            Ok(reference) => {
                comparison.versions.push(reference.version().await?);
                references.push(reference);
            }
            Err(missing) => comparison.notes.push(missing),
        }
    }
    let mut compare = Compare { options, references, progress: Progress::stderr(), report, comparison };
    if options.scenario == Scenario::Failover {
        compare_failover::run(&mut compare).await;
    } else {
        compare_send::run(&mut compare).await;
    }
    let Compare { mut report, mut comparison, .. } = compare;
    comparison.judge(options);
    report.comparison = Some(comparison);
    Ok(report)
}

/// Connections that store messages before a measurement.
struct Filler {
    crew: Crew,
    people: Vec<Person>,
    /// The channels of each of them.
    channels: Vec<Rc<[u64]>>,
}

impl Filler {
    /// Stores `messages` messages: `people` send, each to its own channels of `channels`, or all to the only one.
    async fn fill(run: &mut Run<'_>, people: Vec<Person>, channels: usize, messages: u64) -> Result<Self, BenchError> {
        let much = matches!(
            run.options.scenario,
            Scenario::Restart | Scenario::Backup | Scenario::Search | Scenario::Grow | Scenario::Assistants
        );
        let body = run.body(if much { BENCH_RESTART_BODY_BYTES } else { BENCH_BODY_BYTES });
        let mut http = run.target.http().await?;
        let mut own: Vec<Vec<u64>> = vec![Vec::new(); people.len()];
        for index in 0..channels {
            let owner = index % people.len();
            let members = if channels == 1 { &people[1..] } else { &[] };
            let new = NewChannel { token: &people[owner].token, index, members };
            let channel = run.target.channel(&mut http, &new).await?;
            if channels == 1 {
                own.iter_mut().for_each(|own| own.push(channel));
            } else {
                own[owner].push(channel);
            }
            run.progress.say(|| format!("{index} of {channels} channels created"));
        }
        let channels: Vec<Rc<[u64]>> = own.into_iter().map(Into::into).collect();
        let quota = Rc::new(Cell::new(messages));
        let plan = |(index, (person, channels)): (usize, (&Person, &Rc<[u64]>))| {
            let plan = Plan {
                index: index as u32,
                token: person.token.clone(),
                channels: channels.clone(),
                window: BENCH_FILL_WINDOW,
                rate: None,
                quota: Some(quota.clone()),
                side: None,
                gate: None,
                body,
            };
            (plan, Rc::new(Notify::new()))
        };
        let plans = people.iter().zip(&channels).enumerate().map(plan).collect();
        let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
        let rate_per_s = crew.fill(messages, &mut run.progress).await?;
        let receivers = if channels.len() > 1 && channels[0] == channels[1] { people.len() as u64 - 1 } else { 0 };
        crew.drain(receivers, &mut run.progress).await;
        crew.leave().await;
        run.report.count_messages(&crew.stats);
        run.report.messages = Some(messages);
        run.report.raw_body_bytes = Some(messages * body.bytes as u64);
        (run.report.rate_per_s, run.report.rate_of) = (Some(rate_per_s), "messages stored");
        Ok(Self { crew, people, channels })
    }
}

impl<'a> Run<'a> {
    /// Finds or starts the server.
    async fn start(options: &'a BenchOptions) -> Result<Self, BenchError> {
        let mut progress = Progress::stderr();
        let target = Box::pin(Target::new(options, &mut progress)).await?;
        Ok(Self::on(options, target, progress))
    }

    fn on(options: &'a BenchOptions, target: Target, progress: Progress) -> Self {
        let machine = Machine::here(target.data());
        let report = BenchReport::new(options.scenario.name().to_owned(), machine, options.to_json());
        Self { options, target, progress, report }
    }

    /// Ends what was started.
    async fn finish(mut self) -> BenchReport {
        if let Err(error) = self.target.end().await {
            self.report.add_error(error.to_string());
        }
        self.report
    }

    /// Reads all channels back, from every node of a cluster, and reports what the crew counted. Nothing may be under way.
    async fn verify(&mut self, crew: &Crew, watched: &[Watched], body: Body) -> Result<(), BenchError> {
        self.report.count(&crew.stats);
        self.report.count_messages(&crew.stats);
        let nodes = match self.target.cluster() {
            Some(cluster) => {
                cluster.in_sync(&mut self.progress).await?;
                (0..cluster.count()).collect()
            }
            None => vec![self.target.nodes.current()],
        };
        for node in nodes {
            self.target.nodes.prefer(node);
            self.report.judge(check::channels(&self.target, watched, body, (&crew.books, &mut self.progress)).await?);
        }
        Ok(())
    }

    /// The text to write, without a time in it.
    fn body(&self, bytes: usize) -> Body {
        Body { bytes: self.options.body_bytes.unwrap_or(bytes), timestamp: false }
    }

    /// Notes what the server's data takes on disk.
    fn measure_disk(&mut self) {
        if let Some(data) = self.target.data() {
            self.report.log_bytes = Some(machine::allocated_bytes(&data.join("log")));
            self.report.state_bytes = Some(machine::allocated_bytes(&data.join("state")));
        }
    }
}
