//! What becomes of the old log and state when a snapshot replaces them. Must never merge a tail against any state but the one at its
//! proven fork, and never discard a record that the snapshot's history is not proven to have.

use std::path::PathBuf;

use holdfast_base::ops::durable_file::{create_private_dir, write_private};
use holdfast_core::entry::Entry;
use holdfast_core::keys::Key;
use holdfast_core::view::ViewExt as _;
use holdfast_core::{merge, rows};
use holdfast_store::last_copy::{self, Evidence};
use holdfast_store::node::{applied_on_disk, forget_watermark};
use holdfast_store::oplog::{Ancestry, Lineage, LogError, LogReader, LogWriter};
use holdfast_store::projection::Projection;
use serde::{Deserialize, Serialize};

use crate::quarantine::{self, Tail};
use crate::rejoin::{BootstrapReady, Place, RejoinError, archive, failed, read_json, write_json};
use crate::settings::SettingsCache;

/// The decision about the old data. It is stored before anything is moved, so that a crash does not change it.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Verdict {
    /// The snapshot has every record that may have been acknowledged.
    Contained,
    /// The old log has all of the snapshot and more, so it stays.
    Ahead,
    /// The records from the fork on are in this archive, and will be merged.
    Merge { archive: PathBuf, records: u64 },
    /// The old log, state and snapshots go into quarantine.
    Quarantine { name: String, reason: String },
}

impl Verdict {
    /// Compares the old log with the received snapshot, and prepares the merge of its tail if that is safe.
    pub(crate) fn reach(place: &Place, ready: BootstrapReady) -> Result<Self, RejoinError> {
        if let Some(verdict) = read_json(&place.bootstrap_verdict())? {
            return Ok(verdict);
        }
        let verdict = Self::compare(place, ready)?;
        write_json(&place.bootstrap_verdict(), &verdict).map_err(failed)?;
        Ok(verdict)
    }

    fn compare(place: &Place, ready: BootstrapReady) -> Result<Self, RejoinError> {
        let log = match open_log(place) {
            Err(error @ LogError::Corrupt { .. }) => {
                withdraw_tails_after(place, 0)?;
                let reason = format!("the old log cannot be compared with the new history: {error}");
                return Ok(Self::Quarantine { name: format!("before-{}", ready.index), reason });
            }
            opened => opened.map_err(failed)?,
        };
        let (other, end) = (Lineage::load(&place.bootstrap().join("log")), log.last_position());
        let keep = |from: u64, why: &str| Self::Quarantine {
            name: format!("{from}-{}", end.index),
            reason: format!("records {from} to {} of the old log may exist nowhere else: {why}", end.index),
        };
        let is_uncommitted = |from: u64| ready.committed.is_some_and(|committed| from > committed);
        let ancestry = log.ancestry(&other);
        if let Ancestry::Fork(from) | Ancestry::Unknown(from) = ancestry {
            withdraw_tails_after(place, from)?;
        }
        Ok(match ancestry {
            Ancestry::Contained => Self::Contained,
            Ancestry::Ahead => Self::Ahead,
            Ancestry::Fork(from) | Ancestry::Unknown(from) if is_uncommitted(from) => Self::Contained,
            Ancestry::Unknown(from) => keep(from, "it cannot be proven where the two histories parted"),
            Ancestry::Fork(fork) if ready.committed.is_some() && other.end_of(end.epoch) >= Some(fork) => {
                keep(fork, "records of the other history were appended to them")
            }
            Ancestry::Fork(fork) => match prepare_merge(place, fork) {
                Ok(Some(tail)) if fork + tail.records > end.index => {
                    Self::Merge { archive: tail.archive(), records: tail.records }
                }
                Ok(Some(tail)) => keep(fork + tail.records, "the log is damaged there"),
                Ok(None) => keep(fork, "the log is trimmed or damaged, so the state at the fork cannot be rebuilt"),
                Err(error) => keep(fork, &error.to_string()),
            },
        })
    }

    /// Quarantines what must be kept, and checks that the rest may be discarded. Gives what an admin should know.
    pub(crate) fn clear_the_way(&self, place: &Place) -> Result<Option<String>, RejoinError> {
        let guard = |evidence| last_copy::guard("the old log", evidence).map_err(failed);
        if !matches!(self, Self::Contained) {
            forget_watermark(&place.data.join("pair")).map_err(failed)?;
        }
        let unplanned = quarantine::without_items(&place.data).map_err(failed)?;
        let mut sources: Vec<PathBuf> = unplanned.into_iter().map(|tail| tail.dir).collect();
        if let Self::Quarantine { name, reason } = self {
            sources.extend(["log", "state", "snapshots"].map(|name| place.data.join(name)));
            let dir = last_copy::quarantine(&place.data, name, reason, &sources).map_err(failed)?;
            return last_copy::guard("the old log", Evidence::Quarantined(&dir)).map(|()| None).map_err(failed);
        }
        if !sources.is_empty() {
            let reason = "an earlier rejoin archived these records, and was interrupted before it could merge them";
            last_copy::quarantine(&place.data, "tails", reason, &sources).map_err(failed)?;
        }
        match self {
            Self::Merge { archive, records } => {
                guard(Evidence::Quarantined(archive))?;
                Ok(Some(format!(
                    "{records} records of the old log were moved to {} and are resubmitted",
                    archive.display()
                )))
            }
            _ => guard(Evidence::Compared { without_copy: (!matches!(self, Self::Contained)).into() }).map(|()| None),
        }
    }
}

