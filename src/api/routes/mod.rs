//! The routes, one file per kind of record.

mod account;
mod admin;
mod admin_channels;
mod audit;
mod backup_previews;
mod backup_settings;
mod backups;
mod bots;
mod cards;
mod channels;
mod conflicts;
mod directories;
mod factors;
mod figures;
mod file_lists;
mod files;
mod groups;
mod health;
mod hooks;
mod integrations;
mod invites;
mod linked;
mod login;
mod mail;
mod member_order;
mod members;
mod messages;
mod outgoing;
mod overview;
mod pair;
mod people_import;
mod phones;
mod pictures;
mod pins;
mod reactions;
mod released;
mod reports;
mod restores;
mod saved;
mod search;
mod server;
mod server_restore;
mod setup;
mod setup_restore;
mod sidebar;
mod slash;
mod statuses;
mod stored_files;
mod suspensions;
mod syslog;
mod topics;
mod unread;
mod update;
mod uploads;
mod users;
mod webhooks;
mod welcome;
mod ws;

mod doctor;
mod habits;
mod log_check;
mod logs;
mod mentions;
mod planned;
mod read_marks;
mod receipts;
mod support;
mod threads;
mod work;

use std::sync::LazyLock;

use axum::Router;
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, get, post};
use bytes::Bytes;
use utoipa::Path as _;
use utoipa::openapi::{HttpMethod, Paths};
use utoipa_axum::router::{OpenApiRouter, UtoipaMethodRouter};

pub(super) use hooks::PLACE as HOOKS;
pub(super) use released::released;

use super::{ApiError, App};
use audit::export;

/// Where each upload is, below its id.
pub(super) const UPLOADS: &str = "/api/v1/files/uploads/";

/// The handlers of one path, with their description or, where `DESCRIBED` is false, without.
macro_rules! routes {
    ($($file:ident::$handler:ident),+) => {
        if DESCRIBED {
            utoipa_axum::routes!($($file::$handler),+)
        } else {
            let mut bare = UtoipaMethodRouter::default();
            $(utoipa_axum::paste! {
                let method = note(&mut bare.1, $file::[<__path_ $handler>]::path(), $file::[<__path_ $handler>]::methods());
                bare.2 = bare.2.on(method, $file::$handler);
            })+
            bare
        }
    };
}

/// Notes the path of a handler, and gives its method.
fn note(paths: &mut Paths, path: String, methods: Vec<HttpMethod>) -> MethodFilter {
    paths.paths.entry(path).or_default();
    methods
        .iter()
        .map(utoipa_axum::PathItemExt::to_method_filter)
        .reduce(MethodFilter::or)
        .expect("a handler has a method")
}

/// Everything below `/api/v1` that OpenAPI describes.
pub(super) fn all<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    of_the_active::<DESCRIBED>()
        .merge(of_every_node::<DESCRIBED>())
        .merge(of_overview::<DESCRIBED>())
        .merge(of_the_server_itself::<DESCRIBED>())
}

/// How it stands and how it was: each node answers from what it knows.
fn of_overview<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(overview::one)).routes(routes!(figures::one))
}

/// Whether a node that is not active answers this route also where it changes something. `path` is the matched one.
pub(super) fn is_of_every_node(path: &str) -> bool {
    static PATHS: LazyLock<Vec<String>> = LazyLock::new(|| {
        let described = of_every_node::<false>().into_openapi().paths.paths;
        described.into_keys().map(|path| format!("/api/v1{path}")).collect()
    });
    PATHS.iter().any(|known| known == path)
}

/// Routes that a standby answers whole: an admin must be able to talk to it about the pair itself, and about what each node has of its own.
fn of_every_node<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(pair::invite))
        .routes(routes!(pair::remove))
        .routes(routes!(pair::switchover))
        .routes(routes!(pair::promotion, pair::promote))
        .routes(routes!(pair::rescue))
        .routes(routes!(log_check::look, log_check::begin))
        .routes(routes!(stored_files::check))
        .merge(of_updates::<DESCRIBED>())
}

