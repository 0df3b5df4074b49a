//! Messages, threads, reactions and search.

pub(crate) mod chat_settings;
pub(crate) mod linked;
pub(crate) mod mentions;
pub(crate) mod messages;
pub(crate) mod pins;
pub(crate) mod reactions;
pub(crate) mod receipts;
pub(crate) mod saved;
pub(crate) mod scheduled;
pub(crate) mod search;
pub(crate) mod threads;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(described; messages::page, messages::send))
        .routes(routes!(described; messages::one, messages::edit, messages::delete))
        .routes(routes!(described; messages::read))
        .routes(routes!(described; messages::typing))
        .routes(routes!(described; search::find))
        .routes(routes!(described; threads::open))
        .routes(routes!(described; threads::list))
        .routes(routes!(described; threads::own))
        .routes(routes!(described; threads::one))
        .routes(routes!(described; threads::follow, threads::unfollow))
        .routes(routes!(described; reactions::list))
        .routes(routes!(described; reactions::add, reactions::remove))
        .routes(routes!(described; pins::list))
        .routes(routes!(described; pins::add, pins::remove))
        .routes(routes!(described; saved::list))
        .routes(routes!(described; saved::add, saved::remove))
        .routes(routes!(described; receipts::list))
        .routes(routes!(described; receipts::confirm))
        .routes(routes!(described; messages::earlier))
        .routes(routes!(described; mentions::list))
        .routes(routes!(described; linked::list))
        .routes(routes!(described; scheduled::drafts))
        .routes(routes!(described; scheduled::save))
        .routes(routes!(described; scheduled::list))
        .routes(routes!(described; scheduled::create))
        .routes(routes!(described; scheduled::remove))
        .routes(routes!(described; chat_settings::one, chat_settings::update))
}
