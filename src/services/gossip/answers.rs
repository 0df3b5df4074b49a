//! A part of an assistant's answer, as it goes to the other nodes and to the asker.

use holdfast_core::ids::{ChannelId, MessageId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// How far a request to a model is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum AnswerState {
    /// It waits for its turn.
    #[default]
    Queued,
    /// The model reads the prompt, or reasons.
    Thinking,
    /// The model writes.
    Writing,
    /// Nothing more follows.
    Ended,
}

/// A part of an answer. It is unchecked output of a model: show it as plain text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AnswerPart {
    /// The ID of the question's message.
    #[schema(value_type = String)]
    pub question_id: MessageId,
    /// The channel or thread that gets the answer.
    #[schema(value_type = String)]
    pub channel_id: ChannelId,
    /// The assistant or help desk.
    #[schema(value_type = String)]
    pub sender_id: UserId,
    /// Changes when the answer starts again, such as after a failover.
    pub attempt: String,
    /// `text` replaces everything from this UTF-16 offset on.
    pub offset: usize,
    /// The new text.
    pub text: String,
    /// How far the answer is.
    pub state: AnswerState,
    /// While a long input is read in pieces: how much of it has been read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read_percent: Option<u8>,
}
