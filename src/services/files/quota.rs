//! What uploads count towards the quotas before a message has them. The rules count what was sent.

use holdfast_base::blobs::BlobHash;
use holdfast_core::chat::contents;
use holdfast_core::chat::files::{ALL, usage};
use holdfast_core::ids::UserId;
use holdfast_core::rows::FileRules;

use super::uploads::Upload;
use super::{FileError, Files};
use crate::limits;

/// Whether an upload takes space that no message accounts for.
fn is_unaccounted(files: &Files, upload: &Upload) -> bool {
    upload
        .hash()
        .is_none_or(|hash| contents::referenced(files.node.projection(), &hash.0).is_ok_and(|found| found.is_none()))
}

fn bytes_of<'a>(uploads: impl IntoIterator<Item = &'a Upload>) -> u64 {
    uploads.into_iter().map(|upload| upload.bytes).fold(0, u64::saturating_add)
}

/// Whether a user may begin an upload of so many bytes beside all that are `unsent`.
pub(super) fn admit(
    files: &Files,
    (owner, bytes): (UserId, u64),
    rules: &FileRules,
    unsent: &[&Upload],
) -> Result<(), FileError> {
    let counted = |upload: &&Upload| is_unaccounted(files, upload);
    let own: Vec<&Upload> = unsent.iter().copied().filter(|upload| upload.owner == owner.0).filter(counted).collect();
    let unfinished = own.iter().filter(|upload| upload.file.is_none()).count();
    if unfinished >= limits::UPLOADS_PER_USER_MAX || own.len() >= limits::UPLOADS_UNSENT_MAX {
        return Err(FileError::TooManyUploads);
    }
    let own_bytes = bytes_of(own).saturating_add(bytes);
    let over = |bytes: u64, most: u64| most > 0 && bytes > most;
    // Without any quota, still no more than one message can have.
    if over(own_bytes, rules.file_bytes_max.saturating_mul(limits::FILES_PER_MESSAGE_MAX as u64)) {
        return Err(FileError::TooManyUploads);
    }
    let used = |of| usage(files.node.projection(), of).map(|used| used.bytes).map_err(FileError::internal);
    if over(used(owner.0)?.saturating_add(own_bytes), rules.person_bytes_max) {
        return Err(FileError::QuotaReached);
    }
    if rules.all_bytes_max > 0 {
        let all_bytes = bytes_of(unsent.iter().copied().filter(counted)).saturating_add(bytes);
        if over(used(ALL)?.saturating_add(all_bytes), rules.all_bytes_max) {
            return Err(FileError::StoreFull);
        }
    }
    Ok(())
}

/// Deleted files normally stay for a day. Once a user's exceed a quota they go at once, or sending and deleting would get around it.
/// Returns those that are to go.
pub(super) fn deleted_above_quota(files: &Files, owner: UserId, rules: &FileRules) -> Result<Vec<BlobHash>, FileError> {
    let Some(most) = [rules.person_bytes_max, rules.all_bytes_max].into_iter().filter(|most| *most > 0).min() else {
        return Ok(Vec::new());
    };
    let mut deleted = files.uploads()?.sent_by(owner);
    deleted.retain(|upload| {
        is_unaccounted(files, upload) && upload.hash().is_some_and(|hash| files.blobs.has(&hash, upload.bytes))
    });
    Ok(if bytes_of(&deleted) > most { deleted.iter().filter_map(Upload::hash).collect() } else { Vec::new() })
}
