//! The rows of messages and threads.

use std::sync::Arc;

use holdfast_cells::Cell;

use crate::chat::parts::MessageContent;
use crate::chat::{self, Ruled, copies, earlier, extras, head, threads};
use crate::event::{self, Event};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::SITE_LATE_MS;
use crate::rows::{self, Value};
use crate::sites::expiry;
use crate::sites::ids::{site_bits, unix_ms};
use crate::sites::index::{self, Place};
use crate::sites::ledger::Ledger;
use crate::sites::name::{Kind, Name};
use crate::sites::values::{self, MessageValue};
use crate::sites::{Read, cells, files, messages};
use crate::view::{View, ViewExt};

/// The channel or thread of a cell. A thread has no cell of its own, and is created when it is first needed.
pub(super) fn open_stream(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<Option<ChannelId>> {
    if let Some(stream) = index::stream_of(ledger.view(), name)? {
        return Ok(Some(stream));
    }
    let channel = ChannelId(name.scope);
    let seq = match index::find(ledger.view(), channel, name.root)? {
        Some(seq) => seq,
        None if expiry::is_below_floor(ledger.view(), name.scope, name.root)? => {
            expiry::append_stub(ledger.ctx, channel, name.root)?
        }
        None => return Ok(None),
    };
    threads::create(ledger.ctx, (channel, seq), name.root, ledger.ctx.id).map(Some)
}

/// Appends a message, unless its thread's root or the message that it quotes is missing.
pub(in crate::sites) fn insert(
    ledger: &mut Ledger<'_, '_>,
    name: &Name,
    mut content: MessageValue,
    is_changed: bool,
) -> Ruled<Option<(Place, Arc<rows::Message>)>> {
    let Some(id) = open_stream(ledger, name)? else { return Ok(None) };
    if let Some(extras) = content.extras.as_ref().filter(|extras| extras.quote > 0)
        && expiry::reference(ledger.view(), name.scope, id, extras.quote)?.is_none()
    {
        return Ok(None);
    }
    let (now_ms, created_ms) = (ledger.ctx.now_ms, unix_ms(name.id).wrapping_add_signed(content.created_offset_ms));
    let is_imported = content.client_id.ends_with(chat::history::CLIENT_ID_SUFFIX)
        && crate::machine::has_fourth_rules(ledger.view())?;
    let old = head(ledger.view(), id)?;
    let row = Arc::new(rows::Message {
        id: name.id,
        sender: content.sender,
        client_id: std::mem::take(&mut content.client_id),
        body: std::mem::take(&mut content.body),
        edits: is_changed.into(),
        created_ms,
        edited_ms: content.edited_ms,
        deleted_ms: content.deleted_ms,
        // Age alone would mark a new site's whole history.
        late_ms: if !is_imported && old.last_ms.saturating_sub(created_ms) > SITE_LATE_MS { now_ms } else { 0 },
        received_ms: now_ms,
    });
    let (seq, last_ms) = (old.last_seq + 1, old.last_ms.max(created_ms.min(now_ms)));
    ledger.ctx.changes.put(Key::ChannelHead(id), rows::ChannelHead { last_seq: seq, last_ms, ..*old })?;
    ledger.ctx.changes.replace(Key::Message(id, seq), None, Value::Message(row.clone()));
    let content = content.into_parts();
    let message = if name.root == 0 && content == MessageContent::default() {
        event::Message::of(id, seq, &row)
    } else {
        set_content(ledger, name, (id, seq), &row, content)?;
        if let Some(thread) = ledger.view().row::<rows::Thread>(Key::Thread(id))? {
            threads::note_writer(ledger.ctx, (id, &thread), UserId(row.sender))?;
        }
        chat::files::message(ledger.view(), (id, seq), &row)?
    };
    ledger.ctx.events.push(Event::MessageCreated { message });
    if !is_imported {
        follow_sender(ledger, name, (id, seq), &row)?;
    }
    Ok(Some(((id, seq), row)))
}

/// Moves the sender's read mark over what the sender must have seen.
fn follow_sender(ledger: &mut Ledger<'_, '_>, name: &Name, (id, seq): Place, row: &rows::Message) -> Read<()> {
    let sender = UserId(row.sender);
    let key = if name.root == 0 { Key::Membership(sender, id) } else { Key::Following(sender, id) };
    let before = ledger.view().get(&key)?;
    let (read, moved): (u64, Value) = match &before {
        Some(Value::Membership(own)) => (own.read_seq, rows::Membership { read_seq: seq, ..**own }.into()),
        Some(Value::Following(own)) => (own.read_seq, rows::Following { read_seq: seq, ..**own }.into()),
        _ => return Ok(()),
    };
    // The author of a scheduled message or of a notice has not read anything by sending it.
    let is_typed = !row.client_id.ends_with(chat::planned::scheduled::CLIENT_ID_SUFFIX)
        && chat::messages::client_number(&row.client_id) != u128::from(row.id)
        && !chat::messages::reading::keeps_unread(ledger.view(), &row.client_id)?;
    if read + 1 == seq
        || is_typed && index::is_of_one_site(&*index::scope(ledger.view(), id.0)?, read, site_bits(row.id))
    {
        ledger.ctx.changes.replace(key, before, moved);
    }
    Ok(())
}

/// Sets the rows beside a message.
fn set_content(
    ledger: &mut Ledger<'_, '_>,
    name: &Name,
    place: Place,
    row: &rows::Message,
    content: MessageContent,
) -> Ruled<()> {
    let (id, seq) = place;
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
    } = content;
    if ledger.view().row::<rows::Files>(Key::Files(id, seq))?.unwrap_or_default().files != files {
        chat::files::detach(ledger.ctx, place, row)?;
        files::expect(ledger, name, &files)?;
        chat::files::attach_to(ledger.ctx, place, (UserId(row.sender), row.id), &files)?;
    }
    let (old, mut new) = (extras::of_message(ledger.view(), place)?.unwrap_or_default(), extras.unwrap_or_default());
    new.confirmed = old.confirmed;
    if new.quote > 0 {
        new.quote = expiry::reference(ledger.view(), name.scope, id, new.quote)?.unwrap_or(0);
    }
    if *old != new {
        extras::restore(ledger.ctx, (place, row.id), &new)?;
    }
    ledger.set(Key::Transcript(id, seq), transcript)?;
    ledger.set(Key::Addition(id, seq), addition)?;
    Ok(())
}

