//! The list of policies, floors, holds and erased users, which outlives a restore to an earlier time. A repository has it signed in
//! `retention/`, and a data directory in `backup/retention-list`. Must never accept a list of another signer or installation.

mod lost;
mod own;
mod restored;
mod subjects;

use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use holdfast_base::ops::durable_file::write_private;
use holdfast_core::retention::manifest::Manifest;
use prost::Message as _;

pub(crate) use self::own::{Known, OwnLists};
pub(crate) use self::restored::Restored;
pub(crate) use self::subjects::Subjects;
use crate::BackupError;
use crate::crypt::{Encrypting, Identity, Recipient, decrypt};
use crate::limits::{RETENTION_LIST_BYTES_MAX, RETENTION_LISTS_KEPT};
use crate::manifest::{Signer, check_signature};
use crate::repository::{Place, Repository};
use crate::target::TargetError;

/// Where a list was read. Later ones compare greater.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub(crate) struct Origin {
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) cluster: Vec<u8>,
    /// The ID of the last restore, which starts another history.
    #[prost(fixed64, tag = "2")]
    pub(crate) restore: u64,
    #[prost(uint64, tag = "3")]
    pub(crate) epoch: u64,
    #[prost(uint64, tag = "4")]
    pub(crate) index: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct RetentionList {
    #[prost(message, required, tag = "1")]
    pub(crate) origin: Origin,
    #[prost(message, required, tag = "2")]
    pub(crate) manifest: Manifest,
    #[prost(message, required, tag = "3")]
    pub(crate) subjects: Subjects,
    /// Empty in a node's current list.
    #[prost(message, required, tag = "4")]
    pub(crate) known: Known,
}

/// A list in a repository.
#[derive(Clone, PartialEq, prost::Message)]
struct Sealed {
    #[prost(message, required, tag = "1")]
    origin: Origin,
    /// The [`Manifest`], followed by its [`Subjects`] and [`Known`].
    #[prost(bytes = "vec", tag = "2")]
    content: Vec<u8>,
    #[prost(bool, tag = "3")]
    is_encrypted: bool,
    #[prost(string, tag = "4")]
    signer: String,
    #[prost(string, tag = "5")]
    signature: String,
}

fn unusable(path: &str, what: &dyn std::fmt::Display) -> BackupError {
    BackupError::Part { path: path.to_owned(), what: what.to_string() }
}

impl Sealed {
    /// Includes the path, so that an old list cannot be renamed to the newest.
    fn signed_bytes(&self, path: &str) -> Vec<u8> {
        [path.as_bytes(), b"\n", &Self { signature: String::new(), ..self.clone() }.encode_to_vec()].concat()
    }

    fn fetch(place: &dyn Place, path: &str, fingerprint: &str) -> Result<Self, BackupError> {
        let bytes = match place.read(path, RETENTION_LIST_BYTES_MAX) {
            Err(error @ TargetError::TooLarge { .. }) => return Err(unusable(path, &error)),
            read => read?,
        };
        let sealed = Self::decode(&bytes[..]).map_err(|error| unusable(path, &error))?;
        let is_signed = check_signature(&sealed.signer, &sealed.signed_bytes(path), &sealed.signature)
            .is_ok_and(|found| found == fingerprint);
        if is_signed { Ok(sealed) } else { Err(unusable(path, &"it is not signed by the key of the backups")) }
    }
}

/// The folder of the lists. A server from an unconfirmed restore has its own, named after the ID of that restore.
pub(crate) fn folder(unconfirmed: Option<u64>) -> String {
    unconfirmed.map_or_else(|| "retention".to_owned(), |restore| format!("retention-{restore:016x}"))
}

/// The numbers and paths of the lists in a folder, the oldest first. A path is `<folder>/<number>-[<chain>-]<digest>`.
fn stored(place: &dyn Place, folder: &str) -> Result<Vec<(u32, String)>, TargetError> {
    let number = |path: &str| path.strip_prefix(folder)?.strip_prefix('/')?.split_once('-')?.0.parse().ok();
    let mut found =
        Vec::from_iter(place.list(folder)?.into_iter().filter_map(|file| Some((number(&file.path)?, file.path))));
    found.sort();
    Ok(found)
}

/// The start of the log's chain hash at a list's [`Origin`], which tells two histories apart that have the same epoch. It is in the path,
/// because version 0.3 rejects the signature of a list with a new field.
pub(crate) fn chain_of(path: &str) -> Option<&str> {
    Some(path.rsplit('/').next()?.split_once('-')?.1.split_once('-')?.0)
}

/// Stands for the chain hash of a position that was trimmed before the list was stored. Version 0.3 writes neither.
pub(crate) const UNKNOWN_CHAIN: &str = "unknown";

/// The [digest](RetentionList::digest) in a list's path.
pub(crate) fn digest_of(path: &str) -> &str {
    path.rsplit_once('-').map_or(path, |(_, digest)| digest)
}

/// How a list is stored.
#[derive(Default)]
pub(crate) struct Placement {
    /// See [`chain_of`]; `None` if the log no longer has the position.
    pub(crate) chain: Option<String>,
    /// The newest list is of a lost history, so its position says nothing.
    pub(crate) supersedes: bool,
    pub(crate) known: Known,
}

