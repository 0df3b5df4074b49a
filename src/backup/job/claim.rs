//! Shows a run on the target while it writes, because a machine and its clone give their parts the same names. Each stores its claim
//! before it looks for others, so at least one sees the other. Must never make a run wait or fail.

use holdfast_base::ops::durable_file::write_private;

use super::Source;
use crate::repository::Place;

const FOLDER: &str = "writers";
/// In the scratch folder: the path of this node's last claim, which a killed run leaves behind.
const LAST: &str = "claim";

/// A claim on the target. Dropping it removes it.
pub(super) struct Claim<'a> {
    place: &'a dyn Place,
    path: String,
    /// Another machine with this node's number is writing to the same history, or was killed while it did.
    pub(super) has_rival: bool,
}

impl<'a> Claim<'a> {
    /// `None` if the target does not take it; the run then meets the same error. `history` is its folder.
    pub(super) fn store(source: &Source, place: &'a dyn Place, history: Option<&str>) -> Option<Self> {
        let cluster = data_encoding::HEXLOWER.encode(&source.facts.cluster[..4]);
        let stem = format!("{FOLDER}/{cluster}-{}-{}-", source.facts.node, history.unwrap_or("root"));
        let (path, file) = (format!("{stem}{}", uuid::Uuid::new_v4().simple()), source.scratch.join(LAST));
        if let Ok(last) = std::fs::read_to_string(&file)
            && last.starts_with(FOLDER)
            && place.size(&last).ok()?.is_some()
        {
            place.remove(&last).ok()?;
        }
        write_private(&file, path.as_bytes()).ok()?;
        place.put(&path, &mut &b"\n"[..]).ok()?;
        let mut claim = Self { place, path, has_rival: false };
        for other in place.list(FOLDER).ok()?.iter().filter(|other| other.path.starts_with(&stem)) {
            if other.path != claim.path {
                claim.has_rival = true;
                // This node leaves the history, so the claim has served.
                drop(place.remove(&other.path));
            }
        }
        Some(claim)
    }
}

impl Drop for Claim<'_> {
    fn drop(&mut self) {
        // If it stays, the next run removes it.
        drop(self.place.remove(&self.path));
    }
}
