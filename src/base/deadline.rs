//! Timeouts for work whose duration grows with the stored data. They expire only without progress.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

tokio::task_local! {
    static LAST_PROGRESS: Arc<Mutex<Instant>>;
}

/// Restarts the enclosing [`timeout_without_progress`], if there is one.
pub fn note_progress() {
    let _ = LAST_PROGRESS.try_with(|last| *last.lock() = Instant::now());
}

/// Lets `work` report progress to the caller's timeout from another thread.
pub(crate) fn inherit<T>(work: impl FnOnce() -> T) -> impl FnOnce() -> T {
    let last = LAST_PROGRESS.try_with(Arc::clone).ok();
    move || match last {
        Some(last) => LAST_PROGRESS.sync_scope(last, work),
        None => work(),
    }
}

/// Runs `work`. Returns `None` once it has not called [`note_progress`] for `limit`, itself or in [`crate::workers::spawn_blocking`].
pub async fn timeout_without_progress<T>(limit: Duration, work: impl Future<Output = T>) -> Option<T> {
    let last = Arc::new(Mutex::new(Instant::now()));
    let mut work = pin!(LAST_PROGRESS.scope(last.clone(), work));
    loop {
        let since = *last.lock();
        match tokio::time::timeout_at(since + limit, &mut work).await {
            Ok(done) => return Some(done),
            Err(_) if *last.lock() == since => return None,
            Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workers::spawn_blocking;

    #[tokio::test(start_paused = true)]
    async fn only_time_without_progress_counts() {
        let (limit, step, start) = (Duration::from_secs(60), Duration::from_secs(50), Instant::now());
        let steps = async || {
            for _ in 0..10 {
                tokio::time::sleep(step).await;
                spawn_blocking(note_progress).await.unwrap();
            }
        };
        assert_eq!(timeout_without_progress(limit, steps()).await, Some(()));
        let stalls = async {
            steps().await;
            std::future::pending::<()>().await;
        };
        assert_eq!(timeout_without_progress(limit, stalls).await, None);
        assert_eq!(start.elapsed(), 20 * step + limit);
    }
}
