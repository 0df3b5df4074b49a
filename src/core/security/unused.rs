//! Disabling unused accounts. An account is in use while it has a session at any site.
//!
//! - Owners, holders of a duty, bots and app users are never disabled.
//! - Only time under regular checks counts. After a gap (a wrong clock, a restore, a silent site) the period starts again.

use serde_json::json;

use super::row::SignInPeriods;
use super::{is_person, rules, stored_ms};
use crate::audit::Act;
use crate::chat::{Context, Ruled, links, sessions, users};
use crate::ids::{SessionId, UserId};
use crate::keys::Key;
use crate::limits::{DAY_MS, SECURITY_BATCH_MAX, UNUSED_CHECK_MS, UNUSED_GAP_MS_MAX};
use crate::rows::{Reference, Role, User};
use crate::sites::{self, Read, zones};
use crate::view::{View, ViewExt};

/// Whether this site can tell that an account is unused: it is trusted, and has recently heard from every other site.
pub fn can_judge(view: &dyn View, now_ms: u64) -> Read<bool> {
    let Some(site) = sites::own(view)? else { return Ok(true) };
    sites::numbers(site.peers()).try_fold(!site.catching_up && !site.is_branch(site.number), |all, number| {
        let peer = sites::peer(view, number)?;
        Ok(all && peer.stuck == 0 && now_ms.abs_diff(peer.heard_ms) <= UNUSED_GAP_MS_MAX)
    })
}

/// Whether it is time for the next check.
pub fn is_check_due(view: &dyn View, now_ms: u64) -> Read<bool> {
    let checked_ms = rules::periods(view)?.checked_ms;
    Ok(checked_ms > 0 && now_ms.abs_diff(checked_ms) >= UNUSED_CHECK_MS && can_judge(view, now_ms)?)
}

fn is_unused(view: &dyn View, user: &User, now_ms: u64) -> Read<bool> {
    let id = UserId(user.id);
    let is_held = sites::own(view)?.map_or(Ok(true), |site| zones::may_hold(view, &site, site.number, user.id))?;
    let is_exempt = user.role() == Role::Owner || view.get(&Key::Duty(id))?.is_some() || !is_person(view, user)?;
    if user.disabled || is_exempt || !is_held {
        return Ok(false);
    }
    let since_ms = stored_ms(view, Key::LastUse(id))?.max(rules::periods(view)?.unused_ms);
    let sessions = sessions::of_user(view, id)?;
    let last_ms = sessions.iter().filter(|row| !row.is_phone()).map(|row| row.expires_ms).fold(since_ms, u64::max);
    Ok(now_ms.saturating_sub(last_ms) >= u64::from(rules::of(view)?.unused_days) * DAY_MS)
}

/// The first unused accounts.
pub fn find(view: &dyn View, now_ms: u64) -> Read<Vec<u64>> {
    let mut found = Vec::new();
    for user in users::all(view)? {
        if found.len() < SECURITY_BATCH_MAX && is_unused(view, &user, now_ms)? {
            found.push(user.id);
        }
    }
    Ok(found)
}

/// Restarts the period of an account.
pub(crate) fn note_use(ctx: &mut Context<'_>, user: UserId) -> Read<()> {
    if rules::periods(&ctx.changes)?.unused_ms > 0 {
        ctx.changes.put(Key::LastUse(user), Reference { id: ctx.now_ms.max(ctx.late_ms) })?;
    }
    Ok(())
}

pub(super) fn disable(ctx: &mut Context<'_>, ids: &[u64]) -> Ruled<()> {
    let old = rules::periods(&ctx.changes)?;
    if old.unused_ms == 0 || !can_judge(&ctx.changes, ctx.now_ms)? {
        return Ok(());
    }
    let unused_ms = if ctx.now_ms.abs_diff(old.checked_ms) > UNUSED_GAP_MS_MAX { ctx.now_ms } else { old.unused_ms };
    ctx.changes.put(Key::SignInPeriods, SignInPeriods { unused_ms, checked_ms: ctx.now_ms, ..old })?;
    let mut names = Vec::new();
    for id in ids.iter().copied().map(UserId) {
        if let Some(user) = ctx.changes.row::<User>(Key::User(id))?
            && is_unused(&ctx.changes, &user, ctx.now_ms)?
        {
            sessions::end_all(ctx, id, SessionId(0))?;
            links::store(ctx, User { disabled: true, ..(*user).clone() })?;
            names.push(user.username.clone());
        }
    }
    if !names.is_empty() {
        let after = Some(json!({ "usernames": names }));
        ctx.audit(Act { action: "user.disable_unused", kind: "settings", target: 0, before: None, after });
    }
    Ok(())
}
