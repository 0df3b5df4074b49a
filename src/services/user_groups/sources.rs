//! The people of the departments and user groups that rules name.

use std::collections::{BTreeSet, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher as _};
use std::sync::Arc;

use holdfast_core::chat::user_groups::{member_rules, row::MemberRule};
use holdfast_core::ids::UserId;
use holdfast_core::keys::{Key, name_hash};
use holdfast_core::rows::Reference;
use holdfast_core::view::{View, ViewError, ViewExt as _};

use crate::departments::{self, Departments};

/// A department or group at one moment.
#[derive(Clone)]
pub struct Source {
    /// The ID of the group, or a hash of the department's path.
    pub(super) id: u64,
    pub(super) kind: SourceKind,
    pub(super) people: Arc<BTreeSet<UserId>>,
    /// Changes with its people.
    pub(super) digest: u64,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum SourceKind {
    Department(String),
    Group,
    DirectoryGroup,
    DeletedGroup,
}

impl Source {
    fn new(id: u64, kind: SourceKind, people: Arc<BTreeSet<UserId>>) -> Self {
        Self { id, digest: digest(&(&kind, &people)), kind, people }
    }

    /// Whether a rule names it.
    pub(super) fn is_in(&self, rule: &MemberRule) -> bool {
        if let SourceKind::Department(path) = &self.kind {
            rule.departments.contains(path)
        } else {
            rule.groups.contains(&self.id)
        }
    }

    /// Whether somebody else has put a user there.
    pub(super) fn vouches_for(&self, view: &dyn View, user: UserId) -> Result<bool, ViewError> {
        Ok(match &self.kind {
            SourceKind::Department(path) => {
                member_rules::verified_department(view, user)?.is_some_and(|field| departments::includes(&field, path))
            }
            _ => view.row::<Reference>(Key::GroupMember(self.id, user))?.is_some_and(|row| row.id != user.0),
        })
    }
}

pub(super) fn digest(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Reads each source once, however many rules name it.
pub struct Sources<'a> {
    view: &'a dyn View,
    departments: &'a Departments,
    known: HashMap<u64, Source>,
}

impl<'a> Sources<'a> {
    /// With nothing read yet.
    pub fn new(view: &'a dyn View, departments: &'a Departments) -> Self {
        Self { view, departments, known: HashMap::new() }
    }

    /// The sources of a rule.
    ///
    /// # Errors
    /// A failing state.
    pub fn of(&mut self, rule: &MemberRule) -> Result<Vec<Source>, ViewError> {
        let mut found: Vec<Source> = rule.departments.iter().map(|path| self.department(path)).collect();
        for id in &rule.groups {
            found.push(self.group(*id)?);
        }
        Ok(found)
    }

    fn department(&mut self, path: &str) -> Source {
        let id = u128::from_be_bytes(name_hash(path)) as u64 | 1;
        let read = || {
            let people = self.departments.get(path).map(|found| found.people);
            Source::new(id, SourceKind::Department(path.to_owned()), people.unwrap_or_default())
        };
        self.known.entry(id).or_insert_with(read).clone()
    }

    fn group(&mut self, id: u64) -> Result<Source, ViewError> {
        if let Some(known) = self.known.get(&id) {
            return Ok(known.clone());
        }
        // In this order, a group that is deleted meanwhile is missing and not empty.
        let people = super::as_department(self.view, self.departments, id)?.people;
        let source = match (self.view.get(&Key::GroupLink(id))?, self.view.get(&Key::UserGroup(id))?) {
            (_, None) => Source::new(id, SourceKind::DeletedGroup, Arc::default()),
            (Some(_), _) => Source::new(id, SourceKind::DirectoryGroup, people),
            (None, _) => Source::new(id, SourceKind::Group, people),
        };
        self.known.insert(id, source.clone());
        Ok(source)
    }
}
