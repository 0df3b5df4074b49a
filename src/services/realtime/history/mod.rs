//! Which history a log position belongs to. A split pair, a forced promotion, a forced recovery and a restore all use positions again.
//!
//! A history is named after an epoch and the chain hash of its first record. One process writes all records of an epoch, so two logs
//! that share this record agree up to the end of the shorter one's epoch. Everything here is derived; nothing is stored.

mod epochs;
mod forks;
pub(super) mod served;

use holdfast_base::clock::now_ms;
use holdfast_core::keys::Key;
use holdfast_core::rows::Reference;
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_store::node::Node;
use holdfast_store::oplog::LogReader;
use holdfast_store::projection::Projection;
use parking_lot::Mutex;

use epochs::{Epochs, Span};
use forks::Forks;

/// Set in every history. Release 0.2.0 sent the ID of the last restore instead, which never has this bit.
const MARKER: u64 = 1 << 63;
/// How many epochs a history may be ahead of its position, as when a resume is interrupted. Bounds the log reads of one request.
const EPOCHS_AHEAD_MAX: usize = 16;

/// Where a client wants to continue.
#[derive(Clone, Copy, Debug)]
pub struct Cursor {
    /// The last position that it has seen.
    pub pos: u64,
    /// The last history that it was given.
    pub history: Option<u64>,
}

/// Whether a cursor belongs to this node's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Same,
    /// It has no history, and another log may have had the same position.
    Ambiguous,
    /// Also if the log is trimmed too far to tell.
    Replaced,
}

/// Names and checks the histories of one node.
pub(super) struct Histories {
    log: LogReader,
    state: Projection,
    epochs: Epochs,
    forks: Mutex<Forks>,
}

impl Histories {
    pub(super) fn new(node: &Node) -> Self {
        let (log, state) = (node.log().clone(), node.projection().clone());
        Self { log, state, epochs: Epochs::default(), forks: Mutex::new(Forks::new(node.is_clustered())) }
    }

    fn span(&self, pos: u64) -> Option<Span> {
        let applied = self.state.applied();
        self.epochs.span(pos, (applied.index, applied.epoch), |index| {
            let record = self.log.position_at(index).ok()?;
            Some((record.epoch, u32::from_le_bytes(*record.chain.first_chunk()?)))
        })
    }

    fn last_restore(&self) -> u64 {
        // A state that cannot be read stops the node.
        self.state.row::<Reference>(Key::LastRestore).ok().flatten().map_or(0, |row| row.id)
    }

    /// The history of an applied position. Where the log is damaged, it names only the last restore.
    pub(super) fn at(&self, pos: u64) -> u64 {
        let restore = self.last_restore();
        self.span(pos).map_or(restore, |span| name(span, restore))
    }

    /// Whether an epoch begins after `from`, and no later than `to`.
    pub(super) fn changes_between(&self, from: u64, to: u64) -> bool {
        self.span(to).is_some_and(|span| span.first > from)
    }

    /// Checks a cursor against the log up to `end`.
    pub(super) fn check(&self, Cursor { pos, history }: Cursor, end: u64) -> Result<Verdict, ViewError> {
        if pos > end {
            return Ok(Verdict::Replaced);
        }
        match history {
            Some(history) if history & MARKER != 0 => {
                return Ok(if self.covers(history, pos, end) { Verdict::Same } else { Verdict::Replaced });
            }
            Some(restore) if restore != self.last_restore() => return Ok(Verdict::Replaced),
            _ => {}
        }
        let epoch_first = self.span(end).filter(|span| span.hash != 0).map(|span| span.first);
        let fork = self.forks.lock().earliest(&self.state, epoch_first, now_ms())?;
        Ok(if fork.is_some_and(|fork| fork <= pos) { Verdict::Ambiguous } else { Verdict::Same })
    }

    /// Whether a history is that of the epoch of `pos`, or of a later one.
    fn covers(&self, history: u64, pos: u64, end: u64) -> bool {
        let restore = self.last_restore();
        let first = self.span(pos).or_else(|| self.span(pos.max(self.log.whole_from()).min(end)));
        std::iter::successors(first, |span| (span.last < end).then(|| self.span(span.last + 1)).flatten())
            .take(EPOCHS_AHEAD_MAX)
            .any(|span| is_same(name(span, restore), history))
    }
}

/// The high half identifies the epoch and the last restore, the low half the epoch's first record. All versions must agree on it.
fn name(span: Span, restore: u64) -> u64 {
    let digest =
        ring::digest::digest(&ring::digest::SHA256, [span.epoch, restore].map(u64::to_le_bytes).as_flattened());
    let high = digest.as_ref().first_chunk().map_or(0, |bytes| u32::from_le_bytes(*bytes));
    MARKER | (u64::from(high) << 32) | u64::from(span.hash)
}

/// A node whose log begins within an epoch knows only the high half.
const fn is_same(own: u64, other: u64) -> bool {
    own == other || (own >> 32 == other >> 32 && (own as u32 == 0 || other as u32 == 0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_epoch_that_is_used_again_is_another_history() {
        let named = |epoch, hash, restore| name(Span { epoch, first: 1, last: 9, hash }, restore);
        let own = named(2, 7, 0);
        assert!(is_same(own, named(2, 7, 0)) && is_same(own, named(2, 0, 0)));
        for other in [named(2, 8, 0), named(3, 0, 0), named(2, 0, 1)] {
            assert!(!is_same(own, other));
        }
    }
}
