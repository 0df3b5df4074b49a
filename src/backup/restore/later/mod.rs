//! A restore that leaves its files in the backup, for the running server to fetch. Must never leave that backup to be pruned while a
//! file is only there, and never keep the private key longer than that.

mod fetcher;
mod pin;
mod queue;

use std::path::Path;

use holdfast_base::ops::disk::size_text;
use holdfast_base::ops::durable_file::write_private;
use holdfast_core::chat::contents;
use holdfast_core::rows::{BackupPlace, BackupTarget, Secret};
use holdfast_core::view::View;
use prost::Message as _;
use tokio_util::sync::CancellationToken;

pub use fetcher::FetcherParts;
pub use queue::{PendingFiles, RestoringFiles, Stall};

use super::fetch::WantedBlob;
use super::{Purpose, RestoreError, RestoreOptions};
use crate::crypt::{Identity, parse_identities};
use crate::repository::Repository;
use crate::target::{self, Patience, TargetError, VersionChoice};

/// In the data directory, until the last file is back.
pub(super) const FILE: &str = "restoring-files";
const FORMAT: u32 = 1;

/// Whether files of the data directory `data` are still only in a backup.
#[must_use]
pub fn is_pending(data: &Path) -> bool {
    data.join(FILE).exists()
}

/// How a server reaches the repository that is being restored.
#[derive(Clone)]
pub struct Location {
    /// Where it is, with its secrets.
    pub place: BackupPlace,
    /// Which versions of a bucket's objects are read.
    pub versions: VersionChoice,
}

impl Location {
    /// Refuses a folder that the restore would move aside with the data directory `replaced`.
    pub(super) fn check_outside(&self, replaced: &Path) -> Result<(), RestoreError> {
        let BackupPlace::Directory(place) = &self.place else { return Ok(()) };
        match (Path::new(&place.path).canonicalize(), replaced.canonicalize()) {
            (Ok(source), Ok(data)) if source.starts_with(&data) => {
                let why =
                    "it is inside the data directory, which is moved aside: move it out, or restore the files at once";
                Err(RestoreError::io("fetch the files later from", &source)(std::io::Error::other(why)))
            }
            _ => Ok(()),
        }
    }
}

impl From<BackupPlace> for Location {
    fn from(place: BackupPlace) -> Self {
        Self { place, versions: VersionChoice::default() }
    }
}

/// The content of [`FILE`].
#[derive(Clone, PartialEq, Eq, prost::Message)]
struct Stored {
    #[prost(uint32, tag = "1")]
    format: u32,
    /// Only its place counts.
    #[prost(message, required, tag = "2")]
    target: BackupTarget,
    #[prost(uint64, optional, tag = "3")]
    as_of_ms: Option<u64>,
    #[prost(bool, tag = "4")]
    include_deleted: bool,
    /// The text of a key file; absent if the backup is not encrypted.
    #[prost(message, optional, tag = "5")]
    keys: Option<Secret>,
    #[prost(string, tag = "6")]
    backup: String,
    #[prost(message, repeated, tag = "7")]
    files: Vec<StoredFile>,
    /// The restore could pin the backup.
    #[prost(bool, tag = "8")]
    is_pinned: bool,
}

#[derive(Clone, PartialEq, Eq, prost::Message)]
struct StoredFile {
    #[prost(bytes = "vec", tag = "1")]
    hash: Vec<u8>,
    #[prost(uint64, tag = "2")]
    bytes: u64,
    /// Stands for the keys that it is encrypted for.
    #[prost(string, optional, tag = "3")]
    tag: Option<String>,
}

