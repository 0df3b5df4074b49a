//! What people have begun or put off, as they see it.

use serde::Serialize;
use utoipa::ToSchema;

use crate::event::{File, Mention, Root};
use crate::ids::ChannelId;
use crate::rows;

/// What one was writing in a conversation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Draft {
    /// Where.
    #[schema(value_type = String)]
    pub channel_id: ChannelId,
    /// The text; empty: there is none any more.
    pub body: String,
    /// When it was kept or taken away, in Unix milliseconds; 0: there was never one.
    pub saved_ms: u64,
}

/// A message that is sent later, or a reminder of one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Planned {
    /// Its id.
    pub id: String,
    /// Where.
    #[schema(value_type = String)]
    pub channel_id: ChannelId,
    /// The message that one is reminded of; null: the text is sent.
    pub seq: Option<u64>,
    /// The text.
    pub body: String,
    /// When, in Unix milliseconds.
    pub at_ms: u64,
    /// Its time has come: a reminder, or a text that could not be sent.
    pub due: bool,
    /// Why the text could not be sent: the code of the refusal. Null: it was not refused.
    pub refused: Option<String>,
    /// For `If-Match`; 1 when it was never edited.
    pub version: u64,
    /// It is in the thread of this message; `channel_id` is the thread's ID. Absent: it is in a channel.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub root: Option<Root>,
    /// Its files, in their order. Absent: it has none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub files: Vec<File>,
    /// The `seq` of the message that it quotes. Absent: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(required = false)]
    pub quote_seq: Option<u64>,
    /// Whom it mentions by name. Absent: nobody.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub mentions: Vec<Mention>,
    /// Everybody will be asked to confirm it. Absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub receipt: bool,
    /// It is a reply that will also be sent to the channel. Absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub also_to_channel: bool,
}

impl Planned {
    /// The view of a row, without what lies beside it.
    #[must_use]
    pub fn of(id: u64, row: &rows::Planned) -> Self {
        Self {
            id: id.to_string(),
            channel_id: ChannelId(row.channel),
            seq: (row.seq > 0).then_some(row.seq),
            body: row.body.clone(),
            at_ms: row.at_ms,
            due: row.due,
            refused: (!row.refused.is_empty()).then(|| row.refused.clone()),
            version: 1,
            root: None,
            files: Vec::new(),
            quote_seq: None,
            mentions: Vec::new(),
            receipt: false,
            also_to_channel: false,
        }
    }
}
