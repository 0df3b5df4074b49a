//! Invitations: how people get in.

use bytes::Bytes;

use crate::command::{NewUser, RevokeSession};
use crate::ids::{InviteId, SessionId, UserId};

/// Make an invitation.
#[derive(Clone, PartialEq, prost::Message)]
pub struct CreateInvite {
    /// The lookup hash of its token, 16 bytes.
    #[prost(bytes = "bytes", tag = "1")]
    pub token_hash: Bytes,
    /// The role of whoever accepts it.
    #[prost(enumeration = "crate::rows::Role", tag = "2")]
    pub role: i32,
    /// Channels that whoever accepts it joins.
    #[prost(fixed64, repeated, tag = "3")]
    pub channels: Vec<u64>,
    /// How long it is good for, in seconds.
    #[prost(uint64, tag = "4")]
    pub expires_in_seconds: u64,
    /// How many people may accept it.
    #[prost(uint32, tag = "5")]
    pub uses_max: u32,
}

/// End an invitation.
#[derive(Clone, PartialEq, prost::Message)]
pub struct RevokeInvite {
    /// Which.
    #[prost(fixed64, tag = "1")]
    pub invite: u64,
}

/// Become a user by an invitation.
#[derive(Clone, PartialEq, prost::Message)]
pub struct AcceptInvite {
    /// The lookup hash of the invitation's token, 16 bytes.
    #[prost(bytes = "bytes", tag = "1")]
    pub token_hash: Bytes,
    /// The user; its role is the invitation's.
    #[prost(message, optional, tag = "2")]
    pub user: Option<NewUser>,
}

/// Short forms for building commands.
impl RevokeSession {
    /// Ends `session` of `user`.
    #[must_use]
    pub const fn new(user: UserId, session: SessionId) -> Self {
        Self { user: user.0, session: session.0 }
    }
}

impl RevokeInvite {
    /// Ends `invite`.
    #[must_use]
    pub const fn new(invite: InviteId) -> Self {
        Self { invite: invite.0 }
    }
}
