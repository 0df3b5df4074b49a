//! A site that was restored from a backup. Its state is stale until it has caught up, so it must not act on it for others.

use super::ledger::Ledger;
use super::row::{OneWay, Site};
use super::{Read, fields, numbers, own, peer, safe, zones};
use crate::chat::{Context, Ruled, planned};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::machine::has_fourth_rules;
use crate::refusal::RefusalCode;
use crate::rows::{Reference, Role, Thread};
use crate::view::{View, ViewExt};

/// Closes the links, as the original may still be running.
pub(crate) fn pause(ctx: &mut Context<'_>) -> Read<()> {
    let Some(site) = own(&ctx.changes)?.filter(|site| site.peers() != 0) else { return Ok(()) };
    ctx.changes.put(Key::Site, Site { paused: true, catching_up: true, ..site })
}

/// Whether a restore leaves a user's sessions or a conversation's scheduled messages alone, because another trusted site will tell what
/// became of them.
pub(crate) fn is_known_elsewhere(view: &dyn View, id: u64) -> Read<bool> {
    let Some(site) = own(view)? else { return Ok(false) };
    let scope = view.row::<Thread>(Key::Thread(ChannelId(id)))?.map_or(id, |thread| thread.channel);
    Ok(zones::holders(view, &site, scope)? & site.peers() & !site.branches != 0 && has_fourth_rules(view)?)
}

/// The sites that a restored one still waits for. Any one of them may be as stale as the backup.
pub fn awaited_sites(view: &dyn View, site: &Site) -> Read<Vec<u32>> {
    let (Some(restore), true) = (view.row::<Reference>(Key::LastRestore)?, has_fourth_rules(view)?) else {
        return Ok(Vec::new());
    };
    unheard_sites(view, site, super::ids::unix_ms(restore.id))
}

/// The linked trusted sites that have not sent all their changes since a time.
pub fn unheard_sites(view: &dyn View, site: &Site, since_ms: u64) -> Read<Vec<u32>> {
    let mut awaited = Vec::new();
    for number in numbers(site.peers() & !site.branches & !safe::gone(view, site)?) {
        let state = peer(view, number)?;
        let is_complete = state.heard_ms >= since_ms
            && state.stuck == 0
            && state.reached.last().is_some_and(|last| last.position.covers(last.position.head.index));
        let can_send = state.link.as_ref().is_some_and(|link| link.direction() != Some(OneWay::Send));
        awaited.extend((can_send && !is_complete).then_some(number));
    }
    Ok(awaited)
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

/// Refuses a shared write, unless it is the restore's own, an owner's, or was acknowledged earlier.
pub(super) fn require_current(ctx: &Context<'_>, site: &Site) -> Ruled<()> {
    if site.catching_up
        && ctx.late_ms == 0
        && ctx.changes.writes().iter().all(|write| write.key != Key::LastRestore)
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
    planned::hold_overdue(ledger.ctx, |_, _| Ok(false))?;
    for (user, plan, _) in overdue.into_iter().filter(|(_, _, row)| row.seq == 0) {
        for (name, value) in fields::of(ledger.view(), Key::Planned(user, plan))? {
            ledger.write(&name, value)?;
        }
    }
    Ok(())
}
