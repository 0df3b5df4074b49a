//! People search while others write: how long an answer takes, and how soon a new message is found. Before that they write to a server without
//! an index, to tell what the search costs, and the index is made anew from all that is stored.

use std::rc::Rc;
use std::time::{Duration, Instant};

use serde_json::json;
use tokio::task::JoinSet;

use super::send::{Manner, people_in_twos};
use super::{Filler, Run, restart};
use crate::client::{Call, Http};
use crate::comparison::median_of;
use crate::crew::{Crew, Usage};
use crate::error::BenchError;
use crate::finding::sought;
use crate::limits::{
    BENCH_FILL_CONNECTIONS, BENCH_RESTART_BODY_BYTES, BENCH_SEARCH_CLIENTS, BENCH_SEARCH_MESSAGES, BENCH_SEARCH_RATE,
    BENCH_SEARCH_SEND_CLIENTS, BENCH_SEARCH_SEND_RATE, BENCH_STATUS_MS,
};
use crate::machine;
use crate::progress::Progress;
use crate::server::Target;
use crate::sqlite::Sqlite;
use crate::stats::{Latency, Phase, Stats};
use crate::text::Picker;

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
    let (mut chat, mut all, rounds) = (Vec::new(), Vec::new(), run.options.rounds.unwrap_or(1));
    // Not in turn: a server without an index deletes it.
    for round in 1..=rounds {
        chat.push(chat_alone(run, &filler).await?.told(&mut run.progress, &format!("round {round} of {rounds}, chat")));
    }
    make_anew(run, &filler.people[0].token).await?;
    for round in 1..=rounds {
        all.push(
            with_searches(run, &filler)
                .await?
                .told(&mut run.progress, &format!("round {round} of {rounds}, chat and search")),
        );
    }
    let beyond =
        |figure: fn(&Cost) -> Option<f64>| Some((median_of(&all, figure)? - median_of(&chat, figure)?).max(0.0));
    run.report.search.search_cores = beyond(|cost| cost.cores);
    run.report.search.search_bytes = beyond(|cost| Some(cost.bytes? as f64)).map(|bytes| bytes as u64);
    run.measure_disk();
    Ok(())
}

/// What writers and searchers cost together.
async fn with_searches(run: &mut Run<'_>, filler: &Filler) -> Result<Cost, BenchError> {
    let tokens: Vec<Token> = filler.people.iter().map(|person| person.token.clone()).collect();
    start_anew(run, &tokens[0], Index::Kept).await?;
    let mut crew = writers(run, filler).await?;
    let searches = Rc::new(Stats::new(Latency::Answer));
    let mut searchers = JoinSet::new();
    let count = run.options.clients.unwrap_or(BENCH_SEARCH_CLIENTS);
    for index in 0..count {
        let http = run.target.http().await?;
        let token = tokens[index % tokens.len()].clone();
        searchers.spawn_local(search(http, token, (index, count), searches.clone()));
    }
    // Not one of the filled channels, which the next round checks again.
    let channel = run.target.direct(&mut run.target.http().await?, &filler.people[0], &filler.people[0]).await?;
    let mut probe = Probe { http: run.target.http().await?, token: tokens[0].clone(), channel, latest: Duration::ZERO };
    let seconds = run.options.seconds();
    searches.enter(Phase::Load);
    let (usage, probed) = crew
        .measure_during(&run.target, &mut run.progress, async |progress| {
            searches.enter(Phase::Measure);
            let began = Instant::now();
            let probed = probe.run(seconds, progress).await;
            searches.enter(Phase::Drain);
            probed.map(|()| began.elapsed())
        })
        .await;
    let all = Cost::of(&run.target, &usage, probed?);
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    while searchers.join_next().await.is_some() {}
    run.report.used(usage);
    let stored = run.report.acknowledged.unwrap_or(0);
    run.report.count_messages(&crew.stats);
    run.report.acknowledged = Some(stored + crew.stats.acknowledged.get());
    run.report.search.searching_send_p99_ms = crew.stats.latencies_ms().map(|[_, _, p99, _]| p99);
    let longest = run.report.search.found_after_ms_max.get_or_insert(0.0);
    *longest = longest.max(probe.latest.as_secs_f64() * 1_000.0);
    run.report.count(&searches);
    (run.report.rate_per_s, run.report.rate_of) = (Some(searches.rates_per_s().0), "searches");
    Ok(all)
}

