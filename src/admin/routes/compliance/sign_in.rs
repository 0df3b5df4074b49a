//! The sign-in rules, and locked accounts.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Auditor, IfMatchUnlessOperator, Json, Place};
use holdfast_api::{ApiError, App, Problem};
use holdfast_base::clock::now_ms;
use holdfast_core::ids::UserId;
use holdfast_core::security::commands::Action;
use holdfast_core::security::row::SignInRules;
use holdfast_core::security::{locks, rules};
use holdfast_services::actions::Caller;
use serde::Serialize;
use utoipa::ToSchema;

/// The sign-in rules and their effect.
#[derive(Serialize, ToSchema)]
pub(crate) struct SignInSettings {
    /// For `If-Match`.
    version: u64,
    /// The rules.
    rules: SignInRules,
    /// The accounts that are locked at this site.
    locked: Vec<LockedAccount>,
    /// The caller's address as the server sees it; null on the admin socket.
    #[schema(required = true)]
    your_address: Option<String>,
}

/// An account that failed sign-ins have locked.
#[derive(Serialize, ToSchema)]
pub(crate) struct LockedAccount {
    /// The user.
    user_id: String,
    /// The sign-in name.
    username: String,
    /// The display name.
    display_name: String,
    /// When the lock ends, in Unix milliseconds.
    until_ms: u64,
}

fn describe(app: &App, caller: Caller) -> Result<axum::Json<SignInSettings>, ApiError> {
    let view = app.node.projection();
    let rules = (*rules::of(view)?).clone();
    let locked = locks::all(view, now_ms())?.into_iter().map(|(user, until_ms)| LockedAccount {
        user_id: user.id.to_string(),
        username: user.username.clone(),
        display_name: user.display_name.clone(),
        until_ms,
    });
    let your_address = (!caller.is_operator()).then(|| caller.in_full().address);
    Ok(axum::Json(SignInSettings { version: rules.version, rules, locked: locked.collect(), your_address }))
}

/// The sign-in rules and the locked accounts.
#[utoipa::path(get, path = "/admin/sign-in", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = SignInSettings), (status = "4XX", body = Problem)))]
pub(crate) async fn get(
    State(app): State<App>,
    Auditor(caller): Auditor,
) -> Result<axum::Json<SignInSettings>, ApiError> {
    app.look(move |app| describe(app, caller)).await
}

/// Replaces the sign-in rules; a missing field turns its rule off. For owners, and with separation on also for the security duty.
#[utoipa::path(put, path = "/admin/sign-in", tag = "admin", request_body = SignInRules, security(("bearer" = [])),
    params(("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = SignInSettings), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatchUnlessOperator(version): IfMatchUnlessOperator,
    Json(body): Json<SignInRules>,
) -> Result<axum::Json<SignInSettings>, ApiError> {
    body.check().map_err(|(field, reason)| ApiError::invalid_body(reason).with_field(field))?;
    let version = version.unwrap_or(rules::of(app.node.projection())?.version);
    app.change((caller, Action::UpdateRules(SignInRules { version, ..body }).into()), move |app| describe(app, caller))
        .await
}

/// Unlocks an account at this site.
#[utoipa::path(delete, path = "/admin/sign-in/locks/{user_id}", tag = "admin", params(("user_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn unlock(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(user): Place<UserId>,
) -> Result<StatusCode, ApiError> {
    app.act(caller, Action::Unlock(user.0).into()).await.map(|_| StatusCode::NO_CONTENT)
}
