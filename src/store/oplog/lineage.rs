//! A log's lineage: the first and last record of each epoch. It outlives trimming and travels with snapshots, so two logs can be compared
//! after they have ceased to overlap. Must never call a fork or a common record proven that is not.
//!
//! One process writes all records of an epoch. Two logs that share a record of an epoch are therefore equal as far as both have that epoch.

use std::io;
use std::path::{Path, PathBuf};

use holdfast_base::ops::durable_file::write_private;

use super::reader::{LogReader, RecordPosition};
use crate::limits::LINEAGE_POSITIONS_MAX;

const FILE: &str = ".lineage";
const FORMAT: u8 = 1;
/// Index, epoch and chain hash.
const POSITION_BYTES: usize = 48;

/// Known records of one history, by index. It may have gaps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lineage(Vec<RecordPosition>);

/// How a log relates to another history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ancestry {
    /// The other history has all of its records.
    Contained,
    /// It has all of the other history, and more.
    Ahead,
    /// The two are equal before this index, and differ at it.
    Fork(u64),
    /// The two are equal before this index; nothing is proven of the rest.
    Unknown(u64),
}

impl Lineage {
    /// Adds known records of the same history, and drops all after `last`.
    #[must_use]
    pub fn with(mut self, more: impl IntoIterator<Item = RecordPosition>, last: u64) -> Self {
        self.0.extend(more);
        self.0.retain(|position| position.index <= last);
        self.0.sort_by_key(|position| position.index);
        self.0.dedup_by_key(|position| position.index);
        self
    }

    /// The epoch of a record, if it is known.
    #[must_use]
    pub fn epoch_at(&self, index: u64) -> Option<u64> {
        let place = self.0.partition_point(|position| position.index < index);
        let next = self.0.get(place)?;
        (next.index == index || self.0[..place].last()?.epoch == next.epoch).then_some(next.epoch)
    }

    /// The index of the last known record of an epoch.
    #[must_use]
    pub fn end_of(&self, epoch: u64) -> Option<u64> {
        self.0.iter().rfind(|position| position.epoch == epoch).map(|position| position.index)
    }

    fn get(&self, index: u64) -> Option<RecordPosition> {
        self.0.binary_search_by_key(&index, |position| position.index).ok().map(|place| self.0[place])
    }

    /// Format, positions (little-endian), CRC32C.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = vec![FORMAT];
        for position in &self.0 {
            bytes.extend([&position.index.to_le_bytes()[..], &position.epoch.to_le_bytes(), &position.chain].concat());
        }
        bytes.extend(crc32c::crc32c(&bytes).to_le_bytes());
        bytes
    }

    /// Reads what [`Lineage::encode`] wrote. Anything else gives an empty one, which proves nothing.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Self {
        let checked = bytes.split_last_chunk().filter(|(body, sum)| crc32c::crc32c(body) == u32::from_le_bytes(**sum));
        let body = checked.and_then(|(body, _)| body.strip_prefix(&[FORMAT])).unwrap_or_default();
        let position = |bytes: &[u8]| {
            let (index, rest) = bytes.split_first_chunk()?;
            let (epoch, chain) = rest.split_first_chunk()?;
            let (index, epoch) = (u64::from_le_bytes(*index), u64::from_le_bytes(*epoch));
            Some(RecordPosition { index, epoch, chain: chain.try_into().ok()? })
        };
        Self::default().with(body.chunks(POSITION_BYTES).filter_map(position), u64::MAX)
    }

    /// The one stored in a log directory; empty if there is none.
    #[must_use]
    pub fn load(log_dir: &Path) -> Self {
        Self::decode(&std::fs::read(log_dir.join(FILE)).unwrap_or_default())
    }

    /// Stores it in a log directory.
    ///
    /// # Errors
    /// When it cannot be written.
    pub fn store(&self, log_dir: &Path) -> io::Result<()> {
        write_private(&log_dir.join(FILE), &self.encode())
    }
}

impl LogReader {
    fn dir(&self) -> Option<PathBuf> {
        Some(self.segment_of(0)?.path.parent()?.to_owned())
    }

    /// This log's lineage, including what was trimmed. Blocks for a binary search per epoch.
    #[must_use]
    pub fn lineage(&self) -> Lineage {
        let (before, last) = (self.first_index() - 1, self.last_durable_index());
        let mut known = self.dir().map(|dir| Lineage::load(&dir)).unwrap_or_default().0;
        known.retain(|position| position.index < before);
        let mut ahead: Vec<_> = [last, before].into_iter().filter_map(|index| self.position_at(index).ok()).collect();
        known.extend(ahead.pop());
        while let (Some(low), Some(high)) = (known.last(), ahead.last()) {
            match (low.epoch != high.epoch).then(|| self.readable_between(low.index, high.index)).flatten() {
                Some(middle) => ahead.push(middle),
                None => known.extend(ahead.pop()),
            }
        }
        let epochs = known.chunk_by(|one, next| one.epoch == next.epoch);
        let ends = epochs.flat_map(|run| [run[0], run[run.len() - 1]]).rev().take(LINEAGE_POSITIONS_MAX);
        Lineage::default().with(ends, last)
    }

    /// A record between two others, as near the middle as damage allows.
    fn readable_between(&self, low: u64, high: u64) -> Option<RecordPosition> {
        let steps = (1..u64::BITS).map(|shift| high.saturating_sub(low) >> shift).take_while(|step| *step > 0);
        steps.flat_map(|step| [low + step, high - step]).find_map(|index| self.position_at(index).ok())
    }

