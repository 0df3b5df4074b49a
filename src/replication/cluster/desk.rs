//! The operator's side of a cluster: moving the leadership, replacing and removing nodes, forced recovery.

use holdfast_base::blobs::BlobHash;
use holdfast_cluster::{Cluster, OrderRefusal};
use holdfast_core::chat::contents::{self, Content};
use holdfast_core::cluster::Leaving;
use holdfast_core::command::{Actor, NotePair, PairEvent};
use holdfast_core::failover::Member;
use holdfast_core::limits::CLUSTER_NODES_MAX;
use holdfast_core::rows::PairMemberKind;

use super::founding::Order;
use super::recovery::{RecoveryReport, Survivor};
use crate::desk::DeskError;
use crate::invite::Invitation;
use crate::service::Group;

impl DeskError {
    /// There is no cluster.
    #[must_use]
    pub fn no_cluster() -> Self {
        Self::new(
            "cluster_none",
            "this server belongs to no cluster: `holdfast cluster create` makes one of a single server",
        )
    }

    pub(crate) fn cluster_full() -> Self {
        let text =
            format!("a cluster has at most {CLUSTER_NODES_MAX} nodes: remove one with `holdfast cluster remove` first");
        Self::new("cluster_full", text)
    }
}

impl From<OrderRefusal> for DeskError {
    fn from(refusal: OrderRefusal) -> Self {
        let (code, text) = match refusal {
            OrderRefusal::NoLeader => {
                ("not_active", "no leader with a majority responds: see `holdfast cluster status`")
            }
            OrderRefusal::NotFound => {
                ("cluster_node_not_found", "there is no node with this number: see `holdfast cluster status`")
            }
            OrderRefusal::EvenVoters => (
                "cluster_even_voters",
                "1, 3 or 5 voters must remain, because 2 or 4 tolerate no more failures than 1 or 3: remove two nodes at once, or \
                 use `holdfast cluster replace`",
            ),
            OrderRefusal::NotReady => (
                "cluster_node_not_ready",
                "the nodes that would take over are not voters in sync, or are drained: see `holdfast cluster status`",
            ),
            OrderRefusal::TransferFailed => {
                ("cluster_transfer_failed", "the other node has not become the leader: see `holdfast cluster status`")
            }
            OrderRefusal::AllDrained => {
                ("cluster_all_drained", "no other voter could serve the users: see `holdfast cluster status`")
            }
            OrderRefusal::Refused => {
                ("cluster_refused", "this node no longer takes part in the cluster: run the command on another node")
            }
            OrderRefusal::NoReplica => {
                ("cluster_not_replica", "only a read replica has upstreams: see `holdfast cluster status`")
            }
            OrderRefusal::Replica => (
                "cluster_replica_not_replaced",
                "a read replica is not replaced: remove it, and add a new one with `holdfast cluster invite --replica`",
            ),
            OrderRefusal::OwnUpstream => (
                "cluster_own_upstream",
                "a read replica cannot follow itself, or only replicas that depend on it: name other nodes",
            ),
            OrderRefusal::NumberTaken => {
                (crate::invite::NUMBER_TAKEN, "another machine is joining at the same time: run the command again")
            }
            OrderRefusal::ZoneNotFound => {
                ("cluster_zone_not_found", "no voter or learner is in this zone: see `holdfast cluster status`")
            }
        };
        Self::new(code, text)
    }
}

impl Group {
    /// The cluster, if this node belongs to one.
    #[must_use]
    pub fn cluster(&self) -> Option<&Cluster> {
        self.context.cluster.get()
    }

    /// All other data nodes.
    #[must_use]
    pub fn peers(&self) -> Vec<Member> {
        self.context.peers()
    }

    /// The same for what only a cluster can do.
    ///
    /// # Errors
    /// `cluster_none`.
    pub fn require_cluster(&self) -> Result<&Cluster, DeskError> {
        self.cluster().ok_or_else(DeskError::no_cluster)
    }

    /// Refuses what only a pair can do.
    ///
    /// # Errors
    /// `cluster_not_pair` in a cluster.
    pub fn require_pair(&self) -> Result<(), DeskError> {
        let text = "this node belongs to a cluster, not to a pair: see `holdfast cluster --help`";
        self.cluster().map_or(Ok(()), |_| Err(DeskError::new("cluster_not_pair", text)))
    }

    /// The error for a refused order about these nodes. It names the one that does not exist.
    #[must_use]
    pub fn explain(&self, refusal: OrderRefusal, nodes: &[Member]) -> DeskError {
        let (settings, error) = (self.settings(), DeskError::from(refusal));
        match nodes.iter().find(|node| settings.member(**node).is_none()) {
            Some(node) if refusal == OrderRefusal::NotFound => {
                DeskError::new(error.code, format!("there is no node {node}: see `holdfast cluster status`"))
            }
            _ => error,
        }
    }

    /// Refuses an invitation that a cluster cannot honour.
    pub(crate) fn check_invitation(&self, kind: PairMemberKind) -> Result<(), DeskError> {
        match self.cluster() {
            Some(_) if kind == PairMemberKind::Witness => {
                Err(DeskError::new("cluster_no_witness", "a cluster has no witness: every node holds the data"))
            }
            Some(_) if !self.node.serves() => Err(OrderRefusal::NoLeader.into()),
            Some(_) if self.settings().0.members.len() >= CLUSTER_NODES_MAX => Err(DeskError::cluster_full()),
            _ => Ok(()),
        }
    }

