//! A sign-in with the name and password of an LDAP directory: the service account finds exactly one person, as whom one bind is tried.
//!
//! Must never be the try that locks an account: anybody can type at our page, and the lock would count for the person's computer too.

use std::sync::Arc;

use futures_util::FutureExt as _;
use futures_util::future::join_all;
use holdfast_base::clock::now_ms;
use holdfast_core::chat::{directories, links};
use holdfast_core::ids::UserId;
use holdfast_core::rows::{AccountSource, Directory, DirectoryKind, DirectorySettings, Link};
use holdfast_core::security::duties;
use ldap3::LdapResult;

use super::lockout::Lockout;
use super::people::comparable;
use super::trouble::Denial;
use super::watch::{Visit, Watch};
use super::wire::{self, Entry, PASSWORD_POLICY, Search, Wire};
use super::{Cause, Directories, Person, Trouble, dn, ldap};
use crate::actions::ApiError;
use crate::limits;

/// Somebody who has the name that was typed.
pub struct Found {
    directory: Arc<Directory>,
    visit: Visit,
    wire: Wire,
    entry: Entry,
    is_one_of_several: bool,
}

impl Found {
    /// The name under which tries are counted: one for all spellings that the directory takes.
    pub fn counted_as(&self) -> String {
        format!("{} {}", self.directory.id, self.entry.dn)
    }
}

/// The filter for whom a directory knows by what was typed; none: another domain is meant.
fn named(settings: &DirectorySettings, typed: &str) -> Option<String> {
    let is_own = |domain: &str| settings.domains.contains(&domain.to_lowercase());
    let called = |name: &str| dn::equal(&settings.username_attribute, name.as_bytes());
    if let Some((domain, name)) = typed.split_once('\\') {
        return (is_own(domain) && !name.is_empty()).then(|| called(name));
    }
    let mut ways = called(typed);
    if let Some((name, domain)) = typed.rsplit_once('@') {
        ways.extend((is_own(domain) && !name.is_empty()).then(|| called(name)));
        ways.extend(
            (settings.kind() == DirectoryKind::ActiveDirectory)
                .then(|| dn::equal("userPrincipalName", typed.as_bytes())),
        );
    }
    Some(ways)
}

/// The people who match one of these filter terms.
async fn look_up(wire: &mut Wire, settings: &DirectorySettings, terms: &str) -> Result<Vec<Entry>, Trouble> {
    let filter = format!("(&{}(|{terms}))", settings.people_filter);
    wire.all(Search { base: &settings.base, filter: Some(&filter), attributes: &ldap::attributes(settings) }).await
}

/// Runs the searches of a sign-in for somebody whom a reading has allowed. An attribute may be readable without being searchable.
pub(super) async fn dry_run(directory: &Directory, name: &str) -> Result<(), Trouble> {
    let settings = &directory.settings;
    let mut wire = Wire::open(directory, limits::DIRECTORY_SIGN_IN_BYTES_MAX).await?;
    let found = look_up(&mut wire, settings, &dn::equal(&settings.username_attribute, name.as_bytes())).await?;
    for entry in &found {
        let person = Person { groups: ldap::groups_of(&mut wire, settings, entry).await?, ..Person::default() };
        if person.is_allowed(&comparable(settings)) {
            return Ok(());
        }
    }
    Err(if found.is_empty() {
        Cause::Nobody.of(format!("a search by {} does not find {name}", settings.username_attribute))
    } else {
        Cause::GroupMissing.of(format!("a search by {} does not find the groups of {name}", settings.member_attribute))
    })
}

