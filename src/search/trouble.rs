//! Why the index stands still, written beside it: so the doctor knows, also where no server runs.

use std::path::Path;

use holdfast_base::ops::durable_file::{remove_durably, write_private};
use serde::{Deserialize, Serialize};

use crate::limits::SEARCH_BEHIND_SECONDS_MAX;

/// The file in the folder of the index.
const FILE: &str = "trouble";

/// Why the index stands still.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trouble {
    /// Since when, in Unix milliseconds.
    pub since_ms: u64,
    /// Why, for people.
    pub why: String,
}

impl Trouble {
    /// What stands in the way of the index in this data directory, if it has done so for long.
    pub fn read(data: &Path, now_ms: u64) -> Option<Self> {
        let text = std::fs::read(data.join("search").join(FILE)).ok()?;
        let trouble: Self = serde_json::from_slice(&text).ok()?;
        (trouble.since_ms + SEARCH_BEHIND_SECONDS_MAX * 1_000 <= now_ms).then_some(trouble)
    }

    /// Writes it down, or that there is none any more. A disk that takes not even this has told the doctor already.
    pub(super) fn write(folder: &Path, trouble: Option<&Self>) {
        let path = folder.join(FILE);
        let written = match trouble {
            Some(trouble) => write_private(&path, &serde_json::to_vec(trouble).unwrap_or_default()),
            None => remove_durably(&path),
        };
        if let Err(error) = written {
            tracing::debug!(%error, "the doctor cannot be told of the search index");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_doctor_hears_of_what_lasts() {
        let dir = tempfile::tempdir().unwrap();
        let folder = dir.path().join("search");
        std::fs::create_dir(&folder).unwrap();
        let trouble = Trouble { since_ms: 5_000, why: "no room".to_owned() };
        Trouble::write(&folder, Some(&trouble));
        let late = 5_000 + SEARCH_BEHIND_SECONDS_MAX * 1_000;
        assert_eq!((Trouble::read(dir.path(), late - 1), Trouble::read(dir.path(), late)), (None, Some(trouble)));
        Trouble::write(&folder, None);
        assert_eq!(Trouble::read(dir.path(), late), None);
    }
}
