//! The result of one check of `holdfast doctor`.

use serde::Serialize;
use utoipa::ToSchema;

/// How a check ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    /// Nothing to do.
    Ok,
    /// It works, and will not for ever or not under load.
    Warn,
    /// The server will not start or will lose its promise.
    Fail,
}

/// One thing that was looked at.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = DoctorCheck)]
pub struct Check {
    /// Its stable name: `disk_free`.
    pub name: &'static str,
    /// How it ended.
    #[schema(inline)]
    pub verdict: Verdict,
    /// What was found.
    pub found: String,
    /// What to do, one sentence; empty when all is well.
    pub advice: String,
}

impl Check {
    /// All is well.
    #[must_use]
    pub fn ok(name: &'static str, found: impl Into<String>) -> Self {
        Self { name, verdict: Verdict::Ok, found: found.into(), advice: String::new() }
    }

    /// It works, and will not for ever.
    #[must_use]
    pub fn warn(name: &'static str, found: impl Into<String>, advice: impl Into<String>) -> Self {
        Self { name, verdict: Verdict::Warn, found: found.into(), advice: advice.into() }
    }

    /// It does not work.
    #[must_use]
    pub fn fail(name: &'static str, found: impl Into<String>, advice: impl Into<String>) -> Self {
        Self { name, verdict: Verdict::Fail, found: found.into(), advice: advice.into() }
    }
}
