//! Whose the data is. Root may look after the server of another user; what it leaves there must be that user's, whose service could
//! not start on it otherwise. Does nothing for anybody else, and nothing to data that is root's own.

use std::fs;
use std::io;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use nix::unistd::{setfsgid, setfsuid};
use rustix::fs::{AtFlags, CWD, Dir, FileType, Mode, OFlags, chownat, fstat, openat};
use rustix::process::{Gid, Uid, geteuid};

/// A user and a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Owner {
    uid: u32,
    gid: u32,
}

impl Owner {
    /// Whose the data directory `root` is, when root asks and it is somebody else's: by its identity, else by the directory
    /// that was made for it.
    #[must_use]
    pub fn other_than_root(root: &Path) -> Option<Self> {
        if !geteuid().is_root() {
            return None;
        }
        let found = fs::metadata(root.join("node.toml")).or_else(|_| fs::metadata(root)).ok()?;
        (found.uid() != 0).then(|| Self { uid: found.uid(), gid: found.gid() })
    }

    /// From now on this thread, and those that it begins, read and write files as the owner does. What root left there before
    /// becomes the owner's.
    ///
    /// # Errors
    /// When the system refuses.
    pub fn take_on(self, root: &Path) -> io::Result<()> {
        self.give(root)?;
        setfsgid(self.gid.into());
        setfsuid(self.uid.into());
        Ok(())
    }

    /// Gives the owner what is root's in and below `root`.
    ///
    /// # Errors
    /// When the system refuses.
    pub fn give(self, root: &Path) -> io::Result<()> {
        let top = openat(CWD, root, OFlags::PATH | OFlags::NOFOLLOW | OFlags::CLOEXEC, Mode::empty())?;
        self.give_one(&top)
    }

    /// By handles, never by paths: whoever owns the directory could put a link to a file of root's in the way. For the same
    /// reason a file that has a second name stays as it is.
    fn give_one(self, file: &OwnedFd) -> io::Result<()> {
        let found = fstat(file)?;
        let is_dir = FileType::from_raw_mode(found.st_mode).is_dir();
        if found.st_uid == 0 && (is_dir || found.st_nlink == 1) {
            let (uid, gid) = (Uid::from_raw(self.uid), Gid::from_raw(self.gid));
            chownat(file, c"", Some(uid), Some(gid), AtFlags::EMPTY_PATH)?;
        }
        if is_dir { self.give_within(file.as_fd()) } else { Ok(()) }
    }

    fn give_within(self, dir: BorrowedFd<'_>) -> io::Result<()> {
        let dir = openat(dir, c".", OFlags::RDONLY | OFlags::DIRECTORY | OFlags::CLOEXEC, Mode::empty())?;
        for entry in Dir::read_from(&dir)? {
            let entry = entry?;
            let name = entry.file_name();
            if name == c"." || name == c".." {
                continue;
            }
            match openat(&dir, name, OFlags::PATH | OFlags::NOFOLLOW | OFlags::CLOEXEC, Mode::empty()) {
                Ok(file) => self.give_one(&file)?,
                Err(rustix::io::Errno::NOENT) => {} // gone meanwhile
                Err(error) => return Err(error.into()),
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SERVICE: Owner = Owner { uid: 21_000, gid: 21_000 };

    #[test]
    fn what_root_leaves_becomes_the_owners_but_for_files_with_another_name() {
        assert!(geteuid().is_root(), "only root can give files away");
        let dir = tempfile::tempdir().unwrap();
        let (data, outside) = (dir.path().join("data"), dir.path().join("outside"));
        fs::create_dir_all(data.join("log")).unwrap();
        for file in [data.join("node.toml"), data.join("log/1"), outside.clone()] {
            fs::write(file, "x").unwrap();
        }
        fs::hard_link(&outside, data.join("second-name")).unwrap();
        std::os::unix::fs::symlink(&outside, data.join("link")).unwrap();
        assert_eq!(Owner::other_than_root(&data), None, "root's own stays root's");
        std::os::unix::fs::chown(data.join("node.toml"), Some(SERVICE.uid), Some(SERVICE.gid)).unwrap();
        assert_eq!(Owner::other_than_root(&data), Some(SERVICE));
        SERVICE.give(&data).unwrap();
        let owner = |path: &Path| fs::symlink_metadata(path).unwrap().uid();
        for ours in ["", "log", "log/1", "link"] {
            assert_eq!(owner(&data.join(ours)), SERVICE.uid, "{ours}");
        }
        assert_eq!((owner(&outside), owner(&data.join("second-name"))), (0, 0));
        let made = std::thread::spawn({
            let data = data.clone();
            move || {
                SERVICE.take_on(&data).unwrap();
                fs::write(data.join("log/2"), "x").unwrap();
            }
        });
        made.join().unwrap();
        assert_eq!(owner(&data.join("log/2")), SERVICE.uid, "written as the owner writes");
    }
}
