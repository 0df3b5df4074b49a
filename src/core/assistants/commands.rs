//! The commands of assistants, help desks and automatic replies. Level 5 unless stated otherwise.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::row::{AiSettings, AnswerEnd, Assistant, Automatic, KeywordRule};
use crate::command::Command;
use crate::command::facts::{Facts, Late, facts, moot};
use crate::refusal::RefusalCode;
use crate::rows::ConflictKind;

/// Wraps an [`Action`].
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AssistantCommand {
    /// What to do.
    #[prost(oneof = "Action", tags = "1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 181, 182")]
    pub action: Option<Action>,
}

/// The actions of [`AssistantCommand`]. A `version` is the one that is being replaced.
#[derive(Clone, PartialEq, Eq, prost::Oneof)]
pub enum Action {
    /// An admin replaces the settings.
    #[prost(message, tag = "1")]
    UpdateSettings(AiSettings),
    /// An admin creates or updates an assistant or a desk.
    #[prost(message, tag = "2")]
    Save(SaveAssistant),
    /// A manager opens or closes a channel to AI.
    #[prost(message, tag = "3")]
    AllowAi(AllowAi),
    /// A manager replaces a channel's keyword rules.
    #[prost(message, tag = "4")]
    SetKeywords(SetKeywords),
    /// A user sets an away reply; empty: none.
    #[prost(string, tag = "5")]
    SetAway(String),
    /// The server answers a question.
    #[prost(message, tag = "6")]
    Answer(Answer),
    /// The server removes questions that get no reply.
    #[prost(message, tag = "7")]
    Dismiss(Dismiss),
    /// The server records a use that leaves no message.
    #[prost(message, tag = "8")]
    RecordUse(AiUse),
    /// A visitor opens a case at this desk.
    #[prost(fixed64, tag = "9")]
    OpenCase(u64),
    /// A visitor or a member of staff acts on a case.
    #[prost(message, tag = "10")]
    UpdateCase(UpdateCase),
    /// A member of staff reassigns a case or takes it over. Level 6.
    #[prost(message, tag = "181")]
    AssignCase(AssignCase),
    /// A member of staff reads closed cases. It only writes the audit record. Level 6.
    #[prost(message, tag = "182")]
    ReadCases(ReadCases),
}

/// An assistant or a desk with its account.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SaveAssistant {
    /// With the ID 0 to create one. The rule sets the sponsors.
    #[prost(message, required, tag = "1")]
    pub assistant: Assistant,
    /// Only of a new one.
    #[prost(string, tag = "2")]
    pub username: String,
    /// The name that others see.
    #[prost(string, tag = "3")]
    pub display_name: String,
    /// It answers nobody.
    #[prost(bool, tag = "4")]
    pub disabled: bool,
}

/// Whether a channel's texts may reach a model.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct AllowAi {
    /// The channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// True by default.
    #[prost(bool, tag = "2")]
    pub allowed: bool,
}

/// New keyword rules.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetKeywords {
    /// The channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// The version that they replace.
    #[prost(uint64, tag = "2")]
    pub version: u64,
    /// The rules.
    #[prost(message, repeated, tag = "3")]
    pub rules: Vec<KeywordRule>,
}

/// Writes the reply and removes the question. Refused without the question, so no question is answered twice.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Answer {
    /// Where the reply goes, for readers of the log.
    #[prost(fixed64, tag = "1")]
    pub stream: u64,
    /// The reply; empty: none.
    #[prost(string, tag = "2")]
    pub body: String,
    /// Its mark, which names the question.
    #[prost(message, required, tag = "3")]
    pub automatic: Automatic,
    /// Present if a model was asked.
    #[prost(message, optional, tag = "4")]
    pub usage: Option<AiUse>,
    /// The index of the keyword rule that matched.
    #[prost(uint32, tag = "5")]
    pub rule: u32,
    /// That rule's pause.
    #[prost(uint32, tag = "6")]
    pub pause_seconds: u32,
    /// The case goes to staff.
    #[prost(bool, tag = "7")]
    pub hand_over: bool,
    /// A second message, which offers the visitor a hand-over; empty: none. Level 6.
    #[prost(string, tag = "181")]
    pub offer: String,
}

