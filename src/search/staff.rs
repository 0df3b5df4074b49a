//! The staff directory's index, in memory: everybody but bots and disabled accounts, in the order of their names, with what they are
//! found by. It returns IDs; the caller reads only the rows of one page.

use std::collections::{BTreeSet, HashMap};

use holdfast_core::chat::cards;
use holdfast_core::event::{Event, User};
use holdfast_core::ids::UserId;
use holdfast_core::rows::{self, CardField, Role};
use holdfast_core::view::{View, ViewError};
use holdfast_store::node::Published;
use parking_lot::RwLock;

use super::names::{NameSearch, Names, form, person_order};
use crate::limits::{STAFF_PHONE_DIGITS_MIN, STAFF_PHONE_WHOLE_DIGITS_MIN};

/// The people of the staff directory.
#[derive(Default)]
pub struct StaffIndex(RwLock<People>);

#[derive(Default)]
struct People {
    entries: HashMap<UserId, Entry>,
    /// Those who are listed, by sort key.
    order: BTreeSet<(String, UserId)>,
}

#[derive(Default)]
struct Entry {
    /// `None`: not listed.
    sort_key: Option<String>,
    /// Username and display name, as they are compared.
    names: Names,
    /// Title and department, likewise.
    details: [String; 2],
    /// The digits of the phone number.
    phone: String,
}

fn digits(text: &str) -> String {
    text.chars().filter(char::is_ascii_digit).collect()
}

impl People {
    fn put_user(&mut self, user: &User) {
        let entry = self.entries.entry(user.id).or_default();
        if let Some(old) = entry.sort_key.take() {
            self.order.remove(&(old, user.id));
        }
        entry.names = Names::new(&[&user.username, &user.display_name]);
        if !user.disabled && user.role != Role::Bot {
            let key = person_order(if user.display_name.is_empty() { &user.username } else { &user.display_name });
            self.order.insert((key.clone(), user.id));
            entry.sort_key = Some(key);
        }
    }

    fn put_card(&mut self, user: UserId, card: &rows::Card) {
        let entry = self.entries.entry(user).or_default();
        let text = |field: CardField| form(card.text(field as u32));
        entry.details = [text(CardField::Title), text(CardField::Department)];
        entry.phone = digits(&text(CardField::Phone));
    }
}

/// Which people are wanted.
#[derive(Clone, Copy)]
pub struct StaffQuery<'a> {
    /// Words that must each be found in the name, title, department or phone number; empty: everybody.
    pub text: &'a str,
    /// Only these people; `None`: no restriction.
    pub among: Option<&'a BTreeSet<UserId>>,
    /// How many to skip.
    pub offset: usize,
    /// How many to return.
    pub limit: usize,
}

/// One word of a query.
struct Word<'a> {
    search: NameSearch,
    phone: Option<String>,
    /// Whether it is in a title or a department. Many people share these, and matching pinyin is slow.
    details: HashMap<&'a str, bool>,
}

/// The digits of a text that may be a part of a phone number.
fn phone_digits(text: &str) -> Option<String> {
    let text = form(text);
    let is_number = text.chars().all(|c| c.is_ascii_digit() || " +-().".contains(c));
    Some(digits(&text)).filter(|digits| is_number && digits.len() >= STAFF_PHONE_DIGITS_MIN)
}

impl Entry {
    fn has_phone(&self, digits: Option<&str>) -> bool {
        digits.is_some_and(|digits| {
            self.phone.contains(digits)
                || self.phone.len() >= STAFF_PHONE_WHOLE_DIGITS_MIN && digits.ends_with(&self.phone)
        })
    }
}

impl<'a> Word<'a> {
    fn new(text: &str) -> Self {
        Self { search: NameSearch::new(Some(text)), phone: phone_digits(text), details: HashMap::new() }
    }

    fn is_in_profile(&mut self, entry: &'a Entry) -> bool {
        entry.has_phone(self.phone.as_deref())
            || entry.details.iter().any(|text| {
                *self.details.entry(text).or_insert_with(|| self.search.finds_forms(std::slice::from_ref(text)))
            })
    }
}

impl StaffIndex {
    /// Reads all profiles. The lock is held meanwhile, so that no later change is overwritten.
    pub(super) fn learn(&self, view: &impl View) -> Result<(), ViewError> {
        let mut people = self.0.write();
        cards::visit_all(view, |user, card| {
            people.put_user(user);
            people.put_card(user.id, card);
        })
    }

    /// Applies changes of accounts and profiles. Called by the apply thread.
    pub(super) fn follow(&self, events: &[Published]) {
        for published in events {
            match &published.event {
                Event::UserCreated { user } | Event::UserUpdated { user } => self.0.write().put_user(user),
                Event::CardUpdated { user, card } => self.0.write().put_card(*user, card),
                _ => {}
            }
        }
    }

    /// One page of people, and how many there are in all. Matches by name come first; otherwise the order is by name.
    #[must_use]
    pub fn find(&self, query: StaffQuery<'_>) -> (Vec<UserId>, usize) {
        const BY_PROFILE: u8 = u8::MAX;
        let (people, whole) = (self.0.read(), NameSearch::new(Some(query.text)));
        let candidates: Box<dyn Iterator<Item = &UserId>> = match query.among {
            Some(among) => Box::new(among.iter()),
            None if whole.is_empty() => {
                let page = people.order.iter().skip(query.offset).take(query.limit);
                return (page.map(|(_, id)| *id).collect(), people.order.len());
            }
            None => Box::new(people.order.iter().map(|(_, id)| id)),
        };
        let phone = phone_digits(query.text);
        let mut words: Vec<Word<'_>> = query.text.split_whitespace().map(Word::new).collect();
        let has_several = words.len() > 1;
        let mut found = Vec::new();
        for id in candidates {
            let Some(entry @ Entry { sort_key: Some(key), names, .. }) = people.entries.get(id) else { continue };
            if whole.is_empty() {
                found.push((0, key, *id));
            } else if whole.finds_names(names) {
                found.push((whole.distance(&names.forms), key, *id));
            } else if entry.has_phone(phone.as_deref())
                || words
                    .iter_mut()
                    .all(|word| word.is_in_profile(entry) || has_several && word.search.finds_names(names))
            {
                found.push((BY_PROFILE, key, *id));
            }
        }
        found.sort_unstable();
        (found.iter().skip(query.offset).take(query.limit).map(|(_, _, id)| *id).collect(), found.len())
    }
}
