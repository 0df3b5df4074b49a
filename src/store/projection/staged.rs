//! The state as the apply thread sees it: the projection, and the entries that are applied but not committed yet. A chunk of entries
//! shares one commit, and a row that several of them read or write takes the projection's locks once.

use std::cell::RefCell;
use std::ops::RangeInclusive;

use foldhash::HashMap;
use holdfast_core::keys::Key;
use holdfast_core::rows::Value;
use holdfast_core::view::{Direction, View, ViewError, Write, order};

use super::{Applied, Projection, ProjectionError};
use crate::limits::{STAGED_ENTRY_WRITES_MAX, STAGED_ROWS_MAX, STATE_HASH_EVERY};

/// The only writer of a projection.
pub(crate) struct Staged {
    projection: Projection,
    pending: RefCell<Pending>,
}

#[derive(Default)]
struct Pending {
    /// By the kind and rank of their keys.
    rows: HashMap<(u8, u128), Known>,
    /// Each key once, with its committed value as `before`.
    writes: Vec<Write>,
    /// The last staged entry.
    applied: Option<Applied>,
}

enum Known {
    Read(Option<Value>),
    /// Its place in `writes`.
    Written(usize),
}

impl Staged {
    pub(crate) fn new(projection: Projection) -> Self {
        Self { projection, pending: RefCell::default() }
    }

    /// Adds the next entry. Commits if the state hash is recorded at its index.
    pub(crate) fn stage(&mut self, applied: Applied, writes: Vec<Write>) -> Result<(), ProjectionError> {
        if writes.len() > STAGED_ENTRY_WRITES_MAX {
            self.commit()?;
            return self.projection.commit(applied, &writes);
        }
        let pending = self.pending.get_mut();
        for write in writes {
            match pending.rows.entry(order(&write.key)).or_insert(Known::Read(None)) {
                Known::Written(place) => {
                    debug_assert_eq!(pending.writes[*place].after, write.before, "stale `before` of {:?}", write.key);
                    pending.writes[*place].after = write.after;
                }
                read => {
                    *read = Known::Written(pending.writes.len());
                    pending.writes.push(write);
                }
            }
        }
        pending.applied = Some(applied);
        if applied.index.is_multiple_of(STATE_HASH_EVERY) || pending.rows.len() >= STAGED_ROWS_MAX {
            self.commit()?;
        }
        Ok(())
    }

    /// Makes the staged entries visible to all readers.
    pub(crate) fn commit(&self) -> Result<(), ProjectionError> {
        let pending = &mut *self.pending.borrow_mut();
        if let Some(applied) = pending.applied.take() {
            self.projection.commit(applied, &pending.writes)?;
        }
        pending.rows.clear();
        pending.writes.clear();
        Ok(())
    }
}

impl View for Staged {
    fn get(&self, key: &Key) -> Result<Option<Value>, ViewError> {
        let (pending, id) = (&mut *self.pending.borrow_mut(), order(key));
        match pending.rows.get(&id) {
            Some(Known::Read(value)) => Ok(value.clone()),
            Some(Known::Written(place)) => Ok(pending.writes[*place].after.clone()),
            None => {
                let value = self.projection.get(key)?;
                if pending.rows.len() < STAGED_ROWS_MAX {
                    pending.rows.insert(id, Known::Read(value.clone()));
                }
                Ok(value)
            }
        }
    }

    /// Commits first: only whole entries are staged, and sends seldom scan.
    fn scan(
        &self,
        range: RangeInclusive<Key>,
        direction: Direction,
        limit: usize,
    ) -> Result<Vec<(Key, Value)>, ViewError> {
        if !self.pending.borrow().writes.is_empty() {
            self.commit()?;
        }
        self.projection.scan(range, direction, limit)
    }
}
