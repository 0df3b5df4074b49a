//! Starting a node: open the log, open the state or rebuild it, replay what the state lacks, then take writes.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use holdfast_base::ops::startup::{self, Step};
use holdfast_core::entry::{Entry, Origin};
use parking_lot::{Mutex, RwLock};

use super::apply::{Applier, ApplyThread};
use super::fence::Fence;
use super::gate::Gate;
use super::queue::{Queue, Work};
use super::unbound::Unbound;
use super::watermark::{Marks, Watermark};
use super::writer::LogThread;
use super::{EventSink, Node, NodeEvents, Role, Shared, history, loss};
use crate::limits;
use crate::oplog::{LogError, LogOptions, LogReader, LogWriter, RecoveryReport};
use crate::projection::{Applied, OpenOutcome, Opened, Options, Projection, ProjectionError, snapshot};
use crate::test_limits::scaled;

/// What a node is started with.
pub struct NodeOptions {
    /// The data directory; it exists.
    pub data: PathBuf,
    /// The cluster's id.
    pub cluster: [u8; 16],
    /// Who this node is in the log.
    pub origin: Origin,
    /// There is no other data node: everything in the log is committed.
    pub alone: bool,
    /// Who is told what becomes of the log.
    pub events: Arc<dyn NodeEvents>,
    /// Where events go.
    pub sink: Arc<dyn EventSink>,
    /// Who does the work.
    pub execution: Execution,
    /// Stops the process; called once, with the reason.
    pub on_fatal: Arc<dyn Fn(&str) + Send + Sync>,
}

/// Who does the work of the log thread and the apply thread, and what time it is.
#[derive(Clone, Copy, Debug)]
pub enum Execution {
    /// Threads of their own.
    Threads,
    /// Whoever calls the node, before the call returns; the state is kept in memory and log segments are of this size.
    /// For simulations, in which everything has to happen in one order.
    Inline {
        /// Bytes of a log segment.
        segment_bytes: u64,
        /// The node's wall clock, Unix milliseconds.
        now_ms: fn() -> u64,
        /// For how long the log's disk has not answered; zero: it does. Until it does nothing is written.
        disk_waits: fn() -> Duration,
    },
}

impl Execution {
    /// The wall clock, Unix milliseconds.
    pub fn now_ms(self) -> u64 {
        match self {
            Self::Threads => holdfast_base::clock::now_ms(),
            Self::Inline { now_ms, .. } => now_ms(),
        }
    }
}

/// What starting found and did.
#[derive(Debug)]
pub struct StartReport {
    /// What opening the log found.
    pub log: RecoveryReport,
    /// How the state came to be open.
    pub state: OpenOutcome,
    /// The log's last index and the last one that was applied, when that is higher: the records between are lost from the log.
    pub lost: Option<(u64, u64)>,
    /// Entries replayed from the log.
    pub replayed: u64,
    /// How long all of it took.
    pub took: Duration,
}

/// Why a node does not start. Nothing was changed beyond what recovery does.
#[derive(Debug)]
pub enum StartError {
    /// The log cannot be opened or read.
    Log(LogError),
    /// The state can be neither opened nor rebuilt.
    State(ProjectionError),
    /// The state needs entries that the log no longer has, and no snapshot helps.
    Trimmed {
        /// The first entry needed.
        needed: u64,
        /// The first entry there is.
        first: u64,
    },
    /// An entry cannot be applied.
    Replay(String),
    /// The system refused a thread.
    Thread(std::io::Error),
}

impl std::fmt::Display for StartError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Log(error) => error.fmt(f),
            Self::State(error) => error.fmt(f),
            Self::Trimmed { needed, first } => write!(
                f,
                "the state must be rebuilt from log index {needed}, but the log begins at {first} and no snapshot is \
                 good; run `holdfast log mend`, or restore from a backup"
            ),
            Self::Replay(reason) => f.write_str(reason),
            Self::Thread(error) => write!(f, "cannot start a thread: {error}"),
        }
    }
}

impl std::error::Error for StartError {}

