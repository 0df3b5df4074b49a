//! Finds the existing accounts that may belong to the people of an archive, and applies an admin's decisions.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_archive::Format;
use holdfast_archive::model::{Person, PersonKind};
use holdfast_core::chat::history::row::ImportedAccount;
use holdfast_core::chat::{apps, links, notices};
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{Role, User};
use holdfast_core::view::{View as _, ViewError, ViewExt as _};
use holdfast_services::identity::{Addresses, Doubt, address_hash};

use super::{authors, key};
use crate::import::run::Pass;
use crate::import::{AccountMatch, MatchDecision, MatchReason, Result};

/// Which account a person gets.
pub(super) enum Resolution {
    /// That of an earlier run.
    Linked(ImportedAccount),
    /// That of an earlier run, in which the person had another username, with the key of that.
    Renamed(u64, ImportedAccount),
    /// An existing one. A preview also assumes this of an undecided match.
    Matched(u64),
    New,
}

pub(super) struct Matcher {
    addresses: Addresses,
    by_messages: HashMap<String, (u64, ImportedAccount)>,
    /// The accounts whose messages are now those of a person with a new username. Whoever has the old one is somebody else.
    renamed: HashSet<u64>,
    /// The accounts that earlier runs gave to people of this archive.
    linked: HashSet<u64>,
}

fn invalid(detail: String) -> ApiError {
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "import_invalid_match", "An account match is invalid.")
        .with_detail(detail)
}

fn link(pass: &Pass<'_>, person: &Person) -> Result<Option<Arc<ImportedAccount>>> {
    let link = pass.target.view().row::<ImportedAccount>(Key::ImportedAccount(key(pass, &person.id)))?;
    Ok(link.filter(|link| !link.is_former || !pass.is_newest))
}

/// The link of a Mattermost user who had an account's username in an earlier run.
fn link_by_username(pass: &Pass<'_>, account: &User) -> Result<Option<(u64, ImportedAccount)>> {
    let key = key(pass, &account.username);
    let link = pass.target.view().row::<ImportedAccount>(Key::ImportedAccount(key))?;
    let is_own = |link: &Arc<ImportedAccount>| link.user == account.id && !link.is_former;
    Ok(link.filter(is_own).filter(|_| pass.archive.format == Format::Mattermost).map(|link| (key, (*link).clone())))
}

fn user(pass: &Pass<'_>, id: u64) -> Result<Option<Arc<User>>> {
    Ok(pass.target.view().row(Key::User(UserId(id)))?)
}

fn email_of(pass: &Pass<'_>, account: &User) -> Result<String> {
    let (view, id) = (pass.target.view(), UserId(account.id));
    let of_directory = links::of(view, id)?.map(|link| link.told.mail.clone()).filter(|mail| !mail.is_empty());
    Ok(of_directory.unwrap_or(notices::wishes(view, id)?.mail_address.clone()))
}

const fn differ(email_hash: u64, other: u64) -> bool {
    email_hash != 0 && other != 0 && email_hash != other
}

/// Whether a person who is identified only by username may be another one than in the last run.
fn is_name_reused(person: &Person, link: &ImportedAccount) -> bool {
    person.id == person.username && differ(link.email_hash, address_hash(&person.email))
}

/// Whether an account is neither an assistant nor an app's user, and is a bot exactly if the person is.
fn fits(pass: &Pass<'_>, person: &Person, account: &User) -> std::result::Result<bool, ViewError> {
    let view = pass.target.view();
    Ok((account.role() == Role::Bot) == (person.kind == PersonKind::Bot)
        && apps::owner_of(view, account.id)?.is_none()
        && view.get(&Key::Assistant(UserId(account.id)))?.is_none())
}

