//! One member reads the latest page at a steady rate: first alone, then while one account or a stranger sends the most expensive
//! requests that are allowed, one phase per kind.

use std::time::{Duration, Instant};

use bytes::Bytes;
use hyper::Method;
use serde_json::{Value, json};

use super::Run;
use crate::abuse::{AbusePhase, Load};
use crate::client::{Call, Http, text};
use crate::error::BenchError;
use crate::limits;
use crate::machine;
use crate::pace::Pace;
use crate::scan::is_latest_page;
use crate::server::{NewChannel, Person};
use crate::text::write_text;

/// Pages that the member reads each second.
const READ_RATE: u64 = 200;
/// Connections that send expensive requests.
const CONNECTIONS: usize = 16;
/// Channels of the abusive account: near the most that a person may have.
const CHANNELS: usize = 4_900;
/// Its drafts and its largest messages, at most one per channel: the most drafts that a person may have, and the longest page.
const LARGE_TEXTS: usize = 200;
/// Messages of a page, the API's default.
const PAGE: u64 = 50;
/// Between two samples of the server's memory.
const SAMPLE_MS: u64 = 10;
/// Between two checks whether the index has the stored messages.
const INDEX_POLL_MS: u64 = 200;

/// What the abusive account has stored.
struct Account {
    token: String,
    name: String,
    /// The channels with a draft. The first has the large messages and the webhooks.
    channels: Vec<u64>,
    /// The paths of its webhooks.
    webhooks: Vec<String>,
}

/// The member whose latency is measured.
struct Reader {
    http: Http,
    token: String,
    path: String,
}

pub(super) async fn run(run: &mut Run<'_>) -> Result<(), BenchError> {
    let people = run.target.people(2, &mut run.progress).await?;
    let account = prepare_account(run, &people[0]).await?;
    let mut reader = prepare_reader(run, &people[1]).await?;
    let rate = run.options.rate.unwrap_or(READ_RATE);
    reader.read(rate, Duration::from_millis(limits::BENCH_WARMUP_MS)).await?;
    let mut phases = vec![measure(run, &mut reader, None).await?];
    for load in stranger_loads().into_iter().chain(reading_loads(&account)).chain(writing_loads(&account)) {
        phases.push(measure(run, &mut reader, Some(load)).await?);
    }
    let quiet_p99_ms = phases[0].p99_ms;
    phases.iter_mut().for_each(|phase| phase.compare(quiet_p99_ms));
    run.report.server_rss_bytes = run.target.rss_bytes();
    run.report.phases = Some(phases);
    Ok(())
}

async fn measure(run: &mut Run<'_>, reader: &mut Reader, load: Option<Load>) -> Result<AbusePhase, BenchError> {
    let name = load.as_ref().map_or("quiet", |load| load.name);
    run.progress.tell(&format!("phase {name}"));
    let pid = run.target.pid();
    let before = pid.and_then(machine::own_bytes);
    let mut peak_bytes = before;
    let sample = async {
        loop {
            tokio::time::sleep(Duration::from_millis(SAMPLE_MS)).await;
            peak_bytes = peak_bytes.max(pid.and_then(machine::own_bytes));
        }
    };
    let connections = run.options.clients.unwrap_or(CONNECTIONS);
    let running = load.map(|load| load.start((*run.target.nodes.endpoint()).clone(), connections));
    let (rate, seconds) = (run.options.rate.unwrap_or(READ_RATE), run.options.seconds());
    let mut latencies = tokio::select! {
        latencies = reader.read(rate, Duration::from_secs(seconds)) => latencies?,
        () = sample => Vec::new(),
    };
    let requests = match running {
        Some(running) => running.finish().await?,
        None => Default::default(),
    };
    latencies.sort_unstable();
    let p99 = latencies.get((latencies.len() * 99).div_ceil(100).saturating_sub(1)).copied().unwrap_or_default();
    let growth_bytes = peak_bytes.zip(before).map(|(peak, before)| peak - before);
    let (pages, p99_ms) = (latencies.len(), p99.as_secs_f64() * 1e3);
    // Waiting for the load may have taken longer than an idle connection is kept.
    reader.http = run.target.http().await?;
    Ok(AbusePhase { name, pages, p99_ms, peak_bytes, growth_bytes, requests, ..AbusePhase::default() })
}

