//! What is in a bundle: read, checked and unpacked. One folder with plain files below it; links, devices and ways out of the folder are
//! refused. Must never believe anything in a file before its signature.

use std::fs::{self, File};
use std::io::{self, BufReader, Read, Seek as _};
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::{Component, Path, PathBuf};

use flate2::read::GzDecoder;
use self_update::{ArchiveKind, Compression, Extract};
use tar::{Archive, EntryType};

use super::keys::Keys;
use super::limits::{BUNDLE_BYTES_MAX, ENTRIES_MAX, TEXT_BYTES_MAX, UNPACKED_BYTES_MAX};
use super::release::Release;
use super::trouble::Trouble;

/// Where the program is in a bundle.
pub(super) const PROGRAM: &str = "bin/holdfast";
/// Where it says which version it is.
pub(super) const VERSION: &str = "VERSION";
/// Where it says who may sign the next one.
pub(super) const KEYS: &str = "update-keys";

/// A bundle that can be believed and installed.
#[derive(Clone, Debug)]
pub(super) struct Bundle {
    /// Which version it brings.
    pub(super) release: Release,
    /// Whose key has signed it.
    pub(super) signed_by: String,
    /// The file's length.
    pub(super) bytes: u64,
    /// What it unpacks to, in bytes.
    pub(super) unpacked: u64,
}

fn damaged(why: impl std::fmt::Display) -> Trouble {
    Trouble::new("update_bundle_damaged", format!("the file cannot be used: {why}. Copy it again"))
}

/// Says that a file is larger than any bundle.
pub(super) fn too_large() -> Trouble {
    let text = format!("a bundle has at most {} MB; this is another file", BUNDLE_BYTES_MAX >> 20);
    Trouble::new("update_bundle_too_large", text)
}

impl Bundle {
    /// Checks the signature first, then everything in the file.
    pub(super) fn check(file: &mut File, keys: &Keys) -> Result<Self, Trouble> {
        let bytes = file.metadata().map_err(|error| Trouble::of_io("the file cannot be read", &error))?.len();
        if bytes > BUNDLE_BYTES_MAX {
            return Err(too_large());
        }
        let signed_by = keys.signer_of(file)?;
        let (mut texts, mut head) = ([String::new(), String::new()], Vec::new());
        let unpacked = each(file, |path, reader| {
            let [version, next_keys] = &mut texts;
            match path.to_str() {
                Some(VERSION) => reader.take(TEXT_BYTES_MAX).read_to_string(version).map(drop),
                Some(KEYS) => reader.take(TEXT_BYTES_MAX).read_to_string(next_keys).map(drop),
                Some(PROGRAM) => reader.take(20).read_to_end(&mut head).map(drop),
                _ => Ok(()),
            }
        })?;
        let [version, next_keys] = texts;
        let release = Release::parse(&version).ok_or_else(|| damaged("it has no valid VERSION file"))?;
        fits_here(&head)?;
        if Keys::parse(&next_keys).is_none() {
            return Err(damaged("it has no update-keys file with a valid key"));
        }
        Ok(Self { release, signed_by, bytes, unpacked })
    }
}

/// Checks that an unsigned file is a release archive, for any architecture.
pub(super) fn check_layout(file: &mut File) -> Result<(), Trouble> {
    let mut has_program = false;
    each(file, |path, _| {
        has_program |= path == Path::new(PROGRAM);
        Ok(())
    })?;
    if has_program { Ok(()) } else { Err(damaged(format!("it has no {PROGRAM}"))) }
}

/// Whether a program is for this kind of machine, from its first 20 bytes (ELF: the class at 4, the machine at 18).
fn fits_here(head: &[u8]) -> Result<(), Trouble> {
    let (Some(b"\x7fELF"), Some(machine)) = (head.get(..4), head.get(18..20)) else {
        return Err(damaged(format!("there is no program in it ({PROGRAM})")));
    };
    let name = match machine {
        [0x3e, 0] => "x86_64",
        [0xb7, 0] => "aarch64",
        [0x02, 0x01] => "loongarch64",
        [0xf3, 0] => "riscv64",
        _ => "another kind",
    };
    if name == std::env::consts::ARCH {
        return Ok(());
    }
    let text = format!(
        "this bundle is for machines of {name}, and this one is {}: get the other file",
        std::env::consts::ARCH
    );
    Err(Trouble::new("update_other_machine", text))
}

