//! The only place where cells change. It keeps digests, conflicts and the journal in step with them for one log entry.

use std::collections::BTreeMap;

use bytes::Bytes;
use holdfast_cells::{Cell, Merge, Stamp, Version};

use super::index::{self, Place};
use super::journal::EVERYTHING;
use super::mutation::Mutation;
use super::name::{Kind, Lane, Name, checksum, hash, hash_numbers};
use super::packet::Mark;
use super::row::{Item, JournalRow, Site, SiteCell, SitePeer, SiteScope, Source};
use super::{Read, bit, branch, cells, conflicts, peer, values, zones};
use crate::chat::{Context, Ruled};
use crate::keys::Key;
use crate::refusal::RefusalCode;
use crate::rows::Value;
use crate::view::{Changes, View, ViewExt};

pub(super) struct Ledger<'c, 'a> {
    pub(super) ctx: &'c mut Context<'a>,
    pub(super) site: Site,
    /// The packet that is being applied.
    pub(super) source: Option<Source>,
    /// The row of its sender's journal at which it begins.
    pub(super) source_row: u64,
    /// Changed cells that affect zones, until `zones::settle`.
    pub(super) rezoned: Vec<Name>,
    /// The packet has brought back a write of this site, which shows that it was restored.
    pub(super) has_regained: bool,
    /// Erased scopes that this site may hold again.
    pub(super) regained: Vec<u64>,
    initial: Site,
    control: Vec<Item>,
    chat: Vec<Item>,
    /// The last range of new messages of each stream, as a position in `chat`.
    ranges: BTreeMap<u64, usize>,
    /// The sum of all changes to digests.
    sum: u64,
}

impl<'c, 'a> Ledger<'c, 'a> {
    pub(super) fn new(ctx: &'c mut Context<'a>, site: Site) -> Self {
        ctx.changes.scan_own_writes();
        let (rezoned, control, chat, ranges) = Default::default();
        Self {
            ctx,
            site,
            source: None,
            source_row: 0,
            rezoned,
            has_regained: false,
            regained: Vec::new(),
            initial: site,
            control,
            chat,
            ranges,
            sum: 0,
        }
    }

    pub(super) fn view(&self) -> &dyn View {
        &self.ctx.changes
    }

    /// Whether this site may hold a scope.
    pub(super) fn holds(&self, scope: u64) -> Read<bool> {
        zones::may_hold(self.view(), &self.site, self.site.number, scope)
    }

    /// Sets or removes a row. Returns whether that changed it.
    pub(super) fn set(&mut self, key: Key, row: Option<impl Into<Value>>) -> Read<bool> {
        let (before, after) = (self.ctx.changes.get(&key)?, row.map(Into::into));
        match after {
            _ if before == after => return Ok(false),
            Some(after) => self.ctx.changes.replace(key, before, after),
            None => self.ctx.changes.delete(key)?,
        }
        Ok(true)
    }

    /// The state that a local write of `value` adds to a cell.
    pub(super) fn successor(&self, name: &Name, old: &Cell, value: Bytes) -> Cell {
        if name.kind().merge() == Merge::Rising {
            return values::decode(&value).unwrap_or_default();
        }
        let floor = if Mutation::RawClock.is_on() { 0 } else { old.newest_ms().saturating_add(1) };
        let hash = hash_numbers([self.ctx.id, self.site.head.hash, hash(&value)]);
        let stamp = Stamp { ms: self.ctx.now_ms.max(floor), site: self.site.number, hash };
        old.successor(values::life(name.kind(), old.life, &value), Version { stamp, value, user: self.ctx.actor.user })
    }

    /// Refuses a local write that other sites would not accept from this one.
    pub(super) fn authorise(&self, name: &Name, written: &Cell) -> Ruled<()> {
        let (view, site) = (self.view(), &self.site);
        if site.is_branch(site.number)
            && self.holds(name.scope)?
            && !branch::may_write(view, site, site.number, name, written)?
        {
            return Err(RefusalCode::NotAtBranch.into());
        }
        Ok(())
    }

