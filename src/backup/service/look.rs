//! What was seen of a target: its backups, its drills, whether it answers. Read from the repository, so that it is true
//! whichever node made them.

use std::collections::HashSet;
use std::path::Path;

use holdfast_core::rows::BackupTarget;
use serde::Serialize;
use tokio_util::sync::CancellationToken;
use utoipa::ToSchema;

use super::inventory::Inventory;
use super::lost_lists::{LossTime, loss_times};
use crate::BackupError;
use crate::drill::{DrillFailure, DrillReport, LiveComparison};
use crate::limits::BACKUP_CLOCK_SLACK_MS;
use crate::manifest::{BackupKind, Manifest, ManifestError, PartKind};
use crate::repository::decide::reason_to_keep;
use crate::repository::survey::{LossKind, Survey, Verdict};
use crate::repository::{Candidate, Contents, Drill, Listed, Repository, windows};
use crate::restore::{Counts, RestoreEstimate};
use crate::target::{self, Patience, TargetError};

/// Why a target does not answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = BackupFailure)]
pub struct Failure {
    /// Stable, for programs.
    pub code: &'static str,
    /// For people.
    pub text: String,
}

impl From<&BackupError> for Failure {
    fn from(error: &BackupError) -> Self {
        Self { code: error.code(), text: error.to_string() }
    }
}

impl From<&TargetError> for Failure {
    fn from(error: &TargetError) -> Self {
        Self { code: error.code(), text: error.to_string() }
    }
}

/// A backup of a listing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = BackupSummary)]
pub struct Seen {
    /// Its name.
    pub name: String,
    /// A full one.
    pub full: bool,
    /// The node that made it.
    pub node: u16,
    /// When it was begun, in Unix milliseconds.
    pub started_ms: u64,
    /// When its last part was stored, in Unix milliseconds.
    pub finished_ms: u64,
    /// Up to which record it restores.
    pub index: u64,
    /// Up to which moment, in Unix milliseconds.
    pub until_ms: u64,
    /// The bytes that it stored.
    pub stored_bytes: u64,
    /// Of a full one: the stored bytes of its state.
    pub snapshot_bytes: u64,
    /// Files that it lists.
    pub files: u64,
    /// Referenced files that it lacks; omitted if none is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub files_missing: Option<u64>,
    /// Its parts are encrypted.
    pub encrypted: bool,
    /// Retention leaves it alone.
    pub pinned: bool,
    /// A drill of it went well.
    pub drilled: bool,
    /// The fingerprint of the key that signed it.
    pub signer: String,
    /// Why its manifest is not to be believed; null: it is.
    pub damaged: Option<String>,
    /// Of a list of an append-only target that keeps days: when it may be removed there, in Unix milliseconds. Null: nobody
    /// says, or not yet.
    pub keep_until_ms: Option<u64>,
    /// Of the same: why it has to stay until then, or for now.
    pub keep_reason: Option<String>,
    /// The ID of its history; omitted if its manifest is damaged.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub history: Option<String>,
    /// It may be the last copy of records that this server lacks, so it is pinned; omitted if not.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub last_copy: bool,
}

impl Seen {
    /// All backups of a repository, the oldest first.
    #[must_use]
    pub fn all(contents: &Contents) -> Vec<Self> {
        (0..contents.listed.len()).map(|at| Self::at(contents, at)).collect()
    }

    fn at(contents: &Contents, at: usize) -> Self {
        Self {
            history: contents.histories.of_backup(at).map(|history| history.id.clone()),
            ..Self::from(&contents.listed[at])
        }
    }

    fn surveyed(survey: &Survey, at: usize) -> Self {
        let (seen, last_copy) = (Self::at(&survey.contents, at), survey.is_guarded(at));
        Self { pinned: last_copy || seen.pinned && !survey.contents.has_guard_pin(at), last_copy, ..seen }
    }
}

/// The backups on a target, each with how long it has to stay there, if the target says that.
#[must_use]
pub(super) fn seen(survey: &Survey, target: &BackupTarget) -> Vec<Seen> {
    let listed = &survey.contents.listed;
    let mut all = Vec::from_iter((0..listed.len()).map(|at| Seen::surveyed(survey, at)));
    if target.append_only && target.keep_days > 0 {
        let is_unconfirmed = survey.is_unconfirmed();
        let kept = Vec::from_iter((0..listed.len()).map(|at| reason_to_keep(survey, at, is_unconfirmed)));
        let candidate =
            |(item, kept): (&Listed, &Option<_>)| Candidate { pinned: item.pinned || kept.is_some(), ..item.into() };
        let mut candidates = Vec::from_iter(listed.iter().zip(&kept).map(candidate));
        if let Some(newest) = survey.with(Verdict::Own).next_back().filter(|newest| newest + 1 < listed.len()) {
            candidates[newest].pinned = true;
        }
        for ((seen, window), kept) in all.iter_mut().zip(windows(&candidates, target.keep_days)).zip(kept) {
            let reason = kept.map_or(window.reason, |(_, reason)| reason.to_owned());
            (seen.keep_until_ms, seen.keep_reason) = (window.until_ms, Some(reason));
        }
    }
    all
}

