//! The routes of calls.

mod ongoing;
mod settings;

use axum::Router;
use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::{Calls, signalling};

/// The routes below `/api/v1`.
pub fn router<S>(calls: Calls) -> Router<S> {
    Router::from(all::<false>()).route("/calls/ws", axum::routing::get(signalling::upgrade)).with_state(calls)
}

/// Their description, without the WebSocket.
#[must_use]
pub fn openapi() -> utoipa::openapi::OpenApi {
    all::<true>().into_openapi()
}

fn all<const DESCRIBED: bool>() -> OpenApiRouter<Calls> {
    OpenApiRouter::new()
        .routes(routes!(ongoing::list))
        .routes(routes!(ongoing::start))
        .routes(routes!(ongoing::decline))
        .routes(routes!(ongoing::remove_participant))
        .routes(routes!(settings::get, settings::put))
}
