//! Which failures the cluster survives. Pure. The status, the metrics and `drain` all take their answer from [`assess`].
//!
//! A failure is tolerated if it leaves nodes that all reach each other, are a majority of the voters, and have every file.

use holdfast_core::failover::Member;

use crate::NodeTrouble;
use crate::membership::majority;
use crate::status::{is_fit, is_reachable};

/// A node that votes or holds files.
#[derive(Clone, Debug, Default)]
pub(crate) struct Participant {
    pub(crate) number: Member,
    pub(crate) trouble: Option<NodeTrouble>,
    pub(crate) holds_files: bool,
    pub(crate) is_drained: bool,
    /// The nodes that it reports no link to.
    pub(crate) unreached: Vec<Member>,
}

/// What protection depends on.
#[derive(Clone, Debug, Default)]
pub(crate) struct Topology {
    /// One set, or two during a joint change.
    pub(crate) voters: Vec<Vec<Member>>,
    pub(crate) nodes: Vec<Participant>,
    /// The copies of each file in the current layout.
    pub(crate) copies: usize,
    /// The copies that the layout should have with these members.
    pub(crate) copies_due: usize,
    pub(crate) files_lost: u64,
}

/// What may fail.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Protection {
    /// Every node and link works, no file is lost, and at least one failure is tolerated.
    pub(crate) is_protected: bool,
    /// How many more nodes may fail, whichever they are.
    pub(crate) tolerated: u32,
    /// The same if files may become unavailable.
    pub(crate) tolerated_for_writes: u32,
    /// Pairs of responding nodes of which at least one does not reach the other.
    pub(crate) broken_links: Vec<[Member; 2]>,
    /// Nodes that must keep running. Drained nodes count as stopped: their admin may stop them at any moment.
    pub(crate) indispensable: Vec<Member>,
}

pub(crate) fn assess(topology: &Topology) -> Protection {
    let responding: Vec<&Participant> = topology.nodes.iter().filter(|node| is_reachable(node.trouble)).collect();
    let broken_links = broken_links(&responding);
    let fit: Vec<&Participant> = responding.iter().copied().filter(|node| is_fit(node.trouble)).collect();
    let writes = Requirement { topology, broken_links: &broken_links, with_files: false };
    let everything = Requirement { with_files: true, ..writes };
    let undrained: Vec<&Participant> = fit.iter().copied().filter(|node| !node.is_drained).collect();
    let numbers = responding.iter().map(|node| node.number);
    let indispensable = numbers.filter(|node| !everything.is_met_by(&without(&undrained, *node))).collect();
    let (tolerated, tolerated_for_writes) = (everything.tolerated(&fit), writes.tolerated(&fit));
    let is_whole = topology.nodes.iter().all(|node| node.trouble.is_none()) && broken_links.is_empty();
    let is_settled = topology.voters.len() == 1 && topology.copies == topology.copies_due;
    let is_protected = tolerated > 0 && is_whole && is_settled && topology.files_lost == 0;
    Protection { is_protected, tolerated, tolerated_for_writes, broken_links, indispensable }
}

fn broken_links(nodes: &[&Participant]) -> Vec<[Member; 2]> {
    let pairs = nodes.iter().flat_map(|a| nodes.iter().map(move |b| (a, b))).filter(|(a, b)| a.number < b.number);
    let broken = pairs.filter(|(a, b)| a.unreached.contains(&b.number) || b.unreached.contains(&a.number));
    broken.map(|(a, b)| [a.number, b.number]).collect()
}

fn without<'a>(nodes: &[&'a Participant], lost: Member) -> Vec<&'a Participant> {
    nodes.iter().copied().filter(|node| node.number != lost).collect()
}

/// What the surviving nodes must provide.
#[derive(Clone, Copy)]
struct Requirement<'a> {
    topology: &'a Topology,
    broken_links: &'a [[Member; 2]],
    with_files: bool,
}

