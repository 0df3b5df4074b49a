//! Whether both data nodes have every file that the state refers to. Each node finds out for itself and fetches what it lacks.
//!
//! - After a start, and whenever the other node returns, all referenced contents are compared.
//! - In between, one slice is compared at a time. A loss in it starts a complete comparison.
//! - A content that is referenced later stays open until it is known to be on both nodes. The usual one was copied before its message was
//!   logged, so it never opens.
//! - A content that neither node has does not count: no copy could help. The file check raises the alarm for it.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use holdfast_base::blobs::BlobHash;
use holdfast_base::ops::disk::size_text;
use holdfast_base::ops::work::WorkName;
use holdfast_core::chat::contents::{self, Content};
use holdfast_core::chat::files::{ALL, usage};
use holdfast_core::failover::{Member, Role, Status};
use holdfast_store::node::Node;
use parking_lot::Mutex;
use serde::Serialize;
use tokio::time::Instant;
use utoipa::ToSchema;

use super::bootstrap::{Failed, blocking, here};
use super::context::Context;
use super::file_slices::{self, FileSlices};
use super::files;
use super::link::Link;
use super::service::Group;
use super::wire::{BlobMessage, Class, ListedBlob};
use crate::limits;

/// How often open contents are looked at, at most.
const TICK: Duration = Duration::from_millis(200);
/// After a round that failed, and on a node without a pair.
const PAUSE: Duration = Duration::from_secs(1);
/// How often contents that neither node has are looked for.
pub(super) const LOST_AGAIN: Duration = Duration::from_secs(10);
/// How long a completed copy vouches for a content that is referenced afterwards, in milliseconds.
const SHARED_MS: u64 = 600_000;
/// Up to this many contents are asked for one by one instead of by listing all.
const PROBES_MAX: usize = 256;

/// Why a referenced content is not known to be on both nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Gap {
    Unchecked,
    MissingHere,
    MissingThere,
    /// Neither node has it.
    Lost,
}

/// How far the files of a pair are on both data nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, ToSchema)]
pub struct PairFiles {
    /// Files that messages and pictures refer to; each content counts once.
    pub total: u64,
    /// Their bytes.
    pub total_bytes: u64,
    /// Files that are not on both data nodes yet.
    pub pending: u64,
    /// Their bytes.
    pub pending_bytes: u64,
    /// Of those, the files that only the other node has.
    pub missing_here: u64,
    /// Files that no node has. They are not pending, as no copying helps.
    pub lost: u64,
    /// The nodes are still comparing, so more files may turn out to be pending.
    pub comparing: bool,
}

impl PairFiles {
    /// Whether both nodes have every file.
    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.pending == 0 && !self.comparing
    }

    /// The progress in a few words.
    #[must_use]
    pub fn progress(&self) -> String {
        if self.pending == 0 {
            return format!("the nodes are comparing their {} files", self.total);
        }
        let (done, bytes) =
            (self.total.saturating_sub(self.pending), self.total_bytes.saturating_sub(self.pending_bytes));
        format!(
            "{done} of {} files ({} of {}) are on both nodes",
            self.total,
            size_text(bytes),
            size_text(self.total_bytes)
        )
    }
}

#[derive(Default)]
struct State {
    peer: Option<Member>,
    reached: bool,
    /// Grows whenever everything has to be compared again.
    wanted: u64,
    /// The value of `wanted` that the last complete comparison began with.
    compared: Option<u64>,
    open: BTreeMap<Content, Gap>,
    /// Contents that were copied lately, and when.
    shared: HashMap<BlobHash, u64>,
    /// The pairing's version, and the record that has to be applied before this node knows all files acknowledged under earlier ones.
    catch_up: Option<(u64, u64)>,
    incomplete_since_ms: Option<u64>,
}

/// What this node knows of the copies.
#[derive(Default)]
pub(super) struct Copies {
    state: Mutex<State>,
    /// Grows whenever a finished upload may be missing on the standby.
    pub(super) uploads_alone: AtomicU64,
    /// The value of `uploads_alone` that was made up for.
    pub(super) uploads_shared: AtomicU64,
}

impl Copies {
    /// Notes that both nodes have this content now.
    pub(super) fn note_shared(&self, hash: BlobHash, now_ms: u64) {
        self.state.lock().shared.insert(hash, now_ms);
    }

