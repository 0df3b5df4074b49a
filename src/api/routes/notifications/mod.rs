//! Mobile notifications.

pub(crate) mod phones;
pub(crate) mod topics;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(described; phones::own, phones::wish))
        .routes(routes!(described; phones::add))
        .routes(routes!(described; phones::download))
        .routes(routes!(described; phones::list, phones::update))
}
