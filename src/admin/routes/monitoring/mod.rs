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

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(described; overview::one))
        .routes(routes!(described; statistics::one))
        .routes(routes!(described; logs::list))
        .routes(routes!(described; work::list))
        .routes(routes!(described; doctor::report))
        .routes(routes!(described; doctor::configuration))
        .routes(routes!(described; support::bundle))
}

/// The routes of this area that a standby also serves when they change something.
pub(super) fn every_node_router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new().routes(routes!(described; log_check::look, log_check::begin))
}
