//! Files of messages: reading them, lists of them, what is allowed of them.

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use holdfast_base::blobs::BlobHash;
use holdfast_core::chat::Reply;
use holdfast_core::chat::files::rules;
use holdfast_core::command::{Command, UpdateFileRules};
use holdfast_core::event::FileRules;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::view::{View as _, ViewExt as _};
use holdfast_media::derived::DocumentError;
use holdfast_media::document::DocumentPreview;
use holdfast_store::node::Node;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::consistency::check_current;
use crate::extract::{Admin, Authed, IfMatch, Json, Params, Place};
pub use crate::file_access::Reader;
use crate::routes::conversations::channels::{readable, refused};
use crate::serve_file::{self, Served, serve, serve_preview};
use crate::{ApiError, App, Problem, expect_reply};

/// How a file is wanted.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct FileParams {
    /// Instead of the bearer token: a ticket from `GET /files/object-ticket` or `GET /files/ticket`.
    #[serde(rename = "ticket")]
    _ticket: Option<String>,
    /// To be saved, not shown.
    #[serde(default)]
    download: bool,
    /// Of a picture, a smaller one instead: its longer side has at most so many points. There are 96 (a square), 360 and 1600.
    preview: Option<u32>,
    /// Of a long image, such as a scrolling screenshot, a preview of its top instead; of another image, its largest preview.
    #[serde(default)]
    top: bool,
}

/// A file of a message that this user may read, with its hash.
fn readable_file(
    app: &App,
    user: &Authed,
    (id, seq, file): (ChannelId, u64, String),
) -> Result<(BlobHash, rows::File), ApiError> {
    readable(app, user, id)?;
    let state = app.node.projection();
    if state.get(&Key::Message(id, seq))?.is_none() {
        return Err(refused(RefusalCode::MessageNotFound));
    }
    let hash: BlobHash = file.parse().map_err(|_| missing())?;
    let row = state.row::<rows::Files>(Key::Files(id, seq))?.ok_or_else(missing)?;
    let file = row.files.iter().find(|file| file.hash.as_ref() == hash.0).ok_or_else(missing)?;
    Ok((hash, file.clone()))
}

/// The same, with its content on this node. A browser loads files by their address and cannot name a log position, so a node of a
/// cluster catches up before it refuses.
async fn local_file(
    app: &App,
    user: &Authed,
    place: (ChannelId, u64, String),
) -> Result<(BlobHash, rows::File), ApiError> {
    let (hash, file) = check_current(&app.node, || readable_file(app, user, place.clone())).await?;
    app.files.fetch_for_reader(hash, file.bytes).await?;
    Ok((hash, file))
}

fn missing() -> ApiError {
    refused(RefusalCode::FileNotFound)
}

/// The content of a message's file. Parts of it can be asked for with `Range`.
#[utoipa::path(get, path = "/channels/{channel_id}/messages/{seq}/files/{file_id}", tag = "files",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ("file_id" = String, Path), FileParams),
    security(("bearer" = [])),
    responses((status = 200, content_type = "application/octet-stream"),
        (status = 206, content_type = "application/octet-stream"), (status = "4XX", body = Problem)))]
pub(crate) async fn content(
    State(app): State<App>,
    Reader(user): Reader,
    Place(place): Place<(ChannelId, u64, String)>,
    Params(params): Params<FileParams>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (hash, file) = local_file(&app, &user, place).await?;
    app.files.read_with_repair((hash, file.bytes), || serve_content(&app, (hash, &file), &params, &headers)).await
}

async fn serve_content(
    app: &App,
    (hash, file): (BlobHash, &rows::File),
    params: &FileParams,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    if params.top {
        let top = app.files.derived().top(hash, &file.name).await.ok_or_else(missing)?;
        return serve_preview(&top, &hash).await;
    }
    if let Some(points) = params.preview {
        let preview = app.files.derived().preview(hash, &file.name, points).await.ok_or_else(missing)?;
        return serve_preview(&preview, &hash).await;
    }
    let served = Served { hash, name: &file.name, media_type: &file.media_type, download: params.download };
    serve(app.files.blobs(), &served, headers).await
}

/// A read-only preview of a text, CSV, Word or Excel file, for those who may download it. A file without one gets 422 with the code
/// `preview_encrypted`, `preview_damaged`, `preview_too_large` or `preview_unsupported`.
#[utoipa::path(get, path = "/channels/{channel_id}/messages/{seq}/files/{file_id}/preview", tag = "files",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ("file_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = DocumentPreview), (status = "4XX", body = Problem)))]
pub(crate) async fn preview(
    State(app): State<App>,
    user: Authed,
    Place(place): Place<(ChannelId, u64, String)>,
) -> Result<Response, ApiError> {
    let (hash, file) = local_file(&app, &user, place).await?;
    let read = || app.files.preview_document(user.id(), hash, &file.name);
    let json = app.files.read_with_repair((hash, file.bytes), read).await.map_err(|error| match error {
        DocumentError::Preview(reason) => {
            let title = "This file cannot be previewed.";
            ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, reason.code(), title).with_detail(reason.to_string())
        }
        DocumentError::Blob(error) => serve_file::failed(error),
        DocumentError::Io(error) => ApiError::internal(error),
    })?;
    Ok(([(header::CONTENT_TYPE, "application/json")], json).into_response())
}

/// What is allowed of files.
#[utoipa::path(get, path = "/settings/files", tag = "files", security(("bearer" = [])),
    responses((status = 200, body = FileRules), (status = "4XX", body = Problem)))]
pub(crate) async fn allowed(State(node): State<Node>, _user: Authed) -> Result<axum::Json<FileRules>, ApiError> {
    Ok(axum::Json((&rules(node.projection())?).into()))
}

/// What is to be allowed; what is absent stays. A limit of 0: there is none.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FileRulesUpdate {
    /// Bytes of one file.
    file_bytes_max: Option<u64>,
    /// Bytes of one person's files.
    person_bytes_max: Option<u64>,
    /// Bytes of all contents together.
    all_bytes_max: Option<u64>,
    /// Take out of pictures where and with which camera they were taken.
    strip_originals: Option<bool>,
}

/// Changes what is allowed of files.
#[utoipa::path(patch, path = "/settings/files", tag = "files", request_body = FileRulesUpdate,
    params(("If-Match" = String, Header, description = "The version in quotes")), security(("bearer" = [])),
    responses((status = 200, body = FileRules), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<FileRulesUpdate>,
) -> Result<axum::Json<FileRules>, ApiError> {
    let now = rules(app.node.projection())?;
    let wanted = rows::FileRules {
        version,
        file_bytes_max: body.file_bytes_max.unwrap_or(now.file_bytes_max),
        person_bytes_max: body.person_bytes_max.unwrap_or(now.person_bytes_max),
        all_bytes_max: body.all_bytes_max.unwrap_or(now.all_bytes_max),
        strip_originals: body.strip_originals.unwrap_or(now.strip_originals),
    };
    let command = Command::UpdateFileRules(UpdateFileRules { rules: Some(wanted) });
    expect_reply!(app.act(caller, command).await?, Reply::FileRules(rules) => axum::Json(rules))
}
