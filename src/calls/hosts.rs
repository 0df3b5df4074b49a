//! Which node hosts a call, and which would next.

use holdfast_api::App;
use holdfast_core::failover::Member;
use holdfast_core::voice_calls::row::LiveCall;
use serde::Serialize;
use utoipa::ToSchema;

/// A data node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct CallNode {
    /// Its number.
    pub(crate) node: Member,
    /// Its origin.
    url: String,
}

/// Where a call is, as one node sees it.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Route {
    /// This node hosts it and can check access.
    pub(crate) hosting: bool,
    /// Of two nodes that host it, the higher generation counts.
    generation: u64,
    pub(crate) host: Option<CallNode>,
    pub(crate) spare: Option<CallNode>,
}

/// The nodes, as this one sees them.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Hosts {
    pub(crate) own: Member,
    serves: bool,
    /// Outside a cluster: the epoch. Its active node hosts every call.
    epoch: Option<u64>,
    /// By number.
    pub(crate) nodes: Vec<CallNode>,
    /// The nodes that may take a call, by number.
    eligible: Vec<Member>,
}

impl Hosts {
    pub(crate) fn of(app: &App) -> Self {
        let (own, settings, mut numbers) = (app.group.member(), app.group.settings(), app.group.peers());
        numbers.push(own);
        numbers.sort_unstable();
        let url = |node| {
            settings.member(node).map(|member| member.client_url.clone()).or_else(|| app.face.nodes().first().cloned())
        };
        let nodes = numbers.iter().map(|&node| CallNode { node, url: url(node).unwrap_or_default() }).collect();
        let eligible = app.group.cluster().map_or(numbers, |cluster| {
            let nodes = cluster.status().nodes.into_iter();
            nodes
                .filter(|node| !node.replica && !node.drained)
                .map(|node| node.number)
                .filter(|node| cluster.is_fit(*node) && !cluster.lacks_media_port(*node))
                .collect()
        });
        Self {
            own,
            serves: app.node.serves(),
            epoch: (!app.node.is_clustered()).then(|| app.node.epoch()),
            nodes,
            eligible,
        }
    }

    /// The next eligible node after this one. All nodes agree on it, so a call moves to where its spare connections are.
    pub(crate) fn successor(&self, node: Member) -> Option<Member> {
        self.eligible.iter().copied().filter(|other| *other != node).min_by_key(|other| other.wrapping_sub(node))
    }

    /// The node that should take the place of this one, if it is not eligible.
    pub(crate) fn substitute(&self, node: Member) -> Option<Member> {
        self.successor(node).filter(|_| !self.eligible.contains(&node))
    }

    /// `None`: no node has taken it yet.
    pub(crate) fn host(&self, call: &LiveCall) -> Option<Member> {
        match self.epoch {
            Some(_) if self.serves => Some(self.own),
            Some(_) => self.successor(self.own),
            None => Member::try_from(call.host).ok().filter(|_| call.generation > 0),
        }
    }

    pub(crate) fn is_hosting(&self, call: &LiveCall) -> bool {
        self.serves && self.host(call) == Some(self.own)
    }

    pub(crate) fn route(&self, call: &LiveCall) -> Route {
        let find = |number: Option<Member>| self.nodes.iter().find(|node| Some(node.node) == number).cloned();
        let host = self.host(call);
        Route {
            hosting: self.is_hosting(call),
            generation: self.epoch.unwrap_or(call.generation),
            host: find(host),
            spare: find(host.and_then(|host| self.successor(host))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_call_moves_to_its_spare_and_only_from_a_host_that_is_lost() {
        let with = |eligible: &[Member]| Hosts { eligible: eligible.to_vec(), ..Hosts::default() };
        assert_eq!([1, 2, 5].map(|host| with(&[1, 2, 5]).successor(host)), [Some(2), Some(5), Some(1)]);
        assert_eq!([1, 2, 5].map(|host| with(&[1, 2]).substitute(host)), [None, None, Some(1)]);
        assert_eq!(with(&[1]).successor(1), None);
    }
}
