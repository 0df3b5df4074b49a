//! The pair and its conflicts.

pub(crate) mod conflicts;
pub(crate) mod pair;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(described; conflicts::list))
        .routes(routes!(described; conflicts::one))
        .routes(routes!(described; conflicts::resolve))
        .routes(routes!(described; pair::one, pair::update))
}

/// The routes of this area that a standby also serves when they change something.
pub(super) fn every_node_router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(described; pair::invite))
        .routes(routes!(described; pair::remove))
        .routes(routes!(described; pair::switchover))
        .routes(routes!(described; pair::promotion, pair::promote))
        .routes(routes!(described; pair::rescue))
}
