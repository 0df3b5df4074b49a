//! The history of figures, for everybody who may look after the server.

use axum::extract::State;
use holdfast_api::extract::{Auditor, Params};
use holdfast_api::{ApiError, Problem};
use holdfast_base::clock::now_ms;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::AdminState;
use crate::statistics::Figures;

/// The time that is told when nobody names one: a day, in milliseconds.
const DAY_MS: u64 = 86_400_000;

/// Which time.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct FiguresParams {
    /// From this time on, in Unix milliseconds; a day before `to_ms` if absent.
    from_ms: Option<u64>,
    /// Up to this time, in Unix milliseconds; now if absent.
    to_ms: Option<u64>,
}

/// Figures of all data nodes: by the minute when the time is at most a day of which the minutes are still kept, else by the hour.
#[utoipa::path(get, path = "/admin/figures", tag = "admin", params(FiguresParams), security(("bearer" = [])),
    responses((status = 200, body = Figures), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<AdminState>,
    _auditor: Auditor,
    Params(params): Params<FiguresParams>,
) -> Result<axum::Json<Figures>, ApiError> {
    let now = now_ms();
    let to = params.to_ms.unwrap_or(now);
    let from = params.from_ms.unwrap_or(to.saturating_sub(DAY_MS));
    if from >= to {
        return Err(ApiError::invalid_query("from_ms must be before to_ms".to_owned()));
    }
    app.look(move |app| Ok(app.figures.figures(&(from..to), now))).await.map(axum::Json)
}