    /// Takes in what changed since the last call: the other node, and newly referenced contents. Touches neither disk nor network.
    fn refresh<'a>(&'a self, context: &Context, node: &Node) -> parking_lot::MutexGuard<'a, State> {
        let peer = context.settings.latest().others(context.member).0;
        let reached = peer.is_some_and(|member| context.is_reached(member));
        let mut state = self.state.lock();
        if state.peer != peer {
            *state = State { peer, wanted: state.wanted + 1, ..State::default() };
        }
        state.wanted += u64::from(reached && !state.reached);
        state.reached = reached;
        match node.take_new_contents() {
            Some(_) if peer.is_none() => {}
            Some(new) => {
                for content in new {
                    if !state.shared.contains_key(&BlobHash(content.hash)) {
                        state.open.entry(content).or_insert(Gap::Unchecked);
                    }
                }
            }
            None => state.wanted += 1,
        }
        state
    }
}

impl Group {
    /// How far the files are, and since when they have been incomplete.
    pub(super) fn files_of(&self, status: &Status) -> (PairFiles, Option<u64>) {
        let (context, copies) = (&self.context, &self.context.copies);
        // Read first: what is applied afterwards is noted by `refresh`.
        let applied = self.node.applied_index();
        let all = usage(self.node.projection(), ALL).unwrap_or_default();
        let mut files = PairFiles { total: all.files, total_bytes: all.bytes, ..PairFiles::default() };
        let mut state = copies.refresh(context, &self.node);
        if state.peer.is_none() {
            return (files, None);
        }
        for (content, gap) in state.open.iter().filter(|(_, gap)| **gap != Gap::Lost) {
            files.pending += 1;
            files.pending_bytes += content.bytes;
            files.missing_here += u64::from(*gap == Gap::MissingHere);
        }
        files.lost = state.open.len() as u64 - files.pending;
        if status.protected && state.catch_up.is_none_or(|(version, _)| version != status.pairing.version) {
            let committed = status.peer_commit.max(self.node.committed_index());
            state.catch_up = Some((status.pairing.version, committed.min(status.log.index)));
        }
        let is_behind = if status.role == Role::Active {
            copies.uploads_alone.load(Ordering::Acquire) != copies.uploads_shared.load(Ordering::Acquire)
        } else {
            state.catch_up.is_some_and(|(_, index)| applied < index)
        };
        files.comparing = is_behind || all.files > 0 && state.compared != Some(state.wanted);
        let since_ms = state.incomplete_since_ms.unwrap_or_else(|| context.now_ms());
        state.incomplete_since_ms = (!files.is_complete()).then_some(since_ms);
        (files, state.incomplete_since_ms)
    }

    /// Has contents compared again, because they were found missing here or were repaired. Returns those that the other node cannot supply
    /// now: it lacks them too, does not answer, or does not exist.
    pub fn fetch_from_peer(&self, missing: &[Content]) -> Vec<Content> {
        if self.cluster().is_some() {
            return self.context.cluster_files.request(missing);
        }
        let mut state = self.context.copies.refresh(&self.context, &self.node);
        if state.peer.is_none() {
            return missing.to_vec();
        }
        let can_fetch = state.reached && self.node.accepting();
        let is_unavailable = |content: &&Content| {
            state.shared.remove(&BlobHash(content.hash));
            *state.open.entry(**content).or_insert(Gap::MissingHere) == Gap::Lost || !can_fetch
        };
        missing.iter().filter(is_unavailable).copied().collect()
    }

    /// Notes that a content was removed from this node.
    pub fn forget_copy(&self, hash: &BlobHash) {
        self.context.copies.state.lock().shared.remove(hash);
    }

    /// Referenced contents that this node lacks and the other one may have.
    pub(super) async fn last_copies_there(&self) -> Result<Vec<Content>, Failed> {
        let (node, blobs) = (self.node.clone(), self.context.blobs.clone());
        let scan = move || contents::filter(node.projection(), |one| !blobs.has(&BlobHash(one.hash), one.bytes));
        Ok(self.note_missing(blocking(&self.context, scan).await.map_err(here)?))
    }

    /// As [`Self::last_copies_there`], for an emergency: with more files than one slice, it checks only those that are not known to be
    /// on both nodes. Also returns whether the comparison is incomplete, so that more may be missing.
    pub(super) async fn known_last_copies_there(&self) -> Result<(Vec<Content>, bool), Failed> {
        if usage(self.node.projection(), ALL).map_err(here)?.files <= file_slices::files_per_slice() {
            return Ok((self.last_copies_there().await?, false));
        }
        let (open, is_incomplete) = {
            let state = self.context.copies.refresh(&self.context, &self.node);
            (Vec::from_iter(state.open.keys().copied()), state.compared != Some(state.wanted))
        };
        let (node, blobs) = (self.node.clone(), self.context.blobs.clone());
        let check = move || {
            let is_missing = |one: &Content| {
                holdfast_base::deadline::note_progress();
                !blobs.has(&BlobHash(one.hash), one.bytes)
                    && !matches!(contents::referenced(node.projection(), &one.hash), Ok(None))
            };
            open.into_iter().filter(is_missing).collect()
        };
        Ok((self.note_missing(blocking(&self.context, check).await), is_incomplete))
    }

