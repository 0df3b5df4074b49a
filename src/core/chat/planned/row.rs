//! The rows of what people have begun or put off: drafts, messages that are sent later, reminders. Shapes only.

use crate::rows::{Extras, File};

/// What somebody was writing in a conversation.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Draft {
    /// The text.
    #[prost(string, tag = "1")]
    pub body: String,
    /// When it was kept, in Unix milliseconds.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
}

/// A message that is sent later, or a reminder of one that is there.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Planned {
    /// Its conversation.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// A reminder: the place of the message that it is of; 0: a text is sent.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The text that is sent.
    #[prost(string, tag = "3")]
    pub body: String,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "4")]
    pub at_ms: u64,
    /// Its time has come, and it waits for whoever planned it: a reminder, or a text that was refused.
    #[prost(bool, tag = "5")]
    pub due: bool,
    /// Why the text was refused: a stable code.
    #[prost(string, tag = "6")]
    pub refused: String,
}

/// What a scheduled message has beside its text.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PlanContent {
    /// Its files, in their order.
    #[prost(message, repeated, tag = "1")]
    pub files: Vec<File>,
    /// Its quote, mentions and request to confirm.
    #[prost(message, optional, tag = "2")]
    pub extras: Option<Extras>,
    /// It is a reply that is also sent to the channel.
    #[prost(bool, tag = "3")]
    pub also_to_channel: bool,
    /// How often the scheduled message was edited. Ignored in commands.
    #[prost(uint64, tag = "4")]
    pub edits: u64,
}
