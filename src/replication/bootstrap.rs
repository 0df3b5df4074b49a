//! Filling a new standby: a snapshot of the active's state, then all blobs, while the active goes on serving. Built beside
//! the node's own log and state, which stay in force until all of it is there, verified and durable; then the process
//! starts again and the new takes the place of the old in one step. What was fetched before a break is not fetched again.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use holdfast_base::ops::disk::free_bytes;
use holdfast_base::ops::durable_file::{create_private_dir, remove_durably, sync_dir, write_private};
use holdfast_base::ops::startup;
use holdfast_base::ops::work::{AtWork, WorkName, WorkProgress, WorkUnit};
use holdfast_core::failover::{Epoch, Member};
use holdfast_core::ids::Hlc;
use holdfast_store::node::Node;
use holdfast_store::oplog::{Ancestry, Lineage, LogOptions, LogPosition, LogWriter, RecordPosition};
use holdfast_store::projection::snapshot::{self, Chunk, Manifest};
use holdfast_store::test_limits::scaled;

use super::context::{Context, Restart};
use super::files;
use super::link::{Link, LinkError};
use super::rejoin::{self, BootstrapReady};
use super::snapshot_source::{LINEAGE, MANIFEST, MANIFEST_PART, RESUME};
use super::wire::{Class, SnapshotMessage};
use crate::limits;

/// Why a bootstrap did not come to its end this time.
#[derive(Debug)]
pub(super) enum Failed {
    /// The link, or the other side.
    Link(LinkError),
    /// This side's disk, or what was fetched.
    Here(String),
}

impl std::fmt::Display for Failed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Link(error) => error.fmt(f),
            Self::Here(text) => f.write_str(text),
        }
    }
}

impl From<LinkError> for Failed {
    fn from(error: LinkError) -> Self {
        Self::Link(error)
    }
}

pub(super) fn here(error: impl std::fmt::Display) -> Failed {
    Failed::Here(error.to_string())
}

/// Fetches everything; on success the process is asked to start again. Returns when it has to be tried again.
pub(super) async fn fetch(context: &Arc<Context>, node: &Node, (active, epoch): (Member, Epoch)) {
    tracing::info!(active, "this node is filled from a snapshot of the active node");
    let at_work = Arc::new(context.work.begin(WorkName::PairFill));
    match fetch_all(context, node, (active, epoch, &at_work)).await {
        Ok(()) => {
            if let Err(error) = context.restart(Restart::Bootstrapped) {
                tracing::error!(%error, "the bootstrap could not be completed");
            }
            std::future::pending().await
        }
        Err(error) => {
            tracing::warn!(%error, "the bootstrap was interrupted; it goes on where it was");
            at_work.failed("interrupted", format!("it goes on where it was: {error}"));
        }
    }
}

async fn fetch_all(
    context: &Arc<Context>,
    node: &Node,
    (active, epoch, at_work): (Member, Epoch, &Arc<AtWork>),
) -> Result<(), Failed> {
    let dir = context.place.bootstrap().join("snapshots");
    create_private_dir(&dir).map_err(here)?;
    let (_, mut link) = context.dial(active, Class::Snapshot).await?;
    link.receiver().set_silence_max(Some(silence_max()));
    let offered = choose_snapshot(context, node, (&mut link, epoch), &dir).await?;
    let lineage = fetch_lineage(context, node, (active, &mut link), &offered).await?;
    let (log, other) = (node.log().clone(), lineage.clone());
    if !reaches_far_enough(context, &offered)
        || blocking(context, move || log.ancestry(&other)).await == Ancestry::Ahead
    {
        return Err(here(ENDS_EARLIER));
    }
    let place = dir.join(format!("{:020}", offered.index));
    let (to, offer) = (place.clone(), offered.clone());
    let manifest = blocking(context, move || keep_manifest(&dir, &to, &offer)).await?;
    fetch_chunks(context, active, (&place, manifest, at_work)).await?;
    // A node of a cluster takes no records meanwhile, so it fetches the files afterwards.
    if !node.is_clustered() {
        files::fetch_missing(context, active, at_work).await?;
    }
    load(context, node, place, at_work).await?;
    finish(context, node, &offered, &lineage).map_err(here)
}

