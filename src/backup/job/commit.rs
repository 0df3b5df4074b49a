//! The end of a run: it plans its own restore, looks for every part of that plan, stores the manifest and reads it back. Must never let a
//! run succeed whose backup a restore would refuse.

use holdfast_base::workers;

use super::{Notes, Run, seen};
use crate::error::BackupError;
use crate::limits::BACKUP_WORKERS_MAX;
use crate::manifest::{BackupKind, FORK_EXTENSION, Manifest, manifest_path};
use crate::meter::Phase;
use crate::repository::histories::generation;
use crate::repository::markers::{Marker, Statement};
use crate::repository::{Contents, chain};
use crate::restore::plan::needed_parts;

fn unrestorable(error: impl ToString) -> BackupError {
    BackupError::Unrestorable(error.to_string())
}

impl Run<'_> {
    /// Parts settled and seen, no other writer in this history, manifest, settled and read back. `written` is what this run has stored.
    pub(super) fn commit(&self, manifest: &mut Manifest, written: &[(String, u64)]) -> Result<(), BackupError> {
        self.meter.begin(Phase::Finishing, 0, 0);
        let (place, name) = (self.repository.place(), manifest.name());
        place.settle()?;
        let contents = self.repository.contents_by_name(&self.cache)?;
        self.require_sole_writer(&contents, manifest)?;
        chain::check_log(manifest).map_err(unrestorable)?;
        self.check_restore(&contents, Some(manifest), written)?;
        drop(contents);
        let signer = &self.source.signer;
        let bytes =
            manifest.signed_bytes(signer).map_err(|error| BackupError::Manifest { name: name.clone(), error })?;
        if let Some(beginning) = self.base.beginning.clone() {
            Marker::store(place, (&manifest.cluster, signer), Statement::History(beginning))?;
        }
        let path = if self.base.is_hidden { format!("manifests/{name}{FORK_EXTENSION}") } else { manifest_path(&name) };
        place.put(&path, &mut &bytes[..])?;
        place.settle()?;
        let read = self.read_back((&name, &path), &bytes);
        if matches!(read, Err(BackupError::Unseen { .. })) && !self.repository.is_append_only() {
            // What nobody finds is no backup; without this each further run would leave another.
            let _ = place.remove(&path);
        }
        read
    }

    /// Fails if a backup has appeared that this one should have continued, or another installation has taken the empty repository.
    fn require_sole_writer(&self, contents: &Contents, manifest: &Manifest) -> Result<(), BackupError> {
        let (before, name) = (&self.survey.contents, manifest.name());
        let is_rival = |other: &Manifest| match other.cluster == manifest.cluster {
            true => {
                other.previous == manifest.previous && generation(other.until.epoch) == generation(manifest.until.epoch)
            }
            false => before.histories.all.is_empty(),
        };
        let is_unchanged = std::ptr::eq(contents, &**before);
        let mut new = contents.listed.iter().filter(|item| !is_unchanged && before.find(&item.name).is_none());
        match new.rfind(|item| item.name == name || item.manifest.as_ref().is_ok_and(is_rival)) {
            Some(rival) => Err(BackupError::RepositoryChanged { newest: rival.name.clone() }),
            None => Ok(()),
        }
    }

    /// Plans the restore of `manifest`, or without one of the newest backup, and looks for its parts and a sample of its files.
    pub(super) fn check_restore(
        &self,
        contents: &Contents,
        manifest: Option<&Manifest>,
        written: &[(String, u64)],
    ) -> Result<(), BackupError> {
        let (place, mut manifests) = (self.repository.place(), self.base.chain(contents)?);
        manifests.extend(manifest);
        let mut parts = Vec::from_iter(written.iter().map(|(path, size)| (path.as_str(), *size)));
        parts
            .extend(needed_parts(&manifests).map_err(unrestorable)?.iter().map(|part| (part.path.as_str(), part.size)));
        match seen::look_for(place, &parts, &self.meter) {
            Err(BackupError::Unseen { path, .. }) if written.iter().all(|(own, _)| *own != path) => {
                return Err(unrestorable(format!("{path} is missing or has the wrong length")));
            }
            seen => seen?,
        }
        let earlier = self.base.newest().filter(|_| self.base.kind == BackupKind::Incremental);
        let sample = earlier.and_then(|name| Notes::about(&self.source.scratch, name)).unwrap_or_default().sample;
        let check = |(path, size): &(String, u64)| match place.size(path)? == Some(*size) {
            true => Ok(()),
            false => Err(unrestorable(format!("{path} is missing or has the wrong length"))),
        };
        workers::map(&sample, BACKUP_WORKERS_MAX, check).map(drop)
    }

    /// Finds the new backup as a restore would.
    fn read_back(&self, (name, path): (&str, &str), bytes: &[u8]) -> Result<(), BackupError> {
        let mut contents = self.repository.contents_by_name(&self.cache)?;
        if contents.find(name).is_none() {
            seen::look_for(self.repository.place(), &[(path, bytes.len() as u64)], &self.meter)?;
            contents = self.repository.contents_by_name(&self.cache)?;
        }
        let found = chain(&contents.listed, name).map_err(unrestorable)?;
        match found.last().is_some_and(|(item, _)| item.blake3 == blake3::hash(bytes).to_hex().as_str()) {
            true => Ok(()),
            false => Err(BackupError::RepositoryChanged { newest: name.to_owned() }),
        }
    }
}
