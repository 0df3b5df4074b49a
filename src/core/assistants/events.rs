//! The mark of an automatic message, as clients see it.

use serde::Serialize;
use utoipa::ToSchema;

use super::row::{self, AnswerEnd, AutomaticKind};
use crate::ids::MessageId;

/// Marks a message that no person wrote.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Automatic {
    /// What wrote it.
    pub kind: AutomaticKind,
    /// The message that it answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub question_id: Option<MessageId>,
    /// The model's name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub model: Option<String>,
    /// How it ended.
    pub end: AnswerEnd,
    /// Why it failed, or `hand_over_offer` on a help desk's offer to call a person.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
    /// The numbers in square brackets that cite a source.
    pub citations: Vec<u32>,
    /// In an answer of a model, only these URLs may be shown as links.
    pub links: Vec<String>,
}

impl From<&row::Automatic> for Automatic {
    fn from(row: &row::Automatic) -> Self {
        let present = |text: &String| (!text.is_empty()).then(|| text.clone());
        Self {
            kind: row.kind(),
            question_id: (row.question > 0).then_some(MessageId(row.question)),
            model: present(&row.model),
            end: row.end(),
            code: present(&row.code),
            citations: row.sources.iter().map(|source| source.number).filter(|number| *number > 0).collect(),
            links: row.links.clone(),
        }
    }
}
