//! Importing people: what the synchronous route and the background job share.

pub(crate) mod cluster;
mod job;
mod report;

pub(crate) use job::{ImportJob, ImportJobs};
pub(crate) use report::ImportReport;

use holdfast_api::routes::conversations::channels::refused;
use holdfast_api::{ApiError, App};
use holdfast_core::command::{Command, CreateUsers, NewUser};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::Caller;
use holdfast_services::actions::import::{Details, Person};

/// What applies to all people of an import.
#[derive(Clone)]
pub(crate) struct Import {
    /// Who imports.
    pub(crate) caller: Caller,
    /// The file's name.
    pub(crate) file: String,
    /// The channels that they join.
    pub(crate) channels: Vec<u64>,
    /// Their language; empty for the organisation's.
    pub(crate) locale: String,
    /// See [`CreateUsers::repeatable`].
    pub(crate) repeatable: bool,
}

/// A person with the hash of the initial password.
pub(crate) struct Hashed<'a> {
    pub(crate) person: &'a Person,
    pub(crate) password_hash: String,
}

impl Import {
    /// Creates all of these accounts with one log entry. Creates none if a username has been taken since the list was checked.
    pub(crate) async fn create(&self, app: &App, people: &[Hashed<'_>]) -> Result<(), ApiError> {
        let names: Vec<&str> = people.iter().map(|one| one.person.username.as_str()).collect();
        let claimed = app.names.claim_all(app.node.projection(), names.into_iter()).await?;
        let _claimed = claimed.ok_or_else(|| refused(RefusalCode::UsernameTaken))?;
        let (caller, command) = (self.caller, Command::CreateUsers(self.command(people)));
        // The rules check every person before the entry is logged, which takes too long for a runtime thread.
        let (app, handle) = (app.clone(), tokio::runtime::Handle::current());
        let acted = tokio::task::spawn_blocking(move || handle.block_on(app.act(caller, command)));
        acted.await.map_err(ApiError::internal)?.map(drop)
    }

    fn command(&self, people: &[Hashed<'_>]) -> CreateUsers {
        let new = |Hashed { person, password_hash }: &Hashed<'_>| NewUser {
            username: person.username.clone(),
            display_name: person.display_name.clone(),
            role: person.role.into(),
            password_hash: password_hash.clone(),
            locale: self.locale.clone(),
            must_change_password: true,
        };
        let has_details = people.iter().any(|one| one.person.details != Details::default());
        CreateUsers {
            people: people.iter().map(new).collect(),
            channels: self.channels.clone(),
            file: self.file.clone(),
            details: people.iter().filter(|_| has_details).map(|one| (&one.person.details).into()).collect(),
            repeatable: self.repeatable,
        }
    }
}

/// The initial password of each person: the one from the file, or a generated one.
pub(crate) fn initial_passwords(app: &App, people: &[Person]) -> Result<Vec<String>, ApiError> {
    let password = |person: &Person| person.password.clone().map_or_else(|| app.password_policy.make_up(), Ok);
    Ok(people.iter().map(password).collect::<Result<_, _>>()?)
}

/// The caller's role; the operator counts as an owner.
pub(crate) fn role_of(app: &App, caller: Caller) -> Result<Role, ApiError> {
    match app.node.projection().row::<rows::User>(Key::User(caller.user()))? {
        _ if caller.is_operator() => Ok(Role::Owner),
        Some(user) => Ok(user.role()),
        None => Err(ApiError::forbidden()),
    }
}
