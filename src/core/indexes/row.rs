//! The rows of the indexes, and the command that builds them. Shapes only.

/// One entry of a list. The list's line in [`crate::records`] says what the fields hold.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Message)]
pub struct IndexEntry {
    /// Orders the list.
    #[prost(uint64, tag = "1")]
    pub rank: u64,
    /// Usually a channel or thread.
    #[prost(fixed64, tag = "2")]
    pub id: u64,
    /// Usually a message's `seq`.
    #[prost(uint64, tag = "3")]
    pub detail: u64,
}

/// Consecutive entries of a list.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct IndexPage {
    /// In ascending order.
    #[prost(message, repeated, tag = "1")]
    pub entries: Vec<IndexEntry>,
    /// In a list's last page: no other page has this rank or a higher one.
    #[prost(uint64, tag = "2")]
    pub floor: u64,
}

/// How far the indexes are built.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct IndexProgress {
    /// The encoded key of the last indexed row; empty when all are indexed.
    #[prost(bytes = "vec", tag = "1")]
    pub last_key: Vec<u8>,
    /// How many rows the build has indexed.
    #[prost(uint64, tag = "2")]
    pub rows: u64,
}

/// Index the next rows of older data.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct BuildIndexes {
    /// How many rows, at most.
    #[prost(uint32, tag = "1")]
    pub rows: u32,
}
