//! Plans the commands of the retention job. It reads a live state, in which each submitted command has been applied when `submit` returns.
//! It keeps no position: after an interruption it starts again, and finds only what is left.

use std::ops::RangeInclusive;

use super::commands::{Action, Continuation, Expire, ExpiredMessage, Finish, Keys, RaiseFloor};
use super::coverage::Coverage;
use super::preserve::Coverages;
use super::purge::{Selection, starts_with_stub};
use super::row::{Floor, Removals};
use super::{floor, lineage, scan, sweep};
use crate::chat::Ruled;
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::{EXPIRY_STEP_MS, PURGE_ROWS_MAX, PURGE_SWEEP_ROWS};
use crate::machine::has_fifth_rules;
use crate::rows::{Channel, Message, Reference};
use crate::sites::{self, Read, eviction};
use crate::view::View;

/// Logs and applies a command of the system.
pub type Submit<'a> = dyn FnMut(Action) -> Ruled<()> + 'a;

/// The time from which a message's age counts. One that was sent while the clock was behind counts from the later time in its ID.
#[must_use]
pub fn sent_ms(row: &Message, now_ms: u64) -> u64 {
    let logged_ms = sites::unix_ms(row.id);
    if row.is_imported() || logged_ms > now_ms { row.created_ms } else { row.created_ms.max(logged_ms) }
}

/// The daily run: raises floors, erases what is outside this site's zone, purges, and discards evidence that is no longer covered.
pub fn run(view: &dyn View, submit: &mut Submit<'_>) -> Ruled<()> {
    submit(Action::Tick(0))?;
    let at_ms = super::state(view)?.unwrap_or_default().verified_ms;
    link_archives(view, submit)?;
    if sites::own(view)?.is_none_or(|site| !site.is_branch(site.number)) {
        for found in scan::by_id::<Channel>(view, |id| Key::Channel(ChannelId(id))) {
            raise_floor(view, ChannelId(found?.0), at_ms, submit)?;
        }
    }
    for scope in eviction::outside_zone(view)? {
        if eviction::next(view, scope, at_ms)?.is_some() {
            submit(Action::Evict(scope))?;
        }
    }
    remove_expired(view, submit)?;
    let (mut coverages, mut batch) = (Coverages::new(Coverage::recent, at_ms), Batch::new(Action::Discard, submit));
    for found in scan::preserved(view) {
        if let (key @ Key::Preserved(channel, _), row) = found?
            && !coverages.of(view, channel)?.covers(&row)
        {
            batch.push(key)?;
        }
    }
    batch.flush()?;
    report(view, submit)?;
    submit(Action::Tick(at_ms))
}

fn link_archives(view: &dyn View, submit: &mut Submit<'_>) -> Ruled<()> {
    let unlinked = if has_fifth_rules(view)? { lineage::unlinked_archives(view)? } else { Vec::new() };
    unlinked.into_iter().try_for_each(|(archive, channel)| submit(Action::Continue(Continuation { archive, channel })))
}

fn report(view: &dyn View, submit: &mut Submit<'_>) -> Ruled<()> {
    scan::by_id::<Removals>(view, Key::Removals).try_for_each(|found| submit(Action::Report(found?.0)))
}

fn raise_floor(view: &dyn View, channel: ChannelId, at_ms: u64, submit: &mut Submit<'_>) -> Ruled<()> {
    // Sites that run in the same hour compute the same floor.
    let before_ms = floor::cutoff_ms(view, channel, at_ms)? / EXPIRY_STEP_MS * EXPIRY_STEP_MS;
    if before_ms == 0 {
        return Ok(());
    }
    let mut floor = Floor { before_ms, ..Floor::default() };
    scan::messages(view, channel, |_, row| {
        if sent_ms(row, at_ms) < before_ms {
            floor.include(row.id);
        }
        Read::Ok(())
    })?;
    if floor.marks.is_empty() { Ok(()) } else { submit(Action::RaiseFloor(RaiseFloor { channel: channel.0, floor })) }
}

/// The scopes that wait for a purge.
pub fn due(view: &dyn View) -> Read<Vec<Finish>> {
    let finish = |(scope, row): (u64, std::sync::Arc<Reference>)| Finish { scope, index: row.id };
    scan::by_id(view, Key::PurgeDue).map(|found| found.map(finish)).collect()
}

