//! Groups: neighbouring small pairs in one sled entry, because sled's memory, opening time and loading time follow the number of entries.
//!
//! - A group holds all pairs after the previous entry's key and before its own. They are whole units of one kind.
//! - Its key is that of its last pair and a zero byte; no unit or part has a key of that length. The last group of a kind takes the
//!   kind's highest key instead, so that it receives what is appended.
//! - Its value is, per pair: bytes shared with the previous key (u8), length of the rest (u8), the rest, value length (u16, big-endian), value.
//! - Changes are applied in key order, so a pair that moves is in its new entry before it leaves the old one. Readers take it from the
//!   first entry at or after its key.

use holdfast_core::keys::Key;

use super::error::ProjectionError;
use super::store::Batch;
use crate::limits::{STATE_GROUP_BYTES, STATE_GROUPED_VALUE_BYTES_MAX};

/// The first state format that can have groups. A state gets none while an older version may still open it.
pub(super) const FORMAT_MIN: u32 = 5;

type Pair = (Vec<u8>, Vec<u8>);

/// Whether an entry with this key is a group.
pub(super) fn is_group(key: &[u8]) -> bool {
    key.strip_suffix(&[0]).and_then(Key::decode).is_some()
}

fn is_groupable((key, value): &Pair) -> bool {
    // These do not grow with history, and each of their frequent changes would rewrite a group.
    let is_volatile = |key| matches!(key, Key::Session(..) | Key::Membership(..) | Key::Sent(..) | Key::Draft(..));
    value.len() <= STATE_GROUPED_VALUE_BYTES_MAX && Key::decode(key).is_some_and(|key| !is_volatile(key))
}

/// Visits the pairs of an entry in order.
pub(super) fn unpack(key: &[u8], value: &[u8], mut visit: impl FnMut(&[u8], &[u8])) -> Result<(), ProjectionError> {
    if !is_group(key) {
        visit(key, value);
        return Ok(());
    }
    let (mut current, mut rest) = (Vec::with_capacity(key.len()), value);
    while !rest.is_empty() {
        let damaged = || ProjectionError::Store { op: "decode", cause: format!("the group {key:02x?} is malformed") };
        let value = take_pair(&mut rest, &mut current).ok_or_else(damaged)?;
        visit(&current, value);
    }
    Ok(())
}

/// Advances `key` to the next pair of a group, and returns its value.
fn take_pair<'a>(bytes: &mut &'a [u8], key: &mut Vec<u8>) -> Option<&'a [u8]> {
    let ([shared, length], rest) = bytes.split_first_chunk()?;
    let (suffix, rest) = rest.split_at_checked(usize::from(*length))?;
    let (length, rest) = rest.split_first_chunk()?;
    let (value, rest) = rest.split_at_checked(usize::from(u16::from_be_bytes(*length)))?;
    key.truncate(usize::from(*shared));
    key.extend_from_slice(suffix);
    *bytes = rest;
    Some(value)
}

/// Turns changes of pairs into changes of entries. `next_entry` returns the first stored entry at or after a key.
pub(super) fn plan(
    batch: Batch,
    next_entry: impl Fn(&[u8]) -> Result<Option<Pair>, ProjectionError>,
) -> Result<Batch, ProjectionError> {
    let (mut planned, mut changes) = (Batch::new(), batch.into_iter().peekable());
    while let Some((first, _)) = changes.peek() {
        let kind = first.first().copied();
        let kind_end = Key::decode(first).map(|key| group_key(&Key::ENDS[key.line()].1.encode()));
        let stored = next_entry(first)?.filter(|(key, _)| key.first().copied() == kind);
        let end = stored.as_ref().map(|(key, _)| key);
        let is_covered = |key: &Vec<u8>| key.first().copied() == kind && end.is_none_or(|end| key <= end);
        let mut pairs = Batch::new();
        if let Some((key, value)) = &stored {
            unpack(key, value, |key, value| drop(pairs.insert(key.to_vec(), Some(value.to_vec()))))?;
            planned.insert(key.clone(), None);
        }
        pairs.append(&mut std::iter::from_fn(|| changes.next_if(|(key, _)| is_covered(key))).collect());
        let pairs = Vec::from_iter(pairs.into_iter().filter_map(|(key, value)| Some((key, value?))));
        for entry in pack(&pairs, kind_end.filter(|kind_end| end.is_none_or(|end| end == kind_end))) {
            if stored.as_ref() == Some(&entry) {
                planned.remove(&entry.0);
            } else {
                planned.insert(entry.0, Some(entry.1));
            }
        }
    }
    Ok(planned)
}

fn group_key(last: &[u8]) -> Vec<u8> {
    [last, &[0]].concat()
}

/// The entries for consecutive pairs. `kind_end` is the key for a final group, if no entry of the kind follows.
fn pack(pairs: &[Pair], kind_end: Option<Vec<u8>>) -> Vec<Pair> {
    let (mut entries, mut rest) = (Vec::new(), pairs);
    while let Some((first, after)) = rest.split_first() {
        let (mut small, after_small) = rest.split_at(rest.iter().take_while(|pair| is_groupable(pair)).count());
        if small.is_empty() {
            entries.push(first.clone());
            rest = after;
            continue;
        }
        rest = after_small;
        // Even sizes: filling the first group would leave a tiny one after each insertion.
        let bytes = encode(small, usize::MAX).0.len();
        let share = bytes.div_ceil(bytes.div_ceil(STATE_GROUP_BYTES));
        while !small.is_empty() {
            let (value, count) = encode(small, share);
            let last = &small[count - 1];
            small = &small[count..];
            entries.push(match &kind_end {
                Some(key) if small.is_empty() && rest.is_empty() => (key.clone(), value),
                _ if count == 1 => last.clone(),
                _ => (group_key(&last.0), value),
            });
        }
    }
    entries
}

/// Encodes pairs until the value has `bytes` bytes. Also returns their number.
fn encode(pairs: &[Pair], bytes: usize) -> (Vec<u8>, usize) {
    let (mut encoded, mut previous, mut count) = (Vec::with_capacity(STATE_GROUP_BYTES), &[][..], 0);
    while let Some((key, value)) = pairs.get(count).filter(|_| encoded.len() < bytes) {
        let shared = key.iter().zip(previous).take_while(|(own, other)| own == other).count();
        encoded.extend_from_slice(&[shared as u8, (key.len() - shared) as u8]);
        encoded.extend_from_slice(&key[shared..]);
        encoded.extend_from_slice(&(value.len() as u16).to_be_bytes());
        encoded.extend_from_slice(value);
        (previous, count) = (key, count + 1);
    }
    (encoded, count)
}
