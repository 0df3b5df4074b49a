//! Reports, suspensions and slow mode.

pub(crate) mod reports;
pub(crate) mod suspensions;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(reports::report))
        .routes(routes!(reports::list))
        .routes(routes!(reports::decide))
        .routes(routes!(reports::close))
        .routes(routes!(reports::news))
        .routes(routes!(suspensions::list))
        .routes(routes!(suspensions::put, suspensions::end))
        .routes(routes!(suspensions::slow_mode))
}
