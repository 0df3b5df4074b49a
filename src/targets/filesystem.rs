//! What can be said of a folder's file system before it is trusted with backups. Must never write.

use std::fs::{self, File};
use std::os::fd::AsRawFd;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use super::TargetError;
use super::probe::Finding;
use crate::limits::BACKUP_PROBE_FREE_BYTES;

/// What the kernel calls a file system: `f_type` of `statfs`, from linux/magic.h.
const KINDS: [(u64, Kind); 9] = [
    (0x6969, Kind::Nfs),
    (0xFF53_4D42, Kind::Smb),
    (0xFE53_4D42, Kind::Smb),
    (0x517B, Kind::Smb),
    (0x4D44, Kind::Fat),
    (0x2011_BAB0, Kind::Exfat),
    (0x0102_1994, Kind::Memory),
    (0x8584_58F6, Kind::Memory),
    (0x6573_5546, Kind::Fuse),
];

/// Kinds of file systems that have something to be said.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Nfs,
    Smb,
    Fat,
    Exfat,
    Memory,
    Fuse,
    Other,
}

/// Where the file system of a folder is mounted, for this process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mount {
    /// The folder that it is mounted on.
    pub point: String,
    /// It can only be read here, though the disk is mounted for writing: what `ProtectSystem=` of a service does.
    is_protected: bool,
    /// `major:minor` of its file system. Unlike the device number of a file, it is the same for all subvolumes of one Btrfs.
    device: String,
}

/// The mount that holds `path`; `None` when the system does not say.
#[must_use]
pub fn mount_of(path: &Path) -> Option<Mount> {
    let folder = File::open(path).ok()?;
    let about = fs::read_to_string(format!("/proc/self/fdinfo/{}", folder.as_raw_fd())).ok()?;
    let id = about.lines().find_map(|line| line.strip_prefix("mnt_id:"))?.trim();
    fs::read_to_string("/proc/self/mountinfo").ok()?.lines().find_map(|line| read_mount(line, id))
}

/// A line of `mountinfo` (proc(5)), if it is about the mount `id`.
fn read_mount(line: &str, id: &str) -> Option<Mount> {
    let (here, disk) = line.split_once(" - ")?;
    let mut here = here.split(' ');
    if here.next()? != id {
        return None;
    }
    let (device, point, options) = (here.nth(1)?, here.nth(1)?, here.next()?);
    let is_read_only = |options: &str| options.split(',').any(|option| option == "ro");
    let is_protected = is_read_only(options) && !is_read_only(disk.rsplit(' ').next()?);
    Some(Mount { point: point.to_owned(), is_protected, device: device.to_owned() })
}

/// That the folder `path` can only be read, with the cause as far as it can be known.
pub(super) fn read_only(path: &Path) -> TargetError {
    let place = path.display().to_string();
    match mount_of(path) {
        Some(Mount { is_protected: true, .. }) => TargetError::Protected { place },
        _ => TargetError::ReadOnly { place },
    }
}

/// What is known of a folder.
#[derive(Clone, Debug)]
struct Facts {
    kind: Kind,
    /// Why it can only be read, if so.
    read_only: Option<String>,
    free_bytes: u64,
    on_root: bool,
    is_empty: bool,
    with_data: bool,
}

/// What an administrator has to know of the folder `path`, when the node's data is in `data`.
pub(super) fn look(path: &Path, data: Option<&Path>) -> Vec<Finding> {
    match facts(path, data) {
        Ok(facts) => findings(&facts),
        Err(error) => vec![Finding::bad("file_system", format!("the folder cannot be looked at: {error}"))],
    }
}

/// Whether two folders are on one file system, so that one broken disk takes both.
pub fn is_same_disk(one: &Path, other: &Path) -> bool {
    let device = |path: &Path| fs::metadata(path).map(|found| found.dev()).ok();
    let mounted = |path: &Path| mount_of(path).map(|mount| mount.device);
    device(one).is_some_and(|found| Some(found) == device(other))
        || mounted(one).is_some_and(|found| Some(found) == mounted(other))
}

fn facts(path: &Path, data: Option<&Path>) -> std::io::Result<Facts> {
    let magic = rustix::fs::statfs(path)?.f_type;
    // The magic numbers have 32 bits; the type that they come in has a sign.
    let magic = (magic as u64) & 0xFFFF_FFFF;
    let room = rustix::fs::statvfs(path)?;
    Ok(Facts {
        kind: KINDS.iter().find(|(known, _)| *known == magic).map_or(Kind::Other, |(_, kind)| *kind),
        read_only: room.f_flag.contains(rustix::fs::StatVfsMountFlags::RDONLY).then(|| read_only(path).to_string()),
        free_bytes: room.f_bavail.saturating_mul(room.f_frsize),
        on_root: is_same_disk(path, Path::new("/")),
        is_empty: std::fs::read_dir(path)?.next().is_none(),
        with_data: data.is_some_and(|data| is_same_disk(path, data)),
    })
}

