//! Turns session tickets off, and ends those that were issued.

use axum::extract::State;
use holdfast_api::extract::{Admin, Auditor, Json};
use holdfast_api::{ApiError, App, Problem};
use holdfast_core::security::commands::Action;
use holdfast_core::security::tickets;
use holdfast_core::sites::{self, extension::fills};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The state of session tickets, which `GET /files/ticket` issues.
#[derive(Serialize, ToSchema)]
pub(crate) struct SessionTickets {
    /// Whether they are issued and accepted.
    allowed: bool,
    /// When all earlier ones were last ended, in Unix milliseconds.
    #[schema(required = true)]
    ended_ms: Option<u64>,
    /// The sites that go on accepting them until they are updated.
    outdated_sites: Vec<String>,
}

fn describe(app: &App) -> Result<axum::Json<SessionTickets>, ApiError> {
    let view = app.node.projection();
    let (rules, outdated) = (tickets::rules(view)?, fills::unsupported(view)?);
    let sites = sites::all(view)?.into_iter().filter(|site| outdated.contains(&site.number));
    Ok(axum::Json(SessionTickets {
        allowed: rules.are_allowed(),
        ended_ms: Some(rules.ended_ms).filter(|ms| *ms > 0),
        outdated_sites: sites.map(|site| site.name).collect(),
    }))
}

/// Whether session tickets are allowed, and when they were last ended.
#[utoipa::path(get, path = "/admin/session-tickets", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = SessionTickets), (status = "4XX", body = Problem)))]
pub(crate) async fn get(State(app): State<App>, _auditor: Auditor) -> Result<axum::Json<SessionTickets>, ApiError> {
    describe(&app)
}

/// A change of the setting.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SessionTicketsUpdate {
    /// Whether they are to be issued and accepted.
    allowed: bool,
}

/// Turns session tickets off or on. A change ends all earlier ones.
#[utoipa::path(put, path = "/admin/session-tickets", tag = "admin", request_body = SessionTicketsUpdate,
    security(("bearer" = [])), responses((status = 200, body = SessionTickets), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<SessionTicketsUpdate>,
) -> Result<axum::Json<SessionTickets>, ApiError> {
    app.act(caller, Action::AllowTickets(body.allowed).into()).await?;
    describe(&app)
}

/// Ends all session tickets. Nobody is signed out, and clients can ask for a new one.
#[utoipa::path(delete, path = "/admin/session-tickets", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = SessionTickets), (status = "4XX", body = Problem)))]
pub(crate) async fn end(State(app): State<App>, Admin(caller): Admin) -> Result<axum::Json<SessionTickets>, ApiError> {
    app.act(caller, Action::EndTickets(()).into()).await?;
    describe(&app)
}
