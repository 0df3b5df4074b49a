//! An app's back end manages its own users and channels, by its own IDs.

use axum::extract::FromRequestParts;
use axum::http::StatusCode;
use axum::http::request::Parts;
use bytes::Bytes;
use holdfast_base::tokens::token_hash;
use holdfast_core::chat::apps::commands::{Action, AppCommand, ExternalId, PutAppChannel, PutAppUser, SetAppMember};
use holdfast_core::chat::{Reply, apps, forms};
use holdfast_core::command::Command;
use holdfast_core::erasure::commands::{self as erasure, AppOrder, ErasureTerms};
use holdfast_core::event::{Channel, User};
use holdfast_core::{rows, sites};
use holdfast_services::actions::Caller;
use serde::Deserialize;
use utoipa::ToSchema;

use super::management::AppRole;
use crate::consistency::check_current;
use crate::extract::{ClientAddress, Json, Place, bearer};
use crate::routes::instance::sites::{UserSites, describe};
use crate::{ApiError, App, Problem, expect_reply, limits};

/// A request with the valid key of an app.
pub(crate) struct Backend {
    server: App,
    id: u64,
    key_hash: Bytes,
    caller: Caller,
}

impl FromRequestParts<App> for Backend {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, server: &App) -> Result<Self, ApiError> {
        let hash = token_hash(bearer(&parts.headers).ok_or_else(ApiError::unauthenticated)?);
        let invalid = || {
            ApiError::unauthenticated()
                .with_detail("This is not the key of an active app: it is wrong, replaced, revoked or paused.")
        };
        let view = server.node.projection();
        let id = check_current(&server.node, || apps::by_key(view, &hash)?.ok_or_else(invalid)).await?;
        // A site that is catching up may lack the key's revocation.
        sites::admit_user(view, &rows::User::default())?;
        let ClientAddress(address) = ClientAddress::from_request_parts(parts, server).await?;
        Ok(Self { server: server.clone(), id, key_hash: hash.to_vec().into(), caller: Caller::stranger(address) })
    }
}

impl Backend {
    pub(super) async fn act(&self, action: Action) -> Result<Reply, ApiError> {
        let command = AppCommand { app: self.id, key_hash: self.key_hash.clone(), action: Some(action) };
        self.server.act(self.caller, Command::App(command)).await
    }

    async fn set_member(&self, (channel, user): (String, String), is_member: bool) -> Result<StatusCode, ApiError> {
        self.act(Action::SetMember(SetAppMember { channel, user, is_member })).await?;
        Ok(StatusCode::NO_CONTENT)
    }
}

/// Checks the ID of a new record. IDs are compared exactly, so it is not normalised.
fn external_id(id: String) -> Result<String, ApiError> {
    if !(1..=limits::APP_EXTERNAL_ID_CHARS_MAX).contains(&id.chars().count())
        || id.contains(char::is_control)
        || id == "."
        || id == ".."
    {
        let title = "An app's ID must have 1 to 128 characters without control characters, and cannot be . or ..";
        return Err(ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_external_id", title));
    }
    Ok(id)
}

/// A user of an app. Absent fields keep their value.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AppUser {
    /// The name that others see.
    display_name: String,
    /// A new user is a guest by default. `member` needs an app that allows it.
    role: Option<AppRole>,
    /// `en` or `zh-CN`; empty: the organisation's language.
    locale: Option<String>,
}

/// Creates or updates a user, and enables it if the app has disabled it.
#[utoipa::path(put, path = "/app/users/{user}", tag = "apps", request_body = AppUser, security(("app_key" = [])),
    params(("user" = String, Path)),
    responses((status = 200, body = User), (status = "4XX", body = Problem)))]
