//! A quarantine or a data directory as the source of a merge. It is only read: a state is copied before it is opened.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use data_encoding::HEXLOWER;
use holdfast_base::ops::tree::{bytes_in, copy_tree};
use holdfast_core::retention::manifest::Manifest;
use holdfast_store::oplog::{self, ArchiveHeader, LogError, RecordPosition};
use holdfast_store::projection::{Options, Projection, ProjectionError, snapshot};

use super::history::{Contents, History};
use super::replay::{Replay, records};
use super::{Job, MergeReason, Result, other_installation};
use crate::restore::fetch::Stage;
use crate::restore::renumber::Renumbered;
use crate::restore::{RestoreError, check_room};

const TAIL: &str = "tail.jsonl";
/// A state is about this many times as large as its snapshot.
const STATE_PER_SNAPSHOT: u64 = 3;

/// A log with its state and snapshots. Any of them may be missing.
#[derive(Clone, PartialEq)]
struct NodeData {
    log: PathBuf,
    state: PathBuf,
    snapshots: Vec<PathBuf>,
}

/// What a directory holds.
#[derive(Default)]
struct Parts {
    nodes: Vec<NodeData>,
    /// The archives of diverged tails.
    tails: Vec<PathBuf>,
}

fn subdirectories(dir: &Path) -> Vec<PathBuf> {
    let mut found: Vec<PathBuf> = dir.read_dir().into_iter().flatten().flatten().map(|entry| entry.path()).collect();
    found.retain(|path| path.is_dir());
    found.sort();
    found
}

/// A quarantine adds `+` to a name that it has already. That of a state has its snapshots beside it.
fn node_data(dir: &Path, suffix: &str) -> Option<NodeData> {
    let [log, state, folder] = ["log", "state", "snapshots"].map(|name| dir.join(format!("{name}{suffix}")));
    let mut snapshots = snapshot::list_snapshots(&folder).unwrap_or_default();
    if suffix.is_empty() {
        snapshots.extend(snapshot::list_snapshots(dir).unwrap_or_default());
    }
    (log.is_dir() || state.is_dir() || !snapshots.is_empty()).then_some(NodeData { log, state, snapshots })
}

impl Parts {
    /// Adds one directory, without the quarantine in it.
    fn add(&mut self, dir: &Path) {
        self.nodes.extend((0..).map_while(|repeats| node_data(dir, &"+".repeat(repeats))));
        // A note on records that were not merged names their tails, which are beside it.
        let reason = fs::read_to_string(dir.join("reason.txt")).unwrap_or_default();
        let mut named = dir.parent().filter(|_| !reason.is_empty()).map(subdirectories).unwrap_or_default();
        named.retain(|other| other.file_name().is_some_and(|name| reason.contains(&*name.to_string_lossy())));
        for tail in [vec![dir.to_owned()], subdirectories(dir), named].concat().iter().map(|dir| dir.join(TAIL)) {
            if tail.is_file() && !self.tails.contains(&tail) {
                self.tails.push(tail);
            }
        }
    }

    fn of(dir: &Path) -> Self {
        let mut parts = Self::default();
        parts.add(dir);
        let quarantine = if dir.ends_with("quarantine") { dir.to_owned() } else { dir.join("quarantine") };
        subdirectories(&quarantine).iter().for_each(|kept| parts.add(kept));
        parts
    }
}

/// Whether a directory has anything that can be merged. Blocks.
#[must_use]
pub fn is_source(dir: &Path) -> bool {
    let Parts { nodes, tails } = Parts::of(dir);
    // A backup repository has snapshots too, but its log is not a node's.
    !dir.join("manifests").is_dir() && (!nodes.is_empty() || !tails.is_empty())
}

/// Whether a log has no readable segment. Its last records are in no state or snapshot, so that must not pass for an empty log.
fn is_unreadable(log: &Path) -> bool {
    !matches!(oplog::cluster_of(log), Ok(Some(_))) && records(log, 1).next().is_none()
}

