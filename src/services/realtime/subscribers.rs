//! Sets of sessions. Joining and leaving take logarithmic time, because both happen under the hub's lock.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::task::Waker;
use std::time::Instant;

use bytes::Bytes;

use super::outbox::Outbox;
use super::session::Session;
use super::shards::{self, Shard};
use crate::limits::{HUB_PARALLEL_SESSIONS_MIN, WS_PING_SECONDS};

/// The sessions of a set that are kept in a vector.
const FEW: usize = 32;

/// A set of sessions. Most sets are small, and a tree node would take several times the memory of their vector.
#[derive(Default)]
pub(super) struct Subscribers {
    few: Vec<Arc<Session>>,
    /// The others, by whether they are selective, by shard, and by number.
    more: BTreeMap<(bool, Shard, u64), Arc<Session>>,
}

impl Subscribers {
    /// Adds a session that is not in the set.
    pub(super) fn insert(&mut self, session: &Arc<Session>) {
        if self.few.len() < FEW {
            self.few.push(session.clone());
        } else {
            self.more.insert(key(session), session.clone());
        }
    }

    pub(super) fn remove(&mut self, session: &Session) {
        if self.more.remove(&key(session)).is_none() {
            self.few.retain(|other| other.number != session.number);
        }
    }

    pub(super) fn len(&self) -> usize {
        self.few.len() + self.more.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Arc<Session>> {
        self.few.iter().chain(self.more.values())
    }

    /// The sessions that are selective, or those that are not, without a scan of the others.
    pub(super) fn selective(&self, wanted: bool) -> impl Iterator<Item = &Arc<Session>> {
        let more = self.more.range((wanted, 0, 0)..=(wanted, Shard::MAX, u64::MAX)).map(|(_, session)| session);
        self.few.iter().filter(move |session| session.selective == wanted).chain(more)
    }

    /// Queues a frame for the sessions that are `wanted`, and returns how many those are.
    pub(super) fn deliver(
        &self,
        wanted: impl Fn(&Session) -> bool + Sync,
        frame: &Bytes,
        wakes: &mut Vec<Waker>,
    ) -> usize {
        self.deliver_by(Outbox::push, wanted, frame, wakes)
    }

    /// Queues a frame for all sessions, to be written after [`Subscribers::flush`] at the latest. Returns how many they are.
    pub(super) fn deliver_deferred(&self, frame: &Bytes, wakes: &mut Vec<Waker>) -> usize {
        self.deliver_by(Outbox::push_deferred, |_| true, frame, wakes)
    }

    /// The wakers of the sessions that have deferred frames.
    pub(super) fn flush(&self) -> Vec<Waker> {
        let flush = |session: &Arc<Session>| session.outbox.flush();
        if self.len() < HUB_PARALLEL_SESSIONS_MIN {
            return self.iter().filter_map(flush).collect();
        }
        shards::map(|shard| self.of_shard(shard).filter_map(flush).collect::<Vec<_>>()).into_iter().flatten().collect()
    }

    fn deliver_by(
        &self,
        push: impl Fn(&Outbox, Bytes) -> Option<Waker> + Sync,
        wanted: impl Fn(&Session) -> bool + Sync,
        frame: &Bytes,
        wakes: &mut Vec<Waker>,
    ) -> usize {
        if self.len() < HUB_PARALLEL_SESSIONS_MIN {
            return push_by(&push, self.iter().filter(|session| wanted(session)), frame, wakes);
        }
        let delivered = shards::map(|shard| {
            // With one copy of the frame, the cores would contend for its reference count.
            let (frame, mut wakes) = (Bytes::copy_from_slice(frame), Vec::new());
            (push_by(&push, self.of_shard(shard).filter(|session| wanted(session)), &frame, &mut wakes), wakes)
        });
        let count = delivered.iter().map(|(count, _)| count).sum();
        wakes.extend(delivered.into_iter().flat_map(|(_, wakes)| wakes));
        count
    }

    fn of_shard(&self, shard: Shard) -> impl Iterator<Item = &Arc<Session>> {
        let more = [false, true].map(|selective| self.more.range((selective, shard, 0)..=(selective, shard, u64::MAX)));
        let few = self.few.iter().filter(move |session| shards::of(session.number) == shard);
        few.chain(more.into_iter().flatten().map(|(_, session)| session))
    }
}

fn key(session: &Session) -> (bool, Shard, u64) {
    (session.selective, shards::of(session.number), session.number)
}

/// Queues a frame for sessions, and returns how many they are.
pub(super) fn push_to<'a>(
    sessions: impl Iterator<Item = &'a Arc<Session>>,
    frame: &Bytes,
    wakes: &mut Vec<Waker>,
) -> usize {
    push_by(Outbox::push, sessions, frame, wakes)
}

