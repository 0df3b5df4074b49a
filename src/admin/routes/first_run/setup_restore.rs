//! First run from a backup: whoever has the one-time link may restore instead of beginning anew. The private key and the
//! secrets of a target are kept only while files have yet to be fetched.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{ClientAddress, Json};
use holdfast_api::{ApiError, Problem};
use holdfast_backup::crypt::{Identity, parse_identities};
use holdfast_backup::repository::{Contents, Repository};
use holdfast_backup::restore::desk::RestoreJob;
use holdfast_backup::restore::first_run::FirstRun;
use holdfast_backup::restore::loss::Loss;
use holdfast_backup::restore::{
    self, Choices, Moment, Purpose, RestoreError, RestoreOptions, RestorePreview, RestoreReport,
};
use holdfast_backup::service::{HistorySummary, Seen};
use holdfast_backup::target::{self, Patience};
use holdfast_core::rows::BackupPlace;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;
use utoipa::ToSchema;

use super::setup::TokenBody;
use crate::AdminState;
use crate::routes::backup::backup_settings::PlaceSpec;

/// What is to be restored.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = SetupRestoreAsked)]
pub(crate) struct Asked {
    /// The setup code, or the token of the setup link.
    token: String,
    /// Where the backups are.
    place: PlaceSpec,
    /// The ID of the history to restore; absent: the one that covers the moment.
    #[serde(default)]
    history: Option<String>,
    /// The text of the key file, when the backup is encrypted. Not kept.
    #[serde(default)]
    key: Option<String>,
    /// The fingerprint of who must have signed the backup.
    #[serde(default)]
    signer: Option<String>,
    /// The end of this backup; with no `to_time_ms` either: the newest one's.
    #[serde(default)]
    backup: Option<String>,
    /// As it was at this time, Unix milliseconds.
    #[serde(default)]
    to_time_ms: Option<u64>,
    /// What the restore is for. Absent: the server backs up into a history of its own until an admin confirms the replacement.
    #[serde(default)]
    purpose: Option<Purpose>,
    /// Start before the files are back: the server fetches them while it runs, and keeps `key` and the target's secrets until then.
    #[serde(default)]
    files_later: bool,
}

/// What there is, and what would come back.
#[derive(Serialize, ToSchema)]
#[schema(as = SetupRestoreFound)]
pub(crate) struct Found {
    /// The backups, the oldest first, also those that are not to be believed.
    backups: Vec<Seen>,
    /// The histories that they form.
    histories: Vec<HistorySummary>,
    /// What a restore would bring back.
    pub(crate) preview: RestorePreview,
    /// Of a server that is in use: what came after that moment, and would be gone from what people see.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) lost: Option<Loss>,
}

impl Found {
    /// Looks into a repository. Blocks, within a runtime.
    pub(crate) fn by(app: &AdminState, options: &RestoreOptions, is_rehearsal: bool) -> Result<Self, ApiError> {
        let preview = restore::preview(options, &|_| {}, &CancellationToken::new())
            .inspect_err(|error| app.first_run.report_failure(error, options, is_rehearsal))
            .map_err(|e| refused(&e))?;
        let contents = Contents::read(options.repository.place()).map_err(|e| refused(&e.into()))?;
        Ok(Self { backups: Seen::all(&contents), histories: HistorySummary::all(&contents), preview, lost: None })
    }
}

/// A restore of the whole server.
pub(crate) type Job = RestoreJob<RestoreReport>;

/// A backup that cannot be restored, or not here.
pub(crate) fn refused(error: &RestoreError) -> ApiError {
    // The hints are for the command line.
    ApiError::new(StatusCode::CONFLICT, error.code(), "This backup cannot be restored.").with_detail(error.to_string())
}

/// A field that cannot be used.
pub(crate) fn invalid((code, field): (&'static str, &'static str), detail: &dyn std::fmt::Display) -> ApiError {
    let title = "This backup cannot be used.";
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, code, title).with_detail(detail.to_string()).with_field(field)
}

/// What to restore, within the empty data directory of this server. Blocks, within a runtime.
fn options(app: &AdminState, asked: Asked, patience: Patience) -> Result<(RestoreOptions, Choices), ApiError> {
    let place = BackupPlace::from(asked.place);
    let target = target::open_with(&place, patience).map_err(|error| invalid((error.code(), "place"), &error))?;
    let choices = Choices { purpose: asked.purpose, files_later: asked.files_later.then(|| place.into()) };
    let options = RestoreOptions {
        skip_damaged_files: false,
        // Nothing is ever deleted through it.
        repository: Repository::new(target, true).in_history(asked.history),
        keys: keys_in(asked.key)?,
        signer: asked.signer.filter(|text| !text.trim().is_empty()),
        moment: moment_of(asked.backup, asked.to_time_ms),
        destination: FirstRun::destination(&app.data),
        force: false,
        in_use: None,
    };
    Ok((options, choices))
}

