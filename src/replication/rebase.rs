//! Continues a stopped node from an intact state or snapshot that its log no longer reaches, with a new log behind it. Both are installed
//! like a received snapshot. Must never invent a chain hash on a node that has peers, and never delete the old log.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use data_encoding::HEXLOWER;
use holdfast_base::ops::durable_file::{create_private_dir, sync_dir};
use holdfast_core::command::{Command, Envelope};
use holdfast_core::entry::EntryKind;
use holdfast_core::ids::{ChannelId, Hlc};
use holdfast_core::keys::Key;
use holdfast_core::retention::{floor, scan};
use holdfast_core::rows;
use holdfast_core::view::View as _;
use holdfast_store::last_copy;
use holdfast_store::node::{quarantine_other_history, set_state_aside, take_unverified};
use holdfast_store::oplog::{self, Ancestry, Lineage, LogError, LogPosition, LogWriter, Met, RecordPosition};
use holdfast_store::projection::snapshot::{self, SnapshotInfo};
use holdfast_store::projection::{Applied, Options, Projection};

use crate::fork::{self, Verdict, open_log};
use crate::pki::PairPki;
use crate::rejoin::{self, BootstrapReady, Place};
use crate::settings::SettingsCache;

/// Records that are copied to the new log in one write.
const APPEND_RECORDS: usize = 16;

/// An intact state or snapshot.
#[derive(Clone, Debug)]
struct Base {
    /// A snapshot's directory, or the one that contains `state/`.
    dir: PathBuf,
    is_snapshot: bool,
    at: Applied,
    /// From a snapshot's manifest, or from the log.
    chain: Option<[u8; 32]>,
    /// What a state has stored of it.
    stored_chain: Option<[u8; 32]>,
}

/// What a start would make of the log, the state and the snapshots.
#[derive(Debug)]
pub enum Diagnosis {
    /// They fit together, or the other nodes resupply what is missing.
    Starts,
    /// The node can continue with a new log.
    Rebase(Box<Rebase>),
    /// It does not start, for this reason.
    Refuses(String),
}

/// The plan to continue from a state or snapshot.
#[derive(Debug)]
pub struct Rebase {
    base: Base,
    lineage: Lineage,
    hlc: Hlc,
    /// The state in use, if it is intact.
    state: Option<Applied>,
    /// The state and the snapshots that the log contradicts.
    foreign: Vec<(Applied, PathBuf)>,
    /// The later records are of another history, and have to be merged.
    is_fork: bool,
    /// Later records of the old log, which are kept.
    pub kept: u64,
}

impl Diagnosis {
    /// Examines a stopped node, after completing an interrupted installation of a snapshot.
    ///
    /// # Errors
    /// When its data cannot be read.
    pub fn of(place: &Place) -> io::Result<Self> {
        finish_pending(place)?;
        let (log_dir, has_peers) = (place.data.join("log"), has_peers(place)?);
        let mut bases = bases_in(place, &place.data, &place.data.join("snapshots"))?;
        let foreign =
            bases.extract_if(.., |base| base.is_foreign(&log_dir)).map(|base| (base.at, base.path())).collect();
        let state = bases.iter().find(|base| !base.is_snapshot).map(|base| base.at);
        let (end, lineage, refusal) = match open_log(place) {
            Ok(log) => {
                let (first, end) = (log.first_index(), log.last_position());
                // The only node of a cluster needs a log for its membership.
                let is_missing = end.index == 0 && !has_peers && crate::is_cluster_node(&place.data);
                let joins = first == 1 && !is_missing
                    || bases.iter().any(|base| (first - 1..=end.index).contains(&base.at.index));
                let why = format!("the log ends at record {}, and no state or snapshot joins it", end.index);
                (end, log.lineage(), (!joins).then_some(why))
            }
            Err(error @ LogError::Corrupt { .. }) => {
                let last = oplog::pieces(&log_dir, 0).map_err(io::Error::other)?.0.pop();
                (last.map(|piece| piece.end).unwrap_or_default(), Lineage::load(&log_dir), Some(error.to_string()))
            }
            Err(error) => return Err(io::Error::other(error)),
        };
        let is_ahead = |base: &Base| base.at.index > end.index && base.at.epoch >= end.epoch;
        bases.retain(|base| is_ahead(base) || base.at.index <= end.index);
        for kept in last_copy::unmerged(&place.data)?.iter().filter(|kept| kept.name.starts_with("state-")) {
            bases.extend(bases_in(place, &kept.dir, &kept.dir)?.into_iter().filter(is_ahead));
        }
        // Nobody else replaces a single server's damaged log.
        let is_damaged = || oplog::pieces(&log_dir, 0).is_ok_and(|(_, gaps)| !gaps.is_empty());
        if refusal.is_none() && (has_peers || !bases.iter().any(is_ahead) && !is_damaged()) {
            return Ok(Self::Starts);
        }
        for base in &mut bases {
            base.chain = base.chain.or_else(|| oplog::chain_hash_after(&log_dir, base.at.index).ok().flatten());
        }
        bases.retain(|base| base.chain.is_some() || !has_peers);
        let newest = bases.into_iter().max_by_key(|base| (base.at, base.chain.is_some()));
        let Some(base) = newest.filter(|base| is_readable(&log_dir, base.at.index + 1, end.index)) else {
            return Ok(refusal.map_or(Self::Starts, Self::Refuses));
        };
        let kept = end.index.saturating_sub(base.at.index);
        Ok(Self::Rebase(Box::new(Rebase { base, lineage, hlc: end.hlc, state, foreign, is_fork: false, kept })))
    }
}

