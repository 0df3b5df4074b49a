//! The members of channels in the order of their names. Sorting reads every member, so the order of large channels is cached until a
//! member or a name changes.

use std::collections::VecDeque;
use std::sync::Arc;

use holdfast_core::event::Event;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, MemberRole};
use holdfast_core::view::{Direction, View, ViewError, ViewExt};
use holdfast_store::node::Published;
use parking_lot::Mutex;

use super::names::person_order;
use crate::limits::{PAGE_CHUNK_ROWS, ROSTERS_CACHED_MAX};

/// The members of one channel, each list by name.
#[derive(Default)]
pub struct Roster {
    /// The managers.
    pub managers: Vec<UserId>,
    /// All others.
    pub members: Vec<UserId>,
}

/// What a person is sorted by. The id keeps two people of one name apart.
pub type SortKey = (String, UserId);

impl Roster {
    /// The sort key of a person, if there is such a person.
    ///
    /// # Errors
    /// A failing state.
    pub fn key_of(view: &impl View, id: UserId) -> Result<Option<SortKey>, ViewError> {
        Ok(view.row::<rows::User>(Key::User(id))?.map(|user| {
            (person_order(if user.display_name.is_empty() { &user.username } else { &user.display_name }), id)
        }))
    }

    fn read(view: &impl View, channel: ChannelId) -> Result<Self, ViewError> {
        let (mut keys, mut from) = (Vec::new(), UserId(0));
        loop {
            let chunk = members(view, channel, from)?;
            for (id, role) in &chunk {
                keys.extend(Self::key_of(view, *id)?.map(|key| (key, *role == MemberRole::Manager)));
                from = UserId(id.0.saturating_add(1));
            }
            if chunk.len() < PAGE_CHUNK_ROWS {
                break;
            }
        }
        keys.sort_unstable();
        let those = |wanted| keys.iter().filter(|(_, manages)| *manages == wanted).map(|((_, id), _)| *id).collect();
        Ok(Self { managers: those(true), members: those(false) })
    }
}

fn members(view: &impl View, channel: ChannelId, from: UserId) -> Result<Vec<(UserId, MemberRole)>, ViewError> {
    let range = Key::Member(channel, from)..=Key::Member(channel, UserId(u64::MAX));
    let rows = view.rows::<rows::Member>(range, Direction::Up, PAGE_CHUNK_ROWS)?.into_iter();
    Ok(rows.filter_map(|(key, row)| if let Key::Member(_, id) = key { Some((id, row.role())) } else { None }).collect())
}

/// Empty until the first request has read the roster; the others wait for that one.
type Slot = Arc<Mutex<Option<Arc<Roster>>>>;

/// The rosters of the large channels that were listed last, the latest first.
#[derive(Default)]
pub struct Rosters(Mutex<VecDeque<(ChannelId, Slot)>>);

impl Rosters {
    /// The roster of a channel.
    ///
    /// # Errors
    /// A failing state.
    pub fn of(&self, view: &impl View, channel: ChannelId) -> Result<Arc<Roster>, ViewError> {
        let is_cached = self.0.lock().iter().any(|(id, _)| *id == channel);
        if !is_cached && members(view, channel, UserId(0))?.len() < PAGE_CHUNK_ROWS {
            return Roster::read(view, channel).map(Arc::new);
        }
        // The slot is there before the state is read, so that a change meanwhile removes it.
        let slot = self.slot(channel);
        let mut held = slot.lock();
        match &*held {
            Some(roster) => Ok(roster.clone()),
            None => Ok(held.insert(Arc::new(Roster::read(view, channel)?)).clone()),
        }
    }

    fn slot(&self, channel: ChannelId) -> Slot {
        let mut slots = self.0.lock();
        let known = slots.iter().position(|(id, _)| *id == channel).and_then(|at| slots.remove(at));
        let slot = known.map_or_else(Slot::default, |(_, slot)| slot);
        slots.push_front((channel, slot.clone()));
        slots.truncate(ROSTERS_CACHED_MAX);
        slot
    }

    /// Drops the rosters that have changed. Called by the apply thread.
    pub(super) fn follow(&self, events: &[Published]) {
        for published in events {
            match &published.event {
                Event::MemberAdded { channel_id, .. }
                | Event::MemberUpdated { channel_id, .. }
                | Event::MemberRemoved { channel_id, .. } => self.0.lock().retain(|(id, _)| id != channel_id),
                Event::UserUpdated { .. } => self.0.lock().clear(),
                _ => {}
            }
        }
    }
}
