//! Phones that listen while people write: the writers' own, and those of people to whom nobody writes.

use std::rc::Rc;

use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::task::JoinSet;

use super::Run;
use crate::client::{Call, Stream, text};
use crate::error::BenchError;
use crate::limits::PHONES_PER_USER_MAX;

/// Connects so many, and notes what each costs the server in memory. They listen until the result is dropped.
pub(super) async fn connect(run: &mut Run<'_>, count: usize, writers: Vec<Rc<str>>) -> Result<JoinSet<()>, BenchError> {
    let only_own = || {
        BenchError::options("--phones changes settings and restarts, so it only works on a single server of its own")
    };
    run.target.server().ok_or_else(only_own)?;
    crate::machine::raise_open_files();
    let (body, admin) = (json!({"on": true, "shows": "text"}).to_string(), &run.target.admin);
    let headers = format!(
        "authorization: Bearer {admin}\r\nif-match: 1\r\ncontent-type: application/json\r\ncontent-length: {}",
        body.len()
    );
    ask(run, "PUT /api/v1/admin/phones", &format!("{headers}\r\n\r\n{body}")).await?;
    let others =
        run.target.people(count.saturating_sub(writers.len()).div_ceil(PHONES_PER_USER_MAX), &mut run.progress).await?;
    let (mut http, mut topics) = (run.target.http().await?, Vec::new());
    for token in writers.iter().chain(others.iter().map(|person| &person.token).cycle()).take(count) {
        let made = http.call(Call::post("/api/v1/me/phones", Some(token), json!({"device": "bench"}))).await?;
        topics.extend(text(&made, "/links/0")?.split(['/', '?']).nth(3).map(str::to_owned));
    }
    // What password hashing left behind would be used up first and hide what phones take.
    let url = run.target.server().ok_or_else(only_own)?.end_and_start().await?;
    run.target.nodes.moved(&url)?;
    let (step, mut sizes, mut listening) = (count.div_ceil(20), Vec::new(), JoinSet::new());
    for topic in topics {
        if listening.len().is_multiple_of(step) {
            sizes.extend(run.target.rss_bytes());
        }
        let mut stream = ask(run, &format!("GET /{topic}/json?since=none"), "\r\n").await?;
        listening.spawn_local(async move { drop(tokio::io::copy(&mut stream, &mut tokio::io::sink()).await) });
        run.progress.say(|| format!("{} of {count} phones listen", listening.len()));
    }
    // The middle one of the steps in which it grew: what the start has left is used up first, or given back at some moment.
    let mut grown: Vec<u64> =
        sizes.windows(2).map(|two| two[1].saturating_sub(two[0]) / step as u64).filter(|bytes| *bytes > 0).collect();
    grown.sort_unstable();
    run.report.bytes_per_connection = grown.get(grown.len() / 2).copied();
    Ok(listening)
}

/// Makes a request that has to be answered with 200, and gives its connection.
async fn ask(run: &Run<'_>, request: &str, rest: &str) -> Result<Stream, BenchError> {
    let (endpoint, op, mut status) = (run.target.nodes.endpoint(), "connect a phone", [0; 12]);
    let (mut stream, failed) = (endpoint.connect(None).await?, |error| BenchError::io(op, &error));
    stream
        .write_all(format!("{request} HTTP/1.1\r\nhost: {}\r\n{rest}", endpoint.authority()).as_bytes())
        .await
        .map_err(failed)?;
    stream.flush().await.map_err(failed)?;
    stream.read_exact(&mut status).await.map_err(failed)?;
    let refused = || BenchError::Protocol { op: op.to_owned(), detail: String::from_utf8_lossy(&status).into_owned() };
    status.ends_with(b"200").then_some(stream).ok_or_else(refused)
}
