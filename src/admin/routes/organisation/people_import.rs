//! Importing people from a file: in one request, or as a background job.

use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use holdfast_api::extract::{Admin, ListUpload};
use holdfast_api::peer_forwarding::Forward;
use holdfast_api::routes::conversations::channels::refused;
use holdfast_api::{ApiError, App, Problem};
use holdfast_base::input::table;
use holdfast_core::chat::{forms, notices};
use holdfast_core::command::{Command, CreateUsers};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::pair;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::Caller;
use holdfast_services::actions::import::{self, EmailVerdict, ExistingAccounts, Listed, Terms};
use holdfast_services::limits::{IMPORT_JOB_PEOPLE_MAX, IMPORT_PEOPLE_MAX};
use holdfast_services::notifications::{mail, smtp};
use holdfast_store::node;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use utoipa::ToSchema;

use crate::people_import::cluster::{jobs_elsewhere, latest_elsewhere};
use crate::people_import::{Hashed, Import, ImportJob, ImportReport, initial_passwords, role_of};
use crate::{AdminState, limits};

/// A list of people and what it does not say.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PeopleImport {
    /// The file's name, for the audit trail.
    name: String,
    /// The file as it is, in Base64: CSV and its kin, `.xlsx`, `.xls`, `.ods`. At most 4 MiB.
    file: String,
    /// Only say what would happen.
    dry_run: bool,
    /// The role of whoever has none in the list.
    role: Role,
    /// Channels that all of them join, beside those that everybody joins.
    #[schema(value_type = Vec<String>)]
    channel_ids: Vec<ChannelId>,
    /// `en`, `zh-CN` or empty for the organisation's.
    locale: Option<String>,
    /// For the job only: what to do with usernames that exist. Without it, each is a problem.
    existing: Option<ExistingAccounts>,
}

/// Makes accounts for up to 1,000 people of a list: for all of them, or, when anything is wrong with one, for none.
#[utoipa::path(post, path = "/admin/people/import", tag = "admin", request_body = PeopleImport,
    security(("bearer" = [])), responses((status = 200, body = ImportReport), (status = "4XX", body = Problem)))]
pub(crate) async fn import(
    State(app): State<App>,
    Admin(caller): Admin,
    ListUpload(body): ListUpload<PeopleImport>,
) -> Result<axum::Json<ImportReport>, ApiError> {
    if body.existing.is_some() {
        return Err(ApiError::invalid_body("existing is for /admin/people/import/job".to_owned()));
    }
    let (import, dry_run) = (Import { repeatable: false, ..check(&app, caller, &body)? }, body.dry_run);
    let listed = look(&app, caller, body, IMPORT_PEOPLE_MAX).await?;
    if dry_run || !listed.problems.is_empty() {
        return Ok(axum::Json(ImportReport::preview(&listed)));
    }
    let passwords = initial_passwords(&app, &listed.people)?;
    let hashes = listed.people.iter().zip(hash(&app, passwords.clone()).await?);
    let people: Vec<Hashed<'_>> = hashes.map(|(person, password_hash)| Hashed { person, password_hash }).collect();
    import.create(&app, &people).await?;
    let mut report = ImportReport::empty(&listed);
    listed.people.iter().zip(&passwords).for_each(|(person, password)| report.add(person, password));
    Ok(axum::Json(report))
}

/// Starts the import of up to 10,000 people as a background job, and returns its preview with 202. With `dry_run`, or if the list has
/// problems, nothing starts and the status is 200.
#[utoipa::path(post, path = "/admin/people/import/job", tag = "admin", request_body = PeopleImport,
    security(("bearer" = [])),
    responses((status = 200, body = ImportReport), (status = 202, body = ImportReport), (status = "4XX", body = Problem)))]
