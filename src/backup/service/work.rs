//! Carrying out one job, on a thread that may block. Must never run beside another job on the same target.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_core::rows::{BackupPlace, BackupRetention, BackupTarget, Backups};
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

use super::jobs::{Job, JobKind, JobOutcome, JobProgress, JobState};
use super::look::DrillResults;
use super::{BackupOptions, BackupService, lost, status};
use crate::crypt::{CryptError, Identity, Recipient};
use crate::job::{self, Extra, Facts, Source};
use crate::manifest::{BackupKind, Signer};
use crate::repository::survey::Survey;
use crate::repository::{Contents, Keep, Policy, PruneReport, Repository, VerifyReport, Wrong, chain};
use crate::{BackupError, Pace, Progress, Watch, program};

/// What a job works with.
pub(super) struct Work<'a> {
    pub(super) service: &'a BackupService,
    pub(super) options: &'a BackupOptions,
    pub(super) settings: &'a Backups,
    pub(super) target: &'a BackupTarget,
    pub(super) organisation: String,
    /// The repository as the job found it.
    pub(super) survey: &'a Survey,
    pub(super) scratch: PathBuf,
    /// What came with the job to decrypt backups with.
    pub(super) keys: Mutex<Vec<Identity>>,
}

/// How a job ended.
pub(super) struct Ended {
    pub(super) state: JobState,
    pub(super) outcome: JobOutcome,
    /// A backup was stored.
    pub(super) made: bool,
    /// It went well and there was nothing to do.
    pub(super) idle: bool,
}

impl Ended {
    pub(super) fn done(outcome: JobOutcome) -> Self {
        Self { state: JobState::Done, outcome, made: false, idle: false }
    }

    pub(super) fn failed(code: &str, text: String) -> Self {
        let outcome = JobOutcome { text, code: Some(code.to_owned()), ..JobOutcome::default() };
        Self { state: JobState::Failed, outcome, made: false, idle: false }
    }
}

impl From<BackupError> for Ended {
    fn from(error: BackupError) -> Self {
        let ended = Self::failed(error.code(), error.to_string());
        match error {
            BackupError::Cancelled => Self { state: JobState::Cancelled, ..ended },
            _ => ended,
        }
    }
}

