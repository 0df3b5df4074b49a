//! Findings about the safety of the data: missing files, what a restore left to do, and backups that would not survive the data disk.

use holdfast_api::App;
use holdfast_backup::restore::later::RestoringFiles;
use holdfast_base::ops::disk::size_text;
use holdfast_core::chat::checklist::{self, OpenRestoreTask};
use holdfast_core::command::RestoreTask;
use holdfast_core::view::ViewError;
use holdfast_store::last_copy::Unmerged;

use super::finding::{Finding, FindingCode, sentence};
use crate::AdminState;
use crate::maintenance::file_check::MissingFiles;

/// The open tasks of the last whole restore. An installed certificate, or a reverse proxy, settles that of the CA certificate.
pub(crate) fn restore_tasks(app: &App) -> Result<Vec<OpenRestoreTask>, ViewError> {
    let uses_own_ca = app.tls.as_ref().is_some_and(|tls| tls.info().own_ca);
    let mut tasks = checklist::open_tasks(app.node.projection())?;
    tasks.retain(|open| open.task != RestoreTask::Certificate || uses_own_ca);
    Ok(tasks)
}

/// All findings of this kind.
pub(super) fn findings(app: &AdminState) -> Result<Vec<Finding>, ViewError> {
    let mut found: Vec<Finding> = restore_tasks(app)?.into_iter().map(of_task).collect();
    found.extend(of_missing(app.file_check.missing()));
    found.extend(app.file_check.pending().status().map(of_restoring));
    found.extend(app.group.unmerged().iter().map(of_unmerged));
    let targets = app.backups.only_on_data_disk(&app.backups.settings()?);
    if !targets.is_empty() {
        let text = "All backups are on the same disk as the data. If that disk fails, both are lost. Add a backup target on another disk or \
                    another machine.";
        found.push(Finding::new(FindingCode::BackupsOnDataDisk, text).about(targets));
    }
    Ok(found)
}

fn of_unmerged(kept: &Unmerged) -> Finding {
    let dir = kept.dir.display().to_string();
    let name = kept.dir.file_name().unwrap_or_default().to_string_lossy();
    let how =
        if kept.dir.join("state").is_dir() { format!(" with `holdfast log messages {name}`") } else { String::new() };
    let text = format!(
        "Data was quarantined in {dir} and not merged. {} Check it{how}, bring its messages back with \
         `holdfast merge --quarantine {name}`, then move that directory out of the data directory. Until then this node purges no deleted files.",
        sentence(&kept.reason)
    );
    Finding::new(FindingCode::RecordsUnmerged, text).about([dir])
}

fn of_task(open: OpenRestoreTask) -> Finding {
    let code = match open.task {
        RestoreTask::BotTokens => FindingCode::RestoreBotTokens,
        RestoreTask::Phones => FindingCode::RestorePhones,
        RestoreTask::Certificate => FindingCode::RestoreCertificate,
        RestoreTask::Standby => FindingCode::RestoreStandby,
    };
    Finding::new(code, open.detail).about(open.names)
}

fn of_restoring(files: RestoringFiles) -> Finding {
    let RestoringFiles { backup, source, files_left, files_total, .. } = &files;
    let left = format!("{files_left} of {files_total} files ({}) are not restored yet", size_text(files.bytes_left));
    if let Some(stall) = files.stall.as_ref().filter(|_| backup.is_empty()) {
        let text = format!(
            "{}. It lists the files that a restore has yet to fetch. Add the backup as a target, run `holdfast files check --key FILE`, \
             then stop the server and delete that list.",
            stall.reason
        );
        return Finding::new(FindingCode::RestoringFilesStalled, text).since(Some(stall.since_ms));
    }
    if let Some(stall) = &files.stall {
        let text = format!(
            "{left}, and cannot be fetched from {source} ({}). The restore continues once the server's user can read it and the data \
             disk has space. If the backups have moved, add them as a backup target. Then, or if the key is missing, run `holdfast files check --key FILE`.",
            stall.reason
        );
        return Finding::new(FindingCode::RestoringFilesStalled, text).about([source]).since(Some(stall.since_ms));
    }
    let time = files.left_ms.map(|ms| format!(" About {} min are left.", ms.div_ceil(60_000))).unwrap_or_default();
    let pin = if files.pinned { "" } else { " That backup is not pinned: do not prune it." };
    let text =
        format!("{left}. They are being fetched from backup {backup} in {source}: keep it connected.{time}{pin}");
    Finding::new(FindingCode::RestoringFiles, text)
}

fn of_missing(missing: MissingFiles) -> Option<Finding> {
    let count = Some(missing.contents.len()).filter(|count| *count > 0)?;
    let backups = missing.reason.map_or_else(
        || "There is no backup to fetch them from.".to_owned(),
        |why| sentence(&format!("backup target {why}")),
    );
    let text = format!(
        "{count} files are missing or damaged on this machine and cannot be opened: {}. {backups} Start the other node, or run `holdfast files \
         check --key FILE` with the key of the backups. Remove files that are lost for good with `holdfast files remove`.",
        missing.names.join(", ")
    );
    Some(Finding::new(FindingCode::FilesMissing, text).about(missing.names).since(Some(missing.since_ms)))
}
