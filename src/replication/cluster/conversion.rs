//! From a single server or a pair to a cluster, and back.
//!
//! In a pair the standby goes first: once it is a learner it never takes over, so the active has everything that was acknowledged and
//! can found the cluster. The learner asks for that until it hears of a leader. So a conversion that is interrupted has either changed
//! nothing, or completes when the two nodes reach each other again.

use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use holdfast_base::clock::now_seconds;
use holdfast_base::ops::durable_file::remove_durably;
use holdfast_cluster::limits::{CLUSTER_CHANGE_MS_MAX, CLUSTER_PAUSE_MS};
use holdfast_cluster::{Cluster, ClusterCondition, OrderRefusal};
use holdfast_core::cluster;
use holdfast_core::command::{Actor, Command, Envelope, NotePair, PairEvent};
use holdfast_core::failover::{Member, Role};
use holdfast_core::keys::Key;
use holdfast_core::view::ViewExt as _;
use holdfast_store::node::ProposeError;
use prost::Message as _;
use tokio::time::{sleep, timeout};

use super::founding::{self, Order};
use crate::context::{Context, Restart};
use crate::desk::DeskError;
use crate::link::{Link, LinkError};
use crate::pki::PairPki;
use crate::service::Group;
use crate::wire::{Class, Wire, WireError};

const PATIENCE: Duration = Duration::from_millis(CLUSTER_CHANGE_MS_MAX);

/// What one node of a pair asks of the other; the answer repeats it. A node of a cluster ignores it.
#[derive(Clone, Copy, PartialEq, prost::Message)]
struct Request {
    /// True: found the cluster. False: become its learner.
    #[prost(bool, optional, tag = "100")]
    found: Option<bool>,
}

impl Wire for Request {
    const CLASS: Class = Class::Cluster;

    fn encode(&self, out: &mut BytesMut) -> Option<Bytes> {
        self.encode_raw(out);
        None
    }

    fn decode(bytes: Bytes) -> Result<Option<Self>, WireError> {
        Ok(Some(<Self as prost::Message>::decode(bytes)?).filter(|request| request.found.is_some()))
    }
}

/// Returns whether the other node has confirmed.
async fn ask(context: &Context, member: Member, found: bool) -> bool {
    let asking = async {
        let (_, mut link) = context.dial(member, Class::Cluster).await?;
        link.sender().send(&Request { found: Some(found) }).await?;
        link.receiver().receive::<Request>().await
    };
    matches!(timeout(PATIENCE, Box::pin(asking)).await, Ok(Ok(_)))
}

/// Serves a link of class `Cluster` on a node of a pair.
pub(crate) async fn serve(context: &Context, member: Member, mut link: Link) -> Result<(), LinkError> {
    let request = timeout(PATIENCE, link.receiver().receive::<Request>()).await.map_err(|_| LinkError::Closed)??;
    let status = context.driver.status().await.ok_or(LinkError::Closed)?;
    let order = match request.found() {
        true if status.peer.is_some_and(|peer| peer.member == member) => Order::Found { departed: Vec::new() },
        false if status.role != Role::Active && status.active == Some(member) => Order::Learn,
        _ => return Ok(()),
    };
    if let Err(error) = founding::order(&context.place, &order) {
        tracing::error!(%error, "cannot begin the conversion to a cluster");
        return Ok(());
    }
    let answered = link.sender().send(&request).await;
    context.restart(Restart::Founded)?;
    answered
}

/// On a standby that has become a learner: asks the other node to found the cluster, until there is a leader.
pub(crate) async fn complete(context: Arc<Context>, cluster: Cluster) {
    let marker = founding::converting_path(&context.place);
    if !marker.exists() {
        return;
    }
    while cluster.leader().is_none() {
        for member in context.peers() {
            ask(&context, member, true).await;
        }
        sleep(Duration::from_millis(CLUSTER_PAUSE_MS)).await;
    }
    if let Err(error) = remove_durably(&marker) {
        tracing::warn!(%error, "cannot record that the conversion to a cluster is complete");
    }
}

