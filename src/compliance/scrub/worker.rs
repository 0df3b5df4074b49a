//! Runs the steps of a scrub on this node. Every step can be repeated, so a restart continues from the last stored one.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use holdfast_api::{ApiError, App};
use holdfast_backup::service::BackupService;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::disk::DiskWatch;
use holdfast_base::ops::durable_file::{create_private_dir, write_private};
use holdfast_core::command::{Actor, Envelope};
use holdfast_core::merge::has_open_conflicts;
use holdfast_core::scrub::row::{NodeScrub, Scrub, ScrubReason};
use holdfast_core::scrub::{self, Action};
use holdfast_store::limits::LOG_SEGMENT_BYTES;
use holdfast_store::projection::snapshot;
use holdfast_store::test_limits::scaled;
use serde::{Deserialize, Serialize};

use super::{Blocked, LogTrimmer, leftovers, require_room, schedule};
use crate::limits::{SCRUB_DETAILS_MAX, SCRUB_RETRY_MS, SCRUB_STATE_COPIES, SCRUB_TICK_MS};

/// In `snapshots/`, which a restore replaces together with the log.
const FILE: &str = "scrub.json";

/// The state follows the log, because a rebuild from an older snapshot would write removed text into it again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Step {
    #[default]
    Files,
    Search,
    Log,
    State,
    Uploads,
    Done,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Progress {
    /// With the index, it tells this scrub from one of another history.
    started_ms: u64,
    step: Step,
    /// The folders that had been set aside when it finished. Later ones hold nothing that this scrub covers.
    set_aside: Vec<String>,
    report: NodeScrub,
}

/// The scrub job of a data node.
#[derive(Clone)]
pub struct Scrubber {
    /// The server.
    pub app: App,
    /// The backups.
    pub backups: BackupService,
    /// The data disk.
    pub disk: Arc<DiskWatch>,
    /// Trims the log.
    pub log: Arc<dyn LogTrimmer>,
}

impl Scrubber {
    /// Runs until the server stops.
    pub async fn run(self) {
        self.app.stopping.run_until_cancelled(async { tokio::join!(self.keep_working(), self.keep_leading()) }).await;
    }

    async fn keep_leading(&self) {
        loop {
            tokio::time::sleep(Duration::from_millis(SCRUB_TICK_MS)).await;
            if self.app.node.leads() {
                // What the log does not take now is tried again.
                drop(self.lead().await);
            }
        }
    }

    /// Starts a scrub that is due, and logs the reports of nodes that cannot write, such as a standby.
    async fn lead(&self) -> Result<(), ApiError> {
        if let Some(action) = schedule::due(self.app.node.projection(), now_ms())? {
            self.propose(action).await?;
        }
        for report in self.app.group.scrub_reports() {
            self.log_report(report).await?;
        }
        Ok(())
    }

    async fn log_report(&self, report: NodeScrub) -> Result<(), ApiError> {
        let logged = scrub::report(self.app.node.projection(), report.node)?;
        if report.applied > logged.applied && *logged != (NodeScrub { applied: logged.applied, ..report.clone() }) {
            self.propose(Action::Report(report)).await?;
        }
        Ok(())
    }

    async fn propose(&self, action: Action) -> Result<(), ApiError> {
        self.app.node.propose(&Envelope { actor: Some(Actor::system()), command: Some(action.into()) }).await?;
        Ok(())
    }

