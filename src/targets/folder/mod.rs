//! Files in a folder of this machine. A thread of its own reads or writes, so that a disk or a share that hangs is given up; and it
//! writes in small pieces that are on the disk before more follow, so that the log never waits behind a large copy.
//!
//! Must never leave a file in part under its name, nor write into what is there when the folder's disk was taken away.

mod list;
mod read;

use std::collections::HashSet;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::{Duration, Instant};

use holdfast_base::ops::disk::free_bytes;
use holdfast_base::ops::durable_file;
use holdfast_base::ops::page_cache::{Buffer, PassingFile};
use parking_lot::Mutex;
use rustix::fs::syncfs;
use tokio::runtime::Handle;
use tokio::time::timeout;

use super::{Stored, TargetError, UNFINISHED, filesystem, unfinished_name};
use crate::limits::{
    BACKUP_COPY_BYTES, BACKUP_PIECE_MS_MIN, BACKUP_SYNC_BYTES, BACKUP_SYNC_ELSEWHERE_BYTES, BACKUP_WORKERS_MAX,
};
use read::FolderRead;

/// Pieces of one file in memory: one is written while the next one is read.
const PIECES: usize = 2;

/// Folders that are listed within one time limit.
const LISTED_AT_ONCE: usize = 16;

/// What the writing thread is told.
enum Order {
    /// So many bytes of a buffer.
    Write(Buffer, usize),
    /// That was all of it: give it its name.
    Finish,
}

/// How a new file is written.
type Make = fn(File) -> PassingFile;

/// A buffer that was written, to be filled again; none: the file has its name.
type Answer = io::Result<Option<Buffer>>;

/// A folder of this machine. Clones share it.
#[derive(Clone)]
pub(super) struct Folder {
    /// Where it is.
    pub(super) path: PathBuf,
    /// The folder that was there when it was opened: held, so that no other one can look like it.
    opened: Option<Arc<File>>,
    /// The server's log may be on the same disk.
    is_beside_log: bool,
    /// Held while a large file is copied. A small one mostly waits for its sync, so several at once are quicker; several large ones
    /// only make everybody else wait for the disk.
    large: Arc<Mutex<()>>,
    buffers: Buffers,
    /// Folders in it whose own names are on the disk for sure.
    settled: Arc<Mutex<HashSet<PathBuf>>>,
    has_removals: Arc<AtomicBool>,
}

impl Folder {
    /// The folder at `path`.
    pub(super) fn new(path: &Path) -> Self {
        Self {
            path: path.to_owned(),
            opened: File::open(path).ok().map(Arc::new),
            is_beside_log: true,
            large: Arc::default(),
            buffers: Buffers::default(),
            settled: Arc::default(),
            has_removals: Arc::default(),
        }
    }

    /// Notes where the server has its data: a folder on another disk need not be careful.
    pub(super) fn beside(&mut self, data: &Path) {
        let device = |path: &Path| fs::metadata(path).map(|found| found.dev()).ok();
        if device(data).is_some_and(|data| device(&self.path).is_some_and(|own| own != data)) {
            self.is_beside_log = false;
        }
    }

    /// Whether it is still the folder that was opened. When its disk was taken away, the empty place where that was mounted is not.
    fn check(&self) -> io::Result<()> {
        let Some(opened) = &self.opened else { return Ok(()) };
        let of = |found: fs::Metadata| (found.dev(), found.ino());
        if of(opened.metadata()?) == of(fs::metadata(&self.path)?) {
            Ok(())
        } else {
            Err(io::ErrorKind::NotFound.into())
        }
    }

