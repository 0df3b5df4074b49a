//! Files of messages on both data nodes. A message with a file is acknowledged by the same rule as its text: as long as a standby
//! follows, the active asks it to take the content before the message is logged. Whatever one of them missed while it was away, it
//! fetches from the other one: see `copies`.

use std::collections::BTreeMap;
use std::fs::File;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures_util::future::try_join_all;
use holdfast_base::blobs::{BlobError, BlobHash, BlobStore};
use holdfast_base::ops::work::{AtWork, WorkProgress};
use holdfast_core::chat::files::content_key;
use holdfast_core::entry::Digest;
use holdfast_core::failover::Member;
use holdfast_core::view::View as _;
use holdfast_store::node::{Node, Role};
use tokio::sync::{Mutex, OwnedMutexGuard};

use super::bootstrap::{Failed, blocking, here, in_parallel};
use super::cluster::files::{on_holders, on_majority};
use super::cluster::surplus;
use super::context::Context;
use super::link::{Link, LinkError};
use super::quarantine;
use super::service::Group;
use super::uploads;
use super::wire::{BlobMessage, Class, ListedBlob};
use crate::limits;

/// How many standbys follow this node's log: none or one. Whoever follows is asked to take files.
#[derive(Debug, Default)]
pub(super) struct Followers {
    now: AtomicUsize,
    /// How often one has begun.
    sessions: AtomicUsize,
}

/// One that follows; it does not any more when this is dropped.
pub(super) struct Follows<'a>(&'a Followers);

impl Followers {
    /// Somebody begins to follow.
    pub(super) fn one(&self) -> Follows<'_> {
        self.sessions.fetch_add(1, Ordering::SeqCst);
        self.now.fetch_add(1, Ordering::SeqCst);
        Follows(self)
    }

    pub(super) fn any(&self) -> bool {
        self.now.load(Ordering::SeqCst) > 0
    }

    pub(super) fn sessions(&self) -> usize {
        self.sessions.load(Ordering::SeqCst)
    }
}

impl Drop for Follows<'_> {
    fn drop(&mut self) {
        self.0.now.fetch_sub(1, Ordering::SeqCst);
    }
}

/// One lock for each content that is being taken from a node. A node may offer the same content twice, as an upload and in its
/// background sync; the second request waits for the first transfer.
#[derive(Debug, Default)]
pub(super) struct Transfers(parking_lot::Mutex<BTreeMap<(Member, BlobHash), TransferLock>>);

type TransferLock = Weak<Mutex<()>>;

impl Transfers {
    fn lock(&self, from: Member, hash: BlobHash) -> impl Future<Output = OwnedMutexGuard<()>> + use<> {
        let mut locks = self.0.lock();
        locks.retain(|_, lock| lock.strong_count() > 0);
        let lock = locks.get(&(from, hash)).and_then(Weak::upgrade).unwrap_or_default();
        locks.insert((from, hash), Arc::downgrade(&lock));
        lock.lock_owned()
    }
}

impl Group {
    /// Waits until the other data node has these contents, too, as long as it follows this one. A node that nobody follows
    /// acknowledges alone, files as well as texts. In a cluster it waits for the holders of each.
    ///
    /// # Errors
    /// Why, for people, when it follows and does not take them.
    pub async fn both_have(&self, blobs: &[ListedBlob]) -> Result<(), String> {
        if blobs.is_empty() {
            return Ok(());
        }
        if let Some(cluster) = self.cluster() {
            for blob in blobs {
                self.fetch_file(*blob).await.then_some(()).ok_or("no node that responds has it")?;
            }
            return try_join_all(blobs.iter().map(|blob| on_holders(&self.context, cluster, *blob))).await.map(drop);
        }
        self.while_followed(|member| ask_to_take(&self.context, member, blobs)).await.map(drop)
    }

    /// Waits until the other data node has a finished upload, record and content, as long as it follows this one.
    pub async fn share_upload(&self, name: &str) -> Result<(), String> {
        if let Some(cluster) = self.cluster() {
            let name: Arc<str> = name.into();
            let ask = move |context: Arc<Context>, member| {
                let name = name.clone();
                async move { uploads::share_finished(&context, member, &name).await }
            };
            return on_majority(&self.context, cluster, ask).await;
        }
        if !self.while_followed(|member| uploads::share_finished(&self.context, member, name)).await? {
            self.context.copies.uploads_alone.fetch_add(1, Ordering::AcqRel);
        }
        Ok(())
    }

