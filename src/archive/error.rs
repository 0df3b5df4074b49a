//! Why an archive is refused.

use std::fmt::Display;
use std::io;

/// Why an archive is refused. `entry` is a path in the archive, perhaps with a line, or "the archive".
#[derive(Debug, thiserror::Error)]
pub enum ArchiveError {
    /// The named part ends too early.
    #[error("{0} is truncated; download or copy the export again")]
    Truncated(String),
    /// It is not an export of a known program.
    #[error("this is not an export of Holdfast, Mattermost or Slack: {0}")]
    Unknown(String),
    /// A recognised packaging, compression method or format version that cannot be read.
    #[error("{0}")]
    Unsupported(String),
    /// The named entry needs a password.
    #[error("{0} is encrypted; unpack the archive and zip it again without a password")]
    Encrypted(String),
    /// A path that could lead outside the archive.
    #[error("the path {entry:?} is unsafe: {cause}")]
    UnsafePath {
        /// The path.
        entry: String,
        /// What is wrong with it.
        cause: &'static str,
    },
    /// A limit is exceeded.
    #[error("{entry} exceeds the limit of {limit} {unit}")]
    TooLarge {
        /// What is too large.
        entry: String,
        /// The limit.
        limit: u64,
        /// What the limit counts.
        unit: &'static str,
    },
    /// The content contradicts its checksum, its stated size or its format.
    #[error("{entry} is damaged: {cause}")]
    Damaged {
        /// What is damaged.
        entry: String,
        /// What is wrong with it.
        cause: String,
    },
    /// The named entry is required.
    #[error("{0} is missing from the archive")]
    Missing(String),
    /// The progress callback returned `false`.
    #[error("cancelled")]
    Cancelled,
    /// The file system failed.
    #[error(transparent)]
    Io(io::Error),
}

impl ArchiveError {
    /// The stable error code.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Truncated(_) => "archive_truncated",
            Self::Unknown(_) => "archive_unknown",
            Self::Unsupported(_) => "archive_unsupported",
            Self::Encrypted(_) => "archive_encrypted",
            Self::UnsafePath { .. } => "archive_unsafe_path",
            Self::TooLarge { .. } => "archive_too_large",
            Self::Damaged { .. } | Self::Missing(_) => "archive_damaged",
            Self::Cancelled => "cancelled",
            Self::Io(_) => "archive_io",
        }
    }

    pub(crate) fn damaged(entry: impl Display, cause: impl Display) -> Self {
        Self::Damaged { entry: entry.to_string(), cause: cause.to_string() }
    }

    pub(crate) fn too_large(entry: impl Display, limit: u64, unit: &'static str) -> Self {
        Self::TooLarge { entry: entry.to_string(), limit, unit }
    }
}

/// Recovers an `ArchiveError` that passed through [`io::Read`].
impl From<io::Error> for ArchiveError {
    fn from(error: io::Error) -> Self {
        error.downcast().unwrap_or_else(Self::Io)
    }
}
