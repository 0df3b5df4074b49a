//! Signing in: with a password of one's own or of the company's directory, or at an OpenID provider.

use std::net::IpAddr;
use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::metrics;
use holdfast_base::rate_limit::LoginDecision;
use holdfast_base::tokens::{TokenKind, new_token, token_hash};
use holdfast_core::chat::{Reply, forms, links, pictures};
use holdfast_core::command::{Command, CreateSession};
use holdfast_core::event::{Session, User};
use holdfast_core::ids::{DirectoryId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::security::{locks, passwords};
use holdfast_core::view::ViewExt;
use holdfast_services::actions::Caller;
use holdfast_services::actions::sign_in_rules;
use holdfast_services::auth::names::SignInNames;
use holdfast_services::auth::shares::{Party, Pool};
use holdfast_services::directory::provider::{ProviderLogin, ProviderStart};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::two_factor;
use crate::extract::{ClientAddress, Json};
use crate::limits::PASSWORD_BYTES_MAX;
use crate::{ApiError, App, Problem, expect_reply};

/// Somebody just signed in.
#[derive(Serialize, ToSchema)]
pub struct SignedIn {
    /// The bearer token; the server keeps only its hash.
    pub(crate) token: String,
    /// The new session.
    pub session: Session,
    /// Who signed in.
    pub(crate) user: User,
}

/// Makes a session for a user whose right to it has been proven.
pub async fn sign_in(app: &App, who: (UserId, IpAddr), device: &str) -> Result<SignedIn, ApiError> {
    let (user, address) = who;
    if let Some(row) = app.node.projection().row::<rows::User>(Key::User(user))? {
        holdfast_core::sites::admit_user(app.node.projection(), &row)?;
    }
    let token = new_token(TokenKind::Session).map_err(ApiError::internal)?;
    let command = Command::CreateSession(CreateSession {
        user: user.0,
        token_hash: token_hash(&token).to_vec().into(),
        device: forms::device(device),
        phone: false,
    });
    let reply = app.act(Caller::signing_in(user, address), command).await?;
    let session = expect_reply!(reply, Reply::Session(session) => session)?;
    let row = app.node.projection().row::<rows::User>(Key::User(user))?.ok_or_else(ApiError::not_found)?;
    let mut user = pictures::user(app.node.projection(), &row)?;
    user.must_change_password |= passwords::is_expired(app.node.projection(), &row, session.created_ms)?;
    Ok(SignedIn { token, session, user })
}

/// A sign-in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Login {
    /// The sign-in name; `DOMAIN\name` and `name@domain` choose a directory.
    username: String,
    /// The password.
    password: String,
    /// After `second_factor_required`: what the app shows, or a recovery code.
    code: Option<String>,
    /// What the device calls itself.
    device: Option<String>,
}

/// Signs in. Wrong names and wrong passwords give the same answer.
#[utoipa::path(post, path = "/login", tag = "account", request_body = Login,
    responses((status = 200, body = SignedIn), (status = "4XX", body = Problem)))]
pub async fn login(
    State(app): State<App>,
    ClientAddress(address): ClientAddress,
    Json(body): Json<Login>,
) -> Result<axum::Json<SignedIn>, ApiError> {
    let proofs = async {
        let user = match Box::pin(by_directory(&app, &body, address)).await? {
            Some(user) => user,
            None => UserId(proven(&app, (&body.username, body.password.clone()), address).await?.id),
        };
        two_factor::pass(&app, Caller::signing_in(user, address), body.code.as_deref()).await.map(|()| user)
    };
    let user = audited(&app, (&body.username, address), proofs.await)?;
    sign_in(&app, (user, address), &body.device.unwrap_or_default()).await.map(axum::Json)
}

/// The answer to whoever has tried too often.
pub(crate) fn too_many_tries(retry_after_seconds: u64) -> ApiError {
    metrics::login_failure("rate_limited");
    ApiError::new(StatusCode::TOO_MANY_REQUESTS, "rate_limited", "Too many attempts. Try again shortly.")
        .with_retry(retry_after_seconds)
}

/// Takes a try of this name and this address.
pub(crate) fn count_try(app: &App, name: &str, address: IpAddr) -> Result<(), ApiError> {
    allowed(app.limiter.attempt(name, address))
}

fn allowed(decision: LoginDecision) -> Result<(), ApiError> {
    let LoginDecision::Limited { retry_after_seconds } = decision else { return Ok(()) };
    Err(too_many_tries(retry_after_seconds))
}

/// Refuses who has no try left, without taking one: those who wait for a directory must not use up the tries of their whole office.
fn has_try(app: &App, name: &str, address: IpAddr) -> Result<(), ApiError> {
    allowed(app.limiter.check(name, address))
}

/// Counts a refused proof of who somebody is for the audit log. Every route that takes a user's password goes through here.
pub fn audited<T>(app: &App, (username, address): (&str, IpAddr), outcome: Result<T, ApiError>) -> Result<T, ApiError> {
    let Err(error) = &outcome else { return outcome };
    let is_locked_out = error.code() == "rate_limited";
    // Being asked for a code is a step of every such sign-in, and what the server cannot judge is no failure of the user.
    if is_locked_out || error.is_refusal() && error.code() != "second_factor_required" {
        // Never the name as typed: it may be a password.
        let user = app.names.find(app.node.projection(), username)?;
        app.audit_notes.sign_in_failed((user.as_ref().map_or(0, |user| user.id), address), is_locked_out);
        if let Some(user) = user.filter(|_| matches!(error.code(), "login_failed" | "second_factor_wrong")) {
            sign_in_rules::count_failure(&app.node, &user);
        }
    }
    outcome
}

