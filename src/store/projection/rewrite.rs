//! Replaces the sled directory with a fresh copy while the state is in use, because sled cannot erase in place. `state/` must be complete
//! at every moment, and a failure of the copy must never stop the node.

use std::ops::Bound;
use std::path::{Path, PathBuf};

use holdfast_core::view::{Direction, StateHash};
use parking_lot::{Mutex, MutexGuard, RwLock};
use rustix::fs::{CWD, RenameFlags, renameat_with};

use super::error::ProjectionError;
use super::handle::Projection;
use super::meta::{META_KEY, Meta};
use super::scan;
use super::sled_store::SledStore;
use super::snapshot::sync_dir;
use super::store::{Batch, ByteRange, Pairs, Store};
use crate::limits::{STATE_REPORT_ROWS, STATE_SCAN_PAGE, STATE_SYNC_BYTES};

type Result<T> = std::result::Result<T, ProjectionError>;

/// A sled store that can be exchanged for its copy.
pub(crate) struct Rewritable {
    live: RwLock<SledStore>,
    /// The copy that is being built, or why there is none. It gets every batch, and its lock keeps batches and copied pages in order.
    copy: Mutex<Result<SledStore>>,
    rewriting: Mutex<()>,
    path: PathBuf,
    /// Holds the copy before the exchange, and the old store after it. Neither is needed after a crash.
    spare: PathBuf,
}

fn failure(cause: &str) -> ProjectionError {
    ProjectionError::Store { op: "rewrite", cause: cause.to_owned() }
}

fn no_copy() -> Result<SledStore> {
    Err(failure("there is no copy"))
}

impl Rewritable {
    pub(super) fn new(live: SledStore) -> Self {
        // If `state` is a link, its target is exchanged.
        let path = live.path.canonicalize().unwrap_or_else(|_| live.path.clone());
        let mut spare = path.clone();
        spare.as_mut_os_string().push(".rewriting");
        let this = Self { live: live.into(), copy: no_copy().into(), rewriting: Mutex::default(), path, spare };
        if let Err(error) = this.remove_spare() {
            tracing::warn!(%error, "cannot remove what an interrupted scrub has left");
        }
        this
    }

    /// See [`SledStore::trust`].
    pub(super) fn trust(&self) -> Result<()> {
        self.live.read().trust()
    }

    fn remove_spare(&self) -> Result<()> {
        drop(self.take_copy());
        if !self.spare.exists() {
            return Ok(());
        }
        // The exchange must be durable before the old store goes.
        let parent = self.spare.parent().unwrap_or(Path::new("."));
        sync_dir(parent)?;
        std::fs::remove_dir_all(&self.spare).map_err(|e| ProjectionError::io("remove", &self.spare, &e))?;
        sync_dir(parent)
    }

    fn take_copy(&self) -> Result<SledStore> {
        std::mem::replace(&mut *self.copy.lock(), no_copy())
    }

    fn fill_copy(&self, format: u32, proceed: &dyn Fn() -> Result<()>) -> Result<()> {
        self.remove_spare()?;
        let mut empty = SledStore::open(&self.spare)?;
        empty.is_loading = true;
        empty.set_format(format);
        *self.copy.lock() = Ok(empty);
        let (mut after, mut unsynced) = (Bound::Unbounded, 0);
        loop {
            proceed()?;
            let guard = self.copy.lock();
            let copy = guard.as_ref().map_err(Clone::clone)?;
            let page = self.scan((after, Bound::Unbounded), Direction::Up, STATE_SCAN_PAGE)?;
            let Some((last, _)) = page.last() else { return Ok(()) };
            after = Bound::Excluded(last.clone());
            unsynced += page.iter().map(|(key, value)| key.len() + value.len()).sum::<usize>();
            copy.apply(page.into_iter().map(|(key, value)| (key, Some(value))).collect())?;
            if unsynced >= STATE_SYNC_BYTES {
                copy.sync()?;
                unsynced = 0;
            }
            MutexGuard::unlock_fair(guard);
        }
    }

    /// Verifies the copy and puts it in place. Checkpoints must be held. Returns the old store.
    fn exchange(&self, cluster: [u8; 16], proceed: &dyn Fn() -> Result<()>) -> Result<SledStore> {
        let (mut copy, meta) = (self.take_copy()?, self.get(META_KEY)?);
        copy.sync()?;
        let (mut hash, mut rows) = (StateHash::default(), 0_u64);
        scan::walk(&copy, |key, bytes| {
            hash.add(&key, bytes);
            rows += 1;
            if rows.is_multiple_of(STATE_REPORT_ROWS) { proceed() } else { Ok(()) }
        })?;
        let recorded = Meta::from_bytes(meta.as_deref().unwrap_or_default(), &self.path, cluster)?.hash();
        if recorded != Some(hash) || copy.get(META_KEY)? != meta {
            return Err(failure("the copy does not have the recorded hash"));
        }
        copy.trust()?;
        super::clean_stop::sync_files(&self.spare).map_err(|e| ProjectionError::io("sync", &self.spare, &e))?;
        sync_dir(&self.spare)?;
        proceed()?;
        (copy.is_loading, copy.path) = (false, self.path.clone());
        let mut live = self.live.write();
        renameat_with(CWD, &self.spare, CWD, &self.path, RenameFlags::EXCHANGE)
            .map_err(|e| ProjectionError::io("exchange", &self.path, &e.into()))?;
        Ok(std::mem::replace(&mut *live, copy))
    }
}

impl Projection {
    /// Rewrites the stored state, so that its files keep nothing of the rows that were removed or replaced before this call. Blocks; reads
    /// and commits continue. It gives up when `may_continue` returns false.
    ///
    /// # Errors
    /// [`ProjectionError`]. A failure of the copy leaves the state in use.
    pub fn rewrite(&self, may_continue: &dyn Fn() -> bool) -> Result<()> {
        let Some(store) = self.shared.store.rewritable() else { return Ok(()) };
        let _one_at_a_time = store.rewriting.lock();
        let proceed = || if may_continue() { self.shared.check() } else { Err(failure("it was interrupted")) };
        self.checkpoint()?;
        let old = store.fill_copy(self.stored_format()?, &proceed).and_then(|()| {
            let _hold = self.hold_checkpoints();
            store.exchange(self.shared.identity.cluster, &proceed)
        });
        old.map(drop).and(store.remove_spare())
    }
}

impl Store for Rewritable {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.live.read().get(key)
    }

    fn scan(&self, range: ByteRange, direction: Direction, limit: usize) -> Result<Pairs> {
        self.live.read().scan(range, direction, limit)
    }

    fn apply(&self, batch: Batch) -> Result<()> {
        let mut copy = self.copy.lock();
        if let Ok(store) = &*copy
            && let Err(error) = store.apply(batch.clone())
        {
            *copy = Err(error);
        }
        self.live.read().apply(batch)
    }

    fn sync(&self) -> Result<()> {
        self.live.read().sync()
    }

    fn bytes_on_disk(&self) -> Result<u64> {
        self.live.read().bytes_on_disk()
    }

    fn distrust(&self, why: &str) {
        self.live.read().distrust(why);
    }

    fn set_format(&self, format: u32) {
        self.live.read().set_format(format);
    }

    fn close(&self) {
        self.live.read().close();
    }

    fn rewritable(&self) -> Option<&Self> {
        Some(self)
    }
}
