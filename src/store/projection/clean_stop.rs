//! The marker of a state that was synced and closed. No power cut can have torn it, so the next boot need not verify it.

use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use holdfast_base::ops::durable_file::{remove_durably, write_private};

use super::error::ProjectionError;

const MARKER: &str = "closed";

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
    write_private(&state.join(MARKER), fingerprint(state)?.as_bytes())
}

/// Removes the marker durably, and returns whether it was valid. Must precede the first write.
pub(super) fn take(state: &Path) -> Result<bool, ProjectionError> {
    let path = state.join(MARKER);
    let is_valid = std::fs::read_to_string(&path).is_ok_and(|marked| fingerprint(state).is_ok_and(|now| now == marked));
    remove_durably(&path).map_err(|error| ProjectionError::io("remove", &path, &error))?;
    Ok(is_valid)
}
