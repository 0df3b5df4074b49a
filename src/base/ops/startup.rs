//! Progress of the steps that precede serving and grow with history. It is logged, and published as `run/startup.json` for
//! other processes. Must never fail or slow down the step itself.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use super::durable_file::{create_private_file, write_private};
use super::lockfile;

/// The published progress, relative to the data directory.
pub const FILE: &str = "run/startup.json";
const FAILURE_FILE: &str = "run/start-failure.txt";
/// The least time between two writes of [`FILE`] within one step.
const PUBLISH_INTERVAL: Duration = Duration::from_secs(1);
/// The least time between two log lines. A shorter step logs nothing.
const LOG_INTERVAL: Duration = Duration::from_secs(5);
/// After this long without a report, a directory is forgotten.
const FORGET_AFTER: Duration = Duration::from_secs(3_600);

/// A step of opening a data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Step {
    /// Opening the state store.
    OpenState,
    /// Comparing the stored rows with the state hash.
    VerifyState,
    /// Building the state from a snapshot.
    LoadSnapshot,
    /// Applying records of the log.
    ReplayLog,
}

/// How far a step is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The process that runs it.
    pub pid: u32,
    /// The step.
    pub step: Step,
    /// Work done, in a unit of the step's choice.
    pub done: u64,
    /// All its work; 0 if unknown.
    pub total: u64,
    /// The time that this step still needs at its average rate.
    pub seconds_left: Option<u64>,
}

impl Progress {
    /// Changes whenever the start advances.
    #[must_use]
    pub const fn position(&self) -> (Step, u64) {
        (self.step, self.done)
    }

    /// The share that is done, if the total is known.
    #[must_use]
    pub fn percent(&self) -> Option<u64> {
        self.done.min(self.total).saturating_mul(100).checked_div(self.total)
    }
}

impl std::fmt::Display for Progress {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self.step {
            Step::OpenState => "opening the state",
            Step::VerifyState => "verifying the state",
            Step::LoadSnapshot => "loading a snapshot",
            Step::ReplayLog => "replaying the log",
        })?;
        if let Some(percent) = self.percent() {
            write!(f, ", {percent} %")?;
        }
        match self.seconds_left {
            Some(seconds @ ..120) => write!(f, ", about {seconds} s left"),
            Some(seconds) => write!(f, ", about {} min left", seconds.div_ceil(60)),
            None => Ok(()),
        }
    }
}

/// The running step of one directory.
struct Tracker {
    progress: Progress,
    first_done: u64,
    started: Instant,
    published: Instant,
    logged: Instant,
}

static TRACKERS: Mutex<BTreeMap<PathBuf, Tracker>> = Mutex::new(BTreeMap::new());

/// Reports that `done` of `total` (0: unknown) of a step in the data directory `data` is done. A call costs a lock and a clock
/// reading, so call it per chunk or batch, from any thread.
pub fn report(data: &Path, step: Step, done: u64, total: u64) {
    let mut trackers = TRACKERS.lock();
    let now = Instant::now();
    let Some(tracker) = trackers.get_mut(data).filter(|tracker| tracker.progress.step == step) else {
        let progress = Progress { pid: std::process::id(), step, done, total, seconds_left: None };
        trackers.retain(|_, tracker| now - tracker.published < FORGET_AFTER);
        let tracker = Tracker { progress, first_done: done, started: now, published: now, logged: now };
        trackers.insert(data.to_owned(), tracker);
        publish(data, &progress).ok();
        return;
    };
    (tracker.progress.done, tracker.progress.total) = (done, total);
    if now - tracker.published < PUBLISH_INTERVAL {
        return;
    }
    let advanced = done.saturating_sub(tracker.first_done);
    tracker.progress.seconds_left = (advanced > 0 && total > done)
        .then(|| ((now - tracker.started).as_secs_f64() * (total - done) as f64 / advanced as f64).ceil() as u64);
    tracker.published = now;
    publish(data, &tracker.progress).ok();
    if now - tracker.logged >= LOG_INTERVAL {
        tracker.logged = now;
        tracing::info!(data = %data.display(), "{}", tracker.progress);
    }
}

/// Replaces [`FILE`] without a sync. Fails where `run/` does not exist.
fn publish(data: &Path, progress: &Progress) -> io::Result<()> {
    let path = data.join(FILE);
    let temporary = path.with_extension("tmp");
    std::fs::remove_file(&temporary).ok();
    create_private_file(&temporary)?.write_all(&serde_json::to_vec(progress)?)?;
    std::fs::rename(&temporary, &path)
}

/// Withdraws the progress of `data`, once it is open.
pub fn finish(data: &Path) {
    TRACKERS.lock().remove(data);
    std::fs::remove_file(data.join(FILE)).ok();
}

/// Records for `doctor` why a start has failed; `None`: it has not.
pub fn note_failure(data: &Path, reason: Option<&str>) {
    let path = data.join(FAILURE_FILE);
    drop(reason.map_or_else(|| std::fs::remove_file(&path), |reason| write_private(&path, reason.as_bytes())));
}

/// Why the last start has failed, unless the data directory was changed since, as by a repair.
#[must_use]
pub fn last_failure(data: &Path) -> Option<String> {
    let modified = |name: &str| std::fs::metadata(data.join(name)).and_then(|found| found.modified()).ok();
    let changed = [".", "log", "tls", "pair", "bootstrap", "holdfast.toml"].into_iter().filter_map(modified).max();
    std::fs::read_to_string(data.join(FAILURE_FILE)).ok().filter(|_| changed <= modified(FAILURE_FILE))
}

/// The latest report of this process for a directory at or below `root`.
#[must_use]
pub fn current(root: &Path) -> Option<Progress> {
    let trackers = TRACKERS.lock();
    let below = trackers.iter().filter(|(data, _)| data.starts_with(root)).map(|(_, tracker)| tracker);
    below.max_by_key(|tracker| tracker.published).map(|tracker| tracker.progress)
}

/// What the process that holds the lock of `data` has published.
#[must_use]
pub fn read(data: &Path) -> Option<Progress> {
    let progress: Progress = serde_json::from_slice(&std::fs::read(data.join(FILE)).ok()?).ok()?;
    // Checked first, because probing a free lock could keep a starting server from taking it.
    let is_alive = Path::new("/proc").join(progress.pid.to_string()).exists();
    (is_alive && lockfile::holder(data).ok()? == Some(Some(progress.pid))).then_some(progress)
}
