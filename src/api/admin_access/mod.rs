//! What the admin API requires beyond a role: an allowed network and, with separation on, the route's duty and perhaps a second person.

pub mod second_person;
pub mod table;

use std::net::IpAddr;

use axum::extract::MatchedPath;
use axum::http::StatusCode;
use axum::http::request::Parts;
use axum::http::uri::PathAndQuery;
use holdfast_core::ids::UserId;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{Role, User};
use holdfast_core::security::row::Duty;
use holdfast_core::security::{duties, networks, rules};

use crate::extract::AnyUser;
use crate::layers::is_read;
use crate::peer_forwarding::PassedOn;
use crate::{ApiError, App};
use table::Class;

const API_PREFIX: &str = "/api/v1";

/// On which condition a request is allowed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Permission {
    /// On none.
    Alone,
    /// A second person must have approved it.
    WithSecondPerson,
}

/// Judges a user's request to an admin route.
///
/// # Errors
/// `network_not_allowed`, `duty_required`.
pub fn judge(app: &App, (user, address): (&User, IpAddr), route: &str, is_read: bool) -> Result<Permission, ApiError> {
    let view = app.node.projection();
    if !networks::admits(&*rules::of(view)?, address) {
        let detail = format!("The admin API is not available from your address, {address}.");
        return Err(ApiError::from(Refusal::from(RefusalCode::NetworkNotAllowed)).with_detail(detail));
    }
    if !duties::is_separated(view)? {
        return Ok(Permission::Alone);
    }
    let refusal = || ApiError::from(Refusal::from(RefusalCode::DutyRequired));
    let (held, is_owner) = (duties::of(view, UserId(user.id))?, user.role() == Role::Owner);
    let (duty, is_sensitive) =
        match table::classify(route).filter(|_| is_owner || held.is_some()).ok_or_else(refusal)? {
            Class::Common => return Ok(Permission::Alone),
            Class::Overview(_) if is_read => return Ok(Permission::Alone),
            Class::Routine if is_owner => return Ok(Permission::Alone),
            Class::Routine => (Duty::System, false),
            Class::Normal(duty) => (duty, false),
            Class::Sensitive(duty) | Class::Overview(duty) => (duty, true),
        };
    let oversees = matches!(duty, Duty::System | Duty::Security) && (is_owner || is_read && held == Some(Duty::Audit));
    if held != Some(duty) && !oversees {
        return Err(refusal().with_detail(format!("This requires the {} duty.", duty.name())));
    }
    Ok(if !is_read && (is_sensitive || is_owner) { Permission::WithSecondPerson } else { Permission::Alone })
}

fn route(parts: &Parts) -> &str {
    parts.extensions.get::<MatchedPath>().and_then(|path| path.as_str().strip_prefix(API_PREFIX)).unwrap_or_default()
}

/// The request's path and query, below the API's prefix. A layer sees that prefix; an extractor does not.
fn target(parts: &Parts) -> &str {
    let path = parts.uri.path_and_query().map_or("", PathAndQuery::as_str);
    path.strip_prefix(API_PREFIX).unwrap_or(path)
}

/// Refuses an admin request that the user may not make, or not alone.
pub(crate) fn require(app: &App, parts: &Parts, user: &AnyUser) -> Result<(), ApiError> {
    let permission = judge(app, (&user.identity.user, user.address), route(parts), is_read(&parts.method))?;
    // A node that forwards a change has used up its approval.
    if permission == Permission::Alone
        || parts.extensions.get::<second_person::Approved>().is_some()
        || parts.extensions.get::<PassedOn>().is_some()
    {
        return Ok(());
    }
    Err(ApiError::new(
        StatusCode::FORBIDDEN,
        "second_person_required",
        "A second person must approve this change first.",
    )
    .with_hint("ask with POST /admin/duties/requests, and repeat this request once it is approved"))
}

/// The same for routes that take any user and leave the role to their rule: those below `/admin`, and changes to another user's profile.
pub(crate) fn require_if_administrative(app: &App, parts: &Parts, user: &AnyUser) -> Result<(), ApiError> {
    let changes_profile = || {
        matches!(route(parts), "/users/{user_id}/card" | "/users/{user_id}/picture")
            && !is_read(&parts.method)
            && !target(parts).starts_with(&format!("/users/{}/", user.id()))
    };
    if user.role() >= Role::Auditor && (route(parts).starts_with("/admin/") || changes_profile()) {
        require(app, parts, user)?;
    }
    Ok(())
}
