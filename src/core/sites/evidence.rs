//! Versions of messages as evidence, including those that arrive in a packet and never become a row.

use std::collections::BTreeSet;

use holdfast_cells::Cell;

use super::ids::unix_ms;
use super::index::{self, Place};
use super::ledger::Ledger;
use super::mutation::Mutation;
use super::name::{Kind, Name};
use super::superseded::{self, Superseded};
use super::values::{MessageValue, decode};
use super::{Read, cells, messages, own};
use crate::chat::Ruled;
use crate::ids::{ChannelId, UserId};
use crate::retention::coverage::Coverage;
use crate::retention::row::{Preserved, Removal};
use crate::retention::{self, preserve};
use crate::rows::{Message, Value};
use crate::view::{View, Write};

fn of_value(name: &Name, value: MessageValue) -> Preserved {
    let MessageValue { sender, body, created_offset_ms, edited_ms, files, extras, transcript, .. } = value;
    let created_ms = unix_ms(name.id).wrapping_add_signed(created_offset_ms);
    let written_ms = if edited_ms > 0 { edited_ms } else { created_ms };
    let about = Preserved { message: name.id, root: name.root, author: sender, ..Preserved::default() };
    Preserved { created_ms, written_ms, body, files, extras, transcript, ..about }
}

/// The current version of a message. It also works without sites.
pub fn version(view: &dyn View, place: Place, row: &Message) -> Read<Preserved> {
    let name = Name { id: row.id, ..index::name_in(view, Kind::Message, place.0)? };
    Ok(of_value(&name, messages::value(view, place, row, false)?))
}

/// Who last changed a message at any site; 0 if that is unknown.
pub(crate) fn last_writer(view: &dyn View, stream: ChannelId, id: u64) -> Read<u64> {
    if own(view)?.is_none() {
        return Ok(0);
    }
    let cell = cells::get(view, &Name { id, ..index::name_in(view, Kind::Message, stream)? })?;
    Ok(cell.versions.last().map_or(0, |version| version.user))
}

/// When and by whom a cell was last written; `None` without sites.
pub(crate) fn last_write(view: &dyn View, name: &Name) -> Read<Option<(u64, u64)>> {
    Ok(cells::get(view, name)?.versions.last().map(|version| (version.stamp.ms, version.user)))
}

/// The name of a cell whose change shows that its user was a member, or was enabled, at another site, and is not now.
pub(crate) fn ended_access(write: &Write) -> Option<&Name> {
    let Some(Value::SiteCell(new)) = &write.after else { return None };
    let is_member_cell = new.name.kind() == Kind::Member;
    if !is_member_cell && new.name.kind() != Kind::Disabled {
        return None;
    }
    let grants = |value: &[u8]| value.is_empty() != is_member_cell;
    let has_access = |cell| grants(&super::values::shown(&new.name, cell));
    let none = Cell::default();
    let old = if let Some(Value::SiteCell(old)) = &write.before { &old.cell } else { &none };
    if has_access(old) || has_access(&new.cell) {
        return None;
    }
    let (known, fresh): (Vec<_>, Vec<_>) = new.cell.versions.iter().partition(|version| old.versions.contains(version));
    // A removal beside a known one is concurrent with it, and says nothing new.
    fresh.iter().any(|version| known.is_empty() || grants(&version.value)).then_some(&new.name)
}

/// Whether a site knows a conversation as a direct or group message.
pub(crate) fn has_participants(view: &dyn View, channel: ChannelId) -> Read<bool> {
    super::conflicts::is_conversation(view, channel.0)
}

/// Whether a person has been a member at any site. The cell stays when they leave.
pub(crate) fn has_member_cell(view: &dyn View, channel: ChannelId, user: UserId) -> Read<bool> {
    cells::exists(view, &Name { user: user.0, ..Name::new(Kind::Member, channel.0) })
}

/// All those people.
pub(crate) fn member_cells(view: &dyn View, channel: ChannelId) -> Read<BTreeSet<u64>> {
    Ok(cells::of_kind(view, channel.0, Kind::Member)?.iter().map(|row| row.name.user).collect())
}

/// Preserves the covered versions in a received fact that this site does not show: they have expired, or lost to another change.
pub(super) fn preserve_hidden(ledger: &mut Ledger<'_, '_>, name: &Name, cell: &Cell) -> Ruled<()> {
    let is_superseded = superseded::is_named(name);
    if name.kind() != Kind::Message && !is_superseded || Mutation::DropEvidence.is_on() {
        return Ok(());
    }
    if retention::state(ledger.view())?.is_none() {
        return Ok(());
    }
    let (removal, shown) = match index::message_of(ledger.view(), name)? {
        None => (Removal::Expired, None),
        Some((_, row)) if row.deleted_ms > 0 => (Removal::Deleted, None),
        Some((_, row)) if row.edits == 0 && cell.is_initial() => return Ok(()),
        Some((place, row)) => (Removal::Edited, Some(version(ledger.view(), place, &row)?)),
    };
    let channel = ChannelId(name.scope);
    for value in cell.versions.iter().map(|version| &version.value) {
        let value = if is_superseded { decode::<Superseded>(value).unwrap_or_default().message } else { value.clone() };
        let Some(value) = decode::<MessageValue>(&value).filter(|value| value.deleted_ms == 0) else { continue };
        let mut row = Preserved { removal: removal.into(), ..of_value(name, value) };
        if shown.as_ref().is_some_and(|shown| shown.includes(&row)) {
            continue;
        }
        let coverage = Coverage::of(ledger.view(), channel, ledger.ctx.now_ms)?;
        row.is_early = removal == Removal::Expired && !is_superseded && coverage.is_unexpired(row.created_ms);
        if coverage.covers(&row) {
            preserve::store(ledger.ctx, channel, row, &|_| Ok(false))?;
        }
    }
    Ok(())
}
