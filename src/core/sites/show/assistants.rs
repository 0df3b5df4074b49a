//! The rows of assistants, automatic replies and cases.

use super::{channels, whole_row};
use crate::assistants::row::{Assistant, AwayReply, KeywordReplies};
use crate::assistants::{cases, questions};
use crate::chat::Ruled;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::sites::cells;
use crate::sites::ledger::Ledger;
use crate::sites::name::{Kind, Name};
use crate::view::ViewExt;

pub(super) fn responder(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    questions::enable(ledger.ctx)?;
    match name.kind() {
        Kind::Assistant if crate::machine::has_fourth_rules(ledger.view())? => assistant(ledger, name),
        Kind::Assistant => whole_row::<Assistant>(ledger, name, Key::Assistant(UserId(name.id))),
        Kind::AwayReply => whole_row::<AwayReply>(ledger, name, Key::AwayReply(UserId(name.user))),
        _ => whole_row::<KeywordReplies>(ledger, name, Key::KeywordReplies(ChannelId(name.scope))),
    }
}

/// Its version is local, so a form that was opened before a change from another site is refused.
fn assistant(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let key = Key::Assistant(UserId(name.id));
    let old = ledger.view().row::<Assistant>(key)?.unwrap_or_default();
    let new = cells::proto(ledger.view(), name)?.map(|row| Assistant { version: old.version, ..row });
    if new.as_ref() != Some(&*old) {
        ledger.set(key, new.map(|row| Assistant { version: old.version + 1, ..row }))?;
    }
    Ok(())
}

pub(super) fn case(ledger: &mut Ledger<'_, '_>, name: &Name) -> Ruled<()> {
    let Some(case) = cells::proto(ledger.view(), name)? else { return Ok(()) };
    let is_new = cases::get(ledger.view(), ChannelId(name.scope))?.is_none();
    cases::store(ledger.ctx, ChannelId(name.scope), case)?;
    if is_new { channels::announce(ledger, name.scope) } else { Ok(()) }
}
