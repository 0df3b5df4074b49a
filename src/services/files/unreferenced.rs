//! The stored contents that the state does not refer to. Between two listings of the whole store, only contents that were stored or
//! released are checked. The result only names candidates: a removal must check each again.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use holdfast_base::blobs::BlobHash;
use holdfast_base::deadline::note_progress;
use parking_lot::Mutex;

use super::sweep::{count, is_referenced};
use super::{FileError, Files};
use crate::limits;

/// The result of the previous call, and when the whole store was last listed.
#[derive(Default)]
pub(super) struct Unreferenced(Mutex<Option<(BTreeSet<BlobHash>, Instant)>>);

impl Unreferenced {
    pub(super) fn list(&self, files: &Files) -> Result<BTreeSet<BlobHash>, FileError> {
        let mut known = loop {
            match self.0.try_lock_for(Duration::from_secs(1)) {
                Some(known) => break known,
                // Another caller is listing the store.
                None => note_progress(),
            }
        };
        // Taken first: what changes from now on is checked by the next call. After an error, that lists the whole store.
        let changes = files.blobs.take_stored().zip(files.node.take_released_contents());
        let previous = known.take().filter(|(_, listed)| listed.elapsed().as_secs() < limits::FILE_LISTING_SECONDS);
        let mut found = BTreeSet::new();
        let listed = if let Some(((previous, listed), (stored, released))) = previous.zip(changes) {
            let released = released.iter().map(|content| BlobHash(content.hash));
            for hash in previous.into_iter().chain(stored).chain(released) {
                note_progress();
                found.extend((!is_referenced(files, &hash)? && files.blobs.exists(&hash)?).then_some(hash));
            }
            listed
        } else {
            count(files, |blob| Ok(!is_referenced(files, &blob.hash)? && found.insert(blob.hash)))?;
            Instant::now()
        };
        *known = Some((found.clone(), listed));
        Ok(found)
    }
}
