//! The rows of what people put on messages: reactions, pins, and the marks that are only for oneself. Shapes only.

/// How many people reacted to a message, by emoji, in the order in which they came.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Reactions {
    /// The emoji.
    #[prost(message, repeated, tag = "1")]
    pub emoji: Vec<Reaction>,
}

/// How many people reacted with one emoji.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Reaction {
    /// The emoji, as the first of them wrote it.
    #[prost(string, tag = "1")]
    pub emoji: String,
    /// How many people.
    #[prost(uint32, tag = "2")]
    pub count: u32,
    /// Which bit of [`Reactor::slots`] stands for it.
    #[prost(uint32, tag = "3")]
    pub slot: u32,
}

/// What one person reacted to a message with.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Reactor {
    /// A bit for each emoji.
    #[prost(uint32, tag = "1")]
    pub slots: u32,
}

/// What there is in a channel beside its messages: read with every page of them, so that the rest is only looked for where there is some.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ChannelMarks {
    /// How many messages have reactions.
    #[prost(uint64, tag = "1")]
    pub reacted: u64,
    /// The pinned messages, in the order in which they were pinned.
    #[prost(message, repeated, tag = "2")]
    pub pins: Vec<Pin>,
    /// How many messages have a thread.
    #[prost(uint64, tag = "3")]
    pub threads: u64,
    /// How many messages have something beside text and files.
    #[prost(uint64, tag = "4")]
    pub extras: u64,
    /// Slow mode: each person may write once in so many seconds; 0: as often as one likes.
    #[prost(uint32, tag = "5")]
    pub slow_seconds: u32,
}

/// A pinned message.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Pin {
    /// Its place in the channel.
    #[prost(uint64, tag = "1")]
    pub seq: u64,
    /// Who pinned it.
    #[prost(fixed64, tag = "2")]
    pub user: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "3")]
    pub at_ms: u64,
}

/// A message that somebody has saved.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Saved {
    /// The channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The message's place there.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The id of the record that saved it: the list goes by it.
    #[prost(fixed64, tag = "3")]
    pub order: u64,
}

/// How many messages somebody has saved.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SavedCount {
    /// So many.
    #[prost(uint32, tag = "1")]
    pub messages: u32,
}
