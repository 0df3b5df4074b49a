//! What a run continues: which history, which backup, and whether it can be incremental. Must never write into a history whose newest
//! backup has records that this server lacks, nor into the repository of another installation.

use std::io::ErrorKind;
use std::path::Path;

use holdfast_base::clock::now_ms;
use holdfast_base::ops::durable_file::write_private;
use holdfast_store::oplog::LogError;

use super::claim::Claim;
use super::{Job, Source};
use crate::error::BackupError;
use crate::manifest::{BackupKind, HISTORIES, Manifest, ManifestError, Previous, time_of};
use crate::repository::markers::{Beginning, Parent};
use crate::repository::survey::{Survey, Verdict};
use crate::repository::{Contents, Repository};

/// In the scratch folder: the ID of a history whose first backup is unfinished, so that the next run reuses its parts.
const PENDING: &str = "new-history";

/// What a run goes on from.
pub(super) struct Base {
    pub(super) kind: BackupKind,
    pub(super) reason: String,
    /// The newest backup whose records this server has.
    pub(super) previous: Option<Previous>,
    /// Its last record, if the log is stored from there on.
    pub(super) until: Option<u64>,
    /// The history's folder; `None`: the root.
    folder: Option<String>,
    /// Set if this run begins the history.
    pub(super) beginning: Option<Beginning>,
    /// The name that this backup's must follow.
    after: Option<String>,
    /// The original server may still run version 0.3, which must not see this manifest.
    pub(super) is_hidden: bool,
}

impl Base {
    /// Decides what to do. `Err` within: nothing, and why.
    pub(super) fn decide(source: &Source, job: &Job, survey: &Survey) -> Result<Result<Self, String>, BackupError> {
        let contents = &*survey.contents;
        if let Some(newest) = contents.listed.last()
            && let Err(error @ ManifestError::TooNew { .. }) = &newest.manifest
        {
            return Err(BackupError::Manifest { name: newest.name.clone(), error: error.clone() });
        }
        survey.require_owner()?;
        if let Some(ahead) = survey.ahead() {
            let name = &contents.listed[ahead].name;
            return Ok(Err(format!("the repository is ahead of this node: its newest backup is {name}")));
        }
        let (current, index) = (survey.current(), |at: &usize| contents.manifest(*at).map(|one| one.until.index));
        let last = current.map(|history| history.tip()).or_else(|| survey.with(Verdict::Own).max_by_key(index));
        let previous = last.map(|at| &contents.listed[at]);
        let mut base = Self {
            kind: BackupKind::Full,
            reason: super::FULL_ASKED_FOR.to_owned(),
            previous: previous.map(|item| Previous { name: item.name.clone(), blake3: item.blake3.clone() }),
            until: last.as_ref().and_then(index).filter(|index| index + 1 >= source.log.first_index()),
            folder: current.and_then(|history| history.folder.clone()),
            beginning: None,
            after: previous.map(|item| item.name.clone()),
            is_hidden: survey.is_unconfirmed() && is_original_older(survey),
        };
        if current.is_none() {
            base.begin_history(source, survey)?;
        }
        let damaged = survey.with(Verdict::Unreadable).next_back().map(|at| &contents.listed[at]);
        if let Some(damaged) = damaged.filter(|item| Some(&item.name) > base.after.as_ref()) {
            let error = damaged.manifest.as_ref().err().map(ToString::to_string).unwrap_or_default();
            base.reason = format!("the newest manifest is not usable: {error}");
            base.after = Some(damaged.name.clone());
        } else if let Some(tip) = current.and_then(|history| contents.manifest(history.tip())) {
            base.continue_from(source, job, (contents, tip));
        }
        Ok(Ok(base))
    }

