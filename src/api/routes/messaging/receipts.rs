//! Receipts: who has confirmed a message that asks for it, and who has not.

use std::ops::ControlFlow::Continue;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::extras;
use holdfast_core::command::{Command, ConfirmMessage};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use serde::Serialize;
use utoipa::ToSchema;

use crate::extract::{Authed, Params, Place};
use crate::page::{self, Collector, Page, PageParams};
use crate::routes::conversations::channels::{readable, refused};
use crate::{ApiError, App, Problem};

/// Somebody who is asked to confirm a message.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Asked {
    /// Who.
    #[schema(value_type = String)]
    user_id: UserId,
    /// When this person did, in Unix milliseconds; null: not yet.
    confirmed_ms: Option<u64>,
}

/// Who is asked to confirm a message, by user id: the members of its channel but its sender. Nobody, when it does not ask for that.
#[utoipa::path(get, path = "/channels/{channel_id}/messages/{seq}/receipts", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), PageParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Asked>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(params): Params<PageParams>,
) -> Result<axum::Json<Page<Asked>>, ApiError> {
    let page = (page::cursor(params.cursor.as_deref())?, Collector::new(page::limit(params.limit)?));
    let channel = ChannelId(readable(&app, &user, id)?.channel.id);
    let view = app.node.projection();
    let row = view.row::<rows::Message>(Key::Message(id, seq))?.ok_or_else(|| refused(RefusalCode::MessageNotFound))?;
    if !extras::of_message(view, (id, seq))?.is_some_and(|row| row.receipt) {
        return Ok(axum::Json(Page { items: Vec::new(), next_cursor: None }));
    }
    let work = move |app: &App| {
        let view = app.node.projection();
        let keys = |from| Key::Member(channel, UserId(from))..=Key::Member(channel, UserId(u64::MAX));
        let look = |member: u64, _: &rows::Member| {
            let user_id = UserId(member);
            let confirmed = view.row::<rows::Confirmed>(Key::Confirmed(row.id, user_id))?;
            let asked = Asked { user_id, confirmed_ms: confirmed.map(|row| row.at_ms) };
            Ok(Continue((member != row.sender).then_some(asked)))
        };
        Ok(page::walk(view, keys, page, look)?)
    };
    app.look(work).await.map(axum::Json)
}

/// Confirms a message whose sender asks for it.
#[utoipa::path(put, path = "/channels/{channel_id}/messages/{seq}/receipt", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn confirm(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Command::ConfirmMessage(ConfirmMessage { channel: id.0, seq })).await?;
    Ok(StatusCode::NO_CONTENT)
}
