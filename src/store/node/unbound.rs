//! A state without a chain hash, such as one of version 0.3, is verified once: its hash must be that of a state rebuilt from the log.
//! A large one is verified in the background, and the node restarts if it fails. Must never call a state foreign without that proof.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use data_encoding::HEXLOWER;
use holdfast_base::ops::disk::free_bytes;
use holdfast_base::ops::durable_file::{create_private_dir, remove_durably, write_private};
use holdfast_base::ops::tree::bytes_in;

use super::history::{contradicts, parse_chain};
use super::{Execution, NodeOptions};
use crate::limits::{UNBOUND_STATE_BYTES_AT_START_MAX, UNBOUND_STATE_NICE, UNBOUND_STATE_ROOM_FACTOR};
use crate::oplog::LogReader;
use crate::projection::{Applied, Opened, Projection, snapshot};
use crate::test_limits::scaled;

/// Has the state's index and its hash in hex, or [`FOREIGN`] in place of the hash.
const FILE: &str = "run/unverified-state";
const FOREIGN: &str = "foreign";
const SCRATCH: &str = "run/state-check";

/// Whether a stopped node's state could not be verified. Forgets that, as the caller replaces the log.
///
/// # Errors
/// When the disk refuses.
pub fn take_unverified(data: &Path) -> io::Result<bool> {
    if data.join(FILE).exists() { remove_durably(&data.join(FILE)).map(|()| true) } else { Ok(false) }
}

pub(super) struct Unbound {
    data: PathBuf,
    cluster: [u8; 16],
    log: LogReader,
}

impl Unbound {
    /// `None` in a simulation, whose state is never stored.
    pub(super) fn of(options: &NodeOptions, log: &LogReader) -> Option<Self> {
        let unbound = Self { data: options.data.clone(), cluster: options.cluster, log: log.clone() };
        matches!(options.execution, Execution::Threads).then_some(unbound)
    }

    /// Notes a state that has no chain hash, and verifies a small one. Returns its index if it is of another history.
    pub(super) fn judge(&self, opened: &Opened, is_bound: bool) -> io::Result<Option<u64>> {
        let index = opened.applied.index;
        let is_loaded = || self.snapshots().iter().any(|(at, _)| *at == index);
        if !is_bound && (1..=self.log.last_durable_index()).contains(&index) && self.read().is_none() && !is_loaded() {
            self.write(index, &HEXLOWER.encode(&opened.state_hash.to_bytes()))?;
        }
        if bytes_in(&self.data.join("state")) <= scaled(UNBOUND_STATE_BYTES_AT_START_MAX, 0) {
            self.verify()?;
        }
        Ok(self.read().filter(|(_, hash)| hash == FOREIGN).map(|(index, _)| index))
    }

    /// The state that was noted is no longer in use.
    pub(super) fn forget(&self) -> io::Result<()> {
        take_unverified(&self.data).map(drop)
    }

    /// Verifies what [`judge`](Self::judge) has left.
    pub(super) fn verify_in_background(self, on_fatal: Arc<dyn Fn(&str) + Send + Sync>) -> io::Result<()> {
        if self.read().is_none() {
            return Ok(());
        }
        let end = move |verified: Option<io::Result<bool>>| match verified {
            Some(Ok(true)) => on_fatal("the state is of another history than the log; the next start rebuilds it"),
            Some(Err(error)) => tracing::warn!(%error, "the state is not verified; the next start tries again"),
            Some(Ok(false)) | None => {}
        };
        holdfast_base::ops::job::spawn("state-check", UNBOUND_STATE_NICE, move || self.verify(), end)
    }

    /// Returns whether it has found the state to be foreign.
    fn verify(&self) -> io::Result<bool> {
        let Some((index, hash)) = self.read().filter(|(_, hash)| hash != FOREIGN) else { return Ok(false) };
        let remove_scratch = || drop(fs::remove_dir_all(self.data.join(SCRATCH)));
        remove_scratch();
        if free_bytes(&self.data)? / UNBOUND_STATE_ROOM_FACTOR < bytes_in(&self.data.join("state")) {
            tracing::warn!("there is no space to verify the state; the next start tries again");
            return Ok(false);
        }
        let rebuilt = self.hash_at(index);
        remove_scratch();
        match rebuilt? {
            Some(rebuilt) if rebuilt != hash => return self.write(index, FOREIGN).map(|()| true),
            Some(_) => tracing::info!(index, "the state is verified against the log"),
            // `log mend` then keeps the log in quarantine.
            None if self.log.first_index() <= index && self.log.damage().known().is_some() => return Ok(false),
            None => tracing::warn!("no snapshot and log can verify the state, nor take its place"),
        }
        self.forget().map(|()| false)
    }

    fn hash_at(&self, index: u64) -> io::Result<Option<String>> {
        let (scratch, snapshots) =
            (self.data.join(SCRATCH), self.snapshots().into_iter().map(|(_, dir)| dir).collect());
        create_private_dir(&scratch)?;
        let state = Projection::rebuild_at(&self.data, self.cluster, index, snapshots, Some(&scratch));
        Ok(state.map_err(io::Error::other)?.map(|state| HEXLOWER.encode(&state.state_hash().1.to_bytes())))
    }

    /// The snapshots of this log's history with their indexes, the oldest first.
    fn snapshots(&self) -> Vec<(u64, PathBuf)> {
        let own = |dir: PathBuf| {
            let manifest = snapshot::read_manifest(&dir).ok()?;
            let record = Applied { epoch: manifest.epoch, index: manifest.index };
            (!contradicts(&self.log, record, parse_chain(&manifest.chain))).then_some((manifest.index, dir))
        };
        snapshot::list_snapshots(&self.data.join("snapshots")).unwrap_or_default().into_iter().filter_map(own).collect()
    }

    fn read(&self) -> Option<(u64, String)> {
        let text = fs::read_to_string(self.data.join(FILE)).ok()?;
        let (index, hash) = text.split_once(' ')?;
        Some((index.parse().ok()?, hash.to_owned()))
    }

    fn write(&self, index: u64, hash: &str) -> io::Result<()> {
        create_private_dir(&self.data.join("run"))?;
        write_private(&self.data.join(FILE), format!("{index} {hash}").as_bytes())
    }
}
