//! An admin's order to remove nodes. The leader retires a node only once the others have every file; `force` retires it regardless.

use holdfast_base::blobs::BlobHash;
use holdfast_cluster::Cluster;
use holdfast_core::chat::contents::{self, Content};
use holdfast_core::cluster::Leaving;
use holdfast_core::failover::Member;
use holdfast_store::last_copy::{self, Evidence};

use crate::bootstrap::blocking;
use crate::desk::DeskError;
use crate::service::Group;

impl Group {
    /// Marks nodes to be removed. The leader changes the voters a moment later. With `force`, those that do not respond are retired at
    /// once, even if files are lost.
    ///
    /// # Errors
    /// [`DeskError`] with why not.
    pub async fn remove_nodes(&self, members: &[Member], force: bool) -> Result<(), DeskError> {
        let cluster = self.require_cluster()?;
        self.check_last_copies(members, force).await?;
        let mut forced = self.silent_nodes(cluster);
        forced.retain(|node| force && members.contains(node));
        let nodes = cluster.status().nodes;
        // A replacement may be waiting for their files, and cannot vote until they are given up.
        let is_awaited =
            |member: &Member| forced.contains(member) && nodes.iter().any(|it| it.number == *member && it.leaving);
        match cluster.mark(members, Leaving::Removed).await {
            Err(why) if !members.iter().all(is_awaited) => return Err(self.explain(why, members)),
            _ => {}
        }
        for member in forced {
            super::host::retire(&self.context, &self.node, member).await?;
        }
        Ok(())
    }

    /// The voters and learners that do not respond.
    fn silent_nodes(&self, cluster: &Cluster) -> Vec<Member> {
        let (layout, mut nodes) = (cluster.layout(), self.peers());
        nodes.retain(|node| !cluster.is_reached(*node) && layout.replica(*node).is_none());
        nodes
    }

    /// Refuses to let silent nodes go while some files are on no node that responds, unless that is forced.
    pub(super) async fn check_last_copies(&self, members: &[Member], force: bool) -> Result<(), DeskError> {
        let cluster = self.require_cluster()?;
        if !force {
            self.refuse_to_drop_unmerged(members).await?;
        }
        let silent = self.silent_nodes(cluster);
        if !self.node.serves() || !members.iter().any(|node| silent.contains(node)) {
            return Ok(());
        }
        let names = crate::number_list(&silent);
        let (layout, node, blobs) = (cluster.layout(), self.node.clone(), self.context.blobs.clone());
        let is_unreachable = move |content: &Content| {
            layout.holders_of(&content.hash).iter().all(|holder| silent.contains(holder))
                && !blobs.has(&BlobHash(content.hash), content.bytes)
        };
        let unreachable = blocking(&self.context, move || contents::filter(node.projection(), is_unreachable)).await;
        // One node can always be marked for replacement: the leader keeps it until its files are safe or given up.
        let is_marked = cluster.status().nodes.iter().any(|it| it.leaving && members.contains(&it.number));
        let reported = if is_marked || members.len() > 1 { cluster.files_unavailable() } else { 0 };
        let count = unreachable.map_err(DeskError::failed)?.len() as u64 + reported;
        let evidence =
            if force { Evidence::Forced { lost: count } } else { Evidence::Compared { without_copy: count } };
        last_copy::guard("a removed node", evidence).map_err(|_| {
            let text = format!(
                "up to {count} files are only on nodes that do not respond ({names}): start one of them first, or accept the loss with \
                 `holdfast cluster remove --force`"
            );
            DeskError::new("cluster_last_copy", text)
        })
    }
}
