//! The whole server back to a backup or a moment while people work with it: for owners, and for the operator at the machine. The
//! private key is kept only while files have yet to be fetched. Must never begin without the organisation's name, nor leave a standby in the pair.

use std::sync::Arc;

use axum::extract::{FromRequestParts, State};
use axum::http::StatusCode;
use axum::http::request::Parts;
use holdfast_api::extract::{Admin, Json};
use holdfast_api::{ApiError, App, Problem};
use holdfast_backup::repository::Repository;
use holdfast_backup::restore::desk::RestoreJob;
use holdfast_backup::restore::first_run::FirstRun;
use holdfast_backup::restore::in_use::{InUse, MayGoOn, check_places};
use holdfast_backup::restore::loss::Loss;
use holdfast_backup::restore::{Choices, Purpose, RestoreError, RestoreOptions, RestoreReport, returning};
use holdfast_backup::target::{self, Patience, TargetError};
use holdfast_base::input::time::shown;
use holdfast_core::chat::forms;
use holdfast_core::command::{Actor, RestoredBy};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::Caller;
use serde::Deserialize;
use utoipa::ToSchema;

use super::backups::service_error;
use crate::AdminState;
use crate::routes::first_run::setup_restore::{
    Found, Job, blocking, invalid, keys_in, moment_of, newest, refused, running,
};

/// An owner, or the operator at the machine.
pub(crate) struct Owner(Caller);

impl<S: AsRef<App> + Send + Sync> FromRequestParts<S> for Owner {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let Admin(caller) = Admin::from_request_parts(parts, state).await?;
        let user = state.as_ref().node.projection().row::<rows::User>(Key::User(caller.user()))?;
        let is_owner = caller.is_operator() || user.is_some_and(|user| user.role() == Role::Owner);
        if is_owner { Ok(Self(caller)) } else { Err(ApiError::forbidden()) }
    }
}

/// To which moment the server is to go back, and from where.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = ServerRestoreAsked)]
pub(crate) struct Asked {
    /// One of the server's backup targets, by its name.
    target: String,
    /// The end of this backup; with no `to_time_ms` either: the newest one's.
    #[serde(default)]
    backup: Option<String>,
    /// As it was at this time, Unix milliseconds.
    #[serde(default)]
    to_time_ms: Option<u64>,
    /// The ID of the history to restore; absent: the one that covers the moment.
    #[serde(default)]
    history: Option<String>,
    /// The text of the key file, when the backup is encrypted. Not kept.
    #[serde(default)]
    key: Option<String>,
    /// The organisation's name, typed by whoever means it. Looking needs none.
    #[serde(default)]
    organisation: String,
    /// The fingerprint of who must have signed the backup; absent: this server, with the key of its own settings.
    #[serde(default)]
    signer: Option<String>,
    /// What the restore is for. Only a server that is a rehearsal accepts `rehearsal`, and stays one if this is absent. Any other then
    /// backs up into a history of its own until an admin confirms the replacement.
    #[serde(default)]
    purpose: Option<Purpose>,
    /// In a pair: remove the standby once the restored data is ready, instead of refusing with `restore_in_pair`.
    #[serde(default)]
    remove_standby: bool,
    /// Start before the files are back: the server fetches them while it runs, and keeps `key` and the target's secrets until then.
    #[serde(default)]
    files_later: bool,
}

/// A rehearsal never takes the place of real data, and ends only when that is asked for.
fn purpose_of(app: &App, asked: Option<Purpose>) -> Result<Option<Purpose>, ApiError> {
    if asked == Some(Purpose::Rehearsal) && !app.is_rehearsal {
        let title = "A rehearsal cannot replace the data of this server.";
        let detail = "rehearse on another machine, or in another data directory, with `holdfast restore --rehearsal`";
        return Err(ApiError::new(StatusCode::CONFLICT, "rehearsal_over_server", title)
            .with_detail(detail)
            .with_field("purpose"));
    }
    Ok(asked.or(app.is_rehearsal.then_some(Purpose::Rehearsal)))
}

