//! Accounts, sign-in, invitations and profiles.

pub(crate) mod account;
pub(crate) mod departments;
pub(crate) mod invites;
pub mod login;
pub(crate) mod member_rules;
pub(crate) mod mention_check;
pub mod profiles;
pub(crate) mod staff;
pub(crate) mod statuses;
pub mod two_factor;
pub(crate) mod user_groups;
pub mod users;

use utoipa_axum::router::OpenApiRouter;

use crate::{App, routes};

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(account::me, account::update_me))
        .routes(routes!(account::change_password))
        .routes(routes!(account::note_activity))
        .routes(routes!(account::sessions))
        .routes(routes!(account::revoke_session))
        .routes(routes!(users::list, users::create))
        .routes(routes!(users::one, users::update))
        .routes(routes!(users::set_password))
        .routes(routes!(users::sessions))
        .routes(routes!(users::revoke_session))
        .routes(routes!(invites::list, invites::create))
        .routes(routes!(invites::revoke))
        .routes(routes!(invites::check))
        .routes(routes!(invites::accept))
        .routes(routes!(login::login))
        .routes(routes!(account::logout))
        .routes(routes!(login::start))
        .routes(routes!(login::finish))
        .routes(routes!(two_factor::own_way))
        .routes(routes!(two_factor::way_of))
        .routes(routes!(two_factor::secret))
        .routes(routes!(two_factor::enrol))
        .routes(routes!(two_factor::new_codes))
        .routes(routes!(two_factor::end))
        .routes(routes!(two_factor::reset))
        .routes(routes!(two_factor::rules, two_factor::update_rules))
        .routes(routes!(profiles::one, profiles::update))
        .routes(routes!(profiles::rules, profiles::update_rules))
        .routes(routes!(staff::list))
        .routes(routes!(staff::namesakes))
        .routes(routes!(departments::list, profiles::assign_department))
        .routes(routes!(departments::add_to_channel))
        .routes(routes!(user_groups::list, user_groups::create))
        .routes(routes!(user_groups::update, user_groups::delete))
        .routes(routes!(user_groups::members))
        .routes(routes!(member_rules::get, member_rules::set))
        .routes(routes!(member_rules::preview))
        .routes(routes!(mention_check::check))
        .routes(routes!(statuses::list))
        .routes(routes!(statuses::set))
}
