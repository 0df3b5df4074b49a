//! The reports of drills that lie beside the backups. Must never take one for true that was changed, put under another name or
//! signed by a stranger: retention and alarms rest on them.

use std::collections::HashSet;
use std::path::Path;

use holdfast_base::workers;

use super::super::drill::{DrillReport, ReportError, drill_path};
use super::super::target::{Stored, TargetError};
use super::{Cache, Listed, Place, Repository};
use crate::limits::{BACKUP_DRILL_BYTES_MAX, BACKUP_WORKERS_MAX, DRILL_REPORTS_MAX};

/// One report of a listing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drill {
    /// Its name: `<UTC time>-<index>`.
    pub name: String,
    /// What it says, when it is whole. Whether its signer is to be believed [`Drill::by`] tells.
    pub report: Result<DrillReport, ReportError>,
    /// The signer's fingerprint; empty when the report is not whole.
    pub signer: String,
}

impl Drill {
    fn new(name: &str, bytes: &[u8]) -> Self {
        let (report, signer) = match DrillReport::read(bytes) {
            Ok((report, signer)) if report.name() == name => (Ok(report), signer),
            Ok((report, _)) => (Err(ReportError::Misnamed { own: report.name() }), String::new()),
            Err(error) => (Err(error), String::new()),
        };
        Self { name: name.to_owned(), report, signer }
    }

    /// What it says, if it is whole and one of `signers` signed it.
    ///
    /// # Errors
    /// Why it is not to be believed.
    pub fn by(&self, signers: &HashSet<String>) -> Result<&DrillReport, ReportError> {
        let report = self.report.as_ref().map_err(Clone::clone)?;
        if signers.contains(&self.signer) {
            return Ok(report);
        }
        Err(ReportError::WrongSigner { found: self.signer.clone() })
    }
}

/// The fingerprints of all that signed one of these backups.
#[must_use]
pub fn signers(listed: &[Listed]) -> HashSet<String> {
    listed.iter().filter(|item| item.manifest.is_ok()).map(|item| item.signer.clone()).collect()
}

/// Marks the backups that a report proves: one that says so, signed by the key that signed the backup.
pub(super) fn mark(listed: &mut [Listed], drills: &[Drill]) {
    let good = |drill: &Drill| {
        let report = drill.report.as_ref().ok().filter(|report| report.good)?;
        Some((super::chain::find(listed, &report.backup)?, drill.signer.clone()))
    };
    let proven: Vec<(usize, String)> = drills.iter().filter_map(good).collect();
    listed.iter_mut().for_each(|item| item.drilled = false);
    for (at, signer) in proven {
        listed[at].drilled |= listed[at].manifest.is_ok() && listed[at].signer == signer;
    }
}

/// Reads the newest of the listed reports.
pub(super) fn read(place: &dyn Place, stored: &[Stored], cache: Option<&Cache>) -> Result<Vec<Drill>, TargetError> {
    let name = |path: &str| Some(path.strip_prefix("drills/")?.strip_suffix(".json")?.to_owned());
    let mut found: Vec<_> = stored.iter().filter_map(|file| Some((name(&file.path)?, file.size))).collect();
    found.drain(..found.len().saturating_sub(DRILL_REPORTS_MAX));
    if let Some(cache) = cache {
        cache.retain_drills(&found.iter().map(|(name, _)| name.as_str()).collect());
    }
    let read = workers::map(&found, BACKUP_WORKERS_MAX, |(name, size)| {
        // A copy is signed as well: one that was spoilt is fetched again.
        let copy = cache.and_then(|cache| cache.drill(name, *size)).map(|bytes| Drill::new(name, &bytes));
        if let Some(copy) = copy.filter(|copy| copy.report.is_ok()) {
            return Ok(Some(copy));
        }
        let bytes = match place.read(&drill_path(name), BACKUP_DRILL_BYTES_MAX) {
            Ok(bytes) => bytes,
            // Removed since it was listed.
            Err(TargetError::NotFound(_)) => return Ok(None),
            Err(TargetError::TooLarge { .. }) => Vec::new(),
            Err(error) => return Err(error),
        };
        let drill = Drill::new(name, &bytes);
        if let (Some(cache), Ok(_)) = (cache, &drill.report) {
            cache.keep_drill(name, &bytes);
        }
        Ok(Some(drill))
    })?;
    Ok(read.into_iter().flatten().collect())
}

impl Repository {
    /// The newest reports of drills, the oldest of them first, also those that are not to be believed.
    ///
    /// # Errors
    /// [`TargetError`] when the target does not answer.
    pub fn drills(&self, cache: Option<&Cache>) -> Result<Vec<Drill>, TargetError> {
        read(self.place(), &self.place.list("drills")?, cache)
    }

    /// The bytes of a report as they lie there, whatever they are; `None` when there is no report of this name.
    ///
    /// # Errors
    /// [`TargetError`] when the target does not answer, or somebody put something much larger there.
    pub fn drill_report(&self, name: &str) -> Result<Option<Vec<u8>>, TargetError> {
        match self.place.read(&drill_path(name), BACKUP_DRILL_BYTES_MAX) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(TargetError::NotFound(_) | TargetError::BadPath(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }
}

/// In the repository's scratch folder.
const UNSTORED: &str = "failed-drill.json";

/// The report of a failed drill that the target did not take.
pub(super) fn unstored(scratch: &Path) -> Option<DrillReport> {
    crate::scratch::read(scratch, UNSTORED)
}

/// Keeps the report of a failed drill on this machine.
pub(crate) fn keep_unstored(scratch: &Path, report: &DrillReport) -> std::io::Result<()> {
    crate::scratch::write(scratch, UNSTORED, report)
}
