//! What would happen with a directory, and which accounts could be whose. Must never change anything.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Instant;

use holdfast_core::chat::links;
use holdfast_core::command::Linking;
use holdfast_core::ids::UserId;
use holdfast_core::rows::{Directory, Role, Told};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::ldap::{Group, Purpose, Reading};
use super::linking::Wanted;
use super::matching::Matcher;
use super::pairs::Pair;
use super::people::comparable;
use super::plan::{Known, plan};
use super::{Candidate, Cause, Directories, Person, Trouble, Warning, provider_check, sign_in};
use crate::actions::ApiError;
use crate::limits;

/// What would happen. Of an OpenID provider only the trouble and the warnings are known beforehand.
#[derive(Default, Serialize, ToSchema)]
pub struct DirectoryTest {
    /// Why it cannot be used.
    trouble: Option<Trouble>,
    /// What the directory does not report, and what the test could not verify.
    warnings: Vec<Warning>,
    /// How long the test took.
    took_ms: u64,
    /// How many people it has.
    people: usize,
    /// How many of them could sign in.
    allowed: usize,
    /// Ten of these.
    sample: Vec<TestedPerson>,
    /// Its groups, the largest first.
    groups: Vec<TestedGroup>,
    /// Who would get which account if they were linked by name.
    links: Vec<Candidate>,
    /// Some of those who could not sign in; first those for whom something can be done.
    left_out: Vec<LeftOut>,
    /// How many they are.
    left_out_count: usize,
    /// Accounts that would be disabled.
    would_disable: Vec<String>,
}

/// The account that somebody would have.
#[derive(Serialize, ToSchema)]
struct TestedPerson {
    username: String,
    display_name: String,
    role: Role,
    groups: Vec<String>,
}

/// A group, with how many people are in it, also through other groups.
#[derive(Serialize, ToSchema)]
struct TestedGroup {
    dn: String,
    name: String,
    people: usize,
}

/// Somebody who could not sign in.
#[derive(Serialize, ToSchema)]
struct LeftOut {
    person: String,
    #[schema(inline)]
    reason: Reason,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Reason {
    NameTaken,
    EmailTaken,
    NameTwice,
    NoName,
    NoId,
    NotInGroup,
    Disabled,
}

/// That an account is somebody's.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LinkPair {
    /// The sign-in name or email address in the directory; of an OpenID provider the subject.
    person: String,
    /// The sign-in name of the account; empty: the person gets a new one.
    account: String,
}

impl From<LinkPair> for Pair {
    fn from(LinkPair { person, account }: LinkPair) -> Self {
        Self { line: 0, person: person.trim().to_owned(), is_email: false, account: account.trim().to_owned() }
    }
}

/// What becomes of somebody.
enum Fate {
    In(Told),
    /// An ordinary local account has the name.
    Linkable(Candidate),
    Out(Reason),
}

/// Whether the searches of a sign-in find the first person whom the reading allows.
async fn try_sign_in(directory: &Directory, reading: &Reading) -> Result<(), Trouble> {
    let settings = comparable(&directory.settings);
    let is_allowed = |person: &&Person| !person.disabled && !person.name.is_empty() && person.is_allowed(&settings);
    match reading.people.iter().find(is_allowed).filter(|_| reading.doubt.is_none()) {
        Some(person) => sign_in::dry_run(directory, &person.name).await,
        None => Ok(()),
    }
}

