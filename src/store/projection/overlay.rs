//! The layer of changes above the store: rows, in order, with what the state is after them. Plain data; the locks
//! are the handle's.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use holdfast_core::keys::Key;
use holdfast_core::rows::Value;
use holdfast_core::view::{StateHash, Write};

use super::filter::KeyFilters;
use super::handle::Applied;

/// What one row costs in memory beyond its encoded bytes: key, slot, tree node, allocation, the struct itself.
const ROW_OVERHEAD_BYTES: usize = 250;
/// Rows that may wait to be hashed. Bounds the error of the memory estimate, and the time for which hashing them blocks readers.
const STALE_ROWS_MAX: usize = 1_024;
/// Rows in one allocation of [`Changed`]: it grows without copying.
const CHUNK_ROWS: usize = 512;
/// The size of the allocations that encoded rows share.
const ARENA_BYTES: usize = 64 << 10;
/// The largest row that is kept encoded. Readers decode it while commits wait.
const ENCODED_BYTES_MAX: usize = 1_024;

/// What a row adds to the state hash and to the overlay's memory.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Share {
    hash: StateHash,
    bytes: usize,
}

impl Share {
    /// `buffer` is working memory.
    pub(crate) fn of(key: &Key, value: Option<&Value>, buffer: &mut Vec<u8>) -> Self {
        let Some(value) = value else { return Self { hash: StateHash::default(), bytes: ROW_OVERHEAD_BYTES } };
        Self { hash: StateHash::of_row(key, value, buffer), bytes: ROW_OVERHEAD_BYTES + buffer.len() }
    }
}

/// The value of a changed row.
#[derive(Clone, Debug)]
pub(crate) enum Content {
    Removed,
    Typed(Value),
    /// A new message or journal row, as it was encoded for the state hash. The checkpoint stores these bytes.
    Encoded(Bytes),
}

/// A new row, hashed before readers are blocked.
pub(crate) struct NewRow {
    share: Share,
    encoded: Option<Bytes>,
}

impl NewRow {
    /// `None` if the write replaces a row. `buffer` is working memory, and `arena` takes the encodings that are kept.
    pub(crate) fn of(Write { key, before, after }: &Write, buffer: &mut Vec<u8>, arena: &mut BytesMut) -> Option<Self> {
        let share = before.is_none().then(|| Share::of(key, after.as_ref(), buffer))?;
        let is_bulk = matches!(after, Some(Value::Message(_) | Value::JournalRow(_)));
        let encoded = (is_bulk && buffer.len() <= ENCODED_BYTES_MAX).then(|| {
            let row = StateHash::encoded_row(buffer);
            if arena.capacity() < row.len() {
                *arena = BytesMut::with_capacity(ARENA_BYTES);
            }
            arena.extend_from_slice(row);
            arena.split().freeze()
        });
        Some(Self { share, encoded })
    }
}

/// A changed row.
#[derive(Clone, Debug)]
pub(crate) struct Slot {
    key: Key,
    pub(crate) content: Content,
    /// What the overlay has counted for this row.
    share: Share,
    /// `share` is that of an earlier value.
    is_stale: bool,
}

impl Slot {
    /// The row; `None` if it was removed.
    pub(crate) fn value(&self) -> Option<Value> {
        match &self.content {
            Content::Removed => None,
            Content::Typed(value) => Some(value.clone()),
            Content::Encoded(bytes) => Some(Value::decode(&self.key, bytes).expect("this process encoded the row")),
        }
    }
}

/// Changed rows, with an index for each kind of key: most reads are of kinds that change seldom, and must not search through the
/// messages of the last seconds to learn that.
#[derive(Clone, Debug)]
pub(crate) struct Changed {
    /// From [`Key::rank`] to the place in `chunks`.
    kinds: [BTreeMap<u128, u32>; Key::KINDS],
    chunks: Vec<Vec<Slot>>,
}

impl Default for Changed {
    fn default() -> Self {
        Self { kinds: std::array::from_fn(|_| BTreeMap::new()), chunks: Vec::new() }
    }
}

impl Changed {
    /// The change of a row.
    pub(crate) fn get(&self, key: &Key) -> Option<&Slot> {
        let kind = &self.kinds[key.line()];
        if kind.is_empty() { None } else { kind.get(&key.rank()).map(|place| self.at(*place)) }
    }

    fn at(&self, place: u32) -> &Slot {
        &self.chunks[place as usize / CHUNK_ROWS][place as usize % CHUNK_ROWS]
    }

    fn at_mut(&mut self, place: u32) -> &mut Slot {
        &mut self.chunks[place as usize / CHUNK_ROWS][place as usize % CHUNK_ROWS]
    }

    /// The place of a row. A new one gets a slot without a value, and with the share that `counted` gives.
    fn place(&mut self, key: Key, counted: impl FnOnce() -> Share) -> u32 {
        let next = self.len();
        *self.kinds[key.line()].entry(key.rank()).or_insert_with(|| {
            if next.is_multiple_of(CHUNK_ROWS) {
                self.chunks.push(Vec::with_capacity(CHUNK_ROWS));
            }
            self.chunks[next / CHUNK_ROWS].push(Slot {
                key,
                content: Content::Removed,
                share: counted(),
                is_stale: false,
            });
            next as u32
        })
    }

