//! The sending side of a fill: offers a snapshot, makes one if none is usable, and hands out its files. Must never offer one that
//! the log does not continue.

use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use holdfast_base::clock::now_ms;
use holdfast_base::ops::work::WorkName;
use holdfast_core::failover::Epoch;
use holdfast_store::node::{Node, Role};
use holdfast_store::projection::snapshot::{self, SnapshotInfo};
use holdfast_store::test_limits::scaled;

use super::bootstrap::blocking;
use super::context::Context;
use super::link::{Link, LinkError};
use super::wire::SnapshotMessage;
use crate::limits;

/// The chunk name under which a node gives its log's lineage. Version 0.2 has no such chunk.
pub(super) const LINEAGE: &str = "lineage";
/// The chunk name under which a node offers a snapshot again, whatever its epoch. Version 0.2 has no such chunk.
pub(super) const RESUME: &str = "resume";
/// With a byte offset appended, the chunk name of a part of the manifest. The part at its end is empty.
pub(super) const MANIFEST_PART: &str = "manifest-";
/// The manifest's file name.
pub(super) const MANIFEST: &str = "manifest.json";

pub(super) async fn serve(context: &Context, node: &Node, mut link: Link) -> Result<(), LinkError> {
    loop {
        let answer = match link.receiver().receive().await? {
            SnapshotMessage::Want { have_index } => tokio::select! {
                biased;
                offered = offer(context, node, have_index) => offered,
                never = show_progress(context, &mut link) => match never {},
            },
            SnapshotMessage::GetChunk { name, .. } if name == LINEAGE => {
                let log = node.log().clone();
                SnapshotMessage::Chunk { bytes: blocking(context, move || log.lineage().encode()).await.into() }
            }
            SnapshotMessage::GetChunk { index, name } if name == RESUME => {
                let (node, dir) = (node.clone(), context.place.data.join("snapshots").join(format!("{index:020}")));
                let offer = move || offer_of(&node, &dir).ok().filter(|_| index + 1 >= node.log().whole_from());
                blocking(context, offer).await.unwrap_or(SnapshotMessage::Gone)
            }
            SnapshotMessage::GetChunk { index, name } => chunk(context, index, name).await,
            _ => continue,
        };
        link.sender().send(&answer).await?;
    }
}

/// Sends keepalives while any snapshot is growing, since the offer may have to wait for that of a backup.
async fn show_progress(context: &Context, link: &mut Link) -> std::convert::Infallible {
    let mut before = None;
    loop {
        tokio::time::sleep(Duration::from_millis(scaled(limits::SNAPSHOT_KEEPALIVE_MS, 10))).await;
        let snapshots = context.place.data.join("snapshots");
        let latest = blocking(context, move || last_chunk_time(&snapshots)).await;
        if std::mem::replace(&mut before, latest) != latest {
            // If the link is lost, the snapshot is finished for the next attempt.
            drop(link.sender().send_keepalive().await);
        }
    }
}

fn last_chunk_time(snapshots: &Path) -> Option<SystemTime> {
    let entries = std::fs::read_dir(snapshots).ok()?.filter_map(|entry| entry.ok()?.metadata().ok());
    entries.filter(std::fs::Metadata::is_dir).filter_map(|dir| dir.modified().ok()).max()
}

async fn offer(context: &Context, node: &Node, have_index: u64) -> SnapshotMessage {
    let applied = node.is_clustered().then(|| Epoch(node.projection().applied().epoch));
    let Some(epoch) = applied.or(context.active_epoch.get()) else { return SnapshotMessage::Gone };
    // A leader may need the asking node for its majority.
    let is_leader = context.cluster.get().is_some_and(|cluster| cluster.leader() == Some(context.member));
    if node.role() != Role::Active && !is_leader {
        return SnapshotMessage::Gone; // its first record is not committed yet
    }
    let making = context.snapshots.lock().await;
    let (snapshots, site) = (context.place.data.join("snapshots"), context.place.origin.site);
    let (node, work) = (node.clone(), context.work.clone());
    let made = blocking(context, move || {
        if let Some(offered) = offer_existing(&node, &snapshots, epoch, have_index) {
            return Ok(offered);
        }
        let at_work = work.begin(WorkName::PairSnapshot);
        let offered = make(&node, &snapshots, site).and_then(|dir| offer_of(&node, &dir));
        match &offered {
            Ok(_) => at_work.done(None),
            Err(error) => at_work.failed("snapshot_failed", error.clone()),
        }
        offered
    })
    .await;
    drop(making);
    made.unwrap_or_else(|error| {
        tracing::error!(error, "no snapshot can be made for the standby");
        SnapshotMessage::Gone
    })
}

