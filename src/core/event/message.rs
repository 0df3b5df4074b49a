//! A message as clients see it.

use serde::Serialize;
use utoipa::ToSchema;

use super::{
    Automatic, CopyOf, DepartmentMention, File, Mention, Quote, Reaction, Receipt, Root, Source, Thread,
    TranscriptSummary,
};
use crate::ids::{ChannelId, MessageId, UserId};
use crate::rows::{self, Everybody};

/// One message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Message {
    /// The message's id.
    #[schema(value_type = String)]
    pub id: MessageId,
    /// Where it is.
    #[schema(value_type = String)]
    pub channel_id: ChannelId,
    /// Its place there, from 1, without gaps.
    pub seq: u64,
    /// Who wrote it.
    #[schema(value_type = String)]
    pub sender_id: UserId,
    /// The sender's own id for it, a UUID.
    #[schema(value_type = String)]
    #[serde(serialize_with = "uuid_text")]
    pub client_id: bytes::Bytes,
    /// Markdown; empty once deleted.
    pub body: String,
    /// For `If-Match`; 1 when it was never changed.
    pub version: u32,
    /// When it was sent, in Unix milliseconds.
    pub created_ms: u64,
    /// When it was last edited, in Unix milliseconds.
    pub edited_ms: Option<u64>,
    /// When it was deleted, in Unix milliseconds.
    pub deleted_ms: Option<u64>,
    /// It was sent on the other side of a fork and arrived late: others have seen newer messages before it. Absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub late: bool,
    /// It has expired. It then also counts as deleted, and has no sender. Absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub expired: bool,
    /// Its files, in their order. Absent: it has none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub files: Vec<File>,
    /// The answers to it. Absent: nobody has opened a thread.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub thread: Option<Thread>,
    /// It is an answer, to this message; `channel_id` is the thread's id. Absent: it stands in its channel.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub root: Option<Root>,
    /// The message that it quotes. Absent: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub quote: Option<Box<Quote>>,
    /// It is the copy of this reply, which was also sent to the channel. Absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub copy_of: Option<CopyOf>,
    /// A JSON object for programs, which people do not see. Absent: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false, value_type = std::collections::BTreeMap<String, serde_json::Value>)]
    pub data: Option<Box<serde_json::Value>>,
    /// Present if an assistant or a rule wrote it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub automatic: Option<Box<Automatic>>,
    /// Where it comes from, when it was forwarded. Absent: it was written here.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub forwarded: Option<Source>,
    /// It is several messages forwarded as one; `body` has them as plain text. Absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub transcript: Option<Box<TranscriptSummary>>,
    /// It is the notice that its sender added these users to the group. Absent: no.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<String>, required = false)]
    pub added: Vec<UserId>,
    /// Whom it calls by name. Absent: nobody.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub mentions: Vec<Mention>,
    /// The departments that it mentions. Absent: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub departments: Vec<DepartmentMention>,
    /// It calls all members, or those who were online as it was sent. Absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub everybody: Option<Everybody>,
    /// Everybody is asked to confirm it. Absent: no.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub receipt: Option<Receipt>,
    /// How many people reacted with what, in the order in which it came up. Only in answers to who reads messages; absent: nobody did.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub reactions: Vec<Reaction>,
    /// It is pinned in its channel. Likewise; absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub pinned: bool,
    /// Whoever asks has saved it. Likewise; absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub saved: bool,
}

impl Message {
    /// The channel whose members may read it.
    #[must_use]
    pub const fn heard_in(&self) -> ChannelId {
        match self.root {
            Some(root) => root.channel_id,
            None => self.channel_id,
        }
    }

    /// The view of a row, without what lies beside it.
    #[must_use]
    pub fn of(channel: ChannelId, seq: u64, row: &rows::Message) -> Self {
        Self {
            id: MessageId(row.id),
            channel_id: channel,
            seq,
            sender_id: UserId(row.sender),
            client_id: row.client_id.clone(),
            body: row.body.clone(),
            version: row.edits + 1,
            created_ms: row.created_ms,
            edited_ms: (row.edited_ms > 0).then_some(row.edited_ms),
            deleted_ms: (row.deleted_ms > 0).then_some(row.deleted_ms),
            late: row.late_ms > 0,
            expired: row.is_stub(),
            files: Vec::new(),
            thread: None,
            root: None,
            quote: None,
            copy_of: None,
            data: None,
            automatic: None,
            forwarded: None,
            transcript: None,
            added: Vec::new(),
            mentions: Vec::new(),
            departments: Vec::new(),
            everybody: None,
            receipt: None,
            reactions: Vec::new(),
            pinned: false,
            saved: false,
        }
    }
}

/// Writes the 16 bytes of a UUID in its usual text form.
fn uuid_text<S: serde::Serializer>(bytes: &bytes::Bytes, serializer: S) -> Result<S::Ok, S::Error> {
    let id = uuid::Uuid::from_slice(bytes).unwrap_or_default();
    let mut text = [0; uuid::fmt::Hyphenated::LENGTH];
    serializer.serialize_str(id.hyphenated().encode_lower(&mut text))
}
