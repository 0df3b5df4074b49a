//! Reads folders of this machine. Must never give an incomplete list without an error.

use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use foldhash::HashSet;

use crate::Stored;

/// What is missing has been removed meanwhile, or was never made.
fn if_there<T>(found: io::Result<T>) -> io::Result<Option<T>> {
    match found {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        found => found.map(Some),
    }
}

/// The files and the folders directly in `folders`, with their paths below `root`. Links are not followed. A path in `known` is only taken
/// out of it, which saves a system call.
pub(super) fn read_folders(
    root: &Path,
    folders: &[String],
    known: &mut HashSet<String>,
) -> io::Result<(Vec<Stored>, Vec<String>)> {
    let (mut files, mut below) = (Vec::new(), Vec::new());
    for folder in folders {
        for entry in if_there(std::fs::read_dir(root.join(folder)))?.into_iter().flatten() {
            let entry = entry?;
            let path = [folder, "/", &entry.file_name().to_string_lossy()].concat();
            if !known.is_empty() && known.remove(&path) {
                continue;
            }
            let Some(found) = if_there(entry.metadata())? else { continue };
            if found.is_dir() {
                below.push(path);
            } else if found.is_file() {
                let stored_ms = found.mtime().saturating_mul(1_000).saturating_add(found.mtime_nsec() / 1_000_000);
                files.push(Stored { path, size: found.len(), stored_ms: u64::try_from(stored_ms).unwrap_or(0) });
            }
        }
    }
    Ok((files, below))
}
