//! Fetches the files that a restore has left: first those that somebody waits for, then the newest. Must never give a file up while a
//! message refers to it.

use std::cmp::Reverse;
use std::error::Error;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_base::ops::disk::DiskWatch;
use holdfast_base::ops::durable_file::remove_durably;
use holdfast_base::ops::tasks::Tasks;
use holdfast_base::ops::{job, restore_purpose};
use holdfast_base::workers;
use holdfast_core::chat::contents::{self, Content};
use holdfast_core::keys::Key;
use holdfast_core::rows::{BackupPlace, Backups};
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_replication::Group;
use holdfast_store::node::Node;
use tokio_util::sync::CancellationToken;

use super::queue::TICK;
use super::{FILE, PendingFiles, Stored, pin};
use crate::Pace;
use crate::crypt::Identity;
use crate::findings;
use crate::limits::{
    BACKUP_NICE, RESTORE_FILE_WORKERS, RESTORE_FILES_SPARE_BYTES, RESTORE_RECHECK_SECONDS, RESTORE_RETRY_SECONDS,
};
use crate::manifest::encrypted_blob_path;
use crate::repository::Repository;
use crate::restore::{RestoreError, file};
use crate::target::{self, Patience};

const RECHECK: Duration = Duration::from_secs(RESTORE_RECHECK_SECONDS);
const DISK_FULL: &str = "the data disk is nearly full";

/// What the fetcher works with.
pub struct FetcherParts {
    /// Knows which files are referenced.
    pub node: Node,
    /// The nodes that must learn of damage.
    pub group: Group,
    /// Where the files go.
    pub blobs: BlobStore,
    /// The data directory.
    pub data: PathBuf,
    /// Its disk.
    pub disk: Arc<DiskWatch>,
    /// Reports a panic.
    pub tasks: Tasks,
    /// Ends the work.
    pub stop: CancellationToken,
}

impl PendingFiles {
    /// Fetches the files on threads of their own, until all are back or `parts.stop`. Called before anything reads `parts.blobs`.
    ///
    /// # Errors
    /// The system gives no thread.
    pub fn spawn(&self, parts: FetcherParts) -> std::io::Result<()> {
        let Some(stored) = self.0.state.lock().stored.clone() else { return Ok(()) };
        parts.blobs.set_restoring(Arc::new(self.clone()));
        let fetcher =
            Fetcher { pending: self.clone(), keys: stored.keys(), stored, parts, running_bytes: AtomicU64::new(0) };
        let work = move || {
            let FetcherParts { tasks, stop, .. } = &fetcher.parts;
            tasks.supervise_thread("restore_files", stop, || fetcher.run());
            fetcher.pending.0.state.lock().is_stopped = true;
        };
        job::spawn("restore-files", 0, work, drop)
    }
}

struct Fetcher {
    pending: PendingFiles,
    stored: Arc<Stored>,
    keys: Vec<Identity>,
    parts: FetcherParts,
    /// The size of the files that are being fetched.
    running_bytes: AtomicU64,
}

/// One pass over the queue, with the repository open.
struct Round {
    repository: Repository,
    pace: Pace,
    /// Ends its threads.
    end: CancellationToken,
}

impl Fetcher {
    fn run(&self) {
        while !self.parts.stop.is_cancelled() {
            let begun = Instant::now();
            match self.attempt() {
                Ok(true) => return,
                Ok(false) => {}
                Err(error) => self.pending.0.state.lock().stall(error.to_string()),
            }
            // A long attempt has fetched files, and the next need not wait.
            std::thread::park_timeout(Duration::from_secs(RESTORE_RETRY_SECONDS).saturating_sub(begun.elapsed()));
        }
    }

    /// Returns whether all files are back.
    fn attempt(&self) -> Result<bool, Box<dyn Error>> {
        let fetched = self.fetch_all();
        // Also without the backup: the file check may have repaired them, or an admin removed them.
        self.drop_settled()?;
        if !self.pending.0.state.lock().entries.is_empty() {
            return fetched.map(|()| false);
        }
        if let Err(error) = self.release_pin() {
            tracing::warn!(%error, backup = self.stored.backup, "the restored backup stays pinned");
        }
        remove_durably(&self.parts.data.join(FILE))?;
        let state = &mut *self.pending.0.state.lock();
        (state.stored, state.stall) = (None, None);
        tracing::info!(backup = self.stored.backup, "all files are restored");
        Ok(true)
    }

