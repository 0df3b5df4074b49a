//! The rows of calls.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::ids::UserId;
use crate::limits::CALL_RING_MS;

/// The call settings of this site.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CallSettings {
    /// Counts the changes; for `If-Match`.
    #[prost(uint64, tag = "1")]
    #[serde(skip)]
    pub version: u64,
    /// Calls are on, and every node opens its media port.
    #[prost(bool, tag = "2")]
    pub enabled: bool,
    /// Calls at once: 1 to 500.
    #[prost(uint32, tag = "3")]
    pub calls_max: u32,
    /// Participants of one call: 2 to 100.
    #[prost(uint32, tag = "4")]
    pub participants_max: u32,
    /// Bots and the users of apps may take part.
    #[prost(bool, tag = "5")]
    pub allow_apps: bool,
}

/// A call in progress. Of a call at another site, only `seq` is set.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct LiveCall {
    /// Its message.
    #[prost(uint64, tag = "1")]
    pub seq: u64,
    /// The node of a cluster that hosts it. In a pair the active node does.
    #[prost(uint32, tag = "2")]
    pub host: u32,
    /// Counts its hosts; 0 until the first participant connects.
    #[prost(uint64, tag = "3")]
    pub generation: u64,
    /// When the second participant joined, in Unix milliseconds; 0: not yet.
    #[prost(uint64, tag = "4")]
    pub answered_ms: u64,
    /// The users whom a moderator has removed.
    #[prost(fixed64, repeated, tag = "5")]
    pub removed: Vec<u64>,
}

/// The people of a call in progress. Of a call at another site, only `ringing` is set.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Meeting {
    /// The user who is its host; 0: its starter.
    #[prost(fixed64, tag = "1")]
    pub host_user: u64,
    /// The users who are in it, in the order of their arrival.
    #[prost(fixed64, repeated, tag = "2")]
    pub present: Vec<u64>,
    /// The members whom a participant has rung lately, and who have not answered.
    #[prost(message, repeated, tag = "3")]
    pub ringing: Vec<Ring>,
    /// Also for those who are no longer present: their pages may still be reconnecting.
    #[prost(message, repeated, tag = "4")]
    pub rejoins: Vec<RejoinTerms>,
}

/// What applies when a participant's page rejoins by itself, also at another node or after a restart.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RejoinTerms {
    /// The participant.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The [`device_hash`] of their last join. No other device may rejoin.
    #[prost(fixed64, optional, tag = "2")]
    pub device: Option<u64>,
    /// The host has muted them, and their page has not confirmed it.
    #[prost(bool, tag = "3")]
    pub mute: bool,
    /// The same for stopping their screen.
    #[prost(bool, tag = "4")]
    pub stop_screen: bool,
    /// The reason for that is another's screen.
    #[prost(bool, tag = "5")]
    pub is_replaced: bool,
    /// When the user chose to join on that device, in Unix milliseconds.
    #[prost(uint64, tag = "6")]
    pub chosen_ms: u64,
}

/// A fixed-size ID for the device name that a page has chosen.
#[must_use]
pub fn device_hash(device: &str) -> u64 {
    u64::from_le_bytes(blake3::hash(device.as_bytes()).as_bytes().first_chunk().copied().unwrap_or_default())
}

/// A participant's request that a member join.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Ring {
    /// The member.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The participant.
    #[prost(fixed64, tag = "2")]
    pub by: u64,
    /// When this site learnt of it, in Unix milliseconds.
    #[prost(uint64, tag = "3")]
    pub at_ms: u64,
}

impl Meeting {
    /// The request to this user, while it rings.
    #[must_use]
    pub fn ring_of(&self, user: UserId, now_ms: u64) -> Option<Ring> {
        self.ringing.iter().copied().find(|ring| ring.user == user.0 && now_ms < ring.at_ms + CALL_RING_MS)
    }
}
