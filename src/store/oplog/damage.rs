//! What is known to be wrong with the log of this node. Whoever reads the log tells here what he meets; the status, the pair and the metrics
//! look here. Must never forget damage that is still there.

use std::fmt;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};

use tokio::sync::watch;

use super::error::RepairPlace;
use crate::limits::LOG_DAMAGE_PLACES_MAX;

/// One damaged place, and the records that cannot be read any more because of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    /// The segment file.
    pub path: PathBuf,
    /// Where in it the damage begins, in bytes.
    pub offset: u64,
    /// Index of the first record that is missing.
    pub first: u64,
    /// Index of the last one; `first - 1` when none is: then only what stands around the records is damaged.
    pub last: u64,
    /// What is wrong there.
    pub what: String,
}

impl Gap {
    /// How many records are missing.
    #[must_use]
    pub const fn records(&self) -> u64 {
        (self.last + 1).saturating_sub(self.first)
    }

    /// Whether both are the same place.
    fn is_at(&self, other: &Self) -> bool {
        self.path == other.path && self.offset == other.offset
    }

    /// What is wrong with a segment beside its records.
    pub(super) fn beside((place, what): (RepairPlace, String), first_index: u64) -> Self {
        Self { path: place.path, offset: place.offset, first: first_index, last: first_index - 1, what }
    }
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let place = format!("{} at byte {}: {}", self.path.display(), self.offset, self.what);
        match self.records() {
            0 => f.write_str(&place),
            1 => write!(f, "record {} ({place})", self.first),
            _ => write!(f, "records {} to {} ({place})", self.first, self.last),
        }
    }
}

/// All damage that is known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// By place, the lowest first; never none, and of very many the last `LOG_DAMAGE_PLACES_MAX`.
    pub gaps: Vec<Gap>,
}

impl Found {
    /// How many records cannot be read any more.
    #[must_use]
    pub fn records(&self) -> u64 {
        self.gaps.iter().map(Gap::records).sum()
    }
}

/// Places that are named in a sentence; the others are counted.
const NAMED: usize = 3;

impl fmt::Display for Found {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.records() {
            0 => f.write_str("the log of this node is damaged, but all its records can be read: ")?,
            lost => write!(f, "the log of this node is damaged, and {lost} of its records cannot be read any more: ")?,
        }
        for (number, gap) in self.gaps.iter().take(NAMED).enumerate() {
            write!(f, "{}{gap}", if number == 0 { "" } else { ", " })?;
        }
        match self.gaps.len().saturating_sub(NAMED) {
            0 => Ok(()),
            more => write!(f, ", and {more} more places that `holdfast log verify` names"),
        }
    }
}

/// What is known of one log; all its readers share it.
#[derive(Debug)]
pub struct Damage {
    found: watch::Sender<Option<Found>>,
    /// When all of the log was read through last, Unix milliseconds; 0: not known.
    read_ms: AtomicU64,
    /// How often the open log was truncated.
    truncations: AtomicU64,
}

impl Default for Damage {
    fn default() -> Self {
        Self { found: watch::Sender::new(None), read_ms: AtomicU64::new(0), truncations: AtomicU64::new(0) }
    }
}

impl Damage {
    /// What a reader finds is no damage if this has grown since it looked where the log ends.
    pub(super) fn truncations(&self) -> u64 {
        self.truncations.load(Ordering::SeqCst)
    }

    pub(super) fn note_truncation(&self) {
        self.truncations.fetch_add(1, Ordering::SeqCst);
    }

    /// All damage that is known; `None`: none is.
    #[must_use]
    pub fn known(&self) -> Option<Found> {
        self.found.borrow().clone()
    }

