//! Files in a cluster: on their holders before their message is logged, and fetched on demand by the other nodes.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use holdfast_base::blobs::{BlobHash, BlobStore, Remote};
use holdfast_cluster::Cluster;
use holdfast_cluster::limits::{CLUSTER_CURRENT_MS, CLUSTER_HEALTH_MS, CLUSTER_PAUSE_MS};
use holdfast_core::cluster::FileHolder;
use holdfast_core::failover::Member;
use holdfast_core::limits::CLUSTER_NODES_MAX;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout};

use crate::bootstrap::blocking;
use crate::context::Context;
use crate::files::{TAKE_PATIENCE, ask_to_take, fetch_into};
use crate::link::{Link, LinkError};
use crate::service::Group;
use crate::wire::{Class, ListedBlob};
use crate::{limits, uploads};

/// The other nodes that respond, those most likely to have a content first.
pub(super) fn sources(context: &Context, cluster: &Cluster, hash: &BlobHash) -> Vec<Member> {
    let (layout, mut peers) = (cluster.layout(), context.peers());
    let ranking = layout.ranking(&hash.0);
    peers.retain(|member| cluster.is_reached(*member));
    peers.sort_by_key(|member| ranking.iter().position(|one| one.number == u32::from(*member)).unwrap_or(usize::MAX));
    peers
}

/// Fetches a content from any node that has it. Returns whether one had.
async fn fetch(context: &Context, blob: ListedBlob, into: &BlobStore) -> bool {
    let members =
        context.cluster.get().map_or_else(|| context.peers(), |cluster| sources(context, cluster, &blob.hash));
    for member in members {
        let fetching = async { fetch_into(context, &mut dial_for_files(context, member).await?, blob, into).await };
        if matches!(as_long_as(|| context.is_reached(member), Box::pin(fetching)).await, Some(Ok(true))) {
            return true;
        }
    }
    false
}

/// Gives up some work with another node when that stops responding, which is noticed long before the link's own timeouts.
pub(super) async fn while_reached<T>(cluster: &Cluster, member: Member, work: impl Future<Output = T>) -> Option<T> {
    as_long_as(|| cluster.is_reached(member), work).await
}

async fn as_long_as<T>(is_reached: impl Fn() -> bool, work: impl Future<Output = T>) -> Option<T> {
    let lost = async {
        while is_reached() {
            sleep(Duration::from_millis(CLUSTER_PAUSE_MS)).await;
        }
    };
    tokio::select! {
        biased;
        () = lost => None,
        done = work => Some(done),
    }
}

/// The other nodes, for work on threads that may block.
#[derive(Debug)]
pub(super) struct OtherNodes {
    /// The context owns the store.
    pub(super) context: Weak<Context>,
    pub(super) runtime: tokio::runtime::Handle,
}

impl Remote for OtherNodes {
    fn fetch(&self, hash: &BlobHash, into: &BlobStore) {
        if let Some(context) = self.context.upgrade() {
            self.runtime.block_on(fetch(&context, ListedBlob { hash: *hash, size: u64::MAX }, into));
        }
    }
}

/// Links for many files, one after the other.
#[derive(Default)]
pub(super) struct Links(BTreeMap<Member, Link>);

impl Links {
    pub(super) async fn to(&mut self, context: &Context, member: Member) -> Result<&mut Link, LinkError> {
        Ok(match self.0.entry(member) {
            Entry::Occupied(link) => link.into_mut(),
            Entry::Vacant(place) => place.insert(dial_for_files(context, member).await?),
        })
    }

    pub(super) fn close(&mut self, member: Member) {
        self.0.remove(&member);
    }
}

async fn dial_for_files(context: &Context, member: Member) -> Result<Link, LinkError> {
    let (_, mut link) = context.dial(member, Class::Blob).await?;
    // The other node reads all of a file before it sends the first part.
    link.receiver().set_silence_max(Some(Duration::from_secs(limits::FILE_SILENCE_SECONDS_MAX)));
    Ok(link)
}

/// Asks a node in the background until it succeeds, or for as long as a node may take to come back. `done` hears how that ended.
fn keep_asking<F: Future<Output = Result<(), LinkError>> + Send>(
    (context, cluster): (&Arc<Context>, &Cluster),
    (member, done): (Member, mpsc::Sender<(Member, bool)>),
    ask: impl Fn(Arc<Context>, Member) -> F + Send + 'static,
) {
    let (context, cluster, waiter) = (context.clone(), cluster.clone(), done.clone());
    let asking = async move {
        let begun = Instant::now();
        while !matches!(while_reached(&cluster, member, ask(context.clone(), member)).await, Some(Ok(()))) {
            if waiter.is_closed() || begun.elapsed() >= Duration::from_millis(CLUSTER_CURRENT_MS) {
                return false;
            }
            sleep(Duration::from_millis(CLUSTER_PAUSE_MS)).await;
        }
        true
    };
    tokio::spawn(async move { done.try_send((member, timeout(TAKE_PATIENCE, asking).await == Ok(true))) });
}