    async fn keep_working(&self) {
        let stored = std::fs::read(self.snapshots().join(FILE)).unwrap_or_default();
        let (mut progress, mut retry_ms) = (serde_json::from_slice::<Progress>(&stored).unwrap_or_default(), 0_u64);
        loop {
            tokio::time::sleep(Duration::from_millis(SCRUB_TICK_MS)).await;
            let Ok(Some(scrub)) = scrub::latest(self.app.node.projection()) else { continue };
            retry_ms = retry_ms.saturating_sub(SCRUB_TICK_MS);
            if let Some(fresh) = self.start_over(&scrub, &progress) {
                (progress, retry_ms) = (fresh, 0);
            } else if retry_ms == 0 {
                let (this, before) = (self.clone(), progress.clone());
                let turned = tokio::task::spawn_blocking(move || this.turn(&scrub, &before)).await.ok();
                if turned.as_ref().is_none_or(|after| after.report.reason() == ScrubReason::Failed) {
                    retry_ms = scaled(SCRUB_RETRY_MS, 0);
                }
                progress = turned.unwrap_or(progress);
            }
            let report = NodeScrub { applied: self.app.node.applied_index(), ..progress.report.clone() };
            self.app.group.report_scrub(report.clone());
            // Refused on a standby, whose report the active node logs.
            drop(self.log_report(report).await);
        }
    }

    /// The initial progress, if the scrub is new or a repair has brought older records back.
    fn start_over(&self, scrub: &Scrub, progress: &Progress) -> Option<Progress> {
        let (old, node) = (&progress.report, u32::from(self.app.group.member()));
        let is_void = old.node != node || progress.step > Step::Log && self.app.node.log().first_index() <= old.scrub;
        (is_void || (old.scrub, progress.started_ms) != (scrub.index, scrub.started_ms)).then(|| {
            let (reason, clean_before_ms) =
                (Some(ScrubReason::Working.into()), if is_void { 0 } else { old.clean_before_ms });
            let report = NodeScrub { node, scrub: scrub.index, reason, clean_before_ms, ..NodeScrub::default() };
            Progress { started_ms: scrub.started_ms, report, ..Progress::default() }
        })
    }

    /// The highest value in the nodes' reports.
    fn highest(&self, scrub: &Scrub, field: fn(&NodeScrub) -> u64) -> u64 {
        scrub::reports(self.app.node.projection(), scrub)
            .unwrap_or_default()
            .iter()
            .map(|report| field(report))
            .max()
            .unwrap_or(0)
    }

    fn snapshots(&self) -> PathBuf {
        self.disk.path().join("snapshots")
    }

    /// Works on the current step, and stores the result.
    fn turn(&self, scrub: &Scrub, before: &Progress) -> Progress {
        let mut progress = before.clone();
        let blocked = match self.step(scrub, &mut progress) {
            Ok(next) => {
                (std::mem::replace(&mut progress.step, next) != Step::Done).then(|| ScrubReason::Working.into())
            }
            Err(blocked) => Some(blocked),
        };
        if blocked.is_some() && self.app.stopping.is_cancelled() {
            return before.clone();
        }
        let backed_up = self.backups.shipped_index().unwrap_or(0).min(self.highest(scrub, |report| report.log_end));
        progress.report.backed_up = progress.report.backed_up.max(backed_up);
        progress.report.reason = blocked.as_ref().map(|blocked| blocked.reason.into());
        progress.report.details =
            blocked.iter().flat_map(|blocked| &blocked.details).take(SCRUB_DETAILS_MAX).cloned().collect();
        if progress != *before {
            let (reason, details) =
                (blocked.map(|blocked| tracing::field::debug(blocked.reason)), progress.report.details.join("; "));
            tracing::info!(scrub = scrub.index, step = ?progress.step, reason, details, "scrub progress");
            let (dir, bytes) = (self.snapshots(), serde_json::to_vec(&progress).unwrap_or_default());
            if let Err(error) = create_private_dir(&dir).and_then(|()| write_private(&dir.join(FILE), &bytes)) {
                tracing::warn!(%error, "cannot store the scrub's progress: a restart will repeat a step");
            }
        }
        progress
    }

