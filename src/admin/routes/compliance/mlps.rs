//! The preset for MLPS 2.0 level 3, and its checklist.

mod checks;

use axum::extract::State;
use holdfast_api::extract::{Admin, Auditor};
use holdfast_api::{ApiError, Problem};
use holdfast_core::chat::factors;
use holdfast_core::command::{Command, UpdateFactorRules};
use holdfast_core::rows::Role;
use holdfast_core::security::commands::Action;
use holdfast_core::security::row::SignInRules;
use holdfast_core::security::{duties, rules};
use serde::Serialize;
use utoipa::ToSchema;

use crate::AdminState;
use crate::overview::Overview;
use checks::MlpsCheck;

const ADMIN_ROLES: [Role; 3] = [Role::Auditor, Role::Admin, Role::Owner];

/// How this node compares with MLPS 2.0 level 3. It is not a certification.
#[derive(Serialize, ToSchema)]
pub(crate) struct MlpsReport {
    /// One item per requirement.
    checks: Vec<MlpsCheck>,
}

async fn build_report(app: &AdminState) -> Result<axum::Json<MlpsReport>, ApiError> {
    let overview = Overview::of(app, None).await?;
    app.look(move |app| Ok(axum::Json(MlpsReport { checks: checks::run(app, &overview)? }))).await
}

/// Which requirements of MLPS 2.0 level 3 this node meets.
#[utoipa::path(get, path = "/admin/mlps", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = MlpsReport), (status = "4XX", body = Problem)))]
pub(crate) async fn report(
    State(app): State<AdminState>,
    _auditor: Auditor,
) -> Result<axum::Json<MlpsReport>, ApiError> {
    build_report(&app).await
}

/// Tightens the sign-in rules, requires two-factor authentication of owners, admins and auditors, and turns separation on if no duty is
/// vacant. It relaxes nothing, and can be repeated.
#[utoipa::path(post, path = "/admin/mlps/preset", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = MlpsReport), (status = "4XX", body = Problem)))]
pub(crate) async fn apply(
    State(app): State<AdminState>,
    Admin(caller): Admin,
) -> Result<axum::Json<MlpsReport>, ApiError> {
    let view = app.node.projection();
    let tightened = rules::of(view)?.tightened(&SignInRules::MLPS);
    app.act(caller, Action::UpdateRules(tightened).into()).await?;
    let mut required = (*factors::rules(view)?).clone();
    let missing: Vec<i32> =
        ADMIN_ROLES.into_iter().map(i32::from).filter(|role| !required.roles.contains(role)).collect();
    if !missing.is_empty() {
        required.roles.extend(missing);
        required.roles.sort_unstable();
        app.act(caller, Command::UpdateFactorRules(UpdateFactorRules { rules: required })).await?;
    }
    if duties::vacant(view)?.is_empty() {
        app.act(caller, Action::SetSeparation(true).into()).await?;
    }
    build_report(&app).await
}