impl Requirement<'_> {
    /// Whether some of these nodes, all linked to each other, meet it.
    fn is_met_by(self, nodes: &[&Participant]) -> bool {
        let has = |number: &Member| nodes.iter().any(|node| node.number == *number);
        let is_majority = |set: &Vec<Member>| set.iter().filter(|voter| has(voter)).count() >= majority(set.len());
        let Topology { voters, nodes: all, copies, .. } = self.topology;
        let lacking = all.iter().filter(|node| node.holds_files && (node.trouble.is_some() || !has(&node.number)));
        if voters.is_empty() || !voters.iter().all(is_majority) || self.with_files && lacking.count() >= *copies {
            return false;
        }
        let broken = self.broken_links.iter().find(|ends| ends.iter().all(has));
        broken.is_none_or(|ends| ends.iter().any(|end| self.is_met_by(&without(nodes, *end))))
    }

    /// Whether it is met after any `failures` of the nodes with numbers above `after`.
    fn survives(self, nodes: &[&Participant], failures: u32, after: Member) -> bool {
        let mut candidates = nodes.iter().map(|node| node.number).filter(|node| failures > 0 && *node > after);
        self.is_met_by(nodes) && candidates.all(|lost| self.survives(&without(nodes, lost), failures - 1, lost))
    }

    fn tolerated(self, nodes: &[&Participant]) -> u32 {
        let minority = self.topology.voters.iter().map(|set| set.len() as u32 / 2).min().unwrap_or(0);
        (1..=minority).rev().find(|failures| self.survives(nodes, *failures, 0)).unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assessed(voters: Member, copies: usize, change: impl FnOnce(&mut Topology)) -> Protection {
        let node = |number| Participant { number, holds_files: true, ..Participant::default() };
        let (nodes, voters) = ((1..=voters).map(node).collect(), vec![(1..=voters).collect()]);
        let mut topology = Topology { voters, nodes, copies, copies_due: copies, files_lost: 0 };
        change(&mut topology);
        assess(&topology)
    }

    fn margins(voters: Member, copies: usize, change: impl FnOnce(&mut Topology)) -> (bool, u32, u32) {
        let found = assessed(voters, copies, change);
        (found.is_protected, found.tolerated, found.tolerated_for_writes)
    }

    #[test]
    fn a_tolerated_failure_leaves_a_majority_and_every_file() {
        assert_eq!(margins(1, 1, |_| ()), (false, 0, 0));
        assert_eq!(margins(3, 2, |_| ()), (true, 1, 1));
        assert_eq!(margins(5, 3, |_| ()), (true, 2, 2));
        assert_eq!(margins(5, 2, |_| ()), (true, 1, 2));
        assert_eq!(margins(5, 3, |it| it.nodes[4].trouble = Some(NodeTrouble::Unreachable)), (false, 1, 1));
        assert_eq!(margins(3, 2, |it| it.nodes[0].trouble = Some(NodeTrouble::FilesMissing)), (false, 0, 1));
        assert_eq!(margins(3, 2, |it| it.files_lost = 1), (false, 1, 1));
        assert_eq!(margins(5, 3, |it| it.voters.push(vec![1, 2, 3])), (false, 1, 1));
    }

    #[test]
    fn the_survivors_must_reach_each_other() {
        let cut = |it: &mut Topology| it.nodes[2].unreached = vec![2];
        assert_eq!((margins(3, 2, cut), margins(5, 3, cut)), ((false, 0, 0), (false, 1, 1)));
        let found = assessed(3, 2, cut);
        assert_eq!((found.broken_links, found.indispensable), (vec![[2, 3]], vec![1]));
    }

    #[test]
    fn drained_nodes_count_as_stopped() {
        let needed = |voters, copies, drained: usize| {
            let drain = |it: &mut Topology| it.nodes[..drained].iter_mut().for_each(|node| node.is_drained = true);
            assessed(voters, copies, drain).indispensable
        };
        assert_eq!(needed(3, 2, 1), [2, 3]);
        assert_eq!(needed(3, 2, 2), [1, 2, 3]);
        assert_eq!(needed(5, 3, 2), [3, 4, 5]);
        assert_eq!(needed(5, 2, 2), [1, 2, 3, 4, 5], "two nodes may have both copies of a file");
    }
}
