//! What was seen of a target: its backups, its drills, whether it answers. Read from the repository, so that it is true
//! whichever node made them.

use std::collections::HashSet;
use std::path::Path;

use holdfast_core::rows::BackupPlace;
use holdfast_core::rows::BackupTarget;
use serde::Serialize;
use tokio_util::sync::CancellationToken;
use utoipa::ToSchema;

use crate::drill::{DrillFailure, LiveComparison};
use crate::manifest::{BackupKind, Manifest, ManifestError, PartKind};
use crate::repository::{Cache, Candidate, Drill, Listed, Repository, windows};
use crate::restore::{Counts, RestoreEstimate};
use crate::target::{self, Patience, TargetError};

/// The clocks of the two nodes may differ by this much without one thinking that the other was ahead.
const CLOCK_SLACK_MS: u64 = 600_000;

/// Why a target does not answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = BackupFailure)]
pub struct Failure {
    /// Stable, for programs.
    pub code: &'static str,
    /// For people.
    pub text: String,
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
}

/// The backups on a target, each with how long it has to stay there, if the target says that.
#[must_use]
pub(super) fn seen(listed: &[Listed], target: &BackupTarget) -> Vec<Seen> {
    let mut all: Vec<Seen> = listed.iter().map(Seen::from).collect();
    if target.append_only && target.keep_days > 0 {
        let candidates: Vec<Candidate> = listed.iter().map(Candidate::from).collect();
        for (seen, window) in all.iter_mut().zip(windows(&candidates, target.keep_days)) {
            (seen.keep_until_ms, seen.keep_reason) = (window.until_ms, Some(window.reason));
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
        started_ms: manifest.started_ms,
        finished_ms: manifest.finished_ms,
        index: manifest.until.index,
        until_ms: manifest.until.at_ms,
        stored_bytes: manifest.stored_bytes,
        snapshot_bytes: snapshot.map(|part| part.size).sum(),
        files: manifest.blobs,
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
    /// The backups that are to be believed, the oldest first. After a failure: those that were there before.
    pub backups: Vec<Seen>,
    /// The first log record of each of them.
    pub log_firsts: Vec<u64>,
    /// The epoch in which the newest of them ends.
    pub newest_epoch: u64,
    /// The newest one, when it is not to be believed, and why.
    pub damaged: Option<String>,
    /// When the newest drill was made, in Unix milliseconds; 0: never.
    pub drill_ms: u64,
    /// When the newest good one was; 0: never.
    pub good_drill_ms: u64,
    /// How long restoring the newest backup would take.
    pub restore_estimate: Option<RestoreEstimate>,
    /// The digest of the listing and the signer that all this was derived from; `None` if something was unreadable.
    pub derived_from: Option<(blake3::Hash, Option<String>)>,
    /// Why the last look failed.
    pub error: Option<Failure>,
    /// Since when looks fail.
    pub failing_since_ms: Option<u64>,
}

impl Look {
    /// Looks at a target; `scratch` is the repository's folder for copies. Drills count that `signer`, the server's own key, has
    /// signed. Blocks.
    #[must_use]
    pub(super) fn take(
        target: &BackupTarget,
        (scratch, signer): (&Path, Option<&str>),
        (before, now_ms): (Option<Self>, u64),
    ) -> Self {
        match Self::try_take(target, (scratch, signer), before.as_ref(), now_ms) {
            Ok(look) => look,
            Err(error) => {
                let before = before.unwrap_or_default();
                let failing_since_ms = before.failing_since_ms.or(Some(now_ms));
                Self { at_ms: now_ms, error: Some(Failure::from(&error)), failing_since_ms, ..before }
            }
        }
    }

    fn try_take(
        target: &BackupTarget,
        (scratch, signer): (&Path, Option<&str>),
        before: Option<&Self>,
        now_ms: u64,
    ) -> Result<Self, TargetError> {
        super::mounted::check(target, scratch)?;
        let repository = open(target, scratch, &CancellationToken::new())?;
        // The scratch folder is in the data directory.
        let on_data_disk = matches!(&target.place, Some(BackupPlace::Directory(place)) if target::is_same_disk(Path::new(&place.path), scratch));
        let derived_from = Some((repository.listing_digest()?, signer.map(str::to_owned)));
        if let Some(same) = before.filter(|before| before.derived_from == derived_from) {
            return Ok(Self { at_ms: now_ms, on_data_disk, error: None, failing_since_ms: None, ..same.clone() });
        }
        // Without copies every manifest is fetched: slower, not wrong.
        let cache = Cache::open(scratch).ok();
        let (listed, drills) = repository.list_with_drills(cache.as_ref())?;
        let backups = listed.iter().map(Seen::from).filter(|seen| seen.damaged.is_none()).collect();
        let damaged = listed.last().and_then(|newest| match &newest.manifest {
            Err(ManifestError::TooNew { .. }) | Ok(_) => None,
            Err(error) => Some(format!("{}: {error}", newest.name)),
        });
        let signers = signer.into_iter().map(str::to_owned).collect();
        let ours = || drills.iter().filter_map(|drill| drill.by(&signers).ok());
        let newest = |good: bool| ours().filter(|one| one.good || !good).map(|one| one.started_ms).max().unwrap_or(0);
        let (drill_ms, good_drill_ms) = (newest(false), newest(true));
        let good_drill = ours().filter(|one| one.good).max_by_key(|one| one.started_ms);
        let is_readable = listed.iter().all(|one| one.manifest.is_ok()) && drills.iter().all(|one| one.report.is_ok());
        Ok(Self {
            at_ms: now_ms,
            backups,
            log_firsts: listed.iter().filter_map(|one| Some(one.manifest.as_ref().ok()?.log_first)).collect(),
            newest_epoch: listed
                .iter()
                .rev()
                .find_map(|one| Some(one.manifest.as_ref().ok()?.until.epoch))
                .unwrap_or(0),
            damaged,
            drill_ms,
            good_drill_ms,
            restore_estimate: RestoreEstimate::of_newest(&listed, good_drill),
            derived_from: derived_from.filter(|_| is_readable),
            error: None,
            failing_since_ms: None,
            on_data_disk,
        })
    }

    /// The newest backup. One from a time when the clock was ahead says nothing of today.
    #[must_use]
    pub(super) fn newest(&self, now_ms: u64) -> Option<&Seen> {
        self.backups.iter().rev().find(|seen| seen.started_ms <= now_ms + CLOCK_SLACK_MS)
    }

    /// When the newest backup was begun that is a full one, and the newest of either kind; 0: none.
    #[must_use]
    pub(super) fn newest_ms(&self, now_ms: u64) -> (u64, u64) {
        let newest = |full: bool| {
            let past = self.backups.iter().filter(|seen| seen.started_ms <= now_ms + CLOCK_SLACK_MS);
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
    use crate::drill::DrillReport;
    use crate::manifest::Signer;
    use holdfast_core::rows::{BackupPlace, DirectoryPlace};

    fn target(path: &Path) -> BackupTarget {
        let place = BackupPlace::Directory(DirectoryPlace { path: path.display().to_string() });
        BackupTarget { name: "disk".to_owned(), enabled: true, place: Some(place), ..BackupTarget::default() }
    }

    #[test]
    fn a_target_that_goes_away_keeps_what_was_seen_and_since_when() {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let _entered = runtime.enter();
        let dir = tempfile::tempdir().unwrap();
        let (place, scratch) = (dir.path().join("usb"), dir.path().join("scratch"));
        std::fs::create_dir_all(place.join("drills")).unwrap();
        std::fs::create_dir_all(&scratch).unwrap();
        let (ours, theirs) = (Signer::generate().unwrap(), Signer::generate().unwrap());
        let report = |started_ms: u64, good: bool, signer: &Signer| {
            let mut report = DrillReport { started_ms, good, ..DrillReport::begin(None) };
            std::fs::write(place.join(report.path()), report.signed_bytes(signer)).unwrap();
            place.join(report.path())
        };
        report(1_000_000, true, &ours);
        report(2_000_000, false, &ours);
        report(3_000_000, true, &theirs);
        let forged = report(4_000_000, false, &ours);
        let text = std::fs::read_to_string(&forged).unwrap();
        std::fs::write(&forged, text.replace("\"good\": false", "\"good\": true")).unwrap();
        let name = ours.fingerprint();
        let look = |before, now_ms| Look::take(&target(&place), (&scratch, Some(&name)), (before, now_ms));
        let seen = look(None, 5);
        assert_eq!((seen.drill_ms, seen.good_drill_ms), (2_000_000, 1_000_000), "forged ones do not count");
        assert_eq!((seen.error.clone(), seen.newest_ms(5)), (None, (0, 0)));
        assert_eq!(look(None, 6).good_drill_ms, 1_000_000, "from the copies");
        std::fs::rename(&place, dir.path().join("gone")).unwrap();
        let lost = look(Some(look(Some(seen.clone()), 6)), 7);
        assert_eq!((lost.failing_since_ms, lost.good_drill_ms), (Some(6), seen.good_drill_ms));
        assert_eq!(lost.error.unwrap().code, "target_not_there");
    }
}
