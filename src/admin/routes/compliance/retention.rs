//! Retention policies and the state of expiry.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::disclosures::{self, Disclosure};
use holdfast_api::extract::{Admin, Auditor, Json, Place};
use holdfast_api::routes::conversations::retention::{ChannelRetention, RetentionChange};
use holdfast_api::{ApiError, App, Problem};
use holdfast_base::clock::now_ms;
use holdfast_compliance::retention::preview::PolicyPreview;
use holdfast_compliance::retention::{Interruptible, Task, next_task, pause};
use holdfast_core::access::Viewer;
use holdfast_core::chat::senders;
use holdfast_core::compliance::approvals::has_sole_admin;
use holdfast_core::compliance::terms::Terms;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::clock::ExpiryPause;
use holdfast_core::retention::commands::{Action, PolicyChange};
use holdfast_core::retention::policy::{self, CHANNELS, DIRECT, ZONES};
use holdfast_core::retention::row::RetentionPeriods;
use holdfast_core::sites::{self, Read, eviction, profile};
use holdfast_core::view::{View, ViewExt};
use holdfast_core::{retention, rows};
use holdfast_services::actions::Caller;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::subjects;
use crate::AdminState;
use crate::routes::organisation::approvals::{self, Approval};

const DEFAULTS: [(u64, &str, RetentionKind); 3] = [
    (CHANNELS, "channels", RetentionKind::Channels),
    (DIRECT, "direct", RetentionKind::Direct),
    (ZONES, "zones", RetentionKind::Zones),
];

/// What a policy applies to.
#[derive(Clone, Copy, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum RetentionKind {
    /// All channels.
    Channels,
    /// All direct and group messages.
    Direct,
    /// What a site stores outside its zone.
    Zones,
    /// One conversation.
    Channel,
    /// The conversations of an app.
    App,
    /// The cases of a help desk.
    Desk,
}

/// A requested change of a policy.
#[derive(Serialize, ToSchema)]
pub(crate) struct RetentionTerms {
    /// `channels`, `direct`, `zones` or an ID.
    target: String,
    /// What that is.
    kind: RetentionKind,
    /// Its name; empty for a default, and for a private conversation that the caller may not know.
    name: String,
    /// Null removes an override.
    #[schema(required = true)]
    periods: Option<RetentionPeriods>,
}

impl RetentionTerms {
    pub(crate) fn of(
        view: &dyn View,
        PolicyChange { target: id, periods }: PolicyChange,
        viewer: Viewer,
    ) -> Read<Self> {
        if let Some((_, target, kind)) = DEFAULTS.into_iter().find(|(default, ..)| *default == id) {
            return Ok(Self { target: target.to_owned(), kind, name: String::new(), periods });
        }
        let (kind, name) = match view.row::<rows::App>(Key::App(id))? {
            Some(app) => (RetentionKind::App, app.settings.name.clone()),
            None if view.get(&Key::User(UserId(id)))?.is_some() => {
                (RetentionKind::Desk, senders::name(view, UserId(id))?)
            }
            None => (RetentionKind::Channel, subjects::channel_name(view, id, viewer)?),
        };
        Ok(Self { target: id.to_string(), kind, name, periods })
    }
}

/// A default or an override.
#[derive(Serialize, ToSchema)]
pub(crate) struct RetentionPolicy {
    /// `channels`, `direct`, `zones` or an ID.
    target: String,
    /// What that is.
    kind: RetentionKind,
    /// Its name; empty for a default, and for a private conversation that the caller may not know.
    name: String,
    /// The periods now.
    periods: RetentionPeriods,
    /// The next change.
    #[schema(required = true)]
    next: Option<RetentionChange>,
}

/// What a site still stores outside its zone.
#[derive(Serialize, ToSchema)]
pub(crate) struct OutsideZone {
    /// The site's name.
    site: String,
    /// Channels and users, as of its last run. Null: not confirmed.
    #[schema(required = true)]
    count: Option<u64>,
}

/// Messages of a conversation that another site, node or clock expired early. They are kept as evidence.
#[derive(Serialize, ToSchema)]
pub(crate) struct EarlyExpiry {
    /// The conversation.
    channel_id: String,
    /// Its name; empty unless it is a public channel.
    name: String,
    /// The number of preserved records.
    records: u64,
}

fn expired_early(app: &App, caller: Caller, now_ms: u64) -> Read<Vec<EarlyExpiry>> {
    let (view, mut found) = (app.node.projection(), Vec::new());
    for (id, row) in retention::removals::early(view, now_ms)? {
        disclosures::record_channel(app, caller, Disclosure::RetentionCount, id)?;
        let name = subjects::channel_name(view, id.0, Viewer::Staff)?;
        found.push(EarlyExpiry { channel_id: id.to_string(), name, records: row.records });
    }
    Ok(found)
}

