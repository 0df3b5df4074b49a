//! The state of a stopped node at an earlier record of its log. Must never change the log, the snapshots, or a state that is further on.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use holdfast_core::machine::Machine;

use super::store::MemoryStore;
use super::{Applied, Options, Projection, ProjectionError, snapshot};
use crate::limits::REPLAY_REPORT_RECORDS;
use crate::oplog::{Met, survivors};

fn clear(scratch: Option<&Path>) -> Result<(), ProjectionError> {
    let Some(state) = scratch.map(|dir| dir.join("state")).filter(|state| state.exists()) else { return Ok(()) };
    std::fs::remove_dir_all(&state).map_err(|error| ProjectionError::io("remove", &state, &error))
}

impl Projection {
    /// The state after the record `index`. It is the stored state if that is not further on; otherwise it is built in `scratch/state`, or
    /// without `scratch` in memory. `None`: the log is trimmed or damaged between `index` and every state or snapshot before it.
    ///
    /// # Errors
    /// [`ProjectionError`] when the disk refuses.
    pub fn open_at(
        data: &Path,
        cluster: [u8; 16],
        index: u64,
        scratch: Option<&Path>,
    ) -> Result<Option<Self>, ProjectionError> {
        // A failing store shows in the calls themselves.
        let options = |dir: &Path| Options::new(dir, cluster, Arc::new(|_| {}));
        clear(scratch)?;
        if scratch.is_some()
            && let Ok(stored) = Self::open(&options(data))
            && stored.projection.advance(data, index)?
        {
            return Ok(Some(stored.projection));
        }
        Self::rebuild_at(data, cluster, index, snapshot::list_snapshots(&data.join("snapshots"))?, scratch)
    }

    /// The same without the stored state, from one of these snapshots or from nothing.
    pub(crate) fn rebuild_at(
        data: &Path,
        cluster: [u8; 16],
        index: u64,
        mut snapshots: Vec<PathBuf>,
        scratch: Option<&Path>,
    ) -> Result<Option<Self>, ProjectionError> {
        let options = |dir: &Path| Options::new(dir, cluster, Arc::new(|_| {}));
        snapshots.retain(|dir| snapshot::read_manifest(dir).is_ok_and(|manifest| manifest.index <= index));
        for base in snapshots.iter().rev().map(Some).chain([None]) {
            clear(scratch)?;
            let opened = match (scratch, base) {
                (Some(scratch), Some(base)) => Self::open_from_snapshot(&options(scratch), base),
                (Some(scratch), None) => Self::open(&options(scratch)),
                (None, _) => {
                    let (store, options) = (MemoryStore::default(), options(data));
                    let loaded = base.map(|base| snapshot::load(&store, base, &options)).transpose();
                    loaded.and_then(|_| Self::open_on(Box::new(store), &options))
                }
            };
            match opened {
                Ok(opened) => return Ok(opened.projection.advance(data, index)?.then_some(opened.projection)),
                Err(error @ (ProjectionError::Io { .. } | ProjectionError::Store { .. })) => return Err(error),
                Err(error) => tracing::warn!(%error, "a snapshot is not usable"),
            }
        }
        Ok(None)
    }

    /// Applies the log up to `last`. Returns whether the state is then at that record.
    fn advance(&self, data: &Path, last: u64) -> Result<bool, ProjectionError> {
        let (first, mut machine) = (self.applied().index + 1, Machine::default());
        let readable = survivors(&data.join("log"), first).into_iter().flatten().map_while(Result::ok);
        let records = readable.filter_map(|met| if let Met::Record(entry) = met { Some(entry) } else { None });
        for (index, entry) in (first..=last).zip(records).take_while(|(index, entry)| entry.index == *index) {
            let applied =
                machine.apply(&entry, self).inspect_err(|error| tracing::error!(%error, "cannot replay the log"));
            let Ok(applied) = applied else { break };
            self.commit(Applied { index, epoch: entry.epoch }, &applied.writes)?;
            if index.is_multiple_of(REPLAY_REPORT_RECORDS) {
                tracing::info!(index, of = last, "replaying the log up to the fork");
            }
        }
        Ok(self.applied().index == last)
    }
}
