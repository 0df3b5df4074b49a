//! A data directory out of a repository: everything is checked, built beside the destination, compared with what was
//! recorded, and takes its place in one step. Must never change the destination before that step, and never leave anything
//! half-valid, whenever it is ended.

mod build;
mod choose;
pub(crate) mod damage;
pub mod desk;
mod error;
mod estimate;
pub mod fetch;
pub(crate) mod file;
pub mod first_run;
mod for_repair;
pub mod in_use;
pub mod later;
pub mod live;
pub mod loss;
mod machine;
pub mod merge;
mod mounted;
pub mod open;
pub(crate) mod plan;
mod purpose;
mod removals;
pub(crate) mod renumber;
mod resume;
mod retention;
pub mod returning;
pub(crate) mod stage;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};
use std::sync::mpsc::{RecvTimeoutError, sync_channel};
use std::time::{Duration, Instant};

use holdfast_base::clock::now_ms;
use holdfast_base::ops::datadir::DataDir;
use holdfast_base::ops::disk::free_bytes;
use holdfast_base::ops::startup;
use holdfast_core::chat::checklist::OpenRestoreTask;
use holdfast_core::chat::contents::{self, Content};
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;

pub use damage::record_damage;
pub use error::RestoreError;
pub use estimate::RestoreEstimate;
pub(crate) use fetch::Tell;
pub use fetch::{Progress, Stage};
pub use for_repair::fetch_snapshot;
pub(crate) use open::Counts;
pub(crate) use plan::Plan;
pub use plan::{Catalogue, Moment};
pub use purpose::Purpose;

use super::crypt::Identity;
use super::repository::{Place, Repository};
use crate::findings;
use fetch::{Source, WantedBlob};
use in_use::InUse;
use machine::Machine;
use open::Opened;
use stage::Staging;

/// What to restore, and where.
#[derive(Clone)]
pub struct RestoreOptions {
    /// The repository.
    pub repository: Repository,
    /// Private keys that its parts may be encrypted for; none for a repository that is not encrypted.
    pub keys: Vec<Identity>,
    /// The fingerprint that all manifests must be signed by.
    pub signer: Option<String>,
    /// Up to when.
    pub moment: Moment,
    /// The data directory to make.
    pub destination: PathBuf,
    /// Move what is at the destination aside instead of refusing.
    pub force: bool,
    /// Leave out and name the files that are missing or damaged in the repository, instead of refusing.
    pub skip_damaged_files: bool,
    /// What the server asks for that works beside the destination, and whose place this is to take; none: there is none, or nobody
    /// uses it yet.
    pub in_use: Option<InUse>,
}

impl RestoreOptions {
    fn source<'a>(&'a self, tell: Tell<'a>, cancel: &'a CancellationToken) -> Source<'a> {
        let mut source = Source::new(self.repository.place(), &self.keys, (tell, cancel));
        source.skipped = self.skip_damaged_files.then(parking_lot::Mutex::default);
        source.history = self.repository.history();
        source
    }
    /// Refuses unless the destination's disk has room, also for who works there meanwhile.
    fn check_room(&self, bytes: u64) -> Result<(), RestoreError> {
        let spare_bytes = self.in_use.as_ref().map_or(0, |in_use| in_use.spare_bytes);
        room_for(&self.destination, bytes, spare_bytes, stage::leftover_bytes(&self.destination))
    }
}

/// What the admin has chosen beside the [`RestoreOptions`].
#[derive(Clone, Default)]
pub struct Choices {
    /// What the restore is for. `None`: the admin has not said.
    pub purpose: Option<Purpose>,
    /// Where the running server fetches the files. `None`: they are restored now.
    pub files_later: Option<later::Location>,
}

impl Choices {
    fn is_rehearsal(&self) -> bool {
        self.purpose == Some(Purpose::Rehearsal)
    }
}

