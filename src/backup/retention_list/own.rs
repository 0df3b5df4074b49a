//! Remembers the retention lists that this node's state has had. Once the log is trimmed, nothing else tells an older list of this
//! history from a lost one. The file is rolled back with the state, so it never has a list that a rollback has lost.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::RetentionList;
use crate::limits::RETENTION_LISTS_REMEMBERED_MAX;

const FILE: &str = "own-lists.json";
/// The hexadecimal digits of a digest that are kept.
const DIGITS: usize = 16;

/// What the node that stored a list remembered. It is behind the list's subjects, and not part of its digest.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Known {
    #[prost(string, repeated, tag = "4")]
    digests: Vec<String>,
}

pub(crate) struct OwnLists {
    folder: PathBuf,
    /// The oldest first.
    digests: Vec<String>,
    is_stored: bool,
}

fn short(digest: &str) -> &str {
    digest.get(..DIGITS).unwrap_or(digest)
}

impl OwnLists {
    pub(crate) fn read(data: &Path) -> Self {
        let folder = data.join("backup");
        Self { digests: crate::scratch::read(&folder, FILE).unwrap_or_default(), folder, is_stored: true }
    }

    /// Gives a restored data directory the memory of the servers whose lists it has applied.
    pub(super) fn inherit(data: &Path, lists: &[RetentionList]) -> std::io::Result<()> {
        let mut seen = HashSet::new();
        let all = lists.iter().flat_map(|list| &list.known.digests);
        crate::scratch::write(&data.join("backup"), FILE, &Vec::from_iter(all.filter(|digest| seen.insert(*digest))))
    }

    pub(crate) fn known(&self) -> Known {
        Known { digests: self.digests.clone() }
    }

    pub(crate) fn contains(&self, digest: &str) -> bool {
        self.digests.iter().rev().any(|known| known == short(digest))
    }

    /// Returns whether the file has it.
    pub(crate) fn add(&mut self, digest: &str) -> bool {
        if !self.contains(digest) {
            self.digests.push(short(digest).to_owned());
            self.digests.drain(..self.digests.len().saturating_sub(RETENTION_LISTS_REMEMBERED_MAX));
            self.is_stored = false;
        }
        self.is_stored = self.is_stored || crate::scratch::write(&self.folder, FILE, &self.digests).is_ok();
        self.is_stored
    }
}
