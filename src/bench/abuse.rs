//! The load of `bench abuse`, and its figures.
//!
//! The load runs on a thread of its own: encrypting its large bodies would otherwise count as the reader's latency.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use hyper::Method;
use serde::Serialize;
use tokio::sync::oneshot;

use super::client::{Call, Endpoint, Http};
use super::error::BenchError;

/// The bar for the reader's p99, as a multiple of its quiet value.
const RATIO_MAX: f64 = 5.0;
/// The bar for the growth of the server's memory.
const GROWTH_BYTES_MAX: u64 = 100_000_000;
/// The pause after a failed connection, so that a dead server causes no busy loop.
const RECONNECT_MS: u64 = 10;

/// One phase of `abuse`.
#[derive(Clone, Debug, Default, Serialize, PartialEq)]
pub struct AbusePhase {
    /// The kind of request; `quiet` for none.
    pub name: &'static str,
    /// Pages that the other member read.
    pub pages: usize,
    /// Their 99th percentile latency.
    pub p99_ms: f64,
    /// The same as a multiple of the quiet phase's.
    pub p99_ratio: f64,
    /// The server's highest memory, without mapped files.
    pub peak_bytes: Option<u64>,
    /// How much of that was added during the phase.
    pub growth_bytes: Option<u64>,
    /// Whether the ratio is at most 5 and the growth at most 100 MB. It does not decide whether the run passes.
    pub bar_met: bool,
    /// What became of the expensive requests.
    #[serde(flatten)]
    pub requests: RequestCounts,
}

/// What became of the expensive requests of a phase.
#[derive(Clone, Copy, Debug, Default, Serialize, PartialEq, Eq)]
pub struct RequestCounts {
    /// Answered with 2xx.
    pub accepted: u64,
    /// Answered with 429 or 503.
    pub limited: u64,
    /// Answered with another 4xx.
    pub refused: u64,
    /// Answered with another status, or not at all.
    pub failed: u64,
}

impl AbusePhase {
    /// Sets the ratio and the verdict.
    pub(crate) fn compare(&mut self, quiet_p99_ms: f64) {
        self.p99_ratio = self.p99_ms / quiet_p99_ms.max(f64::MIN_POSITIVE);
        self.bar_met = self.p99_ratio <= RATIO_MAX && self.growth_bytes.is_none_or(|bytes| bytes <= GROWTH_BYTES_MAX);
    }
}

/// Writes the phases as a table.
pub(super) fn write_table(f: &mut fmt::Formatter<'_>, phases: &[AbusePhase]) -> fmt::Result {
    let mut row = |name: &str, cells: [String; 9]| {
        write!(f, "{name:<18}")?;
        cells.iter().try_for_each(|cell| write!(f, "{cell:>9}"))?;
        writeln!(f)
    };
    let headings = ["p99 ms", "ratio", "peak MB", "grew MB", "accepted", "limited", "refused", "failed", "bar"];
    row("phase", headings.map(str::to_owned))?;
    let mb = |bytes: Option<u64>| bytes.map_or_else(|| "-".to_owned(), |bytes| format!("{:.1}", bytes as f64 / 1e6));
    for phase in phases {
        let RequestCounts { accepted, limited, refused, failed } = phase.requests;
        let [accepted, limited, refused, failed] = [accepted, limited, refused, failed].map(|count| count.to_string());
        let (p99, ratio) = (format!("{:.2}", phase.p99_ms), format!("{:.1}", phase.p99_ratio));
        let (peak, growth) = (mb(phase.peak_bytes), mb(phase.growth_bytes));
        let bar = if phase.bar_met { "met" } else { "missed" }.to_owned();
        row(phase.name, [p99, ratio, peak, growth, accepted, limited, refused, failed, bar])?;
    }
    Ok(())
}

/// One kind of expensive request.
pub(crate) struct Load {
    /// The name of its phase.
    pub name: &'static str,
    /// The method.
    pub method: Method,
    /// The account's token; `None` for a stranger.
    pub token: Option<String>,
    /// The path and the JSON body of the n-th request.
    pub request: Box<dyn Fn(usize) -> (String, Bytes) + Send + Sync>,
}

/// A load that is being sent. Dropping it ends the load.
pub(crate) struct RunningLoad {
    stop: Arc<AtomicBool>,
    counts: oneshot::Receiver<Result<RequestCounts, BenchError>>,
}

impl Drop for RunningLoad {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
    }
}

impl RunningLoad {
    /// Ends the load and waits for the requests in flight.
    pub(crate) async fn finish(mut self) -> Result<RequestCounts, BenchError> {
        self.stop.store(true, Ordering::Relaxed);
        (&mut self.counts).await.map_err(|error| BenchError::io("send the load", &std::io::Error::other(error)))?
    }
}

impl Load {
    /// Sends requests over this many connections, each as soon as the last is answered. `Retry-After` is ignored.
    pub(crate) fn start(self, endpoint: Endpoint, connections: usize) -> RunningLoad {
        let stop = Arc::new(AtomicBool::new(false));
        let stopped = Arc::clone(&stop);
        let (send, counts) = oneshot::channel();
        std::thread::spawn(move || drop(send.send(self.run(&endpoint, connections, &stopped))));
        RunningLoad { stop, counts }
    }

    fn run(&self, endpoint: &Endpoint, connections: usize, stop: &AtomicBool) -> Result<RequestCounts, BenchError> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| BenchError::io("start a runtime", &error))?;
        let next = AtomicUsize::new(0);
        let senders = (0..connections).map(|_| self.send(endpoint, &next, stop));
        let counts = runtime.block_on(futures_util::future::join_all(senders));
        Ok(counts.into_iter().fold(RequestCounts::default(), |sum, one| RequestCounts {
            accepted: sum.accepted + one.accepted,
            limited: sum.limited + one.limited,
            refused: sum.refused + one.refused,
            failed: sum.failed + one.failed,
        }))
    }

    async fn send(&self, endpoint: &Endpoint, next: &AtomicUsize, stop: &AtomicBool) -> RequestCounts {
        let mut counts = RequestCounts::default();
        while !stop.load(Ordering::Relaxed) {
            if let Ok(mut http) = Http::connect(endpoint).await {
                loop {
                    let (path, body) = (self.request)(next.fetch_add(1, Ordering::Relaxed));
                    let call =
                        Call { method: self.method.clone(), path: &path, token: self.token.as_deref(), body: None };
                    match http.exchange_bytes(&call, &[], body).await.map(|(status, ..)| status.as_u16()) {
                        Ok(200..300) => counts.accepted += 1,
                        Ok(429 | 503) => counts.limited += 1,
                        Ok(400..500) => counts.refused += 1,
                        _ => break,
                    }
                    if stop.load(Ordering::Relaxed) {
                        return counts;
                    }
                }
            }
            counts.failed += 1;
            tokio::time::sleep(Duration::from_millis(RECONNECT_MS)).await;
        }
        counts
    }
}
