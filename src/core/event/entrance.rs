//! How people get in, as clients see it: devices that are signed in, and invitations.

use serde::Serialize;
use utoipa::ToSchema;

use crate::core::ids::{ChannelId, InviteId, SessionId, UserId};
use crate::core::rows::{self, Role};

/// One signed-in device.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Session {
    /// The session's id.
    #[schema(value_type = String)]
    pub id: SessionId,
    /// Whose it is.
    #[schema(value_type = String)]
    pub user_id: UserId,
    /// What the device calls itself.
    pub device: String,
    /// The address it signed in from.
    pub address: String,
    /// When it signed in, in Unix milliseconds.
    pub created_ms: u64,
    /// When it ends, in Unix milliseconds.
    pub expires_ms: u64,
    /// It is the session that asked.
    pub current: bool,
    /// It is a phone, which may only listen and does not expire; absent otherwise.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub phone: bool,
}

impl Session {
    /// The view of a row for the session `current`.
    #[must_use]
    pub fn of(row: &rows::Session, current: SessionId) -> Self {
        Self {
            id: SessionId(row.id),
            user_id: UserId(row.user),
            device: row.device.clone(),
            address: row.address.clone(),
            created_ms: row.created_ms,
            expires_ms: row.expires_ms,
            current: row.id == current.0,
            phone: row.is_phone(),
        }
    }
}

/// An invitation by link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Invite {
    /// The invitation's id.
    #[schema(value_type = String)]
    pub id: InviteId,
    /// Who made it.
    #[schema(value_type = String)]
    pub creator_id: UserId,
    /// The role of whoever accepts it.
    pub role: Role,
    /// Channels that whoever accepts it joins.
    #[schema(value_type = Vec<String>)]
    pub channel_ids: Vec<ChannelId>,
    /// When it was made, in Unix milliseconds.
    pub created_ms: u64,
    /// When it ends, in Unix milliseconds.
    pub expires_ms: u64,
    /// How many people may accept it.
    pub uses_max: u32,
    /// How many people have.
    pub uses: u32,
    /// Nobody may accept it any more.
    pub revoked: bool,
}

impl From<&rows::Invite> for Invite {
    fn from(row: &rows::Invite) -> Self {
        Self {
            id: InviteId(row.id),
            creator_id: UserId(row.creator),
            role: row.role(),
            channel_ids: row.channels.iter().map(|&id| ChannelId(id)).collect(),
            created_ms: row.created_ms,
            expires_ms: row.expires_ms,
            uses_max: row.uses_max,
            uses: row.uses,
            revoked: row.revoked,
        }
    }
}

/// How people find their way in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct Welcome {
    /// For `If-Match`.
    pub version: u64,
    /// The address that people use; empty: each node says its own.
    pub public_url: String,
    /// Whom to ask for help; empty: the owner.
    pub contact: String,
    /// The channels that every new colleague joins.
    #[schema(value_type = Vec<String>)]
    pub channel_ids: Vec<ChannelId>,
}

impl From<&rows::Welcome> for Welcome {
    fn from(row: &rows::Welcome) -> Self {
        Self {
            version: row.version,
            public_url: row.public_url.clone(),
            contact: row.contact.clone(),
            channel_ids: row.channels.iter().copied().map(ChannelId).collect(),
        }
    }
}
