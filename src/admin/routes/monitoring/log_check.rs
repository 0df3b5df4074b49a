//! Reading the whole operation log now, for auditors: whether it is what this server wrote. Each node has a log of its own, so a standby
//! does it as well.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::Auditor;
use holdfast_api::{ApiError, Problem};

use crate::AdminState;
use crate::maintenance::LogCheck;

/// The last reading of the whole log that somebody asked for.
#[utoipa::path(get, path = "/admin/log/check", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = LogCheck), (status = "4XX", body = Problem)))]
pub(crate) async fn look(State(app): State<AdminState>, _auditor: Auditor) -> Result<axum::Json<LogCheck>, ApiError> {
    Ok(axum::Json(app.insight.log_checks.look()))
}

/// Reads the whole log through now: checksums, order, hash chain. While it is being read already, that reading is given.
#[utoipa::path(post, path = "/admin/log/check", tag = "admin", security(("bearer" = [])),
    responses((status = 202, body = LogCheck), (status = "4XX", body = Problem)))]
pub(crate) async fn begin(
    State(app): State<AdminState>,
    Auditor(caller): Auditor,
) -> Result<(StatusCode, axum::Json<LogCheck>), ApiError> {
    let check = app.insight.log_checks.begin(app.node.log(), app.stopping.child_token()).map_err(ApiError::internal)?;
    tracing::info!(user = %caller.user(), "somebody wants the whole log to be read");
    Ok((StatusCode::ACCEPTED, axum::Json(check)))
}
