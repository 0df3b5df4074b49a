//! A full backup of much data while people write: how fast it is, what it costs them, and whether a server comes back from it
//! with everything.
//!
//! The order: messages are stored, the server is stopped and gets files, and starts again. The same load is measured without
//! and with the backup. Then everything acknowledged is looked for, every part of the repository is read back, the server's
//! data is removed, and the restored data has to serve with all that was there when the backup began.
//!
//! Files lie in the node's blob store as uploads would: no route takes any yet. What is read from them and from the
//! repository comes from the disk, not from the system's memory.

use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::{Duration, Instant};

use holdfast_base::blobs::BlobStore;
use hyper::Method;
use serde_json::{Value, json};

use super::send::{Manner, people_in_twos};
use super::{Filler, Run, restart};
use crate::BenchOptions;
use crate::archive::{self, Noise, differences, file_sizes, forget_cached, mb_per_s, printed};
use crate::check::{self, Watched};
use crate::client::{Call, Http, text};
use crate::crew::Crew;
use crate::error::BenchError;
use crate::limits::{
    BENCH_BACKUP_CLIENTS, BENCH_BACKUP_FILE_BYTES, BENCH_BACKUP_MESSAGES, BENCH_BACKUP_RATE,
    BENCH_BACKUP_WARMUP_SECONDS, BENCH_FILL_CONNECTIONS, BENCH_RESTART_BODY_BYTES, BENCH_STATUS_MS,
};
use crate::process::{Launch, Process};
use crate::progress::Progress;
use crate::server::Server;
use crate::station::Book;
use crate::stats::Latency;
use crate::verify::Verdict;

/// The target's name.
const TARGET: &str = "bench";

/// The disk space that a run needs.
pub(super) fn room_bytes(options: &BenchOptions) -> u64 {
    let messages = options.messages.unwrap_or(BENCH_BACKUP_MESSAGES);
    let body_bytes = options.body_bytes.unwrap_or(BENCH_RESTART_BODY_BYTES) as u64;
    let file_bytes = options.file_bytes.unwrap_or(BENCH_BACKUP_FILE_BYTES);
    archive::room_bytes(messages, body_bytes, file_bytes)
}

pub(super) async fn run(run: &mut Run<'_>) -> Result<(), BenchError> {
    let messages = run.options.messages.unwrap_or(BENCH_BACKUP_MESSAGES);
    let mut filler = restart::store(run, BENCH_FILL_CONNECTIONS, messages).await?;
    run.report.count(&filler.crew.stats);
    let files = store_files(run).await?;
    (run.report.backup.files, run.report.backup.file_bytes) = (Some(files.0), Some(files.1));

    let places = Places::new(run)?;
    let made = back_up(run, &places).await?;
    let mut verdict = restart::compare(run, &filler).await?;
    let body = run.body(BENCH_RESTART_BODY_BYTES);
    verdict += check::channels(&run.target, &made.watched, body, (&made.crew.books, &mut run.progress)).await?;
    run.report.judge(verdict);
    let mut faults = Vec::from_iter(Jobs::new(run).await?.verify(&mut run.progress).await?);

    let restored = restore(run, &places).await?;
    faults.extend(differences(&read_manifest(&places.repository, &made.name)?, &restored, files));
    let verdict = compare_restored(run, &mut filler, &made).await?;
    run.report.judge(verdict);
    run.report.backup.verified = Some(faults.is_empty() && verdict == Verdict::default());
    run.report.errors += faults.len() as u64;
    run.report.error_details.extend(faults);
    Ok(())
}

/// Directories beside the server's data.
struct Places {
    repository: PathBuf,
    restored: PathBuf,
}

impl Places {
    fn new(run: &mut Run<'_>) -> Result<Self, BenchError> {
        let data = own_server(run)?.data();
        let repository = data.with_file_name("repository");
        std::fs::create_dir(&repository).map_err(BenchError::on_path("create", &repository))?;
        Ok(Self { repository, restored: data.with_file_name("restored") })
    }
}

pub(super) fn own_server<'r>(run: &'r mut Run<'_>) -> Result<&'r mut Server, BenchError> {
    run.target.server().ok_or_else(|| BenchError::options("this only works on a server that it starts itself"))
}

/// Stops the server, puts files into its store, and starts it again. Gives their number and bytes.
async fn store_files(run: &mut Run<'_>) -> Result<(u64, u64), BenchError> {
    let bytes = run.options.file_bytes.unwrap_or(BENCH_BACKUP_FILE_BYTES);
    let seed = u64::from(run.target.run) << 32;
    let server = own_server(run)?;
    server.end().await?;
    let place = server.data().join("blobs");
    let failed = |error| BenchError::Io { op: "store a file".to_owned(), detail: format!("{error}") };
    let store = BlobStore::open(&place).map_err(failed)?;
    let (mut count, mut stored) = (0, 0);
    for size in file_sizes(bytes) {
        store.put(Noise::new(seed + count, size), size).map_err(failed)?;
        (count, stored) = (count + 1, stored + size);
        run.progress.say(|| format!("{} of {} MB of files stored", stored / 1_000_000, bytes / 1_000_000));
        // Whoever wants to end it is heard between two files.
        tokio::task::yield_now().await;
    }
    forget_cached(&place);
    let server = own_server(run)?;
    server.start_again()?;
    let url = server.ready().await?;
    run.target.nodes.moved(&url)?;
    Ok((count, stored))
}

