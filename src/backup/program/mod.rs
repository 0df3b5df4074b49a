//! The program itself and a short note beside the backups in a folder: whoever has nothing but the disk can restore from it. Both are
//! no part of any backup; no manifest names them, and no clean-up looks at them.
//!
//! Must never take the room that backups need, nor replace what somebody else has put there.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use super::error::BackupError;
use super::repository::Place;

/// The program, in the folder of the backups.
const PROGRAM: &str = "holdfast";
/// The note beside it, in English and Chinese. It is written last: while it is there, the program is whole.
const NOTE: &str = "README.txt";
const TEXT: &str = include_str!("README.txt");
/// The architecture that the program runs on, as the note names it.
const ARCHITECTURE: &str = if cfg!(target_arch = "x86_64") { "x86-64" } else { std::env::consts::ARCH };
/// What the note begins with, before its version.
const BEGINS: &str = "Holdfast ";
/// Bytes of a note that is read back.
const NOTE_BYTES_MAX: usize = 64 << 10;
/// The largest program that is copied: well over the limit of a release. A debug build fits only without its symbols.
const PROGRAM_BYTES_MAX: u64 = 208 << 20;
/// So many times its size must be free: it never takes the room of the next backups.
const ROOM: u64 = 8;

/// Leaves the running program in `folder`, where the backups of `place` are, unless this version or a newer one is there. Whether it
/// did.
///
/// # Errors
/// [`BackupError`]; the backups are as they were.
pub(super) fn leave(place: &dyn Place, folder: &Path) -> Result<bool, BackupError> {
    // Also when the file that it was started from was replaced since.
    leave_as(place, folder, (Path::new("/proc/self/exe"), env!("CARGO_PKG_VERSION")))
}

fn leave_as(place: &dyn Place, folder: &Path, (program, version): (&Path, &str)) -> Result<bool, BackupError> {
    let mut file = File::open(program).map_err(BackupError::io("open", program))?;
    let bytes = file.metadata().map_err(BackupError::io("look up", program))?.len();
    let note = TEXT.replace("VERSION", version).replace("ARCHITECTURE", ARCHITECTURE);
    if bytes > PROGRAM_BYTES_MAX || !is_wanted(place, (&note, version), bytes)? {
        return Ok(false);
    }
    if place.room().is_some_and(|room| room / ROOM < bytes) {
        return Ok(false);
    }
    place.put(PROGRAM, &mut file)?;
    // A disk without permissions runs it anyway, or has to be copied from, as the note says.
    let _ = fs::set_permissions(folder.join(PROGRAM), Permissions::from_mode(0o755));
    place.put(NOTE, &mut note.as_bytes())?;
    place.settle()?;
    Ok(true)
}

/// Whether the program is missing there, or an older one of ours.
fn is_wanted(place: &dyn Place, (note, version): (&str, &str), bytes: u64) -> Result<bool, BackupError> {
    let there = place.size(PROGRAM)?;
    if place.size(NOTE)?.is_none() {
        // One of the same size was left by a run that was ended before the note; any other is somebody else's.
        return Ok(there.is_none_or(|there| there == bytes));
    }
    let known = match place.read(NOTE, NOTE_BYTES_MAX) {
        Ok(known) => String::from_utf8_lossy(&known).into_owned(),
        Err(super::target::TargetError::TooLarge { .. }) => return Ok(false),
        Err(error) => return Err(error.into()),
    };
    if known == note {
        return Ok(there != Some(bytes));
    }
    let older = known.strip_prefix(BEGINS).and_then(|rest| rest.split([':', ' ']).next());
    Ok(older.is_some_and(|older| numbers(older) < numbers(version)))
}

/// The numbers of a version, to be compared.
fn numbers(version: &str) -> Vec<u64> {
    version.split(['.', '-', '+']).map_while(|number| number.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::target::Target;

    #[test]
    fn the_program_is_left_once_for_each_version_and_nothing_of_others_is_touched() {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let _entered = runtime.enter();
        let dir = tempfile::tempdir().unwrap();
        let (folder, old, new) = (dir.path().join("usb"), dir.path().join("old"), dir.path().join("new"));
        fs::create_dir(&folder).unwrap();
        fs::write(&old, "an old program").unwrap();
        fs::write(&new, "a new one").unwrap();
        let target = Target::directory(&folder).unwrap();
        let leave = |program: &Path, version: &str| leave_as(&target, &folder, (program, version)).unwrap();
        assert!(leave(&old, "0.9.2") && !leave(&old, "0.9.2"), "once");
        assert!(leave(&new, "0.10.0") && !leave(&old, "0.9.2"), "never an older one");
        assert_eq!(fs::read_to_string(folder.join(PROGRAM)).unwrap(), "a new one");
        assert_eq!(fs::metadata(folder.join(PROGRAM)).unwrap().permissions().mode() & 0o777, 0o755);
        let note = fs::read_to_string(folder.join(NOTE)).unwrap();
        assert!(note.starts_with("Holdfast 0.10.0: ") && note.contains("磐信 0.10.0"), "{note}");
        assert_eq!(note.matches(ARCHITECTURE).count(), 2, "in both languages: {note}");
        fs::write(folder.join(PROGRAM), "half").unwrap();
        assert!(leave(&new, "0.10.0"), "damaged");
        fs::write(folder.join(NOTE), "my holiday photos").unwrap();
        assert!(!leave(&new, "9.0.0"), "somebody else's note");
        fs::remove_file(folder.join(NOTE)).unwrap();
        fs::write(folder.join(PROGRAM), "somebody else's program").unwrap();
        assert!(!leave(&new, "9.0.0"), "somebody else's program");
    }
}