async fn choose_snapshot(
    context: &Context,
    node: &Node,
    (link, epoch): (&mut Link, Epoch),
    dir: &Path,
) -> Result<Offered, Failed> {
    let (index, own_end) = (preferred_index(dir, node), node.log().last_durable_index());
    // An empty log has acknowledged nothing, so any prefix of the active's history may replace it.
    if own_end == 0 && index > 1 && !node.is_clustered() {
        link.sender().send(&SnapshotMessage::GetChunk { index, name: RESUME.to_owned() }).await?;
        if let Some(offered) = receive_offer(link).await? {
            return Ok(offered);
        }
    }
    let mut offered = ask(link, index).await?;
    if offered.index < own_end || !reaches_far_enough(context, &offered) {
        offered = ask(link, 0).await?;
    }
    if offered.epoch < epoch {
        return Err(here("the snapshot offered is older than the active's epoch"));
    }
    Ok(offered)
}

fn silence_max() -> Duration {
    Duration::from_secs(scaled(limits::SNAPSHOT_WAIT_SECONDS_MAX, 10))
}

/// Builds the new state, which verifies the snapshot and keeps the restart short. A standby without space for two states only
/// verifies it, and loads it after the restart.
async fn load(context: &Context, node: &Node, dir: PathBuf, at_work: &AtWork) -> Result<(), Failed> {
    let place = context.place.clone();
    if node.is_inline() || !(node.is_clustered() || has_room(context, node)) {
        return blocking(context, move || rejoin::verify_received(&place, &dir)).await.map_err(here);
    }
    let mut loading = std::pin::pin!(blocking(context, move || rejoin::prepare_state(&place, &dir)));
    let interval = Duration::from_millis(limits::SNAPSHOT_LOAD_PROGRESS_MS);
    loop {
        if let Ok(loaded) = tokio::time::timeout(interval, &mut loading).await {
            return loaded.map_err(here);
        }
        if let Some(percent) = startup::current(&context.place.bootstrap()).and_then(|progress| progress.percent()) {
            at_work.tell(WorkProgress { done: percent, total: 100, unit: WorkUnit::Items });
        }
    }
}

/// Why a snapshot cannot take the place of a log that is damaged, but equals the active's.
const ENDS_EARLIER: &str = "the snapshot ends before what this node holds already; another one is asked for";

/// In a cluster: whether a snapshot has all that this node may have acknowledged.
fn reaches_far_enough(context: &Context, offered: &Offered) -> bool {
    context.cluster.get().is_none_or(|cluster| cluster.accepts_snapshot(offered.epoch.0, offered.index))
}

/// What is known of the history that ends with the snapshot: the other node's lineage, and a comparison of the two logs.
async fn fetch_lineage(
    context: &Context,
    node: &Node,
    (member, link): (Member, &mut Link),
    offered: &Offered,
) -> Result<Lineage, Failed> {
    let (_, compared) = super::compare::with_member(context, node, member).await?;
    link.sender().send(&SnapshotMessage::GetChunk { index: offered.index, name: LINEAGE.to_owned() }).await?;
    let lineage = match link.receiver().receive().await? {
        SnapshotMessage::Chunk { bytes } => Lineage::decode(&bytes),
        _ => Lineage::default(),
    };
    let end = RecordPosition { index: offered.index, epoch: offered.epoch.0, chain: offered.chain };
    Ok(lineage.with(compared.into_iter().chain([end]), offered.index))
}

/// Whether the disk has room for a copy of the state beside the present one.
pub(super) fn has_room(context: &Context, node: &Node) -> bool {
    let needed = node.projection().stats().map_or(0, |stats| stats.disk_bytes.saturating_mul(2));
    node.accepting() && free_bytes(&context.place.data).is_ok_and(|free| free > needed)
}

/// A snapshot that the active offers.
#[derive(Clone)]
struct Offered {
    index: u64,
    epoch: Epoch,
    hlc: Hlc,
    chain: [u8; 32],
    manifest: Bytes,
}

