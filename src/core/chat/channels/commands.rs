//! The command that appoints a channel manager.

/// Give a channel a manager that nobody manages any more.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SetManager {
    /// Which channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which of its members.
    #[prost(fixed64, tag = "2")]
    pub user: u64,
}
