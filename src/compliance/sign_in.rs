//! The job of the sign-in rules. Every node closes idle connections and keeps its log files; the leader ends idle sessions and disables
//! unused accounts.

use std::path::Path;
use std::time::Duration;

use holdfast_api::{ApiError, App};
use holdfast_base::clock::now_ms;
use holdfast_core::security::commands::{Action, Candidates};
use holdfast_core::security::{idle, rules, unused};

use crate::limits::SIGN_IN_JOB_SECONDS;
use crate::log_files;

/// Runs until it is dropped. `data` is the data directory.
pub async fn run(app: &App, data: &Path) {
    loop {
        tokio::time::sleep(Duration::from_secs(SIGN_IN_JOB_SECONDS)).await;
        for result in [keep_logs(app, data).await, end_idle_sessions(app).await, disable_unused_accounts(app).await] {
            if let Err(error) = result {
                tracing::warn!(code = error.code(), "cannot enforce a sign-in rule; trying again");
            }
        }
    }
}

async fn keep_logs(app: &App, data: &Path) -> Result<(), ApiError> {
    let days = rules::of(app.node.projection())?.log_days;
    if days == 0 {
        return Ok(());
    }
    let data = data.to_owned();
    app.look(move |_| log_files::keep(&data, days).map_err(ApiError::internal)).await
}

async fn end_idle_sessions(app: &App) -> Result<(), ApiError> {
    if rules::of(app.node.projection())?.idle_minutes == 0 {
        return Ok(());
    }
    let ids = app.look(|app| {
        app.hub.close_idle_sessions(app.node.projection(), now_ms())?;
        Ok(if app.node.leads() { idle::find(app.node.projection(), now_ms())? } else { Vec::new() })
    });
    let ids = ids.await?;
    if !ids.is_empty() {
        app.node.propose(&Action::EndIdle(Candidates { ids }).by_system()).await?.outcome?;
    }
    Ok(())
}

async fn disable_unused_accounts(app: &App) -> Result<(), ApiError> {
    if app.node.leads() && unused::is_check_due(app.node.projection(), now_ms())? {
        let ids = app.look(|app| Ok(unused::find(app.node.projection(), now_ms())?)).await?;
        app.node.propose(&Action::DisableUnused(Candidates { ids }).by_system()).await?.outcome?;
    }
    Ok(())
}