    /// Claims the history for a run that has something to store. If a clone is writing to it, the run begins another.
    pub(super) fn claim<'a>(
        &mut self,
        source: &Source,
        repository: &'a Repository,
        survey: &Survey,
    ) -> Result<Option<Claim<'a>>, BackupError> {
        let is_idle = self.kind == BackupKind::Incremental && self.until == Some(source.projection.applied().index);
        if is_idle || self.beginning.is_some() || self.previous.is_none() || repository.is_append_only() {
            return Ok(None);
        }
        let claim = Claim::store(source, repository.place(), self.folder.as_deref());
        if claim.as_ref().is_some_and(|claim| claim.has_rival) {
            self.kind = BackupKind::Full;
            self.begin_history(source, survey)?;
        }
        Ok(claim)
    }

    /// The first history is in the root. Any other gets a folder, so that no two servers write to the same name.
    fn begin_history(&mut self, source: &Source, survey: &Survey) -> Result<(), BackupError> {
        let (contents, server) = (&survey.contents, &survey.server);
        let others = contents.histories.all.iter().filter(|history| history.cluster == server.cluster);
        let Some(left) = others.max_by_key(|history| (!history.is_side, history.tip())) else {
            "the repository is empty".clone_into(&mut self.reason);
            return Ok(());
        };
        let (history, by_restore) = (pending_id(&source.scratch, contents)?, survey.awaits_restore_history());
        let why = match survey.verdicts[left.tip()] {
            _ if by_restore => "this server was restored",
            _ if survey.current().is_some() => "a clone of this server is making a backup too",
            Verdict::Unproven => "the log no longer shows that this server has the records of the newest backup",
            _ => "the newest backup has records that this server lacks",
        };
        self.reason = format!("{why}, so it begins history {history}");
        let after = contents.listed[left.tip()].name.clone();
        let began_ms = survey.began_ms(by_restore).unwrap_or_else(now_ms);
        self.after = self.after.take().max(Some(after.clone()));
        self.folder = Some(history.clone());
        let parent = self.newest().and_then(|backup| {
            let of = contents.histories.of_backup(contents.find(backup)?)?;
            Some(Parent { backup: backup.to_owned(), folder: of.folder.clone(), generation: of.generation })
        });
        self.beginning = Some(Beginning { history, restore: server.restore, by_restore, began_ms, after, parent });
        Ok(())
    }

    fn continue_from(&mut self, source: &Source, job: &Job, (contents, tip): (&Contents, &Manifest)) {
        self.reason = if self.until.is_none() {
            "the log that would join the newest backup was trimmed".to_owned()
        } else if job.kind == BackupKind::Full {
            return;
        } else if tip.recipients != job.keys() {
            "the keys to encrypt for have changed".to_owned()
        } else if tip.signer != source.signer.public_key() {
            "the newest backup was signed by another key".to_owned()
        } else if let Err(error) = contents.chain(&tip.name()) {
            error.to_string()
        } else {
            self.kind = BackupKind::Incremental;
            format!("it goes on from {}", tip.name())
        };
    }

    /// Changes the run so that it avoids what made it fail. Returns whether that is possible.
    pub(super) fn avoid(&mut self, error: &BackupError) -> bool {
        self.reason = match error {
            BackupError::Log(cause) if !is_disk_full(cause) && self.until.take().is_some() => format!(
                "the log cannot be read ({cause}); this backup has the whole state, but times since the previous backup cannot be restored"
            ),
            BackupError::Unrestorable(cause) if self.kind == BackupKind::Incremental => {
                format!("the earlier backups cannot be restored: {cause}")
            }
            _ => return false,
        };
        tracing::error!("making a full backup, because {}", self.reason);
        self.kind = BackupKind::Full;
        true
    }

    pub(super) fn until_index(&self) -> u64 {
        self.until.unwrap_or(0)
    }

    /// The name of the backup that it continues.
    pub(super) fn newest(&self) -> Option<&str> {
        self.previous.as_ref().map(|previous| previous.name.as_str())
    }

    /// The manifests that an incremental backup depends on, the full one first.
    pub(super) fn chain<'a>(&self, contents: &'a Contents) -> Result<Vec<&'a Manifest>, BackupError> {
        let Some(newest) = self.newest().filter(|_| self.kind == BackupKind::Incremental) else {
            return Ok(Vec::new());
        };
        contents.chain(newest).map_err(|error| BackupError::Unrestorable(error.to_string()))
    }

    /// Where a part of this history is stored.
    pub(super) fn path(&self, path: &str) -> String {
        self.folder.as_ref().map_or_else(|| path.to_owned(), |id| format!("{HISTORIES}/{id}/{path}"))
    }

    /// The time in the name. Names grow within a history, even if a clock went back.
    pub(super) fn started_ms(&self, now_ms: u64) -> u64 {
        match self.after.as_deref().and_then(time_of) {
            Some(before) if now_ms < before + 1_000 => before.max(now_ms).saturating_add(1_000),
            _ => now_ms,
        }
    }

    /// Called when the manifest is stored.
    pub(super) fn finish(&self, scratch: &Path) {
        if self.beginning.is_some() {
            // If it stays, the next history finds the ID taken.
            drop(std::fs::remove_file(scratch.join(PENDING)));
        }
    }
}

/// Whether there was no space for the copy of a log part. That is no damage, and no reason to leave a gap.
fn is_disk_full(error: &LogError) -> bool {
    match error {
        LogError::Io { source, .. } => matches!(source.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded),
        other => matches!(other, LogError::DiskFull { .. }),
    }
}

/// Whether the newest backup from before the server's restore was made by version 0.3 or earlier.
fn is_original_older(survey: &Survey) -> bool {
    let contents = &survey.contents;
    let earlier = (0..contents.listed.len()).rev().filter(|at| !survey.is_since_restore(*at));
    let mut manifests = earlier.filter(|at| contents.histories.of_backup(*at).is_some_and(|one| !one.is_unconfirmed));
    let newest = manifests.find_map(|at| contents.manifest(at).filter(|one| one.cluster == survey.server.cluster));
    newest.is_some_and(|manifest| !manifest.knows_histories())
}

fn pending_id(scratch: &Path, contents: &Contents) -> Result<String, BackupError> {
    let file = scratch.join(PENDING);
    let is_free = |id: &String| {
        id.len() == 8
            && id.bytes().all(|byte| byte.is_ascii_hexdigit())
            && contents.histories.all.iter().all(|history| !history.id.starts_with(id))
    };
    if let Some(id) = std::fs::read_to_string(&file).ok().filter(is_free) {
        return Ok(id);
    }
    let id = format!("{:08x}", uuid::Uuid::new_v4().as_fields().0);
    write_private(&file, id.as_bytes()).map_err(BackupError::io("write", &file))?;
    Ok(id)
}
