//! For positions without a history: from which index on another log may have differed from this one. The audit log tells that, also
//! before the other node has returned, and on a node that was filled from a snapshot.

use holdfast_core::command::PairEvent;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};

/// How long a fork counts. The length of the other log is unknown, so it cannot end at an index.
const FORK_KEPT_MS: u64 = 7 * 86_400_000;
/// How long the record of an exposed pair may follow that of the promotion.
const EXPOSURE_NOTED_MS: u64 = 10_000;
/// How many of the newest audit records are read at once. A request waits for it.
const AUDIT_ROWS_MAX: usize = 20_000;

/// What the audit log has said so far.
#[derive(Default)]
pub(super) struct Forks {
    is_clustered: bool,
    /// The last audit record that was read.
    read_index: u64,
    /// The index and time of each fork.
    known: Vec<(u64, u64)>,
    /// From where the active node has acknowledged alone, unless the pair has been protected since.
    exposed_from: Option<u64>,
    /// The last promotion does not rule out that the other node is active too.
    is_unfenced: bool,
    /// The time of the last promotion.
    promoted_ms: u64,
    /// A fork, unless the other node returns without a diverged tail.
    suspected: Option<u64>,
    /// The last record of a promotion or a protected pair; before those, the first record about the pair.
    pair_index: Option<u64>,
}

impl Forks {
    pub(super) fn new(is_clustered: bool) -> Self {
        Self { is_clustered, ..Self::default() }
    }

    /// The lowest index that may mean something else to a client. `epoch_first` is where the current epoch begins.
    pub(super) fn earliest(
        &mut self,
        view: &impl View,
        epoch_first: Option<u64>,
        now_ms: u64,
    ) -> Result<Option<u64>, ViewError> {
        let members = view.row::<rows::Pair>(Key::Pair)?.map_or(0, |pair| pair.members.len());
        let is_pair = members > 1 && !self.is_clustered;
        let range = Key::Audit(self.read_index + 1)..=Key::Audit(u64::MAX);
        for (key, row) in view.rows::<rows::Audit>(range, Direction::Down, AUDIT_ROWS_MAX)?.iter().rev() {
            if let Key::Audit(index) = key {
                self.note(*index, row, members > 2);
            }
        }
        self.known.retain(|(_, at_ms)| now_ms < at_ms + FORK_KEPT_MS);
        let unaudited = epoch_first.filter(|first| self.is_unaudited(*first, now_ms));
        let open = self.suspected.into_iter().chain(unaudited).filter(|_| is_pair);
        Ok(self.known.iter().map(|(index, _)| *index).chain(open).min())
    }

    /// A promotion is audited a moment after its epoch has begun, and the exposure a moment after that.
    fn is_unaudited(&self, epoch_first: u64, now_ms: u64) -> bool {
        self.pair_index.is_some_and(|index| index < epoch_first)
            || self.is_unfenced && self.exposed_from.is_none() && now_ms < self.promoted_ms + EXPOSURE_NOTED_MS
    }

    fn note(&mut self, index: u64, row: &rows::Audit, has_witness: bool) {
        self.read_index = index;
        let is = |event: PairEvent| row.action == event.action();
        if row.action.starts_with("pair.") {
            self.pair_index.get_or_insert(index);
        }
        if row.action == "server.restore" {
            self.known.push((named_index(row).map_or(index, |last| last + 1), row.at_ms));
        } else if is(PairEvent::PromotedByForce) || is(PairEvent::Promoted) {
            // Only the forced recovery of a cluster names an index.
            self.known.extend(named_index(row).map(|first| (first, row.at_ms)));
            // A tail may be merged after the pair is protected again, so the suspicion lasts until the next promotion.
            self.suspected = self.suspected.filter(|_| self.exposed_from.is_some());
            self.is_unfenced = is(PairEvent::PromotedByForce) || !has_witness;
            (self.pair_index, self.promoted_ms) = (Some(index), row.at_ms);
        } else if is(PairEvent::Exposed) {
            self.exposed_from.get_or_insert(named_index(row).unwrap_or(index));
        } else if is(PairEvent::Protected) {
            (self.exposed_from, self.is_unfenced, self.pair_index) = (None, false, Some(index));
        } else if is(PairEvent::Salvaged) || is(PairEvent::Left) {
            self.known.extend(self.suspected.take().map(|first| (first, row.at_ms)));
        }
        if self.is_unfenced {
            self.suspected = self.suspected.or(self.exposed_from);
        }
    }
}

/// The `index` in an audit record's details, which is a number or a string.
fn named_index(row: &rows::Audit) -> Option<u64> {
    let details: serde_json::Value = serde_json::from_slice(row.after.as_ref()).ok()?;
    details["index"].as_u64().or_else(|| details["index"].as_str()?.parse().ok()).filter(|index| *index > 0)
}

#[cfg(test)]
mod tests {
    use PairEvent::{Exposed, Left, Promoted, PromotedByForce, Protected, Salvaged};

    use super::*;

    fn fork_after(events: &[PairEvent], has_witness: bool) -> Option<u64> {
        let mut forks = Forks::default();
        for (index, event) in (1..).zip(events) {
            forks.note(index, &rows::Audit { action: event.action().to_owned(), ..Default::default() }, has_witness);
        }
        forks.known.first().map(|fork| fork.0).or(forks.suspected)
    }

    #[test]
    fn a_forced_promotion_is_suspect_until_the_next_record_about_the_pair() {
        for next in [Exposed, Protected] {
            let mut forks = Forks::default();
            for (index, event, is_open) in [(13, PromotedByForce, true), (14, next, false)] {
                forks.note(index, &rows::Audit { action: event.action().to_owned(), ..Default::default() }, true);
                assert_eq!([0, EXPOSURE_NOTED_MS].map(|now_ms| forks.is_unaudited(12, now_ms)), [is_open, false]);
            }
        }
    }

    #[test]
    fn only_a_promotion_that_may_have_left_two_active_nodes_is_a_fork() {
        assert_eq!(fork_after(&[Promoted, Exposed, Salvaged], true), None);
        assert_eq!(fork_after(&[PromotedByForce, Exposed], true), Some(2));
        assert_eq!(fork_after(&[Exposed, Protected, Promoted], false), None);
        assert_eq!(fork_after(&[Exposed, Promoted, Exposed], false), Some(1));
        assert_eq!(fork_after(&[Promoted, Exposed, Protected], false), Some(2));
        assert_eq!(fork_after(&[Promoted, Exposed, Protected, Promoted], false), None);
        assert_eq!(fork_after(&[Promoted, Exposed, Protected, Salvaged, Promoted], false), Some(2));
        assert_eq!(fork_after(&[Promoted, Exposed, Left, Protected, Promoted], false), Some(2));
    }
}
