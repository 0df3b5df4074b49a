//! A site that could not take extensions has skipped some, and has sent none. After its update it sends all of its own, and asks its peers
//! for theirs through its profile.

use crate::chat::Context;
use crate::keys::Key;
use crate::limits::{CLOCK_JUMP_DAYS_MAX, DAY_MS};
use crate::machine::has_fifth_rules;
use crate::retention::{self, edit_history};
use crate::sites::journal::EVERYTHING;
use crate::sites::ledger::Ledger;
use crate::sites::name::Lane;
use crate::sites::row::{ExtensionFill, Item, Site};
use crate::sites::safe::FileReport;
use crate::sites::{Read, numbers, own, peer, profile};
use crate::view::{View, ViewExt};

fn last(view: &dyn View, site: u32) -> Read<Option<ExtensionFill>> {
    Ok(view.row::<ExtensionFill>(Key::ExtensionFill(site.into()))?.map(|row| *row))
}

/// This site's request, for its profile. `None` while it takes no extensions.
pub fn request(view: &dyn View, site: &Site) -> Read<Option<u64>> {
    Ok(last(view, site.number)?.map(|fill| fill.request))
}

/// A new site needs no fill beyond its first.
pub(in crate::sites) fn start(ledger: &mut Ledger<'_, '_>) -> Read<()> {
    if !has_fifth_rules(ledger.view())? {
        return Ok(());
    }
    edit_history::request(ledger.ctx)?;
    ledger.ctx.changes.put(Key::ExtensionFill(ledger.site.number.into()), ExtensionFill::default())
}

fn own_fill(view: &dyn View) -> Read<Option<(Key, ExtensionFill)>> {
    let Some(site) = own(view)? else { return Ok(None) };
    Ok(last(view, site.number)?.map(|fill| (Key::ExtensionFill(site.number.into()), fill)))
}

/// Notes that this site has refused or discarded evidence.
pub(crate) fn note_gap(ctx: &mut Context<'_>) -> Read<()> {
    match own_fill(&ctx.changes)? {
        Some((key, fill)) if !fill.has_gaps => ctx.changes.put(key, ExtensionFill { has_gaps: true, ..fill }),
        _ => Ok(()),
    }
}

/// Makes a new exchange due if this site lacks evidence that may be covered now.
pub(crate) fn ask_again(ctx: &mut Context<'_>) -> Read<()> {
    own_fill(&ctx.changes)?.filter(|(_, fill)| fill.has_gaps).map_or(Ok(()), |(key, _)| ctx.changes.delete(key))
}

/// The peers whose request has not been answered, each with that request.
fn unanswered(view: &dyn View, site: &Site) -> Read<Vec<(u32, u64)>> {
    let mut found = Vec::new();
    for number in numbers(site.peers()) {
        let answered = last(view, number)?.unwrap_or_default().request;
        found.extend(
            profile::of(view, number)?.extensions.filter(|request| *request != answered).map(|new| (number, new)),
        );
    }
    Ok(found)
}

pub(in crate::sites) fn is_due(view: &dyn View, site: &Site) -> Read<bool> {
    Ok(has_fifth_rules(view)? && (request(view, site)?.is_none() || !unanswered(view, site)?.is_empty()))
}

pub(in crate::sites) fn run(ledger: &mut Ledger<'_, '_>) -> Read<()> {
    if !has_fifth_rules(ledger.view())? {
        return Ok(());
    }
    if request(ledger.view(), &ledger.site)?.is_none() {
        return exchange_all(ledger);
    }
    unanswered(ledger.view(), &ledger.site)?.into_iter().try_for_each(|(number, request)| fill(ledger, number, request))
}

/// Fills every peer, and asks each of them for a fill.
pub(in crate::sites) fn exchange_all(ledger: &mut Ledger<'_, '_>) -> Read<()> {
    edit_history::request(ledger.ctx)?;
    let own = ExtensionFill { request: ledger.ctx.id, row: ledger.ctx.index, has_gaps: false };
    ledger.ctx.changes.put(Key::ExtensionFill(ledger.site.number.into()), own)?;
    for number in numbers(ledger.site.peers()) {
        let request = profile::of(ledger.view(), number)?.extensions.unwrap_or(0);
        fill(ledger, number, request)?;
    }
    Ok(())
}

fn fill(ledger: &mut Ledger<'_, '_>, number: u32, request: u64) -> Read<()> {
    for lane in [Lane::Control, Lane::Chat] {
        ledger.note(lane, Item { scope: EVERYTHING, fill_for: Some(number), sort: 1, ..Item::default() });
    }
    ledger
        .ctx
        .changes
        .put(Key::ExtensionFill(number.into()), ExtensionFill { request, row: ledger.ctx.index, has_gaps: false })
}

/// Whether a peer takes extensions.
pub fn is_supported(view: &dyn View, number: u32) -> Read<bool> {
    Ok(profile::of(view, number)?.extensions.is_some())
}

/// The peers that take none, because they run version 0.3 or earlier. A site behind a one-way link has no profile here, and is not listed.
pub fn unsupported(view: &dyn View) -> Read<Vec<u32>> {
    let mut found = Vec::new();
    for peer in numbers(own(view)?.map_or(0, |site| site.peers())) {
        let profile = profile::of(view, peer)?;
        found.extend((profile.extensions.is_none() && profile != profile::Profile::default()).then_some(peer));
    }
    Ok(found)
}

/// Whether a peer has verified a later date than this site, and so refuses evidence that is still covered here.
fn is_ahead(view: &dyn View, number: u32) -> Read<bool> {
    let day = retention::state(view)?.unwrap_or_default().verified_ms / DAY_MS;
    let report = profile::of(view, number)?.retention.unwrap_or_default();
    Ok(day > 0 && report.is_verified && report.day > day + CLOCK_JUMP_DAYS_MAX)
}

/// Whether a peer's receipts count for extensions too: it takes them, and has confirmed its last fill with the files.
pub fn is_confirmed(view: &dyn View, site: &Site, number: u32) -> Read<bool> {
    let (fill, state) = (last(view, number)?.unwrap_or_default(), peer(view, number)?);
    Ok(request(view, site)?.is_some()
        && !is_ahead(view, number)?
        && profile::of(view, number)?.extensions == Some(fill.request)
        && state.acked.is_some_and(|acked| acked.covers(fill.row))
        && FileReport::last_of(&state).is_none_or(|report| report.before_row > fill.row))
}
