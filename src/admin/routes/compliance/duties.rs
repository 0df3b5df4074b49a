//! Duties, their separation, and requests for a second person.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::admin_access::second_person;
use holdfast_api::extract::{Admin, Auditor, Json, Place};
use holdfast_api::{ApiError, App, Problem};
use holdfast_core::compliance::terms::Terms;
use holdfast_core::ids::UserId;
use holdfast_core::security::commands::{Action, AssignDuty};
use holdfast_core::security::duties::{self, Holder};
use holdfast_core::security::row::Duty;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::routes::organisation::approvals::{self, Approval};

/// Who holds which duty.
#[derive(Serialize, ToSchema)]
pub(crate) struct Duties {
    /// Whether duties are enforced.
    separation: bool,
    /// The users with a duty.
    holders: Vec<DutyHolder>,
    /// Those of system, security and audit that have no active holder.
    vacant: Vec<Duty>,
}

/// A user with a duty.
#[derive(Serialize, ToSchema)]
pub(crate) struct DutyHolder {
    /// The user.
    user_id: String,
    /// The sign-in name.
    username: String,
    /// The display name.
    display_name: String,
    /// The duty.
    duty: Duty,
    /// False if the account is disabled, linked to a directory, or lacks the duty's role.
    active: bool,
}

fn describe(app: &App) -> Result<axum::Json<Duties>, ApiError> {
    let view = app.node.projection();
    let holders = duties::holders(view)?.into_iter().map(|Holder { user, duty, is_active }| DutyHolder {
        user_id: user.id.to_string(),
        username: user.username.clone(),
        display_name: user.display_name.clone(),
        duty,
        active: is_active,
    });
    Ok(axum::Json(Duties {
        separation: duties::is_separated(view)?,
        holders: holders.collect(),
        vacant: duties::vacant(view)?,
    }))
}

/// Who holds which duty.
#[utoipa::path(get, path = "/admin/duties", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = Duties), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, _auditor: Auditor) -> Result<axum::Json<Duties>, ApiError> {
    describe(&app)
}

/// A user's new duty.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DutyAssignment {
    /// Null removes the duty.
    duty: Option<Duty>,
}

/// Assigns or removes a user's one duty. For owners, and with separation on also for the security duty.
#[utoipa::path(put, path = "/admin/duties/holders/{user_id}", tag = "admin", params(("user_id" = String, Path)),
    request_body = DutyAssignment, security(("bearer" = [])),
    responses((status = 200, body = Duties), (status = "4XX", body = Problem)))]
pub(crate) async fn assign(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(user): Place<UserId>,
    Json(body): Json<DutyAssignment>,
) -> Result<axum::Json<Duties>, ApiError> {
    app.act(caller, Action::AssignDuty(AssignDuty { user: user.0, duty: body.duty.map(i32::from) }).into()).await?;
    describe(&app)
}

/// Whether duties are to be enforced.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SeparationChange {
    /// True needs holders for system, security and audit.
    on: bool,
}

/// Turns the separation of duties on, or with a second person off.
#[utoipa::path(put, path = "/admin/duties/separation", tag = "admin", request_body = SeparationChange, security(("bearer" = [])),
    responses((status = 200, body = Duties), (status = "4XX", body = Problem)))]
pub(crate) async fn set_separation(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<SeparationChange>,
) -> Result<axum::Json<Duties>, ApiError> {
    app.act(caller, Action::SetSeparation(body.on).into()).await?;
    describe(&app)
}

/// A request that was refused with `second_person_required`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AdminRequestCreate {
    /// `POST`, `PUT`, `PATCH` or `DELETE`.
    method: String,
    /// Its path below `/api/v1`, with the query.
    path: String,
    /// Its body. Secrets in it are neither stored nor compared.
    #[schema(value_type = Option<Object>)]
    body: Option<serde_json::Map<String, serde_json::Value>>,
    /// Shown to the approver and kept in the audit log.
    reason: String,
}

/// Asks a second person to approve one admin request. After the approval, send that request again.
#[utoipa::path(post, path = "/admin/duties/requests", tag = "admin", request_body = AdminRequestCreate, security(("bearer" = [])),
    responses((status = 201, body = Approval), (status = "4XX", body = Problem)))]
pub(crate) async fn request(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<AdminRequestCreate>,
) -> Result<(StatusCode, axum::Json<Approval>), ApiError> {
    if !["POST", "PUT", "PATCH", "DELETE"].contains(&body.method.as_str()) {
        return Err(ApiError::invalid_body("method must be POST, PUT, PATCH or DELETE".to_owned()).with_field("method"));
    }
    if !body.path.starts_with('/') || body.path.starts_with("/api/") {
        return Err(ApiError::invalid_body("path must start with / and omit /api/v1".to_owned()).with_field("path"));
    }
    let request = second_person::describe(&body.method, &body.path, body.body.into());
    let approval = approvals::request(&app, caller, &body.reason, Some(Terms::AdminRequest(request))).await?;
    Ok((StatusCode::CREATED, axum::Json(approval)))
}
