//! Why a restore ended, for operators: what is wrong with which part, and that nothing was changed.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

use holdfast_core::ids::ChannelId;
use holdfast_store::oplog::LogError;
use holdfast_store::projection::ProjectionError;

use crate::manifest::ManifestError;
use crate::repository::Place;
use crate::target::TargetError;

const UNREADABLE: &str = "it cannot be read";

/// Why a restore was refused or ended early. The destination is as it was.
#[derive(Debug)]
pub enum RestoreError {
    /// The place of the backups does not answer, or not as it should.
    Target(TargetError),
    /// A manifest is not to be believed.
    Manifest {
        /// Its name.
        name: String,
        /// Why.
        cause: ManifestError,
        /// The newest backup before it that has all that it needs, if that was looked for.
        whole: Option<String>,
    },
    /// There is no backup in the repository.
    NoBackups,
    /// There is none of that name.
    UnknownBackup(String),
    /// There is no history with that ID.
    UnknownHistory(String),
    /// These histories all cover the moment.
    Ambiguous(Vec<String>),
    /// What is asked for lies between two backups whose logs do not join.
    NotCovered {
        /// The last moment before it that can be restored.
        before: String,
        /// The first one after it.
        after: String,
    },
    /// What is asked for is older than the oldest backup that is kept.
    BeforeFirst(String),
    /// What is asked for is newer than the newest backup.
    BeyondLast {
        /// The index asked for.
        wanted: u64,
        /// The last index in the repository.
        last: u64,
    },
    /// A manifest that the chain needs is not there.
    ManifestMissing(String),
    /// A manifest is another one than the next in the chain rests on.
    ManifestExchanged {
        /// The manifest before.
        name: String,
        /// The one that rests on it.
        by: String,
    },
    /// Records are in no log part.
    Gap {
        /// The first record that is missing.
        from: u64,
        /// The record before which the log goes on; the last one wanted plus one when it does not.
        to: u64,
    },
    /// A part is not in the repository.
    PartMissing(String),
    /// A part has another length than its manifest says.
    PartLength {
        /// Which.
        path: String,
        /// What the manifest says, in bytes.
        wanted: u64,
        /// What is there, in bytes.
        found: u64,
    },
    /// A part has other content than its manifest says, or does not hold what it should.
    PartDamaged {
        /// Which.
        path: String,
        /// What was found.
        what: String,
    },
    /// The backup is encrypted, and no key was given.
    KeyMissing,
    /// The backup is encrypted for other keys.
    KeyWrong,
    /// The destination holds something.
    NotEmpty {
        /// The destination.
        path: PathBuf,
        /// One thing in it.
        example: String,
    },
    /// The destination cannot be replaced in one step.
    MountPoint(PathBuf),
    /// Something that is not ours is where the restore would be built.
    StagingForeign(PathBuf),
    /// The server that is to be brought back is one of a pair: the other one would go on with what was.
    InPair,
    /// Another restore, or a server, works there.
    Busy(String),
    /// The disk has no room.
    NoRoom {
        /// Where.
        path: PathBuf,
        /// Bytes that are needed.
        needed: u64,
        /// Bytes that there are.
        free: u64,
    },
    /// The state that came out is not the one that was recorded.
    StateDiffers {
        /// At which record.
        index: u64,
    },
    /// The log that came out does not end as the manifest says.
    ChainDiffers {
        /// At which record.
        index: u64,
    },
    /// The restored log cannot be read.
    Log(LogError),
    /// The restored state cannot be opened.
    State(ProjectionError),
    /// The restored directory does not start.
    Start(String),
    /// The running system has no such channel (any more).
    ChannelGone(ChannelId),
    /// The backup is of another history than the running system's.
    OtherHistory,
    /// The running system cannot tell whether the backup is of its history.
    HistoryUnknown,
    /// The running system refused a command.
    Refused {
        /// Its code.
        code: &'static str,
        /// Its words.
        text: String,
    },
    /// This machine's disk refused.
    Io {
        /// What was tried.
        op: &'static str,
        /// On which path.
        path: PathBuf,
        /// What the system said.
        source: io::Error,
    },
    /// Somebody ended it.
    Cancelled,
}