    /// Repeats a request to the standby until it succeeds (`true`), or no standby follows (`false`).
    async fn while_followed<F: Future<Output = Result<(), LinkError>>>(
        &self,
        ask: impl Fn(Member) -> F,
    ) -> Result<bool, String> {
        let Some(member) = self.other_data() else { return Ok(false) };
        let begun = tokio::time::Instant::now();
        while self.context.followers.any() {
            let why = match tokio::time::timeout(TAKE_PATIENCE, ask(member)).await {
                Ok(Ok(())) => return Ok(true),
                Ok(Err(error)) => error.to_string(),
                Err(_) => "it takes too long".to_owned(),
            };
            if begun.elapsed() >= TAKE_PATIENCE {
                return Err(why);
            }
            tokio::time::sleep(TAKE_AGAIN).await;
        }
        Ok(false)
    }

    /// Which of these blobs the active no longer refers to. For a standby whose disk is full: it takes no records, so its own state never
    /// learns of the deletions that would make room. Empty unless this node's log is a prefix of the active's.
    pub async fn deleted_at_active(&self, blobs: Vec<ListedBlob>) -> Result<Vec<ListedBlob>, LinkError> {
        let Some(member) = self.other_data() else { return Ok(Vec::new()) };
        let end = self.node.log().last_position();
        let (_, mut link) = self.context.dial(member, Class::Blob).await?;
        link.sender().send(&BlobMessage::AskDeleted { index: end.index, chain: end.chain, blobs }).await?;
        match link.receiver().receive().await? {
            BlobMessage::Blobs(deleted) => Ok(deleted),
            _ => Err(LinkError::Closed),
        }
    }

    /// The names of the uploads that other nodes have changed since the last call.
    pub fn take_changed_uploads(&self) -> std::collections::BTreeSet<String> {
        std::mem::take(&mut self.context.uploads_changed.lock())
    }

    /// Whether the state here refers to every content that is needed: a standby that is behind has messages still to come.
    pub fn knows_what_is_needed(&self) -> bool {
        let (lag, have) = (&self.context.lag, self.node.applied_index());
        let is_behind = || lag.latest().last == 0 || lag.seconds_behind(have, self.context.now_ms()) > 0;
        self.node.serves() || (!self.node.is_clustered() && (self.other_data().is_none() || !is_behind()))
    }

    /// Whether a diverged tail waits to be proposed again, or was not merged: what it refers to is in no row.
    pub fn has_unsalvaged(&self) -> bool {
        let data = &self.context.place.data;
        let waits = |tails: std::io::Result<Vec<quarantine::Tail>>| tails.map_or(true, |tails| !tails.is_empty());
        waits(quarantine::unsalvaged(data)) || waits(quarantine::without_items(data)) || !self.unmerged().is_empty()
    }
}

/// How long the standby may take for the files of one message.
pub(super) const TAKE_PATIENCE: Duration = Duration::from_secs(limits::FILE_TAKE_SECONDS_MAX);
/// Before it is asked again.
const TAKE_AGAIN: Duration = Duration::from_millis(200);

pub(super) async fn ask_to_take(context: &Context, member: Member, blobs: &[ListedBlob]) -> Result<(), LinkError> {
    let (_, mut link) = context.dial(member, Class::Blob).await?;
    for blob in blobs {
        hand_over(context, &mut link, *blob).await?.then_some(()).ok_or(LinkError::Closed)?;
    }
    Ok(())
}

/// Has the other node take one blob. Returns whether it did.
pub(super) async fn hand_over(context: &Context, link: &mut Link, blob: ListedBlob) -> Result<bool, LinkError> {
    // It says nothing while it fetches.
    link.receiver().set_silence_max(None);
    link.sender().send(&BlobMessage::Take(blob)).await?;
    let is_taken = matches!(link.receiver().receive().await?, BlobMessage::Taken { hash } if hash == blob.hash);
    if is_taken {
        note_shared(context, blob);
    }
    Ok(is_taken)
}

/// Only a pair keeps track of which contents both nodes have.
fn note_shared(context: &Context, blob: ListedBlob) {
    if context.cluster.get().is_none() {
        context.copies.note_shared(blob.hash, context.now_ms());
    }
}

/// Has a content of the node that asks for it, if it is not here yet.
async fn take(context: &Arc<Context>, from: Member, blob: ListedBlob) -> Result<(), Failed> {
    let _transfer = context.transfers.lock(from, blob.hash).await;
    if context.blobs.bytes(&blob.hash).map_err(here)? == Some(blob.size) {
        return Ok(());
    }
    let (_, mut link) = context.dial(from, Class::Blob).await?;
    fetch_blob(context, &mut link, blob).await?;
    let has = context.blobs.exists(&blob.hash).map_err(here)?;
    has.then_some(()).ok_or_else(|| here("it is not there any more"))
}