    /// Asks something of the disk, which may hang.
    fn ask<T: Send + 'static>(
        &self,
        (runtime, limit): (&Handle, Duration),
        what: impl FnOnce(&Self) -> io::Result<T> + Send + 'static,
    ) -> Result<T, TargetError> {
        let folder = self.clone();
        let asked = runtime.spawn_blocking(move || what(&folder));
        let answer = match runtime.block_on(async { timeout(limit, asked).await }) {
            Ok(answer) => answer.unwrap_or_else(|ended| Err(io::Error::other(ended))),
            Err(_late) => Err(io::Error::new(io::ErrorKind::TimedOut, not_answered(limit))),
        };
        answer.map_err(|error| self.failed("look up", ".", &error))
    }

    /// That the folder is still there. What is missing in one that has gone is not missing.
    pub(super) fn still_there(&self, waiting: (&Handle, Duration)) -> Result<(), TargetError> {
        self.ask(waiting, Self::check)
    }

    /// The files below `prefix`, in no order. Those in `known` are taken out of it instead. A folder that is not there is empty.
    pub(super) fn list(
        &self,
        waiting: (&Handle, Duration),
        prefix: &str,
        known: &mut foldhash::HashSet<String>,
    ) -> Result<Vec<Stored>, TargetError> {
        let (mut found, mut folders) = (Vec::new(), vec![prefix.to_owned()]);
        while !folders.is_empty() {
            // A few at a time, so that the time limit is one for a disk that hangs, and not for a large repository.
            let next = folders.split_off(folders.len().saturating_sub(LISTED_AT_ONCE));
            let mut unseen = std::mem::take(known);
            let read;
            (read, *known) = self.ask(waiting, move |folder| {
                let read = list::read_folders(&folder.path, &next, &mut unseen);
                folder.check().map(|()| (read, unseen))
            })?;
            let (files, below) = read.map_err(|error| self.failed("list", prefix, &error))?;
            found.extend(files);
            folders.extend(below);
        }
        Ok(found)
    }

    /// Bytes that still fit.
    pub(super) fn room(&self, waiting: (&Handle, Duration)) -> Result<u64, TargetError> {
        self.ask(waiting, |folder| free_bytes(&folder.path))
    }

    /// What an error means here.
    fn failed(&self, op: &'static str, path: &str, error: &io::Error) -> TargetError {
        match error.kind() {
            io::ErrorKind::ReadOnlyFilesystem => filesystem::read_only(&self.path),
            io::ErrorKind::NotFound if self.check().is_err() => TargetError::NotThere(self.path.display().to_string()),
            _ => TargetError::from_system(op, path, error),
        }
    }

    /// The same of an error of opendal.
    pub(super) fn explained(&self, error: TargetError) -> TargetError {
        if matches!(error, TargetError::ReadOnly { .. }) { filesystem::read_only(&self.path) } else { error }
    }

    /// Stores all of `source` as `path` in it; gives the number of bytes. No step may take longer than `limit`.
    pub(super) fn put(
        &self,
        (runtime, limit): (&Handle, Duration),
        path: &str,
        source: &mut dyn Read,
    ) -> Result<u64, TargetError> {
        // The first piece before anything else: a source that cannot be read leaves no trace.
        let mut first = self.buffers.take();
        let count = fill(source, &mut first).map_err(TargetError::Source)?;
        let is_large = count == first.len();
        let _turn = is_large.then(|| self.large.lock());
        let (orders, received) = sync_channel(PIECES);
        let (answers, answered) = sync_channel(PIECES + 1);
        let (to, temporary) = (self.path.join(path), self.path.join(UNFINISHED).join(unfinished_name()));
        let (make, piece_ms): (Make, u64) = match (self.is_beside_log, is_large) {
            (true, true) => (|file| PassingFile::direct(file, BACKUP_SYNC_BYTES), BACKUP_PIECE_MS_MIN),
            (true, false) => (|file| PassingFile::synced(file, BACKUP_SYNC_BYTES), 0),
            (false, _) => (|file| PassingFile::synced(file, BACKUP_SYNC_ELSEWHERE_BYTES), 0),
        };
        let (piece_time, folder) = (Duration::from_millis(piece_ms), self.clone());
        runtime.spawn_blocking(move || folder.write((&received, &answers), (make, piece_time), (&temporary, &to)));
        self.copy((first, count), source, (orders, &Writer { answered, timeout: limit, path, folder: self }))
    }

    /// Hands the writer the first piece, which has `count` bytes, and all that follow.
    fn copy(
        &self,
        (mut piece, mut count): (Buffer, usize),
        source: &mut dyn Read,
        (orders, writer): (SyncSender<Order>, &Writer<'_>),
    ) -> Result<u64, TargetError> {
        let (mut total, mut taken) = (0, 1);
        while count > 0 {
            total += count as u64;
            let is_last = count < piece.len();
            // One that has ended says why in its answer.
            let _ = orders.send(Order::Write(piece, count));
            if is_last {
                break;
            }
            piece = if taken < PIECES {
                taken += 1;
                self.buffers.take()
            } else {
                writer.answer()?.unwrap_or_default()
            };
            count = match fill(source, &mut piece) {
                Ok(count) => count,
                Err(error) => {
                    drop(orders);
                    writer.wait_for_its_end();
                    return Err(TargetError::Source(error));
                }
            };
        }
        let _ = orders.send(Order::Finish);
        while let Some(piece) = writer.answer()? {
            self.buffers.give(piece);
        }
        Ok(total)
    }

    /// Carries out orders until one fails or there are no more. It takes at least `piece_time` for each full buffer.
    fn write(
        &self,
        (orders, answers): (&Receiver<Order>, &SyncSender<Answer>),
        (make, piece_time): (Make, Duration),
        (temporary, to): (&Path, &Path),
    ) {
        let mut growing = match self.check().and_then(|()| Growing::begin(temporary, make)) {
            Ok(growing) => growing,
            Err(error) => return drop(answers.send(Err(error))),
        };
        for order in orders {
            let answer = match order {
                Order::Write(piece, count) => {
                    let begun = Instant::now();
                    let written = growing.file.write_all(&piece[..count]);
                    if count == piece.len() {
                        std::thread::sleep(piece_time.saturating_sub(begun.elapsed()));
                    }
                    written.map(|()| Some(piece))
                }
                Order::Finish => self.finish(&mut growing, to).map(|()| None),
            };
            if answer.is_err() {
                // Nothing of it is left before anybody hears of it.
                drop(growing);
                return drop(answers.send(answer));
            }
            if answers.send(answer).is_err() {
                return;
            }
        }
    }

    /// Gives a file its name. Both survive a power cut.
    fn finish(&self, growing: &mut Growing, to: &Path) -> io::Result<()> {
        growing.file.finish()?;
        let Some(folder) = to.parent() else { return Err(io::ErrorKind::InvalidInput.into()) };
        self.check()?;
        self.make(folder)?;
        fs::rename(&growing.path, to)?;
        sync_dir(folder)
    }

    /// Makes a folder in it, if it is missing, and its name durable: whoever made it may have been killed before that.
    fn make(&self, folder: &Path) -> io::Result<()> {
        let Some(above) = folder.parent().filter(|_| folder != self.path) else { return Ok(()) };
        if self.settled.lock().contains(folder) && folder.is_dir() {
            return Ok(());
        }
        self.make(above)?;
        match fs::create_dir(folder) {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
            _ => sync_dir(above)?,
        }
        self.settled.lock().insert(folder.to_owned());
        Ok(())
    }

    /// Notes that something was removed from it.
    pub(super) fn removed(&self) {
        self.has_removals.store(true, Ordering::Relaxed);
    }

    /// Returns when all that was stored or removed survives a power cut.
    pub(super) fn settle(&self) -> io::Result<()> {
        // What was stored does already. For removals, which may be thousands, the whole file system is synced: everybody's writes wait for
        // that.
        if self.has_removals.swap(false, Ordering::Relaxed) {
            syncfs(&File::open(&self.path)?)?;
        }
        Ok(())
    }

    /// Opens `path` in it for reading from its beginning. No step may take longer than `timeout`.
    pub(super) fn open(&self, waiting: (&Handle, Duration), path: &str) -> Result<FolderRead, TargetError> {
        FolderRead::open(waiting, (&self.path, path), &self.buffers)
    }
}

