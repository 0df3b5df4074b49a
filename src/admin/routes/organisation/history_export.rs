//! Exports of chat history.

use axum::extract::{FromRequestParts, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use bytes::Bytes;
use holdfast_api::extract::{Authed, Json, Params, Place};
use holdfast_api::routes::attachments::Reader;
use holdfast_api::{ApiError, AtMachine, Problem};
use holdfast_core::compliance::commands::ExportScope;
use holdfast_services::actions::Caller;
use holdfast_transfer::export::{ExportJob, NodeRequest, signing_key};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::AdminState;

/// The operator or a signed-in user. With `BY_TICKET`, a file ticket can replace the bearer token.
pub(crate) struct Requester<const BY_TICKET: bool = false>(Caller);

impl<const BY_TICKET: bool> FromRequestParts<AdminState> for Requester<BY_TICKET> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &AdminState) -> Result<Self, ApiError> {
        Ok(Self(if parts.extensions.get::<AtMachine>().is_some() {
            Caller::OPERATOR
        } else if BY_TICKET {
            Reader::from_request_parts(parts, state).await?.0.caller()
        } else {
            Authed::from_request_parts(parts, state).await?.caller()
        }))
    }
}

/// A new export.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExportCreate {
    /// Anyone can export `own`. The other scopes are for admins.
    scope: ExportScope,
    /// For `everything` and `discovery`: the caller's request that a second admin has approved.
    approval_id: Option<String>,
}

/// Starts an export in the background. It replaces the caller's finished export.
#[utoipa::path(post, path = "/exports", tag = "admin", request_body = ExportCreate, security(("bearer" = [])),
    responses((status = 202, body = ExportJob), (status = "4XX", body = Problem)))]
pub(crate) async fn start(
    State(app): State<AdminState>,
    Requester(caller): Requester,
    Json(body): Json<ExportCreate>,
) -> Result<(StatusCode, axum::Json<ExportJob>), ApiError> {
    let invalid = || {
        ApiError::invalid_body(
            "approval_id must be an ID, and is only for the scopes everything and discovery".to_owned(),
        )
    };
    let parse = |id: String| {
        id.parse()
            .ok()
            .filter(|_| matches!(body.scope, ExportScope::Everything | ExportScope::Discovery))
            .ok_or_else(invalid)
    };
    let approval = body.approval_id.map(parse).transpose()?;
    let job = app.insight.exports.start(&app, &app.disk, caller, body.scope, approval).await?;
    Ok((StatusCode::ACCEPTED, axum::Json(job)))
}

/// The caller's export, and the key that signs exports.
#[derive(Serialize, ToSchema)]
pub(crate) struct ExportStatus {
    /// Null if there is none.
    #[schema(required = true)]
    job: Option<ExportJob>,
    /// Null until the first export creates the key.
    #[schema(required = true)]
    key_fingerprint: Option<String>,
}

/// The caller's export. It is kept for 24 hours, or until its node restarts.
#[utoipa::path(get, path = "/exports/current", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = ExportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn status(
    State(app): State<AdminState>,
    Requester(caller): Requester,
) -> Result<axum::Json<ExportStatus>, ApiError> {
    let job = app.insight.exports.status(&app, caller.user()).await;
    Ok(axum::Json(ExportStatus {
        job,
        key_fingerprint: signing_key(app.node.projection())?.map(|key| key.fingerprint()),
    }))
}

/// Cancels the caller's export, or deletes its file.
#[utoipa::path(delete, path = "/exports/current", tag = "admin", security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn delete(
    State(app): State<AdminState>,
    Requester(caller): Requester,
) -> Result<StatusCode, ApiError> {
    app.insight.exports.delete(&app, caller.user()).await.map(|()| StatusCode::NO_CONTENT)
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct DownloadParams {
    /// Instead of the bearer token: a ticket from `GET /files/object-ticket` or `GET /files/ticket`.
    #[serde(rename = "ticket")]
    _ticket: Option<String>,
}

/// The zip file of the caller's export. Supports `Range`. Each request checks the caller's rights again and is audited.
#[utoipa::path(get, path = "/exports/{export}/file", tag = "admin", params(("export" = String, Path), DownloadParams),
    security(("bearer" = [])),
    responses((status = 200, content_type = "application/octet-stream"),
        (status = 206, content_type = "application/octet-stream"), (status = "4XX", body = Problem)))]
pub(crate) async fn download(
    State(app): State<AdminState>,
    Requester(caller): Requester<true>,
    Place(id): Place<String>,
    _params: Params<DownloadParams>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    app.insight.exports.download(&app, caller, id, &headers).await
}

/// Answers another node of the cluster.
pub(crate) async fn answer_peer(
    State(app): State<AdminState>,
    Json(request): Json<NodeRequest>,
) -> Result<Bytes, ApiError> {
    app.insight.exports.answer(request).await
}
