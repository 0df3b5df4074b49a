//! The scrub's step for the log and the snapshots. Must never trim without two verified snapshots, or before peers and backups have the records.

use holdfast_base::clock::now_ms;
use holdfast_compliance::scrub::{Blocked, LogTrimmer};
use holdfast_core::scrub::row::ScrubReason;
use holdfast_store::last_copy::{self, Evidence};
use holdfast_store::projection::snapshot;
use tokio::runtime::Handle;

use super::Upkeep;

impl LogTrimmer for Upkeep {
    fn trim_through(&self, last: u64, backed_up: u64) -> Result<(), Blocked> {
        if self.node.state_mismatches() > 0 {
            return Err(Blocked::failed("the state differs from a recorded hash, so the log is kept"));
        }
        if self.group.has_unsalvaged() {
            return Err(ScrubReason::Unmerged.into());
        }
        if self.node.log().first_index() > last {
            return snapshot::remove_below(&self.snapshots, last).map_err(Blocked::failed);
        }
        let standing = Handle::current().block_on(self.standing()).ok_or(ScrubReason::Peer)?;
        require_copy(standing.standby, last, ScrubReason::Peer)?;
        snapshot::keep_base(&self.snapshots, standing.settled, self.node.log().first_index())
            .map_err(Blocked::failed)?;
        require_copy(Some(standing.settled), self.second_snapshot_from(last)?, ScrubReason::Peer)?;
        require_copy(self.backups.shipped_index().map(|seen| seen.max(backed_up)), last, ScrubReason::Backup)?;
        match self.group.cluster() {
            Some(cluster) if !Handle::current().block_on(cluster.trim_log(last + 1)) => {
                return Err(ScrubReason::Peer.into());
            }
            Some(_) => {}
            None => self.node.trim_log(last + 1),
        }
        Err(ScrubReason::Working.into())
    }
}

/// `copied` is how far the others have the log; `None` if there are none.
fn require_copy(copied: Option<u64>, last: u64, reason: ScrubReason) -> Result<(), ScrubReason> {
    let without_copy = copied.map_or(0, |copied| last.saturating_sub(copied));
    last_copy::guard("the log", Evidence::Compared { without_copy }).map_err(|_| reason)
}

impl Upkeep {
    /// The index of the second verified snapshot at or after `first`. While there is none, each call writes a snapshot if it can.
    fn second_snapshot_from(&self, first: u64) -> Result<u64, Blocked> {
        let mut all = self.verified.lock().refresh(&self.snapshots, now_ms()).map_err(Blocked::failed)?;
        all.retain(|one| one.index >= first);
        if let Some(second) = all.iter().filter(|one| self.is_usable(one)).nth(1) {
            return Ok(second.index);
        }
        // Further ones would displace the good snapshots.
        if let Some(bad) = all.last().filter(|one| !self.is_usable(one)) {
            return Err(Blocked::failed(format!("snapshot {} fails its verification", bad.index)));
        }
        if self.node.applied_index() >= all.last().map_or(first, |newest| newest.index + 1) {
            holdfast_compliance::scrub::require_room(&self.node, &self.disk, 1)?;
            // A partial snapshot must not keep the disk full.
            self.make().inspect_err(|_| drop(snapshot::remove_below(&self.snapshots, 0))).map_err(Blocked::failed)?;
        }
        Err(ScrubReason::Working.into())
    }
}
