//! IDs that are unique among sites. The 10 node bits become 6 bits of site and 4 of node. What two sites may create independently gets
//! a derived ID with the top bit set, so that it is the same record at both.

use super::name::{Kind, Name, hash, hash_numbers};
use super::row::Site;
use super::{Read, cells, index, own};
use crate::command::{Actor, Command};
use crate::ids::{ChannelId, SessionId, UserId, WebhookId};
use crate::keys::Key;
use crate::view::View;

const SITE_SHIFT: u32 = 16;
const SITE_BITS: u32 = 6;
const SITE_MASK: u64 = ((1 << SITE_BITS) - 1) << SITE_SHIFT;
pub(super) const NODE_BITS: u32 = 4;
pub(crate) const DERIVED: u64 = 1 << 63;

impl Site {
    /// The ID that a log entry with this ID gives to what it creates here.
    pub(crate) const fn id(&self, id: u64) -> u64 {
        id & !SITE_MASK | (self.number as u64) << SITE_SHIFT
    }

    /// The site that created a record.
    #[must_use]
    pub const fn origin_of(&self, id: u64) -> u32 {
        if site_bits(id) < self.first_number { 0 } else { site_bits(id) }
    }
}

pub(crate) const fn site_bits(id: u64) -> u32 {
    ((id & SITE_MASK) >> SITE_SHIFT) as u32
}

/// An ID with the site bits moved to the top, so that the IDs of one site sort together.
pub(super) const fn by_site(site: u32, id: u64) -> u64 {
    (site as u64) << (u64::BITS - SITE_BITS)
        | id >> (SITE_SHIFT + SITE_BITS) << SITE_SHIFT
        | id & ((1 << SITE_SHIFT) - 1)
}

/// The time in an ID, in Unix milliseconds.
#[must_use]
pub const fn unix_ms(id: u64) -> u64 {
    (id >> (SITE_SHIFT + SITE_BITS)) + crate::ids::ID_EPOCH_MS
}

pub(crate) fn direct_id(one: u64, other: u64) -> u64 {
    DERIVED | hash_numbers([one.min(other), one.max(other)])
}

/// The ID of what a command creates at a site.
pub(crate) fn entry_id(view: &dyn View, site: &Site, id: u64, actor: &Actor, command: &Command) -> Read<u64> {
    let id = site.id(id);
    Ok(match command {
        Command::OpenDirect(open) => direct_id(actor.user, open.user),
        Command::EnterByDirectory(enter) => {
            let derived = DERIVED | hash_numbers([enter.directory, hash(&enter.person)]);
            // An account that was unlinked from this directory entry keeps its ID.
            view.get(&Key::User(UserId(derived)))?.map_or(derived, |_| id)
        }
        _ => id,
    })
}

/// The ID of the thread of a message; `None` without sites.
pub(crate) fn thread_id(view: &dyn View, channel: ChannelId, root: u64) -> Read<Option<u64>> {
    if own(view)?.is_none() {
        return Ok(None);
    }
    let older: Option<u64> = cells::json(view, &Name { root, ..Name::new(Kind::ThreadId, channel.0) })?;
    Ok(Some(older.unwrap_or(DERIVED | root)))
}

/// Whether what a command of a diverged tail created has already come back from another site.
pub(crate) fn has_returned(view: &dyn View, id: u64, actor: &Actor, command: &Command) -> Read<bool> {
    let user = UserId(actor.user);
    let records = [
        Key::User(UserId(id)),
        Key::Channel(ChannelId(id)),
        Key::Session(SessionId(id)),
        Key::Webhook(WebhookId(id)),
        Key::Planned(user, id),
        Key::Report(id),
        Key::App(id),
    ];
    for key in records {
        if view.get(&key)?.is_some() {
            return Ok(true);
        }
    }
    let Some(stream) = command.facts().channel else { return Ok(false) };
    let id = if matches!(command, Command::SendAndCopy(_)) { crate::ids::earlier_id(id, 1) } else { id };
    Ok(index::find(view, stream, id)?.is_some())
}
