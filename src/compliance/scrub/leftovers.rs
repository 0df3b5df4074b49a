//! Finds the folders that may hold removed text and that a scrub must not delete.

use std::path::Path;
use std::time::{Duration, SystemTime};

/// The names of folders that restores, upgrades and rebuilds leave, inside the data directory or after its name and a dot.
const SET_ASIDE: [&str; 6] =
    ["before-restore-", "before-upgrade", "failed-upgrade", "unused-", "state.damaged-", "quarantine"];
/// What other jobs keep in the data directory until they end.
const IN_USE: [&str; 7] =
    ["blobs/repeats", "import/archive", "import/scratch", "bootstrap", "scratch", "restored", "restored.restoring"];

/// The paths of the folders that were set aside in or next to a data directory.
#[must_use]
pub fn set_aside(data: &Path) -> Vec<String> {
    let data = std::path::absolute(data).unwrap_or_default();
    let beside = format!("{}.", data.file_name().unwrap_or_default().to_string_lossy());
    let mut found = [folders(&data, ""), folders(data.parent().unwrap_or(&data), &beside)].concat();
    found.sort();
    found
}

fn folders(parent: &Path, prefix: &str) -> Vec<String> {
    let is_set_aside = |entry: &std::fs::DirEntry| {
        let name = entry.file_name();
        let rest = name.to_str().and_then(|name| name.strip_prefix(prefix));
        rest.is_some_and(|rest| SET_ASIDE.iter().any(|start| rest.starts_with(start)))
            && entry.path().read_dir().map_or(true, |mut entries| entries.next().is_some())
    };
    let entries = parent.read_dir().into_iter().flatten().flatten();
    entries.filter(is_set_aside).map(|entry| entry.path().display().to_string()).collect()
}

/// The paths at which other jobs have files from before this time.
pub(super) fn in_use(data: &Path, before_ms: u64) -> Vec<String> {
    let before = SystemTime::UNIX_EPOCH + Duration::from_millis(before_ms);
    let paths = IN_USE.iter().map(|name| data.join(name));
    paths.filter(|path| has_older_file(path, before)).map(|path| path.display().to_string()).collect()
}

fn has_older_file(path: &Path, before: SystemTime) -> bool {
    match path.read_dir() {
        Ok(entries) => entries.flatten().any(|entry| has_older_file(&entry.path(), before)),
        Err(_) => path.metadata().and_then(|file| file.modified()).is_ok_and(|at| at <= before),
    }
}
