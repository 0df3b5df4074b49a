//! Archived public channels. Members can join one to read it, unless only its managers may add people.

use std::collections::BTreeSet;

use super::is_importing;
use super::row::ImportedChannel;
use crate::access::is_open;
use crate::chat::readers;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::machine::has_fifth_rules;
use crate::rows::{self, ChannelKind, Reference};
use crate::sites::Read;
use crate::view::{Changes, Direction, View, ViewExt as _};

/// Whether a channel is an archive that everyone but guests may join.
pub fn is_open_archive(view: &(impl View + ?Sized), channel: &rows::Channel) -> Read<bool> {
    let id = ChannelId(channel.id);
    Ok(channel.archived
        && is_open(channel.kind())
        && has_fifth_rules(view)?
        && !is_importing(view, id)?
        && !readers::is_adding_restricted(view, id)?)
}

/// Runs when the fifth rules begin. Version 0.3 closed the public copy of a channel that had become private only by archiving it.
pub(crate) fn close_former_copies(changes: &mut Changes<'_>) -> Read<()> {
    let links = changes.rows::<ImportedChannel>(
        Key::ImportedChannel(0)..=Key::ImportedChannel(u64::MAX),
        Direction::Up,
        usize::MAX,
    )?;
    let mut private_origins = BTreeSet::new();
    let (mut copies, mut private_names, mut private_keys) = (Vec::new(), BTreeSet::new(), BTreeSet::new());
    for id in links.iter().map(|(_, link)| ChannelId(link.channel)) {
        let Some(row) = changes.row::<rows::Channel>(Key::Channel(id))?.filter(|row| row.direct.is_empty()) else {
            continue;
        };
        let first = changes.row::<rows::Message>(Key::Message(id, 1))?.and_then(|first| first.import_key());
        if row.kind() == ChannelKind::Private {
            private_names.insert(row.name.to_lowercase());
            private_keys.extend(first);
            private_origins.insert((row.created_ms, row.creator));
        } else if row.archived
            && changes.row::<rows::ChannelHead>(Key::ChannelHead(id))?.is_none_or(|head| head.members == 0)
        {
            copies.push((id, row.name.to_lowercase(), first, (row.created_ms, row.creator)));
        }
    }
    for (id, name, first, origin) in copies {
        if private_names.contains(&name)
            || private_origins.contains(&origin)
            || first.is_some_and(|key| private_keys.contains(&key))
        {
            changes.put(Key::AddingSwitches(id), Reference { id: 1 })?;
        }
    }
    Ok(())
}