impl Reader {
    /// Reads pages at fixed times and gives their latencies. A page that had to wait for the one before is charged for that; the
    /// timer's own delay of a millisecond is not, as it would flatter the ratios.
    async fn read(&mut self, rate: u64, length: Duration) -> Result<Vec<Duration>, BenchError> {
        let start = Instant::now();
        let (mut pace, mut latencies) = (Pace::new(start, rate as f64, (0, 1)), Vec::new());
        let call = Call::get(&self.path, &self.token);
        while start.elapsed() < length {
            let due = match pace.take_due(Instant::now()) {
                Some(due) => due,
                None => {
                    tokio::time::sleep_until(pace.next_at().into()).await;
                    let now = Instant::now();
                    pace.take_due(now);
                    now
                }
            };
            let (status, _, page) = self.http.exchange(&call).await?;
            if !status.is_success() || !is_latest_page(&page, PAGE) {
                return Err(BenchError::Protocol {
                    op: call.to_string(),
                    detail: format!("a wrong page, status {status}"),
                });
            }
            latencies.push(due.elapsed());
        }
        Ok(latencies)
    }
}

async fn prepare_reader(run: &mut Run<'_>, person: &Person) -> Result<Reader, BenchError> {
    let mut http = run.target.http().await?;
    let channel = run.target.channel(&mut http, &NewChannel { token: &person.token, index: 0, members: &[] }).await?;
    let path = messages_path(channel);
    for seed in 0..PAGE {
        let mut body = String::new();
        write_text(&mut body, seed, limits::BENCH_BODY_BYTES);
        http.call(Call::post(&path, Some(&person.token), message(&body))).await?;
    }
    Ok(Reader { http, token: person.token.to_string(), path })
}

async fn prepare_account(run: &mut Run<'_>, person: &Person) -> Result<Account, BenchError> {
    let (mut http, token) = (run.target.http().await?, &*person.token);
    let (count, mut channels) = (run.options.channels.unwrap_or(CHANNELS), Vec::new());
    for index in 1..=count {
        channels.push(run.target.channel(&mut http, &NewChannel { token, index, members: &[] }).await?);
        run.progress.say(|| format!("{index} of {count} channels created"));
    }
    channels.truncate(LARGE_TEXTS);
    let (path, large) = (messages_path(channels[0]), large_text());
    for channel in &channels {
        http.call(Call::post(&path, Some(token), message(&large))).await?;
        let draft = draft_path(*channel);
        http.call(Call { method: Method::PUT, ..Call::post(&draft, Some(token), json!({ "body": large })) }).await?;
    }
    let (path, mut webhooks) = (format!("/api/v1/channels/{}/webhooks", channels[0]), Vec::new());
    for index in 0..limits::WEBHOOKS_PER_CHANNEL_MAX {
        let made = http.call(Call::post(&path, Some(token), json!({ "name": format!("hook {index}") }))).await?;
        let url = text(&made, "/url")?;
        webhooks.push(url[url.find("/api/").unwrap_or(0)..].to_owned());
    }
    let (path, start) = (search_path("a"), Instant::now());
    while http.call(Call::get(&path, token)).await?["items"].as_array().map_or(0, Vec::len) < channels.len() {
        if start.elapsed().as_secs() > limits::SEARCH_BEHIND_SECONDS_MAX {
            return Err(BenchError::Protocol { op: path, detail: "the stored messages are not found".to_owned() });
        }
        tokio::time::sleep(Duration::from_millis(INDEX_POLL_MS)).await;
    }
    Ok(Account { token: token.to_owned(), name: person.name.clone(), channels, webhooks })
}

/// Requests that need no account.
fn stranger_loads() -> [Load; 2] {
    let posts = nested_posts();
    let post = move |n: usize| ("/api/v1/hooks/no-such-address".to_owned(), posts[n % posts.len()].clone());
    let sign_in = |n| {
        let body = json!({ "username": format!("nobody{n}"), "password": "not the password" });
        ("/api/v1/login".to_owned(), bytes(&body))
    };
    [
        Load { name: "invalid_webhook", method: Method::POST, token: None, request: Box::new(post) },
        Load { name: "failed_sign_ins", method: Method::POST, token: None, request: Box::new(sign_in) },
    ]
}

