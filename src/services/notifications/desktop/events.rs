//! The events of the stream, one line of JSON each. `docs/API.md` describes them, and `desktop/companion/src/events.rs` reads them.

use serde::Serialize;

/// Grows only with a change that a companion cannot ignore.
pub const PROTOCOL: u32 = 1;

#[derive(Serialize)]
#[serde(tag = "event", rename_all = "snake_case")]
pub(super) enum Event {
    Status(Status),
    Servers { sites: Vec<SiteAddresses> },
    Notification(Notification),
    Clear { id: String },
    Ring(Ring),
    RingEnd { id: String },
    Counts { unread_conversations: usize },
    Ready,
    Keepalive,
    Ping,
    Revoked,
}

#[derive(Clone, PartialEq, Eq, Serialize)]
pub(super) struct Status {
    pub(super) organisation: String,
    pub(super) locale: String,
    /// The user's quiet hours are in effect.
    pub(super) quiet: bool,
    pub(super) access: Access,
}

/// How much a companion is told.
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Access {
    Full,
    /// Its browser is not signed in.
    NoText,
    /// The user must sign in before anything is told.
    Paused,
}

/// Where a companion can connect.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub struct SiteAddresses {
    /// `None` if the installation has no sites.
    pub number: Option<u32>,
    /// The origins of its nodes, and its public URL.
    pub addresses: Vec<String>,
    /// Its built-in CA in PEM form, if it uses that.
    pub ca: Option<String>,
}

#[derive(Serialize)]
pub(super) struct Notification {
    /// The same at every node and site.
    pub(super) id: String,
    /// What one pop-up and one menu entry stand for.
    pub(super) conversation: String,
    pub(super) title: String,
    pub(super) text: String,
    /// A path of the web client.
    pub(super) link: String,
    pub(super) at_ms: u64,
    /// It is for the user in person, unlike the other messages of a channel.
    pub(super) personal: bool,
    /// It is news each time that it comes after a `clear`, as the next step of an approval is.
    pub(super) recurs: bool,
    /// It needs no pop-up.
    pub(super) silent: bool,
}

#[derive(Serialize)]
pub(super) struct Ring {
    /// Changes when the user is rung again.
    pub(super) id: String,
    pub(super) channel_id: String,
    pub(super) call_id: String,
    /// The site that hosts the call and takes its decline; `None`: this one.
    pub(super) site: Option<u32>,
    pub(super) title: String,
    pub(super) text: String,
    /// A path of the web client that answers the call.
    pub(super) link: String,
    /// How much longer it rings.
    pub(super) ring_ms: u64,
}
