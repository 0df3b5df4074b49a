//! The terms of an e-discovery export.

use super::approvals;
use super::terms::Terms;
use crate::chat::Ruled;
use crate::limits::{DISCOVERY_SUBJECTS_MAX, DISCOVERY_TEXT_CHARS_MAX, DISCOVERY_WORDS_MAX};
use crate::refusal::RefusalCode;
use crate::text;
use crate::view::View;

/// What an e-discovery export contains, and who can decrypt it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DiscoveryTerms {
    /// What these people wrote, and their conversations.
    #[prost(fixed64, repeated, tag = "1")]
    pub users: Vec<u64>,
    /// These conversations. Without people and conversations: all of them.
    #[prost(fixed64, repeated, tag = "2")]
    pub channels: Vec<u64>,
    /// Only messages from this time on.
    #[prost(uint64, optional, tag = "3")]
    pub from_ms: Option<u64>,
    /// Only messages before this time.
    #[prost(uint64, optional, tag = "4")]
    pub until_ms: Option<u64>,
    /// If there are any: only messages with one of them.
    #[prost(string, repeated, tag = "5")]
    pub words: Vec<String>,
    /// An `age` public key.
    #[prost(string, tag = "6")]
    pub recipient: String,
}

impl DiscoveryTerms {
    /// The first invalid field by its name in the API, and what it must be.
    #[must_use]
    pub fn fault(&self) -> Option<(&'static str, String)> {
        // An invisible word would match every message, although the approver sees a filter.
        let is_text =
            |text: &String| text.chars().count() <= DISCOVERY_TEXT_CHARS_MAX && !text::search_form(text).is_empty();
        let entries = format!("must have at most {DISCOVERY_SUBJECTS_MAX} entries");
        Some(if self.users.len() > DISCOVERY_SUBJECTS_MAX {
            ("user_ids", entries)
        } else if self.channels.len() > DISCOVERY_SUBJECTS_MAX {
            ("channel_ids", entries)
        } else if self.words.len() > DISCOVERY_WORDS_MAX || !self.words.iter().all(is_text) {
            (
                "words",
                format!(
                    "must have at most {DISCOVERY_WORDS_MAX} entries of 1 to {DISCOVERY_TEXT_CHARS_MAX} characters"
                ),
            )
        } else if self.until_ms.is_some_and(|until_ms| until_ms <= self.from_ms.unwrap_or(0)) {
            ("until_ms", "must be after from_ms".to_owned())
        } else if !is_text(&self.recipient) {
            ("recipient", "must be an age public key".to_owned())
        } else {
            return None;
        })
    }
}

/// The terms of an e-discovery request.
pub fn terms(view: &dyn View, approval: u64) -> Ruled<DiscoveryTerms> {
    match &approvals::find(view, approval)?.terms {
        Some(Terms::Discovery(terms)) => Ok(terms.clone()),
        _ => Err(RefusalCode::ApprovalRequired.into()),
    }
}
