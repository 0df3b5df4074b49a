//! Imports a Mattermost export and exports the history again while others write, at two sizes.

mod mattermost;
pub(super) mod retention;

use std::cell::Cell;
use std::ffi::OsStr;
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use serde_json::Value;

use super::indexing::until_indexed;
use super::send::{Manner, people_in_twos};
use super::{Run, check_room};
use crate::archive::printed;
use crate::check::Watched;
use crate::crew::Crew;
use crate::limits::{
    BENCH_BODY_BYTES, BENCH_STATUS_MS, BENCH_TRANSFER_CLIENTS, BENCH_TRANSFER_DISK_BYTES, BENCH_TRANSFER_MESSAGES,
    BENCH_TRANSFER_RATE, BENCH_WARMUP_MS,
};
use crate::process::{Launch, Process};
use crate::server::{Person, Scratch};
use crate::stats::{Latency, Phase};
use crate::transfer::{TransferFigures, TransferPhase, TransferSize};
use crate::{BenchError, BenchOptions, BenchReport, machine};

const INPUT: &str = "mattermost.zip";

pub(super) async fn run(options: &BenchOptions) -> Result<BenchReport, BenchError> {
    let messages = options.messages.unwrap_or(BENCH_TRANSFER_MESSAGES);
    check_room(messages * BENCH_TRANSFER_DISK_BYTES)?;
    let (report, small) = Box::pin(measure_size(options, messages.div_ceil(10))).await?;
    if !report.passed() {
        return Ok(report);
    }
    let (mut report, large) = Box::pin(measure_size(options, messages)).await?;
    report.transfer = Some(TransferFigures::new(small, large));
    Ok(report)
}

/// The senders, and the commands that run beside them.
struct Stage {
    crew: Crew,
    scratch: Scratch,
    command_pid: Cell<Option<u32>>,
    watched: Vec<Watched>,
    searcher: Person,
    /// The files in the generated history.
    files: u64,
}

async fn measure_size(options: &BenchOptions, messages: u64) -> Result<(BenchReport, TransferSize), BenchError> {
    let mut run = Run::start(options).await?;
    let mut stage = Stage::new(&mut run, messages).await?;
    let (output, files) = (stage.scratch.path().join("export.zip"), stage.files);
    let rest = stage.rest(&mut run).await?;
    let (import, imported) = stage.measure(&mut run, async |run| stage.import(run).await).await?;
    // The export also has the senders' messages, and the one that `until_indexed` searches for.
    let stored = || messages + 1 + stage.crew.stats.acknowledged.get();
    let stored_before = stored();
    let (export, _) =
        stage.measure(&mut run, async |run| stage.command(run, "export", &[output.as_ref()]).await).await?;
    let verified = stage.command(&mut run, "export", &["verify".as_ref(), output.as_ref()]).await?;
    check_count(
        &mut run,
        "imported messages",
        &imported["report"]["ledger"]["messages"]["imported"],
        messages..=messages,
    );
    check_count(&mut run, "exported messages", &verified["counts"]["messages"], stored_before..=stored());
    check_count(&mut run, "exported files", &verified["counts"]["files"], files..=files);

    stage.verify(&mut run).await?;
    let size = TransferSize { messages, rest_send_p99_ms: rest.send_p99_ms, rest_mb: rest.peak_mb, import, export };
    Ok((run.finish().await, size))
}

fn check_count(run: &mut Run<'_>, name: &str, found: &Value, expected: RangeInclusive<u64>) {
    if !found.as_u64().is_some_and(|count| expected.contains(&count)) {
        run.report.add_error(format!("{found} {name}, expected {} to {}", expected.start(), expected.end()));
    }
}