/// What came back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RestoreReport {
    /// The backup that holds the last record.
    pub backup: String,
    /// The fingerprint of who signed.
    pub signer: String,
    /// The organisation.
    pub organisation: String,
    /// The cluster's id.
    pub cluster: String,
    /// The last record restored.
    pub index: u64,
    /// When it was proposed, in Unix milliseconds.
    pub at_ms: u64,
    /// What there is.
    #[serde(flatten)]
    pub counts: Counts,
    /// The state hash at that record, in hex.
    pub state_hash: String,
    /// State hashes in the log and in manifests that the state was compared with.
    pub hashes_compared: u64,
    /// Stored bytes that were read.
    pub bytes_read: u64,
    /// How long it took, in milliseconds.
    pub took_ms: u64,
    /// The node's number from now on.
    pub node: u16,
    /// The number of the epoch that begins with the restore.
    pub epoch: u64,
    /// Where what was at the destination is now.
    #[schema(value_type = Option<String>)]
    pub moved_aside: Option<PathBuf>,
    /// Files that messages refer to and the backup lacks.
    #[serde(default)]
    pub files_missing: u64,
    /// The first of them.
    #[serde(default)]
    pub missing_names: Vec<String>,
    /// What has to be set up again.
    #[serde(default)]
    pub checklist: Vec<OpenRestoreTask>,
    /// It is one of several sites, and its links stay closed until `holdfast site resume`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub site_paused: bool,
    /// What the admin should know, in English: the purpose, what was removed again, what is back, the configuration.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
}

/// What a restore would do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, serde::Deserialize, utoipa::ToSchema)]
pub struct RestorePreview {
    /// The backup that holds the last record.
    pub backup: String,
    /// The ID of its history.
    pub history: String,
    /// The full that it rests on.
    pub full: String,
    /// The fingerprint of who signed.
    pub signer: String,
    /// The organisation.
    pub organisation: String,
    /// Up to which record; null: a time was asked for, and only the records tell.
    pub index: Option<u64>,
    /// When the last record of that backup was proposed, in Unix milliseconds.
    pub until_ms: u64,
    /// The program that made the backup.
    pub program: String,
    /// What the snapshot holds; the records after it come on top.
    #[serde(flatten)]
    pub counts: Counts,
    /// Records that are applied to the snapshot.
    pub records: u64,
    /// Stored bytes to read.
    pub bytes: u64,
    /// Whether a private key is needed.
    pub encrypted: bool,
    /// How long it will take, in milliseconds, from the newest drill; null when none had a comparable size.
    pub estimate_ms: Option<u64>,
    /// What the operator should know.
    pub warnings: Vec<String>,
}

/// A plan with everything it needs, of which nothing is missing or shortened.
pub(crate) struct Checked {
    pub(crate) plan: Plan,
    pub(crate) blobs: Vec<WantedBlob>,
    pub bytes: u64,
}

impl Checked {
    /// The stored bytes, and the state that is built from them, which is about twice as large as its snapshot.
    pub(crate) fn unpacked_bytes(&self) -> u64 {
        self.bytes + 2 * self.plan.snapshot_parts().map(|part| part.size).sum::<u64>()
    }
}

/// Works out what to read, and checks that all of it is there with the right length and that the keys fit.
pub(crate) fn check(source: &Source<'_>, (moment, signer): (&Moment, Option<&str>)) -> Result<Checked, RestoreError> {
    source.enter(Stage::Checking)?;
    let plan = Catalogue::list(source.place, signer)?.within(source.history, None).plan(moment)?;
    // The lists first, without the blobs in them: what is shortened must not be read.
    fetch::compare_lengths(source, &plan, &[])?;
    let blobs = fetch::blobs(source, &plan.chain)?;
    let bytes = fetch::compare_lengths(source, &plan, &blobs)?;
    try_keys(source, &plan)?;
    // The lists are read already.
    let lists: u64 = plan.blob_lists().map(|part| part.size).sum();
    source.set_total((bytes + source.bytes_done()).saturating_sub(lists));
    Ok(Checked { plan, blobs, bytes })
}

/// A wrong key is told before anything is written: one small part is decrypted.
fn try_keys(source: &Source<'_>, plan: &Plan) -> Result<(), RestoreError> {
    let encrypted = plan.parts().filter(|part| part.path.ends_with(".age"));
    match encrypted.min_by_key(|part| part.size) {
        Some(part) => source.fetch(&part.into(), false, &mut std::io::sink()).map(|_| ()),
        None => Ok(()),
    }
}

impl Checked {
    /// For whoever needs only the log and the state.
    fn leave_out_files(&mut self, source: &Source<'_>) -> Vec<WantedBlob> {
        let blobs = std::mem::take(&mut self.blobs);
        self.bytes = self.bytes.saturating_sub(blobs.iter().map(|blob| blob.size).sum());
        source.set_total(self.bytes);
        blobs
    }
}

