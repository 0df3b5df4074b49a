//! What a restore reads: from the signed manifests of a repository to the one snapshot, the log parts and the blob lists that
//! lead to a moment. Reads manifests only; must never guess over a gap, and never mix two histories.

use std::collections::BTreeMap;

use crate::manifest::{Manifest, ManifestError, Part, PartKind, log_range};
use crate::repository::{Contents, Place};

use super::choose::Choice;
use super::error::RestoreError;

/// Up to which moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Moment {
    /// The newest backup's end.
    #[default]
    Latest,
    /// The end of the backup of this name.
    Backup(String),
    /// This log record.
    Index(u64),
    /// The last record at or before this time, in Unix milliseconds.
    Time(u64),
}

/// A log part: which records, and the stored file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogPart {
    /// Its first record.
    pub first: u64,
    /// Its last record.
    pub last: u64,
    /// The file.
    pub part: Part,
}

/// What to read, in which order.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The manifests that it rests on: a full, then incrementals or fulls up to the one that holds the moment.
    pub chain: Vec<Manifest>,
    /// The fingerprint of who signed all of them.
    pub signer: String,
    /// The log, without a gap from behind the snapshot on.
    pub log: Vec<LogPart>,
    /// Up to which record; `None`: the last one at or before [`Plan::time_ms`], which only the records tell.
    pub index: Option<u64>,
    /// The time asked for, in Unix milliseconds.
    pub time_ms: Option<u64>,
    /// The ID of the history.
    pub(crate) history: String,
    /// The unconfirmed restores whose retention lists apply, each with whether it is in that history's own past.
    pub(crate) list_restores: Vec<(u64, bool)>,
    /// Which other histories were passed over.
    pub(crate) warnings: Vec<String>,
}

impl Plan {
    /// The full that everything rests on.
    #[must_use]
    pub(crate) fn base(&self) -> &Manifest {
        &self.chain[0] // a plan always has one: `Plan::make` begins with it
    }

    /// The manifest that holds the moment.
    #[must_use]
    pub(crate) fn newest(&self) -> &Manifest {
        &self.chain[self.chain.len() - 1]
    }

    /// The index of the snapshot that is loaded.
    #[must_use]
    pub(crate) fn snapshot_index(&self) -> u64 {
        self.base().snapshot.as_ref().map_or(0, |snapshot| snapshot.index)
    }

    /// The snapshot's files.
    pub(crate) fn snapshot_parts(&self) -> impl Iterator<Item = &Part> {
        snapshot_parts(self.base())
    }

    /// The lists of blobs.
    pub(crate) fn blob_lists(&self) -> impl Iterator<Item = &Part> {
        self.chain.iter().flat_map(|manifest| of_kind(manifest, PartKind::BlobList))
    }

    /// Certificates and configuration, of the newest manifest that has any.
    #[must_use]
    pub(crate) fn extras(&self) -> Vec<&Part> {
        extras(self.chain.iter()).collect()
    }

    /// Every part but the blobs.
    pub(crate) fn parts(&self) -> impl Iterator<Item = &Part> {
        let log = self.log.iter().map(|log| &log.part);
        self.snapshot_parts().chain(log).chain(self.blob_lists()).chain(self.extras())
    }

    /// Whether any of it is encrypted.
    #[must_use]
    pub(crate) fn is_encrypted(&self) -> bool {
        self.chain.iter().any(Manifest::is_encrypted)
    }
}

fn of_kind(manifest: &Manifest, kind: PartKind) -> impl Iterator<Item = &Part> {
    manifest.parts.iter().filter(move |part| part.kind == kind)
}

fn snapshot_parts(full: &Manifest) -> impl Iterator<Item = &Part> {
    full.parts.iter().filter(|part| matches!(part.kind, PartKind::SnapshotManifest | PartKind::SnapshotChunk))
}

fn extras<'a>(mut chain: impl DoubleEndedIterator<Item = &'a Manifest>) -> impl Iterator<Item = &'a Part> {
    let newest = chain.rfind(|manifest| of_kind(manifest, PartKind::Extra).next().is_some());
    newest.into_iter().flat_map(|manifest| of_kind(manifest, PartKind::Extra))
}

/// What a restore to the end of these manifests reads, except for the blobs. A backup checks itself with this.
pub(crate) fn needed_parts<'a>(chain: &[&'a Manifest]) -> Result<Vec<&'a Part>, RestoreError> {
    let (full, newest) = chain.first().zip(chain.last()).ok_or(RestoreError::NoBackups)?;
    let log = log_parts(chain, newest.until.index)?.into_iter().map(|(.., part)| part);
    let lists = chain.iter().flat_map(|manifest| of_kind(manifest, PartKind::BlobList));
    Ok(snapshot_parts(full).chain(log).chain(lists).chain(extras(chain.iter().copied())).collect())
}

/// The manifests of a repository.
pub struct Catalogue<'a> {
    contents: Contents,
    /// The names, the oldest first.
    names: Vec<String>,
    /// The backups that another key has signed than the one asked for, with its fingerprint.
    strangers: BTreeMap<String, String>,
    signer: Option<String>,
    history: Option<&'a str>,
    cluster: Option<String>,
    read: BTreeMap<String, (Manifest, blake3::Hash)>,
}

