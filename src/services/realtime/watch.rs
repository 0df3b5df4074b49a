//! Who hears of whose presence, status and account. A selective session hears of the people that it watches, any other of everybody.

use std::sync::Arc;
use std::task::Waker;

use bytes::Bytes;
use foldhash::{HashMap, HashSet};
use holdfast_core::event::User;
use holdfast_core::ids::UserId;

use super::events::{PassingEvent, encode};
use super::presence_batch::{Presence, PresenceBatch};
use super::session::Session;
use super::subscribers::{Subscribers, push_to};
use crate::limits::WATCHED_PEOPLE_MAX;

/// The sessions that hear of each person. Guests hear of nobody; their role can change, so it is checked on delivery.
#[derive(Default)]
pub(super) struct Watchers {
    of_everybody: Subscribers,
    of_person: HashMap<UserId, Subscribers>,
    /// Whom each session watches, by its number; the most recently named first.
    watched: HashMap<u64, Vec<UserId>>,
    /// How often each person's status has changed.
    status_changes: HashMap<UserId, u64>,
    /// The accounts that have changed since the start. A page may have an older copy when it begins to watch one.
    changed_accounts: HashMap<UserId, Box<User>>,
    presence: PresenceBatch,
}

impl Watchers {
    pub(super) fn join(&mut self, session: &Arc<Session>) {
        if !session.selective {
            self.of_everybody.insert(session);
        }
    }

    pub(super) fn leave(&mut self, session: &Session) {
        self.of_everybody.remove(session);
        for person in self.watched.remove(&session.number).unwrap_or_default() {
            self.forget(person, session);
        }
    }

    /// Adds distinct people to those that a selective session watches. Above the limit, those it named longest ago are dropped.
    pub(super) fn watch(&mut self, session: &Arc<Session>, people: &[UserId]) {
        let mut new: HashSet<UserId> = people.iter().copied().collect();
        let mut earlier = self.watched.remove(&session.number).unwrap_or_default();
        earlier.retain(|person| !new.remove(person));
        for person in new {
            self.of_person.entry(person).or_default().insert(session);
        }
        for person in earlier.split_off(earlier.len().min(WATCHED_PEOPLE_MAX.saturating_sub(people.len()))) {
            self.forget(person, session);
        }
        self.watched.insert(session.number, [people, &earlier].concat());
    }

    fn forget(&mut self, person: UserId, session: &Session) {
        if let Some(sessions) = self.of_person.get_mut(&person) {
            sessions.remove(session);
            if sessions.is_empty() {
                self.of_person.remove(&person);
            }
        }
    }

    fn of(&self, person: UserId) -> impl Iterator<Item = &Arc<Session>> {
        self.of_person.get(&person).into_iter().flat_map(Subscribers::iter)
    }

    /// How often the statuses of these people have changed.
    pub(super) fn status_changes(&self, people: &[UserId]) -> u64 {
        people.iter().filter_map(|person| self.status_changes.get(person)).sum()
    }

    /// Delivers a person's new status, and returns to how many sessions.
    pub(super) fn tell_status(&mut self, person: UserId, frame: &Bytes, wakes: &mut Vec<Waker>) -> usize {
        *self.status_changes.entry(person).or_default() += 1;
        tell(self.of_everybody.iter().chain(self.of(person)), frame, wakes)
    }

    /// Delivers a new or changed account, also to the person's `own` sessions. Returns to how many sessions.
    pub(super) fn tell_account(
        &self,
        (person, own): (UserId, &[Arc<Session>]),
        frame: &Bytes,
        wakes: &mut Vec<Waker>,
    ) -> usize {
        let others = self.of(person).filter(|session| session.user != person);
        let own = own.iter().filter(|session| session.selective);
        tell(self.of_everybody.iter().chain(others).chain(own), frame, wakes)
    }

    /// Keeps a changed account for those who watch it later, on any node: a page may come from one that has spared it the event.
    pub(super) fn note_account(&mut self, user: &User) {
        self.changed_accounts.insert(user.id, Box::new(user.clone()));
    }

    pub(super) fn changed_account(&self, person: UserId) -> Option<User> {
        self.changed_accounts.get(&person).map(|user| User::clone(user))
    }

    /// Delivers changes of presence, at most one frame to each session.
    pub(super) fn tell_presence(&mut self, changes: &[Presence]) -> Vec<Waker> {
        let due = self.presence.tick(changes);
        let mut parts: HashMap<u64, (&Session, Vec<Presence>)> = HashMap::default();
        for change in due {
            for session in self.of(change.0) {
                parts.entry(session.number).or_insert_with(|| (session, Vec::new())).1.push(change);
            }
        }
        let whole = (!changes.is_empty()).then(|| presence_frame(changes));
        let frames = self.of_everybody.iter().map_while(|session| Some((&**session, whole.clone()?)));
        let frames = frames.chain(parts.into_values().map(|(session, part)| (session, presence_frame(&part))));
        frames
            .filter(|(session, _)| !session.is_guest())
            .filter_map(|(session, frame)| session.outbox.push(frame))
            .collect()
    }
}

fn tell<'a>(sessions: impl Iterator<Item = &'a Arc<Session>>, frame: &Bytes, wakes: &mut Vec<Waker>) -> usize {
    push_to(sessions.filter(|session| !session.is_guest()), frame, wakes)
}

fn presence_frame(changes: &[Presence]) -> Bytes {
    let those = |wanted| changes.iter().filter(|(_, is_online)| *is_online == wanted).map(|(user, _)| *user).collect();
    encode(&PassingEvent::Presence { online: those(true), offline: those(false) })
}
