//! The departments of the organisation, in memory, derived from the department field of profiles.
//!
//! - A department exists as long as somebody is in it. Its people include those of its sub-departments.
//! - Guests, bots and disabled accounts are in none: a guest must not join one by editing a profile.
//! - Paths are compared without regard to case.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Bound;
use std::sync::Arc;

use holdfast_base::input::calls::{ends, is_unspaced};
use holdfast_core::chat::cards;
use holdfast_core::event::{Event, User};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, CardField, Role};
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use parking_lot::RwLock;

use crate::limits;

/// A department at one moment. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Department {
    /// Its name after those of its parents, joined by `/`.
    pub path: Arc<str>,
    /// Its people.
    pub people: Arc<BTreeSet<UserId>>,
}

impl Department {
    /// The last part of its path.
    #[must_use]
    pub fn name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or_default()
    }

    /// Its people who are in a channel, in order. Reads the smaller of the two sets.
    ///
    /// # Errors
    /// A failing state.
    pub fn people_in(&self, view: &impl View, channel: ChannelId) -> Result<Vec<UserId>, ViewError> {
        let members = view.row::<rows::ChannelHead>(Key::ChannelHead(channel))?.map_or(0, |head| head.members);
        let mut found = Vec::new();
        if self.people.len() < members as usize {
            for user in self.people.iter() {
                found.extend(view.get(&Key::Member(channel, *user))?.map(|_| *user));
            }
            return Ok(found);
        }
        let all = Key::Member(channel, UserId(0))..=Key::Member(channel, UserId(u64::MAX));
        for (key, _) in view.scan(all, Direction::Up, usize::MAX)? {
            let Key::Member(_, user) = key else { continue };
            found.extend(self.people.contains(&user).then_some(user));
        }
        Ok(found)
    }
}

/// The paths in the department field of a profile. WeCom writes `销售部/华东区；市场部`, DingTalk `销售部-华东区,市场部`. A hyphen or a comma
/// separates only beside a Chinese character, so that `E-commerce` stays one name.
fn parse_paths(text: &str) -> Vec<String> {
    let chars: Vec<char> = text.chars().collect();
    let is_chinese = |at: usize| chars.get(at).copied().is_some_and(is_unspaced);
    let unify = |(at, c): (usize, &char)| match (*c, is_chinese(at.wrapping_sub(1)) || is_chinese(at + 1)) {
        ('／' | '\\' | '>' | '＞', _) | ('-', true) => '/',
        ('；' | '，', _) | (',', true) => ';',
        (c, _) => c,
    };
    let unified: String = chars.iter().enumerate().map(unify).collect();
    let join = |path: &str| {
        let levels = path.split('/').map(str::trim).filter(|level| !level.is_empty());
        levels.take(limits::DEPARTMENT_LEVELS_MAX).collect::<Vec<_>>().join("/")
    };
    unified.split(';').map(join).filter(|path| !path.is_empty()).collect()
}

/// The paths of a department's parents, and its own.
fn with_parents(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').filter_map(|(at, _)| path.get(..at)).chain([path])
}

/// Whether the department field of a profile names this department, or one below it.
pub(crate) fn includes(field: &str, path: &str) -> bool {
    let wanted = fold(path);
    parse_paths(field).iter().flat_map(|own| with_parents(own)).any(|own| fold(own) == wanted)
}

/// The names that mention a department, the shortest first: `华东区`, `销售部/华东区`, `/销售部/华东区`.
fn mention_names(path: &str) -> impl Iterator<Item = String> {
    let tails = path.rmatch_indices('/').filter_map(|(at, _)| path.get(at + 1..)).chain([path]);
    tails.map(str::to_owned).chain([format!("/{path}")])
}

/// A text in lower case, character by character, so that the fold of a prefix is a prefix of the fold.
fn fold(text: &str) -> String {
    text.chars().flat_map(char::to_lowercase).collect()
}

/// The index of departments. Clones share it.
#[derive(Clone, Default)]
pub struct Departments(Arc<RwLock<Tree>>);

#[derive(Default)]
struct Tree {
    people: HashMap<UserId, Person>,
    /// By folded path.
    departments: BTreeMap<String, Department>,
    /// Folded paths by folded mention name.
    names: BTreeMap<String, BTreeSet<String>>,
    revision: u64,
}