/// Whether a list is intact and belongs to another installation, which shares the repository.
fn is_foreign(place: &dyn Place, path: &str, cluster: &[u8]) -> bool {
    let sealed = place.read(path, RETENTION_LIST_BYTES_MAX).ok().and_then(|bytes| Sealed::decode(&bytes[..]).ok());
    sealed.is_some_and(|sealed| {
        sealed.origin.cluster != cluster
            && check_signature(&sealed.signer, &sealed.signed_bytes(path), &sealed.signature).is_ok()
    })
}

/// The paths of the lists in a folder that are not another installation's, the newest first.
pub(crate) fn newest_first<'a>(
    place: &'a dyn Place,
    folder: &str,
    cluster: &'a [u8],
) -> Result<impl Iterator<Item = String> + use<'a>, TargetError> {
    let paths = stored(place, folder)?.into_iter().rev().map(|(_, path)| path);
    Ok(paths.filter(move |path| !is_foreign(place, path, cluster)))
}

pub(crate) fn local_path(data: &Path) -> PathBuf {
    data.join("backup").join("retention-list")
}

impl RetentionList {
    /// Writes it into a data directory, followed by its BLAKE3.
    pub(crate) fn write_local(&self, data: &Path) -> io::Result<()> {
        let bytes = self.encode_to_vec();
        write_private(&local_path(data), &[&bytes[..], blake3::hash(&bytes).as_bytes()].concat())
    }

    pub(crate) fn read_local(data: &Path) -> io::Result<Self> {
        let bytes = std::fs::read(local_path(data))?;
        let intact =
            bytes.split_last_chunk::<{ blake3::OUT_LEN }>().filter(|(body, hash)| blake3::hash(body) == **hash);
        intact.and_then(|(body, _)| Self::decode(body).ok()).ok_or_else(|| io::Error::other("it is damaged"))
    }

    pub(crate) fn fetch(
        place: &dyn Place,
        path: &str,
        fingerprint: &str,
        keys: &[Identity],
    ) -> Result<Self, BackupError> {
        let Sealed { origin, mut content, is_encrypted, .. } = Sealed::fetch(place, path, fingerprint)?;
        if is_encrypted {
            let encrypted = std::mem::take(&mut content);
            decrypt(&encrypted[..], keys)?.read_to_end(&mut content).map_err(|error| unusable(path, &error))?;
        }
        let decode = || -> Result<Self, prost::DecodeError> {
            let (manifest, subjects) = (Manifest::decode(&content[..])?, Subjects::decode(&content[..])?);
            Ok(Self { origin, manifest, subjects, known: Known::decode(&content[..])? })
        };
        decode().map_err(|error| unusable(path, &error))
    }

    /// Where the list at a path was read, which needs no key.
    pub(crate) fn origin_of(place: &dyn Place, path: &str, fingerprint: &str) -> Result<Origin, BackupError> {
        Ok(Sealed::fetch(place, path, fingerprint)?.origin)
    }

    fn content(&self) -> Vec<u8> {
        [self.manifest.encode_to_vec(), self.subjects.encode_to_vec()].concat()
    }

    /// Identifies its content in a path. With the secret key in it, the path does not confirm a guess at who is on hold.
    pub(crate) fn digest(&self, signer: &Signer, recipients: &[Recipient]) -> String {
        let keys: String = recipients.iter().map(ToString::to_string).collect();
        blake3::hash(&[signer.pkcs8(), keys.as_bytes(), &self.content()].concat()).to_hex().to_string()
    }

    /// Stores it, unless the repository's newest list is intact and the same or later.
    pub(crate) fn store(
        &self,
        (repository, folder): (&Repository, &str),
        signer: &Signer,
        recipients: &[Recipient],
        placement: Placement,
    ) -> Result<(), BackupError> {
        let (place, digest) = (repository.place(), self.digest(signer, recipients));
        let own = || newest_first(place, folder, &self.origin.cluster);
        let is_current = own()?.next().map_or(self.manifest.is_empty(), |path| {
            Sealed::fetch(place, &path, &signer.fingerprint()).is_ok_and(|Sealed { origin, .. }| {
                !placement.supersedes
                    && (digest_of(&path) == digest || origin.restore == self.origin.restore && origin > self.origin)
            })
        });
        if is_current {
            return Ok(());
        }
        let number = stored(place, folder)?.last().map_or(Ok(1), |(last, path)| {
            last.checked_add(1).ok_or_else(|| unusable(path, &"its number is too high"))
        })?;
        let chain = placement.chain.as_deref().unwrap_or(UNKNOWN_CHAIN);
        let (path, is_encrypted) = (format!("{folder}/{number:010}-{chain}-{digest}"), !recipients.is_empty());
        let mut content = [self.content(), placement.known.encode_to_vec()].concat();
        if is_encrypted {
            let plain = std::mem::take(&mut content);
            Encrypting::new(&plain[..], recipients)?
                .read_to_end(&mut content)
                .map_err(|error| unusable(&path, &error))?;
        }
        let mut sealed = Sealed {
            origin: self.origin.clone(),
            content,
            is_encrypted,
            signer: signer.public_key(),
            signature: String::new(),
        };
        sealed.signature = signer.sign(&sealed.signed_bytes(&path));
        place.put(&path, &mut &sealed.encode_to_vec()[..])?;
        place.settle()?;
        Sealed::fetch(place, &path, &signer.fingerprint())?;
        if repository.is_append_only() {
            return Ok(());
        }
        Ok(own()?.skip(RETENTION_LISTS_KEPT).try_for_each(|path| place.remove(&path))?)
    }
}
