//! The steps of a merge. They name messages by ID, so they mean the same in every history.

use crate::assistants::row::Case;
use crate::chat::readers::row::ReaderChange;
use crate::command::RestoredContent;
use crate::erasure::progress::FormerIdentity;
use crate::retention::row::RetentionPeriods;
use crate::rows::{Addition, Calls, Channel, Message, User};

/// One step of a merge of lost history. Level 7.
#[derive(Clone, PartialEq, prost::Message)]
pub struct MergeHistory {
    /// The step.
    #[prost(oneof = "Step", tags = "1, 2, 3, 4")]
    pub step: Option<Step>,
}

/// The steps of a merge. Repeating one adds nothing.
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Step {
    /// Write an audit record.
    #[prost(message, tag = "1")]
    Note(MergeNote),
    /// Create accounts that cannot sign in.
    #[prost(message, tag = "2")]
    People(MergePeople),
    /// Create a conversation.
    #[prost(message, tag = "3")]
    Conversation(MergeConversation),
    /// Append, edit and delete messages.
    #[prost(message, tag = "4")]
    Messages(MergeMessages),
}

/// The start or the end of a merge.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct MergeNote {
    /// The backup's name, or the directory.
    #[prost(string, tag = "1")]
    pub source: String,
    /// The fingerprint of the backup's signer; empty for a directory.
    #[prost(string, tag = "2")]
    pub signer: String,
    /// Present at the end.
    #[prost(message, optional, tag = "3")]
    pub result: Option<MergeResult>,
}

/// What a merge has done.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct MergeResult {
    /// Added messages.
    #[prost(uint64, tag = "1")]
    pub messages: u64,
    /// Edited messages.
    #[prost(uint64, tag = "2")]
    pub edits: u64,
    /// Deleted messages.
    #[prost(uint64, tag = "3")]
    pub deletions: u64,
    /// The source has something that could not be merged yet.
    #[prost(bool, tag = "4")]
    pub keep_source: bool,
}

/// Accounts of the lost history.
#[derive(Clone, PartialEq, prost::Message)]
pub struct MergePeople {
    /// Only their ID, names, language, role and creation time are used.
    #[prost(message, repeated, tag = "1")]
    pub users: Vec<User>,
    /// The erased people among them, or among the accounts that exist.
    #[prost(message, repeated, tag = "2")]
    pub erased: Vec<MergedErasure>,
}

/// A person whom either history has erased. It changes only an account that has no name any more.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct MergedErasure {
    /// The person.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// Their messages are erased too.
    #[prost(bool, tag = "2")]
    pub messages: bool,
    /// Their names, if evidence needs them.
    #[prost(message, optional, tag = "3")]
    pub identity: Option<FormerIdentity>,
}

/// A conversation of the lost history.
#[derive(Clone, PartialEq, prost::Message)]
pub struct MergeConversation {
    /// Its row.
    #[prost(message, required, tag = "1")]
    pub channel: Channel,
    /// Its managers.
    #[prost(fixed64, repeated, tag = "2")]
    pub managers: Vec<u64>,
    /// Its other members.
    #[prost(fixed64, repeated, tag = "3")]
    pub members: Vec<u64>,
    /// Its own retention periods. They cannot be shorter than the default.
    #[prost(message, optional, tag = "4")]
    pub periods: Option<RetentionPeriods>,
    /// Assistants may not read it.
    #[prost(bool, tag = "5")]
    pub closed_to_ai: bool,
    /// The help desk case that it is. Its name then follows from the accounts of this history.
    #[prost(message, optional, tag = "6")]
    pub case: Option<Case>,
    /// Only its managers may add people.
    #[prost(bool, tag = "7")]
    pub only_managers_add: bool,
    /// Its newest lines about readers, the oldest first.
    #[prost(message, repeated, tag = "8")]
    pub reader_changes: Vec<ReaderChange>,
}

/// A message of a channel or thread.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct MessageRef {
    /// Its ID.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// Where to look first. Otherwise it is searched from the end.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
}

/// Messages of one channel, or of one of its threads.
#[derive(Clone, PartialEq, prost::Message)]
pub struct MergeMessages {
    /// The channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// For a thread: its first message.
    #[prost(message, optional, tag = "2")]
    pub root: Option<MessageRef>,
    /// For a thread: its ID in the lost history.
    #[prost(fixed64, tag = "3")]
    pub thread: u64,
    /// None of the new messages is at or below this `seq`. The rule checks the rest.
    #[prost(uint64, tag = "4")]
    pub checked_seq: u64,
    /// The messages to append.
    #[prost(message, repeated, tag = "5")]
    pub messages: Vec<MergedMessage>,
    /// Changes of messages that both histories have.
    #[prost(message, repeated, tag = "6")]
    pub changes: Vec<MergedChange>,
}

/// A lost message.
#[derive(Clone, PartialEq, prost::Message)]
pub struct MergedMessage {
    /// Its row.
    #[prost(message, required, tag = "1")]
    pub row: Message,
    /// Its other parts. The contents of its files are stored already.
    #[prost(message, required, tag = "2")]
    pub content: RestoredContent,
    /// For a notice: who was added to the group.
    #[prost(message, optional, tag = "3")]
    pub addition: Option<Addition>,
    /// The message that it quotes. It replaces the `seq` in the content.
    #[prost(message, optional, tag = "4")]
    pub quote: Option<MessageRef>,
    /// For the copy of a reply: that reply, in the thread of the quoted message.
    #[prost(message, optional, tag = "5")]
    pub copy_of: Option<MessageRef>,
}

/// An edit or a deletion from the lost history.
#[derive(Clone, PartialEq, prost::Message)]
pub struct MergedChange {
    /// The message.
    #[prost(message, required, tag = "1")]
    pub message: MessageRef,
    /// When it was made, in Unix milliseconds. A later edit stays.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
    /// The new text; absent for a deletion.
    #[prost(string, optional, tag = "3")]
    pub body: Option<String>,
    /// The mentions in the new text.
    #[prost(message, optional, tag = "4")]
    pub calls: Option<Calls>,
}
