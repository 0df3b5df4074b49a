//! The command that suspends a member.

/// Keep somebody out of a channel for a time, or let it come back before. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SuspendMember {
    /// From where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Whom.
    #[prost(fixed64, tag = "2")]
    pub user: u64,
    /// For how long from now on; 0: it may come back.
    #[prost(uint64, tag = "3")]
    pub seconds: u64,
}
