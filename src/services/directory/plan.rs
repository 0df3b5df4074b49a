//! What a reading of a directory changes. Pure.
//!
//! - Who is disabled there is disabled here at once.
//! - Who is missing, there or in the group that may sign in, only after two whole readings in a row.
//! - When many are missing, or the reading is in doubt, nothing else is changed.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use holdfast_core::command::Retold;
use holdfast_core::ids::UserId;
use holdfast_core::rows::{DirectorySettings, Link, Told};

use super::ldap::Reading;
use super::people::comparable;
use crate::limits::DIRECTORY_GONE_AT_ONCE;

/// What is known beside the reading.
pub(super) struct Known<'a> {
    pub(super) links: &'a [(UserId, Arc<Link>)],
    /// Who was missing in the reading before.
    pub(super) missing: &'a BTreeSet<UserId>,
    /// An admin has confirmed that so many have left.
    pub(super) confirmed: Option<usize>,
}

/// What is to be done.
#[derive(Default)]
pub(super) struct Plan {
    pub(super) changes: Vec<Retold>,
    /// Who is missing, and not disabled by these changes.
    pub(super) missing: BTreeSet<UserId>,
    /// They are too many.
    pub(super) is_held: bool,
    /// Who is outside the base, and not disabled.
    pub(super) moved: Vec<UserId>,
}

pub(super) fn plan(settings: &DirectorySettings, reading: &Reading, known: &Known<'_>) -> Plan {
    let settings = comparable(settings);
    let there: HashMap<_, _> = reading.people.iter().chain(&reading.moved).map(|person| (&person.id, person)).collect();
    let moved: HashSet<_> = reading.moved.iter().map(|person| &person.id).collect();
    let (mut plan, mut others, mut missing) = (Plan::default(), Vec::new(), Vec::new());
    for (user, link) in known.links {
        let change = |told: Told| (told != link.told).then_some(Retold { user: user.0, version: link.version, told });
        let out = || change(Told { out: true, ..link.told.clone() });
        match there.get(&link.person) {
            Some(person) if person.disabled => plan.changes.extend(out()),
            // Only a successful sign-in shows that such a person is enabled again.
            Some(person) if person.is_status_hidden && link.told.out => {}
            Some(person) if person.is_allowed(&settings) => {
                plan.moved.extend(moved.contains(&link.person).then_some(*user));
                others.extend(person.told(&settings).and_then(change));
            }
            _ => missing.extend(out()),
        }
    }
    if reading.doubt.is_some() {
        return plan;
    }
    let active = known.links.iter().filter(|(_, link)| !link.told.out).count();
    plan.is_held = missing.len() > DIRECTORY_GONE_AT_ONCE.max(active / 10) && known.confirmed != Some(missing.len());
    for change in missing {
        if !plan.is_held && known.missing.contains(&UserId(change.user)) {
            plan.changes.push(change);
        } else {
            plan.missing.insert(UserId(change.user));
        }
    }
    if !plan.is_held {
        plan.changes.extend(others);
    }
    plan
}

#[cfg(test)]
mod tests {
    use super::super::Person;
    use super::*;

    /// Of `all` accounts the first `gone` are missing, for the second time: how many are disabled, and whether it is held.
    fn outcome(all: u64, gone: u64, confirmed: Option<usize>) -> (usize, bool) {
        let settings = DirectorySettings::default();
        let person =
            |number: u64| Person { id: number.to_string().into(), name: format!("p{number}"), ..Person::default() };
        let link =
            |one: Person| Arc::new(Link { told: one.told(&settings).unwrap(), person: one.id, ..Link::default() });
        let links: Vec<_> = (0..all).map(|number| (UserId(number), link(person(number)))).collect();
        let reading = Reading { people: (gone..all).map(person).collect(), ..Reading::default() };
        let first = plan(&settings, &reading, &Known { links: &links, missing: &BTreeSet::new(), confirmed });
        assert!(first.changes.is_empty(), "one reading disables nobody");
        let second = plan(&settings, &reading, &Known { links: &links, missing: &first.missing, confirmed });
        assert!(second.changes.iter().all(|change| change.told.out && change.user < gone));
        (second.changes.len(), second.is_held)
    }

    #[test]
    fn a_hidden_status_enables_nobody() {
        let settings = DirectorySettings::default();
        let changes = |is_status_hidden| {
            let person = Person { id: "1".into(), name: "anna".into(), is_status_hidden, ..Person::default() };
            let told = Told { out: true, ..person.told(&settings).unwrap() };
            let links = [(UserId(1), Arc::new(Link { told, person: person.id.clone(), ..Link::default() }))];
            let reading = Reading { people: vec![person], ..Reading::default() };
            plan(&settings, &reading, &Known { links: &links, missing: &BTreeSet::new(), confirmed: None })
                .changes
                .len()
        };
        assert_eq!([false, true].map(changes), [1, 0]);
    }

    #[test]
    fn more_than_five_and_a_tenth_wait_for_an_admin() {
        assert_eq!([0, 5, 6].map(|gone| outcome(20, gone, None)), [(0, false), (5, false), (0, true)]);
        assert_eq!([10, 11].map(|gone| outcome(100, gone, None)), [(10, false), (0, true)]);
        assert_eq!([11, 12].map(|gone| outcome(100, gone, Some(11))), [(11, false), (0, true)]);
    }
}
