//! A backup as the base of a damaged data directory: its state becomes a local snapshot, from which the log continues. Must never
//! give a snapshot to a log of another history.

use std::path::Path;
use std::sync::Arc;

use data_encoding::HEXLOWER;
use holdfast_store::oplog::{self, Met};
use holdfast_store::projection::snapshot::{self, SnapshotInfo};
use holdfast_store::projection::{Options, Projection};
use tokio_util::sync::CancellationToken;

use super::fetch::Tell;
use super::open::Opened;
use super::{RestoreError, RestoreOptions, build_and_open, check, check_room};

/// Adds the state at the end of a backup to the snapshots of the stopped node in `options.destination`, which has this cluster ID and
/// site. Returns the backup's last record.
///
/// # Errors
/// [`RestoreError`]; the data directory is then unchanged.
pub fn fetch_snapshot(
    options: &RestoreOptions,
    (cluster, site): ([u8; 16], u16),
    tell: Tell<'_>,
    cancel: &CancellationToken,
) -> Result<u64, RestoreError> {
    let (data, source) = (&options.destination, options.source(tell, cancel));
    let mut checked = check(&source, (&options.moment, options.signer.as_deref()))?;
    if checked.plan.base().cluster != HEXLOWER.encode(&cluster) {
        return Err(RestoreError::OtherHistory);
    }
    checked.leave_out_files(&source);
    let scratch = data.join("run").join("repair");
    let remove_scratch = || drop(std::fs::remove_dir_all(&scratch));
    remove_scratch();
    let fetch = || {
        holdfast_base::ops::durable_file::create_private_dir(&scratch).map_err(RestoreError::io("create", &scratch))?;
        check_room(&scratch, checked.unpacked_bytes())?;
        let opened = build_and_open(&source, &checked, &scratch)?;
        if differs(&opened, &data.join("log")) || contradicts_state(&opened, data, cluster) {
            return Err(RestoreError::OtherHistory);
        }
        let state = opened.node.projection();
        state.checkpoint()?;
        let info = SnapshotInfo { site, chain: opened.chain };
        snapshot::write_snapshot(&state.hold_checkpoints(), &data.join("snapshots"), info, |_| {})?;
        Ok(opened.index)
    };
    let fetched = fetch();
    remove_scratch();
    fetched
}

/// Whether the backup has another record where the node's state or one of its snapshots ends.
fn contradicts_state(backup: &Opened, data: &Path, cluster: [u8; 16]) -> bool {
    let snapshots = snapshot::list_snapshots(&data.join("snapshots")).unwrap_or_default();
    let manifests = snapshots.iter().filter_map(|dir| snapshot::read_manifest(dir).ok());
    let open = || Projection::open(&Options::new(data, cluster, Arc::new(|_| {}))).ok();
    let state = data.join("state").exists().then(open).flatten();
    let state =
        state.and_then(|state| Some((state.applied.index, HEXLOWER.encode(&state.projection.stored_chain().ok()??))));
    manifests.map(|manifest| (manifest.index, manifest.chain)).chain(state).any(|(index, chain)| {
        backup.node.log().position_at(index).is_ok_and(|there| HEXLOWER.encode(&there.chain) != chain)
    })
}

/// Whether a log has another record than the backup anywhere, as far as both can be read.
fn differs(backup: &Opened, log: &Path) -> bool {
    let first = backup.node.log().first_index();
    let own_chain = |index| backup.node.log().position_at(index).ok().map(|position| position.chain);
    for index in [first.saturating_sub(1), backup.index] {
        let chain = oplog::chain_hash_after(log, index).ok().flatten();
        if chain.zip(own_chain(index)).is_some_and(|(here, there)| here != there) {
            return true;
        }
    }
    let mut theirs = backup.node.log().read_from(first).into_iter().flatten().map_while(Result::ok);
    for met in oplog::survivors(log, first).into_iter().flatten().map_while(Result::ok) {
        let Met::Record(entry) = met else { continue };
        let Some(other) = theirs.find(|other| other.index >= entry.index) else { break };
        if (other.epoch, other.hlc, &other.payload) != (entry.epoch, entry.hlc, &entry.payload) {
            return true;
        }
    }
    false
}
