//! Messages that one has saved for oneself.

use std::cmp::Reverse;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::saved;
use holdfast_core::command::{Command, SaveMessage};
use holdfast_core::event::Message;
use holdfast_core::ids::ChannelId;

use super::messages::page_of;
use crate::extract::{Authed, Params, Place};
use crate::message_id::ExpectedMessage;
use crate::page::{self, Page, PageParams};
use crate::{ApiError, App, Problem};

/// The messages that one has saved, the latest saved first. Those in channels that one has left, and deleted ones, are not shown.
#[utoipa::path(get, path = "/saved", tag = "messages", params(PageParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Message>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<PageParams>,
) -> Result<axum::Json<Page<Message>>, ApiError> {
    let limit = page::limit(params.limit)?;
    let before = page::cursor_down(params.cursor.as_deref())?;
    let work = move |app: &App| {
        let view = app.node.projection();
        let mut all = saved::between(view, user.id(), (0, u64::MAX))?;
        all.retain(|(_, row)| row.order < before);
        all.sort_by_key(|(_, row)| Reverse(row.order));
        let places = all.iter().map(|(_, row)| (row.order, (ChannelId(row.channel), row.seq)));
        Ok(page_of(view, (&user, limit), places, |message| Some(Message { saved: true, ..message }))?)
    };
    app.look(work).await.map(axum::Json)
}

async fn save(app: &App, user: &Authed, command: SaveMessage) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Command::SaveMessage(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Saves a message for oneself: on all devices, and nobody else learns of it.
#[utoipa::path(put, path = "/channels/{channel_id}/messages/{seq}/saved", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn add(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
) -> Result<StatusCode, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    save(&app, &user, SaveMessage { channel: id.0, seq, back: false }).await
}

/// Takes a message out of those that one has saved.
#[utoipa::path(delete, path = "/channels/{channel_id}/messages/{seq}/saved", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn remove(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
) -> Result<StatusCode, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    save(&app, &user, SaveMessage { channel: id.0, seq, back: true }).await
}
