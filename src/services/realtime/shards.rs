//! Delivery shards: each session belongs to one, and there is one per core. The caller waits for all of them, so a response cannot
//! overtake its event.

use std::num::NonZero;
use std::sync::LazyLock;

use rayon::iter::{IntoParallelIterator as _, ParallelIterator as _};
use rayon::{ThreadPool, ThreadPoolBuilder};

use crate::limits::HUB_SHARDS_MAX;

pub(super) type Shard = u8;

static COUNT: LazyLock<Shard> =
    LazyLock::new(|| std::thread::available_parallelism().map_or(1, NonZero::get).min(HUB_SHARDS_MAX) as Shard);

/// Started by the first large delivery, so a small server has no such threads.
static POOL: LazyLock<Option<ThreadPool>> = LazyLock::new(|| {
    let pool = ThreadPoolBuilder::new().num_threads((*COUNT).into()).thread_name(|shard| format!("hub-{shard}"));
    pool.build().inspect_err(|error| tracing::warn!("events are delivered on one thread: {error}")).ok()
});

/// The shard of the session with this number.
pub(super) fn of(number: u64) -> Shard {
    (number % u64::from(*COUNT)) as Shard
}

/// Runs `work` for every shard in parallel.
pub(super) fn map<T: Send>(work: impl Fn(Shard) -> T + Send + Sync) -> Vec<T> {
    match &*POOL {
        Some(pool) => pool.install(|| (0..*COUNT).into_par_iter().map(work).collect()),
        None => (0..*COUNT).map(work).collect(),
    }
}
