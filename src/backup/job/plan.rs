//! What a run stores: the snapshot, the ranges of the log, the blobs that are not there yet. Must never
//! choose a name that a manifest names already, unless it is the same content.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;
use holdfast_base::blobs::BlobHash;
use holdfast_core::chat::contents;
use holdfast_store::oplog::LogReader;
use holdfast_store::projection::ProjectionError;
use holdfast_store::projection::snapshot::{self, SnapshotInfo};

use super::super::blob_list::read_blob_list;
use super::super::error::BackupError;
use super::super::manifest::{
    BlobLine, Manifest, Part, PartKind, SnapshotRef, encrypted_blob_path, is_safe_path, log_path, recipients_tag,
};
use super::super::repository::{Cache, Listed, Repository};
use super::Source;
use super::base::Base;
use super::journal::Journal;
use crate::limits::{BACKUP_EXTRA_BYTES_MAX, BACKUP_SAMPLED_FILES};

/// Everything that manifests of the repository name.
pub(super) struct Known<'a> {
    parts: foldhash::HashMap<&'a str, &'a Part>,
    /// Blobs as they are stored for these recipients.
    blobs: HashMap<BlobHash, BlobLine>,
    /// Those of the backups that an incremental one depends on.
    pub(super) in_chain: HashSet<BlobHash>,
    /// Others that may be reused unread: those of the newest backup, and those that this run has read or stored.
    trusted: HashSet<BlobHash>,
    /// What the target has under `blobs/`, when it was asked: the lengths by path.
    there: Option<HashMap<String, u64>>,
    tag: Option<String>,
    /// A manifest or a blob list could not be read: nobody knows what it names.
    has_gaps: bool,
    /// Paths whose content on the target is known to be damaged.
    damaged: HashSet<String>,
    /// Those of them that cannot be replaced, because the target is append-only.
    unusable: HashSet<String>,
    /// If set, the repository has all files but these, and no blob list was read.
    added: Option<Vec<contents::Content>>,
}

