//! The system's memory of files. Whoever copies much must not push out of it what people work with; and memory that was not in use
//! before is expensive: on a virtual machine the host may have to find it first.

use std::fs::File;
use std::io::{self, Write};
use std::num::NonZeroU64;
use std::ops::{Deref, DerefMut, Range};

use rustix::fs::{Advice, OFlags, fadvise, fcntl_getfl, fcntl_setfl};

use crate::limits::PASSING_BYTES;

/// Takes `file` out of the system's memory, whoever read or wrote it. What is not on the disk yet stays, and begins to be written.
pub fn forget(file: &File) {
    forget_from(file, 0);
}

/// The same from the byte `first` on.
pub fn forget_from(file: &File, first: u64) {
    // Advice: a file system that takes none keeps the pages, and nothing is wrong.
    let _ = fadvise(file, first, None, Advice::DontNeed);
}

/// Syncs `file` and forgets it, so that what is read from it next is on the disk. After a failed sync, also one of an earlier process, the
/// system's memory has bytes that the disk lacks, and no later sync writes or reports them.
///
/// # Errors
/// When the sync fails.
pub fn sync_and_forget(file: &File) -> io::Result<()> {
    let synced = file.sync_data();
    forget(file);
    synced
}

/// How much of a file was read from its beginning.
#[derive(Debug, Default)]
pub struct Passed {
    bytes: u64,
    forgotten: u64,
}

impl Passed {
    /// `count` more bytes of `file` were read; none: that was its end.
    pub fn read(&mut self, count: usize, file: &File) {
        self.bytes += count as u64;
        if self.bytes - self.forgotten >= PASSING_BYTES || count == 0 {
            self.forgotten = self.bytes;
            // Not all of it: what follows is read ahead.
            let _ = fadvise(file, 0, NonZeroU64::new(self.bytes), Advice::DontNeed);
        }
    }
}

/// What direct I/O deals in: the largest block of common disks.
const BLOCK_BYTES: usize = 4_096;

/// A buffer that begins where a block may, as direct I/O wants it.
#[derive(Debug, Default)]
pub struct Buffer {
    bytes: Vec<u8>,
    start: usize,
}

impl Buffer {
    /// `length` zeros.
    #[must_use]
    pub fn new(length: usize) -> Self {
        let bytes = vec![0; length + BLOCK_BYTES];
        let start = bytes.as_ptr().align_offset(BLOCK_BYTES).min(BLOCK_BYTES);
        Self { bytes, start }
    }

    fn range(&self) -> Range<usize> {
        self.start..self.start + self.bytes.len().saturating_sub(BLOCK_BYTES)
    }
}

impl Deref for Buffer {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes[self.range()]
    }
}

impl DerefMut for Buffer {
    fn deref_mut(&mut self) -> &mut [u8] {
        let range = self.range();
        &mut self.bytes[range]
    }
}

/// A new file that is written from its beginning and not read soon: it is forgotten piece by piece.
#[derive(Debug)]
pub struct PassingFile {
    file: File,
    piece_bytes: usize,
    written: usize,
    is_synced: bool,
    /// Written past the system's memory.
    is_direct: bool,
}

impl PassingFile {
    /// `file`, which is synced when [`finish`](Self::finish) is called, or by somebody else.
    #[must_use]
    pub const fn new(file: File) -> Self {
        Self { file, piece_bytes: PASSING_BYTES as usize, written: 0, is_synced: false, is_direct: false }
    }

    /// `file`, of which each piece of `piece_bytes` is on the disk before more follows: whoever else waits for the disk never waits
    /// for much.
    #[must_use]
    pub const fn synced(file: File, piece_bytes: usize) -> Self {
        Self { file, piece_bytes, written: 0, is_synced: true, is_direct: false }
    }

    /// As [`synced`](Self::synced), and past the system's memory where the file system can do that, for what comes out of a [`Buffer`]: a
    /// sync of another file has nothing to wait for then, and nothing is copied.
    #[must_use]
    pub fn direct(file: File, piece_bytes: usize) -> Self {
        let is_direct = set_direct(&file, true).is_ok();
        Self { is_direct, ..Self::synced(file, piece_bytes) }
    }

    /// Makes all of it durable.
    ///
    /// # Errors
    /// What the system says.
    pub fn finish(&mut self) -> io::Result<()> {
        self.file.sync_all()?;
        forget(&self.file);
        Ok(())
    }

    /// Writes whole blocks; none: the rest has to go the usual way.
    fn write_blocks(&mut self, bytes: &[u8]) -> io::Result<Option<usize>> {
        let blocks = bytes.len().min(self.piece_bytes) / BLOCK_BYTES * BLOCK_BYTES;
        if blocks > 0 && bytes.as_ptr().addr().is_multiple_of(BLOCK_BYTES) {
            match self.file.write(&bytes[..blocks]) {
                // The file system took the flag, but not this.
                Err(error) if error.kind() == io::ErrorKind::InvalidInput => {}
                written => return written.map(Some),
            }
        }
        self.is_direct = false;
        set_direct(&self.file, false).map(|()| None)
    }
}

fn set_direct(file: &File, is_direct: bool) -> io::Result<()> {
    let mut flags = fcntl_getfl(file)?;
    flags.set(OFlags::DIRECT, is_direct);
    Ok(fcntl_setfl(file, flags)?)
}

impl Write for PassingFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.is_direct
            && let Some(count) = self.write_blocks(bytes)?
        {
            return Ok(count);
        }
        let portion = bytes.len().min(self.piece_bytes - self.written);
        let count = self.file.write(&bytes[..portion])?;
        self.written += count;
        if self.written == self.piece_bytes {
            self.written = 0;
            if self.is_synced {
                self.file.sync_data()?;
            }
            forget(&self.file);
        }
        Ok(count)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_passing_file_has_everything_in_its_order() {
        type Make = fn(File) -> PassingFile;
        let dir = tempfile::tempdir().unwrap();
        let mut content = Buffer::new(PASSING_BYTES as usize * 3 + 5);
        for (place, byte) in content.iter_mut().enumerate() {
            *byte = (place / 7) as u8;
        }
        let makers: [(&str, Make); 3] = [
            ("new", PassingFile::new),
            ("synced", |file| PassingFile::synced(file, 10_000)),
            ("direct", |file| PassingFile::direct(file, 8_192)),
        ];
        for (name, make) in makers {
            for cuts in [vec![], vec![1, 9_999, 10_000], vec![4_096, 12_288], vec![8_192, 8_193]] {
                let path = dir.path().join(format!("{name}-{}", cuts.len()));
                let mut file = make(File::create(&path).unwrap());
                let mut from = 0;
                for to in cuts.into_iter().chain([content.len()]) {
                    file.write_all(&content[from..to]).unwrap();
                    from = to;
                }
                file.finish().unwrap();
                assert!(std::fs::read(&path).unwrap() == *content, "{}", path.display());
            }
        }
    }
}