/// What to restore, within the data directory of this server. Blocks, within a runtime.
fn options(app: &AdminState, asked: Asked, patience: Patience) -> Result<RestoreOptions, ApiError> {
    let no = |error: TargetError| invalid((error.code(), "target"), &error);
    let row = app.backups.target(&asked.target).map_err(service_error)?;
    let place = row.place.ok_or_else(|| no(TargetError::NotThere(row.name)))?;
    let target = target::open_with(&place, patience).map_err(no)?;
    Ok(RestoreOptions {
        skip_damaged_files: false,
        // Nothing is ever deleted through it.
        repository: Repository::new(target, true).in_history(asked.history),
        keys: keys_in(asked.key)?,
        signer: asked.signer.filter(|text| !text.trim().is_empty()),
        moment: moment_of(asked.backup, asked.to_time_ms),
        destination: FirstRun::destination(&app.data),
        force: false,
        in_use: Some(InUse {
            by: RestoredBy::default(),
            spare_bytes: app.disk.check().map_err(ApiError::internal)?.reserve_bytes,
            may_go_on: may_go_on(app, asked.remove_standby),
        }),
    })
}

/// Refuses while there is another data node. Asked at the beginning, and again when all is ready: somebody may have joined meanwhile.
fn may_go_on(app: &App, removes_standby: bool) -> MayGoOn {
    let (group, is_pair) = (app.group.clone(), !app.node.is_clustered());
    Arc::new(move || match group.settings().others(group.member()) {
        (None, _) => Ok(()),
        (Some(_), _) if !(removes_standby && is_pair) => Err(RestoreError::InPair),
        // A silent standby may have taken over, and without its witness this node could not go on alone.
        (Some(standby), witness) => match witness.into_iter().chain([standby]).find(|member| !group.reaches(*member)) {
            None => Ok(()),
            Some(silent) => Err(RestoreError::Refused {
                code: "pair_refused",
                text: format!(
                    "member {silent} of the pair does not answer: start it, or switch it off for good and run `holdfast pair leave {silent}`"
                ),
            }),
        },
    })
}

/// The last step of a restore in a pair. A standby that is in sync learns of its removal before this returns, and so never takes over.
fn remove_standby(app: &App, actor: Actor) -> MayGoOn {
    let (group, runtime) = (app.group.clone(), tokio::runtime::Handle::current());
    let may_go_on = may_go_on(app, true);
    Arc::new(move || {
        may_go_on()?;
        let removed = group.other_data().map(|_| runtime.block_on(Box::pin(group.remove(None, actor.clone()))));
        removed.transpose().map(drop).map_err(|error| RestoreError::Refused { code: error.code, text: error.text })
    })
}

/// Who asks, with the name: the account may be newer than what comes back.
fn asked_by(app: &App, caller: Caller) -> Result<RestoredBy, ApiError> {
    let user = app.node.projection().row::<rows::User>(Key::User(caller.user()))?;
    let name = user.map(|user| user.username.clone()).unwrap_or_default();
    Ok(RestoredBy { actor: Some(caller.in_full()), name })
}

/// Refuses unless the organisation's name was typed.
fn confirm(app: &App, typed: &str) -> Result<(), ApiError> {
    let settings = app.node.projection().row::<rows::Settings>(Key::Settings)?.unwrap_or_default();
    let is_right = |name: &str| !name.is_empty() && name == settings.organisation;
    if is_right(typed.trim()) || forms::organisation(typed).is_ok_and(|name| is_right(&name)) {
        return Ok(());
    }
    let title = "The organisation name does not match.";
    let detail =
        "type the organisation's name as the settings have it: everything that came after the chosen moment goes";
    Err(ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "organisation_name_wrong", title)
        .with_detail(detail)
        .with_field("organisation"))
}

/// What a target holds, what a restore would bring back, and what would be gone. Changes nothing, but records any damage.
#[utoipa::path(post, path = "/admin/restore/server/look", tag = "backups", request_body = Asked, security(("bearer" = [])),
    responses((status = 200, body = Found), (status = "4XX", body = Problem)))]
pub(crate) async fn look(
    State(app): State<AdminState>,
    _owner: Owner,
    Json(asked): Json<Asked>,
) -> Result<axum::Json<Found>, ApiError> {
    let (from, to_time_ms) = (app.clone(), asked.to_time_ms.filter(|_| asked.backup.is_none()));
    let mut found = blocking(move || {
        let options = options(&from, asked, Patience::short())?;
        let mut found = Found::by(&from, &options, from.is_rehearsal)?;
        let in_the_way = [options.in_use.map_or(Ok(()), |in_use| (in_use.may_go_on)()), check_places(&from.data)];
        let in_the_way = in_the_way.into_iter().filter_map(Result::err);
        found.preview.warnings.extend(in_the_way.map(|error| error.to_string()));
        Ok(found)
    })
    .await?;
    let until = found.preview.until_ms;
    let moment = (to_time_ms.map_or(until, |at| at.min(until)), found.preview.index.unwrap_or(u64::MAX));
    let lost = app.look(move |app| Ok(Loss::since(&app.node, moment)?)).await?;
    found.preview.warnings.extend(warnings(&app, &found, &lost)?);
    let returning = app.look(move |app| Ok(returning::warnings(app.node.projection(), moment.0)?)).await?;
    found.preview.warnings.extend(returning);
    found.lost = Some(lost);
    Ok(axum::Json(found))
}

