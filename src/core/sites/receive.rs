//! Applies a packet: its receipt, its facts and its digests. The sender has been authenticated before the packet is logged.

use std::collections::BTreeSet;

use super::audit::Arrivals;
use super::ledger::Ledger;
use super::mutation::Mutation;
use super::name::{Home, Kind, Lane, Name, ORGANISATION};
use super::packet::{Fact, Packet, Position, Receipt};
use super::row::{Item, Reached, Site, SitePeer, Source};
use super::{Cell, Read, audit_copies, branch, cells, index, journal, messages, peer, show, superseded, zones};
use super::{evidence, expiry, extension};
use crate::chat::Ruled;
use crate::chat::messages::SentRings;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::{
    SITE_NOTED_EVERY_MS, SITE_POSITIONS_RECENT, SITE_REPAIR_EVERY_MS, SITE_ROUNDS_RECENT, SITE_SCOPES_LISTED_MAX,
};
use crate::machine::has_fourth_rules;
use crate::view::View;

/// How a packet relates to what this site has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fit {
    /// It can be applied.
    Next,
    /// It has been applied.
    Known,
    /// An earlier packet is missing.
    Gap,
    /// It leaves out facts that this site has sent, and then lost.
    Incomplete,
}

/// Whether a packet can be applied.
pub fn fit(view: &dyn View, site: &Site, state: &SitePeer, packet: &Packet) -> Read<Fit> {
    if reached(state, packet.upto).is_some() {
        return Ok(Fit::Known);
    }
    if packet.after.is_some_and(|after| !after.is_unanchored() && reached(state, after).is_none())
        && !Mutation::AnyOrder.is_on()
    {
        return Ok(Fit::Gap);
    }
    for mark in &packet.left_out {
        if !journal::contains(view, site, *mark)? && !Mutation::TrustLeftOut.is_on() {
            return Ok(Fit::Incomplete);
        }
    }
    Ok(Fit::Next)
}

fn reached(state: &SitePeer, position: Position) -> Option<&Reached> {
    state.reached.iter().rfind(|reached| reached.position == position)
}

/// Drops most digests that are equal to this site's, so that they do not fill the log. A few stay to show that a comparison was made.
pub fn drop_equal_digests(view: &dyn View, sender: u32, packet: &mut Packet) -> Read<()> {
    let state = peer(view, sender)?;
    for (at, theirs) in std::mem::take(&mut packet.digests).into_iter().enumerate() {
        if at < 4
            || state.differing.contains(&theirs.scope)
            || state.unrepaired.contains(&theirs.scope)
            || index::scope(view, theirs.scope)?.digest != theirs.digest
        {
            packet.digests.push(theirs);
        }
    }
    Ok(())
}

/// Whether a packet has to be logged. Most heartbeats change nothing.
pub fn matters(view: &dyn View, site: &Site, sender: u32, packet: &Packet, now_ms: u64) -> Read<bool> {
    let old = peer(view, sender)?;
    let fit = fit(view, site, &old, packet)?;
    if fit == Fit::Next || site.catching_up || now_ms.saturating_sub(old.heard_ms) > SITE_NOTED_EVERY_MS {
        return Ok(true);
    }
    let mut exchange = Exchange { site: *site, sender, state: (*old).clone(), fills: Vec::new(), now_ms: old.heard_ms };
    exchange.hear(view, &packet.receipt)?;
    exchange.conclude(view, packet, fit)?;
    Ok(exchange.state != *old || !exchange.fills.is_empty())
}

