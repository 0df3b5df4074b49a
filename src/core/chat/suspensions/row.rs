//! The row of a suspended member.

/// Somebody who is kept out of a channel for a time. When that is over the row stays until the person is back: it is what lets it in.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Suspension {
    /// Until when, in Unix milliseconds.
    #[prost(uint64, tag = "1")]
    pub until_ms: u64,
    /// By whom.
    #[prost(fixed64, tag = "2")]
    pub by: u64,
    /// Since when, in Unix milliseconds.
    #[prost(uint64, tag = "3")]
    pub since_ms: u64,
}