impl<'a> Known<'a> {
    pub(super) fn load(
        repository: &Repository,
        cache: &Cache,
        (listed, chain, newest): (&'a [Listed], &[&Manifest], &[&Manifest]),
        keys: Vec<String>,
        added: Option<Vec<contents::Content>>,
    ) -> Result<Self, BackupError> {
        let mut known = Self {
            added,
            parts: foldhash::HashMap::default(),
            blobs: HashMap::new(),
            in_chain: HashSet::new(),
            trusted: HashSet::new(),
            unusable: HashSet::new(),
            there: None,
            damaged: HashSet::new(),
            tag: recipients_tag(&keys),
            has_gaps: listed.iter().any(|item| item.manifest.is_err()),
        };
        let [chain, newest] = [chain, newest]
            .map(|all| foldhash::HashSet::from_iter(all.iter().map(|manifest| std::ptr::from_ref(*manifest))));
        for manifest in listed.iter().filter_map(|item| item.manifest.as_ref().ok()) {
            let same = manifest.recipients == keys;
            for part in &manifest.parts {
                known.parts.insert(&part.path, part);
                if part.kind == PartKind::BlobList && same && known.added.is_none() {
                    let is_among = [&chain, &newest].map(|all| all.contains(&std::ptr::from_ref(manifest)));
                    known.blob_list(repository, cache, (part, is_among))?;
                }
            }
        }
        Ok(known)
    }

    fn blob_list(
        &mut self,
        repository: &Repository,
        cache: &Cache,
        (part, [is_in_chain, is_in_newest]): (&Part, [bool; 2]),
    ) -> Result<(), BackupError> {
        let file = match cache.blob_list(repository.place(), part) {
            Ok(file) => file,
            // Whatever is wrong with that backup, the next one need not be hindered: its blobs count as not there.
            Err(BackupError::Part { path, what }) => {
                tracing::error!(path, what, "a blob list in the repository is damaged");
                self.has_gaps = true;
                return Ok(());
            }
            Err(BackupError::Target(super::super::target::TargetError::NotFound(path))) => {
                tracing::error!(path, "a blob list is missing in the repository");
                self.has_gaps = true;
                return Ok(());
            }
            Err(error) => return Err(error),
        };
        let read = read_blob_list(file, part.size, |blob| {
            self.in_chain.extend(is_in_chain.then_some(blob.hash));
            self.trusted.extend((is_in_newest && !is_in_chain).then_some(blob.hash));
            self.blobs.insert(blob.hash, blob.line);
        });
        read.map(drop).map_err(|what| BackupError::Part { path: part.path.clone(), what })
    }

    /// Asks the target which files it has. For a full: it looks whether all that is named is there, and that costs one listing.
    pub(super) fn look(&mut self, repository: &Repository) -> Result<(), BackupError> {
        self.there = Some(repository.place().list("blobs")?.into_iter().map(|file| (file.path, file.size)).collect());
        Ok(())
    }

    /// Those of `reused` that only older backups name, with their paths, which are trusted from now on. The newest backup may have
    /// left one out because it is damaged, so the caller must read each. So may a list that cannot be read.
    pub(super) fn take_doubted(&mut self, reused: &[BlobLine]) -> Vec<(String, BlobLine)> {
        let mut doubted = Vec::new();
        for line in reused {
            if let Ok(hash) = line.blob.parse()
                && (self.has_gaps || self.blobs.contains_key(&hash))
                && self.trusted.insert(hash)
            {
                doubted.push((self.blob_path(&hash), line.clone()));
            }
        }
        doubted
    }

    /// Has every reused copy read, because the last verification could not list them all.
    pub(super) fn doubt_all(&mut self) {
        self.trusted.clear();
        self.has_gaps = true;
    }

    /// Notes stored parts and files that must not be reused.
    pub(super) fn add_damaged(
        &mut self,
        repository: &Repository,
        paths: impl IntoIterator<Item = String>,
    ) -> Result<(), BackupError> {
        for path in paths {
            if repository.is_append_only() && repository.place().size(&path)?.is_some() {
                self.unusable.insert(path.clone());
            }
            self.damaged.insert(path);
        }
        Ok(())
    }

    /// Notes a file that was stored since.
    pub(super) fn add(&mut self, line: BlobLine) {
        let Ok(hash) = line.blob.parse() else { return };
        let path = self.blob_path(&hash);
        self.damaged.remove(&path);
        self.there.get_or_insert_default().insert(path, line.size);
        self.trusted.insert(hash);
        self.blobs.insert(hash, line);
    }

    /// Path and stored length of some of a backup's files, which the next run looks for. `lines` are those that it adds, and `earlier`
    /// is the sample of the backup before. `seed` varies the choice.
    pub(super) fn sample(&self, lines: &[BlobLine], earlier: Vec<(String, u64)>, seed: &str) -> Vec<(String, u64)> {
        let (seed, all) = (blake3::hash(seed.as_bytes()), self.in_chain.iter().filter_map(|hash| self.blobs.get(hash)));
        let mut files =
            Vec::from_iter(all.chain(lines).filter_map(|line| Some((line.blob.parse::<BlobHash>().ok()?, line.size))));
        let order =
            |(hash, _): &(BlobHash, u64)| std::array::from_fn::<u8, 8, _>(|at| hash.0[at] ^ seed.as_bytes()[at]);
        files.sort_unstable_by_key(order);
        let chosen = files.iter().map(|(hash, size)| (self.blob_path(hash), *size));
        chosen.chain(earlier.into_iter().filter(|_| self.added.is_some())).take(BACKUP_SAMPLED_FILES).collect()
    }

    /// Whether all is known that manifests name.
    pub(super) const fn is_complete(&self) -> bool {
        !self.has_gaps
    }

    /// Whether no manifest names `path`. Blobs for other public keys than these are not known, and never left over.
    pub(super) fn is_left_over(&self, path: &str) -> bool {
        let Some(blob) = path.strip_prefix("blobs/") else { return !self.parts.contains_key(path) };
        let name = blob.rsplit('/').next().and_then(|name| name.split(['-', '.']).next());
        let hash = name.and_then(|name| name.parse::<BlobHash>().ok());
        hash.is_some_and(|hash| self.blob_path(&hash) == path && !self.blobs.contains_key(&hash))
    }

    fn blob_path(&self, hash: &BlobHash) -> String {
        encrypted_blob_path(hash, self.tag.as_deref())
    }

    /// A part that is stored already with this very content.
    fn same(&self, path: &str, size: u64, blake3: &str) -> Option<&Part> {
        self.parts
            .get(path)
            .copied()
            .filter(|part| part.size == size && part.blake3 == blake3 && !self.damaged.contains(path))
    }

    fn suffix(&self) -> &'static str {
        if self.tag.is_some() { ".age" } else { "" }
    }
}

