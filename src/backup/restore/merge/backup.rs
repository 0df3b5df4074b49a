//! A backup as the source of a merge. It may be of any history of this installation, so only its signature vouches for it.

use std::path::Path;

use holdfast_core::retention::manifest::Manifest;
use holdfast_core::view::View;

use super::history::{Contents, History};
use super::{BackupSource, Job, MergeReason, Result, other_installation};
use crate::restore::damage::{self, FileReader};
use crate::restore::fetch::Source;
use crate::restore::renumber::Renumbered;
use crate::restore::{Moment, Plan, RestoreError, build_and_open, check, check_room};
use crate::retention_list::{self, RetentionList};
use crate::{BackupError, limits};

pub(super) fn merge(job: &mut Job<'_>, backup: &BackupSource, scratch: &Path) -> Result<()> {
    let data = &job.options.data;
    let note = |error: &RestoreError| damage::report_failure(error, &backup.repository, data);
    let mut source = Source::new(backup.repository.place(), &backup.keys, (job.tell, job.cancel));
    // Only the files of lost messages are needed, and those are fetched one by one.
    source.skipped = Some(parking_lot::Mutex::default());
    let mut checked = check(&source, (&Moment::Backup(backup.name.clone()), Some(&backup.signer))).inspect_err(note)?;
    if checked.plan.base().cluster != data_encoding::HEXLOWER.encode(&job.options.cluster) {
        return Err(other_installation());
    }
    checked.leave_out_files(&source);
    check_room(scratch, checked.unpacked_bytes())?;
    let opened = build_and_open(&source, &checked, scratch).inspect_err(note)?;
    let later = later_removals(job, backup, (&checked.plan, opened.node.projection()))?;
    let files = FileReader::new(&backup.repository, &backup.keys, &checked.plan, data);
    let state = Renumbered::new(opened.node.projection(), job.live.projection(), holdfast_base::clock::now_ms())?;
    job.merge_history(&History::new(&state, Contents::Repository(&files), &later, job.live.projection())?)
}

/// The erasures and floors that followed the backup. All kept lists count, because the newest may be the running server's.
fn later_removals(job: &mut Job<'_>, backup: &BackupSource, (plan, state): (&Plan, &dyn View)) -> Result<Manifest> {
    let (place, cluster, mut all) = (backup.repository.place(), job.options.cluster, Manifest::default());
    let own_restores = plan.list_restores.iter().filter(|(_, is_own)| *is_own).map(|(restore, _)| Some(*restore));
    for folder in own_restores.chain([None]).map(retention_list::folder) {
        let paths = retention_list::newest_first(place, &folder, &cluster).map_err(RestoreError::Target)?;
        for (age, path) in paths.take(limits::RETENTION_LISTS_KEPT).enumerate() {
            match RetentionList::fetch(place, &path, &backup.signer, &backup.keys) {
                Ok(mut list) => {
                    // A doubtful entry stays: the merge only withholds what it names.
                    list.fit_to(state)?;
                    all.entries.extend(list.manifest.entries);
                }
                Err(BackupError::Target(error)) => return Err(RestoreError::Target(error)),
                Err(error) => {
                    tracing::warn!(%error, "the merge cannot read a retention list");
                    // An older one may be encrypted for an earlier key.
                    job.report.totals.leave_out(MergeReason::Unreadable, (age == 0).into());
                }
            }
        }
    }
    Ok(all)
}
