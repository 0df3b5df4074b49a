//! The organisation's policy outside the log: some settings of `holdfast.toml`, and the installed certificate.
//!
//! Every data node keeps a copy of every node's policy in `tls/policies.json`, so any node can name a difference and any encrypted backup
//! has them all. A removed node's policy stays until the members have it or an admin discards it. Must never change a running node's
//! configuration, nor show a private key.

mod adopt;
mod compare;
mod settings;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use data_encoding::BASE64;
use holdfast_base::config::Config;
use holdfast_base::tls::read_served;
use holdfast_core::failover::Member;
use holdfast_core::pair::next_number;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

pub use adopt::{adopt_policy, restore_policy};
pub use compare::PolicyDifference;

use crate::bootstrap::blocking;
use crate::context::Context;
use crate::desk::DeskError;
use crate::rejoin::{read_json, write_json};
use crate::service::Group;
use settings::{DEFAULTS, Settings, policy_of};

const INSTALLED: &str = "tls/installed.pem";

/// One node's policy.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct Policy {
    /// Grows with each change, so that the newer of two copies is known.
    version: u64,
    settings: Settings,
    serves_tls: bool,
    certificate: Option<Certificate>,
}

/// An installed certificate.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Certificate {
    hosts: BTreeSet<String>,
    fingerprint: String,
    /// The file with its chain and private key, in Base64.
    file: String,
}

/// The policies that one node knows.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Policies {
    cluster: [u8; 16],
    /// The node that knows them.
    owner: Member,
    /// The current data nodes.
    members: BTreeSet<Member>,
    nodes: BTreeMap<Member, Policy>,
    /// Removed nodes whose policy must not be copied back from another node.
    discarded: BTreeSet<Member>,
}

fn path(data: &Path) -> PathBuf {
    data.join("tls").join("policies.json")
}

impl Policies {
    /// A damaged file counts as empty: the other nodes fill it again.
    fn read(data: &Path) -> Self {
        let read = read_json(&path(data));
        read.inspect_err(|_| tracing::warn!("tls/policies.json cannot be read")).ok().flatten().unwrap_or_default()
    }

    /// Takes what another node knows. Its own policy counts whatever the version.
    fn merge(&mut self, other: Self) {
        self.discarded.extend(other.discarded);
        for (node, policy) in other.nodes {
            if node == other.owner || self.nodes.get(&node).is_none_or(|known| known.version < policy.version) {
                self.nodes.insert(node, policy);
            }
        }
    }

    fn set_own(&mut self, policy: Policy, now_ms: u64) {
        let known = self.nodes.entry(self.owner).or_default();
        let policy = Policy { version: known.version, ..policy };
        if *known != policy {
            *known = Policy { version: now_ms.max(policy.version.saturating_add(1)), ..policy };
        }
    }

    /// Drops the policies of removed nodes that were discarded, or that all members have.
    fn prune(&mut self) {
        if self.members.iter().all(|member| self.nodes.contains_key(member)) {
            let settled: Vec<Member> = self.removed().filter(|node| self.lost_with(*node).is_empty()).collect();
            self.discarded.extend(settled);
        }
        self.discarded.retain(|node| !self.members.contains(node));
        self.nodes.retain(|node, _| !self.discarded.contains(node));
    }

    fn removed(&self) -> impl Iterator<Item = Member> {
        self.nodes.keys().copied().filter(|node| !self.members.contains(node))
    }

    fn are_defaults(&self) -> bool {
        self.nodes.values().all(|policy| policy.certificate.is_none() && policy.settings == *DEFAULTS)
    }
}

/// The policies of a running node.
#[derive(Default)]
pub(crate) struct PolicyStore {
    /// This node's, without the certificate, which may change while it runs.
    configured: OnceLock<Policy>,
    latest: Mutex<Policies>,
    /// What the file has; `None` until it was read. Held during an update, so that readers of `latest` never wait for the disk.
    stored: Mutex<Option<Policies>>,
}

impl PolicyStore {
    pub(crate) fn configure(&self, config: &Config) {
        let policy = Policy { settings: policy_of(config), serves_tls: config.tls.enabled, ..Policy::default() };
        drop(self.configured.set(policy));
    }

