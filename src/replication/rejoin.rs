//! What a node does to its own log before it starts, when the last run found that it must: put a diverged tail into
//! quarantine and cut it off, or let a finished bootstrap take the place of the old log. Runs before the node opens, so
//! that nothing reads or writes meanwhile; every step can be repeated after a crash.
//!
//! Must never remove a record that is not durable in quarantine before, and never cut below the fork: the witness elects
//! without seeing logs.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_base::ops::durable_file::{
    create_private_dir, create_private_file, remove_durably, sync_dir, write_private,
};
use holdfast_core::entry::Origin;
use holdfast_store::last_copy::{self, Evidence};
use holdfast_store::node::{Execution, forget_watermark};
use holdfast_store::oplog::{self, ArchiveHeader, LogError, LogOptions, LogWriter};
use holdfast_store::projection::{Options, Projection, snapshot};
use holdfast_store::test_limits::scaled;
use serde::{Deserialize, Serialize};

use super::fork::{self, Verdict};
use super::quarantine::{self, Tail};

/// Why the log could not be brought into order. Nothing is lost: the next start tries again.
#[derive(Debug, thiserror::Error)]
#[error("the log could not be brought into line with the active node's: {0}")]
pub struct RejoinError(String);

pub(super) fn failed(error: impl std::fmt::Display) -> RejoinError {
    RejoinError(error.to_string())
}

/// The order that a running node leaves for its next start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RewindOrder {
    /// The first index that differs from the active's log.
    pub(super) fork: u64,
}

/// What a finished bootstrap leaves for the next start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct BootstrapReady {
    /// The snapshot's index.
    pub(super) index: u64,
    /// Of a member of a cluster: its last applied record. Raft may discard what follows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) committed: Option<u64>,
}

/// Who the node is, and with what the log was written.
#[derive(Clone, Debug)]
pub struct Place {
    /// The data directory.
    pub data: PathBuf,
    /// The cluster's id.
    pub cluster: [u8; 16],
    /// Who this node is in the log.
    pub origin: Origin,
    /// Who does the work.
    pub execution: Execution,
}

impl Place {
    pub(super) fn log_options(&self) -> LogOptions {
        let mut options = LogOptions::new(self.data.join("log"), self.cluster);
        options.segment_bytes = scaled(options.segment_bytes, 4 << 10);
        if let Some(bytes) = self.segment_bytes() {
            options.segment_bytes = bytes;
        }
        options
    }

    /// The size of log segments in a simulation; `None` outside of one.
    pub(super) const fn segment_bytes(&self) -> Option<u64> {
        match self.execution {
            Execution::Inline { segment_bytes, .. } => Some(segment_bytes),
            Execution::Threads => None,
        }
    }

    pub(super) fn rewind_order(&self) -> PathBuf {
        self.data.join("pair").join("rewind.json")
    }

    pub(super) fn bootstrap(&self) -> PathBuf {
        self.data.join("bootstrap")
    }

    pub(super) fn bootstrap_ready(&self) -> PathBuf {
        self.bootstrap().join("ready.json")
    }

    pub(super) fn bootstrap_verdict(&self) -> PathBuf {
        self.bootstrap().join("verdict.json")
    }

    /// Where the state at a fork is rebuilt.
    pub(super) fn fork_scratch(&self) -> PathBuf {
        self.bootstrap().join("fork")
    }

    /// Exists after a rewind found no state at the fork: the node then needs a snapshot.
    pub(super) fn refill_marker(&self) -> PathBuf {
        self.data.join("pair").join("refill")
    }

    fn state_options(&self) -> Options {
        // A failing store shows in the calls themselves; nothing else runs that would have to be stopped.
        Options::new(&self.data, self.cluster, Arc::new(|_| {}))
    }
}

/// Leaves the order to cut the log before `fork`. The process has to start again for it.
pub(super) fn order_rewind(place: &Place, fork: u64) -> std::io::Result<()> {
    write_json(&place.rewind_order(), &RewindOrder { fork })
}

pub(super) fn write_json(path: &Path, value: &impl Serialize) -> std::io::Result<()> {
    let bytes = serde_json::to_vec(value).map_err(std::io::Error::other)?;
    write_private(path, &bytes)
}

