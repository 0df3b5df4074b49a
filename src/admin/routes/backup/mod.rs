//! Backups and restores.

pub(crate) mod backup_previews;
pub(crate) mod backup_settings;
pub(crate) mod backups;
pub(crate) mod restores;
pub(crate) mod server_restore;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(described; backups::status))
        .routes(routes!(described; backups::settings, backups::update_settings))
        .routes(routes!(described; backups::put_target, backups::remove_target))
        .routes(routes!(described; backups::test_target))
        .routes(routes!(described; backups::list))
        .routes(routes!(described; backups::drills))
        .routes(routes!(described; backups::drill))
        .routes(routes!(described; backups::pin, backups::unpin))
        .routes(routes!(described; backups::jobs, backups::start))
        .routes(routes!(described; backups::job, backups::cancel))
        .routes(routes!(described; backups::pause))
        .routes(routes!(described; backups::resume))
        .routes(routes!(described; restores::look, restores::begin, restores::cancel))
        .routes(routes!(described; restores::checklist))
        .routes(routes!(described; restores::dismiss_task))
        .routes(routes!(described; backup_previews::schedule))
        .routes(routes!(described; backup_previews::retention))
        .routes(routes!(described; server_restore::look))
        .routes(routes!(described; server_restore::job, server_restore::begin, server_restore::cancel))
}
