//! Some room on the disk that is given back when there is none: something else may fill the disk, and then a server must still come
//! up, so that people can read and an administrator can look. Must never keep a server from starting.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use rustix::fs::{FallocateFlags, fallocate};

use super::disk::free_bytes;
use super::durable_file::create_private_file;

/// What a start writes at most beside the log, which has its room already: certificates, votes, addresses, its own log.
const BALLAST_BYTES: u64 = 8 << 20;

fn place(data: &Path) -> PathBuf {
    data.join("run").join("ballast")
}

/// Gives the room back if the disk has less than that free. Returns whether it did.
pub fn give_back(data: &Path) -> bool {
    free_bytes(data).is_ok_and(|free| free < BALLAST_BYTES) && fs::remove_file(place(data)).is_ok()
}

/// Takes the room, if it is not taken and leaves enough to others.
pub fn keep(data: &Path) {
    let path = place(data);
    if path.exists() || !free_bytes(data).is_ok_and(|free| free > BALLAST_BYTES * 4) {
        return;
    }
    if let Err(error) = create_private_file(&path).and_then(|file| reserve(&file)) {
        tracing::debug!(%error, "no room is kept for a start on a full disk");
        drop(fs::remove_file(&path));
    }
}

fn reserve(file: &File) -> io::Result<()> {
    fallocate(file, FallocateFlags::empty(), 0, BALLAST_BYTES).map_err(io::Error::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_kept_where_there_is_room_and_given_back_only_where_there_is_none() {
        let data = tempfile::tempdir().unwrap();
        keep(data.path());
        assert!(!place(data.path()).exists(), "the directory is made by its owner");
        fs::create_dir(data.path().join("run")).unwrap();
        keep(data.path());
        keep(data.path());
        assert_eq!(fs::metadata(place(data.path())).unwrap().len(), BALLAST_BYTES);
        assert!(!give_back(data.path()), "there is room");
        assert!(place(data.path()).exists());
    }
}
