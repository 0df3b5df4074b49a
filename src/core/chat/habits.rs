//! How the organisation wants people to chat: whether others see how far one has read, and who may call everybody.

use super::{Context, Reply, Ruled};
use crate::audit::{self, Act};
use crate::command::UpdateChatRules;
use crate::event::Event;
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Current, Refusal, RefusalCode, at_most};
use crate::rows;
use crate::view::{View, ViewError, ViewExt};

/// How it is now.
///
/// # Errors
/// A failing state.
pub fn rules(view: &(impl View + ?Sized)) -> Result<rows::ChatRules, ViewError> {
    let nothing_said = rows::ChatRules { version: 1, ..rows::ChatRules::default() };
    Ok(view.row::<rows::ChatRules>(Key::ChatRules)?.map_or(nothing_said, |row| *row))
}

/// Changes it.
pub(crate) fn update(ctx: &mut Context<'_>, command: UpdateChatRules) -> Ruled<Reply> {
    ctx.require_admin()?;
    let wanted = command.rules.ok_or(RefusalCode::InvalidCommand)?;
    let old = rules(&ctx.changes)?;
    if old.version != wanted.version {
        return Err(Refusal::stale(Current::ChatRules((&old).into())).into());
    }
    at_most(wanted.messages_per_minute, limits::MESSAGES_PER_MINUTE_MAX, "messages a minute")?;
    let new = rows::ChatRules { version: old.version + 1, ..wanted };
    ctx.changes.put(Key::ChatRules, new)?;
    let (before, after) = (Some(audit::chat_rules(&old)), Some(audit::chat_rules(&new)));
    ctx.audit(Act { action: "chat.update", kind: "settings", target: 0, before, after });
    ctx.events.push(Event::ChatRulesUpdated { rules: (&new).into() });
    Ok(Reply::ChatRules((&new).into()))
}
