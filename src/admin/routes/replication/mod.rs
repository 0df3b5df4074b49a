//! The pair, the cluster and conflicts.

pub(crate) mod cluster;
pub(crate) mod conflicts;
mod nodes;
pub(crate) mod pair;
mod placement;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(conflicts::list))
        .routes(routes!(conflicts::one))
        .routes(routes!(conflicts::resolve))
        .routes(routes!(pair::one, pair::update))
        .routes(routes!(nodes::discard_policy))
}

/// The routes of this area that a standby also serves when they change something.
pub(super) fn every_node_router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(pair::invite))
        .routes(routes!(pair::remove))
        .routes(routes!(pair::switchover))
        .routes(routes!(pair::promotion, pair::promote))
        .routes(routes!(pair::rescue))
        .routes(routes!(cluster::status, cluster::create, cluster::dissolve))
        .routes(routes!(cluster::convert))
        .routes(routes!(nodes::invitations, cluster::invite))
        .routes(routes!(nodes::revoke_invitation))
        .routes(routes!(cluster::transfer))
        .routes(routes!(cluster::remove))
        .routes(routes!(placement::set_zone))
        .routes(routes!(placement::prefer_zone))
        .routes(routes!(placement::drain))
        .routes(routes!(placement::set_upstreams))
        .routes(routes!(placement::set_copies))
        .routes(routes!(cluster::recovery_report, cluster::recover))
}
