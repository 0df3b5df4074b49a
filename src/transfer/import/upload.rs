//! The uploaded archive in the data directory. It survives restarts, so an upload can be resumed. Blocks.

use std::path::{Path, PathBuf};
use std::{fs, io};

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_base::ops::disk::DiskState;
use holdfast_base::ops::durable_file::{create_private_dir, remove_durably, write_private};
use holdfast_base::ops::growing_file::{self, GrowingFile};

use super::content::one_line;
use super::limits::{NAME_CHARS_MAX, UPLOAD_PART_BYTES_MAX};
use super::run::no_space;
use super::{HistoryUpload, HistoryUploadCreate, Result, keys};

/// Exists once the archive is part of an open import.
pub(super) const IMPORTED: &str = "imported.json";

/// The folder `import` of the data directory.
pub(super) struct Folder(PathBuf);

pub(super) fn io_failure(error: io::Error) -> ApiError {
    if error.kind() == io::ErrorKind::StorageFull {
        return ApiError::new(StatusCode::CONFLICT, "import_no_space", "The disk is full.");
    }
    ApiError::internal(error)
}

impl Folder {
    pub(super) fn new(data: &Path) -> Self {
        Self(data.join("import"))
    }

    pub(super) fn archive(&self) -> PathBuf {
        self.0.join("archive")
    }

    /// Where messages are sorted.
    pub(super) fn scratch(&self) -> PathBuf {
        self.0.join("scratch")
    }

    pub(super) fn clear_scratch(&self) {
        if let Err(error) = fs::remove_dir_all(self.scratch())
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, "cannot remove the temporary files of an import");
        }
    }

    pub(super) fn load<T: serde::de::DeserializeOwned>(&self, name: &str) -> Option<T> {
        serde_json::from_slice(&fs::read(self.0.join(name)).ok()?).ok()
    }

    pub(super) fn save(&self, name: &str, value: &impl serde::Serialize) -> io::Result<()> {
        create_private_dir(&self.0)?;
        write_private(&self.0.join(name), &serde_json::to_vec(value)?)
    }

    pub(super) fn request(&self) -> Option<HistoryUploadCreate> {
        self.load("upload.json")
    }

    pub(super) fn upload(&self) -> Option<HistoryUpload> {
        let HistoryUploadCreate { name, bytes, fingerprint } = self.request()?;
        Some(HistoryUpload {
            id: format!("{:016x}", keys::derive(bytes, &[name.as_bytes(), fingerprint.as_bytes()])),
            name: one_line(&name, NAME_CHARS_MAX),
            bytes,
            received: growing_file::synced_bytes(&self.archive()).ok()?,
            part_bytes_max: UPLOAD_PART_BYTES_MAX as u64,
        })
    }

    /// The upload with this ID, which another admin may have replaced.
    pub(super) fn find(&self, id: &str) -> Result<HistoryUpload> {
        let title = "This node does not have the archive. Upload it again.";
        let missing = || ApiError::new(StatusCode::CONFLICT, "import_upload_missing", title);
        self.upload().filter(|upload| upload.id == id).ok_or_else(missing)
    }

    /// Replaces the upload with an empty one.
    pub(super) fn begin(&self, request: &HistoryUploadCreate, disk: DiskState) -> Result<()> {
        let free = (disk.free_bytes + self.upload().map_or(0, |old| old.received)).saturating_sub(disk.reserve_bytes);
        if request.bytes > free {
            return Err(no_space(request.bytes, free));
        }
        self.remove()?;
        self.save("upload.json", request).and_then(|()| write_private(&self.archive(), &[])).map_err(io_failure)
    }

    pub(super) fn append(&self, id: &str, offset: u64, part: &[u8], disk: DiskState) -> Result<HistoryUpload> {
        let upload = self.find(id)?;
        let missing = upload.bytes.saturating_sub(upload.received);
        if offset != upload.received || part.len() as u64 > missing {
            let error =
                ApiError::new(StatusCode::CONFLICT, "import_wrong_offset", "The part does not continue the upload.");
            return Err(error.with_detail(format!("{} of {} bytes have arrived.", upload.received, upload.bytes)));
        }
        let free = disk.free_bytes.saturating_sub(disk.reserve_bytes);
        if missing > free {
            return Err(no_space(missing, free));
        }
        let mut file = GrowingFile::open(&self.archive(), offset).map_err(io_failure)?;
        file.append(part).and_then(|()| file.sync()).map_err(io_failure)?;
        self.find(id)
    }

    pub(super) fn remove(&self) -> Result<()> {
        self.clear_scratch();
        let present = [self.archive(), self.0.join("upload.json"), self.0.join(IMPORTED)]
            .into_iter()
            .filter(|path| path.exists());
        present.into_iter().try_for_each(|path| remove_durably(&path)).map_err(io_failure)?;
        growing_file::remove(&self.archive()).map_err(io_failure)
    }
}