impl Stage {
    /// Generates a history, and connects the senders.
    async fn new(run: &mut Run<'_>, messages: u64) -> Result<Self, BenchError> {
        let (options, scratch) = (run.options, Scratch::new()?);
        let input = scratch.path().join(INPUT);
        run.progress.say(|| format!("generating an export of {messages} messages"));
        let files = mattermost::write(&input, messages).map_err(BenchError::on_path("write", &input))?;
        let clients = options.clients.unwrap_or(BENCH_TRANSFER_CLIENTS) / 2 * 2;
        let (rate, body) = (Some(options.rate.unwrap_or(BENCH_TRANSFER_RATE)), run.body(BENCH_BODY_BYTES));
        let (watched, plans) = people_in_twos(run, &Manner { clients, body, window: 1, rate, side: None }).await?;
        let searcher = run.target.people(1, &mut run.progress).await?.remove(0);
        let crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
        Ok(Self { crew, scratch, command_pid: Cell::new(None), watched, searcher, files })
    }

    /// Imports the history, and waits until it is searchable.
    async fn import(&self, run: &mut Run<'_>) -> Result<Value, BenchError> {
        let printed =
            self.command(run, "import", &[self.scratch.path().join(INPUT).as_ref(), "--yes".as_ref()]).await?;
        self.command(run, "import", &["finish".as_ref(), "--yes".as_ref()]).await?;
        until_indexed(run, &self.searcher).await.map(|_| printed)
    }

    async fn rest(&self, run: &mut Run<'_>) -> Result<TransferPhase, BenchError> {
        let wait = async |run: &mut Run<'_>| {
            tokio::time::sleep(Duration::from_secs(run.options.seconds())).await;
            Ok(Value::Null)
        };
        Ok(self.measure(run, wait).await?.0)
    }

    /// Reads back what the senders wrote.
    async fn verify(&mut self, run: &mut Run<'_>) -> Result<(), BenchError> {
        self.crew.leave().await;
        run.verify(&self.crew, &self.watched, run.body(BENCH_BODY_BYTES)).await
    }

    /// Runs a command on the server's data directory, and returns its JSON.
    async fn command(&self, run: &mut Run<'_>, name: &str, arguments: &[&OsStr]) -> Result<Value, BenchError> {
        let data = run.target.data().ok_or_else(|| BenchError::options("this measurement starts its own server"))?;
        let args = [&[name.as_ref()], arguments, &["--json".as_ref(), "--data".as_ref(), data.as_ref()]].concat();
        let log = self.scratch.path().join(format!("{}.log", uuid::Uuid::new_v4()));
        let args = args.into_iter().map(OsStr::to_owned).collect();
        let mut process = Process::start(Launch { program: run.options.program()?, args, env: Vec::new(), log })?;
        self.command_pid.set(Some(process.pid()));
        let output = process.wait(name, &mut run.progress).await?;
        self.command_pid.set(None);
        Ok(printed(&output).unwrap_or_default())
    }

    /// Measures sends and memory while `work` runs.
    async fn measure<'a>(
        &self,
        run: &mut Run<'a>,
        work: impl AsyncFnOnce(&mut Run<'a>) -> Result<Value, BenchError>,
    ) -> Result<(TransferPhase, Value), BenchError> {
        self.crew.enter(Phase::Load);
        tokio::time::sleep(Duration::from_millis(BENCH_WARMUP_MS)).await;
        self.crew.enter(Phase::Measure);
        let (started, server_pid, mut peak_bytes) = (Instant::now(), run.target.pid(), 0_u64);
        let mut work = Box::pin(work(run));
        let result = loop {
            let pids = server_pid.into_iter().chain(self.command_pid.get());
            peak_bytes = peak_bytes.max(pids.filter_map(machine::own_bytes).sum());
            if let Ok(result) = tokio::time::timeout(Duration::from_millis(BENCH_STATUS_MS), &mut work).await {
                break result?;
            }
        };
        drop(work);
        let seconds = started.elapsed().as_secs_f64();
        self.crew.enter(Phase::Drain);
        self.crew.drain(1, &mut run.progress).await;
        let send_p99_ms = self.crew.stats.latencies_ms().map(|[_, _, p99, _]| p99);
        self.crew.stats.measure_anew();
        Ok((TransferPhase { seconds, send_p99_ms, peak_mb: peak_bytes as f64 / 1e6 }, result))
    }
}