impl Matcher {
    pub(super) fn new(pass: &Pass<'_>) -> Result<Self> {
        let (mut linked, mut names) = (HashMap::new(), HashMap::<&str, usize>::new());
        let mut unlinked = HashSet::new();
        for person in &pass.archive.people {
            match link(pass, person)?.filter(|link| !is_name_reused(person, link)) {
                Some(link) => linked.extend([(person.id.as_str(), link.user)]),
                None => unlinked.extend((pass.archive.format == Format::Mattermost).then_some(person.id.as_str())),
            }
            *names.entry(&person.username).or_default() += 1;
        }
        names.extend(pass.archive.people.iter().map(|person| (person.id.as_str(), 1)));
        for name in pass.options.accounts.keys() {
            match names.get(name.as_str()) {
                Some(1) => {}
                Some(_) => {
                    return Err(invalid(format!("Several people in the archive are called {name:?}. Use the ID.")));
                }
                None => return Err(invalid(format!("The archive has no person {name:?}."))),
            }
        }
        let (by_messages, mut renamed) = (authors::find(pass, &linked, &unlinked)?, HashSet::new());
        for person in pass.archive.people.iter().filter(|person| unlinked.contains(person.id.as_str())) {
            let Some((_, link)) = by_messages.get(&person.id) else { continue };
            let is_rejected = choice(pass, person)?
                .is_some_and(|choice| !matches!(choice, Choice::Account(chosen) if chosen.id == link.user));
            renamed.extend((!is_rejected).then_some(link.user));
        }
        Ok(Self {
            addresses: Addresses::read(pass.target.view())?,
            by_messages,
            renamed,
            linked: linked.into_values().collect(),
        })
    }

    pub(super) fn resolve(&self, pass: &mut Pass<'_>, person: &Person) -> Result<Resolution> {
        // This organisation's own exports name an account by its ID.
        if let Some(user) = person.id.parse().ok().filter(|_| pass.archive.format == Format::Holdfast)
            && holdfast_core::erasure::is_erased(pass.target.view(), UserId(user))?
        {
            return Ok(Resolution::Linked(ImportedAccount { user, ..ImportedAccount::default() }));
        }
        let (link, choice) = (link(pass, person)?, choice(pass, person)?);
        if !pass.is_newest && link.as_ref().is_some_and(|link| link.is_reused) {
            return former_holder(person, choice);
        }
        let link = link.filter(|link| !self.is_anothers(person, link.user));
        let suggestion = match &link {
            Some(link) if is_name_reused(person, link) => {
                user(pass, link.user)?.map(|user| (user, MatchReason::DifferentEmail))
            }
            Some(link) => return keep(person, link, choice.as_ref()),
            None => match (self.suggest(pass, person)?, self.by_messages.get(&person.id).map(|(_, link)| link)) {
                (found, Some(author)) if found.as_ref().is_none_or(|(user, _)| user.id != author.user) => {
                    user(pass, author.user)?.map(|user| (user, MatchReason::Messages))
                }
                (Some((user, _)), _) if person.disabled != user.disabled && person.kind != PersonKind::Bot => {
                    Some((user, MatchReason::Deactivated))
                }
                (found, _) => found,
            },
        };
        let (account, reason, decision) = match (choice, suggestion) {
            (Some(Choice::Account(chosen)), suggestion) => {
                let reason = suggestion.filter(|(user, _)| user.id == chosen.id).map(|(_, reason)| reason);
                (chosen, reason.unwrap_or(MatchReason::Manual), MatchDecision::Confirmed)
            }
            (_, None) => return Ok(Resolution::New),
            (Some(Choice::New), Some((user, reason))) => (user, reason, MatchDecision::Rejected),
            (None, Some((user, reason))) if pass.options.accept.contains(&reason) => {
                (user, reason, MatchDecision::Confirmed)
            }
            // Only the preview's matches were seen by an admin.
            (None, Some(_)) if !pass.target.is_dry => {
                return Err(invalid("The accounts have changed. Run the import again.".to_owned()));
            }
            (None, Some((user, reason))) => (user, reason, MatchDecision::Undecided),
        };
        pass.account_matches.push(AccountMatch {
            person: person.id.clone(),
            username: person.username.clone(),
            display_name: person.display_name.clone(),
            email: person.email.clone(),
            account_username: account.username.clone(),
            account_display_name: account.display_name.clone(),
            account_email: email_of(pass, &account)?,
            was_guest: person.kind == PersonKind::Guest && account.role() >= Role::Member,
            reason,
            decision,
        });
        Ok(match link {
            _ if decision == MatchDecision::Rejected => Resolution::New,
            Some(link) if link.user == account.id => Resolution::Linked((*link).clone()),
            _ => {
                let author = self.by_messages.get(&person.id).filter(|(_, link)| link.user == account.id).cloned();
                let namesake = link_by_username(pass, &account)?.filter(|_| !self.linked.contains(&account.id));
                author
                    .or(namesake)
                    .map_or(Resolution::Matched(account.id), |(key, link)| Resolution::Renamed(key, link))
            }
        })
    }

