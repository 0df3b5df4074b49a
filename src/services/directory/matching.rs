//! Applies the rule of [`crate::identity`] to the people of one directory.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use holdfast_core::chat::{apps, directories, links, notices};
use holdfast_core::erasure;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::rows::{Directory, Role, User};
use holdfast_core::view::{View, ViewError};

use super::{Candidate, Directories, Person};
use crate::identity::{Addresses, Doubt, Match, address_hash};

pub(super) struct Matcher<'a> {
    pub(super) this: &'a Directories,
    pub(super) view: &'a dyn View,
    pub(super) directory: &'a Directory,
    pub(super) addresses: Addresses,
    /// How many enabled people have each address.
    pub(super) bearers: HashMap<u64, usize>,
    /// The addresses of disabled people. A leaver's may have passed to a successor.
    former: HashSet<u64>,
    /// The providers that now take their accounts from this directory. Their own accounts can move to it.
    providers: Vec<u64>,
}

impl<'a> Matcher<'a> {
    /// `people` are all of the directory, if they are known. Blocks.
    pub(super) fn new(this: &'a Directories, directory: &'a Directory, people: &[Person]) -> Result<Self, ViewError> {
        let (view, mut bearers) = (this.node.projection(), HashMap::new());
        for person in people.iter().filter(|person| !person.disabled && !person.mail.is_empty()) {
            *bearers.entry(address_hash(&person.mail)).or_default() += 1;
        }
        let leavers = people.iter().filter(|person| person.disabled && !person.mail.is_empty());
        let former = leavers.map(|person| address_hash(&person.mail)).collect();
        let mut providers = directories::all(view)?;
        providers
            .retain(|one| one.settings.accounts.as_ref().is_some_and(|source| source.directory_id == directory.id));
        let providers = providers.iter().map(|one| one.id).collect();
        Ok(Self { this, view, directory, addresses: Addresses::read(view)?, bearers, former, providers })
    }

    /// Whether an account is a person's, and no app's.
    pub(super) fn is_linkable(&self, user: &User) -> Result<bool, ViewError> {
        let id = UserId(user.id);
        Ok(user.role() != Role::Bot
            && apps::owner_of(self.view, user.id)?.is_none()
            && self.view.get(&Key::Assistant(id))?.is_none()
            && !erasure::is_erased(self.view, id)?)
    }

    /// Whether it is also not yet the account of a known person in a directory.
    pub(super) fn is_available(&self, user: &User) -> Result<bool, ViewError> {
        let link = links::of(self.view, UserId(user.id))?;
        Ok(link.is_none_or(|link| link.is_reservation() || self.providers.contains(&link.directory))
            && self.is_linkable(user)?)
    }

    pub(super) fn namesake(&self, person: &Person) -> Result<Option<Arc<User>>, ViewError> {
        person.username().map_or(Ok(None), |name| self.this.names.find(self.this.node.projection(), &name))
    }

    pub(super) fn find(&self, person: &Person) -> Result<Option<Match>, ViewError> {
        let address = address_hash(&person.mail);
        let found =
            self.addresses.find(self.view, (address, self.namesake(person)?), &|user| self.is_available(user))?;
        Ok(found.map(|found| {
            let is_anothers =
                |known: &u64| *known != address && (self.bearers.contains_key(known) || self.former.contains(known));
            let is_shared = !found.by_name && self.bearers.get(&address).is_some_and(|count| *count > 1)
                || !person.disabled && self.former.contains(&address);
            let doubt = if !found.by_email && self.addresses.of(found.account.id).iter().any(is_anothers) {
                Some(Doubt::DifferentEmail)
            } else if is_shared {
                Some(Doubt::SharedEmail)
            } else {
                (found.account.role() >= Role::Admin).then_some(Doubt::Privileged)
            };
            Match { doubt: found.doubt.or(doubt), ..found }
        }))
    }

    /// What speaks against an account that an admin has chosen.
    pub(super) fn doubt(&self, person: &Person, account: &User) -> Option<Doubt> {
        let known = self.addresses.of(account.id);
        let differs = !person.mail.is_empty() && !known.is_empty() && !known.contains(&address_hash(&person.mail));
        differs.then_some(Doubt::DifferentEmail).or(account.disabled.then_some(Doubt::Disabled))
    }

    pub(super) fn candidate(
        &self,
        (person, known_as): (&Person, &str),
        account: &User,
        doubt: Option<Doubt>,
    ) -> Result<Candidate, ViewError> {
        let account_email = notices::wishes(self.view, UserId(account.id))?.mail_address.clone();
        Ok(Candidate { account_email, doubt, ..person.beside(known_as, account) })
    }
}