/// Removes everything below the floors, and records that in the audit log.
pub fn purge(view: &dyn View, submit: &mut Submit<'_>) -> Ruled<()> {
    link_archives(view, submit)?;
    remove_expired(view, submit)?;
    report(view, submit)
}

/// Each step needs the one before it: nothing new can refer to a stub, and a stub is removed only after all references to it have been
/// rewritten.
fn remove_expired(view: &dyn View, submit: &mut Submit<'_>) -> Ruled<()> {
    let due = due(view)?;
    if due.is_empty() {
        return Ok(());
    }
    due.iter().try_for_each(|finish| expire(view, ChannelId(finish.scope), submit))?;
    sweep(view, sweep::UNINDEXED.map(|key| Ok(scan::kind_of(key))), submit)?;
    for finish in due {
        let (scope, channel) = (finish.scope, ChannelId(finish.scope));
        let quotes = |stream| Key::Extras(stream, 0)..=Key::Extras(stream, u64::MAX);
        sweep(view, scan::streams(view, channel).map(|stream| stream.map(quotes)), submit)?;
        trim(view, channel, submit)?;
        let threads = Key::ThreadAt(channel, 0)..=Key::ThreadAt(channel, u64::MAX);
        let lines = Key::ReaderChange(channel, 0)..=Key::ReaderChange(channel, u64::MAX);
        sweep(view, [Ok(threads), Ok(lines), Ok(Key::SiteCell(scope, 0)..=Key::SiteCell(scope, u64::MAX))], submit)?;
        submit(Action::Finish(finish))?;
    }
    Ok(())
}

fn expire(view: &dyn View, channel: ChannelId, submit: &mut Submit<'_>) -> Ruled<()> {
    let (selection, mut batch) = (Selection::of(view, channel)?, Expire::default());
    scan::messages(view, channel, |(stream, seq), row| {
        batch.messages.extend(selection.includes(row).then_some(ExpiredMessage { stream: stream.0, seq, id: row.id }));
        if batch.messages.len() < PURGE_ROWS_MAX { Ok(()) } else { submit(Action::Expire(std::mem::take(&mut batch))) }
    })?;
    if batch.messages.is_empty() { Ok(()) } else { submit(Action::Expire(batch)) }
}

fn sweep(
    view: &dyn View,
    ranges: impl IntoIterator<Item = Read<RangeInclusive<Key>>>,
    submit: &mut Submit<'_>,
) -> Ruled<()> {
    let mut batch = Batch::new(Action::Sweep, submit);
    for range in ranges {
        for found in scan::values(view, range?) {
            let (key, value) = found?;
            if sweep::is_due(view, key, &value)? {
                batch.push(key)?;
            }
        }
    }
    batch.flush()
}

fn trim(view: &dyn View, channel: ChannelId, submit: &mut Submit<'_>) -> Ruled<()> {
    let (mut streams, mut open) = (scan::streams(view, channel), Vec::new());
    loop {
        // A command may have run out of budget, so its streams are checked again.
        let mut candidates = std::mem::take(&mut open).into_iter().map(Ok).chain(&mut streams);
        while open.len() < PURGE_SWEEP_ROWS
            && let Some(stream) = candidates.next().transpose()?
        {
            open.extend(starts_with_stub(view, stream)?.then_some(stream));
        }
        if open.is_empty() {
            return Ok(());
        }
        submit(Action::Trim(encode(open.iter().copied().map(Key::ChannelHead))))?;
    }
}

fn encode(keys: impl Iterator<Item = Key>) -> Keys {
    Keys { keys: keys.map(|key| key.encode().to_vec().into()).collect() }
}

/// Collects keys into commands.
struct Batch<'a, 'b> {
    action: fn(Keys) -> Action,
    keys: Vec<Key>,
    submit: &'a mut Submit<'b>,
}

impl<'a, 'b> Batch<'a, 'b> {
    fn new(action: fn(Keys) -> Action, submit: &'a mut Submit<'b>) -> Self {
        Self { action, keys: Vec::new(), submit }
    }

    fn push(&mut self, key: Key) -> Ruled<()> {
        self.keys.push(key);
        if self.keys.len() < PURGE_SWEEP_ROWS { Ok(()) } else { self.flush() }
    }

    fn flush(&mut self) -> Ruled<()> {
        if self.keys.is_empty() { Ok(()) } else { (self.submit)((self.action)(encode(self.keys.drain(..)))) }
    }
}
