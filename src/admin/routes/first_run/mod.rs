//! First-run set-up.

pub(crate) mod setup;
pub(crate) mod setup_restore;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(described; setup::set_up))
        .routes(routes!(described; setup::check))
        .routes(routes!(described; setup::address))
        .routes(routes!(described; setup_restore::look))
        .routes(routes!(described; setup_restore::begin))
        .routes(routes!(described; setup_restore::job))
        .routes(routes!(described; setup_restore::cancel))
}
