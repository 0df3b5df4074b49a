//! The timed lock after failed sign-ins. Failures are in the log, so all nodes of a site count them together, across restarts.

use std::sync::Arc;

use super::row::SignInFailures;
use super::{MINUTE_MS, duties, remove, rules};
use crate::audit::{self, Act};
use crate::chat::{Context, Ruled, users};
use crate::ids::UserId;
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::User;
use crate::sites::Read;
use crate::view::{Direction, View, ViewExt};

/// The number of failures that still count, and until when.
fn recent_failures(view: &dyn View, user: UserId, now_ms: u64) -> Read<Option<(u32, u64)>> {
    let Some(row) = view.row::<SignInFailures>(Key::SignInFailures(user))? else { return Ok(None) };
    let lock_ms = u64::from(rules::of(view)?.lock_minutes) * MINUTE_MS;
    // In both directions: a clock that was years ahead must not lock an account for years.
    Ok((now_ms.abs_diff(row.last_ms) < lock_ms).then_some((row.count, row.last_ms + lock_ms)))
}

/// When the lock of an account ends, if it is locked.
pub fn locked_until(view: &dyn View, user: UserId, now_ms: u64) -> Read<Option<u64>> {
    let Some((count, until_ms)) = recent_failures(view, user, now_ms)? else { return Ok(None) };
    Ok((count >= rules::of(view)?.lock_failures).then_some(until_ms))
}

/// The locked accounts, each with the end of its lock.
pub fn all(view: &dyn View, now_ms: u64) -> Read<Vec<(Arc<User>, u64)>> {
    let (range, mut locked) = (Key::SignInFailures(UserId(0))..=Key::SignInFailures(UserId(u64::MAX)), Vec::new());
    for (key, _) in view.scan(range, Direction::Up, usize::MAX)? {
        let Key::SignInFailures(id) = key else { continue };
        locked.extend(view.row::<User>(Key::User(id))?.zip(locked_until(view, id, now_ms)?));
    }
    Ok(locked)
}

/// Whether a failure counts towards a lock. Failures do not extend a lock, and a directory locks its own accounts.
pub fn counts_failure(view: &dyn View, user: &User, now_ms: u64) -> Read<bool> {
    Ok(rules::of(view)?.lock_failures > 0
        && !user.password_hash.is_empty()
        && locked_until(view, UserId(user.id), now_ms)?.is_none())
}

pub(super) fn count_failure(ctx: &mut Context<'_>, id: UserId) -> Ruled<()> {
    let user = ctx.changes.row::<User>(Key::User(id))?.ok_or(RefusalCode::UserNotFound)?;
    let now_ms = ctx.now_ms.max(ctx.late_ms);
    if !counts_failure(&ctx.changes, &user, now_ms)? {
        return Ok(());
    }
    let count = recent_failures(&ctx.changes, id, now_ms)?.map_or(0, |(count, _)| count) + 1;
    ctx.changes.put(Key::SignInFailures(id), SignInFailures { count, last_ms: ctx.now_ms })?;
    if locked_until(&ctx.changes, id, now_ms)?.is_some() {
        ctx.audit(Act {
            action: "user.lock",
            kind: "user",
            target: id.0,
            before: None,
            after: Some(audit::user(&user)),
        });
    }
    Ok(())
}

/// Resets the count. A sign-in at another site does not end a lock here.
pub(super) fn note_success(ctx: &mut Context<'_>, user: UserId) -> Read<()> {
    if locked_until(&ctx.changes, user, ctx.now_ms)?.is_none() {
        remove(ctx, Key::SignInFailures(user))
    } else {
        Ok(())
    }
}

pub(super) fn unlock(ctx: &mut Context<'_>, id: UserId) -> Ruled<()> {
    let acting = ctx.require_admin()?;
    let user = ctx.changes.row::<User>(Key::User(id))?.ok_or(RefusalCode::UserNotFound)?;
    if duties::is_separated(&ctx.changes)? {
        duties::require_policy_rights(ctx)?;
    } else {
        users::require_owner_for(acting, &[user.role()])?;
    }
    remove(ctx, Key::SignInFailures(id))?;
    ctx.audit(Act { action: "user.unlock", kind: "user", target: id.0, before: None, after: Some(audit::user(&user)) });
    Ok(())
}
