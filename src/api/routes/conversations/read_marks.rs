//! How far the members of a channel have read.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::{habits, head};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewExt as _};
use serde::Serialize;
use utoipa::ToSchema;

use super::channels::readable;
use crate::extract::{Authed, Place};
use crate::limits;
use crate::page::List;
use crate::{ApiError, App, Problem};

/// How far somebody has read.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ReadSoFar {
    /// Who.
    #[schema(value_type = String)]
    user_id: UserId,
    /// The newest `seq` read.
    read_seq: u64,
    /// When the member joined, in Unix milliseconds. Earlier messages count as read, whether or not the member saw them.
    joined_ms: u64,
}

/// How far each member has read; in a thread, each member who follows it. It is told in channels of up to 1,000 members, and unless the organisation hides it.
#[utoipa::path(get, path = "/channels/{channel_id}/read-marks", tag = "messages", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = List<ReadSoFar>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<List<ReadSoFar>>, ApiError> {
    let channel = ChannelId(readable(&app, &user, id)?.channel.id);
    let view = app.node.projection();
    let hidden = habits::rules(view)?.read_marks_hidden;
    if hidden || head(view, channel)?.members > limits::READ_MARKS_MEMBERS_MAX {
        let title = "Read receipts are not available here.";
        return Err(ApiError::new(StatusCode::CONFLICT, "read_marks_hidden", title));
    }
    let work = move |app: &App| {
        let view = app.node.projection();
        let members = Key::Member(channel, UserId(0))..=Key::Member(channel, UserId(u64::MAX));
        let mut items = Vec::new();
        for (key, member) in view.rows::<rows::Member>(members, Direction::Up, usize::MAX)? {
            let Key::Member(_, user_id) = key else { continue };
            let read_seq = if id == channel {
                view.row::<rows::Membership>(Key::Membership(user_id, channel))?.map(|row| row.read_seq)
            } else {
                view.row::<rows::Following>(Key::Following(user_id, id))?.map(|row| row.read_seq)
            };
            items.extend(read_seq.map(|read_seq| ReadSoFar { user_id, read_seq, joined_ms: member.joined_ms }));
        }
        Ok(List { items })
    };
    app.look(work).await.map(axum::Json)
}
