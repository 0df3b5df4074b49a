//! What a repository has, read once and then kept current: a refresh lists four folders, and fetches and parses only what has changed.
//! Must never keep a manifest whose file has changed.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use holdfast_base::workers;
use holdfast_store::test_limits::scaled;
use parking_lot::Mutex;

use super::histories::Histories;
use super::markers::{self, Marker, Statement};
use super::{Cache, ChainError, Drill, Listed, Place, chain, damage_note, drills};
use crate::limits::{
    BACKUP_MANIFEST_BYTES_MAX, BACKUP_MANIFEST_BYTES_PER_PART, BACKUP_MARKER_BYTES_MAX, BACKUP_WORKERS_MAX,
};
use crate::manifest::{BackupKind, FORK_EXTENSION, HISTORIES, Manifest, top_folder};
use crate::target::{Stored, TargetError};

/// The content of a pin that the last-copy guard has set. Its length tells it from an admin's.
pub(super) const GUARD_PIN: &[u8] = b"last copy\n";

/// The backups of a repository, with all that describes them.
#[derive(Clone, Debug, Default)]
pub struct Contents {
    /// The backups, the oldest first.
    pub listed: Vec<Listed>,
    /// The histories that they form.
    pub histories: Histories,
    pub(crate) drills: Vec<Drill>,
    /// When a check without the server last found damage.
    pub(crate) damage_noted_ms: Option<u64>,
    /// The file of each manifest.
    files: Vec<Stored>,
    markers: Vec<(Stored, Option<Marker>)>,
    pins: Vec<Stored>,
    drill_files: Vec<Stored>,
}

/// The contents that were read last. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct Memory(Arc<Mutex<Arc<Contents>>>);

impl Memory {
    /// Brings the contents up to date.
    pub(super) fn refresh(&self, place: &dyn Place, cache: Option<&Cache>) -> Result<Arc<Contents>, TargetError> {
        // Not under the lock: a target that hangs must not hold up other callers.
        self.update(self.latest(), manifest_files(place)?, place, cache)
    }

    /// The same during a run, which has just refreshed them: it looks only for manifests that were added or removed.
    pub(super) fn refresh_names(&self, place: &dyn Place, cache: Option<&Cache>) -> Result<Arc<Contents>, TargetError> {
        let known = self.latest();
        let mut gone = foldhash::HashSet::from_iter(known.files.iter().map(|file| file.path.clone()));
        let added = only_manifests(place.list_new("manifests", &mut gone)?);
        if added.is_empty() && gone.is_empty() {
            return Ok(known);
        }
        let kept = known.files.iter().filter(|file| !gone.contains(&file.path));
        let files = only_manifests(kept.cloned().chain(added).collect());
        self.update(known, files, place, cache)
    }

    fn update(
        &self,
        known: Arc<Contents>,
        files: Vec<Stored>,
        place: &dyn Place,
        cache: Option<&Cache>,
    ) -> Result<Arc<Contents>, TargetError> {
        let changes = Changes::fetch(&known, files, place, cache)?;
        if changes.is_empty(&known) {
            return Ok(known);
        }
        self.0.lock().clone_from(&Arc::default());
        let contents = Arc::new(changes.apply(Arc::unwrap_or_clone(known)));
        self.0.lock().clone_from(&contents);
        Ok(contents)
    }

    /// A copy that is refreshed by itself, for work beside a job.
    pub(crate) fn fork(&self) -> Self {
        Self(Arc::new(Mutex::new(self.latest())))
    }

    pub(crate) fn latest(&self) -> Arc<Contents> {
        self.0.lock().clone()
    }
}

/// A new listing, with the documents that differ from the known ones.
struct Changes {
    files: Vec<Stored>,
    /// By path; `None`: it was removed after the listing.
    manifests: foldhash::HashMap<String, Option<Listed>>,
    markers: Vec<(Stored, Option<Marker>)>,
    pins: Vec<Stored>,
    drills: Option<(Vec<Stored>, Vec<Drill>)>,
    damage_noted_ms: Option<u64>,
}

