//! A file that is appended to across restarts. `NAME.synced` beside it records its length after each successful sync, and only that much
//! counts: after a failed sync, Linux keeps the length, marks the pages clean, and lets the next sync succeed.

use std::fs::{self, File};
use std::io::{self, Seek as _, Write as _};
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use super::durable_file::{FILE_MODE, create_private_file, sync_dir};

/// The extension that is added to a file's name for the record of its length.
pub const RECORD_EXTENSION: &str = "synced";

fn record_path(path: &Path) -> PathBuf {
    path.with_added_extension(RECORD_EXTENSION)
}

/// `None`: there is no record. An empty or damaged one counts as 0.
fn read_record(path: &Path) -> io::Result<Option<u64>> {
    match fs::read(record_path(path)) {
        Ok(text) => Ok(Some(String::from_utf8_lossy(&text).trim().parse().unwrap_or(0))),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

/// Creates an empty file and its record. The caller syncs the directory.
///
/// # Errors
/// When one of them exists, or the disk refuses.
pub fn create(path: &Path) -> io::Result<()> {
    create_private_file(&record_path(path)).and_then(|_| create_private_file(path)).map(drop)
}

/// How many bytes of the file are known to be on the disk. Version 0.3 wrote no record, so its files count in full.
///
/// # Errors
/// When the file is missing or cannot be read.
pub fn synced_bytes(path: &Path) -> io::Result<u64> {
    let bytes = fs::metadata(path)?.len();
    Ok(read_record(path)?.map_or(bytes, |recorded| recorded.min(bytes)))
}

/// Removes the file and its record, if they exist. The caller syncs the directory.
///
/// # Errors
/// When the disk refuses.
pub fn remove(path: &Path) -> io::Result<()> {
    [path, &record_path(path)].into_iter().try_for_each(|path| match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    })
}

/// Such a file, open for appending.
#[derive(Debug)]
pub struct GrowingFile {
    file: File,
    record: File,
    bytes: u64,
    has_failed: bool,
}

impl GrowingFile {
    /// Opens or creates the file, and cuts it to `offset`, which is at most [`synced_bytes`].
    ///
    /// # Errors
    /// When the disk refuses.
    pub fn open(path: &Path, offset: u64) -> io::Result<Self> {
        let open = |path: &Path| File::options().write(true).create(true).truncate(false).mode(FILE_MODE).open(path);
        let recorded = read_record(path)?;
        let mut this = Self { record: open(&record_path(path))?, file: open(path)?, bytes: offset, has_failed: false };
        if recorded != Some(offset) {
            this.write_record()?;
            path.parent().map_or(Ok(()), sync_dir)?;
        }
        this.file.set_len(offset)?;
        this.file.seek(io::SeekFrom::Start(offset))?;
        Ok(this)
    }

    /// Appends `bytes`, which count after the next [`sync`](Self::sync).
    ///
    /// # Errors
    /// When the disk refuses.
    pub fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.file.write_all(bytes).inspect_err(|_| self.has_failed = true)?;
        self.bytes += bytes.len() as u64;
        Ok(())
    }

    /// Makes all that was appended durable, and records that.
    ///
    /// # Errors
    /// When the disk refuses, or has refused before: the file has to be opened again.
    pub fn sync(&mut self) -> io::Result<()> {
        if self.has_failed {
            return Err(io::Error::other("an earlier write or sync of this file failed"));
        }
        self.file.sync_data().inspect_err(|_| self.has_failed = true)?;
        self.write_record()
    }

    /// The open file.
    #[must_use]
    pub const fn file(&self) -> &File {
        &self.file
    }

    fn write_record(&self) -> io::Result<()> {
        self.record.write_all_at(format!("{:020}\n", self.bytes).as_bytes(), 0)?;
        self.record.sync_data()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_synced_bytes_count_and_the_rest_is_cut() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("upload.part");
        create(&path).unwrap();
        let mut file = GrowingFile::open(&path, 0).unwrap();
        file.append(b"kept").unwrap();
        assert_eq!(synced_bytes(&path).unwrap(), 0);
        file.sync().unwrap();
        file.append(b" never synced").unwrap();
        assert_eq!(synced_bytes(&path).unwrap(), 4);

        let mut file = GrowingFile::open(&path, 2).unwrap();
        file.append(b"y!").unwrap();
        assert_eq!((synced_bytes(&path).unwrap(), fs::read(&path).unwrap()), (2, b"key!".to_vec()));

        fs::write(record_path(&path), [0; 21]).unwrap();
        assert_eq!(synced_bytes(&path).unwrap(), 0, "a damaged record proves nothing");
        fs::remove_file(record_path(&path)).unwrap();
        assert_eq!(synced_bytes(&path).unwrap(), 4, "a file of version 0.3");
        GrowingFile::open(&path, 4).unwrap().append(b"more").unwrap();
        assert_eq!(synced_bytes(&path).unwrap(), 4);
        remove(&path).unwrap();
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 0);
    }
}
