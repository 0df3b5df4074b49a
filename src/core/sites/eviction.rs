//! Erasing what a site stores outside its zone. It waits for the period of the policy, and until a trusted holder has confirmed everything.

use super::ledger::Ledger;
use super::mutation::Mutation;
use super::row::Site;
use super::safe::{self, FileReport};
use super::{Read, audit_copies, index, numbers, own, peer, verify, zones};
use crate::chat::{Context, Ruled};
use crate::keys::Key;
use crate::retention::policy::{Chain, ZONES};
use crate::retention::row::Eviction;
use crate::retention::{clock, floor, scan};
use crate::view::{View, ViewExt};

/// The scopes that this site stores outside their zone.
pub fn outside_zone(view: &dyn View) -> Read<Vec<u64>> {
    let (Some(site), mut found, mut first) = (own(view)?, Vec::new(), 0) else { return Ok(Vec::new()) };
    while let Some(scope) = verify::next_scope(view, first)? {
        found.extend(is_outside(view, &site, scope)?.then_some(scope));
        first = scope + 1;
    }
    Ok(found)
}

fn is_outside(view: &dyn View, site: &Site, scope: u64) -> Read<bool> {
    Ok(scope != audit_copies::SCOPE
        && index::scope(view, scope)?.digest != 0
        && !zones::may_hold(view, site, site.number, scope)?)
}

/// The noted scopes of which something is left, including preserved evidence.
pub fn unfinished(view: &dyn View) -> Read<Vec<(u64, Eviction)>> {
    let mut left = Vec::new();
    for found in scan::by_id::<Eviction>(view, Key::Eviction) {
        let (scope, row) = found?;
        let [first, last] = [0, u64::MAX].map(|slot| Key::Preserved(crate::ids::ChannelId(scope), slot));
        if index::scope(view, scope)?.digest != 0 || !view.scan(first..=last, crate::view::Direction::Up, 1)?.is_empty()
        {
            left.push((scope, *row));
        }
    }
    Ok(left)
}

/// How many scopes a site stores outside their zone, including those of which only evidence is left.
pub(super) fn count(view: &dyn View) -> Read<u64> {
    let noted = unfinished(view)?.into_iter().map(|(scope, _)| scope);
    let exits = own(view)?.into_iter().flat_map(|site| {
        scan::by_id::<crate::rows::Reference>(view, move |scope| Key::ZoneExit(site.number.into(), scope))
    });
    let mut scopes: std::collections::BTreeSet<u64> = noted.collect();
    for found in exits {
        let scope = found?.0;
        scopes.extend((index::scope(view, scope)?.digest != 0).then_some(scope));
    }
    Ok(scopes.len() as u64)
}

/// The same for any site. `None` for one that was removed, or has not reported for two days.
pub fn reported(view: &dyn View, own: &Site, number: u32, now_ms: u64) -> Read<Option<u64>> {
    if number == own.number {
        return count(view).map(Some);
    }
    let report = super::profile::of(view, number)?.retention.filter(|_| own.removed & super::bit(number) == 0);
    Ok(report.filter(|report| report.day + 1 >= now_ms / crate::limits::DAY_MS).map(|report| report.outside_zone))
}

/// Whether a scope is being erased or has been.
pub(crate) fn has_started(view: &dyn View, scope: u64) -> Read<bool> {
    Ok(view.row::<Eviction>(Key::Eviction(scope))?.is_some_and(|row| row.started))
}

/// Whether a trusted holder has confirmed all of this site's changes to a scope with their files, since it became due.
fn is_handed_over(view: &dyn View, site: &Site, scope: u64, sites: u64, due_ms: u64) -> Read<bool> {
    let holders = zones::holders(view, site, scope)? & sites & site.peers() & !site.branches & !safe::gone(view, site)?;
    for number in numbers(holders) {
        let state = peer(view, number)?;
        let changed = index::scope(view, scope)?.changed.min(site.head.index).max(state.filled);
        let has_files = |report: FileReport| report.before_row > changed && report.pending + report.skipped == 0;
        if state.heard_ms >= due_ms
            && state.peer_stuck == 0
            && state.acked.is_some_and(|acked| acked.covers(changed))
            && FileReport::last_of(&state).is_some_and(has_files)
            && !zones::is_stale_for(view, site, number, scope)?
        {
            return Ok(true);
        }
    }
    Ok(Mutation::EvictUnconfirmed.is_on())
}

/// When a scope is due to be erased; `None` without a policy.
pub fn due_ms(view: &dyn View, row: &Eviction, at_ms: u64) -> Read<Option<u64>> {
    let days = Chain::of(view, ZONES)?.at(at_ms).delete_after_days;
    Ok((days > 0).then(|| row.since_ms + u64::from(days) * crate::limits::DAY_MS))
}

/// The next state of a scope, if a step is due.
pub(crate) fn next(view: &dyn View, scope: u64, at_ms: u64) -> Read<Option<Eviction>> {
    let Some(site) = own(view)? else { return Ok(None) };
    if !is_outside(view, &site, scope)? {
        return Ok(None);
    }
    let Some(row) = view.row::<Eviction>(Key::Eviction(scope))? else {
        return Ok(Some(Eviction { since_ms: at_ms, sites: site.known, started: false }));
    };
    let Some(due_ms) = due_ms(view, &row, at_ms)?.filter(|due_ms| *due_ms <= at_ms) else { return Ok(None) };
    Ok(is_handed_over(view, &site, scope, row.sites, due_ms)?.then_some(Eviction { started: true, ..*row }))
}

pub(crate) fn advance(ctx: &mut Context<'_>, scope: u64) -> Ruled<()> {
    if let Some(row) = next(&ctx.changes, scope, clock::require_running(ctx)?)? {
        ctx.changes.put(Key::Eviction(scope), row)?;
        if row.started {
            floor::request_purge(ctx, scope)?;
        }
    }
    Ok(())
}

/// The site holds a scope again. If it has erased any of it, it asks for a fill: its peers may not have seen it leave.
pub(super) fn cancel(ledger: &mut Ledger<'_, '_>, scope: u64) -> Read<()> {
    if has_started(ledger.view(), scope)? {
        ledger.regained.push(scope);
    }
    ledger.set(Key::Eviction(scope), None::<Eviction>).map(drop)
}
