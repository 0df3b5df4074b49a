//! How people find their way in: the address they use, whom they ask, the channels they are in from the start.

use axum::extract::State;
use holdfast_base::address::WebAddress;
use holdfast_core::chat::welcome::nothing_said;
use holdfast_core::chat::{Reply, forms};
use holdfast_core::command::{Command, CreateChannel, UpdateWelcome};
use holdfast_core::event::Welcome;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, ChannelKind, Role};
use holdfast_core::view::{Direction, View, ViewError, ViewExt};
use holdfast_services::actions::Caller;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::extract::{Admin, Auditor, IfMatch, Json};
use crate::{ApiError, App, Problem, expect_reply};

/// The first users are read for the owner's name: whoever set the server up is the first of all.
const OWNER_LOOK_ROWS: usize = 16;

/// How people find their way in.
#[utoipa::path(get, path = "/settings/welcome", tag = "settings", security(("bearer" = [])),
    responses((status = 200, body = Welcome), (status = "4XX", body = Problem)))]
pub(crate) async fn one(State(app): State<App>, _auditor: Auditor) -> Result<axum::Json<Welcome>, ApiError> {
    Ok(axum::Json(Welcome::from(&now(&app)?)))
}

fn now(app: &App) -> Result<rows::Welcome, ApiError> {
    let row = app.node.projection().row::<rows::Welcome>(Key::Welcome)?;
    Ok(row.as_deref().cloned().unwrap_or_else(nothing_said))
}

/// What may be changed of it.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct WelcomeUpdate {
    /// The address that people use, as `https://host:port`; empty: each node says its own.
    public_url: Option<String>,
    /// Whom to ask for help, as the sign-in page says it; empty: the owner.
    contact: Option<String>,
    /// The open channels that every new colleague joins, at most 16.
    #[schema(value_type = Option<Vec<String>>)]
    channel_ids: Option<Vec<ChannelId>>,
}

/// Changes how people find their way in.
#[utoipa::path(patch, path = "/settings/welcome", tag = "settings", request_body = WelcomeUpdate,
    params(("If-Match" = String, Header, description = "The version in quotes")), security(("bearer" = [])),
    responses((status = 200, body = Welcome), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<WelcomeUpdate>,
) -> Result<axum::Json<Welcome>, ApiError> {
    let mut welcome = rows::Welcome { version, ..now(&app)? };
    if let Some(url) = body.public_url {
        welcome.public_url = address(&url)?;
    }
    if let Some(contact) = body.contact {
        welcome.contact = if contact.trim().is_empty() { String::new() } else { forms::organisation(&contact)? };
    }
    if let Some(ids) = body.channel_ids {
        welcome.channels = ids.into_iter().map(|id| id.0).collect();
    }
    let command = Command::UpdateWelcome(UpdateWelcome { welcome: Some(welcome) });
    expect_reply!(app.act(caller, command).await?, Reply::Welcome(welcome) => axum::Json(welcome))
}

/// The address of a server as it is kept: as browsers write an origin; empty for none.
pub(crate) fn address(text: &str) -> Result<String, ApiError> {
    if text.trim().is_empty() {
        return Ok(String::new());
    }
    let address = text.parse::<WebAddress>().map_err(|error| ApiError::invalid_body(format!("public_url: {error}")))?;
    Ok(address.to_string())
}

/// The same from the set-up, which may be done at the machine itself: an address that only leads there is none for others.
pub fn address_for_others(text: &str) -> Result<String, ApiError> {
    let address = address(text)?;
    let only_there = address.parse::<WebAddress>().is_ok_and(|address| address.is_of_machine_itself());
    Ok(if only_there { String::new() } else { address })
}

/// What the set-up may say beside the organisation.
pub struct Beginning {
    /// The name of the channel that everybody joins; empty: none.
    pub first_channel: String,
    /// The address that people use; empty: each node says its own.
    pub public_url: String,
}

impl Beginning {
    /// Makes the first channel and keeps the address. The owner can do the same later, so a failure ends nothing.
    pub async fn carry_out(self, app: &App, owner: Caller) {
        if self.first_channel.is_empty() && self.public_url.is_empty() {
            return;
        }
        if let Err(error) = self.try_out(app, owner).await {
            tracing::warn!(error = error.code(), "the first channel or the address for people was not set");
        }
    }

    async fn try_out(self, app: &App, owner: Caller) -> Result<(), ApiError> {
        let mut channels = Vec::new();
        if !self.first_channel.is_empty() {
            let kind = ChannelKind::Public.into();
            let create = CreateChannel { kind, name: self.first_channel, ..CreateChannel::default() };
            let reply = app.act(owner, Command::CreateChannel(create)).await?;
            channels.push(expect_reply!(reply, Reply::Entry { entry, .. } => entry.channel.id.0)?);
        }
        let welcome = rows::Welcome { public_url: self.public_url, channels, ..nothing_said() };
        app.act(owner, Command::UpdateWelcome(UpdateWelcome { welcome: Some(welcome) })).await.map(|_: Reply| ())
    }
}

/// Whom to ask for help: what an admin said, else the owner's name; empty when nobody can be named.
pub(crate) fn contact(view: &(impl View + ?Sized)) -> Result<String, ViewError> {
    let told = view.row::<rows::Welcome>(Key::Welcome)?.map(|row| row.contact.clone());
    if let Some(contact) = told.filter(|contact| !contact.is_empty()) {
        return Ok(contact);
    }
    let first = Key::User(UserId(0))..=Key::User(UserId(u64::MAX));
    let first = view.rows::<rows::User>(first, Direction::Up, OWNER_LOOK_ROWS)?;
    let owner = first.iter().find(|(_, user)| user.role() == Role::Owner && !user.disabled);
    Ok(owner.map(|(_, user)| user.display_name.clone()).unwrap_or_default())
}
