//! Whose name it is that somebody typed, to sign in or to call somebody, and which names are still free.
//!
//! - An account signs in with exactly the name it has, whatever other names are like it.
//! - Any other spelling of a name finds its account ([`text::sign_in_key`]), unless several accounts could be meant.
//! - No new account gets a name that is one with another's.
//!
//! The state finds names by their exact form. What is beside it here is derived from the users: the few names that differ from their
//! own key, such as `ışıl`, or `ｚhang` from before full-width letters counted as plain ones.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Bound;
use std::sync::Arc;

use holdfast_base::input::calls::{ALL, ONLINE, ends};
use holdfast_core::access::Circle;
use holdfast_core::event::Event;
use holdfast_core::ids::UserId;
use holdfast_core::keys::{Key, name_hash};
use holdfast_core::rows::{self, Everybody};
use holdfast_core::text;
use holdfast_core::view::{Direction, View, ViewError, ViewExt};
use holdfast_store::node::Published;
use parking_lot::RwLock;

use crate::departments::{Department, Departments};
use crate::limits;
use crate::user_groups::GroupNames;

/// The sign-in names that a look at the state does not find by their key. Clones share them.
#[derive(Clone, Default)]
pub struct SignInNames {
    unlike: Arc<RwLock<HashMap<String, Vec<UserId>>>>,
    shown: Arc<RwLock<Shown>>,
    departments: Departments,
    pub(crate) groups: GroupNames,
    /// Held while an account is made: two at once could get one name.
    making: Arc<tokio::sync::Mutex<()>>,
}

/// The names that others see, in lower case. Several people may have one.
#[derive(Default)]
struct Shown {
    people: HashMap<String, Vec<UserId>>,
    names: HashMap<UserId, String>,
    usernames: HashMap<UserId, String>,
    /// Display names and sign-in names, [`folded`], with how often each is in use. It tells where a name can end in a text, so that
    /// only those few lengths are looked up.
    in_use: BTreeMap<String, usize>,
}

/// A text in lower case, character by character, so that the fold of a prefix is a prefix of the fold.
fn folded(text: &str) -> impl Iterator<Item = char> {
    text.chars().flat_map(char::to_lowercase).map(|c| if c == 'ς' { 'σ' } else { c })
}

impl Shown {
    fn note(&mut self, id: UserId, name: &str) {
        let name = name.trim().to_lowercase();
        let before = self.names.insert(id, name.clone());
        if before.as_ref() == Some(&name) {
            return;
        }
        self.replace_in_use(before.as_deref(), &name);
        if let Some(before) = before
            && let Some(people) = self.people.get_mut(&before)
        {
            people.retain(|other| *other != id);
            if people.is_empty() {
                self.people.remove(&before);
            }
        }
        self.people.entry(name).or_default().push(id);
    }

    fn note_username(&mut self, id: UserId, name: &str) {
        let before = self.usernames.insert(id, name.to_owned());
        self.replace_in_use(before.as_deref(), name);
    }

    fn replace_in_use(&mut self, before: Option<&str>, name: &str) {
        *self.in_use.entry(folded(name).collect()).or_default() += 1;
        let Some(before) = before.map(|before| folded(before).collect::<String>()) else { return };
        match self.in_use.get_mut(&before) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(self.in_use.remove(&before)),
        }
    }

    /// The lengths, in bytes and ascending, at which the start of a text may be a name. Stops where no name goes on.
    fn name_ends(&self, text: &str) -> Vec<usize> {
        let (mut start, mut found) = (String::new(), Vec::new());
        for (at, c) in text.char_indices().take(limits::DISPLAY_NAME_CHARS_MAX) {
            start.extend(folded(c.encode_utf8(&mut [0; 4])));
            let next = self.in_use.range::<str, _>((Bound::Included(start.as_str()), Bound::Unbounded)).next();
            let names = next.map(|(name, _)| name.as_str()).into_iter().chain(ALL).chain(ONLINE);
            let Some(shortest) = names.filter(|name| name.starts_with(&start)).map(str::len).min() else { break };
            found.extend((shortest == start.len()).then_some(at + c.len_utf8()));
        }
        found
    }
}

impl SignInNames {
    /// Reads the names of all users. Users that come later are told by [`SignInNames::follow`].
    pub fn learn(&self, view: &impl View) -> Result<(), ViewError> {
        self.departments.learn(view)?;
        let mut after = 0_u64;
        loop {
            let range = Key::User(UserId(after.saturating_add(1)))..=Key::User(UserId(u64::MAX));
            let rows = view.rows::<rows::User>(range, Direction::Up, limits::PAGE_CHUNK_ROWS)?;
            for (_, row) in &rows {
                self.note(UserId(row.id), &row.username);
                self.shown.write().note(UserId(row.id), &row.display_name);
            }
            match rows.last() {
                Some((_, row)) if rows.len() == limits::PAGE_CHUNK_ROWS => after = row.id,
                _ => return Ok(()),
            }
        }
    }

