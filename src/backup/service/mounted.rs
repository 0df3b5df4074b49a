//! A folder that a disk is mounted on looks like any empty folder while the disk is away. Whether it was mounted before is remembered
//! beside the copies of the repository, so that no backup goes to the disk below. Must never hold back a folder that has backups.

use std::path::Path;

use holdfast_core::rows::{BackupPlace, BackupTarget};

use crate::target::{TargetError, mount_of};

/// What remembers it, in the target's folder for copies: the folder, and where its file system was mounted.
const MARK: &str = "mounted";

/// That the disk of a target is there, as far as this machine has seen it before.
///
/// # Errors
/// [`TargetError::NotThere`].
pub(super) fn check(target: &BackupTarget, scratch: &Path) -> Result<(), TargetError> {
    let Some(BackupPlace::Directory(place)) = &target.place else { return Ok(()) };
    let (folder, mark) = (Path::new(&place.path), scratch.join(MARK));
    let Some(now) = mount_of(folder) else { return Ok(()) };
    let known = std::fs::read_to_string(&mark).unwrap_or_default();
    let before = known.strip_prefix(&place.path).and_then(|rest| rest.strip_prefix('\n'));
    if before == Some(now.point.as_str()) {
        return Ok(());
    }
    // It is part of the file system that is above where its own was.
    let is_below = before.is_some_and(|before| before.len() > now.point.len() && before.starts_with(&now.point));
    if is_below && !folder.join("manifests").is_dir() {
        return Err(TargetError::NotThere(format!("the disk of {}", place.path)));
    }
    // Without the mark a disk that is away is noticed only by its missing folder.
    let _ = std::fs::write(mark, format!("{}\n{}", place.path, now.point));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_core::rows::DirectoryPlace;

    #[test]
    fn an_empty_folder_where_a_disk_was_is_no_target() {
        let dir = tempfile::tempdir().unwrap();
        let (folder, scratch) = (dir.path().join("usb"), dir.path().join("scratch"));
        std::fs::create_dir(&folder).unwrap();
        std::fs::create_dir(&scratch).unwrap();
        let path = folder.display().to_string();
        let place = Some(BackupPlace::Directory(DirectoryPlace { path: path.clone() }));
        let target = BackupTarget { name: "usb".to_owned(), place, ..BackupTarget::default() };
        check(&target, &scratch).unwrap();
        check(&target, &scratch).unwrap();
        // As if a disk had been mounted on the folder itself.
        let mounted = || std::fs::write(scratch.join(MARK), format!("{path}\n{path}")).unwrap();
        mounted();
        let error = check(&target, &scratch).unwrap_err();
        assert!(error.code() == "target_not_there" && error.to_string().contains(&path), "{error}");
        std::fs::create_dir(folder.join("manifests")).unwrap();
        check(&target, &scratch).unwrap();
        std::fs::remove_dir(folder.join("manifests")).unwrap();
        check(&target, &scratch).unwrap();
        // Another folder has a history of its own.
        std::fs::write(scratch.join(MARK), "/mnt/other\n/mnt/other").unwrap();
        check(&target, &scratch).unwrap();
    }
}
