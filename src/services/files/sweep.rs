//! Removes contents that nothing refers to any more: no message, no picture, no upload, no diverged tail, no open conflict. They go after a
//! day, or at once when the disk is full or an admin asks for it. A download that is under way goes on to its end.

use std::time::{Duration, SystemTime};

use holdfast_base::blobs::{BlobEntry, BlobHash};
use holdfast_base::clock::now_ms;
use holdfast_core::chat::contents;
use holdfast_core::keys::Key;
use holdfast_core::merge::has_open_conflicts;
use holdfast_core::rows::{self, FileUsage};
use holdfast_core::view::ViewExt as _;
use holdfast_replication::wire::ListedBlob;
use tokio::time::Instant;

use super::{FileError, Files, blocking};
use crate::limits;

/// How often the disk and the admins' requests are looked at.
const TICK: Duration = Duration::from_secs(1);
/// How often a standby whose disk is full asks the active what was deleted, at most.
const ASK_AGAIN: Duration = Duration::from_secs(5);

/// Sweeps whenever there is a reason, until it is dropped.
pub(super) async fn keep(files: Files) {
    let purge_asked =
        || files.node.projection().row::<rows::Reference>(Key::FilePurge).ok().flatten().map(|row| row.id);
    let (mut purged, mut swept_full_at, mut next_sweep, mut next_ask) =
        (purge_asked(), None, Instant::now(), Instant::now());
    loop {
        let (asked, applied, is_full) = (purge_asked(), files.node.applied_index(), !files.node.accepting());
        let is_urgent = asked != purged || is_full && swept_full_at != Some(applied);
        let begun = Instant::now();
        if is_urgent || begun >= next_sweep {
            let age = if is_urgent { Duration::ZERO } else { Duration::from_secs(limits::FILE_KEEP_HOURS * 3_600) };
            match sweep(&files, age).await {
                Ok(Some(_)) if is_urgent => (purged, swept_full_at) = (asked, is_full.then_some(applied)),
                Ok(_) => {}
                Err(error) => tracing::warn!(%error, "files that nothing refers to could not be removed; trying again"),
            }
            next_sweep = Instant::now() + Duration::from_secs(limits::FILE_SWEEP_SECONDS);
        }
        if is_full && !files.node.serves() && !files.node.is_clustered() && begun >= next_ask {
            if let Err(error) = follow_deletions(&files).await {
                tracing::debug!(%error, "the active node could not be asked which files were deleted");
            }
            next_ask = Instant::now() + ASK_AGAIN;
        }
        tokio::time::sleep(TICK.max(begun.elapsed())).await;
    }
}

/// Whether the state says of every content if it is needed. A node of a cluster may not have applied the message that refers to one
/// yet, so it takes a read barrier: also while it does not serve, as with a full disk.
async fn may_remove(files: &Files) -> Result<bool, FileError> {
    let is_current = match files.group.cluster() {
        Some(cluster) => cluster.barrier().await,
        None => files.group.knows_what_is_needed(),
    };
    let this = files.clone();
    blocking(move || {
        let waits = has_open_conflicts(this.node.projection()).map_err(FileError::internal)?;
        Ok(is_current && !waits && !this.group.has_unsalvaged())
    })
    .await
}

/// Whether it is certain that the state no longer refers to this content.
pub(super) async fn is_deleted(files: &Files, hash: BlobHash) -> Result<bool, FileError> {
    let (is_known, this) = (may_remove(files).await?, files.clone());
    blocking(move || Ok(is_known && !is_referenced(&this, &hash)?)).await
}

/// Removes those of these contents that nothing needs, if that can be told.
pub(super) async fn remove_now(files: &Files, hashes: Vec<BlobHash>) -> Result<(), FileError> {
    if hashes.is_empty() || !may_remove(files).await? {
        return Ok(());
    }
    let this = files.clone();
    blocking(move || hashes.iter().try_for_each(|hash| remove(&this, hash).map(drop))).await
}