impl Work<'_> {
    /// Carries out a job; `tell` is told how far it is.
    pub(super) fn carry_out(
        &self,
        (job, repository): (&Job, &Repository),
        (tell, cancel): (&(dyn Fn(JobProgress) + Sync), &CancellationToken),
    ) -> Ended {
        let progress = |progress: &Progress| tell(JobProgress::from(progress));
        let pace = Pace::beside(self.options.node.log());
        let watch = Watch { progress: &progress, cancel, pace: Some(&pace) };
        if !matches!(job.work, JobKind::Verify { .. })
            && let Err(error) = self.survey.require_owner()
        {
            return error.into();
        }
        let ended = match &job.work {
            JobKind::Backup { full } => self.back_up(repository, *full, watch),
            JobKind::Verify { backup } => verify(repository, backup.as_deref(), watch),
            JobKind::Prune { dry_run } => self.prune(repository, *dry_run, watch),
            JobKind::Drill { backup } => Ok(self.drill((repository, backup.as_deref()), (tell, cancel))),
        };
        let ended = ended.unwrap_or_else(Ended::from);
        if cancel.is_cancelled() && ended.state == JobState::Failed {
            // A call that was given up, and not what the target said.
            return BackupError::Cancelled.into();
        }
        self.note_check(repository, &job.work, &ended);
        ended
    }

    /// Whether a backup that an incremental one would depend on has failed its drill. Missing files are stored again by any backup.
    fn has_failed_drill(&self) -> bool {
        let (contents, signer) = (&self.survey.contents, status::signer(self.settings));
        let failed = DrillResults::surveyed(self.survey, signer.as_deref()).failed;
        let failed =
            failed.filter(|report| report.failure.as_ref().is_some_and(|failure| failure.code != "files_missing"));
        failed.zip(self.survey.current()).is_some_and(|(failed, history)| {
            let found = chain(&contents.listed, &contents.listed[history.tip()].name).unwrap_or_default();
            found.iter().any(|(item, _)| item.name == failed.backup)
        })
    }

    fn back_up(&self, repository: &Repository, full: bool, watch: Watch<'_>) -> Result<Ended, BackupError> {
        let keys = self.settings.recipients.iter().map(|text| text.parse());
        let recipients: Vec<Recipient> = keys.collect::<Result<_, CryptError>>()?;
        if self.settings.encrypted && recipients.is_empty() {
            let text = "backups must be encrypted, but the settings have no public key".to_owned();
            return Ok(Ended::failed("backup_key_missing", text));
        }
        let Some(signer) = status::signing_key(self.settings) else {
            let text = "the settings have no signing key; save them once more".to_owned();
            return Ok(Ended::failed("signing_key_missing", text));
        };
        if let Err(error) = lost::pin_last_copies(self.options, &self.target.name, (repository, self.survey)) {
            tracing::warn!(%error, target = self.target.name, "cannot pin the backup that has lost records");
        }
        let source = self.source(Arc::new(signer));
        let mut job = job::Job { kind: BackupKind::Incremental, recipients };
        let is_damaged = self.find_damage(repository, watch)?;
        if full || is_damaged || self.has_failed_drill() {
            job.kind = BackupKind::Full;
        }
        let outcome = job::run_after(&source, (repository, self.survey), &job, watch)?;
        if outcome.made.is_some() || !is_damaged {
            self.settle_damage(repository, watch);
        }

        let mut text = outcome.reason.clone();
        if job.kind == BackupKind::Full && !full {
            text = text.replace(job::FULL_ASKED_FOR, "the newest backup is damaged, or has failed its drill");
        }
        if let Some(made) = &outcome.made {
            text = format!("{} stored up to record {}: {text}", made.name, made.manifest.until.index);
        }
        let mut lines: Vec<String> =
            outcome.damaged_blobs.iter().take(LINES_MAX).map(|blob| format!("file {blob} is damaged here")).collect();
        if !lines.is_empty() {
            text.push_str("; some files of this node are damaged and are not in it");
        }
        let notes =
            outcome.made.as_ref().and_then(|made| job::Notes::about(&self.scratch, &made.name)).unwrap_or_default();
        if notes.files_missing > 0 {
            text.push_str(&format!("; referenced files that it lacks: {}", notes.files_missing));
            lines.extend(notes.missing_names.iter().map(|name| format!("missing: {name}")));
        }
        let backup = outcome.made.as_ref().map(|made| made.name.clone());
        let (made, idle) = (backup.is_some(), backup.is_none());
        if let (true, Some(BackupPlace::Directory(place))) = (made && !self.survey.is_unconfirmed(), &self.target.place)
            && let Err(error) = program::leave(repository.place(), Path::new(&place.path))
        {
            // The backup is there: this is only a help for whoever has nothing else.
            tracing::debug!(%error, target = self.target.name, "the program could not be left beside the backups");
        }
        let outcome = JobOutcome { text, code: None, backup, bytes: outcome.sent_bytes, lines };
        Ok(Ended { state: JobState::Done, outcome, made, idle })
    }

    fn source(&self, signer: Arc<Signer>) -> Source {
        let options = self.options;
        Source {
            projection: options.node.projection().clone(),
            log: options.node.log().clone(),
            blobs: options.blobs.clone(),
            snapshots: options.data.join("snapshots"),
            scratch: self.scratch.clone(),
            facts: Facts {
                cluster: options.cluster,
                organisation: self.organisation.clone(),
                site: options.site,
                node: options.member,
            },
            signer,
            extras: self.extras(),
        }
    }

    /// The certificates and the configuration. Stored only in encrypted repositories.
    fn extras(&self) -> Vec<Extra> {
        let mut found = Vec::new();
        for entry in std::fs::read_dir(self.options.data.join("tls")).into_iter().flatten().flatten() {
            let (path, name) = (entry.path(), entry.file_name());
            if path.is_file()
                && let Some(name) = name.to_str().filter(|name| !name.starts_with('.'))
            {
                found.push(Extra { name: format!("tls/{name}"), path });
            }
        }
        let config = self.options.data.join("holdfast.toml");
        if config.is_file() {
            found.push(Extra { name: "holdfast.toml".to_owned(), path: config });
        }
        found.sort_by(|a, b| a.name.cmp(&b.name));
        found
    }

    fn prune(&self, repository: &Repository, dry_run: bool, watch: Watch<'_>) -> Result<Ended, BackupError> {
        let Some(keep) = what_stays(self.target, self.settings.retention.unwrap_or_default()) else {
            let text = "the retention keeps everything".to_owned();
            return Ok(Ended::done(JobOutcome { text, ..JobOutcome::default() }));
        };
        if crate::restore::later::is_pending(&self.options.data) {
            let text = "nothing is removed until the files of the restore are back".to_owned();
            return Ok(Ended::done(JobOutcome { text, ..JobOutcome::default() }));
        }
        if !dry_run {
            lost::pin_last_copies(self.options, &self.target.name, (repository, self.survey))?;
        }
        // No copy on this machine decides what is removed.
        let survey = self.service.survey(&self.target.name, Arc::new(Contents::read(repository.place())?))?;
        Ok(Ended::done(pruned(&repository.prune_for(&survey, &self.service.prune_options(keep, dry_run), watch)?)))
    }
}