#[derive(Clone, Default, PartialEq)]
struct Person {
    /// Neither a guest nor a bot, and not disabled.
    is_staff: bool,
    paths: Vec<String>,
}

impl Person {
    /// The paths of all departments that count this person.
    fn departments(&self) -> impl Iterator<Item = &str> {
        self.paths.iter().filter(|_| self.is_staff).flat_map(|path| with_parents(path))
    }
}

fn is_staff(user: &User) -> bool {
    !user.disabled && !matches!(user.role, Role::Guest | Role::Bot)
}

fn paths_of(card: &rows::Card) -> Vec<String> {
    parse_paths(card.text(CardField::Department as u32))
}

impl Tree {
    fn update(&mut self, id: UserId, change: impl FnOnce(&mut Person)) {
        let old = self.people.remove(&id).unwrap_or_default();
        let mut new = old.clone();
        change(&mut new);
        self.revision += u64::from(new != old);
        for path in old.departments() {
            self.leave(id, &fold(path));
        }
        for path in new.departments() {
            self.join(id, path);
        }
        self.people.insert(id, new);
    }

    fn join(&mut self, id: UserId, path: &str) {
        let department = self.departments.entry(fold(path)).or_insert_with_key(|key| {
            for name in mention_names(key) {
                self.names.entry(name).or_default().insert(key.clone());
            }
            Department { path: path.into(), people: Arc::default() }
        });
        Arc::make_mut(&mut department.people).insert(id);
    }

    fn leave(&mut self, id: UserId, key: &str) {
        let Some(department) = self.departments.get_mut(key) else { return };
        Arc::make_mut(&mut department.people).remove(&id);
        if !department.people.is_empty() {
            return;
        }
        self.departments.remove(key);
        for name in mention_names(key) {
            if self.names.get_mut(&name).is_some_and(|keys| keys.remove(key) && keys.is_empty()) {
                self.names.remove(&name);
            }
        }
    }

    /// The department with this folded mention name. Of several, only one whose whole path it is.
    fn named(&self, name: &str) -> Option<&Department> {
        let keys = self.names.get(name)?;
        self.departments.get(keys.first().filter(|_| keys.len() == 1).map_or(name, String::as_str))
    }
}

impl Departments {
    /// Reads all profiles. The lock is held meanwhile, so that no later change is overwritten.
    pub(crate) fn learn(&self, view: &impl View) -> Result<(), ViewError> {
        let mut tree = self.0.write();
        cards::visit_all(view, |user, card| {
            tree.update(user.id, |person| *person = Person { is_staff: is_staff(user), paths: paths_of(card) });
        })
    }

    /// Applies a change of an account or a profile. Called by the apply thread.
    pub(crate) fn follow(&self, event: &Event) {
        match event {
            Event::UserCreated { user } | Event::UserUpdated { user } => {
                self.0.write().update(user.id, |person| person.is_staff = is_staff(user));
            }
            Event::CardUpdated { user, card } => self.0.write().update(*user, |person| person.paths = paths_of(card)),
            _ => {}
        }
    }

    /// The department with this path.
    #[must_use]
    pub fn get(&self, path: &str) -> Option<Department> {
        self.0.read().departments.get(&fold(path)).cloned()
    }

    /// Grows whenever somebody joins or leaves a department or the staff.
    pub(crate) fn revision(&self) -> u64 {
        self.0.read().revision
    }

    /// These users without guests, bots and disabled accounts.
    pub(crate) fn staff_among(&self, users: impl Iterator<Item = UserId>) -> BTreeSet<UserId> {
        let tree = self.0.read();
        users.filter(|user| tree.people.get(user).is_some_and(|person| person.is_staff)).collect()
    }

    /// The departments at all levels.
    #[must_use]
    pub fn all(&self) -> Vec<Department> {
        self.0.read().departments.values().cloned().collect()
    }

    /// The departments directly below this path; for the empty path, those at the top.
    #[must_use]
    pub fn children(&self, parent: &str) -> Vec<Department> {
        let prefix = if parent.is_empty() { String::new() } else { fold(parent) + "/" };
        let tree = self.0.read();
        let from = tree.departments.range::<str, _>((Bound::Included(prefix.as_str()), Bound::Unbounded));
        let below = from.map_while(|(key, department)| Some((key.strip_prefix(&prefix)?, department)));
        below.filter(|(rest, _)| !rest.contains('/')).map(|(_, department)| department.clone()).collect()
    }

