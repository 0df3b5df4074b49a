//! Conversations: one's own, those one may join, made and changed.

use std::ops::ControlFlow::Continue;

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use holdfast_core::access::{self, Seat, Stream, is_open};
use holdfast_core::chat::{Reply, forms, pictures};
use holdfast_core::command::{Command, CreateChannel, OpenDirect, UpdateChannel};
use holdfast_core::event::{Channel, ChannelEntry};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{self, ChannelKind, Role};
use holdfast_core::view::{Direction, ViewExt};
use holdfast_search::NameSearch;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{groups, unread};
use crate::extract::{Authed, IfMatch, Json, Params, Place};
use crate::limits;
use crate::page::{self, Collector, Page};
use crate::{ApiError, App, Problem, expect_reply};

/// One's own conversations.
#[derive(Serialize, ToSchema)]
pub(crate) struct OwnChannels {
    /// The conversations with one's own membership.
    items: Vec<ChannelEntry>,
    /// The log position that this answer is at least at.
    pos: String,
    /// The history that `pos` belongs to.
    #[schema(required = false)]
    history: String,
}

/// One's own conversations.
#[utoipa::path(get, path = "/channels", tag = "channels", security(("bearer" = [])),
    responses((status = 200, body = OwnChannels), (status = "4XX", body = Problem)))]
pub(crate) async fn own(State(app): State<App>, user: Authed) -> Result<Response, ApiError> {
    let who = (user.id(), user.role());
    // Some people are in thousands: their list takes long to write down, too.
    app.look(move |app| Ok(axum::Json(own_of(app, who)?).into_response())).await
}

fn own_of(app: &App, (user, role): (UserId, Role)) -> Result<OwnChannels, ApiError> {
    let pos = app.hub.pos();
    let view = app.node.projection();
    let range = Key::Membership(user, ChannelId(0))..=Key::Membership(user, ChannelId(u64::MAX));
    let mut items = Vec::new();
    for (key, membership) in view.rows::<rows::Membership>(range, Direction::Up, usize::MAX)? {
        let Key::Membership(_, id) = key else { continue };
        let Some(channel) = view.row::<rows::Channel>(Key::Channel(id))? else { continue };
        let (_, entry) = access::entry_with(view, &channel, (user, role), Some(&membership))?;
        // Removed between the scan and here: no longer one's own.
        items.extend(entry.member.is_some().then_some(entry));
    }
    unread::skipped(view, user, &mut items)?;
    unread::mentions(view, user, &mut items)?;
    Ok(OwnChannels { items, pos: pos.to_string(), history: app.hub.history_at(&app.node, pos).to_string() })
}

/// Which channels.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct BrowseParams {
    /// Part of a name.
    query: Option<String>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended.
    cursor: Option<String>,
    /// List the archived ones instead. They can be joined and read.
    archived: Option<bool>,
}

/// Public and announcement channels that one may join.
#[utoipa::path(get, path = "/channels/browse", tag = "channels", params(BrowseParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Channel>), (status = "4XX", body = Problem)))]
pub(crate) async fn browse(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<BrowseParams>,
) -> Result<axum::Json<Page<Channel>>, ApiError> {
    if user.role() == Role::Guest {
        return Err(ApiError::forbidden());
    }
    let (after, collector) = (page::cursor(params.cursor.as_deref())?, Collector::new(page::limit(params.limit)?));
    let search = NameSearch::new(params.query.as_deref());
    app.look(move |app| open_channels(app, &search, params.archived == Some(true), (after, collector)))
        .await
        .map(axum::Json)
}

/// A page of the channels that are open to all.
fn open_channels(
    app: &App,
    search: &NameSearch,
    archived: bool,
    page: (u64, Collector<Channel>),
) -> Result<Page<Channel>, ApiError> {
    let view = app.node.projection();
    let keys = |from| Key::Channel(ChannelId(from))..=Key::Channel(ChannelId(u64::MAX));
    let look = |id, row: &rows::Channel| {
        let is_listed = if archived {
            holdfast_core::chat::history::is_open_archive(view, row)?
        } else {
            is_open(row.kind()) && !row.archived
        };
        if !is_listed || !search.finds(&[&row.name]) {
            return Ok(Continue(None));
        }
        let head = view.row::<rows::ChannelHead>(Key::ChannelHead(ChannelId(id)))?.unwrap_or_default();
        Ok(Continue(Some(pictures::shown(view, row, &head)?)))
    };
    Ok(page::walk(view, keys, page, look)?)
}

/// A channel to be made.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChannelCreate {
    /// `private`, `public` or `announcement`.
    kind: ChannelKind,
    /// Its name.
    name: String,
    /// What it is about.
    topic: Option<String>,
    /// Its first members beside oneself.
    #[schema(value_type = Option<Vec<String>>)]
    member_ids: Option<Vec<UserId>>,
}