/// Which backups stay on the target by this retention; `None`: all.
pub(super) fn what_stays(target: &BackupTarget, kept: BackupRetention) -> Option<Keep> {
    if target.append_only && target.keep_days > 0 {
        return Some(Keep::Days(target.keep_days));
    }
    let BackupRetention { last, hourly, daily, weekly, monthly } = kept;
    let any = kept != BackupRetention::default();
    any.then_some(Keep::Counts(Policy { last, hourly, daily, weekly, monthly }))
}

/// What a check found, as the outcome of a job.
#[must_use]
pub fn verified(report: &VerifyReport) -> JobOutcome {
    let bad = report.backups.len() - report.good.len();
    let lines = report
        .findings
        .iter()
        .map(|found| format!("{}: {}; needed by {}", found.path, wrong(&found.wrong), found.backups.join(", ")));
    let unknown = report.unknown.iter().map(|path| format!("{path}: no backup names it"));
    let code = (bad > 0 || !report.findings.is_empty()).then(|| "part_damaged".to_owned());
    JobOutcome {
        text: format!(
            "{} of {} backups are as they were stored; {} parts read",
            report.good.len(),
            report.backups.len(),
            report.parts
        ),
        code,
        backup: None,
        bytes: report.bytes,
        lines: lines.chain(unknown).take(LINES_MAX).collect(),
    }
}

/// What went, or would go, as the outcome of a job.
#[must_use]
pub fn pruned(report: &PruneReport) -> JobOutcome {
    let goes = report.decisions.iter().filter(|decision| !decision.keep).count();
    let verb = match (report.done, report.append_only) {
        (true, _) => "removed",
        (false, true) => "may be removed by whoever runs the storage; the server removes nothing there",
        (false, false) => "would go",
    };
    let lines = report.decisions.iter().map(|decision| {
        format!("{} {}: {}", if decision.keep { "keep" } else { "remove" }, decision.name, decision.reason)
    });
    JobOutcome {
        text: format!("{goes} of {} backups and {} parts {verb}", report.decisions.len(), report.parts.len()),
        code: None,
        backup: None,
        bytes: report.bytes,
        lines: report.notes.iter().cloned().chain(lines).take(LINES_MAX).collect(),
    }
}

fn verify(repository: &Repository, backup: Option<&str>, watch: Watch<'_>) -> Result<Ended, BackupError> {
    let names = backup.map(|name| vec![name.to_owned()]);
    let mut report = repository.verify(names.as_deref(), watch)?;
    if !report.findings.is_empty() {
        // Another node may have pruned meanwhile.
        let contents = repository.contents(None)?;
        if report.backups.iter().any(|name| contents.find(name).is_none()) {
            report = repository.verify(names.as_deref(), watch)?;
        }
    }
    let outcome = verified(&report);
    let state = if outcome.code.is_some() { JobState::Failed } else { JobState::Done };
    Ok(Ended { state, ..Ended::done(outcome) })
}

/// Lines of an outcome that are kept.
const LINES_MAX: usize = 100;

impl From<&Progress> for JobProgress {
    fn from(progress: &Progress) -> Self {
        let phase = serde_json::to_value(progress.phase).ok();
        Self {
            phase: phase.and_then(|phase| phase.as_str().map(str::to_owned)).unwrap_or_default(),
            bytes_done: progress.bytes_done,
            bytes_total: progress.bytes_total,
            parts_done: progress.parts_done,
            parts_total: progress.parts_total,
            bytes_per_second: progress.bytes_per_second,
        }
    }
}

/// What is wrong with a part, for people.
fn wrong(wrong: &Wrong) -> String {
    match wrong {
        Wrong::Missing => "it is missing".to_owned(),
        Wrong::Truncated { wanted, found } => format!("it has {found} bytes instead of {wanted}"),
        Wrong::Damaged => "it is damaged".to_owned(),
        Wrong::Swapped { with } => format!("it has the content of {with}"),
        Wrong::Unreadable { cause } => format!("it cannot be read: {cause}"),
        Wrong::Manifest { why, .. } => why.clone(),
    }
}