    /// The changes of a range, which must not be backwards, in the order of their keys.
    pub(crate) fn range(&self, range: RangeInclusive<Key>) -> impl DoubleEndedIterator<Item = (&Key, &Slot)> {
        let (first, last) = range.into_inner();
        let places = (first.line()..=last.line()).flat_map(move |line| {
            let from = if line == first.line() { first.rank() } else { 0 };
            let to = if line == last.line() { last.rank() } else { u128::MAX };
            self.kinds[line].range(from..=to)
        });
        places.map(|(_, place)| self.at(*place)).map(|slot| (&slot.key, slot))
    }

    /// All changes, in the order of their keys.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Key, &Slot)> {
        self.range(Key::FIRST..=Key::LAST)
    }

    /// The newest format that a stored row among them needs. A rule may remove a row of a newer kind that was never there.
    pub(crate) fn format(&self) -> u32 {
        let is_stored = |slot: &&Slot| !matches!(slot.content, Content::Removed);
        let stored = self.kinds.iter().filter_map(|kind| kind.values().map(|place| self.at(*place)).find(is_stored));
        stored.map(|slot| slot.key.since()).max().unwrap_or_default()
    }

    /// How many they are.
    pub(crate) fn len(&self) -> usize {
        self.chunks.last().map_or(0, |last| (self.chunks.len() - 1) * CHUNK_ROWS + last.len())
    }

    /// Whether there are none.
    pub(crate) fn is_empty(&self) -> bool {
        self.chunks.is_empty()
    }
}

/// Changed rows and the position they lead to. A row that replaces another is hashed only when the state hash is needed: a
/// channel's head changes with every message.
#[derive(Debug, Default)]
pub(crate) struct Overlay {
    /// The changes.
    pub(crate) rows: Changed,
    /// An estimate of the memory they take.
    pub(crate) bytes: usize,
    /// The last entry in it.
    pub(crate) applied: Applied,
    /// The hash of the whole state, with the earlier values of the `stale` rows.
    counted: StateHash,
    stale: Vec<u32>,
}

impl Overlay {
    /// The hash of the whole state with it.
    pub(crate) fn hash(&self) -> StateHash {
        let mut buffer = Vec::new();
        self.stale.iter().map(|place| self.rows.at(*place)).fold(self.counted, |hash, slot| {
            hash.minus(slot.share.hash).plus(Share::of(&slot.key, slot.value().as_ref(), &mut buffer).hash)
        })
    }

    /// The same, and keeps what it has computed.
    pub(crate) fn settle(&mut self) -> StateHash {
        let mut buffer = Vec::new();
        while let Some(place) = self.stale.pop() {
            let slot = self.rows.at_mut(place);
            slot.is_stale = false;
            let share = Share::of(&slot.key, slot.value().as_ref(), &mut buffer);
            self.count(place, share);
        }
        self.counted
    }

    fn count(&mut self, place: u32, share: Share) {
        let old = std::mem::replace(&mut self.rows.at_mut(place).share, share);
        self.counted = self.counted.minus(old.hash).plus(share.hash);
        self.bytes = self.bytes + share.bytes - old.bytes;
    }
}

/// What readers see above the store.
#[derive(Default)]
pub(crate) struct Layers {
    /// The changes since the last freeze.
    pub(crate) overlay: Overlay,
    /// The changes that a checkpoint is writing.
    pub(crate) frozen: Option<Arc<Overlay>>,
    /// How often an overlay was frozen: if it did not grow during a read, the read saw one state.
    pub(crate) freezes: u64,
    /// Which keys the store may have, apart from those of `frozen`.
    pub(crate) filters: KeyFilters,
}

impl Layers {
    /// No changes yet, on a state at this position.
    pub(crate) fn on(applied: Applied, hash: StateHash) -> Self {
        Self { overlay: Overlay { applied, counted: hash, ..Overlay::default() }, ..Self::default() }
    }

    /// The newest change of a row above the store.
    pub(crate) fn slot(&self, key: &Key) -> Option<&Slot> {
        self.overlay.rows.get(key).or_else(|| self.frozen.as_ref()?.rows.get(key))
    }

    /// Sets a row. `buffer` is working memory.
    pub(crate) fn set(&mut self, write: &Write, new: Option<NewRow>, buffer: &mut Vec<u8>) {
        let Write { key, before, after } = write;
        debug_assert!(self.slot(key).is_none_or(|slot| slot.value() == *before), "stale `before` of {key:?}");
        let Self { overlay, frozen, .. } = self;
        let counted = || {
            let hash = before.as_ref().map(|before| match frozen.as_ref().and_then(|frozen| frozen.rows.get(key)) {
                Some(slot) => slot.share.hash,
                None => StateHash::of_row(key, before, buffer),
            });
            Share { hash: hash.unwrap_or_default(), bytes: 0 }
        };
        let place = overlay.rows.place(*key, counted);
        let slot = overlay.rows.at_mut(place);
        let (share, encoded) = new.map_or((None, None), |new| (Some(new.share), new.encoded));
        slot.content = encoded.map_or_else(|| after.clone().map_or(Content::Removed, Content::Typed), Content::Encoded);
        match share {
            Some(share) => overlay.count(place, share),
            None if std::mem::replace(&mut slot.is_stale, true) => {}
            None => overlay.stale.push(place),
        }
        if overlay.stale.len() >= STALE_ROWS_MAX {
            overlay.settle();
        }
    }

    /// Freezes the overlay and begins an empty one above it.
    pub(crate) fn freeze(&mut self) -> Arc<Overlay> {
        let next = Overlay { applied: self.overlay.applied, counted: self.overlay.settle(), ..Overlay::default() };
        self.freezes += 1;
        self.frozen.insert(Arc::new(std::mem::replace(&mut self.overlay, next))).clone()
    }
}
