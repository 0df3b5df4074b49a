//! Builds the indexes for data of an older version, on the leading node. The position is in the state, so the build resumes after a
//! restart or a failover.

use std::time::{Duration, Instant};

use holdfast_api::{ApiError, App};
use holdfast_base::ops::work::{AtWork, WorkName, WorkProgress, WorkUnit};
use holdfast_core::command::{Actor, Command, Envelope};
use holdfast_core::indexes::row::BuildIndexes;
use holdfast_core::indexes::{build, is_complete};
use holdfast_core::limits::INDEX_BUILD_ROWS_MAX;

const RETRY_PAUSE: Duration = Duration::from_secs(1);

pub(super) async fn build_when_due(app: &App) {
    while !is_complete(app.node.projection()).unwrap_or(true) {
        tokio::time::sleep(RETRY_PAUSE).await;
        if app.node.leads() && build::is_due(app.node.projection()).unwrap_or(false) {
            let work = app.group.work().begin(WorkName::HistoryIndexes);
            match build_all(app, &work).await {
                Ok(()) => work.done(None),
                Err(error) => work.failed(error.code(), "the state could not be read".to_owned()),
            }
        }
    }
}

/// Returns when the indexes are complete. If another node takes over, it shows that node's progress.
async fn build_all(app: &App, work: &AtWork) -> Result<(), ApiError> {
    let (view, total) = (app.node.projection(), count_rows(app).await?);
    let command = Command::BuildIndexes(BuildIndexes { rows: INDEX_BUILD_ROWS_MAX });
    let envelope = Envelope { actor: Some(Actor::system()), command: Some(command) };
    while build::is_due(view)? {
        let ((done, _), started) = (build::position(view)?, Instant::now());
        work.tell(WorkProgress { done, total: total.max(done), unit: WorkUnit::Items });
        let is_logged = app.node.leads() && app.node.propose(&envelope).await.is_ok();
        // At least half of the apply thread's time is left to users.
        tokio::time::sleep(if is_logged { started.elapsed() } else { RETRY_PAUSE }).await;
    }
    Ok(())
}

/// The rows of the whole build, including those already indexed.
async fn count_rows(app: &App) -> Result<u64, ApiError> {
    let (mut total, mut after) = build::position(app.node.projection())?;
    loop {
        let next = move |app: &App| Ok(build::next_rows(app.node.projection(), after, INDEX_BUILD_ROWS_MAX as usize)?);
        let keys = app.look(next).await?;
        let Some(last) = keys.last() else { return Ok(total) };
        (total, after) = (total + keys.len() as u64, Some(*last));
    }
}