/// The snapshot at `have_index`, or else the newest later one, if it is usable.
fn offer_existing(node: &Node, snapshots: &Path, current: Epoch, have_index: u64) -> Option<SnapshotMessage> {
    if have_index == 0 {
        return None;
    }
    let newest_first = snapshot::list_snapshots(snapshots).ok()?.into_iter().rev();
    let candidates = [snapshots.join(format!("{have_index:020}"))].into_iter().chain(newest_first);
    candidates.filter_map(|dir| offer_of(node, &dir).ok()).find(|offered| {
        let SnapshotMessage::Is { index, epoch, .. } = *offered else { return false };
        // A standby needs the first record of the active's epoch. In a cluster, an election does not restart a fill.
        let has_epoch = epoch == current || node.is_clustered() && index == have_index;
        has_epoch && index >= have_index && index + 1 >= node.log().whole_from()
    })
}

/// Makes a snapshot of the state as it is. Entries go on being applied meanwhile.
fn make(node: &Node, snapshots: &Path, site: u16) -> Result<PathBuf, String> {
    let started = now_ms();
    let projection = node.projection();
    projection.checkpoint().map_err(|e| e.to_string())?;
    let hold = projection.hold_checkpoints();
    let index = hold.stored().index;
    let chain = node.log().position_at(index).map_err(|e| e.to_string())?.chain;
    let dir =
        snapshot::write_snapshot(&hold, snapshots, SnapshotInfo { site, chain }, |_| {}).map_err(|e| e.to_string())?;
    tracing::info!(index, milliseconds = now_ms().saturating_sub(started), "a snapshot was made for the standby");
    Ok(dir)
}

fn offer_of(node: &Node, dir: &Path) -> Result<SnapshotMessage, String> {
    let manifest = snapshot::read_manifest(dir).map_err(|e| e.to_string())?;
    let chain = node.log().position_at(manifest.index).map_err(|e| e.to_string())?.chain;
    if blake3::Hash::from(chain).to_hex().as_str() != manifest.chain {
        return Err("the snapshot belongs to another history".to_owned());
    }
    let mut bytes = manifest_part(dir, 0).map_err(|e| e.to_string())?;
    if bytes.len() as u64 == manifest_part_bytes() {
        bytes.clear();
    }
    let hlc = node.log().last_position().hlc; // not below the clock at the snapshot: enough to go on from
    Ok(SnapshotMessage::Is { index: manifest.index, epoch: Epoch(manifest.epoch), hlc, chain, manifest: bytes.into() })
}

fn manifest_part_bytes() -> u64 {
    scaled(limits::SNAPSHOT_MANIFEST_PART_BYTES, 256)
}

fn manifest_part(dir: &Path, offset: u64) -> io::Result<Vec<u8>> {
    let (mut file, mut bytes) = (File::open(dir.join(MANIFEST))?, Vec::new());
    file.seek(SeekFrom::Start(offset))?;
    file.take(manifest_part_bytes()).read_to_end(&mut bytes)?;
    Ok(bytes)
}

async fn chunk(context: &Context, index: u64, name: String) -> SnapshotMessage {
    let dir = context.place.data.join("snapshots").join(format!("{index:020}"));
    let read = move || match name.strip_prefix(MANIFEST_PART).and_then(|offset| offset.parse().ok()) {
        Some(offset) => manifest_part(&dir, offset),
        None => std::fs::read(dir.join(name)),
    };
    blocking(context, read).await.map_or(SnapshotMessage::Gone, |bytes| SnapshotMessage::Chunk { bytes: bytes.into() })
}
