//! Verifies the checksums of an index that was found at a start, while it is already searched and written.
//!
//! Until that has ended, no segment is merged: the new one would give damaged content a valid checksum.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use tantivy::directory::error::OpenReadError;
use tantivy::index::SegmentComponent::{Delete, FastFields, FieldNorms, Positions, Postings, Store, Terms};
use tantivy::{Index, SegmentMeta};

use super::error::SearchError;
use crate::limits::{SEARCH_VERIFY_AT_ONCE_BYTES, SEARCH_VERIFY_PAUSE_FACTOR};

/// This file exists while a process reads an index that it has not verified. The index is mapped into memory, where a sector that the
/// disk cannot read ends the process. So a start that finds the file verifies first.
const MARKER: &str = "unverified";

/// What remains to be verified of an index.
pub(super) struct Verification {
    dir: PathBuf,
    files: Vec<PathBuf>,
    /// Each read is followed by a pause of this many times its duration.
    pause_factor: u32,
}

impl Verification {
    /// Verifies at once what cannot wait, and all of a small index, or of one whose last process was killed before it had done so.
    /// Call it before any segment is opened. `None`: nothing remains.
    pub(super) fn begin(index: &Index, dir: &Path) -> Result<Option<Self>, SearchError> {
        // Not from the directory's list of files, which is hidden and may have been left out of a copy.
        let files_of = |segment: &SegmentMeta| {
            let parts = [Postings, Positions, Terms, Store, FastFields, FieldNorms, Delete];
            parts.map(|part| segment.relative_path(part))
        };
        let used = index.searchable_segment_metas()?.into_iter().flat_map(|segment| files_of(&segment));
        // The next commit may rewrite the lists of deleted messages.
        let (now, later) = used.partition(|file| file.extension().is_some_and(|end| end == "del"));
        let [now, later] = [now, later].map(|files| Self { dir: dir.to_owned(), files, pause_factor: 0 });
        let never = AtomicBool::new(false);
        now.check(index, &never)?;
        let bytes: u64 =
            later.files.iter().filter_map(|file| fs::metadata(dir.join(file)).ok()).map(|it| it.len()).sum();
        if bytes > SEARCH_VERIFY_AT_ONCE_BYTES && File::create_new(dir.join(MARKER)).is_ok() {
            return Ok(Some(Self { pause_factor: SEARCH_VERIFY_PAUSE_FACTOR, ..later }));
        }
        later.run(index, &never).map(|_| None)
    }

    /// Returns false if it was stopped.
    pub(super) fn run(&self, index: &Index, is_stopped: &AtomicBool) -> Result<bool, SearchError> {
        let is_done = self.check(index, is_stopped)?;
        if is_done {
            remove_marker(&self.dir);
        }
        Ok(is_done)
    }

    fn check(&self, index: &Index, is_stopped: &AtomicBool) -> Result<bool, SearchError> {
        for name in &self.files {
            let path = self.dir.join(name);
            match read_through(&path, self.pause_factor, is_stopped) {
                // A segment goes with its last message. One that is needed and missing cannot be opened.
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                read => read.map_err(SearchError::file("read", &path))?,
            }
            if is_stopped.load(Ordering::Relaxed) {
                return Ok(false);
            }
            match index.directory().validate_checksum(name) {
                Ok(true) | Err(OpenReadError::FileDoesNotExist(_)) => {}
                Ok(false) | Err(_) => return Err(SearchError::Broken(format!("{} is damaged", name.display()))),
            }
        }
        Ok(true)
    }
}

/// For a clean stop. If the file stays, the next start only takes longer.
pub(super) fn remove_marker(dir: &Path) {
    drop(fs::remove_file(dir.join(MARKER)));
}

/// Here a sector that cannot be read is an error, and not a signal.
fn read_through(path: &Path, pause_factor: u32, is_stopped: &AtomicBool) -> io::Result<()> {
    let (mut file, mut buffer) = (File::open(path)?, vec![0; 1 << 20]);
    while !is_stopped.load(Ordering::Relaxed) {
        let started = Instant::now();
        if file.read(&mut buffer)? == 0 {
            break;
        }
        std::thread::sleep(started.elapsed() * pause_factor);
    }
    Ok(())
}
