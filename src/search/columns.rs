//! What each part of the index says of its messages beside their words. Opening that costs more than most searches, and a part never
//! changes: so it stays open for as long as the part is there.

use std::collections::HashMap;
use std::ops::RangeInclusive;
use std::sync::{Arc, OnceLock};

use holdfast_core::ids::ChannelId;
use parking_lot::Mutex;
use tantivy::columnar::ColumnValues;
use tantivy::index::SegmentId;
use tantivy::{DocId, Searcher, SegmentReader, TantivyError};

use super::attached::Place;
use super::numbers::Numbers;
use super::order::Cursor;
use crate::limits::SEARCH_ZONE_MESSAGES;

type Column = Arc<dyn ColumnValues<u64>>;

/// The columns of one part; `fields` says what they mean.
pub(super) struct Columns {
    pub(super) time: Column,
    id_offset: Column,
    pub(super) channel: Column,
    pub(super) sender: Column,
    thread: Column,
    seq: Column,
    /// A zone map: the lowest and highest channel number of each run of [`SEARCH_ZONE_MESSAGES`], once a search has needed them.
    zones: Box<[OnceLock<(u32, u32)>]>,
}

impl Columns {
    pub(super) fn cursor(&self, doc: DocId) -> Cursor {
        let time = self.time.get_val(doc);
        Cursor { time, id: time.wrapping_sub(self.id_offset.get_val(doc)) }
    }

    /// Where a message stands. A number that is not known belongs to a conversation that nobody can be in.
    pub(super) fn place(&self, doc: DocId, numbers: &Numbers) -> Option<Place> {
        let stream = self.thread.get_val(doc).checked_sub(1).unwrap_or_else(|| self.channel.get_val(doc));
        numbers.id(stream as u32).map(|stream| (ChannelId(stream), self.seq.get_val(doc)))
    }

    /// The first message from `doc` on that the zone map does not rule out. `has_any` tells whether a range of channel numbers has a
    /// wanted one. Only the zone of `doc` is computed, so a search for a rare word does not read the whole column.
    pub(super) fn skip_zones(&self, doc: DocId, has_any: impl Fn(RangeInclusive<u64>) -> bool) -> DocId {
        let zone = doc / SEARCH_ZONE_MESSAGES;
        let (start, zones) = (zone * SEARCH_ZONE_MESSAGES, &self.zones[zone as usize..]);
        zones[0].get_or_init(|| {
            let docs = start..self.channel.num_vals().min(start + SEARCH_ZONE_MESSAGES);
            let numbers = docs.map(|doc| self.channel.get_val(doc) as u32);
            numbers.fold((u32::MAX, 0), |(low, high), number| (low.min(number), high.max(number)))
        });
        let known = zones.iter().map_while(OnceLock::get);
        let skipped = known.take_while(|(low, high)| !has_any(u64::from(*low)..=u64::from(*high))).count();
        doc.max(start + skipped as u32 * SEARCH_ZONE_MESSAGES)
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
            time: column("time")?,
            id_offset: column("id_offset")?,
            channel: column("channel")?,
            sender: column("sender")?,
            thread: column("thread")?,
            seq: column("seq")?,
            zones: (0..reader.max_doc().div_ceil(SEARCH_ZONE_MESSAGES)).map(|_| OnceLock::new()).collect(),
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
