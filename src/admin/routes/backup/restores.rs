//! Texts of messages out of a backup into the running system, for admins and for the operator at the machine. What the
//! texts are is never shown here.

use std::path::PathBuf;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Json};
use holdfast_api::extract::{Auditor, Place};
use holdfast_api::{ApiError, App, Problem};
use holdfast_backup::crypt::parse_identities;
use holdfast_backup::repository::Repository;
use holdfast_backup::restore::RestoreError;
use holdfast_backup::restore::desk::RestoreJob;
use holdfast_backup::restore::live::{LiveOptions, LiveReport, put_back};
use holdfast_backup::target::{Target, TargetError, open};
use holdfast_core::access;
use holdfast_core::chat::Reply;
use holdfast_core::chat::checklist::OpenRestoreTask;
use holdfast_core::chat::restores::PutBack;
use holdfast_core::command::{Command, RestoreMessages};
use holdfast_core::command::{DismissRestoreTask, RestoreTask};
use holdfast_core::ids::{ChannelId, MessageId};
use holdfast_core::pair;
use holdfast_core::refusal::RefusalCode;
use holdfast_replication::Group;
use holdfast_replication::wire::ListedBlob;
use holdfast_services::actions::Caller;
use holdfast_store::node::{Node, ProposeError};
use serde::Deserialize;
use tokio::runtime::Handle;
use utoipa::ToSchema;

use super::backups::service_error;
use crate::AdminState;
use crate::overview::restore_tasks;

use crate::limits;

type TextsJob = RestoreJob<LiveReport>;

/// Which texts are to come back, from where.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MessagesAsked {
    /// The repository: a directory of the server. Either this or `target`.
    #[serde(default)]
    #[schema(value_type = Option<String>)]
    directory: Option<PathBuf>,
    /// The repository: one of the server's backup targets, by its name.
    #[serde(default)]
    target: Option<String>,
    /// The text of the key file, when the backup is encrypted. Not kept.
    #[serde(default)]
    key: Option<String>,
    /// The fingerprint of who must have signed the backup; absent: this server.
    #[serde(default)]
    signer: Option<String>,
    /// The ID of the history to restore; absent: the one that covers the moment.
    #[serde(default)]
    history: Option<String>,
    /// The channel.
    #[schema(value_type = String)]
    channel_id: ChannelId,
    /// As it was at this time, Unix milliseconds.
    as_of_ms: u64,
    /// Only these messages; absent: all of the channel.
    #[serde(default)]
    #[schema(value_type = Option<Vec<String>>)]
    message_ids: Option<Vec<MessageId>>,
    /// Also where somebody wrote a newer text since.
    #[serde(default)]
    overwrite: bool,
    /// Only say what would happen.
    #[serde(default)]
    dry_run: bool,
}

/// The newest job that puts texts back.
#[utoipa::path(get, path = "/admin/restore/messages", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = RestoreJob<LiveReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn look(State(app): State<AdminState>, _admin: Admin) -> Result<axum::Json<TextsJob>, ApiError> {
    let none = || ApiError::new(StatusCode::NOT_FOUND, "restore_job_not_found", "No restore job has been started.");
    app.restores.look().map(axum::Json).ok_or_else(none)
}

/// Begins to restore messages of a channel and its threads from a backup. Deleted messages come back with their files, reactions, pin,
/// mentions and receipts; edited ones keep the newer text unless `overwrite` is set.
#[utoipa::path(post, path = "/admin/restore/messages", tag = "backups", request_body = MessagesAsked,
    security(("bearer" = [])), responses((status = 202, body = RestoreJob<LiveReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn begin(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    Json(asked): Json<MessagesAsked>,
) -> Result<(StatusCode, axum::Json<TextsJob>), ApiError> {
    start(&app, caller, asked)
}

/// Ends the job that runs. What it has put back stays.
#[utoipa::path(delete, path = "/admin/restore/messages", tag = "backups", security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn cancel(State(app): State<AdminState>, _admin: Admin) -> StatusCode {
    app.restores.cancel();
    StatusCode::NO_CONTENT
}

fn invalid(code: &'static str, detail: String, field: &'static str) -> ApiError {
    let title = "This backup cannot be used.";
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, code, title).with_detail(detail).with_field(field)
}

/// Checks what can be checked at once, and begins.
fn start(
    app: &AdminState,
    caller: Caller,
    asked: MessagesAsked,
) -> Result<(StatusCode, axum::Json<TextsJob>), ApiError> {
    let command = Command::RestoreMessages(RestoreMessages::default());
    pair::allowed(&command, app.node.level())?;
    access::stream(app.node.projection(), asked.channel_id)?;
    // Also a dry run: it predicts what the real one does.
    if !app.node.accepting() {
        return Err(ProposeError::DiskFull.into());
    }
    if asked.message_ids.as_ref().is_some_and(|ids| ids.len() > limits::RESTORE_NAMED_MESSAGES_MAX) {
        let detail = format!("at most {} messages may be named", limits::RESTORE_NAMED_MESSAGES_MAX);
        return Err(invalid("too_many_messages", detail, "message_ids"));
    }
    let dry_run = asked.dry_run;
    let options = live_options(app, asked)?;
    let (node, group) = (app.node.clone(), app.group.clone());
    let job = app.restores.begin((dry_run, app.stopping.child_token()), move |tell, cancel| {
        let mut put = |command| if dry_run { Ok(would(&command)) } else { propose((&node, &group), caller, command) };
        let outcome = put_back(&options, (&node, &mut put), tell, cancel);
        group.share_findings();
        outcome
    });
    let busy = || ApiError::new(StatusCode::CONFLICT, "restore_job_running", "A message restore is already running.");
    job.map(|job| (StatusCode::ACCEPTED, axum::Json(job))).ok_or_else(busy)
}

