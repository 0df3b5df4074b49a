//! What this node measures of itself, once a minute.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_base::clock::now_ms;
use holdfast_base::ops::disk::DiskWatch;
use holdfast_base::ops::metrics::process_figures;
use holdfast_replication::Group;
use holdfast_services::realtime::Hub;
use holdfast_store::node::Node;
use holdfast_store::oplog::Syncs;
use tokio_util::sync::CancellationToken;

use super::FigureKeeper;
use super::record::{Figure, Record};
use super::ring::{MINUTE_MS, Step};

/// Where the figures come from.
#[derive(Clone)]
pub struct Sources {
    /// The node.
    pub node: Node,
    /// The pair.
    pub group: Group,
    /// Who is there.
    pub hub: Hub,
    /// The data disk.
    pub disk: Arc<DiskWatch>,
}

/// How it was when a minute began.
#[derive(Clone, Copy)]
struct Begun {
    at_ms: u64,
    syncs: Syncs,
}

impl Begun {
    fn now(sources: &Sources) -> Self {
        Self { at_ms: Step::Minute.begin(now_ms()), syncs: sources.node.log().syncs() }
    }
}

impl FigureKeeper {
    /// Measures, and asks the other node what it has measured, until `shutdown`.
    pub async fn keep(self, sources: Sources, shutdown: CancellationToken) {
        // What the start has read again from the log was counted when it was written.
        self.0.written.store(0, Ordering::Relaxed);
        tokio::select! {
            () = shutdown.cancelled() => {}
            () = self.measure(&sources) => {}
            () = self.fetch(&sources.group) => {}
        }
    }

    async fn measure(&self, sources: &Sources) {
        let mut begun = Begun::now(sources);
        loop {
            tokio::time::sleep(Duration::from_millis(MINUTE_MS - now_ms() % MINUTE_MS)).await;
            let next = Begun::now(sources);
            // The timer was a little early, or the clock was set back: the minute goes on.
            if next.at_ms == begun.at_ms {
                continue;
            }
            let lag = match sources.group.peers().is_empty() {
                false => sources.group.status().await.map(|status| status.lag_records),
                true => None,
            };
            let messages = self.0.written.swap(0, Ordering::Relaxed);
            let minute = Record::new(begun.at_ms, 1)
                .with(Figure::Messages, Some(messages))
                .with(Figure::Online, Some(sources.hub.stats().users_online as u64))
                .with(Figure::SyncMicros, mean_micros(begun.syncs, next.syncs))
                .with(Figure::LagRecords, lag);
            let (keeper, sources) = (self.clone(), sources.clone());
            // A disk that does not answer holds up nothing but the figures.
            let noted = tokio::task::spawn_blocking(move || {
                keeper.take(keeper.0.member, (Step::Minute, &[with_machine(minute, &sources)]));
            });
            if let Err(error) = noted.await {
                tracing::error!(%error, "the figures of a minute are lost");
            }
            begun = next;
        }
    }
}

/// How long a sync took between two moments; `None` when there was none.
fn mean_micros(before: Syncs, after: Syncs) -> Option<u64> {
    let took = after.took.saturating_sub(before.took).as_micros();
    let mean = took.checked_div(u128::from(after.count.saturating_sub(before.count)))?;
    u64::try_from(mean).ok()
}

/// Adds what the system has to be asked for. Blocks.
fn with_machine(minute: Record, sources: &Sources) -> Record {
    let disk = sources.disk.check().ok();
    let log: u64 = sources.node.log().segments().iter().map(|segment| segment.bytes).sum();
    let state = sources.node.projection().stats().ok();
    minute
        .with(Figure::DiskUsed, disk.map(|disk| disk.total_bytes.saturating_sub(disk.free_bytes)))
        .with(Figure::DiskTotal, disk.map(|disk| disk.total_bytes))
        .with(Figure::Memory, Some(process_figures().resident_bytes).filter(|bytes| *bytes > 0))
        .with(Figure::Data, state.map(|state| log + state.disk_bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mean_is_of_the_syncs_between() {
        let syncs = |count, ms| Syncs { count, took: Duration::from_millis(ms) };
        assert_eq!(mean_micros(syncs(10, 100), syncs(14, 106)), Some(1_500));
        assert_eq!(mean_micros(syncs(10, 100), syncs(10, 100)), None, "nobody wrote anything");
    }
}
