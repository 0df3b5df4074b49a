//! What a repository needs of the place where it lies. [`Target`] is one; tests put failing ones in between.

use std::io::Read;

use foldhash::HashSet;

use super::super::target::{Stored, Target, TargetError};

/// Stores whole files under names. Its calls block; several threads may make them at once.
pub trait Place: Send + Sync {
    /// See [`Target::put`].
    ///
    /// # Errors
    /// [`TargetError`]; nothing new is under `path` then.
    fn put(&self, path: &str, source: &mut dyn Read) -> Result<u64, TargetError>;

    /// See [`Target::open`].
    ///
    /// # Errors
    /// [`TargetError`].
    fn open(&self, path: &str) -> Result<Box<dyn Read + Send>, TargetError>;

    /// See [`Target::size`].
    ///
    /// # Errors
    /// [`TargetError`].
    fn size(&self, path: &str) -> Result<Option<u64>, TargetError>;

    /// See [`Target::list`].
    ///
    /// # Errors
    /// [`TargetError`].
    fn list(&self, prefix: &str) -> Result<Vec<Stored>, TargetError>;

    /// See [`Target::list_new`].
    ///
    /// # Errors
    /// [`TargetError`].
    fn list_new(&self, prefix: &str, known: &mut HashSet<String>) -> Result<Vec<Stored>, TargetError> {
        Ok(self.list(prefix)?.into_iter().filter(|file| !known.remove(&file.path)).collect())
    }

    /// See [`Target::remove`].
    ///
    /// # Errors
    /// [`TargetError`].
    fn remove(&self, path: &str) -> Result<(), TargetError>;

    /// See [`Target::settle`].
    ///
    /// # Errors
    /// [`TargetError`].
    fn settle(&self) -> Result<(), TargetError>;

    /// See [`Target::room`].
    fn room(&self) -> Option<u64> {
        None
    }

    /// Reads a small file as a whole. One that has a bad sector at two attempts is empty, and so damaged for every reader.
    ///
    /// # Errors
    /// As [`open`](Place::open); [`TargetError::TooLarge`] when it has more than `bytes_max` bytes.
    fn read(&self, path: &str, bytes_max: usize) -> Result<Vec<u8>, TargetError> {
        let mut has_failed = false;
        let bytes = loop {
            let mut bytes = Vec::new();
            match self.open(path)?.take(bytes_max as u64 + 1).read_to_end(&mut bytes) {
                Ok(_) => break bytes,
                Err(error) if holdfast_targets::is_bad_sector(&error) && self.size(path)?.is_some() => {
                    if std::mem::replace(&mut has_failed, true) {
                        tracing::error!(%error, path, "a file on a backup target cannot be read");
                        break Vec::new();
                    }
                }
                Err(source) => return Err(TargetError::Io { op: "read", path: path.to_owned(), source }),
            }
        };
        if bytes.len() > bytes_max {
            return Err(TargetError::TooLarge { path: path.to_owned(), bytes_max });
        }
        Ok(bytes)
    }
}

impl Place for Target {
    fn put(&self, path: &str, source: &mut dyn Read) -> Result<u64, TargetError> {
        Self::put(self, path, source)
    }

    fn open(&self, path: &str) -> Result<Box<dyn Read + Send>, TargetError> {
        Self::open(self, path)
    }

    fn size(&self, path: &str) -> Result<Option<u64>, TargetError> {
        Self::size(self, path)
    }

    fn list(&self, prefix: &str) -> Result<Vec<Stored>, TargetError> {
        Self::list(self, prefix)
    }

    fn list_new(&self, prefix: &str, known: &mut HashSet<String>) -> Result<Vec<Stored>, TargetError> {
        Self::list_new(self, prefix, known)
    }

    fn remove(&self, path: &str) -> Result<(), TargetError> {
        Self::remove(self, path)
    }

    fn settle(&self) -> Result<(), TargetError> {
        Self::settle(self)
    }

    fn room(&self) -> Option<u64> {
        Self::room(self)
    }
}
