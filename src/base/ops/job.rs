//! How a job that somebody started runs: with a status, a way to cancel it, and a guard. Must never leave a job running after a panic.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use futures_util::FutureExt as _;
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

/// The text of a job that has panicked.
pub const PANICKED: &str = "the job was interrupted by an internal error; see the server log";

/// The result of `work`; `None` if it has panicked.
pub fn guard<R>(work: impl FnOnce() -> R) -> Option<R> {
    catch_unwind(AssertUnwindSafe(work)).ok()
}

/// The same for a future.
pub async fn guard_async<R>(work: impl Future<Output = R>) -> Option<R> {
    AssertUnwindSafe(work).catch_unwind().await.ok()
}

/// Runs `work` on a new thread with this niceness, within the caller's runtime if there is one, and gives `end` the result of [`guard`].
/// It is no thread of the pool, because a lowered priority cannot be raised again.
///
/// # Errors
/// The system gives no thread.
pub fn spawn<R>(
    name: &str,
    nice: i32,
    work: impl FnOnce() -> R + Send + 'static,
    end: impl FnOnce(Option<R>) + Send + 'static,
) -> io::Result<()> {
    let runtime = tokio::runtime::Handle::try_current().ok();
    let run = move || {
        if nice > 0 {
            crate::workers::step_back(nice);
        }
        let _entered = runtime.as_ref().map(tokio::runtime::Handle::enter);
        end(guard(work));
    };
    std::thread::Builder::new().name(name.to_owned()).spawn(run).map(drop)
}

struct Latest<S> {
    status: Option<S>,
    /// Present while the job runs.
    cancel: Option<CancellationToken>,
}

/// The latest job of a kind of which one runs at a time; `S` is its status. Clones share it.
pub struct JobSlot<S>(Arc<Mutex<Latest<S>>>);

impl<S> Default for JobSlot<S> {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(Latest { status: None, cancel: None })))
    }
}

impl<S> Clone for JobSlot<S> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<S> JobSlot<S> {
    /// A slot with a running job that `cancel` stops.
    #[must_use]
    pub fn running(status: S, cancel: CancellationToken) -> Self {
        Self(Arc::new(Mutex::new(Latest { status: Some(status), cancel: Some(cancel) })))
    }

    /// A slot with the status of a job that has ended, if there was one.
    #[must_use]
    pub fn ended(status: Option<S>) -> Self {
        Self(Arc::new(Mutex::new(Latest { status, cancel: None })))
    }

    /// `None` if there was no job since the server started.
    #[must_use]
    pub fn status(&self) -> Option<S>
    where
        S: Clone,
    {
        self.read(S::clone)
    }

    /// A part of the status.
    pub fn read<R>(&self, part: impl FnOnce(&S) -> R) -> Option<R> {
        self.0.lock().status.as_ref().map(part)
    }

    /// Whether a job has begun and not ended.
    #[must_use]
    pub fn is_running(&self) -> bool {
        self.0.lock().cancel.is_some()
    }

    /// Takes the slot for a job that `cancel` stops. Returns false if one is running.
    #[must_use]
    pub fn begin(&self, status: S, cancel: CancellationToken) -> bool {
        let mut latest = self.0.lock();
        let is_free = latest.cancel.is_none();
        if is_free {
            *latest = Latest { status: Some(status), cancel: Some(cancel) };
        }
        is_free
    }

    /// Reports progress.
    pub fn update(&self, change: impl FnOnce(&mut S)) {
        self.0.lock().status.as_mut().map(change);
    }

    /// Writes the job's result and frees the slot, in one step.
    pub fn end(&self, change: impl FnOnce(&mut S)) {
        let mut latest = self.0.lock();
        latest.cancel = None;
        latest.status.as_mut().map(change);
    }

    /// Stops the running job, if there is one.
    pub fn cancel(&self) {
        self.0.lock().cancel.as_ref().inspect(|cancel| cancel.cancel());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_job_runs_at_a_time_and_a_panic_frees_the_slot() {
        let (slot, cancel) = (JobSlot::default(), CancellationToken::new());
        assert!(slot.begin("first", cancel.clone()) && !slot.begin("second", CancellationToken::new()));
        slot.cancel();
        assert_eq!((slot.status(), cancel.is_cancelled()), (Some("first"), true));
        let (own, (sender, ended)) = (slot.clone(), std::sync::mpsc::channel());
        let end = move |result: Option<&'static str>| {
            own.end(|status| *status = result.unwrap_or(PANICKED));
            sender.send(()).unwrap();
        };
        spawn("test", 0, || panic!("broken"), end).unwrap();
        ended.recv().unwrap();
        assert_eq!(slot.status(), Some(PANICKED));
        assert!(slot.begin("third", CancellationToken::new()));
    }
}
