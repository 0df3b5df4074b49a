//! The state at the fork with what the tail changed on top of it: where a tail is replayed to learn what it did. It is
//! as large as what the tail wrote.

use std::collections::BTreeMap;

use crate::keys::Key;
use crate::rows::Value;
use crate::view::{Direction, View, ViewError, Write};

/// A view and changes of it.
pub(super) struct Overlay<'a> {
    below: &'a dyn View,
    rows: BTreeMap<Key, Option<Value>>,
}

impl<'a> Overlay<'a> {
    pub(super) const fn new(below: &'a dyn View) -> Self {
        Self { below, rows: BTreeMap::new() }
    }

    /// Takes over the writes of an entry.
    pub(super) fn commit(&mut self, writes: &[Write]) {
        self.rows.extend(writes.iter().map(|write| (write.key, write.after.clone())));
    }

    /// The changed rows in the order of their keys.
    pub(super) fn changed(&self) -> impl Iterator<Item = (&Key, Option<&Value>)> {
        self.rows.iter().map(|(key, value)| (key, value.as_ref()))
    }
}

impl View for Overlay<'_> {
    fn get(&self, key: &Key) -> Result<Option<Value>, ViewError> {
        match self.rows.get(key) {
            Some(value) => Ok(value.clone()),
            None => self.below.get(key),
        }
    }

    fn scan(
        &self,
        range: std::ops::RangeInclusive<Key>,
        direction: Direction,
        limit: usize,
    ) -> Result<Vec<(Key, Value)>, ViewError> {
        // Changes beyond the first `limit` rows cannot be in the result, and a long tail has many.
        let (mut all, mut changed, mut present) = (self.rows.range(range.clone()), Vec::new(), 0);
        while present < limit
            && let Some((key, value)) = if direction == Direction::Up { all.next() } else { all.next_back() }
        {
            present += usize::from(value.is_some());
            changed.push((key, value));
        }
        // Each removed row may hide one below: with so many more, enough are left.
        let below = self.below.scan(range, direction, limit.saturating_add(changed.len() - present))?;
        let mut rows: BTreeMap<Key, Value> = below.into_iter().collect();
        for (key, value) in changed {
            match value {
                Some(value) => drop(rows.insert(*key, value.clone())),
                None => drop(rows.remove(key)),
            }
        }
        let mut found: Vec<(Key, Value)> = rows.into_iter().collect();
        if direction == Direction::Down {
            found.reverse();
        }
        found.truncate(limit);
        Ok(found)
    }
}