impl RestoreError {
    /// Stable, for programs.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Target(error) => error.code(),
            Self::Manifest { cause, .. } => cause.code(),
            Self::NoBackups => "no_backups",
            Self::UnknownBackup(_) => "backup_not_found",
            Self::UnknownHistory(_) => "history_not_found",
            Self::Ambiguous(_) => "history_ambiguous",
            Self::NotCovered { .. } => "moment_not_covered",
            Self::BeforeFirst(_) => "before_first_backup",
            Self::BeyondLast { .. } => "beyond_last_backup",
            Self::ManifestMissing(_) => "manifest_missing",
            Self::ManifestExchanged { .. } => "manifest_exchanged",
            Self::Gap { .. } => "log_gap",
            Self::PartMissing(_) => "part_missing",
            Self::PartLength { .. } => "part_wrong_length",
            Self::PartDamaged { .. } => "part_damaged",
            Self::KeyMissing => "key_missing",
            Self::KeyWrong => "key_wrong",
            Self::NotEmpty { .. } => "destination_not_empty",
            Self::MountPoint(_) => "destination_mount_point",
            Self::StagingForeign(_) => "staging_not_ours",
            Self::InPair => "restore_in_pair",
            Self::Busy(_) => "destination_busy",
            Self::NoRoom { .. } => "no_room",
            Self::StateDiffers { .. } => "restored_state_differs",
            Self::ChainDiffers { .. } => "restored_log_differs",
            Self::Log(error) => error.code(),
            Self::State(error) => error.code(),
            Self::Start(_) => "restored_does_not_start",
            Self::ChannelGone(_) => "channel_not_found",
            Self::OtherHistory => "other_history",
            Self::HistoryUnknown => "history_unknown",
            Self::Refused { code, .. } => code,
            Self::Io { .. } => "restore_io",
            Self::Cancelled => "cancelled",
        }
    }

    /// What the operator can do about it.
    #[must_use]
    pub fn hint(&self) -> &'static str {
        match self {
            _ if self.is_of_a_file() => {
                "use another copy of the repository, or restore without such files: holdfast restore --skip-damaged-files"
            }
            Self::KeyMissing => "give the private key with --key FILE",
            Self::KeyWrong => "use the private key that `holdfast backup keygen` made for this target",
            Self::NotEmpty { .. } => "choose another --data, or move what is there aside with --force",
            Self::MountPoint(_) => "give a directory below it, and start the server on that",
            Self::Manifest { cause: ManifestError::WrongSigner { .. }, .. } => "",
            Self::Manifest { cause: ManifestError::TooNew { .. }, .. } => {
                "use that version of the program, or a newer one; or an earlier backup with --backup NAME"
            }
            Self::Manifest { .. }
            | Self::ManifestMissing(_)
            | Self::ManifestExchanged { .. }
            | Self::PartMissing(_)
            | Self::PartLength { .. }
            | Self::PartDamaged { .. }
            | Self::Gap { .. } => "use another copy of the repository, or an earlier backup with --backup NAME",
            Self::Ambiguous(_) => "choose one with --history ID; --list shows them",
            Self::UnknownHistory(_)
            | Self::NotCovered { .. }
            | Self::UnknownBackup(_)
            | Self::BeforeFirst(_)
            | Self::BeyondLast { .. } => "`holdfast restore --from … --list` tells what there is",
            Self::NoRoom { .. } => "make room, or restore to another disk",
            Self::HistoryUnknown => "give the signer with --signer; `holdfast backup status` shows it",
            _ => "",
        }
    }

    /// Whether a stored part or file is missing or damaged.
    #[must_use]
    pub fn is_damage(&self) -> bool {
        Self::is_code_of_damage(self.code())
    }

    /// The same for an error's code, as in a drill's report.
    #[must_use]
    pub fn is_code_of_damage(code: &str) -> bool {
        code.starts_with("part_")
            || matches!(
                code.strip_prefix("manifest_"),
                Some("malformed" | "bad_signature" | "misnamed" | "missing" | "exchanged")
            )
    }

    /// Whether another attempt may succeed, so that what was fetched is worth keeping.
    pub(super) fn may_pass(&self) -> bool {
        matches!(self, Self::Target(_))
            || matches!(self, Self::PartDamaged { what, .. } if what.starts_with(UNREADABLE))
    }

    /// For a stored file whose reading has broken off. A bad sector is damage, unless the whole disk has gone.
    pub(super) fn unreadable(place: &dyn Place, path: &str, source: io::Error) -> Self {
        if holdfast_targets::is_bad_sector(&source) && matches!(place.size(path), Ok(Some(_))) {
            return Self::damaged(
                path,
                format!("{UNREADABLE} ({source}); if the disk was only disconnected, try again"),
            );
        }
        Self::Target(TargetError::Io { op: "read", path: path.to_owned(), source })
    }

    /// Whether one stored file, such as an attachment, is missing or damaged.
    pub(crate) fn is_of_a_file(&self) -> bool {
        matches!(self, Self::PartMissing(path) | Self::PartLength { path, .. } | Self::PartDamaged { path, .. } if path.starts_with("blobs/"))
    }

    pub(crate) fn io(op: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Self {
        let path = path.to_owned();
        move |source| Self::Io { op, path, source }
    }

    pub(crate) fn damaged(path: &str, what: impl fmt::Display) -> Self {
        Self::PartDamaged { path: path.to_owned(), what: what.to_string() }
    }
}