impl From<LogError> for StartError {
    fn from(error: LogError) -> Self {
        Self::Log(error)
    }
}

impl Node {
    /// Starts a node as a standby that follows nobody: see [`Node::activate`], [`Node::follow`]. Blocks until the state is
    /// up to date with what is known to be committed: the whole log of a node alone; of others what they had applied.
    ///
    /// # Errors
    /// [`StartError`], with what to do about it.
    pub fn start(options: NodeOptions) -> Result<(Self, StartReport), StartError> {
        let started = Instant::now();
        let mut log_options = LogOptions::new(options.data.join("log"), options.cluster);
        log_options.segment_bytes = scaled(log_options.segment_bytes, 4 << 10);
        if let Execution::Inline { segment_bytes, .. } = options.execution {
            log_options.segment_bytes = segment_bytes;
        }
        let (log, recovery) = open_log(&options, log_options)?;
        if let Some(cut) = &recovery.cut_tail {
            tracing::warn!(
                segment = %cut.path.display(), offset = cut.offset, bytes = cut.bytes, what = cut.what,
                "a torn tail was cut off the log: a write that was never acknowledged"
            );
        }
        let pair_dir = options.events.keeps_watermark().then(|| options.data.join("pair"));
        let mut marks = pair_dir.as_deref().map(Marks::read).unwrap_or_default();
        let opened = open_state(&options, &log, &mut marks)?;
        marks.applied = marks.applied.max(opened.applied);
        let lost = lost_records(&log, marks.applied);
        options.sink.start_from(opened.applied.index);
        let (applied, last) = (opened.applied.index, log.last_index());
        let shared = Arc::new(Shared {
            queue: Queue::default(),
            fence: Fence::default(),
            gate: Gate::default(),
            projection: opened.projection,
            reader: log.reader(),
            role: RwLock::new(Role::Standby),
            role_changed: tokio::sync::watch::Sender::new(Role::Standby),
            epoch: AtomicU64::new(0),
            applied: AtomicU64::new(applied),
            accepting: AtomicBool::new(true),
            new_contents: super::contents::Contents::default(),
            released_contents: super::contents::Contents::default(),
            isolated: AtomicBool::new(false),
            stuck: AtomicBool::new(false),
            level: AtomicU32::new(holdfast_core::command::LEVEL),
            mismatches: AtomicU64::new(0),
            alone: AtomicBool::new(options.alone),
            taking: AtomicBool::new(false),
            disk: super::disk::DiskWait::default(),
            on_fatal: options.on_fatal.clone(),
            consensus: options.events.consensus(),
            leading: AtomicBool::new(false),
            committed: Mutex::new(None),
            execution: options.execution,
            watermark: Watermark::open(pair_dir.as_deref(), marks, log.position().into()),
        });
        shared.fence.lock().alone = options.alone;
        let mut applier = Applier::new(shared.clone(), options.sink.clone());
        let is_in_log =
            || shared.reader.position_at(marks.applied.index).is_ok_and(|at| at.epoch == marks.applied.epoch);
        let known = if options.alone {
            last
        } else if is_in_log() {
            marks.applied.index.max(applied)
        } else {
            applied
        };
        let replayed = replay(&mut applier, &options.data, (applied, known))?;
        shared.watermark.begin(shared.projection.applied());
        shared.gate.commit(known);
        let backlog = (known < last && shared.consensus.is_none()).then_some((known + 1, last));
        let node = Self::with_work(shared, log, (applier, backlog), &options)?;
        let report = StartReport { log: recovery, state: opened.outcome, lost, replayed, took: started.elapsed() };
        Ok((node, report))
    }

