//! The times of log records. The log's clock never goes back, so after a machine's clock was ahead it stays ahead, and commands then have
//! the real time beside it.

use holdfast_core::command::Dated;
use holdfast_core::entry::{Entry, EntryKind};
use holdfast_store::oplog::LogReader;
use prost::Message as _;

/// How many records at the end of the log are searched for a command.
const LAST_RECORDS: u64 = 16;

/// When a command was made, if the log's clock was ahead at that time.
pub(crate) fn dated_ms(entry: &Entry) -> Option<u64> {
    Dated::decode(&entry.payload[..]).ok().filter(|_| entry.kind == EntryKind::Command)?.at_ms
}

/// When a record was made, in Unix milliseconds.
pub(crate) fn record_ms(entry: &Entry) -> u64 {
    dated_ms(entry).unwrap_or_else(|| entry.unix_ms())
}

/// Whether the log's clock was ahead of the leader's at the last command up to `index`.
pub(crate) fn is_log_ahead(log: &LogReader, index: u64) -> bool {
    let Ok(entries) = log.read_from(index.saturating_sub(LAST_RECORDS).max(log.first_index())) else { return false };
    let entries = entries.map_while(Result::ok).take_while(|entry| entry.index <= index);
    entries.filter(|entry| entry.kind == EntryKind::Command).last().is_some_and(|entry| dated_ms(&entry).is_some())
}
