//! A repository: which backups it has, what each rests on, whether all of it is as it was stored, what may go. Must never
//! delete what a kept backup needs, and never take a part for good that was not read.

mod cache;
pub(crate) mod chain;
mod contents;
mod damage_note;
pub(crate) mod decide;
pub(crate) mod drills;
pub(crate) mod histories;
pub(crate) mod markers;
mod place;
mod prune;
mod retention;
pub(crate) mod survey;
mod verify;

use std::sync::Arc;

use super::error::BackupError;
use super::manifest::{Manifest, ManifestError};
use super::target::{Target, TargetError};

pub use cache::Cache;
pub use chain::{ChainError, chain};
pub use contents::Contents;
pub(crate) use contents::Memory;
pub use drills::{Drill, signers};
pub use histories::{Histories, History, Span};
pub use place::Place;
pub use prune::{Keep, PruneOptions, PruneReport};
pub use retention::{Candidate, Decision, Policy, Window, retention, windows};
pub use verify::{Finding, VerifyReport, Wrong};

/// One backup of a listing.
#[derive(Clone, Debug)]
pub struct Listed {
    /// Its name: `<UTC time>-<index>`.
    pub name: String,
    /// What it says, when it is to be believed.
    pub manifest: Result<Manifest, ManifestError>,
    /// The signer's fingerprint; empty when the manifest is not to be believed.
    pub signer: String,
    /// The BLAKE3 of the manifest's bytes, in hex.
    pub blake3: String,
    /// Whether it is pinned.
    pub pinned: bool,
    /// Whether a drill of it went well, by a report in the repository that the backup's signer has signed.
    pub drilled: bool,
}

impl Listed {
    fn new(name: &str, bytes: &[u8]) -> Self {
        let (manifest, signer) = match Manifest::read(name, bytes) {
            Ok((manifest, signer)) => (Ok(manifest), signer),
            Err(error) => (Err(error), String::new()),
        };
        let blake3 = blake3::hash(bytes).to_hex().to_string();
        Self { name: name.to_owned(), manifest, signer, blake3, pinned: false, drilled: false }
    }
}

/// A repository at a place.
#[derive(Clone)]
pub struct Repository {
    place: Arc<dyn Place>,
    append_only: bool,
    /// The ID of the history that restores read; `None`: they choose.
    history: Option<String>,
    memory: Memory,
}

impl Repository {
    /// The repository that lies on a target; empty when nothing is there. `append_only`: nothing is ever deleted or
    /// replaced in it.
    #[must_use]
    pub fn new(target: Target, append_only: bool) -> Self {
        Self::on(Arc::new(target), append_only)
    }

    /// The same on any place.
    #[must_use]
    pub fn on(place: Arc<dyn Place>, append_only: bool) -> Self {
        Self { place, append_only, history: None, memory: Memory::default() }
    }

    /// The same repository, of which restores read only the history with this ID.
    #[must_use]
    pub fn in_history(self, history: Option<String>) -> Self {
        Self { history: history.map(|id| id.trim().to_lowercase()).filter(|id| !id.is_empty()), ..self }
    }

    pub(crate) fn history(&self) -> Option<&str> {
        self.history.as_deref()
    }

    /// The same repository, which goes on from what was read of it before.
    pub(crate) fn with_memory(self, memory: Memory) -> Self {
        Self { memory, ..self }
    }

    /// What it has now. Only what has changed since the last call is fetched.
    pub(crate) fn contents(&self, cache: Option<&Cache>) -> Result<Arc<Contents>, TargetError> {
        self.memory.refresh(self.place(), cache)
    }

    /// The same for a run that has just read it: a manifest whose name is known counts as unchanged.
    pub(crate) fn contents_by_name(&self, cache: &Cache) -> Result<Arc<Contents>, TargetError> {
        self.memory.refresh_names(self.place(), Some(cache))
    }

    /// Where it lies.
    #[must_use]
    pub fn place(&self) -> &dyn Place {
        &*self.place
    }

    /// Whether nothing is ever deleted or replaced in it.
    #[must_use]
    pub const fn is_append_only(&self) -> bool {
        self.append_only
    }

    /// The names of all backups, the oldest first.
    ///
    /// # Errors
    /// [`TargetError`].
    pub fn names(&self) -> Result<Vec<String>, TargetError> {
        Ok(contents::names(&contents::manifest_files(self.place())?).map(str::to_owned).collect())
    }

    /// The newest `count` backups.
    pub(crate) fn newest(&self, count: usize) -> Result<Vec<Listed>, TargetError> {
        contents::newest(self.place(), count)
    }

    /// The names in its identity markers.
    pub(crate) fn identities(&self) -> Result<Vec<String>, TargetError> {
        contents::identities(self.place())
    }

    /// All backups, the oldest first, every manifest read and checked, with its pin and its drill. With a
    /// cache, manifests that it has are not fetched, but for the newest.
    ///
    /// # Errors
    /// [`TargetError`] when the target does not answer; a manifest that is not to be believed is no error.
    pub fn list(&self, cache: Option<&Cache>) -> Result<Vec<Listed>, TargetError> {
        Ok(self.list_with_drills(cache)?.0)
    }

    /// The same with the reports of drills, the oldest first.
    ///
    /// # Errors
    /// As [`Repository::list`].
    pub fn list_with_drills(&self, cache: Option<&Cache>) -> Result<(Vec<Listed>, Vec<Drill>), TargetError> {
        let contents = Arc::unwrap_or_clone(Memory::default().refresh(self.place(), cache)?);
        Ok((contents.listed, contents.drills))
    }

    /// The same as [`Repository::list`].
    ///
    /// # Errors
    /// As [`Repository::list`].
    pub fn manifests(&self, cache: Option<&Cache>) -> Result<Vec<Listed>, TargetError> {
        self.list(cache)
    }

    /// Pins a backup: retention keeps it and what it rests on.
    ///
    /// # Errors
    /// [`ChainError::NotFound`]; [`BackupError::Target`].
    pub fn pin(&self, name: &str) -> Result<(), BackupError> {
        if !self.names()?.iter().any(|known| known == name) {
            return Err(ChainError::NotFound(name.to_owned()).into());
        }
        // Not empty, as nginx takes no empty file.
        self.put_pin(name, b"pinned\n")
    }

    /// Pins a backup for the last-copy guard, which also removes that pin. Earlier versions, and pruning without a server, respect it.
    pub(crate) fn pin_last_copy(&self, name: &str) -> Result<(), BackupError> {
        self.put_pin(name, contents::GUARD_PIN)
    }

    pub(crate) fn put_pin(&self, name: &str, mut content: &[u8]) -> Result<(), BackupError> {
        self.place.put(&format!("pins/{name}"), &mut content)?;
        Ok(self.place.settle()?)
    }

    /// Takes a pin away. Fine when there is none.
    ///
    /// # Errors
    /// [`BackupError::Target`].
    pub fn unpin(&self, name: &str) -> Result<(), BackupError> {
        self.place.remove(&format!("pins/{name}"))?;
        Ok(self.place.settle()?)
    }
}
