//! The rows of erasures that each site writes for itself. Only the former names reach other sites.

use bytes::Bytes;

/// How far this site has erased a person.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ErasureProgress {
    /// The round of the scan that completes it; 0: it has not started.
    #[prost(uint64, tag = "1")]
    pub round: u64,
    /// That round deletes the person's messages.
    #[prost(bool, tag = "2")]
    pub deletes_messages: bool,
    /// When it was complete; 0: not yet.
    #[prost(uint64, tag = "3")]
    pub finished_ms: u64,
    /// Present while evidence may refer to the person. Only e-discovery and the list of holds read it.
    #[prost(message, optional, tag = "4")]
    pub identity: Option<FormerIdentity>,
}

impl ErasureProgress {
    /// Whether it is about this order. A second order can add the messages.
    #[must_use]
    pub const fn has_started(&self, order: &super::row::Erased) -> bool {
        self.round > 0 && (self.deletes_messages || !order.messages)
    }

    /// Returns whether that changed it.
    pub(crate) fn add_channel(&mut self, channel: u64) -> bool {
        let Some(FormerIdentity { channels, .. }) = &mut self.identity else { return false };
        let Err(at) = channels.binary_search(&channel) else { return false };
        channels.insert(at, channel);
        true
    }
}

/// Who an erased person was.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FormerIdentity {
    /// The sign-in name.
    #[prost(string, tag = "1")]
    pub username: String,
    /// The name that others saw.
    #[prost(string, tag = "2")]
    pub display_name: String,
    /// The conversations that refer to the person, in ascending order.
    #[prost(fixed64, repeated, tag = "3")]
    pub channels: Vec<u64>,
}

/// The position of the scan of all history. One round serves all erasures that started before it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ErasureScan {
    /// The number of complete rounds.
    #[prost(uint64, tag = "1")]
    pub rounds: u64,
    /// The last key that the current round has read; empty between rounds.
    #[prost(bytes = "bytes", tag = "2")]
    pub after: Bytes,
    /// The round that the latest erasure waits for.
    #[prost(uint64, tag = "3")]
    pub wanted: u64,
}
