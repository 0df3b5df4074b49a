//! What both sides of a fork changed, as admins see it.

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::{ChannelId, UserId};
use crate::rows::{ConflictKind, ConflictState};

/// A field that differs.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct ConflictField {
    /// The field's name.
    pub name: String,
    /// Its value here.
    #[schema(value_type = Value)]
    pub active: serde_json::Value,
    /// Its value on the other side.
    #[schema(value_type = Value)]
    pub other: serde_json::Value,
}

/// What both sides of a fork changed.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct Conflict {
    /// The conflict's id.
    pub id: String,
    /// For `If-Match`.
    pub version: u64,
    /// What it is about.
    pub kind: ConflictKind,
    /// The id of what it is about; null for the settings.
    pub subject_id: Option<String>,
    /// The channel that it concerns; null: none.
    #[schema(value_type = Option<String>)]
    pub channel_id: Option<ChannelId>,
    /// Why: `stale_version` when both sides changed it, else the code of what stood in the way.
    pub reason: String,
    /// The record as it is here now; null when there is none, or when it is not for these eyes.
    #[schema(value_type = Option<Object>)]
    pub active: Option<serde_json::Value>,
    /// The version of that record, for the decision; 0 where it has none.
    pub record_version: u64,
    /// The whole record as it was on the other side, likewise.
    #[schema(value_type = Option<Object>)]
    pub other: Option<serde_json::Value>,
    /// The fields that differ.
    pub fields: Vec<ConflictField>,
    /// Texts and names are left out, because they belong to a channel that the reader is not in.
    pub hidden: bool,
    /// The other side's value can be taken.
    pub can_take: bool,
    /// Who changed it on the other side; null: the operator there.
    #[schema(value_type = Option<String>)]
    pub changed_by: Option<UserId>,
    /// When, in Unix milliseconds.
    pub changed_ms: u64,
    /// The member of the pair that wrote it.
    pub node: u32,
    /// When it arrived here, in Unix milliseconds.
    pub arrived_ms: u64,
    /// What became of it.
    pub state: ConflictState,
    /// Who decided; null while it is open, and for the operator.
    #[schema(value_type = Option<String>)]
    pub resolved_by: Option<UserId>,
    /// When, in Unix milliseconds; null while it is open.
    pub resolved_ms: Option<u64>,
}
