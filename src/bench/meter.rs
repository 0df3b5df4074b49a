//! Measures what a process uses during a piece of work: time, CPU, bytes and peak memory.

use std::time::{Duration, Instant};

use crate::error::BenchError;
use crate::limits::BENCH_METER_MS;
use crate::machine;
use crate::years::Cost;

/// The kernel's counters of a process.
#[derive(Clone, Copy, Default)]
struct Counters {
    cpu_seconds: f64,
    read_bytes: u64,
    written_bytes: u64,
}

/// A measurement of one process. If the process ends, its last sample counts.
pub(crate) struct Meter {
    pid: u32,
    started: Instant,
    first: Counters,
    last: Counters,
    peak_bytes: u64,
}

impl Meter {
    /// Counts everything that a process which was just started has used.
    pub(crate) fn from_launch(pid: u32) -> Self {
        Self { pid, started: Instant::now(), first: Counters::default(), last: Counters::default(), peak_bytes: 0 }
    }

    /// Counts from now on.
    pub(crate) fn from_now(pid: u32) -> Self {
        let mut meter = Self::from_launch(pid);
        meter.sample();
        Self { first: meter.last, ..meter }
    }

    fn sample(&mut self) {
        let last = &mut self.last;
        last.cpu_seconds = machine::cpu_seconds(self.pid).unwrap_or(last.cpu_seconds);
        if let Some(bytes) = machine::io_bytes(self.pid) {
            (last.read_bytes, last.written_bytes) = bytes;
        }
        self.peak_bytes = self.peak_bytes.max(machine::own_bytes(self.pid).unwrap_or(0));
    }

    /// Samples the process until `work` is done.
    pub(crate) async fn during<T>(
        &mut self,
        work: impl AsyncFnOnce() -> Result<T, BenchError>,
    ) -> Result<T, BenchError> {
        let mut work = Box::pin(work());
        loop {
            let result = tokio::time::timeout(Duration::from_millis(BENCH_METER_MS), &mut work).await;
            self.sample();
            if let Ok(result) = result {
                return result;
            }
        }
    }

    /// The cost so far of each of `count` operations.
    pub(crate) fn cost(&self, name: &'static str, count: u64) -> Cost {
        let each = |total: f64| total / count as f64;
        Cost {
            name,
            count,
            ms: each(self.started.elapsed().as_secs_f64() * 1e3),
            cpu_ms: each((self.last.cpu_seconds - self.first.cpu_seconds) * 1e3),
            read_bytes: each(self.last.read_bytes.saturating_sub(self.first.read_bytes) as f64),
            written_bytes: each(self.last.written_bytes.saturating_sub(self.first.written_bytes) as f64),
            response_bytes: None,
            peak_bytes: self.peak_bytes,
        }
    }
}
