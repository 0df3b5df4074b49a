//! How one arranges the list of conversations, and what one wants to read again: on all devices, and nobody else learns of it.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::{Reply, forms, sidebar};
use holdfast_core::command::{ArrangeSidebar, Command, MarkUnread};
use holdfast_core::event::{Sidebar, UnreadFrom};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, SectionKind};
use holdfast_core::view::{Direction, ViewExt as _};
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Authed, IfMatch, Json, Params, Place};
use crate::message_id::ExpectedMessage;
use crate::page::List;
use crate::{ApiError, App, Problem, expect_reply};

/// How one arranges the list of conversations.
#[utoipa::path(get, path = "/me/sidebar", tag = "account", security(("bearer" = [])),
    responses((status = 200, body = Sidebar), (status = "4XX", body = Problem)))]
pub(crate) async fn one(State(node): State<Node>, user: Authed) -> Result<axum::Json<Sidebar>, ApiError> {
    Ok(axum::Json((&*sidebar::of(node.projection(), user.id())?).into()))
}

/// A conversation that one marked as unread.
#[derive(Serialize, ToSchema)]
pub(crate) struct UnreadChannel {
    /// Which.
    #[schema(value_type = String)]
    channel_id: ChannelId,
    /// From where on.
    #[serde(flatten)]
    from: UnreadFrom,
}

/// The conversations that one marked as unread, as long as the read mark has not moved since.
#[utoipa::path(get, path = "/me/unread", tag = "account", security(("bearer" = [])),
    responses((status = 200, body = List<UnreadChannel>), (status = "4XX", body = Problem)))]
pub(crate) async fn unread(
    State(node): State<Node>,
    user: Authed,
) -> Result<axum::Json<List<UnreadChannel>>, ApiError> {
    let (view, id) = (node.projection(), user.id());
    let marks = Key::UnreadFrom(id, ChannelId(0))..=Key::UnreadFrom(id, ChannelId(u64::MAX));
    let mut items = Vec::new();
    for (key, mark) in view.rows::<rows::UnreadFrom>(marks, Direction::Up, usize::MAX)? {
        let Key::UnreadFrom(_, channel_id) = key else { continue };
        let own = view.row::<rows::Membership>(Key::Membership(id, channel_id))?;
        if own.is_some_and(|own| own.read_seq == mark.read_seq) {
            items.push(UnreadChannel { channel_id, from: (&*mark).into() });
        }
    }
    Ok(axum::Json(List { items }))
}

/// How the list of conversations is to be.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SidebarBody {
    /// The sections, in their order: at most 50.
    sections: Vec<SectionBody>,
}

/// A section of the list.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SectionBody {
    /// What it holds.
    kind: SectionKind,
    /// Its name; only one's own have one, each another: at most 40 characters.
    #[serde(default)]
    name: String,
    /// Only its heading is shown.
    #[serde(default)]
    folded: bool,
    /// The conversations that belong there: each in one section.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    channel_ids: Vec<ChannelId>,
}

/// Arranges the list of conversations.
#[utoipa::path(put, path = "/me/sidebar", tag = "account", request_body = SidebarBody, security(("bearer" = [])),
    params(("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = Sidebar), (status = "4XX", body = Problem)))]
pub(crate) async fn arrange(
    State(app): State<App>,
    user: Authed,
    IfMatch(version): IfMatch,
    Json(body): Json<SidebarBody>,
) -> Result<axum::Json<Sidebar>, ApiError> {
    let section = |section: SectionBody| {
        Ok(rows::Section {
            kind: section.kind.into(),
            name: forms::section(&section.name)?,
            folded: section.folded,
            channels: section.channel_ids.into_iter().map(|id| id.0).collect(),
        })
    };
    let sections = body.sections.into_iter().map(section).collect::<Result<_, ApiError>>()?;
    let command = ArrangeSidebar { sidebar: Some(rows::Sidebar { version, sections }) };
    let reply = app.act(user.caller(), Command::ArrangeSidebar(command)).await?;
    expect_reply!(reply, Reply::Sidebar(sidebar) => axum::Json(sidebar))
}

/// From where on one wants to read again.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct UnreadBody {
    /// The first message.
    seq: u64,
}

async fn mark(app: &App, user: &Authed, command: MarkUnread) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Command::MarkUnread(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Marks a conversation or a thread as unread from a message on. The read mark stays where it is; when it moves, this is over.
/// Marking a thread also follows it.
#[utoipa::path(put, path = "/channels/{channel_id}/unread", tag = "messages", request_body = UnreadBody,
    params(("channel_id" = String, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn mark_unread(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(expected): Params<ExpectedMessage>,
    Json(body): Json<UnreadBody>,
) -> Result<StatusCode, ApiError> {
    expected.check(&app, &user, (id, body.seq))?;
    // A read mark that is logged afterwards would end this one.
    if let Some(read) = app.read_marks.take(user.id(), id) {
        app.act(user.caller(), read).await?;
    }
    mark(&app, &user, MarkUnread { channel: id.0, seq: body.seq }).await
}

/// Takes that back: one has read again what one wanted to.
#[utoipa::path(delete, path = "/channels/{channel_id}/unread", tag = "messages",
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn forget_unread(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<StatusCode, ApiError> {
    mark(&app, &user, MarkUnread { channel: id.0, seq: 0 }).await
}
