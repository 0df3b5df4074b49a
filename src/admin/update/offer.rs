//! The bundle that waits to be installed: taken in piece by piece, checked before it has its name, looked at again when the file is
//! another.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::PathBuf;

use holdfast_base::ops::durable_file::{FILE_MODE, create_private_dir, sync_dir};
use parking_lot::Mutex;

use super::bundle::{Bundle, too_large};
use super::files::{open_plain, remove};
use super::keys::Keys;
use super::limits::BUNDLE_BYTES_MAX;
use super::places::Places;
use super::trouble::Trouble;

/// What tells one file from another: its number, its length, when it was changed.
type Stamp = (u64, u64, i64, i64);

/// What waits, as it was found last.
#[derive(Default)]
pub(super) struct Offer(Mutex<Option<(Stamp, Result<Bundle, Trouble>)>>);

impl Offer {
    /// The bundle that waits. Reads all of it when it was not looked at yet.
    pub(super) fn look(&self, places: &Places) -> Result<Bundle, Trouble> {
        let none = |_| Trouble::new("update_not_offered", "no update is pending: upload a release file first");
        let mut file = open_plain(&places.bundle()).map_err(none)?;
        let found = file.metadata().map_err(none)?;
        let stamp = (found.ino(), found.len(), found.mtime(), found.mtime_nsec());
        let mut known = self.0.lock();
        if let Some((seen, bundle)) = &*known
            && *seen == stamp
        {
            return bundle.clone();
        }
        // Not cached: the keys may be installed in a moment.
        let keys = Keys::load(&places.keys())?;
        let bundle = Bundle::check(&mut file, &keys);
        *known = Some((stamp, bundle.clone()));
        bundle
    }
}

/// A bundle that is coming in.
pub(crate) struct Upload {
    places: Places,
    path: PathBuf,
    file: File,
    bytes: u64,
}

impl Upload {
    pub(super) fn begin(places: &Places) -> Result<Self, Trouble> {
        let path = places.meeting().join("incoming.part");
        let begun = create_private_dir(&places.meeting())
            .and_then(|()| remove(&path))
            .and_then(|()| fs::OpenOptions::new().read(true).write(true).create_new(true).mode(FILE_MODE).open(&path));
        let file = begun.map_err(|error| Trouble::of_io("the bundle cannot be stored", &error))?;
        Ok(Self { places: places.clone(), path, file, bytes: 0 })
    }

    /// Stores the next piece.
    ///
    /// # Errors
    /// [`Trouble`] when it becomes too large, or the disk is full.
    pub(crate) fn add(&mut self, piece: &[u8]) -> Result<(), Trouble> {
        self.bytes += piece.len() as u64;
        if self.bytes > BUNDLE_BYTES_MAX {
            return Err(too_large());
        }
        self.file.write_all(piece).map_err(|error| Trouble::of_io("the bundle cannot be stored", &error))
    }

    /// Checks all of it; from now on it is what waits. What waited before stays when this one cannot be used.
    ///
    /// # Errors
    /// [`Trouble`] with what is wrong with it.
    pub(crate) fn finish(mut self) -> Result<(), Trouble> {
        Bundle::check(&mut self.file, &Keys::load(&self.places.keys())?)?;
        let stored = self.file.sync_all().and_then(|()| fs::rename(&self.path, self.places.bundle()));
        let stored: io::Result<()> = stored.and_then(|()| sync_dir(&self.places.meeting()));
        stored.map_err(|error| Trouble::of_io("the bundle cannot be stored", &error))
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        // Gone already when it was taken.
        drop(remove(&self.path));
    }
}
