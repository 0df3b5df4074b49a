//! An import of many people while others write: the senders' p99 before and during it, in one run.

use std::time::{Duration, Instant};

use serde_json::json;

use super::Run;
use super::send::{Manner, people_in_twos};
use crate::check;
use crate::client::{Call, Http};
use crate::crew::Crew;
use crate::error::BenchError;
use crate::limits::{BENCH_BACKUP_CLIENTS, BENCH_BACKUP_RATE, BENCH_BODY_BYTES, BENCH_IMPORT_PEOPLE, BENCH_STATUS_MS};
use crate::progress::Progress;
use crate::report::ImportFigures;
use crate::stats::Latency;

const JOB_PATH: &str = "/api/v1/admin/people/import/job";

pub(super) async fn run(run: &mut Run<'_>) -> Result<(), BenchError> {
    let clients = run.options.clients.unwrap_or(BENCH_BACKUP_CLIENTS) / 2 * 2;
    let (rate, body) = (Some(run.options.rate.unwrap_or(BENCH_BACKUP_RATE)), run.body(BENCH_BODY_BYTES));
    let (watched, plans) = people_in_twos(run, &Manner { clients, body, window: 1, rate, side: None }).await?;
    let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
    let p99 = |crew: &Crew| crew.stats.latencies_ms().map(|[_, _, p99, _]| p99);
    // The first period is a warm-up: a cold baseline would flatter the ratio.
    let mut before = None;
    for _ in 0..2 {
        crew.measure(run.options.seconds(), &run.target, &mut run.progress).await;
        crew.drain(1, &mut run.progress).await;
        before = p99(&crew);
        crew.stats.measure_anew();
    }
    let people = run.options.people.unwrap_or(BENCH_IMPORT_PEOPLE);
    let (mut http, admin, file) = (run.target.http().await?, run.target.admin.clone(), staff_list(people));
    let work = async |progress: &mut Progress| import(&mut http, &admin, &file, progress).await;
    let (usage, took) = crew.measure_during(&run.target, &mut run.progress, work).await;
    let seconds = took?.as_secs_f64();
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;

    let result = http.call(Call::get("/api/v1/admin/people/import/result", &admin)).await?;
    if result["created"] != people {
        let detail = format!("{} of {people} accounts were created", result["created"]);
        return Err(BenchError::Protocol { op: "import people".to_owned(), detail });
    }
    let during = p99(&crew);
    let p99_ratio = during.zip(before).map(|(during, before)| during / before);
    run.report.import = Some(ImportFigures { people, seconds, p99_ratio });
    (run.report.backup.send_p99_ms_before, run.report.backup.send_p99_ms_during) = (before, during);
    run.report.used(usage);
    run.report.count(&crew.stats);
    run.report.count_messages(&crew.stats);
    (run.report.rate_per_s, run.report.rate_of) = (Some(crew.stats.rates_per_s().0), "sends");
    run.report.judge(check::channels(&run.target, &watched, body, (&crew.books, &mut run.progress)).await?);
    Ok(())
}

/// A CSV file of people with all details and without passwords, in Base64.
fn staff_list(people: u64) -> String {
    let row = |at| format!("staff{at},Staff {at},Department {},555-{at:05},staff{at}@example.test\n", at % 50);
    let rows: String = (0..people).map(row).collect();
    data_encoding::BASE64.encode(format!("Username,Name,Department,Phone,Email\n{rows}").as_bytes())
}

/// Starts the job and waits for its end.
pub(super) async fn import(
    http: &mut Http,
    admin: &str,
    file: &str,
    progress: &mut Progress,
) -> Result<Duration, BenchError> {
    let started = Instant::now();
    let body = json!({"name": "staff.csv", "file": file, "dry_run": false, "role": "member", "channel_ids": []});
    http.call(Call::post(JOB_PATH, Some(admin), body)).await?;
    loop {
        let job = http.call(Call::get(JOB_PATH, admin)).await?["job"].take();
        if job["state"] != "running" {
            return Ok(started.elapsed());
        }
        progress.say(|| format!("{} of {} people imported", job["done"], job["total"]));
        tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
    }
}
