//! The routes for a cluster's zones, its replicas' upstreams and its file copies, and for draining its nodes.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Json};
use holdfast_api::{ApiError, App, Problem};
use holdfast_core::cluster::COPIES_ALL;
use holdfast_core::command::PairEvent::ClusterChanged;
use holdfast_core::limits::CLUSTER_NODES_MAX;
use holdfast_replication::limits::CLUSTER_ZONE_CHARS_MAX;
use serde::Deserialize;
use utoipa::ToSchema;

use super::cluster::{audit, node_list, refused};

/// Nodes and their zone.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClusterZoneRequest {
    /// Their numbers.
    #[schema(min_items = 1)]
    nodes: Vec<u16>,
    /// The zone, up to 40 characters; empty: none.
    zone: String,
}

/// The zone that the leader returns to.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClusterPreferredZoneRequest {
    /// The zone of at least one node; empty: none.
    zone: String,
}

/// A node to drain, or to return to service.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClusterDrainRequest {
    /// Its number.
    node: u16,
    /// False returns it to service.
    drained: bool,
}

/// A read replica and the nodes that it may follow.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClusterUpstreamsRequest {
    /// Its number.
    node: u16,
    /// Their numbers, in the order of preference; empty: any voter.
    upstreams: Vec<u16>,
}

/// The copies of each file.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClusterCopiesRequest {
    /// `majority`, `all`, or a number of at least 2.
    copies: String,
}

fn zone_name(text: &str) -> Result<String, ApiError> {
    let name = holdfast_core::text::line(text);
    if name.chars().count() > CLUSTER_ZONE_CHARS_MAX || name.chars().any(char::is_control) {
        let text = format!("a zone's name is one line of at most {CLUSTER_ZONE_CHARS_MAX} characters");
        return Err(ApiError::invalid_body(text).with_field("zone"));
    }
    Ok(name)
}

/// Puts nodes into a zone, such as a data centre or a rack.
#[utoipa::path(post, path = "/admin/cluster/zone", tag = "cluster", request_body = ClusterZoneRequest,
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn set_zone(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<ClusterZoneRequest>,
) -> Result<StatusCode, ApiError> {
    let nodes = node_list(body.nodes)?;
    let (zone, cluster) = (zone_name(&body.zone)?, app.group.require_cluster().map_err(refused)?);
    // `holdfast cluster zone` would take it for a node.
    if zone.parse::<u16>().is_ok() {
        return Err(ApiError::invalid_body("a zone's name cannot be a number".to_owned()).with_field("zone"));
    }
    cluster.set_zone(&nodes, &zone).await.map_err(|refusal| refused(app.group.explain(refusal, &nodes)))?;
    for node in nodes {
        let text =
            if zone.is_empty() { format!("node {node} has no zone") } else { format!("node {node} is in zone {zone}") };
        audit(&app, caller, ClusterChanged, (node, text)).await;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Names the zone that the leader returns to whenever a voter there is in sync.
#[utoipa::path(post, path = "/admin/cluster/preferred-zone", tag = "cluster", request_body = ClusterPreferredZoneRequest,
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn prefer_zone(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<ClusterPreferredZoneRequest>,
) -> Result<StatusCode, ApiError> {
    let (zone, cluster) = (zone_name(&body.zone)?, app.group.require_cluster().map_err(refused)?);
    cluster.prefer_zone(&zone).await.map_err(|refusal| refused(refusal.into()))?;
    let text = if zone.is_empty() { "no zone is preferred".to_owned() } else { format!("zone {zone} is preferred") };
    audit(&app, caller, ClusterChanged, (0, text)).await;
    Ok(StatusCode::NO_CONTENT)
}

/// Drains a node for maintenance, or returns it to service. A drained node votes, but sends its clients to the others and fails
/// `/readyz`. It stays drained after a restart.
#[utoipa::path(post, path = "/admin/cluster/drain", tag = "cluster", request_body = ClusterDrainRequest,
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn drain(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(ClusterDrainRequest { node, drained }): Json<ClusterDrainRequest>,
) -> Result<StatusCode, ApiError> {
    let cluster = app.group.require_cluster().map_err(refused)?;
    cluster.set_drained(&[node], drained).await.map_err(|refusal| refused(app.group.explain(refusal, &[node])))?;
    let text = format!("node {node} is {}", if drained { "drained" } else { "back in service" });
    audit(&app, caller, ClusterChanged, (node, text)).await;
    Ok(StatusCode::NO_CONTENT)
}

/// Sets the nodes that a read replica takes the log from.
#[utoipa::path(post, path = "/admin/cluster/upstreams", tag = "cluster", request_body = ClusterUpstreamsRequest,
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn set_upstreams(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(ClusterUpstreamsRequest { node, upstreams }): Json<ClusterUpstreamsRequest>,
) -> Result<StatusCode, ApiError> {
    let cluster = app.group.require_cluster().map_err(refused)?;
    let explain = |refusal| refused(app.group.explain(refusal, &[&[node], &upstreams[..]].concat()));
    cluster.set_upstreams(node, &upstreams).await.map_err(explain)?;
    let named: Vec<String> = upstreams.iter().take(CLUSTER_NODES_MAX).map(|node| format!("node {node}")).collect();
    let text = format!(
        "node {node} follows {}",
        if named.is_empty() { "any voter".to_owned() } else { named.join(", then ") }
    );
    audit(&app, caller, ClusterChanged, (node, text)).await;
    Ok(StatusCode::NO_CONTENT)
}

/// Sets how many nodes hold each file. Files are then copied or released in the background.
#[utoipa::path(post, path = "/admin/cluster/copies", tag = "cluster", request_body = ClusterCopiesRequest,
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn set_copies(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<ClusterCopiesRequest>,
) -> Result<StatusCode, ApiError> {
    let word = holdfast_core::text::search_form(&body.copies);
    let copies = match word.trim() {
        "majority" => Some(0),
        "all" => Some(COPIES_ALL),
        number => number.parse().ok().filter(|copies| (2..=CLUSTER_NODES_MAX as u32).contains(copies)),
    };
    let wrong = || format!("copies must be majority, all, or a number from 2 to {CLUSTER_NODES_MAX}");
    let copies = copies.ok_or_else(|| ApiError::invalid_body(wrong()).with_field("copies"))?;
    app.group
        .require_cluster()
        .map_err(refused)?
        .set_copies(copies)
        .await
        .map_err(|refusal| refused(refusal.into()))?;
    audit(&app, caller, ClusterChanged, (0, format!("copies of each file: {}", word.trim()))).await;
    Ok(StatusCode::NO_CONTENT)
}