impl Stored {
    /// `None`: nothing is left to fetch.
    fn read(data: &Path) -> Result<Option<Self>, String> {
        let bytes = match std::fs::read(data.join(FILE)) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
            read => read.map_err(|error| error.to_string())?,
        };
        let body = bytes.split_last_chunk::<32>().filter(|(body, hash)| blake3::hash(body) == **hash);
        let stored = Self::decode(body.ok_or("it is damaged")?.0).map_err(|error| error.to_string())?;
        if stored.format == FORMAT { Ok(Some(stored)) } else { Err("a newer version wrote it".to_owned()) }
    }

    fn write(&self, data: &Path) -> Result<(), RestoreError> {
        let (mut bytes, path) = (self.encode_to_vec(), data.join(FILE));
        bytes.extend(*blake3::hash(&bytes).as_bytes());
        write_private(&path, &bytes).map_err(RestoreError::io("write", &path))
    }

    fn keys(&self) -> Vec<Identity> {
        parse_identities(Secret::as_text(self.keys.as_ref()), FILE).unwrap_or_default()
    }

    fn open(&self, stop: &CancellationToken) -> Result<Repository, TargetError> {
        let place = self.target.place.as_ref().ok_or_else(|| TargetError::NotThere(FILE.to_owned()))?;
        let target = target::open_with(place, Patience { stop: stop.clone(), ..Patience::default() })?;
        let (as_of_ms, include_deleted) = (self.as_of_ms, self.include_deleted);
        let choice = VersionChoice { as_of_ms, include_deleted, later_prefix: None };
        Ok(Repository::new(if choice == VersionChoice::default() { target } else { target.versions(choice)? }, true))
    }

    /// The repository, for people.
    fn source(&self) -> String {
        match &self.target.place {
            Some(BackupPlace::Directory(place)) => place.path.clone(),
            Some(BackupPlace::S3(place)) => format!("bucket {}", place.bucket),
            Some(BackupPlace::Webdav(place)) => place.url.clone(),
            Some(BackupPlace::Sftp(place)) => format!("{}:{}", place.host, place.path),
            None => String::new(),
        }
    }
}

/// Lists `blobs` in the data directory `dir`, and pins their backup. Returns the sentences for the report.
pub(super) fn leave(
    (options, location, purpose): (&RestoreOptions, &Location, Option<Purpose>),
    (backup, blobs): (&str, &[WantedBlob]),
    dir: &Path,
) -> Result<Vec<String>, RestoreError> {
    if blobs.is_empty() {
        return Ok(Vec::new());
    }
    let is_encrypted = blobs.iter().any(|blob| blob.tag.is_some());
    let file = |blob: &WantedBlob| StoredFile {
        hash: blob.hash.0.to_vec(),
        bytes: blob.bytes,
        tag: blob.tag.as_deref().map(str::to_owned),
    };
    let mut stored = Stored {
        format: FORMAT,
        target: BackupTarget { place: Some(location.place.clone()), ..BackupTarget::default() },
        as_of_ms: location.versions.as_of_ms,
        include_deleted: location.versions.include_deleted,
        keys: is_encrypted
            .then(|| Secret::text(&options.keys.iter().map(|key| key.to_file_text("-")).collect::<String>())),
        backup: backup.to_owned(),
        files: blobs.iter().map(file).collect(),
        is_pinned: false,
    };
    let mut notes = vec![format!(
        "The files ({}, {}) are not restored yet. The server fetches them from {} while it runs: keep that readable for the \
         server's user until the alarm restoring_files ends.",
        blobs.len(),
        size_text(super::sum(blobs)),
        stored.source()
    )];
    if is_encrypted {
        notes.push("The private key stays in the data directory until then.".to_owned());
    }
    let pinned = match purpose {
        Some(Purpose::Rehearsal) => Err("a rehearsal writes to no backup target".to_owned()),
        _ => pin::add(&options.repository, &stored).map_err(|error| error.to_string()),
    };
    stored.is_pinned = pinned.is_ok();
    stored.write(dir)?;
    match pinned {
        Ok(false) => {}
        Ok(true) => {
            notes.push(format!("An earlier restore also needs backup {backup}. Unpin it when both have ended."))
        }
        Err(why) => notes.push(format!("Backup {backup} is not pinned ({why}). Do not prune it until then.")),
    }
    Ok(notes)
}

/// Takes the private key out of a data directory that a restore has moved aside. Its list and its pin stay, as it still lacks files.
pub(super) fn forget_keys(aside: &Path) {
    let stored = Stored::read(aside).ok().flatten().filter(|stored| stored.keys.is_some());
    if let Some(Err(error)) = stored.map(|stored| Stored { keys: None, ..stored }.write(aside)) {
        tracing::warn!(%error, "the private key of the backups stays in the old data");
    }
}

/// The blobs that a state refers to.
pub(super) fn referenced(state: &impl View, blobs: &[WantedBlob]) -> Result<Vec<WantedBlob>, RestoreError> {
    let all = contents::filter(state, |_| true).map_err(RestoreError::state)?;
    let find = |content: &contents::Content| blobs.binary_search_by_key(&content.hash, |blob| blob.hash.0).ok();
    Ok(all.iter().filter_map(find).map(|at| blobs[at].clone()).collect())
}
