//! Importing history. The archive and the job are on the leading node, to which the other nodes of a cluster forward.

use axum::body::Body;
use axum::extract::State;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use holdfast_api::extract::{Admin, Json, ListUpload, Params};
use holdfast_api::peer_forwarding::Forward;
use holdfast_api::{ApiError, App, Problem};
use holdfast_transfer::import::limits::{OPTIONS_BYTES_MAX, UPLOAD_PART_BYTES_MAX};
use holdfast_transfer::import::{
    self, HistoryImportOptions, HistoryImportStatus, HistoryUpload, HistoryUploadCreate, Imports,
};
use serde::Deserialize;
use utoipa::IntoParams;

use crate::AdminState;

/// The media type and body of a `POST`, to forward it.
type Posted = Option<(&'static str, Bytes)>;

fn posted(body: &impl serde::Serialize) -> Result<Posted, ApiError> {
    let json = serde_json::to_vec(body).map_err(ApiError::internal)?;
    if json.len() > OPTIONS_BYTES_MAX {
        return Err(ApiError::invalid_body(format!("the options take at most {OPTIONS_BYTES_MAX} bytes; use accept")));
    }
    Ok(Some(("application/json", json.into())))
}

/// Answers a request on the leading node.
async fn at_leader<T: serde::Serialize>(
    app: AdminState,
    request: Forward,
    posted: Posted,
    work: impl FnOnce(&Imports) -> Result<T, ApiError> + Send + 'static,
) -> Result<Response, ApiError> {
    if app.node.is_clustered() && !app.node.leads() {
        return request.to_leader(&app, posted).await;
    }
    let answer = move || Ok(axum::Json(work(&app.history_imports)?).into_response());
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
    at_leader(app, request, None, |imports| imports.status()).await
}

/// Starts or resumes the upload of an archive. Another archive replaces the stored one.
#[utoipa::path(post, path = "/admin/import/upload", tag = "admin", security(("bearer" = [])),
    request_body = HistoryUploadCreate, responses((status = 200, body = HistoryUpload), (status = "4XX", body = Problem)))]
pub(crate) async fn begin_upload(
    State(app): State<AdminState>,
    _admin: Admin,
    request: Forward,
    Json(upload): Json<HistoryUploadCreate>,
) -> Result<Response, ApiError> {
    at_leader(app, request, posted(&upload)?, move |imports| imports.begin_upload(&upload)).await
}

/// Deletes the archive and its report. What was imported stays.
#[utoipa::path(delete, path = "/admin/import/upload", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = HistoryImportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn remove_upload(
    State(app): State<AdminState>,
    _admin: Admin,
    request: Forward,
) -> Result<Response, ApiError> {
    at_leader(app, request, None, |imports| imports.remove_upload().and_then(|()| imports.status())).await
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
    let invalid =
        |_| ApiError::invalid_body(format!("the part ended early, or has more than {UPLOAD_PART_BYTES_MAX} bytes"));
    let part = axum::body::to_bytes(body, UPLOAD_PART_BYTES_MAX).await.map_err(invalid)?;
    let posted = Some(("application/octet-stream", part.clone()));
    at_leader(app, request, posted, move |imports| imports.append(&upload, offset, &part)).await
}

/// Starts a dry run or an import of the uploaded archive. Repeating a run resumes it.
#[utoipa::path(post, path = "/admin/import/job", tag = "admin", security(("bearer" = [])),
    request_body = HistoryImportOptions, responses((status = 200, body = HistoryImportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn start(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    request: Forward,
    ListUpload(options): ListUpload<HistoryImportOptions>,
) -> Result<Response, ApiError> {
    at_leader(app, request, posted(&options)?, move |imports| {
        imports.start(caller, options).and_then(|()| imports.status())
    })
    .await
}

/// Stops the running job. What it has imported stays.
#[utoipa::path(delete, path = "/admin/import/job", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = HistoryImportStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn cancel(
    State(app): State<AdminState>,
    _admin: Admin,
    request: Forward,
) -> Result<Response, ApiError> {
    at_leader(app, request, None, |imports| imports.cancel().and_then(|()| imports.status())).await
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct FinishParams {
    /// Finish despite the `finish_risk` of the status.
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
    let finish = move |imports: &Imports| imports.finish(caller, force == Some(true)).and_then(|()| imports.status());
    at_leader(app, request, posted(&())?, finish).await
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct AccountParams {
    /// Also list the accounts whose initial password was never changed.
    unused: Option<bool>,
}

/// The imported accounts that have no password yet, as a CSV file for the import of users.
#[utoipa::path(get, path = "/admin/import/accounts", tag = "admin", security(("bearer" = [])),
    params(AccountParams), responses((status = 200, body = String, content_type = "text/csv"), (status = "4XX", body = Problem)))]
pub(crate) async fn accounts(
    State(app): State<App>,
    _admin: Admin,
    Params(AccountParams { unused }): Params<AccountParams>,
) -> Result<Response, ApiError> {
    let csv =
        app.look(move |app| import::accounts_without_password(app.node.projection(), unused == Some(true))).await?;
    let headers =
        [(CONTENT_TYPE, "text/csv; charset=utf-8"), (CONTENT_DISPOSITION, "attachment; filename=\"accounts.csv\"")];
    Ok((headers, csv).into_response())
}
