//! People: listed for all who may see them, managed by admins.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::access::{Circle, knows};
use holdfast_core::chat::bots::writes_to_anyone;
use holdfast_core::chat::{Reply, forms, pictures};
use holdfast_core::command::{Command, NewUser, RevokeSession, SetPassword, UpdateUser};
use holdfast_core::event::{Session, User};
use holdfast_core::ids::{ChannelId, SessionId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::{View as _, ViewError, ViewExt};
use holdfast_search::NameSearch;
use holdfast_services::actions::Caller;
use holdfast_store::projection::Projection;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use super::account::sessions_of;
use crate::extract::{Admin, Auditor, Authed, IfMatch, Json, Params, Place};
use crate::limits::PAGE_ITEMS_MAX;
use crate::page::{self, Collector, List, Page};
use crate::routes::conversations::channels::visible;
use crate::{ApiError, App, Problem, expect_reply};

/// Which people.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct UserParams {
    /// Part of a sign-in name or a display name; several words in any order. Case, accents and width do not matter.
    query: Option<String>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
    /// Where the page before ended.
    cursor: Option<String>,
    /// Only people with this role.
    role: Option<Role>,
    /// Only people who may not sign in (`true`), or who may (`false`).
    disabled: Option<bool>,
    /// Only people who are not in this channel.
    #[param(value_type = Option<String>)]
    not_in: Option<ChannelId>,
    /// Only these people: up to 200 ids, separated by commas. `limit` then defaults to 200.
    ids: Option<String>,
}

fn parse_ids(text: &str) -> Result<BTreeSet<UserId>, ApiError> {
    let ids = text.split(',').map(str::parse).collect::<Result<BTreeSet<UserId>, _>>().ok();
    ids.filter(|ids| ids.len() <= PAGE_ITEMS_MAX)
        .ok_or_else(|| ApiError::invalid_query(format!("ids must be 1 to {PAGE_ITEMS_MAX} ids, separated by commas")))
}

/// Which people are wanted.
struct Filter {
    search: NameSearch,
    role: Option<Role>,
    disabled: Option<bool>,
    not_in: Option<ChannelId>,
}

impl Filter {
    /// A person, if it is wanted. Names come last: comparing them is what takes time.
    fn finds(&self, view: &Projection, row: &rows::User) -> Result<Option<User>, ViewError> {
        let wanted = self.role.is_none_or(|role| role == row.role())
            && self.disabled.is_none_or(|disabled| disabled == row.disabled)
            && self.search.finds(&[&row.username, &row.display_name]);
        let is_inside = |channel| view.get(&Key::Member(channel, UserId(row.id)));
        if !wanted || self.not_in.map(is_inside).transpose()?.flatten().is_some() {
            return Ok(None);
        }
        pictures::user(view, row).map(Some)
    }
}

/// People, by id. Guests see only those they share a channel with.
#[utoipa::path(get, path = "/users", tag = "users", params(UserParams), security(("bearer" = [])),
    responses((status = 200, body = Page<User>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    asking: Authed,
    Params(params): Params<UserParams>,
) -> Result<axum::Json<Page<User>>, ApiError> {
    let limit = page::limit(params.limit.or(params.ids.as_ref().map(|_| PAGE_ITEMS_MAX)))?;
    let after = page::cursor(params.cursor.as_deref())?;
    if let Some(channel) = params.not_in {
        visible(&app, &asking, channel)?;
    }
    let search = NameSearch::new(params.query.as_deref());
    let filter = Filter { search, role: params.role, disabled: params.disabled, not_in: params.not_in };
    let person = asking.identity.user.clone();
    let ids = params.ids.as_deref().map(parse_ids).transpose()?;
    let work = move |app: &App| {
        let view = app.node.projection();
        let circle = if writes_to_anyone(view, UserId(person.id))? { Circle::All } else { Circle::of(view, &person)? };
        let people = match (circle, ids) {
            (Circle::All, None) => {
                return these(app, &filter, (named(app, &filter.search, UserId(after), limit), limit));
            }
            (Circle::These(people), None) => people,
            (circle, Some(ids)) => ids.into_iter().filter(|id| circle.has(*id)).collect(),
        };
        these(app, &filter, (people.range(UserId(after.saturating_add(1))..).copied(), limit))
    };
    app.look(work).await.map(axum::Json)
}

/// The people after `after` whose names the search finds. They are looked up `chunk` at a time, as they are needed.
fn named(app: &App, search: &NameSearch, after: UserId, chunk: usize) -> impl Iterator<Item = UserId> {
    let mut next = Some(after);
    let chunks = std::iter::from_fn(move || {
        let found = app.search.names().people_after(search, next?, chunk);
        next = found.last().copied().filter(|_| found.len() == chunk);
        Some(found)
    });
    chunks.flatten()
}

/// A page of these people.
fn these(
    app: &App,
    filter: &Filter,
    (people, limit): (impl Iterator<Item = UserId>, usize),
) -> Result<Page<User>, ApiError> {
    let mut collector = Collector::new(limit);
    for id in people {
        let view = app.node.projection();
        let found = match view.row::<rows::User>(Key::User(id))? {
            Some(row) => filter.finds(view, &row)?,
            None => None,
        };
        if !collector.offer(found) {
            return Ok(collector.page(Some(id.0)));
        }
    }
    Ok(collector.page(None))
}

/// One person; also the sender of a webhook's messages, for whoever reads its channel.
#[utoipa::path(get, path = "/users/{user_id}", tag = "users", params(("user_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = User), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    asking: Authed,
    Place(id): Place<UserId>,
) -> Result<axum::Json<User>, ApiError> {
    match known(&app, &asking, id) {
        Ok(row) => Ok(axum::Json(pictures::user(app.node.projection(), &row)?)),
        Err(unknown) => {
            crate::routes::integrations::webhooks::sender(&app, &asking, id)?.map(axum::Json).ok_or(unknown)
        }
    }
}

