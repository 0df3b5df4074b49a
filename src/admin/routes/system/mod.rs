//! Updates and stored files.

pub(crate) mod released;
pub(crate) mod stored_files;
pub(crate) mod update;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new().routes(routes!(stored_files::list)).routes(routes!(stored_files::remove))
}

/// The routes of this area that a standby also serves when they change something.
pub(super) fn every_node_router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(stored_files::check))
        .routes(routes!(update::one, update::begin))
        .routes(routes!(update::upload, update::forget))
        .routes(routes!(update::look))
        .routes(routes!(update::accept))
        .routes(routes!(update::back, update::check_back))
}