/// What a piece is made of.
#[derive(Clone, Debug)]
pub(super) enum Content {
    /// A file as it is.
    File(PathBuf),
    /// A range of the log.
    Log(u64, u64),
    /// A file of the store.
    Blob(BlobHash),
}

/// Something to be stored.
#[derive(Clone, Debug)]
pub(super) struct Piece {
    /// Where.
    pub(super) path: String,
    /// As what; `None`: a blob.
    pub(super) kind: Option<PartKind>,
    pub(super) content: Content,
    /// The content's length, about.
    pub(super) bytes: u64,
    /// What says that the content is the same as in an earlier run; `None`: nothing.
    pub(super) key: Option<String>,
}

/// The files of the node's store, as a backup sees them.
pub(super) struct Files {
    /// To be sent.
    pub(super) pieces: Vec<Piece>,
    /// At the target already.
    pub(super) stored: Vec<BlobLine>,
}

impl Files {
    /// Sorts the files of the node's store and, in a cluster, those that other nodes hold.
    pub(super) fn look(source: &Source, known: &Known<'_>) -> Result<Self, BackupError> {
        let in_chain = &known.in_chain;
        let mut new = std::collections::BTreeMap::new();
        if let Some(added) = &known.added {
            let blobs = added.iter().map(|content| (BlobHash(content.hash), content.bytes));
            new.extend(blobs.filter(|(hash, bytes)| source.blobs.is_partial() || source.blobs.has(hash, *bytes)));
        } else {
            source.blobs.list(&mut |entry| {
                if !in_chain.contains(&entry.hash) {
                    new.insert(entry.hash, entry.bytes);
                }
            })?;
        }
        if source.blobs.is_partial() && known.added.is_none() {
            let is_new = |content: &contents::Content| !in_chain.contains(&BlobHash(content.hash));
            let referenced = contents::filter(&source.projection, is_new).map_err(super::unreadable)?;
            new.extend(referenced.into_iter().map(|content| (BlobHash(content.hash), content.bytes)));
        }
        let there = known.there.as_ref();
        let mut files = Self { pieces: Vec::new(), stored: Vec::new() };
        for (hash, bytes) in new {
            let path = known.blob_path(&hash);
            if known.unusable.contains(&path) {
                continue;
            }
            let hex = hash.to_string();
            let is_usable = !known.damaged.contains(&path);
            let stored = known.blobs.get(&hash).filter(|_| is_usable);
            if let Some(line) = stored
                && there.is_none_or(|there| there.get(&path) == Some(&line.size))
            {
                files.stored.push(line.clone());
                continue;
            }
            if is_usable && known.tag.is_none() && there.and_then(|there| there.get(&path)) == Some(&bytes) {
                // Of an earlier run: whole, as it has its name, and its name is its content's hash.
                let line = BlobLine { blob: hex.clone(), bytes, size: bytes, blake3: hex };
                files.stored.push(line);
                continue;
            }
            let content = Content::Blob(hash);
            files.pieces.push(Piece { path, kind: None, content, bytes, key: Some(hex) });
        }
        Ok(files)
    }
}

/// What a backup is to hold.
pub(super) struct Wanted<'a> {
    /// Of a full one: its snapshot.
    pub(super) snapshot: Option<PathBuf>,
    /// Up to where the log goes.
    pub(super) last: u64,
    /// The backup's name.
    pub(super) name: &'a str,
    /// The node's own files, also in an incremental one.
    pub(super) with_extras: bool,
    pub(super) files: Files,
}

