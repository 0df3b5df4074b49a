//! Messages and read marks: what happens all day long.

use bytes::Bytes;

use crate::rows::{Calls, Extras, File};

/// Send a message.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SendMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The sender's own id for it (a UUID, 16 bytes): a resend returns the first message.
    #[prost(bytes = "bytes", tag = "2")]
    pub client_id: Bytes,
    /// Markdown; may be empty when there are files.
    #[prost(string, tag = "3")]
    pub body: String,
    /// The files, whose contents every node that has to has already. Level 4.
    #[prost(message, repeated, tag = "4")]
    pub files: Vec<File>,
    /// What it has beside them: whom it calls, what it quotes. Level 4.
    #[prost(message, optional, tag = "5")]
    pub extras: Option<Extras>,
}

/// Change a message's text.
#[derive(Clone, PartialEq, prost::Message)]
pub struct EditMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The version the author saw.
    #[prost(uint32, tag = "3")]
    pub version: u32,
    /// The new Markdown.
    #[prost(string, tag = "4")]
    pub body: String,
    /// Whom it calls; absent: those whom it called before. Level 4.
    #[prost(message, optional, tag = "5")]
    pub calls: Option<Calls>,
}

/// Take a message's text away.
#[derive(Clone, PartialEq, prost::Message)]
pub struct DeleteMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The version the deleter saw.
    #[prost(uint32, tag = "3")]
    pub version: u32,
}

/// Note how far the actor has read, in several channels at once.
#[derive(Clone, PartialEq, prost::Message)]
pub struct MarkRead {
    /// The marks.
    #[prost(message, repeated, tag = "1")]
    pub marks: Vec<ReadMark>,
}

/// How far one channel was read.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ReadMark {
    /// Which channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The newest sequence number read.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
}
