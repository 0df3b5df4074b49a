//! Checks an export against its signed manifest. Anyone can sign, so only the key's fingerprint says who made it.

use std::io::Read as _;

use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::signature::Signature;
use super::{FORMAT, MANIFEST, Manifest, SIGNATURE, VERSION};
use crate::limits::{ARCHIVE_BUFFER_BYTES, EXPORT_MANIFEST_BYTES_MAX};
use crate::{ArchiveError, Container};

/// An export that has not changed since it was signed.
#[derive(Debug)]
pub struct Verified {
    /// Its manifest.
    pub manifest: Manifest,
    /// The manifest's BLAKE3, as in the audit log.
    pub manifest_hash: String,
    /// The fingerprint of the key that signed it.
    pub key_fingerprint: String,
}

/// The fields that every version has.
#[derive(Deserialize)]
struct Header {
    format: String,
    version: u64,
}

/// Checks the signature and every part. `progress` gets the bytes read and their total, and returns `false` to cancel.
///
/// # Errors
/// Names the first part that is changed, missing or not in the manifest.
pub fn verify(container: &mut Container, progress: &mut dyn FnMut(u64, u64) -> bool) -> Result<Verified, ArchiveError> {
    let verified = verify_manifest(container)?;
    let parts = &verified.manifest.parts;
    let size = |name: &String| container.size(name).ok_or_else(|| ArchiveError::Missing(name.clone()));
    let total = parts.keys().map(size).sum::<Result<u64, _>>()?;
    if let Some(extra) =
        container.names().find(|name| ![MANIFEST, SIGNATURE].contains(name) && !parts.contains_key(*name))
    {
        return Err(ArchiveError::damaged("the archive", format_args!("{extra} is not in the manifest")));
    }
    let (mut buffer, mut done) = (vec![0; ARCHIVE_BUFFER_BYTES], 0);
    for (name, hash) in parts {
        let (mut part, mut hasher) = (container.read(name)?, blake3::Hasher::new());
        while let count @ 1.. = part.read(&mut buffer)? {
            hasher.update(&buffer[..count]);
            done += count as u64;
            if !progress(done, total) {
                return Err(ArchiveError::Cancelled);
            }
        }
        if hasher.finalize().to_hex().as_str() != hash {
            return Err(ArchiveError::damaged(name, "its hash differs from the manifest"));
        }
    }
    Ok(verified)
}

fn verify_manifest(container: &mut Container) -> Result<Verified, ArchiveError> {
    let bytes = read_whole(container, MANIFEST)?;
    let Header { format, version } = parse(MANIFEST, &bytes)?;
    if format != FORMAT {
        return Err(ArchiveError::Unknown(format!("{MANIFEST} has the format {format:?}")));
    }
    if version > VERSION {
        return Err(ArchiveError::Unsupported(format!(
            "{MANIFEST} has format version {version}, but this release reads only up to version {VERSION}; update Holdfast"
        )));
    }
    let signature: Signature = parse(SIGNATURE, &read_whole(container, SIGNATURE)?)?;
    let key_fingerprint = signature
        .check(&bytes)
        .ok_or_else(|| ArchiveError::damaged(format_args!("{MANIFEST} or {SIGNATURE}"), "the signature is invalid"))?;
    Ok(Verified {
        manifest: parse(MANIFEST, &bytes)?,
        manifest_hash: blake3::hash(&bytes).to_string(),
        key_fingerprint,
    })
}

fn read_whole(container: &mut Container, name: &str) -> Result<Vec<u8>, ArchiveError> {
    if container.size(name) > Some(EXPORT_MANIFEST_BYTES_MAX) {
        return Err(ArchiveError::too_large(name, EXPORT_MANIFEST_BYTES_MAX, "bytes"));
    }
    let mut bytes = Vec::new();
    container.read(name)?.read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn parse<T: DeserializeOwned>(name: &str, bytes: &[u8]) -> Result<T, ArchiveError> {
    serde_json::from_slice(bytes).map_err(|error| ArchiveError::damaged(name, error))
}
