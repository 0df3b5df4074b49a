//! Files whose copy on some target was found damaged or missing outside a verification. Each target's copy is read before its next
//! backup, which would otherwise reuse it once the file is back on the node.
//!
//! Each is a small file that is named by the content's hash, and lists the targets that have been checked.

use std::collections::{BTreeSet, HashSet};
use std::io;
use std::path::{Path, PathBuf};

use holdfast_base::blobs::BlobHash;
use holdfast_base::ops::durable_file::remove_durably;

use crate::scratch;

/// The doubted files of a data directory.
pub(crate) struct Doubts(PathBuf);

impl Doubts {
    pub(crate) fn of(data: &Path) -> Self {
        Self(data.join("backup").join("doubted-files"))
    }

    /// Adds files. One that is already listed is not checked again.
    pub(crate) fn add<'a>(&self, hashes: impl IntoIterator<Item = &'a BlobHash>) -> io::Result<()> {
        let mut new = hashes.into_iter().map(ToString::to_string).filter(|name| !self.0.join(name).exists());
        new.try_for_each(|name| scratch::write(&self.0, &name, &BTreeSet::<String>::new()))
    }

    /// The same where the caller is already reporting the damage.
    pub(crate) fn add_or_log(&self, hash: &BlobHash) {
        if let Err(error) = self.add([hash]) {
            tracing::error!(%error, blob = %hash, "cannot record a damaged copy: run `holdfast backup verify`");
        }
    }

    /// Adds those of the data directory that this one replaces. That one may be unreadable, which must not stop a restore.
    pub(crate) fn inherit(&self, replaced: &Path) {
        if let Err(error) = Self::of(replaced).all().and_then(|hashes| self.add(&hashes)) {
            tracing::error!(%error, "cannot keep the record of damaged copies: run `holdfast backup verify`");
        }
    }

    fn checked_on(&self, hash: &BlobHash) -> BTreeSet<String> {
        scratch::read(&self.0, &hash.to_string()).unwrap_or_default()
    }

    fn all(&self) -> io::Result<Vec<BlobHash>> {
        let entries = match std::fs::read_dir(&self.0) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries?.collect::<io::Result<Vec<_>>>()?,
        };
        Ok(entries.iter().filter_map(|entry| entry.file_name().to_str()?.parse().ok()).collect())
    }

    /// The files whose copy on this target has not been read.
    pub(crate) fn unchecked(&self, target: &str) -> io::Result<HashSet<BlobHash>> {
        Ok(self.all()?.into_iter().filter(|hash| !self.checked_on(hash).contains(target)).collect())
    }

    pub(crate) fn mark_checked(&self, hash: &BlobHash, target: &str) -> io::Result<()> {
        let mut checked = self.checked_on(hash);
        checked.insert(target.to_owned());
        scratch::write(&self.0, &hash.to_string(), &checked)
    }

    /// Forgets the files that all `targets` have checked. One that is still missing stays, because each repair would add it again.
    pub(crate) fn forget_settled(&self, targets: &[&str], is_missing: impl Fn(&BlobHash) -> bool) -> io::Result<()> {
        for hash in self.all()? {
            let checked = self.checked_on(&hash);
            if targets.iter().all(|target| checked.contains(*target)) && !is_missing(&hash) {
                remove_durably(&self.0.join(hash.to_string()))?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_target_checks_a_file_once_until_it_is_back() {
        let (data, hash) = (tempfile::tempdir().unwrap(), BlobHash::of(b"lost"));
        let doubts = Doubts::of(data.path());
        let open = || ["nas", "usb"].map(|target| doubts.unchecked(target).unwrap().len());
        let add = || doubts.add([&hash]).unwrap();
        assert_eq!(open(), [0, 0]);
        add();
        doubts.mark_checked(&hash, "nas").unwrap();
        doubts.forget_settled(&["nas", "usb"], |_| false).unwrap();
        assert_eq!(open(), [0, 1]);
        doubts.mark_checked(&hash, "usb").unwrap();
        for (is_missing, expected) in [(true, [0, 0]), (false, [1, 1])] {
            doubts.forget_settled(&["nas", "usb"], |_| is_missing).unwrap();
            add();
            assert_eq!(open(), expected);
        }
    }
}
