//! Lists an unpacked archive. Never follows a link.

use std::path::Path;

use super::{Budget, Content, Entry, paths, with_path};
use crate::ArchiveError;

/// The names begin with `prefix`.
pub(super) fn list(root: &Path, prefix: &str) -> Result<Vec<Entry>, ArchiveError> {
    let (mut entries, mut budget) = (Vec::new(), Budget::default());
    let mut pending = vec![(root.to_owned(), prefix.to_owned())];
    while let Some((folder, prefix)) = pending.pop() {
        for child in folder.read_dir().map_err(|error| with_path(&folder, &error))? {
            let child = child?;
            let name = child.file_name().into_string().unwrap_or_else(|raw| {
                paths::decode_gbk(raw.as_encoded_bytes()).unwrap_or_else(|| raw.to_string_lossy().into_owned())
            });
            let name = paths::normalize(&format!("{prefix}{name}"))?;
            let metadata = child.metadata().map_err(|error| with_path(&child.path(), &error))?;
            budget.charge(&name, metadata.len())?;
            if metadata.is_dir() {
                pending.push((child.path(), name + "/"));
            } else if metadata.is_file() {
                entries.push(Entry { name, size: metadata.len(), content: Content::File(child.path().into()) });
            } else {
                return Err(paths::link_error(name));
            }
        }
    }
    Ok(entries)
}
