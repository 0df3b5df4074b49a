//! What a message has beside its text and files, as clients see it.

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::UserId;
use crate::rows;

/// The message that another one quotes, as it is now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Quote {
    /// Its place in the same conversation.
    pub seq: u64,
    /// Who wrote it.
    #[schema(value_type = String)]
    pub sender_id: UserId,
    /// The beginning of its text, up to 300 characters; empty when it has none, or was deleted.
    pub body: String,
    /// The name of its first file, where it has no text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// It was deleted. Absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub deleted: bool,
    /// It has expired. It then also counts as deleted, and has no sender. Absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub expired: bool,
}

/// Where a forwarded message comes from. The conversation is not told: not everybody who reads it may know of that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Source {
    /// Who wrote it.
    #[schema(value_type = String)]
    pub sender_id: UserId,
    /// When, in Unix milliseconds.
    pub created_ms: u64,
}

/// The thread reply that a channel message is a copy of. The copy's `quote` is the thread's root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct CopyOf {
    /// The thread.
    #[schema(value_type = String)]
    pub channel_id: crate::ids::ChannelId,
    /// The reply's place there.
    pub seq: u64,
}

/// Somebody whom a message calls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Mention {
    /// Who.
    #[schema(value_type = String)]
    pub user_id: UserId,
    /// The name as it stands in the text, behind the `@`.
    pub name: String,
}

impl Mention {
    /// The view of a row.
    #[must_use]
    pub fn of(row: &rows::Called) -> Self {
        Self { user_id: UserId(row.user), name: row.name.clone() }
    }
}

/// A department that a message mentions. Its people are not listed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct DepartmentMention {
    /// The name as it stands in the text, behind the `@`.
    pub name: String,
    /// How many people it mentions.
    pub count: usize,
    /// The reader is one of them. Only in responses that read messages; absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub mine: bool,
}

impl DepartmentMention {
    /// The view of a row for a reader, or for everybody.
    #[must_use]
    pub fn of(row: &rows::CalledDepartment, reader: Option<UserId>) -> Self {
        Self { name: row.name.clone(), count: row.users.len(), mine: reader.is_some_and(|reader| row.has(reader)) }
    }
}

/// A message that everybody is asked to confirm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Receipt {
    /// So many have.
    pub confirmed: u32,
    /// Whoever asks has. Only in answers to who reads messages; absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub mine: bool,
}

/// How the organisation wants people to chat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct ChatRules {
    /// For `If-Match`.
    pub version: u64,
    /// Nobody is told how far others have read.
    pub read_marks_hidden: bool,
    /// Only managers call everybody in a channel.
    pub everybody_by_managers: bool,
    /// How many messages each person may send a minute; 0: as the server's configuration says.
    pub messages_per_minute: u32,
}

impl From<&rows::ChatRules> for ChatRules {
    fn from(row: &rows::ChatRules) -> Self {
        let rows::ChatRules { version, read_marks_hidden, everybody_by_managers, messages_per_minute } = *row;
        Self { version, read_marks_hidden, everybody_by_managers, messages_per_minute }
    }
}
