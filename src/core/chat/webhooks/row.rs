//! The rows of what lets programs write: webhooks. Shapes only.

/// A webhook: whoever has its address writes into one channel, under the webhook's name and id.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Webhook {
    /// Its id: the sender of its messages.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// Where it writes.
    #[prost(fixed64, tag = "2")]
    pub channel: u64,
    /// The name above its messages.
    #[prost(string, tag = "3")]
    pub name: String,
    /// The lookup hash of the token in its address, 16 bytes; empty: it is ended.
    #[prost(bytes = "bytes", tag = "4")]
    pub token_hash: bytes::Bytes,
    /// Who made it; 0: the operator.
    #[prost(fixed64, tag = "5")]
    pub creator: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
    /// When it was last changed, in Unix milliseconds.
    #[prost(uint64, tag = "7")]
    pub changed_ms: u64,
}