/// Fetches all blobs of another data node that are not here yet.
pub(super) async fn fetch_missing(context: &Arc<Context>, from: Member, at_work: &Arc<AtWork>) -> Result<(), Failed> {
    let (_, mut link) = context.dial(from, Class::Blob).await?;
    let (mut missing, mut after) = (Vec::new(), None);
    loop {
        link.sender().send(&BlobMessage::List { after, max: limits::BLOB_LIST_MAX }).await?;
        let BlobMessage::Blobs(page) = link.receiver().receive().await? else { continue };
        let Some(last) = page.last() else { break };
        after = Some(last.hash);
        for blob in page {
            if context.blobs.bytes(&blob.hash).map_err(here)? != Some(blob.size) {
                missing.push(blob);
            }
        }
    }
    drop(link);
    fetch_all(context, from, (missing, at_work), |_| true).await
}

/// Fetches these blobs over several links. `arrived` hears of each, and says whether to go on.
pub(super) async fn fetch_all(
    context: &Arc<Context>,
    from: Member,
    (missing, at_work): (Vec<ListedBlob>, &Arc<AtWork>),
    arrived: impl Fn(ListedBlob) -> bool + Send + Sync + 'static,
) -> Result<(), Failed> {
    if missing.is_empty() {
        return Ok(());
    }
    tracing::info!(missing = missing.len(), "fetching files from the other data node");
    let total = missing.iter().map(|blob| blob.size).sum();
    at_work.tell(WorkProgress { total, ..WorkProgress::default() });
    let shared = Arc::new((missing, AtomicUsize::new(0), at_work.clone(), arrived));
    in_parallel(context, Class::Blob, from, move |context: Arc<Context>, mut link: Link| {
        let shared = shared.clone();
        async move {
            let (missing, next, at_work, arrived) = &*shared;
            while let Some(blob) = missing.get(next.fetch_add(1, Ordering::Relaxed)) {
                fetch_blob(&context, &mut link, *blob).await?;
                at_work.advance(blob.size);
                if !arrived(*blob) {
                    break;
                }
            }
            Ok(())
        }
    })
    .await
}

/// `false`: the other node does not have it.
pub(super) async fn fetch_blob(context: &Context, link: &mut Link, blob: ListedBlob) -> Result<bool, Failed> {
    fetch_into(context, link, blob, &context.blobs).await
}

/// The same into any store.
pub(super) async fn fetch_into(
    context: &Context,
    link: &mut Link,
    blob: ListedBlob,
    store: &BlobStore,
) -> Result<bool, Failed> {
    link.sender().send(&BlobMessage::Get { hash: blob.hash, offset: 0 }).await?;
    // Heartbeats and the health check share this thread, so every write, and removing an unfinished file, happens elsewhere.
    let blobs = store.clone();
    let mut writer = blocking(context, move || blobs.writer(blob.size)).await.map_err(here)?;
    let mut expected = 0;
    loop {
        let (bytes, last) = match link.receiver().receive().await {
            Ok(BlobMessage::Part { offset, bytes, last }) if offset == expected => (bytes, last),
            other => {
                blocking(context, move || drop(writer)).await;
                return match other? {
                    // It was removed there meanwhile: nothing refers to it any more.
                    BlobMessage::Unknown { .. } => Ok(false),
                    _ => Err(here("a blob did not arrive in order")),
                };
            }
        };
        expected += bytes.len() as u64;
        writer = blocking(context, move || writer.write(&bytes).map(|()| writer)).await.map_err(here)?;
        if last {
            break;
        }
    }
    let stored = blocking(context, move || writer.finish()).await.map_err(here)?;
    if stored.hash == blob.hash {
        return Ok(true);
    }
    // Another message may refer to what arrived. If none does, the sweep removes it.
    Err(here(format!("blob {} arrived with another content", blob.hash)))
}

