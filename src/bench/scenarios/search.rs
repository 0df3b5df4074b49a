//! People search while others write: how long an answer takes, and how soon a new message is found. Before that the index is made anew from
//! all that is stored.

use std::rc::Rc;
use std::time::{Duration, Instant};

use serde_json::json;
use tokio::task::JoinSet;

use super::send::{Manner, people_in_twos};
use super::{Run, restart};
use crate::bench::client::{Call, Http};
use crate::bench::crew::Crew;
use crate::bench::error::BenchError;
use crate::bench::finding::sought;
use crate::bench::machine;
use crate::bench::progress::Progress;
use crate::bench::sqlite::Sqlite;
use crate::bench::stats::{Latency, Phase, Stats};
use crate::bench::text::Picker;
use crate::limits::{
    BENCH_FILL_CONNECTIONS, BENCH_RESTART_BODY_BYTES, BENCH_SEARCH_CLIENTS, BENCH_SEARCH_MERGE_SECONDS,
    BENCH_SEARCH_MESSAGES, BENCH_SEARCH_RATE, BENCH_SEARCH_SEND_CLIENTS, BENCH_SEARCH_SEND_RATE, BENCH_STATUS_MS,
};

/// Somebody with a token.
type Token = Rc<str>;

pub(super) async fn run(run: &mut Run<'_>) -> Result<(), BenchError> {
    let messages = run.options.messages.unwrap_or(BENCH_SEARCH_MESSAGES);
    let failed = |error| BenchError::io("run the program sqlite3", &error);
    // First: that it is missing is not to be heard after an hour.
    let sqlite = match run.target.data().filter(|_| run.options.sqlite) {
        Some(data) => Some(Sqlite::start(&data.join("bench.sqlite")).await.map_err(failed)?),
        None => None,
    };
    measure(run, messages).await?;
    if let Some(sqlite) = sqlite {
        let texts = (messages, run.options.body_bytes.unwrap_or(BENCH_RESTART_BODY_BYTES));
        let figures = sqlite.measure(texts, Duration::from_secs(run.options.seconds()), &mut run.progress).await;
        run.report.search.sqlite = Some(figures.map_err(failed)?);
    }
    Ok(())
}

async fn measure(run: &mut Run<'_>, messages: u64) -> Result<(), BenchError> {
    let filler = restart::store(run, BENCH_FILL_CONNECTIONS, messages).await?;
    run.report.count(&filler.crew.stats);
    let tokens: Vec<Token> = filler.people.iter().map(|person| person.token.clone()).collect();
    let channel = filler.channels[0][0];
    make_anew(run, &tokens[0]).await?;
    // Before more is written there.
    let verdict = restart::compare(run, &filler).await?;
    run.report.judge(verdict);

    let rate = Some(run.options.rate.unwrap_or(BENCH_SEARCH_SEND_RATE));
    let clients = BENCH_SEARCH_SEND_CLIENTS;
    let manner = Manner { clients, body: run.body(BENCH_RESTART_BODY_BYTES), window: 1, rate, side: None };
    let (_, plans) = people_in_twos(run, &manner).await?;
    let mut crew = Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await?;
    let searches = Rc::new(Stats::new(Latency::Answer));
    let mut searchers = JoinSet::new();
    let count = run.options.clients.unwrap_or(BENCH_SEARCH_CLIENTS);
    for index in 0..count {
        let http = run.target.http().await?;
        let token = tokens[index % tokens.len()].clone();
        searchers.spawn_local(search(http, token, (index, count), searches.clone()));
    }
    let mut probe = Probe { http: run.target.http().await?, token: tokens[0].clone(), channel, latest: Duration::ZERO };
    let seconds = run.options.seconds();
    searches.enter(Phase::Load);
    let (usage, probed) = crew
        .measure_during(&run.target, &mut run.progress, async |progress| {
            searches.enter(Phase::Measure);
            let probed = probe.run(seconds, progress).await;
            searches.enter(Phase::Drain);
            probed
        })
        .await;
    probed?;
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    while searchers.join_next().await.is_some() {}
    run.report.used(usage);
    let stored = run.report.acknowledged.unwrap_or(0);
    run.report.count_messages(&crew.stats);
    run.report.acknowledged = Some(stored + crew.stats.acknowledged.get());
    run.report.search.searching_send_p99_ms = crew.stats.latencies_ms().map(|[_, _, p99, _]| p99);
    run.report.search.found_after_ms_max = Some(probe.latest.as_secs_f64() * 1_000.0);
    run.report.count(&searches);
    (run.report.rate_per_s, run.report.rate_of) = (Some(searches.rates_per_s().0), "searches");
    run.measure_disk();
    Ok(())
}

