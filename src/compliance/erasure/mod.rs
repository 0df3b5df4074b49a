//! Runs the erasure job on the leading node. `holdfast_core::erasure` decides each step.

pub mod report;

use std::time::{Duration, Instant};

use holdfast_api::{ApiError, App};
use holdfast_base::clock::now_ms;
use holdfast_core::command::{Actor, Envelope};
use holdfast_core::{erasure, retention};

use crate::limits::{ERASURE_POLL_MS, ERASURE_RETRY_MS};

/// Runs until it is dropped.
pub async fn run(app: &App) {
    // Kept names are reviewed when this node starts to lead, and whenever retention has verified the clock.
    let mut reviewed = None;
    loop {
        tokio::time::sleep(Duration::from_millis(ERASURE_POLL_MS)).await;
        let view = app.node.projection();
        let verified_ms = retention::state(view).ok().flatten().map_or(0, |state| state.verified_ms);
        if !app.node.leads() {
            reviewed = None;
        } else if reviewed != Some(verified_ms) || erasure::is_busy(view).unwrap_or(false) {
            reviewed = Some(verified_ms);
            if let Err(error) = take_steps(app).await {
                tracing::warn!(code = error.code(), "the erasure job was interrupted, and will continue");
                reviewed = None;
                tokio::time::sleep(Duration::from_millis(ERASURE_RETRY_MS)).await;
            }
        }
    }
}

async fn take_steps(app: &App) -> Result<(), ApiError> {
    while app.node.leads()
        && let Some(command) = app.look(|app| Ok(erasure::next_step(app.node.projection(), now_ms())?)).await?
    {
        let started = Instant::now();
        app.node.propose(&Envelope { actor: Some(Actor::system()), command: Some(command) }).await?.outcome?;
        // At least half of the apply thread's time is left to users.
        tokio::time::sleep(started.elapsed()).await;
    }
    Ok(())
}
