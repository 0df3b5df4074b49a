//! Backups and restores.

pub(crate) mod backup_previews;
pub(crate) mod backup_settings;
pub(crate) mod backups;
mod losses;
pub(crate) mod merges;
pub(crate) mod restores;
pub(crate) mod server_restore;

use holdfast_api::routes;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(backups::status))
        .routes(routes!(backups::settings, backups::update_settings))
        .routes(routes!(backups::put_target, backups::remove_target))
        .routes(routes!(backups::test_target))
        .routes(routes!(backups::list))
        .routes(routes!(losses::accept_loss))
        .routes(routes!(losses::confirm_replacement))
        .routes(routes!(backups::drills))
        .routes(routes!(backups::drill))
        .routes(routes!(backups::pin, backups::unpin))
        .routes(routes!(backups::jobs, backups::start))
        .routes(routes!(backups::job, backups::cancel))
        .routes(routes!(backups::pause))
        .routes(routes!(backups::resume))
        .routes(routes!(restores::look, restores::begin, restores::cancel))
        .routes(routes!(merges::job, merges::begin, merges::cancel))
        .routes(routes!(merges::preview))
        .routes(routes!(merges::sources))
        .routes(routes!(restores::checklist))
        .routes(routes!(restores::dismiss_task))
        .routes(routes!(backup_previews::schedule))
        .routes(routes!(backup_previews::retention))
        .routes(routes!(server_restore::look))
        .routes(routes!(server_restore::job, server_restore::begin, server_restore::cancel))
}
