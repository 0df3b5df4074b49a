//! A server with years of history: requests, idling, starts, sends, a snapshot, a restore and the fill of a standby. It is measured
//! with a tenth of the messages and with all, to show which costs grow with history.

mod history;
mod kept;
mod mix;
mod recovery;
mod requests;
mod starts;
mod writer;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use self::history::History;
use self::kept::Kept;
use super::backup::own_server;
use super::indexing::{settle, until_indexed};
use super::{Run, check_room};
use crate::error::BenchError;
use crate::limits::{
    BENCH_START_SECONDS_MAX, BENCH_YEARS_DISK_BYTES, BENCH_YEARS_MESSAGES, BENCH_YEARS_PEOPLE, BENCH_YEARS_ROUNDS,
    BENCH_YEARS_SENDS_MAX, BENCH_YEARS_WARMUP_SECONDS,
};
use crate::machine::{self, Machine};
use crate::meter::Meter;
use crate::process::Launch;
use crate::progress::Progress;
use crate::report::BenchReport;
use crate::server::{Scratch, Server, Target, own_launch};
use crate::years::{Cost, IDLE, SEARCHABLE_SEND, SEND, Size, Years};
use crate::{BenchOptions, Step};

/// A start reads what the store has written since the previous one. After generating, that is all history.
const FIRST_START: &str = "start after the first run";

pub(super) async fn run(options: &BenchOptions) -> Result<BenchReport, BenchError> {
    let messages = total_messages(options);
    check_room(messages.saturating_mul(BENCH_YEARS_DISK_BYTES))?;
    if let Some(folder) = &options.keep {
        std::fs::create_dir_all(folder).map_err(BenchError::on_path("create", folder))?;
    }
    let machine = Machine::here(Some(&std::env::temp_dir()));
    let counts_writes = machine.scratch_fs.as_deref() != Some("tmpfs");
    let mut report = BenchReport::new(options.scenario.name().to_owned(), machine, options.to_json());
    let mut years = Years::default();
    let mut measure = async |options: &BenchOptions, prefix: &str, messages: u64| {
        let name = format!("{prefix}-{messages}");
        let kept = options.keep.as_ref().map(|folder| Kept(folder.join(&name)));
        let mut aged = Box::pin(Aged::open(options, kept, messages)).await?;
        Box::pin(aged.measure(&mut years.notes)).await?;
        report.add_part(&name, aged.run.finish().await);
        Ok::<_, BenchError>(aged.size)
    };
    if options.baseline.is_some() {
        let other = BenchOptions { program: options.baseline.clone(), steps: vec![Step::Restore], ..options.clone() };
        years.baseline = Some(measure(&other, "baseline", messages / 10).await?);
    }
    years.small = measure(options, "years", messages / 10).await?;
    years.large = measure(options, "years", messages).await?;
    years.notes.dedup();
    if !counts_writes {
        years.notes.push("Written bytes were not measured: set TMPDIR to a folder on a disk.".to_owned());
    }
    if messages < BENCH_YEARS_MESSAGES {
        years.notes.push(format!("Below {BENCH_YEARS_MESSAGES} messages, the ratios are too coarse to judge."));
    }
    years.judge(counts_writes);
    (report.messages, report.years) = (Some(messages), Some(years));
    Ok(report)
}

/// The larger size, rounded up so that both sizes consist of whole blocks.
fn total_messages(options: &BenchOptions) -> u64 {
    options.messages.unwrap_or(BENCH_YEARS_MESSAGES).next_multiple_of(10 * mix::BLOCK)
}

/// How long a start or a fill may take.
const fn patience(messages: u64) -> Duration {
    Duration::from_secs(BENCH_START_SECONDS_MAX * messages.div_ceil(BENCH_YEARS_MESSAGES))
}

fn launch_server(launch: Launch, data: &Path, messages: u64) -> Result<Server, BenchError> {
    Ok(Server::launch(launch, data.to_owned())?.with_patience(patience(messages)))
}

/// A running server with its history, on a scratch directory.
struct Aged<'a> {
    run: Run<'a>,
    history: History,
    size: Size,
    data: PathBuf,
    /// Dropped after the server.
    scratch: Scratch,
}

impl<'a> Aged<'a> {
    /// Starts a server on a copy of the kept directory, or generates the history.
    async fn open(options: &'a BenchOptions, kept: Option<Kept>, messages: u64) -> Result<Self, BenchError> {
        let (scratch, mut progress) = (Scratch::new()?, Progress::stderr());
        let (data, people) = (scratch.path().join("data"), options.people.unwrap_or(BENCH_YEARS_PEOPLE) as usize);
        let found = kept.as_ref().map_or(Ok(None), |kept| kept.read(people))?;
        let reused = found.is_some();
        if let Some(kept) = kept.as_ref().filter(|_| reused) {
            kept.load(&data, &mut progress).await?;
        }
        let mut server = launch_server(own_launch(options, &data)?, &data, messages)?;
        let mut meter = Meter::from_launch(server.pid());
        meter.during(async || server.ready().await).await?;
        let mut first_start = meter.cost(FIRST_START, 1);
        let mut run = Run::on(options, Target::on_server(server, reused).await?, progress);
        let history = match found {
            Some(history) => History { people: history.sign_in(&run).await?, ..history },
            None => History::create(&mut run, people).await?,
        };
        let mut aged = Self { run, history, size: Size { messages, reused, ..Size::default() }, data, scratch };
        if !reused {
            Box::pin(writer::write(&mut aged.run, &mut aged.history, messages)).await?;
        }
        aged.finish_indexing().await?;
        aged.verify().await?;
        if !reused {
            // An old server has a recent snapshot. Without one, it would take it during a measurement.
            aged.back_up().await?;
            aged.server()?.end().await?;
            // Upload records expire after a day, so an old server has almost none.
            let uploads = aged.data.join("blobs/uploads");
            std::fs::remove_dir_all(&uploads).map_err(BenchError::on_path("remove", &uploads))?;
            if let Some(kept) = kept.filter(|_| aged.run.report.passed()) {
                kept.save(&aged.data, &aged.history, &mut aged.run.progress).await?;
            }
            first_start = aged.start(own_launch(options, &aged.data)?).await?.cost(FIRST_START, 1);
        }
        if options.has_step(Step::Starts) {
            aged.record(first_start);
        }
        let folders = ["log", "state", "snapshots", "search", "blobs"];
        aged.size.disk_bytes = folders.map(|name| (name, machine::allocated_bytes(&aged.data.join(name)))).into();
        Ok(aged)
    }