/// Each machine of a pair gets the new version by itself.
fn of_updates<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(update::one, update::begin))
        .routes(routes!(update::upload, update::forget))
        .routes(routes!(update::look))
        .routes(routes!(update::accept))
        .routes(routes!(update::back))
}

/// All others: a node that is not active answers what only reads, from what it has.
fn of_the_active<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(server::server))
        .routes(routes!(server::ca))
        .routes(routes!(setup::set_up))
        .routes(routes!(setup::check))
        .routes(routes!(setup::address))
        .routes(routes!(setup_restore::look))
        .routes(routes!(setup_restore::begin))
        .routes(routes!(setup_restore::job))
        .routes(routes!(setup_restore::cancel))
        .merge(of_signing_in::<DESCRIBED>())
        .routes(routes!(account::me, account::update_me))
        .routes(routes!(account::change_password))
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
        .routes(routes!(channels::own, channels::create))
        .routes(routes!(channels::browse))
        .routes(routes!(channels::direct))
        .routes(routes!(channels::one, channels::update))
        .routes(routes!(members::list))
        .routes(routes!(members::put, members::remove))
        .routes(routes!(members::membership))
        .routes(routes!(messages::page, messages::send))
        .routes(routes!(messages::one, messages::edit, messages::delete))
        .routes(routes!(messages::read))
        .routes(routes!(messages::typing))
        .merge(of_threads::<DESCRIBED>())
        .routes(routes!(server::presence))
        .routes(routes!(search::find))
        .routes(routes!(admin::settings, admin::update_settings))
        .routes(routes!(welcome::one, welcome::update))
        .routes(routes!(audit::list))
        .routes(routes!(admin::certificate, admin::install_certificate))
        .routes(routes!(admin::status))
        .routes(routes!(conflicts::list))
        .routes(routes!(conflicts::one))
        .routes(routes!(conflicts::resolve))
        .merge(of_restores::<DESCRIBED>())
        .routes(routes!(pair::one, pair::update))
        .routes(routes!(backups::status))
        .routes(routes!(backups::settings, backups::update_settings))
        .routes(routes!(backups::put_target, backups::remove_target))
        .routes(routes!(backups::test_target))
        .routes(routes!(backups::list))
        .routes(routes!(backups::drills))
        .routes(routes!(backups::drill))
        .routes(routes!(backups::pin, backups::unpin))
        .routes(routes!(backups::jobs, backups::start))
        .routes(routes!(backups::job, backups::cancel))
        .routes(routes!(backups::pause))
        .routes(routes!(backups::resume))
        .merge(of_files::<DESCRIBED>())
        .merge(of_webhooks::<DESCRIBED>())
        .merge(on_messages::<DESCRIBED>())
        .merge(of_people::<DESCRIBED>())
        .merge(of_notices::<DESCRIBED>())
        .merge(of_moderation::<DESCRIBED>())
        .merge(ahead_and_back::<DESCRIBED>())
        .merge(many_at_once::<DESCRIBED>())
}

/// Restoring messages, and the checklist after a whole restore.
fn of_restores<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(restores::look, restores::begin, restores::cancel))
        .routes(routes!(restores::checklist))
        .routes(routes!(restores::dismiss_task))
}

/// The ways in: passwords, directories, the second factor.
fn of_signing_in<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(login::login))
        .routes(routes!(account::logout))
        .routes(routes!(login::start))
        .routes(routes!(login::finish))
        .routes(routes!(factors::own_way))
        .routes(routes!(factors::way_of))
        .routes(routes!(factors::secret))
        .routes(routes!(factors::enrol))
        .routes(routes!(factors::new_codes))
        .routes(routes!(factors::end))
        .routes(routes!(factors::reset))
        .routes(routes!(factors::rules, factors::update_rules))
        .routes(routes!(directories::list, directories::create))
        .routes(routes!(directories::update, directories::remove))
        .routes(routes!(directories::accounts))
        .routes(routes!(directories::test))
        .routes(routes!(directories::sync))
        .routes(routes!(directories::link))
        .routes(routes!(directories::unlink))
}