impl fmt::Display for RestoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Target(error) => error.fmt(f),
            Self::Manifest { name, cause, whole: None } => write!(f, "manifests/{name}.json: {cause}"),
            Self::Manifest { name, cause, whole: Some(whole) } => {
                write!(f, "manifests/{name}.json: {cause}; the newest backup before it that is whole is {whole}")
            }
            Self::NoBackups => f.write_str("there is no backup here"),
            Self::UnknownBackup(name) => write!(f, "there is no backup {name:?} here"),
            Self::UnknownHistory(id) => write!(f, "there is no history {id:?} here"),
            Self::Ambiguous(histories) => write!(f, "more than one history covers that moment: {}", histories.join("; ")),
            Self::NotCovered { before, after } => {
                write!(f, "no backup that is kept covers that moment; the nearest are {before} and {after}")
            }
            Self::BeforeFirst(what) => write!(f, "{what} is older than the oldest backup that is kept"),
            Self::BeyondLast { wanted, last } => {
                write!(f, "record {wanted} is not in a backup yet: the newest one ends with record {last}")
            }
            Self::ManifestMissing(name) => write!(f, "manifests/{name}.json is missing, and later backups rest on it"),
            Self::ManifestExchanged { name, by } => {
                write!(f, "manifests/{name}.json is not the manifest that {by} rests on: it was exchanged")
            }
            Self::Gap { from, to } => write!(f, "no backup has the log records from {from} to {}", to - 1),
            Self::PartMissing(path) => write!(f, "{path} is missing from the repository"),
            Self::PartLength { path, wanted, found } => {
                write!(f, "{path} has {found} bytes instead of {wanted}: it is damaged")
            }
            Self::PartDamaged { path, what } => write!(f, "{path} is damaged: {what}"),
            Self::KeyMissing => f.write_str("this backup is encrypted: its private key is needed"),
            Self::KeyWrong => f.write_str("this backup is encrypted for another key than the one given"),
            Self::NotEmpty { path, example } => {
                write!(f, "{} is not empty (it holds {example:?})", path.display())
            }
            Self::MountPoint(path) => write!(
                f,
                "{} is the root of a file system: the restored directory could not take its place in one step",
                path.display()
            ),
            Self::StagingForeign(path) => {
                write!(f, "{} is in the way, and no restore of ours made it", path.display())
            }
            Self::InPair => f.write_str(
                "this server is one of a pair, and the other machine would go on with what was: remove the standby first, restore, \
                 then let it join again with an empty data directory, and it is filled anew; `holdfast pair restore` does all that",
            ),
            Self::Busy(what) => f.write_str(what),
            Self::NoRoom { path, needed, free } => {
                write!(f, "{} has {free} bytes free, {needed} are needed", path.display())
            }
            Self::StateDiffers { index } => {
                write!(f, "the restored state at record {index} is not the one that was recorded there")
            }
            Self::ChainDiffers { index } => {
                write!(f, "the restored log at record {index} is not the one that the manifest names")
            }
            Self::Log(error) => error.fmt(f),
            Self::State(error) => error.fmt(f),
            Self::Start(reason) => f.write_str(reason),
            Self::ChannelGone(channel) => write!(f, "there is no channel {channel} any more"),
            Self::OtherHistory => f.write_str("the backup is of another system, or of another history of this one"),
            Self::HistoryUnknown => f.write_str(
                "the server has not kept its log back to that moment, so that the backup cannot be compared with it",
            ),
            Self::Refused { text, .. } => f.write_str(text),
            Self::Io { op, path, source } => write!(f, "cannot {op} {}: {source}", path.display()),
            Self::Cancelled => f.write_str("the restore was cancelled"),
        }
    }
}

impl std::error::Error for RestoreError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Target(error) => Some(error),
            Self::Io { source, .. } => Some(source),
            _ => None,
        }
    }
}

impl From<TargetError> for RestoreError {
    fn from(error: TargetError) -> Self {
        match error {
            TargetError::NotFound(path) => Self::PartMissing(path),
            other => Self::Target(other),
        }
    }
}

impl From<LogError> for RestoreError {
    fn from(error: LogError) -> Self {
        Self::Log(error)
    }
}

impl From<ProjectionError> for RestoreError {
    fn from(error: ProjectionError) -> Self {
        Self::State(error)
    }
}

impl RestoreError {
    /// A state that cannot be read.
    pub(super) fn state(error: holdfast_core::view::ViewError) -> Self {
        Self::Start(error.to_string())
    }
}
