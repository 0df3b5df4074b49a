//! Each party's share of the queues and pools that all use. A party that asks for more waits behind its own requests, never in front of
//! another party's.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::atomic::AtomicU32;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::JoinError;

use crate::limits;

/// Who has a share.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Party {
    /// A user, with all its devices.
    User(u64),
    /// Those who are not signed in and come from one address.
    Address(IpAddr),
    /// Those who try passwords for one sign-in name, whether it exists or not.
    Name(String),
}

impl Party {
    /// The party of an address. One IPv6 host has a whole /64.
    pub fn at(address: IpAddr) -> Self {
        Self::Address(match address.to_canonical() {
            IpAddr::V6(v6) => IpAddr::V6((u128::from(v6) & !u128::from(u64::MAX)).into()),
            v4 @ IpAddr::V4(_) => v4,
        })
    }
}

/// A pool of which each party has a part.
#[derive(Clone, Copy, Debug)]
pub enum Pool {
    /// Requests that read, with their answers until these are written.
    Reads,
    /// Requests that write, with their bodies.
    Writes,
    /// Work that keeps a thread busy: long reads of the state, password hashes.
    Threads,
    /// TLS handshakes.
    Handshakes,
}

/// What one party has.
#[derive(Debug)]
pub struct Share {
    pools: [Arc<Semaphore>; 4],
    /// Changes that its WebSockets have proposed and that are not answered yet.
    pub(crate) unanswered: AtomicU32,
    /// Held while a large body waits.
    pacing: tokio::sync::Mutex<()>,
    /// How long its last long read took.
    last_read: Mutex<Duration>,
}

impl Share {
    fn new() -> Self {
        let sizes = [
            limits::SHARE_READS_MAX,
            limits::SHARE_WRITES_MAX,
            limits::SHARE_THREADS_MAX,
            limits::SHARE_HANDSHAKES_MAX,
        ];
        Self {
            pools: sizes.map(|size| Arc::new(Semaphore::new(size))),
            unanswered: AtomicU32::new(0),
            pacing: tokio::sync::Mutex::new(()),
            last_read: Mutex::default(),
        }
    }

    /// Waits as long as this many bytes take at the party's rate, behind its other large bodies.
    pub async fn pace(&self, bytes: u64) {
        if bytes > limits::UNPACED_BYTES_MAX {
            let _one_at_a_time = self.pacing.lock().await;
            pause(Duration::from_secs_f64(bytes as f64 / limits::SHARE_BYTES_PER_SECOND as f64)).await;
        }
    }

    /// Waits for the party's thread for a long read, and for a rest if it was in use.
    pub async fn enter_long_read(self: Arc<Self>) -> Turn {
        let is_busy = self.pools[Pool::Threads as usize].available_permits() == 0;
        let turn = self.enter(Pool::Threads).await;
        if is_busy {
            let took = *turn.share.last_read.lock();
            pause(took * limits::SHARE_REST_FACTOR).await;
        }
        turn
    }

    /// Waits for a place in a pool, in the order of arrival.
    pub async fn enter(self: Arc<Self>, pool: Pool) -> Turn {
        // The semaphores are never closed.
        Turn { _permit: self.pools[pool as usize].clone().acquire_owned().await.ok(), share: self }
    }
}

/// A place in a pool, until it is dropped.
#[derive(Debug)]
pub struct Turn {
    _permit: Option<OwnedSemaphorePermit>,
    share: Arc<Share>,
}

impl Turn {
    /// Ends a long read that took this long.
    pub fn end_read(self, took: Duration) {
        *self.share.last_read.lock() = took;
    }

    /// Keeps the turn until a connection has written the answer, so that a client that does not read cannot pile answers up.
    #[must_use]
    pub fn until_written(self, bytes: Bytes) -> Bytes {
        struct Unwritten {
            bytes: Bytes,
            _turn: Turn,
        }
        impl AsRef<[u8]> for Unwritten {
            fn as_ref(&self) -> &[u8] {
                &self.bytes
            }
        }
        Bytes::from_owner(Unwritten { bytes, _turn: self })
    }
}

/// Runs a long read of the state on a blocking thread, a few at a time. `turn` is from [`Share::enter_long_read`].
///
/// # Errors
/// The work panicked, or the server is stopping.
pub async fn long_read<T: Send + 'static>(
    turn: Option<Turn>,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, JoinError> {
    static PLACES: Semaphore = Semaphore::const_new(limits::LOOKS_MAX);
    let place = PLACES.acquire().await;
    // The place goes along: a client that hangs up must not let one more begin.
    let read = holdfast_base::workers::spawn_blocking(move || {
        let (_held, begun) = (place, Instant::now());
        let done = work();
        if let Some(turn) = turn {
            turn.end_read(begun.elapsed());
        }
        done
    });
    read.await
}

async fn pause(time: Duration) {
    tokio::time::sleep(time.min(Duration::from_millis(limits::SHARE_PAUSE_MS_MAX))).await;
}

#[derive(Default)]
struct Table {
    shares: HashMap<Party, Weak<Share>>,
    /// At this size the entries of idle parties are removed.
    sweep_at: usize,
}

/// The shares of all parties that are using any. Clones share it.
#[derive(Clone, Default)]
pub struct Shares(Arc<Mutex<Table>>);

impl Shares {
    /// The share of a party.
    pub fn of(&self, party: Party) -> Arc<Share> {
        let mut table = self.0.lock();
        if let Some(share) = table.shares.get(&party).and_then(Weak::upgrade) {
            return share;
        }
        if table.shares.len() >= table.sweep_at {
            table.shares.retain(|_, share| share.strong_count() > 0);
            table.sweep_at = table.shares.len() * 2 + 64;
        }
        let share = Arc::new(Share::new());
        table.shares.insert(party, Arc::downgrade(&share));
        share
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[test]
    fn a_party_waits_for_itself_and_never_for_another() {
        let shares = Shares::default();
        let enter = |user| shares.of(Party::User(user)).enter(Pool::Threads).now_or_never();
        let first = enter(1).unwrap();
        assert!(enter(1).is_none());
        assert!(enter(2).is_some());
        assert!(shares.of(Party::User(1)).enter(Pool::Reads).now_or_never().is_some());
        drop(first);
        assert!(enter(1).is_some());
    }

    #[test]
    fn idle_parties_are_forgotten() {
        let shares = Shares::default();
        (0..10_000).for_each(|user| drop(shares.of(Party::User(user))));
        assert!(shares.0.lock().shares.len() <= 64);
    }

    #[test]
    fn an_ipv6_host_is_one_party() {
        let at = |text: &str| Party::at(text.parse().unwrap());
        assert_eq!(at("fd00::1"), at("fd00::ffff:2"));
        assert_ne!(at("fd00::1"), at("fd00:0:0:1::1"));
        assert_eq!(at("::ffff:127.0.0.2"), at("127.0.0.2"));
    }
}
