//! Legal holds.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::disclosures::{self, Disclosure};
use holdfast_api::extract::{Admin, Json, Place};
use holdfast_api::routes::conversations::channels::refused;
use holdfast_api::{ApiError, App, Problem, expect_reply};
use holdfast_base::clock::now_ms;
use holdfast_compliance::retention::Interruptible;
use holdfast_compliance::retention::preview::DiscardPreview;
use holdfast_core::chat::{Reply, senders};
use holdfast_core::compliance::row::ApprovalSubject;
use holdfast_core::compliance::terms::Terms;
use holdfast_core::erasure;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::retention::commands::{Action, HoldOrder};
use holdfast_core::retention::row::{Hold, HoldNote};
use holdfast_core::retention::{self, holds};
use holdfast_core::security::admin_requests::{self, Part};
use holdfast_core::sites::{self, Read, profile};
use holdfast_core::text;
use holdfast_core::view::{View, ViewExt};
use holdfast_services::actions::Caller;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::subjects;
use crate::routes::organisation::approvals::{self, Approval};

/// A channel, a person or a hold.
#[derive(Serialize, ToSchema)]
pub(crate) struct HoldSubject {
    /// Its ID.
    id: String,
    /// Empty for a private conversation that the caller is not in, and if this site does not know it.
    name: String,
}

impl HoldSubject {
    pub(crate) fn of_hold(view: &dyn View, id: u64) -> Read<Self> {
        Ok(Self { id: id.to_string(), name: view.row::<HoldNote>(Key::HoldNote(id))?.unwrap_or_default().name.clone() })
    }
}

/// Whether a site has a hold.
#[derive(Serialize, ToSchema)]
pub(crate) struct HoldSite {
    /// The site's name.
    name: String,
    /// Since when it has had the hold in its current form, in Unix milliseconds. Null: not confirmed.
    #[schema(required = true)]
    since_ms: Option<u64>,
}

/// A legal hold. Times are Unix milliseconds.
#[derive(Serialize, ToSchema)]
pub(crate) struct LegalHold {
    /// Its ID.
    id: String,
    /// The name of the matter. Empty at a branch.
    name: String,
    /// Why it was placed.
    reason: String,
    /// Who placed it; empty for the operator.
    officer_name: String,
    /// When that was.
    placed_ms: u64,
    /// Its conversations.
    channels: Vec<HoldSubject>,
    /// Its people.
    users: Vec<HoldSubject>,
    /// It covers messages from this time on.
    #[schema(required = true)]
    from_ms: Option<u64>,
    /// It covers messages before this time.
    #[schema(required = true)]
    until_ms: Option<u64>,
    /// When it was released.
    #[schema(required = true)]
    released_ms: Option<u64>,
    /// The sites, while it is active.
    sites: Vec<HoldSite>,
}

fn hold_sites(view: &dyn View, id: u64, hold: &Hold) -> Read<Vec<HoldSite>> {
    let Some(own) = sites::own(view)?.filter(|_| !hold.released) else { return Ok(Vec::new()) };
    let mut found = Vec::new();
    for site in sites::all(view)?.into_iter().filter(|site| own.removed & sites::bit(site.number) == 0) {
        let reported = profile::of(view, site.number)?.retention.unwrap_or_default().holds;
        let reported = reported.iter().find(|(other, changed_ms, _)| (*other, *changed_ms) == (id, hold.changed_ms));
        let since_ms =
            if site.number == own.number { Some(holds::seen_ms(view, id)?) } else { reported.map(|one| one.2) };
        found.push(HoldSite { name: site.name, since_ms });
    }
    Ok(found)
}

/// An active hold keeps naming an erased person, with the username by which their evidence is requested.
fn held_name(view: &dyn View, hold: &Hold, id: u64) -> Read<String> {
    let user = UserId(id);
    if !hold.released
        && erasure::is_erased(view, user)?
        && let Some(former) = erasure::identified(view, user)?
    {
        return Ok(format!("{} ({})", former.display_name, erasure::username(user)));
    }
    subjects::full_name(view, id)
}

