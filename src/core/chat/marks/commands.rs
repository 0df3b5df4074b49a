//! What people put on messages: reactions, pins, and the marks that are only for oneself.

/// React to a message, or take the reaction back. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct React {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// To which message.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// With what: a single emoji.
    #[prost(string, tag = "3")]
    pub emoji: String,
    /// It is taken back.
    #[prost(bool, tag = "4")]
    pub back: bool,
}

/// Pin a message in its channel, or unpin it. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct PinMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// It is unpinned.
    #[prost(bool, tag = "3")]
    pub back: bool,
}

/// Save a message for oneself, or forget that. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SaveMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// It is forgotten.
    #[prost(bool, tag = "3")]
    pub back: bool,
}
