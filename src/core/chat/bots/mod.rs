//! Bots with a token instead of a password.
//!
//! - The token does not expire. It is a session like any other, so that all that takes one takes it.
//! - Such a bot may do what a guest may: it sees the channels that it is in, and cannot join others. Only administrators add it,
//!   unless they have opened it to everybody.
//! - A bot that signs in with a password stays what it was.

pub(crate) mod commands;
pub(crate) mod row;

use std::sync::Arc;

use super::channels::{self, Joining, is_member};
use super::sessions::{self, Opening};
use super::{Context, Reply, Ruled};
use crate::access::channel;
use crate::audit::{self, Act};
use crate::command::{OpenBot, SetBotReach, SetBotToken};
use crate::ids::{ChannelId, SessionId, UserId};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::{self, MemberRole, Role};
use crate::view::{View, ViewError, ViewExt};

/// When a token ends that does not expire, in Unix milliseconds: at the end of the year 9999.
pub const NEVER_MS: u64 = 253_402_300_799_000;

/// Whether somebody is a bot that sees only what was named for it.
///
/// # Errors
/// A failing state.
pub fn is_confined(view: &(impl View + ?Sized), user: UserId) -> Result<bool, ViewError> {
    Ok(view.get(&Key::Bot(user))?.is_some())
}

/// The user with the rights that count: a bot with a token has those of a guest.
///
/// # Errors
/// A failing state.
pub fn with_rights(view: &(impl View + ?Sized), row: Arc<rows::User>) -> Result<Arc<rows::User>, ViewError> {
    if row.role() != Role::Bot || !is_confined(view, UserId(row.id))? {
        return Ok(row);
    }
    Ok(Arc::new(rows::User { role: Role::Guest.into(), ..(*row).clone() }))
}

/// Whether people may write to a bot and add it.
pub fn is_open(view: &dyn View, user: UserId) -> Result<bool, ViewError> {
    Ok(view.get(&Key::OpenBot(user))?.is_some())
}

/// Whether an account is a bot, with a token or a password.
pub fn is_bot(view: &dyn View, user: UserId) -> Result<bool, ViewError> {
    Ok(view.row::<rows::User>(Key::User(user))?.is_some_and(|row| row.role() == Role::Bot))
}

/// Whether a bot may look up anyone, and start a direct conversation with them.
pub fn writes_to_anyone(view: &dyn View, user: UserId) -> Result<bool, ViewError> {
    Ok(view.get(&Key::BotReach(user))?.is_some())
}

/// Opens or closes a bot. It stays in its conversations.
pub(crate) fn set_open(ctx: &mut Context<'_>, OpenBot { user, open }: OpenBot) -> Ruled<Reply> {
    set_permission(ctx, Key::OpenBot, UserId(user), open, if open { "bot.open" } else { "bot.close" })
}

pub(crate) fn set_reach(ctx: &mut Context<'_>, SetBotReach { user, anyone }: SetBotReach) -> Ruled<Reply> {
    ctx.require_fourth_rules()?;
    set_permission(
        ctx,
        Key::BotReach,
        UserId(user),
        anyone,
        if anyone { "bot.allow_direct" } else { "bot.limit_direct" },
    )
}

/// The row of a permission that takes a bot into private conversations.
type Permission = fn(UserId) -> Key;

fn set_permission(ctx: &mut Context<'_>, key: Permission, id: UserId, is_on: bool, action: &str) -> Ruled<Reply> {
    ctx.require_admin()?;
    let bot = ctx.changes.row::<rows::Bot>(Key::Bot(id))?.ok_or(RefusalCode::UserNotFound)?;
    // Without a token, `creator` is whoever revoked it.
    let holder = if has_token(&ctx.changes, id)? { bot.creator } else { 0 };
    match (ctx.changes.get(&key(id))?.is_some(), is_on) {
        (false, true) => grant(ctx, key, id, holder)?,
        (true, false) => ctx.changes.delete(key(id))?,
        _ => return Ok(Reply::Done),
    }
    ctx.audit(Act { action, kind: "user", target: id.0, before: None, after: None });
    Ok(Reply::Done)
}

/// Whether the bot has a token that has not been revoked.
pub fn has_token(view: &dyn View, bot: UserId) -> Result<bool, ViewError> {
    Ok(!sessions::of_user(view, bot)?.is_empty())
}

