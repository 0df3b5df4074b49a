//! Finds where the epochs of the applied log begin and end. Applied records never change while the process runs, so each epoch is
//! searched once.

use std::collections::BTreeMap;

use parking_lot::Mutex;

/// The records of one epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Span {
    pub(super) epoch: u64,
    pub(super) first: u64,
    pub(super) last: u64,
    /// Of the epoch's first record; 0 if the log lacks it.
    pub(super) hash: u32,
}

/// The spans found so far, by epoch. The lock is never held while the log is read.
#[derive(Default)]
pub(super) struct Epochs(Mutex<BTreeMap<u64, Span>>);

impl Epochs {
    /// The span with this index. `applied` is the last index and its epoch; `read` gives a record's epoch and hash.
    pub(super) fn span(
        &self,
        index: u64,
        applied: (u64, u64),
        read: impl Fn(u64) -> Option<(u64, u32)>,
    ) -> Option<Span> {
        let (end, end_epoch) = applied;
        let before = {
            let mut spans = self.0.lock();
            spans.entry(end_epoch).and_modify(|span| span.last = span.last.max(end));
            spans.values().rev().find(|span| span.first <= index).copied()
        };
        if before.is_some_and(|span| index <= span.last) {
            return before;
        }
        let epoch = if index == end { end_epoch } else { read(index)?.0 };
        let is_inside = |at| read(at).is_some_and(|record| record.0 == epoch);
        let last = if epoch == end_epoch { end } else { first_where(index + 1, end, |at| !is_inside(at)) - 1 };
        let first = first_where(before.map_or(1, |span| span.last + 1), index, is_inside);
        let is_start = first.checked_sub(1).and_then(&read).is_some_and(|record| record.0 != epoch);
        let hash = read(first).filter(|_| is_start).map_or(0, |record| record.1.max(1));
        let mut spans = self.0.lock();
        let span = spans.entry(epoch).or_insert(Span { epoch, first, last, hash });
        (span.first, span.last) = (span.first.min(first), span.last.max(last));
        Some(*span)
    }
}

/// Binary search for the first index in `low..high` that passes the test, or else `high`.
fn first_where(mut low: u64, mut high: u64, test: impl Fn(u64) -> bool) -> u64 {
    while low < high {
        let middle = low.midpoint(high);
        if test(middle) { high = middle } else { low = middle + 1 }
    }
    high
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans_are_found_in_a_trimmed_log_that_grows() {
        let (epochs, read) = (Epochs::default(), |index: u64| (index >= 13).then_some((index / 10, index as u32)));
        let span = |index, end| epochs.span(index, (end, end / 10), read).map(|it| (it.first, it.last, it.hash));
        assert_eq!(span(22, 24), Some((20, 24, 20)));
        assert_eq!(span(15, 24), Some((13, 19, 0)));
        assert_eq!(span(12, 24), None);
        assert_eq!(span(40, 40), Some((40, 40, 40)));
        assert_eq!(span(27, 40), Some((20, 29, 20)));
        assert_eq!(span(39, 40), Some((30, 39, 30)));
        assert_eq!(epochs.span(44, (45, 4), |_| panic!("it is cached")).map(|span| span.last), Some(45));
    }
}