/// Somebody of whom one may know.
pub(crate) fn known(app: &App, asking: &Authed, id: UserId) -> Result<Arc<rows::User>, ApiError> {
    let view = app.node.projection();
    let hidden = !knows(view, &asking.identity.user, id)? && !writes_to_anyone(view, asking.id())?;
    view.row::<rows::User>(Key::User(id))?.filter(|_| !hidden).ok_or_else(no_user)
}

pub(crate) fn no_user() -> ApiError {
    holdfast_core::refusal::Refusal::from(holdfast_core::refusal::RefusalCode::UserNotFound).into()
}

/// A user to be made.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct UserCreate {
    /// The sign-in name.
    pub username: String,
    /// The name others see.
    pub display_name: String,
    /// What the user may do.
    pub role: Role,
    /// The first password; the user must change it.
    pub password: String,
    /// `en`, `zh-CN` or empty for the organisation's.
    pub locale: Option<String>,
}

/// Makes a user with a first password.
#[utoipa::path(post, path = "/users", tag = "users", request_body = UserCreate, security(("bearer" = [])),
    responses((status = 201, body = User), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<UserCreate>,
) -> Result<(StatusCode, axum::Json<User>), ApiError> {
    let user = create_as(&app, caller, body).await?;
    Ok((StatusCode::CREATED, axum::Json(user)))
}

/// Makes a user on behalf of an admin or of the operator.
pub async fn create_as(app: &App, caller: Caller, body: UserCreate) -> Result<User, ApiError> {
    let username = forms::username(&body.username)?;
    let display_name = forms::display_name(&body.display_name)?;
    let locale = forms::locale(&body.locale.unwrap_or_default())?;
    app.password_policy.check(&username, &body.password)?;
    let command = Command::CreateUser(NewUser {
        username: username.clone(),
        display_name,
        role: body.role.into(),
        password_hash: app.passwords.hash(body.password).await?,
        locale,
        must_change_password: true,
    });
    expect_reply!(app.make_account(caller, &username, command).await?, Reply::User(user) => user)
}

/// What an admin may change of a user.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct UserUpdate {
    /// The name others see.
    display_name: Option<String>,
    /// What the user may do.
    role: Option<Role>,
    /// `en`, `zh-CN` or empty for the organisation's.
    pub(crate) locale: Option<String>,
    /// May not sign in; all devices are signed out.
    disabled: Option<bool>,
}

/// Changes a user.
#[utoipa::path(patch, path = "/users/{user_id}", tag = "users", request_body = UserUpdate,
    params(("user_id" = String, Path), ("If-Match" = String, Header, description = "The version in quotes")),
    security(("bearer" = [])), responses((status = 200, body = User), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<UserId>,
    IfMatch(version): IfMatch,
    Json(body): Json<UserUpdate>,
) -> Result<axum::Json<User>, ApiError> {
    let command = Command::UpdateUser(UpdateUser {
        user: id.0,
        version,
        display_name: body.display_name.map(|name| forms::display_name(&name)).transpose()?,
        role: body.role.map(Into::into),
        locale: body.locale.map(|locale| forms::locale(&locale)).transpose()?,
        disabled: body.disabled,
    });
    expect_reply!(app.act(caller, command).await?, Reply::User(user) => axum::Json(user))
}

/// A password chosen by an admin.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PasswordBody {
    /// The password; the user must change it.
    pub(crate) password: String,
}

/// Sets a user's password; all its devices are signed out and it must choose another.
#[utoipa::path(post, path = "/users/{user_id}/password", tag = "users", request_body = PasswordBody,
    params(("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn set_password(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<UserId>,
    Json(body): Json<PasswordBody>,
) -> Result<StatusCode, ApiError> {
    set_password_as(&app, caller, (id, body.password)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Sets a password on behalf of an admin or of the operator.
pub async fn set_password_as(app: &App, caller: Caller, target: (UserId, String)) -> Result<(), ApiError> {
    let (id, password) = target;
    if id == caller.user() {
        return Err(ApiError::forbidden()
            .with_detail("change your own password with POST /me/password, which asks for the old one"));
    }
    let row = app.node.projection().row::<rows::User>(Key::User(id))?.ok_or_else(no_user)?;
    app.password_policy.check(&row.username, &password)?;
    let command = Command::SetPassword(SetPassword {
        user: id.0,
        password_hash: app.passwords.hash(password).await?,
        keep_session: 0,
        must_change: true,
    });
    app.act(caller, command).await.map(|_| ())
}

/// A user's devices.
#[utoipa::path(get, path = "/users/{user_id}/sessions", tag = "users", params(("user_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = List<Session>), (status = "4XX", body = Problem)))]
pub(crate) async fn sessions(
    State(app): State<App>,
    Auditor(caller): Auditor,
    Place(id): Place<UserId>,
) -> Result<axum::Json<List<Session>>, ApiError> {
    app.node.projection().row::<rows::User>(Key::User(id))?.ok_or_else(no_user)?;
    sessions_of(&app, id, caller.session()).map(axum::Json)
}

/// Signs a user's device out.
#[utoipa::path(delete, path = "/users/{user_id}/sessions/{session_id}", tag = "users",
    params(("user_id" = String, Path), ("session_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn revoke_session(
    State(app): State<App>,
    Admin(caller): Admin,
    Place((user, session)): Place<(UserId, SessionId)>,
) -> Result<StatusCode, ApiError> {
    app.act(caller, Command::RevokeSession(RevokeSession::new(user, session))).await?;
    Ok(StatusCode::NO_CONTENT)
}
