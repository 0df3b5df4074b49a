//! How far this node's data can be trusted: damage to its log, unmerged data in quarantine, contact with the others.
//! Must never call something lost that the state still has.

use std::sync::Arc;
use std::time::Duration;

use holdfast_core::failover::Member;
use holdfast_store::last_copy::{self, Evidence, Unmerged};
use holdfast_store::node::{Node, Role};

use super::bootstrap::blocking;
use super::context::Context;
use super::desk::DeskError;
use super::service::Group;
use crate::limits;

/// Lists the unmerged data until there is none; more appears only at a start. A state whose records are back is removed.
pub(super) async fn watch_quarantine(context: Arc<Context>, node: Node) {
    while !context.unmerged.lock().is_empty() {
        tokio::time::sleep(Duration::from_millis(limits::QUARANTINE_LOOK_MS)).await;
        let (data, node) = (context.place.data.clone(), node.clone());
        let list = move || {
            let mut found = last_copy::unmerged(&data)?;
            found.retain(|kept| !node.release_if_recovered(kept).unwrap_or(false));
            std::io::Result::Ok(found)
        };
        if let Ok(found) = blocking(&context, list).await {
            *context.unmerged.lock() = found;
        }
    }
}

impl Group {
    /// The data in this node's quarantine that was not merged.
    #[must_use]
    pub fn unmerged(&self) -> Vec<Unmerged> {
        self.context.unmerged.lock().clone()
    }

    /// Refuses to let a node go whose quarantine holds unmerged data: its disk would be erased next.
    pub(crate) async fn refuse_to_drop_unmerged(&self, nodes: &[Member]) -> Result<(), DeskError> {
        if !self.peers_with_unmerged().is_empty() {
            self.exchange_reports().await;
        }
        let mut keepers = self.peers_with_unmerged();
        keepers.extend(self.unmerged().first().map(|_| self.member()));
        keepers.retain(|node| nodes.contains(node));
        last_copy::guard("a quarantine", Evidence::Compared { without_copy: keepers.len() as u64 }).map_err(|_| {
            let nodes = crate::number_list(&keepers);
            let text = format!(
                "these nodes have unmerged data in quarantine: {nodes}. Review it and move it away while they run, or \
                 remove them with --force and keep their disks"
            );
            DeskError::new("pair_refused", text)
        })
    }

    /// Whether this node receives what the active node or the majority commits.
    #[must_use]
    pub fn is_in_contact(&self) -> bool {
        let follows = || {
            let active =
                self.driver().latest().and_then(|status| status.active).filter(|active| *active != self.member());
            active.is_some_and(|active| self.context.is_reached(active)) && self.node.accepting()
        };
        self.node.serves() || self.cluster().map_or_else(follows, holdfast_cluster::Cluster::is_current)
    }

    /// Damage to this node's log and what to do about it, in one sentence; `None` when none is known.
    #[must_use]
    pub fn log_notice(&self) -> Option<String> {
        let found = self.node.log().damage().known()?;
        let has_other = self.settings().others(self.member()).0.is_some();
        let help = match (has_other, self.node.role()) {
            (true, _) if self.cluster().is_some() => {
                "check its disk: it is resynced from the other nodes automatically"
            }
            (true, Role::Standby) => {
                "it should not become active: it is filled again by itself from the node that is, as soon as the disk has room for a copy"
            }
            (true, Role::Active) => {
                "the other node should be active: when the pair is protected, run `holdfast switchover`; then this one is filled again by itself"
            }
            (false, _) => {
                "no other machine may have it: run `holdfast backup now --full` and check the disk. To end this alarm, then stop the \
                 server, run `holdfast log mend`, and start it"
            }
        };
        Some(format!("{found}. People miss nothing: the state of this node has all of it. But {help}"))
    }
}