/// Reads everything into `dir`, opens it, applies the log and compares.
pub(crate) fn build_and_open(source: &Source<'_>, checked: &Checked, dir: &Path) -> Result<Opened, RestoreError> {
    build::build_state(source, &checked.plan, dir)?;
    // Opening the state needs a processor, reading the files needs the disks.
    let (opening, is_open) = sync_channel::<()>(0);
    let read_blobs = move || {
        build::build_blobs(source, &checked.blobs, dir).inspect_err(|_| source.give_up())?;
        let interval = Duration::from_millis(crate::limits::RESTORE_PROGRESS_MS);
        let mut percent = 0;
        loop {
            source.report_loaded(percent)?;
            if is_open.recv_timeout(interval) != Err(RecvTimeoutError::Timeout) {
                return source.enter(Stage::Opening);
            }
            percent = match startup::current(dir) {
                Some(at) if at.step == startup::Step::LoadSnapshot => at.percent().unwrap_or(percent),
                _ => percent,
            };
        }
    };
    let (opened, read) = std::thread::scope(|scope| {
        let reading = scope.spawn(read_blobs);
        let opened = open::open(source, &checked.plan, dir).inspect_err(|_| source.give_up());
        drop(opening);
        (opened, reading.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    });
    match (opened, read) {
        // Whichever failed first made the other end.
        (Err(RestoreError::Cancelled), Err(error)) | (Err(error), _) | (Ok(_), Err(error)) => Err(error),
        (Ok(opened), Ok(())) => Ok(opened),
    }
}

/// Refuses unless the disk has room for `bytes`, half as much again, and a log segment.
pub(crate) fn check_room(place: &Path, bytes: u64) -> Result<(), RestoreError> {
    room_for(place, bytes, 0, 0)
}

fn room_for(place: &Path, bytes: u64, spare_bytes: u64, leftover_bytes: u64) -> Result<(), RestoreError> {
    let there = place.ancestors().find(|path| path.exists()).unwrap_or(Path::new("."));
    let free = free_bytes(there).map_err(RestoreError::io("look at the disk of", there))? + leftover_bytes;
    let needed = bytes + bytes / 2 + crate::limits::LOG_SEGMENT_BYTES + spare_bytes;
    if free < needed {
        return Err(RestoreError::NoRoom { path: there.to_owned(), needed, free });
    }
    Ok(())
}

/// Restores. Blocks; called from a thread that may, within a tokio runtime's context.
///
/// # Errors
/// [`RestoreError`]; the destination is as it was. If the target failed, what was fetched stays beside it for the next attempt.
pub fn restore(
    options: &RestoreOptions,
    tell: Tell<'_>,
    cancel: &CancellationToken,
) -> Result<RestoreReport, RestoreError> {
    restore_for(options, &Choices::default(), tell, cancel)
}

/// The same with further choices.
///
/// # Errors
/// As [`restore`].
pub fn restore_for(
    options: &RestoreOptions,
    choices: &Choices,
    tell: Tell<'_>,
    cancel: &CancellationToken,
) -> Result<RestoreReport, RestoreError> {
    if stage::is_mount_point(&options.destination) {
        return mounted::restore(options, choices, tell, cancel);
    }
    build_and_place(options, (choices, &options.destination), tell, cancel)
}

/// `replaced` is the data directory whose configuration and certificates are kept.
fn build_and_place(
    options: &RestoreOptions,
    (choices, replaced): (&Choices, &Path),
    tell: Tell<'_>,
    cancel: &CancellationToken,
) -> Result<RestoreReport, RestoreError> {
    let started = Instant::now();
    let source = options.source(tell, cancel);
    stage::check_destination(&options.destination, options.force)?;
    choices.files_later.iter().try_for_each(|location| location.check_outside(replaced))?;
    let mut checked = check(&source, (&options.moment, options.signer.as_deref()))?;
    options.check_room(checked.unpacked_bytes())?;
    let left_out = choices.files_later.as_ref().map(|_| checked.leave_out_files(&source));
    let mut staging = Staging::resume(&options.destination)?;
    build::remove_unwanted(&checked.plan, &checked.blobs, staging.dir())?;
    // The lists are read last, because a server in use may place a hold meanwhile.
    let opened = build_and_open(&source, &checked, staging.dir())
        .and_then(|opened| Ok((opened, retention::Lists::find(options, &checked.plan)?)));
    if opened.as_ref().is_err_and(RestoreError::may_pass) {
        staging.keep();
    }
    let (opened, mut lists) = opened?;
    lists.fit_to(opened.node.projection()).map_err(RestoreError::state)?;

    if let Some(skipped) = source.skipped.as_ref().map(parking_lot::Mutex::lock).filter(|files| !files.is_empty()) {
        checked.blobs.retain(|blob| !skipped.contains(&blob.hash));
        findings::report(staging.dir(), &options.repository, choices.is_rehearsal());
    }
    if let Some(blobs) = left_out {
        checked.blobs = later::referenced(opened.node.projection(), &blobs)?;
    }
    let counted = open::count(opened.node.projection()).map_err(|e| RestoreError::Start(e.to_string()))?;
    let counts = Counts { blobs: checked.blobs.len() as u64, blob_bytes: sum(&checked.blobs), ..counted };
    let (plan, by) = (&checked.plan, options.in_use.as_ref().map(|in_use| in_use.by.clone()));
    let mut report = report_of(&opened, plan, counts);
    (report.files_missing, report.missing_names) = missing_files(&opened, &checked.blobs)?;
    // A server that is in use keeps its own certificates.
    let machine = Machine::at(replaced, plan);
    let keeps_ca = options.in_use.is_some() || machine.has_trusted_certificates();
    let new_ca = !keeps_ca && plan.extras().is_empty() && !plan.is_encrypted();
    report.notes.clone_from(&lists.warnings);
    lists.record_in(staging.dir(), plan)?;
    let listed = lists.removals();
    let commands = lists.into_commands(opened.node.projection()).map_err(RestoreError::state)?;
    if !commands.is_empty() {
        report
            .notes
            .push("Expiry is paused until an admin confirms the retention policies and legal holds.".to_owned());
    }
    let (node, epoch, remaining) = open::begin_again(opened, (plan, by, new_ca), (commands, &listed), staging.dir())?;
    report.notes.insert(0, purpose::mark(staging.dir(), choices.purpose, remaining.restore_id)?);
    if let Some(location) = &choices.files_later {
        let left = (report.backup.as_str(), &checked.blobs[..]);
        report.notes.extend(later::leave((options, location, choices.purpose), left, staging.dir())?);
    }
    remaining.add_to(&mut report);
    DataDir::restored(staging.dir(), &open::cluster_of(plan)?, node).map_err(|e| RestoreError::Start(e.to_string()))?;
    source.enter(Stage::Placing)?;
    (report.node, report.epoch) = (node, epoch.number());
    (report.bytes_read, report.took_ms) = (source.bytes_done(), started.elapsed().as_millis() as u64);
    if let Some(in_use) = &options.in_use {
        in_use.prepare((staging.dir(), &options.destination), &mut report)?;
    } else {
        report.notes.extend(machine.configure(plan, staging.dir())?);
    }
    let aside = staging.place(options.force, now_ms())?;
    report.moved_aside = aside.or(report.moved_aside);
    report.took_ms = started.elapsed().as_millis() as u64;
    Ok(report)
}

/// The files that a restored state refers to and the backup lacks: how many, and the first of them for people.
pub(crate) fn missing_files(opened: &Opened, blobs: &[WantedBlob]) -> Result<(u64, Vec<String>), RestoreError> {
    let state = opened.node.projection();
    let is_there = |content: &Content| blobs.binary_search_by_key(&content.hash, |blob| blob.hash.0).is_ok();
    let missing = contents::filter(state, |content| !is_there(content)).map_err(RestoreError::state)?;
    Ok((missing.len() as u64, contents::names(state, &missing).map_err(RestoreError::state)?))
}

fn sum(blobs: &[WantedBlob]) -> u64 {
    blobs.iter().map(|blob| blob.bytes).sum()
}

fn report_of(opened: &Opened, plan: &Plan, counts: Counts) -> RestoreReport {
    RestoreReport {
        backup: plan.newest().name(),
        signer: plan.signer.clone(),
        organisation: plan.newest().organisation.clone(),
        cluster: plan.base().cluster.clone(),
        index: opened.index,
        at_ms: opened.at_ms,
        counts,
        state_hash: data_encoding::HEXLOWER.encode(&opened.state_hash),
        hashes_compared: opened.compared,
        bytes_read: 0,
        took_ms: 0,
        node: 0,
        epoch: 0,
        moved_aside: None,
        files_missing: 0,
        missing_names: Vec::new(),
        checklist: Vec::new(),
        site_paused: false,
        notes: Vec::new(),
    }
}

/// Says what a restore would bring back. Leaves nothing behind.
///
/// # Errors
/// As [`restore`], for everything that can be found without reading the parts.
pub fn preview(
    options: &RestoreOptions,
    tell: Tell<'_>,
    cancel: &CancellationToken,
) -> Result<RestorePreview, RestoreError> {
    let source = options.source(tell, cancel);
    let checked = check_for_preview(&source, options)?;
    let plan = &checked.plan;
    let lists = retention::Lists::find(options, plan)?;
    let mut warnings = [lists.removals().warnings(plan), lists.warnings].concat();
    for check in
        [stage::check_destination(&options.destination, options.force), options.check_room(checked.unpacked_bytes())]
    {
        if let Err(error) = check {
            warnings.push(error.to_string());
        }
    }
    if let count @ 1.. = plan.newest().files_missing() {
        warnings.push(format!(
            "the backup lacks {count} of the files that its messages refer to: an earlier one may have them"
        ));
    }
    if plan.is_encrypted() && options.keys.is_empty() {
        warnings.push("the restore needs the private key: --key FILE".to_owned());
    }
    if !plan.is_encrypted()
        && options.in_use.is_none()
        && !Machine::at(&options.destination, plan).has_trusted_certificates()
    {
        warnings.push(
            "the backup is not encrypted, so it has no certificates: the server will create a new CA certificate"
                .to_owned(),
        );
    }
    if plan.time_ms.is_some_and(|wanted| wanted > plan.newest().last_ms()) {
        warnings.push("the newest backup ends before the time asked for: what came between is not in it".to_owned());
    }
    let known = plan.base().snapshot.as_ref().map(|snapshot| snapshot.counts.clone()).unwrap_or_default();
    let rows = |kind: &str| known.get(kind).copied().unwrap_or(0);
    let until = plan.index.unwrap_or(plan.newest().until.index);
    Ok(RestorePreview {
        backup: plan.newest().name(),
        history: plan.history.clone(),
        full: plan.base().name(),
        signer: plan.signer.clone(),
        organisation: plan.newest().organisation.clone(),
        index: plan.index,
        until_ms: plan.newest().last_ms(),
        program: plan.newest().program.clone(),
        counts: Counts {
            users: rows("users"),
            channels: rows("channels"),
            messages: rows("messages"),
            blobs: checked.blobs.len() as u64,
            blob_bytes: sum(&checked.blobs),
        },
        records: until.saturating_sub(plan.snapshot_index()),
        bytes: checked.bytes,
        encrypted: plan.is_encrypted(),
        estimate_ms: estimate(options.repository.place(), &checked),
        warnings,
    })
}

/// Whether the destination is fit for what a [`preview`] showed, and the keys are there.
///
/// # Errors
/// What [`restore`] would refuse with.
pub fn check_place(options: &RestoreOptions, preview: &RestorePreview) -> Result<(), RestoreError> {
    let check = if stage::is_mount_point(&options.destination) { mounted::check } else { stage::check_destination };
    check(&options.destination, options.force)?;
    options.check_room(preview.bytes)?;
    if preview.encrypted && options.keys.is_empty() { Err(RestoreError::KeyMissing) } else { Ok(()) }
}

/// How long reading so much takes, if it goes as in the newest drill. Only an estimate: a target that does not tell is fine.
fn estimate(place: &dyn Place, checked: &Checked) -> Option<u64> {
    let drill = super::drill::newest_good(place, &checked.plan.signer).ok()??;
    let estimate = RestoreEstimate::new(checked.bytes, sum(&checked.blobs), Some(&drill));
    estimate.measured.then_some(estimate.duration_ms)
}

/// As [`check`], but a missing key is no reason to end.
fn check_for_preview(source: &Source<'_>, options: &RestoreOptions) -> Result<Checked, RestoreError> {
    source.enter(Stage::Checking)?;
    let plan =
        Catalogue::list(source.place, options.signer.as_deref())?.within(source.history, None).plan(&options.moment)?;
    fetch::compare_lengths(source, &plan, &[])?;
    let blobs = fetch::blobs(source, &plan.chain)?;
    let bytes = fetch::compare_lengths(source, &plan, &blobs)?;
    if !options.keys.is_empty() {
        try_keys(source, &plan)?;
    }
    // Without the key nobody can look into the log.
    if !plan.is_encrypted() || !options.keys.is_empty() {
        open::check_reached(source, &plan)?;
    }
    Ok(Checked { plan, blobs, bytes })
}
