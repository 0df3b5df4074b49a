//! Evidence that belongs to no message: joins and leaves, and the earlier names, topics and pictures.
//!
//! A change has the time of its cell, so that all sites make the same record of it.

use super::holds;
use super::row::{Preserved, PreservedKind};
use crate::chat::Context;
use crate::ids::{ChannelId, first_id_at};
use crate::keys::Key;
use crate::machine::has_fifth_rules;
use crate::rows::{File, Reference, Value};
use crate::sites::name::{Kind, Name};
use crate::sites::{self, Read};
use crate::view::{View, Write};

/// Where the earlier names of people are preserved. Only a hold on the person covers them.
pub const PEOPLE: ChannelId = ChannelId(0);

type Found = Vec<(ChannelId, Preserved)>;

/// Whether a write replaces a name, topic or picture.
pub(super) fn is_renaming(write: &Write) -> bool {
    match (&write.before, &write.after) {
        (Some(Value::Channel(old)), Some(Value::Channel(new))) => old.name != new.name || old.topic != new.topic,
        (Some(Value::User(old)), Some(Value::User(new))) => {
            old.username != new.username || old.display_name != new.display_name
        }
        (Some(Value::Picture(old)), new) => !matches!(new, Some(Value::Picture(new)) if new.hash == old.hash),
        _ => false,
    }
}

/// The evidence of the changes among some writes.
pub(super) fn among(ctx: &mut Context<'_>, writes: &[Write], actor: u64) -> Read<Found> {
    let has_left = writes.iter().any(|write| matches!(write.key, Key::Member(..)) && write.after.is_none());
    // A conversation stays covered when a site hides it. A released hold counts too, because another site may have extended it.
    let holds = if has_left { holds::all(&ctx.changes)? } else { Vec::new() };
    for write in writes.iter().filter(|write| write.after.is_none()) {
        if let Key::Member(channel, user) = write.key
            && holds.iter().any(|(_, hold)| hold.names(user.0))
        {
            ctx.changes.put(Key::HeldMember(channel, user), Reference { id: ctx.now_ms })?;
        }
    }
    let mut changes = Changes { ctx, actor, is_shared: has_fifth_rules(&ctx.changes)?, found: Vec::new() };
    writes.iter().try_for_each(|write| changes.add(write))?;
    Ok(changes.found)
}

struct Changes<'a, 'b> {
    ctx: &'a Context<'b>,
    actor: u64,
    /// Under the fourth rules each site makes its own records.
    is_shared: bool,
    found: Found,
}

impl Changes<'_, '_> {
    fn record(&self, kind: PreservedKind, (at_ms, by): (u64, u64)) -> Preserved {
        let message = if self.is_shared { first_id_at(at_ms) } else { self.ctx.id };
        let about = Preserved { kind: kind.into(), message, author: by, removed_by: by, ..Preserved::default() };
        Preserved { created_ms: at_ms, written_ms: at_ms, ..about }
    }

    /// When and by whom a cell was changed.
    fn change_of(&self, name: &Name) -> Read<(u64, u64)> {
        let written = if self.is_shared { sites::evidence::last_write(&self.ctx.changes, name)? } else { None };
        Ok(written.unwrap_or((self.ctx.now_ms, self.actor)))
    }

    fn has_channel(&self, id: ChannelId) -> Read<bool> {
        Ok(self.ctx.changes.get(&Key::Channel(id))?.is_some())
    }

    fn add(&mut self, write: &Write) -> Read<()> {
        match (write.key, &write.before, &write.after) {
            // Nobody leaves when a site hides a channel.
            (Key::Member(channel, user), old, new) if new.is_some() || self.has_channel(channel)? => {
                let (at_ms, by) = self.change_of(&Name { user: user.0, ..Name::new(Kind::Member, channel.0) })?;
                // A join from before the coverage is shown only by the member's row.
                let member = new.as_ref().or(old.as_ref().filter(|_| self.is_shared));
                let joined = if let Some(Value::Member(row)) = member { Some(row.joined_ms) } else { None };
                let joined =
                    joined.map(|ms| self.record(PreservedKind::Joined, (ms, if new.is_some() { by } else { 0 })));
                let left = new.is_none().then(|| self.record(PreservedKind::Left, (at_ms, by)));
                self.found
                    .extend(joined.into_iter().chain(left).map(|row| (channel, Preserved { author: user.0, ..row })));
            }
            (Key::Channel(channel), Some(Value::Channel(old)), Some(Value::Channel(new))) => {
                let fields = [
                    (PreservedKind::Name, Kind::ChannelName, &old.name, &new.name),
                    (PreservedKind::Topic, Kind::Topic, &old.topic, &new.topic),
                ];
                for (kind, cell, old, _) in fields.into_iter().filter(|(.., old, new)| old != new && !old.is_empty()) {
                    let row = self.record(kind, self.change_of(&Name::new(cell, channel.0))?);
                    self.found.push((channel, Preserved { body: old.clone(), ..row }));
                }
            }
            (Key::Picture(id), Some(Value::Picture(old)), _)
                if !old.hash.is_empty() && self.has_channel(ChannelId(id))? =>
            {
                let file =
                    File { hash: old.hash.clone(), bytes: old.bytes, name: "picture".to_owned(), ..File::default() };
                let row = self.record(PreservedKind::Picture, self.change_of(&Name::new(Kind::ChannelPicture, id))?);
                self.found.push((ChannelId(id), Preserved { files: vec![file], ..row }));
            }
            // An erasure keeps the last name by itself.
            (Key::User(user), Some(Value::User(old)), Some(Value::User(new)))
                if !crate::erasure::has_erased_name(new) =>
            {
                let cell = if old.username == new.username { Kind::DisplayName } else { Kind::Username };
                let row = self.record(PreservedKind::PersonName, self.change_of(&Name::of_user(cell, user.0))?);
                let body = format!("{}\n{}", old.display_name, old.username);
                self.found.push((PEOPLE, Preserved { author: user.0, body, ..row }));
            }
            _ => {}
        }
        Ok(())
    }
}