    /// Moves the leadership to this voter, or to any other that is in sync, and gives the new leader.
    ///
    /// # Errors
    /// [`DeskError`] with why not.
    pub async fn transfer_leadership(&self, to: Option<Member>, actor: Actor) -> Result<Member, DeskError> {
        let leader = self.require_cluster()?.transfer(to).await.map_err(|why| self.explain(why, to.as_slice()))?;
        self.audit_order(actor, PairEvent::Switchover, (leader, format!("node {leader} leads by an operator's order")));
        Ok(leader)
    }

    /// Makes an invitation for an additional node. It cancels a replacement that no machine has joined for, unless the old node is down:
    /// the new node would otherwise take the place of a working one.
    ///
    /// # Errors
    /// [`DeskError`] with why not.
    pub async fn add_node(&self, actor: Actor) -> Result<Invitation, DeskError> {
        self.require_cluster()?;
        self.check_invitation(PairMemberKind::Data)?;
        self.cancel_replacements(|_| true, &actor).await?;
        self.invite_node(actor, (0, "a new node")).await
    }

    /// Keeps those of the chosen nodes that work, are marked to be replaced, and have no successor yet.
    pub(crate) async fn cancel_replacements(
        &self,
        is_chosen: impl Fn(Member) -> bool,
        actor: &Actor,
    ) -> Result<(), DeskError> {
        let cluster = self.require_cluster()?;
        let mut marked = cluster.unused_replacements();
        marked.retain(|node| is_chosen(*node));
        if !marked.is_empty() {
            cluster.mark(&marked, Leaving::No).await?;
        }
        for node in marked {
            let text = format!("node {node} is no longer to be replaced");
            self.audit_order(actor.clone(), PairEvent::ClusterChanged, (node, text));
        }
        Ok(())
    }

    /// Creates an invitation, and audits its ID and purpose. `member` is the node that it replaces; 0: none.
    async fn invite_node(&self, actor: Actor, (member, purpose): (Member, &str)) -> Result<Invitation, DeskError> {
        let invitation = self.create_invitation(PairMemberKind::Data, &actor).await?;
        self.audit_order(actor, PairEvent::Invited, (member, format!("invitation {} for {purpose}", invitation.id())));
        Ok(invitation)
    }

    /// Makes an invitation for a read replica that follows these nodes, or else any voter.
    ///
    /// # Errors
    /// [`DeskError`] with why not.
    pub async fn add_replica(&self, upstreams: Vec<Member>, actor: Actor) -> Result<Invitation, DeskError> {
        self.require_cluster()?;
        if upstreams.iter().any(|node| self.settings().member(*node).is_none()) {
            return Err(self.explain(OrderRefusal::NotFound, &upstreams));
        }
        let invitation = self.invite_node(actor, (0, "a read replica")).await?;
        self.desk.invites.reserve_for_replica(&invitation, upstreams);
        Ok(invitation)
    }

    /// Marks a node to be replaced by the next learner that is in sync, and makes an invitation for that one.
    ///
    /// # Errors
    /// [`DeskError`] with why not.
    pub async fn replace_node(&self, member: Member, actor: Actor) -> Result<Invitation, DeskError> {
        self.check_invitation(PairMemberKind::Data)?;
        self.check_last_copies(&[member], false).await?;
        self.require_cluster()?.mark(&[member], Leaving::Replaced).await.map_err(|why| self.explain(why, &[member]))?;
        self.audit_order(
            actor.clone(),
            PairEvent::ClusterChanged,
            (member, format!("node {member} is to be replaced")),
        );
        let invitation = self.invite_node(actor, (member, &format!("the replacement of node {member}"))).await?;
        self.desk.invites.note_replacement(&invitation, member);
        Ok(invitation)
    }

    /// Puts an operator's order about a node (0: none) into the audit trail, as soon as this node serves.
    pub fn audit_order(&self, actor: Actor, what: PairEvent, (member, text): (Member, String)) {
        let note = NotePair { what: what.into(), member: member.into(), text, ..NotePair::default() };
        self.context.notices.write_later_as(actor, note);
    }

    /// What a forced recovery on this node would mean. Asks the other nodes, and blocks meanwhile.
    ///
    /// # Errors
    /// [`DeskError`] while the cluster has a majority.
    pub fn recovery_report(&self) -> Result<RecoveryReport, DeskError> {
        let cluster = self.require_cluster()?;
        let status = cluster.status();
        let known_index = status.nodes.iter().map(|node| node.applied_index).max().unwrap_or(0);
        let lacks = |content: &Content| !self.context.blobs.has(&BlobHash(content.hash), content.bytes);
        let survivor = Survivor {
            number: self.member(),
            can_vote: !cluster.is_refused() && !status.awaits_lost_records,
            voters: cluster.voter_sets(),
            peers: self.peers(),
            end: self.node.log().last_position(),
            known_index,
        };
        survivor.assess(&self.context.place, &self.context.contacts, || {
            Ok(Some(contents::filter(self.node.projection(), lacks).map_err(DeskError::failed)?.len() as u64))
        })
    }

    /// Makes this node the only voter. The process restarts for it.
    ///
    /// # Errors
    /// As [`Group::recovery_report`].
    pub fn recover(&self) -> Result<RecoveryReport, DeskError> {
        let report = self.recovery_report()?;
        self.restart_for(&Order::Found { departed: report.removed.clone() })?;
        Ok(report)
    }
}