/// Counts the stored contents that `wanted` accepts.
pub(super) fn count(
    files: &Files,
    mut wanted: impl FnMut(&BlobEntry) -> Result<bool, FileError>,
) -> Result<FileUsage, FileError> {
    let (mut after, mut counted) = (None, FileUsage::default());
    loop {
        let page = files.blobs.page(after, limits::FILE_SWEEP_PAGE)?;
        let Some(last) = page.last() else { return Ok(counted) };
        after = Some(last.hash);
        for blob in &page {
            if wanted(blob)? {
                counted = FileUsage { files: counted.files + 1, bytes: counted.bytes + blob.bytes };
            }
        }
    }
}

pub(super) fn is_referenced(files: &Files, hash: &BlobHash) -> Result<bool, FileError> {
    Ok(contents::referenced(files.node.projection(), &hash.0).map_err(FileError::internal)?.is_some())
}

/// What a sweep without an age would remove.
pub(super) fn deleted(files: &Files) -> Result<FileUsage, FileError> {
    let unsent = files.uploads()?.unsent_contents();
    count_unreferenced(files, |blob| Ok(!unsent.contains(&blob.hash)))
}

/// Counts the unreferenced contents that `wanted` accepts.
fn count_unreferenced(
    files: &Files,
    wanted: impl Fn(&BlobEntry) -> Result<bool, FileError>,
) -> Result<FileUsage, FileError> {
    files.unreferenced.list(files)?.into_iter().try_fold(FileUsage::default(), |sum, hash| {
        let Some(blob) = files.blobs.entry(hash)? else { return Ok(sum) };
        Ok(if wanted(&blob)? { FileUsage { files: sum.files + 1, bytes: sum.bytes + blob.bytes } } else { sum })
    })
}

/// Removes what nothing needs and was stored at least `age` ago. Returns how much that was; `None`: it cannot be told yet what is needed.
pub(super) async fn sweep(files: &Files, age: Duration) -> Result<Option<FileUsage>, FileError> {
    let (may_remove, this) = (may_remove(files).await?, files.clone());
    blocking(move || {
        this.uploads()?.expire(now_ms())?;
        may_remove.then(|| remove_older(&this, age)).transpose()
    })
    .await
}

fn remove_older(files: &Files, age: Duration) -> Result<FileUsage, FileError> {
    let old = SystemTime::UNIX_EPOCH + Duration::from_millis(now_ms()).saturating_sub(age);
    let is_old = |blob: &BlobEntry| age.is_zero() || blob.stored_at < old;
    let removed = count_unreferenced(files, |blob| Ok(is_old(blob) && remove(files, &blob.hash)?))?;
    for hash in files.derived.remote_texts() {
        if !is_referenced(files, &hash)? {
            files.derived.forget(&hash)?;
        }
    }
    if removed.files > 0 {
        tracing::info!(
            removed = removed.files,
            bytes = removed.bytes,
            "files that nothing refers to any more were removed"
        );
    }
    Ok(removed)
}

/// Removes a content, and what was made of it, unless the state or an upload needs it. Returns whether it did.
pub(super) fn remove(files: &Files, hash: &BlobHash) -> Result<bool, FileError> {
    files
        .uploads()?
        .unless_needed(hash, || if is_referenced(files, hash)? { Ok(false) } else { erase(files, hash).map(|()| true) })
}

pub(super) fn erase(files: &Files, hash: &BlobHash) -> Result<(), FileError> {
    files.group.forget_copy(hash);
    files.blobs.remove(hash)?;
    files.blobs.remove_damaged(hash)?;
    Ok(files.derived.forget(hash)?)
}

/// On a standby whose disk is full: removes the contents that the active has deleted since.
async fn follow_deletions(files: &Files) -> Result<(), FileError> {
    let mut after = None;
    while !files.group.has_unsalvaged() {
        let blobs = files.blobs.clone();
        let page = blocking(move || Ok(blobs.page(after, limits::BLOB_LIST_MAX as usize)?)).await?;
        let Some(last) = page.last() else { break };
        after = Some(last.hash);
        let listed = page.iter().map(|blob| ListedBlob { hash: blob.hash, size: blob.bytes }).collect();
        let deleted = files.group.deleted_at_active(listed).await.map_err(FileError::internal)?;
        let this = files.clone();
        blocking(move || deleted.iter().try_for_each(|blob| erase(&this, &blob.hash))).await?;
    }
    Ok(())
}
