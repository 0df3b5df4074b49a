//! A bounded number of threads for work that mostly waits for a target. Must never begin a piece after another one failed.

use std::any::Any;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use parking_lot::Mutex;
use tokio::task::{JoinError, JoinHandle};

/// Lets threads that serve people go first. For threads that only work on backups, or on what has as much time: what they start does the
/// same, and not everybody may take it back.
pub fn step_back(nice: i32) {
    // Without it backups work as well, only less politely. On Linux this is the calling thread's alone.
    let _ = rustix::process::setpriority_process(None, nice);
}

/// [`tokio::task::spawn_blocking`] for generic callers. It boxes the work and its result, so that Tokio's task code is compiled once
/// and not once per closure.
///
/// # Errors
/// The work panicked, or the runtime shut down before it began.
pub fn spawn_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> impl Future<Output = Result<T, JoinError>> {
    #[inline(never)]
    fn spawn(work: Box<dyn FnOnce() -> Box<dyn Any + Send> + Send>) -> JoinHandle<Box<dyn Any + Send>> {
        tokio::task::spawn_blocking(crate::deadline::inherit(work))
    }
    let task = spawn(Box::new(move || Box::new(work())));
    async move { Ok(*task.await?.downcast().expect("the task returns what the work returned")) }
}

/// Runs what waits for the disk where it does not hold up other tasks; with `is_inline`, as in a simulation, in place.
pub async fn blocking<T: Send + 'static>(is_inline: bool, work: impl FnOnce() -> T + Send + 'static) -> T {
    if is_inline {
        return work();
    }
    match spawn_blocking(work).await {
        Ok(done) => done,
        Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
        // The runtime is shutting down.
        Err(_) => std::future::pending().await,
    }
}

/// Does `work` on every item with at most `workers` threads; the results are in the order of the items.
///
/// # Errors
/// The first error met; pieces under way are finished, no others are begun.
pub fn map<T: Sync, R: Send, E: Send>(
    items: &[T],
    workers: usize,
    work: impl Fn(&T) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    let (next, stop) = (AtomicUsize::new(0), AtomicBool::new(false));
    let (done, failure) = (Mutex::new(Vec::with_capacity(items.len())), Mutex::new(None));
    std::thread::scope(|scope| {
        for _ in 0..workers.clamp(1, items.len().max(1)) {
            scope.spawn(|| {
                while !stop.load(Ordering::Relaxed) {
                    let place = next.fetch_add(1, Ordering::Relaxed);
                    let Some(item) = items.get(place) else { return };
                    match work(item) {
                        Ok(result) => done.lock().push((place, result)),
                        Err(error) => {
                            stop.store(true, Ordering::Relaxed);
                            failure.lock().get_or_insert(error);
                        }
                    }
                }
            });
        }
    });
    if let Some(error) = failure.into_inner() {
        return Err(error);
    }
    let mut done = done.into_inner();
    done.sort_by_key(|(place, _)| *place);
    Ok(done.into_iter().map(|(_, result)| result).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_keep_their_order_and_an_error_ends_it() {
        let items: Vec<u32> = (0..100).collect();
        assert_eq!(map(&items, 4, |item| Ok::<_, ()>(item * 2)).unwrap()[99], 198);
        assert_eq!(map(&items, 4, |item| if *item == 50 { Err("fifty") } else { Ok(()) }), Err("fifty"));
        assert_eq!(map(&[0_u32; 0], 4, |_| Ok::<_, ()>(())).unwrap(), []);
    }
}
