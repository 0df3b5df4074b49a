//! Whether a folder is on an encrypted device, as far as the kernel tells: dm-crypt, also below LVM or RAID, or an fscrypt policy.

use std::fs;
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};

use rustix::fs::{AtFlags, CWD, StatxAttributes, StatxFlags, major, minor};

/// How many layers of block devices are followed.
const LAYERS_MAX: u8 = 16;

/// What is known of the storage below a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encryption {
    /// Every block device below it is a dm-crypt mapping (LUKS).
    DmCrypt,
    /// The folder has an fscrypt policy.
    Fscrypt,
    /// The kernel writes to a device without encryption. The disk or the hypervisor may still encrypt.
    None,
    /// It is on no block device that can be followed: a network file system, ZFS, a container's overlay.
    Unknown,
}

impl Encryption {
    /// Whether it is known to be encrypted.
    pub const fn is_on(self) -> bool {
        matches!(self, Self::DmCrypt | Self::Fscrypt)
    }

    /// The same for people, behind "it is".
    pub const fn text(self) -> &'static str {
        match self {
            Self::DmCrypt => "on an encrypted device (dm-crypt)",
            Self::Fscrypt => "encrypted by the file system (fscrypt)",
            Self::None => "not on an encrypted device",
            Self::Unknown => "on storage whose encryption is unknown",
        }
    }
}

/// The encryption of a path, or of its nearest parent that exists.
pub fn of_path(path: &Path) -> Encryption {
    let path = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    let Some((path, about)) = path.ancestors().find_map(|path| Some((path, fs::metadata(path).ok()?))) else {
        return Encryption::Unknown;
    };
    let attributes =
        rustix::fs::statx(CWD, path, AtFlags::empty(), StatxFlags::empty()).map(|found| found.stx_attributes);
    if attributes.is_ok_and(|attributes| attributes.contains(StatxAttributes::ENCRYPTED)) {
        return Encryption::Fscrypt;
    }
    let device = if about.file_type().is_block_device() { about.rdev() } else { about.dev() };
    let in_sysfs = |device| {
        Some(PathBuf::from(format!("/sys/dev/block/{}:{}", major(device), minor(device))))
            .filter(|place| place.exists())
    };
    // Btrfs reports a device number of its own making.
    let by_mount = || in_sysfs(fs::metadata(mount_source(path)?).ok()?.rdev());
    in_sysfs(device).or_else(by_mount).map_or(Encryption::Unknown, |place| of_device(&place, LAYERS_MAX))
}

/// What is mounted where a path is.
fn mount_source(path: &Path) -> Option<String> {
    let (path, mounts) = (path.canonicalize().ok()?, fs::read_to_string("/proc/self/mounts").ok()?);
    let holders = mounts.lines().filter_map(|line| {
        let mut fields = line.split(' ');
        Some((fields.next()?, fields.next()?.replace("\\040", " "))).filter(|(_, point)| path.starts_with(point))
    });
    holders
        .max_by_key(|(_, point)| point.len())
        .map(|(source, _)| source.to_owned())
        .filter(|source| source.starts_with("/dev/"))
}

/// The encryption of a block device, by its folder in sysfs.
fn of_device(device: &Path, layers_left: u8) -> Encryption {
    // cryptsetup also names its verity and integrity mappings `CRYPT-`; they do not encrypt.
    let uuid = fs::read_to_string(device.join("dm/uuid")).unwrap_or_default();
    if uuid
        .strip_prefix("CRYPT-")
        .is_some_and(|kind| !["VERITY", "INTEGRITY", "SUBDEV"].iter().any(|plain| kind.starts_with(plain)))
    {
        return Encryption::DmCrypt;
    }
    let below: Vec<PathBuf> = match device.join("partition").exists() {
        true => vec![device.join("..")],
        false => {
            fs::read_dir(device.join("slaves")).into_iter().flatten().flatten().map(|entry| entry.path()).collect()
        }
    };
    let is_encrypted =
        layers_left > 0 && !below.is_empty() && below.iter().all(|device| of_device(device, layers_left - 1).is_on());
    if is_encrypted { Encryption::DmCrypt } else { Encryption::None }
}

/// Other places where the server's memory may reach a disk unencrypted: swap areas, and core dumps.
pub fn leaks() -> Vec<String> {
    let swaps = fs::read_to_string("/proc/swaps").unwrap_or_default();
    let areas = swaps.lines().skip(1).filter_map(|line| line.split_whitespace().next());
    let plain = areas.filter(|area| !area.starts_with("/dev/zram") && !of_path(Path::new(area)).is_on());
    let mut found: Vec<String> = plain.map(|area| format!("swap on {area}")).collect();
    let dumps_core = rustix::process::getrlimit(rustix::process::Resource::Core).current != Some(0);
    if dumps_core && !of_path(Path::new("/var/lib/systemd/coredump")).is_on() {
        found.push("core dumps".to_owned());
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lays out block devices as sysfs does: a name, a device-mapper UUID, and the devices below.
    fn devices(root: &Path, all: &[(&str, &str, &[&str])]) {
        for (name, uuid, below) in all {
            fs::create_dir_all(root.join(name).join("slaves")).unwrap();
            if !uuid.is_empty() {
                fs::create_dir(root.join(name).join("dm")).unwrap();
                fs::write(root.join(name).join("dm/uuid"), format!("{uuid}\n")).unwrap();
            }
            for device in *below {
                std::os::unix::fs::symlink(root.join(device), root.join(name).join("slaves").join(device)).unwrap();
            }
        }
    }

    #[test]
    fn a_device_is_encrypted_when_everything_below_it_is() {
        let root = tempfile::tempdir().unwrap();
        devices(
            root.path(),
            &[
                ("sda", "", &[]),
                ("sdb", "", &[]),
                ("luks", "CRYPT-LUKS2-0a1b-data", &["sda"]),
                ("lvm", "LVM-abc", &["luks"]),
                ("half", "", &["luks", "sdb"]),
                ("verity", "CRYPT-VERITY-0a1b-root", &["sdb"]),
            ],
        );
        let found =
            ["sda", "luks", "lvm", "half", "verity"].map(|name| of_device(&root.path().join(name), LAYERS_MAX).is_on());
        assert_eq!(found, [false, true, true, false, false]);
    }

    #[test]
    fn a_file_system_without_a_device_is_unknown() {
        assert_eq!(of_path(Path::new("/proc/self/no/such/folder")), Encryption::Unknown);
    }
}
