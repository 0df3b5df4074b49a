//! The overview, for everybody who may look after the server.

use axum::extract::State;
use holdfast_api::extract::{Auditor, CameBy};
use holdfast_api::{ApiError, Problem};

use crate::AdminState;
use crate::overview::Overview;

/// Whether all is well, what somebody should know, and what a new server still lacks.
#[utoipa::path(get, path = "/admin/overview", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = Overview), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<AdminState>,
    _auditor: Auditor,
    CameBy(asked): CameBy,
) -> Result<axum::Json<Overview>, ApiError> {
    Overview::of(&app, asked).await.map(axum::Json)
}
