//! What is allowed of files, and pictures of people and channels.

use crate::rows::{File, FileRules};

/// Change what the organisation allows of files: the whole of it, as it is to be. Its version is the one the editor saw.
#[derive(Clone, PartialEq, prost::Message)]
pub struct UpdateFileRules {
    /// What it is to be.
    #[prost(message, optional, tag = "1")]
    pub rules: Option<FileRules>,
}

/// Choose the picture of a person or a channel, or take it away.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SetPicture {
    /// The person or the channel.
    #[prost(fixed64, tag = "1")]
    pub of: u64,
    /// It is a channel.
    #[prost(bool, tag = "2")]
    pub is_channel: bool,
    /// The picture; absent: there is to be none.
    #[prost(message, optional, tag = "3")]
    pub file: Option<File>,
}

/// Remove stored files from where they are used. Every node then frees the space of all deleted files at once, also when the list is empty.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RemoveFiles {
    /// Where the files are.
    #[prost(message, repeated, tag = "1")]
    pub places: Vec<FilePlace>,
}

/// One use of a stored file.
#[derive(Clone, PartialEq, prost::Message)]
pub struct FilePlace {
    /// The channel or thread of the message; for a picture, its user or channel; for a scheduled message, its author.
    #[prost(fixed64, tag = "1")]
    pub of: u64,
    /// The message's sequence number, or the ID of the scheduled message; 0: a picture.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The BLAKE3 of the content, 32 bytes.
    #[prost(bytes = "bytes", tag = "3")]
    pub hash: bytes::Bytes,
}
