//! The welcome settings, as clients see them.

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::ChannelId;
use crate::rows;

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