    /// Has the status count these contents, and has them fetched. Returns those that the other node may have.
    fn note_missing(&self, mut missing: Vec<Content>) -> Vec<Content> {
        self.fetch_from_peer(&missing);
        let state = self.context.copies.state.lock();
        missing.retain(|content| state.open.get(content) != Some(&Gap::Lost));
        missing
    }
}

/// Compares and fetches, until it is dropped.
pub(super) async fn keep_complete(context: Arc<Context>, node: Node) {
    let (mut slices, mut lost_at) = (FileSlices::new(), Instant::now());
    let mut pause = TICK;
    loop {
        tokio::time::sleep(pause).await;
        let with_lost = lost_at.elapsed() >= LOST_AGAIN;
        let (peer, whole, open) = {
            let mut state = context.copies.refresh(&context, &node);
            let now_ms = context.now_ms();
            state.shared.retain(|_, at_ms| now_ms.abs_diff(*at_ms) < SHARED_MS);
            pause = if state.peer.is_some() { TICK } else { PAUSE };
            let Some(peer) = state.peer.filter(|_| state.reached) else { continue };
            let open = state.open.iter().filter(|(_, gap)| with_lost || **gap != Gap::Lost);
            let open: Vec<Content> = open.map(|(content, _)| *content).collect();
            (peer, (state.compared != Some(state.wanted)).then_some(state.wanted), open)
        };
        let begun = Instant::now();
        let round = Round { context: &context, node: &node, peer };
        let compared = async {
            if let Some(wanted) = whole {
                round.compare_all().await?;
                context.copies.state.lock().compared = Some(wanted);
            } else if slices.is_due() {
                round.compare_slice(&slices.take(&context, &node).await.map_err(here)?).await?;
            }
            round.compare(&open, &mut Listing::new(open.len())).await
        };
        let compared = compared.await;
        if with_lost {
            lost_at = Instant::now();
        }
        // Asking again and again how far the other node is must not slow it down.
        pause = if whole.is_some() { TICK } else { TICK.max(begun.elapsed() * 4) };
        let fetched = if compared.is_ok() { round.fetch().await } else { compared };
        if let Err(error) = fetched {
            tracing::debug!(%error, "files could not be compared with the other data node; trying again");
            pause = PAUSE;
        }
    }
}

/// One round of comparing and fetching.
#[derive(Clone, Copy)]
struct Round<'a> {
    context: &'a Arc<Context>,
    node: &'a Node,
    peer: Member,
}

impl Round<'_> {
    async fn compare_all(self) -> Result<(), Failed> {
        let (mut listing, mut after) = (Listing::new(usize::MAX), None);
        loop {
            let node = self.node.clone();
            let page = blocking(self.context, move || contents::page(node.projection(), after)).await.map_err(here)?;
            let Some(last) = page.last() else { return Ok(()) };
            after = Some(*last);
            self.compare(&page, &mut listing).await?;
        }
    }

    /// Files are rarely lost alone, so a new gap in the slice has all of them compared.
    async fn compare_slice(self, slice: &[Content]) -> Result<(), Failed> {
        let mut settled = slice.to_vec();
        {
            let state = self.context.copies.refresh(self.context, self.node);
            settled.retain(|content| !state.open.contains_key(content));
        }
        let compared = self.compare(&settled, &mut Listing::new(usize::MAX)).await;
        let mut state = self.context.copies.state.lock();
        if settled.iter().any(|content| state.open.contains_key(content)) {
            state.wanted += 1;
        }
        compared
    }

    /// Finds out where these contents are. They are in the order of their hashes.
    async fn compare(self, all: &[Content], listing: &mut Listing) -> Result<(), Failed> {
        for chunk in all.chunks(limits::PAGE_CHUNK_ROWS) {
            let mut there = Vec::with_capacity(chunk.len());
            for content in chunk {
                there.push(listing.has(self, content).await?);
            }
            let (node, blobs, asked) = (self.node.clone(), self.context.blobs.clone(), chunk.to_vec());
            let look = move || -> Result<Vec<_>, Failed> {
                let one = |content: &Content| {
                    let is_here = blobs.has(&BlobHash(content.hash), content.bytes);
                    Ok((is_here, contents::referenced(node.projection(), &content.hash).map_err(here)?.is_some()))
                };
                asked.iter().map(one).collect()
            };
            let found = blocking(self.context, look).await?;
            let mut state = self.context.copies.state.lock();
            for ((content, is_there), (is_here, is_referenced)) in chunk.iter().zip(there).zip(found) {
                // The listing may be older than a copy that was made meanwhile.
                let copied_ms = state.shared.get(&BlobHash(content.hash));
                let is_there = is_there || copied_ms.is_some_and(|at_ms| *at_ms >= listing.listed_ms);
                match (is_here, is_there) {
                    _ if !is_referenced => state.open.remove(content),
                    (true, true) => state.open.remove(content),
                    (true, false) => state.open.insert(*content, Gap::MissingThere),
                    (false, true) => state.open.insert(*content, Gap::MissingHere),
                    (false, false) => state.open.insert(*content, Gap::Lost),
                };
            }
        }
        Ok(())
    }

    /// Fetches what only the other node has, as long as there is room for it.
    async fn fetch(self) -> Result<(), Failed> {
        let missing: Vec<ListedBlob> = {
            let state = self.context.copies.state.lock();
            state.open.iter().filter(|(_, gap)| **gap == Gap::MissingHere).map(|(content, _)| listed(content)).collect()
        };
        if missing.is_empty() || !self.node.accepting() {
            return Ok(());
        }
        let at_work = Arc::new(self.context.work.begin(WorkName::PairFiles));
        let (context, node) = (self.context.clone(), self.node.clone());
        let arrived = move |blob: ListedBlob| {
            if context.blobs.has(&blob.hash, blob.size) {
                context.copies.state.lock().open.remove(&Content { hash: blob.hash.0, bytes: blob.size });
            }
            node.accepting()
        };
        let fetched = files::fetch_all(self.context, self.peer, (missing, &at_work), arrived).await;
        match &fetched {
            Ok(()) => at_work.done(None),
            Err(error) => at_work.failed("interrupted", error.to_string()),
        }
        fetched
    }
}

