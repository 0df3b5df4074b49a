//! Closing direct and group conversations.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::head;
use holdfast_core::command::{CloseConversation, Command};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View as _, ViewExt as _};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Authed, Json, Place};
use crate::page::List;
use crate::{ApiError, App, Problem};

/// A conversation that the caller has closed.
#[derive(Serialize, ToSchema)]
pub(crate) struct ClosedConversation {
    /// The conversation.
    #[schema(value_type = String)]
    channel_id: ChannelId,
    /// A message after this one reopens it.
    last_seq: u64,
}

/// The conversations that the caller has closed and that have no newer message.
#[utoipa::path(get, path = "/me/closed-conversations", tag = "account", security(("bearer" = [])),
    responses((status = 200, body = List<ClosedConversation>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
) -> Result<axum::Json<List<ClosedConversation>>, ApiError> {
    let (view, mut items) = (app.node.projection(), Vec::new());
    let key = |id| Key::ClosedConversation(user.id(), ChannelId(id));
    for (key, row) in view.rows::<rows::Reference>(key(0)..=key(u64::MAX), Direction::Up, usize::MAX)? {
        let channel_id = ChannelId(key.rank() as u64);
        if view.get(&Key::Membership(user.id(), channel_id))?.is_some() && head(view, channel_id)?.last_seq <= row.id {
            items.push(ClosedConversation { channel_id, last_seq: row.id });
        }
    }
    Ok(axum::Json(List { items }))
}

/// A request to close a conversation.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ConversationClose {
    /// The newest message that the caller knows. If there is a newer one, the conversation stays open.
    last_seq: u64,
}

/// Takes a direct or group conversation off the caller's list until its next message. Nothing is deleted or marked as read.
#[utoipa::path(put, path = "/channels/{channel_id}/closed", tag = "channels", request_body = ConversationClose,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn close(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<ConversationClose>,
) -> Result<StatusCode, ApiError> {
    let command = CloseConversation { channel: id.0, last_seq: Some(body.last_seq) };
    app.act(user.caller(), Command::CloseConversation(command)).await.map(|_| StatusCode::NO_CONTENT)
}

/// Puts a closed conversation back on the caller's list.
#[utoipa::path(delete, path = "/channels/{channel_id}/closed", tag = "channels",
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn reopen(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<StatusCode, ApiError> {
    let command = CloseConversation { channel: id.0, last_seq: None };
    app.act(user.caller(), Command::CloseConversation(command)).await.map(|_| StatusCode::NO_CONTENT)
}