pub(crate) async fn start_import(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    ListUpload(body): ListUpload<PeopleImport>,
) -> Result<Response, ApiError> {
    let (import, dry_run) = (check(&app, caller, &body)?, body.dry_run);
    let listed = look(&app, caller, body, IMPORT_JOB_PEOPLE_MAX).await?;
    if !dry_run && listed.problems.is_empty() {
        jobs_elsewhere(&app, caller).await?.iter().try_for_each(|(_, jobs)| jobs.admit_new())?;
    }
    app.look(move |app| {
        let preview = axum::Json(ImportReport::preview(&listed));
        if dry_run || !listed.problems.is_empty() {
            return Ok(preview.into_response());
        }
        app.insight.imports.start(app, import, listed)?;
        Ok((StatusCode::ACCEPTED, preview).into_response())
    })
    .await
}

/// The caller's latest import job.
#[derive(Serialize, ToSchema)]
pub(crate) struct LatestImport {
    /// Null: none since this node started.
    #[schema(required = true)]
    job: Option<ImportJob>,
}

/// The progress of the caller's latest import job.
#[utoipa::path(get, path = "/admin/people/import/job", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = LatestImport), (status = "4XX", body = Problem)))]
pub(crate) async fn import_status(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    forward: Forward,
) -> Result<Response, ApiError> {
    if let Some(member) = latest_elsewhere(&app, caller, &forward).await? {
        return forward.to(&app, member).await;
    }
    Ok(axum::Json(LatestImport { job: app.insight.imports.status(caller) }).into_response())
}

/// Cancels the running import job, whoever started it. Accounts that it has created stay, and are in its result.
#[utoipa::path(delete, path = "/admin/people/import/job", tag = "admin", security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn cancel_import(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    forward: Forward,
) -> Result<Response, ApiError> {
    if app.insight.imports.cancel() {
        return Ok(StatusCode::NO_CONTENT.into_response());
    }
    let running = jobs_elsewhere(&app, caller).await?.into_iter().find(|(_, jobs)| jobs.is_running);
    let (member, _) = running.filter(|_| !forward.is_passed_on()).ok_or_else(ApiError::not_found)?;
    forward.to(&app, member).await
}

/// The result of the caller's latest import job, with the generated passwords. It is kept in memory for seven days.
#[utoipa::path(get, path = "/admin/people/import/result", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = ImportReport), (status = "4XX", body = Problem)))]
pub(crate) async fn import_result(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    forward: Forward,
) -> Result<Response, ApiError> {
    if let Some(member) = latest_elsewhere(&app, caller, &forward).await? {
        return forward.to(&app, member).await;
    }
    app.look(move |app| Ok(axum::Json(app.insight.imports.result(app, caller)?).into_response())).await
}

/// Discards that result. Call it when the passwords are saved.
#[utoipa::path(delete, path = "/admin/people/import/result", tag = "admin", security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn forget_import(
    State(app): State<AdminState>,
    Admin(caller): Admin,
    forward: Forward,
) -> Result<Response, ApiError> {
    if let Some(member) = latest_elsewhere(&app, caller, &forward).await? {
        return forward.to(&app, member).await;
    }
    app.insight
        .imports
        .forget_result(caller)
        .then(|| StatusCode::NO_CONTENT.into_response())
        .ok_or_else(ApiError::not_found)
}

/// Refuses what the log would refuse, before any password takes time.
fn check(app: &App, caller: Caller, body: &PeopleImport) -> Result<Import, ApiError> {
    let locale = forms::locale(body.locale.as_deref().unwrap_or_default())?;
    if body.channel_ids.len() > limits::IMPORT_CHANNELS_MAX {
        let detail = format!("channel_ids may name at most {}", limits::IMPORT_CHANNELS_MAX);
        return Err(ApiError::invalid_body(detail));
    }
    pair::allowed(&Command::CreateUsers(CreateUsers::default()), app.node.level())?;
    if !body.dry_run && !app.node.serves() {
        return Err(node::ProposeError::NotActive.into());
    }
    let file = body.name.trim().chars().filter(|c| !c.is_control()).take(limits::IMPORT_FILE_NAME_CHARS_MAX).collect();
    let channels = body.channel_ids.iter().map(|id| id.0).collect();
    Ok(Import { caller, file, channels, locale, repeatable: is_pair_current(app) })
}

