//! Plans which accounts are linked to which people of a directory. A plan changes nothing.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use holdfast_core::chat::links;
use holdfast_core::command::{EnterByDirectory, Linking, Renaming};
use holdfast_core::ids::UserId;
use holdfast_core::limits::USERNAME_CHARS_MAX;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{Directory, Role, User};
use holdfast_core::text::sign_in_key;
use holdfast_core::view::ViewError;

use super::ldap::Purpose;
use super::matching::Matcher;
use super::pairs::{Pair, PairProblem};
use super::people::comparable;
use super::{Candidate, Directories, Person, Trouble, provider};
use crate::actions::ApiError;
use crate::identity::{Doubt, Match, address_hash};

/// Which links an admin asks for.
pub enum Wanted {
    /// Those whose usernames agree.
    ByName,
    /// Those whose email addresses agree. At a provider, they take effect at each person's first sign-in.
    ByEmail,
    /// These, each as a decision of its own. The role is that of the admin.
    Pairs(Vec<Pair>, Role),
}

/// What linking would do.
#[derive(Default)]
pub struct LinkPlan {
    /// The links.
    pub links: Vec<(Linking, Candidate)>,
    /// The accounts to create.
    pub new_accounts: Vec<(EnterByDirectory, Candidate)>,
    /// The accounts that first give up a username which the directory gives to one of those people, each with that username.
    pub renamed: Vec<(Renaming, String)>,
    /// The matches that need a decision of their own.
    pub doubtful: Vec<Candidate>,
    /// The pairs that cannot be linked.
    pub problems: Vec<PairProblem>,
}

struct Planner<'a> {
    matcher: Matcher<'a>,
    plan: LinkPlan,
}

impl Directories {
    /// Reads the directory, and plans.
    pub async fn plan_links(&self, directory: Arc<Directory>, wanted: Wanted) -> Result<LinkPlan, ApiError> {
        let people = if directory.is_provider() {
            Vec::new()
        } else {
            self.read(&directory, Purpose::Sync).await?.1.map_err(Trouble::explained)?.people
        };
        self.aside(move |this| {
            let mut planner = Planner { matcher: Matcher::new(this, &directory, &people)?, plan: LinkPlan::default() };
            match wanted {
                Wanted::Pairs(pairs, acting) => planner.add_pairs(&people, &pairs, acting)?,
                Wanted::ByEmail if directory.is_provider() => planner.reserve_all()?,
                Wanted::ByEmail => planner.add_matches(&people, true)?,
                Wanted::ByName => planner.add_matches(&people, false)?,
            }
            let is_current = holdfast_core::machine::has_fifth_rules(planner.matcher.view)?;
            if !is_current && planner.plan.links.iter().any(|(link, _)| link.person.starts_with(b"mailto:")) {
                return Err(Refusal::from(RefusalCode::UpgradePending).into());
            }
            planner.free_usernames(is_current)?;
            Ok(planner.plan)
        })
        .await
    }

    /// The first of `name-2`, `name-3` and so on that no account has, and that `taken` did not have.
    pub fn free_username(&self, name: &str, taken: &mut HashSet<String>) -> Result<String, ViewError> {
        let (base, mut number) = (String::from_iter(name.chars().take(USERNAME_CHARS_MAX - 8)), 2);
        loop {
            let free = format!("{base}-{number}");
            if !self.names.is_taken(self.node.projection(), &free)? && taken.insert(sign_in_key(&free)) {
                return Ok(free);
            }
            number += 1;
        }
    }
}

