//! The tree of departments, and adding one to a channel. For a guest, a department has only the people who share a channel with them.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::http::StatusCode;
use futures_util::future::join_all;
use holdfast_base::clock::now_ms;
use holdfast_core::access::{self, Circle, Seat};
use holdfast_core::command::{Command, PutMember};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_search::{NameSearch, name_order};
use holdfast_services::actions::mentions::DEPARTMENTS_LEVEL;
use holdfast_services::departments::Department;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::staff::query_text;
use crate::extract::{Authed, Json, Params, Place};
use crate::page::{self, Page};
use crate::routes::conversations::channels::visible;
use crate::{ApiError, App, Problem, limits};

/// Which departments.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct DepartmentParams {
    /// The path of the department whose children are listed; absent: the top level.
    parent: Option<String>,
    /// Part of a name, also in pinyin, or of a path with `/`. Searches all levels, whatever `parent` is.
    query: Option<String>,
    /// Count only the members of this channel, and leave out departments without any.
    #[param(value_type = Option<String>)]
    channel_id: Option<ChannelId>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended.
    cursor: Option<String>,
}

/// A department.
#[derive(Serialize, ToSchema)]
pub(crate) struct DepartmentEntry {
    /// Its name after those of its parents, joined by `/`.
    path: String,
    /// Its name.
    name: String,
    /// How many people it has, including those of its sub-departments.
    count: usize,
    /// Whether it has sub-departments.
    has_children: bool,
    /// What to write after `@` to mention it.
    mention: String,
}

fn known_count(department: &Department, circle: &Circle) -> usize {
    match circle {
        Circle::All => department.people.len(),
        Circle::These(known) => known.intersection(&department.people).count(),
    }
}

/// The departments that were asked for, by name.
fn matching(app: &App, params: &DepartmentParams) -> Result<Vec<Department>, ApiError> {
    let (departments, text) = (app.names.departments(), query_text(params.query.as_deref())?);
    let mut found = if text.is_empty() {
        departments.children(params.parent.as_deref().unwrap_or_default())
    } else {
        departments.all()
    };
    let search = NameSearch::new(Some(text));
    found.retain(|one| search.finds(&[if text.contains('/') { &*one.path } else { one.name() }]));
    found.sort_by_cached_key(|one| name_order(one.name()));
    Ok(found)
}

/// The departments below one, or those with a name, with their head counts.
#[utoipa::path(get, path = "/staff/departments", tag = "users", params(DepartmentParams), security(("bearer" = [])),
    responses((status = 200, body = Page<DepartmentEntry>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    asking: Authed,
    Params(params): Params<DepartmentParams>,
) -> Result<axum::Json<Page<DepartmentEntry>>, ApiError> {
    let (offset, limit) = (page::cursor(params.cursor.as_deref())? as usize, page::limit(params.limit)?);
    if let Some(channel) = params.channel_id {
        visible(&app, &asking, channel)?;
    }
    let work = move |app: &App| {
        let view = app.node.projection();
        let circle = Circle::of(view, &asking.identity.user)?;
        let mut found = matching(app, &params)?;
        // Departments in a channel are listed to be mentioned.
        let is_usable = params.channel_id.is_none() || app.node.level() >= DEPARTMENTS_LEVEL;
        found.retain(|department| is_usable && known_count(department, &circle) > 0);
        let mut items = Vec::new();
        for (at, department) in found.iter().enumerate().skip(offset) {
            let count = match params.channel_id {
                Some(channel) => department.people_in(view, channel)?.len(),
                None => known_count(department, &circle),
            };
            if count == 0 {
                continue;
            }
            if items.len() == limit {
                return Ok(Page { items, next_cursor: Some(at.to_string()) });
            }
            let children = app.names.departments().children(&department.path);
            items.push(DepartmentEntry {
                path: department.path.to_string(),
                name: department.name().to_owned(),
                count,
                has_children: children.iter().any(|child| known_count(child, &circle) > 0),
                mention: app.names.mention_of(view, department)?,
            });
        }
        Ok(Page { items, next_cursor: None })
    };
    app.look(work).await.map(axum::Json)
}

/// Those of a department's people whom adding it to a channel adds: not its members, and nobody who is suspended from it.
pub(super) fn newcomers(
    view: &impl View,
    people: &BTreeSet<UserId>,
    circle: &Circle,
    channel: ChannelId,
) -> Result<BTreeSet<UserId>, ViewError> {
    let (mut found, now) = (BTreeSet::new(), now_ms());
    for user in people.iter().copied().filter(|user| circle.has(*user)) {
        if view.get(&Key::Member(channel, user))?.is_none()
            && view.row::<rows::Suspension>(Key::Suspension(channel, user))?.is_none_or(|row| row.until_ms <= now)
        {
            found.insert(user);
        }
    }
    Ok(found)
}

/// A department to add to a channel.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DepartmentAdd {
    /// Its path.
    path: String,
}

/// The result of adding a department.
#[derive(Serialize, ToSchema)]
pub(crate) struct DepartmentAdded {
    /// How many people were added.
    added: usize,
}

/// Adds the current people of a department and its sub-departments, up to 1,000. After an error, repeating the request adds the rest.
#[utoipa::path(post, path = "/channels/{channel_id}/departments", tag = "members", request_body = DepartmentAdd,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = DepartmentAdded), (status = "4XX", body = Problem)))]
pub(crate) async fn add_to_channel(
    State(app): State<App>,
    asking: Authed,
    Place(channel): Place<ChannelId>,
    Json(body): Json<DepartmentAdd>,
) -> Result<axum::Json<DepartmentAdded>, ApiError> {
    let caller = asking.caller();
    let work = move |app: &App| {
        let view = app.node.projection();
        let row = access::channel(view, channel)?;
        holdfast_core::chat::readers::check_add(
            view,
            ChannelId(row.id),
            &Seat::find(view, &row, (asking.id(), asking.role()))?,
        )?;
        let circle = Circle::of(view, &asking.identity.user)?;
        let department = app.names.departments().get(&body.path).filter(|one| known_count(one, &circle) > 0);
        let missing = || ApiError::new(StatusCode::NOT_FOUND, "department_not_found", "There is no such department.");
        Ok(Vec::from_iter(newcomers(view, &department.ok_or_else(missing)?.people, &circle, channel)?))
    };
    let users = app.look(work).await?;
    if users.len() > limits::CHANNEL_FIRST_MEMBERS_MAX {
        let title = "Up to 1,000 people can be added at once. Add the sub-departments one by one.";
        return Err(ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "department_too_large", title));
    }
    for some in users.chunks(limits::DEPARTMENT_ADDS_AT_ONCE) {
        let mut adds = Vec::new();
        for user in some {
            adds.push(app.act(caller, Command::PutMember(PutMember { channel: channel.0, user: user.0, role: None })));
        }
        for result in join_all(adds).await {
            result?;
        }
    }
    Ok(axum::Json(DepartmentAdded { added: users.len() }))
}
