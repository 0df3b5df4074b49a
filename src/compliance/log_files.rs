//! Keeps the server's daily log files beyond `logging.files_max`, as hard links in `logs/kept/`. The logger removes old files at startup,
//! before the sign-in rules can be read.

use std::ffi::OsString;
use std::path::Path;
use std::{fs, io};

/// Links each log file of a data directory, and removes all links but today's and `days` more. Counting files needs no correct clock.
pub fn keep(data: &Path, days: u32) -> io::Result<()> {
    let (logs, kept) = (data.join("logs"), data.join("logs/kept"));
    fs::create_dir_all(&kept)?;
    let count = days as usize + 1;
    for name in list_newest_first(&logs)?.iter().take(count) {
        match fs::hard_link(logs.join(name), kept.join(name)) {
            Err(error) if error.kind() != io::ErrorKind::AlreadyExists => return Err(error),
            _ => {}
        }
    }
    list_newest_first(&kept)?.iter().skip(count).try_for_each(|name| fs::remove_file(kept.join(name)))
}

fn list_newest_first(dir: &Path) -> io::Result<Vec<OsString>> {
    let mut names = fs::read_dir(dir)?.map(|entry| Ok(entry?.file_name())).collect::<io::Result<Vec<_>>>()?;
    names.retain(|name| name.to_str().and_then(|name| name.strip_prefix("holdfast.")?.strip_suffix(".log")).is_some());
    names.sort_unstable_by(|one, other| other.cmp(one));
    Ok(names)
}
