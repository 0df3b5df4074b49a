//! Requests to erase a person, and their results.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Json, Place};
use holdfast_api::routes::conversations::channels::refused;
use holdfast_api::{ApiError, App, Problem};
use holdfast_base::clock::now_ms;
use holdfast_compliance::erasure::report::Erasure;
use holdfast_core::compliance::terms::Terms;
use holdfast_core::erasure::{self, commands, row::Erased};
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::retention::scan;
use holdfast_core::view::{View, ViewError};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::subjects;
use crate::limits::ERASURES_LISTED_MAX;
use crate::routes::organisation::approvals::{self, Approval};

/// A request to erase a person.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ErasureCreate {
    /// The person's ID or username.
    user_id: String,
    /// Also deletes their messages and files.
    #[serde(default)]
    delete_messages: bool,
    /// Shown to the approver and kept in the audit log.
    reason: String,
}

/// Whom an approval erases.
#[derive(Serialize, ToSchema)]
pub(crate) struct ErasureTerms {
    /// The person.
    user_id: String,
    /// Their current display name and username.
    name: String,
    /// Their messages and files are deleted too.
    delete_messages: bool,
}

impl ErasureTerms {
    pub(crate) fn of(view: &dyn View, terms: commands::ErasureTerms) -> Result<Self, ViewError> {
        Ok(Self {
            user_id: terms.user.to_string(),
            name: subjects::full_name(view, terms.user)?,
            delete_messages: terms.delete_messages,
        })
    }
}

/// Requests the erasure of a person. The approval carries it out, which cannot be undone.
#[utoipa::path(post, path = "/admin/erasures", tag = "admin", request_body = ErasureCreate, security(("bearer" = [])),
    responses((status = 201, body = Approval), (status = "4XX", body = Problem)))]
pub(crate) async fn request(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<ErasureCreate>,
) -> Result<(StatusCode, axum::Json<Approval>), ApiError> {
    let user = subjects::user(app.node.projection(), &body.user_id)?;
    let terms = Terms::Erasure(commands::ErasureTerms { user, delete_messages: body.delete_messages });
    Ok((StatusCode::CREATED, axum::Json(approvals::request(&app, caller, &body.reason, Some(terms)).await?)))
}

/// The latest erasures.
#[derive(Serialize, ToSchema)]
pub(crate) struct ErasureList {
    /// Newest first; at most 200.
    items: Vec<Erasure>,
}

/// The latest erasures, with what each leaves.
#[utoipa::path(get, path = "/admin/erasures", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = ErasureList), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, _admin: Admin) -> Result<axum::Json<ErasureList>, ApiError> {
    let items = app.look(|app| {
        let view = app.node.projection();
        let mut all = scan::by_id::<Erased>(view, |id| Key::Erased(UserId(id))).collect::<Result<Vec<_>, _>>()?;
        all.sort_by_key(|(_, order)| order.at_ms);
        all.iter()
            .rev()
            .take(ERASURES_LISTED_MAX)
            .map(|(id, order)| Ok(Erasure::of(view, UserId(*id), **order, now_ms())?))
            .collect()
    });
    Ok(axum::Json(ErasureList { items: items.await? }))
}

/// The erasure of one person.
#[utoipa::path(get, path = "/admin/erasures/{user_id}", tag = "admin", params(("user_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Erasure), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    _admin: Admin,
    Place(id): Place<u64>,
) -> Result<axum::Json<Erasure>, ApiError> {
    let order = erasure::of(app.node.projection(), UserId(id))?.ok_or_else(|| refused(RefusalCode::UserNotFound))?;
    app.look(move |app| Ok(Erasure::of(app.node.projection(), UserId(id), order, now_ms())?)).await.map(axum::Json)
}