impl LegalHold {
    fn of(view: &dyn View, id: u64, hold: &Hold, caller: Caller) -> Read<Self> {
        let viewer = disclosures::viewer(caller);
        let note = view.row::<HoldNote>(Key::HoldNote(id))?.unwrap_or_default();
        let channel =
            |id: &u64| Ok(HoldSubject { id: id.to_string(), name: subjects::channel_name(view, *id, viewer)? });
        let user = |id: &u64| Ok(HoldSubject { id: id.to_string(), name: held_name(view, hold, *id)? });
        Ok(Self {
            id: id.to_string(),
            name: note.name.clone(),
            reason: note.reason.clone(),
            officer_name: senders::name(view, UserId(note.officer))?,
            placed_ms: if note.placed_ms > 0 { note.placed_ms } else { hold.changed_ms },
            channels: hold.channels.iter().map(channel).collect::<Read<_>>()?,
            users: hold.users.iter().map(user).collect::<Read<_>>()?,
            from_ms: Some(hold.from_ms).filter(|ms| *ms > 0),
            until_ms: Some(hold.until_ms).filter(|ms| *ms > 0),
            released_ms: hold.released.then_some(hold.changed_ms),
            sites: hold_sites(view, id, hold)?,
        })
    }
}

/// All holds.
#[derive(Serialize, ToSchema)]
pub(crate) struct HoldList {
    /// Newest first.
    items: Vec<LegalHold>,
    /// The number of preserved versions and other records at this site. 0 for the subject of a hold.
    preserved: u64,
    /// The organisation's time zone, in which the days of a hold count.
    time_zone: String,
}

/// The legal holds, including released ones, except those about the caller.
#[utoipa::path(get, path = "/admin/holds", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = HoldList), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, Admin(caller): Admin) -> Result<axum::Json<HoldList>, ApiError> {
    let list = app.look(move |app| {
        let view = app.node.projection();
        let (mut items, mut preserved) = (Vec::new(), retention::state(view)?.unwrap_or_default().preserved);
        for (id, hold) in holds::all(view)?.into_iter().rev() {
            if holds::is_about(view, &hold, caller.user().0)? {
                // The number would rise with each message that the caller deletes.
                preserved = 0;
            } else {
                items.push(LegalHold::of(view, id, &hold, caller)?);
            }
        }
        let time_zone = view.row::<holdfast_core::rows::Settings>(Key::Settings)?.unwrap_or_default().time_zone.clone();
        Ok(HoldList { items, time_zone, preserved })
    });
    list.await.map(axum::Json)
}

/// A new hold.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct HoldCreate {
    /// The name of the matter.
    name: String,
    /// Why.
    #[serde(default)]
    reason: String,
    /// IDs of conversations, or names of public channels.
    #[serde(default)]
    channel_ids: Vec<String>,
    /// IDs or usernames. The hold covers what they write, and every conversation that they are in or join.
    #[serde(default)]
    user_ids: Vec<String>,
    /// Only messages from this time on, in Unix milliseconds.
    from_ms: Option<u64>,
    /// Only messages before this time.
    until_ms: Option<u64>,
}

/// An addition to a hold.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct HoldExtension {
    /// More conversations.
    #[serde(default)]
    channel_ids: Vec<String>,
    /// More people.
    #[serde(default)]
    user_ids: Vec<String>,
    /// An earlier start, in Unix milliseconds; 0: none.
    from_ms: Option<u64>,
    /// A later end; 0: none.
    until_ms: Option<u64>,
}

