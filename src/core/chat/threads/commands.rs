//! Threads: answers to a message.

/// Open the thread of a message; the existing one, when there is one.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct OpenThread {
    /// Where the message is.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Its place there.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
}

/// Follow a thread, or do not any more.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct FollowThread {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub thread: u64,
    /// It is followed from now on.
    #[prost(bool, tag = "2")]
    pub follow: bool,
    /// Without being notified of answers.
    #[prost(bool, tag = "3")]
    pub quiet: bool,
}