/// The policies, and the state of expiry at this site. Times are Unix milliseconds.
#[derive(Serialize, ToSchema)]
pub(crate) struct RetentionStatus {
    /// The defaults, then the overrides.
    policies: Vec<RetentionPolicy>,
    /// Why nothing expires.
    #[schema(required = true)]
    paused: Option<ExpiryPause>,
    /// The server's clock.
    now_ms: u64,
    /// Its last plausible reading.
    #[schema(required = true)]
    verified_ms: Option<u64>,
    /// The start of the last complete run; null while a requested one is due.
    #[schema(required = true)]
    last_run_ms: Option<u64>,
    /// Whether a run or a purge is due or in progress.
    running: bool,
    /// How many messages have been removed so far.
    purged_messages: u64,
    /// The sites that must be updated first.
    outdated_sites: Vec<String>,
    /// The sites that have not confirmed the current policies. Until they have them, they go on with the earlier ones.
    unconfirmed_sites: Vec<String>,
    /// The conversations with messages that expired before the end of their period, unless that has been acknowledged.
    expired_early: Vec<EarlyExpiry>,
    /// All sites, once retention is in use.
    outside_zone: Vec<OutsideZone>,
    /// Whether the organisation has only one admin, who can approve alone.
    sole_admin: bool,
}

fn policies(view: &dyn View, viewer: Viewer, now_ms: u64) -> Read<Vec<RetentionPolicy>> {
    let mut targets = vec![CHANNELS, DIRECT];
    targets.extend(sites::own(view)?.map(|_| ZONES));
    for (target, row) in policy::all(view)? {
        let is_override = row.schedules.iter().any(|one| one.at(now_ms).or(one.periods).is_some());
        targets.extend((target > ZONES && is_override).then_some(target));
    }
    let shown = |id| {
        let RetentionTerms { target, kind, name, .. } =
            RetentionTerms::of(view, PolicyChange { target: id, periods: None }, viewer)?;
        let ChannelRetention { periods, next } = ChannelRetention::of(view, id)?;
        Ok(RetentionPolicy { target, kind, name, periods, next })
    };
    targets.into_iter().map(shown).collect()
}

impl RetentionStatus {
    fn of(app: &AdminState, caller: Caller) -> Read<Self> {
        let view: &dyn View = app.node.projection();
        let (now_ms, own, outdated) = (now_ms(), sites::own(view)?.unwrap_or_default(), profile::outdated_sites(view)?);
        // First, so that the counts below are complete if nothing is running.
        let paused = pause(app, &app.backups, now_ms)?;
        let running = match next_task(view, now_ms)? {
            Some(Task::Run) => paused.is_none(),
            task => matches!(task, Some(Task::Purge | Task::Collect)),
        };
        let (state, mut outside_zone, mut outdated_sites) = (retention::state(view)?, Vec::new(), Vec::new());
        for site in sites::all(view)? {
            outdated_sites.extend(outdated.contains(&site.number).then(|| site.name.clone()));
            let count = eviction::reported(view, &own, site.number, now_ms)?;
            outside_zone.extend(state.map(|_| OutsideZone { site: site.name, count }));
        }
        let state = state.unwrap_or_default();
        Ok(Self {
            policies: policies(view, disclosures::viewer(caller), now_ms)?,
            paused,
            now_ms,
            verified_ms: Some(state.verified_ms).filter(|ms| *ms > 0),
            last_run_ms: Some(state.run_ms).filter(|ms| *ms > 0),
            running,
            purged_messages: state.purged,
            outdated_sites,
            unconfirmed_sites: sites::retention::sites_behind(view)?,
            expired_early: expired_early(app, caller, now_ms)?,
            outside_zone,
            sole_admin: has_sole_admin(view)?,
        })
    }

    async fn read(app: &AdminState, caller: Caller) -> Result<axum::Json<Self>, ApiError> {
        app.look(move |app| Ok(axum::Json(Self::of(app, caller)?))).await
    }
}

/// The retention policies, and the state of expiry.
#[utoipa::path(get, path = "/admin/retention", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = RetentionStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn status(
    State(app): State<AdminState>,
    Auditor(caller): Auditor,
) -> Result<axum::Json<RetentionStatus>, ApiError> {
    RetentionStatus::read(&app, caller).await
}

