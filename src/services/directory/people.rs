//! People and groups as any directory tells of them, and what follows for an account. Pure.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use bytes::Bytes;
use holdfast_core::chat::forms;
use holdfast_core::rows::{self, DirectoryKind, DirectorySettings, Role, Told};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::dn;
use crate::identity::Doubt;
use crate::limits::{CARD_TEXT_CHARS_MAX, DIRECTORY_LINK_EXTRA_BYTES_MAX, DISPLAY_NAME_CHARS_MAX, USERNAME_CHARS_MAX};

/// Somebody of a directory.
#[derive(Clone, Debug, Default)]
pub struct Person {
    /// What stays when all names change.
    pub(crate) id: Bytes,
    /// The value of a second ID attribute, by which an account may be linked instead. Usually empty.
    pub(super) other_id: Bytes,
    /// The sign-in name there.
    pub(crate) name: String,
    /// The name that others see.
    pub display_name: String,
    pub(super) mail: String,
    /// The provider says that it has not verified the address.
    pub(super) is_mail_unverified: bool,
    pub(super) title: String,
    pub(super) department: String,
    pub(super) phone: String,
    pub(super) disabled: bool,
    /// The directory does not reveal whether the person is disabled.
    pub(super) is_status_hidden: bool,
    /// The groups that the person is in, also through others, as they are compared.
    pub(super) groups: BTreeSet<Arc<str>>,
}

/// A person of a directory beside an account that may be the same person's.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Candidate {
    /// The sign-in name in the directory; of an OpenID provider the subject.
    pub(crate) person: String,
    /// What the directory calls the person.
    pub(super) display_name: String,
    /// The sign-in name of the account.
    pub(crate) account: String,
    /// What the account is called.
    pub(super) account_display_name: String,
    /// The username that the directory gives the person.
    #[serde(default)]
    pub(super) username: String,
    /// The person's email address in the directory.
    #[serde(default)]
    pub(super) email: String,
    /// The account's, if it has one for notifications.
    #[serde(default)]
    pub(super) account_email: String,
    /// What speaks against the link.
    #[serde(default)]
    pub(super) doubt: Option<Doubt>,
}

impl Person {
    /// The sign-in name as it can be here: `Sean O'Brien` is `sean.obrien`, and a domain behind it goes.
    pub(super) fn username(&self) -> Option<String> {
        let name = self.name.split('@').next()?;
        forms::username(name).ok().or_else(|| {
            let joined = name.split_whitespace().collect::<Vec<_>>().join(".");
            let fitting = joined.chars().filter(|c| c.is_alphanumeric() || matches!(c, '.' | '_' | '-'));
            forms::username(&fitting.skip_while(|c| !c.is_alphanumeric()).take(USERNAME_CHARS_MAX).collect::<String>())
                .ok()
        })
    }

    /// Makes the other ID the person's ID, if an account is linked by that one alone.
    pub(super) fn prefer_linked_id(&mut self, is_linked: impl Fn(&Bytes) -> bool) {
        if !self.other_id.is_empty() && !is_linked(&self.id) && is_linked(&self.other_id) {
            std::mem::swap(&mut self.id, &mut self.other_id);
        }
    }

    /// Whether the person is in the group that may sign in.
    pub(super) fn is_allowed(&self, settings: &DirectorySettings) -> bool {
        settings.sign_in_group.is_empty() || self.groups.contains(settings.sign_in_group.as_str())
    }

    /// What follows for the account; none: no name is left for one. `settings` are [`comparable`].
    pub(super) fn told(&self, settings: &DirectorySettings) -> Option<Told> {
        let username = self.username()?;
        let rules = settings.groups.iter().filter(|rule| self.groups.contains(rule.group.as_str()));
        let channels: BTreeSet<u64> = rules.clone().flat_map(|rule| rule.channel_ids.iter().copied()).collect();
        let shown: String = self.display_name.chars().take(DISPLAY_NAME_CHARS_MAX).collect();
        let field = |text: &str| forms::card(text, CARD_TEXT_CHARS_MAX).unwrap_or_default();
        let told = Told {
            display_name: forms::display_name(&shown).unwrap_or_else(|_| username.clone()),
            username,
            role: rules.filter_map(|rule| rule.role).max().unwrap_or(Role::Member.into()),
            channels: channels.into_iter().collect(),
            out: false,
            mail: crate::notifications::smtp::address(&self.mail)
                .map(|address| address.to_string())
                .unwrap_or_default(),
            title: field(&self.title),
            department: field(&self.department),
            phone: field(&self.phone),
        };
        let bytes = 16 * told.channels.len() + told.title.len() + told.department.len() + told.phone.len();
        Some(if bytes > DIRECTORY_LINK_EXTRA_BYTES_MAX { told.without_profile() } else { told })
    }

    /// The person, known as `person`, beside an account.
    pub(crate) fn beside(&self, person: &str, account: &rows::User) -> Candidate {
        Candidate {
            person: person.to_owned(),
            display_name: self.display_name.clone(),
            account: account.username.clone(),
            account_display_name: account.display_name.clone(),
            username: self.username().unwrap_or_default(),
            email: self.mail.clone(),
            account_email: String::new(),
            doubt: None,
        }
    }
}

/// The settings with the names of groups as they are compared.
pub(super) fn comparable(settings: &DirectorySettings) -> DirectorySettings {
    let mut new = settings.clone();
    if settings.kind() != DirectoryKind::Oidc {
        let names = new.groups.iter_mut().map(|rule| &mut rule.group).chain([&mut new.sign_in_group]);
        names.for_each(|name| *name = dn::form(name));
    }
    new
}

/// The groups that the settings name.
pub(super) fn named_groups(settings: &DirectorySettings) -> impl Iterator<Item = &str> {
    settings
        .groups
        .iter()
        .map(|rule| rule.group.as_str())
        .chain([settings.sign_in_group.as_str()])
        .filter(|name| !name.is_empty())
}

/// The groups that each member is in directly.
#[derive(Default)]
pub(super) struct Memberships(pub(super) HashMap<String, Vec<Arc<str>>>);

impl Memberships {
    /// All groups of somebody who is known by these names. Groups may be within each other, in a circle too.
    pub(super) fn of<'a>(&'a self, names: impl IntoIterator<Item = &'a str>) -> BTreeSet<Arc<str>> {
        let (mut all, mut ahead) = (BTreeSet::new(), Vec::from_iter(names));
        while let Some(member) = ahead.pop() {
            ahead.extend(
                self.0
                    .get(member)
                    .into_iter()
                    .flatten()
                    .filter(|group| all.insert((*group).clone()))
                    .map(|group| &**group),
            );
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_directories_become_sign_in_names() {
        let here = |name: &str| Person { name: name.to_owned(), ..Person::default() }.username().unwrap_or_default();
        let there = ["Sean O'Brien", "Zhang.Wei@corp.example", "张 伟", "_svc$", "ＬＩ", "$"];
        assert_eq!(there.map(here), ["sean.obrien", "zhang.wei", "张.伟", "svc", "li", ""]);
    }
}
