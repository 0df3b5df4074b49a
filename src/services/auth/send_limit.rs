//! Rate limits of what users, bots and webhooks write.

use holdfast_base::rate_limit::Buckets;
use holdfast_core::ids::UserId;
use parking_lot::Mutex;

use crate::limits::{BOT_NOTED_MS, SENDS_BUCKETS_MAX, SENDS_BURST_SECONDS, WEBHOOK_POSTS_PER_SECOND};

/// How much each user may have written: messages, edits, channels, whatever goes into the log. It is the same for people and bots.
#[derive(Debug)]
pub struct SendLimiter {
    /// In microseconds, as a bucket may fill by thousands a second. `None`: no limit.
    users: Option<Mutex<Buckets<UserId>>>,
    /// The messages alone, where the organisation says how many a minute: that number, and the buckets for it.
    messages: Mutex<(u32, Buckets<UserId>)>,
    /// What webhooks post, by their ids.
    posts: Mutex<Buckets<UserId>>,
    /// The notes that a bot's token is in use.
    notes: Mutex<Buckets<UserId>>,
}

impl SendLimiter {
    /// A limiter that lets `per_second` through for ever, and [`SENDS_BURST_SECONDS`] times as many at once. 0: no limit.
    pub fn new(per_second: u32) -> Self {
        let buckets = |per_second| {
            let burst = u32::saturating_mul(per_second, SENDS_BURST_SECONDS);
            Mutex::new(Buckets::new((burst, 1_000_000 / u64::from(per_second)), SENDS_BUCKETS_MAX))
        };
        let once = (1, BOT_NOTED_MS * 1_000);
        Self {
            users: (per_second > 0).then(|| buckets(per_second)),
            messages: Mutex::new((0, a_minute(1))),
            posts: buckets(WEBHOOK_POSTS_PER_SECOND),
            notes: Mutex::new(Buckets::new(once, SENDS_BUCKETS_MAX)),
        }
    }

    /// Takes one at `now_ms`, or says after how many seconds there is one again. A refusal takes nothing.
    pub fn take(&self, user: UserId, now_ms: u64) -> Result<(), u64> {
        self.users.as_ref().map_or(Ok(()), |users| take(users, user, now_ms))
    }

    /// The same of a message, where each person may send `per_minute`: so many at once, and then one after the other. 0: no limit.
    pub fn take_message(&self, user: UserId, (per_minute, now_ms): (u32, u64)) -> Result<(), u64> {
        if per_minute == 0 {
            return Ok(());
        }
        let mut messages = self.messages.lock();
        if messages.0 != per_minute {
            *messages = (per_minute, a_minute(per_minute));
        }
        take_of(&mut messages.1, user, now_ms)
    }

    /// The same of what a webhook posts.
    pub fn take_post(&self, webhook: UserId, now_ms: u64) -> Result<(), u64> {
        take(&self.posts, webhook, now_ms)
    }

    /// Counts a message of a webhook that is sent even if its limit is reached. Later posts wait that much longer.
    pub fn charge_post(&self, webhook: UserId, now_ms: u64) {
        self.posts.lock().take(webhook, now_ms.saturating_mul(1_000));
    }

    /// Whether it is time to note again that this bot's token is in use.
    pub fn takes_note(&self, bot: UserId, now_ms: u64) -> bool {
        take(&self.notes, bot, now_ms).is_ok()
    }
}

/// Buckets that hold what may be sent in a minute, and fill within one.
fn a_minute(most: u32) -> Buckets<UserId> {
    Buckets::new((most, 60_000_000 / u64::from(most.max(1))), SENDS_BUCKETS_MAX)
}

fn take(buckets: &Mutex<Buckets<UserId>>, user: UserId, now_ms: u64) -> Result<(), u64> {
    take_of(&mut buckets.lock(), user, now_ms)
}

fn take_of(buckets: &mut Buckets<UserId>, user: UserId, now_ms: u64) -> Result<(), u64> {
    let now = now_ms.saturating_mul(1_000);
    if let Some(wait) = buckets.wait(&user, now) {
        return Err(wait.div_ceil(1_000_000).max(1));
    }
    buckets.take(user, now);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_user_sends_in_bursts_and_then_as_fast_as_the_limit() {
        let limiter = SendLimiter::new(100);
        let sent = |user, now_ms| (0..).take_while(|_| limiter.take(UserId(user), now_ms).is_ok()).count();
        assert_eq!(sent(1, 5_000), 100 * SENDS_BURST_SECONDS as usize);
        assert_eq!(limiter.take(UserId(1), 5_000), Err(1));
        assert_eq!(limiter.take(UserId(2), 5_000), Ok(()), "nobody else is held up");
        assert_eq!(sent(1, 6_000), 100);
        assert_eq!(sent(1, 6_010), 1);
        let unlimited = SendLimiter::new(0);
        assert!((0..100_000).all(|_| unlimited.take(UserId(1), 0).is_ok()));
    }
}