impl Rebase {
    /// The plan to return to the quarantined state in `dir`, and to merge what a single server has written since.
    ///
    /// # Errors
    /// When that is not safe, with the reason.
    pub fn onto_quarantined(place: &Place, dir: &Path) -> io::Result<Self> {
        let refuse = |why: &str| io::Error::other(format!("{why}; `holdfast log messages` prints a state's messages"));
        finish_pending(place)?;
        let wanted = dir.file_name();
        let kept = last_copy::unmerged(&place.data)?.into_iter().find(|kept| kept.dir.file_name() == wanted);
        let kept = kept.filter(|kept| kept.name.starts_with("state-"));
        let dir = kept.ok_or_else(|| refuse("this is no unmerged-state directory of this server's quarantine"))?.dir;
        let state = open_state(place, &dir)?.ok_or_else(|| refuse("the quarantined state is damaged"))?;
        if crate::is_cluster_node(&place.data)
            || PairPki::load(&place.data.join("pair")).map_err(io::Error::other)?.is_some()
            || state.get(&Key::Cluster).map_err(io::Error::other)?.is_some()
        {
            return Err(refuse("only a server that was never in a pair or cluster can return to a quarantined state"));
        }
        let base = Base::of_state(&dir, &state);
        let log = open_log(place).map_err(io::Error::other)?;
        let (end, own) = (log.last_position(), log.lineage());
        let shared = own.end_of(base.at.epoch).filter(|shared| *shared < base.at.index).unwrap_or(0);
        let lineage = own.with([], shared);
        let can_merge = log.ancestry(&lineage.clone().with([base.position()], base.at.index))
            == Ancestry::Fork(shared + 1)
            && is_readable(&place.data.join("log"), shared + 1, end.index)
            && fork::state_before(place, shared + 1).map_err(io::Error::other)?.is_some();
        if !can_merge {
            return Err(refuse("the records written since cannot be merged into that state"));
        }
        Ok(Self {
            base,
            lineage,
            hlc: end.hlc,
            state: None,
            foreign: Vec::new(),
            is_fork: true,
            kept: end.index - shared,
        })
    }

    /// The last record that the state or snapshot includes.
    #[must_use]
    pub const fn index(&self) -> u64 {
        self.base.at.index
    }

    /// The directory of the state or snapshot.
    #[must_use]
    pub fn source(&self) -> PathBuf {
        self.base.path()
    }

    /// Carries it out, and returns where the old log is. Can be repeated after a crash.
    ///
    /// # Errors
    /// When the disk refuses.
    pub fn apply(&self, place: &Place) -> io::Result<PathBuf> {
        if place.bootstrap().exists() {
            fs::remove_dir_all(place.bootstrap())?;
        }
        quarantine_other_history(&place.data, &self.foreign)?;
        self.stage_snapshot(place)?;
        self.stage_log(place)?;
        let is_contained = !take_unverified(&place.data)? && (self.is_fork || self.kept > 0 || has_last_send(place)?);
        let quarantine = place.data.join("quarantine");
        let now_ms = place.execution.now_ms();
        let old = if is_contained {
            quarantine.join(format!("replaced-{now_ms}"))
        } else {
            let reason = "the replaced log may have messages that the state lacks, as after a copy was put over this data directory";
            last_copy::quarantine(&place.data, &format!("log-{now_ms}"), reason, &[])?
        };
        link_files(&place.data.join("log"), &old.join("log"))?;
        if !self.is_fork {
            let (end, state) = (self.index() + self.kept, place.data.join("state"));
            match self.state {
                Some(ahead) if ahead.index > end => set_state_aside(&place.data, ahead, end)?,
                // A backup has overtaken it, and the log may not show that both are of one history.
                Some(own) if own.index < self.index() => {
                    fs::rename(state, old.join("state"))?;
                }
                None if state.exists() => fs::rename(state, old.join("state"))?,
                _ => {}
            }
            rejoin::write_json(&place.bootstrap_verdict(), &Verdict::Contained)?;
        }
        [&old, &quarantine, &place.bootstrap(), &place.data].into_iter().try_for_each(|dir| sync_dir(dir))?;
        rejoin::write_json(&place.bootstrap_ready(), &BootstrapReady { index: self.index(), committed: None })?;
        finish_pending(place).map(|()| old)
    }