    /// Notes the users who were made and changed. Called by the apply thread.
    pub fn follow(&self, events: &[Published]) {
        for published in events {
            self.departments.follow(&published.event);
            if let Event::UserCreated { user } | Event::UserUpdated { user } = &published.event {
                self.note(user.id, &user.username);
                self.shown.write().note(user.id, &user.display_name);
            }
        }
    }

    /// The departments.
    #[must_use]
    pub const fn departments(&self) -> &Departments {
        &self.departments
    }

    /// The shortest name that mentions a department, and neither a person nor another department.
    ///
    /// # Errors
    /// A failing state.
    pub fn mention_of(&self, view: &impl View, department: &Department) -> Result<String, ViewError> {
        for name in self.departments.unique_names(department) {
            if self.longest(view, &name)?.is_none_or(|(other, _)| other.len() < name.len())
                && self.groups.longest(view, &name)?.is_none_or(|(other, _)| other.len() < name.len())
            {
                return Ok(name);
            }
        }
        Ok(format!("/{}", department.path))
    }

    /// Whether a name mentions everybody, a person or a department.
    ///
    /// # Errors
    /// A failing state.
    pub fn is_mention(&self, view: &impl View, name: &str) -> Result<bool, ViewError> {
        Ok(self.longest(view, name)?.is_some_and(|(found, _)| found == name)
            || self.departments.longest(name).is_some_and(|(found, _)| found == name))
    }

    /// The other users with this user's display name.
    #[must_use]
    pub fn namesakes(&self, user: UserId) -> Vec<UserId> {
        let shown = self.shown.read();
        let all = shown.names.get(&user).and_then(|name| shown.people.get(name)).into_iter().flatten();
        all.copied().filter(|other| *other != user).take(limits::NAMESAKES_COMPARED_MAX).collect()
    }

    /// What tells a user from namesakes whom the reader knows: the department, or else the username. `None`: there are none.
    ///
    /// # Errors
    /// A failing state.
    pub fn label(&self, view: &dyn View, reader: &Circle, user: UserId) -> Result<Option<String>, ViewError> {
        let mut others = Vec::new();
        for other in self.namesakes(user).into_iter().filter(|other| reader.has(*other)) {
            others.extend(view.row::<rows::User>(Key::User(other))?.filter(|row| !row.disabled).map(|_| other));
        }
        let row = if others.is_empty() { None } else { view.row::<rows::User>(Key::User(user))? };
        let department = |user: UserId| self.departments.main_of(user);
        let own = department(user).filter(|own| others.iter().all(|other| department(*other).as_ref() != Some(own)));
        Ok(row.map(|row| own.unwrap_or_else(|| row.username.clone())))
    }