pub(super) fn merge(job: &mut Job<'_>, dir: &Path, scratch: &Path) -> Result<()> {
    let (own, cluster) = (Parts::of(dir), job.options.cluster);
    for node in own.nodes.iter().filter(|node| node.log.is_dir()) {
        if oplog::cluster_of(&node.log)?.is_some_and(|found| found != cluster) {
            return Err(other_installation());
        }
    }
    let headers = own.tails.iter().filter_map(|path| header_of(path));
    if headers.into_iter().any(|header| header.cluster != cluster) {
        return Err(other_installation());
    }
    // A quarantine may have only a state, but a data directory always has a log.
    let expected = ["tls", "blobs", "quarantine"].iter().any(|name| dir.join(name).is_dir()).then(|| dir.join("log"));
    let has_files = |log: &Path| log.read_dir().is_ok_and(|mut files| files.next().is_some());
    let mut logs: BTreeSet<&PathBuf> = own.nodes.iter().map(|node| &node.log).filter(|log| has_files(log)).collect();
    logs.extend(&expected);
    let unreadable = logs.into_iter().filter(|log| is_unreadable(log)).count();
    job.report.totals.leave_out(MergeReason::Unreadable, unreadable as u64);
    // A quarantine leaves its files, and the records before a tail, in its data directory.
    let owner = dir.ancestors().find(|path| path.ends_with("quarantine")).and_then(Path::parent);
    let mut around = Parts::default();
    for other in [Some(dir), owner, Some(job.options.data.as_path())].into_iter().flatten().map(Parts::of) {
        around.nodes.extend(other.nodes);
        around.tails.extend(other.tails);
    }
    let blobs: Vec<PathBuf> = [Some(dir), owner].into_iter().flatten().map(|dir| dir.join("blobs")).collect();
    let mut reader = Reader { job, scratch, around, blobs };
    own.nodes.iter().try_for_each(|node| reader.merge_node(node))?;
    own.tails.iter().try_for_each(|tail| reader.merge_tail(tail))
}

fn header_of(tail: &Path) -> Option<ArchiveHeader> {
    oplog::read_archive(tail).ok().map(|archive| *archive.header())
}

fn tail_records(tail: &Path) -> impl Iterator<Item = holdfast_core::entry::Entry> + use<> {
    oplog::read_archive(tail).into_iter().flatten().map_while(std::result::Result::<_, LogError>::ok)
}

/// Builds one state after the other in the scratch directory, and merges each.
struct Reader<'a, 'b> {
    job: &'a mut Job<'b>,
    scratch: &'a Path,
    /// Where the records before a tail may be.
    around: Parts,
    blobs: Vec<PathBuf>,
}

impl Reader<'_, '_> {
    fn merge_node(&mut self, node: &NodeData) -> Result<()> {
        self.job.progress(Stage::Opening, 0, 0)?;
        if node.state.is_dir() {
            match self.copy_state(&node.state)? {
                Some(state) if continues(&node.log, &state) => return self.merge_log(Replay::exact(state), node),
                Some(state) => self.merge_replay(Replay::exact(state))?,
                None if node.log.is_dir() => {}
                None => self.job.report.totals.leave_out(MergeReason::Unreadable, 1),
            }
        }
        for dir in node.snapshots.iter().rev() {
            if let Some(state) = self.load(Some(dir))?.filter(|state| continues(&node.log, state)) {
                return self.merge_log(Replay::exact(state), node);
            }
        }
        let Some(first) = records(&node.log, 1).next() else {
            let is_lost = !node.snapshots.is_empty() || node.log.is_dir() && node.state.is_dir();
            self.job.report.totals.leave_out(MergeReason::Unreadable, is_lost.into());
            return Ok(());
        };
        let replay = match self.base_of_log(&node.log, first.index)? {
            Some(state) => Replay::exact(state),
            None => Replay::unplaced(self.current_state()?),
        };
        self.merge_log(replay, node)
    }

    /// An empty state for a whole log, or a snapshot of another directory that lies on this log.
    fn base_of_log(&self, log: &Path, first: u64) -> Result<Option<Projection>> {
        if first == 1 {
            return self.load(None);
        }
        for dir in self.around.nodes.iter().flat_map(|node| &node.snapshots) {
            let Ok(manifest) = snapshot::read_manifest(dir) else { continue };
            let chain = oplog::chain_hash_after(log, manifest.index).ok().flatten();
            if chain.is_some_and(|chain| HEXLOWER.encode(&chain) == manifest.chain)
                && let Some(state) = self.load(Some(dir))?
            {
                return Ok(Some(state));
            }
        }
        Ok(None)
    }

    fn merge_log(&mut self, mut replay: Replay, node: &NodeData) -> Result<()> {
        replay.apply_log(self.job, &node.log)?;
        self.merge_replay(replay)
    }

    fn merge_tail(&mut self, tail: &Path) -> Result<()> {
        self.job.progress(Stage::Opening, 0, 0)?;
        let Some(header) = header_of(tail) else {
            self.job.report.totals.leave_out(MergeReason::Unreadable, 1);
            return Ok(());
        };
        let mut replay = match self.state_after(header.before)? {
            Some(state) => Replay::exact(state),
            None => Replay::unplaced(self.current_state()?),
        };
        let mut unread = (header.last + 1).saturating_sub(header.fork);
        for entry in tail_records(tail) {
            replay.apply(self.job, &entry)?;
            unread = unread.saturating_sub(1);
        }
        replay.unreadable += unread;
        self.merge_replay(replay)
    }

