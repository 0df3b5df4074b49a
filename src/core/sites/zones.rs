//! Which sites may hold a scope.

use std::collections::{BTreeMap, BTreeSet};

use super::ledger::Ledger;
use super::name::{Kind, Name, ORGANISATION};
use super::packet::Position;
use super::row::{Holders, Site};
use super::{Read, bit, cells, index, numbers, show, values};
use crate::chat::Ruled;
use crate::keys::Key;
use crate::retention::{lineage, row::Lineage, scan};
use crate::rows::Reference;
use crate::view::{Direction, View, ViewExt};

impl Holders {
    const TRUSTED: Self = Self { trusted: true, sites: 0 };

    /// The sites, as a mask.
    #[must_use]
    pub const fn mask(self, site: &Site) -> u64 {
        self.sites | if self.trusted { !site.branches } else { 0 }
    }
}

pub(super) fn name(zone: &str) -> Name {
    Name { text: zone.to_owned(), ..Name::new(Kind::Zone, ORGANISATION) }
}

/// A zone.
#[derive(Clone, Debug)]
pub struct Zone {
    /// Its name.
    pub name: String,
    /// Its sites, as a mask.
    pub sites: u64,
}

/// All zones, by name.
pub fn all(view: &dyn View) -> Read<Vec<Zone>> {
    let mut zones = Vec::new();
    for row in cells::of_kind(view, ORGANISATION, Kind::Zone)? {
        zones.push(Zone { name: row.name.text.clone(), sites: values::parse(&values::shown(&row.name, &row.cell)) });
    }
    zones.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(zones)
}

/// The zones that include both sites.
pub fn common(view: &dyn View, one: u32, other: u32) -> Read<Vec<Zone>> {
    let both = bit(one) | bit(other);
    Ok(all(view)?.into_iter().filter(|zone| zone.sites & both == both).collect())
}

/// The channels and users that have been moved, with the name of their zone.
pub fn placements(view: &dyn View) -> Read<Vec<(u64, String)>> {
    let rows = cells::of_kind(view, ORGANISATION, Kind::Placement)?;
    Ok(rows.iter().map(|row| (row.name.id, values::parse(&row.cell.latest()))).collect())
}

/// Places the users and channels that some writes create.
pub(super) fn place_new(ledger: &mut Ledger<'_, '_>, writes: &[crate::view::Write], zone: &str) -> Ruled<()> {
    if !cells::exists(ledger.view(), &name(zone))? {
        return Err(crate::refusal::RefusalCode::ZoneNotFound.into());
    }
    for write in writes.iter().filter(|write| write.before.is_none()) {
        let id = match &write.after {
            Some(crate::rows::Value::User(row)) => row.id,
            Some(crate::rows::Value::Channel(row)) if row.direct.is_empty() => row.id,
            _ => continue,
        };
        ledger.write(&Name::global(Kind::Placement, id), values::json(&zone))?;
    }
    // They have no holders yet that could change, and settling would read every conversation.
    ledger.rezoned.clear();
    Ok(())
}

/// The channels that hold the imported history of one, and are in its zone.
pub(super) fn archives_beside(view: &dyn View, channel: u64) -> Read<Vec<u64>> {
    let zone = |id| cells::json::<String>(view, &Name::global(Kind::Placement, id));
    let mut found = Vec::new();
    for row in scan::by_id::<Lineage>(view, |id| Key::Lineage(crate::ids::ChannelId(id))) {
        let (id, row) = row?;
        found.extend((row.continues.contains(&channel) && zone(id)? == zone(channel)?).then_some(id));
    }
    Ok(found)
}

