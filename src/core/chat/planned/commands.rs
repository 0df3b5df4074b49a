//! What people have begun or put off: drafts, messages that are sent later, reminders.

/// Keep what one is writing in a conversation; an empty text: nothing. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SaveDraft {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The text.
    #[prost(string, tag = "2")]
    pub body: String,
    /// When the draft was kept that this text goes on from; 0: there was none. Absent: whatever is there is replaced.
    #[prost(uint64, optional, tag = "3")]
    pub seen_ms: Option<u64>,
}

/// Send a message later, or be reminded of one. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Plan {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The message to be reminded of; 0: the text is to be sent.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The text.
    #[prost(string, tag = "3")]
    pub body: String,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "4")]
    pub at_ms: u64,
}

/// The time of something planned has come, or it is not wanted any more. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct EndPlan {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub plan: u64,
    /// It stays for whoever planned it to see: a reminder, or a text that was refused.
    #[prost(bool, tag = "2")]
    pub due: bool,
    /// Why the text was refused: a stable code.
    #[prost(string, tag = "3")]
    pub refused: String,
}
