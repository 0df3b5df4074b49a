//! Whether the server's user can reach its data. The doctor often runs as root, to whom everything is open.

use std::fs::{self, Metadata};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use holdfast_base::ops::check::Check;

use super::stopped::path_word;
use crate::update::{SERVICE_HOME, service_data};

const NAME: &str = "access";
/// The folders whose files a start opens.
const FOLDERS: [&str; 8] = ["", "blobs", "log", "state", "pair", "tls", "run", "logs"];

/// `None` if nothing is in the way.
pub(super) fn check(data: &Path) -> Option<Check> {
    // What root has copied or restored is root's, wholly or in part.
    let home = (data == service_data(Path::new("/"))).then(|| PathBuf::from(SERVICE_HOME));
    let marks = [data.join("node.toml"), data.to_owned(), data.join("log")].into_iter().chain(home);
    let owner = marks.filter_map(|path| fs::metadata(path).ok()).find(|file| file.uid() != 0);
    let entries =
        |folder: &&str| data.join(folder).read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
    let own = |path: &PathBuf| match path.parent() {
        Some(dir) if dir == data => is_opened_at_start(path),
        dir => dir != Some(&data.join("logs")) || path.extension().is_some_and(|kind| kind == "log"),
    };
    let paths = Vec::from_iter(FOLDERS.iter().flat_map(entries).filter(own).chain([data.to_owned()]));
    if let Some((path, to)) =
        paths.iter().find_map(|path| Some((path, path.read_link().ok().filter(|_| !path.exists())?)))
    {
        let found = format!("{} links to {}, which does not exist", path.display(), to.display());
        return Some(Check::fail(NAME, found, format!("Mount the disk that has {}.", to.display())));
    }
    let owner = owner?;
    // The user may have further groups, so a group's rights are taken to apply.
    let allows = |file: &Metadata, rights: u32| {
        let bits = if file.uid() == owner.uid() { file.mode() >> 6 } else { file.mode() | file.mode() >> 3 };
        bits & rights == rights
    };
    let is_closed = |path: &Path, rights| fs::metadata(path).is_ok_and(|file| !allows(&file, rights));
    let (real, user) = (data.canonicalize().ok()?, owner.uid());
    if let Some(parent) = real.ancestors().skip(1).find(|parent| is_closed(parent, 0o1)) {
        let advice = format!("Run `chmod o+x {}`, or move the data directory.", path_word(&parent.to_string_lossy()));
        return Some(Check::fail(NAME, format!("{} is closed to the server's user {user}", parent.display()), advice));
    }
    let is_only_read = |path: &Path| {
        path.extension().is_some_and(|kind| kind == "toml") || path.parent().is_some_and(|dir| dir.ends_with("tls"))
    };
    let closed = paths.iter().find(|path| is_closed(path, if is_only_read(path) { 0o4 } else { 0o6 }))?;
    let advice = format!(
        "Run `chown -R {user}:{} {1}` and `chmod -R u+rwX {1}`.",
        owner.gid(),
        path_word(&real.to_string_lossy())
    );
    Some(Check::fail(NAME, format!("{} is closed to the server's user {user}", closed.display()), advice))
}

/// An admin may keep other things in the data directory.
fn is_opened_at_start(path: &Path) -> bool {
    FOLDERS[1..]
        .iter()
        .chain(&["node.toml", "holdfast.toml", "snapshots", "backup", "search"])
        .any(|name| path.ends_with(name))
}
