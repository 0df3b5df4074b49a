//! The rows of retention, legal holds and preservation. Times are Unix milliseconds.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::rows::{Extras, File, PressInput, Transcript};

/// How long messages are kept.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RetentionPeriods {
    /// Messages expire at this age. 0: never.
    #[prost(uint32, tag = "1")]
    pub delete_after_days: u32,
    /// Whatever is edited, deleted or expires is preserved until its message has this age. 0: nothing is.
    #[prost(uint32, tag = "2")]
    pub preserve_days: u32,
}

/// The periods of a target, with a change that takes effect later. `None` inherits the periods.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Schedule {
    /// In effect before `from_ms`.
    #[prost(message, optional, tag = "1")]
    pub earlier: Option<RetentionPeriods>,
    /// In effect from then on.
    #[prost(message, optional, tag = "2")]
    pub periods: Option<RetentionPeriods>,
    /// 0 for a change that took effect immediately.
    #[prost(uint64, tag = "3")]
    pub from_ms: u64,
}

/// The policy of a target.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Policy {
    /// Several if sites changed it concurrently. The longest periods then apply.
    #[prost(message, repeated, tag = "1")]
    pub schedules: Vec<Schedule>,
    /// When it was last changed.
    #[prost(uint64, tag = "2")]
    pub changed_ms: u64,
}

/// A legal hold. It has only IDs and times, because branches receive it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Hold {
    /// Its conversations, sorted.
    #[prost(fixed64, repeated, tag = "1")]
    pub channels: Vec<u64>,
    /// Its people, sorted.
    #[prost(fixed64, repeated, tag = "2")]
    pub users: Vec<u64>,
    /// It covers messages from this time on.
    #[prost(uint64, tag = "3")]
    pub from_ms: u64,
    /// It covers messages before this time. 0: without an end.
    #[prost(uint64, tag = "4")]
    pub until_ms: u64,
    /// When it was placed, extended or released.
    #[prost(uint64, tag = "5")]
    pub changed_ms: u64,
    /// Whether it has been released.
    #[prost(bool, tag = "6")]
    pub released: bool,
}

/// What only trusted sites know of a hold.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct HoldNote {
    /// The name of the matter.
    #[prost(string, tag = "1")]
    pub name: String,
    /// Why it was placed.
    #[prost(string, tag = "2")]
    pub reason: String,
    /// Who placed it; 0: the operator.
    #[prost(fixed64, tag = "3")]
    pub officer: u64,
    /// When that was.
    #[prost(uint64, tag = "4")]
    pub placed_ms: u64,
}

/// What a [`Preserved`] row records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum PreservedKind {
    /// A version of a message.
    Version = 0,
    /// An answer to a poll that is not anonymous. The body is its note.
    Vote = 1,
    /// A press of a button. The body is the bot's notice.
    Press = 2,
    /// The author joined the conversation.
    Joined = 3,
    /// The author left the conversation.
    Left = 4,
    /// A user's reactions. The body has the emoji.
    Reaction = 5,
    /// The author confirmed the message.
    Confirmation = 6,
    /// The author pinned the message.
    Pin = 7,
    /// The author reported the message. The body is their comment, and `choices` the reason.
    Report = 8,
    /// The author decided a report. `choices` is 1 if the message was deleted for it.
    ReportDecision = 9,
    /// The result of a closed anonymous poll. The body has the counts, separated by spaces.
    PollResult = 10,
    /// The body is the conversation's name until the author changed it.
    Name = 11,
    /// The same for its topic.
    Topic = 12,
    /// The file is the conversation's picture until then.
    Picture = 13,
    /// The body has the author's display name and username until then, on a line each. It belongs to no conversation.
    PersonName = 14,
}

impl PreservedKind {
    /// Whether it is about a conversation or a person, and not about a message.
    #[must_use]
    pub const fn is_change(self) -> bool {
        matches!(self, Self::Joined | Self::Left | Self::Name | Self::Topic | Self::Picture | Self::PersonName)
    }
}

/// Why something left the chat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum Removal {
    /// A newer version replaced it.
    Edited = 0,
    /// Its message was deleted.
    Deleted = 1,
    /// Its message expired.
    Expired = 2,
}

