//! What people say of themselves, as clients see it.

use serde::Serialize;
use utoipa::ToSchema;

use crate::ids::UserId;
use crate::rows::{self, CardField};

/// What the card of somebody says beside the account. An empty text: nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Card {
    /// Whose.
    #[schema(value_type = String)]
    pub user_id: UserId,
    /// What somebody does.
    pub title: String,
    /// Where in the organisation.
    pub department: String,
    /// A phone number, as people write it.
    pub phone: String,
    /// An IANA time zone; empty: the organisation's.
    pub time_zone: String,
    /// The fields that the organisation has named, all of them.
    pub more: Vec<CardMore>,
}

/// What a card says in a field that the organisation has named.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct CardMore {
    /// The field's number.
    pub id: u32,
    /// Its name.
    pub name: String,
    /// What the card says.
    pub text: String,
}

impl Card {
    /// The view of a row, with the fields that cards have now.
    #[must_use]
    pub fn of(user_id: UserId, row: &rows::Card, rules: &rows::CardRules) -> Self {
        let text = |field: CardField| row.text(field as u32).to_owned();
        let more = |field: &rows::NamedField| CardMore {
            id: field.id,
            name: field.name.clone(),
            text: row.text(field.id).to_owned(),
        };
        Self {
            user_id,
            title: text(CardField::Title),
            department: text(CardField::Department),
            phone: text(CardField::Phone),
            time_zone: text(CardField::TimeZone),
            more: rules.more.iter().map(more).collect(),
        }
    }
}

/// Which fields cards have, and who fills them in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct CardRules {
    /// For `If-Match`.
    pub version: u64,
    /// Of those that every card has: what only admins fill in.
    pub kept: Vec<CardField>,
    /// The fields that the organisation has named, in its order.
    pub more: Vec<NamedField>,
}

/// A field that the organisation has named.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct NamedField {
    /// Its number.
    pub id: u32,
    /// Its name.
    pub name: String,
    /// Only admins fill it in.
    pub kept: bool,
}

impl From<&rows::CardRules> for CardRules {
    fn from(row: &rows::CardRules) -> Self {
        let more = |field: &rows::NamedField| NamedField { id: field.id, name: field.name.clone(), kept: field.kept };
        Self { version: row.version, kept: row.kept().collect(), more: row.more.iter().map(more).collect() }
    }
}

/// What somebody does just now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Status {
    /// A single emoji, or empty.
    pub emoji: String,
    /// A few words, or empty.
    pub text: String,
    /// When it is over, in Unix milliseconds: nothing is sent then. Null: when somebody says so.
    pub until_ms: Option<u64>,
}

impl Status {
    /// The view of a row; `None`: it says nothing.
    #[must_use]
    pub fn of(row: &rows::Status) -> Option<Self> {
        let says = !row.emoji.is_empty() || !row.text.is_empty();
        says.then(|| Self {
            emoji: row.emoji.clone(),
            text: row.text.clone(),
            until_ms: (row.until_ms > 0).then_some(row.until_ms),
        })
    }
}