    /// Gives the work of the two threads to threads, or to the node itself.
    fn with_work(
        shared: Arc<Shared>,
        log: LogWriter,
        (applier, backlog): (Applier, Option<(u64, u64)>),
        options: &NodeOptions,
    ) -> Result<Self, StartError> {
        let (batches, received) = sync_channel(limits::BATCHES_WAITING_FOLLOWING_MAX);
        *shared.committed.lock() = shared.consensus.as_ref().map(|_| batches.clone());
        let log_thread = LogThread {
            shared: shared.clone(),
            log,
            origin: options.origin,
            events: options.events.clone(),
            batches,
            kept: Work::default(),
        };
        let apply_thread = ApplyThread { applier, batches: received, backlog, kept: None };
        if matches!(options.execution, Execution::Inline { .. }) {
            let inline = Inline { work: Mutex::new((log_thread, apply_thread)), again: AtomicBool::new(false) };
            return Ok(Self { shared, threads: Arc::default(), inline: Some(Arc::new(inline)) });
        }
        let threads: [JoinHandle<()>; 2] =
            [spawn("log", &shared, move || log_thread.run())?, spawn("apply", &shared, move || apply_thread.run())?];
        if let Some(unbound) = Unbound::of(options, &shared.reader) {
            unbound.verify_in_background(options.on_fatal.clone()).map_err(StartError::Thread)?;
        }
        Ok(Self { shared, threads: Arc::new(Mutex::new(threads.into())), inline: None })
    }
}

/// The work of the two threads, done by whoever calls the node.
pub(super) struct Inline {
    work: Mutex<(LogThread, ApplyThread)>,
    /// Something was added while the work was on its way.
    again: AtomicBool,
}

impl Inline {
    /// Does everything that can be done now. A call from within returns at once: the outer one goes on.
    pub(super) fn pump(&self, shared: &Shared) {
        self.again.store(true, Ordering::Relaxed);
        let Some(mut work) = self.work.try_lock() else { return };
        while self.again.swap(false, Ordering::Relaxed) {
            let logged = work.0.turn();
            match work.1.turn() {
                Ok(applied) => self.again.fetch_or(logged || applied, Ordering::Relaxed),
                Err(reason) => {
                    shared.fatal(&reason);
                    return;
                }
            };
        }
    }
}

/// A thread whose panic stops the process: half a write path must not go on.
fn spawn(name: &str, shared: &Arc<Shared>, work: impl FnOnce() + Send + 'static) -> Result<JoinHandle<()>, StartError> {
    let (shared, label) = (shared.clone(), name.to_owned());
    let guarded = move || {
        if std::panic::catch_unwind(std::panic::AssertUnwindSafe(work)).is_err() {
            shared.fatal(&format!("the {label} thread panicked"));
        }
    };
    std::thread::Builder::new().name(name.to_owned()).spawn(guarded).map_err(StartError::Thread)
}

/// Opens the log. A damaged one is opened all the same when the state has applied everything that is missing: then nobody has lost
/// anything yet, and people can work while the node is filled anew or backed up.
fn open_log(options: &NodeOptions, log: LogOptions) -> Result<(LogWriter, RecoveryReport), LogError> {
    match LogWriter::open(log.clone()) {
        Err(damaged @ LogError::Corrupt { .. }) => {
            let applied = match options.execution {
                Execution::Threads => applied_on_disk(&options.data, options.cluster),
                Execution::Inline { .. } => newest_snapshot(&options.data),
            };
            LogWriter::open_behind_damage(log, applied).map_err(|_| damaged)
        }
        opened => opened,
    }
}

/// Up to where the stored state of a node that does not run, or else its newest snapshot, has applied the log.
#[must_use]
pub fn applied_on_disk(data: &Path, cluster: [u8; 16]) -> u64 {
    let state = Options::new(data, cluster, Arc::new(|_| {}));
    // Looking must not make an empty one.
    let opened = if data.join("state").exists() { Projection::open(&state).ok() } else { None };
    opened.map_or_else(|| newest_snapshot(data), |opened| opened.applied.index)
}

/// The index of the newest snapshot; 0: there is none.
fn newest_snapshot(data: &Path) -> u64 {
    let all = snapshot::list_snapshots(&data.join("snapshots")).unwrap_or_default();
    all.last().and_then(|dir| snapshot::read_manifest(dir).ok()).map_or(0, |manifest| manifest.index)
}

