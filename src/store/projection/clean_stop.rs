//! The markers of a state that need not be verified. `closed`: it was synced and closed, so no power cut can have torn it. `synced`: the
//! last sync succeeded, and no batch has begun since.

use std::io::{self, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use holdfast_base::ops::durable_file::{create_private_file, remove_durably, write_private};
use holdfast_base::ops::page_cache::sync_and_forget;

use super::error::ProjectionError;

const CLOSED: &str = "closed";
const SYNCED: &str = "synced";

/// How the last process left a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shutdown {
    Closed,
    /// It ended between two checkpoints.
    Synced,
    /// It ended within a checkpoint, or a write or sync failed.
    Unsynced,
}

/// Differs after any write to the data file, also by a version that knows no marker, and in a copy.
fn fingerprint(state: &Path) -> io::Result<String> {
    let db = std::fs::metadata(state.join("db"))?;
    Ok(format!("{} {}.{:09}\n", db.len(), db.ctime(), db.ctime_nsec()))
}

pub(super) fn sync_files(state: &Path) -> io::Result<()> {
    std::fs::read_dir(state)?.try_for_each(|file| std::fs::File::open(file?.path())?.sync_all())
}

/// Syncs every file of the state, then writes the marker.
pub(super) fn mark(state: &Path) -> io::Result<()> {
    sync_files(state)?;
    write_private(&state.join(CLOSED), fingerprint(state)?.as_bytes())
}

/// Records a successful sync. The marker needs no sync of its own: without it the state is verified.
pub(super) fn mark_synced(state: &Path) -> io::Result<()> {
    create_private_file(&state.join(SYNCED))?.write_all(fingerprint(state)?.as_bytes())
}

/// Removes the markers durably, and returns what they said. Must precede the first write.
pub(super) fn take(state: &Path) -> Result<Shutdown, ProjectionError> {
    Ok(match (take_marker(state, CLOSED)?, take_marker(state, SYNCED)?) {
        (true, _) => Shutdown::Closed,
        (_, true) => Shutdown::Synced,
        _ => Shutdown::Unsynced,
    })
}

/// Makes sure that what is read from the data file is on the disk.
pub(super) fn bypass_cache(state: &Path) -> Result<(), ProjectionError> {
    let path = state.join("db");
    match std::fs::File::open(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        file => {
            file.and_then(|file| sync_and_forget(&file)).map_err(|error| ProjectionError::io("sync", &path, &error))
        }
    }
}

fn take_marker(state: &Path, name: &str) -> Result<bool, ProjectionError> {
    let path = state.join(name);
    let is_valid = std::fs::read_to_string(&path).is_ok_and(|marked| fingerprint(state).is_ok_and(|now| now == marked));
    remove_durably(&path).map_err(|error| ProjectionError::io("remove", &path, &error))?;
    Ok(is_valid)
}
