//! How people arrange their conversations.

use crate::rows::Sidebar;

/// Arrange the list of conversations: the whole of it, as it is to be. Its version is the one the editor saw. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ArrangeSidebar {
    /// What it is to be.
    #[prost(message, optional, tag = "1")]
    pub sidebar: Option<Sidebar>,
}

/// Mark a conversation as unread from a message on, or forget that. Level 4.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct MarkUnread {
    /// Where.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// From which message on; 0: it is as read as its read mark says.
    #[prost(uint64, tag = "2")]
    pub seq: u64,
}