impl Directories {
    /// Who is meant by a name that no local account has. `link`: that of the account which has it.
    pub async fn find(&self, typed: &str, link: Option<&Link>) -> Result<Option<Found>, ApiError> {
        let typed = holdfast_base::input::half_width(typed).trim().to_owned();
        let mut all = directories::all(self.node.projection())?;
        all.retain(|one| !one.is_provider() && link.is_none_or(|link| link.directory == one.id));
        let view = self.node.projection();
        let holder = link.map(|link| links::account(view, link.directory, &link.person)).transpose()?.flatten();
        if holder.map(|user| duties::of(view, user)).transpose()?.flatten().is_none() {
            for directory in std::mem::take(&mut all) {
                all.extend((!directories::has_passwords_off(view, directory.id)?).then_some(directory));
            }
        }
        let Some(first) = all.first().filter(|_| (1..=limits::USERNAME_BYTES_TYPED_MAX).contains(&typed.len())) else {
            return Ok(None);
        };
        let (mut found, mut trouble) = (Vec::new(), None);
        for answer in join_all(all.iter().map(|one| self.find_in(one, &typed, link).boxed())).await {
            match answer {
                Ok(one) => found.extend(one),
                Err(why) => trouble = Some(why),
            }
        }
        match (found.pop(), trouble) {
            (Some(one), _) if one.is_one_of_several || !found.is_empty() => Err(Denial::Ambiguous.into()),
            (Some(one), _) => Ok(Some(one)),
            (None, Some(trouble)) => Err(trouble.into()),
            (None, None) => {
                let most = (first.settings.tries, first.settings.tries_minutes);
                let taken = self.strangers.take(typed.to_lowercase().as_bytes(), most, now_ms());
                taken.map(|()| None).map_err(|seconds| Denial::Locked(Some(seconds)).into())
            }
        }
    }

    async fn find_in(
        &self,
        directory: &Arc<Directory>,
        typed: &str,
        link: Option<&Link>,
    ) -> Result<Option<Found>, Trouble> {
        let settings = &directory.settings;
        let Some(mut ways) = named(settings, typed) else { return Ok(None) };
        ways.extend(link.map(|link| ldap::having_id(settings, &link.person)));
        let visit = self.watch(directory.id).visit().await?;
        let look = async {
            let mut wire = Wire::open(directory, limits::DIRECTORY_SIGN_IN_BYTES_MAX).await?;
            let found = look_up(&mut wire, settings, &ways).await?;
            Ok((wire, found))
        };
        let (wire, mut found) = visit.run(look.boxed()).await?;
        let is_linked = |entry: &Entry| link.is_some_and(|link| ldap::ids(settings, entry).contains(&link.person));
        if found.iter().any(is_linked) {
            found.retain(is_linked);
        }
        let (directory, is_one_of_several) = (Arc::clone(directory), found.len() > 1);
        Ok(found.pop().map(|entry| Found { directory, visit, wire, entry, is_one_of_several }))
    }

    /// The account of the one person who has one of these values. A provider has vouched for them.
    pub(super) async fn account_by_value(&self, source: &AccountSource, values: &[&str]) -> Result<UserId, ApiError> {
        let directory = directories::one(self.node.projection(), source.directory_id)?;
        let settings = &directory.settings;
        let attribute = if source.attribute.is_empty() { &settings.username_attribute } else { &source.attribute };
        let terms: String = values.iter().map(|value| dn::equal(attribute, value.as_bytes())).collect();
        let search = async {
            let (mut wire, mut people) =
                (Wire::open(&directory, limits::DIRECTORY_SIGN_IN_BYTES_MAX).await?, Vec::new());
            for entry in look_up(&mut wire, settings, &terms).await? {
                people.push(read_person(&mut wire, settings, &entry).await?);
            }
            Ok(people)
        };
        let people = self.watch(directory.id).visit().await?.run(search.boxed()).await?;
        // A leaver whom the provider still knows can share the value with a successor.
        let person = match &people[..] {
            [] => return Err(Denial::NotAllowed.into()),
            all if all.iter().all(|person| person.disabled) => return Err(Denial::Disabled.into()),
            [person] => person.clone(),
            _ => return Err(super::provider::refused("several users of the directory have the value of the claim")),
        };
        // Only a password shows that such a person is enabled again.
        let link = links::account(self.node.projection(), directory.id, &person.id)?
            .map(|user| links::of(self.node.projection(), user));
        if person.is_status_hidden && link.transpose()?.flatten().is_some_and(|link| link.told.out) {
            return Err(Denial::Disabled.into());
        }
        let name = person.name.clone();
        let user = self.account(&directory, person, &name).await?;
        duties::of(self.node.projection(), user)?.map_or(Ok(user), |_| Err(Denial::NotAllowed.into()))
    }

