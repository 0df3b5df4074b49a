//! A state or snapshot belongs to one log. Those of another history, as after a copy was put over a used directory, are quarantined at the
//! start: the log must never be applied to them, and they may be the last copy of their records.

use std::io;
use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;
use holdfast_core::entry::Digest;

use crate::last_copy::{self, Evidence};
use crate::oplog::LogReader;
use crate::projection::{Applied, snapshot};

/// Whether the log is proven to have another record in the place of this one. Without both chain hashes, the epochs are compared.
pub(super) fn contradicts(log: &LogReader, record: Applied, chain: Option<Digest>) -> bool {
    if record.index == 0 || record.index > log.last_durable_index() {
        return false;
    }
    match (log.position_at(record.index), chain) {
        (Ok(own), Some(chain)) => own.chain != chain,
        (Ok(own), None) => own.epoch != record.epoch,
        (Err(_), _) => log.lineage().epoch_at(record.index).is_some_and(|epoch| epoch != record.epoch),
    }
}

/// The snapshots that the log contradicts, or that were made of a foreign state from `foreign_from` on, with their last records.
pub(super) fn foreign_snapshots(data: &Path, log: &LogReader, foreign_from: Option<u64>) -> Vec<(Applied, PathBuf)> {
    let foreign = |dir: PathBuf| {
        let manifest = snapshot::read_manifest(&dir).ok()?;
        let record = Applied { epoch: manifest.epoch, index: manifest.index };
        let is_derived = foreign_from.is_some_and(|index| record.index >= index);
        (is_derived || contradicts(log, record, parse_chain(&manifest.chain))).then_some((record, dir))
    };
    snapshot::list_snapshots(&data.join("snapshots")).unwrap_or_default().into_iter().filter_map(foreign).collect()
}

pub(super) fn parse_chain(hex: &str) -> Option<Digest> {
    HEXLOWER.decode(hex.trim().as_bytes()).ok()?.try_into().ok()
}

/// Quarantines the directories of a state and of snapshots of another history, each given with its last record.
///
/// # Errors
/// When the disk refuses.
pub fn quarantine_other_history(data: &Path, foreign: &[(Applied, PathBuf)]) -> io::Result<()> {
    let Some(last) = foreign.iter().map(|(record, _)| *record).max() else { return Ok(()) };
    let sources: Vec<PathBuf> = foreign.iter().map(|(_, dir)| dir.clone()).collect();
    let reason = format!(
        "a state or snapshot up to record {} is of another history than the log, as after a copy was put over this data directory",
        last.index
    );
    // Not `state-`: that is removed once the log has a record of the same index and epoch.
    let dir = last_copy::quarantine(data, &format!("history-{}-{}", last.index, last.epoch), &reason, &sources)?;
    last_copy::guard("the state of another history", Evidence::Quarantined(&dir)).map_err(io::Error::other)
}
