//! The rows of files: which ones a message has, how often each content is referred to, how much room people use. Shapes only.

/// A file as a message has it. Its content lies in the blob store.
#[derive(Clone, PartialEq, Eq, Hash, prost::Message)]
pub struct File {
    /// The BLAKE3 of its content, 32 bytes.
    #[prost(bytes = "bytes", tag = "1")]
    pub hash: bytes::Bytes,
    /// What its sender calls it.
    #[prost(string, tag = "2")]
    pub name: String,
    /// Its media type, as found in its content.
    #[prost(string, tag = "3")]
    pub media_type: String,
    /// Its length.
    #[prost(uint64, tag = "4")]
    pub bytes: u64,
    /// Of a picture: points from left to right, as it is shown; 0: it is none.
    #[prost(uint32, tag = "5")]
    pub width: u32,
    /// Of a picture: points from top to bottom.
    #[prost(uint32, tag = "6")]
    pub height: u32,
    /// Of a picture: what stands there until it has arrived, a few colours.
    #[prost(bytes = "bytes", tag = "7")]
    pub placeholder: bytes::Bytes,
}

/// The files of a message, in their order.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Files {
    /// They.
    #[prost(message, repeated, tag = "1")]
    pub files: Vec<File>,
}

/// The picture of a person or a channel. Without a hash somebody has taken it away.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Picture {
    /// The BLAKE3 of its content, 32 bytes.
    #[prost(bytes = "bytes", tag = "1")]
    pub hash: bytes::Bytes,
    /// Its length.
    #[prost(uint64, tag = "2")]
    pub bytes: u64,
    /// When somebody chose it or took it away, in Unix milliseconds.
    #[prost(uint64, tag = "3")]
    pub changed_ms: u64,
}

/// A content that somebody refers to.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Blob {
    /// Its BLAKE3, 32 bytes.
    #[prost(bytes = "bytes", tag = "1")]
    pub hash: bytes::Bytes,
    /// Its length.
    #[prost(uint64, tag = "2")]
    pub bytes: u64,
    /// How many files of messages and pictures of people and channels have it.
    #[prost(uint64, tag = "3")]
    pub uses: u64,
}

/// How much there is of some files.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct FileUsage {
    /// How many.
    #[prost(uint64, tag = "1")]
    pub files: u64,
    /// Their bytes.
    #[prost(uint64, tag = "2")]
    pub bytes: u64,
}

/// What the organisation allows of files. A limit of 0: there is none.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct FileRules {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// Bytes of one file.
    #[prost(uint64, tag = "2")]
    pub file_bytes_max: u64,
    /// Bytes of one person's files.
    #[prost(uint64, tag = "3")]
    pub person_bytes_max: u64,
    /// Bytes of all contents together.
    #[prost(uint64, tag = "4")]
    pub all_bytes_max: u64,
    /// Where and with which camera a picture was taken goes from the originals, too.
    #[prost(bool, tag = "5")]
    pub strip_originals: bool,
}