/// Places a new channel in the zone of the one whose imported history it holds.
pub(super) fn place_archives(ledger: &mut Ledger<'_, '_>, writes: &[crate::view::Write]) -> Ruled<()> {
    for write in writes.iter().filter(|write| write.before.is_none()) {
        let Key::Channel(id) = write.key else { continue };
        let Some(continued) = lineage::of(ledger.view(), id)?.continues.first().copied() else {
            continue;
        };
        let zone: String = cells::json(ledger.view(), &Name::global(Kind::Placement, continued))?;
        if cells::exists(ledger.view(), &name(&zone))? {
            place_new(ledger, std::slice::from_ref(write), &zone)?;
        }
    }
    Ok(())
}

/// The zone of a channel or user. Of concurrent choices, only the sites that all of them allow.
fn placed(view: &dyn View, site: &Site, id: u64) -> Read<Holders> {
    let versions = cells::get(view, &Name::global(Kind::Placement, id))?.versions;
    if versions.iter().all(|version| version.value.is_empty()) {
        return Ok(Holders::TRUSTED);
    }
    let mut sites = u64::MAX;
    for version in versions {
        let zone: String = values::parse(&version.value);
        sites &= if zone.is_empty() { !site.branches } else { cells::json(view, &name(&zone))? };
    }
    Ok(Holders { trusted: false, sites })
}

/// Computes who may hold a scope from the cells.
pub(super) fn compute(view: &dyn View, site: &Site, scope: u64) -> Read<Holders> {
    if scope == ORGANISATION {
        return Ok(Holders { trusted: true, sites: u64::MAX });
    }
    let participants = cells::get(view, &Name::global(Kind::Participants, scope))?.marks;
    if participants.is_empty() {
        return placed(view, site, scope);
    }
    participants.into_keys().try_fold(Holders::default(), |all, user| {
        let one = placed(view, site, user)?;
        Ok(Holders { trusted: all.trusted || one.trusted, sites: all.sites | one.sites })
    })
}

/// The sites that may hold a scope, as a mask.
pub fn holders(view: &dyn View, site: &Site, scope: u64) -> Read<u64> {
    Ok(index::scope(view, scope)?.holders.map_or_else(|| compute(view, site, scope), Ok)?.mask(site))
}

/// Whether a site may hold a scope.
pub fn may_hold(view: &dyn View, site: &Site, holder: u32, scope: u64) -> Read<bool> {
    Ok(holders(view, site, scope)? & bit(holder) != 0)
}

/// The conversations that only other sites may hold, as far as this site knows of them.
pub fn conversations_elsewhere(view: &dyn View, site: &Site) -> Read<BTreeSet<u64>> {
    let mut found = BTreeSet::new();
    for kind in [Kind::Placement, Kind::Participants] {
        for id in cells::of_kind(view, ORGANISATION, kind)?.iter().map(|row| row.name.id) {
            if view.get(&Key::User(crate::ids::UserId(id)))?.is_none() && !may_hold(view, site, site.number, id)? {
                found.insert(id);
            }
        }
    }
    Ok(found)
}

/// Whether a branch has lost a scope, or a user of that conversation, and may not have sent all that it wrote there before.
pub(super) fn is_leaving(view: &dyn View, branch: u32, scope: u64) -> Read<bool> {
    let users = cells::get(view, &Name::global(Kind::Participants, scope))?.marks.into_keys();
    users
        .chain([scope])
        .try_fold(false, |found, id| Ok(found || view.get(&Key::ZoneExit(branch.into(), id))?.is_some()))
}

/// Whether a trusted site lost a scope before a peer was rebuilt. Its hidden copy lacks all later revocations, and must not fill that peer.
pub(super) fn is_stale_for(view: &dyn View, site: &Site, peer: u32, scope: u64) -> Read<bool> {
    if site.removed == 0 || site.is_branch(site.number) || may_hold(view, site, site.number, scope)? {
        return Ok(false);
    }
    let known = view.row::<Reference>(Key::ZoneExit(site.number.into(), scope))?.map_or(0, |exit| exit.id);
    Ok(known & bit(peer) == 0
        && crate::machine::has_fourth_rules(view)?
        && super::takeover::is_rebuilt(view, site, peer)?)
}

