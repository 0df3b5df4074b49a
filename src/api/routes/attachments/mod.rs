//! Uploads, files and pictures.

pub mod file_lists;
pub(crate) mod files;
pub(crate) mod pictures;
pub(crate) mod uploads;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(described; uploads::begin))
        .routes(routes!(described; uploads::one, uploads::append, uploads::remove))
        .routes(routes!(described; files::ticket))
        .routes(routes!(described; files::content))
        .routes(routes!(described; files::allowed, files::update))
        .routes(routes!(described; file_lists::of_channel))
        .routes(routes!(described; file_lists::own))
        .routes(routes!(described; file_lists::own_usage))
        .routes(routes!(described; file_lists::usage))
        .routes(routes!(described; pictures::one))
        .routes(routes!(described; pictures::set_of_user, pictures::remove_of_user))
        .routes(routes!(described; pictures::set_of_channel, pictures::remove_of_channel))
}
