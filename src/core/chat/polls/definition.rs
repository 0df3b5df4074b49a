//! What a poll asks. It is stored as the `data` of its message, which every version replicates, restores and relays unchanged.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::limits::POLL_OPTIONS_MAX;

/// How people answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PollKind {
    /// With one option.
    Single,
    /// With any number of options.
    Multiple,
    /// By joining a list, with an optional note.
    SignUp,
}

/// A poll or a sign-up list. The text of its message is the question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Poll {
    /// How people answer.
    pub kind: PollKind,
    /// 2 to 20 different options of up to 60 characters. A sign-up list has none.
    #[serde(default)]
    pub options: Vec<String>,
    /// Voters are never listed, and the counts appear when it closes. Not for a sign-up list.
    #[serde(default)]
    pub anonymous: bool,
    /// When it closes, in Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deadline_ms: Option<u64>,
    /// It was closed by hand.
    #[serde(default)]
    pub closed: bool,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Data<P> {
    #[serde(rename = "holdfast.poll")]
    poll: P,
}

impl Poll {
    /// The poll in a message's `data`, if that is one.
    #[must_use]
    pub fn from_data(data: &str) -> Option<Self> {
        serde_json::from_str::<Data<Self>>(data).ok().map(|data| data.poll).filter(Self::is_valid)
    }

    /// The `data` of its message.
    #[must_use]
    pub fn to_data(&self) -> String {
        serde_json::to_string(&Data { poll: self }).unwrap_or_default()
    }

    /// Whether its options suit its kind.
    #[must_use]
    pub fn is_valid(&self) -> bool {
        match self.kind {
            PollKind::SignUp => self.options.is_empty() && !self.anonymous,
            PollKind::Single | PollKind::Multiple => (2..=POLL_OPTIONS_MAX).contains(&self.options.len()),
        }
    }

    /// Whether it refuses votes at this time.
    #[must_use]
    pub fn is_closed(&self, now_ms: u64) -> bool {
        self.closed || self.deadline_ms.is_some_and(|deadline| deadline <= now_ms)
    }

    /// Whether a vote has a form that it accepts. `choices` has a bit per option, and is 1 in a sign-up list.
    pub(crate) fn accepts(&self, choices: u32, note: &str) -> bool {
        let is_known = choices >> self.options.len() == 0;
        match self.kind {
            PollKind::SignUp => choices == 1 || choices == 0 && note.is_empty(),
            PollKind::Single => is_known && note.is_empty() && choices.count_ones() <= 1,
            PollKind::Multiple => is_known && note.is_empty(),
        }
    }
}