    fn stage_snapshot(&self, place: &Place) -> io::Result<()> {
        let snapshots = place.bootstrap().join("snapshots");
        let target = snapshots.join(format!("{:020}", self.index()));
        create_private_dir(&snapshots)?;
        if self.base.is_snapshot {
            link_files(&self.base.dir, &target)?;
        } else {
            let state = open_state(place, &self.base.dir)?.ok_or_else(|| io::Error::other("the state is damaged"))?;
            let info = SnapshotInfo { site: place.origin.site, chain: self.base.position().chain };
            snapshot::write_snapshot(&state.hold_checkpoints(), &snapshots, info, |_| {}).map_err(io::Error::other)?;
        }
        sync_dir(&snapshots)?;
        rejoin::prepare_state(place, &target).map_err(io::Error::other)
    }

    fn stage_log(&self, place: &Place) -> io::Result<()> {
        let (mut options, at) = (place.log_options(), self.base.position());
        let old = std::mem::replace(&mut options.dir, place.bootstrap().join("log"));
        let hlc = self.hlc.next(place.execution.now_ms());
        let before = LogPosition { index: at.index, epoch: at.epoch, hlc, chain: at.chain };
        let mut log = LogWriter::create_after(options, before).map_err(io::Error::other)?;
        if !self.is_fork && self.kept > 0 {
            copy_records(&old, &mut log).map_err(io::Error::other)?;
        }
        self.lineage.clone().with([at], at.index).store(&place.bootstrap().join("log"))
    }
}

impl Base {
    fn of_state(dir: &Path, state: &Projection) -> Self {
        let stored_chain = state.stored_chain().ok().flatten();
        Self { dir: dir.to_owned(), is_snapshot: false, at: state.applied(), chain: None, stored_chain }
    }

    fn path(&self) -> PathBuf {
        if self.is_snapshot { self.dir.clone() } else { self.dir.join("state") }
    }

    /// Whether the log has another record where it ends.
    fn is_foreign(&self, log_dir: &Path) -> bool {
        let in_log = oplog::chain_hash_after(log_dir, self.at.index).ok().flatten();
        self.chain.or(self.stored_chain).zip(in_log).is_some_and(|(own, in_log)| own != in_log)
    }

    /// Where the new log begins. A lost chain hash is replaced by one that no other log or backup has.
    fn position(&self) -> RecordPosition {
        let Applied { epoch, index } = self.at;
        let chain = self
            .chain
            .or(self.stored_chain)
            .unwrap_or_else(|| blake3::hash(format!("mended {epoch} {index}").as_bytes()).into());
        RecordPosition { index, epoch, chain }
    }
}

/// Replaces a single server's log, which earlier damage keeps from being cut, by an empty one after `state`.
pub(crate) fn begin_log_after(place: &Place, state: &Projection) -> io::Result<()> {
    let log = place.data.join("log");
    let chain = oplog::chain_hash_after(&log, state.applied().index).map_err(io::Error::other)?;
    let at = Base { chain, stored_chain: None, ..Base::of_state(&place.data, state) }.position();
    let end = oplog::pieces(&log, 0).map_err(io::Error::other)?.0.pop().map(|piece| piece.end).unwrap_or_default();
    let lineage = Lineage::load(&log).with([at], at.index);
    state.checkpoint().map_err(io::Error::other)?;
    let info = SnapshotInfo { site: place.origin.site, chain: at.chain };
    snapshot::write_snapshot(&state.hold_checkpoints(), &place.data.join("snapshots"), info, |_| {})
        .map_err(io::Error::other)?;
    let old = place.data.join("quarantine").join(format!("replaced-{}", place.execution.now_ms()));
    create_private_dir(&old)?;
    fs::rename(&log, old.join("log"))?;
    [&old, &place.data].into_iter().try_for_each(|dir| sync_dir(dir))?;
    let before = LogPosition { index: at.index, epoch: at.epoch, hlc: end.hlc, chain: at.chain };
    LogWriter::create_after(place.log_options(), before).map_err(io::Error::other)?;
    lineage.store(&log)
}

