//! Overview, health, logs and support bundles.

pub(crate) mod doctor;
pub(crate) mod health;
pub(crate) mod log_check;
pub(crate) mod logs;
pub(crate) mod overview;
pub(crate) mod statistics;
pub(crate) mod support;
pub(crate) mod work;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(overview::one))
        .routes(routes!(statistics::one))
        .routes(routes!(logs::list))
        .routes(routes!(work::list))
        .routes(routes!(doctor::report))
        .routes(routes!(doctor::configuration))
        .routes(routes!(support::bundle))
}

/// The routes of this area that a standby also serves when they change something.
pub(super) fn every_node_router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new().routes(routes!(log_check::look, log_check::begin))
}
