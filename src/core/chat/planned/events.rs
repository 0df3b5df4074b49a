//! What people have begun or put off, as they see it.

use serde::Serialize;
use utoipa::ToSchema;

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
}

impl Planned {
    /// The view of a row.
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
        }
    }
}
