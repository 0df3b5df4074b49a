//! Settings, directories, email and the audit log.

pub(crate) mod admin_channels;
pub(crate) mod audit;
pub(crate) mod directories;
pub(crate) mod email;
pub(crate) mod people_import;
pub(crate) mod settings;
pub(crate) mod syslog;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;
use audit::export;

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(described; settings::settings, settings::update_settings))
        .routes(routes!(described; audit::list))
        .routes(routes!(described; settings::certificate, settings::install_certificate))
        .routes(routes!(described; settings::status))
        .routes(routes!(described; directories::list, directories::create))
        .routes(routes!(described; directories::update, directories::remove))
        .routes(routes!(described; directories::accounts))
        .routes(routes!(described; directories::test))
        .routes(routes!(described; directories::sync))
        .routes(routes!(described; directories::link))
        .routes(routes!(described; directories::unlink))
        .routes(routes!(described; email::one, email::update))
        .routes(routes!(described; email::test))
        .routes(routes!(described; syslog::settings, syslog::update))
        .routes(routes!(described; syslog::test))
        .routes(routes!(described; people_import::import))
        .routes(routes!(described; admin_channels::list))
        .routes(routes!(described; admin_channels::set_manager))
        .routes(routes!(described; export::whole))
        .routes(routes!(described; settings::own_certificate))
}
