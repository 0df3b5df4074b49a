//! Whose email is sent next, and on how many connections. One connection is enough until it is slow; then the others get a new one.
//! A failed email waits longer each time. Pure: the time is an input.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use holdfast_core::ids::UserId;

use super::smtp::{Cause, MailTrouble};
use crate::limits::{MAIL_CONNECTIONS_MAX, MAIL_OPENING_MAX, MAIL_RETRY_MAX, MAIL_SLOW, MAIL_STEP_SECONDS};

/// Identifies a connection.
pub(super) type Slot = u64;

struct Connection {
    /// The version of the settings that it was opened with.
    version: u64,
    /// `None` until it is open.
    recipient: Option<UserId>,
    since: Instant,
}

struct Failure {
    count: u32,
    retry_at: Instant,
    trouble: MailTrouble,
}

#[derive(Default)]
pub(super) struct MailQueue {
    version: u64,
    waiting: VecDeque<UserId>,
    connections: BTreeMap<Slot, Connection>,
    last_slot: Slot,
    failures: BTreeMap<UserId, Failure>,
    /// Why no connection could be opened.
    unreachable: Option<MailTrouble>,
    /// A connection has failed to open in this round, so no further one is tried.
    is_limited: bool,
}

impl MailQueue {
    /// Begins a round with the users for whom an email is due.
    pub(super) fn fill(&mut self, version: u64, due: Vec<UserId>, now: Instant) {
        let mut earlier = std::mem::take(&mut self.failures);
        if std::mem::replace(&mut self.version, version) == version && !due.is_empty() {
            self.failures = due.iter().filter_map(|user| earlier.remove_entry(user)).collect();
        } else {
            self.unreachable = None;
        }
        let mut ready = due;
        ready.retain(|user| {
            self.failures.get(user).is_none_or(|failure| failure.retry_at <= now)
                && self.connections.values().all(|connection| connection.recipient != Some(*user))
        });
        ready.sort_by_key(|user| self.failures.contains_key(user));
        (self.waiting, self.is_limited) = (ready.into(), false);
    }

    fn current(&self) -> impl Iterator<Item = &Connection> {
        self.connections.values().filter(|connection| connection.version == self.version)
    }

    /// Reserves a new connection, if emails wait and all existing ones are slow.
    pub(super) fn open(&mut self, now: Instant) -> Option<Slot> {
        let is_needed = !self.waiting.is_empty() && self.current().all(|open| now >= open.since + MAIL_SLOW);
        let is_allowed = !self.is_limited
            && self.current().count() < MAIL_CONNECTIONS_MAX
            && self.current().filter(|open| open.recipient.is_none()).count() < MAIL_OPENING_MAX;
        (is_needed && is_allowed).then(|| {
            self.last_slot += 1;
            self.connections.insert(self.last_slot, Connection { version: self.version, recipient: None, since: now });
            self.last_slot
        })
    }

    /// The next recipient for an open connection.
    pub(super) fn next(&mut self, slot: Slot, now: Instant) -> Option<UserId> {
        let connection = self.connections.get_mut(&slot).filter(|connection| connection.version == self.version)?;
        (connection.recipient, connection.since, self.unreachable) = (self.waiting.pop_front(), now, None);
        connection.recipient
    }

    /// Frees a connection's last recipient before it is opened again. Returns whether emails wait.
    pub(super) fn reopen(&mut self, slot: Slot) -> bool {
        let Some(connection) = self.connections.get_mut(&slot) else { return false };
        connection.recipient = None;
        connection.version == self.version && !self.waiting.is_empty()
    }

    /// Ends a connection. `failure` is why it could not be opened.
    pub(super) fn close(&mut self, slot: Slot, failure: Option<MailTrouble>) {
        if self.connections.remove(&slot).is_some_and(|closed| closed.version == self.version) && failure.is_some() {
            self.is_limited = true;
            // A server that only limits its connections still takes email.
            self.unreachable = failure.filter(|_| self.current().all(|other| other.recipient.is_none()));
        }
    }

