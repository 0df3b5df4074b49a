//! The row of slow mode.

/// When somebody last wrote in a channel with slow mode.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct LastSent {
    /// In Unix milliseconds.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
}