pub(super) fn apply(ledger: &mut Ledger<'_, '_>, rings: &mut SentRings, sender: u32, packet: &Packet) -> Ruled<()> {
    let (site, now_ms, mut state) = (ledger.site, ledger.ctx.now_ms, (*peer(ledger.view(), sender)?).clone());
    let fit = fit(ledger.view(), &site, &state, packet)?;
    state.heard_ms = now_ms;
    if fit == Fit::Next {
        ledger.source = Some(Source { site: sender, head: packet.upto.head });
        ledger.source_row = packet.after.map_or(0, |after| after.first_row());
        let holes = merge_all(ledger, rings, sender, &mut state, packet)?;
        if let Some(start) = packet.after.and_then(|after| reached(&state, after)).cloned()
            && state.reached.last().is_some_and(|last| last.round != packet.round && *last != start)
        {
            remember(&mut state, start.position, start.holes, 0);
        }
        remember(&mut state, packet.upto, holes, packet.round);
        state.rewound_ms = if ledger.has_regained { now_ms } else { state.rewound_ms };
        if site.is_branch(sender)
            && packet.receipt.recovery == state.recovery
            && packet.upto.covers(packet.upto.head.index)
        {
            state.recovery = 0;
        }
    }
    let mut exchange = Exchange { site: ledger.site, sender, state, fills: Vec::new(), now_ms };
    exchange.hear(ledger.view(), &packet.receipt)?;
    exchange.conclude(ledger.view(), packet, fit)?;
    if matches!(fit, Fit::Next | Fit::Known)
        && packet.upto.covers(packet.upto.head.index)
        && ledger.view().get(&Key::Settings)?.is_some()
    {
        // A branch does not know what the other sites have done, unless there are none.
        ledger.site.catching_up &= site.is_branch(sender) && site.peers() & !site.branches != 0;
        // Only a new packet shows that nothing is left: a bare receipt repeats an old position.
        if let Some(known) = packet.receipt.reached.first().filter(|_| site.is_branch(sender) && fit == Fit::Next) {
            zones::confirm_exits(ledger, sender, known)?;
        }
    }
    ledger.set(Key::SitePeer(sender.into()), Some(exchange.state))?;
    if site.catching_up && !ledger.site.catching_up {
        ledger.site.catching_up = !super::restored::awaited_sites(ledger.view(), &ledger.site)?.is_empty();
    }
    exchange.fills.into_iter().try_for_each(|scope| Ok(ledger.fill(sender, scope)?))
}

/// Keeps the latest positions, and ever fewer of the older ones. The start and end of recent rounds stay too, because the next export
/// to a stick begins at one of them.
fn remember(state: &mut SitePeer, position: Position, holes: Vec<u64>, round: u64) {
    let serial = state.reached.last().map_or(1, |last| last.serial + 1);
    state.reached.push(Reached { position, holes, serial, round });
    let rounds = state.reached.chunk_by(|one, next| one.round == next.round).rev().take(SITE_ROUNDS_RECENT);
    let ends: Vec<u64> = rounds.filter_map(|round| Some(round.last()?.serial)).collect();
    state.reached.retain(|old| {
        serial - old.serial < SITE_POSITIONS_RECENT.max(2 << old.serial.trailing_zeros()) || ends.contains(&old.serial)
    });
}

/// Merges the facts, and returns the scopes that have holes afterwards.
fn merge_all(
    ledger: &mut Ledger<'_, '_>,
    rings: &mut SentRings,
    sender: u32,
    state: &mut SitePeer,
    packet: &Packet,
) -> Ruled<Vec<u64>> {
    let before = packet.after.and_then(|after| reached(state, after));
    let mut holes: BTreeSet<u64> = before.iter().flat_map(|before| before.holes.iter().copied()).collect();
    let mut arrivals = Arrivals::default();
    for Fact { name, cell, begins_fill } in packet.facts.iter().chain(&packet.extensions) {
        if name.scope != ORGANISATION {
            zones::settle(ledger)?;
        }
        let is_applied = if !ledger.holds(name.scope)? {
            false
        } else if *begins_fill {
            holes.remove(&name.scope);
            state.repairs.retain(|scope| *scope != name.scope);
            true
        } else if holes.contains(&name.scope) && !is_outside_zone(ledger, sender, name.scope)? {
            false
        } else if name.kind() == Kind::Extension {
            extension::receive(ledger, sender, name, cell).map(|()| true)?
        } else if !ledger.site.is_branch(sender) {
            merge(ledger, rings, name, cell, &mut arrivals)?
        } else {
            // What lacks a prerequisite comes again through the site that the branch has it from. If that site has lost it, a hole would
            // block the scope for ever.
            if let Some(cell) = of_branch(ledger, sender, state, packet.receipt.recovery, (name, cell))? {
                merge(ledger, rings, name, &cell, &mut arrivals)?;
            }
            is_recovered(ledger.view(), state, packet.receipt.recovery)?
                || branch::sends(ledger.view(), &ledger.site, sender, name.scope)?
        };
        holes.extend((!is_applied && !Mutation::NoHoles.is_on()).then_some(name.scope));
    }
    state.facts += packet.facts.len() as u64;
    zones::settle(ledger)?;
    arrivals.record(ledger)?;
    Ok(holes.into_iter().collect())
}

/// Whether what a cell refers to is here. A branch does not relay, so its facts can arrive before those that they depend on.
fn has_prerequisites(view: &dyn View, name: &Name) -> Read<bool> {
    let kind = name.kind();
    Ok(match kind {
        _ if kind.home() != Home::Channel || kind <= Kind::Channel && kind != Kind::Message => true,
        Kind::Message => view.get(&Key::Channel(ChannelId(name.scope)))?.is_some(),
        Kind::Copy | Kind::Duplicate | Kind::Reaction | Kind::Pin | Kind::Saved | Kind::Confirmation => {
            index::message_of(view, name)?.is_some()
        }
        _ if name.root != 0 => expiry::reference(view, name.scope, ChannelId(name.scope), name.root)?.is_some(),
        _ => view.get(&Key::Channel(ChannelId(name.scope)))?.is_some(),
    })
}

