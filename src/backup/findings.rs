//! Damage that a repair, a restore or a merge has found. It is noted on the target, where every node sees it.
//!
//! If the target cannot be written, the finding is kept in the data directory, and the other nodes fetch it. It is named after the target's
//! newest backup and applies to every disk that has this backup. It is never removed, because one of them may be away: each disk's own
//! markers say that it has been dealt with there.

use std::cmp::Reverse;
use std::error::Error;
use std::io;
use std::path::{Path, PathBuf};

use holdfast_base::clock::now_ms;
use serde::{Deserialize, Serialize};

use crate::repository::{Listed, Repository};
use crate::scratch;

/// The findings of a data directory that could not be noted on a target.
pub(crate) struct Findings(PathBuf);

/// One of them.
#[derive(Serialize, Deserialize)]
pub(crate) struct Finding {
    name: String,
    /// When the damage was found.
    pub(crate) at_ms: u64,
}

fn name_of(backup: &Listed) -> String {
    format!("{}-{}", backup.name, backup.manifest.as_ref().map_or(0, |manifest| manifest.finished_ms))
}

impl Findings {
    pub(crate) fn of(data: &Path) -> Self {
        Self(data.join("backup").join("unreported-damage"))
    }

    /// Reports damage in a repository. A rehearsal writes to no target.
    pub(crate) fn report(&self, repository: &Repository, is_rehearsal: bool) {
        if (is_rehearsal || repository.note_damage().is_err())
            && let Err(error) = self.keep(repository)
        {
            tracing::error!(%error, "cannot record the damage of a backup: run `holdfast backup verify`");
        }
    }

    /// Records damage in a repository here.
    pub(crate) fn keep(&self, repository: &Repository) -> Result<(), Box<dyn Error>> {
        let newest = repository.newest(1)?.pop().ok_or("the target has no backups")?;
        Ok(scratch::write(&self.0, &name_of(&newest), &now_ms())?)
    }

    fn all(&self) -> io::Result<Vec<Finding>> {
        let entries = match std::fs::read_dir(&self.0) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries?.collect::<io::Result<Vec<_>>>()?,
        };
        let names = entries.iter().filter_map(|entry| entry.file_name().into_string().ok());
        Ok(names.filter_map(|name| Some(Finding { at_ms: scratch::read(&self.0, &name)?, name })).collect())
    }

    /// Those about the repository that has these backups.
    pub(crate) fn about(&self, backups: &[Listed]) -> Vec<Finding> {
        let all = self.all().inspect_err(|error| tracing::error!(%error, "cannot read the unreported damage"));
        let is_here = |finding: &Finding| backups.iter().any(|backup| name_of(backup) == finding.name);
        all.unwrap_or_default().into_iter().filter(is_here).collect()
    }

    /// The newest `count`, for another node.
    pub(crate) fn newest(&self, count: usize) -> Vec<Finding> {
        let mut all = self.all().unwrap_or_default();
        all.sort_unstable_by_key(|finding| Reverse(finding.at_ms));
        all.truncate(count);
        all
    }

    /// Adds those that are new here.
    pub(crate) fn add(&self, findings: &[Finding]) -> io::Result<()> {
        let is_new = |one: &&Finding| {
            one.name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
                && scratch::read::<u64>(&self.0, &one.name).is_none_or(|known_ms| known_ms < one.at_ms)
        };
        findings.iter().filter(is_new).try_for_each(|one| scratch::write(&self.0, &one.name, &one.at_ms))
    }

    /// Adds those of the data directory that this one replaces. That one may be unreadable, which must not stop a restore.
    pub(crate) fn inherit(&self, replaced: &Path) {
        if let Err(error) = Self::of(replaced).all().and_then(|all| self.add(&all)) {
            tracing::error!(%error, "cannot keep the unreported damage of a backup: run `holdfast backup verify`");
        }
    }
}
