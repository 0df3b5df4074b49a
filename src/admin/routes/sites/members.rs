//! Lists, creates, invites, joins, resumes and removes sites.

use axum::Extension;
use axum::extract::State;
use holdfast_api::extract::{Auditor, ClientAddress, Json};
use holdfast_api::{ApiError, AtMachine, Problem};
use holdfast_core::chat::users;
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::sites::commands::{Action, Init, Invite, SiteInfo};
use holdfast_core::sites::row::SiteKeys;
use holdfast_core::sites::{self, zones};
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::Caller;
use holdfast_sites::{invitation, keys};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{Owner, SitesStatus, change, checked_name, find_site, invalid, shared_ca};
use crate::AdminState;
use crate::limits::{SITE_INVITE_ATTEMPTS_MAX, SITE_INVITE_RETRY};

/// This site, the other sites and the links to them.
#[utoipa::path(get, path = "/admin/sites", tag = "sites", security(("bearer" = [])),
    responses((status = 200, body = SitesStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn status(
    State(app): State<AdminState>,
    headers: axum::http::HeaderMap,
    auditor: Result<Auditor, ApiError>,
) -> Result<axum::Json<SitesStatus>, ApiError> {
    if !super::has_join_ticket(&app, &headers) {
        auditor?;
    }
    app.look(SitesStatus::of).await.map(axum::Json)
}

/// Names a site.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteRequest {
    /// Its name.
    pub(super) site: String,
}

/// Makes this installation the first site. Existing data is indexed in the background.
#[utoipa::path(post, path = "/admin/sites", tag = "sites", request_body = SiteRequest, security(("bearer" = [])),
    responses((status = 200, body = SitesStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn init(
    State(app): State<AdminState>,
    Owner(caller): Owner,
    Json(request): Json<SiteRequest>,
) -> Result<axum::Json<SitesStatus>, ApiError> {
    let mut site = SiteInfo { name: checked_name("site", &request.site)?, ..SiteInfo::default() };
    let keys = keys::generate(&mut site, None)?;
    change(&app, caller, Action::Init(Init { site, keys })).await
}

/// A site to invite.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteInviteRequest {
    /// Its name.
    site: String,
    /// It holds only the zones that name it, and may send only what its own users do.
    #[serde(default)]
    branch: bool,
    /// Zones to add it to. A new zone also has this site or, for a branch, all trusted sites.
    #[serde(default)]
    zones: Vec<String>,
    /// Rebuilds the lost site of this name: removes it, and gives the new one its zones, home users and this site's link.
    #[serde(default)]
    replace: bool,
}

/// What the new site needs to join. The server keeps neither.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteInvitation {
    /// The site's keys, encrypted.
    invitation: String,
    /// Decrypts them.
    passphrase: String,
}

/// Adds a site, and returns its invitation.
#[utoipa::path(post, path = "/admin/sites/invitations", tag = "sites", request_body = SiteInviteRequest, security(("bearer" = [])),
    responses((status = 200, body = SiteInvitation), (status = "4XX", body = Problem)))]
pub(crate) async fn invite(
    State(app): State<AdminState>,
    Owner(caller): Owner,
    Json(request): Json<SiteInviteRequest>,
) -> Result<axum::Json<SiteInvitation>, ApiError> {
    let mut attempts = 1;
    loop {
        match invite_as_next(&app, caller, &request).await {
            // Another invitation has taken the number, perhaps on another node.
            Err(error) if error.code() == RefusalCode::StaleVersion.as_str() && attempts < SITE_INVITE_ATTEMPTS_MAX => {
                tokio::time::sleep(SITE_INVITE_RETRY).await;
                attempts += 1;
            }
            result => return result.map(axum::Json),
        }
    }
}

/// Adds a site under the next number that this node knows to be free.
async fn invite_as_next(
    app: &AdminState,
    caller: Caller,
    request: &SiteInviteRequest,
) -> Result<SiteInvitation, ApiError> {
    let (own, view) = (app.sites.own()?, app.node.projection());
    let (number, name) = (sites::next_number(&own), checked_name("site", &request.site)?);
    let mut site = SiteInfo { number, name, branch: request.branch, ..SiteInfo::default() };
    let replaced = request.replace.then(|| super::find_peer(app, &request.site)).transpose()?;
    let replaces = replaced.as_ref().map(|old| old.number);
    if let Some(old) = replaced {
        if sites::takeover::successor(view, old.number)?.is_none() {
            return Err(invalid(
                "replace",
                format!("replacing removes {} permanently, so mark it as lost first", old.name),
            ));
        }
        (site.name, site.branch) = (old.name, old.branch);
    }
    let keys = keys::generate(&mut site, view.row::<SiteKeys>(Key::SiteKeys)?.map(|keys| keys.organisation.clone()))?;
    let zones = request.zones.iter().map(|typed| super::zones::name(view, typed)).collect::<Result<Vec<_>, _>>()?;
    if zones.iter().any(String::is_empty) {
        return Err(invalid("zones", super::zones::DEFAULT_IS_FIXED));
    }
    let ca = shared_ca::export(app, &site).await?;
    app.act(caller, Action::Invite(Invite { site, zones, replaces }).into()).await?;
    // The invitation cannot be made again, so it is returned in any case.
    if let Some(old) = replaces
        && let Err(error) = app.sites.publish_replacement(old, number).await
    {
        tracing::warn!(code = error.code(), "the other sites were not told to keep their links to the rebuilt site");
    }
    let sealed = app
        .look(move |app| invitation::seal_with_ca(&sites::invitation(app.node.projection(), &own, number, keys)?, ca))
        .await?;
    Ok(SiteInvitation { invitation: sealed.text, passphrase: sealed.passphrase })
}

