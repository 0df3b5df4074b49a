//! Drives sled's garbage collection from our writes, so that an idle store writes nothing. `DESIGN.md` explains why its own thread is off.

use std::fs::File;

use crate::limits::STATE_COLLECT_WRITES_PER_ENTRY;

/// sled moves one page out of a sparse segment whenever it consolidates another, which it does on every tenth write to a page.
/// That is the only way to request it.
pub(super) struct Collector {
    /// A tree with one tiny entry: the cheapest page to write.
    tree: sled::Tree,
    counter: u8,
    peak_bytes: u64,
}

impl Collector {
    pub(super) fn open(db: &sled::Db) -> sled::Result<Self> {
        Ok(Self { tree: db.open_tree("collector")?, counter: 0, peak_bytes: 0 })
    }

    /// Collects the garbage that writing this many entries leaves in `file`.
    pub(super) fn collect(&mut self, file: &File, entries: usize) -> sled::Result<()> {
        let bytes = file.metadata()?.len();
        self.peak_bytes = self.peak_bytes.max(bytes);
        // Towards half its peak size, sled starts to move full segments in a circle.
        if bytes < self.peak_bytes / 4 * 3 {
            return Ok(());
        }
        for _ in 0..entries * STATE_COLLECT_WRITES_PER_ENTRY {
            // sled skips a write that changes nothing.
            self.counter = self.counter.wrapping_add(1);
            self.tree.insert([0], &[self.counter])?;
        }
        Ok(())
    }
}