/// What an owner should know beside what every restore says.
fn warnings(app: &AdminState, found: &Found, lost: &Loss) -> Result<Vec<String>, ApiError> {
    let mut warnings = Vec::new();
    let own = app.backups.signer()?;
    if own.as_ref().is_some_and(|own| *own != found.preview.signer) {
        warnings.push(format!(
            "another server signed this backup, with the key {}: go on only if you know it, and name that key",
            found.preview.signer
        ));
    }
    if let (_, Some(_)) = app.group.settings().others(app.group.member()) {
        warnings.push("the witness does not belong to what comes back: let it join again afterwards".to_owned());
    }
    if !lost.is_none() {
        let zone = jiff::tz::TimeZone::get(&app.backups.time_zone()?).unwrap_or(jiff::tz::TimeZone::UTC);
        let since = i64::try_from(lost.since_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
        warnings.push(format!(
            "what came after {} will be gone from what people see: {} messages, {} new accounts, {} changes in all; it is moved \
             aside, not deleted",
            since.map(|at| shown(at, &zone)).unwrap_or_default(),
            lost.messages,
            lost.people,
            lost.records
        ));
    }
    Ok(warnings)
}

/// Begins to bring the server back. People go on working until all is ready; then it starts again with what came back, and everybody
/// signs in anew. What was there before is moved aside: `moved_aside` says where it lies.
#[utoipa::path(post, path = "/admin/restore/server", tag = "backups", request_body = Asked, security(("bearer" = [])),
    responses((status = 202, body = RestoreJob<RestoreReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn begin(
    State(app): State<AdminState>,
    Owner(caller): Owner,
    Json(asked): Json<Asked>,
) -> Result<(StatusCode, axum::Json<Job>), ApiError> {
    let purpose = purpose_of(&app, asked.purpose)?;
    confirm(&app, &asked.organisation)?;
    let removes_standby = asked.remove_standby;
    may_go_on(&app, removes_standby)().map_err(|error| refused(&error))?;
    let (by, own, from) = (asked_by(&app, caller)?, app.backups.signer()?, app.clone());
    let name = asked.target.clone();
    let place = app.backups.target(&name).map_err(service_error)?.place.filter(|_| asked.files_later);
    let choices = Choices { purpose, files_later: place.map(Into::into) };
    let mut options = blocking(move || {
        check_places(&from.data).map_err(|error| refused(&error))?;
        options(&from, asked, Patience::default())
    })
    .await?;
    // Whoever can write to the target must not be able to slip in a server of their own.
    options.signer = options.signer.or(own);
    let user = by.name.clone();
    if let Some(in_use) = &mut options.in_use {
        in_use.by = by;
        if removes_standby {
            in_use.may_go_on = remove_standby(&app, caller.in_full());
        }
    }
    let moment = options.moment.clone();
    let job = app.first_run.begin_for(options, choices, app.stopping.child_token()).ok_or_else(running)?;
    tracing::warn!(user, target = name, ?moment, "this server is being brought back to an earlier moment");
    Ok((StatusCode::ACCEPTED, axum::Json(job)))
}

/// How the restore stands. The server that came back knows of none: its audit trail and its status tell of it.
#[utoipa::path(get, path = "/admin/restore/server", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = RestoreJob<RestoreReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn job(State(app): State<AdminState>, _owner: Owner) -> Result<axum::Json<Job>, ApiError> {
    newest(&app)
}

/// Ends the restore that runs. The server goes on as it is, and nothing of the restore stays.
#[utoipa::path(delete, path = "/admin/restore/server", tag = "backups", security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn cancel(State(app): State<AdminState>, _owner: Owner) -> StatusCode {
    app.first_run.cancel();
    StatusCode::NO_CONTENT
}