/// The log's last index and that of `applied`, if the log has lost records that were applied.
fn lost_records(log: &LogWriter, applied: Applied) -> Option<(u64, u64)> {
    (applied > log.position().into() && applied.index > log.last_index()).then(|| {
        tracing::error!(
            log_ends_at = log.last_index(),
            state_was_at = applied.index,
            "the log has lost records that were acknowledged: the disk damaged its end; check the disk, and restore \
             from a backup if no other node has them"
        );
        (log.last_index(), applied.index)
    })
}

/// Quarantines the state and the snapshots that are of another history than the log. Gives the state as it was, or a rebuilt one.
fn without_other_history(
    opened: Result<Opened, ProjectionError>,
    (options, state): (&NodeOptions, &Options),
    log: &LogReader,
) -> Result<Result<Opened, ProjectionError>, StartError> {
    let failed = |error| StartError::Replay(format!("cannot verify or quarantine the state: {error}"));
    let (data, unbound) = (&options.data, Unbound::of(options, log));
    let (mut foreign, mut foreign_from) = (Vec::new(), None);
    let own = match opened {
        Ok(opened) => {
            let chain = opened.projection.stored_chain().map_err(StartError::State)?;
            let is_contradicted = history::contradicts(log, opened.applied, chain);
            if let Some(unbound) = unbound.as_ref().filter(|_| !is_contradicted) {
                foreign_from = unbound.judge(&opened, chain.is_some()).map_err(failed)?;
            }
            let is_foreign = is_contradicted || foreign_from.is_some_and(|index| opened.applied.index >= index);
            foreign.extend(is_foreign.then(|| (opened.applied, data.join("state"))));
            (!is_foreign).then_some(Ok(opened))
        }
        failed => Some(failed),
    };
    foreign.extend(history::foreign_snapshots(data, log, foreign_from));
    history::quarantine_other_history(data, &foreign).map_err(failed)?;
    if foreign_from.is_some() || !matches!(own, Some(Ok(_))) {
        unbound.map_or(Ok(()), |unbound| unbound.forget()).map_err(failed)?;
    }
    Ok(own.unwrap_or_else(|| Projection::rebuild(state, "the state is of another history than the log")))
}

/// Opens the state; rebuilds it when it is damaged, of another history, or ahead of the log. Only what is durable in the log is ever
/// applied, so a state that is ahead proves that the disk lost records: it is quarantined, after `marks` have recorded the loss.
fn open_state(options: &NodeOptions, log: &LogWriter, marks: &mut Marks) -> Result<Opened, StartError> {
    let on_fatal = options.on_fatal.clone();
    let fatal = Arc::new(move |error: &ProjectionError| on_fatal(&error.to_string()));
    let state = Options::new(&options.data, options.cluster, fatal);
    let (last, first) = (log.last_index(), log.reader().first_index());
    let open = if matches!(options.execution, Execution::Inline { .. }) {
        Projection::open_in_memory_from_snapshots
    } else {
        Projection::open
    };
    let needs_mending = || options.alone && (last == 0 || newest_snapshot(&options.data) > last);
    let opened = match without_other_history(open(&state), (options, &state), &log.reader())? {
        Ok(opened) if opened.applied.index > last && !needs_mending() => {
            let (ahead, chain) = (opened.applied, opened.projection.stored_chain().map_err(StartError::State)?);
            drop(opened);
            (marks.durable, marks.applied) = (marks.durable.max(ahead), marks.applied.max(ahead));
            let stored =
                if options.events.keeps_watermark() { marks.store(&options.data.join("pair")) } else { Ok(()) };
            stored
                .and_then(|()| loss::quarantine_state(&options.data, (ahead, chain), last))
                .map_err(|error| StartError::Replay(format!("cannot quarantine the state: {error}")))?;
            let reason = format!("the state is at index {}, beyond the log's end {last}", ahead.index);
            Projection::rebuild(&state, &reason).map_err(StartError::State)?
        }
        // Somebody deleted the state, which is always safe: the log may have been trimmed below a snapshot.
        Ok(opened) if last > 0 && opened.applied.index + 1 < first => {
            let reason = format!("the state is at index {}, the log begins at {first}", opened.applied.index);
            drop(opened);
            Projection::rebuild(&state, &reason).map_err(StartError::State)?
        }
        Ok(opened) if is_behind_damage(&opened, log, &options.data) => {
            drop(opened);
            Projection::rebuild(&state, "the log is damaged after the state").map_err(StartError::State)?
        }
        Ok(opened) => opened,
        Err(damage) if damage.is_rebuildable() => {
            Projection::rebuild(&state, &damage.to_string()).map_err(StartError::State)?
        }
        Err(error) => return Err(StartError::State(error)),
    };
    let needed = opened.applied.index + 1;
    if last > 0 && needed < first {
        return Err(StartError::Trimmed { needed, first });
    }
    if opened.applied.index > last {
        return Err(StartError::Replay(format!(
            "the log has lost its records after {last}, but the state has them up to {}: run `holdfast log mend` to continue from it",
            opened.applied.index
        )));
    }
    opened.projection.bind_log(log.reader());
    Ok(opened)
}