impl<'a> Catalogue<'a> {
    /// Reads the manifests. `signer`: the fingerprint of the only key that counts.
    ///
    /// # Errors
    /// [`RestoreError::NoBackups`], [`RestoreError::Target`].
    pub fn list(place: &'a dyn Place, signer: Option<&str>) -> Result<Self, RestoreError> {
        let mut contents = Contents::read(place)?;
        let names = Vec::from_iter(contents.listed.iter().map(|item| item.name.clone()));
        names.first().ok_or(RestoreError::NoBackups)?;
        let others =
            contents.listed.iter().filter(|item| item.manifest.is_ok() && signer.is_some_and(|own| own != item.signer));
        let strangers = others.map(|item| (item.name.clone(), item.signer.clone())).collect();
        if let Some(signer) = signer {
            contents.keep_signed_by(signer);
        }
        let signer = signer.map(str::to_owned);
        Ok(Self { contents, names, strangers, signer, history: None, cluster: None, read: BTreeMap::new() })
    }

    /// Plans only within the history of this ID, and only for this installation.
    pub(crate) fn within(self, history: Option<&'a str>, cluster: Option<String>) -> Self {
        Self { history, cluster, ..self }
    }

    /// The names of all backups, the oldest first.
    #[must_use]
    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// The backups that count, with their histories.
    #[must_use]
    pub const fn contents(&self) -> &Contents {
        &self.contents
    }

    /// A manifest, with the hash of its bytes.
    ///
    /// # Errors
    /// [`RestoreError::Manifest`], [`RestoreError::ManifestMissing`].
    pub fn manifest(&mut self, name: &str) -> Result<&(Manifest, blake3::Hash), RestoreError> {
        self.require_signer(name)?;
        let at = self.contents.find(name).ok_or_else(|| RestoreError::ManifestMissing(name.to_owned()))?;
        let item = &self.contents.listed[at];
        let refused = |cause| RestoreError::Manifest { name: name.to_owned(), cause, whole: None };
        let hash = item.blake3.parse().map_err(|error| RestoreError::damaged(name, error))?;
        let manifest = item.manifest.clone().map_err(refused)?;
        Ok(self.read.entry(name.to_owned()).or_insert((manifest, hash)))
    }

    fn require_signer(&self, name: &str) -> Result<(), RestoreError> {
        let Some(found) = self.strangers.get(name).cloned() else { return Ok(()) };
        let cause = ManifestError::WrongSigner { found, wanted: self.signer.clone().unwrap_or_default() };
        Err(RestoreError::Manifest { name: name.to_owned(), cause, whole: None })
    }

    /// Works out what leads to `moment`.
    ///
    /// # Errors
    /// [`RestoreError`]: there is no way, and why.
    pub(crate) fn plan(&mut self, moment: &Moment) -> Result<Plan, RestoreError> {
        match (moment, self.strangers.last_key_value()) {
            (Moment::Backup(name), _) => self.require_signer(name)?,
            (_, Some((newest, _))) if self.contents.histories.all.is_empty() => self.require_signer(newest)?,
            _ => {}
        }
        let route = Choice::new(&self.contents, self.history, self.cluster.as_deref())?.route(moment)?;
        let newest = route.manifests.last().ok_or(RestoreError::NoBackups)?;
        let (index, time_ms) = match moment {
            Moment::Latest | Moment::Backup(_) => (Some(newest.until.index), None),
            Moment::Index(index) => (Some(*index), None),
            Moment::Time(at_ms) => (None, Some(*at_ms)),
        };
        let log = log_parts(&route.manifests, index.unwrap_or(newest.until.index))?.into_iter();
        // A spare machine's erasures and expiry must not reach the original's data.
        let (own, cluster) = (route.history.restore(), &route.history.cluster);
        let unconfirmed =
            self.contents.histories.all.iter().filter(|one| one.cluster == *cluster && one.restore() != 0);
        let applies = |one: &&crate::repository::History| {
            // A restore after it has already taken over its list, if that applied.
            let is_successor = one.is_unconfirmed && !one.is_side && !one.is_replaced && one.restore() > own;
            one.restore() == own || is_successor && self.history.is_none()
        };
        let mut list_restores =
            Vec::from_iter(unconfirmed.filter(applies).map(|one| (one.restore(), one.restore() == own)));
        list_restores.dedup();
        Ok(Plan {
            signer: self
                .contents
                .find(&newest.name())
                .map(|at| self.contents.listed[at].signer.clone())
                .unwrap_or_default(),
            log: log.map(|(first, last, part)| LogPart { first, last, part: part.clone() }).collect(),
            chain: route.manifests.into_iter().cloned().collect(),
            index,
            time_ms,
            history: route.history.id.clone(),
            list_restores,
            warnings: route.warnings,
        })
    }
}

/// The log parts that are needed, with their first and last records and without a gap: from the one that holds the snapshot's record,
/// where there is one, to `until`.
fn log_parts<'a>(chain: &[&'a Manifest], until: u64) -> Result<Vec<(u64, u64, &'a Part)>, RestoreError> {
    let from = chain.first().and_then(|full| full.snapshot.as_ref()).map_or(0, |snapshot| snapshot.index);
    let mut parts = Vec::new();
    for part in chain.iter().flat_map(|manifest| of_kind(manifest, PartKind::Log)) {
        let (first, last) =
            log_range(&part.path).ok_or_else(|| RestoreError::damaged(&part.path, "no log part has such a name"))?;
        if last >= from && first <= until.max(from) {
            parts.push((first, last, part));
        }
    }
    parts.sort_by_key(|(first, ..)| *first);
    let mut next = parts.first().map_or(from + 1, |(first, ..)| (from + 1).min(*first));
    for (first, last, _) in &parts {
        if *first != next {
            return Err(RestoreError::Gap { from: next, to: (next + 1).max(*first) });
        }
        next = last + 1;
    }
    if next <= until {
        return Err(RestoreError::Gap { from: next, to: until + 1 });
    }
    Ok(parts)
}
