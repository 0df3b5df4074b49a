//! Accounts, sign-in, invitations and profiles.

pub(crate) mod account;
pub(crate) mod invites;
pub mod login;
pub mod profiles;
pub(crate) mod statuses;
pub mod two_factor;
pub mod users;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `described`.
pub(super) fn router(described: bool) -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(described; account::me, account::update_me))
        .routes(routes!(described; account::change_password))
        .routes(routes!(described; account::sessions))
        .routes(routes!(described; account::revoke_session))
        .routes(routes!(described; users::list, users::create))
        .routes(routes!(described; users::one, users::update))
        .routes(routes!(described; users::set_password))
        .routes(routes!(described; users::sessions))
        .routes(routes!(described; users::revoke_session))
        .routes(routes!(described; invites::list, invites::create))
        .routes(routes!(described; invites::revoke))
        .routes(routes!(described; invites::check))
        .routes(routes!(described; invites::accept))
        .routes(routes!(described; login::login))
        .routes(routes!(described; account::logout))
        .routes(routes!(described; login::start))
        .routes(routes!(described; login::finish))
        .routes(routes!(described; two_factor::own_way))
        .routes(routes!(described; two_factor::way_of))
        .routes(routes!(described; two_factor::secret))
        .routes(routes!(described; two_factor::enrol))
        .routes(routes!(described; two_factor::new_codes))
        .routes(routes!(described; two_factor::end))
        .routes(routes!(described; two_factor::reset))
        .routes(routes!(described; two_factor::rules, two_factor::update_rules))
        .routes(routes!(described; profiles::one, profiles::update))
        .routes(routes!(described; profiles::rules, profiles::update_rules))
        .routes(routes!(described; statuses::list))
        .routes(routes!(described; statuses::set))
}
