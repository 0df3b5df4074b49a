//! Merging lost messages from a backup, a quarantine or a replaced data directory into the running server. No text is ever shown here.

use std::path::{Path, PathBuf};
use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Json};
use holdfast_api::{ApiError, Problem};
use holdfast_backup::crypt::parse_identities;
use holdfast_backup::repository::Repository;
use holdfast_backup::restore::RestoreError;
use holdfast_backup::restore::desk::RestoreJob;
use holdfast_backup::restore::merge::{BackupSource, MergeOptions, MergeReport, MergeSource, is_source, merge};
use holdfast_backup::target::{Target, TargetError, open};
use holdfast_base::ops::restore_purpose::is_rehearsal;
use holdfast_core::chat::history::merge::commands::{MergeNote, Step};
use holdfast_core::command::{Actor, Command, Envelope};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::ViewExt as _;
use holdfast_core::{pair, sites};
use holdfast_replication::wire::ListedBlob;
use holdfast_services::actions::Caller;
use holdfast_store::node::ProposeError;
use serde::{Deserialize, Serialize};
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;
use utoipa::ToSchema;

use super::backups::service_error;
use crate::routes::first_run::setup_restore::blocking;
use crate::{AdminState, limits};

type Job = RestoreJob<MergeReport>;

/// What to merge: a backup, a quarantine or a data directory.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MergeRequest {
    /// The name of a backup, in `target` or in `directory`.
    #[serde(default)]
    backup: Option<String>,
    /// The backup's repository: one of the server's backup targets, by its name.
    #[serde(default)]
    target: Option<String>,
    /// The backup's repository: an absolute path on the server.
    #[serde(default)]
    #[schema(value_type = Option<String>)]
    directory: Option<PathBuf>,
    /// The text of the key file, if the backup is encrypted. It is not stored.
    #[serde(default)]
    key: Option<String>,
    /// The fingerprint of who must have signed the backup; absent: this server. Only an owner can name another.
    #[serde(default)]
    signer: Option<String>,
    /// A name in this node's `quarantine/`, or an absolute path.
    #[serde(default)]
    #[schema(value_type = Option<String>)]
    quarantine: Option<PathBuf>,
    /// The absolute path of a data directory that no server uses.
    #[serde(default)]
    #[schema(value_type = Option<String>)]
    data_dir: Option<PathBuf>,
    /// Neither edit nor delete the messages that the server has.
    #[serde(default)]
    only_add: bool,
    /// Merge a message without its missing or damaged files, instead of leaving it out.
    #[serde(default)]
    skip_damaged_files: bool,
    /// Also merge into private conversations that have a member who left in the source.
    #[serde(default)]
    allow_former_members: bool,
}

/// The directories on this node that can be merged.
#[derive(Serialize, ToSchema)]
pub(crate) struct MergeSources {
    /// Names in `quarantine/`.
    quarantines: Vec<String>,
    /// The paths of data directories that a restore or an update has replaced.
    data_dirs: Vec<String>,
}

/// The quarantines and replaced data directories of this node.
#[utoipa::path(get, path = "/admin/restore/merge/sources", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = MergeSources), (status = "4XX", body = Problem)))]
pub(crate) async fn sources(
    State(app): State<AdminState>,
    _admin: Admin,
) -> Result<axum::Json<MergeSources>, ApiError> {
    blocking(move || {
        let kept = app.data.join("quarantine").read_dir().into_iter().flatten().flatten();
        let kept = kept.filter(|entry| is_source(&entry.path()));
        let mut quarantines: Vec<String> = kept.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        quarantines.sort();
        let mut data_dirs = holdfast_compliance::scrub::set_aside(&app.data);
        data_dirs.retain(|dir| !Path::new(dir).ends_with("quarantine") && is_source(Path::new(dir)));
        Ok(axum::Json(MergeSources { quarantines, data_dirs }))
    })
    .await
}

/// The newest merge or preview of this node. While it compares (`placing`), its progress counts conversations instead of bytes.
#[utoipa::path(get, path = "/admin/restore/merge", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = RestoreJob<MergeReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn job(State(app): State<AdminState>, Admin(caller): Admin) -> Result<axum::Json<Job>, ApiError> {
    let none = || ApiError::new(StatusCode::NOT_FOUND, "merge_job_not_found", "No merge has been started.");
    let mut job = app.insight.merges.look().ok_or_else(none)?;
    app.look(move |app| {
        if let Some(report) = job.report.as_mut().filter(|_| !caller.is_operator()) {
            report.hide_names(app.node.projection(), caller.user())?;
            if holdfast_core::security::duties::is_separated(app.node.projection())? {
                report.hide_evidence();
            }
        }
        Ok(axum::Json(job))
    })
    .await
}

