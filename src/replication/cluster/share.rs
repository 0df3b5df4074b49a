//! This node's share of a cluster's files. Repair and rebalancing are one paced walk over the contents: the node fetches what the layout
//! gives it and it lacks.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use holdfast_base::blobs::BlobHash;
use holdfast_base::ops::disk::total_bytes;
use holdfast_base::ops::work::{WorkName, WorkProgress};
use holdfast_cluster::limits::CLUSTER_HEALTH_MS;
use holdfast_cluster::{Cluster, ClusterNode, FileShare};
use holdfast_core::chat::contents::{self, Content};
use holdfast_core::chat::files::{ALL, usage};
use holdfast_core::cluster::ClusterLayout;
use holdfast_core::view::ViewError;
use holdfast_store::node::Node;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::files::{Links, sources, while_reached};
use crate::bootstrap::blocking;
use crate::context::Context;
use crate::copies::{LOST_AGAIN, listed};
use crate::file_slices::FileSlices;
use crate::files::fetch_blob;
use crate::limits;

const REST_MAX: Duration = Duration::from_millis(limits::FILE_REST_MS_MAX);

/// How this node stands with its share.
#[derive(Default)]
pub(crate) struct ClusterFiles {
    state: Mutex<State>,
    /// Held while a surplus copy is removed, and before this node vouches for a copy.
    pub(super) removal: Mutex<()>,
}

#[derive(Default)]
struct State {
    /// `missing` counts only what the walk has still before it.
    counted: FileShare,
    /// Contents that are new, were reported, or could not be fetched.
    open: BTreeMap<Content, Gap>,
}

/// Why this node still lacks a content.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Gap {
    /// It was not fetched yet, or the transfer failed.
    #[default]
    Pending,
    /// Every node that responds lacks it; one that is down may have it.
    Unavailable,
    /// Every voter and learner lacks it. No copying helps, so it does not count as missing.
    Lost,
}

impl ClusterFiles {
    pub(crate) fn share(&self) -> FileShare {
        let state = self.state.lock();
        let count = |wanted: Gap| state.open.values().filter(|gap| **gap == wanted).count() as u64;
        let (unavailable, lost) = (count(Gap::Unavailable), count(Gap::Lost));
        FileShare {
            missing: state.counted.missing + state.open.len() as u64 - lost,
            unavailable,
            lost,
            ..state.counted
        }
    }

    /// Has these contents fetched, and gives those that no other node could supply. A walk that is under way comes to them by itself.
    pub(crate) fn request(&self, missing: &[Content]) -> Vec<Content> {
        let mut state = self.state.lock();
        if state.counted.missing == 0 && state.counted.layout > 0 {
            missing.iter().for_each(|content| _ = state.open.entry(*content).or_default());
        }
        missing
            .iter()
            .filter(|content| state.open.get(content).is_some_and(|gap| *gap != Gap::Pending))
            .copied()
            .collect()
    }
}

/// Keeps this node's share complete, until it is dropped.
pub(crate) async fn keep_complete(context: Arc<Context>, node: Node, cluster: Cluster) {
    let mut walk =
        Walk { layout: Arc::default(), context, node, cluster, links: Links::default(), lost_tried: Instant::now() };
    let (mut slices, mut is_walked) = (FileSlices::new(), false);
    loop {
        let begun = Instant::now();
        let done = if !walk.cluster.is_current() {
            Ok(true)
        } else if !is_walked || walk.is_outdated() {
            is_walked = true;
            walk.all().await
        } else if slices.is_due() {
            walk.check_slice(&mut slices).await
        } else {
            walk.open_ones().await
        };
        if done.inspect_err(|error| tracing::warn!(%error, "cannot list the files")).is_ok_and(|is_done| is_done) {
            walk.links = Links::default();
        } else {
            is_walked = false;
        }
        // Contents that cannot be fetched now must not keep it busy.
        sleep((begun.elapsed() * limits::FILE_REST_FACTOR).clamp(Duration::from_millis(CLUSTER_HEALTH_MS), REST_MAX))
            .await;
    }
}

struct Walk {
    context: Arc<Context>,
    node: Node,
    cluster: Cluster,
    /// The layout by which the share was counted.
    layout: Arc<ClusterLayout>,
    links: Links,
    lost_tried: Instant,
}

/// Some contents of this node's share.
#[derive(Default)]
struct Page {
    held: Vec<Content>,
    lacking: Vec<Content>,
    /// The last content that was looked at.
    last: Option<Content>,
}

