//! Who is in a channel.

use std::ops::ControlFlow::Continue;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::{Reply, pictures};
use holdfast_core::command::{Command, PutMember, RemoveMember, UpdateMembership};
use holdfast_core::event::{Member, OwnMember, User};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, MemberRole, NotifyLevel};
use holdfast_core::view::{View, ViewError, ViewExt};
use holdfast_search::NameSearch;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::channels::visible;
use super::member_order;
use crate::extract::{Authed, Json, Params, Place};
use crate::page::{self, Collector, Page};
use crate::{ApiError, App, Problem, expect_reply};

/// Which members.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct MemberParams {
    /// Part of a sign-in name or a display name, as in the list of people.
    query: Option<String>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended.
    cursor: Option<String>,
    /// In which order; absent: by user id.
    #[param(inline)]
    order: Option<MemberOrder>,
}

/// In which order members come.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum MemberOrder {
    /// Managers, then who is online, then all others; each by name, Chinese names by their pinyin.
    Presence,
}

/// A member and who that is.
#[derive(Serialize, ToSchema)]
pub(crate) struct ListedMember {
    /// The member.
    #[serde(flatten)]
    member: Member,
    /// Who that is.
    person: User,
}

impl ListedMember {
    /// A member, if it is still there.
    pub(crate) fn read(view: &impl View, (channel, id): (ChannelId, UserId)) -> Result<Option<Self>, ViewError> {
        let row = view.row::<rows::Member>(Key::Member(channel, id))?;
        let Some((row, user)) = row.zip(view.row::<rows::User>(Key::User(id))?) else { return Ok(None) };
        Ok(Some(Self { member: Member::of(id, &row), person: pictures::user(view, &user)? }))
    }
}

/// A channel's members, by user id or as people look for them.
#[utoipa::path(get, path = "/channels/{channel_id}/members", tag = "members",
    params(("channel_id" = String, Path), MemberParams), security(("bearer" = [])),
    responses((status = 200, body = Page<ListedMember>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(params): Params<MemberParams>,
) -> Result<axum::Json<Page<ListedMember>>, ApiError> {
    visible(&app, &user, id)?;
    let (limit, search) = (page::limit(params.limit)?, NameSearch::new(params.query.as_deref()));
    if let Some(MemberOrder::Presence) = params.order {
        let work = move |app: &App| member_order::page(app, (id, &search), (params.cursor.as_deref(), limit));
        return app.look(work).await.map(axum::Json);
    }
    let page = (page::cursor(params.cursor.as_deref())?, Collector::new(limit));
    app.look(move |app| members(app, (id, &search), page)).await.map(axum::Json)
}

fn members(
    app: &App,
    (channel, search): (ChannelId, &NameSearch),
    page: (u64, Collector<ListedMember>),
) -> Result<Page<ListedMember>, ApiError> {
    let view = app.node.projection();
    let keys = |from| Key::Member(channel, UserId(from))..=Key::Member(channel, UserId(u64::MAX));
    let look = |id, row: &rows::Member| {
        let user = view.row::<rows::User>(Key::User(UserId(id)))?;
        let found = user.filter(|user| search.finds(&[&user.username, &user.display_name]));
        let person = found.map(|user| pictures::user(view, &user)).transpose()?;
        Ok(Continue(person.map(|person| ListedMember { member: Member::of(UserId(id), row), person })))
    };
    Ok(page::walk(view, keys, page, look)?)
}

/// A member's role.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MemberBody {
    /// The role; absent: member for a new one, unchanged for one who is there.
    role: Option<MemberRole>,
}

/// Joins, adds somebody, or changes a member's role.
#[utoipa::path(put, path = "/channels/{channel_id}/members/{user_id}", tag = "members", request_body = MemberBody,
    params(("channel_id" = String, Path), ("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Member), (status = "4XX", body = Problem)))]
pub(crate) async fn put(
    State(app): State<App>,
    user: Authed,
    Place((channel, member)): Place<(ChannelId, UserId)>,
    Json(body): Json<MemberBody>,
) -> Result<axum::Json<Member>, ApiError> {
    let role = body.role.map(Into::into);
    let command = Command::PutMember(PutMember { channel: channel.0, user: member.0, role });
    expect_reply!(app.act(user.caller(), command).await?, Reply::Member(member) => axum::Json(member))
}

/// Leaves, or removes somebody.
#[utoipa::path(delete, path = "/channels/{channel_id}/members/{user_id}", tag = "members",
    params(("channel_id" = String, Path), ("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn remove(
    State(app): State<App>,
    user: Authed,
    Place((channel, member)): Place<(ChannelId, UserId)>,
) -> Result<StatusCode, ApiError> {
    let command = Command::RemoveMember(RemoveMember { channel: channel.0, user: member.0 });
    app.act(user.caller(), command).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// One's own side of a membership.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MembershipBody {
    /// When the channel may notify.
    notify: NotifyLevel,
}

/// Changes one's own side of a membership.
#[utoipa::path(patch, path = "/channels/{channel_id}/membership", tag = "members", request_body = MembershipBody,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = OwnMember), (status = "4XX", body = Problem)))]
pub(crate) async fn membership(
    State(app): State<App>,
    user: Authed,
    Place(channel): Place<ChannelId>,
    Json(body): Json<MembershipBody>,
) -> Result<axum::Json<OwnMember>, ApiError> {
    let command = UpdateMembership { channel: channel.0, notify: body.notify.into() };
    let reply = app.act(user.caller(), Command::UpdateMembership(command)).await?;
    expect_reply!(reply, Reply::OwnMember(member) => axum::Json(member))
}