fn finish_pending(place: &Place) -> io::Result<()> {
    if place.bootstrap_ready().exists() { rejoin::settle(place).map(drop).map_err(io::Error::other) } else { Ok(()) }
}

fn has_peers(place: &Place) -> io::Result<bool> {
    let settings = SettingsCache::open(&place.data.join("pair")).map_err(io::Error::other)?.latest();
    Ok(!settings.peers(place.origin.node).is_empty())
}

/// The state in `dir`, if there is one and all its rows match its hash.
fn open_state(place: &Place, dir: &Path) -> io::Result<Option<Projection>> {
    if !dir.join("state").exists() {
        return Ok(None);
    }
    match Projection::open(&Options::new(dir, place.cluster, Arc::new(|_| {}))) {
        Ok(opened) => {
            let is_intact = opened.projection.full_state_hash().is_ok_and(|(_, hash)| hash == opened.state_hash);
            Ok((is_intact && opened.applied.index > 0).then_some(opened.projection))
        }
        Err(damage) if damage.is_rebuildable() => Ok(None),
        Err(error) => Err(io::Error::other(error)),
    }
}

fn bases_in(place: &Place, dir: &Path, snapshots: &Path) -> io::Result<Vec<Base>> {
    let of_state = |state: Projection| Base::of_state(dir, &state);
    let of_snapshot = |dir: PathBuf| {
        let manifest = snapshot::verify_snapshot(&dir).ok()?;
        let chain = HEXLOWER.decode(manifest.chain.as_bytes()).ok()?.try_into().ok();
        Some(Base {
            dir,
            is_snapshot: true,
            at: Applied { epoch: manifest.epoch, index: manifest.index },
            chain,
            stored_chain: None,
        })
    };
    let snapshots = snapshot::list_snapshots(snapshots).map_err(io::Error::other)?;
    Ok(snapshots.into_iter().filter_map(of_snapshot).chain(open_state(place, dir)?.map(of_state)).collect())
}

/// Whether the staged state has the last message of the old log. No chain hash shows whether a state continues a shorter log.
fn has_last_send(place: &Place) -> io::Result<bool> {
    let mut last = None;
    for met in oplog::survivors(&place.data.join("log"), 0).into_iter().flatten().map_while(Result::ok) {
        if let Met::Record(entry) = met
            && entry.kind == EntryKind::Command
            && let Ok(Envelope { command: Some(Command::SendMessage(send)), .. }) = Envelope::read(&entry.payload)
        {
            last = Some((entry.id(), send));
        }
    }
    let Some(((id, send), state)) = last.zip(open_state(place, &place.bootstrap())?) else { return Ok(true) };
    let stream = ChannelId(send.channel);
    for found in scan::by_id::<rows::Message>(&state, |seq| Key::Message(stream, seq)) {
        if found.map_err(io::Error::other)?.1.client_id == send.client_id {
            return Ok(true);
        }
    }
    let floor = floor::channel_of(&state, stream).and_then(|channel| floor::of(&state, channel));
    Ok(floor.map_err(io::Error::other)?.reaches(id))
}

/// Whether the log has every record from `first` to `last`, and is known to lack none after them.
fn is_readable(log_dir: &Path, first: u64, last: u64) -> bool {
    match oplog::pieces(log_dir, first) {
        Ok((pieces, gaps)) => {
            gaps.iter().all(|gap| gap.records() == 0 || gap.last < first)
                && (first > last || pieces.iter().any(|piece| piece.first == first && piece.end.index == last))
        }
        Err(error) => first > last && matches!(error, LogError::NotInLog { .. }),
    }
}

fn copy_records(old: &Path, log: &mut LogWriter) -> Result<(), LogError> {
    let mut batch = Vec::new();
    for met in oplog::survivors(old, log.last_index() + 1)? {
        let Met::Record(entry) = met? else { continue };
        if batch.len() == APPEND_RECORDS {
            log.append(&std::mem::take(&mut batch))?;
        }
        batch.push(entry);
    }
    log.append(&batch).map(drop)
}

/// Gives a directory's files a second name, or copies them where the file system has no hard links.
fn link_files(from: &Path, to: &Path) -> io::Result<()> {
    create_private_dir(to)?;
    for item in fs::read_dir(from)? {
        let item = item?;
        let target = to.join(item.file_name());
        if item.file_type()?.is_file() && fs::hard_link(item.path(), &target).is_err() {
            let mut copy = fs::File::create_new(&target)?;
            io::copy(&mut fs::File::open(item.path())?, &mut copy)?;
            copy.sync_all()?;
        }
    }
    sync_dir(to)
}
