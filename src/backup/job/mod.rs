//! Making one backup: what is to be stored is decided first, then stored, then named by a manifest. Must never name a part
//! that was not stored and settled, never replace an intact part that a manifest names, and never hold the state longer than the
//! snapshot takes.

mod base;
mod claim;
mod commit;
mod damage;
mod journal;
mod leftovers;
mod notes;
mod plan;
mod seen;
mod send;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use data_encoding::HEXLOWER;
use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_base::clock::now_ms;
use holdfast_base::ops::durable_file::create_private_dir;
use holdfast_base::workers;
use holdfast_core::chat::contents::{self, Content};
use holdfast_core::chat::files;
use holdfast_core::records::FORMAT_SAME_BYTES;
use holdfast_store::oplog::{LogError, LogReader};
use holdfast_store::projection::Projection;
use holdfast_store::test_limits::scaled;
use parking_lot::Mutex;

use super::blob_list::write_blob_list;
use super::crypt::Recipient;
use super::error::BackupError;
use super::manifest::{
    BackupKind, BlobLine, LogPoint, MANIFEST_FORMAT, Manifest, Part, PartKind, Signer, backup_name, blob_list_path,
    encrypted_blob_path, recipients_tag,
};
use super::meter::{Meter, Phase, Watch};
use super::repository::survey::{Server, Survey, Verdict};
use super::repository::{Cache, Repository};
use super::target::TargetError;
use crate::clock::is_log_ahead;
use crate::limits::{BACKUP_LISTED_FILES_MAX, BACKUP_NICE, BACKUP_READ_LISTS_MAX, BACKUP_WORKERS_MAX};

use base::Base;
use journal::Journal;
use plan::{Files, Known, Plan, Wanted};
use send::Sender;

pub(crate) use damage::Damage;

pub(crate) use notes::Notes;

/// What is backed up, and by whom.
#[derive(Clone)]
pub struct Source {
    /// The state.
    pub projection: Projection,
    /// The log.
    pub log: LogReader,
    /// The files.
    pub blobs: BlobStore,
    /// The folder of snapshots.
    pub snapshots: PathBuf,
    /// A folder for unfinished work and for copies of what the repository has. Of this repository alone, and of nobody else
    /// meanwhile. May be deleted between two runs.
    pub scratch: PathBuf,
    /// Who this is.
    pub facts: Facts,
    /// The key that signs manifests.
    pub signer: Arc<Signer>,
    /// Further files of the node. Stored only in encrypted backups: with every full one, and whenever they have changed.
    pub extras: Vec<Extra>,
}

/// What a manifest says of its maker.
#[derive(Clone, Debug)]
pub struct Facts {
    /// The cluster's id.
    pub cluster: [u8; 16],
    /// What people call the organisation.
    pub organisation: String,
    /// The site.
    pub site: u16,
    /// The node.
    pub node: u16,
}

/// A further file.
#[derive(Clone, Debug)]
pub struct Extra {
    /// Its name in the backup: a relative path of plain names.
    pub name: String,
    /// Where it is.
    pub path: PathBuf,
}

/// What is asked for.
#[derive(Clone, Debug)]
pub struct Job {
    /// A full one, or what came since the last if possible.
    pub kind: BackupKind,
    /// Whom the parts are encrypted for; nobody: not encrypted.
    pub recipients: Vec<Recipient>,
}

impl Job {
    /// The public keys as a manifest lists them: in order, so that the same keys are the same list.
    fn keys(&self) -> Vec<String> {
        let mut keys: Vec<String> = self.recipients.iter().map(ToString::to_string).collect();
        keys.sort();
        keys
    }
}

/// What became of it.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// The backup that was stored; `None` when there was nothing to store.
    pub made: Option<Made>,
    /// Why it is of this kind, or why nothing was stored; for people.
    pub reason: String,
    /// Parts and blobs that were sent.
    pub sent: u64,
    /// Their stored bytes.
    pub sent_bytes: u64,
    /// Files of this node that are damaged and are not in this backup.
    pub damaged_blobs: Vec<BlobHash>,
    /// How long it took, in milliseconds.
    pub duration_ms: u64,
}

