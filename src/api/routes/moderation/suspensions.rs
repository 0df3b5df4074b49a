//! People who are kept out of a channel for a time, and its slow mode.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::access::{Seat, channel};
use holdfast_core::chat::{Reply, pictures, suspensions};
use holdfast_core::command::{Command, SetSlowMode, SuspendMember};
use holdfast_core::event::{Channel, User};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::ViewExt;
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Authed, Json, Place};
use crate::page::List;
use crate::routes::conversations::channels::refused;
use crate::{ApiError, App, Problem, expect_reply};

/// Somebody who is kept out.
#[derive(Serialize, ToSchema)]
pub(crate) struct Suspension {
    /// Who.
    user: User,
    /// Until when, in Unix milliseconds. Afterwards the person may come back by itself, and is named here until then.
    until_ms: u64,
}

/// Who is kept out of a channel that one manages.
#[utoipa::path(get, path = "/channels/{channel_id}/suspensions", tag = "moderation", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = List<Suspension>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(node): State<Node>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<List<Suspension>>, ApiError> {
    let view = node.projection();
    let row = channel(view, id)?;
    Seat::find(view, &row, (user.id(), user.role()))?.manage().map_err(refused)?;
    let mut items = Vec::new();
    for (who, suspension) in suspensions::of_channel(view, id)? {
        let Some(person) = view.row::<rows::User>(Key::User(who))? else { continue };
        items.push(Suspension { user: pictures::user(view, &person)?, until_ms: suspension.until_ms });
    }
    Ok(axum::Json(List { items }))
}

/// For how long.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SuspensionBody {
    /// So many seconds from now on, up to 366 days.
    seconds: u64,
}

async fn suspend(app: &App, user: &Authed, command: SuspendMember) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Command::SuspendMember(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Removes somebody from a channel for a time: until then it neither reads there nor comes back.
#[utoipa::path(put, path = "/channels/{channel_id}/suspensions/{user_id}", tag = "moderation", request_body = SuspensionBody,
    params(("channel_id" = String, Path), ("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn put(
    State(app): State<App>,
    user: Authed,
    Place((id, who)): Place<(ChannelId, UserId)>,
    Json(body): Json<SuspensionBody>,
) -> Result<StatusCode, ApiError> {
    if body.seconds == 0 {
        return Err(ApiError::invalid_body("seconds must be at least 1".to_owned()));
    }
    suspend(&app, &user, SuspendMember { channel: id.0, user: who.0, seconds: body.seconds }).await
}

/// Lets somebody come back before its time is over.
#[utoipa::path(delete, path = "/channels/{channel_id}/suspensions/{user_id}", tag = "moderation",
    params(("channel_id" = String, Path), ("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn end(
    State(app): State<App>,
    user: Authed,
    Place((id, who)): Place<(ChannelId, UserId)>,
) -> Result<StatusCode, ApiError> {
    suspend(&app, &user, SuspendMember { channel: id.0, user: who.0, seconds: 0 }).await
}

/// The pace of a channel.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SlowModeBody {
    /// Each person may write once in so many seconds, up to a day; 0: as often as one likes.
    seconds: u32,
}

/// Turns slow mode on or off. Whoever manages the channel writes as often as needed.
#[utoipa::path(put, path = "/channels/{channel_id}/slow-mode", tag = "moderation", request_body = SlowModeBody,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Channel), (status = "4XX", body = Problem)))]
pub(crate) async fn slow_mode(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<SlowModeBody>,
) -> Result<axum::Json<Channel>, ApiError> {
    let command = Command::SetSlowMode(SetSlowMode { channel: id.0, seconds: body.seconds });
    expect_reply!(app.act(user.caller(), command).await?, Reply::Channel(channel) => axum::Json(channel))
}
