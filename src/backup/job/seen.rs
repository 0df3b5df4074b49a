//! Stored means seen again: what a run has written is looked for in the target's own listings, which every later run, restore and
//! clean-up goes by. Must never take a target's word for it.

use std::collections::BTreeMap;
use std::time::Duration;

use foldhash::HashMap;
use holdfast_base::workers;

use super::super::error::BackupError;
use super::super::manifest::top_folder;
use super::super::meter::Meter;
use super::super::repository::Place;
use crate::limits::BACKUP_WORKERS_MAX;

/// Folders that are listed one by one; when more have something new, the one above them is listed as a whole.
const FOLDERS_MAX: usize = 64;

/// How long a store is given that shows what it has with a delay, in milliseconds before each further look.
const PAUSES_MS: [u64; 3] = [200, 800, 2_000];

/// Looks for files, each with its length in bytes.
///
/// # Errors
/// [`BackupError::Unseen`] with the first one that is not listed as it was written.
pub(super) fn look_for(place: &dyn Place, written: &[(&str, u64)], meter: &Meter<'_>) -> Result<(), BackupError> {
    let mut folders: BTreeMap<&str, Vec<(&str, u64)>> = BTreeMap::new();
    for &(path, size) in written {
        folders.entry(path.rsplit_once('/').map_or("", |(folder, _)| folder)).or_default().push((path, size));
    }
    if folders.len() > FOLDERS_MAX {
        folders.clear();
        for &(path, size) in written {
            folders.entry(top_folder(path)).or_default().push((path, size));
        }
    }
    let folders: Vec<_> = folders.into_iter().collect();
    workers::map(&folders, BACKUP_WORKERS_MAX, |(folder, files)| {
        let mut pauses = PAUSES_MS.into_iter();
        loop {
            meter.check()?;
            let Some(unseen) = unseen(place, folder, files)? else { return Ok(()) };
            let Some(pause) = pauses.next() else { return Err(unseen) };
            std::thread::park_timeout(Duration::from_millis(pause));
        }
    })
    .map(drop)
}

/// The first of `files` that a listing of `folder` does not have as it was written.
fn unseen(place: &dyn Place, folder: &str, files: &[(&str, u64)]) -> Result<Option<BackupError>, BackupError> {
    let listed: HashMap<String, u64> = place.list(folder)?.into_iter().map(|file| (file.path, file.size)).collect();
    let missing = files.iter().find(|(path, size)| listed.get(*path) != Some(size));
    Ok(missing.map(|(path, size)| BackupError::Unseen {
        path: (*path).to_owned(),
        size: *size,
        listed: listed.get(*path).copied(),
    }))
}
