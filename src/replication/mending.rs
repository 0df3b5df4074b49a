//! For a node that does not start any more, because its log is damaged where its state needs it: what cannot be read is given up, all
//! that stands behind it is kept and proposed again. Must never happen without a person's word. Here it is only ordered: the next start does it.

use holdfast_base::ops::datadir::{DataDir, DataDirError, read_identity};
use holdfast_base::ops::durable_file::create_private_dir;
use holdfast_base::ops::lockfile::DataLock;
use holdfast_core::failover::Epoch;
use holdfast_store::node::{Execution, applied_on_disk, forget_watermark};
use holdfast_store::oplog::{self, Gap, LogError};

use super::pki::PairPki;
use super::rejoin::{Place, RejoinError, failed, order_rewind};
use super::settings::SettingsCache;

/// Whether the stopped node with this number and data directory belongs to a pair or cluster with another data node.
#[must_use]
pub fn has_other_node(data: &std::path::Path, node: u16) -> bool {
    let pair = data.join("pair");
    pair.is_dir() && SettingsCache::open(&pair).is_ok_and(|cache| cache.latest().others(node).0.is_some())
}

/// Whether `node.toml` is missing or damaged beside a log.
#[must_use]
pub fn has_lost_identity(data: &std::path::Path) -> bool {
    let is_missing = !data.join("node.toml").exists();
    (is_missing
        || matches!(read_identity(data), Err(DataDirError::Identity { .. } | DataDirError::Format { found: 0, .. })))
        && matches!(oplog::cluster_of(&data.join("log")), Ok(Some(_)))
}

/// Writes a lost `node.toml` again, from the pair's certificate or else the log. Returns whether it was lost.
///
/// # Errors
/// [`RejoinError`] when neither can be read, or a server runs.
pub fn restore_identity(data: &std::path::Path) -> Result<bool, RejoinError> {
    let Ok(Some(cluster)) = oplog::cluster_of(&data.join("log")) else { return Ok(false) };
    if !has_lost_identity(data) {
        return Ok(false);
    }
    let _lock = DataLock::acquire(data).map_err(failed)?;
    let node = match PairPki::load(&data.join("pair")).map_err(failed)? {
        Some(pki) => pki.membership().member,
        None => Epoch(oplog::read_last_position(&data.join("log")).map_err(failed)?.epoch).member(),
    };
    DataDir::restored(data, &cluster, node).map(|_| true).map_err(failed)
}

/// Whether the next start of a stopped node cuts or replaces its log, as after `log mend`.
#[must_use]
pub fn is_repair_pending(data: &std::path::Path) -> bool {
    let origin = holdfast_core::entry::Origin { site: 0, node: 0 };
    // Only its paths are used.
    let place = Place { data: data.to_owned(), cluster: [0; 16], origin, execution: Execution::Threads };
    place.rewind_order().exists() || place.bootstrap_ready().exists()
}

/// What mending a log costs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// What cannot be read any more and is in no state, the lowest first; never none.
    pub gaps: Vec<Gap>,
    /// Records behind the first of them, which are kept.
    pub kept: u64,
    /// There is another data node, which may have everything.
    pub has_other: bool,
}

impl Loss {
    /// What the log of a node that does not run has lost; `None` when its state has everything that is missing.
    ///
    /// # Errors
    /// [`RejoinError`] when the log cannot be read.
    pub fn of(place: &Place) -> Result<Option<Self>, RejoinError> {
        let needed = applied_on_disk(&place.data, place.cluster) + 1;
        let (pieces, mut gaps) = match oplog::pieces(&place.data.join("log"), needed) {
            Err(LogError::NotInLog { .. }) => return Ok(None),
            found => found.map_err(failed)?,
        };
        gaps.retain(|gap| gap.records() > 0);
        let Some(first) = gaps.first().map(|gap| gap.first) else { return Ok(None) };
        let behind = pieces.iter().filter(|piece| piece.first > first);
        let kept = behind.map(|piece| piece.end.index + 1 - piece.first).sum();
        let settings = SettingsCache::open(&place.data.join("pair")).map_err(failed)?.latest();
        let has_other = settings.others(place.origin.node).0.is_some();
        Ok(Some(Self { gaps, kept, has_other }))
    }

    /// Accepts it: the next start cuts the log before the first gap, and proposes again what is kept.
    ///
    /// # Errors
    /// [`RejoinError`] when the order cannot be written.
    pub fn accept(&self, place: &Place) -> Result<(), RejoinError> {
        let Some(first) = self.gaps.first() else { return Ok(()) };
        create_private_dir(&place.data.join("pair")).map_err(failed)?;
        if !self.has_other {
            // No other node can resupply the records, and the admin has seen their loss.
            forget_watermark(&place.data.join("pair")).map_err(failed)?;
        }
        order_rewind(place, first.first).map_err(failed)
    }
}
