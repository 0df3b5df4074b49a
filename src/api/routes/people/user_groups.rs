//! User groups. Admins manage them; a guest sees only those with members in a shared channel, to mention them.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::user_groups::commands::{Action, GroupChange, GroupCommand};
use holdfast_core::chat::user_groups::{self, row};
use holdfast_core::chat::{forms, pictures};
use holdfast_core::command::Command;
use holdfast_core::event::User;
use holdfast_core::ids::{ChannelId, DirectoryId, UserGroupId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::{Direction, View, ViewExt as _};
use holdfast_search::{NameSearch, name_order};
use holdfast_services::limits::DIRECTORY_TEXT_BYTES_MAX;
use holdfast_services::user_groups::as_department;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::staff::query_text;
use crate::extract::{Admin, Authed, Json, Params, Place};
use crate::page::{self, Page, PageParams};
use crate::routes::conversations::channels::{refused, visible};
use crate::{ApiError, App, Problem};

/// A user group.
#[derive(Serialize, ToSchema)]
pub(crate) struct UserGroup {
    /// Its ID.
    #[schema(value_type = String)]
    id: UserGroupId,
    /// What to write after `@` to mention it.
    name: String,
    /// What it is for.
    description: String,
    /// How many active members it has.
    count: usize,
    /// The distinguished name of the LDAP group that it follows. Only for admins.
    directory_group: Option<String>,
    /// Whether the last sync found that group with members; null if it follows none.
    synced: Option<bool>,
}

fn describe(app: &App, id: u64, role: Role, channel: Option<ChannelId>) -> Result<UserGroup, ApiError> {
    let view = app.node.projection();
    let (group, members) = (user_groups::one(view, id)?, as_department(view, app.names.departments(), id)?);
    let link = view.row::<row::GroupLink>(Key::GroupLink(id))?;
    let directory = link.as_ref().map(|link| view.get(&Key::Directory(link.directory))).transpose()?.flatten();
    Ok(UserGroup {
        id: UserGroupId(id),
        name: group.name.clone(),
        description: if role == Role::Guest { String::new() } else { group.description.clone() },
        count: match channel {
            Some(channel) => members.people_in(view, channel)?.len(),
            None => members.people.len(),
        },
        synced: link.as_ref().map(|link| link.synced && directory.is_some()),
        directory_group: link.filter(|_| role >= Role::Admin).map(|link| link.dn.clone()),
    })
}

/// Which groups.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct UserGroupParams {
    /// Part of a name, also in pinyin.
    query: Option<String>,
    /// Count only the members of this channel, and leave out groups without any.
    #[param(value_type = Option<String>)]
    channel_id: Option<ChannelId>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended.
    cursor: Option<String>,
}

/// The user groups, by name. For a guest the list is empty without `channel_id`.
#[utoipa::path(get, path = "/user-groups", tag = "users", params(UserGroupParams), security(("bearer" = [])),
    responses((status = 200, body = Page<UserGroup>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    asking: Authed,
    Params(params): Params<UserGroupParams>,
) -> Result<axum::Json<Page<UserGroup>>, ApiError> {
    let (offset, limit) = (page::cursor(params.cursor.as_deref())? as usize, page::limit(params.limit)?);
    let (role, channel) = (asking.role(), params.channel_id);
    channel.map(|channel| visible(&app, &asking, channel)).transpose()?;
    let work = move |app: &App| {
        let search = NameSearch::new(Some(query_text(params.query.as_deref())?));
        let mut found = user_groups::all(app.node.projection())?;
        found.retain(|(_, group)| (role > Role::Guest || channel.is_some()) && search.finds(&[group.name.as_str()]));
        found.sort_by_cached_key(|(_, group)| name_order(&group.name));
        let mut items = Vec::new();
        for (at, (id, _)) in found.iter().enumerate().skip(offset) {
            let group = describe(app, *id, role, channel)?;
            if group.count == 0 && channel.is_some() {
                continue;
            }
            if items.len() == limit {
                return Ok(Page { items, next_cursor: Some(at.to_string()) });
            }
            items.push(group);
        }
        Ok(Page { items, next_cursor: None })
    };
    app.look(work).await.map(axum::Json)
}

/// The members of a user group, including disabled accounts. Not for guests.
#[utoipa::path(get, path = "/user-groups/{group_id}/members", tag = "users", params(("group_id" = String, Path), PageParams),
    security(("bearer" = [])), responses((status = 200, body = Page<User>), (status = "4XX", body = Problem)))]
pub(crate) async fn members(
    State(app): State<App>,
    asking: Authed,
    Place(UserGroupId(id)): Place<UserGroupId>,
    Params(params): Params<PageParams>,
) -> Result<axum::Json<Page<User>>, ApiError> {
    if asking.role() == Role::Guest {
        return Err(ApiError::forbidden());
    }
    let (first, limit) = (page::cursor(params.cursor.as_deref())?, page::limit(params.limit)?);
    let view = app.node.projection();
    user_groups::one(view, id)?;
    let range = Key::GroupMember(id, UserId(first))..=Key::GroupMember(id, UserId(u64::MAX));
    let mut ids = view.scan(range, Direction::Up, limit + 1)?.into_iter().map(|(key, _)| UserId(key.rank() as u64));
    let items = users(view, ids.by_ref().take(limit))?;
    Ok(axum::Json(Page { items, next_cursor: ids.next().map(|user| user.to_string()) }))
}

