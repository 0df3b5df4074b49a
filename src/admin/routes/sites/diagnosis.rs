//! Tests a link, and closes a gap on a one-way link.

use std::time::Instant;

use axum::extract::State;
use holdfast_api::extract::Json;
use holdfast_api::{ApiError, Problem};
use holdfast_base::clock::now_ms;
use holdfast_core::sites::commands::Action;
use holdfast_core::sites::name::Kind;
use holdfast_core::sites::row::{Link, OneWay, SitePeer};
use holdfast_core::sites::{self, profile};
use holdfast_sites::limits::TICK;
use serde::Deserialize;
use utoipa::ToSchema;

use super::{Owner, OwnerOrJoiner, SitesStatus, change, find_peer, invalid};
use crate::AdminState;
use crate::check::CheckResult::{Fail, Pass, Warn};
use crate::check::{Check, Checks};
use crate::limits::{SITE_HEARD_RECENTLY_MS, SITE_TEST_WAIT};
use crate::overview::sites::SiteLink;

/// A link to try.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteTestRequest {
    /// The other site.
    site: String,
    /// The stored link if absent.
    link: Option<SiteLink>,
}

/// Tries this site's end of a link, and saves nothing.
#[utoipa::path(post, path = "/admin/sites/test", tag = "sites", request_body = SiteTestRequest, security(("bearer" = [])),
    responses((status = 200, body = Checks), (status = "4XX", body = Problem)))]
pub(crate) async fn test(
    State(app): State<AdminState>,
    _owner: OwnerOrJoiner,
    Json(request): Json<SiteTestRequest>,
) -> Result<axum::Json<Checks>, ApiError> {
    let peer = find_peer(&app, &request.site)?.number;
    let state = sites::peer(app.node.projection(), peer)?;
    let is_stored = request.link.is_none();
    let Some(link) = request.link.map_or(Ok(state.link.clone()), |link| link.row(state.link.as_ref()))? else {
        return Ok(axum::Json(Checks { items: vec![Check::new("link_missing", Fail, "This site has no link to it")] }));
    };
    let (direction, is_indirect) = (link.direction(), link.broker.is_some() || !link.folder.is_empty());
    let mut items = match &link.broker {
        Some(broker) => Checks::of_broker(Box::pin(app.sites.test_broker(peer, broker)).await?).items,
        None if !link.addresses.is_empty() => vec![Box::pin(dial(&app, peer, &link.addresses)).await],
        None if link.folder.is_empty() => vec![passive(&link, &state, app.node.serves())],
        None => vec![match app.look(move |_| super::links::check_folders(&link)).await {
            Ok(()) => Check::new("link_ok", Pass, "The server can write to the folder"),
            Err(error) => Check::new("folder_unusable", Fail, error.detail()),
        }],
    };
    if is_stored
        && is_indirect
        && items.iter().all(|check| check.result != Fail)
        && !Box::pin(is_heard(&app, peer, direction)).await?
    {
        let detail =
            "Nothing arrives from the other site: check that it runs, and that its end names the same broker or folder";
        items.push(Check::new("link_silent", Warn, detail));
    }
    Ok(axum::Json(Checks { items }))
}

/// Whether the other end takes part. On a two-way link, it has to confirm a new change.
async fn is_heard(app: &AdminState, peer: u32, direction: Option<OneWay>) -> Result<bool, ApiError> {
    let (view, own, started) = (app.node.projection(), app.sites.own()?, Instant::now());
    if let Some(end) = direction {
        return Ok(end == OneWay::Send || sites::peer(view, peer)?.heard_ms + SITE_HEARD_RECENTLY_MS > now_ms());
    }
    // The same value again starts no drill.
    let request: u64 = profile::read(view, Kind::DrillRequest, own.number, peer)?;
    app.sites.propose(profile::action(Kind::DrillRequest, peer, &request)).await?;
    while started.elapsed() < SITE_TEST_WAIT {
        tokio::time::sleep(TICK).await;
        if sites::peer(view, peer)?.acked.is_some_and(|acked| acked.head.index > own.head.index) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Only the leading node of the other site answers.
async fn dial(app: &AdminState, peer: u32, addresses: &[String]) -> Check {
    let results =
        futures_util::future::join_all(addresses.iter().map(|address| app.sites.test_address(peer, address))).await;
    let mut errors = Vec::new();
    for (address, result) in addresses.iter().zip(results) {
        let Err(error) = result else { return Check::new("link_ok", Pass, &format!("The site answers at {address}")) };
        errors.push(format!("{address}: {}", error.detail()));
    }
    Check::new("link_down", Fail, &format!("Cannot connect to {}", errors.join("; ")))
}

/// `is_serving`: a standby or a node that is cut off knows only how the link was.
fn passive(link: &Link, state: &SitePeer, is_serving: bool) -> Check {
    let is_running = state.link.as_ref().is_some_and(|stored| stored.direct);
    match &state.fault {
        _ if !link.direct => {
            Check::new("link_untested", Warn, "Packets are carried by hand, so there is nothing to test")
        }
        _ if !is_serving => {
            Check::new("link_untested", Warn, "This node is not active: run the test on the active node")
        }
        Some(fault) if is_running => Check::new("link_down", Fail, &fault.text),
        None if is_running && state.heard_ms + SITE_HEARD_RECENTLY_MS > now_ms() => {
            Check::new("link_ok", Pass, "The site has connected")
        }
        _ => Check::new("link_untested", Warn, "This end waits for the other site to connect: run the test there"),
    }
}

/// A resend code.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteResendRequest {
    /// The site that shows it.
    site: String,
    /// The code, or `all` for everything.
    code: String,
}

/// Sends again what the receiver of a one-way link lacks.
#[utoipa::path(post, path = "/admin/sites/resend", tag = "sites", request_body = SiteResendRequest, security(("bearer" = [])),
    responses((status = 200, body = SitesStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn resend(
    State(app): State<AdminState>,
    Owner(caller): Owner,
    Json(request): Json<SiteResendRequest>,
) -> Result<axum::Json<SitesStatus>, ApiError> {
    let peer = find_peer(&app, &request.site)?;
    if sites::peer(app.node.projection(), peer.number)?.link.as_ref().and_then(Link::direction) != Some(OneWay::Send) {
        return Err(invalid("site", format!("this site is not the sender of a one-way link to {}", peer.name)));
    }
    let wrong = || invalid("code", format!("the code is mistyped, or {} does not show it for this site", peer.name));
    let command = app.sites.read_resend_code(peer.number, &request.code)?.ok_or_else(wrong)?;
    change(&app, caller, Action::Resend(command)).await
}
