//! The archive on disk. Every write checks for cancellation and free space.
//!
//! A zip is written one part at a time, but a record must say whether its file could be read. So files go into the zip as they are met,
//! while the records wait in a spool file.

use std::fs::File;
use std::io::{self, BufWriter, Read, Seek as _, Write as _};
use std::path::Path;

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_archive::native::Writer;
use holdfast_base::ops::disk::{DiskWatch, size_text};
use holdfast_base::ops::durable_file::FILE_MODE;
use serde::Serialize;

use super::job::{Job, random_bytes};
use crate::limits::{EXPORT_PIECE_BYTES, EXPORT_SPARE_BYTES, EXPORT_SYNC_BYTES};

fn no_space() -> ApiError {
    ApiError::new(
        StatusCode::INSUFFICIENT_STORAGE,
        "export_no_space",
        "The server has too little disk space for this export.",
    )
}

pub(super) fn io_error(error: io::Error) -> ApiError {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => no_space().with_detail(error.to_string()),
        _ => ApiError::internal(error),
    }
}

/// Creates a file that disappears when it is closed.
pub(super) fn unnamed_file(dir: &Path) -> Result<File, ApiError> {
    use std::os::unix::fs::OpenOptionsExt as _;
    let path = dir.join(format!("export-{:x}.tmp", u64::from_le_bytes(random_bytes()?)));
    let file = File::options().read(true).write(true).create_new(true).mode(FILE_MODE).open(&path).map_err(io_error)?;
    std::fs::remove_file(path).map_err(io_error)?;
    Ok(file)
}

pub(super) struct Output<'a> {
    pub(super) writer: Writer,
    job: &'a Job,
    disk: &'a DiskWatch,
    archive: &'a File,
    spool: BufWriter<&'a File>,
    buffer: Vec<u8>,
    unsynced_bytes: u64,
}

impl<'a> Output<'a> {
    pub(super) fn new(job: &'a Job, disk: &'a DiskWatch, archive: &'a File, spool: &'a File) -> Result<Self, ApiError> {
        let writer = Writer::new(archive.try_clone().map_err(io_error)?);
        let spool = BufWriter::with_capacity(EXPORT_PIECE_BYTES, spool);
        Ok(Self { writer, job, disk, archive, spool, buffer: Vec::new(), unsynced_bytes: 0 })
    }

    pub(super) fn require_space(&self, bytes: u64) -> Result<(), ApiError> {
        let disk = self.disk.check().map_err(io_error)?;
        match (bytes + disk.reserve_bytes + EXPORT_SPARE_BYTES).saturating_sub(disk.free_bytes) {
            0 => Ok(()),
            lacking => Err(no_space()
                .with_detail(format!("The server needs at least {} more free disk space.", size_text(lacking)))),
        }
    }

    /// Adds a line to the part that [`Self::end_records`] will name.
    pub(super) fn add_record(&mut self, record: &impl Serialize) -> Result<(), ApiError> {
        self.buffer.clear();
        serde_json::to_writer(&mut self.buffer, record).map_err(ApiError::internal)?;
        self.buffer.push(b'\n');
        self.spool.write_all(&self.buffer).map_err(io_error)?;
        self.count_written()
    }

    pub(super) fn end_records(&mut self, name: &str) -> Result<(), ApiError> {
        let (bytes, mut spool) = (self.spool.stream_position().map_err(io_error)?, *self.spool.get_ref());
        spool.rewind().map_err(io_error)?;
        self.add_part(name, spool.take(bytes))?;
        spool.rewind().map_err(io_error)
    }

    pub(super) fn add_part(&mut self, name: &str, mut content: impl Read) -> Result<(), ApiError> {
        self.writer.start_part(name).map_err(io_error)?;
        loop {
            self.buffer.clear();
            if content.by_ref().take(EXPORT_PIECE_BYTES as u64).read_to_end(&mut self.buffer).map_err(io_error)? == 0 {
                return Ok(());
            }
            self.writer.append(&self.buffer).map_err(io_error)?;
            self.count_written()?;
        }
    }

    fn count_written(&mut self) -> Result<(), ApiError> {
        self.unsynced_bytes += self.buffer.len() as u64;
        if self.unsynced_bytes >= EXPORT_SYNC_BYTES {
            self.unsynced_bytes = 0;
            self.archive.sync_data().and_then(|()| self.spool.get_ref().sync_data()).map_err(io_error)?;
            let bytes = self.archive.metadata().map_err(io_error)?.len();
            self.job.status.lock().bytes = bytes;
            self.require_space(EXPORT_SYNC_BYTES)?;
        }
        self.job.check_cancelled()
    }
}