    /// The account of somebody, if this is the password.
    pub async fn prove(&self, found: Found, password: &str) -> Result<UserId, ApiError> {
        let Found { directory, visit, wire, entry, .. } = found;
        let person = visit.run(bind(wire, (&directory.settings, &visit.watch), &entry, password).boxed()).await??;
        drop(visit);
        let name = person.name.clone();
        self.account(&directory, person, &name).await
    }
}

async fn read_person(wire: &mut Wire, settings: &DirectorySettings, entry: &Entry) -> Result<Person, Trouble> {
    let mut person = Person { groups: ldap::groups_of(wire, settings, entry).await?, ..ldap::person(settings, entry) };
    ldap::mark_disabled(wire, settings, &entry.dn, std::slice::from_mut(&mut person)).await?;
    Ok(person)
}

async fn bind(
    mut wire: Wire,
    (settings, watch): (&DirectorySettings, &Watch),
    entry: &Entry,
    password: &str,
) -> Result<Result<Person, Denial>, Trouble> {
    // While the connection is still the service account's.
    let person = read_person(&mut wire, settings, entry).await?;
    let whose = entry.dn.as_bytes();
    let _turn = watch.turn(whose).await;
    let is_domain = settings.kind() == DirectoryKind::ActiveDirectory;
    let lockout = if is_domain { Lockout::read(&mut wire, &entry.dn).await? } else { Lockout::default() };
    if let Err(seconds) = lockout.allowance(settings, now_ms()).and_then(|most| watch.tries.take(whose, most, now_ms()))
    {
        return Ok(Err(Denial::Locked(Some(seconds))));
    }
    let denial = wire.bind(&entry.dn, password).await.and_then(|result| denial(&result));
    match denial {
        Ok(None) => watch.tries.forget(whose),
        Ok(Some(Denial::Wrong)) => {}
        _ => watch.tries.give_back(whose),
    }
    Ok(denial?.or(person.disabled.then_some(Denial::Disabled)).map_or(Ok(person), Err))
}

/// Why a bind does not count. Active Directory and 389 say it in their texts, OpenLDAP in a control.
fn denial(result: &LdapResult) -> Result<Option<Denial>, Trouble> {
    let policy = result.ctrls.iter().find(|control| control.1.ctype == PASSWORD_POLICY);
    let policy = policy.and_then(|control| match wire::part(control.1.val.as_deref()?)?.0 {
        warned @ [0xa0, ..] => wire::part(warned)?.1.last(),
        error => error.last(),
    });
    let says = |texts: &[&str]| texts.iter().any(|text| result.text.contains(text));
    Ok(match (result.rc, policy) {
        (_, Some(0 | 2)) => Some(Denial::Expired),
        (_, Some(1)) | (19, _) => Some(Denial::Locked(None)),
        (0, _) => None,
        (49, _) if says(&["data 532", "data 773", "password expired"]) => Some(Denial::Expired),
        (49, _) if says(&["data 533", "data 701"]) => Some(Denial::Disabled),
        (49, _) if says(&["data 530", "data 531"]) => Some(Denial::NotAllowed),
        (49 | 53, _) if says(&["data 775", "Too many failed logins"]) => Some(Denial::Locked(None)),
        (32 | 48..=50 | 53, _) => Some(Denial::Wrong),
        _ => return Err(Cause::Broken.of(wire::said(result))),
    })
}