/// All that a run stores.
pub(super) struct Plan {
    pub(super) pieces: Vec<Piece>,
    /// Parts of the snapshot that are stored already.
    pub(super) kept_parts: Vec<Part>,
    /// Blobs of this backup that are stored already.
    pub(super) known_blobs: Vec<BlobLine>,
    pub(super) log_first: u64,
    pub(super) snapshot: Option<SnapshotRef>,
}

impl Plan {
    pub(super) fn new(
        source: &Source,
        (repository, journal): (&Repository, &Journal),
        (base, known): (&Base, &Known<'_>),
        Wanted { snapshot, last, name, with_extras, files }: Wanted<'_>,
    ) -> Result<Self, BackupError> {
        let mut plan =
            Self { pieces: Vec::new(), kept_parts: Vec::new(), known_blobs: Vec::new(), log_first: 0, snapshot: None };
        let names = Names { repository, journal, base, known, name };
        plan.log_first = base.until_index() + 1;
        if let Some(dir) = &snapshot {
            let manifest = snapshot::read_manifest(dir)?;
            if base.until.is_none() {
                plan.log_first = manifest.index + 1;
            }
            plan.add_snapshot(&names, dir, &manifest)?;
        }
        if with_extras || snapshot.is_some() {
            plan.add_extras(source, &names)?;
        }
        plan.add_log(source, &names, last)?;
        plan.pieces.extend(files.pieces);
        plan.known_blobs = files.stored;
        Ok(plan)
    }

    fn add_snapshot(
        &mut self,
        names: &Names<'_>,
        dir: &Path,
        manifest: &snapshot::Manifest,
    ) -> Result<(), BackupError> {
        let file = dir.join("manifest.json");
        let bytes = std::fs::read(&file).map_err(BackupError::io("read", &file))?;
        let own = (bytes.len() as u64, blake3::hash(&bytes).to_hex().to_string());
        let mut files: SnapshotFiles = vec![("manifest.json".to_owned(), PartKind::SnapshotManifest, own)];
        for chunk in &manifest.chunks {
            let known = (chunk.size, chunk.blake3.clone());
            files.push((chunk.name.clone(), PartKind::SnapshotChunk, known));
        }
        let folder = names.snapshot_folder(manifest.index, &files)?;
        for (file, kind, (size, blake3)) in files {
            let path = format!("{folder}/{file}{}", names.known.suffix());
            if let Some(part) = names.known.same(&path, size, &blake3)
                && names.repository.place().size(&path)? == Some(size)
            {
                self.kept_parts.push(part.clone());
                continue;
            }
            let content = Content::File(dir.join(&file));
            self.pieces.push(Piece { path, kind: Some(kind), content, bytes: size, key: Some(blake3) });
        }
        let (state_hash, counts) = (manifest.state_hash.clone(), manifest.counts.clone());
        self.snapshot = Some(SnapshotRef { index: manifest.index, state_hash, counts });
        Ok(())
    }

    fn add_extras(&mut self, source: &Source, names: &Names<'_>) -> Result<(), BackupError> {
        if names.known.tag.is_none() {
            return Ok(());
        }
        for extra in &source.extras {
            let path = names.base.path(&format!("extras/{}/{}.age", names.name, extra.name));
            if !is_safe_path(&path) {
                let what = "this is no name for a file in a backup".to_owned();
                return Err(BackupError::Part { path: extra.name.clone(), what });
            }
            let bytes = match std::fs::metadata(&extra.path) {
                Ok(metadata) => metadata.len(),
                Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
                Err(error) => return Err(BackupError::io("look up", &extra.path)(error)),
            };
            if bytes > BACKUP_EXTRA_BYTES_MAX {
                let what = format!("{} bytes are too many for a file of the node", bytes);
                return Err(BackupError::Part { path: extra.name.clone(), what });
            }
            let content = Content::File(extra.path.clone());
            self.pieces.push(Piece { path, kind: Some(PartKind::Extra), content, bytes, key: None });
        }
        Ok(())
    }

    fn add_log(&mut self, source: &Source, names: &Names<'_>, last: u64) -> Result<(), BackupError> {
        for (first, last, bytes) in ranges(&source.log, self.log_first, last) {
            // The chain hash at its end covers the whole range and all before it.
            let key = HEXLOWER.encode(&source.log.position_at(last)?.chain);
            let path = names.log_part((first, last), &key)?;
            let piece =
                Piece { path, kind: Some(PartKind::Log), content: Content::Log(first, last), bytes, key: Some(key) };
            self.pieces.push(piece);
        }
        Ok(())
    }
}

/// The files of a snapshot, with length and BLAKE3.
type SnapshotFiles = Vec<(String, PartKind, (u64, String))>;

/// Finds names that are free.
struct Names<'a> {
    repository: &'a Repository,
    journal: &'a Journal,
    base: &'a Base,
    known: &'a Known<'a>,
    name: &'a str,
}

