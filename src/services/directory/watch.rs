//! What this node knows of one directory beside the log: how it was last, and who talks to it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_core::ids::UserId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout_at};
use utoipa::ToSchema;

use super::moved_groups::GroupIds;
use super::{Candidate, Cause, Trouble, Warning};
use crate::auth::tries::Tries;
use crate::limits::{DIRECTORY_EXCHANGES_MAX, DIRECTORY_REST_MS, DIRECTORY_SIGN_IN_SECONDS, DIRECTORY_TIMEOUTS_MAX};

/// How a directory was when this node last asked it.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct DirectoryState {
    /// When that was, in Unix milliseconds; 0: not yet.
    pub(crate) checked_ms: u64,
    /// How many people it had.
    pub(crate) people: usize,
    /// Why it cannot be used.
    pub trouble: Option<Trouble>,
    /// What the last sync found that needs attention, although people can sign in.
    pub warnings: Vec<Warning>,
    /// Why the standby could not use it.
    pub standby_trouble: Option<Trouble>,
    /// Accounts that are missing there, so many that an admin has to confirm it.
    pub held: Vec<String>,
    /// Accounts of people outside the base: their sessions go on, and they cannot sign in anew.
    pub moved: Vec<String>,
    /// People who could not get in because an account has their name or email address.
    pub waiting: Vec<Candidate>,
}

/// See the module.
pub(super) struct Watch {
    pub(super) state: Mutex<DirectoryState>,
    /// Who was missing in the last reading, if that was whole. Held while it is read.
    pub(super) missing: tokio::sync::Mutex<BTreeSet<UserId>>,
    /// When it was last due, with which version of its settings, and whether this node was active.
    pub(super) due: Mutex<Option<(Instant, u64, bool)>>,
    pub(super) group_ids: Mutex<GroupIds>,
    /// Wrong passwords that were passed on.
    pub(super) tries: Arc<Tries>,
    /// One person's passwords are tried one after the other.
    turns: [tokio::sync::Mutex<()>; DIRECTORY_EXCHANGES_MAX],
    places: Arc<Semaphore>,
    timeouts: AtomicU32,
}

impl Watch {
    pub(super) fn new(tries: Tries) -> Self {
        Self {
            state: Mutex::default(),
            missing: Default::default(),
            due: Mutex::default(),
            group_ids: Mutex::default(),
            tries: Arc::new(tries),
            turns: Default::default(),
            places: Arc::new(Semaphore::new(DIRECTORY_EXCHANGES_MAX)),
            timeouts: AtomicU32::new(0),
        }
    }
}

/// The right of one sign-in to talk to a directory, for a time.
pub(super) struct Visit {
    pub(super) watch: Arc<Watch>,
    end: Instant,
    _place: OwnedSemaphorePermit,
}

impl Watch {
    /// Waits for a place. While the directory is silent, one sign-in at a time finds out whether it still is.
    pub(super) async fn visit(self: Arc<Self>) -> Result<Visit, Trouble> {
        let end = Instant::now() + Duration::from_secs(DIRECTORY_SIGN_IN_SECONDS);
        let place = timeout_at(end, Arc::clone(&self.places).acquire_owned()).await.ok().and_then(Result::ok);
        let is_alone = self.places.available_permits() + 1 == DIRECTORY_EXCHANGES_MAX;
        let place = place.filter(|_| is_alone || self.timeouts.load(Ordering::Relaxed) < DIRECTORY_TIMEOUTS_MAX);
        Ok(Visit { _place: place.ok_or_else(|| Cause::Timeout.of("others wait for it already"))?, watch: self, end })
    }

    /// Has the directory read before it is due, unless that was done a moment ago.
    pub(super) fn sync_early(&self) {
        if holdfast_base::clock::now_ms().abs_diff(self.state.lock().checked_ms) > DIRECTORY_REST_MS {
            *self.due.lock() = None;
        }
    }

    /// Waits until no other password of this person is being tried.
    pub(super) async fn turn(&self, person: &[u8]) -> tokio::sync::MutexGuard<'_, ()> {
        self.turns[crc32c::crc32c(person) as usize % self.turns.len()].lock().await
    }
}

impl Visit {
    /// Does something within the time that is left.
    pub(super) async fn run<T>(&self, work: BoxFuture<'_, Result<T, Trouble>>) -> Result<T, Trouble> {
        let done = timeout_at(self.end, work).await.unwrap_or_else(|_| Err(Cause::Timeout.of("during a sign-in")));
        match &done {
            Err(trouble) if trouble.code == Cause::Timeout => drop(self.watch.timeouts.fetch_add(1, Ordering::Relaxed)),
            _ => self.watch.timeouts.store(0, Ordering::Relaxed),
        }
        // The admin is not to hear of it minutes after the people, nor that it is over.
        let was_failing = self.watch.state.lock().trouble.is_some();
        if done.is_err() != was_failing {
            self.watch.sync_early();
        }
        done
    }
}
