//! Contents that applied records refer to for the first time. They are noted before the record is acknowledged, so the pair knows of every
//! file that it has to have twice.

use holdfast_core::chat::contents::Content;
use holdfast_core::rows::Value;
use holdfast_core::view::Write;
use parking_lot::Mutex;

use crate::limits;

/// A bounded list, filled by the apply thread.
#[derive(Default)]
pub(super) struct NewContents(Mutex<Vec<Content>>);

impl NewContents {
    pub(super) fn note(&self, writes: &[Write]) {
        for write in writes {
            if let (None, Some(Value::Blob(row))) = (&write.before, &write.after) {
                let mut list = self.0.lock();
                if list.len() < limits::NEW_CONTENTS_MAX {
                    list.extend(Content::new(&row.hash, row.bytes));
                }
            }
        }
    }

    /// Empties the list; `None`: it was full, so some are not in it.
    pub(super) fn take(&self) -> Option<Vec<Content>> {
        let list = std::mem::take(&mut *self.0.lock());
        (list.len() < limits::NEW_CONTENTS_MAX).then_some(list)
    }
}