    /// Runs the selected steps. Each has a new process, so that it does not depend on the others.
    async fn measure(&mut self, notes: &mut Vec<String>) -> Result<(), BenchError> {
        let (options, mut backup) = (self.run.options, None);
        for (_, step) in Step::ALL.into_iter().filter(|(_, step)| options.has_step(*step)) {
            if matches!(step, Step::Requests | Step::Idle | Step::Send | Step::Snapshot) {
                self.restart(own_launch(options, &self.data)?).await?;
            }
            match step {
                Step::Generate => {}
                Step::Requests => self.measure_requests().await?,
                Step::Idle => self.measure_idle().await?,
                Step::Starts => self.measure_starts(notes).await?,
                Step::Send => self.measure_sends().await?,
                Step::Snapshot => {
                    backup.insert(self.back_up().await?).costs.into_iter().for_each(|cost| self.record(cost));
                }
                Step::Restore => {
                    let backup = match backup.take() {
                        Some(backup) => backup,
                        None => self.back_up().await?,
                    };
                    self.measure_restore(&backup).await?;
                }
                Step::Fill => self.measure_fill().await?,
            }
        }
        Ok(())
    }

    async fn measure_idle(&mut self) -> Result<(), BenchError> {
        let seconds = self.run.options.seconds();
        // A shorter measurement ends before the first maintenance after the start.
        if seconds > BENCH_YEARS_WARMUP_SECONDS / 2 {
            self.pause("warming up", BENCH_YEARS_WARMUP_SECONDS).await?;
            self.settle().await;
        }
        let mut meter = self.meter()?;
        meter.during(async || self.pause("idle", seconds).await).await?;
        self.record(meter.cost(IDLE, seconds));
        self.verify().await
    }

    async fn pause(&mut self, name: &str, seconds: u64) -> Result<(), BenchError> {
        let started = Instant::now();
        for second in 1..=seconds {
            tokio::time::sleep_until((started + Duration::from_secs(second)).into()).await;
            self.server()?.process().check_running("the server")?;
            self.run.progress.say(|| format!("{name}: {second} of {seconds} s"));
        }
        Ok(())
    }

    /// Continues the history by the same number of messages at both sizes.
    async fn measure_sends(&mut self) -> Result<(), BenchError> {
        let count = (total_messages(self.run.options) / 100).next_multiple_of(mix::BLOCK).min(BENCH_YEARS_SENDS_MAX);
        self.finish_indexing().await?;
        let mut meter = self.meter()?;
        meter.during(async || writer::write(&mut self.run, &mut self.history, count).await).await?;
        self.record(meter.cost(SEND, count));
        if meter.during(async || until_indexed(&mut self.run, &self.history.people[0]).await).await? {
            self.record(meter.cost(SEARCHABLE_SEND, count));
        }
        self.verify().await
    }

    fn server(&mut self) -> Result<&mut Server, BenchError> {
        own_server(&mut self.run)
    }

    fn meter(&mut self) -> Result<Meter, BenchError> {
        Ok(Meter::from_now(self.server()?.pid()))
    }

    fn rounds(&self) -> u64 {
        self.run.options.rounds.unwrap_or(BENCH_YEARS_ROUNDS)
    }

    fn record(&mut self, cost: Cost) {
        let Cost { name, ms, cpu_ms, .. } = cost;
        self.run.progress.tell(&format!("{} messages, {name}: {ms:.3} ms, {cpu_ms:.3} ms of CPU", self.size.messages));
        self.size.costs.push(cost);
    }

    async fn verify(&mut self) -> Result<(), BenchError> {
        self.history.verify(&mut self.run, &self.history.people).await
    }

    /// Starts the stopped server. Returns what it used until it was ready.
    async fn start(&mut self, launch: Launch) -> Result<Meter, BenchError> {
        self.run.progress.say(|| "starting the server".to_owned());
        let server = self.server()?;
        server.process().relaunch_as(launch);
        server.start_again()?;
        let mut meter = Meter::from_launch(server.pid());
        let url = meter.during(async || server.ready().await).await?;
        self.run.target.nodes.moved(&url)?;
        Ok(meter)
    }

    async fn restart(&mut self, launch: Launch) -> Result<(), BenchError> {
        self.server()?.end().await?;
        self.start(launch).await?;
        self.settle().await;
        Ok(())
    }

    async fn finish_indexing(&mut self) -> Result<(), BenchError> {
        until_indexed(&mut self.run, &self.history.people[0]).await?;
        self.settle().await;
        Ok(())
    }

    /// Waits for up to two quiet seconds; for less in a small run, which has little background work.
    async fn settle(&mut self) {
        let share = (total_messages(self.run.options) as f64 / BENCH_YEARS_MESSAGES as f64).min(1.0);
        settle(&mut self.run, Duration::from_secs(2).mul_f64(share)).await;
    }
}
