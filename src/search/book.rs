//! The names of all people and channels in the form in which they are compared, in memory: they are looked through with every search.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_core::access::is_open;
use holdfast_core::chat::groups;
use holdfast_core::event::{Channel, Event};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt};
use holdfast_store::node::Published;
use parking_lot::RwLock;

use super::names::{NameSearch, Names};
use crate::limits::PAGE_CHUNK_ROWS;

/// Names in the order of the ids of who or what has them. A vector, to be searched quickly: ids ascend, so new ones come last.
#[derive(Default)]
struct Listing(Vec<(u64, Names)>);

impl Listing {
    fn place(&self, id: u64) -> Result<usize, usize> {
        self.0.binary_search_by_key(&id, |(id, _)| *id)
    }

    fn put(&mut self, id: u64, names: &[&str]) {
        match self.place(id) {
            Ok(at) => self.0[at].1 = Names::new(names),
            Err(at) => self.0.insert(at, (id, Names::new(names))),
        }
    }

    fn put_if_new(&mut self, id: u64, names: &[&str]) {
        if self.place(id).is_err() {
            self.put(id, names);
        }
    }

    /// Those with such a name, the nearest first.
    fn nearest(&self, search: &NameSearch) -> Vec<u64> {
        let found = self.0.iter().filter(|(_, names)| search.finds_names(names));
        let mut found: Vec<(u8, u64)> = found.map(|(id, names)| (search.distance(&names.forms), *id)).collect();
        found.sort_unstable();
        found.into_iter().map(|(_, id)| id).collect()
    }
}

/// The names of all people and channels.
#[derive(Default)]
pub struct NameBook {
    people: RwLock<Listing>,
    channels: RwLock<Listing>,
    /// Whether each public or announcement channel is archived.
    public: RwLock<BTreeMap<ChannelId, bool>>,
}

impl NameBook {
    /// Reads the names that are there. What changes meanwhile is told by [`NameBook::follow`], and counts.
    ///
    /// # Errors
    /// A failing state.
    pub(super) fn learn(&self, view: &impl View) -> Result<(), ViewError> {
        let mut first = 0;
        loop {
            let range = Key::User(UserId(first))..=Key::User(UserId(u64::MAX));
            let rows = view.rows::<rows::User>(range, Direction::Up, PAGE_CHUNK_ROWS)?;
            for (_, row) in &rows {
                self.people.write().put_if_new(row.id, &[&row.username, &row.display_name]);
            }
            match rows.last() {
                Some((_, row)) if rows.len() == PAGE_CHUNK_ROWS => first = row.id + 1,
                _ => break,
            }
        }
        first = 0;
        loop {
            let range = Key::Channel(ChannelId(first))..=Key::Channel(ChannelId(u64::MAX));
            let rows = view.rows::<rows::Channel>(range, Direction::Up, PAGE_CHUNK_ROWS)?;
            for (_, row) in rows.iter().filter(|(_, row)| !row.name.is_empty() || row.is_group()) {
                let name = groups::title(view, row)?;
                self.channels.write().put_if_new(row.id, &[&name]);
                if is_open(row.kind()) {
                    self.public.write().entry(ChannelId(row.id)).or_insert(row.archived);
                }
            }
            match rows.last() {
                Some((_, row)) if rows.len() == PAGE_CHUNK_ROWS => first = row.id + 1,
                _ => return Ok(()),
            }
        }
    }

    /// Notes new names. Called by the apply thread.
    pub(super) fn follow(&self, events: &[Published]) {
        for published in events {
            match &published.event {
                Event::UserCreated { user } | Event::UserUpdated { user } => {
                    self.people.write().put(user.id.0, &[&user.username, &user.display_name]);
                }
                // Told to each of its members: once is enough.
                Event::ChannelCreated { entry, .. } if !entry.channel.name.is_empty() => {
                    let channel = &entry.channel;
                    self.channels.write().put_if_new(channel.id.0, &[&channel.name]);
                    self.note_public(channel);
                }
                Event::ChannelUpdated { channel } if !channel.name.is_empty() => {
                    self.channels.write().put(channel.id.0, &[&channel.name]);
                    self.note_public(channel);
                }
                _ => {}
            }
        }
    }

    fn note_public(&self, channel: &Channel) {
        if is_open(channel.kind) {
            self.public.write().insert(channel.id, channel.archived);
        }
    }

    /// The public and announcement channels that are archived, or those that are not.
    pub(super) fn public(&self, archived: bool) -> BTreeSet<ChannelId> {
        self.public.read().iter().filter(|(_, is_archived)| **is_archived == archived).map(|(id, _)| *id).collect()
    }

    /// The people with such a name, the nearest first.
    pub(crate) fn people(&self, search: &NameSearch) -> Vec<UserId> {
        self.people.read().nearest(search).into_iter().map(UserId).collect()
    }

    /// At most `limit` people with such a name, in the order of their ids, from the one after `after`.
    pub fn people_after(&self, search: &NameSearch, after: UserId, limit: usize) -> Vec<UserId> {
        let people = self.people.read();
        let later = &people.0[people.0.partition_point(|(id, _)| *id <= after.0)..];
        later.iter().filter(|(_, names)| search.finds_names(names)).map(|(id, _)| UserId(*id)).take(limit).collect()
    }

    /// Whether a person has such a name.
    pub fn is_found(&self, search: &NameSearch, person: UserId) -> bool {
        let people = self.people.read();
        search.is_empty() || people.place(person.0).is_ok_and(|at| search.finds_names(&people.0[at].1))
    }

    /// The channels with such a name, the nearest first.
    pub fn channels(&self, search: &NameSearch) -> Vec<ChannelId> {
        self.channels.read().nearest(search).into_iter().map(ChannelId).collect()
    }
}
