//! Snapshots: the full state at one index as plain files that do not depend on sled or on the layout of blocks. A snapshot
//! is complete or it is not there; whoever reads one trusts nothing that does not verify.
//!
//! `snapshots/<index, 20 digits>/` holds `manifest.json` and chunks `000001.zst`, ... A chunk is a zstd frame of rows in
//! the order of their keys: key length (u8), key, value length (u32, little-endian), value, both as
//! [`Key::encode`](holdfast_core::keys::Key::encode) and [`Value::encode`](holdfast_core::rows::Value::encode) write them.

mod load;
mod read;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufReader, Write};
use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;
use holdfast_core::entry::Digest;
use holdfast_core::keys::Key;
use holdfast_core::records::{FORMAT, FORMAT_LEAST};
use holdfast_core::view::StateHash;
pub(crate) use load::load;
use serde::{Deserialize, Serialize};

use super::checkpoint::CheckpointHold;
use super::error::ProjectionError;
use super::meta::{META_KEY, Meta};
use super::open::Identity;
use super::scan;
use super::store::Store;
use crate::limits;

const MANIFEST: &str = "manifest.json";

/// What only the caller knows about a snapshot.
#[derive(Clone, Copy, Debug)]
pub struct SnapshotInfo {
    /// The site that makes it.
    pub site: u16,
    /// The log's chain hash at [`CheckpointHold::stored`].
    pub chain: Digest,
}

/// One file of rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chunk {
    /// The file's name within the snapshot.
    pub name: String,
    /// Its length, in bytes.
    pub size: u64,
    /// Its BLAKE3, in hex.
    pub blake3: String,
}

/// What a snapshot is. Digests are in hex.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The [`FORMAT`] that its rows ask for.
    pub format: u32,
    /// The cluster's id.
    pub cluster: String,
    /// The site that made it.
    pub site: u16,
    /// The last entry in it.
    pub index: u64,
    /// That entry's epoch.
    pub epoch: u64,
    /// The log's chain hash at that entry.
    pub chain: String,
    /// The hash of all rows.
    pub state_hash: String,
    /// Rows of each kind.
    pub counts: BTreeMap<String, u64>,
    /// When it was made, in Unix milliseconds.
    pub created_ms: u64,
    /// The files of rows, in order.
    pub chunks: Vec<Chunk>,
    /// The BLAKE3 of this document with an empty string here, as compact JSON.
    pub blake3: String,
}

impl Manifest {
    fn digest(&self) -> String {
        let bare = Self { blake3: String::new(), ..self.clone() };
        // A struct of strings and numbers always serialises; were it not so, the empty digest would not verify.
        let bytes = serde_json::to_vec(&bare).unwrap_or_default();
        blake3::hash(&bytes).to_hex().to_string()
    }
}

/// How far a snapshot is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// Rows so far.
    pub rows: u64,
    /// Bytes of chunks so far.
    pub bytes: u64,
}

fn damaged(path: &Path, what: impl Into<String>) -> ProjectionError {
    ProjectionError::SnapshotDamaged { path: path.to_owned(), what: what.into() }
}

pub(crate) fn sync_dir(dir: &Path) -> Result<(), ProjectionError> {
    File::open(dir).and_then(|dir| dir.sync_all()).map_err(|e| ProjectionError::io("sync", dir, &e))
}

/// One at a time: a standby that joins and a backup may want one at once, and each clears what is unfinished.
static WRITING: parking_lot::Mutex<()> = parking_lot::Mutex::new(());

