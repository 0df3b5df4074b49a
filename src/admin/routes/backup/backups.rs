//! Backups, for admins: how they stand, where they go and when, jobs, what a target holds. Auditors read. No secret is ever
//! given out: the shapes of answers have no fields for them.

use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use holdfast_api::extract::{Admin, Auditor, IfMatchUnlessOperator, Json, Params, Place};
use holdfast_api::{ApiError, App, Problem, expect_reply, peer_forwarding};
use holdfast_backup::drill::DrillReport;
use holdfast_backup::service::{
    AllJobs, BackupService, BackupStatus, HistorySummary, Job, JobKind, Seen, SeenDrill, ServiceError,
};
use holdfast_backup::target::Report;
use holdfast_core::chat::Reply;
use holdfast_core::command::{BackupAct, Command, NoteBackup, UpdateBackups};
use holdfast_core::event::Backups;
use holdfast_core::failover::Member;
use holdfast_core::rows;
use holdfast_services::actions::Caller;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::backup_settings::{SettingsPatch, TargetSpec};
use crate::AdminState;
use crate::routes::first_run::setup_restore::keys_in;

/// Jobs, the newest first.
#[derive(Serialize, ToSchema)]
#[schema(as = BackupJobs)]
pub(crate) struct Jobs {
    /// The jobs; each says on which node it is.
    jobs: Vec<Job>,
    /// Why the jobs of the other node are not among them; null: they are, or there is no other node.
    unheard: Option<String>,
}

impl Jobs {
    async fn of(app: &AdminState) -> Self {
        let AllJobs { jobs, unheard } = app.backups.all_jobs().await;
        Self { jobs, unheard }
    }
}

/// The backups on a target.
#[derive(Serialize, ToSchema)]
#[schema(as = BackupList)]
pub(crate) struct List {
    /// The target.
    target: String,
    /// The backups, the oldest first.
    backups: Vec<Seen>,
    /// The histories that they form, in the order in which they began.
    histories: Vec<HistorySummary>,
}

/// The drills whose reports lie on a target.
#[derive(Serialize, ToSchema)]
#[schema(as = BackupDrillList)]
pub(crate) struct Drills {
    /// The target.
    target: String,
    /// The drills, the newest first.
    drills: Vec<SeenDrill>,
}

/// What is to be done.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = BackupJobWanted)]
pub(crate) struct JobWanted {
    /// What.
    work: JobKind,
    /// On which target; absent: on all that are enabled.
    target: Option<String>,
    /// For a drill of encrypted backups: the text of the private key's file. Used once and not kept.
    key: Option<String>,
}

/// Until when.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = BackupPause)]
pub(crate) struct Pause {
    /// In Unix milliseconds; absent: until somebody resumes.
    until_ms: Option<u64>,
}

/// How the backups stand.
#[utoipa::path(get, path = "/admin/backups", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = BackupStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn status(
    State(backups): State<BackupService>,
    _auditor: Auditor,
) -> Result<axum::Json<BackupStatus>, ApiError> {
    Ok(axum::Json(backups.status()?))
}

/// The settings of the backups.
#[utoipa::path(get, path = "/admin/backups/settings", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = Backups), (status = "4XX", body = Problem)))]
pub(crate) async fn settings(
    State(backups): State<BackupService>,
    _auditor: Auditor,
) -> Result<axum::Json<Backups>, ApiError> {
    Ok(axum::Json(Backups::from(&backups.settings()?)))
}

/// Changes the settings of the backups; what is absent stays, secrets within a target too.
#[utoipa::path(patch, path = "/admin/backups/settings", tag = "backups", request_body = SettingsPatch,
    params(("If-Match" = String, Header, description = "The version in quotes")), security(("bearer" = [])),
    responses((status = 200, body = Backups), (status = "4XX", body = Problem)))]
pub(crate) async fn update_settings(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    IfMatchUnlessOperator(version): IfMatchUnlessOperator,
    Json(body): Json<SettingsPatch>,
) -> Result<axum::Json<Backups>, ApiError> {
    change(&app, (caller, version), |row, zone| body.apply(row, zone)).await
}

