//! The status of the cluster, and its one sentence.

use holdfast_core::failover::{Epoch, Member};

use crate::engine::EngineView;
use crate::membership::{majority, voters};
use crate::placement::{majority_zone, preferred_zone};
use crate::service::Shared;
use crate::status::is_fit;
use crate::{ClusterCondition, ClusterNode, ClusterStatus, NodeTrouble};

impl Shared {
    pub(crate) fn status(&self, view: &EngineView) -> ClusterStatus {
        let nodes = self.nodes(view);
        let voting = voters(&view.members).len();
        let counts = |wanted: fn(Option<NodeTrouble>) -> bool| {
            nodes.iter().filter(|node| node.voter && wanted(node.trouble)).count()
        };
        let reachable = counts(|trouble| !matches!(trouble, Some(NodeTrouble::Unreachable | NodeTrouble::RolledBack)));
        let fit = counts(is_fit);
        let tolerated = fit.saturating_sub(majority(voting));
        let is_voter = nodes.iter().any(|node| node.this && node.voter);
        let is_current = self.relay.barriers.is_current();
        let (condition, summary) = if let Some(reason) = self.refusal() {
            (ClusterCondition::Refused, format!("Refused: this node takes no part because {reason}."))
        } else if !is_voter && !is_current && (voting == 0 || reachable >= majority(voting)) {
            (
                ClusterCondition::Joining,
                "Joining: this node is receiving the cluster's data, and serves once it is in sync.".to_owned(),
            )
        } else if reachable < majority(voting) {
            let (verb, needed) = (if reachable == 1 { "is" } else { "are" }, majority(voting));
            (
                ClusterCondition::ReadOnly,
                format!("Read only: {reachable} of {voting} nodes {verb} reachable, {needed} are needed."),
            )
        } else if counts(|trouble| trouble == Some(NodeTrouble::DiskFull)) >= majority(voting) {
            (ClusterCondition::ReadOnly, "Read only: the disks of a majority of the nodes are full.".to_owned())
        } else if fit == 0 || (view.leader.is_none() && !is_current) {
            (ClusterCondition::ReadOnly, "Read only: the nodes have not elected a leader yet.".to_owned())
        } else if voting > 1 && counts(|trouble| trouble.is_none()) == voting && view.members.voters.len() == 1 {
            let any = if tolerated == 1 { "one" } else { "two" };
            (
                ClusterCondition::Protected,
                format!("Protected: {voting} of {voting} nodes are in sync, and any {any} may fail."),
            )
        } else {
            (ClusterCondition::Exposed, format!("Exposed: {}.", exposure(&nodes, voting, tolerated)))
        };
        let exposed_since_ms = self.health.lock().exposed_since_ms.unwrap_or_else(|| self.host.now_ms());
        ClusterStatus {
            condition,
            summary,
            member: self.me,
            serves: self.node.serves(),
            leader: view.leader.filter(|_| reachable >= majority(voting)),
            term: Epoch(view.epoch).number(),
            tolerated_failures: tolerated as u32,
            exposed_since_ms: (condition != ClusterCondition::Protected).then_some(exposed_since_ms),
            changing: view.members.voters.len() > 1 || !view.members_are_committed,
            preferred_zone: preferred_zone(&view.members).map(str::to_owned),
            majority_zone: majority_zone(&view.members).map(str::to_owned),
            nodes,
        }
    }

    pub(crate) fn note_exposure(&self, view: &EngineView) {
        let since_ms = self.status(view).exposed_since_ms;
        self.health.lock().exposed_since_ms = since_ms;
    }

    /// The members that the settings list, and voters that they no longer do.
    fn nodes(&self, view: &EngineView) -> Vec<ClusterNode> {
        let (listed, voters) = (self.host.members(), voters(&view.members));
        let mut numbers = voters.clone();
        numbers.extend(listed.iter().map(|one| one.number));
        let node = |number: Member| {
            let seat = view.members.seat(number);
            let (listed, peer, this) =
                (listed.iter().find(|one| one.number == number), self.peers.get(number), number == self.me);
            let report = if this { self.report() } else { peer.report };
            ClusterNode {
                number,
                name: listed.map(|one| one.name.clone()).unwrap_or_default(),
                client_url: listed.map(|one| one.client_url.clone()).unwrap_or_default(),
                this,
                voter: voters.contains(&number),
                leaving: listed.is_none() || seat.is_some_and(|seat| seat.leaving != 0),
                makes_backups: seat.is_some_and(|seat| seat.backups),
                zone: seat.map(|seat| seat.zone.clone()).filter(|zone| !zone.is_empty()),
                drained: seat.is_some_and(|seat| seat.drained),
                trouble: self.trouble_of(number),
                heard_ms_ago: if this { Some(0) } else { peer.heard.map(|at| at.elapsed().as_millis() as u64) },
                applied_index: report.applied,
                files_missing: report.files_missing,
                connections: report.connections,
                version: listed.map(|one| one.version.clone()).unwrap_or_default(),
            }
        };
        numbers.into_iter().map(node).collect()
    }
}

/// What is wrong, and what another failure would mean.
fn exposure(nodes: &[ClusterNode], voting: usize, tolerated: usize) -> String {
    let troubled = nodes.iter().filter(|node| node.voter || voting == 1);
    let mut clauses: Vec<String> =
        troubled.filter_map(|node| Some(format!("node {} {}", node.number, phrase(node, node.trouble?)))).collect();
    if voting == 1 {
        let advice = match 3_usize.saturating_sub(nodes.iter().filter(|node| !node.leaving).count()) {
            0 => "the others vote once they are in sync",
            1 => "add one more node with `holdfast cluster invite`",
            _ => "add two nodes with `holdfast cluster invite`",
        };
        clauses.insert(0, format!("only one node votes; {advice}"));
        return clauses.join("; ");
    }
    if clauses.is_empty() {
        return "the voters are being changed".to_owned();
    }
    let is_only_files = nodes.iter().all(|node| !node.voter || is_fit(node.trouble));
    let outlook = match tolerated {
        _ if is_only_files => "all messages are on every node",
        0 => "one more failure stops writing",
        _ => "one more node may fail",
    };
    format!("{}; {outlook}", clauses.join(", "))
}

fn phrase(node: &ClusterNode, trouble: NodeTrouble) -> String {
    match trouble {
        NodeTrouble::Unreachable => match node.heard_ms_ago.map(|ms| ms / 60_000) {
            Some(minutes @ 2..) => format!("has not responded for {minutes} minutes"),
            _ => "does not respond".to_owned(),
        },
        NodeTrouble::Behind => "is catching up".to_owned(),
        NodeTrouble::Filling => "is receiving a snapshot".to_owned(),
        NodeTrouble::DiskHangs => "has a disk that does not respond".to_owned(),
        NodeTrouble::DiskFull => "has a full disk".to_owned(),
        NodeTrouble::LogDamaged => "has a damaged log".to_owned(),
        NodeTrouble::RolledBack => "has lost records that it acknowledged and must join again".to_owned(),
        NodeTrouble::FilesMissing => match node.files_missing {
            0 => "is checking its files".to_owned(),
            1 => "lacks 1 file".to_owned(),
            count => format!("lacks {count} files"),
        },
    }
}