/// What the server takes.
struct Cost {
    cores: Option<f64>,
    /// Without mapped files.
    bytes: Option<u64>,
}

impl Cost {
    /// At the end of a measurement that took so long.
    fn of(target: &Target, usage: &Usage, took: Duration) -> Self {
        let cores = usage.server_cpu_seconds.map(|seconds| seconds / took.as_secs_f64());
        Self { cores, bytes: target.pid().and_then(machine::own_bytes) }
    }

    fn told(self, progress: &mut Progress, name: &str) -> Self {
        if let Some((cores, bytes)) = self.cores.zip(self.bytes) {
            progress.tell(&format!("{name}: {cores:.2} cores, {} MB", bytes / 1_000_000));
        }
        self
    }
}

/// What the same writers cost a server without an index.
async fn chat_alone(run: &mut Run<'_>, filler: &Filler) -> Result<Cost, BenchError> {
    start_anew(run, &filler.people[0].token, Index::Off).await?;
    let mut crew = writers(run, filler).await?;
    let seconds = run.options.seconds();
    let usage = crew.measure(seconds, &run.target, &mut run.progress).await;
    let cost = Cost::of(&run.target, &usage, Duration::from_secs(seconds));
    crew.drain(1, &mut run.progress).await;
    crew.leave().await;
    run.report.count(&crew.stats);
    Ok(cost)
}

/// Checks what was stored, which also fills the server's caches as people who read do, and connects new people who write.
async fn writers(run: &mut Run<'_>, filler: &Filler) -> Result<Crew, BenchError> {
    let verdict = restart::compare(run, filler).await?;
    run.report.judge(verdict);
    let rate = Some(run.options.rate.unwrap_or(BENCH_SEARCH_SEND_RATE));
    let clients = BENCH_SEARCH_SEND_CLIENTS;
    let manner = Manner { clients, body: run.body(BENCH_RESTART_BODY_BYTES), window: 1, rate, side: None };
    let (_, plans) = people_in_twos(run, &manner).await?;
    Crew::open(&run.target, Latency::Answer, plans, &mut run.progress).await
}

/// Whether the server keeps an index. Without, it removes the one that it had.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Index {
    Kept,
    Off,
}

/// A fresh process, without the memory that the one before had come to; waits for its index. Gives the moment at which it was ready.
pub(super) async fn start_anew(run: &mut Run<'_>, token: &str, index: Index) -> Result<Instant, BenchError> {
    let only_own = || BenchError::options("search stops the server, so it only works on one that it starts itself");
    let server = run.target.server().ok_or_else(only_own)?;
    server.process().set_variable("HOLDFAST_SEARCH_INDEX", &(index == Index::Kept).to_string());
    let url = server.end_and_start().await?;
    let started = Instant::now();
    run.target.nodes.moved(&url)?;
    let mut http = run.target.http().await?;
    loop {
        let progress = http.call(Call::get("/api/v1/search", token)).await?["index"].clone();
        if progress["complete"] == true || progress["off"] == true {
            return Ok(started);
        }
        run.progress.say(|| match progress["total"].as_u64() {
            Some(total @ 1..) => format!("the index has {} of {total} messages", progress["done"]),
            _ => format!("the index has been catching up for {} s", started.elapsed().as_secs()),
        });
        tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
    }
}

/// Has the server make its index again, and waits for that.
pub(super) async fn make_anew(run: &mut Run<'_>, token: &str) -> Result<(), BenchError> {
    let started = start_anew(run, token, Index::Kept).await?;
    // Its parts are still being merged, which belongs to making it.
    super::indexing::settle(run, Duration::from_secs(1)).await;
    run.report.search.index_filled_ms = Some(started.elapsed().as_secs_f64() * 1_000.0);
    run.report.search.index_bytes = run.target.data().map(|data| machine::allocated_bytes(&data.join("search")));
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
                // Polling faster would add noticeably to the searches whose cost is measured.
                tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
            }
            self.latest = self.latest.max(sent.elapsed());
            progress.say(|| format!("{number} new messages found, after {} ms at most", self.latest.as_millis()));
        }
        Ok(())
    }
}
