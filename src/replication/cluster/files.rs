//! Files in a cluster: on a majority before their message is logged, then on every node. Each node fetches what it lacks.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use holdfast_base::blobs::BlobHash;
use holdfast_cluster::Cluster;
use holdfast_cluster::limits::{CLUSTER_CURRENT_MS, CLUSTER_HEALTH_MS, CLUSTER_PAUSE_MS};
use holdfast_core::chat::contents::{self, Content};
use holdfast_core::failover::Member;
use holdfast_core::view::ViewError;
use holdfast_store::node::Node;
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout};

use crate::bootstrap::{Failed, blocking};
use crate::context::Context;
use crate::copies::{LOST_AGAIN, listed};
use crate::files::{TAKE_PATIENCE, fetch_blob};
use crate::link::LinkError;
use crate::service::Group;
use crate::wire::{Class, ListedBlob};
use crate::{limits, uploads};

/// What this node lacks.
#[derive(Default)]
pub(crate) struct ClusterFiles(Mutex<Lacking>);

#[derive(Default)]
struct Lacking {
    /// With whether it is lost: a majority was asked in vain. No copy helps then, so it does not count; the file check reports it.
    contents: BTreeMap<Content, bool>,
    /// Everything was looked at since this node has been current.
    is_known: bool,
}

impl ClusterFiles {
    pub(crate) fn missing(&self) -> Option<u64> {
        let is_known = self.0.lock().is_known;
        is_known.then(|| self.lacking())
    }

    /// The same as far as this node has looked.
    pub(crate) fn lacking(&self) -> u64 {
        self.0.lock().contents.values().filter(|is_lost| !**is_lost).count() as u64
    }

    /// Has these contents fetched, and gives those that no other node could supply.
    pub(crate) fn request(&self, missing: &[Content]) -> Vec<Content> {
        let mut lacking = self.0.lock();
        missing.iter().filter(|content| *lacking.contents.entry(**content).or_default()).copied().collect()
    }

    fn wanted(&self, with_lost: bool) -> Vec<Content> {
        self.0
            .lock()
            .contents
            .iter()
            .filter(|(_, is_lost)| with_lost || !**is_lost)
            .map(|(content, _)| *content)
            .collect()
    }
}

/// Finds and fetches what this node lacks, until it is dropped.
pub(crate) async fn keep_complete(context: Arc<Context>, node: Node, cluster: Cluster) {
    let (mut scanned, mut lost_tried) = (None::<Instant>, Instant::now());
    loop {
        let (serves, new) = (node.serves() || cluster.rests(), node.take_new_contents());
        let is_due = scanned.is_none_or(|at| at.elapsed() >= Duration::from_secs(limits::FILE_COMPARE_SECONDS));
        let with_lost = lost_tried.elapsed() >= LOST_AGAIN;
        let suspects = new.filter(|_| !is_due).map(|new| [new, context.cluster_files.wanted(with_lost)].concat());
        if suspects.is_none() {
            scanned = Some(Instant::now());
        }
        if let Err(error) = look(&context, &node, suspects).await {
            tracing::warn!(%error, "cannot list the files");
            scanned = None;
        }
        context.cluster_files.0.lock().is_known = serves && scanned.is_some();
        let wanted = context.cluster_files.wanted(with_lost);
        let is_idle = wanted.is_empty() || !node.accepting();
        if !is_idle {
            fetch(&context, (&node, &cluster), wanted).await;
        }
        if with_lost {
            lost_tried = Instant::now();
        }
        sleep(Duration::from_millis(if is_idle && !serves { CLUSTER_HEALTH_MS } else { CLUSTER_PAUSE_MS })).await;
    }
}

/// Notes which of these contents, or of all, are referred to and not here.
async fn look(context: &Context, node: &Node, suspects: Option<Vec<Content>>) -> Result<(), ViewError> {
    if suspects.as_ref().is_some_and(Vec::is_empty) {
        return Ok(());
    }
    let (node, blobs, files) = (node.clone(), context.blobs.clone(), context.cluster_files.clone());
    blocking(context, move || {
        let lacks = |content: &Content| !blobs.has(&BlobHash(content.hash), content.bytes);
        for content in suspects.map_or_else(|| contents::filter(node.projection(), lacks), Ok)? {
            if lacks(&content) && contents::referenced(node.projection(), &content.hash)?.is_some() {
                files.0.lock().contents.entry(content).or_default();
            } else {
                files.0.lock().contents.remove(&content);
            }
        }
        Ok(())
    })
    .await
}

