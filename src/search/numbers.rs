//! Small running numbers for channels and people: the index has one of each with every message, and their ids are long. They are kept in a
//! file that only grows, and must be there before the commit that uses them.

use std::collections::HashMap;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use holdfast_base::ops::durable_file::{create_private_file, sync_dir};
use parking_lot::{Mutex, RwLock};

/// An id, and the checksum of number and id.
const RECORD_BYTES: usize = 12;

/// The numbers of an index.
pub(super) struct Numbers {
    known: RwLock<Known>,
    /// The file, and how many of them it has for sure.
    saved: Mutex<(File, usize)>,
}

#[derive(Default)]
struct Known {
    ids: Vec<u64>,
    numbers: HashMap<u64, u32>,
}

impl Known {
    fn add(&mut self, id: u64) -> u32 {
        let number = self.ids.len() as u32;
        self.ids.push(id);
        self.numbers.insert(id, number);
        number
    }
}

fn record(number: usize, id: u64) -> [u8; RECORD_BYTES] {
    let mut bytes = [0; RECORD_BYTES];
    let (front, back) = bytes.split_at_mut(8);
    front.copy_from_slice(&id.to_le_bytes());
    let checksum = crc32c::crc32c_append(crc32c::crc32c(&(number as u64).to_le_bytes()), front);
    back.copy_from_slice(&checksum.to_le_bytes());
    bytes
}

impl Numbers {
    /// Reads the file at `path`, up to what an interrupted write has left, or makes it.
    ///
    /// # Errors
    /// When the system refuses.
    pub(super) fn open(path: &Path) -> io::Result<Self> {
        let mut known = Known::default();
        let file = if path.exists() {
            holdfast_base::ops::page_cache::sync_and_forget(&File::open(path)?)?;
            let bytes = std::fs::read(path)?;
            for (number, found) in bytes.as_chunks::<RECORD_BYTES>().0.iter().enumerate() {
                let id = found.first_chunk().map_or(0, |id| u64::from_le_bytes(*id));
                if *found != record(number, id) {
                    break;
                }
                known.add(id);
            }
            File::options().write(true).open(path)?
        } else {
            let file = create_private_file(path)?;
            path.parent().map_or(Ok(()), sync_dir)?;
            file
        };
        let saved = (file, known.ids.len());
        Ok(Self { known: RwLock::new(known), saved: Mutex::new(saved) })
    }

    /// How many there are.
    pub(super) fn len(&self) -> usize {
        self.known.read().ids.len()
    }

    /// The number of an id; a new one, if it has none.
    pub(super) fn number(&self, id: u64) -> u32 {
        if let Some(number) = self.find(id) {
            return number;
        }
        self.known.write().add(id)
    }

    /// The number of an id, if a message of it is in the index.
    pub(super) fn find(&self, id: u64) -> Option<u32> {
        self.known.read().numbers.get(&id).copied()
    }

    /// Whose number it is.
    pub(super) fn id(&self, number: u32) -> Option<u64> {
        self.known.read().ids.get(number as usize).copied()
    }

    /// Writes down the new ones.
    ///
    /// # Errors
    /// When the system refuses; the next call tries again.
    pub(super) fn save(&self) -> io::Result<()> {
        let mut saved = self.saved.lock();
        let (file, count) = &mut *saved;
        let bytes: Vec<u8> = {
            let known = self.known.read();
            known.ids.iter().enumerate().skip(*count).flat_map(|(number, id)| record(number, *id)).collect()
        };
        if !bytes.is_empty() {
            file.write_all_at(&bytes, (*count * RECORD_BYTES) as u64)?;
            file.sync_data()?;
            *count += bytes.len() / RECORD_BYTES;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_stay_and_a_torn_end_is_passed_over() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("numbers");
        let numbers = Numbers::open(&path).unwrap();
        assert_eq!([7, 9, 7].map(|id| numbers.number(id)), [0, 1, 0]);
        assert_eq!((numbers.find(8), numbers.id(1), numbers.id(2)), (None, Some(9), None));
        numbers.save().unwrap();
        numbers.number(11);
        numbers.save().unwrap();
        let whole = std::fs::read(&path).unwrap();
        for cut in 2 * RECORD_BYTES..whole.len() {
            std::fs::write(&path, &whole[..cut]).unwrap();
            let again = Numbers::open(&path).unwrap();
            assert_eq!((again.len(), again.find(9)), (2, Some(1)));
            again.number(12);
            again.save().unwrap();
            assert_eq!(Numbers::open(&path).unwrap().find(12), Some(2));
        }
    }
}