/// New periods for a target.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct RetentionUpdate {
    /// Null removes an override.
    #[serde(deserialize_with = "Option::deserialize")]
    #[schema(required = true)]
    periods: Option<RetentionPeriods>,
    /// For the approver of a shorter period.
    #[serde(default)]
    reason: String,
}

fn change(view: &dyn View, target: &str, periods: Option<RetentionPeriods>) -> Result<PolicyChange, ApiError> {
    let default = DEFAULTS.into_iter().find(|(_, name, _)| *name == target).map(|(id, ..)| id);
    let id = default.or_else(|| target.parse().ok().filter(|id| *id > u32::MAX.into()));
    let change = PolicyChange { target: id.map_or_else(|| subjects::channel(view, target), Ok)?, periods };
    policy::check(view, &change)?;
    Ok(change)
}

/// The periods of a target, whether they are its own or inherited.
#[utoipa::path(get, path = "/admin/retention/policies/{target}", tag = "admin", params(("target" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = ChannelRetention), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    _auditor: Auditor,
    Place(target): Place<String>,
) -> Result<axum::Json<ChannelRetention>, ApiError> {
    let view = app.node.projection();
    Ok(axum::Json(ChannelRetention::of(view, change(view, &target, None)?.target)?))
}

/// Counts what a change of a policy would remove, and changes nothing.
#[utoipa::path(post, path = "/admin/retention/policies/{target}/preview", tag = "admin", params(("target" = String, Path)),
    request_body = RetentionUpdate, security(("bearer" = [])),
    responses((status = 200, body = PolicyPreview), (status = "4XX", body = Problem)))]
pub(crate) async fn preview(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(target): Place<String>,
    Json(body): Json<RetentionUpdate>,
) -> Result<axum::Json<PolicyPreview>, ApiError> {
    let change = change(app.node.projection(), &target, body.periods)?;
    if app.node.projection().get(&Key::Channel(ChannelId(change.target)))?.is_some() {
        disclosures::record_channel(&app, caller, Disclosure::RetentionCount, ChannelId(change.target))?;
    }
    app.look(move |app| Ok(axum::Json(PolicyPreview::of(&Interruptible(app), &change, now_ms())?))).await
}

/// What became of a change.
#[derive(Serialize, ToSchema)]
pub(crate) struct RetentionResult {
    /// The request for a shorter period. Null: the change has taken effect.
    #[schema(required = true)]
    approval: Option<Approval>,
}

/// Sets the periods of `channels`, `direct`, `zones`, or of one channel, app or help desk. A shorter period becomes a request, and takes effect
/// seven days after its approval. Any other change takes effect immediately, and cancels a pending one.
#[utoipa::path(put, path = "/admin/retention/policies/{target}", tag = "admin", params(("target" = String, Path)),
    request_body = RetentionUpdate, security(("bearer" = [])),
    responses((status = 200, body = RetentionResult), (status = "4XX", body = Problem)))]
pub(crate) async fn set(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(target): Place<String>,
    Json(body): Json<RetentionUpdate>,
) -> Result<axum::Json<RetentionResult>, ApiError> {
    let change = change(app.node.projection(), &target, body.periods)?;
    let approval = if policy::is_shorter(app.node.projection(), &change, now_ms())? {
        Some(approvals::request(&app, caller, &body.reason, Some(Terms::Retention(change))).await?)
    } else {
        app.act(caller, Action::SetPolicy(change).into()).await.map(|_| None)?
    };
    Ok(axum::Json(RetentionResult { approval }))
}

/// A request for a run.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct RetentionRun {
    /// Confirms that the clock is right and, after a restore, the policies and holds.
    #[serde(default)]
    confirm: bool,
}

/// Starts the daily run now.
#[utoipa::path(post, path = "/admin/retention/run", tag = "admin", request_body = RetentionRun, security(("bearer" = [])),
    responses((status = 202, body = RetentionStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn run(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Json(body): Json<RetentionRun>,
) -> Result<(StatusCode, axum::Json<RetentionStatus>), ApiError> {
    app.act(caller, Action::Run(body.confirm).into()).await?;
    Ok((StatusCode::ACCEPTED, RetentionStatus::read(&app, caller).await?))
}

/// Ends the alarm `expired_early`. The messages stay preserved until the end of their period.
#[utoipa::path(post, path = "/admin/retention/acknowledgement", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = RetentionStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn acknowledge(
    State(app): State<AdminState>,
    Admin(caller): Admin,
) -> Result<axum::Json<RetentionStatus>, ApiError> {
    app.act(caller, Action::Acknowledge(()).into()).await?;
    RetentionStatus::read(&app, caller).await
}
