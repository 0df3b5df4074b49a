//! How people find their way in: the address they use, whom they ask, the channels they are in from the start.

pub(crate) mod commands;
pub(crate) mod events;

use super::channels::{self, Joining, is_member};
use super::{Context, Reply, Ruled};
use crate::access::{channel, is_open};
use crate::audit::{self, Act};
use crate::command::UpdateWelcome;
use crate::event;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::refusal::{Current, Refusal, RefusalCode, at_most};
use crate::rows::{self, MemberRole, Role};
use crate::view::ViewExt;

/// Before anybody has said anything of it.
#[must_use]
pub fn nothing_said() -> rows::Welcome {
    rows::Welcome { version: 1, ..rows::Welcome::default() }
}

/// Changes it: the whole of it, as it is to be. Only open channels can be everybody's.
pub(crate) fn update(ctx: &mut Context<'_>, command: &UpdateWelcome) -> Ruled<Reply> {
    ctx.require_admin()?;
    let wanted = command.welcome.as_ref().ok_or(RefusalCode::InvalidCommand)?;
    let row = ctx.changes.row::<rows::Welcome>(Key::Welcome)?;
    let old = row.as_deref().cloned().unwrap_or_else(nothing_said);
    if old.version != wanted.version {
        return Err(Refusal::stale(Current::Welcome((&old).into())).into());
    }
    at_most(wanted.channels.len(), limits::WELCOME_CHANNELS_MAX, "channels")?;
    for id in &wanted.channels {
        if !is_open(channel(&ctx.changes, ChannelId(*id))?.kind()) {
            return Err(RefusalCode::WrongChannelKind.into());
        }
    }
    let new = rows::Welcome { version: old.version + 1, ..wanted.clone() };
    let view = event::Welcome::from(&new);
    let (before, after) = (row.as_deref().map(audit::welcome), Some(audit::welcome(&new)));
    ctx.changes.put(Key::Welcome, new)?;
    ctx.audit(Act { action: "welcome.update", kind: "settings", target: 0, before, after });
    Ok(Reply::Welcome(view))
}

/// Takes a new colleague into the channels that are everybody's. Guests see only what they were invited to, and bots are
/// no colleagues.
pub(crate) fn join(ctx: &mut Context<'_>, user: &rows::User) -> Ruled<()> {
    if user.role() < Role::Member {
        return Ok(());
    }
    let Some(welcome) = ctx.changes.row::<rows::Welcome>(Key::Welcome)? else { return Ok(()) };
    for id in &welcome.channels {
        let id = ChannelId(*id);
        let Some(row) = ctx.changes.row::<rows::Channel>(Key::Channel(id))? else { continue };
        if !row.archived && !is_member(ctx, id, UserId(user.id))? {
            channels::join(ctx, Joining { channel: &row, user: UserId(user.id), role: MemberRole::Member })?;
        }
    }
    Ok(())
}
