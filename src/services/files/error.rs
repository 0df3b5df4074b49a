//! Why a file is not taken, in words and codes.

use axum::http::StatusCode;
use holdfast_base::blobs::BlobError;
use holdfast_core::refusal::{Refusal, RefusalCode};

use crate::actions::ApiError;

/// Why.
#[derive(Debug, thiserror::Error)]
pub enum FileError {
    /// There is no such upload of this person.
    #[error("there is no such upload")]
    NotFound,
    /// Somebody else writes it at the moment.
    #[error("another part of this upload is being received")]
    Busy,
    /// The part begins elsewhere.
    #[error("the next byte is number {0}")]
    WrongPlace(u64),
    /// Larger than the organisation allows.
    #[error("a file may have at most {0} bytes")]
    TooLarge(u64),
    /// The person has as much as one may have.
    #[error("there is no room left for files of this person")]
    QuotaReached,
    /// All files together have as much as they may have.
    #[error("the quota for all files is reached")]
    StoreFull,
    /// Too much was uploaded and not sent.
    #[error(
        "too many uploads were not sent yet: send or remove some first; they expire after {} hours",
        crate::limits::UPLOAD_DONE_HOURS
    )]
    TooManyUploads,
    /// Too many files of one message.
    #[error("too many at once")]
    TooMany,
    /// The disk is nearly full.
    #[error("the disk is nearly full")]
    DiskFull,
    /// Not all of it is here yet.
    #[error("{0:?} has not arrived completely yet")]
    NotComplete(String),
    /// The standby does not take it.
    #[error("the other server of the pair does not take it: {0}")]
    NotOnBoth(String),
    /// The virus scanner has found something.
    #[error("{virus} was found in {name:?}")]
    Infected {
        /// The file.
        name: String,
        /// What the scanner calls it.
        virus: String,
    },
    /// The virus scanner does not answer.
    #[error("the virus scanner of this server does not answer: {0}")]
    NotScanned(String),
    /// A failure of this machine.
    #[error("{0}")]
    Internal(String),
}

impl FileError {
    pub(super) fn internal(cause: impl std::fmt::Display) -> Self {
        Self::Internal(cause.to_string())
    }
}

impl From<std::io::Error> for FileError {
    fn from(error: std::io::Error) -> Self {
        match error.kind() {
            std::io::ErrorKind::StorageFull | std::io::ErrorKind::QuotaExceeded => Self::DiskFull,
            _ => Self::internal(error),
        }
    }
}

impl From<BlobError> for FileError {
    fn from(error: BlobError) -> Self {
        match error {
            BlobError::Io { source, .. } if source.kind() == std::io::ErrorKind::StorageFull => Self::DiskFull,
            other => Self::internal(other),
        }
    }
}

impl From<FileError> for ApiError {
    fn from(error: FileError) -> Self {
        let detail = error.to_string();
        let new = |status, code, title| Self::new(status, code, title).with_detail(detail.clone());
        match error {
            FileError::NotFound => new(StatusCode::NOT_FOUND, "upload_not_found", "Upload not found."),
            FileError::Busy => {
                new(StatusCode::LOCKED, "upload_busy", "This upload is already in progress.").with_retry(1)
            }
            FileError::WrongPlace(_) => {
                new(StatusCode::CONFLICT, "upload_offset_wrong", "The upload offset does not match.")
            }
            FileError::TooLarge(_) => Self::from(Refusal::from(RefusalCode::FileTooLarge)).with_detail(detail),
            FileError::QuotaReached => Refusal::from(RefusalCode::FileQuotaReached).into(),
            FileError::StoreFull => Refusal::from(RefusalCode::FileStoreFull).into(),
            FileError::TooMany | FileError::TooManyUploads => {
                new(StatusCode::UNPROCESSABLE_ENTITY, "too_many_files", "Too many files.")
            }
            FileError::DiskFull => (&holdfast_store::node::ProposeError::DiskFull).into(),
            FileError::NotComplete(_) => {
                new(StatusCode::CONFLICT, "upload_not_complete", "A file has not finished uploading.")
            }
            FileError::NotOnBoth(_) => {
                let title = "The file could not be copied to the other node.";
                new(StatusCode::SERVICE_UNAVAILABLE, "file_not_protected", title).with_retry(5)
            }
            FileError::Infected { .. } => {
                new(StatusCode::UNPROCESSABLE_ENTITY, "file_infected", "The file contains a virus and was not sent.")
            }
            FileError::NotScanned(_) => {
                let title = "Virus scanning is unavailable, so uploads are refused.";
                new(StatusCode::SERVICE_UNAVAILABLE, "file_not_scanned", title).with_retry(30)
            }
            FileError::Internal(cause) => Self::internal(cause),
        }
    }
}
