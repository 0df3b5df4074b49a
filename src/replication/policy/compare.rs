//! The differences between the nodes' policies. Pure.

use std::collections::BTreeMap;
use std::fmt;

use holdfast_core::failover::Member;
use serde_json::Value;

use super::settings::{DEFAULTS, Scope, scope};
use super::{INSTALLED, Policies, Policy};

/// Characters of a fingerprint that are shown: four bytes.
const FINGERPRINT_CHARS: usize = 11;

/// A setting, or the installed certificate, that is not the same on all nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyDifference {
    /// The setting as `section.key`, or `tls/installed.pem`.
    pub name: String,
    /// The nodes that have each value. `None`: it is not set.
    pub values: BTreeMap<Option<String>, Vec<Member>>,
    /// The removed node whose value the members lack; `None`: the members differ from each other.
    pub removed: Option<Member>,
}

impl fmt::Display for PolicyDifference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clause = |(value, nodes): (&Option<String>, &Vec<Member>)| {
            let noun = if nodes.len() == 1 { "node" } else { "nodes" };
            format!("{} on {noun} {}", value.as_deref().unwrap_or("not set"), crate::number_list(nodes))
        };
        write!(f, "{} is {}", self.name, self.values.iter().map(clause).collect::<Vec<_>>().join(" but "))
    }
}

fn agree(name: &str, a: &Value, b: &Value) -> bool {
    if scope(name) == Some(Scope::Presence) { a.is_null() == b.is_null() } else { a == b }
}

impl Policy {
    /// What this node has configured and `other` lacks. A setting that one of their versions does not have is not compared.
    fn lacking_in(&self, other: &Self) -> Vec<String> {
        let is_lacking = |(name, default): &(String, Value)| {
            let values = self.settings.get(name).zip(other.settings.get(name));
            values.is_some_and(|(own, theirs)| own != default && !agree(name, own, theirs))
        };
        let settings = DEFAULTS.clone().into_iter().filter(is_lacking).map(|(name, _)| name);
        let lacks_certificate = self.certificate.is_some() && other.serves_tls && other.certificate.is_none();
        settings.chain(lacks_certificate.then(|| INSTALLED.to_owned())).collect()
    }

    /// Each node may have a certificate for its own hosts. Two for the same hosts mean that a renewal has missed a node.
    fn has_rival_certificate(&self, other: &Self) -> bool {
        let both = self.certificate.as_ref().zip(other.certificate.as_ref());
        both.is_some_and(|(own, theirs)| own.hosts == theirs.hosts && own.fingerprint != theirs.fingerprint)
    }

    fn has(&self, name: &str) -> bool {
        self.settings.contains_key(name) || name == INSTALLED && self.serves_tls
    }

    fn show(&self, name: &str) -> Option<String> {
        if name != INSTALLED {
            return self.settings.get(name).filter(|value| !value.is_null()).map(Value::to_string);
        }
        let certificate = self.certificate.as_ref()?;
        let host = certificate.hosts.last().map_or("", String::as_str);
        Some(format!("{host} [{:.FINGERPRINT_CHARS$}]", certificate.fingerprint))
    }
}

impl Policies {
    fn of_members(&self) -> impl Iterator<Item = &Policy> {
        self.members.iter().filter_map(|member| self.nodes.get(member))
    }

    /// What a removed node had configured, and some member lacks.
    pub(super) fn lost_with(&self, removed: Member) -> Vec<PolicyDifference> {
        let Some(policy) = self.nodes.get(&removed) else { return Vec::new() };
        self.describe(self.of_members().flat_map(|member| policy.lacking_in(member)).collect(), Some(removed))
    }

    pub(super) fn differences(&self) -> Vec<PolicyDifference> {
        let mut names = Vec::new();
        for (a, b) in self.of_members().flat_map(|a| self.of_members().map(move |b| (a, b))) {
            names.extend(a.lacking_in(b));
            names.extend(a.has_rival_certificate(b).then(|| INSTALLED.to_owned()));
        }
        self.describe(names, None).into_iter().chain(self.removed().flat_map(|node| self.lost_with(node))).collect()
    }

    fn describe(&self, mut names: Vec<String>, removed: Option<Member>) -> Vec<PolicyDifference> {
        names.sort_unstable();
        names.dedup();
        let describe = |name: String| {
            let mut values = BTreeMap::<_, Vec<Member>>::new();
            for (node, policy) in &self.nodes {
                if policy.has(&name) && (self.members.contains(node) || removed == Some(*node)) {
                    values.entry(policy.show(&name)).or_default().push(*node);
                }
            }
            PolicyDifference { name, values, removed }
        };
        names.into_iter().map(describe).collect()
    }
}