/// The history is being replaced from `fork` on. Quarantines earlier tails that still wait to be merged and were planned on a later state.
pub(crate) fn withdraw_tails_after(place: &Place, fork: u64) -> Result<(), RejoinError> {
    let waiting = quarantine::unsalvaged(&place.data).map_err(failed)?;
    let outdated: Vec<PathBuf> = waiting.into_iter().filter(|tail| tail.fork > fork).map(|tail| tail.dir).collect();
    if !outdated.is_empty() {
        let reason = "the history was replaced again before these records were merged";
        last_copy::quarantine(&place.data, &format!("after-{fork}"), reason, &outdated).map_err(failed)?;
    }
    Ok(())
}

pub(crate) fn open_log(place: &Place) -> Result<LogReader, LogError> {
    let opened = match LogWriter::open(place.log_options()) {
        Err(LogError::Corrupt { .. }) => {
            LogWriter::open_behind_damage(place.log_options(), applied_on_disk(&place.data, place.cluster))
        }
        opened => opened,
    };
    Ok(opened?.0.reader())
}

/// Archives the tail, and plans the merge of its part before any damage. `None`: there is no such part, or no state at the fork.
fn prepare_merge(place: &Place, fork: u64) -> Result<Option<Tail>, RejoinError> {
    let Some(state) = state_before(place, fork)? else { return Ok(None) };
    let Some(tail) = archive(place, fork)?.into_iter().find(|tail| tail.fork == fork) else { return Ok(None) };
    plan_merge(place, &state, std::slice::from_ref(&tail))?;
    Ok(Some(tail))
}

/// This node's own state at the record before `fork`, if it can be rebuilt.
pub(crate) fn state_before(place: &Place, fork: u64) -> Result<Option<Projection>, RejoinError> {
    let scratch = place.fork_scratch();
    create_private_dir(&scratch).map_err(failed)?;
    let on_disk = place.segment_bytes().is_none().then_some(scratch.as_path());
    Projection::open_at(&place.data, place.cluster, fork - 1, on_disk).map_err(failed)
}

/// Stores what to resubmit of the pieces of a tail that follows `state`. Records that cannot be placed after a gap raise an alarm.
pub(crate) fn plan_merge(place: &Place, state: &Projection, pieces: &[Tail]) -> Result<(), RejoinError> {
    let (Some((first, later)), Some(last)) = (pieces.split_first(), pieces.last()) else { return Ok(()) };
    let entries = pieces.iter().flat_map(Tail::entries).collect::<Result<Vec<Entry>, _>>().map_err(failed)?;
    let plan = merge::plan(state, state.applied().index + 1, &entries).map_err(failed)?;
    // After a gap the other members may have these records.
    if first.fork == state.applied().index + 1
        && let Some(pair) = state.row::<rows::Pair>(Key::Pair).map_err(failed)?
    {
        let settings = SettingsCache::open(&place.data.join("pair"));
        settings
            .and_then(|settings| settings.owned_by(place.origin.node).revert((*pair).clone(), &entries))
            .map_err(failed)?;
    }
    let ambiguous = plan.dropped.iter().filter(|dropped| dropped.why == merge::AMBIGUOUS);
    let indexes: Vec<String> = ambiguous.map(|dropped| format!("{}\n", dropped.index)).collect();
    if !indexes.is_empty() {
        let archives: Vec<String> = pieces.iter().map(|piece| piece.archive().display().to_string()).collect();
        let reason = format!(
            "{} messages or changes were not applied, as they may depend on records that the log has lost; records.txt has their \
             indexes in {}",
            indexes.len(),
            archives.join(", ")
        );
        let name = format!("gap-{}-{}", last.fork + last.records - 1, last.epoch);
        let dir = last_copy::quarantine(&place.data, &name, &reason, &[]).map_err(failed)?;
        write_private(&dir.join("records.txt"), indexes.concat().as_bytes()).map_err(failed)?;
    }
    // The first piece gets all items, and last: after a crash it is planned again with the others.
    later.iter().try_for_each(Tail::write_no_items).map_err(failed)?;
    first.write_items(&plan, state).map_err(failed)
}

#[cfg(test)]
mod tests {
    use holdfast_store::node::Execution;
    use holdfast_store::oplog::LogPosition;

    use super::*;

    #[test]
    fn a_waiting_tail_is_withdrawn_if_its_fork_is_replaced() {
        let dir = tempfile::tempdir().unwrap();
        let place = Place {
            data: dir.path().to_owned(),
            cluster: [1; 16],
            origin: Default::default(),
            execution: Execution::Threads,
        };
        let [earlier, _later] = [10, 11].map(|fork| {
            let tail = quarantine::new_tail(dir.path(), (fork, LogPosition { index: 20, ..LogPosition::default() }));
            create_private_dir(&tail.dir).unwrap();
            std::fs::write(tail.archive(), "").and_then(|()| tail.write_no_items()).unwrap();
            tail
        });
        withdraw_tails_after(&place, 10).unwrap();
        assert_eq!(quarantine::unsalvaged(dir.path()).unwrap(), [earlier]);
        assert_eq!(last_copy::unmerged(dir.path()).unwrap().len(), 1);
    }
}
