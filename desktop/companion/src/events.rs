//! The events of the server's stream. `docs/API.md` describes them.

use serde::{Deserialize, Serialize};

#[derive(Debug, Deserialize)]
#[serde(tag = "event", rename_all = "snake_case")]
pub(crate) enum Event {
    Status(Status),
    Servers {
        sites: Vec<Site>,
    },
    Notification(Notification),
    Clear {
        id: String,
    },
    Ring(Ring),
    RingEnd {
        id: String,
    },
    Counts {
        unread_conversations: usize,
    },
    /// Ends the list of all that waits, with which a connection begins.
    Ready,
    /// The server ends the connection unless it gets an answer.
    Ping,
    Revoked,
    /// A keepalive, or an event of a later version.
    #[serde(other)]
    Other,
}

impl Event {
    pub(crate) fn parse(line: &[u8]) -> Self {
        serde_json::from_slice(line).unwrap_or(Self::Other)
    }
}

#[derive(Clone, Debug, Default, Deserialize)]
pub(crate) struct Status {
    pub(crate) organisation: String,
    pub(crate) locale: String,
    pub(crate) quiet: bool,
    pub(crate) access: Access,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Access {
    #[default]
    Full,
    Paused,
    #[serde(other)]
    NoText,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Site {
    pub(crate) number: Option<u32>,
    pub(crate) addresses: Vec<String>,
    /// In PEM form.
    pub(crate) ca: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize)]
pub(crate) struct Notification {
    pub(crate) id: String,
    pub(crate) conversation: String,
    pub(crate) title: String,
    pub(crate) text: String,
    pub(crate) link: String,
    pub(crate) at_ms: u64,
    pub(crate) personal: bool,
    #[serde(default)]
    pub(crate) recurs: bool,
    pub(crate) silent: bool,
}

#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Ring {
    pub(crate) id: String,
    pub(crate) channel_id: String,
    pub(crate) call_id: String,
    pub(crate) site: Option<u32>,
    pub(crate) title: String,
    pub(crate) text: String,
    pub(crate) link: String,
    pub(crate) ring_ms: u64,
}
