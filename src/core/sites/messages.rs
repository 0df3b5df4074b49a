//! Messages as cells. The cell of a message is stored only once it has changed (`edits > 0`); until then it is read from the rows.

use std::collections::BTreeSet;

use bytes::Bytes;
use holdfast_cells::{Cell, Merge, Version};

use super::ids::{site_bits, unix_ms};
use super::index::{self, Place};
use super::ledger::Ledger;
use super::mutation::Mutation;
use super::name::{Kind, Lane, Name};
use super::packet::Fact;
use super::row::Item;
use super::values::{self, MessageValue};
use super::{Read, cells, show};
use crate::chat::messages::{Origin, SentRings, remember};
use crate::chat::parts::MessageContent;
use crate::chat::planned::scheduled::CLIENT_ID_SUFFIX;
use crate::chat::{Ruled, earlier};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::SITE_LATE_MS;
use crate::rows;
use crate::view::{Direction, View, ViewExt};

/// The content of a message according to its rows. `plain` promises that it has only a text.
pub(super) fn value(view: &dyn View, (id, seq): Place, row: &rows::Message, plain: bool) -> Read<MessageValue> {
    let rows::Message {
        id: _,
        sender,
        client_id,
        body,
        edits: _,
        created_ms,
        edited_ms,
        deleted_ms,
        late_ms: _,
        received_ms: _,
    } = row.clone();
    let created_offset_ms = created_ms.wrapping_sub(unix_ms(row.id)) as i64;
    let mut value =
        MessageValue { sender, client_id, body, created_offset_ms, edited_ms, deleted_ms, ..MessageValue::default() };
    if plain {
        return Ok(value);
    }
    // Reactions, votes, confirmations and pins are cells of their own, and each site derives the edit history.
    let MessageContent {
        files,
        extras,
        transcript,
        addition,
        emoji: _,
        reactions: _,
        receipts: _,
        pin: _,
        versions: _,
        votes: _,
    } = MessageContent::read_sent(view, (id, seq))?;
    (value.files, value.transcript, value.addition) = (files, transcript, addition);
    if let Some(extras) = extras {
        let forwarded = extras.forwarded.map(|from| rows::Forwarded { channel: 0, seq: 0, ..from });
        let mut quote = index::id_at(view, (id, extras.quote))?;
        if quote == 0 && extras.quote > 0 {
            // A purge has rewritten the quote and removed its stub between the two reads.
            quote =
                index::id_at(view, (id, view.row::<rows::Extras>(Key::Extras(id, seq))?.unwrap_or_default().quote))?;
        }
        value.extras = Some(rows::Extras { quote, forwarded, confirmed: 0, ..extras });
    }
    Ok(value)
}

fn unchanged(value: Bytes) -> Cell {
    Cell::of(Version { value, ..Version::default() })
}

pub(super) fn cell(view: &dyn View, name: &Name, place: Place, row: &rows::Message, plain: bool) -> Read<Cell> {
    if row.edits > 0 { cells::get(view, name) } else { Ok(unchanged(values::encode(&value(view, place, row, plain)?))) }
}

/// The current state of any cell.
pub(super) fn current(view: &dyn View, name: &Name) -> Read<Cell> {
    let message = if name.kind() == Kind::Message { index::message_of(view, name)? } else { None };
    message.map_or_else(|| cells::get(view, name), |(place, row)| cell(view, name, place, &row, false))
}

/// The messages in a range that have more than a text.
pub(super) fn with_more(view: &dyn View, id: ChannelId, first: u64, last: u64) -> Read<BTreeSet<u64>> {
    let mut found = BTreeSet::new();
    for key in MessageContent::SENT_KEYS {
        let rows = view.scan(key(id, first)..=key(id, last), Direction::Up, usize::MAX)?;
        found.extend(rows.iter().map(|(key, _)| key.rank() as u64));
    }
    Ok(found)
}

/// The facts of a range of messages, each with its `seq`. Stubs have none.
pub(super) fn facts(
    view: &dyn View,
    stream: &Name,
    (id, first): Place,
    last: u64,
    plain: bool,
) -> Read<Vec<(u64, Fact)>> {
    let rows = if first == last {
        Vec::from_iter(view.row(Key::Message(id, first))?.map(|row| (Key::Message(id, first), row)))
    } else {
        view.rows::<rows::Message>(Key::Message(id, first)..=Key::Message(id, last), Direction::Up, usize::MAX)?
    };
    let more = if plain || rows.is_empty() { BTreeSet::new() } else { with_more(view, id, first, last)? };
    let fact = |(key, row): &(Key, std::sync::Arc<rows::Message>)| {
        let (seq, name) = (key.rank() as u64, Name { id: row.id, ..stream.clone() });
        Ok((seq, Fact { cell: cell(view, &name, (id, seq), row, !more.contains(&seq))?, name, begins_fill: false }))
    };
    rows.iter().filter(|(_, row)| !row.is_stub()).map(fact).collect()
}

pub(super) fn export_new(ledger: &mut Ledger<'_, '_>, place: Place, row: &rows::Message, plain: bool) -> Ruled<()> {
    let name = Name { id: row.id, ..index::name_in(ledger.view(), Kind::Message, place.0)? };
    let value = values::encode(&value(ledger.view(), place, row, plain)?);
    if row.edits == 0 && !ledger.site.is_branch(ledger.site.number) {
        return Ok(ledger.add_message(&name, place, name.digest_of_unchanged(&value), plain).map(drop)?);
    }
    let mut cell = unchanged(value.clone());
    if row.edits > 0 {
        cell = cell.join(&ledger.successor(&name, &cell, value), Merge::Versions);
        ledger.store(&name, &cell, cell.clone())?;
    }
    ledger.authorise(&name, &cell)?;
    ledger.add_message(&name, place, name.digest(&cell), plain)?;
    Ok(())
}

