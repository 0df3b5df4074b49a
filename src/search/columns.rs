//! What each part of the index says of its messages beside their words. Opening that costs more than most searches, and a part never
//! changes: so it stays open for as long as the part is there.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_core::ids::ChannelId;
use parking_lot::Mutex;
use tantivy::columnar::ColumnValues;
use tantivy::index::SegmentId;
use tantivy::{DocId, Searcher, SegmentReader, TantivyError};

use super::attached::Place;
use super::numbers::Numbers;

type Column = Arc<dyn ColumnValues<u64>>;

/// The columns of one part; `fields` says what they mean.
pub(super) struct Columns {
    pub(super) id: Column,
    pub(super) channel: Column,
    pub(super) sender: Column,
    thread: Column,
    seq: Column,
}

impl Columns {
    /// Where a message stands. A number that is not known belongs to a conversation that nobody can be in.
    pub(super) fn place(&self, doc: DocId, numbers: &Numbers) -> Option<Place> {
        let stream = self.thread.get_val(doc).checked_sub(1).unwrap_or_else(|| self.channel.get_val(doc));
        numbers.id(stream as u32).map(|stream| (ChannelId(stream), self.seq.get_val(doc)))
    }
}

/// The columns of the parts that somebody has looked into.
#[derive(Default)]
pub(super) struct OpenColumns(Mutex<HashMap<SegmentId, Arc<Columns>>>);

impl OpenColumns {
    /// Those of a part.
    pub(super) fn of(&self, reader: &SegmentReader) -> Result<Arc<Columns>, TantivyError> {
        if let Some(known) = self.0.lock().get(&reader.segment_id()) {
            return Ok(Arc::clone(known));
        }
        let column = |name| reader.fast_fields().u64(name).map(|column| column.values);
        let columns = Arc::new(Columns {
            id: column("id")?,
            channel: column("channel")?,
            sender: column("sender")?,
            thread: column("thread")?,
            seq: column("seq")?,
        });
        self.0.lock().insert(reader.segment_id(), Arc::clone(&columns));
        Ok(columns)
    }

    /// Closes those of the parts that are gone, whose files leave the disk only then.
    pub(super) fn keep_those_of(&self, searcher: &Searcher) {
        let parts = searcher.generation().segments();
        self.0.lock().retain(|id, _| parts.contains_key(id));
    }
}