    /// The longest name of a person, or for everybody, that a text begins with, and whose it is.
    pub(crate) fn longest<'a>(&self, view: &impl View, text: &'a str) -> Result<Option<(&'a str, Who)>, ViewError> {
        if text.starts_with(|c: char| c.is_whitespace() || matches!(c, '@' | '＠')) {
            return Ok(None);
        }
        let ends_at = self.shown.read().name_ends(text);
        for end in ends_at.into_iter().rev() {
            let name = text.get(..end).unwrap_or_default();
            if !ends(name, text) {
                continue;
            }
            let lower = name.to_lowercase();
            if ALL.contains(&lower.as_str()) {
                return Ok(Some((name, Who::Everybody(Everybody::All))));
            }
            if ONLINE.contains(&lower.as_str()) {
                return Ok(Some((name, Who::Everybody(Everybody::Online))));
            }
            let mut people = Vec::new();
            if !name.contains(char::is_whitespace) {
                people.extend(exactly(view, &lower)?.map(|user| UserId(user.id)));
            }
            let (by_username, shown) = (people.first().copied(), self.shown.read());
            let by_name = shown.people.get(&lower).into_iter().flatten().filter(|user| Some(**user) != by_username);
            people.extend(by_name.take(limits::NAMESAKES_COMPARED_MAX));
            if !people.is_empty() {
                return Ok(Some((name, Who::People(people))));
            }
        }
        Ok(None)
    }

    fn note(&self, id: UserId, name: &str) {
        self.shown.write().note_username(id, name);
        let key = text::sign_in_key(name);
        if key == name {
            return;
        }
        let mut unlike = self.unlike.write();
        let users = unlike.entry(key).or_default();
        if !users.contains(&id) {
            users.push(id);
        }
    }

    /// The user whom somebody means who types `typed`.
    pub fn find(&self, view: &impl View, typed: &str) -> Result<Option<Arc<rows::User>>, ViewError> {
        if typed.len() > limits::USERNAME_BYTES_TYPED_MAX {
            return Ok(None);
        }
        let exact = exactly(view, &typed.trim().to_lowercase())?;
        if exact.is_some() {
            return Ok(exact);
        }
        let key = text::sign_in_key(typed);
        let plain = exactly(view, &key)?;
        if plain.is_some() {
            return Ok(plain);
        }
        let mut accounts = self.with_key(view, &key)?;
        if accounts.len() > 1 {
            accounts.retain(|user| !user.disabled);
        }
        Ok(if accounts.len() == 1 { accounts.pop() } else { None })
    }

    /// The accounts with this key and another name.
    fn with_key(&self, view: &impl View, key: &str) -> Result<Vec<Arc<rows::User>>, ViewError> {
        let users = self.unlike.read().get(key).cloned().unwrap_or_default();
        let mut accounts = Vec::new();
        for id in users {
            // A directory may have renamed it since.
            accounts.extend(
                view.row::<rows::User>(Key::User(id))?
                    .filter(|user| user.username != key && text::sign_in_key(&user.username) == key),
            );
        }
        Ok(accounts)
    }

    /// The name under which tries to sign in are counted: one for all spellings that reach the same account.
    pub fn counted_as(typed: &str, found: Option<&rows::User>) -> String {
        match found {
            Some(user) => user.username.clone(),
            None if typed.len() <= limits::USERNAME_BYTES_TYPED_MAX => text::sign_in_key(typed),
            None => typed.to_owned(),
        }
    }

    /// Whether an account has a name that is one with `name`.
    pub fn is_taken(&self, view: &impl View, name: &str) -> Result<bool, ViewError> {
        let key = text::sign_in_key(name);
        Ok(!self.with_key(view, &key)?.is_empty() || exactly(view, &key)?.is_some())
    }

    /// Keeps the name for an account that is about to be made, until the result is dropped. `None`: it is taken.
    pub async fn claim(
        &self,
        view: &impl View,
        name: &str,
    ) -> Result<Option<tokio::sync::OwnedMutexGuard<()>>, ViewError> {
        let claimed = Arc::clone(&self.making).lock_owned().await;
        Ok(if self.is_taken(view, name)? { None } else { Some(claimed) })
    }

    /// The same for many accounts at once. `None`: one of the names is taken.
    pub async fn claim_all(
        &self,
        view: &impl View,
        names: impl Iterator<Item = &str>,
    ) -> Result<Option<tokio::sync::OwnedMutexGuard<()>>, ViewError> {
        let claimed = Arc::clone(&self.making).lock_owned().await;
        for name in names {
            if self.is_taken(view, name)? {
                return Ok(None);
            }
        }
        Ok(Some(claimed))
    }

    /// Accounts that may sign in and whose names are one, in groups.
    pub fn doubles(&self, view: &impl View) -> Result<Vec<Vec<String>>, ViewError> {
        let keys: BTreeSet<String> = self.unlike.read().keys().cloned().collect();
        let mut doubles = Vec::new();
        for key in keys {
            let mut accounts = Vec::from_iter(exactly(view, &key)?);
            accounts.extend(self.with_key(view, &key)?);
            let names: Vec<String> =
                accounts.iter().filter(|user| !user.disabled).map(|user| user.username.clone()).collect();
            doubles.extend((names.len() > 1).then_some(names));
        }
        Ok(doubles)
    }
}

/// Who is called by a name.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Who {
    People(Vec<UserId>),
    Everybody(Everybody),
}

