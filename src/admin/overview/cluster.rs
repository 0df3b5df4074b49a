//! The findings of a cluster, derived from its status.

use holdfast_replication::limits::CLUSTER_NODES_PROTECTED_MIN;
use holdfast_replication::{ClusterCondition, ClusterNode, ClusterStatus, NodeTrouble};

use super::finding::{Finding, FindingCode, sentence};
use crate::limits::CATCH_UP_SECONDS_MAX;

const CUT_OFF_ADVICE: &str = "Repair the link, or name another upstream with `holdfast cluster follow`.";

/// Whether this is a read replica that runs, but has no upstream.
fn is_cut_off(node: &ClusterNode) -> bool {
    node.replica && node.upstream.is_none() && node.trouble == Some(NodeTrouble::Behind)
}

/// The findings of the cluster.
pub(super) fn findings(cluster: &ClusterStatus, now_ms: u64) -> Vec<Finding> {
    let with_advice = |code, advice: &str| {
        Finding::new(code, format!("{} {advice}", sentence(&cluster.summary))).since(cluster.exposed_since_ms)
    };
    match cluster.condition {
        // The summary says what to do.
        ClusterCondition::Refused => vec![Finding::new(FindingCode::ClusterRefused, sentence(&cluster.summary))],
        ClusterCondition::ReadOnly if cluster.disks_full => {
            let full = names(cluster, |node| node.trouble == Some(NodeTrouble::DiskFull));
            let advice = "Free space on them, or remove files; writing then resumes automatically.";
            vec![with_advice(FindingCode::ClusterNodeDisk, advice).about(full)]
        }
        ClusterCondition::ReadOnly => {
            let advice = "Start the other nodes or repair the network. Only if the majority is permanently lost, run \
                          `holdfast cluster recover` on the remaining node with the newest log.";
            let silent = names(cluster, |node| node.trouble == Some(NodeTrouble::Unreachable));
            vec![with_advice(FindingCode::ClusterReadOnly, advice).about(silent)]
        }
        ClusterCondition::Joining if cluster.nodes.iter().any(|node| node.this && is_cut_off(node)) => {
            vec![with_advice(FindingCode::ClusterNodeBehind, CUT_OFF_ADVICE).about(names(cluster, |node| node.this))]
        }
        ClusterCondition::Joining => {
            vec![
                with_advice(FindingCode::ClusterSyncing, "No action is needed.")
                    .about(names(cluster, |node| node.this)),
            ]
        }
        ClusterCondition::Protected | ClusterCondition::Exposed => of_nodes(cluster, now_ms),
    }
}

fn names(cluster: &ClusterStatus, is_wanted: impl Fn(&ClusterNode) -> bool) -> Vec<String> {
    let wanted = cluster.nodes.iter().filter(|node| is_wanted(node));
    wanted.map(|node| format!("{} ({})", node.name, node.number)).collect()
}

/// One finding for each kind of trouble, naming the nodes that have it.
fn of_nodes(cluster: &ClusterStatus, now_ms: u64) -> Vec<Finding> {
    let exposed_ms = cluster.exposed_since_ms.map_or(0, |since| now_ms.saturating_sub(since));
    let is_overdue = exposed_ms >= CATCH_UP_SECONDS_MAX * 1_000;
    let mut kinds: Vec<Problem> = cluster.nodes.iter().filter_map(|node| Problem::of(node, is_overdue)).collect();
    kinds.sort_by_key(|problem| (problem.code, problem.what));
    kinds.dedup();
    let finding = |problem: Problem| {
        let names = names(cluster, |node| Problem::of(node, is_overdue) == Some(problem));
        let text = format!("{}: {}. {}", problem.what, names.join(", "), problem.advice);
        Finding::new(problem.code, text).about(names).since(cluster.exposed_since_ms)
    };
    let mut found: Vec<Finding> = kinds.into_iter().map(finding).collect();
    if cluster.nodes.iter().filter(|node| !node.replica).count() < CLUSTER_NODES_PROTECTED_MIN {
        let text = "The cluster has fewer than three nodes, so it does not survive the loss of its voter. Add nodes with \
                    `holdfast cluster invite`.";
        found.push(Finding::new(FindingCode::ClusterTooSmall, text));
    }
    if let Some(zone) = &cluster.majority_zone {
        let text = format!(
            "Zone {zone} has a majority of the voters, so the cluster does not survive its loss. Spread the voters over three zones."
        );
        found.push(Finding::new(FindingCode::ClusterZoneMajority, text).about(vec![zone.clone()]));
    }
    if !cluster.broken_links.is_empty() {
        let links: Vec<String> = cluster.broken_links.iter().map(|[a, b]| format!("{a}–{b}")).collect();
        let text = format!(
            "These nodes do not reach each other: {}. Check the network between them, and `holdfast cluster addresses`.",
            links.join(", ")
        );
        found.push(Finding::new(FindingCode::ClusterLinkDown, text).about(links).since(cluster.exposed_since_ms));
    }
    if cluster.files_lost > 0 {
        let text = format!(
            "Files that no node has: {}. Restore them from a backup with `holdfast files check`, or remove them with `holdfast files remove`.",
            cluster.files_lost
        );
        found.push(Finding::new(FindingCode::ClusterFilesLost, text));
    }
    let drained = names(cluster, |node| node.drained);
    if !drained.is_empty() {
        let text = format!("Drained: {}. After the maintenance, run `holdfast cluster undrain`.", drained.join(", "));
        found.push(Finding::new(FindingCode::ClusterNodeDrained, text).about(drained));
    }
    if cluster.changing {
        found.push(Finding::new(FindingCode::ClusterChanging, "The voters are being changed. Keep all nodes running."));
    }
    found
}