    /// Returns the next step once the current one is finished.
    fn step(&self, scrub: &Scrub, progress: &mut Progress) -> Result<Step, Blocked> {
        let (app, data) = (&self.app, self.disk.path());
        match progress.step {
            Step::Files => {
                require_room(&app.node, &self.disk, SCRUB_STATE_COPIES)?;
                self.erase_files()?;
                Ok(Step::Search)
            }
            Step::Search => {
                // The index must be committed after the seal, or the trimmed log would not continue it.
                progress.report.log_end = self.seal(scrub)?;
                if !app.search.scrub_index(progress.report.log_end).map_err(Blocked::failed)? {
                    return Err(ScrubReason::Working.into());
                }
                app.search.scrub_embeddings(app.node.projection()).map_err(Blocked::failed)?;
                Ok(Step::Log)
            }
            Step::Log => {
                progress.report.log_end = self.seal(scrub)?;
                let trimmed =
                    self.log.trim_through(progress.report.log_end, self.highest(scrub, |report| report.backed_up));
                let newest = snapshot::list_snapshots(&self.snapshots()).map_err(Blocked::failed)?.pop();
                progress.report.snapshot = newest.and_then(|dir| dir.file_name()?.to_str()?.parse().ok()).unwrap_or(0);
                trimmed.map(|()| Step::State)
            }
            Step::State => self.rewrite_state().map(|()| Step::Uploads),
            Step::Uploads => {
                if app.files.keeps_unsent(scrub.started_ms).map_err(Blocked::failed)? {
                    let details = vec![app.files.blobs().uploads().display().to_string()];
                    return Err(Blocked { reason: ScrubReason::Working, details });
                }
                self.erase_files()?;
                (progress.report.files_ms, progress.set_aside) = (now_ms(), leftovers::set_aside(data));
                Ok(Step::Done)
            }
            Step::Done if progress.report.reason.is_none() => Ok(Step::Done),
            Step::Done => {
                let mut details = leftovers::set_aside(data);
                details.retain(|path| progress.set_aside.contains(path));
                let reason = if details.is_empty() { ScrubReason::Working } else { ScrubReason::Leftovers };
                details.extend(leftovers::in_use(data, progress.report.files_ms));
                if !details.is_empty() {
                    return Err(Blocked { reason, details });
                }
                progress.report.clean_before_ms = scrub.covers_ms;
                Ok(Step::Done)
            }
        }
    }

    fn erase_files(&self) -> Result<(), Blocked> {
        let app = &self.app;
        if app.group.has_unsalvaged() || has_open_conflicts(app.node.projection()).map_err(Blocked::failed)? {
            return Err(ScrubReason::Unmerged.into());
        }
        let erasing = app.stopping.run_until_cancelled(app.files.scrub(self.disk.path()));
        let erased = tokio::runtime::Handle::current().block_on(erasing).transpose().map_err(Blocked::failed)?;
        if erased == Some(true) { Ok(()) } else { Err(ScrubReason::Peer.into()) }
    }

    /// Has the segment with the scrub's record sealed, and returns its last index once it is.
    fn seal(&self, scrub: &Scrub) -> Result<u64, Blocked> {
        match self.app.node.log().segments().iter().rfind(|segment| segment.first <= scrub.index) {
            None => Ok(scrub.index),
            Some(segment) if segment.sealed => Ok(segment.last),
            Some(_) => {
                require_room(&self.app.node, &self.disk, 0)?;
                self.app.node.seal_log();
                Err(ScrubReason::Working.into())
            }
        }
    }

    fn rewrite_state(&self) -> Result<(), Blocked> {
        require_room(&self.app.node, &self.disk, 1)?;
        // It gives up before the node would refuse writes.
        let has_room = || {
            self.disk
                .check()
                .is_ok_and(|disk| disk.free_bytes.saturating_sub(disk.reserve_bytes) > LOG_SEGMENT_BYTES / 2)
        };
        let rewritten = self.app.node.projection().rewrite(&|| !self.app.stopping.is_cancelled() && has_room());
        rewritten.map_err(|error| {
            require_room(&self.app.node, &self.disk, 1).err().unwrap_or_else(|| Blocked::failed(error))
        })
    }
}
