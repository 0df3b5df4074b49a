//! The status of the cluster, and its one sentence.

use std::collections::BTreeSet;

use holdfast_core::cluster::{COPIES_ALL, ClusterLayout};
use holdfast_core::failover::{Epoch, Member};

use crate::engine::EngineView;
use crate::layout::copies;
use crate::membership::{majority, voters};
use crate::placement::{majority_zone, preferred_zone};
use crate::protection::{Participant, Topology, assess};
use crate::service::Shared;
use crate::status::{is_fit, is_reachable};
use crate::{ClusterCondition, ClusterNode, ClusterStatus, NodeTrouble};

impl Shared {
    pub(crate) fn status(&self, view: &EngineView) -> ClusterStatus {
        let (mut nodes, layout, end) = (self.nodes(view), self.layout(), self.node.log().last_position());
        let topology = self.topology(view, &nodes, &layout);
        let protection = assess(&topology);
        for node in &mut nodes {
            // A node that has left the layout is listed until the others have copied its files.
            let is_handing_over = node.leaving && !node.replica && layout.holder(node.number).is_none();
            node.may_stop = !is_handing_over && !protection.indispensable.contains(&node.number);
        }
        let voting = voters(&view.members).len();
        let is_down = |node: &&ClusterNode| !is_reachable(node.trouble);
        let holders_down = nodes.iter().filter(is_down).filter(|node| layout.holder(node.number).is_some()).count();
        // A removed learner is no longer listed, but its seat takes one more change.
        let is_listed = |number: u32| nodes.iter().any(|node| u32::from(node.number) == number);
        let is_removing = !view.members.seats.iter().all(|seat| is_listed(seat.number));
        let mut status = ClusterStatus {
            condition: ClusterCondition::Exposed,
            summary: String::new(),
            member: self.me,
            serves: self.node.serves(),
            leader: view.leader.filter(|_| self.has_quorum(&nodes, voting)),
            term: Epoch(view.epoch).number(),
            last_term: Epoch(end.epoch).number(),
            last_index: end.index,
            tolerated_failures: protection.tolerated,
            tolerated_for_writes: protection.tolerated_for_writes,
            awaits_lost_records: !self.relay.barriers.is_current() && self.awaits_lost_records(),
            broken_links: protection.broken_links,
            exposed_since_ms: None,
            changing: view.members.voters.len() > 1 || !view.members_are_committed || is_removing,
            preferred_zone: preferred_zone(&view.members).map(str::to_owned),
            majority_zone: majority_zone(&view.members).map(str::to_owned),
            disks_full: count(&nodes, |trouble| trouble == Some(NodeTrouble::DiskFull)) >= majority(voting),
            file_copies: layout.copies,
            file_copies_wanted: match layout.copies_wanted {
                0 => "majority".to_owned(),
                COPIES_ALL => "all".to_owned(),
                number => number.to_string(),
            },
            files_lost: topology.files_lost,
            files_unavailable: holders_down >= layout.copies.max(1) as usize || self.misses_last_copy(&layout),
            nodes,
        };
        (status.condition, status.summary) = self.condition(view, &status, protection.is_protected);
        let since_ms = self.health.lock().exposed_since_ms.unwrap_or_else(|| self.host.now_ms());
        status.exposed_since_ms = (status.condition != ClusterCondition::Protected).then_some(since_ms);
        status
    }

    fn topology(&self, view: &EngineView, nodes: &[ClusterNode], layout: &ClusterLayout) -> Topology {
        let voters = voter_sets(view);
        let mut numbers: BTreeSet<Member> = voters.iter().flatten().copied().collect();
        numbers.extend(layout.holders.iter().map(|holder| holder.number as Member));
        let participant = |number: Member| {
            let node = nodes.iter().find(|node| node.number == number);
            Participant {
                number,
                trouble: node.map_or(Some(NodeTrouble::Unreachable), |node| node.trouble),
                holds_files: layout.holder(number).is_some(),
                is_drained: node.is_some_and(|node| node.drained),
                // Empty for this node: whom it does not reach has that as its trouble.
                unreached: self.peers.get(number).report.unreached.iter().map(|node| *node as Member).collect(),
            }
        };
        Topology {
            voters,
            nodes: numbers.into_iter().map(participant).collect(),
            copies: layout.copies as usize,
            copies_due: copies(layout, &view.members) as usize,
            files_lost: self.files_lost(layout),
        }
    }

    /// Whether a holder that responds lacks a file which only nodes that are down may have.
    fn misses_last_copy(&self, layout: &ClusterLayout) -> bool {
        let mut others = layout.holders.iter().map(|holder| self.peers.get(holder.number as Member));
        self.host.file_share().unavailable > 0
            || others.any(|peer| peer.is_reached() && peer.report.files_unavailable > 0)
    }

    /// Each holder of a lost file counts it.
    fn files_lost(&self, layout: &ClusterLayout) -> u64 {
        let lost = |node: Member| {
            if node == self.me { self.host.file_share().lost } else { self.peers.get(node).report.files_lost }
        };
        let counted: u64 = layout.holders.iter().map(|holder| lost(holder.number as Member)).sum();
        counted.div_ceil(layout.copies.max(1).into())
    }

    /// A read replica needs only its upstream.
    fn has_quorum(&self, nodes: &[ClusterNode], voting: usize) -> bool {
        count(nodes, is_reachable) >= majority(voting) || self.is_replica && self.relay.barriers.is_current()
    }

