//! Importing history. The archive and the job are on the leading node, to which the other nodes of a cluster forward.

use axum::body::Body;
use axum::extract::State;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use holdfast_api::extract::{Admin, Params};
use holdfast_api::peer_forwarding::Forward;
use holdfast_api::{ApiError, App, Problem};
use holdfast_transfer::import::limits::{OPTIONS_BYTES_MAX, UPLOAD_PART_BYTES_MAX};
use holdfast_transfer::import::{
    self, HistoryImportOptions, HistoryImportStatus, HistoryUpload, HistoryUploadCreate, Imports,
};
use serde::Deserialize;
use utoipa::IntoParams;

use crate::AdminState;

/// Reads the body of a `POST`.
async fn read(body: Body, bytes_max: usize) -> Result<Option<Bytes>, ApiError> {
    let invalid = |_| ApiError::invalid_body(format!("the body ended early, or has more than {bytes_max} bytes"));
    axum::body::to_bytes(body, bytes_max).await.map(Some).map_err(invalid)
}

fn parse<T: serde::de::DeserializeOwned>(body: &[u8]) -> Result<T, ApiError> {
    serde_json::from_slice(body).map_err(|error| ApiError::invalid_body(error.to_string()))
}

/// Answers a request on the leading node.
async fn at_leader<T: serde::Serialize>(
    app: AdminState,
    request: Forward,
    posted: Option<Bytes>,
    work: impl FnOnce(&Imports, &[u8]) -> Result<T, ApiError> + Send + 'static,
) -> Result<Response, ApiError> {
    if app.node.is_clustered() && !app.node.leads() {
        return request.to_leader(&app, posted.map(|body| ("application/octet-stream", body))).await;
    }
    let answer = move || Ok(axum::Json(work(&app.history_imports, &posted.unwrap_or_default())?).into_response());
    holdfast_base::workers::spawn_blocking(answer).await.map_err(ApiError::internal)?
}

/// The uploaded archive, the latest job with its report, and whether an import waits to be finished.
#[utoipa::path(get, path = "/admin/import", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = HistoryImportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn status(
    State(app): State<AdminState>,
    _admin: Admin,
    request: Forward,
) -> Result<Response, ApiError> {
    at_leader(app, request, None, |imports, _| imports.status()).await
}

/// Starts or resumes the upload of an archive. Another archive replaces the stored one.
#[utoipa::path(post, path = "/admin/import/upload", tag = "admin", security(("bearer" = [])),
    request_body = HistoryUploadCreate, responses((status = 200, body = HistoryUpload), (status = "4XX", body = Problem)))]
pub(crate) async fn begin_upload(
    State(app): State<AdminState>,
    _admin: Admin,
    request: Forward,
    body: Body,
) -> Result<Response, ApiError> {
    at_leader(app, request, read(body, OPTIONS_BYTES_MAX).await?, |imports, body| imports.begin_upload(&parse(body)?))
        .await
}

/// Deletes the archive and its report. What was imported stays.
#[utoipa::path(delete, path = "/admin/import/upload", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = HistoryImportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn remove_upload(
    State(app): State<AdminState>,
    _admin: Admin,
    request: Forward,
) -> Result<Response, ApiError> {
    at_leader(app, request, None, |imports, _| imports.remove_upload().and_then(|()| imports.status())).await
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct PartParams {
    /// The ID of the upload.
    upload: String,
    /// Where the part starts: the upload's `received`.
    offset: u64,
}

/// Appends a part to the upload.
#[utoipa::path(post, path = "/admin/import/upload/parts", tag = "admin", security(("bearer" = [])),
    params(PartParams), request_body(content = Vec<u8>, content_type = "application/octet-stream"),
    responses((status = 200, body = HistoryUpload), (status = "4XX", body = Problem)))]
pub(crate) async fn append(
    State(app): State<AdminState>,
    _admin: Admin,
    Params(PartParams { upload, offset }): Params<PartParams>,
    request: Forward,
    body: Body,
) -> Result<Response, ApiError> {
    at_leader(app, request, read(body, UPLOAD_PART_BYTES_MAX).await?, move |imports, part| {
        imports.append(&upload, offset, part)
    })
    .await
}

/// Starts a dry run or an import of the uploaded archive. Repeating a run resumes it.
#[utoipa::path(post, path = "/admin/import/job", tag = "admin", security(("bearer" = [])),
    request_body = HistoryImportOptions, responses((status = 200, body = HistoryImportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn start(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    request: Forward,
    body: Body,
) -> Result<Response, ApiError> {
    let start =
        move |imports: &Imports, body: &[u8]| imports.start(caller, parse(body)?).and_then(|()| imports.status());
    at_leader(app, request, read(body, OPTIONS_BYTES_MAX).await?, start).await
}

/// Stops the running job. What it has imported stays.
#[utoipa::path(delete, path = "/admin/import/job", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = HistoryImportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn cancel(
    State(app): State<AdminState>,
    _admin: Admin,
    request: Forward,
) -> Result<Response, ApiError> {
    at_leader(app, request, None, |imports, _| imports.cancel().and_then(|()| imports.status())).await
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct FinishParams {
    /// Finish although the last run did not complete.
    force: Option<bool>,
}

/// Starts the job that opens the imported conversations for writing and deletes the archive.
#[utoipa::path(post, path = "/admin/import/finish", tag = "admin", security(("bearer" = [])),
    params(FinishParams), responses((status = 200, body = HistoryImportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn finish(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Params(FinishParams { force }): Params<FinishParams>,
    request: Forward,
) -> Result<Response, ApiError> {
    let finish =
        move |imports: &Imports, _: &[u8]| imports.finish(caller, force == Some(true)).and_then(|()| imports.status());
    at_leader(app, request, Some(Bytes::new()), finish).await
}

/// The imported accounts that have no password yet, as a CSV file for the import of users.
#[utoipa::path(get, path = "/admin/import/accounts", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = String, content_type = "text/csv"), (status = "4XX", body = Problem)))]
pub(crate) async fn accounts(State(app): State<App>, _admin: Admin) -> Result<Response, ApiError> {
    let csv = app.look(|app| import::accounts_without_password(app.node.projection())).await?;
    let headers =
        [(CONTENT_TYPE, "text/csv; charset=utf-8"), (CONTENT_DISPOSITION, "attachment; filename=\"accounts.csv\"")];
    Ok((headers, csv).into_response())
}
