//! The latest lines of the server's own log, for auditors and admins: what its files have, without a shell.

use crate::AdminState;
use std::sync::Arc;

use axum::extract::State;
use holdfast_api::extract::{Auditor, Params};
use holdfast_api::{ApiError, Problem, page};
use holdfast_base::ops::log_ring::{LogLevel, LogLine, LogPlace, LogWanted};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

/// Which lines.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct LogsParams {
    /// Only lines behind this number, the first ones: whoever follows gives the `last_seq` of the answer before.
    after: Option<u64>,
    /// Only lines before this number, the last ones.
    before: Option<u64>,
    /// Only lines of this level or graver: error, warn, info, debug, trace.
    level: Option<String>,
    /// Only lines with this in them, in any case.
    text: Option<String>,
    /// Only lines that were written during this request.
    request_id: Option<String>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
}

/// Lines of the server's own log.
#[derive(Serialize, ToSchema)]
pub(crate) struct LogLines {
    /// The number of the node that wrote them.
    member: u64,
    /// They, the oldest first. Without `after` and `before` these are the newest ones.
    #[schema(value_type = Vec<LogLine>)]
    items: Vec<Arc<LogLine>>,
    /// The oldest line that is still there.
    first_seq: u64,
    /// Up to where was looked: what comes next is asked for with `after`.
    last_seq: u64,
}

impl LogsParams {
    fn wanted(self) -> Result<LogWanted, ApiError> {
        let place = match (self.after, self.before) {
            (None, None) => LogPlace::Newest,
            (Some(after), None) => LogPlace::After(after),
            (None, Some(before)) => LogPlace::Before(before),
            (Some(_), Some(_)) => return Err(ApiError::invalid_query("either after or before".to_owned())),
        };
        let level = match self.level.as_deref().filter(|level| !level.is_empty()) {
            None => LogLevel::Trace,
            Some(name) => LogLevel::of(name).ok_or_else(|| {
                let levels = LogLevel::ALL.map(|(name, _)| name).join(", ");
                ApiError::invalid_query(format!("there is no level {name:?}; there are {levels}"))
            })?,
        };
        let typed = |text: Option<String>| text.map(|text| text.trim().to_owned()).filter(|text| !text.is_empty());
        Ok(LogWanted {
            place,
            level,
            text: typed(self.text).map(|text| text.to_lowercase()),
            request_id: typed(self.request_id),
            limit: page::limit(self.limit)?,
        })
    }
}

/// The latest lines that this server wrote into its own log, as far as it remembers them: some megabytes, since it started.
#[utoipa::path(get, path = "/admin/logs", tag = "admin", params(LogsParams), security(("bearer" = [])),
    responses((status = 200, body = LogLines), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<AdminState>,
    _auditor: Auditor,
    Params(params): Params<LogsParams>,
) -> Result<axum::Json<LogLines>, ApiError> {
    let wanted = params.wanted()?;
    let found = app.look(move |app| Ok(app.insight.logs.find(&wanted))).await?;
    let (first_seq, last_seq) = (found.first_seq, found.last_seq);
    Ok(axum::Json(LogLines { member: app.group.member().into(), items: found.lines, first_seq, last_seq }))
}