fn name_of(file: &Stored) -> Option<&str> {
    let name = file.path.strip_prefix("manifests/")?;
    name.strip_suffix(".json").or_else(|| name.strip_suffix(FORK_EXTENSION))
}

/// The files of the manifests, sorted by the backups' names.
pub(super) fn manifest_files(place: &dyn Place) -> Result<Vec<Stored>, TargetError> {
    Ok(only_manifests(place.list("manifests")?))
}

fn only_manifests(mut files: Vec<Stored>) -> Vec<Stored> {
    files.retain(|file| name_of(file).is_some());
    files.sort_by(|one, other| name_of(one).cmp(&name_of(other)));
    files
}

/// The newest backups, without pins, drills or any copy on this machine.
pub(super) fn newest(place: &dyn Place, count: usize) -> Result<Vec<Listed>, TargetError> {
    let files = manifest_files(place)?;
    let newest = &files[files.len().saturating_sub(count)..];
    Ok(workers::map(newest, BACKUP_WORKERS_MAX, |file| fetch_manifest(place, file, None, true))?
        .into_iter()
        .flatten()
        .collect())
}

pub(super) fn names(files: &[Stored]) -> impl Iterator<Item = &str> {
    files.iter().filter_map(name_of)
}

impl Changes {
    fn fetch(
        known: &Contents,
        files: Vec<Stored>,
        place: &dyn Place,
        cache: Option<&Cache>,
    ) -> Result<Self, TargetError> {
        let mut earlier = known.files.iter().zip(&known.listed).peekable();
        let mut wanted = Vec::new();
        for (at, file) in files.iter().enumerate() {
            while earlier.next_if(|(old, _)| name_of(old) < name_of(file)).is_some() {}
            let same = earlier.peek().filter(|(old, item)| *old == file && item.manifest.is_ok());
            // The newest one is always fetched: damage that changes neither its length nor its time is noticed too.
            if same.is_none() || at + 1 == files.len() {
                wanted.push((file, same.map(|(_, item)| *item), at + 1 == files.len()));
            }
        }
        let read = workers::map(&wanted, BACKUP_WORKERS_MAX, |&(file, same, is_newest)| {
            let found = fetch_manifest(place, file, cache, is_newest)?;
            let is_same = found.as_ref().zip(same).is_some_and(|(new, old)| new.blake3 == old.blake3);
            Ok::<_, TargetError>((!is_same).then(|| (file.path.clone(), found)))
        })?;
        if let Some(cache) = cache.filter(|_| !files.starts_with(&known.files) || known.files.is_empty()) {
            cache.retain(&names(&files).collect());
        }
        let drill_files = place.list("drills")?;
        let is_stale = drill_files != known.drill_files || known.drills.iter().any(|drill| drill.report.is_err());
        let drills = is_stale.then(|| drills::read(place, &drill_files, cache)).transpose()?;
        Ok(Self {
            manifests: read.into_iter().flatten().collect(),
            files,
            markers: fetch_markers(place, &known.markers)?,
            pins: place.list("pins")?,
            drills: drills.map(|drills| (drill_files, drills)),
            damage_noted_ms: damage_note::read(place)?,
        })
    }

    fn is_empty(&self, known: &Contents) -> bool {
        (&self.files, &self.markers, &self.pins) == (&known.files, &known.markers, &known.pins)
            && self.manifests.is_empty()
            && self.drills.is_none()
            && self.damage_noted_ms == known.damage_noted_ms
    }

