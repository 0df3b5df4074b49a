//! Channels as administrators see them: the open ones, and private ones that nobody manages any more, by name and size alone.

use std::ops::ControlFlow::{Break, Continue};

use axum::extract::State;
use holdfast_api::disclosures::{self, Disclosure};
use holdfast_api::extract::{Admin, Auditor, Json, Params, Place};
use holdfast_api::page::{self, Collector, Page};
use holdfast_api::{ApiError, App, Problem, expect_reply};
use holdfast_core::access::{self, is_open};
use holdfast_core::chat::{Reply, pictures};
use holdfast_core::command::{Command, SetManager};
use holdfast_core::event::{Channel, Member};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{ViewError, ViewExt};
use holdfast_search::NameSearch;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::limits;

/// Which of the channels are shown.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Show {
    /// Every one that administrators may know of.
    #[default]
    All,
    /// Those that nobody who can sign in manages.
    Unmanaged,
    /// Those that are read-only.
    Archived,
}

/// Which channels.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct AdminChannelParams {
    /// Part of a name.
    query: Option<String>,
    /// `all` (if absent), `unmanaged` or `archived`.
    #[param(value_type = Option<String>)]
    show: Option<Show>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended.
    cursor: Option<String>,
}

/// Somebody who manages a channel, or did.
#[derive(Serialize, ToSchema)]
pub(crate) struct ChannelManager {
    /// Who.
    #[schema(value_type = String)]
    user_id: UserId,
    /// The name others see.
    display_name: String,
    /// May not sign in.
    disabled: bool,
}

/// A channel and who manages it.
#[derive(Serialize, ToSchema)]
pub(crate) struct AdminChannel {
    /// The channel. Of a private one only its name and its size are told.
    channel: Channel,
    /// Its managers.
    managers: Vec<ChannelManager>,
    /// Somebody who can sign in manages it.
    managed: bool,
}

/// Open channels, and private ones that nobody manages any more, by id.
#[utoipa::path(get, path = "/admin/channels", tag = "admin", params(AdminChannelParams), security(("bearer" = [])),
    responses((status = 200, body = Page<AdminChannel>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    Auditor(caller): Auditor,
    Params(params): Params<AdminChannelParams>,
) -> Result<axum::Json<Page<AdminChannel>>, ApiError> {
    let (after, limit) = (page::cursor(params.cursor.as_deref())?, page::limit(params.limit)?);
    let (search, show) = (NameSearch::new(params.query.as_deref()), params.show.unwrap_or_default());
    let work = move |app: &App| {
        let page = channels(app, (&search, show), (after, Collector::new(limit)))?;
        for item in &page.items {
            disclosures::record_channel(app, caller, Disclosure::UnmanagedChannel, item.channel.id)?;
        }
        Ok(axum::Json(page))
    };
    app.look(work).await
}

/// A page of them. It ends early when it has looked at many members, as it does when it has looked at many channels.
fn channels(
    app: &App,
    (search, show): (&NameSearch, Show),
    page: (u64, Collector<AdminChannel>),
) -> Result<Page<AdminChannel>, ApiError> {
    let (view, mut looked) = (app.node.projection(), 0);
    let keys = |from| Key::Channel(ChannelId(from))..=Key::Channel(ChannelId(u64::MAX));
    let look = |_, row: &rows::Channel| {
        let wanted = (show != Show::Archived || row.archived) && search.finds(&[&row.name]);
        let item = if wanted { seen(view, row, (show, &mut looked))? } else { None };
        Ok(if looked > limits::PAGE_MEMBERS_LOOKED_MAX { Break(item) } else { Continue(item) })
    };
    Ok(page::walk(view, keys, page, look)?)
}

/// A channel as administrators see it, if they do and it is wanted. Counts the members that were looked at.
fn seen(
    view: &impl ViewExt,
    row: &rows::Channel,
    (show, looked): (Show, &mut usize),
) -> Result<Option<AdminChannel>, ViewError> {
    if row.kind() == rows::ChannelKind::Direct || row.is_group() {
        return Ok(None);
    }
    let id = ChannelId(row.id);
    let head = view.row::<rows::ChannelHead>(Key::ChannelHead(id))?.unwrap_or_default();
    let at_once = access::creator_manages(view, row)?;
    let managed = at_once || access::is_managed(view, row)?;
    *looked += if at_once { 0 } else { head.members as usize };
    let shown = is_open(row.kind()) || !managed && head.members > 0;
    if !shown || show == Show::Unmanaged && managed {
        return Ok(None);
    }
    *looked += head.members as usize;
    let mut managers = Vec::new();
    for user_id in access::managers(view, id)? {
        let Some(user) = view.row::<rows::User>(Key::User(user_id))? else { continue };
        managers.push(ChannelManager { user_id, display_name: user.display_name.clone(), disabled: user.disabled });
    }
    let mut channel = pictures::shown(view, row, &head)?;
    if !is_open(row.kind()) {
        (channel.topic, channel.creator_id, channel.picture) = (String::new(), UserId(0), None);
        (channel.first_seq, channel.last_seq, channel.last_ms) = (None, 0, 0);
    }
    Ok(Some(AdminChannel { channel, managers, managed }))
}

/// Who is to manage a channel.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ManagerBody {
    /// One of its members.
    #[schema(value_type = String)]
    user_id: UserId,
}

/// Gives a channel a manager that nobody manages any more.
#[utoipa::path(put, path = "/admin/channels/{channel_id}/manager", tag = "admin", request_body = ManagerBody,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Member), (status = "4XX", body = Problem)))]
pub(crate) async fn set_manager(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<ChannelId>,
    Json(body): Json<ManagerBody>,
) -> Result<axum::Json<Member>, ApiError> {
    let command = Command::SetManager(SetManager { channel: id.0, user: body.user_id.0 });
    expect_reply!(app.act(caller, command).await?, Reply::Member(member) => axum::Json(member))
}
