//! Keeps a rollback possible where `holdfast update` does not switch versions: packages, `install.sh --user` and manual installations.
//! A file in the data directory has the command level of the previous version, until the update is accepted. A package writes the
//! version itself there before it is unpacked.

use std::io;
use std::path::Path;

use holdfast_base::ops::durable_file::write_private;
use holdfast_core::command::LEVEL;

use super::files;

const FILE: &str = "update-hold";
/// The command level of each minor version.
const LEVELS: [(&str, u32); 4] = [("0.1.", 4), ("0.2.", 5), ("0.3.", 6), ("0.4.", 7)];

fn level_of(version: &str) -> Option<u32> {
    LEVELS.iter().find(|(minor, _)| version.starts_with(minor)).map(|(_, level)| *level)
}

/// Holds the server in `data` at the level of `version` from its next start. `None`: that version can read all that this one writes.
///
/// # Errors
/// When the file cannot be written.
pub fn hold_for(data: &Path, version: &str) -> io::Result<Option<u32>> {
    let level = level_of(version).filter(|level| *level < LEVEL);
    if level.or_else(|| held_level(data)).is_none() {
        release(data)?;
    }
    level.map_or(Ok(()), |level| write_private(&data.join(FILE), format!("{level}\n").as_bytes())).map(|()| level)
}

pub(super) fn held_level(data: &Path) -> Option<u32> {
    let text = files::read_text(&data.join(FILE)).ok()??;
    text.trim().parse().ok().or_else(|| level_of(&text)).filter(|level| *level < LEVEL)
}

pub(super) fn release(data: &Path) -> io::Result<()> {
    files::remove(&data.join(FILE))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn installing_this_version_again_keeps_the_hold() {
        let (dir, own) = (tempfile::tempdir().unwrap(), env!("CARGO_PKG_VERSION"));
        assert_eq!(level_of(own), Some(LEVEL), "a new version belongs into LEVELS");
        assert_eq!([hold_for(dir.path(), "0.1.0").unwrap(), hold_for(dir.path(), own).unwrap()], [Some(4), None]);
        assert_eq!(held_level(dir.path()), Some(4));
        release(dir.path()).unwrap();
        assert_eq!(held_level(dir.path()), None);
    }
}
