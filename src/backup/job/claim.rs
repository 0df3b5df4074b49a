//! Shows a run on the target while it writes, because a machine and its clone give their parts the same names. Each stores its claim
//! before it looks for others, so at least one sees the other. Must never make a run wait or fail.

use std::path::PathBuf;

use holdfast_base::ops::durable_file::{create_private_dir, write_private};

use super::Source;
use crate::repository::Place;

const FOLDER: &str = "writers";
/// In the scratch folder: an empty file for each claim of this node that may still be on a disk.
const OWN: &str = "claims";

/// A claim on the target. Dropping it removes it.
pub(super) struct Claim<'a> {
    place: &'a dyn Place,
    path: String,
    note: PathBuf,
    /// Another machine with this node's number is writing to the same history, or was killed while it did.
    pub(super) has_rival: bool,
}

impl<'a> Claim<'a> {
    /// `None` if the target does not take it; the run then meets the same error. `history` is its folder.
    pub(super) fn store(source: &Source, place: &'a dyn Place, history: Option<&str>) -> Option<Self> {
        let cluster = data_encoding::HEXLOWER.encode(&source.facts.cluster[..4]);
        let stem = format!("{FOLDER}/{cluster}-{}-{}-", source.facts.node, history.unwrap_or("root"));
        let (id, own) = (uuid::Uuid::new_v4().simple().to_string(), source.scratch.join(OWN));
        create_private_dir(&own).and_then(|()| write_private(&own.join(&id), b"")).ok()?;
        let mut claim = Self { place, path: format!("{stem}{id}"), note: own.join(id), has_rival: false };
        place.put(&claim.path, &mut &b"\n"[..]).ok()?;
        for other in place.list(FOLDER).ok()?.iter().filter(|other| other.path != claim.path) {
            let note = own.join(other.path.rsplit(['-', '/']).next().unwrap_or_default());
            let is_rival = !note.is_file() && other.path.starts_with(&stem);
            claim.has_rival |= is_rival;
            // This node leaves a rival's history, so that claim has served too.
            if (is_rival || note.is_file()) && place.remove(&other.path).is_ok() {
                drop(std::fs::remove_file(note));
            }
        }
        Some(claim)
    }
}

impl Drop for Claim<'_> {
    fn drop(&mut self) {
        // If it stays, the next run removes it.
        if self.place.remove(&self.path).is_ok() {
            drop(std::fs::remove_file(&self.note));
        }
    }
}
