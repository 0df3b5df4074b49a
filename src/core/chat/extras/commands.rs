//! Receipts, and how the organisation wants people to chat.

use crate::rows::ChatRules;

/// Confirm a message whose sender asks for it. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ConfirmMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
}

/// Change how the organisation wants people to chat: the whole of it, as it is to be. Its version is the one the editor saw. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct UpdateChatRules {
    /// What it is to be.
    #[prost(message, optional, tag = "1")]
    pub rules: Option<ChatRules>,
}