/// An invitation for this server.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteJoinRequest {
    /// The setup code or the token of the setup link. Not needed on the admin socket.
    #[serde(default)]
    token: String,
    /// The text of the invitation.
    invitation: String,
    /// Its passphrase.
    passphrase: String,
    /// The first link. Nobody can sign in to set it before the accounts have arrived.
    link: Option<super::links::SiteLinkRequest>,
}

/// A site that has just joined.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteJoined {
    #[serde(flatten)]
    status: SitesStatus,
    /// A bearer token for the status, `link`, `test` and `import`, until the site has caught up or the server restarts.
    ticket: String,
}

/// Makes a server that has not been set up a site.
#[utoipa::path(post, path = "/setup/site", tag = "sites", request_body = SiteJoinRequest,
    responses((status = 200, body = SiteJoined), (status = "4XX", body = Problem)))]
pub(crate) async fn join(
    State(app): State<AdminState>,
    at_machine: Option<Extension<AtMachine>>,
    ClientAddress(client): ClientAddress,
    Json(request): Json<SiteJoinRequest>,
) -> Result<axum::Json<SiteJoined>, ApiError> {
    if at_machine.is_none() {
        app.setup.check_from(&request.token, client)?;
    }
    let checked = app.look(move |_| {
        let (join, ca) = invitation::open_with_ca(&request.invitation, &request.passphrase)?;
        let link = request.link.map(|link| {
            let site = join.others().rfind(|site| super::is_named(&site.name, &link.site));
            link.action(site.ok_or_else(|| invalid("link", "the invitation names no such site"))?.number, None)
        });
        Ok((link.transpose()?, join, ca))
    });
    let (link, join, ca) = checked.await?;
    let joined = change(&app, Caller::OPERATOR, Action::Join(join)).await?;
    app.setup.consume()?;
    if let Some(ca) = ca {
        shared_ca::adopt(&app, ca, at_machine.is_none()).await?;
    }
    let axum::Json(status) = if let Some(link) = link { change(&app, Caller::OPERATOR, link).await? } else { joined };
    Ok(axum::Json(SiteJoined { status, ticket: app.sites.new_join_ticket()? }))
}

/// What a removed site has held.
#[derive(Serialize, ToSchema)]
pub(crate) struct SiteRemoval {
    /// The users whose password hashes and two-factor secrets it may hold by their current zone.
    users: Vec<String>,
    /// The zones that have no trusted site left. Their users and channels need another one.
    orphaned_zones: Vec<String>,
}

/// Removes a site permanently. What it has passed on stays.
#[utoipa::path(post, path = "/admin/sites/remove", tag = "sites", request_body = SiteRequest, security(("bearer" = [])),
    responses((status = 200, body = SiteRemoval), (status = "4XX", body = Problem)))]
pub(crate) async fn remove(
    State(app): State<AdminState>,
    Owner(caller): Owner,
    Json(request): Json<SiteRequest>,
) -> Result<axum::Json<SiteRemoval>, ApiError> {
    let number = find_site(&app, &request.site)?.number;
    app.act(caller, Action::Remove(number).into()).await?;
    app.look(move |app| {
        let (own, view, mut users) = (app.sites.own()?, app.node.projection(), Vec::new());
        for user in users::all(view)? {
            users.extend(zones::may_hold(view, &own, number, user.id)?.then(|| user.username.clone()));
        }
        let orphaned = zones::all(view)?.into_iter().filter(|zone| zone.sites & !own.removed & !own.branches == 0);
        Ok(axum::Json(SiteRemoval { users, orphaned_zones: orphaned.map(|zone| zone.name).collect() }))
    })
    .await
}

/// How a restored site resumes.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteResumeRequest {
    /// Admits all users before the site has caught up.
    #[serde(default)]
    admit_all: bool,
    /// Branches to take everything from once, including changes that a branch may not make.
    #[serde(default)]
    recover_from: Vec<String>,
}

/// Opens the links of a site that was restored from a backup.
#[utoipa::path(post, path = "/admin/sites/resume", tag = "sites", request_body = SiteResumeRequest, security(("bearer" = [])),
    responses((status = 200, body = SitesStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn resume(
    State(app): State<AdminState>,
    Owner(caller): Owner,
    Json(request): Json<SiteResumeRequest>,
) -> Result<axum::Json<SitesStatus>, ApiError> {
    let branches = request.recover_from.iter().map(|name| find_site(&app, name)).collect::<Result<Vec<_>, _>>()?;
    if let Some(site) = branches.iter().find(|site| !site.branch) {
        return Err(invalid(
            "recover_from",
            format!("{} is a trusted site, which sends everything back by itself", site.name),
        ));
    }
    for branch in branches {
        app.act(caller, Action::Recover(branch.number).into()).await?;
    }
    change(&app, caller, Action::Resume(request.admit_all)).await
}
