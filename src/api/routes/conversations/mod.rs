//! Channels, their members, and the sidebar.

pub mod channels;
pub(crate) mod groups;
pub(crate) mod member_order;
pub(crate) mod members;
pub(crate) mod read_marks;
pub(crate) mod sidebar;
pub(crate) mod unread;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(described; channels::own, channels::create))
        .routes(routes!(described; channels::browse))
        .routes(routes!(described; channels::direct))
        .routes(routes!(described; channels::one, channels::update))
        .routes(routes!(described; members::list))
        .routes(routes!(described; members::put, members::remove))
        .routes(routes!(described; members::membership))
        .routes(routes!(described; read_marks::list))
        .routes(routes!(described; sidebar::one, sidebar::arrange))
        .routes(routes!(described; sidebar::unread))
        .routes(routes!(described; sidebar::mark_unread, sidebar::forget_unread))
        .routes(routes!(described; groups::open))
}