/// `id` is 0 for a new hold.
async fn order(
    app: &App,
    caller: Caller,
    id: u64,
    added: HoldExtension,
    note: HoldNote,
) -> Result<LegalHold, ApiError> {
    let scope = app.look(move |app| {
        let view = app.node.projection();
        let old = if id == 0 { Hold::default() } else { holds::find(view, id)? };
        let (from_ms, until_ms) = (added.from_ms.unwrap_or(old.from_ms), added.until_ms.unwrap_or(old.until_ms));
        if id != 0 && (from_ms > old.from_ms || until_ms != 0 && old.spans(until_ms)) {
            return Err(ApiError::invalid_body("an extension cannot shorten the time span".to_owned()));
        }
        Ok(Hold {
            channels: added.channel_ids.iter().map(|name| subjects::channel(view, name)).collect::<Result<_, _>>()?,
            users: added.user_ids.iter().map(|name| subjects::user(view, name)).collect::<Result<_, _>>()?,
            from_ms,
            until_ms,
            ..Hold::default()
        })
    });
    let reply = app.act(caller, Action::Hold(HoldOrder { id, scope: scope.await?, note }).into()).await?;
    let (id, view) = (expect_reply!(reply, Reply::Hold(id) => id)?, app.node.projection());
    Ok(LegalHold::of(view, id, &holds::find(view, id)?, caller)?)
}

/// Places a legal hold. From now on, every covered version of a message is preserved.
#[utoipa::path(post, path = "/admin/holds", tag = "admin", request_body = HoldCreate, security(("bearer" = [])),
    responses((status = 201, body = LegalHold), (status = "4XX", body = Problem)))]
pub(crate) async fn place(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<HoldCreate>,
) -> Result<(StatusCode, axum::Json<LegalHold>), ApiError> {
    let HoldCreate { name, reason, channel_ids, user_ids, from_ms, until_ms } = body;
    let note = HoldNote { name: text::line(&name), reason: reason.trim().to_owned(), ..HoldNote::default() };
    let hold = order(&app, caller, 0, HoldExtension { channel_ids, user_ids, from_ms, until_ms }, note).await?;
    Ok((StatusCode::CREATED, axum::Json(hold)))
}

/// Adds conversations, people or time to a hold. A released hold becomes active again.
#[utoipa::path(post, path = "/admin/holds/{hold_id}/extension", tag = "admin", params(("hold_id" = String, Path)),
    request_body = HoldExtension, security(("bearer" = [])),
    responses((status = 200, body = LegalHold), (status = "4XX", body = Problem)))]
pub(crate) async fn extend(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<u64>,
    Json(body): Json<HoldExtension>,
) -> Result<axum::Json<LegalHold>, ApiError> {
    holds::find_for(app.node.projection(), id, caller.user().0)?;
    order(&app, caller, id, body, HoldNote::default()).await.map(axum::Json)
}

/// A request to release a hold.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct HoldRelease {
    /// Shown to the approver and kept in the audit log.
    reason: String,
}

/// Asks for the release of a hold. What only it covers is discarded seven days after the approval.
#[utoipa::path(post, path = "/admin/holds/{hold_id}/release", tag = "admin", params(("hold_id" = String, Path)),
    request_body = HoldRelease, security(("bearer" = [])),
    responses((status = 201, body = Approval), (status = "4XX", body = Problem)))]
pub(crate) async fn release(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<u64>,
    Json(body): Json<HoldRelease>,
) -> Result<(StatusCode, axum::Json<Approval>), ApiError> {
    holds::find_for(app.node.projection(), id, caller.user().0)?;
    let approval = approvals::request(&app, caller, &body.reason, Some(Terms::HoldRelease(id))).await?;
    Ok((StatusCode::CREATED, axum::Json(approval)))
}

/// Counts the preserved evidence that only this hold covers, and that its release would discard.
#[utoipa::path(get, path = "/admin/holds/{hold_id}/release-preview", tag = "admin", params(("hold_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = DiscardPreview), (status = "4XX", body = Problem)))]
pub(crate) async fn preview_release(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<u64>,
) -> Result<axum::Json<DiscardPreview>, ApiError> {
    let view = app.node.projection();
    // The approver may have another duty than the requester.
    if !admin_requests::allows(view, caller.user().0, Part::Decide, ApprovalSubject::HoldRelease)? {
        return Err(refused(RefusalCode::DutyRequired));
    }
    let hold = holds::find_for(view, id, caller.user().0)?;
    disclosures::record(&app, caller, (Disclosure::HoldRelease, id), hold.channels.iter().copied().map(ChannelId))?;
    app.look(move |app| Ok(axum::Json(DiscardPreview::of_release(&Interruptible(app), (id, hold), now_ms())?))).await
}
