//! The commands of buttons.

use super::row::{PressInput, PressState};
use crate::rows::Calls;

/// Press a button. Level 6.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PressButton {
    /// The channel or thread.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The message.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// See [`super::press_id`].
    #[prost(fixed64, tag = "3")]
    pub id: u64,
    /// What the user saw and entered.
    #[prost(message, required, tag = "4")]
    pub input: PressInput,
}

/// A bot changes its message, completes a press on it, or does both at once. Level 6.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdateActions {
    /// The channel or thread.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The message.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// Its new text.
    #[prost(string, optional, tag = "3")]
    pub body: Option<String>,
    /// The mentions of the new text.
    #[prost(message, optional, tag = "4")]
    pub calls: Option<Calls>,
    /// Its new `data`, with the buttons.
    #[prost(string, optional, tag = "5")]
    pub data: Option<String>,
    /// The press that this completes.
    #[prost(message, optional, tag = "6")]
    pub completion: Option<Completion>,
}

/// The end of a press.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Completion {
    /// The press.
    #[prost(fixed64, tag = "1")]
    pub press: u64,
    /// Never pending.
    #[prost(enumeration = "PressState", tag = "2")]
    pub state: i32,
    /// A text for the user who pressed.
    #[prost(string, tag = "3")]
    pub notice: String,
}