/// Asks every other node, and waits until this one and those that succeeded are a majority. The others go on in the background.
pub(crate) async fn on_majority<F: Future<Output = Result<(), LinkError>> + Send>(
    context: &Arc<Context>,
    cluster: &Cluster,
    ask: impl Fn(Arc<Context>, Member) -> F + Clone + Send + 'static,
) -> Result<(), String> {
    let (done, mut results) = mpsc::channel(CLUSTER_NODES_MAX);
    for member in context.peers() {
        keep_asking((context, cluster), (member, done.clone()), ask.clone());
    }
    drop(done);
    let mut holders = BTreeSet::from([context.member]);
    while !cluster.is_majority(&holders) {
        let (member, has_it) = results.recv().await.ok_or("a majority of the nodes did not store it")?;
        holders.extend(has_it.then_some(member));
    }
    Ok(())
}

/// Gives a content that is here to its holders, and waits until enough nodes have it, in two zones if a second one responds. This node
/// and the next in rank stand in for holders that are away or slow. Learners are waited for only while they are fit.
pub(crate) async fn on_holders(context: &Arc<Context>, cluster: &Cluster, blob: ListedBlob) -> Result<(), String> {
    loop {
        // A holder may leave during a long transfer.
        let version = cluster.layout().version;
        on_current_holders(context, cluster, blob).await?;
        if cluster.layout().version == version {
            return Ok(());
        }
    }
}

async fn on_current_holders(context: &Arc<Context>, cluster: &Cluster, blob: ListedBlob) -> Result<(), String> {
    let ask = move |context: Arc<Context>, member| async move { ask_to_take(&context, member, &[blob]).await };
    let (layout, needed, wanted) = (cluster.layout(), cluster.copies_needed(), cluster.copies_needed_with_learners());
    if !cluster.has_placed_voters() {
        return on_majority(context, cluster, ask).await;
    }
    let (ranking, node) = (layout.ranking(&blob.hash.0), |holder: &FileHolder| holder.number as Member);
    let (done, mut results) = mpsc::channel(CLUSTER_NODES_MAX);
    let (mut asked, mut stored, mut failed) = (BTreeSet::new(), BTreeSet::from([context.member]), BTreeSet::new());
    let slow_at =
        Instant::now() + Duration::from_millis(limits::FILE_STAND_IN_MS + blob.size / limits::FILE_SLOW_BYTES_PER_MS);
    loop {
        let is_usable = |holder: &FileHolder| !failed.contains(&node(holder)) && cluster.is_fit(node(holder));
        let first = ranking.iter().take(layout.copies as usize);
        let stand_ins =
            if first.clone().all(|holder| is_usable(holder)) && Instant::now() < slow_at { 0 } else { usize::MAX };
        let (have, lack): (Vec<&FileHolder>, Vec<&FileHolder>) =
            ranking.iter().partition(|holder| stored.contains(&node(holder)));
        let is_apart = |other: &FileHolder| have.first().is_some_and(|first| !first.fails_with(other));
        let enough = needed.max(wanted.min(have.len() + lack.iter().filter(|one| is_usable(one)).count()));
        let is_spread = enough < 2
            || have.iter().any(|one| is_apart(one))
            || !lack.iter().any(|one| is_apart(one) && is_usable(one));
        let is_safe = have.len() >= enough && is_spread;
        for holder in first.chain(ranking.iter().take(if is_safe { 0 } else { stand_ins })) {
            if node(holder) != context.member && asked.insert(node(holder)) {
                keep_asking((context, cluster), (node(holder), done.clone()), ask);
            }
        }
        if is_safe {
            return Ok(());
        }
        if ranking.iter().filter(|holder| !failed.contains(&node(holder))).count() < needed {
            return Err(format!("fewer than {needed} nodes stored it"));
        }
        if let Ok(Some((member, has_it))) = timeout(Duration::from_millis(CLUSTER_HEALTH_MS), results.recv()).await {
            if has_it { &mut stored } else { &mut failed }.insert(member);
        }
    }
}

impl Group {
    /// Fetches a content from any node that has it, unless it is here. Returns whether it is here then.
    pub async fn fetch_file(&self, blob: ListedBlob) -> bool {
        let (context, blobs) = (&self.context, self.context.blobs.clone());
        blocking(context, move || blobs.has(&blob.hash, blob.size)).await || fetch(context, blob, &context.blobs).await
    }

    /// Whether this node is to have a content. Only in a cluster can that be false.
    #[must_use]
    pub fn holds(&self, hash: &BlobHash) -> bool {
        self.cluster().is_none_or(|cluster| cluster.layout().holders_of(&hash.0).contains(&self.member()))
    }

    /// In a cluster: the other nodes that respond, those that hold this content first.
    #[must_use]
    pub fn sources_of(&self, hash: &BlobHash) -> Vec<Member> {
        self.cluster().map(|cluster| sources(&self.context, cluster, hash)).unwrap_or_default()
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