async fn ask(link: &mut Link, have_index: u64) -> Result<Offered, Failed> {
    link.sender().send(&SnapshotMessage::Want { have_index }).await?;
    receive_offer(link).await?.ok_or_else(|| here("the active has no snapshot to offer"))
}

async fn receive_offer(link: &mut Link) -> Result<Option<Offered>, Failed> {
    match link.receiver().receive().await? {
        SnapshotMessage::Is { index, epoch, hlc, chain, manifest } => {
            let manifest = if manifest.is_empty() { fetch_manifest(link, index).await? } else { manifest };
            Ok(Some(Offered { index, epoch, hlc, chain, manifest }))
        }
        _ => Ok(None),
    }
}

/// Fetches a manifest that is too large for one message.
async fn fetch_manifest(link: &mut Link, index: u64) -> Result<Bytes, Failed> {
    let mut manifest = Vec::new();
    loop {
        let name = format!("{MANIFEST_PART}{}", manifest.len());
        link.sender().send(&SnapshotMessage::GetChunk { index, name }).await?;
        match link.receiver().receive().await? {
            SnapshotMessage::Chunk { bytes } if bytes.is_empty() => return Ok(manifest.into()),
            SnapshotMessage::Chunk { bytes } => manifest.extend_from_slice(&bytes),
            _ => return Err(here("the snapshot is no longer there; another one is asked for")),
        }
    }
}

/// Exists beside the snapshot that is being fetched if the other node cannot supply one of its chunks.
const UNUSABLE: &str = "unusable";

/// The snapshot to ask for: the one that an earlier attempt began, or else any beyond the own log.
fn preferred_index(dir: &Path, node: &Node) -> u64 {
    if dir.join(UNUSABLE).exists() {
        return 0;
    }
    let begun = snapshot::list_snapshots(dir).unwrap_or_default().pop();
    begun.and_then(|dir| dir.file_name()?.to_str()?.parse().ok()).unwrap_or(node.log().last_durable_index() + 1)
}

/// Puts the manifest in its place; what was fetched of other snapshots goes.
fn keep_manifest(dir: &Path, place: &Path, offered: &Offered) -> Result<Manifest, Failed> {
    for old in snapshot::list_snapshots(dir).map_err(here)? {
        if old != place {
            std::fs::remove_dir_all(&old).map_err(here)?;
        }
    }
    create_private_dir(place).map_err(here)?;
    write_private(&place.join(MANIFEST), &offered.manifest).map_err(here)?;
    remove_durably(&dir.join(UNUSABLE)).map_err(here)?;
    let manifest = snapshot::read_manifest(place).map_err(here)?;
    let same = manifest.index == offered.index && manifest.epoch == offered.epoch.0;
    if same { Ok(manifest) } else { Err(here("the manifest is of another snapshot than was offered")) }
}

/// Fetches the chunks that are not there yet, over several links at once.
async fn fetch_chunks(
    context: &Arc<Context>,
    active: Member,
    (place, manifest, at_work): (&Path, Manifest, &Arc<AtWork>),
) -> Result<(), Failed> {
    let bytes = |chunks: &[Chunk]| chunks.iter().map(|chunk| chunk.size).sum::<u64>();
    let (index, chunks, total) = (manifest.index, manifest.chunks.len(), bytes(&manifest.chunks));
    let dir = place.to_owned();
    let is_missing = move |chunk: &Chunk| !is_there(&dir.join(&chunk.name), chunk);
    let missing: Vec<Chunk> = blocking(context, move || manifest.chunks.into_iter().filter(is_missing).collect()).await;
    tracing::info!(index, chunks, missing = missing.len(), "fetching the snapshot");
    at_work.tell(WorkProgress { done: total - bytes(&missing), total, ..WorkProgress::default() });
    let missing = Arc::new(missing);
    in_parallel(context, Class::Snapshot, active, {
        let (missing, place, next) = (missing.clone(), place.to_owned(), Arc::new(AtomicUsize::new(0)));
        let at_work = at_work.clone();
        move |context: Arc<Context>, mut link: Link| {
            let (missing, place, next) = (missing.clone(), place.clone(), next.clone());
            let at_work = at_work.clone();
            async move {
                link.receiver().set_silence_max(Some(silence_max()));
                while let Some(chunk) = missing.get(next.fetch_add(1, Ordering::Relaxed)) {
                    fetch_chunk(&context, &mut link, (index, chunk, &place)).await?;
                    at_work.advance(chunk.size);
                }
                Ok(())
            }
        }
    })
    .await?;
    sync_dir(place).map_err(here)
}

