//! The second factor: one's own, that of others, and who has to have one.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::metrics;
use holdfast_core::chat::{factors, links, users};
use holdfast_core::command::{Command, SetFactor, UpdateFactorRules, UseFactor};
use holdfast_core::ids::{DirectoryId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{self, Factor, Role};
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::Caller;
use holdfast_services::auth::codes::{self, STEP_SECONDS};
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::login::too_many_tries;
use crate::extract::{Admin, AnyUser, Auditor, Authed, IfMatch, Json, Place};
use crate::{ApiError, App, Problem};

/// Demands a right code of somebody who has a second factor. Gives what uses it up.
fn judge(app: &App, user: UserId, code: Option<&str>) -> Result<Option<UseFactor>, ApiError> {
    let Some(factor) = factors::of(app.node.projection(), user)? else { return Ok(None) };
    let Some(code) = code.filter(|code| !code.trim().is_empty()) else {
        let title = "Enter the code from your authenticator app, or a recovery code.";
        return Err(ApiError::new(StatusCode::UNAUTHORIZED, "second_factor_required", title));
    };
    let used = app.codes.judge((user.0, &factor), code, now_ms()).map_err(too_many_tries)?;
    used.filter(|used| !app.codes.is_spent(user.0, used)).map(Some).ok_or_else(|| {
        metrics::login_failure("bad_credentials");
        Refusal::from(RefusalCode::FactorWrong).into()
    })
}

/// As [`pass`], where no node may be active: this node refuses the code from now on, and it is logged as soon as that is possible.
pub fn pass_without_log(app: &App, caller: Caller, code: Option<&str>) -> Result<(), ApiError> {
    let Some(used) = judge(app, caller.user(), code)? else { return Ok(()) };
    if !app.codes.spend(caller.user().0, &used) {
        return Err(Refusal::from(RefusalCode::FactorWrong).into());
    }
    app.audit_notes.queue(caller.asks(Command::UseFactor(used)));
    Ok(())
}

/// The same, and uses it up.
pub(crate) async fn pass(app: &App, caller: Caller, code: Option<&str>) -> Result<(), ApiError> {
    let Some(used) = judge(app, caller.user(), code)? else { return Ok(()) };
    app.act(caller, Command::UseFactor(used)).await.map(drop)
}

/// How somebody signs in.
#[derive(Serialize, ToSchema)]
pub(crate) struct SignInWay {
    /// The directory; null: with a password of this server.
    #[schema(value_type = Option<String>)]
    directory_id: Option<DirectoryId>,
    /// Its name.
    directory_name: Option<String>,
    /// It is an OpenID provider, whose affair a second factor is.
    by_provider: bool,
    /// There is a second factor.
    second_factor: bool,
    /// The role demands one.
    second_factor_demanded: bool,
    /// Recovery codes that are not used.
    recovery_codes_left: usize,
    /// How far the app's clock was ahead of the server's, to 30 s.
    clock_offset_seconds: i32,
}

fn offset_seconds(factor: &Factor) -> i32 {
    factor.offset_steps.saturating_mul(STEP_SECONDS.into())
}

fn way(app: &App, id: UserId) -> Result<axum::Json<SignInWay>, ApiError> {
    let view = app.node.projection();
    let user = view.row::<rows::User>(Key::User(id))?.ok_or(Refusal::from(RefusalCode::UserNotFound))?;
    let (directory, factor) = (links::directory_of(view, id)?, factors::of(view, id)?);
    Ok(axum::Json(SignInWay {
        directory_id: directory.as_ref().map(|one| DirectoryId(one.id)),
        directory_name: directory.as_ref().map(|one| one.settings.name.clone()),
        by_provider: directory.is_some_and(|one| one.is_provider()),
        second_factor: factor.is_some(),
        second_factor_demanded: factors::is_demanded(view, &user)?,
        recovery_codes_left: factor.as_ref().map_or(0, |factor| factor.recovery.len()),
        clock_offset_seconds: factor.as_deref().map_or(0, offset_seconds),
    }))
}

/// How one signs in.
#[utoipa::path(get, path = "/me/sign-in", tag = "account", security(("bearer" = [])),
    responses((status = 200, body = SignInWay), (status = "4XX", body = Problem)))]
