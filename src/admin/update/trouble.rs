//! Why something about an update is not done: a stable code for programs, a sentence with the next step for people.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Why an update is refused or failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema, thiserror::Error)]
#[error("{text}")]
#[schema(as = UpdateTrouble)]
pub struct Trouble {
    /// Stable, for programs.
    pub code: String,
    /// For people: the cause and the next step.
    pub text: String,
}

/// Every code that there is.
const CODES: &[&str] = &[
    "update_backup_failed",
    "update_bundle_damaged",
    "update_bundle_too_large",
    "update_config",
    "update_failed",
    "update_helper_silent",
    "update_keys_missing",
    "update_mirror",
    "update_no_backup",
    "update_no_room",
    "update_no_way_back",
    "update_not_managed",
    "update_not_offered",
    "update_not_ready",
    "update_older",
    "update_other_machine",
    "update_pair_not_in_step",
    "update_running",
    "update_same",
    "update_signature",
    "update_standby_first",
];

impl Trouble {
    /// One of the codes above, and what to say.
    pub(crate) fn new(code: &'static str, text: impl Into<String>) -> Self {
        debug_assert!(CODES.contains(&code), "{code} is not in the list");
        Self { code: code.to_owned(), text: text.into() }
    }

    /// There is nothing to go back to.
    pub(crate) fn no_way_back() -> Self {
        let text = "no update was installed, or the last one was accepted";
        Self::new("update_no_way_back", text)
    }

    /// The code as this version knows it: one of another version is a failure like any other.
    pub(crate) fn known_code(&self) -> &'static str {
        CODES.iter().find(|known| **known == self.code).copied().unwrap_or("update_failed")
    }

    /// The machine did not do something that belongs to an update. A full disk has a code of its own.
    pub(crate) fn of_io(doing: &str, error: &std::io::Error) -> Self {
        if matches!(error.kind(), std::io::ErrorKind::StorageFull | std::io::ErrorKind::QuotaExceeded) {
            let text = format!("{doing}: the disk is full; nothing was changed. Free some space and try again");
            return Self::new("update_no_room", text);
        }
        Self::new("update_failed", format!("{doing}: {error}"))
    }
}
