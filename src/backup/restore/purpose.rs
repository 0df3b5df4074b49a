//! What a restore is for. The answer is written into the directory that is being built, so it takes effect in the same step as the data.

use std::path::Path;

use holdfast_base::ops::durable_file::write_private;
use holdfast_base::ops::restore_purpose::{REHEARSAL_FILE, mark_replacement};

use super::RestoreError;

/// What a restore is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = RestorePurpose)]
pub enum Purpose {
    /// The restored server replaces the original, which no longer runs.
    Replacement,
    /// The original goes on. The restored server writes to no backup target and sends nothing.
    Rehearsal,
}

const REHEARSAL_TEXT: &str = "This data directory is a rehearsal. Do not remove this file: the server would send old emails and \
                              webhook events. To replace the original, restore again with --replace-original.\n";

/// Marks the data directory `dir`, whose `LastRestore` row has `restore_id`. Returns the sentence for the report.
pub(super) fn mark(dir: &Path, purpose: Option<Purpose>, restore_id: u64) -> Result<String, RestoreError> {
    let (written, note) = match purpose {
        Some(Purpose::Rehearsal) => (
            write_private(&dir.join(REHEARSAL_FILE), REHEARSAL_TEXT.as_bytes()),
            "This is a rehearsal: the server writes to no backup target, and contacts no peer, site, mail server or webhook.",
        ),
        Some(Purpose::Replacement) => (
            mark_replacement(dir, restore_id),
            "This server replaces the original and continues its backups. Do not start the original again.",
        ),
        None => (
            Ok(()),
            "This restore was marked neither as a replacement nor as a rehearsal. The server sends email and webhook events, and backs \
             up into a history of its own until an admin runs `holdfast backup confirm-replacement`.",
        ),
    };
    written.map(|()| note.to_owned()).map_err(RestoreError::io("write into", dir))
}