fn bytes(contents: &[Content]) -> u64 {
    contents.iter().map(|content| content.bytes).sum()
}

async fn disk_mib(context: &Context) -> u64 {
    let data = context.place.data.clone();
    blocking(context, move || total_bytes(&data)).await.map_or(1, |bytes| (bytes >> 20).max(1))
}

impl Walk {
    fn is_outdated(&self) -> bool {
        self.cluster.layout().version != self.layout.version
    }

    fn state(&self) -> parking_lot::MutexGuard<'_, State> {
        self.context.cluster_files.state.lock()
    }

    /// Sorts the contents that `list` gives.
    async fn look(
        &mut self,
        list: impl FnOnce(&Node) -> Result<Vec<Content>, ViewError> + Send + 'static,
    ) -> Result<Page, ViewError> {
        let (node, layout, blobs, me) =
            (self.node.clone(), self.layout.clone(), self.context.blobs.clone(), self.context.member);
        blocking(&self.context, move || {
            let mut held = list(&node)?;
            let last = held.last().copied();
            held.retain(|content| layout.holders_of(&content.hash).contains(&me));
            let lacking =
                held.iter().filter(|content| !blobs.has(&BlobHash(content.hash), content.bytes)).copied().collect();
            Ok(Page { held, lacking, last })
        })
        .await
    }

    async fn page(&mut self, after: Option<Content>) -> Result<Page, ViewError> {
        self.look(move |node| contents::page(node.projection(), after)).await
    }

    /// Whether a node is about to be retired whose copies could still replace damaged ones here.
    fn takes_over_from_leaving_node(&self) -> bool {
        let is_leaving = |node: &ClusterNode| node.leaving && self.layout.holder(node.number).is_none();
        let can_help = |node: &ClusterNode| self.layout.copies == 1 || self.cluster.is_reached(node.number);
        self.cluster.status().nodes.iter().any(|node| is_leaving(node) && can_help(node))
    }

    /// Reads every copy of the share. A damaged one is set aside, and then counts as missing.
    async fn verify(&mut self) -> Result<(), ViewError> {
        let (at_work, mut after) = (self.context.work.begin(WorkName::PairFiles), None);
        at_work.tell(WorkProgress { total: self.state().counted.bytes, ..WorkProgress::default() });
        while let Page { held, lacking, last: last @ Some(_) } = self.page(after).await? {
            for content in held.into_iter().filter(|content| lacking.binary_search(content).is_err()) {
                let (blobs, hash) = (self.context.blobs.clone(), BlobHash(content.hash));
                let read = move || {
                    // A bad sector is damage too.
                    if blobs.get(&hash).is_err() && blobs.has(&hash, content.bytes) {
                        drop(blobs.set_aside(&hash, &blobs.path(&hash)));
                    }
                };
                blocking(&self.context, read).await;
                at_work.advance(content.bytes);
            }
            after = last;
        }
        at_work.done(None);
        Ok(())
    }

    /// Checks the next slice. Returns false if a whole walk must follow: a file is lost, or the share is due to be counted again.
    async fn check_slice(&mut self, slices: &mut FileSlices) -> Result<bool, ViewError> {
        let slice = slices.take(&self.context, &self.node).await?;
        if slices.has_wrapped() {
            return Ok(false);
        }
        let (lacking, disk_mib) = (self.look(move |_| Ok(slice)).await?.lacking, disk_mib(&self.context).await);
        let mut state = self.state();
        let known = state.open.len();
        lacking.into_iter().for_each(|content| _ = state.open.entry(content).or_default());
        state.counted.disk_mib = disk_mib;
        Ok(state.open.len() == known)
    }

    /// Counts the share, then fetches what it lacks. Returns whether that came to its end.
    async fn all(&mut self) -> Result<bool, ViewError> {
        let is_new = self.is_outdated();
        self.layout = self.cluster.layout();
        self.node.take_new_contents();
        if is_new && self.takes_over_from_leaving_node() {
            self.verify().await?;
        }
        let disk_mib = disk_mib(&self.context).await;
        let (mut counted, mut total, mut after) =
            (FileShare { layout: self.layout.version, disk_mib, ..FileShare::default() }, 0, None);
        while let Page { held, mut lacking, last: last @ Some(_) } = self.page(after).await? {
            (counted.files, counted.bytes) = (counted.files + held.len() as u64, counted.bytes + bytes(&held));
            lacking.retain(|content| !self.state().open.contains_key(content));
            (counted.missing, total, after) = (counted.missing + lacking.len() as u64, total + bytes(&lacking), last);
        }
        if is_new {
            // A node that has joined since may have it.
            self.state().open.values_mut().filter(|gap| **gap == Gap::Lost).for_each(|gap| *gap = Gap::Pending);
        }
        self.state().counted = counted;
        if counted.missing == 0 {
            return Ok(true);
        }
        let (at_work, mut after) = (self.context.work.begin(WorkName::PairFiles), None);
        at_work.tell(WorkProgress { total, ..WorkProgress::default() });
        while let Page { lacking, last: last @ Some(_), .. } = self.page(after).await? {
            for content in lacking {
                if self.is_outdated() || !self.open_ones().await? {
                    at_work.done(None);
                    return Ok(false);
                }
                if self.state().open.contains_key(&content) {
                    continue;
                }
                self.fetch_and_rest(content).await;
                at_work.advance(content.bytes);
                let mut state = self.state();
                state.counted.missing = state.counted.missing.saturating_sub(1);
            }
            after = last;
        }
        self.state().counted.missing = 0;
        at_work.done(None);
        Ok(true)
    }

    /// Fetches the contents that are new or still open. Returns false if some new ones were missed.
    async fn open_ones(&mut self) -> Result<bool, ViewError> {
        let Some(new) = self.node.take_new_contents() else { return Ok(false) };
        if !new.is_empty() {
            let Page { held, lacking, .. } = self.look(move |_| Ok(new)).await?;
            let all = usage(self.node.projection(), ALL)?;
            let mut state = self.state();
            let counted = &mut state.counted;
            (counted.files, counted.bytes) =
                ((counted.files + held.len() as u64).min(all.files), (counted.bytes + bytes(&held)).min(all.bytes));
            lacking.into_iter().for_each(|content| _ = state.open.entry(content).or_default());
        }
        let is_walking = self.state().counted.missing > 0;
        let with_all = self.lost_tried.elapsed() >= LOST_AGAIN;
        if with_all {
            self.lost_tried = Instant::now();
        } else if is_walking {
            return Ok(true);
        }
        let open: Vec<Content> = self
            .state()
            .open
            .iter()
            .filter(|(_, gap)| with_all || **gap != Gap::Lost)
            .map(|(content, _)| *content)
            .collect();
        if open.is_empty() {
            return Ok(true);
        }
        let asked = open.clone();
        let referenced = move |node: &Node| {
            asked
                .iter()
                .filter_map(|content| contents::referenced(node.projection(), &content.hash).transpose())
                .collect()
        };
        let lacking = self.look(referenced).await?.lacking;
        for content in open {
            if lacking.binary_search(&content).is_ok() {
                self.fetch_and_rest(content).await;
            } else {
                self.state().open.remove(&content);
            }
        }
        Ok(true)
    }

    /// Fetches a content or notes it as open. While people write, it leaves them most of the time.
    async fn fetch_and_rest(&mut self, content: Content) {
        let (begun, applied) = (Instant::now(), self.node.applied_index());
        match self.fetch(content).await {
            Ok(()) => _ = self.state().open.remove(&content),
            Err(gap) => _ = self.state().open.insert(content, gap),
        }
        if self.node.applied_index() != applied {
            sleep((begun.elapsed() * limits::FILE_REST_FACTOR).min(REST_MAX)).await;
        }
    }

    async fn fetch(&mut self, content: Content) -> Result<(), Gap> {
        let (context, links) = (&self.context, &mut self.links);
        // A node that is leaving or has been away is no holder, but may have the last copy.
        let mut unasked = context.peers();
        unasked.retain(|member| self.layout.replica(*member).is_none());
        for member in sources(context, &self.cluster, &BlobHash(content.hash)) {
            if !self.node.accepting() {
                return Err(Gap::Pending);
            }
            let fetching = async { fetch_blob(context, links.to(context, member).await?, listed(&content)).await };
            match while_reached(&self.cluster, member, Box::pin(fetching)).await {
                Some(Ok(true)) => return Ok(()),
                Some(Ok(false)) => unasked.retain(|other| *other != member),
                failed => {
                    tracing::debug!(member, ?failed, "a file could not be fetched");
                    links.close(member);
                }
            }
        }
        let is_pending = unasked.iter().any(|member| self.cluster.is_reached(*member));
        Err(if unasked.is_empty() {
            Gap::Lost
        } else if is_pending {
            Gap::Pending
        } else {
            Gap::Unavailable
        })
    }
}