impl From<&Listed> for Seen {
    fn from(listed: &Listed) -> Self {
        let base = Self {
            name: listed.name.clone(),
            pinned: listed.pinned,
            drilled: listed.drilled,
            signer: listed.signer.clone(),
            ..Self::default()
        };
        match &listed.manifest {
            Ok(manifest) => Self { ..of(manifest, base) },
            Err(error) => Self { damaged: Some(error.to_string()), ..base },
        }
    }
}

fn of(manifest: &Manifest, base: Seen) -> Seen {
    let snapshot = manifest.parts.iter().filter(|part| part.kind == PartKind::SnapshotChunk);
    Seen {
        full: manifest.kind == BackupKind::Full,
        node: manifest.node,
        started_ms: manifest.made_ms(),
        finished_ms: manifest.finished_ms,
        index: manifest.until.index,
        until_ms: manifest.last_ms(),
        stored_bytes: manifest.stored_bytes,
        snapshot_bytes: snapshot.map(|part| part.size).sum(),
        files: manifest.blobs,
        files_missing: Some(manifest.files_missing()).filter(|count| *count > 0),
        encrypted: manifest.is_encrypted(),
        ..base
    }
}

/// A drill of a listing. Of a report that is not to be believed nothing but its name is shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = BackupDrill)]
pub struct SeenDrill {
    /// The name of its report.
    pub name: String,
    /// The backup that was restored.
    pub backup: String,
    /// When it was begun, in Unix milliseconds.
    pub started_ms: u64,
    /// How long restoring took, in milliseconds.
    pub took_ms: u64,
    /// The backup restores to what it should.
    pub good: bool,
    /// Why it does not.
    pub failure: Option<DrillFailure>,
    /// What came back.
    pub counts: Counts,
    /// What comparing with the running node gave; null: the report is not to be believed.
    pub live: Option<LiveComparison>,
    /// The fingerprint of the key that signed the report; empty when the report is damaged.
    pub signer: String,
    /// Why the report is not to be believed; null: it is.
    pub damaged: Option<Failure>,
}

impl SeenDrill {
    /// A report, if one of `signers` signed it; else only that it is there.
    #[must_use]
    pub fn new(drill: &Drill, signers: &HashSet<String>) -> Self {
        let base = Self { name: drill.name.clone(), signer: drill.signer.clone(), ..Self::default() };
        match drill.by(signers) {
            Ok(report) => Self {
                backup: report.backup.clone(),
                started_ms: report.started_ms,
                took_ms: report.took_ms,
                good: report.good,
                failure: report.failure.clone(),
                counts: report.counts,
                live: Some(report.live),
                ..base
            },
            Err(error) => Self { damaged: Some(Failure { code: error.code(), text: error.to_string() }), ..base },
        }
    }
}

/// What was seen of a target.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Look {
    /// It is a folder on the file system of the data directory.
    pub on_data_disk: bool,
    /// When, in Unix milliseconds.
    pub at_ms: u64,
    /// The backups whose records this server has or will get, the oldest first. After a failure: those that were there before.
    pub backups: Vec<Seen>,
    /// The first log record of each of them.
    pub log_firsts: Vec<u64>,
    /// The installation's other backups.
    pub others: Vec<Seen>,
    /// What they have and this server lacks, unless an admin has given it up.
    pub losses: Vec<SeenLoss>,
    /// The epoch in which this node led when it looked. Only a leader can tell lost records from those that it will get.
    pub leader_epoch: Option<u64>,
    /// All losses, also the accepted ones.
    pub loss_times: Vec<LossTime>,
    /// How many legal holds this server has lost.
    pub holds_lost: usize,
    /// The names of the backups that have vanished.
    pub vanished: Vec<String>,
    /// Some of those are not there at all, as on an unmounted disk. The others are damaged.
    pub lacks_backups: bool,
    /// The ID of this server's restore, while the original server may still be using the target.
    pub unconfirmed: Option<u64>,
    /// The server has a history of its own there.
    pub has_history: bool,
    /// The newest one, when it is not to be believed, and why.
    pub damaged: Option<String>,
    /// The drills of this server's backups.
    pub drills: DrillResults,
    /// Since when backups are encrypted for the present keys, in Unix milliseconds, and whether a drill has proven those.
    pub keys: Option<(u64, bool)>,
    /// How long restoring the newest backup would take.
    pub restore_estimate: Option<RestoreEstimate>,
    /// Every manifest and drill report could be read.
    pub is_readable: bool,
    /// Why the last look failed.
    pub error: Option<Failure>,
    /// Since when looks fail.
    pub failing_since_ms: Option<u64>,
}

