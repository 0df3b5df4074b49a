//! Channels, their members, and the sidebar.

pub mod channels;
mod closed;
pub(crate) mod groups;
pub(crate) mod member_order;
pub(crate) mod members;
pub(crate) mod read_marks;
mod readers;
pub mod retention;
pub(crate) mod sidebar;
pub(crate) mod unread;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(retention::rule))
        .routes(routes!(channels::own, channels::create))
        .routes(routes!(channels::browse))
        .routes(routes!(channels::direct))
        .routes(routes!(channels::one, channels::update))
        .routes(routes!(members::list))
        .routes(routes!(members::put, members::remove))
        .routes(routes!(members::membership))
        .routes(routes!(readers::changes))
        .routes(routes!(readers::restrict_adding))
        .routes(routes!(readers::acknowledge_addition))
        .routes(routes!(read_marks::list))
        .routes(routes!(sidebar::one, sidebar::arrange))
        .routes(routes!(sidebar::unread))
        .routes(routes!(closed::list))
        .routes(routes!(closed::close, closed::reopen))
        .routes(routes!(sidebar::mark_unread, sidebar::forget_unread))
        .routes(routes!(groups::open))
        .routes(routes!(groups::add))
}
