//! What people say of themselves.

use crate::rows::CardRules;

/// Change what the card of somebody says; fields that are not named stay. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdateCard {
    /// Whose.
    #[prost(fixed64, tag = "1")]
    pub user: u64,
    /// The fields and what they are to say.
    #[prost(message, repeated, tag = "2")]
    pub texts: Vec<FieldText>,
}

/// What a field is to say.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FieldText {
    /// Its number.
    #[prost(uint32, tag = "1")]
    pub field: u32,
    /// The text; empty: nothing.
    #[prost(string, tag = "2")]
    pub text: String,
}

/// Change which fields cards have: the whole of it, as it is to be. Its version is the one the editor saw. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UpdateCardRules {
    /// What it is to be.
    #[prost(message, optional, tag = "1")]
    pub rules: Option<CardRules>,
}

/// Say what one does just now; without emoji and text: nothing. Level 4.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetStatus {
    /// A single emoji, or empty.
    #[prost(string, tag = "1")]
    pub emoji: String,
    /// A few words, or empty.
    #[prost(string, tag = "2")]
    pub text: String,
    /// When it is over, in Unix milliseconds; 0: when one says so.
    #[prost(uint64, tag = "3")]
    pub until_ms: u64,
}
