//! Clients of a node that has just started: one reads, one sends, and one asks whether it is ready.
//!
//! Must never send a message under a second key: a send without an acknowledgement is repeated as it was.

use std::cell::Cell;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::check;
use crate::client::{Call, Endpoint, Http};
use crate::error::BenchError;
use crate::growth::JoinFigures;
use crate::limits::{BENCH_PROBE_MS, BENCH_PROTECTED_SECONDS_MAX, BENCH_TRY_MS_MAX};
use crate::verify::Verdict;

/// One client.
struct Probe<'a> {
    endpoint: &'a Endpoint,
    http: Option<Http>,
    /// When each success arrived.
    successes: Vec<Instant>,
}

impl<'a> Probe<'a> {
    const fn new(endpoint: &'a Endpoint) -> Self {
        Self { endpoint, http: None, successes: Vec::new() }
    }

    /// Whether one try succeeds. A connection that gave no response is not used again.
    async fn try_once(&mut self, call: &Call<'_>) -> Result<bool, BenchError> {
        let mut http = match self.http.take() {
            Some(http) => http,
            None => Http::connect(self.endpoint).await?,
        };
        let (status, ..) = http.exchange(call).await?;
        self.http = Some(http);
        Ok(status.is_success())
    }

    /// Repeats a request until it succeeds.
    async fn succeed(&mut self, call: &Call<'_>) {
        let patience = Duration::from_millis(BENCH_TRY_MS_MAX);
        while !matches!(tokio::time::timeout(patience, self.try_once(call)).await, Ok(Ok(true))) {
            tokio::time::sleep(Duration::from_millis(BENCH_PROBE_MS)).await;
        }
        self.successes.push(Instant::now());
    }

    /// Makes one request after the other, the last of them after the node is ready, so that no gap is left open.
    async fn repeat<'c>(&mut self, is_ready: &Cell<bool>, next: impl Fn() -> Call<'c>) {
        loop {
            let is_last = is_ready.get();
            self.succeed(&next()).await;
            if is_last {
                return;
            }
            tokio::time::sleep(Duration::from_millis(BENCH_PROBE_MS)).await;
        }
    }

    fn first_ms(&self, started: Instant) -> f64 {
        self.successes.first().map_or(0.0, |first| (*first - started).as_secs_f64() * 1e3)
    }

    fn gap_ms_max(&self) -> f64 {
        self.successes.windows(2).map(|two| two[1] - two[0]).max().unwrap_or_default().as_secs_f64() * 1e3
    }
}

/// Uses the node whose process was `started` until it serves by itself. `channel` is an empty one of the user with
/// `token`; the verdict is on the messages that were sent to it.
///
/// # Errors
/// The node did not get ready in time.
pub(super) async fn until_ready(
    endpoint: &Endpoint,
    token: &str,
    channel: u64,
    started: Instant,
) -> Result<(JoinFigures, Verdict), BenchError> {
    let [mut reads, mut sends, mut readiness] = [endpoint; 3].map(Probe::new);
    let (is_ready, path) = (Cell::new(false), format!("/api/v1/channels/{channel}/messages"));
    let message = || json!({"client_id": uuid::Uuid::new_v4().to_string(), "body": "Is anybody there?"});
    let probing = async {
        tokio::join!(
            reads.repeat(&is_ready, || Call::get("/api/v1/me", token)),
            sends.repeat(&is_ready, || Call::post(&path, Some(token), message())),
            async {
                readiness.succeed(&Call::get("/readyz", token)).await;
                is_ready.set(true);
            },
        )
    };
    if tokio::time::timeout(Duration::from_secs(BENCH_PROTECTED_SECONDS_MAX), probing).await.is_err() {
        let op = format!("wait {BENCH_PROTECTED_SECONDS_MAX} s until the new node serves by itself");
        let detail = format!("{} reads and {} sends succeeded", reads.successes.len(), sends.successes.len());
        return Err(BenchError::Protocol { op, detail });
    }
    let figures = JoinFigures {
        first_answer_ms: reads.first_ms(started),
        first_send_ms: sends.first_ms(started),
        ready_ms: readiness.first_ms(started),
        gap_ms_max: reads.gap_ms_max().max(sends.gap_ms_max()),
    };
    let stored =
        check::last_seqs(&mut Http::connect(endpoint).await?, token).await?.get(&channel).copied().unwrap_or(0);
    let acknowledged = sends.successes.len() as u64;
    let (lost, duplicated) = (acknowledged.saturating_sub(stored), stored.saturating_sub(acknowledged));
    Ok((figures, Verdict { lost, duplicated, ..Verdict::default() }))
}
