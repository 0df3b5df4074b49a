//! What an admin should know about a directory that works: what it does not report, and what a test could not verify.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What a warning is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum WarningCode {
    StatusUnreadable,
    DisabledFilterUnmatched,
    LockoutCount,
    SecretUnverified,
    UsernameClaim,
    GroupsScope,
}

/// A limitation that does not prevent signing in, or that only a sign-in can rule out.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = DirectoryWarning)]
pub struct Warning {
    /// Stable, for programs and translations.
    #[schema(inline)]
    pub(super) code: WarningCode,
    /// What was found and what to do, in English.
    pub detail: String,
}

impl WarningCode {
    pub(super) fn with(self, detail: impl Into<String>) -> Warning {
        Warning { code: self, detail: detail.into() }
    }
}
