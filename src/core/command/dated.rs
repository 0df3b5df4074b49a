//! The time beside the log's clock. Must never be there where both say the same: it would cost every message some bytes.

use bytes::Bytes;
use prost::Message as _;

use super::{Envelope, PayloadError};

/// When a command was asked for by the wall clock. It stands behind the envelope only while the log's clock, which never goes
/// back, is ahead of that: the machine's clock was ahead and was put right. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Dated {
    /// In Unix milliseconds.
    #[prost(uint64, optional, tag = "90")]
    pub at_ms: Option<u64>,
}

impl Dated {
    /// The level of a program that knows it.
    pub const LEVEL: u32 = 4;
}

/// The node of a cluster at which a command was asked for. It stands behind the envelope, and tells that node whom to answer. Level 5.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Via {
    /// The node's number.
    #[prost(uint32, tag = "190")]
    pub node: u32,
    /// Grows with each command of that node, also over restarts.
    #[prost(uint64, tag = "191")]
    pub ticket: u64,
}

impl Envelope {
    /// The same, with what [`Dated`] says behind it.
    ///
    /// # Errors
    /// As [`Envelope::read`].
    pub fn read_dated(payload: &Bytes) -> Result<(Self, Dated), PayloadError> {
        let envelope = Self::decode(payload.clone())?;
        // What is not known is not kept, so it is missing when the same is written again.
        if envelope.encoded_len() == payload.len() {
            return Ok((envelope, Dated::default()));
        }
        let (dated, via) = (Dated::decode(&payload[..])?, Via::decode(&payload[..])?);
        let whole = envelope.encoded_len() + dated.encoded_len() + via.encoded_len() == payload.len();
        if whole { Ok((envelope, dated)) } else { Err(PayloadError::More) }
    }
}