fn reading_loads(account: &Account) -> [Load; 5] {
    let get = |name, path: String| {
        let request = Box::new(move |_| (path.clone(), Bytes::new()));
        Load { name, method: Method::GET, token: Some(account.token.clone()), request }
    };
    // Every large message has each of these only at its end, after thousands of partial matches.
    let phrases: Vec<String> = (1..=limits::SEARCH_PARTS_MAX).map(|n| format!("a-{n}")).collect();
    // Each is compared with all of the account's channels or webhooks, and none narrows the work of the next.
    let filters = (1..=limits::SEARCH_FILTERS_MAX).map(|n| match n % 2 {
        0 => format!("from:{}", account.name.chars().take(n).collect::<String>()),
        _ => format!("in:nowhere{n}"),
    });
    [
        get("search_words", search_path(&phrases.join(" "))),
        get("search_filters", search_path(&filters.collect::<Vec<_>>().join(" "))),
        get("list_channels", "/api/v1/channels".to_owned()),
        get("list_drafts", "/api/v1/drafts".to_owned()),
        get("largest_pages", format!("{}?limit={}", messages_path(account.channels[0]), limits::BENCH_PAGE_MAX)),
    ]
}

/// These come last, as they leave work for the index and the checkpoints.
fn writing_loads(account: &Account) -> [Load; 3] {
    let (channels, large) = (account.channels.clone(), large_text());
    let draft = move |n: usize| {
        // A draft that does not change is not written.
        let body = format!("{n:020}{}", &large[20..]);
        (draft_path(channels[n % channels.len()]), bytes(&json!({ "body": body })))
    };
    let (webhooks, posts) = (account.webhooks.clone(), nested_posts());
    let post = move |n: usize| (webhooks[n % webhooks.len()].clone(), posts[n % posts.len()].clone());
    let characters = (limits::MESSAGE_BYTES_MAX / limits::CALLS_LOOKED_AT_MAX - 1) / "的".len();
    let mentions = format!("@{}", "的".repeat(characters)).repeat(limits::CALLS_LOOKED_AT_MAX);
    let path = messages_path(account.channels[0]);
    let send = move |_| (path.clone(), bytes(&message(&mentions)));
    let token = Some(account.token.clone());
    [
        Load { name: "largest_drafts", method: Method::PUT, token: token.clone(), request: Box::new(draft) },
        Load { name: "valid_webhooks", method: Method::POST, token: None, request: Box::new(post) },
        Load { name: "many_mentions", method: Method::POST, token, request: Box::new(send) },
    ]
}

/// A message of the largest size with as many words as fit.
fn large_text() -> String {
    let end: String = (1..=limits::SEARCH_PARTS_MAX).map(|n| format!("a {n} ")).collect();
    "a ".repeat((limits::MESSAGE_BYTES_MAX - end.len()) / 2) + &end
}

/// Bodies of almost the largest size: nested lists, nested Slack quotes, and many small objects.
fn nested_posts() -> [Bytes; 3] {
    const DEPTH: usize = 60;
    let room = limits::WEBHOOK_BODY_BYTES_MAX - 4_096;
    let lists = format!("{}{}0{}", "[".repeat(DEPTH), "0,".repeat(room / 2), "]".repeat(DEPTH));
    let lines = json!({ "type": "text", "text": format!("a{}a", "\n".repeat(room / 2)) });
    let quotes = (0..DEPTH / 5).fold(lines, |inner, _| json!({ "type": "rich_text_quote", "elements": [inner] }));
    let blocks = json!({ "blocks": [{ "type": "rich_text", "elements": [quotes] }] });
    let objects = format!("[{}0]", r#"{"a":0},"#.repeat(room / 8));
    [lists.into(), bytes(&blocks), objects.into()]
}

fn message(body: &str) -> Value {
    json!({ "client_id": uuid::Uuid::new_v4().to_string(), "body": body })
}

fn bytes(body: &Value) -> Bytes {
    body.to_string().into()
}

fn messages_path(channel: u64) -> String {
    format!("/api/v1/channels/{channel}/messages")
}

fn draft_path(channel: u64) -> String {
    format!("/api/v1/channels/{channel}/draft")
}

fn search_path(query: &str) -> String {
    let query: String = url::form_urlencoded::byte_serialize(query.as_bytes()).collect();
    format!("/api/v1/search?limit={}&q={query}", limits::BENCH_PAGE_MAX)
}