/// A backup that was stored.
#[derive(Clone, Debug)]
pub struct Made {
    /// Its name.
    pub name: String,
    /// Its manifest.
    pub manifest: Manifest,
}

/// Makes one backup. It becomes a full one by itself when there is nothing that it could go on from; [`Outcome::reason`] says
/// so. Blocks; nothing else may write to the repository or prune it meanwhile.
///
/// # Errors
/// [`BackupError`]; what was stored so far is used by the next run.
pub fn run(source: &Source, repository: &Repository, job: &Job, watch: Watch<'_>) -> Result<Outcome, BackupError> {
    create_private_dir(&source.scratch).map_err(BackupError::io("create", &source.scratch))?;
    let contents = repository.contents(Some(&Cache::open(&source.scratch)?))?;
    let (cluster, node) = (&source.facts.cluster, source.facts.node);
    let server = Server::new((cluster, node), &source.projection, &source.log).map_err(unreadable)?;
    run_after(source, (repository, &Survey::new(contents, server, &source.scratch)), job, watch)
}

/// The same with a survey that the caller has just taken.
pub(crate) fn run_after(
    source: &Source,
    (repository, survey): (&Repository, &Survey),
    job: &Job,
    watch: Watch<'_>,
) -> Result<Outcome, BackupError> {
    // On a thread of its own, as it steps back behind those that serve people: all that it starts do, too.
    let work = || {
        workers::step_back(BACKUP_NICE);
        run_here(source, (repository, survey), job, watch)
    };
    std::thread::scope(|scope| scope.spawn(work).join()).unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}

fn run_here(
    source: &Source,
    (repository, survey): (&Repository, &Survey),
    job: &Job,
    watch: Watch<'_>,
) -> Result<Outcome, BackupError> {
    let (begun, cache) = (std::time::Instant::now(), Cache::open(&source.scratch)?);
    let mut outcome = Outcome {
        made: None,
        reason: String::new(),
        sent: 0,
        sent_bytes: 0,
        damaged_blobs: Vec::new(),
        duration_ms: 0,
    };
    let mut base = match Base::decide(source, job, survey)? {
        Ok(base) => base,
        Err(nothing) => return Ok(Outcome { reason: nothing, ..outcome }),
    };
    let _claim = base.claim(source, repository, survey)?;
    let mut run = Run { source, repository, survey, job, base, cache, meter: Meter::new(watch) };
    loop {
        outcome.reason.clone_from(&run.base.reason);
        outcome.damaged_blobs.clear();
        let Err(error) = run.store(&mut outcome) else { break };
        if matches!(error, BackupError::Target(TargetError::Full { .. })) {
            run.take_back();
        }
        if !run.base.avoid(&error) {
            return Err(error);
        }
    }
    if let Some(made) = &outcome.made {
        run.base.finish(&source.scratch);
        survey.remember(&source.scratch, Some(&made.manifest));
    }
    outcome.duration_ms = begun.elapsed().as_millis() as u64;
    Ok(outcome)
}

/// What a run has before it decides what to store.
struct Before<'a> {
    snapshot: Option<PathBuf>,
    known: Known<'a>,
    sender: Sender<'a>,
}

/// One run, after it was decided what it goes on from.
struct Run<'a> {
    source: &'a Source,
    repository: &'a Repository,
    survey: &'a Survey,
    job: &'a Job,
    base: Base,
    cache: Cache,
    meter: Meter<'a>,
}