/// A branch has sent everything, and knew the zones as of this position.
pub(super) fn confirm_exits(ledger: &mut Ledger<'_, '_>, branch: u32, known: &Position) -> Read<()> {
    let range = Key::ZoneExit(branch.into(), 0)..=Key::ZoneExit(branch.into(), u64::MAX);
    let exits = ledger.view().rows::<Reference>(range, Direction::Up, usize::MAX)?;
    exits
        .iter()
        .filter(|(_, exit)| known.control.row > exit.id)
        .try_for_each(|(key, _)| ledger.ctx.changes.delete(*key))
}

/// Applies the changes of zones so far: fills what a peer may now hold, and hides or shows what this site has lost or gained.
pub(super) fn settle(ledger: &mut Ledger<'_, '_>) -> Ruled<()> {
    if ledger.rezoned.is_empty() {
        return Ok(());
    }
    let changed = std::mem::take(&mut ledger.rezoned);
    let mut gained: BTreeMap<u32, Vec<u64>> = BTreeMap::new();
    for scope in affected(ledger.view(), &changed)? {
        let (site, new) = (ledger.site, compute(ledger.view(), &ledger.site, scope)?);
        if let Some(old) = index::scope(ledger.view(), scope)?.holders.filter(|old| *old != new) {
            ledger.site.rezoned = ledger.ctx.index;
            ledger.change_scope(scope, |_, row| Ok(row.holders.replace(new)))?;
            let (old, new) = (old.mask(&site), new.mask(&site));
            if crate::machine::has_fourth_rules(ledger.view())? {
                for branch in numbers((old ^ new) & site.branches) {
                    let exit = (old & bit(branch) != 0).then_some(Reference { id: ledger.ctx.index });
                    ledger.set(Key::ZoneExit(branch.into(), scope), exit)?;
                }
                if (old ^ new) & bit(site.number) & !site.branches != 0 {
                    let exit = (old & bit(site.number) != 0).then_some(Reference { id: site.known });
                    ledger.set(Key::ZoneExit(site.number.into(), scope), exit)?;
                }
            }
            numbers(new & !old & site.peers()).for_each(|peer| gained.entry(peer).or_default().push(scope));
            if (old ^ new) & bit(site.number) != 0 {
                super::eviction::cancel(ledger, scope)?;
                show::access(ledger, scope)?;
            } else {
                show::all(ledger, scope, Kind::Plan)?;
            }
        }
        // The role in effect depends on the zone.
        show::cell(ledger, &Name::of_user(Kind::Role, scope))?;
    }
    let is_many = gained.values().map(Vec::len).sum::<usize>() > crate::limits::SITE_FILLS_PER_ENTRY_MAX;
    for (peer, scopes) in gained {
        let scopes = if is_many { vec![super::journal::EVERYTHING] } else { scopes };
        scopes.into_iter().try_for_each(|scope| ledger.fill(peer, scope))?;
    }
    Ok(())
}

/// The scopes whose holders may depend on some changed cells.
fn affected(view: &dyn View, changed: &[Name]) -> Read<BTreeSet<u64>> {
    let ids = |kind: Kind| changed.iter().filter(move |name| name.kind() == kind).map(|name| name.id);
    let mut moved: BTreeSet<u64> = ids(Kind::Placement).collect();
    if ids(Kind::Zone).chain(ids(Kind::Site)).next().is_some() {
        moved.extend(placements(view)?.into_iter().map(|(id, _)| id));
    }
    let mut scopes: BTreeSet<u64> = ids(Kind::Participants).collect();
    if !moved.is_empty() {
        let conversations = cells::of_kind(view, ORGANISATION, Kind::Participants)?;
        let of_moved = conversations.iter().filter(|row| row.cell.marks.keys().any(|user| moved.contains(user)));
        scopes.extend(of_moved.map(|row| row.name.id));
    }
    scopes.append(&mut moved);
    Ok(scopes)
}
