//! Texts that were edited or deleted before the change feed of another site had them. Packets carry only the current text, so such a
//! text travels in a cell of its own, which is erased once every feed has it.

use bytes::Bytes;

use super::commands::{Action, SiteCommand};
use super::ledger::Ledger;
use super::name::{ANNEX, Kind, Name, hash};
use super::packet::Fact;
use super::values::{self, MessageValue};
use super::{Cell, Read, Stamp, Version, bit, cells, index, messages, numbers, own, peer, profile, zones};
use crate::access::is_open;
use crate::command::Command;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::view::{View, ViewExt};
use crate::{event, rows};

const TEXT: &str = "superseded";

#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(super) struct Superseded {
    /// The sites whose feeds still need it, as a mask.
    #[prost(uint64, tag = "1")]
    pending: u64,
    /// A [`MessageValue`].
    #[prost(bytes = "bytes", tag = "2")]
    pub(super) message: Bytes,
}

pub(super) fn is_named(name: &Name) -> bool {
    name.kind() == ANNEX && name.text == TEXT
}

/// The trusted sites whose feeds include a channel, unless they have confirmed all of its changes.
fn lagging_feeds(ledger: &Ledger<'_, '_>, scope: u64) -> Read<u64> {
    let (view, site, mut found) = (ledger.view(), &ledger.site, 0);
    let is_public = view.row::<rows::Channel>(Key::Channel(ChannelId(scope)))?.is_some_and(|row| is_open(row.kind()));
    let changed = index::scope(view, scope)?.changed;
    for number in numbers(site.peers() & !site.branches & zones::holders(view, site, scope)?) {
        if peer(view, number)?.acked.is_none_or(|acked| !acked.covers(changed)) {
            let profile = profile::of(view, number)?;
            found |= if profile.archives && (is_public || profile.archives_private) { bit(number) } else { 0 };
        }
    }
    Ok(found)
}

/// Keeps this site's versions of a message that its new state lacks.
pub(super) fn keep(ledger: &mut Ledger<'_, '_>, message: &Name, old: &Cell, new: &Cell) -> Read<()> {
    let site = ledger.site;
    for version in old.versions.iter().filter(|version| old.life & 1 == 0 && !new.versions.contains(version)) {
        let author = if version.stamp == Stamp::default() { site.origin_of(message.id) } else { version.stamp.site };
        if author == site.number && profile::accepts_annexes(ledger.view(), &site)? {
            let pending = lagging_feeds(ledger, message.scope)?;
            let name = Name { life: hash(&version.value), text: TEXT.to_owned(), ..message.with_kind(ANNEX) };
            if pending != 0 {
                write(ledger, &name, &Superseded { pending, message: version.value.clone() })?;
            }
        }
    }
    Ok(())
}

fn write(ledger: &mut Ledger<'_, '_>, name: &Name, value: &Superseded) -> Read<()> {
    let is_done = value.pending == 0;
    let value = if is_done { Bytes::new() } else { values::encode(value) };
    let cell = ledger.successor(name, &cells::get(ledger.view(), name)?, value);
    ledger.merge(name, &Cell { life: is_done.into(), ..cell }, false).map(drop)
}

/// Notes that some sites no longer need a text.
pub(super) fn release(ledger: &mut Ledger<'_, '_>, name: &Name, sites: u64) -> Read<()> {
    let held = cells::proto::<Superseded>(ledger.view(), name)?.unwrap_or_default();
    let pending =
        held.pending & !sites & !ledger.site.removed & zones::holders(ledger.view(), &ledger.site, name.scope)?;
    if pending == held.pending || ledger.site.is_branch(ledger.site.number) {
        return Ok(());
    }
    write(ledger, name, &Superseded { pending, ..held })
}

/// The texts that a packet has brought and this site does not show: those kept for its feed, and concurrent edits that lost.
pub(crate) fn arrived(before: &dyn View, after: &dyn View, command: &Command) -> Read<Vec<(u64, event::Message)>> {
    let mut found = Vec::new();
    let Command::Site(SiteCommand { action: Some(Action::Receive(received)) }) = command else { return Ok(found) };
    let Some(site) = own(after)? else { return Ok(found) };
    for Fact { name, cell, .. } in received.packet.facts.iter().filter(|fact| !fact.cell.is_initial()) {
        let texts: Vec<Bytes> = if is_named(name) && !cells::exists(before, name)? && cells::exists(after, name)? {
            let kept = values::decode::<Superseded>(&cell.latest()).filter(|kept| kept.pending & bit(site.number) != 0);
            kept.into_iter().map(|kept| kept.message).collect()
        } else if name.kind() == Kind::Message && cell.life & 1 == 0 {
            let (held, may_lose) = (cells::get(after, name)?, is_accepted(after, received.site, name, cell)?);
            let has_lost = |version: &&Version| held.versions.contains(version) || held.life > cell.life && may_lose;
            let lost = cell.versions.iter().filter(has_lost).map(|version| version.value.clone());
            lost.filter(|value| *value != held.latest()).collect()
        } else {
            continue;
        };
        for text in texts {
            if messages::current(before, &name.message())?.versions.iter().all(|known| known.value != text) {
                found.extend(message(after, name, &text)?.map(|message| (name.scope, message)));
            }
        }
    }
    Ok(found)
}

fn is_accepted(view: &dyn View, sender: u32, name: &Name, cell: &Cell) -> Read<bool> {
    let site = own(view)?.unwrap_or_default();
    Ok(!site.is_branch(sender) || super::branch::may_write(view, &site, sender, name, cell)?)
}

fn message(view: &dyn View, name: &Name, value: &[u8]) -> Read<Option<event::Message>> {
    let Some((((stream, seq), row), text)) = index::message_of(view, name)?.zip(values::decode::<MessageValue>(value))
    else {
        return Ok(None);
    };
    let row = rows::Message { body: text.body, edited_ms: text.edited_ms, deleted_ms: 0, edits: 0, ..(*row).clone() };
    let root = view.row::<rows::Thread>(Key::Thread(stream))?.as_deref().map(event::Root::of);
    let files = text.files.iter().map(event::File::from).collect();
    Ok(Some(event::Message { root, files, ..event::Message::of(stream, seq, &row) }))
}
