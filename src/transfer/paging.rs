//! Reads many rows in bounded memory.

use holdfast_api::ApiError;
use holdfast_core::keys::Key;
use holdfast_core::rows::TypedRow;
use holdfast_core::view::{Direction, View, ViewExt as _};

use crate::limits::EXPORT_PAGE_ROWS;

/// Visits the rows whose keys end in the numbers of `range`, a page at a time, until `visit` returns `false`.
pub(crate) fn visit_rows<R: TypedRow>(
    view: &dyn View,
    key: impl Fn(u64) -> Key,
    range: std::ops::RangeInclusive<u64>,
    mut visit: impl FnMut(u64, &R) -> Result<bool, ApiError>,
) -> Result<(), ApiError> {
    let (mut next, last) = range.into_inner();
    while next <= last {
        let page = view.rows::<R>(key(next)..=key(last), Direction::Up, EXPORT_PAGE_ROWS)?;
        for (key, row) in &page {
            let number = key.rank() as u64;
            if !visit(number, row)? {
                return Ok(());
            }
            next = number.saturating_add(1);
        }
        if page.len() < EXPORT_PAGE_ROWS {
            break;
        }
    }
    Ok(())
}

