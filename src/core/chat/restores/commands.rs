//! What a restore brings back of a message beside its text, and the checklist that a whole restore leaves. Shapes only.

use crate::command::facts::{Facts, Late, calls, facts, file, highest};
use crate::command::{NoteRestore, RestoreMessages, RestoredBy, RestoredMessage, RestoredVote};
use crate::ids::ChannelId;
use crate::rows::{Extras, File, Pin, Reaction, Transcript, Vote};

/// Everything that a message had beside its text.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RestoredContent {
    /// Its files. Their contents are in the blob store already.
    #[prost(message, repeated, tag = "1")]
    pub files: Vec<File>,
    /// Quote, mentions, source and receipt.
    #[prost(message, optional, tag = "2")]
    pub extras: Option<Extras>,
    /// The count of each emoji.
    #[prost(message, repeated, tag = "3")]
    pub emoji: Vec<Reaction>,
    /// Who reacted.
    #[prost(message, repeated, tag = "4")]
    pub reactions: Vec<RestoredReaction>,
    /// Who confirmed it.
    #[prost(message, repeated, tag = "5")]
    pub receipts: Vec<RestoredReceipt>,
    /// Its pin.
    #[prost(message, optional, tag = "6")]
    pub pin: Option<Pin>,
    /// Its edit history, the oldest first.
    #[prost(message, repeated, tag = "7")]
    pub versions: Vec<RestoredVersion>,
    /// The messages that it forwarded as one.
    #[prost(message, optional, tag = "11")]
    pub transcript: Option<Transcript>,
    /// The votes in its poll. Level 6.
    #[prost(message, repeated, tag = "12")]
    pub votes: Vec<RestoredVote>,
}

/// The reactions of one user to a message.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RestoredReaction {
    /// The user.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// A bit for each emoji, by [`Reaction::slot`].
    #[prost(uint32, tag = "2")]
    pub slots: u32,
}

/// One user's confirmation of a message.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RestoredReceipt {
    /// The user.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
}

/// An earlier text of a message.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RestoredVersion {
    /// The version that had it.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// The text.
    #[prost(string, tag = "2")]
    pub body: String,
    /// When it was written, in Unix milliseconds.
    #[prost(uint64, tag = "3")]
    pub at_ms: u64,
}

/// A task on the checklist of a restore.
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
pub enum RestoreTask {
    /// Give bots new tokens.
    BotTokens = 1,
    /// Have users link their phones again.
    Phones = 2,
    /// Install a certificate, or distribute the new CA certificate.
    Certificate = 3,
    /// Add a standby.
    Standby = 4,
}

/// Take a task off the checklist.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct DismissRestoreTask {
    /// Which.
    #[prost(enumeration = "RestoreTask", tag = "1")]
    pub task: i32,
}

pub(crate) fn note(NoteRestore { backup: _, index: _, at_ms: _, by, new_ca }: &NoteRestore) -> Facts {
    let level = if *new_ca { 5 } else { 3 };
    facts("note_restore", level.max(highest(by, |RestoredBy { actor: _, name: _ }| 4)), Late::Gone)
}

/// If it comes late it is dropped: the admin sees that the messages are not back, and the backup still has them.
pub(crate) fn messages(command: &RestoreMessages) -> Facts {
    let RestoreMessages { channel, as_of_ms: _, backup: _, overwrite: _, messages } = command;
    let level = highest(messages, |RestoredMessage { seq: _, id: _, body: _, content: had }| highest(had, content));
    Facts { channel: Some(ChannelId(*channel)), ..facts("restore_messages", 3.max(level), Late::Gone) }
}

fn content(shape: &RestoredContent) -> u32 {
    let RestoredContent { files, extras, emoji, reactions, receipts, pin, versions, transcript, votes } = shape;
    let parts = [
        highest(files, file),
        highest(
            extras,
            |Extras { quote: _, forwarded: _, calls: called, receipt: _, confirmed: _, data: _, automatic: _ }| {
                highest(called, calls)
            },
        ),
        highest(emoji, |Reaction { emoji: _, count: _, slot: _ }| 5),
        highest(reactions, |RestoredReaction { user: _, slots: _ }| 5),
        highest(receipts, |RestoredReceipt { user: _, at_ms: _ }| 5),
        highest(pin, |Pin { seq: _, user: _, at_ms: _ }| 5),
        highest(versions, |RestoredVersion { version: _, body: _, at_ms: _ }| 5),
        highest(votes, |RestoredVote { user: _, vote: Vote { choices: _, note: _, at_ms: _, order: _ } }| 6),
        highest(transcript, crate::chat::transcripts::commands::transcript),
    ];
    parts.into_iter().fold(5, u32::max)
}

pub(crate) const fn dismiss(DismissRestoreTask { task: _ }: &DismissRestoreTask) -> Facts {
    facts("dismiss_restore_task", 5, Late::Gone)
}
