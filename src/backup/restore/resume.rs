//! What an interrupted restore has fetched: snapshot chunks and files. Must never reuse one without comparing its hash, and never
//! keep one that the backup now being restored does not have.

use std::collections::HashSet;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use holdfast_base::blobs::BlobHash;
use holdfast_base::ops::page_cache;

use super::error::RestoreError;
use super::fetch::WantedBlob;

/// The directories that are kept. The log is cut and appended to, so it is fetched again.
pub(super) const KEPT: [&str; 2] = ["snapshots", "blobs"];

/// Whether only this user can have written into `dir`.
pub(super) fn is_private(dir: &Path) -> bool {
    let user = rustix::process::geteuid().as_raw();
    dir.symlink_metadata().is_ok_and(|dir| dir.is_dir() && dir.uid() == user && dir.mode() & 0o077 == 0)
}

/// The bytes of the files below `dir`.
pub(super) fn bytes_below(dir: &Path) -> u64 {
    let size = |entry: fs::DirEntry| {
        entry.metadata().map_or(0, |found| if found.is_dir() { bytes_below(&entry.path()) } else { found.len() })
    };
    fs::read_dir(dir).into_iter().flatten().flatten().map(size).sum()
}

/// Removes the snapshot files and blobs in `dir` that are not among these.
pub(super) fn remove_unwanted(dir: &Path, chunks: &HashSet<PathBuf>, blobs: &[WantedBlob]) -> Result<(), RestoreError> {
    let is_wanted = |path: &Path| match path.file_name().and_then(|name| name.to_str()?.parse::<BlobHash>().ok()) {
        Some(hash) => blobs.binary_search_by_key(&hash, |blob| blob.hash).is_ok(),
        None => chunks.contains(path),
    };
    let mut kept = KEPT.iter().map(|name| dir.join(name)).filter(|kept| kept.exists());
    kept.try_for_each(|kept| retain(&kept, &is_wanted).map(drop)).map_err(RestoreError::io("clean up", dir))
}

/// Returns whether anything is left; an empty directory is removed.
fn retain(dir: &Path, is_wanted: &dyn Fn(&Path) -> bool) -> io::Result<bool> {
    let mut has_any = false;
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            has_any |= retain(&entry.path(), is_wanted)?;
        } else if is_wanted(&entry.path()) {
            has_any = true;
        } else {
            fs::remove_file(entry.path())?;
        }
    }
    if has_any { Ok(true) } else { fs::remove_dir(dir).map(|()| false) }
}

/// Whether the file at `path` exists and has this BLAKE3, in hex. One that has not is removed.
pub(super) fn reuse(path: &Path, blake3: Option<&str>) -> Result<bool, RestoreError> {
    let Ok(file) = File::open(path) else { return Ok(false) };
    // Pages whose write failed are in memory only. Those that are not written yet stay, and the restore's last sync covers them.
    page_cache::forget(&file);
    if blake3::Hasher::new().update_reader(file).is_ok_and(|read| Some(read.finalize().to_hex().as_str()) == blake3) {
        return Ok(true);
    }
    fs::remove_file(path).map(|()| false).map_err(RestoreError::io("remove", path))
}
