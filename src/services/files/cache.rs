//! In a cluster, the copies outside this node's share: fetched for a reader, left by an upload, or moved to other nodes. They are a cache,
//! of which the oldest go first.

use std::collections::BinaryHeap;
use std::time::{Duration, Instant, SystemTime};

use holdfast_replication::Verifier;
use holdfast_replication::wire::ListedBlob;

use super::{FileError, Files, blocking, sweep};
use crate::limits;

const TICK: Duration = Duration::from_secs(limits::FILE_CACHE_LOOK_SECONDS);

/// Trims the cache, until it is dropped. Returns at once outside a cluster.
pub(super) async fn keep(files: Files, bytes_max: u64) {
    let Some(cluster) = files.group.cluster() else { return };
    loop {
        let (this, begun) = (files.clone(), Instant::now());
        let bytes_max = if files.node.accepting() { bytes_max } else { 0 };
        let excess = blocking(move || excess(&this, bytes_max)).await;
        // Each look lists the whole store.
        let pause = TICK.max(begun.elapsed() * limits::FILE_CACHE_REST_FACTOR);
        let trimmed = match excess {
            Ok(excess) if excess.is_empty() || !cluster.barrier().await => Ok(()),
            Ok(excess) => remove(&files, excess).await,
            Err(error) => Err(error),
        };
        if let Err(error) = trimmed {
            tracing::warn!(%error, "surplus copies of files could not be removed; trying again");
        }
        tokio::time::sleep(pause).await;
    }
}

/// The oldest copies beyond `bytes_max`. Contents that nothing refers to are the sweep's.
fn excess(files: &Files, bytes_max: u64) -> Result<Vec<ListedBlob>, FileError> {
    let now = SystemTime::UNIX_EPOCH + Duration::from_millis(holdfast_base::clock::now_ms());
    let old = now - Duration::from_secs(limits::FILE_CACHE_AGE_SECONDS_MIN);
    let mut oldest = BinaryHeap::new();
    let cached = sweep::count(files, |blob| {
        let is_cached = !files.group.holds(&blob.hash) && sweep::is_referenced(files, &blob.hash)?;
        if is_cached && blob.stored_at < old {
            oldest.push((blob.stored_at, blob.hash, blob.bytes));
        }
        if oldest.len() > limits::FILE_CACHE_TRIMMED_MAX {
            oldest.pop();
        }
        Ok(is_cached)
    })?;
    let mut left = cached.bytes;
    let oldest = oldest.into_sorted_vec().into_iter().map(|(_, hash, size)| ListedBlob { hash, size });
    Ok(oldest
        .take_while(|blob| {
            let is_over = left > bytes_max;
            left -= blob.size;
            is_over
        })
        .collect())
}

async fn remove(files: &Files, excess: Vec<ListedBlob>) -> Result<(), FileError> {
    let mut verifier = Verifier::new(&files.group);
    for blob in excess {
        let (this, begun) = (files.clone(), Instant::now());
        let Some(version) = verifier.verify(blob).await else { continue };
        blocking(move || {
            let erase = || this.group.while_surplus(version, || sweep::erase(&this, &blob.hash)).transpose();
            this.uploads()?.unless_needed(&blob.hash, || Ok(erase()?.is_some()))
        })
        .await?;
        tokio::time::sleep(begun.elapsed().min(TICK)).await;
    }
    Ok(())
}
