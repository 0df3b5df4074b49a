//! Runs the retention job on the leading node. What is left to do is in the state, so it resumes after a restart or a failover.

pub mod preview;

use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use holdfast_api::{ApiError, App};
use holdfast_backup::service::{BackupService, ListCheck};
use holdfast_base::clock::now_ms;
use holdfast_base::ops::work::{AtWork, WorkName, WorkProgress, WorkUnit};
use holdfast_core::command::{Actor, Envelope};
use holdfast_core::keys::Key;
use holdfast_core::limits::DAY_MS;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::retention::clock::ExpiryPause;
use holdfast_core::retention::commands::Action;
use holdfast_core::retention::{self, clock, edit_history, jobs};
use holdfast_core::rows::Value;
use holdfast_core::sites::{self, Read, expiry};
use holdfast_core::view::{Direction, View, ViewError};

use crate::limits::{CLOCK_CHECK_MS, RETENTION_POLL_MS, RETENTION_RETRY_MS, RETENTION_TAKEOVER_MS};

/// What the job has to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// The daily run.
    Run,
    /// Only a purge, as after a floor from another site.
    Purge,
    /// Verify the clock.
    Tick,
    /// Preserve the edit history that a hold or period has begun to cover, for other sites.
    Collect,
}

/// The job's next task.
///
/// # Errors
/// A failing state.
pub fn next_task(view: &dyn View, now_ms: u64) -> Read<Option<Task>> {
    task(view, now_ms, true)
}

/// Why nothing expires now.
///
/// # Errors
/// A failing state.
pub fn pause(app: &App, backups: &BackupService, now_ms: u64) -> Read<Option<ExpiryPause>> {
    let view = app.node.projection();
    let waits = app.node.leads() && waits_for_target(view, backups)?;
    Ok(clock::pause(view, now_ms)?.or(waits.then_some(ExpiryPause::BackupTarget)))
}

/// Whether the daily run waits for a backup target that does not answer. An admin's request ends that until the next start, change of
/// leader or jump of the clock.
fn waits_for_target(view: &dyn View, backups: &BackupService) -> Read<bool> {
    Ok(retention::state(view)?.is_some() && backups.list_check()? == ListCheck::Failed && !backups.is_check_waived()?)
}

fn task(view: &dyn View, now_ms: u64, may_run: bool) -> Read<Option<Task>> {
    let Some(state) = retention::state(view)? else { return Ok(None) };
    Ok(if !edit_history::due(view)?.is_empty() && !sites::restored::is_catching_up(view)? {
        Some(Task::Collect)
    } else if may_run && state.run_ms / DAY_MS != now_ms / DAY_MS && clock::pause(view, now_ms)?.is_none() {
        Some(Task::Run)
    } else if !jobs::due(view)?.is_empty() && expiry::has_all_settings(view)? {
        Some(Task::Purge)
    } else {
        (state.verified_ms.abs_diff(now_ms) > CLOCK_CHECK_MS && clock::is_plausible(view, now_ms)?)
            .then_some(Task::Tick)
    })
}

/// Whether every backup target has been compared with the state, or an admin has waived that.
fn is_checked(view: &dyn View, backups: &BackupService) -> bool {
    let check = || Read::Ok(backups.list_check()? != ListCheck::Pending && !waits_for_target(view, backups)?);
    check().unwrap_or(false)
}

/// Runs until it is dropped.
pub async fn run(app: &App, backups: &BackupService) {
    tokio::join!(keep_expiring(app, backups), keep_checking(app, backups));
}

/// Returns at the next poll at which this node has led for long enough. `followed` is when it last did not lead.
async fn next_turn(app: &App, followed: &mut Instant) {
    loop {
        tokio::time::sleep(Duration::from_millis(RETENTION_POLL_MS)).await;
        if !app.node.leads() {
            *followed = Instant::now();
        } else if followed.elapsed() >= Duration::from_millis(RETENTION_TAKEOVER_MS) || app.group.peers().is_empty() {
            return;
        }
    }
}

