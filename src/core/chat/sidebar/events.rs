//! How people arrange their conversations, as their clients see it.

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::ChannelId;
use crate::rows::{self, SectionKind};

/// How one arranges the list of conversations.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct Sidebar {
    /// For `If-Match`.
    pub version: u64,
    /// The sections, in their order. A kind that is missing has its usual place.
    pub sections: Vec<Section>,
}

/// A section of the list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Section {
    /// What it holds.
    pub kind: SectionKind,
    /// Its name; empty for all but one's own.
    pub name: String,
    /// Only its heading is shown.
    pub folded: bool,
    /// The conversations that one put there; one may have left some of them.
    #[schema(value_type = Vec<String>)]
    pub channel_ids: Vec<ChannelId>,
}

impl From<&rows::Sidebar> for Sidebar {
    fn from(row: &rows::Sidebar) -> Self {
        let section = |row: &rows::Section| Section {
            kind: row.kind(),
            name: row.name.clone(),
            folded: row.folded,
            channel_ids: row.channels.iter().copied().map(ChannelId).collect(),
        };
        Self { version: row.version, sections: row.sections.iter().map(section).collect() }
    }
}

/// From which message on one wants to read a conversation again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct UnreadFrom {
    /// The first message.
    pub seq: u64,
    /// The read mark at that time: when it has moved since, this is over.
    pub read_seq: u64,
}

impl From<&rows::UnreadFrom> for UnreadFrom {
    fn from(row: &rows::UnreadFrom) -> Self {
        Self { seq: row.seq, read_seq: row.read_seq }
    }
}