impl Names<'_> {
    /// The name of a log part; with the backup's time in it if a manifest, another writer or a failed run has taken the plain one.
    fn log_part(&self, (first, last): (u64, u64), key: &str) -> Result<String, BackupError> {
        let plain = self.base.path(&log_path(first, last));
        let path = format!("{plain}{}", self.known.suffix());
        let is_own = |size: u64| self.journal.find(&path, key).is_some_and(|stored| stored.size == size);
        if !self.known.parts.contains_key(path.as_str()) && self.repository.place().size(&path)?.is_none_or(is_own) {
            return Ok(path);
        }
        let (stem, time) = (plain.trim_end_matches(".zst"), self.name.get(..16).unwrap_or_default());
        Ok(format!("{stem}-{time}.zst{}", self.known.suffix()))
    }

    /// The folder of a snapshot: the plain one if nothing else is named there, and nothing is that cannot be replaced.
    fn snapshot_folder(&self, index: u64, files: &SnapshotFiles) -> Result<String, BackupError> {
        let folder = self.base.path(&format!("snapshots/{index:020}"));
        let mut taken = files.iter().any(|(file, _, (size, blake3))| {
            let path = format!("{folder}/{file}{}", self.known.suffix());
            self.known.unusable.contains(&path)
                || self.known.parts.get(path.as_str()).is_some_and(|part| part.size != *size || part.blake3 != *blake3)
        });
        if self.repository.is_append_only() && self.known.tag.is_some() {
            taken |= !self.repository.place().list(&folder)?.is_empty();
        }
        Ok(if taken { format!("{folder}-{}", self.name.get(..16).unwrap_or_default()) } else { folder })
    }
}

/// The range cut where segments end, with the bytes of each, about: so that no part is much larger than a segment.
fn ranges(log: &LogReader, first: u64, last: u64) -> Vec<(u64, u64, u64)> {
    let mut found: Vec<(u64, u64, u64)> = Vec::new();
    for segment in log.segments() {
        let (from, to) = (segment.first.max(first), segment.last.min(last));
        if from <= to {
            let share = (to - from + 1) as f64 / (segment.last - segment.first + 1) as f64;
            found.push((from, to, (segment.bytes as f64 * share) as u64));
        }
    }
    found
}

/// A snapshot of the state as it is, on this machine. Checkpoints wait only while it is written. `tell` hears its bytes so far.
pub(super) fn take_snapshot(source: &Source, tell: impl Fn(u64)) -> Result<PathBuf, BackupError> {
    let applied = source.projection.applied();
    if let Some(newest) = snapshot::list_snapshots(&source.snapshots)?.pop() {
        let chain = HEXLOWER.encode(&source.log.position_at(applied.index)?.chain);
        let same = |manifest: snapshot::Manifest| manifest.index == applied.index && manifest.chain == chain;
        let current = snapshot::read_manifest(&newest).is_ok_and(same);
        if current && snapshot::verify_snapshot(&newest).is_ok() {
            return Ok(newest);
        }
    }
    source.projection.checkpoint()?;
    let hold = source.projection.hold_checkpoints();
    let chain = source.log.position_at(hold.stored().index)?.chain;
    let info = SnapshotInfo { site: source.facts.site, chain };
    let dir = snapshot::write_snapshot(&hold, &source.snapshots, info, |progress| tell(progress.bytes))
        .map_err(|error: ProjectionError| BackupError::from(error))?;
    Ok(dir)
}