/// Starts a preview: it reads and verifies the source, and counts by conversation what a merge would do.
#[utoipa::path(post, path = "/admin/restore/merge/preview", tag = "backups", request_body = MergeRequest,
    security(("bearer" = [])), responses((status = 202, body = RestoreJob<MergeReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn preview(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Json(request): Json<MergeRequest>,
) -> Result<(StatusCode, axum::Json<Job>), ApiError> {
    blocking(move || start(&app, caller, request, true)).await
}

/// Starts to merge the messages that only the source has. Deletions, erasures and expiry still hold, and nobody is notified. Repeating
/// it adds nothing twice.
#[utoipa::path(post, path = "/admin/restore/merge", tag = "backups", request_body = MergeRequest,
    security(("bearer" = [])), responses((status = 202, body = RestoreJob<MergeReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn begin(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Json(request): Json<MergeRequest>,
) -> Result<(StatusCode, axum::Json<Job>), ApiError> {
    blocking(move || start(&app, caller, request, false)).await
}

/// Cancels the merge or preview. What was merged stays.
#[utoipa::path(delete, path = "/admin/restore/merge", tag = "backups", security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn cancel(State(app): State<AdminState>, _admin: Admin) -> StatusCode {
    app.insight.merges.cancel();
    StatusCode::NO_CONTENT
}

fn invalid(code: &'static str, detail: impl Into<String>, field: &'static str) -> ApiError {
    let title = "This source cannot be merged.";
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, code, title).with_detail(detail.into()).with_field(field)
}

fn start(
    app: &AdminState,
    caller: Caller,
    request: MergeRequest,
    dry_run: bool,
) -> Result<(StatusCode, axum::Json<Job>), ApiError> {
    // Also a preview: it predicts what the merge does.
    pair::allowed(&Step::Note(MergeNote::default()).into(), app.node.level())?;
    if sites::own(app.node.projection())?.is_some() {
        let title = "A site cannot merge. It gets lost messages back from the other sites.";
        return Err(ApiError::new(StatusCode::CONFLICT, "merge_at_site", title));
    }
    if !app.node.serves() {
        return Err(ProposeError::NotActive.into());
    }
    if !app.node.accepting() {
        return Err(ProposeError::DiskFull.into());
    }
    let options = MergeOptions {
        source: source(app, caller, &request)?,
        cluster: app.cluster,
        data: app.data.clone(),
        blobs: app.files.blobs().clone(),
        scratch: app.scratch.clone(),
        only_add: request.only_add,
        skip_damaged_files: request.skip_damaged_files,
        allow_former_members: request.allow_former_members,
        dry_run,
    };
    let server = app.clone();
    let job = app.insight.merges.begin((dry_run, app.stopping.child_token()), move |tell, cancel| {
        let log = |command, files: &[rows::File]| propose((&server, cancel), caller, command, files);
        let outcome = merge(&options, (&server.node, &log), tell, cancel);
        server.group.share_findings();
        outcome
    });
    let busy = || ApiError::new(StatusCode::CONFLICT, "merge_job_running", "A merge is already running.");
    job.map(|job| (StatusCode::ACCEPTED, axum::Json(job))).ok_or_else(busy)
}

fn source(app: &AdminState, caller: Caller, request: &MergeRequest) -> Result<MergeSource, ApiError> {
    let names_repository = request.target.is_some() || request.directory.is_some();
    let (dir, field) = match (&request.backup, &request.quarantine, &request.data_dir) {
        (Some(name), None, None) => return backup(app, caller, (name, request)).map(MergeSource::Backup),
        // An absolute path replaces the one that it is joined to.
        (None, Some(name), None) if !names_repository => (app.data.join("quarantine").join(name), "quarantine"),
        (None, None, Some(dir)) if !names_repository && dir.is_absolute() => (dir.clone(), "data_dir"),
        _ => {
            let detail =
                "name one source: a backup with its target, a quarantine, or the absolute path of a data directory";
            return Err(invalid("merge_source_invalid", detail, "backup"));
        }
    };
    let not_found =
        |why: &dyn std::fmt::Display| invalid("merge_source_not_found", format!("{}: {why}", dir.display()), field);
    let real = dir.read_dir().and_then(|_| dir.canonicalize()).map_err(|error| not_found(&error))?;
    if app.data.canonicalize().is_ok_and(|own| own == real) {
        return Err(invalid("merge_source_invalid", "this is the running server's own data directory", field));
    }
    if is_rehearsal(&real) && !request.only_add {
        let detail =
            "this is a rehearsal, whose edits and deletions were only tried: merge only its additions (--only-add)";
        return Err(invalid("merge_source_invalid", detail, field));
    }
    if is_source(&real) {
        Ok(MergeSource::Directory(real))
    } else if real.join("manifests").is_dir() {
        Err(not_found(&"this is a backup repository: merge one of its backups (--from DIR --backup NAME)"))
    } else {
        Err(not_found(&"it has no log, state or diverged tail"))
    }
}

fn backup(app: &AdminState, caller: Caller, (name, request): (&str, &MergeRequest)) -> Result<BackupSource, ApiError> {
    let unusable = |error: TargetError, field| invalid(error.code(), error.to_string(), field);
    let target = match (&request.directory, &request.target) {
        (Some(dir), None) if dir.is_absolute() => {
            Target::directory(dir).map_err(|error| unusable(error, "directory"))?
        }
        (None, Some(target)) => {
            let row = app.backups.target(target).map_err(service_error)?;
            let place = row.place.as_ref().ok_or_else(|| unusable(TargetError::NotThere(target.clone()), "target"))?;
            open(place).map_err(|error| unusable(error, "target"))?
        }
        _ => {
            return Err(invalid(
                "merge_source_invalid",
                "name a target, or the absolute path of a directory",
                "target",
            ));
        }
    };
    // Whoever can write to a target must not be able to put words in people's mouths.
    let (own, named) =
        (app.backups.signer()?, request.signer.as_deref().map(str::trim).filter(|text| !text.is_empty()));
    if named.is_some() && named != own.as_deref() && !caller.is_operator() {
        let user = app.node.projection().row::<rows::User>(Key::User(caller.user()))?;
        user.filter(|user| user.role() == Role::Owner).ok_or_else(ApiError::forbidden)?;
    }
    let unknown =
        || invalid("merge_signer_unknown", "this server has no signing key; name the backup's signer", "signer");
    let signer = named.map(str::to_owned).or(own).ok_or_else(unknown)?;
    let parse =
        |text: &str| parse_identities(text, "key").map_err(|error| invalid(error.code(), error.to_string(), "key"));
    let keys = request.key.as_deref().map(parse).transpose()?.unwrap_or_default();
    Ok(BackupSource { repository: Repository::new(target, true), name: name.to_owned(), keys, signer })
}

/// Waits while the server or the search index is busy. Called from a thread that may block.
fn propose(
    (app, cancel): (&AdminState, &CancellationToken),
    caller: Caller,
    command: Command,
    files: &[rows::File],
) -> Result<(), RestoreError> {
    let copied = Handle::current().block_on(app.group.both_have(&ListedBlob::of_files(files)));
    copied.map_err(|text| RestoreError::Refused { code: "file_not_protected", text })?;
    let envelope = match command {
        Command::Retention(_) => Envelope { actor: Some(Actor::system()), command: Some(command) },
        command => caller.asks(command),
    };
    let refused = |code: RefusalCode| RestoreError::Refused { code: code.as_str(), text: code.title().to_owned() };
    while !cancel.is_cancelled() {
        if app.search.backlog() < limits::MERGE_INDEX_BACKLOG_MAX {
            match Handle::current().block_on(app.node.propose(&envelope)) {
                Ok(answer) => return answer.outcome.map(drop).map_err(|refusal| refused(refusal.code)),
                Err(ProposeError::Refused(refusal)) => return Err(refused(refusal.code)),
                Err(ProposeError::Busy) => {}
                Err(other) => {
                    let text =
                        format!("this node takes no changes now ({other:?}); run the merge again to continue it");
                    return Err(RestoreError::Refused { code: "merge_interrupted", text });
                }
            }
        }
        std::thread::park_timeout(Duration::from_millis(limits::MERGE_PAUSE_MS));
    }
    Err(RestoreError::Cancelled)
}
