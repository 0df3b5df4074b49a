//! People out of a file: looked at first, then made together, or not at all.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, ListUpload};
use holdfast_api::routes::conversations::channels::refused;
use holdfast_api::{ApiError, App, Problem, expect_reply};
use holdfast_base::input::table;
use holdfast_core::chat::{Reply, forms};
use holdfast_core::command::{Command, CreateUsers, NewUser};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::pair;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::Caller;
use holdfast_services::actions::import::{self, ImportProblem, Listed, Person, Terms};
use holdfast_store::node;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use utoipa::ToSchema;

use crate::limits;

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
}

/// Somebody of the list.
#[derive(Serialize, ToSchema)]
pub(crate) struct ImportedPerson {
    /// The row's number in the spreadsheet.
    line: u32,
    /// The sign-in name.
    username: String,
    /// The name others see.
    display_name: String,
    /// What the person may do.
    role: Role,
    /// An account has this sign-in name already.
    exists: bool,
    /// The first password, told only now; null when the list has one, and while nobody was made.
    password: Option<String>,
}

/// What became of a list of people, or would become.
#[derive(Serialize, ToSchema)]
pub(crate) struct ImportReport {
    /// The people.
    people: Vec<ImportedPerson>,
    /// What is wrong. With anything in here nobody is made.
    problems: Vec<ImportProblem>,
    /// The headings that were understood, by what they stand for: `username`, `display_name`, `given_name`, `family_name`, `role`,
    /// `password`.
    columns: BTreeMap<&'static str, String>,
    /// The headings of columns that say nothing of an account.
    ignored_columns: Vec<String>,
    /// How many accounts were made: all, or none.
    created: u64,
}

impl From<Listed> for ImportReport {
    fn from(listed: Listed) -> Self {
        let told = |person: Person| {
            let Person { line, username, display_name, role, exists, password: _ } = person;
            ImportedPerson { line, username, display_name, role, exists, password: None }
        };
        Self {
            people: listed.people.into_iter().map(told).collect(),
            problems: listed.problems,
            columns: listed.columns,
            ignored_columns: listed.ignored,
            created: 0,
        }
    }
}

/// Makes accounts for the people of a list: for all of them, or, when anything is wrong with one, for none.
#[utoipa::path(post, path = "/admin/people/import", tag = "admin", request_body = PeopleImport,
    security(("bearer" = [])), responses((status = 200, body = ImportReport), (status = "4XX", body = Problem)))]
pub(crate) async fn import(
    State(app): State<App>,
    Admin(caller): Admin,
    ListUpload(body): ListUpload<PeopleImport>,
) -> Result<axum::Json<ImportReport>, ApiError> {
    let locale = forms::locale(body.locale.as_deref().unwrap_or_default())?;
    if body.channel_ids.len() > limits::IMPORT_CHANNELS_MAX {
        let detail = format!("channel_ids may name at most {}", limits::IMPORT_CHANNELS_MAX);
        return Err(ApiError::invalid_body(detail));
    }
    // What the log would refuse is refused before anybody's password takes time.
    pair::allowed(&Command::CreateUsers(CreateUsers::default()), app.node.level())?;
    if !body.dry_run && app.node.role() != node::Role::Active {
        return Err(node::ProposeError::NotActive.into());
    }
    let (dry_run, channels) = (body.dry_run, body.channel_ids.iter().map(|id| id.0).collect());
    let file = body.name.trim().chars().filter(|c| !c.is_control()).take(limits::IMPORT_FILE_NAME_CHARS_MAX).collect();
    let listed = look(&app, caller, body).await?;
    if dry_run || !listed.problems.is_empty() {
        return Ok(axum::Json(listed.into()));
    }
    make(&app, caller, (listed, CreateUsers { people: Vec::new(), channels, file }, locale)).await.map(axum::Json)
}

/// Reads the list. One at a time: a spreadsheet unpacks to many times its size.
async fn look(app: &App, caller: Caller, body: PeopleImport) -> Result<Listed, ApiError> {
    static READING: Semaphore = Semaphore::const_new(1);
    let place = READING.acquire().await.map_err(ApiError::internal)?;
    let work = move |app: &App| {
        let _place = place;
        read(app, caller, &body)
    };
    app.look(work).await
}