/// Writes the stored state as a snapshot into `snapshots`, syncs it, and deletes all but the newest
/// [`limits::SNAPSHOTS_KEPT`]. Entries go on being applied meanwhile. `progress` is called after each chunk.
///
/// # Errors
/// [`ProjectionError::Io`] when the disk refuses; [`ProjectionError::Store`] when the state cannot be read: the process
/// must stop.
pub fn write_snapshot(
    hold: &CheckpointHold,
    snapshots: &Path,
    info: SnapshotInfo,
    progress: impl FnMut(Progress),
) -> Result<PathBuf, ProjectionError> {
    let _writing = WRITING.lock();
    let index = hold.stored().index;
    let target = snapshots.join(format!("{index:020}"));
    let temporary = snapshots.join(format!("writing-{index:020}"));
    let io = |op, path: &Path| {
        let path = path.to_owned();
        move |e: std::io::Error| ProjectionError::io(op, &path, &e)
    };
    holdfast_base::ops::durable_file::create_private_dir(snapshots).map_err(io("create", snapshots))?;
    remove_unfinished(snapshots)?;
    if target.exists() {
        // With another chain it is of a history that was cut or restored over.
        if verify_snapshot(&target).is_ok_and(|manifest| manifest.chain == HEXLOWER.encode(&info.chain)) {
            return Ok(target); // the state has not changed since
        }
        std::fs::remove_dir_all(&target).map_err(io("remove", &target))?;
    }
    std::fs::create_dir(&temporary).map_err(io("create", &temporary))?;
    let store = &*hold.shared.store;
    let mut writer = ChunkWriter::new(&temporary, progress)?;
    let fail = |error| match error {
        error @ ProjectionError::Store { .. } => hold.shared.fail(error),
        other => other,
    };
    scan::walk(store, |key, bytes| writer.row(key, bytes)).map_err(fail)?;
    let meta = stored_meta(store, &hold.shared.identity, &temporary)?;
    let manifest = writer.finish(&meta, info).map_err(fail)?;
    let bytes = serde_json::to_vec_pretty(&manifest).map_err(|e| damaged(&temporary, e.to_string()))?;
    write_synced(&temporary.join(MANIFEST), &bytes)?;
    sync_dir(&temporary)?;
    std::fs::rename(&temporary, &target).map_err(io("rename", &temporary))?;
    sync_dir(snapshots)?;
    remove_old(snapshots)?;
    Ok(target)
}

/// The file that says which snapshot must stay although there are newer ones.
const BASE: &str = "base";

/// From now on the newest snapshot up to the record `settled` stays, however many newer ones are written: what comes after may
/// have to be taken back. Only one counts that the log goes on from, which begins with `log_first`.
///
/// # Errors
/// [`ProjectionError::Io`] when the disk refuses.
pub fn keep_base(snapshots: &Path, settled: u64, log_first: u64) -> Result<(), ProjectionError> {
    let path = snapshots.join(BASE);
    if base(snapshots) == Some((settled, log_first)) {
        return Ok(());
    }
    let write = || {
        holdfast_base::ops::durable_file::create_private_dir(snapshots)?;
        holdfast_base::ops::durable_file::write_private(&path, format!("{settled} {log_first}\n").as_bytes())
    };
    write().map_err(|e| ProjectionError::io("write", &path, &e))
}

fn base(snapshots: &Path) -> Option<(u64, u64)> {
    let text = std::fs::read_to_string(snapshots.join(BASE)).ok()?;
    let (settled, log_first) = text.trim().split_once(' ')?;
    Some((settled.parse().ok()?, log_first.parse().ok()?))
}

/// Deletes all but the newest [`limits::SNAPSHOTS_KEPT`] and the one that [`keep_base`] asks for; if none is old enough for it,
/// the oldest that the log goes on from.
fn remove_old(snapshots: &Path) -> Result<(), ProjectionError> {
    let all = list_snapshots(snapshots)?;
    let index = |dir: &Path| dir.file_name()?.to_str()?.parse::<u64>().ok();
    let kept = base(snapshots).and_then(|(settled, log_first)| {
        let usable = || all.iter().filter(|dir| index(dir).is_some_and(|index| index + 1 >= log_first));
        let old_enough = usable().rfind(|dir| index(dir).is_some_and(|index| index <= settled));
        old_enough.or_else(|| usable().next())
    });
    for old in all.iter().rev().skip(limits::SNAPSHOTS_KEPT).filter(|dir| Some(*dir) != kept) {
        std::fs::remove_dir_all(old).map_err(|e| ProjectionError::io("remove", old, &e))?;
    }
    Ok(())
}

/// Deletes unfinished snapshots, and those before the record `index`. The log must not continue any of them.
///
/// # Errors
/// [`ProjectionError::Io`] when the disk refuses.
pub fn remove_below(snapshots: &Path, index: u64) -> Result<(), ProjectionError> {
    let (_writing, first_kept) = (WRITING.lock(), snapshots.join(format!("{index:020}")));
    remove_unfinished(snapshots)?;
    for old in list_snapshots(snapshots)?.iter().filter(|dir| **dir < first_kept) {
        std::fs::remove_dir_all(old).map_err(|e| ProjectionError::io("remove", old, &e))?;
    }
    sync_dir(snapshots)
}

