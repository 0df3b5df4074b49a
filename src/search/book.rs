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

use super::names::{NameSearch, form};
use crate::limits::PAGE_CHUNK_ROWS;

/// Names by the id of who or what has them.
type Names = RwLock<BTreeMap<u64, Box<[String]>>>;

/// The names of all people and channels.
#[derive(Default)]
pub struct NameBook {
    people: Names,
    channels: Names,
    /// Whether each public or announcement channel is archived.
    public: RwLock<BTreeMap<ChannelId, bool>>,
}

fn forms(names: &[&str]) -> Box<[String]> {
    names.iter().map(|name| form(name)).collect()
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
                self.people.write().entry(row.id).or_insert_with(|| forms(&[&row.username, &row.display_name]));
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
                self.channels.write().entry(row.id).or_insert_with(|| forms(&[&name]));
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
                    self.people.write().insert(user.id.0, forms(&[&user.username, &user.display_name]));
                }
                // Told to each of its members: once is enough.
                Event::ChannelCreated { entry, .. } if !entry.channel.name.is_empty() => {
                    let channel = &entry.channel;
                    self.channels.write().entry(channel.id.0).or_insert_with(|| forms(&[&channel.name]));
                    self.note_public(channel);
                }
                Event::ChannelUpdated { channel } if !channel.name.is_empty() => {
                    self.channels.write().insert(channel.id.0, forms(&[&channel.name]));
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

    /// The public and announcement channels that are not archived.
    pub(super) fn joinable(&self) -> BTreeSet<ChannelId> {
        self.public.read().iter().filter(|(_, is_archived)| !**is_archived).map(|(id, _)| *id).collect()
    }

    /// The people with such a name, the nearest first.
    pub(crate) fn people(&self, search: &NameSearch) -> Vec<UserId> {
        nearest(&self.people, search).into_iter().map(UserId).collect()
    }

    /// The channels with such a name, the nearest first.
    pub fn channels(&self, search: &NameSearch) -> Vec<ChannelId> {
        nearest(&self.channels, search).into_iter().map(ChannelId).collect()
    }
}

fn nearest(names: &Names, search: &NameSearch) -> Vec<u64> {
    let names = names.read();
    let found = names.iter().filter(|(_, forms)| search.finds_forms(forms));
    let mut found: Vec<(u8, u64)> = found.map(|(id, forms)| (search.distance(forms), *id)).collect();
    found.sort_unstable();
    found.into_iter().map(|(_, id)| id).collect()
}