/// Lists blobs and hands them out.
pub(super) async fn serve(
    context: &Arc<Context>,
    node: &Node,
    (peer, mut link): (Member, Link),
) -> Result<(), LinkError> {
    loop {
        match link.receiver().receive().await? {
            BlobMessage::List { after, max } => {
                let blobs = context.blobs.clone();
                // An empty page would say that this node has none of them.
                let page = blocking(context, move || list(&blobs, after, max)).await.map_err(|error| {
                    tracing::error!(%error, "the blobs cannot be listed");
                    LinkError::Closed
                })?;
                link.sender().send(&BlobMessage::Blobs(page)).await?;
            }
            BlobMessage::Get { hash, offset } => send_blob(context, &mut link, (hash, offset)).await?,
            BlobMessage::Take(blob) => {
                let answer = match take(context, peer, blob).await {
                    Ok(()) => {
                        note_shared(context, blob);
                        BlobMessage::Taken { hash: blob.hash }
                    }
                    Err(error) => {
                        tracing::warn!(%error, blob = %blob.hash, "a file of the active could not be taken");
                        BlobMessage::Unknown { hash: blob.hash }
                    }
                };
                link.sender().send(&answer).await?;
            }
            BlobMessage::AskDeleted { index, chain, blobs } => {
                let node = node.clone();
                let deleted = blocking(context, move || deleted_of(&node, (index, chain), blobs)).await;
                link.sender().send(&BlobMessage::Blobs(deleted)).await?;
            }
            BlobMessage::Verify { blob, layout } => {
                let (is_whole, hash) = (surplus::vouches_for(context, blob, layout).await, blob.hash);
                link.sender()
                    .send(&if is_whole { BlobMessage::Taken { hash } } else { BlobMessage::Unknown { hash } })
                    .await?;
            }
            BlobMessage::Upload(upload) => uploads::take(context, &mut link, upload).await?,
            _ => {}
        }
    }
}

/// Those of the standby's blobs that nothing refers to. Only the active answers, and only to a standby that has no record of its own.
fn deleted_of(node: &Node, (index, chain): (u64, Digest), mut blobs: Vec<ListedBlob>) -> Vec<ListedBlob> {
    let state = node.projection();
    let is_prefix = index <= node.applied_index() && node.log().chain_hash_at(index).is_ok_and(|own| own == chain);
    let may_answer = node.role() == Role::Active
        && is_prefix
        && holdfast_core::merge::has_open_conflicts(state).is_ok_and(|open| !open);
    blobs.retain(|blob| may_answer && state.get(&content_key(&blob.hash.0)).is_ok_and(|row| row.is_none()));
    blobs
}

fn list(blobs: &BlobStore, after: Option<BlobHash>, max: u32) -> Result<Vec<ListedBlob>, BlobError> {
    let page = blobs.page(after, max.min(limits::BLOB_LIST_MAX) as usize)?;
    Ok(page.into_iter().map(|blob| ListedBlob { hash: blob.hash, size: blob.bytes }).collect())
}

async fn send_blob(context: &Context, link: &mut Link, (hash, from): (BlobHash, u64)) -> Result<(), LinkError> {
    let blobs = context.blobs.clone();
    // Checked against its name before a byte of it goes out.
    let Ok(reader) = blocking(context, move || blobs.get(&hash)).await else {
        return link.sender().send(&BlobMessage::Unknown { hash }).await;
    };
    let bytes = reader.len_bytes();
    send_parts(context, link, (reader.into_file(), from.min(bytes)..bytes)).await
}

/// Sends these bytes of a file in parts; at least one, which may be empty.
pub(super) async fn send_parts(
    context: &Context,
    link: &mut Link,
    (file, range): (File, Range<u64>),
) -> Result<(), LinkError> {
    use std::os::unix::fs::FileExt as _;
    let (file, mut offset) = (Arc::new(file), range.start);
    loop {
        let count = (range.end - offset).min(limits::BLOB_PART_BYTES as u64);
        let file = file.clone();
        let read = blocking(context, move || {
            let mut part = vec![0; count as usize];
            file.read_exact_at(&mut part, offset).map(|()| part)
        });
        let part = read.await.map_err(LinkError::Io)?;
        let last = offset + count == range.end;
        link.sender().send(&BlobMessage::Part { offset, bytes: part.into(), last }).await?;
        if last {
            return Ok(());
        }
        offset += count;
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[test]
    fn a_content_is_taken_from_a_node_once_at_a_time() {
        let (transfers, one, other) = (Transfers::default(), BlobHash([1; 32]), BlobHash([2; 32]));
        let is_free = |from: Member, hash: BlobHash| transfers.lock(from, hash).now_or_never().is_some();
        let running = transfers.lock(1, one).now_or_never().unwrap();
        assert_eq!((is_free(1, one), is_free(1, other), is_free(2, one)), (false, true, true));
        drop(running);
        assert!(is_free(1, one));
        assert_eq!(transfers.0.lock().len(), 1);
    }
}