/// Phones and mail.
fn of_notices<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(phones::own, phones::wish))
        .routes(routes!(phones::add))
        .routes(routes!(phones::download))
        .routes(routes!(phones::list, phones::update))
        .routes(routes!(mail::one, mail::update))
        .routes(routes!(mail::test))
        .routes(routes!(syslog::settings, syslog::update))
        .routes(routes!(syslog::test))
}

/// Answers to messages.
fn of_threads<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(threads::open))
        .routes(routes!(threads::list))
        .routes(routes!(threads::own))
        .routes(routes!(threads::one))
        .routes(routes!(threads::follow, threads::unfollow))
}

/// Files of messages, and pictures of people and channels.
fn of_files<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(uploads::begin))
        .routes(routes!(uploads::one, uploads::append, uploads::remove))
        .routes(routes!(files::ticket))
        .routes(routes!(files::content))
        .routes(routes!(files::allowed, files::update))
        .routes(routes!(file_lists::of_channel))
        .routes(routes!(file_lists::own))
        .routes(routes!(file_lists::own_usage))
        .routes(routes!(file_lists::usage))
        .routes(routes!(stored_files::list))
        .routes(routes!(stored_files::remove))
        .routes(routes!(pictures::one))
        .routes(routes!(pictures::set_of_user, pictures::remove_of_user))
        .routes(routes!(pictures::set_of_channel, pictures::remove_of_channel))
}

/// Addresses by which programs write.
fn of_webhooks<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(webhooks::list))
        .routes(routes!(webhooks::of_channel, webhooks::create))
        .routes(routes!(webhooks::rename, webhooks::end))
        .routes(routes!(webhooks::new_address))
        .routes(routes!(integrations::of_channel))
        .routes(routes!(bots::list, bots::create))
        .routes(routes!(bots::new_token_of))
        .routes(routes!(bots::end))
        .merge(of_programs::<DESCRIBED>())
}

/// What programs are told, and asked.
fn of_programs<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(outgoing::list, outgoing::create))
        .routes(routes!(outgoing::update, outgoing::end))
        .routes(routes!(outgoing::new_secret_of))
        .routes(routes!(outgoing::try_out))
        .routes(routes!(outgoing::replay))
        .routes(routes!(outgoing::rules, outgoing::update_rules))
        .routes(routes!(slash::list, slash::create))
        .routes(routes!(slash::update, slash::end))
        .routes(routes!(slash::new_secret_of))
        .routes(routes!(slash::run))
}

/// What people put on messages.
fn on_messages<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(reactions::list))
        .routes(routes!(reactions::add, reactions::remove))
        .routes(routes!(pins::list))
        .routes(routes!(pins::add, pins::remove))
        .routes(routes!(saved::list))
        .routes(routes!(saved::add, saved::remove))
        .routes(routes!(receipts::list))
        .routes(routes!(receipts::confirm))
        .routes(routes!(messages::earlier))
        .routes(routes!(mentions::list))
        .routes(routes!(linked::list))
        .routes(routes!(planned::drafts))
        .routes(routes!(planned::save))
        .routes(routes!(planned::list))
        .routes(routes!(planned::create))
        .routes(routes!(planned::remove))
        .routes(routes!(read_marks::list))
        .routes(routes!(habits::one, habits::update))
}

/// What people say of themselves.
fn of_people<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(cards::one, cards::update))
        .routes(routes!(cards::rules, cards::update_rules))
        .routes(routes!(statuses::list))
        .routes(routes!(statuses::set))
        .routes(routes!(sidebar::one, sidebar::arrange))
        .routes(routes!(sidebar::unread))
        .routes(routes!(sidebar::mark_unread, sidebar::forget_unread))
}

