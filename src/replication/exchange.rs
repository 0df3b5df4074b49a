//! What data nodes ask each other outside the log: their policy and CA certificate, the backup targets that they reach, a split brain, unmerged data, and invitations.
//! These requests travel as questions, but never reach the HTTP routes. An older version answers 404.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_base::config::Config;
use holdfast_base::tls::ServerTls;
use holdfast_core::failover::Member;
use holdfast_core::scrub::row::NodeScrub;
use parking_lot::Mutex;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep, timeout};

use crate::bootstrap::blocking;
use crate::invitations;
use crate::keepers::Counters;
use crate::limits::{NODE_EXCHANGE_LOOK_MS, NODE_EXCHANGE_MS, PEER_SURVEY_MS_MAX, SPLIT_SHOWN_MS};
use crate::policy::{Policies, PolicyStore};
use crate::rollback_check::{RollbackCheck, RollbackDoubts, Verdict};
use crate::service::Group;
use crate::virtual_ip::{AddressReport, VirtualIp};
use crate::wire::Question;

const REPORT_PATH: &str = "/node/report";
/// The sender was recovered by force, and has a cluster of its own.
pub(crate) const RECOVERED_PATH: &str = "/node/recovered";

/// How well a node reaches a backup target, the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TargetAccess {
    /// It does not respond, or its folder does not exist.
    Unreachable,
    /// It is a folder on the node's data disk, such as an empty mount point.
    OnDataDisk,
    /// It responds.
    Reachable,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct NodeReport {
    policies: Policies,
    targets: BTreeMap<String, TargetAccess>,
    rivals: Vec<Member>,
    /// The members of a pair of which it hears a clone.
    clones: Vec<Member>,
    unmerged: Counters,
    /// The certificate of the built-in CA.
    ca_pem: String,
    scrub: Option<NodeScrub>,
    virtual_ip: Option<AddressReport>,
    rollback_check: Verdict,
    rollback_doubts: RollbackDoubts,
}

/// This node's side of the exchange.
#[derive(Default)]
pub(crate) struct Exchange {
    /// When each starting node last announced progress.
    pub(crate) start_progress_ms: Mutex<BTreeMap<Member, u64>>,
    pub(crate) policies: PolicyStore,
    pub(crate) virtual_ip: VirtualIp,
    pub(crate) peer_tail: crate::merging::PeerTail,
    pub(crate) rollback_check: RollbackCheck,
    tls: OnceLock<ServerTls>,
    scrub: Mutex<Option<NodeScrub>>,
    targets: Mutex<BTreeMap<String, TargetAccess>>,
    /// The nodes on the other side of a forced recovery, and when they were last seen.
    rivals: Mutex<Option<(Instant, Vec<Member>)>>,
    /// The latest reports of the nodes that respond.
    reports: Mutex<BTreeMap<Member, NodeReport>>,
}

impl Exchange {
    pub(crate) fn note_rivals(&self, nodes: Vec<Member>) {
        if !nodes.is_empty() && nodes != self.rivals() {
            tracing::error!(?nodes, "split brain: these nodes run as a separate cluster since a forced recovery");
        }
        *self.rivals.lock() = Some((Instant::now(), nodes));
    }

    /// What the nodes that respond have reported of their virtual IP addresses and hooks. An older version reports nothing.
    pub(crate) fn address_reports(&self) -> Vec<(Member, AddressReport)> {
        self.reports.lock().iter().filter_map(|(node, report)| Some((*node, report.virtual_ip.clone()?))).collect()
    }

    fn adopt_renewed_ca(&self, now_unix_seconds: i64) {
        let Some(tls) = self.tls.get() else { return };
        let reported = Vec::from_iter(self.reports.lock().values().map(|report| report.ca_pem.clone()));
        for pem in reported.iter().filter(|pem| **pem != tls.ca_pem()) {
            match tls.adopt_ca(pem, now_unix_seconds) {
                Ok(true) => tracing::info!("took over the CA certificate that another node has renewed"),
                Ok(false) => {}
                Err(error) => tracing::warn!(%error, "cannot store the renewed CA certificate"),
            }
        }
    }

    fn rivals(&self) -> Vec<Member> {
        let recent = self.rivals.lock().clone().filter(|(at, _)| at.elapsed() < Duration::from_millis(SPLIT_SHOWN_MS));
        recent.map(|(_, nodes)| nodes).unwrap_or_default()
    }
}

impl Group {
    /// The response to another data node's request; `None`: it is for the HTTP routes.
    pub(crate) async fn answer_node(&self, from: Member, question: &Question) -> Option<Vec<u8>> {
        let (exchange, path) = (&self.context.exchange, question.target.as_str());
        match path {
            REPORT_PATH => {
                self.update_policies(Vec::new()).await;
                let (policies, targets) = (exchange.policies.latest(), exchange.targets.lock().clone());
                let unmerged = self.context.keepers.report(self.member(), !self.unmerged().is_empty());
                let ca_pem = exchange.tls.get().map(ServerTls::ca_pem).unwrap_or_default();
                let scrub = exchange.scrub.lock().clone();
                serde_json::to_vec(&NodeReport {
                    policies,
                    targets,
                    rivals: exchange.rivals(),
                    clones: self.context.clones.members(),
                    unmerged,
                    ca_pem,
                    scrub,
                    virtual_ip: Some(exchange.virtual_ip.report.lock().clone()),
                    rollback_check: exchange.rollback_check.verdict(),
                    rollback_doubts: self.rollback_doubts(),
                })
                .ok()
            }
            crate::merging::MERGING_PATH => serde_json::to_vec(&self.has_tail()).ok(),
            crate::findings::FINDINGS_PATH => {
                serde_json::to_vec(&self.merge_findings(serde_json::from_slice(&question.post.1).ok()?).await).ok()
            }
            RECOVERED_PATH => {
                exchange.note_rivals(vec![from]);
                Some(Vec::new())
            }
            crate::cluster::starting::STARTING_PATH => {
                self.note_start_progress(from);
                Some(Vec::new())
            }
            invitations::LIST_PATH => serde_json::to_vec(&self.own_invitations()).ok(),
            _ => serde_json::to_vec(&self.desk.invites.revoke(path.strip_prefix(invitations::REVOKE_PATH)?)).ok(),
        }
    }

