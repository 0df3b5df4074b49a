//! Local snapshots on a schedule, the trimming of the log below them, and reading it through for damage. Every data node does it
//! for itself. Must never trim what a rebuild from a snapshot, a rewind to before a fork, or the other node still needs; backups hold
//! the log as well, until the disk comes near its reserve.

pub mod file_check;
mod log_check;
mod patrol;
mod pieces;
mod plan;
mod scrub_log;
mod verified;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_backup::restore::first_run;
use holdfast_backup::service::BackupService;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::disk::DiskWatch;
use holdfast_base::ops::tasks::forward_panic;
use holdfast_base::ops::work::{WorkBoard, WorkName};
use holdfast_core::failover::Epoch;
use holdfast_replication::Group;
use holdfast_store::node::Node;
use holdfast_store::projection::ProjectionError;
use holdfast_store::projection::snapshot::{self, SnapshotInfo};
use holdfast_store::test_limits::scaled;
use parking_lot::Mutex;
use tokio_util::sync::CancellationToken;

pub(crate) use log_check::{LogCheck, LogCheckState, LogChecks};
pub use verified::VerifiedSnapshots;

use crate::limits::{DISK_PRESSED_PERCENT, UPKEEP_EVERY_SECONDS};
use plan::{Facts, Since};
use verified::Verification;

/// What the upkeep works on.
#[derive(Clone)]
pub struct Upkeep {
    /// The node.
    pub node: Node,
    /// The pair, which knows how far the other node is.
    pub group: Group,
    /// The backups, which hold the log until they have it.
    pub backups: BackupService,
    /// The data disk.
    pub disk: Arc<DiskWatch>,
    /// The folder of snapshots.
    pub snapshots: PathBuf,
    /// The site.
    pub site: u16,
    /// Snapshots that were read back.
    pub verified: Arc<Mutex<VerifiedSnapshots>>,
    /// Whether the log was trimmed before the backups had all of it.
    pub ahead_of_backups: Arc<AtomicBool>,
    /// Where it is said what works.
    pub work: WorkBoard,
}

/// How this node stands to the other one.
#[derive(Clone, Copy)]
struct Standing {
    /// Up to where the other data node is known to have the log; `None`: it does not matter.
    standby: Option<u64>,
    /// Up to where the history cannot be taken back.
    settled: u64,
}

impl Upkeep {
    /// Does both [`keep_up`](Self::keep_up) and [`verify_log`](Self::verify_log).
    pub async fn run(self, shutdown: CancellationToken) {
        tokio::join!(self.clone().verify_log(shutdown.clone()), self.keep_up(shutdown));
    }

    /// Verifies the log every week, until `shutdown`.
    pub async fn verify_log(self, shutdown: CancellationToken) {
        patrol::run(self.node.log().clone(), self.snapshots.with_file_name("log"), self.work, shutdown).await;
    }

    /// Makes snapshots and trims the log until `shutdown`. A snapshot that is being written then is thrown away by the next one.
    pub async fn keep_up(self, shutdown: CancellationToken) {
        let mut tick = tokio::time::interval(Duration::from_secs(scaled(UPKEEP_EVERY_SECONDS, 1)));
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        tick.tick().await; // a server that has just started has better things to do
        loop {
            tokio::select! {
                () = shutdown.cancelled() => return,
                _ = tick.tick() => {}
            }
            let Some(standing) = self.standing().await else { continue };
            let upkeep = self.clone();
            let turn = tokio::task::spawn_blocking(move || upkeep.turn(standing));
            let done = tokio::select! {
                () = shutdown.cancelled() => return,
                done = turn => done,
            };
            if let Some(Err(error)) = forward_panic(done) {
                tracing::error!(%error, "local snapshot or log trimming failed; trying again");
            }
        }
    }

    async fn standing(&self) -> Option<Standing> {
        if let Some(cluster) = self.group.cluster() {
            // A forced recovery on the slowest node would fork there.
            let slowest = cluster.slowest_index();
            return Some(Standing {
                standby: slowest,
                settled: self.node.applied_index().min(slowest.unwrap_or(u64::MAX)),
            });
        }
        let status = self.group.status().await?;
        let has_other = status.members.iter().any(|member| !member.this && member.kind == "data");
        let applied = self.node.applied_index();
        let last_writer = Epoch(self.node.log().last_position().epoch).member();
        Some(match (has_other, status.role) {
            (false, _) => Standing { standby: None, settled: applied },
            // Records that came from the other node were committed by both. Its own may be a diverged tail.
            (true, "standby") if self.group.other_data() == Some(last_writer) => {
                Standing { standby: None, settled: applied }
            }
            (true, "active") => Standing { standby: Some(status.standby_index), settled: status.standby_index },
            _ => return None,
        })
    }