/// What a node's trouble means for an admin.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Problem {
    code: FindingCode,
    what: &'static str,
    advice: &'static str,
}

impl Problem {
    /// `is_overdue`: the cluster has been exposed for longer than catching up should take.
    fn of(node: &ClusterNode, is_overdue: bool) -> Option<Self> {
        Some(match node.trouble? {
            _ if is_cut_off(node) => {
                Self { code: FindingCode::ClusterNodeBehind, what: "No upstream responds", advice: CUT_OFF_ADVICE }
            }
            NodeTrouble::Unreachable if node.leaving => Self {
                code: FindingCode::ClusterNodeDown,
                what: "Leaving, and not responding",
                advice: "It stays listed until its replacement, if any, has joined and the other nodes have every file. If files are \
                         unavailable, start it, or see their count with `holdfast cluster remove` and give them up with `--force`.",
            },
            NodeTrouble::Unreachable => Self {
                code: FindingCode::ClusterNodeDown,
                what: "Not responding",
                advice: "Start the node or repair the network. If it is permanently lost, run `holdfast cluster replace`.",
            },
            NodeTrouble::DiskHangs | NodeTrouble::DiskFull => Self {
                code: FindingCode::ClusterNodeDisk,
                what: "The data disk is full or not responding",
                advice: "Free space on it or repair it; the node then catches up automatically.",
            },
            NodeTrouble::LogDamaged => Self {
                code: FindingCode::ClusterNodeDamaged,
                what: "The log is damaged",
                advice: "The node resyncs from the others automatically. Check its disk.",
            },
            NodeTrouble::RolledBack => Self {
                code: FindingCode::ClusterNodeRolledBack,
                what: "Refused after losing acknowledged records",
                advice: "Stop the node, and add it again with `holdfast cluster invite` and `holdfast cluster join`.",
            },
            NodeTrouble::Behind | NodeTrouble::Filling | NodeTrouble::FilesMissing if is_overdue => Self {
                code: FindingCode::ClusterNodeBehind,
                what: "Still not in sync",
                advice: "Check the node's disk and network, and follow its progress with `holdfast cluster status`.",
            },
            NodeTrouble::Behind | NodeTrouble::Filling | NodeTrouble::FilesMissing => Self {
                code: FindingCode::ClusterSyncing,
                what: "Copying messages or files from the other nodes",
                advice: "No action is needed.",
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 1_795_176_000_000;

    fn cluster(condition: ClusterCondition, troubles: &[Option<NodeTrouble>]) -> ClusterStatus {
        let node = |(trouble, number): (&Option<NodeTrouble>, u16)| ClusterNode {
            number,
            name: "n".to_owned(),
            client_url: String::new(),
            this: number == 1,
            voter: true,
            replica: false,
            upstreams: Vec::new(),
            upstream: None,
            files: 0,
            file_bytes: 0,
            leaving: false,
            makes_backups: false,
            zone: None,
            drained: false,
            may_stop: false,
            trouble: *trouble,
            heard_ms_ago: None,
            applied_index: 0,
            files_missing: 0,
            connections: 0,
            version: String::new(),
        };
        ClusterStatus {
            condition,
            summary: "the summary".to_owned(),
            member: 1,
            serves: true,
            leader: Some(1),
            term: 2,
            tolerated_failures: 0,
            tolerated_for_writes: 0,
            awaits_lost_records: false,
            broken_links: Vec::new(),
            last_term: 2,
            last_index: 0,
            exposed_since_ms: Some(NOW),
            changing: false,
            preferred_zone: None,
            majority_zone: None,
            disks_full: false,
            file_copies: 2,
            file_copies_wanted: "majority".to_owned(),
            files_lost: 0,
            files_unavailable: false,
            nodes: troubles.iter().zip(1..).map(node).collect(),
        }
    }

    fn found(cluster: &ClusterStatus, now_ms: u64) -> Vec<(FindingCode, String)> {
        findings(cluster, now_ms).into_iter().map(|finding| (finding.code, finding.names.join(", "))).collect()
    }

    #[test]
    fn each_kind_of_trouble_is_one_finding_that_names_its_nodes() {
        use NodeTrouble::{DiskFull, DiskHangs, Filling, Unreachable};
        assert_eq!(found(&cluster(ClusterCondition::Protected, &[None; 3]), NOW), []);
        let troubles = [None, Some(DiskFull), Some(Filling), Some(DiskHangs), Some(Unreachable)];
        let exposed = cluster(ClusterCondition::Exposed, &troubles);
        let expected = [
            (FindingCode::ClusterNodeDown, "n (5)".to_owned()),
            (FindingCode::ClusterNodeDisk, "n (2), n (4)".to_owned()),
            (FindingCode::ClusterSyncing, "n (3)".to_owned()),
        ];
        assert_eq!(found(&exposed, NOW), expected);
        assert_eq!(found(&exposed, NOW + CATCH_UP_SECONDS_MAX * 1_000)[2].0, FindingCode::ClusterNodeBehind);
    }

    #[test]
    fn a_node_without_a_majority_reports_only_that() {
        let troubles = [None, Some(NodeTrouble::Unreachable), Some(NodeTrouble::Unreachable)];
        let of = |condition| found(&cluster(condition, &troubles), NOW);
        assert_eq!(of(ClusterCondition::ReadOnly), [(FindingCode::ClusterReadOnly, "n (2), n (3)".to_owned())]);
        assert_eq!(of(ClusterCondition::Refused), [(FindingCode::ClusterRefused, String::new())]);
        assert_eq!(of(ClusterCondition::Joining), [(FindingCode::ClusterSyncing, "n (1)".to_owned())]);
    }

    #[test]
    fn full_disks_are_not_reported_as_a_lost_majority() {
        let status =
            cluster(ClusterCondition::ReadOnly, &[None, Some(NodeTrouble::DiskFull), Some(NodeTrouble::DiskFull)]);
        assert_eq!(
            found(&ClusterStatus { disks_full: true, ..status }, NOW),
            [(FindingCode::ClusterNodeDisk, "n (2), n (3)".to_owned())]
        );
    }

    #[test]
    fn a_replica_without_an_upstream_is_a_warning_at_once() {
        for (condition, index) in [(ClusterCondition::Protected, 3), (ClusterCondition::Joining, 0)] {
            let mut status = cluster(condition, &[None; 4]);
            let node = &mut status.nodes[index];
            (node.replica, node.voter, node.trouble) = (true, false, Some(NodeTrouble::Behind));
            let name = format!("n ({})", node.number);
            assert_eq!(found(&status, NOW), [(FindingCode::ClusterNodeBehind, name.clone())]);
            status.nodes[index].upstream = Some(2);
            assert_eq!(found(&status, NOW), [(FindingCode::ClusterSyncing, name)]);
        }
    }

    #[test]
    fn broken_links_and_lost_files_are_findings() {
        let status = ClusterStatus {
            broken_links: vec![[2, 3]],
            files_lost: 1,
            ..cluster(ClusterCondition::Exposed, &[None; 3])
        };
        let expected =
            [(FindingCode::ClusterLinkDown, "2–3".to_owned()), (FindingCode::ClusterFilesLost, String::new())];
        assert_eq!(found(&status, NOW), expected);
    }

    #[test]
    fn fewer_than_three_nodes_are_a_warning() {
        let small = cluster(ClusterCondition::Exposed, &[None; 2]);
        assert_eq!(found(&small, NOW), [(FindingCode::ClusterTooSmall, String::new())]);
    }
}
