//! A unit in memory. Most blocks of messages and journal rows are read once or only in part: by a search, the search index or a link
//! to another site. They stay encoded, in two allocations instead of a hundred, until they have been read several times.

use std::ops::{Range, RangeInclusive};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use holdfast_core::keys::Key;
use holdfast_core::rows::Value;

use super::error::ProjectionError;
use super::unit::{self, Rows, UnitKey};
use crate::limits::{STATE_BLOCK_ENCODED_READS, STATE_BLOCK_ROWS};

/// The rows of a unit, in the order of their keys. Clones share them.
#[derive(Clone)]
pub(crate) enum Loaded {
    /// The store lacks the unit.
    Absent,
    /// A unit of one row. It is inline, which saves a cache miss on every read.
    Single(Key, Value),
    Decoded(Rows),
    Encoded(Arc<EncodedBlock>),
}

pub(crate) struct EncodedBlock {
    unit: UnitKey,
    content: Vec<u8>,
    /// The slot of each row, and where it is in `content`. The first `count` are used.
    rows: [(u8, Range<u32>); STATE_BLOCK_ROWS as usize],
    count: usize,
    decoded_bytes: AtomicUsize,
}

impl EncodedBlock {
    /// The memory that it takes.
    pub(crate) const fn bytes(&self) -> usize {
        size_of::<Self>() + self.content.capacity()
    }

    /// Whether it is read so often that its rows are worth keeping decoded.
    pub(crate) fn is_hot(&self) -> bool {
        self.decoded_bytes.load(Ordering::Relaxed) > STATE_BLOCK_ENCODED_READS * self.content.len()
    }

    /// How many rows come before a key, which may be that of another unit.
    fn rows_before(&self, key: &Key, inclusive: bool) -> usize {
        let bound = usize::from(UnitKey::slot(key)) + usize::from(inclusive);
        match UnitKey::of(key).cmp(&self.unit) {
            std::cmp::Ordering::Less => 0,
            std::cmp::Ordering::Equal => self.rows[..self.count].partition_point(|row| usize::from(row.0) < bound),
            std::cmp::Ordering::Greater => self.count,
        }
    }

    fn row(&self, place: usize) -> Result<(Key, Value), ProjectionError> {
        let (slot, span) = &self.rows[place];
        self.decoded_bytes.fetch_add(span.len(), Ordering::Relaxed);
        unit::decode_row(self.unit, (*slot, &self.content[span.start as usize..span.end as usize]))
    }
}

impl From<Rows> for Loaded {
    fn from(rows: Rows) -> Self {
        match &*rows {
            [] => Self::Absent,
            [(key, value)] => Self::Single(*key, value.clone()),
            _ => Self::Decoded(rows),
        }
    }
}

impl Loaded {
    pub(crate) fn new(unit: UnitKey, content: Vec<u8>) -> Result<Self, ProjectionError> {
        let is_small = content.len() < size_of::<EncodedBlock>();
        if is_small || !matches!(unit.row_key(0), Some(Key::Message(..) | Key::Journal(..))) {
            return unit::decode_rows(unit, &content).map(Self::from);
        }
        let (raw, mut rows) = (unit::raw_rows(unit, &content)?, std::array::from_fn(|_| (0, 0..0)));
        for (row, (slot, bytes)) in rows.iter_mut().zip(&raw) {
            let start = (bytes.as_ptr().addr() - content.as_ptr().addr()) as u32;
            *row = (*slot, start..start + bytes.len() as u32);
        }
        let count = raw.len();
        Ok(Self::Encoded(Arc::new(EncodedBlock { unit, content, rows, count, decoded_bytes: AtomicUsize::new(0) })))
    }

