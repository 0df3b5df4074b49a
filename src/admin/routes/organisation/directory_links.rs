//! Linking existing accounts to the people of a directory, and taking a link back.

use std::collections::HashSet;

use axum::extract::State;
use axum::http::StatusCode;
use futures_util::FutureExt as _;
use holdfast_api::extract::{Admin, ListUpload, Params, Place};
use holdfast_api::{ApiError, App, Problem};
use holdfast_core::chat::{directories, links};
use holdfast_core::command::{Command, LinkAccounts, LinkPurpose, Linking, Renaming};
use holdfast_core::ids::{DirectoryId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{self, Role};
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::Caller;
use holdfast_services::directory::Candidate;
use holdfast_services::directory::linking::{LinkPlan, Wanted};
use holdfast_services::directory::pairs::{self, Pair, PairProblem};
use holdfast_services::directory::preview::LinkPair;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::limits::{DIRECTORY_CHANGES_MAX, IMPORT_FILE_BYTES_MAX};

/// Which accounts are whose. Without `pairs`, `file` or `by_email`, those whose usernames agree. A doubtful match is only listed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DirectoryLinks {
    /// Only say what would be done.
    dry_run: Option<bool>,
    /// Link by email address. At an OpenID provider, each account then waits for the first sign-in with its address.
    by_email: Option<bool>,
    /// These pairs.
    pairs: Option<Vec<LinkPair>>,
    /// A file of pairs as it is, in Base64: CSV and its kin, `.xlsx`, `.xls`, `.ods`. At most 4 MiB.
    file: Option<String>,
}

/// An account that gives up its username.
#[derive(Serialize, ToSchema)]
pub(crate) struct RenamedAccount {
    /// The username that a person of the directory has.
    from: String,
    /// Its new one.
    to: String,
}

/// What was done, or would be.
#[derive(Serialize, ToSchema)]
pub(crate) struct DirectoryLinksResult {
    /// The links.
    items: Vec<Candidate>,
    /// The people who get a new account.
    new_accounts: Vec<Candidate>,
    /// The accounts that are renamed, so that those people can sign in with their own usernames.
    renamed: Vec<RenamedAccount>,
    /// The matches that are not linked: each needs a pair.
    doubtful: Vec<Candidate>,
    /// What is wrong with the file. With anything here, nothing was changed.
    problems: Vec<PairProblem>,
}

async fn wanted(app: &App, body: DirectoryLinks, acting: Role) -> Result<(Wanted, Vec<PairProblem>), ApiError> {
    Ok(match (body.by_email == Some(true), body.pairs, body.file) {
        (false, None, None) => (Wanted::ByName, Vec::new()),
        (true, None, None) => (Wanted::ByEmail, Vec::new()),
        (false, Some(pairs), None) => (Wanted::Pairs(pairs.into_iter().map(Pair::from).collect(), acting), Vec::new()),
        (false, None, Some(file)) => {
            let file = data_encoding::BASE64
                .decode(file.trim().as_bytes())
                .ok()
                .filter(|file| file.len() <= IMPORT_FILE_BYTES_MAX);
            let file = file.ok_or_else(|| ApiError::invalid_body("file must be Base64 of at most 4 MiB".to_owned()))?;
            let (pairs, problems) = app.look(move |_| Ok(pairs::read(&file))).await?;
            (Wanted::Pairs(pairs, acting), problems)
        }
        _ => return Err(ApiError::invalid_body("give only one of by_email, pairs and file".to_owned())),
    })
}