pub(crate) async fn put_user(
    backend: Backend,
    Place(user): Place<String>,
    Json(body): Json<AppUser>,
) -> Result<axum::Json<User>, ApiError> {
    let user = PutAppUser {
        user: external_id(user)?,
        display_name: forms::display_name(&body.display_name)?,
        role: body.role.map(i32::from),
        locale: body.locale.as_deref().map(forms::locale).transpose()?,
    };
    expect_reply!(backend.act(Action::PutUser(user)).await?, Reply::User(user) => axum::Json(user))
}

/// Disables a user and ends its sessions. Its messages stay.
#[utoipa::path(delete, path = "/app/users/{user}", tag = "apps", security(("app_key" = [])),
    params(("user" = String, Path)),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn disable_user(backend: Backend, Place(user): Place<String>) -> Result<StatusCode, ApiError> {
    backend.act(Action::DisableUser(ExternalId { user })).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// A private channel of an app. Absent fields keep their value.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AppChannel {
    /// Its name, which need not be unique.
    name: String,
    /// Its topic.
    topic: Option<String>,
    /// It is read-only.
    archived: Option<bool>,
}

/// Creates or updates a private channel.
#[utoipa::path(put, path = "/app/channels/{channel}", tag = "apps", request_body = AppChannel, security(("app_key" = [])),
    params(("channel" = String, Path)),
    responses((status = 200, body = Channel), (status = "4XX", body = Problem)))]
pub(crate) async fn put_channel(
    backend: Backend,
    Place(channel): Place<String>,
    Json(body): Json<AppChannel>,
) -> Result<axum::Json<Channel>, ApiError> {
    let channel = PutAppChannel {
        channel: external_id(channel)?,
        name: forms::channel_name(&body.name)?,
        topic: body.topic.as_deref().map(forms::topic).transpose()?,
        archived: body.archived,
    };
    expect_reply!(backend.act(Action::PutChannel(channel)).await?, Reply::Channel(channel) => axum::Json(channel))
}

/// Adds a user of the app to a channel of the app.
#[utoipa::path(put, path = "/app/channels/{channel}/members/{user}", tag = "apps", security(("app_key" = [])),
    params(("channel" = String, Path), ("user" = String, Path)),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn add_member(backend: Backend, Place(ids): Place<(String, String)>) -> Result<StatusCode, ApiError> {
    backend.set_member(ids, true).await
}

/// Removes a user of the app from a channel of the app.
#[utoipa::path(delete, path = "/app/channels/{channel}/members/{user}", tag = "apps", security(("app_key" = [])),
    params(("channel" = String, Path), ("user" = String, Path)),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn remove_member(
    backend: Backend,
    Place(ids): Place<(String, String)>,
) -> Result<StatusCode, ApiError> {
    backend.set_member(ids, false).await
}

/// The sites at which the app can work, this one first.
#[utoipa::path(get, path = "/app/sites", tag = "apps", security(("app_key" = [])),
    responses((status = 200, body = UserSites), (status = "4XX", body = Problem)))]
pub(crate) async fn list_sites(backend: Backend) -> Result<axum::Json<UserSites>, ApiError> {
    describe(&backend.server, sites::takeover::of_apps(backend.server.node.projection())?)
}

/// What an erasure includes.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AppErasure {
    /// Also deletes the user's messages and files.
    #[serde(default)]
    delete_messages: bool,
}

/// Erases a user. This cannot be undone, and the app cannot use this ID again.
#[utoipa::path(post, path = "/app/users/{user}/erasure", tag = "apps", request_body = AppErasure, security(("app_key" = [])),
    params(("user" = String, Path)),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn erase_user(
    backend: Backend,
    Place(user): Place<String>,
    Json(AppErasure { delete_messages }): Json<AppErasure>,
) -> Result<StatusCode, ApiError> {
    let view = backend.server.node.projection();
    let terms = ErasureTerms { user: apps::user_id(view, &*apps::find(view, backend.id)?, &user)?.0, delete_messages };
    let order = erasure::Action::Order(AppOrder { key_hash: backend.key_hash, terms });
    backend.server.act(backend.caller, order.into()).await?;
    Ok(StatusCode::NO_CONTENT)
}
