//! Retention, legal holds and the other compliance features.

pub(crate) mod discovery;
mod duties;
pub(crate) mod erasures;
pub(crate) mod holds;
mod mlps;
pub(crate) mod retention;
pub(crate) mod scrub;
mod session_tickets;
mod sign_in;
pub(crate) mod subjects;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(duties::list))
        .routes(routes!(duties::assign))
        .routes(routes!(duties::set_separation))
        .routes(routes!(duties::request))
        .routes(routes!(sign_in::get, sign_in::update))
        .routes(routes!(sign_in::unlock))
        .routes(routes!(session_tickets::get, session_tickets::update, session_tickets::end))
        .routes(routes!(mlps::report))
        .routes(routes!(mlps::apply))
        .routes(routes!(retention::status))
        .routes(routes!(retention::preview))
        .routes(routes!(retention::one, retention::set))
        .routes(routes!(retention::run))
        .routes(routes!(retention::acknowledge))
        .routes(routes!(scrub::status, scrub::start))
        .routes(routes!(discovery::request))
        .routes(routes!(erasures::list, erasures::request))
        .routes(routes!(erasures::one))
        .routes(routes!(holds::list, holds::place))
        .routes(routes!(holds::extend))
        .routes(routes!(holds::release))
        .routes(routes!(holds::preview_release))
}