impl Group {
    /// Makes this single server the first node of a cluster. The process restarts for it.
    ///
    /// # Errors
    /// [`DeskError`] with what to do; nothing has changed then.
    pub async fn create_cluster(&self, actor: Actor) -> Result<(), DeskError> {
        self.check_founding()?;
        let (context, member) = (&self.context, self.member());
        if self.other_data().is_some() {
            let text =
                "this server belongs to a pair: `holdfast cluster create --from-pair` converts both of its nodes";
            return Err(DeskError::new("cluster_from_pair", text));
        }
        let dir = context.place.data.join("pair");
        let pki = PairPki::load_or_create(&dir, context.identity.cluster, member, now_seconds())
            .map_err(DeskError::failed)?;
        self.desk.become_member(&pki, actor.clone()).await?;
        self.audit(actor, "this server becomes a cluster").await?;
        self.restart_for(&Order::Found { departed: Vec::new() })
    }

    /// Makes this active node the first voter of a cluster, and its standby a learner. Both processes restart for it, and the leader
    /// then removes the witness.
    ///
    /// # Errors
    /// [`DeskError`] with what to do. Nothing has changed then, except possibly after `cluster_conversion_unknown`.
    pub async fn convert_pair(&self, actor: Actor) -> Result<(), DeskError> {
        if let Some(other) = self.other_data().filter(|_| self.cluster().is_none() && !self.node.serves()) {
            let text = format!("this node is not the active one: convert the pair on node {other}");
            return Err(DeskError::new("not_active", text));
        }
        self.check_founding()?;
        let standby = self.other_data().ok_or_else(|| {
            DeskError::new("pair_no_peer", "this server has no standby: run `holdfast cluster create` without options")
        })?;
        if !self.driver().status().await.is_some_and(|status| status.protected) {
            let text = "the standby does not have everything yet: wait until `holdfast status` says protected";
            return Err(DeskError::new("pair_exposed", text));
        }
        self.require_files_on_both().await?;
        // Until it has the founding record, the standby would take the last membership in its log for the current one.
        let former = self.node.projection().row::<cluster::Cluster>(Key::Cluster).map_err(DeskError::failed)?;
        if former.is_some_and(|former| former.voters.iter().all(|set| set.numbers == [u32::from(standby)])) {
            let text = "the standby was the last voter of an earlier cluster: run `holdfast switchover`, and convert the pair there";
            return Err(DeskError::new("cluster_standby_was_voter", text));
        }
        self.audit(actor, "the pair becomes a cluster").await?;
        if !ask(&self.context, standby, false).await {
            let text = "the standby has not confirmed. If it got the request, the conversion completes when the nodes reach each \
                        other: check `holdfast status` on both";
            return Err(DeskError::new("cluster_conversion_unknown", text));
        }
        self.restart_for(&Order::Found { departed: Vec::new() })
    }

    /// Makes the last node of a cluster a single server. The process restarts for it.
    ///
    /// # Errors
    /// [`DeskError`] with what to do; nothing has changed then.
    pub async fn dissolve_cluster(&self, actor: Actor) -> Result<(), DeskError> {
        let status = self.require_cluster()?.status();
        if status.condition == ClusterCondition::Refused {
            return Err(OrderRefusal::Refused.into());
        }
        if status.nodes.len() > 1 || status.changing {
            let text = "the cluster has other nodes: remove them with `holdfast cluster remove`, and wait until they have left";
            return Err(DeskError::new("cluster_has_nodes", text));
        }
        self.audit(actor, "the cluster becomes a single server").await?;
        self.restart_for(&Order::Dissolve)
    }

    fn check_founding(&self) -> Result<(), DeskError> {
        if self.cluster().is_some() {
            let text = "this node belongs to a cluster already: `holdfast cluster invite` adds nodes";
            return Err(DeskError::new("cluster_exists", text));
        }
        if self.node.level() < cluster::LEVEL {
            let text = "an update is not finalised, or pair.level_max holds a node at an older level: run holdfast update accept first";
            return Err(DeskError::new("upgrade_pending", text));
        }
        if !self.node.serves() || !self.node.accepting() {
            return Err(if self.node.serves() { ProposeError::DiskFull } else { ProposeError::NotActive }.into());
        }
        Ok(())
    }

    async fn audit(&self, actor: Actor, text: &str) -> Result<(), DeskError> {
        let note = NotePair { what: PairEvent::ClusterChanged.into(), text: text.to_owned(), ..NotePair::default() };
        self.node.propose(&Envelope { actor: Some(actor), command: Some(Command::NotePair(note)) }).await?;
        Ok(())
    }

    pub(super) fn restart_for(&self, order: &Order) -> Result<(), DeskError> {
        founding::order(&self.context.place, order)
            .and_then(|()| self.context.restart(Restart::Founded))
            .map_err(DeskError::failed)
    }
}
