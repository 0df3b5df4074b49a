//! First-run set-up.

pub(crate) mod setup;
pub(crate) mod setup_join;
pub(crate) mod setup_restore;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(setup::set_up))
        .routes(routes!(setup::check))
        .routes(routes!(setup::address))
        .routes(routes!(setup_join::preview_join))
        .routes(routes!(setup_join::join_pair))
        .routes(routes!(setup_restore::look))
        .routes(routes!(setup_restore::begin))
        .routes(routes!(setup_restore::job))
        .routes(routes!(setup_restore::cancel))
}
