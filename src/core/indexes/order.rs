//! Ranks that order entries by a time or a size, and reading records in that order.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::row::IndexEntry;
use crate::sites::Read;
use crate::sites::name::checksum;

/// The low bits of a rank spread equal values, so that a page of them can be split.
const SPREAD_BITS: u32 = 20;
const VALUE_MAX: u64 = u64::MAX >> SPREAD_BITS;

/// The rank of a value. Equal values are ordered by the high bits of `spread`.
pub(super) fn rank(value: u64, spread: u64) -> u64 {
    value.min(VALUE_MAX) << SPREAD_BITS | spread >> (u64::BITS - SPREAD_BITS)
}

pub(super) fn ranks(values: RangeInclusive<u64>) -> RangeInclusive<u64> {
    rank(*values.start(), 0)..=rank(*values.end(), u64::MAX)
}

pub(super) fn entry(value: u64, id: u64, detail: u64) -> IndexEntry {
    IndexEntry { rank: rank(value, checksum([id, detail])), id, detail }
}

pub(super) const fn value(rank: u64) -> u64 {
    rank >> SPREAD_BITS
}

/// Entries in descending order. A record's time is at most the value of its entry.
pub(super) type Candidates<'a> = Box<dyn Iterator<Item = Read<IndexEntry>> + 'a>;

/// Records whose times are unknown, because the indexes are incomplete.
pub(super) fn unordered<'a>(ids: impl Iterator<Item = u64> + 'a) -> Candidates<'a> {
    Box::new(ids.map(|id| Ok(IndexEntry { rank: u64::MAX, id, detail: 0 })))
}

/// The records that `load` finds, by descending time and ID. Loads only as many as that order requires.
pub(super) fn newest_first<T>(
    candidates: Candidates<'_>,
    load: impl Fn(u64) -> Read<Option<(u64, T)>>,
) -> impl Iterator<Item = Read<T>> {
    let (mut candidates, mut loaded, mut bound) = (candidates.fuse(), BTreeMap::<(u64, u64), T>::new(), u64::MAX);
    let mut next = move || -> Read<Option<T>> {
        while loaded.last_key_value().is_none_or(|((time, _), _)| *time <= bound) {
            let Some(entry) = candidates.next().transpose()? else { break };
            bound = value(entry.rank);
            loaded.extend(load(entry.id)?.map(|(time, record)| ((time, entry.id), record)));
        }
        Ok(loaded.pop_last().map(|(_, record)| record))
    };
    std::iter::from_fn(move || next().transpose())
}
