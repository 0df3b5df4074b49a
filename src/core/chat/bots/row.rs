//! The row of a bot that has a token instead of a password. Shape only.

/// A bot whose token does not expire, and which sees the channels that an administrator named and nothing else.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Bot {
    /// Who gave it its token; 0: the operator.
    #[prost(fixed64, tag = "1")]
    pub creator: u64,
    /// When it got the present one, or was ended, in Unix milliseconds.
    #[prost(uint64, tag = "2")]
    pub changed_ms: u64,
    /// When it was last used, in Unix milliseconds, to the hour; 0: never.
    #[prost(uint64, tag = "3")]
    pub used_ms: u64,
}
