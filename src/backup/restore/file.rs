//! One file out of a repository, by its hash. The hash proves the content, so no manifest is needed and any backup that has it will do.

use std::io::{self, Read};

use holdfast_base::blobs::{BlobError, BlobHash, BlobStore};
use holdfast_core::chat::contents::Content;

use super::RestoreError;
use super::fetch::decrypted;
use crate::crypt::Identity;
use crate::limits::{BLOB_CHUNK_BYTES, RESTORE_SYNC_BYTES};
use crate::manifest::blob_path;
use crate::repository::Place;

/// Reads a content from a repository and verifies it. With `store` it is put there; without, it is only read.
///
/// # Errors
/// [`RestoreError`]: it is not there, is damaged, or none of the keys opens it.
pub(crate) fn fetch(
    place: &dyn Place,
    keys: &[Identity],
    content: Content,
    store: Option<&BlobStore>,
) -> Result<(), RestoreError> {
    let plain = blob_path(&BlobHash(content.hash));
    let folder = plain.rsplit_once('/').map_or("blobs", |(folder, _)| folder);
    let mut failure = RestoreError::PartMissing(plain.clone());
    // It is stored once for each set of public keys.
    for stored in place.list(folder)?.into_iter().filter(|stored| stored.path.starts_with(&plain)) {
        match read(place, keys, (&stored.path, content), store, &|_| {}) {
            Ok(()) => return Ok(()),
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

/// The same from a known path. `passed` hears of each piece, in bytes.
pub(super) fn read(
    place: &dyn Place,
    keys: &[Identity],
    (path, content): (&str, Content),
    store: Option<&BlobStore>,
    passed: &dyn Fn(u64),
) -> Result<(), RestoreError> {
    let not_stored = |error: BlobError| RestoreError::Start(format!("the file cannot be stored: {error}"));
    let mut copy = Verified {
        hasher: blake3::Hasher::new(),
        writer: store.map(|store| store.writer(content.bytes)).transpose().map_err(not_stored)?,
        passed,
    };
    let mut stored = Watched { inner: place.open(path)?, failure: None };
    let read = decrypted(&mut stored, path, keys, |plain| {
        let (mut plain, mut piece) = (plain.take(content.bytes), vec![0; BLOB_CHUNK_BYTES]);
        loop {
            match plain.read(&mut piece) {
                Ok(0) => return Ok(()),
                Ok(count) => copy.add(&piece[..count]).map_err(not_stored)?,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(RestoreError::damaged(path, error)),
            }
        }
    });
    if let Some(source) = stored.failure {
        return Err(RestoreError::unreadable(place, path, source));
    }
    read?;
    if *copy.hasher.finalize().as_bytes() != content.hash {
        return Err(RestoreError::damaged(path, "its content is not what its name says"));
    }
    copy.writer.map_or(Ok(()), |writer| writer.finish().map(drop).map_err(not_stored))
}

/// Hashes what is written, and passes it on to the store.
struct Verified<'a> {
    hasher: blake3::Hasher,
    writer: Option<holdfast_base::blobs::BlobWriter>,
    passed: &'a dyn Fn(u64),
}

impl Verified<'_> {
    fn add(&mut self, bytes: &[u8]) -> Result<(), BlobError> {
        let before = self.hasher.count();
        self.hasher.update(bytes);
        if let Some(writer) = &mut self.writer {
            writer.write(bytes)?;
            if before / RESTORE_SYNC_BYTES != self.hasher.count() / RESTORE_SYNC_BYTES {
                writer.sync()?;
            }
        }
        (self.passed)(bytes.len() as u64);
        Ok(())
    }
}

/// Keeps the target's own error, which a decoder would report as damage.
struct Watched {
    inner: Box<dyn Read + Send>,
    failure: Option<io::Error>,
}

impl Read for Watched {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.inner.read(buffer).map_err(|error| {
            let kind = error.kind();
            self.failure = (kind != io::ErrorKind::Interrupted).then_some(error);
            kind.into()
        })
    }
}