    /// Tells when more damage is known, or less.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<Option<Found>> {
        self.found.subscribe()
    }

    /// When all of the log was read through last, Unix milliseconds; `None`: not known.
    #[must_use]
    pub fn read_ms(&self) -> Option<u64> {
        Some(self.read_ms.load(Ordering::Relaxed)).filter(|at| *at > 0)
    }

    /// All of the log was read through at this time.
    pub fn was_read(&self, at_ms: u64) {
        self.read_ms.store(at_ms, Ordering::Relaxed);
    }

    /// Index of the last record that is missing; 0: none is.
    pub(super) fn ends(&self) -> u64 {
        let found = self.found.borrow();
        let gaps = found.iter().flat_map(|found| &found.gaps);
        gaps.filter(|gap| gap.records() > 0).map(|gap| gap.last).max().unwrap_or(0)
    }

    /// Whether damage at this place is known.
    pub(super) fn knows(&self, place: &RepairPlace) -> bool {
        let found = self.found.borrow();
        found.iter().flat_map(|found| &found.gaps).any(|gap| gap.path == place.path && gap.offset == place.offset)
    }

    /// Somebody met this.
    pub(super) fn met(&self, gaps: Vec<Gap>) {
        self.change(|known| {
            for gap in gaps {
                // The same place may look different the next time: what was found last counts.
                if let Some(before) = known.iter_mut().find(|known| known.is_at(&gap)) {
                    *before = gap;
                } else {
                    tracing::error!(records = gap.records(), "the log of this node is damaged: {gap}");
                    known.push(gap);
                }
            }
        });
    }

    /// The segments below this index are gone, and with them what was wrong there.
    pub(super) fn trimmed(&self, first_index: u64) {
        self.change(|known| known.retain(|gap| gap.first.max(gap.last) >= first_index));
    }

    /// All records up to `upto` were read, and only this was found: what was wrong before is mended.
    pub(super) fn read_up_to(&self, upto: u64, gaps: &[Gap]) {
        let found = |known: &Gap| gaps.iter().any(|gap| gap.is_at(known));
        self.change(|known| known.retain(|gap| gap.first.min(gap.last) > upto || found(gap)));
    }

    fn change(&self, change: impl FnOnce(&mut Vec<Gap>)) {
        self.found.send_if_modified(|found| {
            let before = found.take();
            let mut gaps = before.as_ref().map(|found| found.gaps.clone()).unwrap_or_default();
            change(&mut gaps);
            gaps.sort_by_key(|gap| (gap.first, gap.offset));
            if let Some(more @ 1..) = gaps.len().checked_sub(LOG_DAMAGE_PLACES_MAX) {
                // Not the last ones: they tell from where on the log is whole.
                gaps.drain(..more);
            }
            *found = Some(Found { gaps }).filter(|found| !found.gaps.is_empty());
            *found != before
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn gap(first: u64, last: u64) -> Gap {
        Gap { path: "log/1.seg".into(), offset: first * 10, first, last, what: "rot".to_owned() }
    }

    #[test]
    fn damage_is_known_until_it_is_mended_or_trimmed_away() {
        let damage = Damage::default();
        let mut watch = damage.watch();
        assert_eq!((damage.known(), damage.ends(), damage.read_ms()), (None, 0, None));
        damage.met(vec![gap(60, 62), gap(5, 5)]);
        assert!(watch.has_changed().unwrap());
        watch.mark_unchanged();
        damage.met(vec![gap(5, 5)]);
        assert!(!watch.has_changed().unwrap(), "that was known");
        let found = damage.known().unwrap();
        assert_eq!((&found.gaps[..], found.records(), damage.ends()), (&[gap(5, 5), gap(60, 62)][..], 4, 62));
        let text = found.to_string();
        for words in ["damaged", "4 of its records", "record 5 (log/1.seg at byte 50: rot)", "records 60 to 62"] {
            assert!(text.contains(words), "{text}");
        }
        damage.trimmed(6);
        assert_eq!(damage.known().unwrap().gaps, [gap(60, 62)]);
        damage.read_up_to(59, &[]);
        assert_eq!(damage.ends(), 62, "that was not read yet");
        damage.read_up_to(100, &[gap(60, 62)]);
        assert_eq!(damage.ends(), 62);
        damage.read_up_to(100, &[]);
        assert_eq!(damage.known(), None);
    }

    #[test]
    fn a_place_that_looks_different_the_next_time_is_still_damaged() {
        let damage = Damage::default();
        damage.met(vec![gap(5, 5)]);
        let other = Gap { what: "more rot".to_owned(), last: 6, ..gap(5, 5) };
        damage.met(vec![other.clone()]);
        damage.read_up_to(100, std::slice::from_ref(&other));
        assert_eq!(damage.known().unwrap().gaps, [other]);
    }

    #[test]
    fn of_very_many_places_the_last_ones_are_remembered() {
        let damage = Damage::default();
        let many = LOG_DAMAGE_PLACES_MAX as u64 + 50;
        damage.met((1..=many).map(|number| gap(number * 10, number * 10)).collect());
        assert_eq!((damage.known().unwrap().gaps.len(), damage.ends()), (LOG_DAMAGE_PLACES_MAX, many * 10));
    }

    #[test]
    fn damage_beside_the_records_loses_none() {
        let damage = Damage::default();
        damage.met(vec![gap(100, 99)]);
        assert_eq!((damage.known().unwrap().records(), damage.ends()), (0, 0));
        damage.trimmed(100);
        assert!(damage.known().is_some(), "its segment is the lowest");
        damage.trimmed(101);
        assert_eq!(damage.known(), None);
    }
}