/// Carries out a change of the settings; without a version it is based on them as they are.
async fn change(
    app: &AdminState,
    (caller, version): (Caller, Option<u64>),
    edit: impl FnOnce(&mut rows::Backups, &str) -> Result<(), ApiError>,
) -> Result<axum::Json<Backups>, ApiError> {
    let mut row = app.backups.settings()?;
    let version = version.unwrap_or(row.version);
    edit(&mut row, &app.backups.time_zone()?)?;
    BackupService::ensure_signing_key(&mut row).map_err(service_error)?;
    let command = Command::UpdateBackups(UpdateBackups { version, settings: Some(row) });
    expect_reply!(app.act(caller, command).await?, Reply::Backups(backups) => axum::Json(backups))
}

/// Adds a target, or changes the one of this name.
#[utoipa::path(put, path = "/admin/backups/targets/{target}", tag = "backups", request_body = TargetSpec,
    params(("target" = String, Path, description = "The target's name")), security(("bearer" = [])),
    responses((status = 200, body = Backups), (status = "4XX", body = Problem)))]
pub(crate) async fn put_target(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Place(name): Place<String>,
    Json(body): Json<TargetSpec>,
) -> Result<axum::Json<Backups>, ApiError> {
    change(&app, (caller, None), |row, _| body.put(row, name)).await
}

/// Removes a target from the settings. What lies there stays.
#[utoipa::path(delete, path = "/admin/backups/targets/{target}", tag = "backups",
    params(("target" = String, Path, description = "The target's name")), security(("bearer" = [])),
    responses((status = 200, body = Backups), (status = "4XX", body = Problem)))]
pub(crate) async fn remove_target(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Place(name): Place<String>,
) -> Result<axum::Json<Backups>, ApiError> {
    app.backups.target(&name).map_err(service_error)?;
    change(&app, (caller, None), |row, _| {
        row.targets.retain(|target| target.name != name);
        for schedule in &mut row.schedules {
            // A schedule of this target alone would otherwise count for all.
            if schedule.targets.contains(&name) {
                schedule.targets.retain(|target| *target != name);
                schedule.enabled &= !schedule.targets.is_empty();
            }
        }
        Ok(())
    })
    .await
}

/// Stores, reads, lists and removes a small file on a target, and says what somebody should know of it. On an append-only target
/// the file stays, or should: its removal is tried.
#[utoipa::path(post, path = "/admin/backups/targets/{target}/test", tag = "backups",
    params(("target" = String, Path, description = "The target's name")), security(("bearer" = [])),
    responses((status = 200, body = Report), (status = "4XX", body = Problem)))]
pub(crate) async fn test_target(
    State(backups): State<BackupService>,
    _admin: Admin,
    Place(name): Place<String>,
) -> Result<axum::Json<Report>, ApiError> {
    Ok(axum::Json(backups.test(&backups.target(&name).map_err(service_error)?).await.map_err(service_error)?))
}

/// The backups on a target, as they lie there now.
#[utoipa::path(get, path = "/admin/backups/targets/{target}/backups", tag = "backups",
    params(("target" = String, Path, description = "The target's name")), security(("bearer" = [])),
    responses((status = 200, body = List), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(backups): State<BackupService>,
    _auditor: Auditor,
    Place(target): Place<String>,
) -> Result<axum::Json<List>, ApiError> {
    let (backups, histories) = backups.list_with_histories(&target).await.map_err(service_error)?;
    Ok(axum::Json(List { target, backups, histories }))
}

/// The drills of backups on a target, by the signed reports that lie there now.
#[utoipa::path(get, path = "/admin/backups/targets/{target}/drills", tag = "backups",
    params(("target" = String, Path, description = "The target's name")), security(("bearer" = [])),
    responses((status = 200, body = Drills), (status = "4XX", body = Problem)))]
pub(crate) async fn drills(
    State(backups): State<BackupService>,
    _auditor: Auditor,
    Place(target): Place<String>,
) -> Result<axum::Json<Drills>, ApiError> {
    let drills = backups.drills(&target).await.map_err(service_error)?;
    Ok(axum::Json(Drills { target, drills }))
}

/// The report of a drill, byte for byte as it lies on the target, so that its signature can be checked elsewhere. Also one that
/// is not to be believed.
#[utoipa::path(get, path = "/admin/backups/targets/{target}/drills/{drill}", tag = "backups",
    params(("target" = String, Path, description = "The target's name"),
        ("drill" = String, Path, description = "The name of the drill's report")),
    security(("bearer" = [])), responses((status = 200, body = DrillReport), (status = "4XX", body = Problem)))]
pub(crate) async fn drill(
    State(backups): State<BackupService>,
    _auditor: Auditor,
    Place((target, drill)): Place<(String, String)>,
) -> Result<impl IntoResponse, ApiError> {
    let bytes = backups.drill_report(&target, drill).await.map_err(service_error)?;
    Ok(([(header::CONTENT_TYPE, "application/json")], bytes))
}

