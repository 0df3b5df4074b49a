//! What a run remembers for the next one, in the repository's scratch folder. Losing it costs one more copy of the node's own files.

use std::path::Path;

use serde::{Deserialize, Serialize};

use super::Extra;

const FILE: &str = "notes.json";

/// The notes of the last run that stored a backup.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Notes {
    /// The name of that backup.
    pub(crate) backup: String,
    /// A digest of the certificates and the configuration that it restores.
    pub(crate) extras: String,
    /// How many referenced files it lacks.
    pub(crate) files_missing: u64,
    /// The first of them, for people.
    pub(crate) missing_names: Vec<String>,
    /// Path and stored length of some of its files.
    pub(crate) sample: Vec<(String, u64)>,
}

impl Notes {
    /// The notes, if they are about this backup: another node may have made a newer one.
    pub(crate) fn about(scratch: &Path, backup: &str) -> Option<Self> {
        let notes: Self = crate::scratch::read(scratch, FILE)?;
        (notes.backup == backup).then_some(notes)
    }

    pub(super) fn write(&self, scratch: &Path) {
        if let Err(error) = crate::scratch::write(scratch, FILE, self) {
            tracing::warn!(%error, "the notes of a backup could not be written");
        }
    }
}

/// A digest of the names and contents of the node's own files.
pub(super) fn digest(extras: &[Extra]) -> String {
    let mut hasher = blake3::Hasher::new();
    for extra in extras {
        let content =
            std::fs::File::open(&extra.path).and_then(|file| Ok(blake3::Hasher::new().update_reader(file)?.finalize()));
        hasher.update(extra.name.as_bytes()).update(content.map_or([0; 32], |hash| *hash.as_bytes()).as_slice());
    }
    hasher.finalize().to_hex().to_string()
}