pub(super) fn read_json<T: for<'a> Deserialize<'a>>(path: &Path) -> Result<Option<T>, RejoinError> {
    match std::fs::read(path) {
        Ok(bytes) => {
            serde_json::from_slice(&bytes).map(Some).map_err(|e| RejoinError(format!("{}: {e}", path.display())))
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(RejoinError(format!("{}: {error}", path.display()))),
    }
}

/// Carries out what the last run left to do. Returns what an operator should know of it.
///
/// # Errors
/// [`RejoinError`]: the node must not start on this log.
pub fn settle(place: &Place) -> Result<Vec<String>, RejoinError> {
    let mut told = Vec::new();
    if let Some(ready) = read_json::<BootstrapReady>(&place.bootstrap_ready())? {
        told.extend(swap_in(place, ready)?);
    }
    if let Some(order) = read_json::<RewindOrder>(&place.rewind_order())? {
        told.extend(rewind(place, order)?);
    }
    told.extend(super::cluster::founding::settle(place)?);
    Ok(told)
}

/// Puts the tail into quarantine, cuts it off, brings the state to the record before the fork, and works out there what
/// has to be proposed again.
fn rewind(place: &Place, order: RewindOrder) -> Result<Option<String>, RejoinError> {
    let Some(state) = fork::state_before(place, order.fork)? else {
        tracing::error!(fork = order.fork, "the state at the fork cannot be rebuilt, so the log is not cut");
        write_private(&place.refill_marker(), b"").map_err(failed)?;
        return remove_durably(&place.rewind_order()).map(|()| None).map_err(failed);
    };
    let tails = archive(place, order.fork)?;
    for tail in &tails {
        last_copy::guard("the diverged tail", Evidence::Quarantined(&tail.archive())).map_err(failed)?;
    }
    if !tails.is_empty() {
        fork::withdraw_tails_after(place, order.fork)?;
    }
    // After `log mend` the record at the fork is lost, which the node must remember.
    if tails.first().is_some_and(|tail| tail.fork == order.fork) {
        forget_watermark(&place.data.join("pair")).map_err(failed)?;
    }
    if place.data.join("log").is_dir() {
        match oplog::cut_after(&place.log_options(), order.fork - 1) {
            Ok(cut) if cut.before.index < order.fork => {}
            Ok(cut) => {
                let records = cut.before.index + 1 - order.fork;
                tracing::warn!(fork = order.fork, records, "the log was cut before the fork");
            }
            // An earlier try has cut it, or it never came so far.
            Err(LogError::NotInLog { .. }) => {}
            Err(LogError::Corrupt { .. }) if !super::mending::has_other_node(&place.data, place.origin.node) => {
                super::rebase::begin_log_after(place, &state).map_err(failed)?;
            }
            Err(error @ LogError::Corrupt { .. }) => {
                // It was damaged since. The running node finds the fork again, and then all of its log is replaced.
                tracing::error!(%error, "the log cannot be cut before the fork");
                return remove_durably(&place.rewind_order()).map(|()| None).map_err(failed);
            }
            Err(error) => return Err(failed(error)),
        }
    }
    // An earlier try may have cut the log already and not come further.
    let unplanned = quarantine::without_items(&place.data).map_err(failed)?;
    if let Some(first) = unplanned.iter().find(|tail| tail.fork >= order.fork) {
        let mut pieces = quarantine::tails(&place.data).map_err(failed)?;
        pieces.retain(|piece| piece == first || piece.fork >= first.fork + first.records && !piece.is_salvaged());
        fork::plan_merge(place, &state, &pieces)?;
    }
    state.close().map_err(failed)?;
    remove_snapshots_beyond(place, order.fork - 1)?;
    install_fork_state(place).map_err(failed)?;
    remove_durably(&place.rewind_order()).map_err(failed)?;
    Ok(told(&tails, |records, dir| {
        format!(
            "{records} records from index {} on were moved to {dir}, and those that are missing are resubmitted",
            order.fork
        )
    }))
}

/// A sentence about tails: how many records, and where they are.
fn told(tails: &[Tail], sentence: impl FnOnce(u64, std::path::Display<'_>) -> String) -> Option<String> {
    let first = tails.first()?;
    let dir = if tails.len() == 1 { Some(first.dir.as_path()) } else { first.dir.parent() };
    Some(sentence(tails.iter().map(|tail| tail.records).sum(), dir.unwrap_or(&first.dir).display()))
}

/// Writes the records from `fork` on into quarantine. None when the log has none (any more); several when it is damaged between them.
pub(super) fn archive(place: &Place, fork: u64) -> Result<Vec<Tail>, RejoinError> {
    if !place.data.join("log").is_dir() {
        return Ok(Vec::new());
    }
    let log = match LogWriter::open(place.log_options()) {
        Err(LogError::Corrupt { .. }) => return archive_pieces(place, fork),
        opened => opened.map_err(failed)?.0,
    };
    if log.last_index() < fork {
        return Ok(Vec::new());
    }
    let reader = log.reader();
    reader.examine(fork).map_err(failed)?;
    if reader.damage().known().is_some() {
        return archive_pieces(place, fork);
    }
    let fork = fork.max(reader.first_index());
    let tail = quarantine::new_tail(&place.data, (fork, log.position()));
    keep(place, &tail, |file| oplog::archive_tail(&reader, fork, file))?;
    Ok(vec![tail])
}

/// The same for a damaged log: everything that can still be read of it is kept, each piece as a tail of its own.
fn archive_pieces(place: &Place, fork: u64) -> Result<Vec<Tail>, RejoinError> {
    let dir = place.data.join("log");
    let (pieces, gaps) = match oplog::pieces(&dir, fork) {
        Err(LogError::NotInLog { .. }) => return Ok(Vec::new()),
        found => found.map_err(failed)?,
    };
    for gap in gaps {
        tracing::error!(records = gap.records(), "records that only this node had are lost: {gap}");
    }
    let mut tails = Vec::new();
    for piece in &pieces {
        let tail = quarantine::new_tail(&place.data, (piece.first, piece.end));
        keep(place, &tail, |file| oplog::archive_piece(&dir, (place.cluster, piece), file))?;
        tails.push(tail);
    }
    Ok(tails)
}

/// Writes a tail's archive, durably, unless an earlier try came this far.
fn keep(
    place: &Place,
    tail: &Tail,
    write: impl FnOnce(&mut dyn Write) -> Result<ArchiveHeader, LogError>,
) -> Result<(), RejoinError> {
    let path = tail.archive();
    if path.exists() {
        return Ok(());
    }
    create_private_dir(&tail.dir).map_err(failed)?;
    let temporary = path.with_extension("tmp");
    drop(std::fs::remove_file(&temporary));
    let mut file = std::io::BufWriter::new(create_private_file(&temporary).map_err(failed)?);
    write(&mut file).map_err(failed)?;
    file.flush().map_err(failed)?;
    file.into_inner().map_err(failed)?.sync_all().map_err(failed)?;
    std::fs::rename(&temporary, &path).map_err(failed)?;
    sync_dir(&tail.dir).map_err(failed)?;
    sync_dir(&place.data.join("quarantine")).map_err(failed)
}

/// Replaces the state by the one at the fork, if that had to be rebuilt.
fn install_fork_state(place: &Place) -> std::io::Result<()> {
    let (scratch, state) = (place.fork_scratch(), place.data.join("state"));
    if scratch.join("state").exists() {
        if state.exists() {
            std::fs::remove_dir_all(&state)?;
        }
        std::fs::rename(scratch.join("state"), state)?;
        sync_dir(&place.data)?;
    }
    std::fs::remove_dir_all(place.bootstrap())
}

/// Snapshots of the diverged history would bring it back.
fn remove_snapshots_beyond(place: &Place, last: u64) -> Result<(), RejoinError> {
    for dir in snapshot::list_snapshots(&place.data.join("snapshots")).map_err(failed)? {
        if snapshot::read_manifest(&dir).is_ok_and(|manifest| manifest.index > last) {
            std::fs::remove_dir_all(&dir).map_err(failed)?;
        }
    }
    Ok(())
}

/// Lets the finished bootstrap take the place of the log. From the moment that `ready.json` is durable it is decided; a
/// crash on the way is completed by the next start.
fn swap_in(place: &Place, ready: BootstrapReady) -> Result<Option<String>, RejoinError> {
    let (bootstrap, log) = (place.bootstrap(), place.data.join("log"));
    let (new_log, old_log) = (bootstrap.join("log"), bootstrap.join("old-log"));
    let end = || remove_durably(&place.bootstrap_ready()).and_then(|()| std::fs::remove_dir_all(&bootstrap));
    let mut notice = None;
    if new_log.is_dir() {
        let verdict = Verdict::reach(place, ready)?;
        if matches!(verdict, Verdict::Ahead) {
            tracing::warn!(index = ready.index, "the snapshot ends before this node's log, and is not installed");
            return end().map(|()| None).map_err(failed);
        }
        notice = verdict.clear_the_way(place)?;
        if log.is_dir() {
            drop(std::fs::remove_dir_all(&old_log));
            std::fs::rename(&log, &old_log).map_err(failed)?;
        }
        std::fs::rename(&new_log, &log).map_err(failed)?;
        sync_dir(&bootstrap).map_err(failed)?;
        sync_dir(&place.data).map_err(failed)?;
    }
    install_state(place, ready.index)?;
    remove_durably(&place.rewind_order()).map_err(failed)?;
    remove_durably(&place.refill_marker()).and_then(|()| end()).map_err(failed)?;
    tracing::info!(index = ready.index, "the bootstrap is complete");
    Ok(notice)
}

/// Removes the state of an earlier attempt. That may still be loading, so the returned lock keeps attempts apart.
fn clear_prepared_state(place: &Place) -> Result<parking_lot::MutexGuard<'static, ()>, RejoinError> {
    static PREPARING: parking_lot::Mutex<()> = parking_lot::Mutex::new(());
    let (lock, state) = (PREPARING.lock(), place.bootstrap().join("state"));
    if state.exists() {
        std::fs::remove_dir_all(&state).map_err(failed)?;
    }
    Ok(lock)
}

/// Verifies a received snapshot that will be loaded at the next start.
pub(super) fn verify_received(place: &Place, dir: &Path) -> Result<(), RejoinError> {
    drop(clear_prepared_state(place)?);
    snapshot::verify_snapshot(dir).map(drop).map_err(failed)
}

/// Makes the state from a received snapshot beside the one in use, which verifies the snapshot too.
pub(super) fn prepare_state(place: &Place, snapshot: &Path) -> Result<(), RejoinError> {
    let _lock = clear_prepared_state(place)?;
    let options = Options::new(&place.bootstrap(), place.cluster, Arc::new(|_| {}));
    Projection::open_from_snapshot(&options, snapshot).and_then(|opened| opened.projection.close()).map_err(failed)
}

/// Moves the received snapshot to the others and makes the state from it.
fn install_state(place: &Place, index: u64) -> Result<(), RejoinError> {
    let name = format!("{index:020}");
    let (from, snapshots) = (place.bootstrap().join("snapshots").join(&name), place.data.join("snapshots"));
    let to = snapshots.join(&name);
    create_private_dir(&snapshots).map_err(failed)?;
    if from.is_dir() {
        for old in snapshot::list_snapshots(&snapshots).map_err(failed)? {
            std::fs::remove_dir_all(&old).map_err(failed)?;
        }
        std::fs::rename(&from, &to).map_err(failed)?;
        sync_dir(&snapshots).map_err(failed)?;
    }
    if matches!(place.execution, Execution::Inline { .. }) {
        return Ok(()); // made from the snapshot at every start
    }
    let state = place.data.join("state");
    if state.exists() {
        std::fs::remove_dir_all(&state).map_err(failed)?;
    }
    if holdfast_store::node::applied_on_disk(&place.bootstrap(), place.cluster) == index {
        std::fs::rename(place.bootstrap().join("state"), &state).map_err(failed)?;
        return sync_dir(&place.data).map_err(failed);
    }
    let opened = Projection::open_from_snapshot(&place.state_options(), &to).map_err(failed)?;
    opened.projection.close().map_err(failed)
}