/// Records that only backups have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SeenLoss {
    pub history: String,
    /// The newest of those backups.
    pub backup: String,
    pub finished_ms: u64,
    pub is_encrypted: bool,
    pub records: u64,
    /// How many legal holds are among them.
    pub holds: usize,
    pub kind: LossKind,
    /// Version 0.3 or earlier made them.
    pub is_old: bool,
}

/// What the reports of drills say.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct DrillResults {
    /// When the newest drill was made, in Unix milliseconds; 0: never.
    pub newest_ms: u64,
    /// When the newest good one was; 0: never.
    pub good_ms: u64,
    /// The newest failed one, unless a later drill has passed with the same backup or a newer one.
    pub failed: Option<DrillReport>,
}

impl DrillResults {
    fn of(reports: &[&DrillReport]) -> Self {
        let newest_ms = |good: bool| reports.iter().filter(|one| one.good || !good).map(|one| one.started_ms).max();
        let is_answered = |failed: &DrillReport| {
            reports.iter().any(|one| one.good && one.started_ms >= failed.started_ms && one.backup >= failed.backup)
        };
        let failed = reports.iter().filter(|one| !one.good && !is_answered(one)).max_by_key(|one| one.started_ms);
        Self {
            newest_ms: newest_ms(false).unwrap_or(0),
            good_ms: newest_ms(true).unwrap_or(0),
            failed: failed.map(|report| (*report).clone()),
        }
    }

    /// The same for a server whose key has this fingerprint.
    pub(super) fn surveyed(survey: &Survey, signer: Option<&str>) -> Self {
        Self::of(&own_reports(survey, signer))
    }
}

/// The reports that the server's key has signed, except those about backups of another history.
fn own_reports<'a>(survey: &'a Survey, signer: Option<&str>) -> Vec<&'a DrillReport> {
    let (contents, signers) = (&survey.contents, signer.into_iter().map(str::to_owned).collect());
    let is_other = |at: usize| matches!(survey.verdicts[at], Verdict::Lacking | Verdict::Unproven | Verdict::Foreign);
    let reports = contents.drills.iter().filter_map(|drill| drill.by(&signers).ok()).chain(&survey.unstored_drill);
    reports.filter(|report| !contents.find(&report.backup).is_some_and(is_other)).collect()
}

impl Look {
    /// What a survey shows. Drills count that `signer`, the server's own key, has signed.
    pub(super) fn of(survey: &Survey, inventory: Inventory, signer: Option<&str>) -> Self {
        let (contents, reports) = (&survey.contents, own_reports(survey, signer));
        let with = |verdicts: [Verdict; 2]| {
            (0..contents.listed.len()).filter(move |at| verdicts.contains(&survey.verdicts[*at]))
        };
        let (own, others) = (with([Verdict::Own, Verdict::Ahead]), with([Verdict::Lacking, Verdict::Unproven]));
        let damaged = contents.listed.last().and_then(|newest| match &newest.manifest {
            Err(ManifestError::TooNew { .. }) | Ok(_) => None,
            Err(error) => Some(format!("{}: {error}", newest.name)),
        });
        let losses = survey.losses.iter().filter(|loss| !loss.is_accepted).filter_map(|loss| {
            let (history, backup) = (contents.histories.of_backup(loss.last)?, &contents.listed[loss.last].name);
            Some(SeenLoss {
                history: history.id.clone(),
                backup: backup.clone(),
                finished_ms: contents.manifest(loss.last)?.finished_ms,
                records: loss.records,
                holds: survey.holds_lacking(loss),
                kind: loss.kind,
                is_encrypted: contents.manifest(loss.last)?.is_encrypted(),
                is_old: !contents.manifest(loss.last)?.knows_histories(),
            })
        });
        let newest = own.clone().next_back();
        let good_drill = reports.iter().copied().filter(|one| one.good).max_by_key(|one| one.started_ms);
        Self {
            backups: own.clone().map(|at| Seen::surveyed(survey, at)).collect(),
            log_firsts: own.filter_map(|at| Some(contents.manifest(at)?.log_first)).collect(),
            others: others.map(|at| Seen::surveyed(survey, at)).collect(),
            losses: losses.collect(),
            leader_epoch: survey.server.leads.then_some(survey.server.applied.epoch),
            loss_times: loss_times(survey),
            holds_lost: survey.holds_lost(),
            vanished: inventory.lost(),
            lacks_backups: inventory.has_vanished(),
            unconfirmed: survey.is_unconfirmed().then_some(survey.server.restore),
            has_history: newest.is_some_and(|at| survey.is_since_restore(at)),
            damaged,
            drills: DrillResults::of(&reports),
            keys: inventory.keys_since.map(|(keys, since_ms)| (since_ms, Some(keys) == inventory.keys_proven)),
            restore_estimate: newest
                .and_then(|at| RestoreEstimate::of(contents, &contents.listed[at].name, good_drill)),
            is_readable: survey.with(Verdict::Unreadable).next().is_none()
                && contents.drills.iter().all(|one| one.report.is_ok()),
            error: survey.require_owner().err().as_ref().map(Failure::from),
            ..Self::default()
        }
    }

