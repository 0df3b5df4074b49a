//! Which conversation an earlier run gave to a channel. Mattermost identifies a channel only by its name, which can move to another
//! channel between two exports, so its links are checked against the messages.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use holdfast_archive::Format;
use holdfast_archive::model::Channel;
use holdfast_core::access::is_open;
use holdfast_core::chat::history::row::ImportedChannel;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewExt as _};

use super::{convert, row};
use crate::import::limits::SAMPLE_MESSAGES;
use crate::import::run::Pass;
use crate::import::target::refused;
use crate::import::{ChannelMatch, MatchDecision, Result, keys, members};

#[derive(Default)]
pub(super) struct Links {
    /// The imported conversations that no channel of this archive is linked to, by some of their messages and whether they are public.
    unlinked: HashMap<(u64, bool), Arc<rows::Channel>>,
    /// Those of them that were suggested for a channel.
    taken: HashSet<u64>,
    /// The keys of links whose name now belongs to another channel.
    pub(super) stale: HashSet<u64>,
    /// The channels that have such a name.
    pub(super) successors: HashSet<usize>,
}

/// A conversation cannot change between public and private, so each has its own key.
pub(super) fn key(pass: &Pass<'_>, source: &Channel, wanted: &rows::Channel, is_public: bool) -> u64 {
    // Mattermost names a direct message by usernames, which can change.
    if pass.archive.format == Format::Mattermost && !wanted.direct.is_empty() {
        let people = Vec::from_iter(wanted.direct.iter().flat_map(|id| id.to_be_bytes()));
        return keys::derive(pass.source, &[b"direct", &people, &[is_public.into()]]);
    }
    keys::derive(pass.source, &[b"channel", source.id.as_bytes(), &[is_public.into()]])
}

fn first_in_archive(pass: &Pass<'_>, index: usize) -> Result<Option<u64>> {
    let first = pass.archive.messages(index).map_err(refused)?.next().transpose().map_err(refused)?;
    Ok(first.map(|first| pass.message_key(0, &first.message.id)))
}

fn first_here(pass: &Pass<'_>, channel: u64) -> Result<Option<u64>> {
    let (view, id) = (pass.target.view(), ChannelId(channel));
    let mut seq = holdfast_core::retention::floor::first_seq(view, id)?;
    loop {
        match view.row::<rows::Message>(Key::Message(id, seq))? {
            Some(row) if row.is_stub() => seq += 1,
            first => return Ok(first.and_then(|row| row.import_key())),
        }
    }
}

/// The keys of the oldest and newest messages of a conversation.
fn sample(pass: &Pass<'_>, channel: u64) -> Result<HashSet<u64>> {
    let (mut keys, id) = (HashSet::new(), ChannelId(channel));
    for end in [Direction::Up, Direction::Down] {
        let page = pass.target.view().rows::<rows::Message>(
            Key::Message(id, 1)..=Key::Message(id, u32::MAX.into()),
            end,
            SAMPLE_MESSAGES,
        )?;
        keys.extend(page.iter().filter_map(|(_, row)| row.import_key()));
    }
    Ok(keys)
}

/// The first result of `find` for the keys of a channel's messages in the archive.
fn search<T>(pass: &Pass<'_>, index: usize, find: impl Fn(u64) -> Option<T>) -> Result<Option<T>> {
    for item in pass.archive.messages(index).map_err(refused)? {
        if let Some(found) = find(pass.message_key(0, &item.map_err(refused)?.message.id)) {
            return Ok(Some(found));
        }
    }
    pass.target.advance(0).map(|()| None)
}

fn overlaps(pass: &Pass<'_>, index: usize, channel: u64) -> Result<bool> {
    let known = sample(pass, channel)?;
    Ok(search(pass, index, |key| known.get(&key))?.is_some())
}

