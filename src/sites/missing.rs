//! Files that this site had and has lost. They are fetched again like those that have not arrived, and do not count as a peer's safe copy.

use std::sync::Arc;

use holdfast_base::blobs::BlobHash;
use holdfast_core::chat::contents::Content;
use holdfast_core::sites::row::AwaitedFile;
use holdfast_core::sites::{self, files};
use holdfast_core::view::ViewError;

use crate::Sites;

#[derive(Clone, Default)]
pub(crate) struct MissingFiles {
    /// In the order of their hashes.
    pub(crate) files: Arc<[Arc<AwaitedFile>]>,
    /// Counts the changes of the list.
    pub(crate) version: u64,
}

impl Sites {
    /// Takes the files that neither another node nor a backup could supply, in the order of their hashes. Blocks.
    pub fn set_missing_files(&self, contents: &[Content]) -> Result<(), ViewError> {
        if sites::own(self.view())?.is_some() {
            let files = files::as_awaited(self.view(), contents)?.into_iter().map(Arc::new).collect();
            let mut missing = self.shared.missing.lock();
            *missing = MissingFiles { files, version: missing.version + 1 };
        }
        Ok(())
    }

    pub(crate) fn missing(&self) -> MissingFiles {
        self.shared.missing.lock().clone()
    }

    /// The list follows the disk with a delay.
    pub(crate) fn is_on_disk(&self, file: &AwaitedFile) -> bool {
        file.hash.as_ref().try_into().is_ok_and(|hash| self.files.blobs().has(&BlobHash(hash), file.bytes))
    }

    /// A file that has not arrived, or is missing.
    pub(crate) fn wanted_file(&self, hash: &[u8]) -> Result<Option<Arc<AwaitedFile>>, ViewError> {
        Ok(files::awaited(self.view(), hash)?.or_else(|| {
            let missing = self.missing().files;
            let at = missing.binary_search_by(|file| file.hash.as_ref().cmp(hash)).ok()?;
            missing.get(at).filter(|file| !self.is_on_disk(file)).cloned()
        }))
    }
}
