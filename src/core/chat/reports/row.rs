//! The rows of reported messages.

/// Why somebody reports a message.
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
pub enum ReportReason {
    /// Something else: the text says what.
    Other = 0,
    /// It insults or threatens somebody.
    Abuse = 1,
    /// It is advertising, or the same again and again.
    Spam = 2,
    /// It tells what does not belong here.
    Confidential = 3,
}

/// A message that somebody has reported.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Report {
    /// The report's id.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// Where the message lies: in a channel or a thread.
    #[prost(fixed64, tag = "2")]
    pub stream: u64,
    /// Its place there.
    #[prost(uint64, tag = "3")]
    pub seq: u64,
    /// The channel whose managers decide.
    #[prost(fixed64, tag = "4")]
    pub channel: u64,
    /// The message's id.
    #[prost(fixed64, tag = "5")]
    pub message: u64,
    /// Who wrote it.
    #[prost(fixed64, tag = "6")]
    pub author: u64,
    /// Who reported it. The author never learns of it.
    #[prost(fixed64, tag = "7")]
    pub reporter: u64,
    /// Why.
    #[prost(enumeration = "ReportReason", tag = "8")]
    pub reason: i32,
    /// What else there was to say.
    #[prost(string, tag = "9")]
    pub text: String,
    /// What the message said then; empty once it is decided.
    #[prost(string, tag = "10")]
    pub body: String,
    /// When it was reported, in Unix milliseconds.
    #[prost(uint64, tag = "11")]
    pub created_ms: u64,
    /// When it was decided, in Unix milliseconds; 0: not yet.
    #[prost(uint64, tag = "12")]
    pub decided_ms: u64,
    /// By whom.
    #[prost(fixed64, tag = "13")]
    pub decider: u64,
    /// The message was deleted for it.
    #[prost(bool, tag = "14")]
    pub deleted: bool,
    /// Until when the author was kept out for it, in Unix milliseconds; 0: not at all.
    #[prost(uint64, tag = "15")]
    pub suspended_until_ms: u64,
}
