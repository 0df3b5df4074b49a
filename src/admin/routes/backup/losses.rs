//! An admin's decisions about a repository's histories: giving up what only backups have, and confirming a restored server.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Json, Place};
use holdfast_api::{ApiError, Problem};
use holdfast_core::command::BackupAct;
use serde::Deserialize;
use utoipa::ToSchema;

use super::backups::{note, require_trail, service_error};
use crate::AdminState;

/// What is given up: either `history` with `records`, or `vanished`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = BackupLossRequest)]
pub(crate) struct LossRequest {
    /// The ID of a history with records that this server lacks.
    history: Option<String>,
    /// Their count, as `records_lacking` has it.
    records: Option<u64>,
    /// The count of backups that have vanished from the target.
    vanished: Option<u64>,
}

/// Accepts a loss, and ends its alarm. Retention then applies to the history's backups, except while a legal hold exists. Refused with
/// `loss_count_differs` unless the count is the current one.
#[utoipa::path(post, path = "/admin/backups/targets/{target}/losses", tag = "backups", request_body = LossRequest,
    params(("target" = String, Path, description = "The target's name")), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn accept_loss(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Place(target): Place<String>,
    Json(body): Json<LossRequest>,
) -> Result<StatusCode, ApiError> {
    require_trail(&app, caller)?;
    let (accepted, text) = match (body.history, body.records, body.vanished) {
        (Some(history), Some(records), None) => {
            let text = format!("history {history}: accepted the loss of {records} records");
            (app.backups.accept_loss(&target, history, records).await, text)
        }
        (None, None, Some(count)) => (
            app.backups.accept_vanished(&target, count).await,
            format!("accepted the loss of {count} vanished backups"),
        ),
        _ => return Err(ApiError::invalid_body("give either history and records, or vanished".to_owned())),
    };
    accepted.map_err(service_error)?;
    note(&app, caller, (BackupAct::Unpin, target, text)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Confirms that this restored server replaces the original. Restores then prefer its backups, and it prunes the original's.
#[utoipa::path(post, path = "/admin/backups/replacement", tag = "backups", security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn confirm_replacement(
    State(app): State<AdminState>,
    Admin(caller): Admin,
) -> Result<StatusCode, ApiError> {
    require_trail(&app, caller)?;
    app.backups.confirm_replacement().await.map_err(service_error)?;
    for target in app.backups.settings()?.targets {
        let text = "confirmed that this server replaces the original".to_owned();
        note(&app, caller, (BackupAct::Unpin, target.name, text)).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}