/// Whether a message, or the reply that it is a copy of, was also sent under a lower ID.
fn is_duplicate(view: &dyn View, place: Place) -> Read<bool> {
    let place = copies::original(view, place)?.unwrap_or(place);
    cells::exists(view, &Name { id: index::id_at(view, place)?, ..index::name_in(view, Kind::Duplicate, place.0)? })
}

/// What a message shows. A duplicate looks deleted, but its cell keeps the text.
fn content(view: &dyn View, place: Place, row: &rows::Message, cell: &Cell) -> Read<Option<MessageValue>> {
    let Some(content) = values::decode::<MessageValue>(&cell.latest()) else { return Ok(None) };
    if !is_duplicate(view, place)? {
        return Ok(Some(content));
    }
    let MessageValue { sender, client_id, created_offset_ms, .. } = content;
    Ok(Some(MessageValue {
        sender,
        client_id,
        created_offset_ms,
        deleted_ms: row.created_ms,
        ..MessageValue::default()
    }))
}

/// Such a change leaves no edit history. The end of the import may have arrived first, but only its author edits a message afterwards.
fn is_changed_by_import(view: &dyn View, name: &Name, old: &rows::Message, cell: &Cell) -> crate::sites::Read<bool> {
    let is_by_another = cell.versions.last().is_some_and(|version| version.user != old.sender);
    Ok(old.is_imported()
        && crate::machine::has_fifth_rules(view)?
        && (is_by_another || chat::history::is_importing(view, ChannelId(name.scope))?))
}

/// Sets a message from its stored cell, as a new version of its row.
pub(in crate::sites) fn update(
    ledger: &mut Ledger<'_, '_>,
    name: &Name,
    place: Place,
    old: &rows::Message,
    cell: &Cell,
) -> Ruled<()> {
    let mut row = rows::Message { edits: old.edits + 1, ..old.clone() };
    if let Some(mut content) = content(ledger.view(), place, old, cell)? {
        (row.body, row.edited_ms, row.deleted_ms) =
            (std::mem::take(&mut content.body), content.edited_ms, content.deleted_ms);
        if row.deleted_ms > 0 {
            MessageContent::remove_except_files(ledger.ctx, place, old)?;
        } else if row.body != old.body && !is_changed_by_import(ledger.view(), name, old, cell)? {
            earlier::keep(ledger.ctx, old)?;
        }
        set_content(ledger, name, place, &row, content.into_parts())?;
    }
    let message = chat::files::message(ledger.view(), place, &row)?;
    ledger.ctx.events.push(Event::MessageUpdated { message });
    Ok(ledger.ctx.changes.put(Key::Message(place.0, place.1), row)?)
}

/// Updates a message if its rows differ from its cell.
pub(super) fn refresh(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let view = ledger.view();
    let Some((place, row)) = index::message_of(view, name)? else { return Ok(()) };
    let (cell, shown) = (messages::cell(view, name, place, &row, false)?, messages::value(view, place, &row, false)?);
    if !ledger.holds(name.scope)? || content(view, place, &row, &cell)?.is_none_or(|content| content == shown) {
        return Ok(());
    }
    messages::store(ledger, name, place, &cell, cell.clone(), false)?;
    update(ledger, name, place, &row, &cell)
}

/// Links a reply with its copy in the channel, and hides both if the reply is a duplicate.
pub(super) fn copy(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    refresh(ledger, &name.message())?;
    let view = ledger.view();
    let copy = Name { id: cells::json(view, &name.with_kind(Kind::Copy))?, ..Name::new(Kind::Message, name.scope) };
    let Some(((reply, _), (place, row))) = index::message_of(view, name)?.zip(index::message_of(view, &copy)?) else {
        return Ok(());
    };
    if ledger.set(Key::CopyOf(place.0, place.1), Some(rows::Place { channel: reply.0.0, seq: reply.1 }))? {
        ledger.ctx.changes.put(Key::CopiedTo(reply.0, reply.1), rows::Place { channel: place.0.0, seq: place.1 })?;
        // Its files are listed and counted with the reply.
        if let Some(attached) = ledger.view().row::<rows::Files>(Key::Files(place.0, place.1))? {
            ledger.ctx.changes.delete(Key::OwnFiles(UserId(row.sender), row.id))?;
            chat::files::use_less(ledger.ctx, row.sender, &attached.files)?;
            chat::files::use_less(ledger.ctx, name.scope, &attached.files)?;
        }
        let message = chat::files::message(ledger.view(), place, &row)?;
        let is_created =
            |event: &&mut Event| matches!(event, Event::MessageCreated { message } if message.id.0 == row.id);
        match ledger.ctx.events.iter_mut().rfind(is_created) {
            Some(event) => *event = Event::MessageCreated { message },
            None => ledger.ctx.events.push(Event::MessageUpdated { message }),
        }
    }
    refresh(ledger, &copy)
}
