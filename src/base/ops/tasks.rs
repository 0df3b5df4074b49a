//! Supervises the loops that run for as long as the server does. Must never let one end by a panic without a log line and an alarm.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock, Once};
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::BoxFuture;
use parking_lot::Mutex;
use serde::Serialize;
use tokio::task::{JoinError, JoinSet};
use tokio_util::sync::CancellationToken;
use utoipa::ToSchema;

use super::job::{guard, guard_async};
use super::metrics::TASK_PANICS_TOTAL;
use crate::clock::now_ms;

/// The pause before the first restart. It doubles with each further panic in a row.
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(60);
/// A task that has run this long since its last panic has recovered.
const RECOVERED_MS: u64 = 600_000;
/// From this many panics in a row, a task is failing.
const FAILING_PANICS: u32 = 3;

/// For tests: `NAME:COUNT` makes the first runs of a task panic soon after their start. `all` names every task.
static TEST_PANICS: LazyLock<Option<(String, u32)>> = LazyLock::new(|| {
    let value = std::env::var("HOLDFAST_TEST_TASK_PANICS").ok()?;
    let (name, count) = value.split_once(':')?;
    Some((name.to_owned(), count.parse().ok()?))
});

thread_local! {
    /// Where this thread last panicked.
    static LOCATION: Cell<Option<String>> = const { Cell::new(None) };
}

/// Writes every panic of the process to the server log. A message with values goes only to standard error: it may quote a user's text.
pub fn log_panics() {
    static INSTALLED: Once = Once::new();
    INSTALLED.call_once(|| {
        let standard = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            let location = panic.location().map(ToString::to_string).unwrap_or_default();
            let reason = panic.payload().downcast_ref::<&str>().copied().unwrap_or("see standard error");
            tracing::error!(thread = std::thread::current().name(), location, reason, "internal error (panic)");
            let _ = LOCATION.try_with(|last| last.set(Some(location)));
            standard(panic);
        }));
    });
}

/// The result of a child task. Its panic continues in the caller, so that the caller's supervisor restarts both.
pub fn forward_panic<T>(ended: Result<T, JoinError>) -> Option<T> {
    ended.map_err(|error| error.try_into_panic().map(std::panic::resume_unwind)).ok()
}

/// Removes the child tasks that have ended, with [`forward_panic`].
pub fn reap<T: 'static>(children: &mut JoinSet<T>) {
    while let Some(ended) = children.try_join_next() {
        forward_panic(ended);
    }
}

/// The state of a background task.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TaskState {
    /// It runs, or waits for work.
    #[default]
    Running,
    /// It has panicked, and starts again within a minute.
    Restarting,
    /// It has finished, or this node does not need it.
    Ended,
}

/// A loop that runs for as long as the server does.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = BackgroundTask)]
pub struct Task {
    /// What it does, such as `scheduled_messages`.
    pub name: &'static str,
    /// Its state.
    #[schema(inline)]
    pub state: TaskState,
    /// How often it has panicked since the server started.
    pub panics: u32,
    /// It has panicked three times, each within ten minutes of the last, and has not run for ten minutes since.
    pub failing: bool,
    /// When it last panicked, in Unix milliseconds.
    #[schema(required = true)]
    pub panicked_ms: Option<u64>,
    /// Where in the source that was; null: never, or only the server log knows.
    #[schema(required = true)]
    pub location: Option<String>,
    #[serde(skip)]
    panics_in_a_row: u32,
}

impl Task {
    fn has_recovered(&self) -> bool {
        self.panicked_ms.is_none_or(|at_ms| now_ms().abs_diff(at_ms) >= RECOVERED_MS)
    }
}