fn is_unjudged(error: &ApiError) -> bool {
    error.code() == "directory_unavailable"
}

/// Counts a try afterwards, if it was a wrong one.
fn counted<T>(app: &App, (name, address): (&str, IpAddr), outcome: Result<T, ApiError>) -> Result<T, ApiError> {
    if outcome.as_ref().is_err_and(|error| !is_unjudged(error)) {
        count_try(app, name, address)?;
    }
    outcome
}

/// Whose name and password these are in a directory. None: no directory has the name, or a local account does, whose password never leaves.
async fn by_directory(app: &App, login: &Login, address: IpAddr) -> Result<Option<UserId>, ApiError> {
    let view = app.node.projection();
    let user = app.names.find(view, &login.username)?;
    let link = user.as_ref().map(|user| links::of(view, UserId(user.id))).transpose()?;
    // An imported account has no password, and must not hide its namesake in the directory.
    let has_password =
        user.as_ref().is_some_and(|user| !user.password_hash.is_empty() || user.role() == rows::Role::Bot);
    if link == Some(None) && has_password
        || !(1..=PASSWORD_BYTES_MAX).contains(&login.password.len())
        || login.password.contains('\0')
    {
        return Ok(None);
    }
    let name = SignInNames::counted_as(&login.username, user.as_deref());
    has_try(app, &name, address)?;
    let found = app.directories.find(&login.username, link.flatten().as_deref()).await;
    let Some(found) = counted(app, (&name, address), found)? else { return Ok(None) };
    let name = found.counted_as();
    count_try(app, &name, address)?;
    let proven = app.directories.prove(found, &login.password).await;
    match &proven {
        Ok(_) => app.limiter.succeeded(&name, address),
        Err(error) if is_unjudged(error) => app.limiter.abandoned(&name, address),
        Err(_) => {
            metrics::login_failure("bad_credentials");
            // The work that an unknown name costs: else the time would tell which names there are.
            drop(app.passwords.verify(login.password.clone(), None).await);
        }
    }
    proven.map(Some)
}

/// Whose name and password of this server these are. Tries are counted, and wrong names cost the work of wrong passwords.
pub async fn proven(
    app: &App,
    (username, password): (&str, String),
    address: IpAddr,
) -> Result<Arc<rows::User>, ApiError> {
    if password.len() > PASSWORD_BYTES_MAX {
        return Err(ApiError::login_failed());
    }
    let user = app.names.find(app.node.projection(), username)?;
    let name = SignInNames::counted_as(username, user.as_deref());
    count_try(app, &name, address)?;
    let hash = user.as_ref().map(|user| user.password_hash.clone()).filter(|hash| !hash.is_empty());
    let turn = app.shares.of(Party::Name(name.clone())).enter(Pool::Threads).await;
    let verdict = app.passwords.verify(password, hash).await;
    drop(turn);
    let verdict = verdict.inspect_err(|_| app.limiter.abandoned(&name, address))?;
    // A lock looks like a wrong password, so it reveals neither the account nor whether a guess was right.
    let id = UserId(user.as_ref().map_or(0, |user| user.id));
    let is_locked = locks::locked_until(app.node.projection(), id, now_ms())?.is_some();
    let Some(user) = user.filter(|_| verdict.correct && !is_locked) else {
        metrics::login_failure("bad_credentials");
        return Err(ApiError::login_failed());
    };
    app.limiter.succeeded(&name, address);
    Ok(user)
}

/// Where somebody wants to sign in.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ProviderChoice {
    /// One of `sign_in_providers`.
    #[schema(value_type = String)]
    provider_id: DirectoryId,
    /// Where the browser is to come back to; the provider has to know it.
    redirect_uri: String,
}

/// Begins a sign-in at an OpenID provider.
#[utoipa::path(post, path = "/login/oidc/start", tag = "account", request_body = ProviderChoice,
    responses((status = 200, body = ProviderStart), (status = "4XX", body = Problem)))]
pub(crate) async fn start(
    State(app): State<App>,
    Json(body): Json<ProviderChoice>,
) -> Result<axum::Json<ProviderStart>, ApiError> {
    app.directories.start(body.provider_id, &body.redirect_uri).await.map(axum::Json)
}

/// Signs in with what an OpenID provider gave the browser. The session lasts a day, unless the account is from LDAP.
#[utoipa::path(post, path = "/login/oidc", tag = "account", request_body = ProviderLogin,
    responses((status = 200, body = SignedIn), (status = "4XX", body = Problem)))]
pub(crate) async fn finish(
    State(app): State<App>,
    ClientAddress(address): ClientAddress,
    Json(body): Json<ProviderLogin>,
) -> Result<axum::Json<SignedIn>, ApiError> {
    let name = format!("?{}", body.nonce);
    audited(&app, ("", address), has_try(&app, &name, address))?;
    let user = counted(&app, (&name, address), Box::pin(app.directories.finish(&body)).await);
    let user = audited(&app, ("", address), user)?;
    if app.directories.leaves_second_factor(&body, user)? {
        let username = app.node.projection().row::<rows::User>(Key::User(user))?.unwrap_or_default().username.clone();
        let passed = two_factor::pass(&app, Caller::signing_in(user, address), body.second_factor.as_deref()).await;
        audited(&app, (&username, address), passed)?;
    }
    sign_in(&app, (user, address), &body.device.unwrap_or_default()).await.map(axum::Json)
}