/// Whether a branch sends a scope that it may not. Such facts are refused with an alarm, as no fill will bring them later.
fn is_outside_zone(ledger: &Ledger<'_, '_>, sender: u32, scope: u64) -> Read<bool> {
    let (view, site) = (ledger.view(), &ledger.site);
    Ok(site.is_branch(sender) && has_fourth_rules(view)? && !branch::sends(view, site, sender, scope)?)
}

/// Whether a packet answers an owner's request for all that a branch has, including its messages in scopes that it has left.
fn is_recovered(view: &dyn View, state: &SitePeer, recovery: u64) -> Read<bool> {
    Ok(recovery != 0 && recovery == state.recovery && has_fourth_rules(view)?)
}

/// What is accepted of a fact from a branch.
fn of_branch(
    ledger: &Ledger<'_, '_>,
    branch: u32,
    state: &mut SitePeer,
    recovery: u64,
    (name, cell): (&Name, &Cell),
) -> Read<Option<Cell>> {
    let (view, site) = (ledger.view(), &ledger.site);
    let own = match recovery {
        0 => Some(cell.clone()),
        _ if recovery == state.recovery => {
            let is_left_over = is_recovered(view, state, recovery)?
                && (name.kind() == Kind::Message && site.origin_of(name.id) == branch
                    || audit_copies::is_valid(view, branch, name, cell)?);
            return Ok((is_left_over || zones::may_hold(view, site, branch, name.scope)?).then(|| cell.clone()));
        }
        // The branch has not yet heard that the recovery is over.
        _ => branch::own_part(view, site, branch, name, cell.clone())?,
    };
    match own {
        Some(own) if has_prerequisites(view, name)? && !branch::may_write(view, site, branch, name, &own)? => {
            // A fill repeats what users did who have left the branch since.
            let held = messages::current(view, name)?;
            if held.join(&own, name.kind().merge()) != held && !expiry::has_expired(view, name, &own.latest())? {
                (state.dropped, state.dropped_ms) = (state.dropped + 1, ledger.ctx.now_ms);
            }
            Ok(None)
        }
        own => Ok(own),
    }
}

/// Returns false if something that the fact refers to is missing.
fn merge(
    ledger: &mut Ledger<'_, '_>,
    rings: &mut SentRings,
    name: &Name,
    cell: &Cell,
    arrivals: &mut Arrivals,
) -> Ruled<bool> {
    let is_applied = match name.kind() {
        _ if expiry::has_expired(ledger.view(), name, &cell.latest())? && !Mutation::ExpiredReturns.is_on() => true,
        _ if !has_prerequisites(ledger.view(), name)? => false,
        Kind::Message => messages::receive(ledger, rings, name, cell)?,
        _ => merge_cell(ledger, name, cell, arrivals).map(|()| true)?,
    };
    if is_applied {
        evidence::preserve_hidden(ledger, name, cell)?;
    }
    Ok(is_applied)
}

fn merge_cell(ledger: &mut Ledger<'_, '_>, name: &Name, cell: &Cell, arrivals: &mut Arrivals) -> Ruled<()> {
    if ledger.merge(name, cell, true)? {
        arrivals.add(name, cell);
        if name.kind() == Kind::SignOut {
            show::end_phones(ledger, name.user)?;
        }
        // A session that began and ended between two packets leaves no row here.
        if name.kind() == Kind::Session {
            crate::security::unused::note_use(ledger.ctx, crate::ids::UserId(name.user))?;
        }
        if superseded::is_named(name) && has_fourth_rules(ledger.view())? {
            superseded::release(ledger, name, super::bit(ledger.site.number))?;
        }
        return show::cell(ledger, name);
    }
    // The value may have arrived ahead of the messages that it refers to. The next site then needs it again, too.
    let events = ledger.ctx.events.len();
    show::cell(ledger, name)?;
    if ledger.ctx.events.len() > events && name.kind().lane() == Lane::Chat {
        let (slot, _) = cells::locate(ledger.view(), name)?;
        ledger.note(Lane::Chat, Item { scope: name.scope, slot, echo: true, ..Item::default() });
    }
    Ok(())
}

