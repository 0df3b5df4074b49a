//! Reads and trims the journal: one row per log entry and lane, which names the cells that the entry changed.

use std::sync::Arc;

use super::index::Place;
use super::ledger::Ledger;
use super::mutation::Mutation;
use super::name::{ANNEX, Lane, Name};
use super::packet::{Mark, Position};
use super::row::{Item, JournalRow, Site, SiteCell};
use super::{Read, bit, numbers, peer, superseded};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::{SITE_JOURNAL_KEPT_MS, SITE_JOURNAL_KEPT_MS_MAX, SITE_JOURNAL_TRIM_ROWS};
use crate::view::{Direction, View, ViewExt};

/// The scope of a fill that covers all scopes.
pub(super) const EVERYTHING: u64 = u64::MAX;

impl Item {
    pub(super) fn of_message(name: &Name, (stream, seq): Place) -> Self {
        let thread = if name.root == 0 { 0 } else { stream.0 };
        Self { scope: name.scope, thread, first: seq, count: 1, ..Self::default() }
    }

    /// The channel or thread of its messages.
    #[must_use]
    pub const fn stream(&self) -> ChannelId {
        ChannelId(if self.thread == 0 { self.scope } else { self.thread })
    }
}

/// Rows of a lane between two log indexes, with their index.
pub fn rows(view: &dyn View, lane: Lane, first: u64, last: u64, limit: usize) -> Read<Vec<(u64, Arc<JournalRow>)>> {
    if first > last {
        return Ok(Vec::new());
    }
    let rows = view.rows(Key::Journal(lane as u16, first)..=Key::Journal(lane as u16, last), Direction::Up, limit)?;
    Ok(rows.into_iter().map(|(key, row)| (key.rank() as u64, row)).collect())
}

/// Whether a row is in this journal, and not in a history that this site has lost.
pub fn contains(view: &dyn View, site: &Site, mark: Mark) -> Read<bool> {
    Ok(hash_at(view, site, mark.index)? == Some(mark.hash)
        || Mutation::NumberOnly.is_on() && mark.index <= site.head.index)
}

/// The running hash of a row.
pub fn hash_at(view: &dyn View, site: &Site, index: u64) -> Read<Option<u64>> {
    if index == site.head.index {
        return Ok(Some(site.head.hash));
    }
    for lane in [Lane::Chat, Lane::Control] {
        if let Some(row) = view.row::<JournalRow>(Key::Journal(lane as u16, index))? {
            return Ok(Some(row.hash));
        }
    }
    Ok(None)
}

/// The log entries with changes after a position. Above `counted_max`, those without changes count too.
pub fn backlog(view: &dyn View, site: &Site, after: &Position, counted_max: usize) -> Read<u64> {
    let mut indexes = std::collections::BTreeSet::new();
    for (lane, cursor) in [(Lane::Control, after.control), (Lane::Chat, after.chat)] {
        indexes.extend(rows(view, lane, cursor.row, site.head.index, counted_max)?.iter().map(|(index, _)| *index));
    }
    let first = indexes.first().filter(|_| indexes.len() >= counted_max);
    Ok(first.map_or(indexes.len() as u64, |first| site.head.index + 1 - first))
}

/// The time of the oldest row after a position, in Unix milliseconds.
pub fn oldest_ms(view: &dyn View, site: &Site, after: &Position) -> Read<Option<u64>> {
    let mut found = rows(view, Lane::Control, after.control.row, site.head.index, 1)?;
    found.extend(rows(view, Lane::Chat, after.chat.row, site.head.index, 1)?);
    Ok(found.iter().map(|(_, row)| row.at_ms).min())
}

/// The log index up to which the next rows can be removed: those that all peers have and that are old, and very old ones in any case.
pub fn expired(view: &dyn View, site: &Site, now_ms: u64) -> Read<Option<u64>> {
    let mut needed = u64::MAX;
    for number in numbers(site.peers()) {
        let peer = peer(view, number)?;
        if peer.link.is_some() || peer.acked.is_some() {
            let from = peer.acked.map_or(peer.filled, |at| at.first_row().min(at.head.index));
            needed = needed.min(from);
        }
    }
    let is_expired = |(index, row): &&(u64, Arc<JournalRow>)| {
        now_ms.saturating_sub(row.at_ms) > if *index < needed { SITE_JOURNAL_KEPT_MS } else { SITE_JOURNAL_KEPT_MS_MAX }
    };
    Ok(oldest(view, site, site.head.index)?.iter().take_while(is_expired).last().map(|(index, _)| *index))
}

/// The oldest rows of both lanes, without the head.
fn oldest(view: &dyn View, site: &Site, last: u64) -> Read<Vec<(u64, Arc<JournalRow>)>> {
    let last = last.min(site.head.index.saturating_sub(1));
    let mut found = rows(view, Lane::Control, site.trimmed + 1, last, SITE_JOURNAL_TRIM_ROWS)?;
    found.extend(rows(view, Lane::Chat, site.trimmed + 1, last, SITE_JOURNAL_TRIM_ROWS)?);
    found.sort_by_key(|(index, _)| *index);
    found.truncate(SITE_JOURNAL_TRIM_ROWS);
    Ok(found)
}

pub(super) fn trim(ledger: &mut Ledger<'_, '_>, last: u64) -> Read<()> {
    let erases = crate::machine::has_fourth_rules(ledger.view())?;
    for (index, row) in oldest(ledger.view(), &ledger.site, last)? {
        for item in row.items.iter().filter(|item| erases && ANNEX.slots().contains(&item.slot)) {
            let cell = ledger.view().row::<SiteCell>(Key::SiteCell(item.scope, item.slot))?.unwrap_or_default();
            if superseded::is_named(&cell.name) {
                superseded::release(ledger, &cell.name, confirming(ledger.view(), &ledger.site, index)?)?;
            }
        }
        for lane in [Lane::Control, Lane::Chat] {
            ledger.set(Key::Journal(lane as u16, index), None::<JournalRow>)?;
        }
        ledger.site.trimmed = index;
    }
    Ok(())
}

/// The peers that have confirmed a row, as a mask.
fn confirming(view: &dyn View, site: &Site, index: u64) -> Read<u64> {
    numbers(site.peers()).try_fold(0, |mask, number| {
        Ok(if peer(view, number)?.acked.is_some_and(|at| at.covers(index)) { mask | bit(number) } else { mask })
    })
}

/// The time of the newest message from a site in the first `scopes_max` scopes, in Unix milliseconds.
pub fn newest_message_ms(view: &dyn View, site: u32, scopes_max: usize) -> Read<Option<u64>> {
    let scopes =
        view.rows::<super::row::SiteScope>(Key::SiteScope(0)..=Key::SiteScope(u64::MAX), Direction::Up, scopes_max)?;
    let origins = scopes.iter().flat_map(|(_, scope)| &scope.origins).filter(|origin| origin.site == site);
    Ok(origins.map(|origin| super::ids::unix_ms(origin.id)).max())
}
