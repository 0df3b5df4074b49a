//! Issues the cookies and tickets with which browsers read files.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_core::security::tickets;
use holdfast_services::auth::file_keys::{self, Scope};
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::extract::{Authed, Params};
use crate::{ApiError, Problem};

/// A session ticket.
#[derive(Serialize, ToSchema)]
pub(crate) struct FileTicket {
    /// The parameter `ticket` in the address of any file. It is valid until the session ends, or an admin ends all of them.
    ticket: String,
}

/// A ticket for all files of the caller. Anyone who gets an address with it can read them, so prefer `GET /files/object-ticket`.
#[utoipa::path(get, path = "/files/ticket", tag = "files", security(("bearer" = [])),
    responses((status = 200, body = FileTicket), (status = "4XX", body = Problem)))]
pub(crate) async fn ticket(State(node): State<Node>, user: Authed) -> Result<axum::Json<FileTicket>, ApiError> {
    let rules = tickets::rules(node.projection())?;
    if !rules.are_allowed() {
        let title = "Session tickets are turned off. Use the bearer token or an object ticket.";
        return Err(ApiError::new(StatusCode::FORBIDDEN, "session_tickets_off", title));
    }
    Ok(axum::Json(FileTicket { ticket: file_keys::session_ticket(&user.identity.session, rules) }))
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ObjectParams {
    /// The file's path from `/api/v1/` on, without a query.
    path: String,
}

/// A ticket for one file.
#[derive(Serialize, ToSchema)]
pub(crate) struct ObjectTicket {
    /// The parameter `ticket` in its address.
    ticket: String,
    /// When it expires, in Unix milliseconds.
    expires_ms: u64,
}

/// A ticket that reads one file for five minutes. The caller's rights are checked at each use.
#[utoipa::path(get, path = "/files/object-ticket", tag = "files", params(ObjectParams), security(("bearer" = [])),
    responses((status = 200, body = ObjectTicket), (status = "4XX", body = Problem)))]
pub(crate) async fn object_ticket(
    user: Authed,
    Params(ObjectParams { path }): Params<ObjectParams>,
) -> Result<axum::Json<ObjectTicket>, ApiError> {
    if !path.starts_with("/api/v1/") || path.contains(['?', '#', ';']) {
        return Err(ApiError::invalid_query("path must begin with /api/v1/ and have no query".to_owned()));
    }
    let (ticket, expires_ms) = Scope::Object(&path).issue(&user.identity.session, now_ms());
    Ok(axum::Json(ObjectTicket { ticket, expires_ms }))
}

/// The value of a cookie that reads files.
#[derive(Serialize, ToSchema)]
pub(crate) struct FileCookie {
    /// The value, for a cookie whose name begins with `holdfast_files`.
    value: String,
    /// When the session expires, in Unix milliseconds.
    expires_ms: u64,
}

/// A cookie value that reads the caller's files while the session lasts. The page sets it, so that it can delete it without a connection.
#[utoipa::path(get, path = "/files/cookie", tag = "files", security(("bearer" = [])),
    responses((status = 200, body = FileCookie), (status = "4XX", body = Problem)))]
pub(crate) async fn cookie(user: Authed) -> axum::Json<FileCookie> {
    let (value, expires_ms) = Scope::Cookie.issue(&user.identity.session, now_ms());
    axum::Json(FileCookie { value, expires_ms })
}

/// Tells the browser to drop what it has cached from this server. Needs no sign-in.
#[utoipa::path(get, path = "/files/clear-cache", tag = "files", responses((status = 204)))]
pub(crate) async fn clear_cache() -> (StatusCode, [(&'static str, &'static str); 1]) {
    (StatusCode::NO_CONTENT, [("clear-site-data", "\"cache\"")])
}
