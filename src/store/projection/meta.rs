//! The one row that says what the stored state is: written in the same batch as the rows it speaks of. Never guessed at:
//! a meta row that does not verify means that the state is rebuilt.

use std::path::Path;

use holdfast_core::entry::Digest;
use holdfast_core::records::{FORMAT, FORMAT_SAME_BYTES};
use holdfast_core::rows::{Row, RowError};
use holdfast_core::view::StateHash;

use super::error::ProjectionError;

/// Where the meta row is: before every other key (the tags of [`holdfast_core::keys::Key`] start at 1).
pub(crate) const META_KEY: &[u8] = &[0];

/// What the stored state is.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Meta {
    /// The [`FORMAT`] that it asks for.
    #[prost(uint32, tag = "1")]
    pub(crate) format: u32,
    /// Whose state, 16 bytes.
    #[prost(bytes = "vec", tag = "2")]
    pub(crate) cluster: Vec<u8>,
    /// The last log index in it.
    #[prost(uint64, tag = "3")]
    pub(crate) applied_index: u64,
    /// That entry's epoch.
    #[prost(uint64, tag = "4")]
    pub(crate) epoch: u64,
    /// The hash of all rows, 32 bytes.
    #[prost(bytes = "vec", tag = "5")]
    pub(crate) state_hash: Vec<u8>,
    /// The machine's boot id at the time of writing.
    #[prost(string, tag = "6")]
    pub(crate) boot_id: String,
    /// The log's chain hash after that entry; empty if it is not known. Version 0.3 drops it whenever it writes this row, so it is never stale.
    #[prost(bytes = "vec", tag = "7")]
    pub(crate) chain: Vec<u8>,
}

impl Row for Meta {
    const VERSION: u8 = 1;
    type Previous = Self;
    fn upgrade(previous: Self) -> Self {
        previous
    }
}

impl Meta {
    /// The stored bytes: the row and its CRC32C, little-endian.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = self.encode_row();
        let crc = crc32c::crc32c(&bytes);
        bytes.extend_from_slice(&crc.to_le_bytes());
        bytes
    }

    /// Reads [`Meta::to_bytes`], refusing what this build or this cluster must not open. `path` is for the error.
    pub(crate) fn from_bytes(bytes: &[u8], path: &Path, cluster: [u8; 16]) -> Result<Self, ProjectionError> {
        let damaged = |what: String| ProjectionError::Damaged { path: path.to_owned(), what };
        let (row, crc) = bytes.split_last_chunk().ok_or_else(|| damaged("the meta row is too short".to_owned()))?;
        if crc32c::crc32c(row) != u32::from_le_bytes(*crc) {
            return Err(damaged("the meta row's checksum fails".to_owned()));
        }
        let too_new = |found| ProjectionError::FormatTooNew { path: path.to_owned(), found, known: FORMAT };
        let meta = Self::decode_row(row).map_err(|e| match e {
            RowError::TooNew { found, .. } => too_new(found.into()),
            other => damaged(format!("the meta row: {other}")),
        })?;
        if meta.format > FORMAT {
            return Err(too_new(meta.format));
        }
        if meta.format < FORMAT_SAME_BYTES {
            return Err(damaged(format!("format {} is from an older build", meta.format)));
        }
        if meta.cluster != cluster {
            let found = data_encoding::HEXLOWER.encode(&meta.cluster);
            return Err(ProjectionError::WrongCluster { path: path.to_owned(), found });
        }
        meta.hash().ok_or_else(|| damaged("the meta row's hash is not 32 bytes".to_owned()))?;
        Ok(meta)
    }

    /// The state hash; `None` when it is not 32 bytes.
    pub(crate) fn hash(&self) -> Option<StateHash> {
        Digest::try_from(self.state_hash.as_slice()).ok().map(StateHash::from_bytes)
    }
}

/// The machine's boot id; empty when the kernel does not tell, which never equals a stored one.
pub(crate) fn boot_id() -> String {
    std::fs::read_to_string("/proc/sys/kernel/random/boot_id").map(|id| id.trim().to_owned()).unwrap_or_default()
}