/// Buffers of [`BACKUP_COPY_BYTES`] that are used again: fresh memory of that size costs more than what is copied through it.
#[derive(Clone, Default)]
struct Buffers(Arc<Mutex<Vec<Buffer>>>);

impl Buffers {
    fn take(&self) -> Buffer {
        self.0.lock().pop().unwrap_or_else(|| Buffer::new(BACKUP_COPY_BYTES))
    }

    fn give(&self, buffer: Buffer) {
        let mut spare = self.0.lock();
        if spare.len() < PIECES * BACKUP_WORKERS_MAX && buffer.len() == BACKUP_COPY_BYTES {
            spare.push(buffer);
        }
    }
}

/// Reads until `piece` is full or the source at its end.
fn fill(source: &mut dyn Read, piece: &mut [u8]) -> io::Result<usize> {
    let mut filled = 0;
    while filled < piece.len() {
        match source.read(&mut piece[filled..]) {
            Ok(0) => break,
            Ok(count) => filled += count,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(filled)
}

fn not_answered(timeout: Duration) -> String {
    format!("the disk has not answered for {} s", timeout.as_secs())
}

/// The writing thread, seen from the one that reads.
struct Writer<'a> {
    answered: Receiver<Answer>,
    timeout: Duration,
    path: &'a str,
    folder: &'a Folder,
}

impl Writer<'_> {
    fn answer(&self) -> Result<Option<Buffer>, TargetError> {
        let silent = |cause: String| TargetError::Unreachable { op: "write", path: self.path.to_owned(), cause };
        match self.answered.recv_timeout(self.timeout) {
            Ok(answer) => answer.map_err(|error| self.folder.failed("write", self.path, &error)),
            Err(RecvTimeoutError::Timeout) => Err(silent(not_answered(self.timeout))),
            Err(RecvTimeoutError::Disconnected) => Err(silent("writing broke off".to_owned())),
        }
    }

    /// After it has no more orders: what it wrote is removed then.
    fn wait_for_its_end(&self) {
        while self.answered.recv_timeout(self.timeout).is_ok() {}
    }
}

/// Makes names in a folder durable. Not by one sync of the whole file system at the end: all others who write there would wait for it.
fn sync_dir(folder: &Path) -> io::Result<()> {
    match durable_file::sync_dir(folder) {
        // Some shares know no sync of a folder; their server decides.
        Err(error) if matches!(error.kind(), io::ErrorKind::InvalidInput | io::ErrorKind::Unsupported) => Ok(()),
        synced => synced,
    }
}

/// A file without its name. It is removed when it does not get one.
struct Growing {
    file: PassingFile,
    path: PathBuf,
}

impl Growing {
    fn begin(path: &Path, make: Make) -> io::Result<Self> {
        // Only the last folder: the one above it is the target's own, and that is there or the disk is not.
        match path.parent().map_or(Ok(()), fs::create_dir) {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
            _ => {}
        }
        Ok(Self { file: make(File::create_new(path)?), path: path.to_owned() })
    }
}

impl Drop for Growing {
    fn drop(&mut self) {
        // Once it has its name, nothing is here.
        let _ = fs::remove_file(&self.path);
    }
}