    /// Makes a snapshot if one is due, then trims.
    fn turn(&self, standing: Standing) -> Result<(), ProjectionError> {
        // First of all: which one must not go when newer ones are written.
        snapshot::keep_base(&self.snapshots, standing.settled, self.node.log().first_index())?;
        let refresh = || self.verified.lock().refresh(&self.snapshots, now_ms());
        let mut snapshots = refresh()?;
        if plan::is_snapshot_due(&self.since(snapshots.last())) {
            self.make()?;
            snapshots = refresh()?;
        }
        let since = self.since(snapshots.last());
        // A server on which nothing happens makes none when it would be time.
        let next_ms = since.interval_ms().checked_sub(since.age_ms).map(|rest| now_ms() + rest);
        self.work.comes_again(WorkName::LocalSnapshot, next_ms);
        let pressed = self.disk.check().is_ok_and(|disk| {
            disk.free_bytes < disk.reserve_bytes.saturating_add(disk.reserve_bytes / 100 * DISK_PRESSED_PERCENT)
        });
        if let Some(Err(error)) = self.snapshots.parent().map(|data| first_run::expire_unfinished(data, pressed)) {
            tracing::warn!(%error, "cannot remove an interrupted restore");
        }
        let facts = Facts {
            first: self.node.log().first_index(),
            snapshots: snapshots.iter().filter(|one| self.is_usable(one)).map(|one| one.index).collect(),
            // A node of a cluster that lacks what was trimmed gets a snapshot.
            standby: standing.standby.filter(|_| !(pressed && self.node.is_clustered())),
            backups: self.backups.shipped_index(),
            pressed,
            was_ahead: self.ahead_of_backups.load(Ordering::Relaxed),
        };
        let trim = plan::trim(&facts);
        self.ahead_of_backups.store(trim.ahead_of_backups, Ordering::Relaxed);
        self.backups.set_log_trimmed_ahead(trim.ahead_of_backups);
        if let Some(below) = trim.below {
            let at_work = self.work.begin(WorkName::LogTrim);
            match self.group.cluster() {
                Some(cluster) if !tokio::runtime::Handle::current().block_on(cluster.trim_log(below)) => {
                    at_work.done(None);
                    return Ok(());
                }
                Some(_) => {}
                None => self.node.trim_log(below),
            }
            at_work.done(Some((below, format!("records before {below} go"))));
        }
        Ok(())
    }

    fn since(&self, newest: Option<&Verification>) -> Since {
        let (index, created_ms) = newest.map_or((0, 0), |newest| (newest.index, newest.created_ms));
        let bytes_after = self.node.log().segments().into_iter().map(|segment| {
            let records = segment.last + 1 - segment.first;
            segment.bytes * segment.last.saturating_sub(index).min(records) / records.max(1)
        });
        Since {
            records: self.node.applied_index().saturating_sub(index),
            bytes: bytes_after.sum(),
            age_ms: now_ms().saturating_sub(created_ms),
            snapshot_bytes: newest.filter(|newest| newest.is_intact).map_or(0, |newest| newest.bytes),
        }
    }

    fn make(&self) -> Result<(), ProjectionError> {
        let (started, at_work) = (now_ms(), self.work.begin(WorkName::LocalSnapshot));
        let projection = self.node.projection();
        projection.checkpoint()?;
        let hold = projection.hold_checkpoints();
        let index = hold.stored().index;
        let chain = match self.node.log().position_at(index) {
            Ok(position) => position.chain,
            Err(error) => {
                tracing::error!(%error, index, "no snapshot can be made: the log does not know this record");
                return Ok(());
            }
        };
        snapshot::write_snapshot(&hold, &self.snapshots, SnapshotInfo { site: self.site, chain }, |_| {})?;
        tracing::info!(index, milliseconds = now_ms().saturating_sub(started), "local snapshot created");
        at_work.done(Some((index, format!("the state after record {index} is kept"))));
        Ok(())
    }

    /// Whether a snapshot is intact and of this log's history.
    fn is_usable(&self, snapshot: &Verification) -> bool {
        let ours = self.node.log().position_at(snapshot.index);
        snapshot.is_intact
            && ours.is_ok_and(|position| data_encoding::HEXLOWER.encode(&position.chain) == snapshot.chain)
    }
}