    /// Postpones a user's email by `round`, doubled with each failure. Returns the number of failures.
    pub(super) fn fail(&mut self, user: UserId, trouble: MailTrouble, round: Duration, now: Instant) -> u32 {
        let before = self.failures.get(&user).map_or(0, |failure| failure.count);
        let pause = round.saturating_mul(2_u32.saturating_pow(before) - 1).min(MAIL_RETRY_MAX);
        self.failures.insert(user, Failure { count: before + 1, retry_at: now + pause, trouble });
        before + 1
    }

    pub(super) fn succeed(&mut self, user: UserId) {
        self.failures.remove(&user);
    }

    /// Why emails that are due have not been accepted.
    pub(super) fn trouble(&self, now: Instant) -> Option<MailTrouble> {
        let failed = self.failures.values().map(|failure| &failure.trouble).max_by_key(|trouble| trouble.since_ms);
        let is_stalled = !self.waiting.is_empty()
            && self.current().map(|open| open.since).max().is_some_and(|at| (now - at).as_secs() >= MAIL_STEP_SECONDS);
        let stalled =
            is_stalled.then(|| Cause::Timeout.of(&format!("no reply for {MAIL_STEP_SECONDS} s; still waiting")));
        stalled.or_else(|| self.unreachable.as_ref().or(failed).cloned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROUND: Duration = Duration::from_secs(120);

    fn users(count: u64) -> Vec<UserId> {
        (1..=count).map(UserId).collect()
    }

    #[test]
    fn a_slow_email_is_not_repeated_and_the_next_gets_its_own_connection() {
        let (mut queue, start) = (MailQueue::default(), Instant::now());
        queue.fill(1, users(2), start);
        let first = queue.open(start).unwrap();
        assert_eq!((queue.next(first, start), queue.open(start)), (Some(UserId(1)), None));
        let later = start + MAIL_SLOW;
        let second = queue.open(later).unwrap();
        assert_eq!(queue.next(second, later), Some(UserId(2)));
        for version in [1, 2] {
            queue.fill(version, users(2), later + ROUND);
            assert!(queue.open(later + ROUND).is_none() && queue.trouble(later + ROUND).is_none());
        }
    }

    #[test]
    fn a_failed_email_comes_last_and_ever_later_until_the_settings_change() {
        let (mut queue, start, mut tried) = (MailQueue::default(), Instant::now(), Vec::new());
        for round in 0..100 {
            let now = start + ROUND * round;
            queue.fill(1, users(2), now);
            assert!(round == 0 || queue.waiting[0] == UserId(2));
            if queue.waiting.contains(&UserId(1)) {
                queue.fail(UserId(1), Cause::Deferred.of(&"451"), ROUND, now + MAIL_SLOW);
                tried.push(round);
            }
            assert_eq!(queue.trouble(now).unwrap().detail, "451");
        }
        assert_eq!(tried, [0, 1, 3, 7, 15, 31, 62, 93]);
        queue.fill(2, users(2), start);
        assert!(queue.waiting == users(2) && queue.trouble(start).is_none());
    }

    #[test]
    fn a_wrong_password_is_tried_once_a_round_and_a_silent_server_gets_few_connections() {
        let (mut queue, start) = (MailQueue::default(), Instant::now());
        queue.fill(1, users(100), start);
        let slot = queue.open(start).unwrap();
        queue.close(slot, Some(Cause::AccountRefused.of(&"535")));
        assert_eq!((queue.open(start + ROUND), queue.trouble(start).unwrap().code), (None, Cause::AccountRefused));
        queue.fill(1, users(100), start);
        assert_eq!((0..60).filter_map(|tick| queue.open(start + MAIL_SLOW * tick)).count(), MAIL_OPENING_MAX);
        assert_eq!(queue.trouble(start + ROUND).unwrap().code, Cause::Timeout);
    }
}
