//! One pass over what a site stored before it had the fourth rules, or before it was a site: audit records, their copies, split records, votes and preferences.

use super::ledger::Ledger;
use super::name::{ANNEX, Kind};
use super::row::Site;
use super::{Read, audit_copies, cells, conflicts, extension, preferences, profile, show, split, verify, votes};
use crate::chat::Ruled;
use crate::keys::Key;
use crate::limits::PAGE_CHUNK_ROWS;
use crate::rows::{Audit, Reference};
use crate::view::{Direction, View, ViewExt};

/// Does some work from a position on, and returns the next position.
type Step = fn(&mut Ledger<'_, '_>, u64) -> Ruled<Option<u64>>;

const STEPS: [Step; 4] = [show_fields, index_copies, share_records, show_votes_and_preferences];
const DONE: u64 = u64::MAX;

fn next(view: &dyn View) -> Read<Option<(Key, Step, u64)>> {
    for (key, step) in (0..).map(Key::SiteUpgrade).zip(STEPS) {
        let position = view.row::<Reference>(key)?.map_or(0, |row| row.id);
        if position != DONE {
            return Ok(Some((key, step, position)));
        }
    }
    Ok(None)
}

/// Whether the pass can and must go on, or a fill of extensions is due.
pub fn is_due(view: &dyn View, site: &Site) -> Read<bool> {
    Ok(is_pass_due(view, site)? || !site.indexing && extension::fills::is_due(view, site)?)
}

fn is_pass_due(view: &dyn View, site: &Site) -> Read<bool> {
    Ok(!site.indexing && next(view)?.is_some() && profile::accepts_annexes(view, site)?)
}

pub(super) fn run(ledger: &mut Ledger<'_, '_>) -> Ruled<()> {
    if is_pass_due(ledger.view(), &ledger.site)?
        && let Some((key, step, position)) = next(ledger.view())?
    {
        let id = step(ledger, position)?.unwrap_or(DONE);
        ledger.ctx.changes.put(key, Reference { id })?;
    }
    Ok(extension::fills::run(ledger)?)
}

fn show_fields(ledger: &mut Ledger<'_, '_>, mut first: u64) -> Ruled<Option<u64>> {
    for _ in 0..PAGE_CHUNK_ROWS {
        let Some(scope) = verify::next_scope(ledger.view(), first)? else { return Ok(None) };
        show::all(ledger, scope, super::retention::FLOOR)?;
        for field in cells::of_kind(ledger.view(), scope, Kind::Setting)? {
            if super::groups::key_of(&field.name).or_else(|| super::retention::key_of(&field.name)).is_some() {
                show::cell(ledger, &field.name)?;
                let (slot, _) = cells::locate(ledger.view(), &field.name)?;
                conflicts::update(ledger, &field.name, slot, &field.cell)?;
            }
            let Some(whole) = split::whole_of(&field.name) else { continue };
            show::cell(ledger, &whole)?;
            for name in [&field.name, &whole] {
                let (slot, row) = cells::locate(ledger.view(), name)?;
                conflicts::update(ledger, name, slot, &row.unwrap_or_default().cell)?;
            }
        }
        first = scope + 1;
    }
    Ok(Some(first))
}

fn index_copies(ledger: &mut Ledger<'_, '_>, first: u64) -> Ruled<Option<u64>> {
    let page = cells::page(ledger.view(), audit_copies::SCOPE, first, u64::MAX)?;
    page.iter().try_for_each(|(_, row)| show::cell(ledger, &row.name))?;
    Ok(page.get(PAGE_CHUNK_ROWS - 1).map(|(slot, _)| slot + 1))
}

fn share_records(ledger: &mut Ledger<'_, '_>, first: u64) -> Ruled<Option<u64>> {
    let page = ledger.view().rows::<Audit>(Key::Audit(first)..=Key::Audit(u64::MAX), Direction::Up, PAGE_CHUNK_ROWS)?;
    let mut next = None;
    for (key, row) in &page {
        let Key::Audit(index) = *key else { continue };
        audit_copies::share(ledger, index, row)?;
        next = Some(index + 1);
    }
    Ok(next.filter(|_| page.len() == PAGE_CHUNK_ROWS))
}

fn show_votes_and_preferences(ledger: &mut Ledger<'_, '_>, mut first: u64) -> Ruled<Option<u64>> {
    let mut read = 0;
    while read < PAGE_CHUNK_ROWS {
        let Some(scope) = verify::next_scope(ledger.view(), first)? else { return Ok(None) };
        (first, read) = (scope + 1, read + 1);
        for kind in [Kind::Reaction, ANNEX].into_iter().filter(|_| scope != audit_copies::SCOPE) {
            let rows = cells::of_kind(ledger.view(), scope, kind)?;
            read += rows.len();
            for row in rows.iter().filter(|row| {
                votes::is_named(&row.name)
                    || super::presses::key_of(&row.name).is_some()
                    || preferences::is_named(&row.name)
            }) {
                show::cell(ledger, &row.name)?;
            }
        }
    }
    Ok(Some(first))
}
