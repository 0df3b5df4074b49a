//! Writes to a reference system, with the same texts and the same counters as Holdfast's clients.
//!
//! A write that fails is counted and never repeated, so no client's retry timer is part of a measured gap.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::{Duration, Instant};

use tokio::task::JoinSet;

use super::{Client, ReferenceCluster, in_time};
use crate::error::BenchError;
use crate::limits::{BENCH_DRAIN_SECONDS_MAX, BENCH_TRY_MS};
use crate::pace::Pace;
use crate::stats::{Latency, Phase, Stats, add};
use crate::text::write_text;

/// What is written, and how fast.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shape {
    /// The size of a value.
    pub body_bytes: usize,
    /// Unanswered writes: always that many without a rate, at most that many with one.
    pub in_flight: usize,
    /// Open loop: writes per second.
    pub rate: Option<u64>,
}

struct Writer {
    stats: Rc<Stats>,
    clients: Vec<Client>,
    body_bytes: usize,
    next_key: Cell<u64>,
    /// The positions of all acknowledged writes.
    positions: RefCell<Vec<u64>>,
}

/// A running load. It stops when this is dropped.
pub(crate) struct Load {
    /// What it counts. It starts in [`Phase::Load`].
    pub stats: Rc<Stats>,
    writer: Rc<Writer>,
    tasks: JoinSet<()>,
}

impl Load {
    /// Starts writing over all `clients`.
    pub(crate) fn start(clients: Vec<Client>, shape: Shape) -> Self {
        let stats = Rc::new(Stats::new(Latency::Answer));
        stats.enter(Phase::Load);
        let writer = Rc::new(Writer {
            stats: stats.clone(),
            clients,
            body_bytes: shape.body_bytes,
            next_key: Cell::new(0),
            positions: RefCell::default(),
        });
        let mut tasks = JoinSet::new();
        match shape.rate {
            Some(rate) => drop(tasks.spawn_local(writer.clone().open_loop(rate, shape.in_flight))),
            None => (0..shape.in_flight).for_each(|index| drop(tasks.spawn_local(writer.clone().closed_loop(index)))),
        }
        Self { stats, writer, tasks }
    }

    /// Stops writing and waits, for a bounded time, for the outstanding responses.
    pub(crate) async fn drain(&mut self) {
        self.stats.enter(Phase::Drain);
        let all = async { while self.tasks.join_next().await.is_some() {} };
        let _ = tokio::time::timeout(Duration::from_secs(BENCH_DRAIN_SECONDS_MAX), all).await;
    }

    /// Stops writing at once, and returns the positions of the acknowledged writes.
    pub(crate) async fn stop(mut self) -> Vec<u64> {
        self.tasks.shutdown().await;
        self.writer.positions.take()
    }
}

impl Writer {
    async fn closed_loop(self: Rc<Self>, index: usize) {
        while self.stats.is_sending() {
            if self.write(index, Instant::now()).await.is_err() {
                add(&self.stats.failed_sends, 1);
                tokio::time::sleep(Duration::from_millis(BENCH_TRY_MS)).await;
            }
        }
    }

    async fn open_loop(self: Rc<Self>, rate: u64, in_flight: usize) {
        let mut pace = Pace::new(Instant::now(), rate as f64, (0, 1));
        let (mut writes, mut index) = (JoinSet::new(), 0);
        while self.stats.is_sending() {
            while writes.try_join_next().is_some() {}
            if writes.len() >= in_flight {
                writes.join_next().await;
            } else if let Some(due) = pace.take_due(Instant::now()) {
                let writer = self.clone();
                writes.spawn_local(async move {
                    if in_time(writer.write(index, due)).await.is_err() {
                        add(&writer.stats.failed_sends, 1);
                    }
                });
                index += 1;
            } else {
                tokio::time::sleep_until(pace.next_at().into()).await;
            }
        }
        writes.join_all().await;
    }

    /// One write over the connection whose turn `index` is.
    async fn write(&self, index: usize, due: Instant) -> Result<(), BenchError> {
        let key = self.next_key.replace(self.next_key.get() + 1);
        let mut value = String::with_capacity(self.body_bytes);
        write_text(&mut value, key, self.body_bytes);
        let position = self.clients[index % self.clients.len()].write(key, value).await?;
        self.stats.acknowledge(self.stats.ns(due));
        self.positions.borrow_mut().push(position);
        Ok(())
    }
}

/// Counts the acknowledged writes that `cluster` has lost, by their `positions` and that of one more write.
///
/// # Errors
/// The cluster does not take that write.
pub(crate) async fn count_lost(cluster: &mut ReferenceCluster, positions: Vec<u64>) -> Result<u64, BenchError> {
    let leader = cluster.in_sync().await?;
    let clients = cluster.connect([leader].into_iter()).await?;
    let end = in_time(clients[0].write(0, String::new())).await?;
    Ok(lost_before(positions, end))
}

/// A write is lost if its position was given to another one, or if the history ends before it.
fn lost_before(mut positions: Vec<u64>, end: u64) -> u64 {
    let acknowledged = positions.len();
    positions.retain(|position| *position < end);
    positions.sort_unstable();
    positions.dedup();
    (acknowledged - positions.len()) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_position_given_twice_or_beyond_the_end_is_a_lost_write() {
        assert_eq!(lost_before(vec![2, 1, 5], 6), 0, "unacknowledged writes may lie between");
        assert_eq!(lost_before(vec![1, 2, 3, 2], 4), 1);
        assert_eq!(lost_before(vec![1, 2, 3, 4], 3), 2);
    }
}