/// Stores a permission, with the admin who got the bot's last token. The bot's own ID stands for none.
fn grant(ctx: &mut Context<'_>, key: Permission, bot: UserId, holder: u64) -> Result<(), ViewError> {
    ctx.changes.put(key(bot), rows::Reference { id: if holder == 0 { bot.0 } else { holder } })
}

/// Makes the actor the holder of a bot's token, unless that would open private conversations to them.
fn hand_over(ctx: &mut Context<'_>, bot: UserId) -> Ruled<()> {
    let mut held = Vec::new();
    for key in [Key::OpenBot as Permission, Key::BotReach] {
        held.extend(ctx.changes.row::<rows::Reference>(key(bot))?.map(|row| (key, row.id)));
    }
    // Such a bot is in private conversations by design, and the admin who got its last token could read them already.
    if held.iter().all(|(_, holder)| *holder != ctx.actor.user) && ctx.has_third_rules()? {
        super::sponsors::may_hold_token(ctx, bot)?;
    }
    Ok(held.into_iter().try_for_each(|(key, _)| grant(ctx, key, bot, ctx.actor.user))?)
}

/// Refuses to add a bot with a token that is not open, unless an administrator does it.
pub(super) fn may_be_added(ctx: &Context<'_>, user: UserId) -> Ruled<()> {
    crate::assistants::accounts::check_added(ctx, user)?;
    if is_confined(&ctx.changes, user)? && !is_open(&ctx.changes, user)? {
        ctx.require_admin().map(drop)
    } else {
        Ok(())
    }
}

/// Gives a bot a token and its channels, or takes the token away.
pub(crate) fn set_token(ctx: &mut Context<'_>, command: &SetBotToken) -> Ruled<Reply> {
    ctx.require_admin()?;
    let user = UserId(command.user);
    crate::assistants::accounts::require_ordinary(ctx, user.0)?;
    let row = ctx.changes.row::<rows::User>(Key::User(user))?.ok_or(RefusalCode::UserNotFound)?;
    let before = ctx.changes.row::<rows::Bot>(Key::Bot(user))?;
    // Whoever has a password has rights of its own, which must not go unasked.
    if row.role() != Role::Bot || before.is_none() && !row.password_hash.is_empty() {
        return Err(RefusalCode::Forbidden.into());
    }
    let ends = command.token_hash.is_empty();
    if row.disabled && !ends {
        return Err(RefusalCode::UserDisabled.into());
    }
    if ctx.late_ms > 0 && before.as_ref().is_some_and(|before| before.changed_ms > ctx.now_ms) {
        return Ok(Reply::Done);
    }
    if !ends {
        hand_over(ctx, user)?;
    }
    let used_ms = before.map_or(0, |before| before.used_ms);
    ctx.changes.put(Key::Bot(user), rows::Bot { creator: ctx.actor.user, changed_ms: ctx.now_ms, used_ms })?;
    sessions::end_all(ctx, user, SessionId(0))?;
    if !ends {
        let opening =
            Opening { user, token_hash: &command.token_hash, device: &row.display_name, expires_ms: NEVER_MS };
        sessions::open(ctx, opening)?;
    }
    for id in &command.channels {
        let row = channel(&ctx.changes, ChannelId(*id))?;
        super::readers::require_add(ctx, &row)?;
        if !is_member(ctx, ChannelId(row.id), user)? {
            channels::join(ctx, Joining { channel: &row, user, role: MemberRole::Member })?;
        }
    }
    let action = if ends { "bot.end" } else { "bot.set_token" };
    let after = Some(audit::user(&row));
    ctx.audit(Act { action, kind: "user", target: user.0, before: None, after });
    Ok(Reply::Done)
}

/// A bot notes that it is there.
pub(crate) fn note_use(ctx: &mut Context<'_>) -> Ruled<Reply> {
    let key = Key::Bot(UserId(ctx.actor.user));
    let row = ctx.changes.row::<rows::Bot>(key)?.ok_or(RefusalCode::Forbidden)?;
    if ctx.now_ms > row.used_ms {
        ctx.changes.put(key, rows::Bot { used_ms: ctx.now_ms, ..*row })?;
    }
    Ok(Reply::Done)
}
