//! The rows of erasure.

/// A person has been erased.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Erased {
    /// When it was ordered, in Unix milliseconds.
    #[prost(uint64, tag = "1")]
    pub at_ms: u64,
    /// Whether the person's messages and files are deleted too.
    #[prost(bool, tag = "2")]
    pub messages: bool,
}
