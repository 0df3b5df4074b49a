//! The rows of threads: which message one answers, who wrote there lately, who follows it. Shapes only.

/// A thread: the answers to one message. Its messages lie where those of a channel lie, under the thread's id.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Thread {
    /// The channel of the message that it answers.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// That message's place there.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// Who wrote in it last, the latest first.
    #[prost(fixed64, repeated, tag = "3")]
    pub people: Vec<u64>,
}

/// Somebody follows a thread.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Following {
    /// The newest sequence number read.
    #[prost(uint64, tag = "1")]
    pub read_seq: u64,
    /// Without being notified of answers.
    #[prost(bool, tag = "2")]
    pub quiet: bool,
}
