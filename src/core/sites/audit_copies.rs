//! Copies of every site's audit records at the trusted sites. A copy is named by its content, so it cannot be changed or doubled.

use std::sync::Arc;

use bytes::Bytes;

use super::ledger::Ledger;
use super::name::{ANNEX, Name, hash};
use super::row::{Site, SiteCell};
use super::{Cell, Read, Stamp, Version, cells, index, profile, values, zones};
use crate::keys::Key;
use crate::limits::SITE_VALUE_BYTES_MAX;
use crate::rows::{Audit, Reference};
use crate::view::{Direction, View, ViewExt};

/// Their scope. It is in no zone, so the trusted sites hold it.
pub const SCOPE: u64 = 1;
/// A copy's number is its time in milliseconds, followed by this many bits.
const ORDER_BITS: u32 = 10;

fn name(site: u32, index: u64, value: &[u8]) -> Name {
    Name { id: site.into(), root: index, life: hash(value), text: "audit".to_owned(), ..Name::new(ANNEX, SCOPE) }
}

fn cell(site: u32, value: Bytes) -> Cell {
    Cell::of(Version { stamp: Stamp { ms: 1, site, hash: 0 }, value, user: 0 })
}

/// Whether a fact is a new or unchanged record of this site.
pub(super) fn is_valid(view: &dyn View, site: u32, named: &Name, received: &Cell) -> Read<bool> {
    let value = received.latest();
    Ok(value.len() <= SITE_VALUE_BYTES_MAX
        && *named == name(site, named.root, &value)
        && *received == cell(site, value)
        && cells::locate(view, named)?.1.is_none_or(|held| held.cell == *received))
}

/// Whether a user or channel is in a zone that may leave out a trusted site. A zone with a branch is there to add that branch.
fn is_confined(view: &dyn View, site: &Site, id: u64) -> Read<bool> {
    let trusted = site.known & !site.removed & !site.branches;
    let zone = index::scope(view, id)?.holders.filter(|holders| !holders.trusted);
    Ok(zone.is_some_and(|zone| zone.sites & site.branches == 0 || zone.sites & trusted != trusted))
}

/// A record without the details that must stay in their zone.
fn shareable(view: &dyn View, site: &Site, row: &Audit) -> Read<Audit> {
    let named = [&row.before, &row.after].into_iter().flat_map(|json| json.split('"')).filter_map(|id| id.parse().ok());
    let mut is_withheld = row.before.len() + row.after.len() > SITE_VALUE_BYTES_MAX / 2;
    // It names contents, but not their channels.
    is_withheld |= row.action == "files.remove" && !zones::all(view)?.is_empty();
    for id in named.chain([row.target]) {
        is_withheld = is_withheld || is_confined(view, site, id)?;
    }
    let mut copy = row.clone();
    if is_withheld {
        (copy.before, copy.after) = (String::new(), r#"{"withheld":true}"#.to_owned());
    }
    if is_confined(view, site, row.actor)? {
        copy.address.clear();
    }
    Ok(copy)
}

/// Shares the audit record of a log entry, unless it only lists what another site has recorded.
pub(super) fn share(ledger: &mut Ledger<'_, '_>, index: u64, row: &Audit) -> Read<()> {
    let site = ledger.site;
    if row.action == "site.receive" || !profile::accepts_annexes(ledger.view(), &site)? {
        return Ok(());
    }
    let value = values::encode(&shareable(ledger.view(), &site, row)?);
    let name = name(site.number, index, &value);
    ledger.merge(&name, &cell(site.number, value), false)?;
    show(ledger, &name)
}

/// Adds a copy to the index by time.
pub(super) fn show(ledger: &mut Ledger<'_, '_>, name: &Name) -> Read<()> {
    let (slot, stored) = cells::locate(ledger.view(), name)?;
    let Some(row) = stored.and_then(|row| values::decode::<Audit>(&row.cell.latest())) else { return Ok(()) };
    let mut number = row.at_ms << ORDER_BITS | (name.root % (1 << ORDER_BITS));
    while let Some(taken) = ledger.view().row::<Reference>(Key::AuditCopy(name.id, number))? {
        // The same record may have been shared with and without its details.
        if ledger.view().row::<SiteCell>(Key::SiteCell(SCOPE, taken.id))?.is_some_and(|row| row.name.root == name.root)
        {
            return Ok(());
        }
        number = number.wrapping_add(1);
    }
    ledger.ctx.changes.put(Key::AuditCopy(name.id, number), Reference { id: slot })
}

/// The newest copies from some sites below a number, with their numbers.
pub fn page(view: &dyn View, sites: &[u32], before: u64, limit: usize) -> Read<Vec<(u64, Arc<Audit>)>> {
    let mut found = Vec::new();
    for site in sites.iter().map(|site| u64::from(*site)) {
        let range = Key::AuditCopy(site, 0)..=Key::AuditCopy(site, before.saturating_sub(1));
        for (key, slot) in view.rows::<Reference>(range, Direction::Down, limit)? {
            let stored = view.row::<SiteCell>(Key::SiteCell(SCOPE, slot.id))?.unwrap_or_default();
            found.push((key.rank() as u64, Arc::new(values::decode(&stored.cell.latest()).unwrap_or_default())));
        }
    }
    found.sort_by_key(|(number, _)| std::cmp::Reverse(*number));
    found.truncate(limit);
    Ok(found)
}

/// The copies from a site with this time, and some earlier ones.
pub(crate) fn at(view: &dyn View, site: u32, at_ms: u64) -> Read<Vec<Arc<Audit>>> {
    let found = page(view, &[site], (at_ms + 1) << ORDER_BITS, crate::limits::PAGE_CHUNK_ROWS)?;
    Ok(found.into_iter().map(|(_, row)| row).collect())
}
