//! Remembers across restarts which local snapshots were read back, so that each is read once a week. Must never count a snapshot as
//! intact whose files were modified since.

use std::path::Path;
use std::time::SystemTime;

use holdfast_base::ops::durable_file::write_private;
use holdfast_store::projection::{ProjectionError, snapshot};
use serde::{Deserialize, Serialize};

use crate::limits::{SNAPSHOT_AGE_MS_MAX, SNAPSHOT_EVERY_MS};

const FILE: &str = "verified.json";

/// The result of reading a snapshot back, and what maintenance needs of its manifest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Verification {
    pub(super) index: u64,
    pub(super) chain: String,
    pub(super) created_ms: u64,
    pub(super) bytes: u64,
    pub(super) is_intact: bool,
    verified_ms: u64,
    /// The latest modification of the directory or a file in it.
    modified: SystemTime,
}

impl Verification {
    fn make(dir: &Path, now_ms: u64) -> Option<Self> {
        let (modified, manifest) = (last_modified(dir)?, snapshot::read_manifest(dir).ok()?);
        let verified = snapshot::verify_snapshot(dir);
        if let Err(error) = &verified {
            tracing::error!(%error, "a local snapshot is damaged; the log is kept for it");
        }
        Some(Self {
            index: manifest.index,
            bytes: manifest.chunks.iter().map(|chunk| chunk.size).sum(),
            chain: manifest.chain,
            created_ms: manifest.created_ms,
            is_intact: verified.is_ok(),
            verified_ms: now_ms,
            modified,
        })
    }

    fn is_recent(&self, now_ms: u64) -> bool {
        // A read error may pass.
        let period_ms = if self.is_intact { SNAPSHOT_AGE_MS_MAX } else { SNAPSHOT_EVERY_MS };
        now_ms.abs_diff(self.verified_ms) < period_ms
    }
}

fn modified(path: &Path) -> Option<SystemTime> {
    path.metadata().ok()?.modified().ok()
}

fn last_modified(dir: &Path) -> Option<SystemTime> {
    std::fs::read_dir(dir).ok()?.filter_map(|file| modified(&file.ok()?.path())).chain(modified(dir)).max()
}

/// The verifications of the local snapshots.
#[derive(Default)]
pub struct VerifiedSnapshots(Option<Vec<Verification>>);

impl VerifiedSnapshots {
    /// Verifies what is new, modified or due, and lists the snapshots that have a manifest, the oldest first.
    pub(super) fn refresh(&mut self, snapshots: &Path, now_ms: u64) -> Result<Vec<Verification>, ProjectionError> {
        let path = snapshots.join(FILE);
        // Every file is looked up once after a start; from then on only the directory.
        let changed_at = if self.0.is_none() { last_modified } else { modified };
        let stored = || serde_json::from_slice(&std::fs::read(&path).ok()?).ok();
        let known: Vec<Verification> = self.0.take().or_else(stored).unwrap_or_default();
        let mut current = Vec::new();
        for dir in snapshot::list_snapshots(snapshots)? {
            let earlier = known.iter().find(|earlier| dir.ends_with(format!("{:020}", earlier.index)));
            let valid = earlier.filter(|earlier| {
                earlier.is_recent(now_ms) && changed_at(&dir).is_some_and(|at| at <= earlier.modified)
            });
            current.extend(valid.cloned().or_else(|| Verification::make(&dir, now_ms)));
        }
        // On a full disk the log must still be trimmed.
        if current != known
            && let Err(error) = write_private(&path, &serde_json::to_vec(&current).unwrap_or_default())
        {
            tracing::warn!(%error, "cannot record which snapshots were verified");
        }
        Ok(self.0.insert(current).clone())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use holdfast_store::projection::{Options, Projection};

    use super::*;

    #[test]
    fn a_restart_reads_a_snapshot_again_only_if_it_is_due_or_modified() {
        let data = tempfile::tempdir().unwrap();
        let options = Options::new(data.path(), [1; 16], Arc::new(|_| {}));
        let (state, snapshots) = (Projection::open_in_memory(&options).unwrap().projection, options.snapshots_dir());
        let info = snapshot::SnapshotInfo { site: 0, chain: [0; 32] };
        let dir = snapshot::write_snapshot(&state.hold_checkpoints(), snapshots, info, |_| {}).unwrap();
        let after_restart = |now_ms| VerifiedSnapshots::default().refresh(snapshots, now_ms).unwrap()[0].verified_ms;
        let week = SNAPSHOT_AGE_MS_MAX;
        assert_eq!([1, week, week + 1, week + 2].map(after_restart), [1, 1, week + 1, week + 1]);
        let later = SystemTime::now() + Duration::from_secs(1);
        std::fs::File::open(dir.join("manifest.json")).unwrap().set_modified(later).unwrap();
        assert_eq!([week + 3, week + 4].map(after_restart), [week + 3; 2]);
    }
}
