//! Reading the log in pieces: after each it is told how far the reading is, it waits if that was too fast, and asks whether to go on.

use holdfast_backup::Pace;
use holdfast_base::ops::work::{WorkProgress, WorkUnit};
use holdfast_store::oplog::{LogReader, Passed};
use tokio_util::sync::CancellationToken;

/// Bytes of a piece: what may pass in a fraction of a second.
const PIECE_BYTES: u64 = 256 << 10;

/// See the module.
pub(super) struct Pieces<'a> {
    pace: Pace,
    stop: &'a CancellationToken,
    tell: &'a dyn Fn(Passed),
    /// What was read since the last piece ended.
    bytes: u64,
    all: Passed,
}

impl<'a> Pieces<'a> {
    /// For a reading of `log` at no more than this many bytes a second.
    pub(super) fn new(
        (log, bytes_per_second): (&LogReader, u64),
        stop: &'a CancellationToken,
        tell: &'a dyn Fn(Passed),
    ) -> Self {
        let pace = Pace::no_faster(log, bytes_per_second);
        Self { pace, stop, tell, bytes: 0, all: Passed { bytes: 0, records: 0 } }
    }

    /// This much was read. Whether to go on.
    pub(super) fn passed(&mut self, passed: Passed) -> bool {
        self.bytes += passed.bytes;
        self.all.bytes += passed.bytes;
        self.all.records += passed.records;
        if self.bytes >= PIECE_BYTES {
            (self.tell)(self.all);
            self.pace.passed(std::mem::take(&mut self.bytes));
        }
        !self.stop.is_cancelled()
    }

    /// All that was read.
    pub(super) const fn all(&self) -> Passed {
        self.all
    }
}

/// Bytes of the log, about: what a reading of it has before it.
pub(super) fn size_of(log: &LogReader) -> u64 {
    log.segments().iter().map(|segment| segment.bytes).sum()
}

/// How far a reading is that has so much before it.
pub(super) const fn progress(done: u64, total: u64) -> WorkProgress {
    // Records come while it reads.
    let total = if done > total { done } else { total };
    WorkProgress { done, total, unit: WorkUnit::Bytes }
}