/// Unpacks a bundle into `folder`, which must not exist. Everything is on the disk when this returns.
///
/// `checked` is root's own copy, which [`Bundle::check`] has accepted: `Extract` itself would keep links and any mode.
pub(super) fn unpack(checked: &Path, folder: &Path) -> Result<(), Trouble> {
    let failed = |error: io::Error| Trouble::of_io("the new version cannot be unpacked", &error);
    // Closed to others until the modes are ours.
    let staging = folder.with_extension("staging");
    fs::DirBuilder::new().mode(0o700).create(&staging).map_err(failed)?;
    let extracted =
        Extract::from_source(checked).archive(ArchiveKind::Tar(Some(Compression::Gz))).extract_into(&staging);
    extracted.map_err(|error| match error {
        self_update::Error::Io(error) => failed(error),
        other => damaged(other),
    })?;
    let top = fs::read_dir(&staging).map_err(failed)?.next().ok_or_else(|| damaged("it is empty"))?;
    let top = top.map_err(failed)?.path();
    set_modes_and_sync(&top).and_then(|()| fs::rename(&top, folder)).map_err(failed)
}

/// Makes a tree readable by all and writable only by its owner, and flushes it to the disk.
fn set_modes_and_sync(path: &Path) -> io::Result<()> {
    let metadata = fs::symlink_metadata(path)?;
    let mode = if metadata.is_dir() || metadata.permissions().mode() & 0o111 != 0 { 0o755 } else { 0o644 };
    fs::set_permissions(path, fs::Permissions::from_mode(mode))?;
    if metadata.is_dir() {
        fs::read_dir(path)?.try_for_each(|entry| set_modes_and_sync(&entry?.path()))?;
    }
    File::open(path)?.sync_all()
}

/// Checks every entry of a bundle and passes each file to `visit`, with its path below the top folder. Returns their total size.
fn each(file: &mut File, mut visit: impl FnMut(&Path, &mut dyn Read) -> io::Result<()>) -> Result<u64, Trouble> {
    file.rewind().map_err(|error| Trouble::of_io("the file cannot be read", &error))?;
    // One member of the gzip file: the signature is a second one, which stands outside of what is signed.
    let plain = GzDecoder::new(BufReader::new(file)).take(UNPACKED_BYTES_MAX + TEXT_BYTES_MAX);
    let mut archive = Archive::new(plain);
    let (mut bytes, mut top, mut count) = (0_u64, None, 0_usize);
    for entry in archive.entries().map_err(damaged)? {
        let mut entry = entry.map_err(damaged)?;
        let path = entry.path().map_err(damaged)?.into_owned();
        let odd = || damaged(format!("{:?} in it has no place in a bundle", path.display()));
        let (above, below) = split(&path).ok_or_else(odd)?;
        if top.get_or_insert_with(|| above.clone()) != &above {
            return Err(odd());
        }
        (count, bytes) = (count + 1, bytes.saturating_add(entry.size()));
        if bytes > UNPACKED_BYTES_MAX || count > ENTRIES_MAX {
            return Err(damaged("there is more in it than in any bundle"));
        }

        let visited = match entry.header().entry_type() {
            EntryType::Directory => Ok(()),
            EntryType::Regular if !below.as_os_str().is_empty() => visit(&below, &mut entry),
            _ => return Err(odd()),
        };
        visited.map_err(|error| match error.kind() {
            io::ErrorKind::InvalidInput | io::ErrorKind::InvalidData | io::ErrorKind::UnexpectedEof => damaged(error),
            _ => Trouble::of_io("the file cannot be read", &error),
        })?;
    }
    Ok(bytes)
}

/// The folder that all of a bundle is in, and the way from there; `None`: it leads elsewhere.
fn split(path: &Path) -> Option<(PathBuf, PathBuf)> {
    let mut parts = path.components().filter(|part| *part != Component::CurDir);
    let plain = |part: Component<'_>| matches!(part, Component::Normal(_)).then(|| PathBuf::from(part.as_os_str()));
    let top = plain(parts.next()?)?;
    let below: Option<PathBuf> = parts.map(plain).collect();
    Some((top, below?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_path_leads_out_of_the_folder() {
        let below = |path: &str| split(Path::new(path)).map(|(_, below)| below.display().to_string());
        assert_eq!(below("holdfast-0.2.0/bin/holdfast").as_deref(), Some("bin/holdfast"));
        assert_eq!(below("./holdfast-0.2.0/").as_deref(), Some(""));
        for wrong in ["/etc/passwd", "../x", "a/../../x", "a/b/../c", ""] {
            assert_eq!(below(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn a_program_of_another_machine_is_named() {
        let mut head = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0\x03\0\xb7\0".to_vec();
        assert_eq!(fits_here(&head).unwrap_err().code, "update_other_machine");
        head[18] = 0x3e;
        assert_eq!(fits_here(&head).is_ok(), cfg!(target_arch = "x86_64"));
        assert_eq!(fits_here(b"#!/bin/sh").unwrap_err().code, "update_bundle_damaged");
    }
}
