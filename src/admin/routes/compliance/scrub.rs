//! Starts a scrub, and shows when removed text leaves each disk.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Auditor};
use holdfast_api::{ApiError, Problem};
use holdfast_base::clock::now_ms;
use holdfast_compliance::limits::SCRUB_STATE_COPIES;
use holdfast_compliance::scrub::{ScrubStatus, require_room};
use holdfast_core::scrub::Action;

use crate::AdminState;

async fn read(app: &AdminState) -> Result<axum::Json<ScrubStatus>, ApiError> {
    app.backups.watch();
    app.look(|app| Ok(axum::Json(ScrubStatus::read(&app.app, &app.backups, now_ms())?))).await
}

/// Until when each node, site and backup target may hold removed text.
#[utoipa::path(get, path = "/admin/scrub", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = ScrubStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn status(
    State(app): State<AdminState>,
    _auditor: Auditor,
) -> Result<axum::Json<ScrubStatus>, ApiError> {
    read(&app).await
}

/// Erases removed text and files from the disks of this site's nodes, in the background.
#[utoipa::path(post, path = "/admin/scrub", tag = "admin", security(("bearer" = [])),
    responses((status = 202, body = ScrubStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn start(
    State(app): State<AdminState>,
    Admin(caller): Admin,
) -> Result<(StatusCode, axum::Json<ScrubStatus>), ApiError> {
    require_room(&app.node, &app.disk, SCRUB_STATE_COPIES).map_err(|blocked| {
        ApiError::new(StatusCode::CONFLICT, "scrub_no_room", "There is not enough disk space for a scrub.")
            .with_detail(blocked.details.concat())
    })?;
    app.act(caller, Action::start(app.node.projection())?.into()).await?;
    Ok((StatusCode::ACCEPTED, read(&app).await?))
}
