//! The commands that report messages and decide reports.

/// Report a message to those who look after its channel. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ReportMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// Why.
    #[prost(enumeration = "crate::rows::ReportReason", tag = "3")]
    pub reason: i32,
    /// What else there is to say.
    #[prost(string, tag = "4")]
    pub text: String,
}

/// Decide what follows from a report, and from all others of the same message. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct DecideReport {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub report: u64,
    /// The message is deleted.
    #[prost(bool, tag = "2")]
    pub delete: bool,
    /// Its author is kept out of the channel for so many seconds; 0: not.
    #[prost(uint64, tag = "3")]
    pub suspend_seconds: u64,
}

/// Whoever reported a message has seen that it was looked at. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct CloseReport {
    /// Which report.
    #[prost(fixed64, tag = "1")]
    pub report: u64,
}