/// Renames before it links, so that the directory's next sync finds the usernames free.
async fn apply(app: &App, caller: Caller, directory: u64, plan: &LinkPlan) -> Result<(), ApiError> {
    for some in plan.renamed.chunks(DIRECTORY_CHANGES_MAX) {
        let renamed = some.iter().map(|(renaming, _)| renaming.clone()).collect();
        app.act(caller, Command::LinkAccounts(LinkAccounts { directory, renamed, ..Default::default() })).await?;
    }
    for some in plan.links.chunks(DIRECTORY_CHANGES_MAX) {
        let accounts = some.iter().map(|(linking, _)| linking.clone()).collect();
        app.act(caller, Command::LinkAccounts(LinkAccounts { directory, accounts, ..Default::default() })).await?;
    }
    for (command, _) in &plan.new_accounts {
        app.directories.create_account(command.clone()).await?;
    }
    Ok(())
}

/// Gives accounts to people of a directory. Their passwords are gone, and their devices are signed out.
#[utoipa::path(post, path = "/admin/directories/{directory_id}/links", tag = "directories", request_body = DirectoryLinks, security(("bearer" = [])),
    params(("directory_id" = String, Path)), responses((status = 200, body = DirectoryLinksResult), (status = "4XX", body = Problem)))]
pub(crate) async fn link(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<DirectoryId>,
    ListUpload(body): ListUpload<DirectoryLinks>,
) -> Result<axum::Json<DirectoryLinksResult>, ApiError> {
    let row = directories::one(app.node.projection(), id.0)?;
    if row.settings.accounts.is_some() {
        return Err(ApiError::invalid_body(
            "this provider takes its accounts from an LDAP directory: link them there".to_owned(),
        ));
    }
    let (is_dry, is_file) = (body.dry_run == Some(true), body.file.is_some());
    let (wanted, mut problems) = wanted(&app, body, crate::people_import::role_of(&app, caller)?).await?;
    let mut plan = app.directories.plan_links(row, wanted).boxed().await?;
    if let Some(problem) = plan.problems.first().filter(|_| !is_file) {
        return Err(problem.error());
    }
    problems.append(&mut plan.problems);
    problems.sort_by_key(|problem| problem.line);
    if !problems.is_empty() {
        plan = LinkPlan::default();
    }
    let items = Vec::from_iter(plan.links.iter().map(|(_, one)| one.clone()));
    let new_accounts = Vec::from_iter(plan.new_accounts.iter().map(|(_, one)| one.clone()));
    if !is_dry {
        apply(&app, caller, id.0, &plan).boxed().await?;
        app.directories.linked(id.0, &[&items[..], &new_accounts].concat());
    }
    let renamed =
        plan.renamed.into_iter().map(|(renaming, from)| RenamedAccount { from, to: renaming.username }).collect();
    Ok(axum::Json(DirectoryLinksResult { items, new_accounts, renamed, doubtful: plan.doubtful, problems }))
}

/// Why an account is unlinked.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct Unlinking {
    /// The link was wrong: also sign out all devices, and remove the username, role, channels, profile, second factor and email address that came with it.
    undo: Option<bool>,
}

/// Makes an account a local one again. It has no password until an admin sets one.
#[utoipa::path(delete, path = "/users/{user_id}/directory", tag = "directories", security(("bearer" = [])),
    params(("user_id" = String, Path), Unlinking), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn unlink(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<UserId>,
    Params(how): Params<Unlinking>,
) -> Result<StatusCode, ApiError> {
    let user =
        app.node.projection().row::<rows::User>(Key::User(id))?.ok_or(Refusal::from(RefusalCode::UserNotFound))?;
    let link = links::of(app.node.projection(), id)?.unwrap_or_default();
    let accounts = vec![Linking { user: id.0, ..Linking::default() }];
    let mut command = LinkAccounts { directory: link.directory, accounts, ..LinkAccounts::default() };
    if how.undo == Some(true) {
        command.set_purpose(LinkPurpose::Undo);
        if link.told.username == user.username {
            let username = match &link.former {
                Some(former) if !app.names.is_taken(app.node.projection(), &former.username)? => {
                    former.username.clone()
                }
                _ => app.directories.free_username(&user.username, &mut HashSet::new())?,
            };
            command.renamed.push(Renaming { user: id.0, username });
        }
    }
    app.act(caller, Command::LinkAccounts(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}