/// Whether the state needs damaged records that the newest snapshot includes.
fn is_behind_damage(opened: &Opened, log: &LogWriter, data: &Path) -> bool {
    let last = log.reader().damage().known().and_then(|found| found.gaps.iter().map(|gap| gap.last).max());
    last.is_some_and(|last| opened.applied.index < last && last <= newest_snapshot(data))
}

/// Applies the entries after `range.0` up to `range.1`; returns how many. Reading, which verifies every record, has a
/// thread of its own: the two halves cost about the same, and a start should not take longer than it must.
fn replay(applier: &mut Applier, data: &Path, range: (u64, u64)) -> Result<u64, StartError> {
    let (applied, last) = range;
    if applied >= last {
        return Ok(0);
    }
    let entries = applier.shared.reader.clone().read_from(applied + 1)?.take((last - applied) as usize);
    let (chunks, received) = sync_channel(limits::REPLAY_CHUNKS_WAITING_MAX);
    let reader = std::thread::Builder::new()
        .name("replay-read".to_owned())
        .spawn(move || read_ahead(entries, &chunks))
        .map_err(StartError::Thread)?;
    let mut wakes = Vec::new();
    let mut events = Vec::new();
    let mut count = 0;
    for chunk in received {
        for entry in chunk? {
            applier.apply(&entry, &mut events).map_err(StartError::Replay)?;
            count += 1;
        }
        let index = applied + count;
        applier.commit(index).map_err(StartError::Replay)?;
        applier.sink.publish(&events, index, &mut wakes);
        events.clear();
        startup::report(data, Step::ReplayLog, count, last - applied);
    }
    if reader.join().is_err() {
        return Err(StartError::Replay("the thread that reads the log panicked".to_owned()));
    }
    applier.sink.publish(&events, last, &mut wakes);
    Ok(count)
}

/// Hands the entries on in chunks, until the end, the first error, or until nobody wants more.
fn read_ahead(
    entries: impl Iterator<Item = Result<Entry, LogError>>,
    chunks: &SyncSender<Result<Vec<Entry>, LogError>>,
) {
    let mut chunk = Vec::with_capacity(limits::REPLAY_CHUNK_ENTRIES);
    for entry in entries {
        match entry {
            Ok(entry) => chunk.push(entry),
            Err(error) => {
                // What is good before the damage is applied first, then the damage is told.
                if chunks.send(Ok(chunk)).is_ok() {
                    drop(chunks.send(Err(error)));
                }
                return;
            }
        }
        if chunk.len() == limits::REPLAY_CHUNK_ENTRIES {
            let full = std::mem::replace(&mut chunk, Vec::with_capacity(limits::REPLAY_CHUNK_ENTRIES));
            if chunks.send(Ok(full)).is_err() {
                return;
            }
        }
    }
    drop(chunks.send(Ok(chunk)));
}