    fn release_pin(&self) -> Result<(), Box<dyn Error>> {
        let settings = self.parts.node.projection().row::<Backups>(Key::Backups)?.unwrap_or_default();
        // One repository can have several addresses.
        let has_pin = |place: &BackupPlace| {
            let opened = target::open_with(place, Patience::short()).map(|target| Repository::new(target, true));
            opened.is_ok_and(|repository| pin::is_own(&repository, &self.stored).unwrap_or(false))
        };
        let mut append_only =
            settings.targets.iter().filter(|one| one.append_only).filter_map(|one| one.place.as_ref());
        let is_append_only = append_only.any(has_pin);
        if is_append_only || restore_purpose::is_rehearsal(&self.parts.data) {
            return Ok(());
        }
        Ok(pin::release(&self.stored.open(&self.parts.stop)?, &self.stored)?)
    }

    fn check_pin(&self, repository: &Repository) {
        let is_pinned = !restore_purpose::is_rehearsal(&self.parts.data) && pin::set(repository, &self.stored).is_ok();
        self.pending.0.state.lock().is_pinned = is_pinned;
    }

    fn is_settled(&self, content: &Content) -> Result<bool, ViewError> {
        Ok(self.parts.blobs.has(&BlobHash(content.hash), content.bytes)
            || contents::referenced(self.parts.node.projection(), &content.hash)?.is_none())
    }

    /// Forgets the files that are here, or that nothing refers to.
    fn drop_settled(&self) -> Result<(), ViewError> {
        let all = self.pending.0.state.lock().contents(|_| true);
        for content in all {
            if self.is_settled(&content)? {
                self.pending.0.state.lock().remove(&BlobHash(content.hash));
            }
        }
        Ok(())
    }

    /// Tries each file once. Ends early if the backup or the disk fails.
    fn fetch_all(&self) -> Result<(), Box<dyn Error>> {
        let repository = self.stored.open(&self.parts.stop)?;
        self.check_source(&repository)?;
        let round = Round { repository, pace: Pace::beside(self.parts.node.log()), end: self.parts.stop.child_token() };
        let runtime = tokio::runtime::Handle::current();
        std::thread::scope(|scope| {
            let _ends = round.end.drop_guard_ref();
            for is_for_readers in [true, false].into_iter().flat_map(|kind| [kind; RESTORE_FILE_WORKERS]) {
                let (round, runtime) = (&round, &runtime);
                scope.spawn(move || {
                    let (_entered, _ends) = (runtime.enter(), round.end.drop_guard_ref());
                    self.work(round, is_for_readers);
                });
            }
            self.check_pin(&round.repository);
            self.fill_queue()?;
            self.watch(&round);
            Ok(())
        })
    }

    /// Fails if no file can be fetched now, whatever the attempt at one has said.
    fn check_source(&self, repository: &Repository) -> Result<(), Box<dyn Error>> {
        self.require_room(0)?;
        // As the mount point of a disk that is gone.
        if repository.names()?.is_empty() { Err("it has no backups".into()) } else { Ok(()) }
    }

    /// Fails unless `bytes` fit on the disk and leave room for messages.
    fn require_room(&self, bytes: u64) -> Result<(), Box<dyn Error>> {
        let disk = self.parts.disk.check()?;
        let is_left = disk.free_bytes >= disk.reserve_bytes.saturating_add(RESTORE_FILES_SPARE_BYTES + bytes);
        if is_left && self.parts.node.accepting() { Ok(()) } else { Err(DISK_FULL.into()) }
    }

    /// Another disk at the same path lacks the files too, and that says nothing about them.
    fn require_backup(&self, round: &Round) -> Result<(), Box<dyn Error>> {
        let backup = &self.stored.backup;
        if round.repository.names()?.contains(backup) {
            Ok(())
        } else {
            Err(format!("backup {backup} is not there").into())
        }
    }

    fn fill_queue(&self) -> Result<(), ViewError> {
        self.drop_settled()?;
        let is_due = |failed: Option<Instant>| failed.is_none_or(|at| at.elapsed() >= RECHECK);
        let mut due = {
            let state = self.pending.0.state.lock();
            let due = state.entries.iter().filter(|(_, entry)| is_due(entry.failed));
            Vec::from_iter(due.map(|(hash, entry)| (*hash, entry.errors)))
        };
        if due.len() > 1 {
            let sent = contents::last_sent(self.parts.node.projection())?;
            // Pictures of users and channels are in no message, and on every page.
            due.sort_by_cached_key(|(hash, errors)| (*errors, Reverse(sent.get(&hash.0).copied().unwrap_or(u64::MAX))));
        }
        let mut state = self.pending.0.state.lock();
        if state.entries.values().all(|entry| entry.failed.is_some()) {
            state.stall = None;
        }
        state.queue.clear();
        state.entries.values_mut().for_each(|entry| entry.requested = None);
        state.queue.extend(due.into_iter().map(|(hash, _)| hash));
        state.arrived = Some((Instant::now(), 0));
        self.pending.0.changed.notify_all();
        Ok(())
    }