/// Questions that get no reply.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Dismiss {
    /// Their IDs.
    #[prost(fixed64, repeated, tag = "1")]
    pub questions: Vec<u64>,
}

/// What a model or the MCP endpoint was used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Serialize)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum UseKind {
    /// An answer to a question.
    Answer = 0,
    /// A summary.
    Summary = 1,
    /// A translation.
    Translation = 2,
    /// A suggested reply for staff.
    Suggestion = 3,
    /// A call of an MCP tool.
    Mcp = 4,
}

/// One use, for the quota and the audit log. It never holds a text.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AiUse {
    /// What for.
    #[prost(enumeration = "UseKind", tag = "1")]
    pub kind: i32,
    /// For whom.
    #[prost(fixed64, tag = "2")]
    pub user: u64,
    /// In which conversation; 0: none.
    #[prost(fixed64, tag = "3")]
    pub channel: u64,
    /// How many messages were used.
    #[prost(uint32, tag = "4")]
    pub sources: u32,
    /// Their channels and threads.
    #[prost(fixed64, repeated, tag = "5")]
    pub source_streams: Vec<u64>,
    /// The model's name, or the MCP tool.
    #[prost(string, tag = "6")]
    pub model: String,
    /// As the model server counted them.
    #[prost(uint32, tag = "7")]
    pub prompt_tokens: u32,
    /// Likewise.
    #[prost(uint32, tag = "8")]
    pub completion_tokens: u32,
    /// How it ended.
    #[prost(enumeration = "AnswerEnd", tag = "9")]
    pub end: i32,
    /// Why it failed.
    #[prost(string, tag = "10")]
    pub code: String,
}

/// What can be done to a case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[repr(i32)]
pub enum CaseAction {
    /// The visitor asks for a person, or the assignee gives the case back.
    HandOver = 0,
    /// The visitor says that a reply did not help. The second time hands over.
    Unhelpful = 1,
    /// A member of staff takes a waiting case.
    Take = 2,
    /// The visitor closes it, or a member of staff closes a waiting or assigned case.
    Close = 3,
}

/// An action on a case.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct UpdateCase {
    /// The case's channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// What to do.
    #[prost(enumeration = "CaseAction", tag = "2")]
    pub action: i32,
}

/// A new assignee for a waiting or assigned case.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct AssignCase {
    /// The case's channel.
    #[prost(fixed64, tag = "1")]
    pub channel: u64,
    /// A member of staff.
    #[prost(fixed64, tag = "2")]
    pub assignee: u64,
}

/// What a member of staff has read of a desk's closed cases.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ReadCases {
    /// The desk.
    #[prost(fixed64, tag = "1")]
    pub desk: u64,
    /// Whose case; 0: the list of cases.
    #[prost(fixed64, tag = "2")]
    pub visitor: u64,
    /// The message whose file was downloaded; 0: none.
    #[prost(fixed64, tag = "3")]
    pub message: u64,
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Assistant(Box::new(AssistantCommand { action: Some(action) }))
    }
}

impl AssistantCommand {
    /// Whether it is written even when the disk is nearly full: it takes access away, or audits.
    #[must_use]
    pub const fn fits_the_reserve(&self) -> bool {
        matches!(
            self.action,
            Some(Action::UpdateSettings(_) | Action::AllowAi(_) | Action::RecordUse(_) | Action::ReadCases(_))
        )
    }

    pub(crate) const fn facts(&self) -> Facts {
        let late = match &self.action {
            // Knowledge that was withdrawn must not stay published unnoticed.
            Some(Action::Save(save)) => moot(ConflictKind::Other, save.assistant.id, RefusalCode::AssistantNotFound),
            Some(Action::UpdateSettings(_)) => Late::Overruled("the AI settings of the active node stand"),
            _ => Late::Gone,
        };
        // An answer's second message is the offer, or the notice to the staff.
        let (level, ids) = match &self.action {
            Some(Action::Answer(answer)) if !answer.offer.is_empty() => (6, 2),
            Some(Action::Answer(Answer { hand_over: true, .. })) => (5, 2),
            Some(Action::AssignCase(_) | Action::ReadCases(_)) => (6, 1),
            _ => (5, 1),
        };
        Facts { ids, ..facts("assistant", level, late) }
    }
}