impl Directories {
    fn fates<'a>(&self, directory: &Directory, people: &'a [Person]) -> Result<Vec<(&'a Person, Fate)>, ApiError> {
        let (view, settings) = (self.node.projection(), comparable(&directory.settings));
        let told: Vec<_> = people.iter().map(|person| person.told(&settings)).collect();
        let mut bearers: HashMap<String, usize> = HashMap::new();
        told.iter().flatten().for_each(|told| *bearers.entry(told.username.clone()).or_default() += 1);
        let matcher = Matcher::new(self, directory, people)?;
        let fate = |person: &Person, told: Option<Told>| -> Result<Fate, ApiError> {
            Ok(match told {
                _ if person.disabled => Fate::Out(Reason::Disabled),
                _ if !person.is_allowed(&settings) => Fate::Out(Reason::NotInGroup),
                _ if person.id.is_empty() => Fate::Out(Reason::NoId),
                None => Fate::Out(Reason::NoName),
                Some(told) if links::account(view, directory.id, &person.id)?.is_some() => Fate::In(told),
                Some(told) if bearers[&told.username] > 1 => Fate::Out(Reason::NameTwice),
                Some(told) => match matcher.find(person)? {
                    Some(found) if found.by_name && found.doubt.is_none() => {
                        Fate::Linkable(matcher.candidate((person, &person.name), &found.account, None)?)
                    }
                    _ if self.names.is_taken(view, &told.username)? => Fate::Out(Reason::NameTaken),
                    Some(found) if found.is_attested => Fate::Out(Reason::EmailTaken),
                    _ => Fate::In(told),
                },
            })
        };
        people.iter().zip(told).map(|(person, told)| Ok((person, fate(person, told)?))).collect()
    }

    /// Tries a directory, which need not be stored.
    pub async fn test(&self, directory: Directory) -> Result<DirectoryTest, ApiError> {
        let begun = Instant::now();
        let test = if directory.is_provider() {
            match Box::pin(provider_check::test(&directory)).await {
                Ok(warnings) => DirectoryTest { warnings, ..DirectoryTest::default() },
                Err(trouble) => DirectoryTest { trouble: Some(trouble), ..DirectoryTest::default() },
            }
        } else {
            let (links, reading) = self.read(&directory, Purpose::Test).await?;
            let reading = reading.unwrap_or_else(|trouble| Reading { doubt: Some(trouble), ..Reading::default() });
            let sign_in = Box::pin(try_sign_in(&directory, &reading)).await;
            let judge = move |this: &Self| {
                let plan = plan(
                    &directory.settings,
                    &reading,
                    &Known { links: &links, missing: &BTreeSet::new(), confirmed: None },
                );
                let out = plan.changes.iter().filter(|change| change.told.out).map(|change| UserId(change.user));
                Ok(DirectoryTest {
                    would_disable: this.usernames(out.chain(plan.missing).collect())?,
                    ..this.tell_of(&directory, &reading)?
                })
            };
            let test = self.aside(judge).await?;
            DirectoryTest { trouble: test.trouble.or(sign_in.err()), ..test }
        };
        Ok(DirectoryTest { took_ms: begun.elapsed().as_millis() as u64, ..test })
    }

    fn tell_of(&self, directory: &Directory, reading: &Reading) -> Result<DirectoryTest, ApiError> {
        let mut test = DirectoryTest {
            trouble: reading.doubt.clone(),
            warnings: reading.warnings.clone(),
            people: reading.people.len(),
            ..DirectoryTest::default()
        };
        let mut sizes: HashMap<&str, usize> = HashMap::new();
        for (person, fate) in self.fates(directory, &reading.people)? {
            person.groups.iter().for_each(|group| *sizes.entry(group).or_default() += 1);
            match fate {
                Fate::In(told) if test.sample.len() < limits::DIRECTORY_SAMPLE_PEOPLE => {
                    let groups = person
                        .groups
                        .iter()
                        .filter_map(|group| Some(reading.groups.get(group)?.name.clone()))
                        .collect();
                    test.sample.push(TestedPerson {
                        role: told.role(),
                        username: told.username,
                        display_name: told.display_name,
                        groups,
                    });
                }
                Fate::In(_) => {}
                Fate::Linkable(candidate) => test.links.push(candidate),
                Fate::Out(reason) => {
                    let name = if person.name.is_empty() { &person.display_name } else { &person.name };
                    test.left_out.push(LeftOut { person: name.clone(), reason });
                }
            }
        }
        (test.left_out_count, test.allowed) = (test.left_out.len(), test.people - test.left_out.len());
        test.left_out.sort_by_key(|one| one.reason);
        test.left_out.truncate(limits::DIRECTORY_LISTED_MAX);
        if test.trouble.is_none() && test.left_out.iter().all(|one| one.reason >= Reason::NoName) && test.allowed == 0 {
            test.trouble = Some(Cause::Nobody.of(format!("none of {} users could sign in", test.people)));
        }
        for (key, Group { dn, name, .. }) in &reading.groups {
            test.groups.push(TestedGroup {
                dn: dn.clone(),
                name: name.clone(),
                people: sizes.get(&**key).copied().unwrap_or(0),
            });
        }
        test.groups.sort_by_key(|group| std::cmp::Reverse(group.people));
        test.groups.truncate(limits::DIRECTORY_GROUPS_LISTED_MAX);
        Ok(test)
    }

    /// The links that an admin asks for; without `pairs`: by name.
    pub async fn links(
        &self,
        directory: Arc<Directory>,
        pairs: Option<Vec<LinkPair>>,
    ) -> Result<Vec<(Linking, Candidate)>, ApiError> {
        let wanted = pairs
            .map_or(Wanted::ByName, |pairs| Wanted::Pairs(pairs.into_iter().map(Pair::from).collect(), Role::Owner));
        let plan = self.plan_links(directory, wanted).await?;
        plan.problems.first().map_or(Ok(plan.links), |problem| Err(problem.error()))
    }
}
