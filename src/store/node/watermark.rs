//! `pair/watermark`: how far the log has been durable and the state applied, and when the node last had contact. A start uses it to
//! replay what the node has shown, and to notice that the log has lost its end.
//!
//! It is overwritten before each acknowledgement, without a sync. So it is exact after a crash of the process or a clean stop, and a lower
//! bound after a power cut or after its disk was lost and mounted again.

use std::fs::File;
use std::io;
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};

use holdfast_base::ops::durable_file::{remove_durably, write_private};
use parking_lot::Mutex;

use crate::projection::{Applied, boot_id};

const FORMAT: u64 = 1;
/// In place of the boot ID: the node stopped cleanly, and synced the file.
const CLOSED: u64 = u64::MAX;

fn path(pair_dir: &Path) -> PathBuf {
    pair_dir.join("watermark")
}

/// Removes the watermark of a stopped node whose history is being replaced.
///
/// # Errors
/// When it cannot be removed.
pub fn forget_watermark(pair_dir: &Path) -> io::Result<()> {
    if pair_dir.is_dir() { remove_durably(&path(pair_dir)) } else { Ok(()) }
}

/// The last record that a stopped node is known to have applied.
#[must_use]
pub fn last_applied(pair_dir: &Path) -> Applied {
    Marks::read(pair_dir).applied
}

/// The contents of the file: seven little-endian numbers, then their CRC32C.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Marks {
    pub(super) durable: Applied,
    pub(super) applied: Applied,
    /// In Unix milliseconds; 0: not known.
    pub(super) contact_ms: u64,
    /// A hash of the boot ID and the mount while the marks are exact, or [`CLOSED`]; otherwise 0.
    boot: u64,
}

/// Changes whenever the page cache of this directory's file system may have been lost.
fn this_boot(dir: Option<&Path>) -> u64 {
    let mount = dir.and_then(mount_number).map(|number| number.to_string()).unwrap_or_default();
    crc32c::crc32c((boot_id() + &mount).as_bytes()).into()
}

/// ext4 and XFS get a new directory in sysfs each time they are mounted. Unlike a mount ID, its inode is the same in all namespaces.
fn mount_number(dir: &Path) -> Option<u64> {
    let device = dir.ancestors().find_map(|dir| dir.metadata().ok())?.dev();
    let link = format!("/sys/dev/block/{}:{}", rustix::fs::major(device), rustix::fs::minor(device));
    let name = std::fs::read_link(link).ok()?.file_name()?.to_owned();
    let entry =
        ["/sys/fs/ext4", "/sys/fs/xfs"].into_iter().find_map(|kind| Path::new(kind).join(&name).metadata().ok());
    entry.map(|entry| entry.ino())
}

impl Marks {
    /// A missing or damaged file gives the lowest marks.
    pub(super) fn read(pair_dir: &Path) -> Self {
        Self::decode(&std::fs::read(path(pair_dir)).unwrap_or_default()).unwrap_or_default()
    }

    /// Whether nothing after `applied` was ever shown.
    fn is_exact(&self, boot: u64) -> bool {
        self.boot != 0 && [CLOSED, boot].contains(&self.boot)
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (body, _) =
            bytes.split_last_chunk().filter(|(body, sum)| crc32c::crc32c(body) == u32::from_le_bytes(**sum))?;
        let numbers: Vec<u64> = body.as_chunks().0.iter().copied().map(u64::from_le_bytes).collect();
        let [FORMAT, durable_index, durable_epoch, index, epoch, contact_ms, boot] = numbers[..] else { return None };
        let durable = Applied { index: durable_index, epoch: durable_epoch };
        Some(Self { durable, applied: Applied { index, epoch }, contact_ms, boot })
    }

    fn encode(&self) -> Vec<u8> {
        let Self { durable, applied, contact_ms, boot } = *self;
        let numbers = [FORMAT, durable.index, durable.epoch, applied.index, applied.epoch, contact_ms, boot];
        let body = numbers.map(u64::to_le_bytes);
        [body.as_flattened(), &crc32c::crc32c(body.as_flattened()).to_le_bytes()].concat()
    }

    /// Replaces the file durably.
    pub(super) fn store(&self, pair_dir: &Path) -> io::Result<()> {
        write_private(&path(pair_dir), &self.encode())
    }
}

