//! Whether all members of an announcement channel may reply in threads.

use axum::extract::State;
use holdfast_core::chat::announcements;
use holdfast_core::command::{AllowReplies, Command};
use holdfast_core::ids::ChannelId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Authed, Json, Place};
use crate::routes::conversations::channels::readable;
use crate::{ApiError, App, Problem};

/// Who may reply to announcements.
#[derive(Deserialize, Serialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReplySetting {
    /// All members may reply in threads; otherwise only those who may post.
    allowed: bool,
}

/// Whether all members of an announcement channel may reply in threads. False for every other kind of channel.
#[utoipa::path(get, path = "/channels/{channel_id}/replies", tag = "threads", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = ReplySetting), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<ReplySetting>, ApiError> {
    let channel = readable(&app, &user, id)?.channel;
    Ok(axum::Json(ReplySetting { allowed: announcements::allows_replies(app.node.projection(), &channel)? }))
}

/// Allows all members of an announcement channel to reply in threads, or turns that off again. For the channel's managers.
#[utoipa::path(put, path = "/channels/{channel_id}/replies", tag = "threads", request_body = ReplySetting,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = ReplySetting), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<ReplySetting>,
) -> Result<axum::Json<ReplySetting>, ApiError> {
    app.act(user.caller(), Command::AllowReplies(AllowReplies { channel: id.0, allowed: body.allowed })).await?;
    Ok(axum::Json(body))
}
