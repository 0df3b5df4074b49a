//! Reads stored cells. A cell lies under its scope and a hash of its name; on a collision it takes the next slot.

use std::sync::Arc;

use bytes::Bytes;
use holdfast_cells::Cell;
use serde::de::DeserializeOwned;

use super::name::{Kind, Name};
use super::row::SiteCell;
use super::{Read, values};
use crate::keys::Key;
use crate::limits::PAGE_CHUNK_ROWS;
use crate::view::{Direction, View, ViewExt};

/// The slot of a cell, and its row if it is stored.
pub(super) fn locate(view: &dyn View, name: &Name) -> Read<(u64, Option<Arc<SiteCell>>)> {
    let mut slot = name.first_slot();
    loop {
        match view.row::<SiteCell>(Key::SiteCell(name.scope, slot))? {
            Some(row) if row.name != *name => slot += 1,
            row => return Ok((slot, row)),
        }
    }
}

/// A stored cell, or an empty one. A message that was never changed has no stored cell.
pub fn get(view: &dyn View, name: &Name) -> Read<Cell> {
    Ok(locate(view, name)?.1.map(|row| row.cell.clone()).unwrap_or_default())
}

pub(super) fn exists(view: &dyn View, name: &Name) -> Read<bool> {
    Ok(locate(view, name)?.1.is_some())
}

/// The value in effect.
pub(super) fn value(view: &dyn View, name: &Name) -> Read<Bytes> {
    let shown = locate(view, name)?.1.map(|row| values::shown(name, &row.cell));
    super::split::combined(view, name, shown.unwrap_or_default())
}

pub(super) fn json<T: DeserializeOwned + Default>(view: &dyn View, name: &Name) -> Read<T> {
    Ok(values::parse(&value(view, name)?))
}

pub(super) fn proto<T: prost::Message + Default>(view: &dyn View, name: &Name) -> Read<Option<T>> {
    Ok(values::decode(&value(view, name)?))
}

/// Some cells of a scope, with their slots.
pub(super) fn page(view: &dyn View, scope: u64, first: u64, last: u64) -> Read<Vec<(u64, Arc<SiteCell>)>> {
    let rows = view.rows(Key::SiteCell(scope, first)..=Key::SiteCell(scope, last), Direction::Up, PAGE_CHUNK_ROWS)?;
    Ok(rows.into_iter().map(|(key, row)| (key.rank() as u64, row)).collect())
}

/// All cells of one kind in a scope.
pub(super) fn of_kind(view: &dyn View, scope: u64, kind: Kind) -> Read<Vec<Arc<SiteCell>>> {
    let (first, last) = kind.slots().into_inner();
    let rows = view.rows(Key::SiteCell(scope, first)..=Key::SiteCell(scope, last), Direction::Up, usize::MAX)?;
    Ok(rows.into_iter().map(|(_, row)| row).collect())
}
