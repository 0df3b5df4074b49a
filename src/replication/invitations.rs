//! Listing and revoking the open invitations of a pair or cluster. Each exists only in the memory of the node that created it, so the
//! others ask that node. Must never reveal a token.

use futures_util::future::join_all;
use holdfast_base::clock::now_ms;
use holdfast_core::command::Actor;
use holdfast_core::failover::Member;
use holdfast_core::rows::PairMemberKind;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::desk::DeskError;
use crate::invite::ListedInvite;
use crate::service::Group;

pub(crate) const LIST_PATH: &str = "/node/invitations";
/// Followed by the invitation's ID.
pub(crate) const REVOKE_PATH: &str = "/node/revoke/";

/// What an invited machine becomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum InvitedRole {
    /// A learner, and later a voter, of a cluster.
    Node,
    /// A read replica.
    Replica,
    /// The standby of a pair.
    Standby,
    /// The witness of a pair.
    Witness,
}

/// An invitation that has not been used, revoked or expired.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct NodeInvitation {
    /// Its ID, which is no secret.
    pub id: String,
    /// The node that created it.
    pub node: Member,
    /// What the invited machine becomes.
    pub role: InvitedRole,
    /// The node that the machine replaces.
    pub replaces: Option<Member>,
    /// When it expires, in Unix milliseconds.
    pub expires_ms: u64,
}

/// The open invitations of all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct NodeInvitationList {
    /// The oldest first.
    pub items: Vec<NodeInvitation>,
    /// Nodes whose invitations are not listed, because they do not respond or run an older version.
    pub unanswered: Vec<Member>,
}

impl Group {
    pub(crate) fn own_invitations(&self) -> Vec<NodeInvitation> {
        let describe = |ListedInvite { id, open, is_replica, replaces }| {
            let role = match open.kind {
                PairMemberKind::Witness => InvitedRole::Witness,
                PairMemberKind::Data if is_replica => InvitedRole::Replica,
                PairMemberKind::Data if self.node.is_clustered() => InvitedRole::Node,
                PairMemberKind::Data => InvitedRole::Standby,
            };
            NodeInvitation { id, node: self.member(), role, replaces, expires_ms: open.expires_ms }
        };
        self.desk.invites.list(now_ms()).into_iter().map(describe).collect()
    }

    /// Asks every data node for its open invitations.
    pub async fn invitations(&self) -> NodeInvitationList {
        let mut list = NodeInvitationList { items: self.own_invitations(), unanswered: Vec::new() };
        let ask = |node| async move { (node, self.ask_node::<Vec<NodeInvitation>>(node, LIST_PATH).await) };
        for (node, answer) in join_all(self.peers().into_iter().map(ask)).await {
            match answer {
                Some(items) => list.items.extend(items),
                None => list.unanswered.push(node),
            }
        }
        list.items.sort_by_key(|invitation| invitation.expires_ms);
        list
    }

    /// Revokes an invitation on the node that has it. If it was the only one to replace a working node, that node stays.
    ///
    /// # Errors
    /// [`DeskError`]: there is no such invitation, a machine is joining with it, or its node may be one that does not respond.
    pub async fn revoke_invitation(&self, id: &str, actor: Actor) -> Result<NodeInvitation, DeskError> {
        let unanswered = |nodes: &[Member]| {
            let nodes = crate::number_list(nodes);
            let text = format!(
                "the invitation may still be open on a node that did not answer ({nodes}): restart that node to end it"
            );
            DeskError::new("invitation_node_unreachable", text)
        };
        let mut list = self.invitations().await;
        let Some(place) = list.items.iter().position(|one| one.id.eq_ignore_ascii_case(id.trim())) else {
            let unknown = DeskError::new("invitation_not_found", "no open invitation has this ID");
            return Err(if list.unanswered.is_empty() { unknown } else { unanswered(&list.unanswered) });
        };
        let invitation = list.items.remove(place);
        let is_revoked = match invitation.node == self.member() {
            true => Some(self.desk.invites.revoke(&invitation.id)),
            false => self.ask_node(invitation.node, &format!("{REVOKE_PATH}{}", invitation.id)).await,
        };
        if !is_revoked.ok_or_else(|| unanswered(&[invitation.node]))? {
            let text = "a machine is joining with this invitation: remove it once it is listed";
            return Err(DeskError::new("invitation_in_use", text));
        }
        if let Some(old) = invitation.replaces.filter(|old| list.items.iter().all(|one| one.replaces != Some(*old)))
            && let Err(error) = self.cancel_replacements(|node| node == old, &actor).await
        {
            tracing::warn!(%error, node = old, "an invitation was revoked, but its node is still marked to be replaced");
        }
        Ok(invitation)
    }
}
