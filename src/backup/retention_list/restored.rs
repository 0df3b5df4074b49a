//! What a restore tells its server about the lists that it has applied. It reads one target, and another may have a later list.

use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{Origin, OwnLists, RetentionList, folder};

const FILE: &str = "restored-lists.json";

#[derive(Serialize, Deserialize)]
pub(crate) struct Restored {
    /// The restore that began the restored history. That of any other server is left out: its erasures may be a test.
    predecessor: Option<u64>,
    /// The restore, epoch and index of each applied list.
    origins: Vec<(u64, u64, u64)>,
}

impl Restored {
    pub(crate) fn write(data: &Path, predecessor: Option<u64>, lists: &[RetentionList]) -> std::io::Result<()> {
        let origins = lists.iter().map(|list| (list.origin.restore, list.origin.epoch, list.origin.index)).collect();
        crate::scratch::write(&data.join("backup"), FILE, &Self { predecessor, origins })?;
        OwnLists::inherit(data, lists)
    }

    /// `None` on a node that has joined since, and after a restore by version 0.3.
    pub(crate) fn read(data: &Path) -> Option<Self> {
        crate::scratch::read(&data.join("backup"), FILE)
    }

    /// Whether a list at this position or a later one was applied.
    pub(crate) fn reaches(&self, origin: &Origin) -> bool {
        let at = (origin.epoch, origin.index);
        self.origins.iter().any(|&(restore, epoch, index)| restore == origin.restore && (epoch, index) >= at)
    }

    /// The folders in which the restored server's predecessors have stored lists.
    pub(crate) fn folders(self) -> impl Iterator<Item = String> {
        self.predecessor.map(Some).into_iter().chain([None]).map(folder)
    }
}