/// The supervised tasks of a node. Clones share them.
#[derive(Clone, Default)]
pub struct Tasks(Arc<Mutex<BTreeMap<&'static str, Task>>>);

impl Tasks {
    /// All of them, by name.
    #[must_use]
    pub fn list(&self) -> Vec<Task> {
        let judge = |task: &Task| Task {
            failing: task.panics_in_a_row >= FAILING_PANICS && !task.has_recovered(),
            ..task.clone()
        };
        self.0.lock().values().map(judge).collect()
    }

    /// Runs what `start` returns until it ends. After a panic it pauses and calls `start` again, unless `stop` is cancelled.
    pub fn supervise<'a>(
        &self,
        name: &'static str,
        stop: &CancellationToken,
        start: impl FnMut() -> BoxFuture<'a, ()> + Send + 'a,
    ) -> BoxFuture<'a, ()> {
        // Boxed, so that the loop is compiled once.
        self.clone().restart(name, stop.clone(), Box::new(start)).boxed()
    }

    async fn restart<'a>(
        self,
        name: &'static str,
        stop: CancellationToken,
        mut start: Box<dyn FnMut() -> BoxFuture<'a, ()> + Send + 'a>,
    ) {
        loop {
            let is_doomed = self.begin(name);
            let run = async {
                let run = start();
                if is_doomed {
                    drop(tokio::time::timeout(Duration::from_millis(200), run).await);
                    panic!("a test asked for this panic");
                }
                run.await;
            };
            let Some(pause) = self.end(name, guard_async(run).await.is_none()) else { return };
            if stop.run_until_cancelled(tokio::time::sleep(pause)).await.is_none() {
                return;
            }
        }
    }

    /// The same for a loop on a thread of its own. Blocks.
    pub fn supervise_thread(&self, name: &'static str, stop: &CancellationToken, mut run: impl FnMut()) {
        while !stop.is_cancelled() {
            self.begin(name);
            let Some(pause) = self.end(name, guard(&mut run).is_none()) else { return };
            std::thread::park_timeout(pause);
        }
    }

    /// Runs a task that owns what cannot be made again, such as a port. After a panic it calls `fatal`, which ends the process.
    pub fn vital<'a>(
        &self,
        name: &'static str,
        fatal: impl FnOnce(&str) + Send + 'a,
        run: BoxFuture<'a, ()>,
    ) -> BoxFuture<'a, ()> {
        let tasks = self.clone();
        Box::pin(async move {
            tasks.begin(name);
            if tasks.end(name, guard_async(run).await.is_none()).is_some() {
                fatal(&format!("the task {name} has panicked"));
            }
        })
    }

    /// Returns whether a test wants this run to panic.
    fn begin(&self, name: &'static str) -> bool {
        let mut tasks = self.0.lock();
        let task = tasks.entry(name).or_insert_with(|| Task { name, ..Task::default() });
        task.state = TaskState::Running;
        metrics::counter!(TASK_PANICS_TOTAL, "task" => name).increment(0);
        TEST_PANICS
            .as_ref()
            .is_some_and(|(named, count)| [name, "all"].contains(&named.as_str()) && task.panics < *count)
    }

    /// After a panic, returns the pause before the next run.
    fn end(&self, name: &'static str, has_panicked: bool) -> Option<Duration> {
        let mut tasks = self.0.lock();
        let task = tasks.get_mut(name)?;
        if !has_panicked {
            task.state = TaskState::Ended;
            return None;
        }
        let earlier = if task.has_recovered() { 0 } else { task.panics_in_a_row };
        (task.state, task.panics, task.panics_in_a_row) = (TaskState::Restarting, task.panics + 1, earlier + 1);
        (task.panicked_ms, task.location) = (Some(now_ms()), LOCATION.take());
        metrics::counter!(TASK_PANICS_TOTAL, "task" => name).increment(1);
        tracing::error!(task = name, panics = task.panics, "a background task has panicked");
        Some(PAUSE_MIN.saturating_mul(2_u32.saturating_pow(earlier)).min(PAUSE_MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_task_is_restarted_after_growing_pauses_also_when_its_child_panics() {
        let (tasks, begun, mut starts) = (Tasks::default(), tokio::time::Instant::now(), Vec::new());
        let start = || {
            starts.push(begun.elapsed().as_secs());
            let run = starts.len();
            async move {
                forward_panic(tokio::spawn(async move { assert!(run > 8) }).await);
            }
            .boxed()
        };
        tasks.supervise("loop", &CancellationToken::new(), start).await;
        assert_eq!(starts, [0, 1, 3, 7, 15, 31, 63, 123, 183]);
        let task = tasks.list().remove(0);
        assert_eq!((task.state, task.panics, task.failing), (TaskState::Ended, 8, true));
        tasks.0.lock().get_mut("loop").unwrap().panicked_ms = Some(now_ms() - RECOVERED_MS);
        assert_eq!((tasks.list()[0].failing, tasks.end("loop", true)), (false, Some(PAUSE_MIN)));
    }

    #[tokio::test]
    async fn a_stop_ends_the_pause_and_a_vital_task_is_fatal() {
        let (tasks, stop, mut reason) = (Tasks::default(), CancellationToken::new(), String::new());
        stop.cancel();
        tasks.supervise("loop", &stop, || async { panic!("broken") }.boxed()).await;
        tasks.vital("port", |why| why.clone_into(&mut reason), async { panic!("broken") }.boxed()).await;
        assert_eq!((tasks.list()[0].panics, reason.as_str()), (1, "the task port has panicked"));
    }
}
