//! Pins the backup that has records which the log has lost. Later backups lack them, so retention would remove the last copy.

use holdfast_store::projection::Applied;

use super::BackupOptions;
use crate::BackupError;
use crate::repository::survey::Survey;
use crate::repository::{Listed, Repository};

/// Pins the newest such backup of each loss that has an alarm, and names it in the alarm of the quarantined state.
pub(super) fn pin_last_copies(
    options: &BackupOptions,
    target: &str,
    (repository, survey): (&Repository, &Survey),
) -> Result<(), BackupError> {
    let (node, unmerged) = (&options.node, options.pair.unmerged());
    let quarantined = unmerged.iter().filter_map(|kept| Some((kept.last_record()?, Some(kept))));
    let losses: Vec<_> = quarantined.chain(node.last_lost_record().map(|last| (last, None))).collect();
    if losses.is_empty() || !node.serves() {
        return Ok(());
    }
    let (listed, cluster) = (&survey.contents.listed, &survey.server.cluster);
    let end_of = |backup: &Listed| {
        let until = &backup.manifest.as_ref().ok().filter(|manifest| manifest.cluster == *cluster)?.until;
        Some(Applied { epoch: until.epoch, index: until.index })
    };
    for (last, kept) in losses {
        let ends = listed.iter().filter_map(|backup| Some((backup, end_of(backup)?)));
        let newest = ends.filter(|(_, end)| end.epoch <= last.epoch).max_by_key(|(_, end)| *end);
        let Some((backup, end)) = newest.filter(|(_, end)| !node.has_applied(*end)) else { continue };
        let note = format!("backup {} on {target} has the records up to {} and is pinned", backup.name, end.index);
        if !backup.pinned
            && !survey.is_unconfirmed()
            && survey.contents.find(&backup.name).is_some_and(|at| survey.is_guarded(at))
        {
            repository.pin_last_copy(&backup.name)?;
            tracing::warn!("the log has lost records: {note}");
        }
        if let Some(Err(error)) = kept.map(|kept| kept.add_note(&note)) {
            tracing::warn!(%error, "cannot name the backup in the quarantine");
        }
    }
    Ok(())
}
