//! What settings of the backups would do that nobody has saved yet, for admins and auditors: by the very code that does it then.
//! Must never change anything, here or on a target.

use axum::extract::State;
use holdfast_api::extract::{Auditor, Json, Place};
use holdfast_api::{ApiError, Problem};
use holdfast_backup::service::BackupService;
use holdfast_backup::service::Kept;
use holdfast_base::clock::now_ms;
use holdfast_core::event::BackupRetention;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use serde::Serialize;
use utoipa::ToSchema;

use super::backup_settings::PreviewWanted;
use super::backups::service_error;
use crate::AdminState;
use crate::limits;

/// When a schedule would run.
#[derive(Serialize, ToSchema)]
#[schema(as = SchedulePreview)]
pub(crate) struct Runs {
    /// The next runs, in Unix milliseconds.
    next_ms: Vec<u64>,
}

/// Which backups would stay.
#[derive(Serialize, ToSchema)]
#[schema(as = RetentionPreview)]
pub(crate) struct Retained {
    /// The backups of the target, the newest first.
    items: Vec<Kept>,
}

/// When a schedule would run, in the organisation's time zone. One that could not be saved is refused likewise.
#[utoipa::path(post, path = "/admin/backups/schedule", tag = "backups", request_body = PreviewWanted,
    security(("bearer" = [])), responses((status = 200, body = Runs), (status = "4XX", body = Problem)))]
pub(crate) async fn schedule(
    State(app): State<AdminState>,
    _auditor: Auditor,
    Json(wanted): Json<PreviewWanted>,
) -> Result<axum::Json<Runs>, ApiError> {
    let runs = move |app: &AdminState| Ok(Runs { next_ms: wanted.runs(now_ms(), &app.backups.time_zone()?)? });
    app.look(runs).await.map(axum::Json)
}

/// Which backups of a target would stay by these rules, and why.
#[utoipa::path(post, path = "/admin/backups/targets/{target}/retention", tag = "backups", request_body = BackupRetention,
    params(("target" = String, Path, description = "The target's name")), security(("bearer" = [])),
    responses((status = 200, body = Retained), (status = "4XX", body = Problem)))]
pub(crate) async fn retention(
    State(backups): State<BackupService>,
    _auditor: Auditor,
    Place(target): Place<String>,
    Json(wanted): Json<BackupRetention>,
) -> Result<axum::Json<Retained>, ApiError> {
    let BackupRetention { last, hourly, daily, weekly, monthly } = wanted;
    if [last, hourly, daily, weekly, monthly].iter().any(|count| *count > limits::BACKUP_KEPT_MAX) {
        return Err(holdfast_api::routes::conversations::channels::refused(RefusalCode::BackupRetentionInvalid));
    }
    let items = backups.preview(&target, rows::BackupRetention::from(wanted)).await.map_err(service_error)?;
    Ok(axum::Json(Retained { items }))
}
