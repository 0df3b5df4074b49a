//! Conversations of several people, as clients see them.

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::UserId;
use crate::rows;

/// What makes a channel the conversation of several people.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Group {
    /// Who is in it.
    #[schema(value_type = Vec<String>)]
    pub user_ids: Vec<UserId>,
    /// Somebody gave it a name; else `name` lists its people.
    pub named: bool,
}

impl Group {
    /// The view of a row.
    #[must_use]
    pub fn of(row: &rows::Channel) -> Self {
        Self { user_ids: row.direct.iter().map(|&id| UserId(id)).collect(), named: !row.name.is_empty() }
    }
}

/// Whether a number says nothing.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde asks so")]
pub(crate) const fn is_zero(number: &u32) -> bool {
    *number == 0
}