    fn condition(&self, view: &EngineView, status: &ClusterStatus, is_protected: bool) -> (ClusterCondition, String) {
        let (nodes, layout, tolerated) = (&status.nodes, self.layout(), status.tolerated_failures);
        let voting = voters(&view.members).len();
        let (is_current, has_quorum) = (self.relay.barriers.is_current(), self.has_quorum(nodes, voting));
        let is_voter = nodes.iter().any(|node| node.this && node.voter);
        let is_needed = |node: &&ClusterNode| node.voter || layout.holder(node.number).is_some();
        let can_write = |trouble| is_fit(trouble) || is_current && trouble == Some(NodeTrouble::LogDamaged);
        let read_only = |why: &str| (ClusterCondition::ReadOnly, format!("Read only: {why}."));
        if let Some(reason) = self.refusal() {
            (ClusterCondition::Refused, format!("Refused: this node takes no part because {reason}."))
        } else if !is_voter && !is_current && (voting == 0 || has_quorum) {
            let is_cut_off = self.is_replica && voting > 0 && self.upstream().is_none();
            let text = if is_cut_off {
                "Joining: none of this replica's upstreams responds, and it serves again once one does."
            } else {
                "Joining: this node is receiving the cluster's data, and passes requests to another until it is in sync."
            };
            (ClusterCondition::Joining, text.to_owned())
        } else if !has_quorum {
            let (reachable, needed) = (count(nodes, is_reachable), majority(voting));
            let verb = if reachable == 1 { "is" } else { "are" };
            read_only(&format!("{reachable} of {voting} nodes {verb} reachable, {needed} are needed"))
        } else if status.awaits_lost_records {
            read_only("a node has lost records, and waits for the nodes that are down and may still have them")
        } else if status.disks_full {
            read_only("the disks of a majority of the nodes are full")
        } else if (count(nodes, can_write) == 0 && !self.is_replica) || (view.leader.is_none() && !is_current) {
            read_only("the nodes have not elected a leader yet")
        } else if is_protected {
            let any = if tolerated == 1 { "one" } else { "two" };
            let files = if tolerated < status.tolerated_for_writes { "; files have only two copies" } else { "" };
            let text = format!("Protected: {voting} of {voting} nodes are in sync, and any {any} may fail{files}.");
            (ClusterCondition::Protected, text)
        } else {
            let troubled = nodes.iter().filter(|node| is_needed(node) || voting == 1 && !node.replica);
            (ClusterCondition::Exposed, format!("Exposed: {}.", exposure(status, troubled, voting)))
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
        let layout = self.layout();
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
                replica: report.is_replica || layout.replica(number).is_some(),
                upstreams: seat.iter().flat_map(|seat| &seat.upstreams).map(|node| *node as Member).collect(),
                upstream: report.path.first().map(|node| *node as Member),
                leaving: listed.is_none() || seat.is_some_and(|seat| seat.leaving != 0),
                makes_backups: seat.is_some_and(|seat| seat.backups),
                zone: seat.map(|seat| seat.zone.clone()).filter(|zone| !zone.is_empty()),
                drained: seat.is_some_and(|seat| seat.drained),
                may_stop: false,
                trouble: self.trouble_of(number),
                heard_ms_ago: self.silence(number).map(|silence| silence.as_millis() as u64),
                applied_index: report.applied,
                files: report.files,
                file_bytes: report.file_bytes,
                files_missing: report.files_missing,
                connections: report.connections,
                version: listed.map(|one| one.version.clone()).unwrap_or_default(),
            }
        };
        numbers.into_iter().map(node).collect()
    }
}

/// Counts the voters whose trouble is as wanted.
fn count(nodes: &[ClusterNode], wanted: impl Fn(Option<NodeTrouble>) -> bool) -> usize {
    nodes.iter().filter(|node| node.voter && wanted(node.trouble)).count()
}

pub(crate) fn voter_sets(view: &EngineView) -> Vec<Vec<Member>> {
    view.members.voters.iter().map(|set| set.numbers.iter().map(|number| *number as Member).collect()).collect()
}

/// What is wrong with these nodes, and what another failure would mean.
fn exposure<'a>(status: &ClusterStatus, troubled: impl Iterator<Item = &'a ClusterNode>, voting: usize) -> String {
    let (nodes, tolerated) = (&status.nodes, status.tolerated_failures);
    let mut clauses: Vec<String> =
        troubled.filter_map(|node| Some(format!("node {} {}", node.number, phrase(node, node.trouble?)))).collect();
    let is_only_files = nodes.iter().all(|node| !node.voter || is_fit(node.trouble)) && status.broken_links.is_empty();
    clauses.extend(status.broken_links.iter().map(|[a, b]| format!("nodes {a} and {b} do not reach each other")));
    match status.files_lost {
        0 => {}
        1 => clauses.push("1 file is lost".to_owned()),
        count => clauses.push(format!("{count} files are lost")),
    }
    if voting == 1 {
        let advice = match 3_usize.saturating_sub(nodes.iter().filter(|node| !node.leaving && !node.replica).count()) {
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
    let outlook = match tolerated {
        _ if is_only_files && nodes.iter().all(|node| node.files_missing == 0) => "all messages are safe",
        _ if is_only_files => "all messages are safe, but some files have too few copies",
        0 if status.tolerated_for_writes > 0 => "one more failure may make files unavailable",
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