/// Makes a channel; one becomes its manager.
#[utoipa::path(post, path = "/channels", tag = "channels", request_body = ChannelCreate, security(("bearer" = [])),
    responses((status = 201, body = ChannelEntry), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    user: Authed,
    Json(body): Json<ChannelCreate>,
) -> Result<(StatusCode, axum::Json<ChannelEntry>), ApiError> {
    let members = body.member_ids.unwrap_or_default();
    if members.len() > limits::CHANNEL_FIRST_MEMBERS_MAX {
        let detail = format!("member_ids may name at most {}", limits::CHANNEL_FIRST_MEMBERS_MAX);
        return Err(ApiError::invalid_body(detail));
    }
    let command = Command::CreateChannel(CreateChannel {
        kind: body.kind.into(),
        name: forms::channel_name(&body.name)?,
        topic: forms::topic(&body.topic.unwrap_or_default())?,
        members: members.into_iter().map(|id| id.0).collect(),
    });
    let reply = app.act(user.caller(), command).await?;
    expect_reply!(reply, Reply::Entry { entry, .. } => (StatusCode::CREATED, axum::Json(entry)))
}

/// With whom to speak.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DirectBody {
    /// With whom; oneself for notes.
    #[schema(value_type = String)]
    user_id: UserId,
}

/// Opens the direct channel with somebody, or finds it.
#[utoipa::path(post, path = "/channels/direct", tag = "channels", request_body = DirectBody,
    security(("bearer" = [])), responses((status = 200, body = ChannelEntry, description = "It was there already."),
    (status = 201, body = ChannelEntry), (status = "4XX", body = Problem)))]
pub(crate) async fn direct(
    State(app): State<App>,
    user: Authed,
    Json(body): Json<DirectBody>,
) -> Result<(StatusCode, axum::Json<ChannelEntry>), ApiError> {
    let reply = app.act(user.caller(), Command::OpenDirect(OpenDirect { user: body.user_id.0 })).await?;
    let status = |created| if created { StatusCode::CREATED } else { StatusCode::OK };
    expect_reply!(reply, Reply::Entry { entry, created } => (status(created), axum::Json(entry)))
}

/// A refusal as an error.
pub fn refused(code: RefusalCode) -> ApiError {
    Refusal::from(code).into()
}

/// A channel that one may see.
pub(crate) fn visible(app: &App, user: &Authed, id: ChannelId) -> Result<ChannelEntry, ApiError> {
    let (seat, entry) = seated(app, user, id)?;
    seat.see().map_err(refused)?;
    Ok(entry)
}

/// A channel or a thread whose messages one may read.
///
/// # Errors
/// It does not exist, or the user may not read it.
pub fn readable(app: &App, user: &Authed, id: ChannelId) -> Result<Stream, ApiError> {
    let view = app.node.projection();
    let stream = access::stream(view, id)?;
    Seat::find(view, &stream.channel, (user.id(), user.role()))?.read().map_err(refused)?;
    Ok(stream)
}

fn seated(app: &App, user: &Authed, id: ChannelId) -> Result<(Seat, ChannelEntry), ApiError> {
    let view = app.node.projection();
    let row = view.row::<rows::Channel>(Key::Channel(id))?.ok_or_else(|| refused(RefusalCode::ChannelNotFound))?;
    Ok(access::entry(view, &row, (user.id(), user.role()))?)
}

/// One channel.
#[utoipa::path(get, path = "/channels/{channel_id}", tag = "channels", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = ChannelEntry), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<ChannelEntry>, ApiError> {
    visible(&app, &user, id).map(axum::Json)
}

/// What a manager may change of a channel.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChannelUpdate {
    /// Its name.
    name: Option<String>,
    /// What it is about.
    topic: Option<String>,
    /// Read-only and out of the way.
    archived: Option<bool>,
}

/// Changes a channel.
#[utoipa::path(patch, path = "/channels/{channel_id}", tag = "channels", request_body = ChannelUpdate,
    params(("channel_id" = String, Path), ("If-Match" = String, Header, description = "The version in quotes")),
    security(("bearer" = [])), responses((status = 200, body = Channel), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    IfMatch(version): IfMatch,
    Json(body): Json<ChannelUpdate>,
) -> Result<axum::Json<Channel>, ApiError> {
    let name = |name: String| {
        if groups::unnames(&app, id, &name)? {
            Ok(String::new())
        } else {
            Ok::<_, ApiError>(forms::channel_name(&name)?)
        }
    };
    let command = Command::UpdateChannel(UpdateChannel {
        channel: id.0,
        version,
        name: body.name.map(name).transpose()?,
        topic: body.topic.map(|topic| forms::topic(&topic)).transpose()?,
        archived: body.archived,
    });
    expect_reply!(app.act(user.caller(), command).await?, Reply::Channel(channel) => axum::Json(channel))
}
