//! What a reading changes in the user groups that follow LDAP groups. A missing or empty group, and a missing person, remove nobody.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_core::chat::user_groups::commands::{Action, GroupChange, GroupCommand};
use holdfast_core::chat::user_groups::{self, row::GroupLink};
use holdfast_core::command::Command;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};

use super::ldap::{Group, Reading};
use super::sync::Links;
use super::{Person, dn};
use crate::limits::DIRECTORY_CHANGES_MAX;

pub(super) type LinkedGroups = Vec<(u64, Arc<GroupLink>)>;

/// The user groups that follow a directory.
pub(super) fn linked(view: &dyn View, directory: u64) -> Result<LinkedGroups, ViewError> {
    let all = view.rows::<GroupLink>(Key::GroupLink(0)..=Key::GroupLink(u64::MAX), Direction::Up, usize::MAX)?;
    let own = all.into_iter().filter(|(_, link)| link.directory == directory);
    Ok(own.map(|(key, link)| (key.rank() as u64, link)).collect())
}

/// The commands that make these groups follow a reading.
pub(super) fn changes(
    view: &dyn View,
    groups: &LinkedGroups,
    reading: &Reading,
    accounts: &Links,
) -> Result<Vec<Command>, ViewError> {
    let people: HashMap<_, _> = reading.people.iter().chain(&reading.moved).map(|one| (&one.id, one)).collect();
    let accounts: HashMap<UserId, Option<&Person>> =
        accounts.iter().map(|(user, link)| (*user, people.get(&link.person).copied())).collect();
    let mut commands = Vec::new();
    for (id, old) in groups {
        let mut push = |change| {
            commands
                .push(Command::UserGroup(Box::new(GroupCommand { target: *id, action: Some(Action::Sync(change)) })));
        };
        let mut link = GroupLink { synced: false, ..GroupLink::clone(old) };
        if let Some((name, group)) = find(reading, old) {
            (link.dn, link.key, link.synced) = (group.dn.clone(), group.id.clone(), true);
            let members = user_groups::members(view, *id)?;
            let is_in = |person: &Person| person.groups.contains(name);
            let new = accounts.iter().filter(|(user, person)| person.is_some_and(is_in) && !members.contains_key(user));
            let gone = members.keys().filter(|user| accounts.get(user).is_none_or(|one| !one.is_none_or(is_in)));
            for some in Vec::from_iter(new.map(|(user, _)| user.0)).chunks(DIRECTORY_CHANGES_MAX) {
                push(GroupChange { add: some.to_vec(), ..GroupChange::default() });
            }
            for some in Vec::from_iter(gone.map(|user| user.0)).chunks(DIRECTORY_CHANGES_MAX) {
                push(GroupChange { remove: some.to_vec(), ..GroupChange::default() });
            }
        }
        if link != **old {
            push(GroupChange { link: Some(Box::new(link)), ..GroupChange::default() });
        }
    }
    Ok(commands)
}

/// The group by its ID, or else by its DN, if the reading is complete and has somebody in it.
fn find<'a>(reading: &'a Reading, link: &GroupLink) -> Option<(&'a Arc<str>, &'a Group)> {
    let by_id = reading.groups.iter().find(|(_, group)| !link.key.is_empty() && group.id == link.key);
    let found = by_id.or_else(|| reading.groups.get_key_value(dn::form(&link.dn).as_str()));
    found.filter(|(name, _)| reading.doubt.is_none() && reading.people.iter().any(|one| one.groups.contains(*name)))
}
