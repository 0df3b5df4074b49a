//! Settings, directories, email and the audit log.

pub(crate) mod admin_channels;
pub(crate) mod approvals;
pub(crate) mod audit;
pub(crate) mod directories;
pub(crate) mod directory_links;
pub(crate) mod email;
mod feed;
pub(crate) mod history_export;
mod history_import;
pub(crate) mod people_import;
pub(crate) mod settings;
pub(crate) mod syslog;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;
use audit::export;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(feed::read))
        .routes(routes!(feed::settings, feed::update))
        .routes(routes!(feed::create_token, feed::revoke_token))
        .routes(routes!(feed::test))
        .routes(routes!(settings::settings, settings::update_settings))
        .routes(routes!(audit::list))
        .routes(routes!(approvals::list, approvals::create))
        .routes(routes!(approvals::decide))
        .routes(routes!(approvals::withdraw))
        .routes(routes!(history_export::start))
        .routes(routes!(history_export::status, history_export::delete))
        .routes(routes!(history_export::download))
        .routes(routes!(settings::certificate, settings::install_certificate))
        .routes(routes!(settings::status))
        .routes(routes!(directories::list, directories::create))
        .routes(routes!(directories::update, directories::remove))
        .routes(routes!(directories::accounts))
        .routes(routes!(directories::test))
        .routes(routes!(directories::sync))
        .routes(routes!(directory_links::link))
        .routes(routes!(directory_links::unlink))
        .routes(routes!(email::one, email::update))
        .routes(routes!(email::test))
        .routes(routes!(syslog::settings, syslog::update))
        .routes(routes!(syslog::test))
        .routes(routes!(people_import::import))
        .routes(routes!(people_import::start_import, people_import::import_status, people_import::cancel_import))
        .routes(routes!(people_import::import_result, people_import::forget_import))
        .routes(routes!(history_import::status))
        .routes(routes!(history_import::begin_upload, history_import::remove_upload))
        .routes(routes!(history_import::append))
        .routes(routes!(history_import::start, history_import::cancel))
        .routes(routes!(history_import::finish))
        .routes(routes!(history_import::accounts))
        .routes(routes!(admin_channels::list))
        .routes(routes!(admin_channels::set_manager))
        .routes(routes!(export::whole))
        .routes(routes!(settings::own_certificate))
        .routes(routes!(settings::renew_ca))
}