    fn merge_replay(&mut self, replay: Replay) -> Result<()> {
        let totals = &mut self.job.report.totals;
        totals.leave_out(MergeReason::RecordsUnplaced, replay.unplaced);
        totals.leave_out(MergeReason::Unreadable, replay.unreadable);
        let (contents, live) = (Contents::Directories(&self.blobs), self.job.live.projection());
        let state = Renumbered::of_rows(&replay.state, replay.written.as_ref(), live, holdfast_base::clock::now_ms())?;
        let mut history = History::new(&state, contents, &Manifest::default(), live)?;
        history.maybe_deleted = replay.maybe_deleted.iter().map(|id| state.id(*id)).collect();
        self.job.merge_history(&history)
    }

    /// The state after a record, from a log or another tail that is proven to have it.
    fn state_after(&self, record: RecordPosition) -> Result<Option<Projection>> {
        if record.index == 0 {
            return self.load(None);
        }
        for node in &self.around.nodes {
            let is_snapshot = |dir: &PathBuf| {
                snapshot::read_manifest(dir).is_ok_and(|manifest| manifest.chain == HEXLOWER.encode(&record.chain))
            };
            if (oplog::chain_hash_after(&node.log, record.index).is_ok_and(|chain| chain == Some(record.chain))
                || node.snapshots.iter().any(is_snapshot))
                && let Some(state) = self.state_at(node, record.index)?
            {
                return Ok(Some(state));
            }
        }
        // One node writes an index only once in an epoch.
        let has_it = |tail: &Path| tail_records(tail).any(|it| (it.index, it.epoch) == (record.index, record.epoch));
        for tail in &self.around.tails {
            if let Some(header) = header_of(tail).filter(|header| header.fork <= record.index && has_it(tail))
                && let Some(state) = self.state_after(header.before)?
            {
                return Replay::exact(state).advance(self.job, tail_records(tail), record.index);
            }
        }
        Ok(None)
    }

    fn state_at(&self, node: &NodeData, index: u64) -> Result<Option<Projection>> {
        let is_before = |dir: &&PathBuf| snapshot::read_manifest(dir).is_ok_and(|manifest| manifest.index <= index);
        for base in node.snapshots.iter().rev().filter(is_before).map(|dir| Some(dir.as_path())).chain([None]) {
            let Some(state) = self.load(base)?.filter(|state| continues(&node.log, state)) else { continue };
            let rest = records(&node.log, state.applied().index + 1);
            if let Some(state) = Replay::exact(state).advance(self.job, rest, index)? {
                return Ok(Some(state));
            }
        }
        Ok(None)
    }

    /// A copy of the running server's state, which must not change under the records that are applied to it.
    fn current_state(&self) -> Result<Projection> {
        let index = self.job.live.applied_index();
        let found = node_data(&self.job.options.data, "").map(|node| self.state_at(&node, index)).transpose()?;
        let text = "this node's own state cannot be rebuilt from its snapshots and log".to_owned();
        found.flatten().ok_or(RestoreError::Refused { code: "merge_no_base", text })
    }

    /// Empties the place of the state. The one before it has been dropped.
    fn make_room(&self, bytes: u64) -> Result<Options> {
        let state = self.scratch.join("state");
        if state.exists() {
            fs::remove_dir_all(&state).map_err(RestoreError::io("remove", &state))?;
        }
        check_room(self.scratch, bytes)?;
        Ok(Options::new(self.scratch, self.job.options.cluster, Arc::new(|_| {})))
    }

    /// The state of a snapshot, or an empty one. `None`: the snapshot is damaged.
    fn load(&self, snapshot: Option<&Path>) -> Result<Option<Projection>> {
        let options = self.make_room(snapshot.map_or(0, bytes_in) * STATE_PER_SNAPSHOT)?;
        let opened =
            snapshot.map_or_else(|| Projection::open(&options), |dir| Projection::open_from_snapshot(&options, dir));
        usable(opened.map(|opened| opened.projection))
    }

    /// `None`: the state is damaged.
    fn copy_state(&self, state: &Path) -> Result<Option<Projection>> {
        let options = self.make_room(bytes_in(state))?;
        copy_tree(state, &self.scratch.join("state")).map_err(RestoreError::io("copy", state))?;
        usable(Projection::open(&options).map(|opened| opened.projection))
    }
}

fn usable(opened: std::result::Result<Projection, ProjectionError>) -> Result<Option<Projection>> {
    match opened {
        Ok(state) => Ok(Some(state)),
        Err(ProjectionError::WrongCluster { .. }) => Err(other_installation()),
        Err(error) if error.is_rebuildable() || matches!(error, ProjectionError::SnapshotDamaged { .. }) => {
            tracing::warn!(%error, "the merge cannot use a state");
            Ok(None)
        }
        Err(error) => Err(error.into()),
    }
}

/// False if the log has another record where the state ends.
fn continues(log: &Path, state: &Projection) -> bool {
    let at = state.applied();
    if let (Ok(Some(own)), Ok(Some(in_log))) = (state.stored_chain(), oplog::chain_hash_after(log, at.index)) {
        return own == in_log;
    }
    records(log, at.index).next().is_none_or(|entry| entry.index != at.index || entry.epoch == at.epoch)
}
