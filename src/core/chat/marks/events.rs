//! What people put on messages, as clients see it.

use serde::Serialize;
use utoipa::ToSchema;

use crate::rows;

/// How many people reacted to a message with an emoji.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Reaction {
    /// The emoji.
    pub emoji: String,
    /// How many people.
    pub count: u32,
    /// Whoever asks is among them. Absent: no.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub mine: bool,
}

impl Reaction {
    /// The view of a count.
    #[must_use]
    pub fn of(row: &rows::Reaction, mine: bool) -> Self {
        Self { emoji: row.emoji.clone(), count: row.count, mine }
    }
}