/// Jobs of the server's backups, through the API.
pub(super) struct Jobs {
    http: Http,
    admin: Rc<str>,
}

impl Jobs {
    pub(super) async fn new(run: &Run<'_>) -> Result<Self, BenchError> {
        Ok(Self { http: run.target.http().await?, admin: run.target.admin.clone() })
    }

    /// Makes a directory the only target.
    pub(super) async fn add_target(&mut self, repository: &Path) -> Result<(), BenchError> {
        let path = format!("/api/v1/admin/backups/targets/{TARGET}");
        let body = json!({"place": {"kind": "directory", "path": repository}});
        let call = Call { method: Method::PUT, path: &path, token: Some(&self.admin), body: Some(body) };
        self.http.call(call).await.map(drop)
    }

    pub(super) async fn remove_target(&mut self) -> Result<(), BenchError> {
        let path = format!("/api/v1/admin/backups/targets/{TARGET}");
        self.http.call(Call { method: Method::DELETE, ..Call::get(&path, &self.admin) }).await.map(drop)
    }

    /// Reads every part of the repository back. Returns what is wrong.
    pub(super) async fn verify(&mut self, progress: &mut Progress) -> Result<Option<String>, BenchError> {
        let job = self.run(json!({"kind": "verify", "backup": null}), progress).await?;
        Ok((job["state"] != "done").then(|| format!("the backup is damaged: {}", job["outcome"])))
    }

    /// Begins a job and waits for its end, however it ends.
    async fn run(&mut self, work: Value, progress: &mut Progress) -> Result<Value, BenchError> {
        let path = self.begin(work).await?;
        self.wait(&path, &[], progress).await
    }

    /// Begins a job, and returns its path.
    pub(super) async fn begin(&mut self, work: Value) -> Result<String, BenchError> {
        let body = json!({"work": work, "target": TARGET});
        let begun = self.http.call(Call::post("/api/v1/admin/backups/jobs", Some(&self.admin), body)).await?;
        Ok(format!("/api/v1/admin/backups/jobs/{}", begun["jobs"][0]["id"]))
    }

    /// Waits until a job has ended or is in one of these phases.
    pub(super) async fn wait(
        &mut self,
        path: &str,
        phases: &[&str],
        progress: &mut Progress,
    ) -> Result<Value, BenchError> {
        loop {
            let job = self.http.call(Call::get(path, &self.admin)).await?;
            if !job["outcome"].is_null() || phases.iter().any(|phase| job["progress"]["phase"] == *phase) {
                return Ok(job);
            }
            progress.say(|| told(&job));
            tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        }
    }
}

/// How far a job is, for people.
fn told(job: &Value) -> String {
    let (work, progress) = (job["work"]["kind"].as_str(), &job["progress"]);
    let mb = |name: &str| progress[name].as_f64().unwrap_or_default() / 1e6;
    let phase = progress["phase"].as_str().filter(|phase| !phase.is_empty()).unwrap_or("waiting");
    let (done, total, speed) = (mb("bytes_done"), mb("bytes_total"), mb("bytes_per_second"));
    let of_total = if total > 0.0 { format!(" of {total:.0}") } else { String::new() };
    format!("{}: {phase}, {done:.0}{of_total} MB, {speed:.0} MB/s", work.unwrap_or("job"))
}

/// A backup that was made, and the load beside it.
struct Made {
    name: String,
    watched: Vec<Watched>,
    crew: Crew,
    /// The highest number of each watched channel that was acknowledged before the backup began.
    before: Vec<u64>,
}

/// Measures the load alone, then beside a full backup.
async fn back_up(run: &mut Run<'_>, places: &Places) -> Result<Made, BenchError> {
    let clients = run.options.clients.unwrap_or(BENCH_BACKUP_CLIENTS) / 2 * 2;
    let rate = Some(run.options.rate.unwrap_or(BENCH_BACKUP_RATE));
    let manner = Manner { clients, body: run.body(BENCH_RESTART_BODY_BYTES), window: 1, rate, side: None };
    let (watched, plans) = people_in_twos(run, &manner).await?;
    let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
    crew.measure(BENCH_BACKUP_WARMUP_SECONDS, &run.target, &mut run.progress).await;
    crew.stats.measure_anew();
    crew.measure(run.options.seconds(), &run.target, &mut run.progress).await;
    crew.drain(1, &mut run.progress).await;
    run.report.backup.send_p99_ms_before = crew.stats.latencies_ms().map(|[_, _, p99, _]| p99);
    crew.stats.measure_anew();

    let mut jobs = Jobs::new(run).await?;
    jobs.add_target(&places.repository).await?;
    let before = || watched.iter().map(|watched| last_acknowledged(watched, &crew.books)).collect();
    let (usage, job) = crew
        .measure_during(&run.target, &mut run.progress, async |progress| {
            let before: Vec<u64> = before();
            let job = jobs.run(json!({"kind": "backup", "full": true}), progress).await?;
            Ok::<_, BenchError>((before, job))
        })
        .await;
    let (before, job) = job?;
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    let stored = run.report.acknowledged.unwrap_or(0);
    run.report.used(usage);
    run.report.count(&crew.stats);
    run.report.count_messages(&crew.stats);
    run.report.acknowledged = Some(stored + crew.stats.acknowledged.get());
    (run.report.rate_per_s, run.report.rate_of) = (Some(crew.stats.rates_per_s().0), "sends");
    run.measure_disk();

    let (name, outcome) = (backup_name(&job)?.to_owned(), &job["outcome"]);
    let at = |name: &str| job[name].as_f64().unwrap_or_default();
    let (bytes, ms) = (outcome["bytes"].as_u64().unwrap_or(0), at("finished_ms") - at("started_ms"));
    let figures = &mut run.report.backup;
    figures.send_p99_ms_during = crew.stats.latencies_ms().map(|[_, _, p99, _]| p99);
    (figures.backup_bytes, figures.backup_ms) = (Some(bytes), Some(ms));
    figures.backup_mb_per_s = Some(mb_per_s(bytes, ms));
    Ok(Made { name, watched, crew, before })
}