fn read(app: &App, caller: Caller, body: &PeopleImport) -> Result<Listed, ApiError> {
    let view = app.node.projection();
    let acting = match view.row::<rows::User>(Key::User(caller.user()))? {
        _ if caller.is_operator() => Role::Owner,
        Some(user) => user.role(),
        None => return Err(ApiError::forbidden()),
    };
    if body.role >= Role::Admin && acting < Role::Owner {
        return Err(ApiError::forbidden());
    }
    for id in &body.channel_ids {
        let row = view.row::<rows::Channel>(Key::Channel(*id))?.ok_or_else(|| refused(RefusalCode::ChannelNotFound))?;
        holdfast_core::access::Seat::find(view, &row, (caller.user(), acting))?.add().map_err(refused)?;
    }
    let file = data_encoding::BASE64.decode(body.file.trim().as_bytes());
    let file = file.map_err(|_| ApiError::invalid_body("file must be Base64".to_owned()))?;
    if file.len() > limits::IMPORT_FILE_BYTES_MAX {
        return Ok(table::TableError::TooLarge.into());
    }
    let rows = match table::read(&file, import::fit) {
        Ok(rows) => rows,
        Err(error) => return Ok(error.into()),
    };
    let is_taken = |name: &str| app.names.is_taken(view, name);
    let terms = Terms { role: body.role, acting, policy: app.password_policy, is_taken: &is_taken };
    Ok(Listed::read(&rows, &terms)?)
}

/// Makes the accounts of a list in which nothing is wrong.
async fn make(
    app: &App,
    caller: Caller,
    (listed, mut command, locale): (Listed, CreateUsers, String),
) -> Result<ImportReport, ApiError> {
    let mut made_up = Vec::with_capacity(listed.people.len());
    for person in &listed.people {
        made_up.push(if person.password.is_some() { None } else { Some(app.password_policy.make_up()?) });
    }
    let passwords = listed.people.iter().zip(&made_up);
    let passwords = passwords.filter_map(|(person, made_up)| person.password.clone().or_else(|| made_up.clone()));
    let hashes = hash(app, passwords.collect()).await?;
    let new = |(person, password_hash): (&Person, String)| NewUser {
        username: person.username.clone(),
        display_name: person.display_name.clone(),
        role: person.role.into(),
        password_hash,
        locale: locale.clone(),
        must_change_password: true,
    };
    command.people = listed.people.iter().zip(hashes).map(new).collect();
    let names = listed.people.iter().map(|person| person.username.as_str());
    let Some(claimed) = app.names.claim_all(app.node.projection(), names).await? else {
        // Somebody got the name while the passwords were hashed.
        return Err(refused(RefusalCode::UsernameTaken));
    };
    // The rules go through all of them before they are logged, so this is nothing for a thread that serves everybody.
    let (acting, handle) = (app.clone(), tokio::runtime::Handle::current());
    let acted = tokio::task::spawn_blocking(move || handle.block_on(acting.act(caller, Command::CreateUsers(command))));
    let reply = acted.await.map_err(ApiError::internal)??;
    drop(claimed);
    let created = expect_reply!(reply, Reply::People(people) => people.len() as u64)?;
    let mut report = ImportReport { created, ..listed.into() };
    report.people.iter_mut().zip(made_up).for_each(|(person, password)| person.password = password);
    Ok(report)
}

/// Hashes the first passwords. Takes so long at most that the answer still arrives: nobody else could tell them.
async fn hash(app: &App, passwords: Vec<String>) -> Result<Vec<String>, ApiError> {
    let patience = Duration::from_secs(limits::IMPORT_HASH_SECONDS_MAX);
    match tokio::time::timeout(patience, app.passwords.hash_all(passwords)).await {
        Ok(hashes) => Ok(hashes?),
        Err(_) => {
            let title = "The server is too busy to import this many users. No users were added.";
            Err(ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "import_too_slow", title)
                .with_hint("split the list, or import it when fewer people sign in")
                .with_retry(60))
        }
    }
}
