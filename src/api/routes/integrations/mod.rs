//! Webhooks, bots and slash commands.

pub(crate) mod bots;
pub(crate) mod channel_integrations;
pub(crate) mod hooks;
pub(crate) mod outgoing;
pub(crate) mod slash;
pub(crate) mod webhooks;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(described; webhooks::list))
        .routes(routes!(described; webhooks::of_channel, webhooks::create))
        .routes(routes!(described; webhooks::rename, webhooks::end))
        .routes(routes!(described; webhooks::new_address))
        .routes(routes!(described; channel_integrations::of_channel))
        .routes(routes!(described; bots::list, bots::create))
        .routes(routes!(described; bots::new_token_of))
        .routes(routes!(described; bots::end))
        .routes(routes!(described; outgoing::list, outgoing::create))
        .routes(routes!(described; outgoing::update, outgoing::end))
        .routes(routes!(described; outgoing::new_secret_of))
        .routes(routes!(described; outgoing::try_out))
        .routes(routes!(described; outgoing::replay))
        .routes(routes!(described; outgoing::rules, outgoing::update_rules))
        .routes(routes!(described; slash::list, slash::create))
        .routes(routes!(described; slash::update, slash::end))
        .routes(routes!(described; slash::new_secret_of))
        .routes(routes!(described; slash::run))
}
