//! The folders of the versions and the links to them. A folder has its name only when everything in it is on the disk; a link is replaced
//! by a rename. So at any moment each link leads to a whole version.

use std::fs::{self, File};
use std::io::{self, Read as _, Seek as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use holdfast_base::ops::durable_file::sync_dir;
use rustix::fs::{FlockOperation, flock};

use crate::update::bundle::{self, Bundle, KEYS, PROGRAM, VERSION};
use crate::update::files::{Wanted, read_text, remove, write_text};
use crate::update::keys::Keys;
use crate::update::limits::BUNDLE_BYTES_MAX;
use crate::update::release::Release;
use crate::update::trouble::Trouble;

/// Where a bundle is unpacked, until it is whole.
const INCOMING: &str = "incoming";

/// The folder of the versions, held by one helper at a time.
pub(super) struct Versions {
    folder: PathBuf,
    _lock: File,
}

impl Versions {
    /// Waits until no other helper works.
    pub(super) fn lock(folder: PathBuf) -> Result<Self, Trouble> {
        let path = folder.join("update.lock");
        let opened = fs::OpenOptions::new().write(true).create(true).truncate(false).mode(0o600).open(&path);
        let locked = opened.and_then(|file| {
            flock(&file, FlockOperation::LockExclusive)?;
            Ok(file)
        });
        let text = format!("{} cannot be written (only root can do this)", folder.display());
        locked.map(|lock| Self { folder, _lock: lock }).map_err(|error| Trouble::of_io(&text, &error))
    }

    /// The version that `current` leads to.
    pub(super) fn current(&self) -> Option<String> {
        fs::read_link(self.folder.join("current")).ok()?.file_name()?.to_str().map(str::to_owned)
    }

    /// Whether a version is there whole.
    pub(super) fn has(&self, version: &str) -> bool {
        self.release(version).is_ok() && self.folder.join(version).join(PROGRAM).is_file()
    }

    /// What a version says of itself.
    pub(super) fn release(&self, version: &str) -> Result<Release, Trouble> {
        let text = read_text(&self.folder.join(version).join(VERSION)).ok().flatten();
        let missing =
            || Trouble::new("update_failed", format!("version {version} is not in {}", self.folder.display()));
        text.and_then(|text| Release::parse(&text)).ok_or_else(missing)
    }

    /// Copies the bundle to where only root can change it: what is checked is then what is installed.
    pub(super) fn copy(&self, from: File) -> Result<File, Trouble> {
        self.clear();
        let incoming = self.folder.join(INCOMING);
        let copied = fs::DirBuilder::new().mode(0o755).create(&incoming).and_then(|()| {
            let mut options = fs::OpenOptions::new();
            let mut file = options.read(true).write(true).create_new(true).mode(0o600).open(incoming.join("bundle"))?;
            io::copy(&mut from.take(BUNDLE_BYTES_MAX + 1), &mut file)?;
            file.rewind()?;
            Ok(file)
        });
        copied.map_err(|error| Trouble::of_io("the bundle cannot be copied", &error))
    }

    /// Checks a bundle and puts its version beside the others.
    pub(super) fn install(&self, file: &mut File, wanted: &Wanted, keys: &Path) -> Result<Release, Trouble> {
        let bundle = Bundle::check(file, &Keys::load(keys)?)?;
        let release = bundle.release;
        if release != wanted.release {
            let text = format!("version {} was wanted, and the file has {}", wanted.release.version, release.version);
            return Err(Trouble::new("update_not_offered", text));
        }
        match release.against(&self.current().unwrap_or_default()) {
            std::cmp::Ordering::Greater => {}
            std::cmp::Ordering::Less if wanted.allow_downgrade => {}
            std::cmp::Ordering::Less => return Err(Trouble::new("update_older", "the file has an older version")),
            std::cmp::Ordering::Equal => return Err(Trouble::new("update_same", "this version is already running")),
        }
        let (unpacked, place) = (self.folder.join(INCOMING).join("version"), self.folder.join(&release.version));
        bundle::unpack(&self.folder.join(INCOMING).join("bundle"), &unpacked)?;
        let moved =
            take_away(&place).and_then(|()| fs::rename(&unpacked, &place)).and_then(|()| sync_dir(&self.folder));
        moved.map_err(|error| Trouble::of_io("the new version cannot be put in its place", &error))?;
        relabel(&place);
        Ok(release)
    }

    /// Lets a link lead to a version.
    pub(super) fn point(&self, link: &str, version: &str) -> Result<(), Trouble> {
        let (link, beside) = (self.folder.join(link), self.folder.join(format!("{link}.new")));
        if fs::read_link(&link).is_ok_and(|leads| leads == Path::new(version)) {
            return Ok(());
        }
        let whole = self.has(version);
        let pointed = remove(&beside).and_then(|()| symlink(version, &beside)).and_then(|()| {
            if !whole {
                return Err(io::Error::other(format!("version {version} is not whole")));
            }
            fs::rename(&beside, &link)?;
            sync_dir(&self.folder)
        });
        pointed.map_err(|error| Trouble::of_io(&format!("{} cannot be changed", link.display()), &error))
    }

    /// Who may sign the next bundle is what a version says: that is how keys are replaced.
    pub(super) fn take_keys(&self, version: &str, list: &Path) -> Result<(), Trouble> {
        let text = read_text(&self.folder.join(version).join(KEYS)).ok().flatten().unwrap_or_default();
        if Keys::parse(&text).is_none() {
            return Err(Trouble::new("update_keys_missing", format!("version {version} has no usable list of keys")));
        }
        write_text(list, &text).map_err(|error| Trouble::of_io("the list of keys cannot be written", &error))
    }

    /// Removes all versions but these.
    pub(super) fn keep(&self, kept: &[&str]) {
        for entry in fs::read_dir(&self.folder).into_iter().flatten().flatten() {
            let name = entry.file_name();
            let is_version = name.to_str().is_some_and(|name| self.release(name).is_ok() && !kept.contains(&name));
            if is_version && entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                told(take_away(&entry.path()));
            }
        }
    }

    /// Removes what an update has left on its way.
    pub(super) fn clear(&self) {
        told(take_away(&self.folder.join(INCOMING)));
    }
}

fn told(removed: io::Result<()>) {
    if let Err(error) = removed {
        tracing::warn!(%error, "a folder of an update cannot be removed");
    }
}

fn take_away(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// With SELinux a service may only start what is labelled as a program; the label follows from the place.
fn relabel(folder: &Path) {
    let mut command = Command::new("restorecon");
    // Most machines have no such thing.
    drop(command.arg("-R").arg(folder).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).status());
}
