//! What a node knows of records that its log has lost, and of what it had shown before its start.

use std::io;
use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;
use holdfast_base::ops::durable_file::write_private;
use holdfast_core::entry::Digest;

use super::Node;
use super::history::parse_chain;
use super::watermark::Marks;
use crate::last_copy::{self, Evidence, Unmerged};
use crate::projection::{Applied, snapshot};

/// Beside a quarantined state: the chain hash of its last record, in hex.
const CHAIN: &str = "chain.txt";
/// Added to its reason once the log has another record in that place, which stays true after the log is trimmed.
const REPLACED: &str = "the log now has other records in their place";

/// Moves a state that is ahead of the log into quarantine, with the snapshots that are: it may be the last copy of the lost records.
pub(super) fn quarantine_state(
    data: &Path,
    (state, chain): (Applied, Option<Digest>),
    log_end: u64,
) -> io::Result<PathBuf> {
    let name = format!("state-{}-{}", state.index, state.epoch);
    if let Some(chain) = chain {
        write_private(&last_copy::create_directory(data, &name)?.join(CHAIN), HEXLOWER.encode(&chain).as_bytes())?;
    }
    let mut sources = snapshot::list_snapshots(&data.join("snapshots")).map_err(io::Error::other)?;
    sources.retain(|dir| snapshot::read_manifest(dir).is_ok_and(|manifest| manifest.index > log_end));
    sources.push(data.join("state"));
    let reason =
        format!("the log lost records {} to {}, and this state still has their effects", log_end + 1, state.index);
    last_copy::quarantine(data, &name, &reason, &sources)
}

/// Quarantines the state of a stopped node whose log ends before it, and records the loss in the watermark.
///
/// # Errors
/// When the disk refuses.
pub fn set_state_aside(data: &Path, state: Applied, log_end: u64) -> io::Result<()> {
    let mut marks = Marks::read(&data.join("pair"));
    (marks.durable, marks.applied) = (marks.durable.max(state), marks.applied.max(state));
    marks.store(&data.join("pair"))?;
    quarantine_state(data, (state, None), log_end).map(drop)
}

impl Unmerged {
    /// The last record of a state, or of what followed a gap, by the name that it was quarantined under.
    #[must_use]
    pub fn last_record(&self) -> Option<Applied> {
        let (index, epoch) = self.name.strip_prefix("state-").or(self.name.strip_prefix("gap-"))?.split_once('-')?;
        Some(Applied { index: index.parse().ok()?, epoch: epoch.parse().ok()? })
    }
}

impl Node {
    /// The end that the log had before it lost records, until it is that far again. Meanwhile the node must not help a shorter log to win.
    #[must_use]
    pub fn lost_end(&self) -> Option<Applied> {
        self.shared.watermark.lost_end.filter(|lost| *lost > self.log().last_position().into())
    }

    /// Whether the state may be older than one that this node showed before its start.
    #[must_use]
    pub fn is_behind_shown(&self) -> bool {
        self.projection().applied() < self.shared.watermark.shown
    }

    /// Whether every record that was applied before the start is applied again. Blocks.
    #[must_use]
    pub fn has_recovered(&self) -> bool {
        self.has_applied(self.shared.watermark.start.applied)
    }

    /// The last record that was applied before the start, unless it is applied again. Blocks.
    #[must_use]
    pub fn last_lost_record(&self) -> Option<Applied> {
        Some(self.shared.watermark.start.applied).filter(|last| last.index > 0 && !self.has_recovered())
    }

    /// Whether this record is known to be part of the applied history. Blocks.
    #[must_use]
    pub fn has_applied(&self, record: Applied) -> bool {
        let in_log = || self.log().position_at(record.index).ok().map(|position| position.epoch);
        self.applied_index() >= record.index
            && in_log().or_else(|| self.log().lineage().epoch_at(record.index)) == Some(record.epoch)
    }

    /// Removes a quarantined state, or the note on a gap, if the log has all its records again. Returns whether it did. Blocks.
    ///
    /// # Errors
    /// When it cannot be removed.
    pub fn release_if_recovered(&self, kept: &Unmerged) -> io::Result<bool> {
        let last = kept.last_record().filter(|record| self.has_applied(*record) && !kept.reason.contains(REPLACED));
        // Two copies of one data directory start the same epochs.
        let chain = std::fs::read_to_string(kept.dir.join(CHAIN)).ok().and_then(|hex| parse_chain(&hex));
        if last.is_some_and(|record| super::history::contradicts(self.log(), record, chain)) {
            return kept.add_note(REPLACED).map(|()| false);
        }
        let without_copy = u64::from(last.is_none());
        if last_copy::guard("a quarantined state", Evidence::Compared { without_copy }).is_err() {
            return Ok(false);
        }
        tracing::info!(directory = %kept.dir.display(), "the lost records are back; removing the quarantined state");
        std::fs::remove_dir_all(&kept.dir).map(|()| true)
    }

    /// When the node last had contact before its start, in Unix milliseconds.
    #[must_use]
    pub fn contact_before_start_ms(&self) -> Option<u64> {
        Some(self.shared.watermark.start.contact_ms).filter(|ms| *ms > 0)
    }

    /// Stores the time of the last contact. May block.
    pub fn note_contact(&self, at_ms: u64) {
        self.shared.watermark.note_contact(at_ms);
    }
}
