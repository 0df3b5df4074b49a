//! Reads pairs from sled's entries, each of which is one pair or a group.

use std::ops::{Bound, RangeBounds};

use holdfast_core::view::Direction;
use sled::{IVec, Tree};

use super::error::ProjectionError;
use super::groups;
use super::redo::CONTROL_KEY;
use super::sled_store::fenced;
use super::store::{ByteRange, Pairs};
use crate::limits::{STATE_PAGE_ENTRIES, STATE_PAGE_TOUCH_BYTES};

/// The first entry at or after `key`.
pub(super) fn next(tree: &Tree, key: &[u8]) -> Result<Option<(IVec, IVec)>, ProjectionError> {
    let entry = fenced("get", || tree.range(key..).next().transpose())?;
    if let Some((key, value)) = &entry {
        touch(tree, key, value.len() * STATE_PAGE_ENTRIES)?;
    }
    Ok(entry)
}

/// Makes sled's cache notice `bytes` that were read. It evicts only on every 64th access to each of its 256 shards, so it would keep
/// up to 16,384 pages beyond its capacity, whatever their size.
fn touch(tree: &Tree, key: &[u8], bytes: usize) -> Result<(), ProjectionError> {
    fenced("get", || (0..bytes / STATE_PAGE_TOUCH_BYTES).try_for_each(|_| tree.get(key).map(drop)))
}

pub(super) fn get(tree: &Tree, wanted: &[u8]) -> Result<Option<Vec<u8>>, ProjectionError> {
    let Some((key, value)) = next(tree, wanted)? else { return Ok(None) };
    let mut found = None;
    groups::unpack(&key, &value, |key, value| {
        if key == wanted {
            found = Some(value.to_vec());
        }
    })?;
    Ok(found)
}

/// The tree must not change meanwhile: a pair could move to an entry that the scan has passed.
pub(super) fn scan(
    tree: &Tree,
    range: ByteRange,
    direction: Direction,
    limit: usize,
) -> Result<Pairs, ProjectionError> {
    let end = match &range.1 {
        Bound::Included(end) | Bound::Excluded(end) => Some(end.clone()),
        Bound::Unbounded => None,
    };
    // The last pairs of the range can be in a group whose key is beyond it.
    let last = end.as_ref().filter(|_| direction == Direction::Down).map(|end| next(tree, end)).transpose()?.flatten();
    let mut entries =
        tree.range((range.0.clone(), last.map_or(Bound::Unbounded, |(key, _)| Bound::Included(key.to_vec()))));
    let (mut found, mut rest, mut untouched) = (Pairs::new(), range, None);
    while found.len() < limit {
        let advance = || if direction == Direction::Up { entries.next() } else { entries.next_back() }.transpose();
        let Some((key, value)) = fenced("scan", advance)? else { break };
        let bytes = untouched.map_or(value.len() * STATE_PAGE_ENTRIES, |bytes| bytes + value.len());
        touch(tree, &key, bytes)?;
        untouched = Some(bytes % STATE_PAGE_TOUCH_BYTES);
        let (before, wanted) = (found.len(), (rest.0.as_ref().map(Vec::as_slice), rest.1.as_ref().map(Vec::as_slice)));
        groups::unpack(&key, &value, |key, value| {
            if key != CONTROL_KEY && RangeBounds::<[u8]>::contains(&wanted, key) {
                found.push((key.to_vec(), value.to_vec()));
            }
        })?;
        if direction == Direction::Down {
            found[before..].reverse();
        } else if end.as_ref().is_some_and(|end| *key >= **end) {
            break;
        }
        // Between two steps of a checkpoint, a pair can be in two entries.
        if let Some((key, _)) = found.last() {
            *if direction == Direction::Up { &mut rest.0 } else { &mut rest.1 } = Bound::Excluded(key.clone());
        }
    }
    found.truncate(limit);
    Ok(found)
}