    pub(crate) fn into_value(self, key: &Key) -> Result<Option<Value>, ProjectionError> {
        match self {
            Self::Absent => Ok(None),
            Self::Single(own, value) => Ok((own == *key).then_some(value)),
            Self::Decoded(rows) => {
                Ok(rows.binary_search_by_key(key, |row| row.0).ok().map(|place| rows[place].1.clone()))
            }
            Self::Encoded(block) => {
                let place = block.rows[..block.count].binary_search_by_key(&UnitKey::slot(key), |row| row.0);
                place.ok().map(|place| Ok(block.row(place)?.1)).transpose()
            }
        }
    }

    /// The places of the rows in a range.
    pub(crate) fn places(&self, range: &RangeInclusive<Key>) -> Range<usize> {
        let (first, last) = (range.start(), range.end());
        match self {
            Self::Absent => 0..0,
            Self::Single(key, _) => 0..usize::from(range.contains(key)),
            Self::Decoded(rows) => {
                rows.partition_point(|row| row.0 < *first)..rows.partition_point(|row| row.0 <= *last)
            }
            Self::Encoded(block) => block.rows_before(first, false)..block.rows_before(last, true),
        }
    }

    /// The row at one of [`Loaded::places`].
    pub(crate) fn row(&self, place: usize) -> Result<Option<(Key, Value)>, ProjectionError> {
        match self {
            Self::Absent => Ok(None),
            Self::Single(key, value) => Ok(Some((*key, value.clone()))),
            Self::Decoded(rows) => Ok(rows.get(place).cloned()),
            Self::Encoded(block) => block.row(place).map(Some),
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_core::ids::ChannelId;
    use holdfast_core::rows;
    use prost::Message as _;

    use super::*;

    fn key(seq: u64) -> Key {
        Key::Message(ChannelId(7), seq)
    }

    fn block(slots: impl IntoIterator<Item = u8>) -> Result<Loaded, ProjectionError> {
        let row = |slot| {
            Value::from(rows::Message { body: format!("第 {slot} 条").repeat(20), ..rows::Message::default() }).encode()
        };
        // As a protobuf field, the bytes have a tag and their length in front.
        let content = slots.into_iter().flat_map(|slot| [&[slot], &row(slot).to_vec().encode_to_vec()[1..]].concat());
        Loaded::new(UnitKey::of(&key(40)), content.collect())
    }

    #[test]
    fn an_encoded_block_reads_like_its_decoded_rows_and_becomes_hot() {
        let loaded = block([0, 1, 5, 31]).unwrap();
        let Loaded::Encoded(encoded) = &loaded else { panic!("decoded at once") };
        let decoded = Loaded::Decoded(unit::decode_rows(encoded.unit, &encoded.content).unwrap());
        for key in (0..32).map(|slot| encoded.unit.row_key(slot).unwrap()) {
            assert_eq!(loaded.clone().into_value(&key).unwrap(), decoded.clone().into_value(&key).unwrap());
        }
        assert!(!encoded.is_hot());
        for range in (28..68).flat_map(|first| (first..68).map(move |last| key(first)..=key(last))) {
            let rows = |unit: &Loaded| unit.places(&range).map(|place| unit.row(place).unwrap()).collect::<Vec<_>>();
            assert_eq!(rows(&loaded), rows(&decoded), "{range:?}");
        }
        assert_eq!(loaded.places(&(Key::FIRST..=Key::LAST)), 0..4);
        assert!(encoded.is_hot());
    }

    #[test]
    fn a_block_of_one_row_answers_only_for_that_row() {
        let loaded = block([5]).unwrap();
        let Loaded::Single(Key::Message(_, seq), _) = loaded else { panic!("not inline") };
        for other in seq - 1..=seq + 1 {
            assert_eq!(loaded.clone().into_value(&key(other)).unwrap().is_some(), other == seq);
            assert_eq!(loaded.places(&(key(other)..=key(other))).len(), usize::from(other == seq));
        }
    }

    #[test]
    fn a_slot_beyond_the_block_is_damage() {
        assert!(block(0..32).is_ok());
        assert!(block(0..33).is_err() && block([32]).is_err());
    }
}
