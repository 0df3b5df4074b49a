//! Damage that a verification or a drill found on a target, kept in the repository's scratch folder until a backup has replaced it.

use std::collections::{BTreeMap, HashSet};
use std::path::{Path, PathBuf};

use holdfast_base::workers;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::error::BackupError;
use crate::limits::BACKUP_WORKERS_MAX;
use crate::manifest::BlobLine;
use crate::meter::Meter;
use crate::repository::Repository;
use crate::target::TargetError;

const FILE: &str = "damage.json";

/// What a full disk has refused, by folder. After a restart, the target's markers and the node's findings bring it back.
static UNSTORED: Mutex<BTreeMap<PathBuf, Damage>> = Mutex::new(BTreeMap::new());

/// What is wrong on a target.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Damage {
    /// What was found, for people.
    pub(crate) text: String,
    /// Parts and files that no new backup may reuse.
    pub(crate) paths: HashSet<String>,
    /// On an append-only target, where it stays: a full backup has been made since that does not depend on it.
    #[serde(default)]
    pub(crate) is_avoided: bool,
    /// A verification found it, so a drill of the newest backup does not show that it is gone.
    #[serde(default)]
    pub(crate) is_from_verify: bool,
    /// When it was found, as its marker on the target says.
    #[serde(default)]
    pub(crate) at_ms: u64,
}

impl Damage {
    pub(crate) fn read(scratch: &Path) -> Option<Self> {
        let unstored = UNSTORED.lock().get(scratch).cloned();
        unstored.or_else(|| crate::scratch::read(scratch, FILE))
    }

    pub(crate) fn write(&self, scratch: &Path) {
        match crate::scratch::write(scratch, FILE, self) {
            Ok(()) => drop(UNSTORED.lock().remove(scratch)),
            Err(error) => {
                tracing::warn!(%error, "the damage of a backup could not be noted");
                UNSTORED.lock().insert(scratch.to_owned(), self.clone());
            }
        }
    }

    /// Whether a manifest or a list of files is damaged, so that the files which it names were not verified.
    pub(super) fn may_hide_files(&self) -> bool {
        !self.is_avoided && self.paths.iter().any(|path| path.starts_with("manifests/") || path.contains("blob-lists/"))
    }

    pub(crate) fn clear(scratch: &Path) {
        UNSTORED.lock().remove(scratch);
        // If it stays, the next backup verifies the target once more.
        drop(std::fs::remove_file(scratch.join(FILE)));
    }
}

/// Reads stored files, and returns the paths of those that are missing or not as their lists say.
pub(super) fn read_copies(
    repository: &Repository,
    files: &[(String, BlobLine)],
    meter: &Meter<'_>,
) -> Result<Vec<String>, BackupError> {
    let damaged = workers::map(files, BACKUP_WORKERS_MAX, |(path, line)| {
        meter.check()?;
        match repository.read_back(path) {
            Ok((size, blake3)) if size == line.size && blake3 == line.blake3 => Ok(None),
            Ok(_) | Err(BackupError::Part { .. } | BackupError::Target(TargetError::NotFound(_))) => {
                Ok(Some(path.clone()))
            }
            Err(error) => Err(error),
        }
    })?;
    Ok(damaged.into_iter().flatten().collect())
}
