//! The embeddings file: a header, then slots of one size with a [record] each. Only the keys are in memory.
//!
//! - A removed record is overwritten with zeros, and its slot is used again.
//! - Records are not synced. One that a crash has torn counts as a free slot, and its passage is embedded again.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use holdfast_base::ops::durable_file::{create_private_dir, write_private};
use holdfast_core::ids::ChannelId;

use super::record::{self, PREFIX_BYTES, PassageKey, Quantised};
use crate::limits::{EMBEDDING_DIMENSIONS_MAX, EMBEDDING_PASSAGES_MAX};
use crate::sources::best::Best;

/// Ends with the version of the format.
const MAGIC: [u8; 8] = *b"HFEMBED1";
/// The magic, the fingerprint of the model, the dimensions, and a checksum of these.
const HEADER_BYTES: usize = 24;
const DIMENSIONS_OFFSET: usize = 16;
/// Slots that are read with one call.
const READ_SLOTS: u32 = 64;

fn header(model: &str, dimensions: usize) -> Vec<u8> {
    let mut header = [MAGIC, record::fingerprint(model).to_le_bytes()].concat();
    header.extend((dimensions as u32).to_le_bytes());
    header.extend(crc32c::crc32c(&header).to_le_bytes());
    header
}

struct Slot {
    number: u32,
    has_vector: bool,
}

/// The open file.
pub(super) struct VectorFile {
    file: File,
    pub(super) model: String,
    /// 0 until the model has returned a vector.
    pub(super) dimensions: usize,
    used: BTreeMap<PassageKey, Slot>,
    free: Vec<u32>,
    /// Used slots whose passage was not skipped.
    pub(super) vectors: usize,
}

impl VectorFile {
    /// Replaces the file with an empty one.
    pub(super) fn create(path: &Path, model: &str, dimensions: usize) -> io::Result<Self> {
        path.parent().map_or(Ok(()), create_private_dir)?;
        write_private(path, &header(model, dimensions))?;
        Self::open(path, model)
    }

    /// Reads the keys. Fails if the file is of another model or format.
    pub(super) fn open(path: &Path, model: &str) -> io::Result<Self> {
        let file = File::options().read(true).write(true).open(path)?;
        let mut found = [0; HEADER_BYTES];
        file.read_exact_at(&mut found, 0)?;
        let dimensions = u32::from_le_bytes(record::field(&found, DIMENSIONS_OFFSET)) as usize;
        if dimensions > EMBEDDING_DIMENSIONS_MAX || header(model, dimensions) != found {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "they are of another model or format"));
        }
        let slots = (file.metadata()?.len() as usize).saturating_sub(HEADER_BYTES) / (PREFIX_BYTES + dimensions);
        let slots = slots.min(EMBEDDING_PASSAGES_MAX) as u32;
        let empty =
            Self { file, model: model.to_owned(), dimensions, used: BTreeMap::new(), free: Vec::new(), vectors: 0 };
        empty.file.set_len(empty.offset(slots))?;
        let (mut used, mut free, mut damaged) = (BTreeMap::new(), Vec::new(), Vec::new());
        empty.read(&Vec::from_iter(0..slots), |number, bytes| {
            if let Some(key) = record::decode(bytes).filter(|key| !used.contains_key(key)) {
                used.insert(key, Slot { number, has_vector: record::has_vector(bytes) });
            } else {
                free.push(number);
                damaged.extend(bytes.iter().any(|byte| *byte != 0).then_some(number));
            }
        })?;
        damaged.into_iter().try_for_each(|number| empty.erase(number))?;
        let vectors = used.values().filter(|slot| slot.has_vector).count();
        Ok(Self { used, free, vectors, ..empty })
    }

    /// How many passages it has, skipped ones included.
    pub(super) fn len(&self) -> usize {
        self.used.len()
    }

    pub(super) fn contains(&self, key: &PassageKey) -> bool {
        self.used.contains_key(key)
    }

    pub(super) fn keys(&self, range: impl std::ops::RangeBounds<PassageKey>) -> impl Iterator<Item = PassageKey> {
        self.used.range(range).map(|(key, _)| *key)
    }

    /// Adds a passage, unless it is there. Its vector is empty or has the file's dimensions.
    pub(super) fn insert(&mut self, key: PassageKey, vector: &[f32]) -> io::Result<()> {
        if self.contains(&key) {
            return Ok(());
        }
        let number = self.free.last().copied().unwrap_or(self.used.len() as u32);
        let bytes = record::encode(&key, vector, self.dimensions);
        self.file.write_all_at(&bytes, self.offset(number))?;
        self.free.pop();
        let has_vector = record::has_vector(&bytes);
        self.vectors += usize::from(has_vector);
        self.used.insert(key, Slot { number, has_vector });
        Ok(())
    }

    pub(super) fn remove(&mut self, key: &PassageKey) -> io::Result<()> {
        let Some(slot) = self.used.remove(key) else { return Ok(()) };
        self.vectors -= usize::from(slot.has_vector);
        self.free.push(slot.number);
        self.erase(slot.number)
    }

    /// The passages of these channels that are most similar to `vector`, the best first.
    pub(super) fn nearest(&self, vector: &Quantised, channels: &[ChannelId]) -> io::Result<Vec<PassageKey>> {
        let mut numbers = Vec::new();
        for channel in channels {
            let from = self.used.range(PassageKey::first_of(*channel, (ChannelId(0), 0))..);
            numbers.extend(from.take_while(|(key, _)| key.channel == *channel).map(|(_, slot)| slot.number));
        }
        numbers.sort_unstable();
        let mut best = Best::<(i32, PassageKey)>::new();
        self.read(&numbers, |_, bytes| {
            let similarity = vector.similarity(bytes);
            if similarity > best.threshold().map_or(0, |least| least.0)
                && let Some(key) = record::decode(bytes)
            {
                best.offer((similarity, key));
            }
        })?;
        Ok(best.into_sorted().map(|(_, key)| key).collect())
    }

    /// Visits the slots with these numbers, which are sorted.
    fn read(&self, numbers: &[u32], mut visit: impl FnMut(u32, &[u8])) -> io::Result<()> {
        let size = self.slot_bytes();
        let mut buffer = vec![0; READ_SLOTS as usize * size];
        for near in numbers.chunk_by(|one, next| one / READ_SLOTS == next / READ_SLOTS) {
            let start = |number: u32| (number - near[0]) as usize * size;
            self.file.read_exact_at(&mut buffer[..start(near[near.len() - 1]) + size], self.offset(near[0]))?;
            near.iter().for_each(|number| visit(*number, &buffer[start(*number)..][..size]));
        }
        Ok(())
    }

    fn erase(&self, number: u32) -> io::Result<()> {
        self.file.write_all_at(&vec![0; self.slot_bytes()], self.offset(number))
    }

    const fn slot_bytes(&self) -> usize {
        PREFIX_BYTES + self.dimensions
    }

    const fn offset(&self, number: u32) -> u64 {
        HEADER_BYTES as u64 + number as u64 * self.slot_bytes() as u64
    }
}
