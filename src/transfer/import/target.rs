//! The server as a job sees it: its state, its log, and the job's progress. Blocks.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::http::StatusCode;
use holdfast_api::{ApiError, App};
use holdfast_archive::ArchiveError;
use holdfast_core::chat::history::commands::Action;
use holdfast_core::command::{Command, ImportHistory};
use holdfast_services::actions::Caller;
use holdfast_store::projection::Projection;
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;

use super::limits::{INDEX_BACKLOG_MAX, PAUSE_MS};
use super::{ImportPhase, Result};

/// How far the current step is.
#[derive(Clone, Copy)]
pub(super) struct Progress {
    pub(super) phase: ImportPhase,
    pub(super) done: u64,
    pub(super) total: u64,
    since: Instant,
}

impl Progress {
    pub(super) fn new(phase: ImportPhase, total: u64) -> Self {
        Self { phase, done: 0, total, since: Instant::now() }
    }

    pub(super) fn seconds_left(&self) -> Option<u64> {
        let seconds = self.since.elapsed().as_secs_f64();
        (seconds >= 1.0 && self.done > 0)
            .then(|| (seconds * self.total.saturating_sub(self.done) as f64 / self.done as f64).ceil() as u64)
    }
}

/// What a job writes to.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) app: App,
    pub(super) caller: Caller,
    pub(super) runtime: Handle,
    pub(super) cancel: CancellationToken,
    pub(super) progress: Arc<Mutex<Progress>>,
    pub(super) zone: String,
    /// Nothing is logged or stored.
    pub(super) is_dry: bool,
}

pub(super) fn interrupted() -> ApiError {
    let title = "The job was interrupted by a restart or a failover. Run it again to resume.";
    ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "import_interrupted", title)
}

pub(super) fn refused(error: ArchiveError) -> ApiError {
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, error.code(), "The archive cannot be read.")
        .with_detail(error.to_string())
}

impl Target {
    pub(super) fn view(&self) -> &Projection {
        self.app.node.projection()
    }

    pub(super) fn begin(&self, phase: ImportPhase, total: u64) {
        *self.progress.lock() = Progress::new(phase, total);
    }

    /// Counts progress, and fails if the job must stop.
    pub(super) fn advance(&self, records: u64) -> Result<()> {
        self.progress.lock().done += records;
        if self.cancel.is_cancelled() || !self.app.node.leads() { Err(interrupted()) } else { Ok(()) }
    }

    pub(super) fn log(&self, action: Action) -> Result<()> {
        let creates = matches!(action, Action::People(_) | Action::Channel(_));
        let zone = if creates { self.zone.clone() } else { String::new() };
        self.log_command(Command::ImportHistory(Box::new(ImportHistory { zone, action: Some(action) })))
    }

    /// Waits while the server or the search index is busy. The caller's rate limit does not apply.
    pub(super) fn log_command(&self, command: Command) -> Result<()> {
        if self.is_dry {
            return Ok(());
        }
        let envelope = self.caller.asks(command);
        loop {
            self.advance(0)?;
            if self.app.search.backlog() < INDEX_BACKLOG_MAX {
                match self.runtime.block_on(self.app.node.propose(&envelope)).map_err(ApiError::from) {
                    Err(error) if error.code() == "busy" => {}
                    Err(error) => return self.advance(0).and(Err(error)),
                    Ok(answer) => return Ok(answer.outcome.map(drop)?),
                }
            }
            std::thread::park_timeout(Duration::from_millis(PAUSE_MS));
        }
    }
}