    /// Whether it has a hold that the server lacks, or a backup since the last recorded rollback that the trimmed log cannot prove.
    /// Every backup of version 0.3 is unproven.
    pub(super) fn may_show_rollback(&self, restored_ms: u64) -> bool {
        let is_doubtful =
            |loss: &SeenLoss| loss.kind == LossKind::Unproven && !loss.is_old && loss.finished_ms >= restored_ms;
        self.holds_lost > 0 || self.losses.iter().any(is_doubtful)
    }

    /// What is known after a look has failed.
    pub(super) fn failed(self, error: &BackupError, now_ms: u64) -> Self {
        Self {
            at_ms: now_ms,
            error: Some(error.into()),
            failing_since_ms: self.failing_since_ms.or(Some(now_ms)),
            ..self
        }
    }

    /// The newest backup. One from a time when the clock was ahead says nothing of today.
    #[must_use]
    pub(super) fn newest(&self, now_ms: u64) -> Option<&Seen> {
        self.backups.iter().rev().find(|seen| seen.started_ms <= now_ms + BACKUP_CLOCK_SLACK_MS)
    }

    /// When the newest backup was begun that is a full one, and the newest of either kind; 0: none.
    #[must_use]
    pub(super) fn newest_ms(&self, now_ms: u64) -> (u64, u64) {
        let newest = |full: bool| {
            let past = self.backups.iter().filter(|seen| seen.started_ms <= now_ms + BACKUP_CLOCK_SLACK_MS);
            let ours = past.filter(|seen| seen.full || !full);
            ours.map(|seen| seen.started_ms).max().unwrap_or(0)
        };
        (newest(true), newest(false))
    }
}

/// The repository on a target; `data` is on the disk that holds the server's data. `stop` ends all waiting for a remote one.
///
/// # Errors
/// [`TargetError`].
pub(super) fn open(target: &BackupTarget, data: &Path, stop: &CancellationToken) -> Result<Repository, TargetError> {
    let place = target.place.as_ref().ok_or_else(|| TargetError::NotThere(target.name.clone()))?;
    let patience = Patience { stop: stop.clone(), ..Patience::default() };
    Ok(Repository::new(target::open_with(place, patience)?.beside(data), target.append_only))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_target_that_goes_away_keeps_what_was_seen_and_since_when() {
        let seen = Look { backups: vec![Seen::default()], ..Look::default() };
        let error = BackupError::Target(TargetError::NotThere("usb".to_owned()));
        let lost = seen.failed(&error, 6).failed(&error, 7);
        assert_eq!((lost.failing_since_ms, lost.at_ms, lost.backups.len()), (Some(6), 7, 1));
        assert_eq!(lost.error.unwrap().code, "target_not_there");
    }

    #[test]
    fn only_a_later_good_drill_of_the_same_or_a_newer_backup_answers_a_failed_one() {
        let report = |started_ms, backup, good| DrillReport { started_ms, good, ..DrillReport::begin(Some(backup)) };
        let (before, failed) = (report(1, "b3", true), report(2, "b2", false));
        let is_open = |later: &DrillReport| DrillResults::of(&[&before, &failed, later]).failed.is_some();
        assert!(is_open(&before) && is_open(&report(3, "b1", true)) && is_open(&report(3, "b3", false)));
        assert!(!is_open(&report(3, "b2", true)) && !is_open(&report(3, "b3", true)));
        let results = DrillResults::of(&[&before, &failed]);
        assert_eq!((results.newest_ms, results.good_ms), (2, 1));
    }
}