/// Tells the nodes whether exports may be called complete. A waived target can still return and show a rollback.
async fn keep_checking(app: &App, backups: &BackupService) {
    let mut followed = Instant::now();
    loop {
        next_turn(app, &mut followed).await;
        let view = app.node.projection();
        let (epoch, at_ms) = (view.applied().epoch, now_ms());
        let is_excluded = is_checked(view, backups) && matches!(backups.has_unrecorded_loss(), Ok(false));
        app.group.set_rollback_excluded(epoch, at_ms, is_excluded);
    }
}

async fn keep_expiring(app: &App, backups: &BackupService) {
    let mut followed = Instant::now();
    loop {
        next_turn(app, &mut followed).await;
        let view = app.node.projection();
        let outcome = match task(view, now_ms(), is_checked(view, backups)) {
            Ok(Some(Task::Tick)) => propose(app, Action::Tick(0)).await,
            Ok(Some(task)) => perform(app, task).await,
            Ok(None) | Err(_) => Ok(()),
        };
        if let Err(error) = outcome {
            tracing::warn!(code = error.code(), "the retention job was interrupted, and will start again");
            tokio::time::sleep(Duration::from_millis(RETENTION_RETRY_MS)).await;
        }
    }
}

async fn propose(app: &App, action: Action) -> Result<(), ApiError> {
    let answer = app.node.propose(&Envelope { actor: Some(Actor::system()), command: Some(action.into()) }).await?;
    Ok(answer.outcome.map(drop)?)
}

async fn perform(app: &App, task: Task) -> Result<(), ApiError> {
    let (app, runtime) = (app.clone(), tokio::runtime::Handle::current());
    let job = tokio::task::spawn_blocking(move || {
        let work = app.group.work().begin(WorkName::Retention);
        let outcome = submit_all(&app, task, &runtime, &work);
        match &outcome {
            Ok(count) => work.done(Some((*count, format!("{count} expired")))),
            Err(error) => work.failed(error.code(), "it was interrupted, and will start again".to_owned()),
        }
        outcome.map(drop)
    });
    job.await.map_err(ApiError::internal)?
}

/// Returns the number of expired messages.
fn submit_all(app: &App, task: Task, runtime: &tokio::runtime::Handle, work: &AtWork) -> Result<u64, ApiError> {
    let (view, mut failure, mut done) = (Interruptible(app), None, 0);
    let mut submit = |action: Action| {
        if let Action::Expire(batch) = &action {
            done += batch.messages.len() as u64;
            work.tell(WorkProgress { done, total: 0, unit: WorkUnit::Items });
        }
        let started = Instant::now();
        // A cluster would forward the commands of a former leader, beside those of the new one.
        let proposed =
            app.node.leads().then(|| runtime.block_on(app.stopping.run_until_cancelled(propose(app, action))));
        if let Some(Some(Ok(()))) = proposed {
            // At least half of the apply thread's time is left to users.
            std::thread::park_timeout(started.elapsed().min(Duration::from_millis(RETENTION_POLL_MS)));
            return Ok(());
        }
        failure = proposed.flatten().and_then(Result::err);
        Err(RefusalCode::ExpiryPaused.into())
    };
    let outcome = match task {
        Task::Run => jobs::run(&view, &mut submit),
        Task::Collect => edit_history::collect(&view, now_ms(), &mut submit),
        Task::Purge | Task::Tick => jobs::purge(&view, &mut submit),
    };
    match outcome {
        Ok(()) => Ok(done),
        Err(_) if app.stopping.is_cancelled() => Err(holdfast_store::node::ProposeError::Stopping.into()),
        Err(error) => Err(failure.unwrap_or_else(|| error.into())),
    }
}

/// The state for long scans, which fail when the server stops.
pub struct Interruptible<'a>(pub &'a App);

impl View for Interruptible<'_> {
    fn get(&self, key: &Key) -> Read<Option<Value>> {
        self.0.node.projection().get(key)
    }

    fn scan(&self, range: RangeInclusive<Key>, direction: Direction, limit: usize) -> Read<Vec<(Key, Value)>> {
        if self.0.stopping.is_cancelled() {
            return Err(ViewError("the server is stopping".to_owned()));
        }
        self.0.node.projection().scan(range, direction, limit)
    }
}
