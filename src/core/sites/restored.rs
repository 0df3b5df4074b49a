//! A site that was restored from a backup. Its state is stale until it has caught up, so it must not act on it for others.

use super::ledger::Ledger;
use super::row::Site;
use super::{Read, fields, own};
use crate::chat::{Context, Ruled, planned};
use crate::keys::Key;
use crate::machine::has_fourth_rules;
use crate::refusal::RefusalCode;
use crate::rows::{Reference, Role};
use crate::view::{View, ViewExt};

/// Closes the links, as the original may still be running.
pub(crate) fn pause(ctx: &mut Context<'_>) -> Read<()> {
    let Some(site) = own(&ctx.changes)?.filter(|site| site.peers() != 0) else { return Ok(()) };
    ctx.changes.put(Key::Site, Site { paused: true, catching_up: true, ..site })
}

/// Whether a restore leaves sessions and scheduled messages alone, because other sites will tell what became of them.
pub(crate) fn relies_on_peers(view: &dyn View) -> Read<bool> {
    Ok(own(view)?.is_some_and(|site| site.peers() != 0) && has_fourth_rules(view)?)
}

/// Whether this is a new or restored site that has not caught up.
pub fn is_catching_up(view: &dyn View) -> Read<bool> {
    Ok(own(view)?.is_some_and(|site| site.catching_up))
}

/// Whether a session is from the backup, and may have been ended since.
pub fn is_suspended(view: &dyn View, session: u64) -> Read<bool> {
    let is_older = |restore: &Reference| super::ids::unix_ms(session) < super::ids::unix_ms(restore.id);
    Ok(is_catching_up(view)? && view.row::<Reference>(Key::LastRestore)?.as_deref().is_some_and(is_older))
}

/// Refuses a shared write, unless it is an owner's or was acknowledged earlier.
pub(super) fn require_current(ctx: &Context<'_>, site: &Site) -> Ruled<()> {
    if site.catching_up
        && ctx.late_ms == 0
        && has_fourth_rules(&ctx.changes)?
        && !ctx.acting_role().is_ok_and(|role| role == Role::Owner)
    {
        return Err(RefusalCode::SiteCatchingUp.into());
    }
    Ok(())
}

/// Gives overdue scheduled messages back to their authors, when no other site can say whether they were cancelled.
pub(super) fn hold_overdue(ledger: &mut Ledger<'_, '_>) -> Ruled<()> {
    if !has_fourth_rules(ledger.view())? {
        return Ok(());
    }
    let overdue = planned::due(ledger.view(), ledger.ctx.now_ms, usize::MAX)?;
    planned::hold_overdue(ledger.ctx)?;
    for (user, plan, _) in overdue.into_iter().filter(|(_, _, row)| row.seq == 0) {
        for (name, value) in fields::of(ledger.view(), Key::Planned(user, plan))? {
            ledger.write(&name, value)?;
        }
    }
    Ok(())
}
