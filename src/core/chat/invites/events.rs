//! Invitations, as clients see them.

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::{ChannelId, InviteId, UserId};
use crate::rows::{self, Role};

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