    /// Writes a value that replaces all versions that this site has seen.
    pub(super) fn write(&mut self, name: &Name, value: Bytes) -> Ruled<()> {
        let written = self.successor(name, &cells::get(self.view(), name)?, value);
        if self.source.is_none() {
            self.authorise(name, &written)?;
        }
        self.merge(name, &written, false)?;
        Ok(())
    }

    /// Merges a state into a cell that is not a message. Returns whether that changed it.
    pub(super) fn merge(&mut self, name: &Name, cell: &Cell, is_received: bool) -> Read<bool> {
        let old = cells::get(self.view(), name)?;
        let new = old.join(cell, name.kind().merge());
        if new == old && !Mutation::AlwaysOn.is_on() {
            return Ok(false);
        }
        let is_regained = |version: &Version| version.stamp.site == self.site.number && !old.versions.contains(version);
        self.has_regained |= is_received && new.versions.iter().any(is_regained);
        let echo = is_received && new == *cell && !Mutation::AlwaysOn.is_on();
        let slot = self.store(name, &old, new)?;
        self.note(name.kind().lane(), Item { scope: name.scope, slot, echo, ..Item::default() });
        Ok(true)
    }

    /// Stores a cell without journalling it, and returns its slot.
    pub(super) fn store(&mut self, name: &Name, old: &Cell, mut cell: Cell) -> Read<u64> {
        let (slot, before) = cells::locate(self.view(), name)?;
        self.add_to_digest(name.scope, name.digest(&cell).wrapping_sub(name.digest(old)))?;
        conflicts::update(self, name, slot, &cell)?;
        self.follow_sites(name, &cell);
        if matches!(name.kind(), Kind::SiteRemoved | Kind::SiteLost | Kind::SiteProfile | Kind::HomeSite) {
            crate::chat::settings::announce(self.ctx)?;
        }
        // A slice would keep the whole packet in memory.
        cell.versions.iter_mut().for_each(|version| version.value = Bytes::copy_from_slice(&version.value));
        let created = before.as_ref().map_or(self.ctx.index, |row| row.created);
        let row = SiteCell { name: name.clone(), cell, created };
        self.ctx.changes.replace(Key::SiteCell(name.scope, slot), before.map(Value::SiteCell), row);
        Ok(slot)
    }

    fn follow_sites(&mut self, name: &Name, cell: &Cell) {
        let mask = bit(name.id as u32);
        match name.kind() {
            Kind::Site => {
                let is_branch = values::decode::<super::SiteInfo>(&cell.latest()).is_none_or(|info| info.branch);
                self.site.known |= mask;
                self.site.branches |= if is_branch { mask } else { 0 };
            }
            Kind::SiteRemoved => self.site.removed |= mask,
            Kind::Zone | Kind::Placement | Kind::Participants if name.scope == super::name::ORGANISATION => {}
            _ => return,
        }
        self.rezoned.push(name.clone());
    }

    pub(super) fn add_to_digest(&mut self, scope: u64, delta: u64) -> Read<()> {
        self.sum = self.sum.wrapping_add(delta);
        self.change_scope(scope, |_, row| {
            row.digest = row.digest.wrapping_add(delta);
            Ok(())
        })
    }

