//! The buttons and forms of a bot's message. They are one key of its `data`, which every version replicates, restores and relays unchanged.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use utoipa::ToSchema;

use crate::ids::UserId;

/// The key in a message's `data`.
pub const DATA_KEY: &str = "holdfast.actions";

/// The buttons of a message, and who may press them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MessageActions {
    /// Up to 10 buttons.
    pub buttons: Vec<Button>,
    /// The 1 to 100 users who may press; absent: every member.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<String>>)]
    pub user_ids: Option<Vec<UserId>>,
    /// Users press independently. Otherwise one pending press blocks all others.
    #[serde(default, skip_serializing_if = "is_default")]
    pub concurrent: bool,
}

/// A button.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Button {
    /// What the bot gets as `button_id`: up to 60 characters.
    pub id: String,
    /// Plain text of up to 60 characters.
    pub label: String,
    /// How it looks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub style: ButtonStyle,
    /// Up to 10 fields of a form that it opens.
    #[serde(default, skip_serializing_if = "is_default")]
    pub fields: Vec<FormField>,
}

/// How a button looks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ButtonStyle {
    /// Outlined.
    #[default]
    Default,
    /// Filled.
    Primary,
    /// Red.
    Danger,
}

/// A field of a form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FormField {
    /// Its key in `values`: up to 60 characters.
    pub id: String,
    /// Plain text of up to 60 characters.
    pub label: String,
    /// What it takes.
    #[serde(default, rename = "type", skip_serializing_if = "is_default")]
    pub kind: FormFieldType,
    /// It may not be empty.
    #[serde(default, skip_serializing_if = "is_default")]
    pub required: bool,
    /// For `select`: 1 to 50 options of up to 60 characters.
    #[serde(default, skip_serializing_if = "is_default")]
    pub options: Vec<String>,
}

/// What a field takes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum FormFieldType {
    /// One line.
    #[default]
    Text,
    /// Several lines.
    Multiline,
    /// A decimal number.
    Number,
    /// `YYYY-MM-DD`.
    Date,
    /// One of its options.
    Select,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl MessageActions {
    /// The actions in a message's `data`, if it has any.
    #[must_use]
    pub fn from_data(data: &str) -> Option<Self> {
        Self::deserialize(serde_json::from_str::<Map<String, Value>>(data).ok()?.get(DATA_KEY)?).ok()
    }

    /// Whether a member may press.
    #[must_use]
    pub fn allows(&self, user: UserId) -> bool {
        self.user_ids.as_ref().is_none_or(|users| users.contains(&user))
    }

    /// The button with an ID.
    #[must_use]
    pub fn button(&self, id: &str) -> Option<&Button> {
        self.buttons.iter().find(|button| button.id == id)
    }
}