async fn fetch(context: &Context, (node, cluster): (&Node, &Cluster), mut wanted: Vec<Content>) {
    let (mut asked, mut is_sure) = (BTreeSet::from([context.member]), true);
    for member in context.peers().into_iter().filter(|member| cluster.is_reached(*member)) {
        let fetching = async {
            let mut link = dial_for_files(context, member).await?;
            for content in wanted.iter().take_while(|_| node.accepting()) {
                if fetch_blob(context, &mut link, listed(content)).await? {
                    context.cluster_files.0.lock().contents.remove(content);
                }
            }
            Ok::<_, Failed>(())
        };
        if let Err(error) = fetching.await {
            tracing::debug!(member, %error, "files could not be fetched");
            is_sure = false;
        }
        asked.insert(member);
        wanted.retain(|content| context.cluster_files.0.lock().contents.contains_key(content));
        if wanted.is_empty() {
            return;
        }
    }
    if is_sure && node.accepting() && cluster.is_majority(&asked) {
        context.cluster_files.0.lock().contents.extend(wanted.into_iter().map(|content| (content, true)));
    }
}

async fn dial_for_files(context: &Context, member: Member) -> Result<crate::link::Link, LinkError> {
    let (_, mut link) = context.dial(member, Class::Blob).await?;
    // The other node reads all of a file before it sends the first part.
    link.receiver().set_silence_max(Some(Duration::from_secs(limits::FILE_SILENCE_SECONDS_MAX)));
    Ok(link)
}

/// Asks every other node, and waits until this one and those that succeeded are a majority. The others go on in the background.
pub(crate) async fn on_majority<F>(
    context: &Arc<Context>,
    cluster: &Cluster,
    ask: impl Fn(Arc<Context>, Member) -> F + Clone + Send + 'static,
) -> Result<(), String>
where
    F: Future<Output = Result<(), LinkError>> + Send,
{
    let peers = context.peers();
    let (done, mut results) = mpsc::channel(peers.len().max(1));
    for member in peers {
        let (context, cluster, ask, done) = (context.clone(), cluster.clone(), ask.clone(), done.clone());
        let asking = async move {
            let begun = Instant::now();
            loop {
                if cluster.is_reached(member) && ask(context.clone(), member).await.is_ok() {
                    _ = done.send(member).await;
                    return;
                }
                if done.is_closed() || begun.elapsed() >= Duration::from_millis(CLUSTER_CURRENT_MS) {
                    return;
                }
                sleep(Duration::from_millis(CLUSTER_PAUSE_MS)).await;
            }
        };
        tokio::spawn(timeout(TAKE_PATIENCE, asking));
    }
    drop(done);
    let mut holders = BTreeSet::from([context.member]);
    while !cluster.is_majority(&holders) {
        holders.insert(results.recv().await.ok_or("a majority of the nodes did not store it")?);
    }
    Ok(())
}

impl Group {
    /// In a cluster: fetches a content from any node that has it, unless it is here. Returns whether it is here then.
    pub async fn fetch_file(&self, blob: ListedBlob) -> bool {
        let (context, Some(cluster)) = (&self.context, self.cluster()) else { return false };
        let blobs = context.blobs.clone();
        if blocking(context, move || blobs.has(&blob.hash, blob.size)).await {
            return true;
        }
        for member in context.peers().into_iter().filter(|member| cluster.is_reached(*member)) {
            if let Ok(mut link) = Box::pin(dial_for_files(context, member)).await
                && matches!(Box::pin(fetch_blob(context, &mut link, blob)).await, Ok(true))
            {
                return true;
            }
        }
        false
    }

    /// In a cluster: tells the other nodes, in the background, that an upload was sent or is gone.
    pub fn announce_upload(&self, name: &str) {
        let Some(cluster) = self.cluster() else { return };
        for member in self.context.peers().into_iter().filter(|member| cluster.is_reached(*member)) {
            let (context, name) = (self.context.clone(), name.to_owned());
            // A node that misses it removes its copy when that expires.
            tokio::spawn(async move {
                uploads::tell_one(&context, (member, &mut dial_for_files(&context, member).await?), &name)
                    .await
                    .map(drop)
            });
        }
    }
}