    fn apply(mut self, mut contents: Contents) -> Contents {
        let mut earlier = std::mem::take(&mut contents.files).into_iter().zip(std::mem::take(&mut contents.listed));
        contents.listed.reserve(self.files.len());
        contents.files.reserve(self.files.len());
        for file in self.files {
            let fetched = self.manifests.remove(&file.path);
            let Some(item) = fetched.unwrap_or_else(|| earlier.find(|(old, _)| *old == file).map(|(_, item)| item))
            else {
                continue;
            };
            contents.listed.push(item);
            contents.files.push(file);
        }
        (contents.markers, contents.pins, contents.damage_noted_ms) = (self.markers, self.pins, self.damage_noted_ms);
        if let Some(drills) = self.drills {
            (contents.drill_files, contents.drills) = drills;
        }
        for at in 0..contents.listed.len() {
            contents.listed[at].pinned = contents.pin(at).is_some();
        }
        drills::mark(&mut contents.listed, &contents.drills);
        contents.histories = Histories::of(&contents.listed, &contents.statements());
        contents
    }
}

fn fetch_manifest(
    place: &dyn Place,
    file: &Stored,
    cache: Option<&Cache>,
    is_newest: bool,
) -> Result<Option<Listed>, TargetError> {
    let name = name_of(file).unwrap_or_default();
    let copy = cache.filter(|_| !is_newest).and_then(|cache| cache.manifest(name, file));
    // A copy that a power cut spoilt is none.
    if let Some(copy) = copy.map(|bytes| Listed::new(name, &bytes)).filter(|copy| copy.manifest.is_ok()) {
        return Ok(Some(copy));
    }
    let bytes = match read_manifest(place, &file.path) {
        Ok(bytes) => bytes,
        Err(TargetError::NotFound(_)) => return Ok(None),
        Err(TargetError::TooLarge { .. }) => Vec::new(),
        Err(error) => return Err(error),
    };
    let listed = Listed::new(name, &bytes);
    if let (Some(cache), Ok(_)) = (cache, &listed.manifest) {
        cache.keep_manifest(name, &bytes);
    }
    Ok(Some(listed))
}

/// Reads a manifest's bytes. Their limit grows with the number of parts that the repository holds.
fn read_manifest(place: &dyn Place, path: &str) -> Result<Vec<u8>, TargetError> {
    let bytes_max = scaled(BACKUP_MANIFEST_BYTES_MAX as u64, 2 << 10) as usize;
    match place.read(path, bytes_max) {
        Err(TargetError::TooLarge { .. }) => {
            let parts = ["snapshots", "log", "extras", HISTORIES].map(|folder| Ok(place.list(folder)?.len()));
            let parts = parts.into_iter().sum::<Result<usize, TargetError>>()?;
            place.read(path, bytes_max + parts * BACKUP_MANIFEST_BYTES_PER_PART)
        }
        read => read,
    }
}

fn fetch_markers(
    place: &dyn Place,
    known: &[(Stored, Option<Marker>)],
) -> Result<Vec<(Stored, Option<Marker>)>, TargetError> {
    let fetch = |file: Stored| {
        if let Some(same) = known.iter().find(|(old, _)| *old == file) {
            return Ok(same.clone());
        }
        match place.read(&file.path, BACKUP_MARKER_BYTES_MAX) {
            Ok(bytes) => Ok((file, Marker::read(&bytes))),
            Err(TargetError::NotFound(_) | TargetError::TooLarge { .. }) => Ok((file, None)),
            Err(error) => Err(error),
        }
    };
    place.list(markers::FOLDER)?.into_iter().map(fetch).collect()
}

/// The names in the identity markers, whoever has signed them.
pub(super) fn identities(place: &dyn Place) -> Result<Vec<String>, TargetError> {
    let markers = fetch_markers(place, &[])?.into_iter().filter_map(|(_, marker)| marker);
    Ok(markers.filter_map(|marker| marker.statement.identity().map(str::to_owned)).collect())
}

impl Contents {
    /// Reads all of it from the target.
    ///
    /// # Errors
    /// [`TargetError`] when the target does not answer; a damaged document is no error.
    pub fn read(place: &dyn Place) -> Result<Self, TargetError> {
        let empty = Self::default();
        Ok(Changes::fetch(&empty, manifest_files(place)?, place, None)?.apply(empty))
    }

