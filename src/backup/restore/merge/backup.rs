//! A backup as the source of a merge. It may be of any history of this installation, so only its signature vouches for it.

use std::path::Path;

use holdfast_core::retention::manifest::Manifest;

use super::history::{Contents, History};
use super::{BackupSource, Job, MergeReason, Result, other_installation};
use crate::restore::fetch::Source;
use crate::restore::{Moment, RestoreError, build_and_open, check, check_room};
use crate::retention_list::{self, RetentionList};
use crate::{BackupError, limits};

pub(super) fn merge(job: &mut Job<'_>, backup: &BackupSource, scratch: &Path) -> Result<()> {
    let place = backup.repository.place();
    let mut source = Source::new(place, &backup.keys, (job.tell, job.cancel));
    // Only the files of lost messages are needed, and those are fetched one by one.
    source.skipped = Some(parking_lot::Mutex::default());
    let mut checked = check(&source, (&Moment::Backup(backup.name.clone()), Some(&backup.signer)))?;
    if checked.plan.base().cluster != data_encoding::HEXLOWER.encode(&job.options.cluster) {
        return Err(other_installation());
    }
    let unread: u64 = std::mem::take(&mut checked.blobs).iter().map(|blob| blob.size).sum();
    checked.bytes = checked.bytes.saturating_sub(unread);
    source.set_total(checked.bytes);
    check_room(scratch, checked.unpacked_bytes())?;
    let opened = build_and_open(&source, &checked, scratch)?;
    let later = newest_list(job, backup)?;
    let contents = Contents::Repository(place, &backup.keys);
    job.merge_history(&History::new(opened.node.projection(), contents, &later, job.live.projection())?)
}

/// The erasures and floors that followed the backup. A restore applies them too.
fn newest_list(job: &mut Job<'_>, backup: &BackupSource) -> Result<Manifest> {
    let place = backup.repository.place();
    let stored = retention_list::stored(place).map_err(RestoreError::Target)?;
    for (_, path) in stored.iter().rev().take(limits::RETENTION_LISTS_KEPT) {
        match RetentionList::fetch(place, path, &backup.signer, &backup.keys) {
            Ok(list) if list.origin.cluster == job.options.cluster => return Ok(list.manifest),
            Ok(_) => {}
            Err(BackupError::Target(error)) => return Err(RestoreError::Target(error)),
            Err(error) => {
                tracing::warn!(%error, "the merge cannot read a retention list");
                job.report.totals.leave_out(MergeReason::Unreadable, 1);
            }
        }
    }
    Ok(Manifest::default())
}
