//! The account of a person who has just signed in at a directory: the linked one, a reserved one, or a new one.

use holdfast_core::chat::links;
use holdfast_core::command::{Command, EnterByDirectory, LinkAccounts, LinkPurpose, Linking, Retold};
use holdfast_core::ids::UserId;
use holdfast_core::rows::{Directory, User};

use super::matching::Matcher;
use super::people::comparable;
use super::trouble::Denial;
use super::{Candidate, Directories, Person, user_groups};
use crate::actions::ApiError;
use crate::gossip::Message;
use crate::identity::{Doubt, address_hash};
use crate::limits;

impl Directories {
    /// The account of somebody for whom a directory has just vouched, and whom it knows as `known_as`; made, if there is none.
    pub(super) async fn account(
        &self,
        directory: &Directory,
        mut person: Person,
        known_as: &str,
    ) -> Result<UserId, ApiError> {
        let (view, settings) = (self.node.projection(), comparable(&directory.settings));
        let told = person.told(&settings).filter(|_| person.is_allowed(&settings) && !person.id.is_empty());
        person.prefer_linked_id(|id| links::account(view, directory.id, id).is_ok_and(|user| user.is_some()));
        let Some(told) = told else {
            if links::account(view, directory.id, &person.id)?.is_some() {
                // The group may have moved, which only a sync finds out.
                self.sync_early(directory.id);
                self.gossip.tell(|| Message::DirectoryChanged(directory.id));
            }
            return Err(Denial::NotAllowed.into());
        };
        let claimed = self.names.claim(view, &told.username).await?;
        self.take_reservation(directory, &person, known_as).await?;
        if let Some(user) = links::account(view, directory.id, &person.id)? {
            // One person's groups may be missing because the directory is sick: where it is read whole, that decides.
            if let Some(link) = links::of(view, user)?.filter(|link| link.told.out || directory.is_provider()) {
                self.tell(directory.id, &self.possible(vec![Retold { user: user.0, version: link.version, told }])?)
                    .await?;
            }
            return Ok(user);
        }
        if let Some((waiting, denial)) = self.obstacle(directory, (&person, known_as), claimed.is_none()).await? {
            let watch = self.watch(directory.id);
            let all = &mut watch.state.lock().waiting;
            all.retain(|other| other.person != waiting.person);
            all.extend((all.len() < limits::DIRECTORY_LISTED_MAX).then_some(waiting));
            return Err(denial.into());
        }
        self.create_account(EnterByDirectory {
            directory: directory.id,
            person: person.id.clone(),
            told: self.understood(told),
        })
        .await?;
        links::account(view, directory.id, &person.id)?.ok_or_else(ApiError::login_failed)
    }

    /// Creates the account of a person.
    pub async fn create_account(&self, command: EnterByDirectory) -> Result<(), ApiError> {
        let directory = command.directory;
        self.propose(Command::EnterByDirectory(command)).await?;
        if !user_groups::linked(self.node.projection(), directory)?.is_empty() {
            self.sync_early(directory);
            self.gossip.tell(|| Message::DirectoryChanged(directory));
        }
        Ok(())
    }

    /// Gives a provider's person the account that an admin has reserved for their email address.
    async fn take_reservation(&self, directory: &Directory, person: &Person, known_as: &str) -> Result<(), ApiError> {
        let view = self.node.projection();
        if !directory.is_provider()
            || person.is_mail_unverified
            || links::account(view, directory.id, &person.id)?.is_some()
        {
            return Ok(());
        }
        let Some(user) = links::account(view, directory.id, &links::reservation(address_hash(&person.mail)))? else {
            return Ok(());
        };
        let (accounts, purpose) =
            (vec![Linking { user: user.0, person: person.id.clone() }], LinkPurpose::FirstSignIn.into());
        self.propose(Command::LinkAccounts(LinkAccounts {
            directory: directory.id,
            accounts,
            purpose,
            renamed: Vec::new(),
        }))
        .await?;
        self.linked(directory.id, &[person.beside(known_as, &User::default())]);
        Ok(())
    }

    /// The account that keeps a person from getting a new one: it has their username, or is unclaimed and has their email address.
    async fn obstacle(
        &self,
        directory: &Directory,
        (person, known_as): (&Person, &str),
        is_name_taken: bool,
    ) -> Result<Option<(Candidate, Denial)>, ApiError> {
        let (directory, person, known_as) = (directory.clone(), person.clone(), known_as.to_owned());
        self.aside(move |this| {
            let matcher = Matcher::new(this, &directory, &[])?;
            let (account, doubt) = match matcher.find(&person)? {
                Some(found) if found.is_attested || found.by_name => (found.account, found.doubt),
                _ if is_name_taken => {
                    let account = matcher.namesake(&person)?.unwrap_or_default();
                    let doubt = matcher.doubt(&person, &account);
                    (account, doubt)
                }
                _ => return Ok(None),
            };
            let doubt = doubt.or(person.is_mail_unverified.then_some(Doubt::UnverifiedEmail));
            let denial = if is_name_taken { Denial::NameTaken } else { Denial::EmailTaken };
            Ok(Some((matcher.candidate((&person, &known_as), &account, doubt)?, denial)))
        })
        .await
    }
}
