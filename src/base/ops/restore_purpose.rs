//! What an admin said a restore is for. It is stored in the data directory, so no backup or snapshot carries it to another machine.

use std::io;
use std::path::Path;

use super::durable_file::write_private;

/// Exists in the data directory of a rehearsal.
pub const REHEARSAL_FILE: &str = "rehearsal";
/// Holds the ID of the restore that replaces the original server.
pub const REPLACEMENT_FILE: &str = "replacement";

/// Whether this data directory is a rehearsal. If the disk cannot tell, it counts as one.
#[must_use]
pub fn is_rehearsal(data: &Path) -> bool {
    data.join(REHEARSAL_FILE).try_exists().unwrap_or(true)
}

/// Whether an admin has said that the restore with this ID replaces the original server.
#[must_use]
pub fn is_replacement(data: &Path, restore_id: u64) -> bool {
    std::fs::read_to_string(data.join(REPLACEMENT_FILE)).is_ok_and(|text| text.trim().parse() == Ok(restore_id))
}

/// Records that the restore with this ID, the one in the state's `LastRestore` row, replaces the original server.
///
/// # Errors
/// When the disk refuses.
pub fn mark_replacement(data: &Path, restore_id: u64) -> io::Result<()> {
    write_private(&data.join(REPLACEMENT_FILE), format!("{restore_id}\n").as_bytes())
}