/// What a packet changes beside cells.
struct Exchange {
    site: Site,
    sender: u32,
    state: SitePeer,
    /// Scopes to fill for the sender.
    fills: Vec<u64>,
    now_ms: u64,
}

impl Exchange {
    fn hear(&mut self, view: &dyn View, receipt: &Receipt) -> Read<()> {
        let mut best = None;
        for (age, position) in receipt.reached.iter().enumerate() {
            if journal::contains(view, &self.site, position.head)? {
                best = best.max(Some(*position));
            } else if age == 0 && position.head.index > self.site.trimmed {
                self.state.rewound_ms = self.now_ms;
            }
        }
        // Only a peer that is stuck lists all that it has.
        self.state.acked = if receipt.stuck == 0 { best.max(self.state.acked) } else { best };
        self.state.peer_stuck = receipt.stuck;
        self.state.files.clone_from(&receipt.files);
        if self.site.is_branch(self.site.number) && self.state.recovery != receipt.recovery {
            self.state.recovery = receipt.recovery;
            self.fills.extend((receipt.recovery != 0).then_some(journal::EVERYTHING));
        }
        if receipt.wants_echoes {
            self.state.echo_until = self.site.head.index;
        }
        for scope in receipt.fills.iter().take(SITE_SCOPES_LISTED_MAX) {
            let row = index::scope(view, *scope)?;
            let last = row.filled.get(&self.sender.into()).copied().unwrap_or(0).max(self.state.filled);
            if best.is_some_and(|best| best.covers(last))
                && row.holders.is_some()
                && zones::may_hold(view, &self.site, self.sender, *scope)?
            {
                self.fills.push(*scope);
            }
        }
        Ok(())
    }

    fn conclude(&mut self, view: &dyn View, packet: &Packet, fit: Fit) -> Read<()> {
        let state = &mut self.state;
        if matches!(fit, Fit::Gap | Fit::Incomplete) {
            state.stuck = packet.round;
            state.wants_echoes |= fit == Fit::Incomplete;
            return Ok(());
        }
        (state.stuck, state.wants_echoes) = (0, false);
        // A restored sender continues from an older position, which the receipt has to name.
        if let Some(known) = reached(state, packet.upto).filter(|known| Some(*known) != state.reached.last()).cloned()
            && packet.after == Some(packet.upto)
        {
            remember(state, known.position, known.holes, packet.round);
        }
        if Mutation::NoDigest.is_on() { Ok(()) } else { self.compare(view, packet) }
    }

    /// Compares the digests of the scopes in which each side has everything of the other.
    fn compare(&mut self, view: &dyn View, packet: &Packet) -> Read<()> {
        let Some(seen) = packet.receipt.reached.first().filter(|_| !packet.digests.is_empty()) else { return Ok(()) };
        if !journal::contains(view, &self.site, seen.head)? || !seen.covers(self.site.rezoned.max(self.state.filled)) {
            return Ok(());
        }
        let holes = reached(&self.state, packet.upto).map(|at| at.holes.clone()).unwrap_or_default();
        let both = super::bit(self.sender) | super::bit(self.site.number);
        for list in [&mut self.state.differing, &mut self.state.unrepaired, &mut self.state.repairs] {
            for scope in std::mem::take(list) {
                list.extend((zones::holders(view, &self.site, scope)? & both == both).then_some(scope));
            }
        }
        if self.state.compared_ms / SITE_REPAIR_EVERY_MS != self.now_ms / SITE_REPAIR_EVERY_MS {
            self.state.differing.retain(|scope| !self.state.unrepaired.contains(scope));
        }
        for theirs in packet.digests.iter().take(SITE_SCOPES_LISTED_MAX) {
            let (scope, ours, state) = (theirs.scope, index::scope(view, theirs.scope)?, &mut self.state);
            let is_pending = [&holes, &packet.receipt.fills, &state.repairs].iter().any(|list| list.contains(&scope));
            if is_pending
                || expiry::is_purging(view, scope)?
                || !seen.covers(ours.changed) && !Mutation::StaleDigest.is_on()
                || zones::holders(view, &self.site, scope)? & both != both
            {
                continue;
            }
            state.compared_ms = self.now_ms;
            if theirs.digest == ours.digest {
                state.differing.retain(|other| *other != scope);
                state.unrepaired.retain(|other| *other != scope);
            } else if state.differing.contains(&scope) {
                state.unrepaired.extend((!state.unrepaired.contains(&scope)).then_some(scope));
            } else if state.differing.len() < SITE_SCOPES_LISTED_MAX {
                state.differing.push(scope);
                state.repairs.push(scope);
                self.fills.push(scope);
            }
        }
        Ok(())
    }
}
