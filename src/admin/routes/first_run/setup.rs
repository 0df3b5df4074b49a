//! First run: the one-time link makes the organisation and its owner.

use crate::AdminState;
use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{CameBy, ClientAddress, Json};
use holdfast_api::routes::instance::welcome::Beginning;
use holdfast_api::routes::people::login::{SignedIn, sign_in};
use holdfast_api::routes::people::profiles::known_time_zone;
use holdfast_api::{ApiError, App, Problem, expect_reply};
use holdfast_base::address::{Judged, judge};
use holdfast_core::chat::{Reply, forms};
use holdfast_core::command::{Command, NewUser, SetUp};
use holdfast_core::rows::Role;
use holdfast_services::actions::Caller;
use serde::Deserialize;
use utoipa::ToSchema;

/// A set-up.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SetUpBody {
    /// The setup code, or the token of the setup link.
    token: String,
    /// The organisation's name.
    organisation: String,
    /// An IANA time zone.
    time_zone: String,
    /// `en` or `zh-CN`: the organisation's language and the owner's.
    locale: String,
    /// The owner's sign-in name.
    username: String,
    /// The name others see.
    display_name: String,
    /// The owner's password.
    password: String,
    /// The name of an open channel that everybody joins; none if absent.
    #[serde(default)]
    first_channel: String,
    /// The address that people use, as `https://host:port`; if absent, each node says its own.
    #[serde(default)]
    public_url: String,
}

/// A set-up token to be checked.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TokenBody {
    /// The setup code, or the token of the setup link.
    pub(crate) token: String,
}

/// Names the organisation, makes its owner and signs the owner in. Happens once.
#[utoipa::path(post, path = "/setup", tag = "setup", request_body = SetUpBody,
    responses((status = 201, body = SignedIn), (status = "4XX", body = Problem)))]
pub(crate) async fn set_up(
    State(app): State<AdminState>,
    ClientAddress(address): ClientAddress,
    Json(body): Json<SetUpBody>,
) -> Result<(StatusCode, axum::Json<SignedIn>), ApiError> {
    app.setup.check_from(&body.token, address)?;
    let _turn = app.join_gate.enter().await?;
    if app.first_run.is_busy() {
        return Err(super::setup_restore::running());
    }
    let username = forms::username(&body.username)?;
    app.password_policy.check(&username, &body.password)?;
    let owner = NewUser {
        username,
        display_name: forms::display_name(&body.display_name)?,
        role: Role::Owner.into(),
        password_hash: String::new(),
        locale: forms::locale(&body.locale)?,
        must_change_password: false,
    };
    let (organisation, time_zone) = (forms::organisation(&body.organisation)?, known_time_zone(&body.time_zone)?);
    let beginning = Beginning {
        first_channel: match body.first_channel.trim() {
            "" => String::new(),
            name => forms::channel_name(name)?,
        },
        public_url: holdfast_api::routes::instance::welcome::address_for_others(&body.public_url)?,
    };
    let default_locale = if owner.locale.is_empty() { "en".to_owned() } else { owner.locale.clone() };
    let owner = NewUser { password_hash: app.passwords.hash(body.password).await?, ..owner };
    let command = Command::SetUp(SetUp { organisation, default_locale, time_zone, owner: Some(owner) });
    let reply = app.act(Caller::stranger(address), command).await?;
    let user = expect_reply!(reply, Reply::User(user) => user)?;
    // Committed: should this fail, the next start removes the link.
    app.setup.consume()?;
    let signed_in = sign_in(&app, (user.id, address), "").await?;
    beginning.carry_out(&app, Caller::signed_in(user.id, signed_in.session.id, address)).await;
    Ok((StatusCode::CREATED, axum::Json(signed_in)))
}

/// An address that people are to use.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AddressBody {
    /// The setup code, or the token of the setup link.
    token: String,
    /// What somebody typed; may be empty.
    url: String,
}

/// Whether people would get here by an address, and by which others. Names are looked up; nothing is connected to.
#[utoipa::path(post, path = "/setup/address", tag = "setup", request_body = AddressBody,
    responses((status = 200, body = Judged), (status = "4XX", body = Problem)))]
pub(crate) async fn address(
    State(app): State<App>,
    ClientAddress(client): ClientAddress,
    CameBy(asked): CameBy,
    Json(body): Json<AddressBody>,
) -> Result<axum::Json<Judged>, ApiError> {
    app.setup.check_from(&body.token, client)?;
    Ok(axum::Json(judge(&app.reach, &body.url, asked.as_ref()).await))
}

/// Whether a setup code or token is the right one. Wrong ones are counted.
#[utoipa::path(post, path = "/setup/check", tag = "setup", request_body = TokenBody,
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn check(
    State(app): State<App>,
    ClientAddress(client): ClientAddress,
    Json(body): Json<TokenBody>,
) -> Result<StatusCode, ApiError> {
    app.setup.check_from(&body.token, client)?;
    Ok(StatusCode::NO_CONTENT)
}
