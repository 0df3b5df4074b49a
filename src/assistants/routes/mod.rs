//! The routes of assistants, help desks and automatic replies.

mod answers;
mod cases;
mod channels;
mod closed_cases;
mod connection;
mod forms;
mod management;
mod personal;
mod streams;

use axum::Router;
use holdfast_api::{ApiError, routes};
use utoipa_axum::router::OpenApiRouter;

use crate::{Assistants, mcp};

type JsonResult<T> = Result<axum::Json<T>, ApiError>;

/// The routes below `/api/v1`. MCP describes itself, so it is not in the OpenAPI document.
pub fn router<S>(service: Assistants) -> Router<S> {
    Router::from(all::<false>()).route("/mcp", axum::routing::post(mcp::post)).with_state(service)
}

/// Their description.
#[must_use]
pub fn openapi() -> utoipa::openapi::OpenApi {
    all::<true>().into_openapi()
}

fn all<const DESCRIBED: bool>() -> OpenApiRouter<Assistants> {
    OpenApiRouter::new()
        .routes(routes!(connection::get, connection::put))
        .routes(routes!(connection::list_models))
        .routes(routes!(connection::test))
        .routes(routes!(management::list_assistants, management::create_assistant))
        .routes(routes!(management::update_assistant))
        .routes(routes!(management::list_desks, management::create_desk))
        .routes(routes!(management::update_desk))
        .routes(routes!(personal::overview))
        .routes(routes!(personal::get_away, personal::put_away))
        .routes(routes!(channels::get_ai, channels::put_ai))
        .routes(routes!(channels::get_keywords, channels::put_keywords))
        .routes(routes!(answers::list))
        .routes(routes!(answers::get, answers::stop))
        .routes(routes!(answers::sources))
        .routes(routes!(streams::summarise))
        .routes(routes!(streams::translate))
        .routes(routes!(streams::suggest))
        .routes(routes!(cases::open))
        .routes(routes!(cases::list))
        .routes(routes!(cases::get))
        .routes(routes!(cases::act))
        .routes(routes!(cases::assign))
        .routes(routes!(cases::staff))
        .routes(routes!(closed_cases::list))
        .routes(routes!(closed_cases::messages))
}
