//! The guard that data passes before it is discarded, and the quarantine for data that cannot pass it.
//!
//! `quarantine/unmerged-*/` holds what may exist nowhere else. Each such directory raises an alarm until an admin moves it away.

use std::path::{Path, PathBuf};
use std::{fs, io};

use holdfast_base::ops::durable_file::{create_private_dir, sync_dir, write_private};

const PREFIX: &str = "unmerged-";
const REASON: &str = "reason.txt";

/// Why data may be discarded. The caller establishes it at the time of the act.
#[derive(Clone, Copy, Debug)]
pub enum Evidence<'a> {
    /// All of it was compared with other copies, and this many records or files have no verified one.
    Compared {
        /// The count.
        without_copy: u64,
    },
    /// It was written to this path in quarantine.
    Quarantined(&'a Path),
    /// An admin has accepted the loss of this many records or files.
    Forced {
        /// The count.
        lost: u64,
    },
}

/// The data may be the last copy, and must stay.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastCopy(&'static str);

impl std::fmt::Display for LastCopy {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} may be the last copy, and is kept", self.0)
    }
}

impl std::error::Error for LastCopy {}

/// Decides whether `what` may be discarded.
///
/// # Errors
/// [`LastCopy`] if the evidence does not cover all of it.
pub fn guard(what: &'static str, evidence: Evidence<'_>) -> Result<(), LastCopy> {
    match evidence {
        Evidence::Compared { without_copy: 0 } => Ok(()),
        Evidence::Quarantined(path) if path.exists() => Ok(()),
        Evidence::Forced { lost } => {
            tracing::warn!(lost, "{what} is given up by an admin's order");
            Ok(())
        }
        Evidence::Compared { .. } | Evidence::Quarantined(_) => Err(LastCopy(what)),
    }
}

/// Data in quarantine that was not merged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unmerged {
    /// Its directory.
    pub dir: PathBuf,
    /// The name that it was quarantined under.
    pub name: String,
    /// Why it is there.
    pub reason: String,
}

impl Unmerged {
    /// Adds a clause to the stored reason, unless it is there.
    ///
    /// # Errors
    /// When the directory is gone, or the disk refuses.
    pub fn add_note(&self, note: &str) -> io::Result<()> {
        let path = self.dir.join(REASON);
        let reason = fs::read_to_string(&path)?;
        if reason.contains(note) {
            Ok(())
        } else {
            write_private(&path, format!("{}; {note}\n", reason.trim()).as_bytes())
        }
    }
}

/// Creates the directory that [`quarantine`] uses for this name.
pub(crate) fn create_directory(data: &Path, name: &str) -> io::Result<PathBuf> {
    let dir = data.join("quarantine").join(format!("{PREFIX}{name}"));
    create_private_dir(&dir).map(|()| dir)
}

/// Moves those of these directories that are not empty into quarantine, and gives their new parent. Can be repeated after a crash.
///
/// # Errors
/// When the disk refuses.
pub fn quarantine(data: &Path, name: &str, reason: &str, sources: &[PathBuf]) -> io::Result<PathBuf> {
    let (root, dir) = (data.join("quarantine"), create_directory(data, name)?);
    write_private(&dir.join(REASON), format!("{reason}\n").as_bytes())?;
    sync_dir(&root).and_then(|()| sync_dir(data))?;
    for source in sources {
        if !source.try_exists()? || fs::read_dir(source)?.next().is_none() {
            continue;
        }
        let mut target = dir.join(source.file_name().unwrap_or_default());
        while target.exists() {
            target.as_mut_os_string().push("+");
        }
        fs::rename(source, target)?;
        sync_dir(&dir).and_then(|()| sync_dir(source.parent().unwrap_or(data)))?;
    }
    tracing::error!(directory = %dir.display(), "data was quarantined: {reason}");
    Ok(dir)
}

/// Everything that [`quarantine`] holds, by name.
///
/// # Errors
/// When the directory cannot be read.
pub fn unmerged(data: &Path) -> io::Result<Vec<Unmerged>> {
    let list = match fs::read_dir(data.join("quarantine")) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        list => list?,
    };
    let mut found = Vec::new();
    for item in list {
        let (dir, name) = item.map(|item| (item.path(), item.file_name()))?;
        if let Some(name) = name.to_string_lossy().strip_prefix(PREFIX).filter(|_| dir.is_dir()) {
            let reason = fs::read_to_string(dir.join(REASON)).unwrap_or_default().trim().to_owned();
            found.push(Unmerged { dir, name: name.to_owned(), reason });
        }
    }
    found.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quarantine_overwrites_nothing_and_the_guard_looks_for_it() {
        let data = tempfile::tempdir().unwrap();
        let log = data.path().join("log");
        for text in ["first", "second"] {
            fs::create_dir(&log).unwrap();
            fs::write(log.join("segment"), text).unwrap();
            quarantine(data.path(), "7", "why", &[log.clone(), data.path().join("absent")]).unwrap();
        }
        let [kept] = &unmerged(data.path()).unwrap()[..] else { panic!("one directory") };
        let texts = ["log", "log+"].map(|name| fs::read_to_string(kept.dir.join(name).join("segment")).unwrap());
        assert_eq!((texts, kept.reason.as_str()), (["first", "second"].map(String::from), "why"));
        assert!(guard("it", Evidence::Quarantined(&kept.dir)).is_ok());
        assert!(guard("it", Evidence::Quarantined(&log)).is_err());
        assert!(guard("it", Evidence::Compared { without_copy: 1 }).is_err());
    }
}
