//! An entry of the audit log as auditors see it.

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::{SessionId, UserId};
use crate::rows;

/// One administrative act.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct Audit {
    /// The log index of the act: `holdfast log dump --from` shows the record, `log verify` proves it.
    pub index: u64,
    /// When, in Unix milliseconds.
    pub at_ms: u64,
    /// Who; null for the operator at the machine itself.
    #[schema(value_type = Option<String>)]
    pub actor_id: Option<UserId>,
    /// From which session; null when there was none.
    #[schema(value_type = Option<String>)]
    pub session_id: Option<SessionId>,
    /// From which address; `local` for the operator at the machine.
    pub address: String,
    /// What was done, for example `user.create`.
    pub action: String,
    /// To what: `user`, `channel`, `invite`, `session`, `settings`, `message`.
    pub target_kind: String,
    /// The id of what it was done to.
    pub target_id: String,
    /// The record before; null when there was none.
    #[schema(value_type = Option<Object>)]
    pub before: Option<serde_json::Value>,
    /// The record after; null when there is none.
    #[schema(value_type = Option<Object>)]
    pub after: Option<serde_json::Value>,
    /// When it arrived from the other side of a fork, in Unix milliseconds. Absent: it was done on this side.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub late_ms: Option<u64>,
}

impl Audit {
    /// The view of a row.
    #[must_use]
    pub fn of(index: u64, row: &rows::Audit) -> Self {
        let json = |text: &str| serde_json::from_str(text).ok();
        Self {
            index,
            at_ms: row.at_ms,
            actor_id: (row.actor > 0).then_some(UserId(row.actor)),
            session_id: (row.session > 0).then_some(SessionId(row.session)),
            address: row.address.clone(),
            action: row.action.clone(),
            target_kind: row.target_kind.clone(),
            target_id: row.target.to_string(),
            before: json(&row.before),
            after: json(&row.after),
            late_ms: (row.late_ms > 0).then_some(row.late_ms),
        }
    }
}