/// Lists a match for the admin, and returns whether the channel continues `old`. A preview assumes that of an undecided one.
pub(super) fn confirm(pass: &mut Pass<'_>, index: usize, wanted: &rows::Channel, old: &rows::Channel) -> bool {
    let channel = pass.archive.channels[index].id.clone();
    let decision = match pass.options.channels.get(&channel) {
        Some(true) => MatchDecision::Confirmed,
        None if pass.target.is_dry => MatchDecision::Undecided,
        _ => MatchDecision::Rejected,
    };
    pass.channel_matches.push(ChannelMatch {
        channel,
        name: wanted.name.clone(),
        existing_name: old.name.clone(),
        decision,
    });
    decision != MatchDecision::Rejected
}

impl Links {
    pub(super) fn read(pass: &mut Pass<'_>) -> Result<Self> {
        let (mut links, mut linked, archive) = (Self::default(), HashSet::new(), pass.archive);
        let range = Key::Channel(ChannelId(0))..=Key::Channel(ChannelId(u64::MAX));
        for (_, row) in pass.target.view().rows::<rows::Channel>(range, Direction::Up, usize::MAX)? {
            links.unlinked.extend(first_here(pass, row.id)?.map(|first| ((first, is_open(row.kind())), row)));
        }
        if links.unlinked.is_empty() {
            return Ok(links);
        }
        let firsts =
            (0..archive.channels.len()).map(|index| first_in_archive(pass, index)).collect::<Result<Vec<_>>>()?;
        let all_firsts = HashSet::<u64>::from_iter(firsts.iter().copied().flatten());
        for (index, source) in archive.channels.iter().enumerate() {
            let wanted = convert(pass, source);
            for is_public in [false, true] {
                let key = key(pass, source, &wanted, is_public);
                let Some(old) = links.get(pass, key)?.map(|link| row(pass, link.channel)).transpose()?.flatten() else {
                    continue;
                };
                let is_named = archive.format == Format::Mattermost && wanted.direct.is_empty();
                let is_stale = match first_here(pass, old.id)?.filter(|first| is_named && Some(*first) != firsts[index])
                {
                    Some(first) if !overlaps(pass, index, old.id)? => {
                        // Otherwise it is a partial export, or the old channel was deleted. That matters only if others would read it.
                        all_firsts.contains(&first)
                            || firsts[index].is_some_and(|own| links.unlinked.contains_key(&(own, is_public)))
                            || members::readers_differ(pass, source, &old)? && !confirm(pass, index, &wanted, &old)
                    }
                    _ => false,
                };
                if is_stale {
                    links.stale.insert(key);
                    links.successors.insert(index);
                } else {
                    linked.insert(old.id);
                }
            }
        }
        links.unlinked.retain(|_, row| !linked.contains(&row.id));
        for row in Vec::from_iter(links.unlinked.values().filter(|row| row.direct.is_empty()).cloned()) {
            links
                .unlinked
                .extend(sample(pass, row.id)?.into_iter().map(|key| ((key, is_open(row.kind())), row.clone())));
        }
        Ok(links)
    }

    pub(super) fn get(&self, pass: &Pass<'_>, key: u64) -> Result<Option<ImportedChannel>> {
        let link = pass.target.view().row::<ImportedChannel>(Key::ImportedChannel(key))?;
        Ok(link.filter(|_| !self.stale.contains(&key)).map(|link| *link))
    }

    /// The unlinked conversation of the same kind that has messages of a channel.
    pub(super) fn take_similar(
        &mut self,
        pass: &Pass<'_>,
        index: usize,
        wanted: &rows::Channel,
    ) -> Result<Option<Arc<rows::Channel>>> {
        if self.unlinked.is_empty() {
            return Ok(None);
        }
        let similar =
            |key| self.unlinked.get(&(key, is_open(wanted.kind()))).filter(|old| old.direct == wanted.direct).cloned();
        Ok(search(pass, index, similar)?.filter(|old| self.taken.insert(old.id)))
    }
}
