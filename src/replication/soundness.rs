//! What people are told of damage to this node's log, and what helps. Must never call something lost that the state still has.

use holdfast_store::node::Role;

use super::service::Group;

impl Group {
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
            (false, _) => "no other machine may have it: run `holdfast backup now --full` and check the disk",
        };
        Some(format!("{found}. People miss nothing: the state of this node has all of it. But {help}"))
    }
}
