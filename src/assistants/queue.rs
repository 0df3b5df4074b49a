//! The fair queue in front of the model: users take turns, however many requests each has.

use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_core::ids::UserId;
use holdfast_core::limits::QUESTION_AGE_MS_MAX;
use parking_lot::Mutex;
use tokio::sync::watch;

use crate::failure::{Failure, refusal};
use crate::limits::{REQUESTS_PER_USER_MAX, WAITING_MAX};

#[derive(Default)]
pub(crate) struct Queue(Mutex<State>);

#[derive(Default)]
struct State {
    /// In order of arrival.
    entries: Vec<Entry>,
    concurrency: usize,
    /// The round of the request that started last. A user has one request in each round.
    round: u64,
}

struct Entry {
    user: UserId,
    round: u64,
    running: watch::Sender<bool>,
}

/// A place in the queue, and later at the model, until it is dropped.
pub(crate) struct Ticket {
    queue: Arc<Queue>,
    running: watch::Sender<bool>,
}

impl State {
    fn running(&self) -> usize {
        self.entries.iter().filter(|entry| *entry.running.borrow()).count()
    }

    /// Joining the next round keeps a steady flow of newcomers from starving those who wait.
    fn push(&mut self, user: UserId, running: watch::Sender<bool>) {
        let own = self.entries.iter().filter(|entry| entry.user == user);
        let round = own.map(|entry| entry.round).fold(self.round, u64::max) + 1;
        self.entries.push(Entry { user, round, running });
        self.start_next();
    }

    fn requeue(&mut self, running: &watch::Sender<bool>) {
        let Some(at) = self.entries.iter().position(|entry| entry.running.same_channel(running)) else { return };
        let entry = self.entries.remove(at);
        running.send_replace(false);
        self.push(entry.user, entry.running);
    }

    fn start_next(&mut self) {
        while self.running() < self.concurrency
            && let Some(next) =
                self.entries.iter().filter(|entry| !*entry.running.borrow()).min_by_key(|entry| entry.round)
        {
            self.round = next.round;
            next.running.send_replace(true);
        }
    }
}

impl Queue {
    /// `quota` is what the user has left today; open requests count against it.
    pub(crate) fn enter(self: &Arc<Self>, user: UserId, quota: u32, concurrency: u32) -> Result<Ticket, ApiError> {
        let mut state = self.0.lock();
        let own = || state.entries.iter().filter(|entry| entry.user == user);
        if own().count() >= quota as usize {
            return Err(refusal(StatusCode::TOO_MANY_REQUESTS, "ai_quota"));
        }
        if own().count() >= REQUESTS_PER_USER_MAX || state.entries.len() - state.running() >= WAITING_MAX {
            return Err(refusal(StatusCode::TOO_MANY_REQUESTS, "ai_busy"));
        }
        let running = watch::Sender::new(false);
        state.concurrency = concurrency as usize;
        state.push(user, running.clone());
        Ok(Ticket { queue: self.clone(), running })
    }

    /// Running and waiting requests.
    pub(crate) fn load(&self) -> (usize, usize) {
        let state = self.0.lock();
        (state.running(), state.entries.len() - state.running())
    }
}

impl Ticket {
    /// Waits until a request of this age may start, or has expired.
    pub(crate) async fn turn(&self, age: Duration) -> Result<(), Failure> {
        let (left, mut running) =
            (Duration::from_millis(QUESTION_AGE_MS_MAX).saturating_sub(age), self.running.subscribe());
        if left.is_zero() || tokio::time::timeout(left, running.wait_for(|running| *running)).await.is_err() {
            return Err(Failure::new("ai_expired"));
        }
        Ok(())
    }

    /// Lets those who wait go first, and waits for the user's next turn.
    pub(crate) async fn yield_turn(&self) {
        self.queue.0.lock().requeue(&self.running);
        drop(self.running.subscribe().wait_for(|running| *running).await);
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let mut state = self.queue.0.lock();
        state.entries.retain(|entry| !entry.running.same_channel(&self.running));
        state.start_next();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_request_expires_after_15_minutes() {
        let (queue, limit) = (Arc::new(Queue::default()), Duration::from_secs(15 * 60));
        let [running, waiting] = [1, 2].map(|user| queue.enter(UserId(user), 9, 1).unwrap());
        let almost = limit.saturating_sub(Duration::from_millis(10));
        assert_eq!(running.turn(almost).await, Ok(()));
        assert_eq!(running.turn(limit).await.unwrap_err().code, "ai_expired");
        assert_eq!(waiting.turn(almost).await.unwrap_err().code, "ai_expired");
    }

    #[test]
    fn users_take_turns() {
        let queue = Arc::new(Queue::default());
        let mut tickets = Vec::from([1, 1, 1, 1, 2, 2, 3].map(|user| (user, queue.enter(UserId(user), 9, 1).unwrap())));
        let order =
            std::iter::from_fn(|| Some(tickets.remove(tickets.iter().position(|(_, it)| *it.running.borrow())?).0));
        assert_eq!(order.collect::<Vec<_>>(), [1, 1, 2, 3, 1, 2, 1]);
    }
}
