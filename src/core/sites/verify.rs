//! Recomputes the digest of a scope from its rows, and checks that the rows show what the cells say.

use super::commands::Repair;
use super::ledger::Ledger;
use super::name::{Kind, Name};
use super::packet::Fact;
use super::row::{Site, SiteScope};
use super::{Read, cells, index, messages, numbers, show};
use crate::chat::{Context, Ruled};
use crate::command::Actor;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::{PAGE_CHUNK_ROWS, SITE_PACK_MESSAGES};
use crate::rows::Reference;
use crate::view::{Changes, Direction, View, ViewExt};

/// The result for one scope.
#[derive(Clone, Debug, Default)]
pub struct Verdict {
    /// The cells that were read.
    pub cells: u64,
    /// The scope changed during the check, so nothing is known.
    pub is_busy: bool,
    /// Cells whose rows differ from them.
    pub wrong: Vec<Name>,
    /// What the stored digest lacks.
    pub correction: u64,
}

/// The first scope from `first` on.
pub fn next_scope(view: &dyn View, mut first: u64) -> Read<Option<u64>> {
    while let Some((key, row)) =
        view.rows::<SiteScope>(Key::SiteScope(first)..=Key::SiteScope(u64::MAX - 1), Direction::Up, 1)?.pop()
    {
        if row.holders.is_some() {
            return Ok(Some(key.rank() as u64));
        }
        first = key.rank() as u64 + 1;
    }
    Ok(None)
}

/// Visits every cell of a scope.
pub fn visit(view: &dyn View, scope: u64, mut each: impl FnMut(Fact) -> Ruled<()>) -> Ruled<()> {
    let id = ChannelId(scope);
    let threads =
        view.rows::<Reference>(Key::ThreadAt(id, 0)..=Key::ThreadAt(id, u64::MAX), Direction::Up, usize::MAX)?;
    for stream in std::iter::once(id).chain(threads.iter().map(|(_, row)| ChannelId(row.id))) {
        let name = index::name_in(view, Kind::Message, stream)?;
        for first in (crate::retention::floor::first_seq(view, stream)?..=crate::chat::head(view, stream)?.last_seq)
            .step_by(SITE_PACK_MESSAGES as usize)
        {
            messages::facts(view, &name, (stream, first), first + SITE_PACK_MESSAGES - 1, false)?
                .into_iter()
                .try_for_each(|(_, fact)| each(fact))?;
        }
    }
    let mut first = Kind::Message.slots().end() + 1;
    loop {
        let page = cells::page(view, scope, first, u64::MAX)?;
        page.iter().try_for_each(|(_, row)| each((&**row).into()))?;
        match page.last() {
            Some((slot, _)) if page.len() == PAGE_CHUNK_ROWS => first = slot + 1,
            _ => return Ok(()),
        }
    }
}

/// Checks one scope without changing anything.
pub fn check(view: &dyn View, site: &Site, scope: u64) -> Ruled<Verdict> {
    let (stored, actor) = (index::scope(view, scope)?, Actor::system());
    let mut verdict = Verdict { correction: stored.digest.wrapping_neg(), ..Verdict::default() };
    visit(view, scope, |Fact { name, cell, .. }| {
        verdict.cells += 1;
        verdict.correction = verdict.correction.wrapping_add(name.digest(&cell));
        let is_from_rows = name.kind() == Kind::Message && cell.newest_ms() == 0;
        if show::is_exact(name.kind()) && !is_from_rows {
            let changes = Changes::new(view);
            let mut ctx =
                Context { id: 0, index: 0, now_ms: 0, late_ms: 0, actor: &actor, changes, events: Vec::new() };
            show::cell(&mut Ledger::new(&mut ctx, *site), &name)?;
            verdict.wrong.extend(ctx.changes.writes().iter().any(|write| write.before != write.after).then_some(name));
        }
        Ok(())
    })?;
    verdict.is_busy = index::scope(view, scope)? != stored || view.get(&Key::PurgeDue(scope))?.is_some();
    Ok(verdict)
}

/// Corrects what `check` found. The next comparison with a peer then fetches whatever is missing.
pub(super) fn repair(ledger: &mut Ledger<'_, '_>, command: &Repair) -> Ruled<()> {
    ledger.add_to_digest(command.scope, command.correction)?;
    for kind in Kind::ALL.iter().filter(|kind| show::is_exact(**kind)) {
        show::all(ledger, command.scope, *kind)?;
    }
    for peer in numbers(ledger.site.peers()) {
        ledger.change_peer(peer, |row| row.differing.retain(|scope| *scope != command.scope))?;
        ledger.fill(peer, command.scope)?;
    }
    Ok(())
}