impl Run<'_> {
    fn store(&self, outcome: &mut Outcome) -> Result<(), BackupError> {
        let mut started_ms = self.base.started_ms(now_ms());
        let before = match self.base.kind {
            BackupKind::Full => Some(self.begin_full(outcome)?),
            BackupKind::Incremental => None,
        };
        // After the snapshot: the log goes on from it. Applied means committed and durable.
        let (applied, state_hash) = self.source.projection.state_hash();
        let until = point_at(&self.source.log, applied.index)?;
        let notes = self.base.newest().and_then(|newest| Notes::about(&self.source.scratch, newest));
        let extras = notes::digest(if self.job.recipients.is_empty() { &[] } else { &self.source.extras });
        let with_extras = notes.as_ref().is_none_or(|notes| notes.extras != extras);
        let is_idle = self.base.kind == BackupKind::Incremental && self.base.until_index() == until.index;
        // Without a new record there is still something to store when a certificate was replaced or a missing file is back.
        let is_same = is_idle && notes.as_ref().is_none_or(|notes| notes.extras == extras);
        if is_same && notes.as_ref().is_none_or(|notes| notes.files_missing == 0) {
            NOTHING_CHANGED.clone_into(&mut outcome.reason);
            return self.check_restore(&self.survey.contents, None, &[]);
        }
        // Before the store is listed: a content is stored before a record refers to it.
        let added = self.added_contents(notes.as_ref(), until.index)?;
        let all = || contents::filter(&self.source.projection, |_| true).map_err(unreadable);
        let referenced = added.clone().map_or_else(all, Ok)?;
        // Another history may have the name.
        while self.survey.contents.find(&backup_name(started_ms, until.index)).is_some() {
            started_ms += 1_000;
        }
        let name = backup_name(started_ms, until.index);
        let Before { snapshot, mut known, sender } = match before {
            Some(before) => before,
            // Not before: a run that has nothing to store, every minute, reads no lists.
            None => self.prepare(added)?,
        };
        let files = self.choose_files(&mut known)?;
        let wanted = Wanted { snapshot, last: until.index, name: &name, with_extras, files };
        let mut plan = Plan::new(self.source, (self.repository, &sender.journal), (&self.base, &known), wanted)?;
        if is_same && plan.pieces.is_empty() && plan.known_blobs.is_empty() {
            NOTHING_CHANGED.clone_into(&mut outcome.reason);
            self.check_restore(&self.survey.contents, None, &[])?;
            let missing = self.missing(referenced, &known, &[]);
            return self.write_notes(&missing, (&known, &[]), (self.base.newest().unwrap_or_default(), extras, notes));
        }
        let (parts, blobs) = sender.send_all(&plan.pieces, Phase::Storing)?.noted_in(outcome);
        plan.kept_parts.extend(parts);
        plan.known_blobs.extend(blobs);
        let missing = self.missing(referenced, &known, &plan.known_blobs);
        let at = (started_ms, until, state_hash.to_bytes());
        let (manifest, lines) = self.finish((plan, sender, missing.len()), at, outcome)?;
        self.write_notes(&missing, (&known, &lines), (&name, extras, notes))?;
        outcome.made = Some(Made { name, manifest });
        Ok(())
    }

    /// The referenced contents that a backup which adds `lines` does not restore.
    fn missing(&self, mut referenced: Vec<Content>, known: &Known<'_>, lines: &[BlobLine]) -> Vec<Content> {
        let mut stored = known.in_chain.clone();
        stored.extend(lines.iter().filter_map(|line| line.blob.parse::<BlobHash>().ok()));
        let state = &self.source.projection;
        // One that was deleted meanwhile is not missed.
        let is_needed = |content: &Content| !matches!(contents::referenced(state, &content.hash), Ok(None));
        referenced.retain(|content| !stored.contains(&BlobHash(content.hash)) && is_needed(content));
        referenced
    }

    fn write_notes(
        &self,
        missing: &[Content],
        (known, lines): (&Known<'_>, &[BlobLine]),
        (backup, extras, earlier): (&str, String, Option<Notes>),
    ) -> Result<(), BackupError> {
        missing.iter().for_each(|content| self.source.blobs.suspect(BlobHash(content.hash)));
        let missing_names = contents::names(&self.source.projection, missing).map_err(unreadable)?;
        let sample = known.sample(lines, earlier.unwrap_or_default().sample, backup);
        Notes { backup: backup.to_owned(), extras, files_missing: missing.len() as u64, missing_names, sample }
            .write(&self.source.scratch);
        Ok(())
    }

    /// Stores the blob list and the manifest of a plan that has been sent. Returns the manifest with the blobs that it lists.
    fn finish(
        &self,
        (plan, sender, files_missing): (Plan, Sender<'_>, usize),
        (started_ms, until, state_hash): (u64, LogPoint, [u8; 32]),
        outcome: &mut Outcome,
    ) -> Result<(Manifest, Vec<BlobLine>), BackupError> {
        let name = backup_name(started_ms, until.index);
        let (log_first, mut parts, mut lines) = (plan.log_first, plan.kept_parts, plan.known_blobs);
        let list = if lines.is_empty() && files_missing == 0 && self.base.kind == BackupKind::Incremental {
            None
        } else {
            Some(self.store_blob_list(&blob_list_path(&name, files_missing), &mut lines)?)
        };
        if let Some((part, _)) = &list {
            outcome.sent_bytes += part.size;
            sender.note(part)?;
            parts.push(part.clone());
        }
        let mut manifest = Manifest {
            format: MANIFEST_FORMAT,
            program: env!("CARGO_PKG_VERSION").to_owned(),
            kind: self.base.kind,
            cluster: HEXLOWER.encode(&self.source.facts.cluster),
            organisation: self.source.facts.organisation.clone(),
            node: self.source.facts.node,
            started_ms,
            finished_ms: self.finished_ms(&until),
            log_first,
            until,
            state_hash: Some(HEXLOWER.encode(&state_hash)),
            same_bytes: FORMAT_SAME_BYTES,
            snapshot: plan.snapshot,
            previous: self.base.previous.clone(),
            recipients: self.job.keys(),
            blobs: lines.len() as u64,
            blob_bytes: lines.iter().map(|line| line.size).sum(),
            stored_bytes: outcome.sent_bytes,
            parts,
            signer: String::new(),
            signature: String::new(),
        };
        self.commit(&mut manifest, &sender.written.into_inner())?;
        if let Some((part, file)) = list {
            self.cache.keep_list(&part, &file);
        }
        sender.journal.forget()?;
        Ok((manifest, lines))
    }

    /// The time now. It is before the last record's only if the log's clock is ahead, and not because this node's is behind the leader's.
    fn finished_ms(&self, until: &LogPoint) -> u64 {
        let now_ms = now_ms();
        if until.at_ms <= now_ms || is_log_ahead(&self.source.log, until.index) { now_ms } else { until.at_ms }
    }

    /// The contents that an incremental backup up to `last` adds, if that is known without listing all files: the previous backup
    /// lacks none, and the target has none of the new ones.
    fn added_contents(&self, notes: Option<&Notes>, last: u64) -> Result<Option<Vec<Content>>, BackupError> {
        let state = &self.source.projection;
        let manifests = self.survey.contents.listed.iter().filter_map(|item| item.manifest.as_ref().ok());
        let is_large = files::usage(state, files::ALL).map_err(unreadable)?.files > scaled(BACKUP_LISTED_FILES_MAX, 2)
            || manifests.flat_map(|one| &one.parts).filter(|part| part.kind == PartKind::BlobList).count()
                > BACKUP_READ_LISTS_MAX;
        let is_applicable = self.base.kind == BackupKind::Incremental
            && is_large
            && notes.is_some_and(|notes| notes.files_missing == 0)
            && Damage::read(&self.source.scratch).is_none();
        let Some(mut added) = state.contents_added(self.base.until_index() + 1..=last).filter(|_| is_applicable) else {
            return Ok(None);
        };
        added.sort_unstable();
        added.dedup();
        let tag = recipients_tag(&self.job.keys());
        let sizes = workers::map(&added, BACKUP_WORKERS_MAX, |content| {
            self.repository.place().size(&encrypted_blob_path(&BlobHash(content.hash), tag.as_deref()))
        })?;
        Ok(sizes.iter().all(Option::is_none).then_some(added))
    }

    /// Reads what the repository has.
    fn prepare(&self, added: Option<Vec<Content>>) -> Result<Before<'_>, BackupError> {
        let contents = &*self.survey.contents;
        let readable = || contents.listed.iter().rposition(|item| item.manifest.is_ok());
        let newest = self.survey.with(Verdict::Own).next_back().or_else(readable);
        let newest = newest.map(|at| contents.chain(&contents.listed[at].name));
        let newest = newest.and_then(Result::ok).unwrap_or_default();
        let manifests = (&contents.listed[..], &self.base.chain(contents)?[..], &newest[..]);
        let mut known = Known::load(self.repository, &self.cache, manifests, self.job.keys(), added)?;
        let damage = Damage::read(&self.source.scratch).unwrap_or_default();
        if damage.may_hide_files() {
            known.doubt_all();
        }
        known.add_damaged(self.repository, damage.paths)?;
        let journal = Journal::open(&self.source.scratch)?;
        let (source, repository, job, meter) = (self.source, self.repository, self.job, &self.meter);
        let sender = Sender { source, repository, job, journal, meter, written: Mutex::default() };
        Ok(Before { snapshot: None, known, sender })
    }

    /// Decides which files are sent, and which stored copies are reused.
    fn choose_files(&self, known: &mut Known<'_>) -> Result<Files, BackupError> {
        loop {
            let files = Files::look(self.source, known)?;
            let damaged = damage::read_copies(self.repository, &known.take_doubted(&files.stored), &self.meter)?;
            if damaged.is_empty() {
                return Ok(files);
            }
            known.add_damaged(self.repository, damaged)?;
        }
    }

    /// Writes the snapshot, and sends the files that there are meanwhile: the one needs a processor, the others the target.
    fn begin_full(&self, outcome: &mut Outcome) -> Result<Before<'_>, BackupError> {
        let mut before = self.prepare(None)?;
        before.known.look(self.repository)?;
        let files = self.choose_files(&mut before.known)?.pieces;
        // People see how far the files are, and then how far the snapshot is.
        let are_files_sent = AtomicBool::new(false);
        let tell = |bytes| {
            if are_files_sent.load(Ordering::Relaxed) {
                self.meter.set_bytes(bytes);
            }
        };
        let (snapshot, sent) = std::thread::scope(|scope| {
            let snapshot = scope.spawn(|| plan::take_snapshot(self.source, tell));
            let sent = before.sender.send_all(&files, Phase::Snapshot);
            self.meter.begin(Phase::Snapshot, 0, 0);
            are_files_sent.store(true, Ordering::Relaxed);
            (snapshot.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)), sent)
        });
        self.meter.check()?;
        before.snapshot = Some(snapshot?);
        let (_, blobs) = sent?.noted_in(outcome);
        blobs.into_iter().for_each(|line| before.known.add(line));
        Ok(before)
    }

    /// Stores the list of the blobs; gives its part and the file beside it.
    fn store_blob_list(&self, path: &str, lines: &mut [BlobLine]) -> Result<(Part, PathBuf), BackupError> {
        lines.sort_by(|a, b| a.blob.cmp(&b.blob));
        let file = self.source.scratch.join("blob-list.tmp");
        let io = || BackupError::io("write", &file);
        let out = std::fs::File::create(&file).map_err(io())?;
        write_blob_list(std::io::BufWriter::new(out), lines).map_err(io())?;
        let mut hashed = send::Hashing::new(std::fs::File::open(&file).map_err(io())?);
        let path = self.base.path(path);
        self.repository.place().put(&path, &mut hashed)?;
        let (size, blake3) = hashed.finish();
        Ok((Part { path, kind: PartKind::BlobList, size, blake3 }, file))
    }
}

const NOTHING_CHANGED: &str = "nothing changed since the last backup";
/// The reason of a full backup that could have been incremental.
pub(crate) const FULL_ASKED_FOR: &str = "a full backup was asked for";

pub(crate) fn unreadable(error: holdfast_core::view::ViewError) -> BackupError {
    BackupError::Part { path: "state".to_owned(), what: error.to_string() }
}

/// Where the log is after the record `index`.
fn point_at(log: &LogReader, index: u64) -> Result<LogPoint, LogError> {
    let position = log.position_at(index)?;
    let end = log.last_position();
    let at_ms = match log.first_index() <= index {
        // Known without reading, so damage near the end does not matter.
        true if end.index == index => end.hlc.unix_ms(),
        true => log.read_from(index)?.next().transpose()?.map_or(0, |entry| entry.unix_ms()),
        false => 0,
    };
    Ok(LogPoint { index, epoch: position.epoch, at_ms, chain: HEXLOWER.encode(&position.chain) })
}