    /// The name of a user's main department, which is the first in the profile.
    #[must_use]
    pub fn main_of(&self, user: UserId) -> Option<String> {
        self.main_path_of(user)?.rsplit('/').next().map(str::to_owned)
    }

    pub(crate) fn main_path_of(&self, user: UserId) -> Option<String> {
        let tree = self.0.read();
        let person = tree.people.get(&user).filter(|person| person.is_staff)?;
        person.paths.first().map(ToString::to_string)
    }

    /// The names that mention this department and no other, the shortest first.
    pub(crate) fn unique_names(&self, department: &Department) -> Vec<String> {
        let tree = self.0.read();
        let is_own = |name: &String| tree.named(&fold(name)).is_some_and(|found| found.path == department.path);
        mention_names(&department.path).filter(is_own).collect()
    }

    /// The longest mention name that a text begins with, and its department, unless several have that name.
    pub(crate) fn longest<'a>(&self, text: &'a str) -> Option<(&'a str, Option<Department>)> {
        let tree = self.0.read();
        let (mut start, mut found) = (String::new(), None);
        for (at, c) in text.char_indices() {
            start.extend(c.to_lowercase());
            let mut from = tree.names.range::<str, _>((Bound::Included(start.as_str()), Bound::Unbounded));
            let Some((next, _)) = from.next().filter(|(next, _)| next.starts_with(&start)) else { break };
            let name = text.get(..at + c.len_utf8())?;
            if *next == start && ends(name, text) {
                found = Some((name, tree.named(&start).cloned()));
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn put(departments: &Departments, id: u64, text: &str) {
        departments.0.write().update(UserId(id), |one| *one = Person { is_staff: true, paths: parse_paths(text) });
    }

    #[test]
    fn paths_are_read_as_people_and_exports_write_them() {
        for text in ["销售部/华东区", "/销售部 ／ 华东区/", "销售部-华东区", "销售部 > 华东区", "销售部\\华东区"]
        {
            assert_eq!(parse_paths(text), ["销售部/华东区"], "{text}");
        }
        assert_eq!(parse_paths("销售部/华东区；市场部"), ["销售部/华东区", "市场部"]);
        assert_eq!(parse_paths("研发部-iOS组,IT部"), ["研发部/iOS组", "IT部"]);
        assert_eq!(parse_paths("E-commerce; Health, Safety"), ["E-commerce", "Health, Safety"]);
        assert!(parse_paths(" / ; ").is_empty());
        assert_eq!(parse_paths(&"a/".repeat(60))[0].split('/').count(), limits::DEPARTMENT_LEVELS_MAX);
    }

    #[test]
    fn a_department_counts_each_person_once_and_ends_with_its_last() {
        let departments = Departments::default();
        put(&departments, 1, "Sales/East; Sales/West");
        put(&departments, 2, "sales/east");
        put(&departments, 3, "Sales Support");
        let counts = |parent: &str| -> Vec<String> {
            departments.children(parent).iter().map(|one| format!("{} {}", one.path, one.people.len())).collect()
        };
        assert_eq!(counts(""), ["Sales 2", "Sales Support 1"]);
        assert_eq!(counts("SALES"), ["Sales/East 2", "Sales/West 1"]);
        for id in 1..=3 {
            put(&departments, id, "");
        }
        assert!(departments.all().is_empty() && departments.0.read().names.is_empty());
    }

    #[test]
    fn a_shared_name_needs_its_parent() {
        let departments = Departments::default();
        put(&departments, 1, "销售部/华东区");
        put(&departments, 2, "服务部/华东区；服务部/销售部");
        let found = |text: &str| departments.longest(text).map(|(_, one)| one.map(|one| one.path.to_string()));
        assert_eq!(found("华东区请看"), Some(None));
        assert_eq!(found("销售部/华东区请看"), Some(Some("销售部/华东区".to_owned())));
        assert_eq!(found("销售部请看"), Some(Some("销售部".to_owned())), "a whole path comes first");
        assert_eq!(found("销售"), None);
        let east = departments.get("服务部/华东区").unwrap();
        assert_eq!(departments.unique_names(&east), ["服务部/华东区", "/服务部/华东区"]);
    }
}
