//! Filling a new standby: a snapshot of the active's state, then all blobs, while the active goes on serving. Built beside
//! the node's own log and state, which stay in force until all of it is there, verified and durable; then the process
//! starts again and the new takes the place of the old in one step. What was fetched before a break is not fetched again.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::disk::free_bytes;
use holdfast_base::ops::durable_file::{create_private_dir, remove_durably, sync_dir, write_private};
use holdfast_base::ops::work::{AtWork, WorkName, WorkProgress};
use holdfast_core::failover::{Epoch, Member};
use holdfast_core::ids::Hlc;
use holdfast_store::node::{Node, Role};
use holdfast_store::oplog::{Ancestry, Lineage, LogOptions, LogPosition, LogWriter, RecordPosition};
use holdfast_store::projection::snapshot::{self, Chunk, Manifest, SnapshotInfo};
use holdfast_store::test_limits::scaled;

use super::context::{Context, Restart};
use super::files;
use super::link::{Link, LinkError};
use super::rejoin::{self, BootstrapReady};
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
    // Making the snapshot may take a while; the system's keepalive notices a peer that is gone.
    link.receiver().set_silence_max(Some(Duration::from_secs(limits::SNAPSHOT_WAIT_SECONDS_MAX)));
    let mut offered = ask(&mut link, begun(&dir)).await?;
    if offered.index < node.log().last_durable_index() || !reaches_far_enough(context, &offered) {
        offered = ask(&mut link, 0).await?;
    }
    if offered.epoch < epoch {
        return Err(here("the snapshot offered is older than the active's epoch"));
    }
    let lineage = fetch_lineage(context, node, (active, &mut link), &offered).await?;
    let (log, other) = (node.log().clone(), lineage.clone());
    if !reaches_far_enough(context, &offered)
        || blocking(context, move || log.ancestry(&other)).await == Ancestry::Ahead
    {
        return Err(here(ENDS_EARLIER));
    }
    let place = dir.join(format!("{:020}", offered.index));
    let manifest = keep_manifest(&dir, &place, &offered)?;
    fetch_chunks(context, active, (&place, &manifest, at_work)).await?;
    // A node of a cluster takes no records meanwhile, so it fetches the files afterwards.
    if !node.is_clustered() {
        files::fetch_missing(context, active, at_work).await?;
    }
    let own = context.place.clone();
    // A node of a cluster passes requests through meanwhile, so its restart must be short.
    if node.is_clustered() && !node.is_inline() {
        blocking(context, move || rejoin::prepare_state(&own, &place)).await.map_err(here)?;
    } else {
        blocking(context, move || snapshot::verify_snapshot(&place)).await.map_err(here)?;
    }
    finish(context, node, &offered, &lineage).map_err(here)
}

/// Why a snapshot cannot take the place of a log that is damaged, but equals the active's.
const ENDS_EARLIER: &str = "the snapshot ends before what this node holds already; another one is asked for";

/// In a cluster: whether a snapshot has all that this node may have acknowledged.
fn reaches_far_enough(context: &Context, offered: &Offered) -> bool {
    context.cluster.get().is_none_or(|cluster| cluster.accepts_snapshot(offered.epoch.0, offered.index))
}

/// The chunk name under which a node gives its log's lineage. Version 0.2 has no such chunk.
const LINEAGE: &str = "lineage";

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
struct Offered {
    index: u64,
    epoch: Epoch,
    hlc: Hlc,
    chain: [u8; 32],
    manifest: Bytes,
}

async fn ask(link: &mut Link, have_index: u64) -> Result<Offered, Failed> {
    link.sender().send(&SnapshotMessage::Want { have_index }).await?;
    match link.receiver().receive().await? {
        SnapshotMessage::Is { index, epoch, hlc, chain, manifest } => {
            Ok(Offered { index, epoch, hlc, chain, manifest })
        }
        _ => Err(here("the active has no snapshot to offer")),
    }
}

/// The index of the snapshot that an earlier try began; 0 when there is none.
fn begun(dir: &Path) -> u64 {
    let newest = snapshot::list_snapshots(dir).unwrap_or_default().pop();
    newest.and_then(|dir| dir.file_name()?.to_str()?.parse().ok()).unwrap_or(0)
}