/// Pins a backup: retention keeps it and what it rests on.
#[utoipa::path(put, path = "/admin/backups/targets/{target}/backups/{backup}/pin", tag = "backups",
    params(("target" = String, Path, description = "The target's name"),
        ("backup" = String, Path, description = "The backup's name")),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn pin(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Place((target, backup)): Place<(String, String)>,
) -> Result<StatusCode, ApiError> {
    set_pin(&app, caller, (target, backup, true)).await
}

/// Takes the pin of a backup away.
#[utoipa::path(delete, path = "/admin/backups/targets/{target}/backups/{backup}/pin", tag = "backups",
    params(("target" = String, Path, description = "The target's name"),
        ("backup" = String, Path, description = "The backup's name")),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn unpin(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Place((target, backup)): Place<(String, String)>,
) -> Result<StatusCode, ApiError> {
    set_pin(&app, caller, (target, backup, false)).await
}

async fn set_pin(
    app: &AdminState,
    caller: Caller,
    (target, backup, pinned): (String, String, bool),
) -> Result<StatusCode, ApiError> {
    require_trail(app, caller)?;
    app.backups.pin(&target, (backup.clone(), pinned)).await.map_err(service_error)?;
    let what = if pinned { BackupAct::Pin } else { BackupAct::Unpin };
    note(app, caller, (what, target, backup)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Refuses on a standby, which writes no log; but not to its operator, whose acts are in its log files.
pub(super) fn require_trail(app: &App, caller: Caller) -> Result<(), ApiError> {
    if app.node.serves() || caller.is_operator() {
        return Ok(());
    }
    Err((&holdfast_store::node::ProposeError::NotActive).into())
}

/// Writes into the audit trail what was done.
pub(super) async fn note(
    app: &AdminState,
    caller: Caller,
    (what, target, text): (BackupAct, String, String),
) -> Result<(), ApiError> {
    require_trail(app, caller)?;
    if !app.node.serves() {
        tracing::info!(action = what.action(), target, text, "done by the operator of a standby");
        return Ok(());
    }
    let command = Command::NoteBackup(NoteBackup { what: what.into(), target, text });
    app.act(caller, command).await.map(|_| ())
}

/// Begins a job on this node: a backup, a check, a clean-up, a drill.
#[utoipa::path(post, path = "/admin/backups/jobs", tag = "backups", request_body = JobWanted,
    security(("bearer" = [])), responses((status = 201, body = Jobs), (status = "4XX", body = Problem)))]
pub(crate) async fn start(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Json(body): Json<JobWanted>,
) -> Result<(StatusCode, axum::Json<Jobs>), ApiError> {
    let targets = match body.target {
        Some(name) => vec![app.backups.target(&name).map_err(service_error)?.name],
        None => {
            let all = app.backups.settings()?.targets.into_iter();
            all.filter(|target| target.enabled).map(|target| target.name).collect()
        }
    };
    if targets.is_empty() {
        let title = "No backup target is set up.";
        return Err(ApiError::new(StatusCode::CONFLICT, "backup_no_targets", title)
            .with_hint("add one: holdfast backup target add NAME --directory PATH"));
    }
    let (what, text) = match &body.work {
        JobKind::Backup { full } => (BackupAct::Run, if *full { "full" } else { "incremental" }.to_owned()),
        JobKind::Verify { backup } => (BackupAct::Verify, backup.clone().unwrap_or_default()),
        JobKind::Prune { dry_run } => (BackupAct::Prune, if *dry_run { "dry run" } else { "" }.to_owned()),
        JobKind::Drill { backup } => (BackupAct::Drill, backup.clone().unwrap_or_default()),
    };
    let cause = if caller.is_operator() { "local" } else { "api" };
    let mut jobs = Vec::new();
    for target in targets {
        let keys = keys_in(body.key.clone())?;
        note(&app, caller, (what, target.clone(), text.clone())).await?;
        jobs.push(app.backups.start(body.work.clone(), (&target, cause), keys).map_err(service_error)?);
    }
    Ok((StatusCode::CREATED, axum::Json(Jobs { jobs, unheard: None })))
}

/// The jobs of both nodes of a pair, the newest first: those that wait or run, then those that ended.
#[utoipa::path(get, path = "/admin/backups/jobs", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = Jobs), (status = "4XX", body = Problem)))]
pub(crate) async fn jobs(State(app): State<AdminState>, _auditor: Auditor) -> axum::Json<Jobs> {
    axum::Json(Jobs::of(&app).await)
}