    pub(super) fn change_scope<T>(
        &mut self,
        scope: u64,
        change: impl FnOnce(&mut Changes<'a>, &mut SiteScope) -> Read<T>,
    ) -> Read<T> {
        let before = self.ctx.changes.row::<SiteScope>(Key::SiteScope(scope))?;
        let mut row = before.as_deref().cloned().unwrap_or_default();
        if row.holders.is_none() {
            row.holders = Some(zones::compute(self.view(), &self.site, scope)?);
        }
        row.changed = self.ctx.index;
        let result = change(&mut self.ctx.changes, &mut row)?;
        self.ctx.changes.replace(Key::SiteScope(scope), before.map(Value::SiteScope), row);
        Ok(result)
    }

    pub(super) fn change_peer(&mut self, site: u32, change: impl FnOnce(&mut SitePeer)) -> Read<()> {
        let mut row = (*peer(self.view(), site)?).clone();
        change(&mut row);
        self.set(Key::SitePeer(site.into()), Some(row)).map(drop)
    }

    /// Indexes and journals a new message. Returns whether it is a stray.
    pub(super) fn add_message(&mut self, name: &Name, place: Place, digest: u64, plain: bool) -> Read<bool> {
        let (stream, seq) = place;
        self.sum = self.sum.wrapping_add(digest);
        self.has_regained |= self.source.is_some() && self.site.origin_of(name.id) == self.site.number;
        let is_stray = self.change_scope(name.scope, |changes, row| {
            row.digest = row.digest.wrapping_add(digest);
            if name.root == 0 {
                return index::add(changes, &mut row.origins, place, name.id);
            }
            let mut thread = (*index::scope(changes, stream.0)?).clone();
            let is_stray = index::add(changes, &mut thread.origins, place, name.id)?;
            changes.put(Key::SiteScope(stream.0), thread).map(|()| is_stray)
        })?;
        if let Some(range) = self.ranges.get(&stream.0).and_then(|at| self.chat.get_mut(*at))
            && range.first + range.count == seq
        {
            (range.count, range.plain) = (range.count + 1, range.plain && plain);
            return Ok(is_stray);
        }
        let echo = self.source.is_some();
        self.ranges.extend(echo.then_some((stream.0, self.chat.len())));
        self.note(Lane::Chat, Item { plain, echo, ..Item::of_message(name, place) });
        Ok(is_stray)
    }

    pub(super) fn note(&mut self, lane: Lane, item: Item) {
        let items = if lane == Lane::Control { &mut self.control } else { &mut self.chat };
        // Most entries have one item, and their rows stay in memory until the next checkpoint.
        items.reserve_exact(usize::from(items.is_empty()));
        items.push(item);
    }

    /// Journals everything in a scope, or [`EVERYTHING`], for a peer.
    pub(super) fn fill(&mut self, peer: u32, scope: u64) -> Read<()> {
        let index = self.ctx.index;
        if scope == EVERYTHING {
            self.change_peer(peer, |row| row.filled = index)?;
        } else if self.change_scope(scope, |_, row| Ok(row.filled.insert(peer.into(), index)))? == Some(index) {
            return Ok(());
        }
        for lane in [Lane::Control, Lane::Chat] {
            self.note(lane, Item { scope, fill_for: Some(peer), ..Item::default() });
        }
        Ok(())
    }

    /// Writes the journal rows of this entry.
    pub(super) fn finish(mut self) -> Ruled<()> {
        zones::settle(&mut self)?;
        for scope in std::mem::take(&mut self.regained) {
            for peer in super::numbers(self.site.peers() & zones::holders(self.view(), &self.site, scope)?) {
                self.change_peer(peer, |row| row.repairs.extend((!row.repairs.contains(&scope)).then_some(scope)))?;
            }
        }
        let audited = self.ctx.changes.writes().iter().rfind(|write| matches!(write.key, Key::Audit(_)));
        if let Some(Value::Audit(row)) = audited.and_then(|write| write.after.clone()) {
            let index = self.ctx.index;
            super::audit_copies::share(&mut self, index, &row)?;
        }
        let Self { ctx, mut site, source, initial, control, chat, sum, .. } = self;
        if !(initial.indexing || control.is_empty() && chat.is_empty()) {
            site.head = Mark { index: ctx.index, hash: checksum([site.head.hash, ctx.id, sum]) };
            for (lane, items) in [(Lane::Control, control), (Lane::Chat, chat)] {
                if !items.is_empty() {
                    let row = JournalRow { hash: site.head.hash, at_ms: ctx.now_ms, source, items };
                    ctx.changes.replace(Key::Journal(lane as u16, ctx.index), None, row);
                }
            }
        }
        if site != initial {
            ctx.changes.put(Key::Site, site)?;
        }
        Ok(())
    }
}
