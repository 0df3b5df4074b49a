//! The rows and the command of the change feed. Shapes only.

use bytes::Bytes;

use crate::broker::Broker;
use crate::command::Command;

/// What an owner has set.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FeedSettings {
    /// Counts the changes.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// Events are recorded.
    #[prost(bool, tag = "2")]
    pub on: bool,
    /// Also those of private channels, direct and group messages.
    #[prost(bool, tag = "3")]
    pub private: bool,
    /// How long events are kept.
    #[prost(uint32, tag = "4")]
    pub keep_days: u32,
    /// Where they are pushed.
    #[prost(message, optional, tag = "5")]
    pub broker: Option<Broker>,
    /// The stream at the broker.
    #[prost(string, tag = "6")]
    pub stream: String,
}

/// The state of the feed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Feed {
    /// Its settings.
    #[prost(message, required, tag = "1")]
    pub settings: FeedSettings,
    /// The hash of the readers' token; empty without one.
    #[prost(bytes = "bytes", tag = "2")]
    pub token_hash: Bytes,
    /// Events up to this log index are gone.
    #[prost(uint64, tag = "3")]
    pub trimmed: u64,
    /// The log index at which `private` last changed.
    #[prost(uint64, tag = "4")]
    pub private_since: u64,
    /// How far it has been pushed.
    #[prost(message, required, tag = "5")]
    pub push: Push,
}

/// The progress of pushing to a broker.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Push {
    /// The version of the settings.
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// The last event that the broker has acknowledged.
    #[prost(message, required, tag = "2")]
    pub cursor: Cursor,
    /// Why the last attempt failed; empty if it did not.
    #[prost(string, tag = "3")]
    pub error: String,
}

/// The position after an event.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Cursor {
    /// The log index.
    #[prost(uint64, tag = "1")]
    pub index: u64,
    /// The ID of that entry, because an index is used again after a restore. 0 before the oldest event.
    #[prost(fixed64, tag = "2")]
    pub entry: u64,
    /// The next event of the entry; 0 if there is none.
    #[prost(uint32, tag = "3")]
    pub next: u32,
}

/// The events of one log entry.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FeedRow {
    /// The ID of the entry.
    #[prost(fixed64, tag = "1")]
    pub entry: u64,
    /// Its time, in Unix milliseconds.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
    /// Its events.
    #[prost(message, repeated, tag = "3")]
    pub items: Vec<Item>,
}

/// One event.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Item {
    /// The channel that it is about, if any.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// A message of that channel: the new one or, if `stored`, the one whose `FeedOriginal` this event keeps.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
    /// The event is in a `FeedEvent` row.
    #[prost(bool, tag = "3")]
    pub stored: bool,
    /// The channel is not public.
    #[prost(bool, tag = "4")]
    pub private: bool,
}

/// A stored event.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FeedEvent {
    /// As the API shows it.
    #[prost(string, tag = "1")]
    pub json: String,
}

/// Removes the events of a range of log entries.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Trim {
    /// The first log index.
    #[prost(uint64, tag = "1")]
    pub first: u64,
    /// The last one.
    #[prost(uint64, tag = "2")]
    pub last: u64,
}

/// A command about the feed.
#[derive(Clone, PartialEq, prost::Message)]
pub struct FeedCommand {
    /// What to do.
    #[prost(oneof = "Action", tags = "1, 2, 3, 4")]
    pub action: Option<Action>,
}

impl FeedCommand {
    pub(crate) fn level(&self) -> u32 {
        match &self.action {
            Some(Action::Update(settings)) => Broker::level(settings.broker.as_ref()),
            _ => 5,
        }
    }
}

/// The actions of [`FeedCommand`].
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Action {
    /// Replaces the settings of this version.
    #[prost(message, tag = "1")]
    Update(FeedSettings),
    /// Sets the hash of the token; an empty one revokes it.
    #[prost(bytes = "bytes", tag = "2")]
    SetToken(Bytes),
    /// Records the progress of pushing.
    #[prost(message, tag = "3")]
    NotePush(Push),
    /// Removes old events.
    #[prost(message, tag = "4")]
    Trim(Trim),
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Feed(FeedCommand { action: Some(action) })
    }
}
