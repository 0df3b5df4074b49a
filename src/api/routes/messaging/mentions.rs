//! The messages that call one by name, or everybody.

use axum::extract::State;
use holdfast_core::chat::{calls, copies};
use holdfast_core::event::Message;
use holdfast_core::ids::ChannelId;

use super::messages::page_of;
use crate::extract::{Authed, Params};
use crate::page::{self, Page, PageParams};
use crate::{ApiError, App, Problem};

/// The messages that call one by name, or everybody in one's channels, the latest first.
#[utoipa::path(get, path = "/mentions", tag = "messages", params(PageParams), security(("bearer" = [])),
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
        // Some are not shown, such as the user's own, so a page may need more than `limit`.
        let mut count = 2 * limit;
        loop {
            let mentions = calls::latest(view, user.id(), before, count)?;
            let places = mentions.iter().map(|(message, place)| (*message, (ChannelId(place.channel), place.seq)));
            // A reply that was also sent to the channel is listed once, as its copy.
            let places = places.filter(|(_, place)| !matches!(copies::copy(view, *place), Ok(Some(_))));
            let by_others = |message: Message| Some(message).filter(|message| message.sender_id != user.id());
            let page = page_of(view, (&user, limit), places, by_others)?;
            if page.next_cursor.is_some() || mentions.len() < count {
                return Ok(page);
            }
            count *= 4;
        }
    };
    app.look(work).await.map(axum::Json)
}
