//! Records that another node or another version wrote, appended to the log of a server that does not run.

use std::path::{Path, PathBuf};

use holdfast::core::command::Envelope;
use holdfast::core::entry::{Entry, EntryKind, Origin};
use holdfast::oplog::{LogOptions, LogWriter};
use holdfast::ops::datadir;
use prost::Message as _;

use super::server::Server;

/// Payload bytes of one append: far less than the log takes at once.
const BATCH_BYTES_MAX: usize = 8 << 20;

impl Server {
    /// Appends these commands, as if they had been proposed just after the last one. In a cluster, the other nodes are
    /// killed until the next start, and all logs get the same records.
    pub(crate) fn append_to_log(&mut self, envelopes: &[Envelope]) {
        let mut directories = vec![self.data().to_owned()];
        for node in self.others.iter_mut().flat_map(|others| &mut others.nodes) {
            node.kill9();
            directories.push(node.data().to_owned());
        }
        append_to_logs(&directories, envelopes);
    }
}

/// Appends the commands to the longest log in these data directories, and to the other logs whatever they lack of it.
pub(super) fn append_to_logs(directories: &[PathBuf], envelopes: &[Envelope]) {
    let mut logs: Vec<LogWriter> = directories.iter().map(|data| open_log(data)).collect();
    logs.sort_by_key(LogWriter::last_index);
    let (longest, shorter) = logs.split_last_mut().unwrap();
    let entries = entries_after(longest, envelopes);
    append(longest, &entries);
    for log in shorter {
        let missing = longest.reader().read_from(log.last_index() + 1).unwrap();
        append(log, &missing.map(Result::unwrap).collect::<Vec<_>>());
    }
}

fn append(log: &mut LogWriter, entries: &[Entry]) {
    let largest = entries.iter().map(|entry| entry.payload.len()).max().unwrap_or_default();
    for batch in entries.chunks(BATCH_BYTES_MAX / largest.max(1)) {
        log.append(batch).unwrap();
    }
}

fn open_log(data: &Path) -> LogWriter {
    let cluster = datadir::read_identity(data).unwrap().cluster_id_bytes().unwrap();
    LogWriter::open(LogOptions::new(data.join("log"), cluster)).unwrap().0
}

fn entries_after(log: &LogWriter, envelopes: &[Envelope]) -> Vec<Entry> {
    let last = log.reader().read_from(log.last_index()).unwrap().next().unwrap().unwrap();
    let mut hlc = last.hlc;
    (last.index + 1..)
        .zip(envelopes)
        .map(|(index, envelope)| {
            hlc = hlc.next(0);
            Entry {
                index,
                epoch: last.epoch,
                hlc,
                // The Raft engine's own records have node 0.
                origin: Origin { site: 0, node: last.origin.node.max(1) },
                kind: EntryKind::Command,
                payload: envelope.encode_to_vec().into(),
                erased: false,
            }
        })
        .collect()
}