fn stored_meta(store: &dyn Store, identity: &Identity, path: &Path) -> Result<Meta, ProjectionError> {
    let bytes = store.get(META_KEY)?.unwrap_or_default();
    Meta::from_bytes(&bytes, path, identity.cluster)
}

fn remove_unfinished(snapshots: &Path) -> Result<(), ProjectionError> {
    let list = std::fs::read_dir(snapshots).map_err(|e| ProjectionError::io("list", snapshots, &e))?;
    for item in list.flatten() {
        if item.file_name().to_string_lossy().starts_with("writing-") {
            std::fs::remove_dir_all(item.path()).map_err(|e| ProjectionError::io("remove", &item.path(), &e))?;
        }
    }
    Ok(())
}

fn write_synced(path: &Path, bytes: &[u8]) -> Result<(), ProjectionError> {
    let write = || {
        let mut file = File::create_new(path)?;
        file.write_all(bytes)?;
        file.sync_all()
    };
    write().map_err(|e| ProjectionError::io("write", path, &e))
}

/// Collects rows into chunks.
struct ChunkWriter<'a, P> {
    dir: &'a Path,
    compressor: zstd::bulk::Compressor<'static>,
    rows: Vec<u8>,
    chunks: Vec<Chunk>,
    counts: BTreeMap<String, u64>,
    hash: StateHash,
    format: u32,
    so_far: Progress,
    progress: P,
}

impl<'a, P: FnMut(Progress)> ChunkWriter<'a, P> {
    fn new(dir: &'a Path, progress: P) -> Result<Self, ProjectionError> {
        let compressor = zstd::bulk::Compressor::new(limits::SNAPSHOT_ZSTD_LEVEL)
            .map_err(|e| ProjectionError::io("compress for", dir, &e))?;
        Ok(Self {
            dir,
            compressor,
            rows: Vec::with_capacity(limits::SNAPSHOT_CHUNK_BYTES * 2),
            chunks: Vec::new(),
            counts: BTreeMap::new(),
            hash: StateHash::default(),
            format: FORMAT_LEAST,
            so_far: Progress::default(),
            progress,
        })
    }

    fn row(&mut self, key: Key, bytes: &[u8]) -> Result<(), ProjectionError> {
        let encoded = key.encode();
        self.rows.push(encoded.len() as u8);
        self.rows.extend_from_slice(&encoded);
        self.rows.extend_from_slice(&(bytes.len() as u32).to_le_bytes());
        self.rows.extend_from_slice(bytes);
        self.hash.add(&key, bytes);
        self.format = self.format.max(key.since());
        self.so_far.rows += 1;
        match self.counts.get_mut(key.kind_name()) {
            Some(count) => *count += 1,
            None => drop(self.counts.insert(key.kind_name().to_owned(), 1)),
        }
        if self.rows.len() >= limits::SNAPSHOT_CHUNK_BYTES { self.chunk() } else { Ok(()) }
    }

    fn chunk(&mut self) -> Result<(), ProjectionError> {
        if self.rows.is_empty() {
            return Ok(());
        }
        let name = format!("{:06}.zst", self.chunks.len() + 1);
        let path = self.dir.join(&name);
        let frame = self.compressor.compress(&self.rows).map_err(|e| ProjectionError::io("compress", &path, &e))?;
        // One by one: the log's own sync waits for what others have not synced.
        write_synced(&path, &frame)?;
        self.so_far.bytes += frame.len() as u64;
        let blake3 = blake3::hash(&frame).to_hex().to_string();
        self.chunks.push(Chunk { name, size: frame.len() as u64, blake3 });
        self.rows.clear();
        (self.progress)(self.so_far);
        Ok(())
    }