/// The private keys in the text of a key file, if there is any.
pub(crate) fn keys_in(text: Option<String>) -> Result<Vec<Identity>, ApiError> {
    let text = text.filter(|text| !text.trim().is_empty());
    let keys = text.map(|text| parse_identities(&text, "key")).transpose();
    Ok(keys.map_err(|error| invalid((error.code(), "key"), &error))?.unwrap_or_default())
}

/// Up to when: the end of a backup before a time, without either the newest backup's end.
pub(crate) fn moment_of(backup: Option<String>, to_time_ms: Option<u64>) -> Moment {
    match (backup, to_time_ms) {
        (Some(name), _) => Moment::Backup(name),
        (None, Some(ms)) => Moment::Time(ms),
        (None, None) => Moment::Latest,
    }
}

/// Does what may take its time on a thread that may block.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, ApiError> + Send + 'static,
) -> Result<T, ApiError> {
    holdfast_base::workers::spawn_blocking(work).await.map_err(ApiError::internal)?
}

/// What a repository holds and what a restore would bring back. Changes nothing, but records any damage.
#[utoipa::path(post, path = "/setup/restore/look", tag = "setup", request_body = Asked,
    responses((status = 200, body = Found), (status = "4XX", body = Problem)))]
pub(crate) async fn look(
    State(app): State<AdminState>,
    ClientAddress(client): ClientAddress,
    Json(asked): Json<Asked>,
) -> Result<axum::Json<Found>, ApiError> {
    app.setup.check_from(&asked.token, client)?;
    blocking(move || {
        let (options, choices) = options(&app, asked, Patience::short())?;
        Found::by(&app, &options, choices.purpose == Some(Purpose::Rehearsal)).map(axum::Json)
    })
    .await
}

/// Begins to restore. When it is done, the server starts again with what came back, and people sign in as they did before.
#[utoipa::path(post, path = "/setup/restore", tag = "setup", request_body = Asked,
    responses((status = 202, body = RestoreJob<RestoreReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn begin(
    State(app): State<AdminState>,
    ClientAddress(client): ClientAddress,
    Json(asked): Json<Asked>,
) -> Result<(StatusCode, axum::Json<Job>), ApiError> {
    app.setup.check_from(&asked.token, client)?;
    let _turn = app.join_gate.enter().await?;
    let (first_run, cancel) = (app.first_run.clone(), app.stopping.child_token());
    let (options, choices) = blocking(move || options(&app, asked, Patience::default())).await?;
    let job = first_run.begin_for(options, choices, cancel).ok_or_else(running)?;
    Ok((StatusCode::ACCEPTED, axum::Json(job)))
}

/// Refused while a restore runs or has been done: what is set up by hand now would not be there afterwards.
pub(crate) fn running() -> ApiError {
    ApiError::new(StatusCode::CONFLICT, "restore_job_running", "A backup is being restored on this server.")
}

/// How the restore stands.
#[utoipa::path(post, path = "/setup/restore/job", tag = "setup", request_body = TokenBody,
    responses((status = 200, body = RestoreJob<RestoreReport>), (status = "4XX", body = Problem)))]
pub(crate) async fn job(
    State(app): State<AdminState>,
    ClientAddress(client): ClientAddress,
    Json(body): Json<TokenBody>,
) -> Result<axum::Json<Job>, ApiError> {
    app.setup.check_from(&body.token, client)?;
    newest(&app)
}

/// The newest restore of the whole server.
pub(crate) fn newest(app: &AdminState) -> Result<axum::Json<Job>, ApiError> {
    let none = || ApiError::new(StatusCode::NOT_FOUND, "restore_job_not_found", "No restore job has been started.");
    app.first_run.look().map(axum::Json).ok_or_else(none)
}

/// Ends the restore that runs. Nothing of it stays.
#[utoipa::path(post, path = "/setup/restore/cancel", tag = "setup", request_body = TokenBody,
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn cancel(
    State(app): State<AdminState>,
    ClientAddress(client): ClientAddress,
    Json(body): Json<TokenBody>,
) -> Result<StatusCode, ApiError> {
    app.setup.check_from(&body.token, client)?;
    app.first_run.cancel();
    Ok(StatusCode::NO_CONTENT)
}
