//! Reading a file of a folder, a piece ahead of whoever wants it.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::Duration;

use holdfast_base::ops::page_cache::{Buffer, Passed};
use tokio::runtime::Handle;

use super::{Buffers, TargetError, fill, not_answered};
use crate::is_bad_sector;

/// A buffer and the number of bytes in it; none at the end of the file.
type Piece = (Buffer, usize);

/// A file that is read once.
pub(in super::super) struct FolderRead {
    ahead: Receiver<io::Result<Piece>>,
    buffers: Buffers,
    timeout: Duration,
    piece: Piece,
    /// Bytes of the piece that were given away.
    given: usize,
    is_at_end: bool,
    /// The system's code for a bad sector, which every further read repeats.
    bad_sector: Option<i32>,
}

impl FolderRead {
    /// Opens `path` in `folder`, and has its first piece.
    pub(super) fn open(
        (runtime, timeout): (&Handle, Duration),
        (folder, path): (&Path, &str),
        buffers: &Buffers,
    ) -> Result<Self, TargetError> {
        let (pieces, ahead) = sync_channel(1);
        let (file, shared) = (folder.join(path), buffers.clone());
        runtime.spawn_blocking(move || read_ahead(file, &pieces, &shared));
        let (piece, buffers) = (Piece::default(), buffers.clone());
        let mut read = Self { ahead, buffers, timeout, piece, given: 0, is_at_end: false, bad_sector: None };
        match read.next() {
            Ok(()) => Ok(read),
            // The file is damaged and not the target away, as if it had failed further on.
            Err(error) if is_bad_sector(&error) => Ok(read),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Err(TargetError::NotFound(path.to_owned())),
            Err(error) => Err(TargetError::from_system("read", path, &error)),
        }
    }

    fn next(&mut self) -> io::Result<()> {
        if let Some(code) = self.bad_sector {
            return Err(io::Error::from_raw_os_error(code));
        }
        let piece = match self.ahead.recv_timeout(self.timeout) {
            Ok(piece) => {
                piece.inspect_err(|error| self.bad_sector = error.raw_os_error().filter(|_| is_bad_sector(error)))?
            }
            Err(RecvTimeoutError::Timeout) => {
                return Err(io::Error::new(io::ErrorKind::TimedOut, not_answered(self.timeout)));
            }
            Err(RecvTimeoutError::Disconnected) => return Err(io::Error::other("reading broke off")),
        };
        self.is_at_end = piece.1 == 0;
        self.given = 0;
        self.buffers.give(std::mem::replace(&mut self.piece, piece).0);
        Ok(())
    }
}

impl Read for FolderRead {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        if self.given == self.piece.1 && !self.is_at_end {
            self.next()?;
        }
        let rest = &self.piece.0[self.given..self.piece.1];
        let count = rest.len().min(out.len());
        out[..count].copy_from_slice(&rest[..count]);
        self.given += count;
        Ok(count)
    }
}

impl Drop for FolderRead {
    fn drop(&mut self) {
        self.buffers.give(std::mem::take(&mut self.piece.0));
    }
}

/// Reads until the end, an error, or nobody wants more.
fn read_ahead(path: PathBuf, pieces: &SyncSender<io::Result<Piece>>, buffers: &Buffers) {
    let mut file = match File::open(path) {
        Ok(file) => file,
        Err(error) => return drop(pieces.send(Err(error))),
    };
    let mut passed = Passed::default();
    loop {
        let mut buffer = buffers.take();
        let count = fill(&mut file, &mut buffer);
        // A backup must not push out of the system's memory what people work with.
        passed.read(*count.as_ref().unwrap_or(&0), &file);
        let is_last = !matches!(count, Ok(1..));
        if pieces.send(count.map(|count| (buffer, count))).is_err() || is_last {
            return;
        }
    }
}