    /// Leaves out what a key with another fingerprint has signed.
    pub(crate) fn keep_signed_by(&mut self, fingerprint: &str) {
        let all = std::mem::take(&mut self.files).into_iter().zip(std::mem::take(&mut self.listed));
        (self.files, self.listed) =
            all.filter(|(_, item)| item.manifest.is_err() || item.signer == fingerprint).unzip();
        self.histories = Histories::of(&self.listed, &self.statements());
    }

    /// The statements that count, each with its installation.
    pub(crate) fn statements(&self) -> Vec<(&str, &Statement)> {
        let is_signed = |marker: &&Marker| {
            let mut manifests = self.listed.iter().rev().filter_map(|item| item.manifest.as_ref().ok());
            manifests.any(|manifest| manifest.cluster == marker.cluster && manifest.signer == marker.signer)
        };
        let markers = self.markers.iter().filter_map(|(_, marker)| marker.as_ref()).filter(is_signed);
        markers.map(|marker| (marker.cluster.as_str(), &marker.statement)).collect()
    }

    /// The names of those of these backups, given in order, that lack a part or depend on one that does. No part is read.
    pub(crate) fn incomplete(&self, place: &dyn Place, backups: &[usize]) -> Result<Vec<String>, TargetError> {
        let parts = |at: &usize| self.manifest(*at).into_iter().flat_map(|manifest| &manifest.parts);
        let mut sizes = HashMap::new();
        for folder in HashSet::<&str>::from_iter(backups.iter().flat_map(parts).map(|part| top_folder(&part.path))) {
            sizes.extend(place.list(folder)?.into_iter().map(|file| (file.path, file.size)));
        }
        let mut found = BTreeSet::new();
        for at in backups {
            let is_incremental = self.manifest(*at).is_some_and(|one| one.kind == BackupKind::Incremental);
            let below = self.histories.links[*at].ancestor.filter(|_| is_incremental);
            let mut is_lacking = below.is_some_and(|below| found.contains(&below));
            // A listing may lag behind, and another node may be pruning.
            if let Some(part) = parts(at).find(|part| !is_lacking && sizes.get(&part.path) != Some(&part.size)) {
                is_lacking = place.size(&part.path)? != Some(part.size) && place.size(self.path(*at))?.is_some();
            }
            found.extend(is_lacking.then_some(*at));
        }
        Ok(found.into_iter().map(|at| self.listed[at].name.clone()).collect())
    }

    /// The position of a backup in the listing.
    #[must_use]
    pub fn find(&self, name: &str) -> Option<usize> {
        super::chain::find(&self.listed, name)
    }

    /// The manifest of a backup, unless it is damaged.
    pub(crate) fn manifest(&self, at: usize) -> Option<&Manifest> {
        self.listed[at].manifest.as_ref().ok()
    }

    /// What [`chain`] gives for a backup, without checking again what the histories have found whole.
    pub(crate) fn chain(&self, name: &str) -> Result<Vec<&Manifest>, ChainError> {
        let links = &self.histories.links;
        let Some(at) = self.find(name).filter(|at| links[*at].is_whole) else {
            return Ok(chain(&self.listed, name)?.into_iter().map(|(_, manifest)| manifest).collect());
        };
        let is_incremental = |at: &usize| self.manifest(*at).is_some_and(|one| one.kind == BackupKind::Incremental);
        let newest_first = std::iter::successors(Some(at), |at| links[*at].ancestor.filter(|_| is_incremental(at)));
        let mut manifests = Vec::from_iter(newest_first.filter_map(|at| self.manifest(at)));
        manifests.reverse();
        Ok(manifests)
    }

    /// The path of a backup's manifest.
    pub(crate) fn path(&self, at: usize) -> &str {
        &self.files[at].path
    }

    fn pin(&self, at: usize) -> Option<&Stored> {
        self.pins.iter().find(|pin| pin.path.strip_prefix("pins/") == Some(&self.listed[at].name))
    }

    /// Whether the last-copy guard has pinned a backup, and no admin.
    pub(crate) fn has_guard_pin(&self, at: usize) -> bool {
        self.listed[at].pinned && self.pin(at).is_some_and(|pin| pin.size == GUARD_PIN.len() as u64)
    }
}
