//! Contents that applied records refer to for the first time. They are noted before the record is acknowledged, so the pair knows of every
//! file that it has to have twice.

use holdfast_core::chat::contents::Content;
use holdfast_core::rows::Value;
use holdfast_core::view::Write;
use parking_lot::Mutex;

use crate::limits;

/// The contents that an entry's writes add.
pub(super) fn first_referenced(writes: &[Write]) -> Vec<Content> {
    let added = |write: &Write| match (&write.before, &write.after) {
        (None, Some(Value::Blob(row))) => Content::new(&row.hash, row.bytes),
        _ => None,
    };
    writes.iter().filter_map(added).collect()
}

/// A bounded list, filled by the apply thread.
#[derive(Default)]
pub(super) struct NewContents(Mutex<Vec<Content>>);

impl NewContents {
    pub(super) fn note(&self, contents: Vec<Content>) {
        let mut list = self.0.lock();
        list.extend(contents);
        list.truncate(limits::NEW_CONTENTS_MAX);
    }

    /// Empties the list; `None`: it was full, so some are not in it.
    pub(super) fn take(&self) -> Option<Vec<Content>> {
        let list = std::mem::take(&mut *self.0.lock());
        (list.len() < limits::NEW_CONTENTS_MAX).then_some(list)
    }
}
