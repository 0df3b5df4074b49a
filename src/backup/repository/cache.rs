//! Copies of a repository's manifests, blob lists and drill reports on this machine: they never change under their names, so a
//! run every minute need not fetch them again. May be deleted at any time. Must never be believed where it could decide what
//! is good.

use std::collections::HashSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use holdfast_base::ops::durable_file::create_private_dir;

use super::super::error::BackupError;
use super::super::manifest::Part;
use super::Place;
use crate::target::Stored;

/// The folder of copies of one repository.
#[derive(Clone, Debug)]
pub struct Cache {
    manifests: PathBuf,
    lists: PathBuf,
    drills: PathBuf,
}

impl Cache {
    /// The copies below `scratch`, a folder of this one repository; made if needed.
    ///
    /// # Errors
    /// [`BackupError::Io`].
    pub fn open(scratch: &Path) -> Result<Self, BackupError> {
        let [manifests, lists, drills] = ["manifests", "blob-lists", "drills"].map(|name| scratch.join(name));
        let cache = Self { manifests, lists, drills };
        for dir in [&cache.manifests, &cache.lists, &cache.drills] {
            create_private_dir(dir).map_err(BackupError::io("create", dir))?;
        }
        Ok(cache)
    }

    /// The copy of a manifest, unless the stored file has another size or was changed later.
    pub(super) fn manifest(&self, name: &str, file: &Stored) -> Option<Vec<u8>> {
        let path = self.manifests.join(name);
        let copied = fs::metadata(&path).ok()?.modified().ok()?.duration_since(UNIX_EPOCH).ok()?;
        if copied.as_millis() < u128::from(file.stored_ms) {
            // So that the copy is written again, with a new time.
            drop(fs::remove_file(&path));
        }
        copy(&path, file.size)
    }

    /// The copy of a drill's report of this size.
    pub(super) fn drill(&self, name: &str, size: u64) -> Option<Vec<u8>> {
        copy(&self.drills.join(name), size)
    }

    /// Keeps a copy. Best effort: without it the next run fetches.
    pub(super) fn keep_manifest(&self, name: &str, bytes: &[u8]) {
        keep(&self.manifests, name, bytes);
    }

    /// The same of a drill's report.
    pub(super) fn keep_drill(&self, name: &str, bytes: &[u8]) {
        keep(&self.drills, name, bytes);
    }

    /// Keeps a copy of a blob list.
    pub(in super::super) fn keep_list(&self, part: &Part, file: &Path) {
        let _ = fs::rename(file, self.list_path(part));
    }

    fn list_path(&self, part: &Part) -> PathBuf {
        self.lists.join(part.path.rsplit('/').next().unwrap_or_default())
    }

    /// A blob list whose size and BLAKE3 are right, fetched if there is no copy.
    ///
    /// # Errors
    /// [`BackupError::Part`] when the stored one is not what its manifest says; [`BackupError::Target`].
    pub fn blob_list(&self, place: &dyn Place, part: &Part) -> Result<File, BackupError> {
        let path = self.list_path(part);
        if !is_right(&path, part) {
            let temporary = path.with_extension("tmp");
            let mut source = place.open(&part.path)?;
            let mut out = File::create(&temporary).map_err(BackupError::io("create", &temporary))?;
            io::copy(&mut io::Read::take(&mut source, part.size + 1), &mut out)
                .map_err(BackupError::io("fetch a blob list to", &temporary))?;
            if !is_right(&temporary, part) {
                let what = "the blob list is not what its manifest says".to_owned();
                return Err(BackupError::Part { path: part.path.clone(), what });
            }
            fs::rename(&temporary, &path).map_err(BackupError::io("rename", &temporary))?;
        }
        File::open(&path).map_err(BackupError::io("open", &path))
    }

    /// Forgets the manifests and blob lists that are not among `names` any more.
    pub(super) fn retain(&self, names: &HashSet<&str>) {
        retain(&self.manifests, names);
        retain(&self.lists, names);
    }

    /// The same of drills' reports.
    pub(super) fn retain_drills(&self, names: &HashSet<&str>) {
        retain(&self.drills, names);
    }
}

fn copy(path: &Path, size: u64) -> Option<Vec<u8>> {
    fs::read(path).ok().filter(|bytes| bytes.len() as u64 == size)
}

fn keep(dir: &Path, name: &str, bytes: &[u8]) {
    let (path, temporary) = (dir.join(name), dir.join(format!("{name}.tmp")));
    // The newest manifest is fetched every minute, also on an idle server.
    if fs::read(&path).is_ok_and(|kept| kept == bytes) {
        return;
    }
    let _ = fs::write(&temporary, bytes).and_then(|()| fs::rename(&temporary, &path));
}

fn retain(dir: &Path, names: &HashSet<&str>) {
    for item in fs::read_dir(dir).into_iter().flatten().flatten() {
        let name = item.file_name();
        if !names.contains(name.to_string_lossy().trim_end_matches(".zst")) {
            let _ = fs::remove_file(item.path());
        }
    }
}

fn is_right(path: &Path, part: &Part) -> bool {
    let Ok(mut file) = File::open(path) else { return false };
    let mut hasher = blake3::Hasher::new();
    io::copy(&mut file, &mut hasher).is_ok_and(|bytes| bytes == part.size)
        && hasher.finalize().to_hex().as_str() == part.blake3
}