impl Planner<'_> {
    fn account_of(&self, person: &Person) -> Result<Option<UserId>, ViewError> {
        links::account(self.matcher.view, self.matcher.directory.id, &person.id)
    }

    fn add(
        &mut self,
        (person, known_as): (&Person, &str),
        account: &User,
        doubt: Option<Doubt>,
    ) -> Result<(), ViewError> {
        let candidate = self.matcher.candidate((person, known_as), account, doubt)?;
        self.plan.links.push((Linking { user: account.id, person: person.id.clone() }, candidate));
        Ok(())
    }

    fn add_matches(&mut self, people: &[Person], by_email: bool) -> Result<(), ViewError> {
        let (settings, mut found) =
            (comparable(&self.matcher.directory.settings), BTreeMap::<u64, Vec<(&Person, Match)>>::new());
        for person in people.iter().filter(|person| !person.id.is_empty() && person.username().is_some()) {
            let Some(mut one) = self.matcher.find(person)?.filter(|_| person.disabled || person.is_allowed(&settings))
            else {
                continue;
            };
            // A leaver's unused account is linked too, so that it is disabled and gets no password.
            let is_leavers = by_email
                && one.is_attested
                && one.doubt.is_none()
                && one.account.must_change_password
                && !self.matcher.bearers.contains_key(&address_hash(&person.mail));
            if self.account_of(person)?.is_some() || person.disabled && !is_leavers {
                continue;
            }
            if by_email && !one.by_email {
                one.doubt = one.doubt.or(Some(Doubt::UsernameOnly));
            } else if !by_email && !one.by_name {
                let Some(account) = self.matcher.namesake(person)? else { continue };
                if !self.matcher.is_available(&account)? {
                    continue;
                }
                one = Match { account, doubt: Some(Doubt::DifferentEmail), ..one };
            }
            found.entry(one.account.id).or_default().push((person, one));
        }
        for matches in found.into_values() {
            // Whoever merely has the username of another person's account needs no decision.
            if let [(person, one)] = Vec::from_iter(matches.iter().filter(|(_, one)| one.doubt.is_none()))[..] {
                self.add((person, &person.name), &one.account, None)?;
                continue;
            }
            for (person, one) in matches {
                let doubt = one.doubt.or(Some(Doubt::SharedEmail));
                self.plan.doubtful.push(self.matcher.candidate((person, &person.name), &one.account, doubt)?);
            }
        }
        Ok(())
    }

    /// A provider lists no people, so each account is reserved for its address.
    fn reserve_all(&mut self) -> Result<(), ViewError> {
        let mut found = Vec::new();
        for address in self.matcher.addresses.all() {
            let one = self
                .matcher
                .addresses
                .find(self.matcher.view, (address, None), &|user| self.matcher.is_available(user))?;
            found.extend(one.filter(|one| one.is_attested && !one.account.disabled).map(|one| (address, one)));
        }
        // Of an account's addresses, the imported one counts.
        found.retain(|(address, one)| self.matcher.addresses.of(one.account.id).first() == Some(address));
        found.sort_by_key(|(_, one)| one.account.id);
        for (address, Match { account, doubt, .. }) in found {
            let person = Person { id: links::reservation(address), ..Person::default() };
            if links::of(self.matcher.view, UserId(account.id))?.is_some() || self.account_of(&person)?.is_some() {
                continue;
            }
            let doubt = doubt.or((account.role() >= Role::Admin).then_some(Doubt::Privileged));
            let mut candidate = self.matcher.candidate((&person, ""), &account, doubt)?;
            if address_hash(&candidate.account_email) == address {
                candidate.person.clone_from(&candidate.account_email);
            }
            match doubt {
                Some(_) => self.plan.doubtful.push(candidate),
                None => self.plan.links.push((Linking { user: account.id, person: person.id }, candidate)),
            }
        }
        Ok(())
    }

    /// The person of a provider. Only one who has tried to sign in has a name.
    fn at_provider(&self, pair: &Pair, waiting: &[Candidate]) -> Option<Person> {
        if pair.is_email {
            let id = links::reservation(address_hash(&pair.person));
            return pair.person.contains('@').then(|| Person { id, mail: pair.person.clone(), ..Person::default() });
        }
        let known = waiting.iter().find(|one| one.person == pair.person);
        let (name, display_name) =
            known.map(|one| (one.username.clone(), one.display_name.clone())).unwrap_or_default();
        Some(Person { name, display_name, ..provider::subject(self.matcher.directory, &pair.person) })
    }

    fn add_pairs(&mut self, people: &[Person], pairs: &[Pair], acting: Role) -> Result<(), ViewError> {
        let (this, directory) = (self.matcher.this, self.matcher.directory);
        let (mut by_name, mut by_email) = (HashMap::<_, Vec<&Person>>::new(), HashMap::<_, Vec<&Person>>::new());
        for person in people.iter().filter(|person| !person.id.is_empty()) {
            by_name.entry(person.name.to_lowercase()).or_default().push(person);
            by_email.entry(person.mail.to_lowercase()).or_default().push(person);
        }
        let (waiting, mut seen_people, mut seen_accounts) =
            (this.state(directory.id).waiting, HashSet::new(), HashSet::new());
        for pair in pairs {
            let typed = pair.person.to_lowercase();
            let person =
                match by_name.get(&typed).filter(|_| !pair.is_email).or(by_email.get(&typed)).map(Vec::as_slice) {
                    _ if typed.is_empty() => None,
                    _ if directory.is_provider() => self.at_provider(pair, &waiting),
                    Some(&[person]) => Some(person.clone()),
                    _ => None,
                };
            let account = this.names.find(this.node.projection(), &pair.account)?;
            let problem = match (person, account) {
                _ if directory.is_provider() && pair.line > 0 && !pair.is_email && typed.contains('@') => {
                    Some(("address_as_subject", &pair.person))
                }
                (None, _) => Some(("person_not_found", &pair.person)),
                (Some(person), _) if !seen_people.insert(person.id.clone()) => Some(("person_twice", &pair.person)),
                (Some(person), _) if pair.account.is_empty() => {
                    self.add_new_account(&person, &pair.person)?.map(|code| (code, &pair.person))
                }
                (_, None) => Some(("user_not_found", &pair.account)),
                (_, Some(account)) if !seen_accounts.insert(account.id) => Some(("account_twice", &pair.account)),
                (Some(person), Some(account)) => {
                    self.add_pair(pair, &person, &account, acting)?.map(|code| (code, &pair.account))
                }
            };
            self.plan.problems.extend(problem.map(|(code, value)| PairProblem::new(pair.line, code, value)));
        }
        Ok(())
    }

    /// Returns the code of a problem. The rule checks a single pair; the rows of a file must not fail halfway.
    fn add_pair(
        &mut self,
        pair: &Pair,
        person: &Person,
        account: &User,
        acting: Role,
    ) -> Result<Option<&'static str>, ViewError> {
        if pair.line > 0 {
            let is_allowed = account.role() < Role::Admin || account.role() == Role::Admin && acting == Role::Owner;
            match self.account_of(person)? {
                Some(linked) if linked.0 == account.id => return Ok(None),
                Some(_) => return Ok(Some("person_linked")),
                None if !is_allowed || !self.matcher.is_linkable(account)? => return Ok(Some("account_not_linkable")),
                None if !self.matcher.is_available(account)? => return Ok(Some("account_linked")),
                None => {}
            }
        }
        let known_as = if self.matcher.directory.is_provider() { &pair.person } else { &person.name };
        self.add((person, known_as), account, self.matcher.doubt(person, account)).map(|()| None)
    }

    fn add_new_account(&mut self, person: &Person, typed: &str) -> Result<Option<&'static str>, ViewError> {
        let directory = self.matcher.directory;
        let settings = comparable(&directory.settings);
        let may_enter = directory.is_provider() || !person.disabled && person.is_allowed(&settings);
        let Some(told) = person.told(&settings).filter(|_| may_enter) else { return Ok(Some("person_not_found")) };
        if self.account_of(person)?.is_none() {
            let candidate = person.beside(if directory.is_provider() { typed } else { &person.name }, &User::default());
            let told = self.matcher.this.understood(told);
            self.plan
                .new_accounts
                .push((EnterByDirectory { directory: directory.id, person: person.id.clone(), told }, candidate));
        }
        Ok(None)
    }

    /// Moves aside the accounts that have a planned person's username, if nobody signs in with it or the directory will rename them.
    fn free_usernames(&mut self, may_rename: bool) -> Result<(), ViewError> {
        let (this, view, LinkPlan { links: planned, new_accounts, renamed, .. }) =
            (self.matcher.this, self.matcher.view, &mut self.plan);
        let linked: HashSet<u64> = planned.iter().map(|(link, _)| link.user).collect();
        let wanted = planned
            .iter()
            .map(|(link, one)| (link.user, &one.username))
            .chain(new_accounts.iter().map(|(_, one)| (0, &one.username)));
        let wanted =
            Vec::from_iter(wanted.filter(|(_, name)| !name.is_empty()).map(|(user, name)| (user, name.clone())));
        let (mut taken, mut moved) = (wanted.iter().map(|(_, name)| sign_in_key(name)).collect(), HashSet::new());
        for (user, name) in wanted.iter().filter(|_| may_rename) {
            let Some(holder) = this.names.find(this.node.projection(), name)?.filter(|holder| holder.id != *user)
            else {
                continue;
            };
            let is_unused = match links::of(view, UserId(holder.id))? {
                Some(link) => link.directory == self.matcher.directory.id && link.told.username != holder.username,
                None => holder.password_hash.is_empty() || holder.disabled,
            };
            let is_movable = holder.role() < Role::Admin && holder.role() != Role::Bot;
            if (is_unused || linked.contains(&holder.id))
                && is_movable
                && holdfast_core::chat::apps::owner_of(view, holder.id)?.is_none()
                && moved.insert(holder.id)
            {
                let username = this.free_username(&holder.username, &mut taken)?;
                renamed.push((Renaming { user: holder.id, username }, holder.username.clone()));
            }
        }
        let mut given = HashSet::new();
        for (command, candidate) in new_accounts {
            let name = &mut command.told.username;
            let is_held =
                this.names.find(this.node.projection(), name)?.is_some_and(|holder| !moved.contains(&holder.id));
            if is_held || !given.insert(sign_in_key(name)) {
                *name = this.free_username(name, &mut taken)?;
            }
            candidate.account.clone_from(name);
        }
        Ok(())
    }
}