pub(crate) async fn own_way(State(app): State<App>, user: AnyUser) -> Result<axum::Json<SignInWay>, ApiError> {
    way(&app, enrolling(&user)?)
}

/// How a user signs in.
#[utoipa::path(get, path = "/users/{user_id}/sign-in", tag = "users", params(("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = SignInWay), (status = "4XX", body = Problem)))]
pub(crate) async fn way_of(
    State(app): State<App>,
    _auditor: Auditor,
    Place(id): Place<UserId>,
) -> Result<axum::Json<SignInWay>, ApiError> {
    way(&app, id)
}

/// A password of one's own comes before the second factor.
fn enrolling(user: &AnyUser) -> Result<UserId, ApiError> {
    if user.identity.user.must_change_password { Err(ApiError::password_change_required()) } else { Ok(user.id()) }
}

/// What an app needs.
#[derive(Serialize, ToSchema)]
pub(crate) struct FactorSecret {
    /// To type, in base32.
    secret: String,
    /// For a QR code.
    uri: String,
}

/// Makes a secret for an app. It counts only when it comes back with a right code.
#[utoipa::path(post, path = "/me/second-factor/secret", tag = "account", security(("bearer" = [])),
    responses((status = 200, body = FactorSecret), (status = "4XX", body = Problem)))]
pub(crate) async fn secret(State(node): State<Node>, user: AnyUser) -> Result<axum::Json<FactorSecret>, ApiError> {
    enrolling(&user)?;
    let settings = node.projection().row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
    // Apps take a colon for the end of the issuer, and show a plus sign as it is.
    let [issuer, name] = [&settings.organisation, &user.identity.user.username].map(|text| {
        let short: String = text.replace(':', " ").chars().take(32).collect();
        url::form_urlencoded::byte_serialize(short.as_bytes()).collect::<String>().replace('+', "%20")
    });
    let secret = codes::new_secret().map_err(ApiError::internal)?;
    Ok(axum::Json(FactorSecret {
        uri: format!("otpauth://totp/{issuer}:{name}?secret={secret}&issuer={issuer}"),
        secret,
    }))
}

/// An app that is ready.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FactorBody {
    /// Its secret.
    secret: String,
    /// What it shows.
    code: String,
}

/// What is told of a second factor once.
#[derive(Serialize, ToSchema)]
pub(crate) struct FactorMade {
    /// Each stands for a code of the app, once.
    recovery_codes: Vec<String>,
    /// How far the app's clock is ahead of the server's, to 30 s.
    clock_offset_seconds: i32,
}

async fn with_new_codes(app: &App, caller: Caller, factor: Factor) -> Result<axum::Json<FactorMade>, ApiError> {
    let (recovery_codes, recovery) = codes::new_recovery_codes().map_err(ApiError::internal)?;
    let made = FactorMade { recovery_codes, clock_offset_seconds: offset_seconds(&factor) };
    app.act(
        caller,
        Command::SetFactor(SetFactor { user: caller.user().0, factor: Some(Factor { recovery, ..factor }) }),
    )
    .await?;
    Ok(axum::Json(made))
}

/// Sets up one's second factor; all other devices are signed out.
#[utoipa::path(put, path = "/me/second-factor", tag = "account", request_body = FactorBody, security(("bearer" = [])),
    responses((status = 200, body = FactorMade), (status = "4XX", body = Problem)))]
pub(crate) async fn enrol(
    State(app): State<App>,
    user: AnyUser,
    Json(body): Json<FactorBody>,
) -> Result<axum::Json<FactorMade>, ApiError> {
    // Nobody would ever ask for it.
    if links::is_of_provider(app.node.projection(), enrolling(&user)?)? {
        return Err(ApiError::forbidden());
    }
    let factor = codes::enrol(&body.secret, &body.code, now_ms()).ok_or(Refusal::from(RefusalCode::FactorWrong))?;
    with_new_codes(&app, user.caller(), factor).await
}

