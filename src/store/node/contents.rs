//! Contents that applied records refer to for the first time, or no longer. They are noted before the record is acknowledged, so the
//! pair knows of every file that it has to have twice, and a purge of every file that was deleted.

use holdfast_base::changes::ChangeList;
use holdfast_core::chat::contents::Content;
use holdfast_core::rows::Value;
use holdfast_core::view::Write;

use crate::limits;
use crate::projection::added_by;

/// Filled by the apply thread.
pub(super) type Contents = ChangeList<Content, { limits::NEW_CONTENTS_MAX }>;

/// The contents that an entry's writes add, and those that they release.
pub(super) fn added_and_released(writes: &[Write]) -> (Vec<Content>, Vec<Content>) {
    let released_by = |write: &Write| match (&write.before, &write.after) {
        (Some(Value::Blob(row)), None) => Content::new(&row.hash, row.bytes),
        _ => None,
    };
    (writes.iter().filter_map(added_by).collect(), writes.iter().filter_map(released_by).collect())
}
