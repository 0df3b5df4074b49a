//! What people ask for webhooks. What is posted to one is a message like any other, with the webhook as its sender.

use bytes::Bytes;

/// Make a webhook. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct CreateWebhook {
    /// Where it writes.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The name above its messages.
    #[prost(string, tag = "2")]
    pub name: String,
    /// The lookup hash of the token in its address, 16 bytes.
    #[prost(bytes = "bytes", tag = "3")]
    pub token_hash: Bytes,
}

/// Change a webhook; what is absent stays. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdateWebhook {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub webhook: u64,
    /// The name above its messages.
    #[prost(string, optional, tag = "2")]
    pub name: Option<String>,
    /// The lookup hash of a new token; the old address ends with it. Empty: the webhook ends.
    #[prost(bytes = "bytes", optional, tag = "3")]
    pub token_hash: Option<Bytes>,
}