/// The repository that was asked for.
fn target(app: &AdminState, asked: &MessagesAsked) -> Result<Target, ApiError> {
    let no = |error: TargetError, field| invalid(error.code(), error.to_string(), field);
    match (&asked.directory, &asked.target) {
        (Some(directory), None) if directory.is_absolute() => {
            Target::directory(directory).map_err(|error| no(error, "directory"))
        }
        (Some(_), None) => {
            Err(invalid("target_not_there", "the directory must be an absolute path".to_owned(), "directory"))
        }
        (None, Some(name)) => {
            let row = app.backups.target(name).map_err(service_error)?;
            let place = row.place.as_ref().ok_or_else(|| no(TargetError::NotThere(name.clone()), "target"))?;
            open(place).map_err(|error| no(error, "target"))
        }
        _ => Err(invalid("target_not_there", "name either a directory or a target".to_owned(), "target")),
    }
}

fn live_options(app: &AdminState, asked: MessagesAsked) -> Result<LiveOptions, ApiError> {
    let target = target(app, &asked)?;
    let parse =
        |text: String| parse_identities(&text, "key").map_err(|error| invalid(error.code(), error.to_string(), "key"));
    Ok(LiveOptions {
        repository: Repository::new(target, true).in_history(asked.history),
        keys: asked.key.map(parse).transpose()?.unwrap_or_default(),
        signer: asked.signer.filter(|text| !text.trim().is_empty()).or(app.backups.signer()?),
        cluster: app.cluster,
        channel: asked.channel_id,
        as_of_ms: asked.as_of_ms,
        messages: asked.message_ids.map(|ids| ids.into_iter().map(|id| id.0).collect()),
        overwrite: asked.overwrite,
        scratch: app.scratch.clone(),
        blobs: app.files.blobs().clone(),
        dry_run: asked.dry_run,
    })
}

/// What a command would do: only what is to change was put into it.
fn would(command: &RestoreMessages) -> PutBack {
    PutBack { restored: command.messages.len() as u64, ..PutBack::default() }
}

/// Called from a thread that may block.
fn propose((node, group): (&Node, &Group), caller: Caller, command: RestoreMessages) -> Result<PutBack, RestoreError> {
    let files =
        command.messages.iter().filter_map(|message| message.content.as_ref()).flat_map(|content| &content.files);
    let copied = Handle::current().block_on(group.both_have(&ListedBlob::of_files(files)));
    copied.map_err(|text| RestoreError::Refused { code: "file_not_protected", text })?;
    let envelope = caller.asks(Command::RestoreMessages(command));
    let refused = |code: RefusalCode| RestoreError::Refused { code: code.as_str(), text: code.title().to_owned() };
    let not_taken = |error: ProposeError| match error {
        ProposeError::Refused(refusal) => refused(refusal.code),
        ProposeError::NotActive => {
            RestoreError::Refused { code: "not_active", text: "this server is not the active one any more".to_owned() }
        }
        other => {
            RestoreError::Refused { code: "not_taken", text: format!("the server takes no changes now: {other:?}") }
        }
    };
    match Handle::current().block_on(node.propose(&envelope)).map_err(not_taken)?.outcome {
        Ok(Reply::PutBack(done)) => Ok(done),
        Ok(other) => Err(RestoreError::Start(format!("unexpected reply {other:?}"))),
        Err(refusal) => Err(refused(refusal.code)),
    }
}

/// What is left to do after a whole restore.
#[derive(serde::Serialize, ToSchema)]
pub(crate) struct RestoreChecklist {
    /// The open tasks; empty when there was no restore or all is done.
    items: Vec<OpenRestoreTask>,
}

/// The checklist of the last whole restore: what did not come back. A task leaves it when it is done or dismissed.
#[utoipa::path(get, path = "/admin/restore/checklist", tag = "backups", security(("bearer" = [])),
    responses((status = 200, body = RestoreChecklist), (status = "4XX", body = Problem)))]
pub(crate) async fn checklist(
    State(app): State<App>,
    _auditor: Auditor,
) -> Result<axum::Json<RestoreChecklist>, ApiError> {
    app.look(|app| Ok(axum::Json(RestoreChecklist { items: restore_tasks(app)? }))).await
}

/// Takes a task off the checklist.
#[utoipa::path(delete, path = "/admin/restore/checklist/{task}", tag = "backups", params(("task" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn dismiss_task(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(task): Place<RestoreTask>,
) -> Result<StatusCode, ApiError> {
    app.act(caller, Command::DismissRestoreTask(DismissRestoreTask { task: task.into() })).await?;
    Ok(StatusCode::NO_CONTENT)
}
