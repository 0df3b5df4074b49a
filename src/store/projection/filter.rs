//! Bloom filters of the stored keys, one for each kind. Most reads are of rows that do not exist, such as the files, the thread and the
//! extras of a plain message. A filter answers them without the store, and keeps them out of the cache.
//!
//! Filters are built and extended only while nothing else changes the store.

use std::hash::BuildHasher as _;
use std::ops::Bound;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};

use foldhash::quality::RandomState;
use holdfast_core::keys::Key;
use holdfast_core::view::Direction;

use super::error::ProjectionError;
use super::handle::Shared;
use super::scan::parse;
use super::unit::UnitKey;
use crate::limits::{STATE_FILTER_KEYS_MAX, STATE_SCAN_PAGE};

/// Keys for each word of a full filter, which then lets about 1 % of the absent keys through.
const KEYS_PER_WORD: usize = 4;
/// A kind with fewer keys gets its filter before anybody asks, so that a standby has it when it takes over.
const FEW_KEYS: usize = 64;

/// A key sets three bits of one word. The lock around the layers orders reads after writes.
struct Filter {
    words: Box<[AtomicU64]>,
    keys: AtomicUsize,
    hasher: RandomState,
}

impl Filter {
    /// Has room for as many keys again.
    fn of(keys: &[Key]) -> Self {
        let words = (2 * keys.len().max(FEW_KEYS) / KEYS_PER_WORD).next_power_of_two();
        let words = (0..words).map(|_| AtomicU64::new(0)).collect();
        let filter = Self { words, keys: AtomicUsize::new(0), hasher: RandomState::default() };
        keys.iter().for_each(|key| filter.insert(key));
        filter
    }

    fn bits(&self, key: &Key) -> (&AtomicU64, u64) {
        let hash = self.hasher.hash_one(key.rank());
        let bit = |shift: u32| 1 << ((hash >> shift) % 64);
        (&self.words[hash as usize & (self.words.len() - 1)], bit(40) | bit(48) | bit(56))
    }

    fn insert(&self, key: &Key) {
        let (word, bits) = self.bits(key);
        if word.fetch_or(bits, Relaxed) & bits != bits {
            self.keys.fetch_add(1, Relaxed);
        }
    }

    fn is_full(&self) -> bool {
        self.keys.load(Relaxed) > KEYS_PER_WORD * self.words.len()
    }
}

/// The filters, by kind of key.
#[derive(Clone)]
pub(crate) struct KeyFilters([Option<Arc<Filter>>; Key::KINDS]);

impl Default for KeyFilters {
    fn default() -> Self {
        Self([const { None }; Key::KINDS])
    }
}

impl KeyFilters {
    /// Whether the store certainly lacks this key.
    pub(crate) fn excludes(&self, key: &Key) -> bool {
        let filter = self.0[key.line()].as_ref();
        filter.map(|filter| filter.bits(key)).is_some_and(|(word, bits)| word.load(Relaxed) & bits != bits)
    }
}

/// Decides when a kind gets a filter. A build reads at most as many keys as reads have missed, so it costs no more than they did.
#[derive(Default)]
pub(crate) struct Demand {
    misses: AtomicUsize,
    /// The budget of the last build, if the kind had too many keys for it.
    exceeded: AtomicUsize,
}

impl Demand {
    /// Counts a read that a filter could have answered.
    pub(crate) fn note_miss(&self) {
        self.misses.fetch_add(1, Relaxed);
    }

    /// How many keys a build may read now; `None` if that is known to be too few.
    fn budget(&self) -> Option<usize> {
        let budget = 1 << self.misses.load(Relaxed).clamp(FEW_KEYS, STATE_FILTER_KEYS_MAX).ilog2();
        (budget > self.exceeded.load(Relaxed)).then_some(budget)
    }
}

impl Shared {
    /// Adds the keys of a checkpoint, before its overlay is dropped.
    pub(super) fn extend_filters<'a>(&self, keys: impl Iterator<Item = &'a Key>) {
        let KeyFilters(filters) = self.layers.read().filters.clone();
        for key in keys {
            filters[key.line()].iter().for_each(|filter| filter.insert(key));
        }
    }

    /// Builds the filters that are missing or full. Stops after a bounded number of keys, because checkpoints wait.
    pub(super) fn build_filters(&self) -> Result<(), ProjectionError> {
        let mut keys_read = 0;
        for (first, last) in Key::ENDS.iter().filter(|(first, _)| !UnitKey::of(first).is_block()) {
            let (line, demand) = (first.line(), &self.filter_demand[first.line()]);
            let is_needed = self.layers.read().filters.0[line].as_ref().is_none_or(|filter| filter.is_full());
            let Some(budget) = demand.budget().filter(|_| is_needed && keys_read < STATE_FILTER_KEYS_MAX) else {
                continue;
            };
            let keys = self.stored_keys((first, last), budget)?;
            keys_read += keys.as_ref().map_or(budget, Vec::len);
            demand.exceeded.store(if keys.is_some() { 0 } else { budget }, Relaxed);
            let filter = keys.map(|keys| Arc::new(Filter::of(&keys)));
            self.layers.write().filters.0[line] = filter;
        }
        Ok(())
    }

    /// The key of each stored pair in a range; `None` if there are `limit` or more.
    fn stored_keys(&self, (first, last): (&Key, &Key), limit: usize) -> Result<Option<Vec<Key>>, ProjectionError> {
        let (mut rest, mut keys) = (UnitKey::byte_range(UnitKey::of(first), UnitKey::of(last)), Vec::new());
        while keys.len() < limit {
            let pairs = self.store.scan(rest.clone(), Direction::Up, limit.min(STATE_SCAN_PAGE))?;
            let Some((end, _)) = pairs.last() else { return Ok(Some(keys)) };
            rest.0 = Bound::Excluded(end.clone());
            for (key, _) in &pairs {
                keys.extend(parse(key)?.0.row_key(0));
            }
        }
        Ok(None)
    }
}