    /// Returns when the round has nothing left to do.
    fn watch(&self, round: &Round) {
        let mut pinned = Instant::now();
        while !round.end.is_cancelled() {
            std::thread::park_timeout(TICK);
            if pinned.elapsed() >= RECHECK {
                self.check_pin(&round.repository);
                pinned = Instant::now();
            }
            let state = self.pending.0.state.lock();
            if state.queue.is_empty() && state.urgent.is_empty() && state.entries.values().all(|one| !one.is_running) {
                return;
            }
        }
    }

    fn work(&self, round: &Round, is_for_readers: bool) {
        if !is_for_readers {
            workers::step_back(BACKUP_NICE);
        }
        while let Some((content, path)) = self.next(round, is_for_readers) {
            let fetch = || self.fetch(round, (content, &path), is_for_readers);
            let outcome = job::guard(fetch).unwrap_or_else(|| Err(job::PANICKED.into()));
            let is_lost = |error: &(dyn Error + 'static)| {
                error.downcast_ref::<RestoreError>().is_some_and(RestoreError::is_of_a_file)
            };
            let hash = BlobHash(content.hash);
            match outcome {
                Ok(()) => self.note_arrival(round, &hash),
                Err(error) => match self.check_source(&round.repository).and_then(|()| self.require_backup(round)) {
                    Ok(()) if is_lost(&*error) => self.note_loss(round, &hash, &*error),
                    Ok(()) => self.note_stall(round, &hash, &*error),
                    Err(error) => self.note_stall(round, &hash, &*error),
                },
            }
            self.pending.0.changed.notify_all();
        }
    }

    fn note_arrival(&self, round: &Round, hash: &BlobHash) {
        let mut state = self.pending.0.state.lock();
        state.remove(hash);
        // Another thread may just have ended the round with a stall.
        state.stall.take_if(|_| !round.end.is_cancelled());
    }

    fn note_loss(&self, round: &Round, hash: &BlobHash, error: &dyn Error) {
        let is_first = self.pending.0.state.lock().entries.get(hash).is_some_and(|entry| entry.failed.is_none());
        if is_first {
            tracing::error!(%error, blob = %hash, "a file is missing or damaged in the backup");
            findings::report(&self.parts.data, &round.repository, restore_purpose::is_rehearsal(&self.parts.data));
            self.parts.group.share_findings();
        }
        if let Some(entry) = self.pending.0.state.lock().entries.get_mut(hash) {
            (entry.is_running, entry.requested, entry.failed) = (false, None, Some(Instant::now()));
        }
    }

    fn note_stall(&self, round: &Round, hash: &BlobHash, error: &dyn Error) {
        let mut state = self.pending.0.state.lock();
        if let Some(entry) = state.entries.get_mut(hash) {
            (entry.is_running, entry.requested, entry.errors) = (false, None, entry.errors.saturating_add(1));
        }
        state.stall(error.to_string());
        state.queue.clear();
        round.end.cancel();
    }

    /// Waits for a file to fetch. `None`: the round has ended.
    fn next(&self, round: &Round, is_for_readers: bool) -> Option<(Content, String)> {
        let mut state = self.pending.0.state.lock();
        while !round.end.is_cancelled() {
            let queue = if is_for_readers { &mut state.urgent } else { &mut state.queue };
            let Some(hash) = queue.pop_front() else {
                self.pending.0.changed.wait_for(&mut state, TICK);
                continue;
            };
            if let Some(entry) = state.entries.get_mut(&hash).filter(|entry| !entry.is_running) {
                entry.is_running = true;
                let content = Content { hash: hash.0, bytes: entry.bytes };
                return Some((content, encrypted_blob_path(&hash, entry.tag.as_deref())));
            }
        }
        None
    }

    fn fetch(&self, round: &Round, (content, path): (Content, &str), is_urgent: bool) -> Result<(), Box<dyn Error>> {
        if self.is_settled(&content)? {
            return Ok(());
        }
        let running: u64 = self.running_bytes.fetch_add(content.bytes, Ordering::Relaxed) + content.bytes;
        let fetched = self.require_room(running).and_then(|()| self.read(round, (content, path), is_urgent));
        self.running_bytes.fetch_sub(content.bytes, Ordering::Relaxed);
        fetched
    }

    fn read(&self, round: &Round, (content, path): (Content, &str), is_urgent: bool) -> Result<(), Box<dyn Error>> {
        let passed = |bytes| {
            if let Some((_, arrived)) = &mut self.pending.0.state.lock().arrived {
                *arrived += bytes;
            }
            if !is_urgent {
                round.pace.passed(bytes);
            }
        };
        Ok(file::read(round.repository.place(), &self.keys, (path, content), Some(&self.parts.blobs), &passed)?)
    }
}