/// Removes the index and waits until the server has made it again.
async fn make_anew(run: &mut Run<'_>, token: &str) -> Result<(), BenchError> {
    let only_own = || BenchError::options("search stops the server, so it only works on one that it starts itself");
    let server = run.target.server().ok_or_else(only_own)?;
    server.end().await?;
    let index = server.data().join("search");
    std::fs::remove_dir_all(&index).map_err(BenchError::on_path("remove", &index))?;
    server.start_again()?;
    let url = server.ready().await?;
    let started = Instant::now();
    run.target.nodes.moved(&url)?;
    let mut http = run.target.http().await?;
    loop {
        let progress = http.call(Call::get("/api/v1/search", token)).await?["index"].clone();
        if progress["complete"] == true {
            break;
        }
        run.progress.say(|| format!("the index has {} of {} messages", progress["done"], progress["total"]));
        tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
    }
    // Its parts are still being merged, which belongs to making it.
    for _ in 0..BENCH_SEARCH_MERGE_SECONDS {
        let Some(before) = run.target.cpu_seconds() else { break };
        tokio::time::sleep(Duration::from_secs(1)).await;
        if run.target.cpu_seconds().is_none_or(|now| now - before < 0.1) {
            break;
        }
        run.progress.say(|| "the parts of the index are merged".to_owned());
    }
    run.report.search.index_filled_ms = Some(started.elapsed().as_secs_f64() * 1_000.0);
    run.report.search.index_bytes = Some(machine::allocated_bytes(&index));
    Ok(())
}

/// Searches at a fixed pace until the measurement ends. What is due and comes late counts from when it was due.
async fn search(mut http: Http, token: Token, (index, count): (usize, usize), stats: Rc<Stats>) {
    while !stats.is_sending() {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    let every = Duration::from_secs_f64(count as f64 / BENCH_SEARCH_RATE as f64);
    let mut due = Instant::now() + every.mul_f64(index as f64 / count as f64);
    let mut picker = Picker::new(index as u64);
    while stats.is_sending() {
        tokio::time::sleep_until(due.into()).await;
        let query: String = url::form_urlencoded::byte_serialize(sought(&mut picker).as_bytes()).collect();
        let path = format!("/api/v1/search?q={query}");
        match http.exchange(&Call::get(&path, &token)).await {
            Ok((status, _, _)) if status.is_success() => stats.acknowledge(stats.ns(due)),
            Ok((status, _, _)) => stats.fault(format!("a search was answered with {status}")),
            Err(error) => return stats.fault(error),
        }
        due += every;
    }
}

/// Writes messages with a word that nobody else uses, and looks for each until it is found.
struct Probe {
    http: Http,
    token: Token,
    channel: u64,
    latest: Duration,
}

impl Probe {
    async fn run(&mut self, seconds: u64, progress: &mut Progress) -> Result<(), BenchError> {
        let end = Instant::now() + Duration::from_secs(seconds);
        let mut number = 0;
        while Instant::now() < end {
            number += 1;
            let word = format!("probe{}", uuid::Uuid::new_v4().simple());
            let body = json!({"client_id": uuid::Uuid::new_v4().to_string(), "body": word});
            let path = format!("/api/v1/channels/{}/messages", self.channel);
            self.http.call(Call::post(&path, Some(&self.token), body)).await?;
            let sent = Instant::now();
            let path = format!("/api/v1/search?q={word}");
            while self.http.call(Call::get(&path, &self.token)).await?["items"][0].is_null() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
            self.latest = self.latest.max(sent.elapsed());
            progress.say(|| format!("{number} new messages found, after {} ms at most", self.latest.as_millis()));
        }
        Ok(())
    }
}
