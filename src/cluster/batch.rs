//! Records on their way from the log to another node or to the apply thread.

use std::io;

use holdfast_core::entry::Entry;
use holdfast_store::oplog::{LogError, LogReader};

use crate::limits;

/// The first of these records, up to one batch.
pub(crate) fn take<T: From<Entry>>(entries: impl Iterator<Item = Result<Entry, LogError>>) -> io::Result<Vec<T>> {
    let (mut records, mut bytes) = (Vec::with_capacity(entries.size_hint().0.min(limits::RAFT_BATCH_RECORDS_MAX)), 0);
    for entry in entries.take(limits::RAFT_BATCH_RECORDS_MAX) {
        let entry = entry.map_err(io::Error::other)?;
        if entry.erased {
            return Err(io::Error::other(format!("record {} was erased", entry.index)));
        }
        bytes += entry.payload.len();
        records.push(entry.into());
        if bytes >= limits::RAFT_BATCH_BYTES {
            break;
        }
    }
    Ok(records)
}

/// The same of a range on disk. Blocks.
pub(crate) fn read<T: From<Entry>>(log: &LogReader, range: std::ops::Range<u64>) -> io::Result<Vec<T>> {
    take(log.read_from(range.start).map_err(io::Error::other)?.take((range.end - range.start) as usize))
}
