//! The rows of button presses. A press and its result are written once each, so sites cannot undo one with the other.

use std::collections::BTreeMap;

/// A press of a button.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Press {
    /// The channel or thread.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The message.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// Who pressed.
    #[prost(fixed64, tag = "3")]
    pub user: u64,
    /// When, in Unix milliseconds.
    #[prost(uint64, tag = "4")]
    pub at_ms: u64,
    /// The ID of the entry that recorded it, which orders the bot's queue.
    #[prost(fixed64, tag = "5")]
    pub order: u64,
    /// What the user saw and entered.
    #[prost(message, required, tag = "6")]
    pub input: PressInput,
}

/// What a user saw and entered.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PressInput {
    /// The button's ID.
    #[prost(string, tag = "1")]
    pub button: String,
    /// The values of its form.
    #[prost(btree_map = "string, string", tag = "2")]
    pub values: BTreeMap<String, String>,
    /// The message's [`super::revision`].
    #[prost(fixed64, tag = "3")]
    pub revision: u64,
    /// Whether the message took concurrent presses.
    #[prost(bool, tag = "4")]
    pub concurrent: bool,
}

/// What became of a press.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PressResult {
    /// The channel or thread.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The message.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// Never pending.
    #[prost(enumeration = "PressState", tag = "3")]
    pub state: i32,
    /// The bot's text for the user who pressed.
    #[prost(string, tag = "4")]
    pub notice: String,
}

/// The state of a press.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, serde::Serialize, serde::Deserialize, utoipa::ToSchema,
)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum PressState {
    /// It is stored, and waits for the bot.
    Pending = 0,
    /// The bot has handled it.
    Done = 1,
    /// The bot could not handle it.
    Failed = 2,
    /// Another press had already changed the message.
    Superseded = 3,
}

/// A press in a bot's queue.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct QueuedPress {
    /// The ID of its message.
    #[prost(fixed64, tag = "1")]
    pub message: u64,
    /// Its ID.
    #[prost(fixed64, tag = "2")]
    pub press: u64,
}
