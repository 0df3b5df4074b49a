//! The sites at which a user can work.

use axum::extract::State;
use holdfast_core::sites::paths::LinkGraph;
use holdfast_core::sites::{self, bit, profile, safe, takeover};
use serde::Serialize;
use utoipa::ToSchema;

use crate::extract::Authed;
use crate::{ApiError, App, Problem};

/// A site that accepts the caller's session.
#[derive(Serialize, ToSchema)]
pub(crate) struct UserSite {
    /// For the `holdfast-site` header.
    number: u32,
    /// Its name.
    name: String,
    /// The origins of its nodes, and its public URL.
    addresses: Vec<String>,
    /// While the answering site cannot reach it: when it was last heard from, to within a minute, in Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    unreachable_since_ms: Option<u64>,
}

/// Up to when the answering site's changes and files would survive its loss.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteSafePosition {
    /// The number of the answering site.
    site: u32,
    /// What it had acknowledged before this request is at another site if its `created_ms`, `edited_ms` or `deleted_ms` is less.
    before_ms: u64,
}

/// The caller's sites.
#[derive(Serialize, ToSchema)]
pub(crate) struct UserSites {
    /// The home site first. Empty if the installation has no sites.
    items: Vec<UserSite>,
    /// Absent if there is no other site that could hold the caller's changes.
    #[serde(skip_serializing_if = "Option::is_none")]
    safe: Option<SiteSafePosition>,
}

/// The sites at which the caller can work, best first. Lost sites are left out, and so is this one while it catches up.
#[utoipa::path(get, path = "/me/sites", tag = "sites", security(("bearer" = [])),
    responses((status = 200, body = UserSites), (status = "4XX", body = Problem)))]
pub(crate) async fn own_sites(State(app): State<App>, user: Authed) -> Result<axum::Json<UserSites>, ApiError> {
    describe(&app, takeover::of_user(app.node.projection(), user.id(), user.session().0)?)
}

/// Some sites with their names and addresses.
pub(crate) fn describe(app: &App, numbers: Vec<u32>) -> Result<axum::Json<UserSites>, ApiError> {
    let (view, mut items) = (app.node.projection(), Vec::new());
    let Some(own) = sites::own(view)? else { return Ok(axum::Json(UserSites { items, safe: None })) };
    let among = match own.peers() & !own.branches {
        0 => numbers.iter().fold(0, |mask, number| mask | bit(*number)),
        trusted => trusted,
    };
    let reached = LinkGraph::read(view, &own)?.reached(own.number, safe::gone(view, &own)?);
    for number in numbers {
        let state = sites::peer(view, number)?;
        let is_down = state.fault.as_ref().is_some_and(|fault| fault.code == "site_unreachable")
            || state.link.is_none() && reached & bit(number) == 0;
        items.push(UserSite {
            number,
            name: takeover::info(view, number)?.name,
            addresses: profile::of(view, number)?.addresses,
            unreachable_since_ms: (is_down && state.heard_ms > 0).then_some(state.heard_ms),
        });
    }
    let safe =
        safe::position(view, &own, among)?.map(|at| SiteSafePosition { site: own.number, before_ms: at.before_ms });
    Ok(axum::Json(UserSites { items, safe }))
}
