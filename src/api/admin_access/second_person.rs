//! Runs an admin request that a second person has approved. An approval covers one method, path and body, once.
//!
//! Secrets are not part of an approval, so neither the approver nor the audit log sees them.

use axum::body::Body;
use axum::extract::{FromRequestParts as _, Request};
use axum::http::StatusCode;
use axum::http::request::Parts;
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use holdfast_base::clock::now_ms;
use holdfast_core::security::commands::Action;
use holdfast_core::security::row::AdminRequest;
use holdfast_core::security::{admin_requests, duties};
use holdfast_services::actions::Caller;
use serde_json::Value;

use super::{route, table, target};
use crate::extract::{AnyUser, body_error};
use crate::layers::is_read;
use crate::peer_forwarding::{self, PassedOn};
use crate::{ApiError, App, limits};

/// The fields of admin requests that hold secrets.
const SECRET_FIELDS: &[&str] = &[
    "access_key",
    "chain_pem",
    "client_key_pem",
    "credentials",
    "file",
    "files",
    "key",
    "key_pem",
    "password",
    "private_key",
    "secret",
    "sentinel_password",
];

/// Marks a request whose approval has been used up.
#[derive(Clone, Copy)]
pub(super) struct Approved;

/// A request in the form in which it is approved.
#[must_use]
pub fn describe(method: &str, path: &str, mut body: Value) -> AdminRequest {
    mask_secrets(&mut body);
    body.sort_all_objects();
    let is_empty = body.is_null() || body.as_object().is_some_and(serde_json::Map::is_empty);
    let body = if is_empty { String::new() } else { body.to_string() };
    AdminRequest { method: method.to_owned(), path: path.to_owned(), body }
}

fn mask_secrets(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(mask_secrets),
        Value::Object(fields) => {
            for (name, field) in fields {
                if SECRET_FIELDS.contains(&name.as_str()) && !field.is_null() {
                    *field = "***".into();
                }
                mask_secrets(field);
            }
        }
        _ => {}
    }
}

/// Answers a request, with its approval if it has one. The route's extractor refuses one that lacks a required approval.
pub(crate) async fn answer(app: &App, request: Request, next: Next) -> Response {
    if is_read(request.method()) || !duties::is_separated(app.node.projection()).unwrap_or(false) {
        return peer_forwarding::answer(app, request, next).await;
    }
    Box::pin(answer_change(app, request, next)).await.unwrap_or_else(ApiError::into_response)
}

async fn answer_change(app: &App, request: Request, next: Next) -> Result<Response, ApiError> {
    let (mut parts, body) = request.into_parts();
    let Some((caller, candidates)) = find_approvals(app, &mut parts).await? else {
        return Ok(next.run(Request::from_parts(parts, body)).await);
    };
    let bytes_max = limits::HTTP_BODY_BYTES_MAX;
    let bytes = axum::body::to_bytes(body, bytes_max).await.map_err(|cause| body_error(&cause, bytes_max))?;
    let json = if bytes.is_empty() { Some(Value::Null) } else { serde_json::from_slice(&bytes).ok() };
    let sent = json.map(|json| describe(parts.method.as_str(), target(&parts), json));
    let approval = candidates.iter().find(|(_, approved)| Some(approved) == sent.as_ref()).map(|(id, _)| *id);
    if let Some(id) = approval {
        app.act(caller, Action::UseApproval(id).into()).await?;
        parts.extensions.insert(Approved);
    }
    let response = next.run(Request::from_parts(parts, Body::from(bytes))).await;
    // After a time-out or a server error, the change may have been made.
    let is_refused = response.status().is_client_error() && response.status() != StatusCode::REQUEST_TIMEOUT;
    if let Some(id) = approval.filter(|_| is_refused) {
        app.act(caller, Action::ReopenApproval(id).into()).await?;
    }
    Ok(response)
}

/// The caller and the caller's usable approvals for this path, if there are any.
async fn find_approvals(app: &App, parts: &mut Parts) -> Result<Option<(Caller, Vec<(u64, AdminRequest)>)>, ApiError> {
    if table::classify(route(parts)).is_none() || parts.extensions.get::<PassedOn>().is_some() {
        return Ok(None);
    }
    let Ok(user) = AnyUser::from_request_parts(parts, app).await else { return Ok(None) };
    let mut usable = admin_requests::usable(app.node.projection(), user.id(), now_ms())?;
    usable.retain(|(_, request)| request.path == target(parts));
    Ok((!usable.is_empty()).then(|| (user.caller(), usable)))
}
