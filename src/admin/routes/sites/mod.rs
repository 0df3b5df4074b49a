//! Sites, their links and zones, and conflicts between them. Auditors may look; owners may change.

mod conflicts;
mod diagnosis;
mod exchange;
mod links;
mod members;
mod shared_ca;
mod takeover;
mod zones;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode};
use holdfast_api::extract::{Admin, bearer};
use holdfast_api::{ApiError, routes};
use holdfast_core::chat::forms;
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{self, Role};
use holdfast_core::sites::commands::{Action, SiteInfo};
use holdfast_core::sites::{self, bit};
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::Caller;
use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;
use crate::overview::sites::{SitesStatus, name_of};
pub(crate) use exchange::VERIFY_PATH;

/// The routes of this area, with their OpenAPI description if `DESCRIBED`.
pub(super) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    OpenApiRouter::new()
        .routes(routes!(members::status, members::init))
        .routes(routes!(members::invite))
        .routes(routes!(members::join))
        .routes(routes!(members::remove))
        .routes(routes!(members::resume))
        .routes(routes!(links::link))
        .routes(routes!(diagnosis::test))
        .routes(routes!(diagnosis::resend))
        .routes(routes!(takeover::lost))
        .routes(routes!(takeover::homes, takeover::set_home))
        .routes(routes!(takeover::drills, takeover::run_drill))
        .routes(routes!(takeover::check_report))
        .routes(routes!(zones::list, zones::update))
        .routes(routes!(exchange::export))
        .routes(routes!(exchange::import))
        .routes(routes!(exchange::verify))
        .routes(routes!(conflicts::list, conflicts::resolve))
}

/// An owner, or the operator on the admin socket.
pub(crate) struct Owner(pub(crate) Caller);

impl FromRequestParts<AdminState> for Owner {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &AdminState) -> Result<Self, ApiError> {
        let Admin(caller) = Admin::from_request_parts(parts, app).await?;
        let user = app.node.projection().row::<rows::User>(Key::User(caller.user()))?;
        if caller.is_operator() || user.is_some_and(|user| user.role() == Role::Owner) {
            Ok(Self(caller))
        } else {
            Err(ApiError::forbidden())
        }
    }
}

fn has_join_ticket(app: &AdminState, headers: &HeaderMap) -> bool {
    bearer(headers).is_some_and(|token| app.sites.is_join_ticket(token))
}

/// The same, or the setup page on which this site has just joined.
pub(crate) struct OwnerOrJoiner(Caller);

impl FromRequestParts<AdminState> for OwnerOrJoiner {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &AdminState) -> Result<Self, ApiError> {
        Ok(Self(if has_join_ticket(app, &parts.headers) {
            Caller::OPERATOR
        } else {
            Owner::from_request_parts(parts, app).await?.0
        }))
    }
}

fn refused(code: RefusalCode) -> ApiError {
    Refusal::from(code).into()
}

fn invalid(field: &'static str, detail: impl Into<String>) -> ApiError {
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "site_setting_invalid", "This value cannot be used.")
        .with_field(field)
        .with_detail(detail)
}

/// The name of a site or zone, normalised like that of a channel.
fn checked_name(field: &'static str, typed: &str) -> Result<String, ApiError> {
    let name = forms::channel_name(typed).ok().filter(|name| !name.contains([',', '，', '、']));
    name.ok_or_else(|| invalid(field, "a name has 1 to 80 characters on one line, and no comma"))
}

fn is_named(name: &str, typed: &str) -> bool {
    forms::channel_name(typed).is_ok_and(|typed| typed.to_lowercase() == name.to_lowercase())
}

/// The site with this name. A removed site's name may have been given to a newer one.
fn find_site(app: &AdminState, typed: &str) -> Result<SiteInfo, ApiError> {
    let (own, all) = (app.sites.own()?, sites::all(app.node.projection())?);
    let names: Vec<&str> =
        all.iter().filter(|site| own.removed & bit(site.number) == 0).map(|site| site.name.as_str()).collect();
    let missing =
        || refused(RefusalCode::SiteNotFound).with_detail(format!("{typed:?} is not one of {}", names.join(", ")));
    all.iter().rfind(|site| is_named(&site.name, typed)).cloned().ok_or_else(missing)
}

/// The same, if it is another site that has not been removed.
fn find_peer(app: &AdminState, typed: &str) -> Result<SiteInfo, ApiError> {
    match (app.sites.own()?, find_site(app, typed)?) {
        (own, site) if own.number == site.number => {
            Err(invalid("site", format!("{} is this site: name the other one", site.name)))
        }
        (own, site) if own.removed & bit(site.number) != 0 => Err(refused(RefusalCode::SiteRemoved)),
        (_, site) => Ok(site),
    }
}

fn find_user(app: &AdminState, typed: &str) -> Result<u64, ApiError> {
    let user = app.names.find(app.node.projection(), typed.trim().trim_start_matches('@'))?;
    Ok(user.ok_or_else(|| refused(RefusalCode::UserNotFound).with_detail(format!("{typed:?}")))?.id)
}

async fn change(app: &AdminState, caller: Caller, action: Action) -> Result<axum::Json<SitesStatus>, ApiError> {
    app.act(caller, action.into()).await?;
    app.look(SitesStatus::of).await.map(axum::Json)
}