pub(super) fn users(view: &dyn View, ids: impl Iterator<Item = UserId>) -> Result<Vec<User>, ApiError> {
    let mut found = Vec::new();
    for id in ids {
        let Some(row) = view.row::<rows::User>(Key::User(id))? else { continue };
        found.push(pictures::user(view, &row)?);
    }
    Ok(found)
}

pub(super) fn command(target: u64, action: Action) -> Command {
    Command::UserGroup(Box::new(GroupCommand { target, action: Some(action) }))
}

fn raw(ids: &[UserId]) -> Vec<u64> {
    ids.iter().map(|id| id.0).collect()
}

/// The normalised name, if it is the current one or mentions nobody yet.
fn free_name(app: &App, typed: &str, current: &str) -> Result<String, ApiError> {
    let name = forms::username(typed.trim().trim_start_matches(['@', '＠'])).map_err(|_| {
        let title = "A group name has the form of a username: letters, digits, dots, hyphens and underscores.";
        ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_user_group_name", title).with_field("name")
    })?;
    if name != current && app.names.is_mention(app.node.projection(), &name)? {
        return Err(refused(RefusalCode::UserGroupNameTaken));
    }
    Ok(name)
}

/// A new user group.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewUserGroup {
    /// Its name, in the form of a username.
    name: String,
    /// Up to 250 characters.
    #[serde(default)]
    description: String,
    /// Its first members, up to 1,000.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    user_ids: Vec<UserId>,
    /// The LDAP directory that supplies the members instead.
    #[schema(value_type = Option<String>)]
    directory_id: Option<DirectoryId>,
    /// The distinguished name of the group there.
    directory_group: Option<String>,
}

/// Creates a user group.
#[utoipa::path(post, path = "/user-groups", tag = "users", request_body = NewUserGroup, security(("bearer" = [])),
    responses((status = 201, body = UserGroup), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<NewUserGroup>,
) -> Result<(StatusCode, axum::Json<UserGroup>), ApiError> {
    let link = match (body.directory_id, body.directory_group.as_deref().map(str::trim)) {
        (None, None) => None,
        (Some(directory), Some(dn)) if dn.contains('=') && dn.len() <= DIRECTORY_TEXT_BYTES_MAX => {
            Some(Box::new(row::GroupLink { directory: directory.0, dn: dn.to_owned(), ..row::GroupLink::default() }))
        }
        _ => {
            let title = "Name a directory and the distinguished name of one of its groups.";
            return Err(ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_directory_group", title));
        }
    };
    let (name, description) = (free_name(&app, &body.name, "")?, Some(forms::topic(&body.description)?));
    let change =
        GroupChange { name: Some(name.clone()), description, link, add: raw(&body.user_ids), remove: Vec::new() };
    app.act(caller, command(0, Action::Create(change))).await?;
    if let Some(directory) = body.directory_id {
        app.directories.linked(directory.0, &[]);
    }
    let work = move |app: &App| {
        let created = user_groups::all(app.node.projection())?.into_iter().rfind(|(_, group)| group.name == name);
        describe(app, created.map_or(0, |(id, _)| id), Role::Admin, None)
    };
    Ok((StatusCode::CREATED, axum::Json(app.look(work).await?)))
}

/// Changes of a user group; what is absent stays.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct UserGroupUpdate {
    /// Its name.
    name: Option<String>,
    /// Its description.
    description: Option<String>,
    /// New members, up to 1,000.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    add: Vec<UserId>,
    /// Members who leave, up to 1,000. They also leave the channels that follow the group.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    remove: Vec<UserId>,
}

/// Changes a user group and its members, all at once.
#[utoipa::path(patch, path = "/user-groups/{group_id}", tag = "users", request_body = UserGroupUpdate,
    params(("group_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = UserGroup), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(UserGroupId(id)): Place<UserGroupId>,
    Json(body): Json<UserGroupUpdate>,
) -> Result<axum::Json<UserGroup>, ApiError> {
    let current = user_groups::one(app.node.projection(), id)?;
    let name = body.name.map(|name| free_name(&app, &name, &current.name)).transpose()?;
    let description = body.description.as_deref().map(forms::topic).transpose()?;
    let change = GroupChange { name, description, link: None, add: raw(&body.add), remove: raw(&body.remove) };
    app.act(caller, command(id, Action::Update(change))).await?;
    app.look(move |app| describe(app, id, Role::Admin, None)).await.map(axum::Json)
}

/// Deletes a user group. Channels that follow it keep their members.
#[utoipa::path(delete, path = "/user-groups/{group_id}", tag = "users", params(("group_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn delete(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(UserGroupId(id)): Place<UserGroupId>,
) -> Result<StatusCode, ApiError> {
    app.act(caller, command(id, Action::Delete(()))).await?;
    Ok(StatusCode::NO_CONTENT)
}