fn findings(facts: &Facts) -> Vec<Finding> {
    let mut found = Vec::new();
    if let Some(why) = &facts.read_only {
        found.push(Finding::bad("read_only", why.clone()));
    }
    if facts.with_data {
        let text = "the folder is on the same file system as the data directory: a broken disk takes both";
        found.push(Finding::warning("same_file_system", text));
    }
    if facts.on_root && facts.is_empty {
        let text =
            "the folder is empty and on the system's own disk: if a disk or share belongs here, it is not mounted";
        found.push(Finding::warning("not_mounted", text));
    }
    if facts.free_bytes < BACKUP_PROBE_FREE_BYTES {
        let text = format!("only {} MiB are free", facts.free_bytes >> 20);
        found.push(Finding::warning("little_room", text));
    }
    let (code, text) = match facts.kind {
        Kind::Nfs => {
            ("nfs", "NFS: mount it with `hard` and `sync`, and note that the server decides when files are on disk")
        }
        Kind::Smb => ("smb", "SMB: the server decides when files are on disk; mount it with a user of its own"),
        Kind::Fat => {
            let text = "FAT: a file may have 4 GiB at most (larger uploads cannot be backed up), and it has no permissions: \
                        whoever holds the stick reads it";
            ("fat", text)
        }
        Kind::Exfat => ("exfat", "exFAT has no permissions: whoever holds the stick reads it"),
        Kind::Memory => ("memory", "the folder is in memory: it is empty after a restart"),
        Kind::Fuse => ("fuse", "FUSE: what a sync means is up to the program behind it"),
        Kind::Other => return found,
    };
    found.push(if facts.kind == Kind::Memory { Finding::bad(code, text) } else { Finding::warning(code, text) });
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn codes(facts: &Facts) -> Vec<&'static str> {
        findings(facts).into_iter().map(|finding| finding.code).collect()
    }

    fn usual() -> Facts {
        let free_bytes = 1 << 40;
        Facts { kind: Kind::Other, read_only: None, free_bytes, on_root: false, is_empty: true, with_data: false }
    }

    #[test]
    fn a_disk_of_its_own_needs_no_word_and_each_peculiarity_has_one() {
        assert_eq!(codes(&usual()), Vec::<&str>::new());
        assert_eq!(codes(&Facts { with_data: true, ..usual() }), ["same_file_system"]);
        assert_eq!(codes(&Facts { on_root: true, ..usual() }), ["not_mounted"]);
        assert_eq!(codes(&Facts { on_root: true, is_empty: false, ..usual() }), Vec::<&str>::new());
        assert_eq!(
            codes(&Facts { free_bytes: 5, read_only: Some(String::new()), ..usual() }),
            ["read_only", "little_room"]
        );
        for (kind, code) in [(Kind::Nfs, "nfs"), (Kind::Fat, "fat"), (Kind::Exfat, "exfat"), (Kind::Memory, "memory")] {
            assert_eq!(codes(&Facts { kind, ..usual() }), [code]);
        }
    }

    #[test]
    fn a_disk_that_only_this_process_may_not_write_to_is_told_from_one_that_nobody_may() {
        let read = |line: &str| read_mount(line, "41").map(|mount| (mount.point, mount.is_protected));
        let protected = "41 28 8:17 / /mnt/usb ro,relatime master:7 - ext4 /dev/sdb1 rw,errors=remount-ro";
        assert_eq!(read(protected), Some(("/mnt/usb".to_owned(), true)));
        assert!(!read("41 28 8:17 / /mnt/usb ro,relatime - ext4 /dev/sdb1 ro").unwrap().1);
        assert!(!read("41 28 8:17 / /mnt/usb rw,relatime - ext4 /dev/sdb1 rw").unwrap().1);
        assert_eq!(read("42 28 8:17 / /mnt/usb rw,relatime - ext4 /dev/sdb1 rw"), None);
        assert!(mount_of(Path::new("/")).is_some_and(|mount| mount.point == "/"));
    }

    #[test]
    fn a_folder_beside_the_data_is_seen_as_such() {
        let place = tempfile::tempdir().unwrap();
        let (data, target) = (place.path().join("data"), place.path().join("target"));
        std::fs::create_dir(&data).unwrap();
        std::fs::create_dir(&target).unwrap();
        assert!(look(&target, Some(&data)).iter().any(|finding| finding.code == "same_file_system"));
        assert!(look(&place.path().join("none"), None).iter().any(|finding| finding.code == "file_system"));
    }

    #[test]
    fn subvolumes_of_one_btrfs_have_one_device() {
        let device = |line: &str| read_mount(line, "41").unwrap().device;
        assert_eq!(device("41 28 0:35 /@data /data rw - btrfs /dev/sda2 rw,subvol=/@data"), "0:35");
        assert_eq!(device("41 28 0:35 /@backup /backup rw - btrfs /dev/sda2 rw,subvol=/@backup"), "0:35");
        assert!(!is_same_disk(Path::new("/"), Path::new("/proc")));
    }
}
