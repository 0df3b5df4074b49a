//! Server information, presence and the WebSocket.

pub(crate) mod server;
pub mod welcome;
pub(crate) mod ws;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(described; server::server))
        .routes(routes!(described; server::ca))
        .routes(routes!(described; server::presence))
        .routes(routes!(described; welcome::one, welcome::update))
}