/// The open file, and what followed from it at the start.
pub(super) struct Watermark {
    /// The marks at the start.
    pub(super) start: Marks,
    /// No read has seen anything beyond this position before the start.
    pub(super) shown: Applied,
    /// The end that the log had before it lost records.
    pub(super) lost_end: Option<Applied>,
    boot: u64,
    open: Mutex<Option<(PathBuf, File, Marks)>>,
}

impl Watermark {
    /// `end` is the log's end. Without a directory nothing is stored.
    pub(super) fn open(pair_dir: Option<&Path>, mut marks: Marks, end: Applied) -> Self {
        let lost_end = Some(marks.durable).filter(|durable| *durable > end);
        marks.durable = marks.durable.max(end);
        let boot = this_boot(pair_dir);
        let shown = if marks.is_exact(boot) { marks.applied } else { marks.durable };
        marks.boot = if marks.applied >= shown { boot } else { 0 };
        let open = pair_dir.and_then(|dir| {
            // In place, so that it works on a full disk.
            let reopen = || File::options().write(true).open(path(dir));
            let file = reopen().or_else(|_| marks.store(dir).and_then(|()| reopen()));
            let file = file.inspect_err(|error| tracing::warn!(%error, "cannot open the watermark")).ok()?;
            Some((dir.to_owned(), file, marks))
        });
        Self { start: marks, shown, lost_end, boot, open: Mutex::new(open) }
    }

    /// The node starts with this state. From now on a power cut makes the marks inexact.
    pub(super) fn begin(&self, applied: Applied) {
        self.note_applied(applied);
        self.update(true, |_| {});
    }

    /// A file that cannot be written is removed, so that the next start does not trust it.
    fn update(&self, sync: bool, change: impl FnOnce(&mut Marks)) {
        let mut open = self.open.lock();
        let Some((dir, file, marks)) = &mut *open else { return };
        change(marks);
        let bytes = marks.encode();
        let finish = || if sync { file.set_len(bytes.len() as u64).and_then(|()| file.sync_data()) } else { Ok(()) };
        if let Err(error) = file.write_all_at(&bytes, 0).and_then(|()| finish()) {
            let removed = forget_watermark(dir).is_ok();
            tracing::warn!(%error, removed, "cannot write the watermark");
            *open = None;
        }
    }

    pub(super) fn note_durable(&self, end: Applied) {
        self.update(false, |marks| marks.durable = marks.durable.max(end));
    }

    /// Before the log, which ends at `end`, is truncated to `kept`. Lost records are not forgotten by that.
    pub(super) fn note_truncation(&self, end: Applied, kept: Applied) {
        self.update(true, |marks| marks.durable = if marks.durable > end { marks.durable } else { kept });
    }

    /// Before the records up to this one become visible.
    pub(super) fn note_applied(&self, applied: Applied) {
        self.update(false, |marks| {
            marks.applied = marks.applied.max(applied);
            marks.boot = if marks.applied >= self.shown { self.boot } else { 0 };
        });
    }

    pub(super) fn note_contact(&self, now_ms: u64) {
        self.update(false, |marks| marks.contact_ms = now_ms);
    }

    /// Nothing more is appended or applied.
    pub(super) fn close(&self) {
        self.update(true, |marks| marks.boot = if marks.applied >= self.shown { CLOSED } else { 0 });
        *self.open.lock() = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(index: u64) -> Applied {
        Applied { index, epoch: 3 }
    }

    #[test]
    fn it_is_exact_unless_the_machine_went_down_and_remembers_a_loss_over_restarts() {
        let dir = tempfile::tempdir().unwrap();
        let start = |end| Watermark::open(Some(dir.path()), Marks::read(dir.path()), end);
        let first = start(Applied::default());
        first.note_durable(at(9));
        first.note_applied(at(7));
        assert_eq!(std::fs::read(path(dir.path())).unwrap()[..17], [1, 0, 0, 0, 0, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 3]);
        assert_eq!((start(at(9)).shown, start(at(9)).lost_end), (at(7), None));

        Marks { boot: this_boot(Some(dir.path())) ^ 1, ..Marks::read(dir.path()) }.store(dir.path()).unwrap();
        start(at(9)).close();
        assert_eq!(start(at(9)).shown, at(9), "after a power cut any record may have been shown");

        start(at(5)).note_truncation(at(5), at(4));
        assert_eq!(start(at(4)).lost_end, Some(at(9)));
        start(at(9)).note_truncation(at(9), at(8));
        assert_eq!(start(at(8)).lost_end, None);
    }
}
