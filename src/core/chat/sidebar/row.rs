//! The rows of how somebody arranges the list of conversations. Shapes only.

/// What a section of the list holds.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    prost::Enumeration,
    serde::Serialize,
    serde::Deserialize,
    utoipa::ToSchema,
)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum SectionKind {
    /// What somebody put there, under a name of one's own.
    Own = 0,
    /// What somebody wants at hand.
    Favourites = 1,
    /// Direct conversations that are nowhere else.
    Direct = 2,
    /// Channels that are nowhere else.
    Channels = 3,
}

/// How somebody arranges the list of conversations.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Sidebar {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// The sections, in their order.
    #[prost(message, repeated, tag = "2")]
    pub sections: Vec<Section>,
}

/// A section of the list.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Section {
    /// What it holds.
    #[prost(enumeration = "SectionKind", tag = "1")]
    pub kind: i32,
    /// Its name; only one's own have one.
    #[prost(string, tag = "2")]
    pub name: String,
    /// Only its heading is shown.
    #[prost(bool, tag = "3")]
    pub folded: bool,
    /// The conversations that somebody put there. One that somebody has left may be among them: it has its place when one comes back.
    #[prost(fixed64, repeated, tag = "4")]
    pub channels: Vec<u64>,
}

/// From which message on somebody wants to read a conversation again. The read mark stays where it is: as soon as it moves this is over.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct UnreadFrom {
    /// The first message.
    #[prost(uint64, tag = "1")]
    pub seq: u64,
    /// The read mark at that time.
    #[prost(uint64, tag = "2")]
    pub read_seq: u64,
}
