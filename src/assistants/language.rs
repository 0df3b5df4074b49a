//! The two languages of answers and of the sentences that the server writes.

use holdfast_core::assistants::row::Question;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt as _};
use serde::Deserialize;
use utoipa::ToSchema;

/// English or Chinese.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, ToSchema)]
#[schema(as = AiLanguage)]
pub(crate) enum Language {
    #[serde(rename = "en")]
    English,
    #[serde(rename = "zh-CN")]
    Chinese,
}

impl Language {
    /// The user's language, else the organisation's.
    pub(crate) fn of_user(view: &dyn View, user: UserId) -> Result<Self, ViewError> {
        let user = view.row::<rows::User>(Key::User(user))?.unwrap_or_default();
        let settings = view.row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
        let locale = if user.locale.is_empty() { &settings.default_locale } else { &user.locale };
        Ok(if locale == "zh-CN" { Self::Chinese } else { Self::English })
    }

    /// As [`Self::of_user`], but Chinese if an asker without a language writes it. Latin letters, as in "VPN", prove nothing.
    pub(crate) fn of_question(view: &dyn View, question: &Question) -> Self {
        let asker = view.row::<rows::User>(Key::User(UserId(question.asker)));
        let is_unset = matches!(asker, Ok(Some(row)) if row.locale.is_empty());
        match question.message(view) {
            Ok(Some(message)) if is_unset && Self::other_than(&message.body) == Self::English => Self::Chinese,
            _ => Self::of_user(view, UserId(question.asker)).unwrap_or(Self::English),
        }
    }

    /// The language that a text is not written in. A Chinese character weighs as much as two English words: Chinese chat borrows many.
    pub(crate) fn other_than(text: &str) -> Self {
        let characters = text.chars().filter(|c| ('\u{3400}'..='\u{9fff}').contains(c)).count();
        let words = text.split(|c: char| !c.is_ascii_alphabetic()).filter(|word| !word.is_empty()).count();
        if 2 * characters > words { Self::English } else { Self::Chinese }
    }

    pub(crate) const fn pick<'a>(self, english: &'a str, chinese: &'a str) -> &'a str {
        match self {
            Self::English => english,
            Self::Chinese => chinese,
        }
    }

    /// Its name in a prompt.
    pub(crate) const fn name(self) -> &'static str {
        self.pick("English", "Simplified Chinese")
    }
}
