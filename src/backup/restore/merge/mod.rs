//! Merges into the running server the messages that only a backup, a quarantine or a replaced data directory has. `DESIGN.md` has the design.
//! Must never change the source, show a message's text, or leave something out without counting it.

mod backup;
mod compare;
mod directory;
mod evidence;
mod history;
mod policies;
mod readers;
mod replay;
mod report;
mod write;

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use holdfast_base::blobs::BlobStore;
use holdfast_core::chat::history::merge::commands::{MergeNote, MergeResult, Step};
use holdfast_core::command::Command;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::retention::scan;
use holdfast_core::rows;
use holdfast_core::view::ViewError;
use holdfast_store::node::Node;
use tokio_util::sync::CancellationToken;

pub use directory::is_source;
pub use report::{LeftOut, MergeCounts, MergeReason, MergeReport, MergedConversation};

use super::error::RestoreError;
use super::fetch::{Progress, Stage, Tell};
use super::stage::Staging;
use crate::crypt::Identity;
use crate::repository::Repository;
use history::History;

type Result<T> = std::result::Result<T, RestoreError>;

/// A backup to merge.
#[derive(Clone)]
pub struct BackupSource {
    /// Its repository.
    pub repository: Repository,
    /// Its name.
    pub name: String,
    /// Private keys that its parts may be encrypted for.
    pub keys: Vec<Identity>,
    /// The fingerprint of who must have signed it.
    pub signer: String,
}

/// Where the lost messages are.
#[derive(Clone)]
pub enum MergeSource {
    /// In a backup.
    Backup(BackupSource),
    /// In a quarantine, or in a data directory that no server uses.
    Directory(PathBuf),
}

/// What to merge, and how.
#[derive(Clone)]
pub struct MergeOptions {
    /// The source.
    pub source: MergeSource,
    /// The running server's cluster ID.
    pub cluster: [u8; 16],
    /// Its data directory.
    pub data: PathBuf,
    /// Its files.
    pub blobs: BlobStore,
    /// Where the source's state is built during the merge.
    pub scratch: PathBuf,
    /// Neither edit nor delete the messages that the server has.
    pub only_add: bool,
    /// Merge a message without its missing or damaged files, instead of leaving it for another attempt.
    pub skip_damaged_files: bool,
    /// Also merge into private conversations that have a member who left in the source.
    pub allow_former_members: bool,
    /// Read and verify everything, but change nothing.
    pub dry_run: bool,
}

/// Logs a command, after its files are as safe as those of a new message. Returns when this node has applied it.
pub type Propose<'a> = &'a dyn Fn(Command, &[rows::File]) -> Result<()>;

impl From<ViewError> for RestoreError {
    fn from(error: ViewError) -> Self {
        Self::state(error)
    }
}

fn other_installation() -> RestoreError {
    RestoreError::Refused { code: "other_installation", text: "this data belongs to another installation".to_owned() }
}

/// Removes what a killed merge has left. Called at the start of the server.
///
/// # Errors
/// [`RestoreError::Io`].
pub fn sweep(scratch: &Path) -> Result<()> {
    Staging::sweep(&scratch.join("merge"))
}

/// Merges, or with a dry run only counts. Blocks; called from a thread that may, within a tokio runtime's context.
///
/// # Errors
/// [`RestoreError`], also that of `propose`. What was merged before stays, and repeating the merge continues it.
pub fn merge(
    options: &MergeOptions,
    (live, propose): (&Node, Propose<'_>),
    tell: Tell<'_>,
    cancel: &CancellationToken,
) -> Result<MergeReport> {
    let staging = Staging::begin(&options.scratch.join("merge"))?;
    let (source, signer) = match &options.source {
        MergeSource::Backup(backup) => (backup.name.clone(), backup.signer.clone()),
        MergeSource::Directory(dir) => (dir.display().to_string(), String::new()),
    };
    let mut job = Job {
        options,
        live,
        propose,
        tell,
        cancel,
        report: MergeReport { source: source.clone(), ..MergeReport::default() },
        note: MergeNote { source, signer, result: None },
        has_begun: false,
        counted: HashSet::new(),
    };
    match &options.source {
        MergeSource::Backup(backup) => backup::merge(&mut job, backup, staging.dir())?,
        MergeSource::Directory(dir) => directory::merge(&mut job, dir, staging.dir())?,
    }
    job.finish()
}

/// A merge in progress.
struct Job<'a> {
    options: &'a MergeOptions,
    live: &'a Node,
    propose: Propose<'a>,
    tell: Tell<'a>,
    cancel: &'a CancellationToken,
    report: MergeReport,
    note: MergeNote,
    has_begun: bool,
    /// The IDs of the messages and accounts that a dry run has counted. Several histories of a source may have the same ones.
    counted: HashSet<u64>,
}

impl Job<'_> {
    fn check_cancelled(&self) -> Result<()> {
        if self.cancel.is_cancelled() { Err(RestoreError::Cancelled) } else { Ok(()) }
    }

    fn progress(&self, stage: Stage, done: u64, total: u64) -> Result<()> {
        (self.tell)(Progress { stage, bytes_done: done, bytes_total: total });
        self.check_cancelled()
    }

    fn log(&self, command: impl Into<Command>, files: &[rows::File]) -> Result<()> {
        self.check_cancelled()?;
        if self.options.dry_run { Ok(()) } else { (self.propose)(command.into(), files) }
    }

    /// Merges one history of the source.
    fn merge_history(&mut self, history: &History<'_>) -> Result<()> {
        if !std::mem::replace(&mut self.has_begun, true) {
            self.log(Step::Note(self.note.clone()), &[])?;
        }
        let totals = &mut self.report.totals;
        totals.leave_out(MergeReason::HoldsMissing, history.holds_missing);
        totals.leave_out(MergeReason::ErasuresMissing, history.erasures_missing);
        let policies_missing = history.policies.count_missing(history.state, self.live.projection())?;
        totals.leave_out(MergeReason::PoliciesMissing, policies_missing);
        let channels = scan::by_id::<rows::Channel>(history.state, |id| Key::Channel(ChannelId(id)));
        let channels = channels.collect::<std::result::Result<Vec<_>, _>>()?;
        for (done, (_, lost)) in (0..).zip(&channels) {
            self.progress(Stage::Placing, done, channels.len() as u64)?;
            let difference = compare::conversation(self, history, &history.anonymise(self.live.projection(), lost)?)?;
            let described = report::describe(history.state, &difference)?;
            self.report.add(described);
            write::conversation(self, history, difference)?;
        }
        Ok(())
    }

    fn finish(mut self) -> Result<MergeReport> {
        self.report.conclude();
        let MergeCounts { messages, edits, deletions, .. } = self.report.totals;
        let result = Some(MergeResult { messages, edits, deletions, keep_source: self.report.keep_source });
        self.log(Step::Note(MergeNote { result, ..self.note.clone() }), &[])?;
        Ok(self.report)
    }
}
