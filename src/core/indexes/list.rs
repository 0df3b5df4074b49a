//! A sorted list that is stored in pages, so that it takes few keys.
//!
//! - A page's key is the highest rank that it may hold. Entries of equal rank share a page.
//! - The last page has a fixed key and is never removed, so a change near the end of a list needs no scan. No other page is empty.

use std::ops::RangeInclusive;
use std::sync::Arc;

use super::row::{IndexEntry, IndexPage};
use crate::keys::Key;
use crate::limits::INDEX_PAGE_ENTRIES;
use crate::sites::Read;
use crate::view::{Changes, Direction, View, ViewExt as _};

/// The kind of a list's pages, and its owner.
#[derive(Clone, Copy)]
pub(crate) struct List(pub(crate) fn(u64, u64) -> Key, pub(crate) u64);

impl PartialEq for List {
    fn eq(&self, other: &Self) -> bool {
        self.key(0) == other.key(0)
    }
}

impl List {
    fn key(self, bound: u64) -> Key {
        (self.0)(self.1, bound)
    }

    /// The page that a rank belongs to.
    fn page(self, view: &(impl View + ?Sized), rank: u64) -> Read<(Key, Arc<IndexPage>)> {
        let last_key = self.key(u64::MAX);
        let last = view.row::<IndexPage>(last_key)?.unwrap_or_default();
        let earlier =
            if rank < last.floor { view.rows(self.key(rank)..=last_key, Direction::Up, 1)?.pop() } else { None };
        Ok(earlier.unwrap_or((last_key, last)))
    }

    /// Adds an entry, unless it is there.
    pub(super) fn insert(self, changes: &mut Changes<'_>, entry: IndexEntry) -> Read<()> {
        let (key, old) = self.page(changes, entry.rank)?;
        let Err(position) = old.entries.binary_search(&entry) else { return Ok(()) };
        let (lower, higher) = old.entries.split_at(position);
        let mut page = IndexPage { entries: [lower, &[entry], higher].concat(), floor: old.floor };
        if page.entries.len() > INDEX_PAGE_ENTRIES {
            let middle = page.entries.get(page.entries.len() / 2).map_or(0, |entry| entry.rank);
            let count = page.entries.partition_point(|entry| entry.rank < middle);
            if count > 0 {
                changes.put(
                    self.key(middle - 1),
                    IndexPage { entries: page.entries.drain(..count).collect(), floor: 0 },
                )?;
                page.floor = if key == self.key(u64::MAX) { middle } else { 0 };
            }
        }
        changes.put(key, page)
    }

    /// Removes an entry, if it is there.
    pub(super) fn remove(self, changes: &mut Changes<'_>, entry: IndexEntry) -> Read<()> {
        let (key, old) = self.page(changes, entry.rank)?;
        let Ok(position) = old.entries.binary_search(&entry) else { return Ok(()) };
        let mut page = Arc::unwrap_or_clone(old);
        page.entries.remove(position);
        if page.entries.is_empty() && key != self.key(u64::MAX) { changes.delete(key) } else { changes.put(key, page) }
    }

    /// The entries in a range of ranks, the highest first. About `batch` of them are read at a time, from one state.
    pub(crate) fn descending(
        self,
        view: &(impl View + ?Sized),
        ranks: RangeInclusive<u64>,
        batch: usize,
    ) -> impl Iterator<Item = Read<IndexEntry>> {
        let (lowest, mut next, mut ahead) = (*ranks.start(), Some(*ranks.end()), Vec::new());
        std::iter::from_fn(move || {
            while ahead.is_empty() {
                match self.read(view, &(lowest..=next.take().filter(|next| *next >= lowest)?), batch) {
                    Ok(read) => (ahead, next) = read,
                    Err(error) => return Some(Err(error)),
                }
            }
            ahead.pop().map(Ok)
        })
    }

    /// The last entries of a range in ascending order, and the rank at which to continue.
    fn read(
        self,
        view: &(impl View + ?Sized),
        ranks: &RangeInclusive<u64>,
        batch: usize,
    ) -> Read<(Vec<IndexEntry>, Option<u64>)> {
        let (key, page) = self.page(view, *ranks.end())?;
        // The first page may have nothing in the range, and the extra one says where to continue.
        let count = 2 + batch / (INDEX_PAGE_ENTRIES / 2);
        let mut pages = if key == self.key(u64::MAX) && page.floor <= *ranks.start() {
            vec![(key, page)]
        } else {
            view.rows::<IndexPage>(self.key(*ranks.start())..=key, Direction::Down, count + 1)?
        };
        let extra = if pages.len() > count { pages.pop() } else { None };
        let entries = pages.iter().rev().flat_map(|(_, page)| &page.entries);
        let next = extra.map(|(key, _)| (key.rank() as u64).min(*ranks.end()));
        Ok((entries.filter(|entry| ranks.contains(&entry.rank)).copied().collect(), next))
    }
}