fn push_by<'a>(
    push: impl Fn(&Outbox, Bytes) -> Option<Waker>,
    sessions: impl Iterator<Item = &'a Arc<Session>>,
    frame: &Bytes,
    wakes: &mut Vec<Waker>,
) -> usize {
    sessions.map(|session| wakes.extend(push(&session.outbox, frame.clone()))).count()
}

/// All sessions, spread evenly over the seconds of the ping interval.
#[derive(Default)]
pub(super) struct PingWheel {
    slots: BTreeMap<u64, Subscribers>,
    clock: WheelClock,
}

impl PingWheel {
    /// The slot of a session.
    pub(super) fn slot(&mut self, session: &Session) -> &mut Subscribers {
        self.slots.entry(session.number % WS_PING_SECONDS).or_default()
    }

    /// How many sessions there are.
    pub(super) fn len(&self) -> usize {
        self.slots.values().map(Subscribers::len).sum()
    }

    /// The sessions whose second has come since the last call.
    pub(super) fn due(&mut self, now: Instant) -> Vec<Arc<Session>> {
        let slots = self.clock.advance(now).filter_map(|slot| self.slots.get(&slot));
        slots.flat_map(Subscribers::iter).cloned().collect()
    }
}

#[derive(Default)]
struct WheelClock {
    started: Option<Instant>,
    /// The first second after `started` that was not handled yet.
    next: u64,
}

impl WheelClock {
    /// The slots that are due, each at most once.
    fn advance(&mut self, now: Instant) -> impl Iterator<Item = u64> + use<> {
        // Rounded, so that a timer that fires slightly early or late does not skip a tick.
        let elapsed = now.saturating_duration_since(*self.started.get_or_insert(now)).as_secs_f64().round() as u64;
        let seconds = self.next..elapsed + 1;
        self.next = self.next.max(seconds.end);
        seconds.take(WS_PING_SECONDS as usize).map(|second| second % WS_PING_SECONDS)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;
    use std::time::Duration;

    use super::*;

    #[test]
    fn each_wanted_session_gets_each_frame_once_and_in_order_with_or_without_shards() {
        let frames = [Bytes::from("all"), Bytes::from("selective"), Bytes::from("all again")];
        for count in [9, 99, 3 * HUB_PARALLEL_SESSIONS_MIN] {
            let sessions: Vec<_> = (0..count + 3).map(|at| Arc::new(Session::for_test(at % 3 == 0))).collect();
            let (mut set, mut wakes) = (Subscribers::default(), Vec::new());
            for session in &sessions {
                set.insert(session);
                session.outbox.take(&mut VecDeque::new(), Waker::noop());
            }
            sessions[count..].iter().for_each(|session| set.remove(session));
            assert_eq!(set.deliver(|_| true, &frames[0], &mut wakes), count);
            assert_eq!(set.deliver(|session| session.selective, &frames[1], &mut wakes), count / 3);
            assert_eq!(set.deliver(|_| true, &frames[2], &mut wakes), count);
            assert_eq!((wakes.len(), set.selective(true).count()), (count, count / 3));
            for (at, session) in sessions.iter().enumerate() {
                let mut queued = VecDeque::new();
                session.outbox.take(&mut queued, Waker::noop());
                let expected = frames.iter().step_by(if session.selective { 1 } else { 2 }).filter(|_| at < count);
                assert!(queued.iter().eq(expected), "session {at} of {count}: {queued:?}");
                session.outbox.take(&mut VecDeque::new(), Waker::noop());
            }
            assert_eq!((set.deliver_deferred(&frames[0], &mut wakes), wakes.len()), (count, count));
            assert_eq!([set.flush().len(), set.flush().len()], [count, 0]);
        }
    }

    #[test]
    fn one_slot_is_due_each_second_and_none_is_skipped_after_a_stall() {
        let (mut clock, start) = (WheelClock::default(), Instant::now());
        let mut due = |ms| clock.advance(start + Duration::from_millis(ms)).collect::<Vec<_>>();
        assert_eq!([0, 998, 2_003, 2_100].map(&mut due), [vec![0], vec![1], vec![2], vec![]]);
        assert_eq!(due(5_000), [3, 4, 5]);
        let mut after_a_long_stall = due(600_000);
        after_a_long_stall.sort_unstable();
        assert_eq!(after_a_long_stall, (0..30).collect::<Vec<_>>());
        assert_eq!(due(601_000), [1]);
    }
}