/// Whether every member of the pair understands `CreateUsers::details` and `CreateUsers::repeatable`.
fn is_pair_current(app: &App) -> bool {
    let command = Command::CreateUsers(CreateUsers { repeatable: true, ..CreateUsers::default() });
    pair::allowed(&command, app.node.level()).is_ok()
}

/// Reads the list. One at a time: a spreadsheet unpacks to many times its size.
async fn look(app: &App, caller: Caller, body: PeopleImport, people_max: usize) -> Result<Listed, ApiError> {
    static READING: Semaphore = Semaphore::const_new(1);
    let place = READING.acquire().await.map_err(ApiError::internal)?;
    let work = move |app: &App| {
        let _place = place;
        read(app, caller, &body, people_max)
    };
    app.look(work).await
}

fn read(app: &App, caller: Caller, body: &PeopleImport, people_max: usize) -> Result<Listed, ApiError> {
    let (view, acting) = (app.node.projection(), role_of(app, caller)?);
    if body.role >= Role::Admin && acting < Role::Owner {
        return Err(ApiError::forbidden());
    }
    if body.existing == Some(ExistingAccounts::NewPassword)
        && !caller.is_operator()
        && holdfast_core::security::duties::is_separated(view)?
    {
        let detail = "Duties are separated: reset each password with a second person, or import on the server.";
        return Err(ApiError::forbidden().with_detail(detail));
    }
    for id in &body.channel_ids {
        let row = view.row::<rows::Channel>(Key::Channel(*id))?.ok_or_else(|| refused(RefusalCode::ChannelNotFound))?;
        let seat = holdfast_core::access::Seat::find(view, &row, (caller.user(), acting))?;
        holdfast_core::chat::readers::check_add(view, *id, &seat)?;
    }
    let file = data_encoding::BASE64.decode(body.file.trim().as_bytes());
    let file = file.map_err(|_| ApiError::invalid_body("file must be Base64".to_owned()))?;
    if file.len() > limits::IMPORT_FILE_BYTES_MAX {
        return Ok(table::TableError::TooLarge.into());
    }
    let table = match table::read(&file, import::fit) {
        Ok(table) => table,
        Err(error) => return Ok(error.into()),
    };
    let rules = notices::mail_rules(view)?;
    let addresses = holdfast_services::identity::Addresses::read(view)?;
    let is_unclaimed =
        |user: &rows::User| Ok(user.must_change_password && user.password_hash.is_empty() && !user.disabled);
    let terms = Terms {
        role: body.role,
        acting,
        policy: app.password_policy,
        people_max,
        existing: body.existing,
        has_details: is_pair_current(app),
        is_taken: &|name| app.names.is_taken(view, name),
        find_account: &|name| app.names.find(view, name),
        find_unclaimed: &|typed| {
            let found =
                addresses.find(view, (holdfast_services::identity::address_hash(typed), None), &is_unclaimed)?;
            Ok(found.map(|found| found.account))
        },
        check_email: &|typed| match mail::allowed(&rules.settings, typed) {
            Some(address) => EmailVerdict::Valid(address.to_string()),
            None if smtp::address(typed).is_some() => EmailVerdict::OtherDomain,
            None => EmailVerdict::Invalid,
        },
    };
    Ok(Listed::read(&table, &terms)?)
}

/// Hashes the first passwords. Takes so long at most that the answer still arrives: nobody else could tell them.
async fn hash(app: &App, passwords: Vec<String>) -> Result<Vec<String>, ApiError> {
    let patience = Duration::from_secs(limits::IMPORT_HASH_SECONDS_MAX);
    match tokio::time::timeout(patience, app.passwords.hash_all(passwords)).await {
        Ok(hashes) => Ok(hashes?),
        Err(_) => {
            let title = "The server is too busy to import this many users. No users were added.";
            Err(ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "import_too_slow", title)
                .with_hint("use /admin/people/import/job, which has no time limit")
                .with_retry(60))
        }
    }
}
