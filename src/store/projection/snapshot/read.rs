//! Reads and verifies the chunks of a snapshot. Each is read by itself, so that several threads can share the work.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use data_encoding::HEXLOWER;
use holdfast_core::keys::Key;
use holdfast_core::rows::Value;
use holdfast_core::view::StateHash;

use super::{Chunk, MANIFEST, Manifest, damaged};
use crate::limits;
use crate::projection::ProjectionError;

/// A chunk ends after the row that fills it, and a row is far smaller than this.
const CHUNK_BYTES_MAX: usize = limits::SNAPSHOT_CHUNK_BYTES + limits::STATE_UNIT_BYTES_MAX;

/// What consecutive rows add up to.
#[derive(Default)]
pub(super) struct Totals {
    pub(super) hash: StateHash,
    counts: BTreeMap<&'static str, u64>,
    first: Option<Key>,
    last: Option<Key>,
}

impl Totals {
    /// Adds the next chunk, which is at `path`.
    pub(super) fn append(&mut self, path: &Path, chunk: Self) -> Result<(), ProjectionError> {
        if chunk.first.is_some() && chunk.first <= self.last {
            return Err(damaged(path, "rows out of order"));
        }
        (self.hash, self.last) = (self.hash.plus(chunk.hash), chunk.last.or(self.last));
        chunk.counts.into_iter().for_each(|(kind, rows)| *self.counts.entry(kind).or_default() += rows);
        Ok(())
    }

    /// Compares the totals of all chunks with the manifest.
    pub(super) fn check(&self, dir: &Path, manifest: &Manifest) -> Result<(), ProjectionError> {
        let path = dir.join(MANIFEST);
        if HEXLOWER.encode(&self.hash.to_bytes()) != manifest.state_hash {
            return Err(damaged(&path, "the rows have another hash than it says"));
        }
        if self.counts != manifest.counts.iter().map(|(kind, rows)| (kind.as_str(), *rows)).collect() {
            return Err(damaged(&path, "there are other numbers of rows than it says"));
        }
        Ok(())
    }
}

/// Visits the rows of a chunk, after checking its hash.
pub(super) fn visit_chunk(
    dir: &Path,
    chunk: &Chunk,
    mut row: impl FnMut(Key, (&[u8], &Value)) -> Result<(), ProjectionError>,
) -> Result<Totals, ProjectionError> {
    let path = dir.join(&chunk.name);
    let content = read_chunk(&path, chunk)?;
    let (mut totals, mut rest) = (Totals::default(), content.as_slice());
    while !rest.is_empty() {
        let (key, bytes, after) = split_row(rest).ok_or_else(|| damaged(&path, "a row does not parse"))?;
        if totals.last.replace(key) >= Some(key) {
            return Err(damaged(&path, "rows out of order"));
        }
        let value = Value::decode(&key, bytes).map_err(|e| damaged(&path, format!("{key:?}: {e}")))?;
        totals.first.get_or_insert(key);
        totals.hash.add(&key, bytes);
        *totals.counts.entry(key.kind_name()).or_default() += 1;
        row(key, (bytes, &value))?;
        rest = after;
    }
    Ok(totals)
}

fn read_chunk(path: &Path, chunk: &Chunk) -> Result<Vec<u8>, ProjectionError> {
    if !chunk.name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'.') {
        return Err(damaged(path, "a name that no chunk has"));
    }
    let mut frame = Vec::new();
    let file = File::open(path).map_err(|e| damaged(path, e.to_string()))?;
    file.take(chunk.size + 1).read_to_end(&mut frame).map_err(|e| damaged(path, e.to_string()))?;
    if frame.len() as u64 != chunk.size {
        return Err(damaged(path, format!("it should be {} bytes long", chunk.size)));
    }
    if blake3::hash(&frame).to_hex().as_str() != chunk.blake3 {
        return Err(damaged(path, "its hash is not the one in the manifest"));
    }
    let mut content = Vec::new();
    let decoder =
        zstd::stream::read::Decoder::with_buffer(frame.as_slice()).map_err(|e| damaged(path, e.to_string()))?;
    let mut bounded = decoder.take(CHUNK_BYTES_MAX as u64);
    bounded.read_to_end(&mut content).map_err(|e| damaged(path, e.to_string()))?;
    Ok(content)
}

fn split_row(bytes: &[u8]) -> Option<(Key, &[u8], &[u8])> {
    let (len, rest) = bytes.split_first()?;
    let (key, rest) = rest.split_at_checked(usize::from(*len))?;
    let (len, rest) = rest.split_first_chunk()?;
    let (value, rest) = rest.split_at_checked(u32::from_le_bytes(*len) as usize)?;
    Some((Key::decode(key)?, value, rest))
}
