//! Button presses and their results as cells. Like votes, they are reactions with reserved names, which version 0.2 relays unseen.

use bytes::Bytes;

use super::ledger::Ledger;
use super::name::{Kind, Name};
use super::{Read, cells, fields, own, show, values};
use crate::chat::Ruled;
use crate::chat::buttons::presses;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::rows::{Message, Press, PressResult, Value};
use crate::view::{View, ViewExt};

/// The row of a cell, if it is one of these.
pub(super) fn key_of(name: &Name) -> Option<Key> {
    let (sort, text) = name.text.split_once('/').filter(|_| name.kind() == Kind::Reaction)?;
    let id = text.parse().ok().filter(|id: &u64| id.to_string() == text)?;
    match sort {
        "press" => Some(Key::Press(name.id, id)),
        "result" => Some(Key::PressResult(name.id, id)),
        _ => None,
    }
}

/// The cell of a row, if it is one of these. A result is in the name of the bot.
pub(super) fn field(view: &dyn View, key: Key, value: &Value) -> Read<Option<(Name, Bytes)>> {
    let (sort, place, user, value) = match value {
        Value::Press(row) => {
            let value = values::encode(&Press { channel: 0, seq: 0, ..(**row).clone() });
            ("press", (ChannelId(row.channel), row.seq), row.user, value)
        }
        Value::PressResult(row) => {
            let bot = view.row::<Message>(Key::Message(ChannelId(row.channel), row.seq))?.unwrap_or_default().sender;
            let value = values::encode(&PressResult { channel: 0, seq: 0, ..(**row).clone() });
            ("result", (ChannelId(row.channel), row.seq), bot, value)
        }
        _ => return Ok(None),
    };
    let text = format!("{sort}/{}", key.rank() as u64);
    Ok(Some((Name { user, text, ..fields::on_message(view, Kind::Reaction, place)? }, value)))
}

pub(super) fn show(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some((ChannelId(channel), seq)) = show::live_message(ledger.view(), name)? else { return Ok(()) };
    let message = ledger.view().row::<Message>(Key::Message(ChannelId(channel), seq))?.unwrap_or_default();
    match key_of(name) {
        Some(Key::Press(_, id)) => cells::proto(ledger.view(), name)?.map_or(Ok(()), |row| {
            presses::put(ledger.ctx, &message, id, &Press { channel, seq, user: name.user, ..row })
        }),
        Some(Key::PressResult(_, id)) if name.user == message.sender => cells::proto(ledger.view(), name)?
            .map_or(Ok(()), |row| presses::complete(ledger.ctx, &message, id, PressResult { channel, seq, ..row })),
        _ => Ok(()),
    }
}

/// Whether a press was made at another site that is a branch.
pub(crate) fn is_from_branch(view: &dyn View, key: Key) -> Read<bool> {
    let Some((site, value)) = own(view)?.zip(view.get(&key)?) else { return Ok(false) };
    let Some((name, _)) = field(view, key, &value)? else { return Ok(false) };
    let origin = cells::get(view, &name)?.versions.last().map(|version| version.stamp.site);
    Ok(origin.is_some_and(|origin| origin != site.number && site.is_branch(origin)))
}
