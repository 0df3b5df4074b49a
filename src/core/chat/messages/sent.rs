//! A cache of the `Sent` rows, so that recognising a resend needs no scan. It is derived from the state, so any part may be evicted.
//!
//! It has two tiers, each evicted one sender at a time in order of arrival: a short tag of each client ID for many senders, and the
//! rows themselves for fewer.

use std::collections::VecDeque;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use foldhash::HashMap;

use super::Origin;
use crate::chat::{Context, Ruled};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{SENT_RING, SENT_RINGS_CACHED, SENT_TAGS_CACHED};
use crate::rows::{self, Value};
use crate::view::{Direction, View, ViewExt};

/// The tag of a slot without a row.
const EMPTY: u32 = 0;

/// The latest sends of recent senders.
#[derive(Default)]
pub struct SentRings {
    rings: HashMap<UserId, SentRing>,
    /// The keys of `rings`, oldest first.
    with_tags: VecDeque<UserId>,
    /// Includes every sender whose ring caches rows, oldest first.
    with_rows: VecDeque<UserId>,
}

/// One sender's latest sends.
pub struct SentRing {
    sender: UserId,
    /// How many messages the sender has sent.
    count: u64,
    /// By slot, up to the last one in use.
    tags: Vec<u32>,
    /// By slot; `None` in a slot that is empty or not cached. No slots: evicted.
    rows: Vec<Option<Arc<rows::Sent>>>,
}

impl SentRing {
    fn load(view: &dyn View, sender: UserId) -> Ruled<Self> {
        let mut ring = Self { sender, count: 0, tags: Vec::new(), rows: Vec::new() };
        let range = Key::Sent(sender, 0)..=Key::Sent(sender, SENT_RING - 1);
        for (key, row) in view.rows::<rows::Sent>(range, Direction::Up, usize::from(SENT_RING))? {
            if let Key::Sent(_, slot) = key {
                ring.set(slot, row);
            }
        }
        Ok(ring)
    }

    fn set(&mut self, slot: u16, row: Arc<rows::Sent>) {
        let at = usize::from(slot);
        self.count = self.count.max(row.number);
        self.tags.resize(self.tags.len().max(at + 1), EMPTY);
        if let Some(tag) = self.tags.get_mut(at) {
            *tag = client_tag(&row.client_id);
        }
        if let Some(cached) = self.rows.get_mut(at) {
            *cached = Some(row);
        }
    }

    fn row(&self, view: &dyn View, slot: u16) -> Ruled<Option<Arc<rows::Sent>>> {
        let at = usize::from(slot);
        match self.rows.get(at) {
            Some(Some(row)) => Ok(Some(row.clone())),
            _ if self.tags.get(at).is_none_or(|tag| *tag == EMPTY) => Ok(None),
            _ => Ok(view.row::<rows::Sent>(Key::Sent(self.sender, slot))?),
        }
    }

    /// The send with this client ID, if it is among the latest.
    pub(crate) fn find(&self, view: &dyn View, client_id: &[u8]) -> Ruled<Option<Arc<rows::Sent>>> {
        let wanted = client_tag(client_id);
        // Nearly every send is new. This fold has no branch, so the compiler vectorises it.
        if !self.tags.iter().fold(false, |found, tag| found | (*tag == wanted)) {
            return Ok(None);
        }
        for (slot, _) in (0..SENT_RING).zip(&self.tags).filter(|(_, tag)| **tag == wanted) {
            if let Some(row) = self.row(view, slot)?.filter(|row| row.client_id == client_id) {
                return Ok(Some(row));
            }
        }
        Ok(None)
    }
}

/// A short hash of a client ID, never [`EMPTY`].
fn client_tag(client_id: &[u8]) -> u32 {
    let id = client_number(client_id);
    let half = id as u64 ^ (id >> 64) as u64;
    (half as u32 ^ (half >> 32) as u32).max(EMPTY + 1)
}

/// A client ID as a number; one of the wrong length is 0, which no valid one is.
pub(crate) fn client_number(bytes: &[u8]) -> u128 {
    bytes.try_into().map_or(0, u128::from_be_bytes)
}

/// Appends a sender to a queue of at most `max`, and returns the one that has to leave it.
fn admit(queue: &mut VecDeque<UserId>, sender: UserId, max: usize) -> Option<UserId> {
    queue.push_back(sender);
    (queue.len() > max).then(|| queue.pop_front()).flatten().filter(|oldest| *oldest != sender)
}

impl SentRings {
    /// Drops a sender's ring, after a send was remembered and then refused.
    pub(crate) fn forget(&mut self, sender: UserId) {
        self.rings.remove(&sender);
    }

    pub(crate) fn ring(&mut self, view: &dyn View, sender: UserId) -> Ruled<&mut SentRing> {
        if self.rings.get(&sender).is_none_or(|ring| ring.rows.is_empty()) {
            self.make_room(sender);
        }
        let ring = match self.rings.entry(sender) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(SentRing::load(view, sender)?),
        };
        ring.rows.resize(usize::from(SENT_RING), None);
        Ok(ring)
    }

    fn make_room(&mut self, sender: UserId) {
        if !self.rings.contains_key(&sender)
            && let Some(oldest) = admit(&mut self.with_tags, sender, SENT_TAGS_CACHED)
        {
            self.rings.remove(&oldest);
        }
        let oldest = admit(&mut self.with_rows, sender, SENT_RINGS_CACHED);
        if let Some(ring) = oldest.and_then(|oldest| self.rings.get_mut(&oldest)) {
            ring.rows = Vec::new();
        }
    }
}

/// Records a send in its sender's ring. Nothing may be refused after it: the cache would have a send that the state does not.
pub(crate) fn remember(ctx: &mut Context<'_>, ring: &mut SentRing, origin: Origin) -> Ruled<()> {
    let number = ring.count + 1;
    store(ctx, ring, (slot_of(number), number), origin)
}

/// As [`remember`], for a message out of a diverged tail. A merge brings hundreds of them a second, and must not displace a newer send
/// whose answer is still on its way. `ordinal` spreads those that cannot take the next slot over the others.
pub(crate) fn remember_late(ctx: &mut Context<'_>, ring: &mut SentRing, origin: Origin, ordinal: u64) -> Ruled<()> {
    let next = ring.count + 1;
    for slot in [next, ordinal, ring.count].map(slot_of) {
        let held = ring.row(&ctx.changes, slot)?;
        let key = held.as_ref().map(|held| Key::Message(ChannelId(held.channel), held.seq));
        let message = key.map(|key| ctx.changes.row::<rows::Message>(key)).transpose()?.flatten();
        if message.is_none_or(|message| message.created_ms <= ctx.now_ms) {
            let number = if slot == slot_of(next) { next } else { held.map_or(0, |held| held.number) };
            return store(ctx, ring, (slot, number), origin);
        }
    }
    Ok(())
}

fn slot_of(number: u64) -> u16 {
    (number % u64::from(SENT_RING)) as u16
}

fn store(ctx: &mut Context<'_>, ring: &mut SentRing, (slot, number): (u16, u64), origin: Origin) -> Ruled<()> {
    let row = Arc::new(rows::Sent { number, client_id: origin.client_id, channel: origin.channel.0, seq: origin.seq });
    let before = ring.row(&ctx.changes, slot)?.map(Value::Sent);
    ring.set(slot, row.clone());
    ctx.changes.replace(Key::Sent(origin.sender, slot), before, Value::Sent(row));
    Ok(())
}
