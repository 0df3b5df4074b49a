//! The one job of a kind that restores something beside the running system or into it: started, looked at, cancelled. Must
//! never run two at once.

use holdfast_base::clock::now_ms;
use holdfast_base::ops::job::{self, JobSlot};
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;

use super::error::RestoreError;
use super::fetch::{Progress, Stage, Tell};

/// How a job stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = RestoreJobState)]
pub enum JobState {
    /// It works.
    Running,
    /// It is done.
    Done,
    /// It ended early.
    Failed,
}

/// Why a job ended early.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
#[schema(as = RestoreJobFailure)]
pub struct JobFailure {
    /// Stable, for programs.
    pub code: String,
    /// For people.
    pub text: String,
    /// What to do about it; empty when there is nothing to say.
    pub hint: String,
}

/// A job that restores.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, utoipa::ToSchema)]
pub struct RestoreJob<R> {
    /// How it stands.
    pub state: JobState,
    /// It only says what would happen.
    pub dry_run: bool,
    /// When it began, in Unix milliseconds.
    pub started_ms: u64,
    /// When it ended; null: it runs.
    pub ended_ms: Option<u64>,
    /// What it does.
    pub stage: Stage,
    /// Stored bytes read so far; while opening, the share of them that is loaded.
    pub bytes_done: u64,
    /// Stored bytes to read in all.
    pub bytes_total: u64,
    /// What came of it.
    pub report: Option<R>,
    /// Why it ended early.
    pub failure: Option<JobFailure>,
}

/// The desk; `R` is what the work reports. Clones share it.
pub struct RestoreDesk<R>(JobSlot<RestoreJob<R>>);

impl<R> Default for RestoreDesk<R> {
    fn default() -> Self {
        Self(JobSlot::default())
    }
}

impl<R> Clone for RestoreDesk<R> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<R: Clone + Send + 'static> RestoreDesk<R> {
    /// The newest job; `None` when there was none since the start.
    #[must_use]
    pub fn look(&self) -> Option<RestoreJob<R>> {
        self.0.status()
    }

    /// Ends the job that runs, if one does.
    pub fn cancel(&self) {
        self.0.cancel();
    }

    /// Begins a job on a thread that may block. `cancel` ends it as well. `None` when one runs already. Called within a tokio
    /// runtime.
    pub fn begin(
        &self,
        (dry_run, cancel): (bool, CancellationToken),
        work: impl FnOnce(Tell<'_>, &CancellationToken) -> Result<R, RestoreError> + Send + 'static,
    ) -> Option<RestoreJob<R>> {
        let job = RestoreJob {
            state: JobState::Running,
            dry_run,
            started_ms: now_ms(),
            ended_ms: None,
            stage: Stage::Checking,
            bytes_done: 0,
            bytes_total: 0,
            report: None,
            failure: None,
        };
        if !self.0.begin(job.clone(), cancel.clone()) {
            return None;
        }
        let slot = self.0.clone();
        tokio::task::spawn_blocking(move || {
            let tell = |at: Progress| {
                slot.update(|job| {
                    (job.stage, job.bytes_done, job.bytes_total) = (at.stage, at.bytes_done, at.bytes_total)
                });
            };
            let outcome = job::guard(|| work(&tell, &cancel));
            slot.end(|job| end(job, outcome.unwrap_or_else(|| Err(RestoreError::Start(job::PANICKED.to_owned())))));
        });
        Some(job)
    }
}

fn end<R>(job: &mut RestoreJob<R>, outcome: Result<R, RestoreError>) {
    job.ended_ms = Some(now_ms());
    match outcome {
        Ok(report) => (job.state, job.report) = (JobState::Done, Some(report)),
        Err(error) => {
            tracing::warn!(%error, "a restore that somebody asked for ended early");
            let (code, text, hint) = (error.code().to_owned(), error.to_string(), error.hint().to_owned());
            (job.state, job.failure) = (JobState::Failed, Some(JobFailure { code, text, hint }));
        }
    }
}
