//! A disk that is soon full.

use std::path::{Path, PathBuf};
use std::process::Command;

/// A small file system in memory. It is unmounted when this is dropped.
pub(crate) struct SmallDisk {
    dir: tempfile::TempDir,
}

impl SmallDisk {
    /// Mounts one, which needs root.
    pub(crate) fn mount(mib: u32) -> Self {
        assert_ne!(
            std::env::var("HOLDFAST_TEST_TIER").as_deref(),
            Ok("quick"),
            "list tests that need root in .config/nextest.toml"
        );
        let dir = tempfile::Builder::new().prefix("holdfast-disk-").tempdir().unwrap();
        let size = format!("size={}m,mode=755", mib * super::follower::nodes_per_server());
        let done = Command::new("mount").args(["-t", "tmpfs", "-o", &size, "tmpfs"]).arg(dir.path()).output().unwrap();
        assert!(done.status.success(), "mounting needs root: {}", String::from_utf8_lossy(&done.stderr).trim());
        Self { dir }
    }

    pub(crate) fn path(&self) -> &Path {
        self.dir.path()
    }

    /// Takes all of it but so much; gives what to remove.
    pub(crate) fn leave(&self, mib: u64) -> PathBuf {
        let path = self.path().join("somebody-elses");
        let stat = rustix::fs::statvfs(self.path()).unwrap();
        let taken = (stat.f_bavail * stat.f_frsize).checked_sub(mib << 20).expect("so much is not free any more");
        let file = std::fs::File::create(&path).unwrap();
        rustix::fs::fallocate(&file, rustix::fs::FallocateFlags::empty(), 0, taken).unwrap();
        path
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        // Lazily: a process that used it may not be gone yet.
        let _ = Command::new("umount").arg("--lazy").arg(self.dir.path()).status();
    }
}
