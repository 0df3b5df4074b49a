//! Reactions to messages: added, taken back, and who reacted.

use std::ops::ControlFlow;

use axum::extract::State;
use holdfast_core::chat::emoji::is_same;
use holdfast_core::chat::{Reply, reactions};
use holdfast_core::command::{Command, React};
use holdfast_core::event::Reaction;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::extract::{Authed, Params, Place};
use crate::message_id::ExpectedMessage;
use crate::page::{self, Page};
use crate::routes::conversations::channels::{readable, refused};
use crate::{ApiError, App, Problem, expect_reply};

async fn react(app: &App, user: &Authed, command: React) -> Result<axum::Json<Reaction>, ApiError> {
    let reply = app.act(user.caller(), Command::React(command)).await?;
    expect_reply!(reply, Reply::Reaction(reaction) => axum::Json(reaction))
}

/// Reacts to a message with a single emoji. Again with the same one changes nothing.
#[utoipa::path(put, path = "/channels/{channel_id}/messages/{seq}/reactions/{emoji}", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ("emoji" = String, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 200, body = Reaction), (status = "4XX", body = Problem)))]
pub(crate) async fn add(
    State(app): State<App>,
    user: Authed,
    Place((id, seq, emoji)): Place<(ChannelId, u64, String)>,
    Params(expected): Params<ExpectedMessage>,
) -> Result<axum::Json<Reaction>, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    react(&app, &user, React { channel: id.0, seq, emoji, back: false }).await
}

/// Takes one's own reaction with an emoji back.
#[utoipa::path(delete, path = "/channels/{channel_id}/messages/{seq}/reactions/{emoji}", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ("emoji" = String, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 200, body = Reaction), (status = "4XX", body = Problem)))]
pub(crate) async fn remove(
    State(app): State<App>,
    user: Authed,
    Place((id, seq, emoji)): Place<(ChannelId, u64, String)>,
    Params(expected): Params<ExpectedMessage>,
) -> Result<axum::Json<Reaction>, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    react(&app, &user, React { channel: id.0, seq, emoji, back: true }).await
}

/// Which of those who reacted.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ReactionParams {
    /// Only those who chose this one.
    emoji: Option<String>,
    /// How many people, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended: its `next_cursor`.
    cursor: Option<String>,
}

/// Somebody who reacted to a message.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Reactor {
    /// Who.
    #[schema(value_type = String)]
    user_id: UserId,
    /// With what.
    emoji: Vec<String>,
}

/// Who reacted to a message.
#[utoipa::path(get, path = "/channels/{channel_id}/messages/{seq}/reactions", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path), ReactionParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Reactor>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(params): Params<ReactionParams>,
) -> Result<axum::Json<Page<Reactor>>, ApiError> {
    readable(&app, &user, id)?;
    let (limit, after) = (page::limit(params.limit)?, page::cursor(params.cursor.as_deref())?);
    let work = move |app: &App| {
        let view = app.node.projection();
        let message = view.row::<rows::Message>(Key::Message(id, seq))?;
        let message = message.ok_or_else(|| refused(RefusalCode::MessageNotFound))?.id;
        let all = view.row::<rows::Reactions>(Key::Reactions(id, seq))?.unwrap_or_default();
        let people = |first| Key::Reactor(message, UserId(first))..=Key::Reactor(message, UserId(u64::MAX));
        let is_wanted = |chosen: &[String]| {
            params.emoji.as_deref().is_none_or(|wanted| chosen.iter().any(|emoji| is_same(emoji, wanted)))
        };
        let page = page::walk(view, people, (after, page::Collector::new(limit)), |user, row: &rows::Reactor| {
            let emoji = reactions::chosen(&all, row);
            Ok(ControlFlow::Continue(is_wanted(&emoji).then_some(Reactor { user_id: UserId(user), emoji })))
        })?;
        Ok(page)
    };
    app.look(work).await.map(axum::Json)
}