    /// Stores the lineage of the records below `index`, before they are trimmed.
    pub(crate) fn keep_lineage(&self, index: u64) -> io::Result<()> {
        let is_needed = self.segments().first().is_some_and(|segment| segment.last < index);
        self.dir().filter(|_| is_needed).map_or(Ok(()), |dir| self.lineage().with([], index).store(&dir))
    }

    /// Compares this log with the history that ends at the last record of `other`. Blocks.
    #[must_use]
    pub fn ancestry(&self, other: &Lineage) -> Ancestry {
        let own = self.lineage();
        let own_at = |index: u64| self.position_at(index).ok().or_else(|| own.get(index));
        let shared = other.0.iter().rfind(|position| own_at(position.index) == Some(**position));
        let common = shared.map_or(0, |shared| {
            let end = own.end_of(shared.epoch).min(other.end_of(shared.epoch)).unwrap_or(0).max(shared.index);
            // A machine that was resumed from a memory snapshot writes its epoch a second time.
            let differs = |later: &RecordPosition| {
                (shared.index + 1..=end).contains(&later.index) && own_at(later.index).is_some()
            };
            if other.0.iter().any(differs) { shared.index } else { end }
        });
        let next = common + 1;
        let epochs_differ = own.epoch_at(next).zip(other.epoch_at(next)).is_some_and(|(own, other)| own != other);
        if common >= self.last_durable_index() {
            Ancestry::Contained
        } else if other.0.last().is_some_and(|end| end.index == common) {
            Ancestry::Ahead
        } else if epochs_differ || other.get(next).is_some() && own_at(next).is_some() {
            Ancestry::Fork(next)
        } else {
            Ancestry::Unknown(next)
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_core::entry::{Entry, EntryKind, Origin};
    use holdfast_core::ids::Hlc;
    use proptest::prelude::*;

    use super::*;
    use crate::oplog::{LogOptions, LogPosition, LogWriter};

    /// A log of records with these epochs and payloads.
    fn log(dir: &Path, records: &[(u64, u8)]) -> LogWriter {
        let options = LogOptions { segment_bytes: 1 << 16, ..LogOptions::new(dir.to_owned(), [1; 16]) };
        let mut log = LogWriter::open(options).unwrap().0;
        let entry = |(index, (epoch, tag)): (u64, &(u64, u8))| {
            let (hlc, origin, payload) = (Hlc(index), Origin::default(), vec![*tag].into());
            Entry { index, epoch: *epoch, hlc, origin, kind: EntryKind::Command, payload, erased: false }
        };
        log.append(&(1..).zip(records).map(entry).collect::<Vec<_>>()).unwrap();
        log
    }

    /// Appends epochs of these lengths.
    fn continued(mut records: Vec<(u64, u8)>, lengths: &[usize], tag: u8) -> Vec<(u64, u8)> {
        let next = records.last().map_or(1, |(epoch, _)| epoch + 1);
        records.extend((next..).zip(lengths).flat_map(|(epoch, length)| vec![(epoch, tag); *length]));
        records
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(48))]

        #[test]
        fn the_fork_is_found_without_the_other_log(
            shared in prop::collection::vec(1..9_usize, 1..4),
            cuts in (0..6_usize, 0..6_usize),
            tails in (prop::collection::vec(1..9_usize, 0..3), prop::collection::vec(1..9_usize, 0..3)),
        ) {
            let base = continued(Vec::new(), &shared, 0);
            let side = |cut: usize, tail, tag| continued(base[..base.len().saturating_sub(cut).max(1)].to_vec(), tail, tag);
            let (own, other) = (side(cuts.0, &tails.0, 1), side(cuts.1, &tails.1, 2));
            let dir = tempfile::tempdir().unwrap();
            let (own_log, other_log) = (log(&dir.path().join("own"), &own), log(&dir.path().join("other"), &other));
            // As on a node that was filled from a snapshot.
            let filled = dir.path().join("filled");
            let options = LogOptions { segment_bytes: 1 << 16, ..LogOptions::new(filled.clone(), [1; 16]) };
            let end: LogPosition = other_log.position();
            let empty = LogWriter::create_after(options, end).unwrap();
            let common = own.iter().zip(&other).take_while(|(own, other)| own == other).count();
            let expected = match (common == own.len(), common == other.len()) {
                (true, _) => Ancestry::Contained,
                (_, true) => Ancestry::Ahead,
                _ => Ancestry::Fork(common as u64 + 1),
            };
            let blind = own_log.reader().ancestry(&empty.reader().lineage());
            prop_assert!(blind == expected || blind == Ancestry::Unknown(1), "{blind:?}");
            other_log.reader().lineage().store(&filled).unwrap();
            prop_assert_eq!(own_log.reader().ancestry(&empty.reader().lineage()), expected);
        }
    }

    #[test]
    fn format_1_stays_readable_and_damage_proves_nothing() {
        let lineage = Lineage(vec![RecordPosition { index: 2, epoch: 3, chain: [4; 32] }]);
        let mut bytes = lineage.encode();
        assert_eq!(bytes[..18], [1, 2, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 0, 0, 0, 0, 4]);
        assert_eq!(Lineage::decode(&bytes), lineage);
        bytes[1] ^= 1;
        assert_eq!(Lineage::decode(&bytes), Lineage::default());
    }
}
