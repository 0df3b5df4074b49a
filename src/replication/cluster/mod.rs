//! A node of a Raft cluster. `holdfast_cluster` has the protocol; here it gets the links, settings, snapshots and files that it shares
//! with a pair.

pub(crate) mod conversion;
mod desk;
pub(crate) mod files;
pub(crate) mod founding;
pub(crate) mod host;
pub(crate) mod recovery;
mod removal;
mod report;
pub(crate) mod share;
pub(crate) mod split;
pub(crate) mod starting;
pub(crate) mod surplus;
mod survey;

use std::sync::Arc;
use std::time::Duration;

use holdfast_cluster::Cluster;
use holdfast_cluster::limits::{CLUSTER_HEALTH_MS, CLUSTER_PAUSE_MS};
use holdfast_core::failover::Epoch;
use holdfast_store::node::{Node, Role};
use tokio::sync::watch;

use crate::bootstrap::{self, blocking};
use crate::compare::{self, Compared};
use crate::context::Context;

/// Takes part in the cluster. Returns why the process must stop.
pub(crate) async fn run(context: &Arc<Context>, node: &Node, cluster: &Cluster) -> String {
    while cluster.is_joining() && !is_part_of_the_log(context, node).await {
        tokio::time::sleep(Duration::from_millis(CLUSTER_PAUSE_MS)).await;
    }
    context.settings.ignore_state(false);
    Box::pin(cluster.run()).await
}

/// A node that joins may bring a log that Raft must never see: one that went on after a forced recovery elsewhere. It is replaced by a
/// snapshot, and what only it has is quarantined. A large cluster fills an empty node in the same way.
async fn is_part_of_the_log(context: &Arc<Context>, node: &Node) -> bool {
    for member in context.peers() {
        match compare::with_member(context, node, member).await {
            Ok((Compared::Equal { .. }, _)) => return true,
            Ok((Compared::Fork { .. } | Compared::TooOld, _)) => {}
            Ok((Compared::NotReady, _)) => continue,
            Err(error) => {
                tracing::debug!(member, %error, "the logs could not be compared");
                continue;
            }
        }
        Box::pin(bootstrap::fetch(context, node, (member, Epoch::default()))).await;
    }
    false
}

/// Keeps true what follows from the settings and from who leads. `roles` is the role for the hooks: only the leader holds a virtual IP.
pub(crate) async fn follow_settings(context: Arc<Context>, node: Node, cluster: Cluster, roles: watch::Sender<Role>) {
    let (mut looked_at, mut version) = (None, None);
    loop {
        let role = if node.leads() { Role::Active } else { Role::Standby };
        roles.send_if_modified(|before| std::mem::replace(before, role) != role);
        let applied = node.applied_index();
        if looked_at.replace(applied) != Some(applied) {
            let (settings, node) = (context.settings.clone(), node.clone());
            if let Err(error) = blocking(&context, move || settings.refresh(&node)).await {
                tracing::warn!(%error, "cannot store the members of the cluster");
                looked_at = None;
            }
        }
        let settings = context.settings.latest();
        if version.replace(settings.version()) != Some(settings.version()) {
            context.allow(&settings);
            node.set_level(settings.level().min(context.level()));
        }
        let leader = cluster.leader().filter(|leader| *leader != context.member || node.serves());
        let url = leader.and_then(|leader| settings.member(leader)).map(|leader| leader.client_url.clone());
        context.face.set(settings.client_urls(), url);
        context.notices.write(&node);
        tokio::time::sleep(Duration::from_millis(CLUSTER_HEALTH_MS)).await;
    }
}