/// The proof of a second factor.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FactorCode {
    /// What the app shows, or a recovery code.
    code: String,
}

/// Replaces one's recovery codes.
#[utoipa::path(post, path = "/me/second-factor/recovery-codes", tag = "account", request_body = FactorCode, security(("bearer" = [])),
    responses((status = 200, body = FactorMade), (status = "4XX", body = Problem)))]
pub(crate) async fn new_codes(
    State(app): State<App>,
    user: Authed,
    Json(body): Json<FactorCode>,
) -> Result<axum::Json<FactorMade>, ApiError> {
    pass(&app, user.caller(), Some(&body.code)).await?;
    let factor = factors::of(app.node.projection(), user.id())?.ok_or(Refusal::from(RefusalCode::FactorNotFound))?;
    with_new_codes(&app, user.caller(), (*factor).clone()).await
}

/// Ends one's second factor.
#[utoipa::path(post, path = "/me/second-factor/end", tag = "account", request_body = FactorCode, security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn end(
    State(app): State<App>,
    user: Authed,
    Json(body): Json<FactorCode>,
) -> Result<StatusCode, ApiError> {
    pass(&app, user.caller(), Some(&body.code)).await?;
    app.act(user.caller(), Command::SetFactor(SetFactor { user: user.id().0, factor: None })).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Ends somebody else's second factor and sessions.
#[utoipa::path(delete, path = "/users/{user_id}/second-factor", tag = "users", params(("user_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn reset(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<UserId>,
) -> Result<StatusCode, ApiError> {
    if id == caller.user() {
        return Err(ApiError::forbidden());
    }
    app.act(caller, Command::SetFactor(SetFactor { user: id.0, factor: None })).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Who has to have a second factor.
#[derive(Serialize, ToSchema)]
pub(crate) struct FactorRules {
    /// For `If-Match`.
    version: u64,
    /// People of these roles.
    roles: Vec<Role>,
    /// How many people have one.
    enrolled: usize,
    /// How many have yet to set one up.
    missing: usize,
}

fn counted(app: &App) -> Result<axum::Json<FactorRules>, ApiError> {
    let view = app.node.projection();
    let row = factors::rules(view)?;
    let mut rules = FactorRules { version: row.version, roles: row.roles().collect(), enrolled: 0, missing: 0 };
    for user in users::all(view)?.iter().filter(|user| !user.disabled) {
        rules.enrolled += usize::from(factors::of(view, UserId(user.id))?.is_some());
        rules.missing += usize::from(factors::is_needed(view, user)?);
    }
    Ok(axum::Json(rules))
}

/// Who has to have a second factor.
#[utoipa::path(get, path = "/admin/second-factor", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = FactorRules), (status = "4XX", body = Problem)))]
pub(crate) async fn rules(State(app): State<App>, _auditor: Auditor) -> Result<axum::Json<FactorRules>, ApiError> {
    app.look(counted).await
}

/// Who is to have a second factor.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct FactorRulesBody {
    /// People of these roles.
    #[schema(value_type = Vec<Role>)]
    roles: std::collections::BTreeSet<Role>,
}

/// Says who has to have a second factor. They can do nothing else until they have one.
#[utoipa::path(put, path = "/admin/second-factor", tag = "admin", request_body = FactorRulesBody, security(("bearer" = [])),
    params(("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = FactorRules), (status = "4XX", body = Problem)))]
pub(crate) async fn update_rules(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<FactorRulesBody>,
) -> Result<axum::Json<FactorRules>, ApiError> {
    let rules = rows::FactorRules { version, roles: body.roles.into_iter().map(i32::from).collect() };
    let enforced = |app: &App| {
        app.hub.demand_factors(app.node.projection())?;
        counted(app)
    };
    app.change((caller, Command::UpdateFactorRules(UpdateFactorRules { rules })), enforced).await
}