/// The highest number of a channel that one of its senders knows.
fn last_acknowledged(watched: &Watched, books: &[Rc<RefCell<Book>>]) -> u64 {
    let of = |sender: &u32| books[*sender as usize].borrow().ledger.iter().map(|(_, seq)| seq).max();
    watched.senders.iter().filter_map(of).max().unwrap_or(0)
}

/// The name of the backup that an ended job has made.
pub(super) fn backup_name(job: &Value) -> Result<&str, BenchError> {
    let outcome = &job["outcome"];
    if job["state"] != "done" {
        let detail = format!("{} ({})", outcome["text"], outcome["code"]);
        return Err(BenchError::Protocol { op: "make a backup".to_owned(), detail });
    }
    text(outcome, "/backup")
}

pub(super) fn read_manifest(repository: &Path, backup: &str) -> Result<Value, BenchError> {
    let path = repository.join("manifests").join(format!("{backup}.json"));
    let manifest = std::fs::read(&path).map_err(BenchError::on_path("read", &path))?;
    Ok(serde_json::from_slice(&manifest).unwrap_or_default())
}

/// Starts `holdfast restore` into `data`. It reads the repository from the disk, not from the page cache.
pub(super) fn start_restore(options: &BenchOptions, repository: &Path, data: &Path) -> Result<Process, BenchError> {
    forget_cached(repository);
    let args =
        ["restore".into(), "--json".into(), "--from".into(), repository.into(), "--data".into(), data.into()].into();
    Process::start(Launch {
        program: options.program()?,
        args,
        env: Vec::new(),
        log: data.with_file_name("restore.log"),
    })
}

/// Waits for a restore, and returns its report.
pub(super) async fn finish_restore(process: &mut Process, progress: &mut Progress) -> Result<Value, BenchError> {
    let output = process.wait("restoring", progress).await?;
    printed(&output).ok_or_else(|| process.failed("the restore printed no report".to_owned()))
}

/// Removes the server's data, restores it from the repository, and starts it. Gives the report of the restore.
async fn restore(run: &mut Run<'_>, places: &Places) -> Result<Value, BenchError> {
    let server = own_server(run)?;
    server.end().await?;
    std::fs::remove_dir_all(server.data()).map_err(BenchError::on_path("remove", server.data()))?;
    let mut process = start_restore(run.options, &places.repository, &places.restored)?;
    let started = Instant::now();
    let report = finish_restore(&mut process, &mut run.progress).await?;
    let restore_ms = started.elapsed().as_secs_f64() * 1_000.0;

    let options = run.options;
    let server = own_server(run)?;
    server.serve_instead(options, places.restored.clone())?;
    server.start_again()?;
    let url = server.ready().await?;
    run.report.ready_ms = Some(started.elapsed().as_secs_f64() * 1_000.0);
    run.target.nodes.moved(&url)?;
    run.report.backup.restore_ms = Some(restore_ms);
    run.report.backup.restore_mb_per_s = Some(mb_per_s(report["bytes_read"].as_u64().unwrap_or(0), restore_ms));
    Ok(report)
}

/// Looks on the restored server for everything that was acknowledged before the backup began.
async fn compare_restored(run: &mut Run<'_>, filler: &mut Filler, made: &Made) -> Result<Verdict, BenchError> {
    let mut http = run.target.http().await?;
    for person in &mut filler.people {
        run.target.sign_in(&mut http, person).await?;
    }
    let mut verdict = restart::compare(run, filler).await?;
    for (watched, before) in made.watched.iter().zip(&made.before) {
        let mut person = watched.reader.clone();
        run.target.sign_in(&mut http, &mut person).await?;
        let last_seq = check::last_seqs(&mut http, &person.token).await?.get(&watched.channel).copied();
        verdict.lost += before.saturating_sub(last_seq.unwrap_or(0));
    }
    Ok(verdict)
}
