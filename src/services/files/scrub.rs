//! Erases all traces of deleted files: contents, damaged and partial copies, previews, and the names in finished uploads.

use std::path::Path;
use std::{fs, io};

use holdfast_base::blobs::BlobHash;
use holdfast_base::ops::durable_file::remove_durably;

use super::{FileError, Files, blocking, sweep};

impl Files {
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