    /// Whether an account is that of another person, who has a new username.
    fn is_anothers(&self, person: &Person, account: u64) -> bool {
        self.renamed.contains(&account) && self.by_messages.get(&person.id).is_none_or(|(_, own)| own.user != account)
    }

    fn suggest(&self, pass: &Pass<'_>, person: &Person) -> Result<Option<(Arc<User>, MatchReason)>> {
        let view = pass.target.view();
        let is_available = |account: &User| {
            let is_taken = self.linked.contains(&account.id) || self.is_anothers(person, account.id);
            Ok(!is_taken && fits(pass, person, account)?)
        };
        let is_anonymous = pass.archive.placeholders.contains(&person.id) || person.kind == PersonKind::Bot;
        let address = if is_anonymous { 0 } else { address_hash(&person.email) };
        let namesake = pass.target.app.names.find(view, &person.username)?;
        let Some(found) = self.addresses.find(view, (address, namesake), &is_available)? else { return Ok(None) };
        let account = found.account;
        // An unknown author's name proves nothing, and a bot with a token belongs to whoever has that.
        if is_anonymous {
            let is_unused = account.password_hash.is_empty()
                && (account.disabled || account.role() == Role::Bot)
                && view.get(&Key::Bot(UserId(account.id)))?.is_none();
            return Ok(is_unused.then_some((account, MatchReason::Username)));
        }
        let reason = match found.doubt {
            Some(Doubt::DifferentEmail) => MatchReason::DifferentEmail,
            Some(Doubt::SharedEmail) => MatchReason::SharedEmail,
            _ if found.by_name => MatchReason::Username,
            _ => MatchReason::Email,
        };
        Ok(Some((account, reason)))
    }
}

enum Choice {
    New,
    Account(Arc<User>),
}

/// What the options say of a person.
fn choice(pass: &Pass<'_>, person: &Person) -> Result<Option<Choice>> {
    let chosen = &pass.options.accounts;
    let by_username = || {
        let is_an_id = |_: &&String| pass.archive.people.iter().any(|other| other.id == person.username);
        chosen.get(&person.username).filter(|name| !is_an_id(name))
    };
    let Some(name) = chosen.get(&person.id).or_else(by_username).map(|name| name.trim()) else { return Ok(None) };
    if name.is_empty() {
        return Ok(Some(Choice::New));
    }
    match pass.target.app.names.find(pass.target.view(), name)? {
        Some(account) if fits(pass, person, &account)? => Ok(Some(Choice::Account(account))),
        Some(_) => Err(invalid(format!("{name:?} is another kind of account than {:?}.", person.username))),
        None => Err(invalid(format!("There is no account {name:?}."))),
    }
}

/// A link of an earlier run is final: messages were imported under that account.
fn keep(person: &Person, link: &ImportedAccount, choice: Option<&Choice>) -> Result<Resolution> {
    let agrees = match choice {
        Some(Choice::New) => link.is_created,
        Some(Choice::Account(account)) => account.id == link.user,
        None => true,
    };
    if !agrees {
        return Err(invalid(format!(
            "An earlier run gave {:?} another account, which cannot be changed.",
            person.username
        )));
    }
    Ok(Resolution::Linked(link.clone()))
}

/// The person of an older archive whose username has passed on. The link is that of the present holder, and must stay so.
fn former_holder(person: &Person, choice: Option<Choice>) -> Result<Resolution> {
    match choice {
        Some(Choice::Account(account)) => {
            Ok(Resolution::Linked(ImportedAccount { user: account.id, ..ImportedAccount::default() }))
        }
        _ => Err(invalid(format!(
            "The username {:?} has passed to another person, and this archive is older. Match it to an account manually.",
            person.username
        ))),
    }
}
