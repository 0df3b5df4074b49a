//! The messages that call one by name, or everybody.

use axum::extract::State;

use super::messages::page_of;
use crate::api::extract::{Authed, Params};
use crate::api::page::{self, Page, PageParams};
use crate::api::{ApiError, App, Problem};
use crate::core::chat::calls;
use crate::core::event::Message;
use crate::core::ids::ChannelId;

/// The messages that call one by name, or everybody in one's channels, the latest first.
#[utoipa::path(get, path = "/mentions", tag = "messages", params(PageParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Message>), (status = "4XX", body = Problem)))]
pub(super) async fn list(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<PageParams>,
) -> Result<axum::Json<Page<Message>>, ApiError> {
    let limit = page::limit(params.limit)?;
    let before = page::cursor_down(params.cursor.as_deref())?;
    let work = move |app: &App| {
        let view = app.node.projection();
        let places = calls::of_user(view, user.id(), before)?.into_iter();
        let places = places.map(|(message, place)| (message, (ChannelId(place.channel), place.seq)));
        let by_others = |message: Message| Some(message).filter(|message| message.sender_id != user.id());
        Ok(page_of(view, (&user, limit), places, by_others)?)
    };
    app.look(work).await.map(axum::Json)
}
