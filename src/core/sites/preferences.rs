//! A user's keywords and closed conversations as cells in the user's scope. Version 0.2 stores and relays them unseen.

use super::fields::Fields;
use super::ledger::Ledger;
use super::name::{ANNEX, Name};
use super::{cells, values};
use crate::chat::sidebar::closed;
use crate::chat::{Ruled, keywords};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::{Keywords, Value};

const KEYWORDS: &str = "keywords";
const CLOSED: &str = "closed";

fn name(text: &str, user: u64, id: u64) -> Name {
    Name { user, id, text: text.to_owned(), ..Name::new(ANNEX, user) }
}

pub(super) fn is_named(cell: &Name) -> bool {
    cell.kind() == ANNEX && (*cell == name(KEYWORDS, cell.user, 0) || *cell == name(CLOSED, cell.user, cell.id))
}

pub(super) fn fields(key: Key, value: &Value) -> Fields {
    match (key, value) {
        (Key::Keywords(user), Value::Keywords(row)) => vec![(name(KEYWORDS, user.0, 0), values::encode(&**row))],
        // A number of messages, which is the same at every site that has them all.
        (Key::ClosedConversation(user, id), Value::Reference(row)) => {
            vec![(name(CLOSED, user.0, id.0), values::json(&Some(row.id)))]
        }
        _ => Vec::new(),
    }
}

pub(super) fn show(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    if name.text == CLOSED {
        let last_seq = cells::json(ledger.view(), name)?;
        return closed::store(ledger.ctx, UserId(name.user), ChannelId(name.id), last_seq);
    }
    let row = cells::proto::<Keywords>(ledger.view(), name)?.filter(|row| row.check().is_ok());
    keywords::store(ledger.ctx, UserId(name.user), row.unwrap_or_default())
}
