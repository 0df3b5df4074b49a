//! What people put on messages: reactions, pins, and the marks that are only for oneself.

use crate::command::{CastVote, ClosePoll, Command, ConfirmMessage, MarkUnread, OpenThread, ReportMessage};

impl Command {
    /// Where the message is that it puts something on, if it does: on the other side of a fork that place may be another message's.
    pub(crate) const fn message_put_on(&mut self) -> Option<(&mut u64, &mut u64)> {
        match self {
            Self::OpenThread(OpenThread { channel, seq })
            | Self::React(React { channel, seq, .. })
            | Self::PinMessage(PinMessage { channel, seq, .. })
            | Self::SaveMessage(SaveMessage { channel, seq, .. })
            | Self::ConfirmMessage(ConfirmMessage { channel, seq })
            | Self::CastVote(CastVote { channel, seq, .. })
            | Self::ClosePoll(ClosePoll { channel, seq })
            | Self::ReportMessage(ReportMessage { channel, seq, .. })
            | Self::MarkUnread(MarkUnread { channel, seq }) => Some((channel, seq)),
            Self::PressButton(c) => Some((&mut c.channel, &mut c.seq)),
            Self::UpdateActions(c) => Some((&mut c.channel, &mut c.seq)),
            _ => None,
        }
    }
}

/// React to a message, or take the reaction back. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct React {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// To which message.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// With what: a single emoji.
    #[prost(string, tag = "3")]
    pub emoji: String,
    /// It is taken back.
    #[prost(bool, tag = "4")]
    pub back: bool,
}

/// Pin a message in its channel, or unpin it. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct PinMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// It is unpinned.
    #[prost(bool, tag = "3")]
    pub back: bool,
}

/// Save a message for oneself, or forget that. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SaveMessage {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// Which.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// It is forgotten.
    #[prost(bool, tag = "3")]
    pub back: bool,
}