    pub(crate) fn latest(&self) -> Policies {
        self.latest.lock().clone()
    }

    /// Applies a change, reads this node's own policy again, and stores the result. Blocks.
    fn update(&self, context: &Context, change: impl FnOnce(&mut Policies)) -> std::io::Result<()> {
        let Some(own) = self.configured.get() else { return Ok(()) };
        let (data, cluster, mut stored) = (&context.place.data, context.identity.cluster, self.stored.lock());
        let mut policies = if stored.is_some() { self.latest() } else { stored.insert(Policies::read(data)).clone() };
        if policies.cluster != cluster {
            policies = Policies { cluster, ..Policies::default() };
        }
        policies.owner = context.member;
        policies.members = context.peers().into_iter().chain([context.member]).collect();
        change(&mut policies);
        let certificate = own.serves_tls.then(|| installed_certificate(data)).flatten();
        policies.set_own(Policy { certificate, ..own.clone() }, context.now_ms());
        policies.prune();
        let before = std::mem::replace(&mut *self.latest.lock(), policies.clone()).differences();
        for difference in policies.differences().iter().filter(|difference| !before.contains(difference)) {
            tracing::warn!("the nodes' policies differ: {difference}");
        }
        if stored.as_ref() != Some(&policies) && (!policies.are_defaults() || path(data).exists()) {
            write_json(&path(data), &policies)?;
            *stored = Some(policies);
        }
        Ok(())
    }
}

fn installed_certificate(data: &Path) -> Option<Certificate> {
    let file = BASE64.encode(&std::fs::read(data.join(INSTALLED)).ok()?);
    let info = read_served(&data.join("tls")).ok().flatten().filter(|info| !info.own_ca)?;
    Some(Certificate { hosts: info.sans.into_iter().collect(), fingerprint: info.sha256_fingerprint, file })
}

impl Group {
    async fn change_policies(&self, change: impl FnOnce(&mut Policies) + Send + 'static) -> std::io::Result<()> {
        let context = self.context.clone();
        blocking(&self.context, move || context.exchange.policies.update(&context, change)).await
    }

    /// Stores this node's policy, and what other nodes have reported.
    pub(crate) async fn update_policies(&self, reported: Vec<Policies>) {
        let unknown_from = next_number(&self.context.settings.latest().0);
        let merge = move |policies: &mut Policies| {
            for mut other in reported {
                // A node that has only just joined must not be taken for a removed one.
                other.nodes.retain(|node, _| u32::from(*node) < unknown_from);
                policies.merge(other);
            }
        };
        if let Err(error) = self.change_policies(merge).await {
            tracing::warn!(%error, "cannot store the nodes' policies");
        }
    }

    /// Where the members' policies differ from each other, or lack what a removed node had.
    #[must_use]
    pub fn policy_differences(&self) -> Vec<PolicyDifference> {
        self.context.exchange.policies.latest.lock().differences()
    }

    /// When each certificate in the installed chain of each member ends, in Unix seconds.
    #[must_use]
    pub fn installed_expiry_dates(&self) -> Vec<(Member, Vec<i64>)> {
        let policies = self.context.exchange.policies.latest();
        let dates = |node: &Member| {
            let file = BASE64.decode(policies.nodes.get(node)?.certificate.as_ref()?.file.as_bytes()).ok()?;
            Some((*node, holdfast_base::tls::expiry_dates(&file)))
        };
        policies.members.iter().filter_map(dates).collect()
    }

    /// Discards the policy of a removed node. The other nodes follow.
    ///
    /// # Errors
    /// [`DeskError`]: no policy of a removed node has this number, or the file cannot be written.
    pub async fn discard_policy(&self, node: Member) -> Result<(), DeskError> {
        if !self.context.exchange.policies.latest().removed().any(|removed| removed == node) {
            return Err(DeskError::new(
                "policy_not_found",
                format!("node {node} is not a removed node whose policy is kept"),
            ));
        }
        self.change_policies(move |policies| _ = policies.discarded.insert(node)).await.map_err(DeskError::failed)
    }
}
