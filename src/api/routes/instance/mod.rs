//! Server information, presence and the WebSocket.

mod events;
pub(crate) mod server;
pub(crate) mod sites;
pub mod welcome;
pub mod ws;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(server::server))
        .routes(routes!(server::ca))
        .routes(routes!(server::presence))
        .routes(routes!(events::poll))
        .routes(routes!(sites::own_sites))
        .routes(routes!(welcome::one, welcome::update))
}