/// Evidence that has left the chat. Only e-discovery reads it.
#[derive(Clone, PartialEq, prost::Message)]
pub struct Preserved {
    /// What it records.
    #[prost(enumeration = "PreservedKind", tag = "1")]
    pub kind: i32,
    /// The ID of the message; for any other change, an ID with its time.
    #[prost(fixed64, tag = "2")]
    pub message: u64,
    /// For a reply: the ID of its thread's root.
    #[prost(fixed64, tag = "3")]
    pub root: u64,
    /// Who wrote, voted, pressed, reacted, joined or left.
    #[prost(fixed64, tag = "4")]
    pub author: u64,
    /// When the message was sent.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// When this version was written.
    #[prost(uint64, tag = "6")]
    pub written_ms: u64,
    /// The text.
    #[prost(string, tag = "7")]
    pub body: String,
    /// Its files. Each counts as a reference to the stored content.
    #[prost(message, repeated, tag = "8")]
    pub files: Vec<File>,
    /// Its files whose content never reached this site, or has been lost.
    #[prost(message, repeated, tag = "9")]
    pub absent_files: Vec<File>,
    /// Mentions, source, and the data of a poll, voice message or buttons. The quote is a message ID.
    #[prost(message, optional, tag = "10")]
    pub extras: Option<Extras>,
    /// The messages that it forwarded as one.
    #[prost(message, optional, tag = "11")]
    pub transcript: Option<Transcript>,
    /// For a vote: a bit per option.
    #[prost(uint32, tag = "12")]
    pub choices: u32,
    /// For a press: the button and the values of its form.
    #[prost(message, optional, tag = "13")]
    pub press: Option<PressInput>,
    /// Why it left the chat.
    #[prost(enumeration = "Removal", tag = "14")]
    pub removal: i32,
    /// Who removed it; 0: the server or its operator.
    #[prost(fixed64, tag = "15")]
    pub removed_by: u64,
    /// When it was removed at the site that preserved it first.
    #[prost(uint64, tag = "16")]
    pub removed_ms: u64,
    /// Its message expired before the end of its period. It is covered until then.
    #[prost(bool, tag = "17")]
    pub is_early: bool,
    /// When anything of its message was last written, if only that brings it into a hold's span. Format 6.
    #[prost(uint64, tag = "18")]
    pub active_ms: u64,
}

/// What a private channel without people of its own was created as. Of two values, the later variant applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, prost::Enumeration)]
#[repr(i32)]
pub enum Origin {
    /// Nothing is recorded, so its row decides.
    Unrecorded = 0,
    /// A channel.
    Channel = 1,
    /// It had lost all members before origins were recorded.
    Unknown = 2,
    /// A group message.
    Group = 3,
}

/// The facts about a conversation that decide its coverage, and that its row can lose.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Lineage {
    /// What it was created as.
    #[prost(enumeration = "Origin", tag = "1")]
    pub origin: i32,
    /// The conversations whose imported history it holds, sorted.
    #[prost(fixed64, repeated, tag = "2")]
    pub continues: Vec<u64>,
}

/// Messages of a channel that are kept as evidence, because they expired before the end of their period.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct EarlyExpiry {
    /// The number of preserved records.
    #[prost(uint64, tag = "1")]
    pub records: u64,
    /// When the newest of those messages was sent.
    #[prost(uint64, tag = "2")]
    pub newest_ms: u64,
}

/// What has been removed under one policy.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Removals {
    /// Expired messages.
    #[prost(uint64, tag = "1")]
    pub messages: u64,
    /// When the oldest of them was sent.
    #[prost(uint64, tag = "2")]
    pub oldest_ms: u64,
    /// When the newest was.
    #[prost(uint64, tag = "3")]
    pub newest_ms: u64,
    /// Discarded evidence.
    #[prost(uint64, tag = "4")]
    pub discarded: u64,
    /// The periods in effect.
    #[prost(message, required, tag = "5")]
    pub periods: RetentionPeriods,
}

/// Which messages of a channel and its threads have expired: those within both bounds. It only rises.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Floor {
    /// The highest expired ID from each site of origin.
    #[prost(btree_map = "uint64, fixed64", tag = "1")]
    pub marks: BTreeMap<u64, u64>,
    /// Only messages that were sent before this time have expired.
    #[prost(uint64, tag = "2")]
    pub before_ms: u64,
}

/// How much of a channel or thread has been removed.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Trimmed {
    /// Up to this `seq` there are no rows, except the stubs that are roots of threads.
    #[prost(uint64, tag = "1")]
    pub seq: u64,
    /// The highest ID of a root whose thread was removed.
    #[prost(fixed64, tag = "2")]
    pub root: u64,
    /// The highest `seq` in those threads. If a late reply revives one, it continues above.
    #[prost(uint64, tag = "3")]
    pub reply_seq: u64,
}

/// This site's state of retention. It exists from the first policy, hold or floor on.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RetentionState {
    /// The latest plausible reading of the clock. 0: none yet.
    #[prost(uint64, tag = "1")]
    pub verified_ms: u64,
    /// The state is from a backup or a forced takeover, and no admin has confirmed its policies since.
    #[prost(bool, tag = "2")]
    pub restored: bool,
    /// When the last complete run began. 0: a run is due.
    #[prost(uint64, tag = "3")]
    pub run_ms: u64,
    /// The log index at which messages were last purged.
    #[prost(uint64, tag = "4")]
    pub purge_index: u64,
    /// How many messages have been purged.
    #[prost(uint64, tag = "5")]
    pub purged: u64,
    /// The number of [`Preserved`] rows.
    #[prost(uint64, tag = "6")]
    pub preserved: u64,
    /// When a run was last requested, or this row was created.
    #[prost(uint64, tag = "7")]
    pub requested_ms: u64,
    /// When the data was last found to be from an older copy. Records from before then may be missing. Format 6.
    #[prost(uint64, tag = "8")]
    pub restored_ms: u64,
}

/// A scope that this site stores although it is outside its zone.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Eviction {
    /// When that was noticed.
    #[prost(uint64, tag = "1")]
    pub since_ms: u64,
    /// The sites that existed then, as a mask. A later one may never have received the scope.
    #[prost(uint64, tag = "2")]
    pub sites: u64,
    /// Erasing has begun.
    #[prost(bool, tag = "3")]
    pub started: bool,
}
