//! Erases all traces of deleted files: contents, damaged and partial copies, previews, and the names in finished uploads.

use std::path::Path;
use std::{fs, io};

use holdfast_base::blobs::BlobHash;
use holdfast_base::ops::durable_file::remove_durably;

use super::{FileError, Files, blocking, sweep};

impl Files {
    /// Whether an unsent upload from before this time keeps a content that nothing refers to. That may be a deleted file: a node can
    /// miss that an upload was sent.
    pub fn keeps_unsent(&self, before_ms: u64) -> Result<bool, FileError> {
        let uploads = self.uploads()?;
        uploads.expire(holdfast_base::clock::now_ms())?;
        uploads
            .unsent_before(before_ms)
            .iter()
            .try_fold(false, |any, hash| Ok(any || !sweep::is_referenced(self, hash)?))
    }

    /// Erases them from the data directory `data`. False: it is not yet known which files are needed, as for [`Files::purge`].
    pub async fn scrub(&self, data: &Path) -> Result<bool, FileError> {
        if self.purge().await?.is_none() {
            return Ok(false);
        }
        let (this, data) = (self.clone(), data.to_owned());
        blocking(move || {
            this.uploads()?.forget_sent(|hash| Ok(!sweep::is_referenced(&this, hash)?))?;
            ["blobs", "previews"].iter().try_for_each(|name| remove_orphans(&this, &data.join(name)))?;
            Ok(true)
        })
        .await
    }
}

/// Removes the files named `<hash>.<suffix>` whose content is neither stored nor referenced.
fn remove_orphans(files: &Files, dir: &Path) -> Result<(), FileError> {
    let entries = match fs::read_dir(dir) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        entries => entries?,
    };
    for entry in entries {
        let entry = entry?;
        let (path, name) = (entry.path(), entry.file_name());
        if entry.file_type()?.is_dir() {
            if path != files.blobs.uploads() && name != "lost+found" {
                remove_orphans(files, &path)?;
            }
        } else if let Some(hash) = name.to_str().and_then(|name| name.split_once('.')?.0.parse::<BlobHash>().ok())
            && !files.blobs.exists(&hash)?
            && !sweep::is_referenced(files, &hash)?
        {
            remove_durably(&path)?;
        }
    }
    Ok(())
}