/// One job of the node that is asked.
#[utoipa::path(get, path = "/admin/backups/jobs/{job}", tag = "backups",
    params(("job" = u64, Path, description = "The job's number")), security(("bearer" = [])),
    responses((status = 200, body = Job), (status = "4XX", body = Problem)))]
pub(crate) async fn job(
    State(backups): State<BackupService>,
    _auditor: Auditor,
    Place(id): Place<u64>,
) -> Result<axum::Json<Job>, ApiError> {
    Ok(axum::Json(backups.job(id).map_err(service_error)?))
}

/// Where a job is.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct JobPlace {
    /// The data node that has it; absent: the one that is asked.
    #[param(value_type = Option<u16>)]
    node: Option<Member>,
}

/// Stops a job that waits or runs. A running one ends soon after.
#[utoipa::path(delete, path = "/admin/backups/jobs/{job}", tag = "backups",
    params(("job" = u64, Path, description = "The job's number"), JobPlace), security(("bearer" = [])),
    responses((status = 200, body = Job), (status = "4XX", body = Problem)))]
pub(crate) async fn cancel(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Place(id): Place<u64>,
    Params(place): Params<JobPlace>,
) -> Result<axum::Json<Job>, ApiError> {
    require_trail(&app, caller)?;
    let job = match place.node.filter(|node| *node != app.group.member()) {
        None => app.backups.cancel(id).map_err(service_error)?,
        Some(node) => {
            let answer = peer_forwarding::stop(&app, node, &format!("backups/jobs/{id}")).await?;
            if answer.status == StatusCode::NOT_FOUND {
                return Err(service_error(ServiceError::NoJob));
            }
            serde_json::from_slice(&answer.body).map_err(ApiError::internal)?
        }
    };
    note(&app, caller, (BackupAct::Cancel, job.target.clone(), format!("job {id}"))).await?;
    Ok(axum::Json(job))
}

/// Makes nothing by itself for a while.
#[utoipa::path(post, path = "/admin/backups/pause", tag = "backups", request_body = Pause, security(("bearer" = [])),
    responses((status = 200, body = Backups), (status = "4XX", body = Problem)))]
pub(crate) async fn pause(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Json(body): Json<Pause>,
) -> Result<axum::Json<Backups>, ApiError> {
    set_paused(&app, caller, Some(body)).await
}

/// Goes on; what was missed is made up once.
#[utoipa::path(post, path = "/admin/backups/resume", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = Backups), (status = "4XX", body = Problem)))]
pub(crate) async fn resume(
    State(app): State<AdminState>,
    Admin(caller): Admin,
) -> Result<axum::Json<Backups>, ApiError> {
    set_paused(&app, caller, None).await
}

async fn set_paused(app: &AdminState, caller: Caller, pause: Option<Pause>) -> Result<axum::Json<Backups>, ApiError> {
    change(app, (caller, None), |row, _| {
        row.paused = pause.is_some();
        row.paused_until_ms = pause.and_then(|pause| pause.until_ms).unwrap_or(0);
        Ok(())
    })
    .await
}

/// The response to a failure of the backup service.
pub(crate) fn service_error(error: ServiceError) -> ApiError {
    let (status, title) = match &error {
        ServiceError::NoTarget(_) => (StatusCode::NOT_FOUND, "Backup target not found."),
        ServiceError::NoJob => (StatusCode::NOT_FOUND, "The job does not exist or has finished."),
        ServiceError::NoDrill(_) => (StatusCode::NOT_FOUND, "Drill not found."),
        ServiceError::Busy => (StatusCode::SERVICE_UNAVAILABLE, "Too many backup jobs are queued."),
        ServiceError::Backup(cause) if cause.code() == "backup_not_found" => {
            (StatusCode::NOT_FOUND, "Backup not found.")
        }
        ServiceError::Backup(_) | ServiceError::Unfit(_) => {
            (StatusCode::CONFLICT, "The operation failed on the backup target.")
        }
        ServiceError::Refused { .. } => (StatusCode::CONFLICT, "The backups do not allow this."),
        ServiceError::State(cause) => return ApiError::internal(cause),
        ServiceError::Broken(cause) => return ApiError::internal(cause),
    };
    ApiError::new(status, error.code(), title).with_detail(error.to_string())
}
