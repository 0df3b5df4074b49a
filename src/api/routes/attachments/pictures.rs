//! Pictures of people and channels: chosen from what one has uploaded, and shown as small squares.

use std::sync::Arc;

use axum::extract::State;
use axum::response::Response;
use holdfast_base::blobs::BlobHash;
use holdfast_core::access::{Seat, knows};
use holdfast_core::chat::Reply;
use holdfast_core::chat::pictures::name_of;
use holdfast_core::command::{Command, SetPicture};
use holdfast_core::event::{Channel, User};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use holdfast_media::PreviewSize;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use super::files::Reader;
use crate::consistency::check_current;
use crate::extract::{Authed, Json, Params, Place};
use crate::routes::conversations::channels::{refused, visible};
use crate::routes::people::users::known;
use crate::serve_file::serve_preview;
use crate::{ApiError, App, Problem, expect_reply};

/// How a picture is read.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct PictureParams {
    /// Instead of the bearer token: a ticket from `GET /files/object-ticket` or `GET /files/ticket`.
    #[serde(rename = "ticket")]
    _ticket: Option<String>,
}

/// The picture of a person or a channel, a square of 96 points. `picture` is what the person or the channel has under this name: the
/// address changes with the picture, so browsers keep it.
#[utoipa::path(get, path = "/pictures/{owner_id}/{picture}", tag = "files",
    params(("owner_id" = String, Path, description = "Of the person or the channel"), ("picture" = String, Path), PictureParams),
    security(("bearer" = [])),
    responses((status = 200, content_type = "image/*"), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    Reader(user): Reader,
    Place((id, name)): Place<(UserId, String)>,
    Params(_params): Params<PictureParams>,
) -> Result<Response, ApiError> {
    let row = check_current(&app.node, || visible_picture(&app, &user, id, &name)).await?;
    let hash = BlobHash(row.hash.as_ref().try_into().map_err(ApiError::internal)?);
    app.files.fetch_for_reader(hash, row.bytes).await?;
    let read =
        || async { app.files.derived().preview(hash, "", PreviewSize::Square.points()).await.ok_or_else(missing) };
    let preview = app.files.read_with_repair((hash, row.bytes), read).await?;
    serve_preview(&preview, &hash).await
}

fn missing() -> ApiError {
    refused(RefusalCode::FileNotFound)
}

/// The current picture of a person or a channel, if it has this name and the user may see it.
fn visible_picture(app: &App, user: &Authed, id: UserId, name: &str) -> Result<Arc<rows::Picture>, ApiError> {
    let state = app.node.projection();
    let row = state.row::<rows::Picture>(Key::Picture(id.0))?.ok_or_else(missing)?;
    let seen = match state.row::<rows::Channel>(Key::Channel(ChannelId(id.0)))? {
        Some(channel) => Seat::find(state, &channel, (user.id(), user.role()))?.see().is_ok(),
        None => knows(state, &user.identity.user, id)?,
    };
    if seen && name_of(&row).as_deref() == Some(name) { Ok(row) } else { Err(missing()) }
}

/// The picture that is to be.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PictureChoice {
    /// The id of a complete upload of one's own: JPEG, PNG, WebP or GIF.
    upload: String,
}

/// Chooses what somebody has uploaded: every node that has to have it has it before.
async fn choose(app: &App, user: &Authed, (of, upload): (SetPicture, String)) -> Result<Reply, ApiError> {
    let file = app.files.take(user.id(), std::slice::from_ref(&upload)).await?.pop();
    let reply = app.act(user.caller(), Command::SetPicture(SetPicture { file, ..of })).await?;
    app.files.mark_sent(user.id(), vec![upload]).await;
    Ok(reply)
}

const fn of_user(id: UserId) -> SetPicture {
    SetPicture { of: id.0, is_channel: false, file: None }
}

const fn of_channel(id: ChannelId) -> SetPicture {
    SetPicture { of: id.0, is_channel: true, file: None }
}

/// Chooses one's own picture, or as an admin somebody else's.
#[utoipa::path(put, path = "/users/{user_id}/picture", tag = "users", request_body = PictureChoice,
    params(("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = User), (status = "4XX", body = Problem)))]
pub(crate) async fn set_of_user(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<UserId>,
    Json(body): Json<PictureChoice>,
) -> Result<axum::Json<User>, ApiError> {
    known(&app, &user, id)?;
    expect_reply!(choose(&app, &user, (of_user(id), body.upload)).await?, Reply::User(user) => axum::Json(user))
}

/// Takes one's own picture away, or as an admin somebody else's.
#[utoipa::path(delete, path = "/users/{user_id}/picture", tag = "users", params(("user_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = User), (status = "4XX", body = Problem)))]
pub(crate) async fn remove_of_user(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<UserId>,
) -> Result<axum::Json<User>, ApiError> {
    expect_reply!(app.act(user.caller(), Command::SetPicture(of_user(id))).await?, Reply::User(user) => axum::Json(user))
}

/// Chooses the picture of a channel that one manages.
#[utoipa::path(put, path = "/channels/{channel_id}/picture", tag = "channels", request_body = PictureChoice,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Channel), (status = "4XX", body = Problem)))]
pub(crate) async fn set_of_channel(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<PictureChoice>,
) -> Result<axum::Json<Channel>, ApiError> {
    visible(&app, &user, id)?;
    let reply = choose(&app, &user, (of_channel(id), body.upload)).await?;
    expect_reply!(reply, Reply::Channel(channel) => axum::Json(channel))
}

/// Takes the picture of a channel away that one manages.
#[utoipa::path(delete, path = "/channels/{channel_id}/picture", tag = "channels", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = Channel), (status = "4XX", body = Problem)))]
pub(crate) async fn remove_of_channel(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<Channel>, ApiError> {
    let reply = app.act(user.caller(), Command::SetPicture(of_channel(id))).await?;
    expect_reply!(reply, Reply::Channel(channel) => axum::Json(channel))
}