pub(super) fn export_change(
    ledger: &mut Ledger<'_, '_>,
    before: &dyn View,
    place: Place,
    old: &rows::Message,
    new: &rows::Message,
) -> Ruled<Name> {
    let name = Name { id: new.id, ..index::name_in(before, Kind::Message, place.0)? };
    let old = cell(before, &name, place, old, false)?;
    let written = ledger.successor(&name, &old, values::encode(&value(ledger.view(), place, new, false)?));
    ledger.authorise(&name, &written)?;
    store(ledger, &name, place, &old, old.join(&written, Merge::Versions), false)?;
    Ok(name)
}

pub(super) fn store(
    ledger: &mut Ledger<'_, '_>,
    name: &Name,
    place: Place,
    old: &Cell,
    new: Cell,
    echo: bool,
) -> Read<()> {
    super::superseded::keep(ledger, name, old, &new)?;
    ledger.store(name, old, new)?;
    ledger.note(Lane::Chat, Item { edited: true, echo, ..Item::of_message(name, place) });
    Ok(())
}

/// Merges a message from another site. Returns false if something that it refers to has not arrived.
pub(super) fn receive(ledger: &mut Ledger<'_, '_>, rings: &mut SentRings, name: &Name, received: &Cell) -> Ruled<bool> {
    let Some((place, row)) = index::message_of(ledger.view(), name)? else {
        return insert(ledger, rings, name, received);
    };
    let old = cell(ledger.view(), name, place, &row, false)?;
    let new = old.join(received, Merge::Versions);
    if new == old {
        return Ok(true);
    }
    let mut row = (*row).clone();
    if old.life & 1 == 0 && new.life > old.life && new.life & 1 == 0 {
        // It was deleted and restored meanwhile, so its reactions start anew.
        MessageContent::remove_except_files(ledger.ctx, place, &row)?;
    }
    // A concurrent edit that is not shown stays in the edit history.
    for lost in new.versions.iter().rev().skip(1).filter(|version| !old.versions.contains(version)) {
        if let Some(MessageValue { body, edited_ms, .. }) = values::decode(&lost.value).filter(|_| row.deleted_ms == 0)
        {
            earlier::keep(ledger.ctx, &rows::Message { body, edited_ms, ..row.clone() })?;
            row.edits += 1;
        }
    }
    store(ledger, name, place, &old, new.clone(), new == *received)?;
    show::messages::update(ledger, name, place, &row, &new)?;
    Ok(true)
}

fn insert(ledger: &mut Ledger<'_, '_>, rings: &mut SentRings, name: &Name, cell: &Cell) -> Ruled<bool> {
    let cell = if cell.is_initial() { cell } else { &Cell::default().join(cell, Merge::Versions) };
    let Some(content) = values::decode::<MessageValue>(&cell.latest()) else { return Ok(true) };
    let plain = content.files.is_empty() && content.extras.is_none() && content.addition.is_none();
    let is_changed = !cell.is_initial();
    let stub = if name.root == 0 { index::find(ledger.view(), ChannelId(name.scope), name.id)? } else { None };
    let Some((place, row)) = show::messages::insert(ledger, name, content, is_changed)? else { return Ok(false) };
    if let Some(stub) = stub {
        super::expiry::replace_stub(ledger, place, stub)?;
    }
    let is_stray = ledger.add_message(name, place, name.digest(cell), plain)?;
    if is_changed {
        ledger.store(name, cell, cell.clone())?;
    }
    // An imported message is never a resend.
    if row.is_imported() && crate::machine::has_fourth_rules(ledger.view())? {
        return Ok(true);
    }
    let ring = rings.ring(&ledger.ctx.changes, UserId(row.sender))?;
    match ring.find(ledger.view(), &row.client_id)? {
        Some(sent)
            if sent.channel == place.0.0 && !ledger.site.is_branch(ledger.site.number) && !Mutation::NoFold.is_on() =>
        {
            let twin = index::id_at(ledger.view(), (place.0, sent.seq))?;
            // A site that sent both in order has judged them to be two messages.
            if (is_stray || site_bits(twin) != site_bits(row.id))
                && !crate::retention::floor::is_purged(ledger.view(), (place.0, sent.seq))?
            {
                // The copy that people have gone on with stays: a page's resend, but the punctual one of a scheduled message.
                let (earlier, later) = (twin.min(row.id), twin.max(row.id));
                let (kept, hidden) =
                    if row.client_id.ends_with(CLIENT_ID_SUFFIX) { (earlier, later) } else { (later, earlier) };
                for id in Mutation::FoldDeletes.is_on().then_some(kept).into_iter().chain([hidden]) {
                    mark_duplicate(ledger, &Name { id, ..name.with_kind(Kind::Duplicate) })?;
                }
            }
        }
        // A backlog must not push the sender's own latest sends out of the ring.
        None if row.received_ms.saturating_sub(row.created_ms) <= SITE_LATE_MS => {
            let origin =
                Origin { sender: UserId(row.sender), client_id: row.client_id.clone(), channel: place.0, seq: place.1 };
            remember(ledger.ctx, ring, origin)?;
        }
        _ => {}
    }
    Ok(true)
}

fn mark_duplicate(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let written = ledger.successor(name, &Cell::default(), values::json(&true));
    ledger.merge(name, &written, false)?;
    show::cell(ledger, name)
}