    fn finish(mut self, meta: &Meta, info: SnapshotInfo) -> Result<Manifest, ProjectionError> {
        self.chunk()?;
        let created_ms = holdfast_base::clock::now_ms();
        let state_hash = HEXLOWER.encode(&self.hash.to_bytes());
        if meta.state_hash != self.hash.to_bytes() {
            // The rows are not what the running hash says: a damaged state must not become a snapshot.
            let cause = "the hash of the stored rows is not the recorded one".to_owned();
            return Err(ProjectionError::Store { op: "take a snapshot", cause });
        }
        let mut manifest = Manifest {
            format: self.format,
            cluster: HEXLOWER.encode(&meta.cluster),
            site: info.site,
            index: meta.applied_index,
            epoch: meta.epoch,
            chain: HEXLOWER.encode(&info.chain),
            state_hash,
            counts: self.counts,
            created_ms,
            chunks: self.chunks,
            blake3: String::new(),
        };
        manifest.blake3 = manifest.digest();
        Ok(manifest)
    }
}

/// A snapshot at `dir` of rows in the bytes that another version wrote.
#[cfg(test)]
pub(crate) fn write_foreign(dir: &Path, rows: &[(Key, Vec<u8>)], meta: &Meta) -> Result<(), ProjectionError> {
    let io = |e: std::io::Error| ProjectionError::io("write", dir, &e);
    std::fs::create_dir_all(dir).map_err(io)?;
    let mut writer = ChunkWriter::new(dir, |_| {})?;
    rows.iter().try_for_each(|(key, bytes)| writer.row(*key, bytes))?;
    let meta = Meta { state_hash: writer.hash.to_bytes().to_vec(), ..meta.clone() };
    let manifest = writer.finish(&meta, SnapshotInfo { site: 0, chain: [7; 32] })?;
    std::fs::write(dir.join(MANIFEST), serde_json::to_vec(&manifest).unwrap_or_default()).map_err(io)
}

/// The finished snapshots' directories, the oldest first. None when the directory does not exist.
///
/// # Errors
/// [`ProjectionError::Io`] when the directory cannot be read.
pub fn list_snapshots(snapshots: &Path) -> Result<Vec<PathBuf>, ProjectionError> {
    let io = |e: std::io::Error| ProjectionError::io("list", snapshots, &e);
    let list = match std::fs::read_dir(snapshots) {
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => return Ok(Vec::new()),
        list => list.map_err(io)?,
    };
    let mut found = Vec::new();
    for item in list {
        let item = item.map_err(io)?;
        let name = item.file_name();
        let name = name.to_string_lossy();
        if name.len() == 20 && name.bytes().all(|byte| byte.is_ascii_digit()) {
            found.push(item.path());
        }
    }
    found.sort();
    Ok(found)
}

/// Reads a snapshot's manifest and checks it.
///
/// # Errors
/// [`ProjectionError::SnapshotDamaged`] naming the manifest, [`ProjectionError::FormatTooNew`].
pub fn read_manifest(dir: &Path) -> Result<Manifest, ProjectionError> {
    let path = dir.join(MANIFEST);
    let file = File::open(&path).map_err(|e| damaged(&path, e.to_string()))?;
    let value: serde_json::Value =
        serde_json::from_reader(BufReader::new(file)).map_err(|e| damaged(&path, e.to_string()))?;
    let format = value.get("format").and_then(serde_json::Value::as_u64).unwrap_or(0) as u32;
    if format > FORMAT {
        return Err(ProjectionError::FormatTooNew { path, found: format, known: FORMAT });
    }
    let manifest: Manifest = serde_json::from_value(value).map_err(|e| damaged(&path, e.to_string()))?;
    if manifest.blake3 != manifest.digest() {
        return Err(damaged(&path, "its own hash does not match"));
    }
    Ok(manifest)
}

/// Reads everything: every chunk against its hash, every row, the order, the counts, the state hash.
///
/// # Errors
/// [`ProjectionError::SnapshotDamaged`] naming the part, [`ProjectionError::FormatTooNew`].
pub fn verify_snapshot(dir: &Path) -> Result<Manifest, ProjectionError> {
    let manifest = read_manifest(dir)?;
    let mut totals = read::Totals::default();
    for chunk in &manifest.chunks {
        totals.append(&dir.join(&chunk.name), read::visit_chunk(dir, chunk, |_, _| Ok(()))?)?;
    }
    totals.check(dir, &manifest)?;
    Ok(manifest)
}
