//! Reports, suspensions and slow mode.

pub(crate) mod reports;
pub(crate) mod suspensions;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(described; reports::report))
        .routes(routes!(described; reports::list))
        .routes(routes!(described; reports::decide))
        .routes(routes!(described; reports::close))
        .routes(routes!(described; reports::news))
        .routes(routes!(described; suspensions::list))
        .routes(routes!(described; suspensions::put, suspensions::end))
        .routes(routes!(described; suspensions::slow_mode))
}
