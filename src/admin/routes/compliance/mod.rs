//! Retention, legal holds and the other compliance features.

pub(crate) mod holds;
pub(crate) mod retention;
pub(crate) mod subjects;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(retention::status))
        .routes(routes!(retention::preview))
        .routes(routes!(retention::one, retention::set))
        .routes(routes!(retention::run))
        .routes(routes!(holds::list, holds::place))
        .routes(routes!(holds::extend))
        .routes(routes!(holds::release))
}
