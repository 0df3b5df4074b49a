//! One export, from the queue to its audit record.

use std::fs::File;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::http::StatusCode;
use holdfast_api::{ApiError, App};
use holdfast_archive::native::Counts;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::disk::DiskWatch;
use holdfast_base::ops::job::{self, JobSlot, PANICKED};
use holdfast_base::ops::work::{Work, WorkName, WorkProgress, WorkState, WorkUnit};
use holdfast_core::compliance::commands::{Action, ExportNote, ExportScope};
use holdfast_services::actions::Caller;
use serde::{Deserialize, Serialize};
use tokio::sync::{Semaphore, oneshot};
use tokio_util::sync::CancellationToken;
use utoipa::ToSchema;

use super::exporter::{self, api_name};
use super::output::io_error;
use crate::limits::{EXPORT_FINISH_ATTEMPTS, EXPORT_KEEP_MS, EXPORT_NICE};

/// The state of an export.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ExportState {
    /// Another export is running.
    #[default]
    Waiting,
    /// It is being written.
    Running,
    /// It can be downloaded.
    Done,
    /// It ended with an error.
    Failed,
}

/// An export and its progress. Times are Unix milliseconds.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct ExportJob {
    /// Random, so that a leaked file ticket is not enough to download it.
    pub id: String,
    /// What it contains.
    pub scope: ExportScope,
    /// Its state.
    pub state: ExportState,
    /// The approval that it uses.
    #[schema(required = true)]
    pub approval_id: Option<String>,
    /// When it was requested.
    pub started_ms: u64,
    /// Channel messages examined so far, not counting replies.
    pub done: u64,
    /// Channel messages to examine.
    pub total: u64,
    /// The size of the zip file so far.
    pub bytes: u64,
    /// When it ended.
    #[schema(required = true)]
    pub ended_ms: Option<u64>,
    /// When the server deletes it.
    #[schema(required = true)]
    pub expires_ms: Option<u64>,
    /// Present once it is done.
    #[schema(required = true)]
    pub result: Option<ExportResult>,
    /// The error code, if it failed.
    #[schema(required = true)]
    pub code: Option<String>,
    /// The error's details, in English.
    #[schema(required = true)]
    pub detail: Option<String>,
}

/// A finished export.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct ExportResult {
    /// A name for the zip file.
    pub file_name: String,
    /// The BLAKE3 of its manifest, as in the audit log.
    pub manifest_hash: String,
    /// What it contains.
    pub counts: Counts,
    /// File contents that were unavailable or damaged.
    pub missing_files: u64,
    /// Conversations that only other sites hold.
    pub missing_channels: u64,
}

impl ExportJob {
    /// What the log records of it.
    pub(super) fn note(&self) -> ExportNote {
        let hash = self.result.as_ref().and_then(|result| blake3::Hash::from_hex(&result.manifest_hash).ok());
        ExportNote {
            scope: self.scope.into(),
            approval: self.approval_id.as_ref().and_then(|id| id.parse().ok()).unwrap_or(0),
            manifest_hash: hash.map(|hash| hash.as_bytes().to_vec().into()).unwrap_or_default(),
            key: None,
        }
    }
}

pub(super) fn random_bytes<const N: usize>() -> Result<[u8; N], ApiError> {
    let mut bytes = [0; N];
    getrandom::fill(&mut bytes).map_err(ApiError::internal)?;
    Ok(bytes)
}

pub(super) struct Job {
    pub(super) caller: Caller,
    pub(super) slot: JobSlot<ExportJob>,
    /// Also deletes the result.
    pub(super) cancel: CancellationToken,
    /// Set once the export is in the audit log.
    pub(super) file: OnceLock<File>,
}

impl Job {
    pub(super) fn status(&self) -> ExportJob {
        self.slot.status().unwrap_or_default()
    }

    pub(super) fn check_cancelled(&self) -> Result<(), ApiError> {
        if self.cancel.is_cancelled() {
            return Err(ApiError::new(StatusCode::CONFLICT, "cancelled", "The export was cancelled."));
        }
        Ok(())
    }

    /// Waits for its turn in `queue`, runs, and records the outcome.
    pub(super) async fn run(self: &Arc<Self>, app: App, disk: Arc<DiskWatch>, queue: &Semaphore) {
        let Some(_turn) = self.cancel.run_until_cancelled(queue.acquire()).await else { return };
        self.slot.update(|job| job.state = ExportState::Running);
        let ended = self.export(&app, disk).await.unwrap_or_else(|error| {
            tracing::warn!(code = error.code(), detail = error.detail(), "an export did not finish");
            let (code, detail) = (Some(error.code().to_owned()), Some(error.detail().to_owned()));
            ExportJob { state: ExportState::Failed, code, detail, ..self.status() }
        });
        let (ended_ms, expires_ms) = (Some(now_ms()), Some(now_ms() + EXPORT_KEEP_MS));
        self.slot.end(|job| *job = ExportJob { ended_ms, expires_ms, ..ended });
    }

    async fn export(self: &Arc<Self>, app: &App, disk: Arc<DiskWatch>) -> Result<ExportJob, ApiError> {
        let (sender, written) = oneshot::channel();
        let (this, thread_app) = (Arc::clone(self), app.clone());
        let write = move || exporter::write(&thread_app, &this, &disk);
        job::spawn("export", EXPORT_NICE, write, move |result| drop(sender.send(result))).map_err(io_error)?;
        let (file, result) = written.await.ok().flatten().ok_or_else(|| ApiError::internal(PANICKED))??;
        let bytes = file.metadata().map_err(io_error)?.len();
        let done = ExportJob { state: ExportState::Done, bytes, result: Some(result), ..self.status() };
        self.log_finish(app, done.note()).await?;
        self.file.get_or_init(|| file);
        Ok(done)
    }

    async fn log_finish(&self, app: &App, note: ExportNote) -> Result<(), ApiError> {
        let envelope = self.caller.asks(Action::FinishExport(note).into());
        let mut attempts = 1;
        loop {
            self.check_cancelled()?;
            match app.node.propose(&envelope).await.map_err(ApiError::from) {
                Err(error) if !error.is_refusal() && attempts < EXPORT_FINISH_ATTEMPTS => attempts += 1,
                answer => return Ok(answer?.outcome.map(drop)?),
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    }

    /// Its line in the list of background jobs.
    pub(super) fn work(&self) -> Work {
        let job = self.status();
        let state = match job.state {
            ExportState::Waiting => WorkState::Waiting,
            ExportState::Running => WorkState::Running,
            ExportState::Done => WorkState::Done,
            ExportState::Failed => WorkState::Failed,
        };
        let progress = WorkProgress { done: job.done, total: job.total, unit: WorkUnit::Items };
        Work {
            id: format!("{}-{}", WorkName::HistoryExport.code(), self.caller.user()),
            about: Some(api_name(job.scope)),
            progress: (state == WorkState::Running).then_some(progress),
            started_ms: Some(job.started_ms),
            ended_ms: job.ended_ms,
            outcome: job.detail,
            code: job.code,
            ..Work::new(WorkName::HistoryExport, state)
        }
    }
}