/// The user who has this very name.
fn exactly(view: &impl View, name: &str) -> Result<Option<Arc<rows::User>>, ViewError> {
    let Some(found) = view.row::<rows::Reference>(Key::Username(name_hash(name)))? else { return Ok(None) };
    view.row::<rows::User>(Key::User(UserId(found.id)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_core::view::Write;
    use holdfast_store::projection::memory_view::MemoryView;

    /// A state with accounts of these names, the first one with the id 1.
    fn accounts(names: &[&str]) -> (MemoryView, SignInNames) {
        let mut view = MemoryView::new();
        for (id, name) in (1..).zip(names) {
            let row = rows::User { id, username: (*name).to_owned(), ..rows::User::default() };
            let reference =
                Write { key: Key::Username(name_hash(name)), before: None, after: Some(rows::Reference { id }.into()) };
            view.commit(&[reference, Write { key: Key::User(UserId(id)), before: None, after: Some(row.into()) }]);
        }
        let known = SignInNames::default();
        known.learn(&view).unwrap();
        (view, known)
    }

    #[test]
    fn the_exact_name_comes_first_and_a_guess_never_chooses() {
        let (view, names) = accounts(&["ｚhang", "zhang", "ｗei", "wｅi", "ışıl"]);
        let found = |typed: &str| names.find(&view, typed).unwrap().map(|user| user.id);
        assert_eq!((found("ｚHANG"), found("Zhang"), found("ＺＨＡＮＧ")), (Some(1), Some(2), Some(2)));
        assert_eq!((found("ｗei"), found("wｅi"), found("wei")), (Some(3), Some(4), None), "it could be either");
        assert_eq!((found("Işıl"), found("IŞIL"), found("nobody")), (Some(5), Some(5), None));
        assert_eq!(names.doubles(&view).unwrap(), [["ｗei", "wｅi"], ["zhang", "ｚhang"]]);
    }

    #[test]
    fn a_text_calls_whoever_has_the_longest_name() {
        let (mut view, names) = accounts(&["anna", "lin.xiao", "lin.xiaoyu"]);
        for (id, shown) in [(1, "Anna"), (2, "林晓"), (3, "林晓雨"), (4, "Anna Lee")] {
            names.shown.write().note(UserId(id), shown);
        }
        view.commit(&[]);
        let called = |text: &'static str| names.longest(&view, text).unwrap();
        let one = |user: u64, name: &'static str| Some((name, Who::People(vec![UserId(user)])));
        assert_eq!(called("林晓雨看一下"), one(3, "林晓雨"));
        assert_eq!(called("林晓 你好"), one(2, "林晓"));
        assert_eq!(called("Lin.Xiao. And"), one(2, "Lin.Xiao"));
        assert_eq!(called("anna lee"), one(4, "anna lee"));
        assert_eq!(called("ANNA, hello"), one(1, "ANNA"));
        assert_eq!(called("所有人"), Some(("所有人", Who::Everybody(Everybody::All))));
        assert_eq!(called("在线"), Some(("在线", Who::Everybody(Everybody::Online))));
        for text in ["annab", "", " anna"] {
            assert_eq!(called(text), None, "{text}");
        }
        // Renamed, somebody is called by the new name.
        names.shown.write().note(UserId(2), "林晓（财务）");
        assert_eq!(called("林晓"), None);
        assert_eq!(called("林晓（财务）请看"), one(2, "林晓（财务）"));
    }

    #[test]
    fn only_lengths_at_which_a_name_ends_are_looked_up() {
        let (view, names) = accounts(&["anna", "οδυσσεας"]);
        names.shown.write().note(UserId(1), "的的");
        let ends = |text: &str| names.shown.read().name_ends(text);
        assert_eq!((ends(&"的".repeat(100)), ends(&"了".repeat(100)), ends("Allan")), (vec![6], vec![], vec![3]));
        assert!(names.longest(&view, "ΟΔΥΣΣΕΑΣ!").unwrap().is_some(), "a final sigma");
        // A former display name takes no memory, and does not take an equal sign-in name with it.
        for name in ["Anna", "Anne"] {
            names.shown.write().note(UserId(1), name);
        }
        assert_eq!((ends("的的"), ends("anna")), (vec![], vec![4]));
        assert!(!names.shown.read().people.contains_key("的的"));
    }

    #[tokio::test]
    async fn a_name_that_is_one_with_another_is_taken() {
        let (view, names) = accounts(&["ｚhang", "ana"]);
        for name in ["zhang", "ａna"] {
            assert!(names.claim(&view, name).await.unwrap().is_none(), "{name}");
        }
        assert!(names.claim(&view, "anna").await.unwrap().is_some());
        assert!(names.claim_all(&view, ["anna", "ａna"].into_iter()).await.unwrap().is_none());
        assert!(names.claim_all(&view, ["anna", "bob"].into_iter()).await.unwrap().is_some());
    }

    #[test]
    fn spellings_of_one_account_are_counted_together() {
        let (view, names) = accounts(&["ｚhang"]);
        let counted = |typed: &str| SignInNames::counted_as(typed, names.find(&view, typed).unwrap().as_deref());
        assert_eq!(counted("ＺＨＡＮＧ"), counted("zhang"));
        assert_eq!(counted("ＮＯＢＯＤＹ"), counted("nobody"));
    }
}
