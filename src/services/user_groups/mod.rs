//! User groups in mentions, and channels that follow departments and groups.

pub mod plan;
pub mod reconciler;
pub mod sources;

use std::sync::Arc;

use holdfast_base::input::calls::ends;
use holdfast_core::chat::user_groups::{self, row::UserGroup};
use holdfast_core::view::{View, ViewError};
use parking_lot::Mutex;

use crate::departments::{Department, Departments};

type Groups = Arc<[(u64, Arc<UserGroup>)]>;

/// The groups at one revision, so that a mention scans no rows. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct GroupNames(Arc<Mutex<(u64, Groups)>>);

impl GroupNames {
    fn current(&self, view: &dyn View) -> Result<Groups, ViewError> {
        let revision = user_groups::revision(view)?;
        let mut cached = self.0.lock();
        if cached.0 != revision {
            *cached = (revision, user_groups::all(view)?.into());
        }
        Ok(Arc::clone(&cached.1))
    }

    /// The longest name of a group that a text begins with, and its ID. If two sites have used one name, the older group has it.
    pub(crate) fn longest<'a>(&self, view: &dyn View, text: &'a str) -> Result<Option<(&'a str, u64)>, ViewError> {
        let groups = self.current(view)?;
        let found = groups.iter().rev().filter_map(|(id, group)| {
            let name = text.get(..group.name.len())?;
            (name.chars().flat_map(char::to_lowercase).eq(group.name.chars()) && ends(name, text))
                .then_some((name, *id))
        });
        Ok(found.max_by_key(|(name, _)| name.len()))
    }
}

/// The active members of a group, as a department without a path.
///
/// # Errors
/// A failing state.
pub fn as_department(view: &dyn View, departments: &Departments, id: u64) -> Result<Department, ViewError> {
    let people = departments.staff_among(user_groups::members(view, id)?.into_keys());
    Ok(Department { path: Arc::default(), people: Arc::new(people) })
}