/// Puts the manifest in its place; what was fetched of other snapshots goes.
fn keep_manifest(dir: &Path, place: &Path, offered: &Offered) -> Result<Manifest, Failed> {
    for old in snapshot::list_snapshots(dir).map_err(here)? {
        if old != place {
            std::fs::remove_dir_all(&old).map_err(here)?;
        }
    }
    create_private_dir(place).map_err(here)?;
    write_private(&place.join("manifest.json"), &offered.manifest).map_err(here)?;
    let manifest = snapshot::read_manifest(place).map_err(here)?;
    let same = manifest.index == offered.index && manifest.epoch == offered.epoch.0;
    if same { Ok(manifest) } else { Err(here("the manifest is of another snapshot than was offered")) }
}

/// Fetches the chunks that are not there yet, over several links at once.
async fn fetch_chunks(
    context: &Arc<Context>,
    active: Member,
    (place, manifest, at_work): (&Path, &Manifest, &Arc<AtWork>),
) -> Result<(), Failed> {
    let index = manifest.index;
    let missing: Vec<Chunk> =
        manifest.chunks.iter().filter(|chunk| !is_there(&place.join(&chunk.name), chunk)).cloned().collect();
    tracing::info!(index, chunks = manifest.chunks.len(), missing = missing.len(), "fetching the snapshot");
    let bytes = |chunks: &[Chunk]| chunks.iter().map(|chunk| chunk.size).sum::<u64>();
    let total = bytes(&manifest.chunks);
    at_work.tell(WorkProgress { done: total - bytes(&missing), total, ..WorkProgress::default() });
    let missing = Arc::new(missing);
    in_parallel(context, Class::Snapshot, active, {
        let (missing, place, next) = (missing.clone(), place.to_owned(), Arc::new(AtomicUsize::new(0)));
        let at_work = at_work.clone();
        move |context: Arc<Context>, mut link: Link| {
            let (missing, place, next) = (missing.clone(), place.clone(), next.clone());
            let at_work = at_work.clone();
            async move {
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
    let SnapshotMessage::Chunk { bytes } = link.receiver().receive().await? else {
        return Err(here("the snapshot is no longer there; another one is asked for"));
    };
    if !fits(&bytes, chunk) {
        return Err(here(format!("chunk {} did not arrive as its manifest says", chunk.name)));
    }
    let path = place.join(&chunk.name);
    blocking(context, move || write_private(&path, &bytes)).await.map_err(here)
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

/// The active's side: offers a snapshot of its epoch, makes one if there is none, hands out its files.
pub(super) async fn serve_snapshots(context: &Arc<Context>, node: &Node, mut link: Link) -> Result<(), LinkError> {
    loop {
        let answer = match link.receiver().receive().await? {
            SnapshotMessage::Want { have_index } => offer(context, node, have_index).await,
            SnapshotMessage::GetChunk { name, .. } if name == LINEAGE => {
                let log = node.log().clone();
                SnapshotMessage::Chunk { bytes: blocking(context, move || log.lineage().encode()).await.into() }
            }
            SnapshotMessage::GetChunk { index, name } => chunk(context, index, name).await,
            _ => continue,
        };
        link.sender().send(&answer).await?;
    }
}

async fn offer(context: &Arc<Context>, node: &Node, have_index: u64) -> SnapshotMessage {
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
        // One of this epoch has this epoch's first record in it: the follower needs that.
        let usable = |dir: &PathBuf| snapshot::read_manifest(dir).is_ok_and(|it| it.epoch == epoch.0);
        let wanted = snapshots.join(format!("{have_index:020}"));
        if have_index > 0 && usable(&wanted) {
            return offer_of(&node, &wanted);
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
    let bytes = std::fs::read(dir.join("manifest.json")).map_err(|e| e.to_string())?;
    let at = node.log().position_at(manifest.index).map_err(|e| e.to_string())?;
    let hlc = node.log().last_position().hlc; // not below the clock at the snapshot: enough to go on from
    Ok(SnapshotMessage::Is {
        index: manifest.index,
        epoch: Epoch(manifest.epoch),
        hlc,
        chain: at.chain,
        manifest: bytes.into(),
    })
}

async fn chunk(context: &Context, index: u64, name: String) -> SnapshotMessage {
    let path = context.place.data.join("snapshots").join(format!("{index:020}")).join(name);
    let read = blocking(context, move || std::fs::read(path)).await;
    read.map_or(SnapshotMessage::Gone, |bytes| SnapshotMessage::Chunk { bytes: bytes.into() })
}
