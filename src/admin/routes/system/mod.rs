//! Updates and stored files.

pub(crate) mod released;
pub(crate) mod stored_files;
pub(crate) mod update;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new().routes(routes!(described; stored_files::list)).routes(routes!(described; stored_files::remove))
}

/// The routes of this area that a standby also serves when they change something.
pub(super) fn every_node_router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(described; stored_files::check))
        .routes(routes!(described; update::one, update::begin))
        .routes(routes!(described; update::upload, update::forget))
        .routes(routes!(described; update::look))
        .routes(routes!(described; update::accept))
        .routes(routes!(described; update::back))
}
