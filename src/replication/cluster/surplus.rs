//! Copies outside this node's share. One is removed only when every holder has just verified its own, by the same layout. A node that has
//! vouched for a copy by a newer layout no longer removes it by an older one, so two nodes never rely on each other.

use holdfast_core::chat::contents::Content;
use holdfast_store::last_copy::{self, Evidence};
use tokio::time::timeout;

use super::files::{Links, while_reached};
use crate::bootstrap::blocking;
use crate::context::Context;
use crate::files::TAKE_PATIENCE;
use crate::service::Group;
use crate::wire::{BlobMessage, ListedBlob};

/// A holder's side: whether it holds the content by this layout, and has just read it without finding damage.
pub(crate) async fn vouches_for(context: &Context, blob: ListedBlob, version: u64) -> bool {
    let Some(layout) = context.cluster.get().map(holdfast_cluster::Cluster::layout) else { return false };
    if layout.version != version || !layout.holders_of(&blob.hash.0).contains(&context.member) {
        return false;
    }
    let (blobs, files) = (context.blobs.clone(), context.cluster_files.clone());
    blocking(context, move || {
        drop(files.removal.lock());
        let is_whole = blobs.get(&blob.hash).is_ok();
        if !is_whole {
            files.request(&[Content { hash: blob.hash.0, bytes: blob.size }]);
        }
        is_whole
    })
    .await
}

/// Has holders verify their copies, over links that it keeps.
pub struct Verifier {
    group: Group,
    links: Links,
}

impl Verifier {
    /// One for this node.
    #[must_use]
    pub fn new(group: &Group) -> Self {
        Self { group: group.clone(), links: Links::default() }
    }

    /// The version of the layout by which this node's copy is surplus, if all holders have verified theirs. A single holder is not enough.
    pub async fn verify(&mut self, blob: ListedBlob) -> Option<u64> {
        let (context, cluster) = (&self.group.context, self.group.cluster()?);
        let layout = cluster.layout();
        let holders = layout.holders_of(&blob.hash.0);
        if holders.len() < 2 || holders.contains(&context.member) {
            return None;
        }
        for member in holders {
            let asking = async {
                let link = self.links.to(context, member).await?;
                link.receiver().set_silence_max(None);
                link.sender().send(&BlobMessage::Verify { blob, layout: layout.version }).await?;
                link.receiver().receive::<BlobMessage>().await
            };
            match while_reached(cluster, member, timeout(TAKE_PATIENCE, Box::pin(asking))).await {
                Some(Ok(Ok(BlobMessage::Taken { hash }))) if hash == blob.hash => {}
                Some(Ok(Ok(_))) => return None,
                _ => {
                    self.links.close(member);
                    return None;
                }
            }
        }
        Some(layout.version)
    }
}

impl Group {
    /// Runs `remove` unless the layout has changed since [`Verifier::verify`] gave this version. Blocks.
    pub fn while_surplus<T>(&self, version: u64, remove: impl FnOnce() -> T) -> Option<T> {
        let _removal = self.context.cluster_files.removal.lock();
        let without_copy = u64::from(self.cluster()?.layout().version != version);
        last_copy::guard("a cached file", Evidence::Compared { without_copy }).ok().map(|()| remove())
    }
}
