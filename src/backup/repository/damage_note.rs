//! How a check without the server tells the server of damage. The note is not signed, so it only makes the server verify the target.

use holdfast_base::clock::now_ms;

use super::{Place, Repository};
use crate::target::TargetError;

/// Has the time of the check, in Unix milliseconds. In no folder, which the check would create as another user.
const FILE: &str = "damaged.txt";
const BYTES_MAX: usize = 64;

impl Repository {
    /// Notes that a reader of the backups has found damage, so that the server's next backup reuses no damaged file.
    ///
    /// # Errors
    /// [`TargetError`] if the target cannot be written.
    pub fn note_damage(&self) -> Result<(), TargetError> {
        self.place().put(FILE, &mut format!("{}\n", now_ms()).as_bytes())?;
        self.place().settle()
    }
}

/// The time in the note. For one that cannot be read, its length stands in.
pub(super) fn read(place: &dyn Place) -> Result<Option<u64>, TargetError> {
    let Some(size) = place.size(FILE)? else { return Ok(None) };
    let bytes = place.read(FILE, BYTES_MAX).unwrap_or_default();
    Ok(Some(String::from_utf8_lossy(&bytes).trim().parse().unwrap_or(size)))
}