/// Conversations of several people, and what keeps conversations decent.
fn of_moderation<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(groups::open))
        .routes(routes!(reports::report))
        .routes(routes!(reports::list))
        .routes(routes!(reports::decide))
        .routes(routes!(reports::close))
        .routes(routes!(reports::news))
        .routes(routes!(suspensions::list))
        .routes(routes!(suspensions::put, suspensions::end))
        .routes(routes!(suspensions::slow_mode))
}

/// Many people at once, channels as administrators see them, the whole trail.
fn many_at_once<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(people_import::import))
        .routes(routes!(admin_channels::list))
        .routes(routes!(admin_channels::set_manager))
        .routes(routes!(export::whole))
}

/// Looking ahead at what settings of the backups would do, and ways back: to an earlier moment, to the own certificate.
fn ahead_and_back<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(backup_previews::schedule))
        .routes(routes!(backup_previews::retention))
        .routes(routes!(server_restore::look))
        .routes(routes!(server_restore::job, server_restore::begin, server_restore::cancel))
        .routes(routes!(admin::own_certificate))
}

/// What a server tells of itself.
fn of_the_server_itself<const DESCRIBED: bool>() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(logs::list))
        .routes(routes!(work::list))
        .routes(routes!(doctor::report))
        .routes(routes!(doctor::configuration))
        .routes(routes!(support::bundle))
}

/// What OpenAPI does not describe: the document itself, the WebSocket, what programs post, where phones listen, health and metrics.
pub(super) fn plain(document: Bytes) -> Router<App> {
    let shown = document.clone();
    let serve = async move || ([(header::CONTENT_TYPE, "application/json")], document.clone());
    Router::new()
        .route("/api/v1/openapi.json", get(serve))
        .route("/api/v1/ws", get(ws::upgrade))
        .route(hooks::ROUTE, post(hooks::post).layer(DefaultBodyLimit::disable()))
        .route(topics::ROUTE, get(topics::subscribe))
        .route("/api/docs", get(async move || crate::web::api_docs(&shown)))
        .route("/healthz", get(health::healthz))
        .route("/readyz", get(health::readyz))
        .route("/metrics", get(health::metrics))
}

/// No such path: JSON below `/api`, else the web client, whose own router knows what to show.
pub(super) async fn fallback(State(app): State<App>, request: Request) -> Response {
    let path = request.uri().path();
    if path == "/api" || path.starts_with("/api/") {
        return ApiError::not_found().into_response();
    }
    crate::web::serve(request.method(), path, (request.headers(), &app.face.nodes()))
}

/// No such path on the admin socket.
pub(super) async fn no_such_path() -> ApiError {
    ApiError::not_found()
}

/// The path is there, the method is not.
pub(super) async fn method_not_allowed() -> ApiError {
    ApiError::new(StatusCode::METHOD_NOT_ALLOWED, "method_not_allowed", "Method not allowed.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_standby_carries_out_what_is_about_the_pair_or_its_own_log_and_nothing_else() {
        let all = all::<false>().into_openapi().paths.paths.into_keys().map(|path| format!("/api/v1{path}"));
        let answered: Vec<String> = all.filter(|path| is_of_every_node(path)).collect();
        let own = [
            "files/check",
            "log/check",
            "pair/invitations",
            "pair/members/{number}",
            "pair/promotion",
            "pair/switchover",
        ];
        let updates = ["update", "update/accept", "update/back", "update/bundle", "update/look"];
        let own = own.into_iter().chain(updates).map(|path| format!("/api/v1/admin/{path}"));
        assert_eq!(answered, own.chain(["/api/v1/promotion".to_owned()]).collect::<Vec<_>>());
    }
}