pub(super) const fn listed(content: &Content) -> ListedBlob {
    ListedBlob { hash: BlobHash(content.hash), size: content.bytes }
}

/// A cursor over the other node's blobs, for questions in the order of the hashes.
struct Listing {
    link: Option<Link>,
    page: Vec<ListedBlob>,
    page_max: u32,
    at_end: bool,
    /// When the first page was asked for, in Unix milliseconds.
    listed_ms: u64,
}

impl Listing {
    const fn new(questions: usize) -> Self {
        let page_max = if questions <= PROBES_MAX { 1 } else { limits::BLOB_LIST_MAX };
        Self { link: None, page: Vec::new(), page_max, at_end: false, listed_ms: 0 }
    }

    async fn has(&mut self, round: Round<'_>, content: &Content) -> Result<bool, Failed> {
        let wanted = listed(content);
        if !self.at_end && self.page.last().is_none_or(|last| last.hash < wanted.hash) {
            let link = match &mut self.link {
                Some(link) => link,
                None => {
                    self.listed_ms = round.context.now_ms();
                    self.link.insert(round.context.dial(round.peer, Class::Blob).await?.1)
                }
            };
            link.sender().send(&BlobMessage::List { after: preceding(content.hash), max: self.page_max }).await?;
            let BlobMessage::Blobs(page) = link.receiver().receive().await? else {
                return Err(here("the other node did not list its files"));
            };
            (self.at_end, self.page) = (page.is_empty(), page);
        }
        let found = self.page.binary_search_by_key(&wanted.hash, |blob| blob.hash);
        Ok(found.is_ok_and(|at| self.page[at] == wanted))
    }
}

/// The hash right before this one.
fn preceding(mut hash: [u8; 32]) -> Option<BlobHash> {
    let last = hash.iter().rposition(|byte| *byte > 0)?;
    hash[last] -= 1;
    hash[last + 1..].fill(0xff);
    Some(BlobHash(hash))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_listing_begins_right_before_the_wanted_hash() {
        let ending = |end: [u8; 2]| {
            let mut hash = [7; 32];
            hash[30..].copy_from_slice(&end);
            hash
        };
        assert_eq!(preceding(ending([1, 1])), Some(BlobHash(ending([1, 0]))));
        assert_eq!(preceding(ending([1, 0])), Some(BlobHash(ending([0, 0xff]))));
        assert_eq!(preceding([0; 32]), None);
    }

    #[test]
    fn progress_counts_files_and_bytes() {
        let files = PairFiles {
            lost: 0,
            total: 400,
            total_bytes: 80_000_000,
            pending: 300,
            pending_bytes: 60_000_000,
            ..PairFiles::default()
        };
        assert_eq!(files.progress(), "100 of 400 files (20.0 MB of 80.0 MB) are on both nodes");
        assert!(!files.is_complete() && !PairFiles { comparing: true, ..PairFiles::default() }.is_complete());
    }
}
