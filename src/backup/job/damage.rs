//! Damage that a verification or a drill found on a target, kept in the repository's scratch folder until a backup has replaced it.

use std::collections::HashSet;
use std::path::Path;

use serde::{Deserialize, Serialize};

const FILE: &str = "damage.json";

/// What is wrong on a target.
#[derive(Debug, Default, Serialize, Deserialize)]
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
        crate::scratch::read(scratch, FILE)
    }

    pub(crate) fn write(&self, scratch: &Path) {
        if let Err(error) = crate::scratch::write(scratch, FILE, self) {
            tracing::warn!(%error, "the damage of a backup could not be noted");
        }
    }

    pub(crate) fn clear(scratch: &Path) {
        // If it stays, the next backup verifies the target once more.
        drop(std::fs::remove_file(scratch.join(FILE)));
    }
}
