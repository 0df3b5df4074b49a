//! Pinned messages of a channel.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::{files, pins};
use holdfast_core::command::{Command, PinMessage};
use holdfast_core::event::Message;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use serde::Serialize;
use utoipa::ToSchema;

use crate::extract::{Authed, Params, Place};
use crate::message_id::ExpectedMessage;
use crate::page::List;
use crate::routes::conversations::channels::readable;
use crate::{ApiError, App, Problem};

/// A pinned message.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Pinned {
    /// The message.
    message: Message,
    /// Who pinned it.
    #[schema(value_type = String)]
    user_id: UserId,
    /// When, in Unix milliseconds.
    pinned_ms: u64,
}

/// The pinned messages and replies of a channel, the latest pinned first: all of them, as there are few.
#[utoipa::path(get, path = "/channels/{channel_id}/pins", tag = "messages", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = List<Pinned>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<List<Pinned>>, ApiError> {
    readable(&app, &user, id)?;
    let view = app.node.projection();
    let mut items = Vec::new();
    for pins::PlacedPin { stream, pin } in pins::with_replies(view, id)?.into_iter().rev() {
        let Some(row) = view.row::<rows::Message>(Key::Message(stream, pin.seq))? else { continue };
        let message = Message { pinned: true, ..files::message(view, (stream, pin.seq), &row)? };
        items.push(Pinned { message, user_id: UserId(pin.user), pinned_ms: pin.at_ms });
    }
    Ok(axum::Json(List { items }))
}

async fn pin(app: &App, user: &Authed, command: PinMessage) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Command::PinMessage(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Pins a message: whoever manages the channel, and both people of a direct one.
#[utoipa::path(put, path = "/channels/{channel_id}/pins/{seq}", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn add(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
) -> Result<StatusCode, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    pin(&app, &user, PinMessage { channel: id.0, seq, back: false }).await
}

/// Unpins a message.
#[utoipa::path(delete, path = "/channels/{channel_id}/pins/{seq}", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn remove(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
) -> Result<StatusCode, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    pin(&app, &user, PinMessage { channel: id.0, seq, back: true }).await
}