    /// `None`: the node does not respond, or its version does not know the request.
    pub(crate) async fn ask_node<T: DeserializeOwned>(&self, member: Member, path: &str) -> Option<T> {
        self.put_to_node(member, Question::of_node(path.to_owned())).await
    }

    /// The same for a request with a body.
    pub(crate) async fn put_to_node<T: DeserializeOwned>(&self, member: Member, question: Question) -> Option<T> {
        let asking = Box::pin(self.ask(member, question));
        let answer = timeout(Duration::from_millis(PEER_SURVEY_MS_MAX), asking).await.ok()?.ok()?;
        serde_json::from_slice(&answer.body).ok().filter(|_| answer.status == 200)
    }

    /// Whether a link to this member is up.
    #[must_use]
    pub fn reaches(&self, member: Member) -> bool {
        self.context.is_reached(member)
    }

    /// The other data nodes that respond.
    pub(crate) fn reached_peers(&self) -> Vec<Member> {
        self.peers().into_iter().filter(|peer| self.context.is_reached(*peer)).collect()
    }

    /// Fetches the other nodes' reports now, and stores their policies.
    pub async fn exchange_reports(&self) {
        let ask = |member| async move { Some((member, self.ask_node::<NodeReport>(member, REPORT_PATH).await?)) };
        let mut reports: BTreeMap<_, _> =
            join_all(self.peers().into_iter().map(ask)).await.into_iter().flatten().collect();
        let policies = reports.values_mut().map(|report| std::mem::take(&mut report.policies)).collect();
        for report in reports.values() {
            self.context.keepers.merge(&report.unmerged);
            self.merge_rollback_check(report.rollback_check, &report.rollback_doubts);
        }
        *self.context.exchange.reports.lock() = reports;
        let context = self.context.clone();
        blocking(&self.context, move || {
            context.keepers.store();
            context.exchange.adopt_renewed_ca((context.now_ms() / 1_000) as i64);
        })
        .await;
        self.update_policies(policies).await;
    }

    /// Exchanges reports regularly and whenever a node comes or goes, until it is dropped. `config` and `tls` are this node's.
    pub async fn keep_exchanging(&self, config: &Config, tls: Option<&ServerTls>) {
        if let Some(tls) = tls {
            self.context.exchange.tls.get_or_init(|| tls.clone());
        }
        self.context.exchange.policies.configure(config);
        self.context.exchange.virtual_ip.configure(config);
        loop {
            let (reached, due) = (self.reached_peers(), Instant::now() + Duration::from_millis(NODE_EXCHANGE_MS));
            tokio::join!(self.exchange_reports(), self.exchange_findings(reached.clone(), true));
            if self.other_data().is_some() {
                // So that it is known when that node fails before anybody has asked for the status.
                self.status_with_tail().await;
            }
            while Instant::now() < due && self.reached_peers() == reached {
                sleep(Duration::from_millis(NODE_EXCHANGE_LOOK_MS)).await;
                // Such a node may release its data at any moment, and cannot say so once it has failed.
                if reached.iter().any(|node| self.context.keepers.contains(*node)) {
                    break;
                }
            }
        }
    }

    /// Sets what this node reports of its scrub.
    pub fn report_scrub(&self, report: NodeScrub) {
        *self.context.exchange.scrub.lock() = Some(report);
    }

    /// What the other nodes have last reported of their scrubs.
    #[must_use]
    pub fn scrub_reports(&self) -> Vec<NodeScrub> {
        self.context.exchange.reports.lock().values().filter_map(|report| report.scrub.clone()).collect()
    }

    /// Sets what this node reports of the backup targets, by name.
    pub fn report_targets(&self, targets: BTreeMap<String, TargetAccess>) {
        *self.context.exchange.targets.lock() = targets;
    }

    /// How each node that has reported on a backup target reaches it, this one included.
    #[must_use]
    pub fn access_to(&self, target: &str) -> BTreeMap<Member, TargetAccess> {
        let exchange = &self.context.exchange;
        let own = exchange.targets.lock().get(target).map(|access| (self.member(), *access));
        let reports = exchange.reports.lock();
        reports.iter().filter_map(|(node, report)| Some((*node, *report.targets.get(target)?))).chain(own).collect()
    }

    /// The other nodes that had unmerged data in quarantine when they last responded.
    #[must_use]
    pub fn peers_with_unmerged(&self) -> Vec<Member> {
        self.peers().into_iter().filter(|node| self.context.keepers.contains(*node)).collect()
    }

    /// The members of a pair that run on two machines, as this node or the other one has noticed.
    #[must_use]
    pub fn cloned_nodes(&self) -> Vec<Member> {
        let mut nodes = BTreeSet::from_iter(self.context.clones.members());
        nodes.extend(self.context.exchange.reports.lock().values().flat_map(|report| &report.clones));
        nodes.into_iter().collect()
    }

    /// The nodes that run as a separate cluster since a forced recovery, here or there.
    #[must_use]
    pub fn rival_nodes(&self) -> Vec<Member> {
        let mut nodes = BTreeSet::from_iter(self.context.exchange.rivals());
        nodes.extend(self.context.exchange.reports.lock().values().flat_map(|report| &report.rivals));
        nodes.into_iter().collect()
    }
}