fn is_there(path: &Path, chunk: &Chunk) -> bool {
    std::fs::read(path).is_ok_and(|bytes| fits(&bytes, chunk))
}

fn fits(bytes: &[u8], chunk: &Chunk) -> bool {
    bytes.len() as u64 == chunk.size && blake3::hash(bytes).to_hex().as_str() == chunk.blake3
}

async fn fetch_chunk(
    context: &Context,
    link: &mut Link,
    (index, chunk, place): (u64, &Chunk, &Path),
) -> Result<(), Failed> {
    link.sender().send(&SnapshotMessage::GetChunk { index, name: chunk.name.clone() }).await?;
    match link.receiver().receive().await? {
        SnapshotMessage::Chunk { bytes } if fits(&bytes, chunk) => {
            let path = place.join(&chunk.name);
            blocking(context, move || write_private(&path, &bytes)).await.map_err(here)
        }
        _ => {
            let marker = place.with_file_name(UNUSABLE);
            blocking(context, move || std::fs::write(marker, b"")).await.map_err(here)?;
            Err(here(format!(
                "chunk {} is missing or damaged on the other node; requesting a new snapshot",
                chunk.name
            )))
        }
    }
}

/// Does one kind of work over several links to the active; the first failure ends it.
pub(super) async fn in_parallel<F, W>(
    context: &Arc<Context>,
    class: Class,
    active: Member,
    work: W,
) -> Result<(), Failed>
where
    W: Fn(Arc<Context>, Link) -> F,
    F: Future<Output = Result<(), Failed>> + Send + 'static,
{
    let mut running = tokio::task::JoinSet::new();
    for _ in 0..limits::BOOTSTRAP_LINKS {
        let (_, link) = context.dial(active, class).await?;
        running.spawn(work(context.clone(), link));
    }
    while let Some(ended) = running.join_next().await {
        ended.map_err(here)??;
    }
    Ok(())
}

/// Makes the empty log that goes on behind the snapshot, and the mark that everything is there.
fn finish(context: &Context, node: &Node, offered: &Offered, lineage: &Lineage) -> std::io::Result<()> {
    if !reaches_far_enough(context, offered) {
        return Err(std::io::Error::other(ENDS_EARLIER));
    }
    let mut options = LogOptions::new(context.place.bootstrap().join("log"), context.place.cluster);
    options.segment_bytes = scaled(options.segment_bytes, 4 << 10);
    if let Some(bytes) = context.place.segment_bytes() {
        options.segment_bytes = bytes;
    }
    if options.dir.is_dir() {
        std::fs::remove_dir_all(&options.dir)?;
    }
    let before = LogPosition { index: offered.index, epoch: offered.epoch.0, hlc: offered.hlc, chain: offered.chain };
    drop(LogWriter::create_after(options, before).map_err(std::io::Error::other)?);
    lineage.store(&context.place.bootstrap().join("log"))?;
    remove_durably(&context.place.bootstrap_verdict())?;
    let committed = context.cluster.get().filter(|cluster| !cluster.is_joining()).map(|_| node.committed_index());
    sync_dir(&context.place.bootstrap())?;
    rejoin::write_json(&context.place.bootstrap_ready(), &BootstrapReady { index: offered.index, committed })
}

/// Runs what waits for the disk where it does not hold up heartbeats.
pub(super) async fn blocking<T: Send + 'static>(context: &Context, work: impl FnOnce() -> T + Send + 'static) -> T {
    holdfast_base::workers::blocking(context.place.segment_bytes().is_some(), work).await
}
