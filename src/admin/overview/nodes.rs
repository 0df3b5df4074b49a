//! Findings from comparing the nodes: differences in policy, unmerged data, clones, the virtual IP address,
//! and what may follow a promotion or recovery by force.

use holdfast_replication::{AddressAlarm, AddressAlarmKind, Group, PolicyDifference, number_list};

use super::finding::{Finding, FindingCode, sentence};

/// All findings of this kind.
pub(crate) fn findings(group: &Group) -> Vec<Finding> {
    let (lost, differing): (Vec<_>, Vec<_>) =
        group.policy_differences().into_iter().partition(|it| it.removed.is_some());
    let mut found = of_pair(group);
    found.extend(group.address_alarms().into_iter().map(of_address));
    let rivals = group.rival_nodes();
    if !rivals.is_empty() {
        let text = format!(
            "Two clusters accept writes since a forced recovery; the other one has these nodes: {}. Stop the nodes that the recovery \
             removed, and join them to the recovered cluster again.",
            number_list(&rivals)
        );
        found.push(Finding::new(FindingCode::ClusterSplit, text).about(rivals.iter().map(ToString::to_string)));
    }
    let keepers = group.peers_with_unmerged();
    if !keepers.is_empty() {
        let text = format!(
            "These nodes have data in quarantine that was not merged: {}. Run `holdfast status` there, and keep their disks.",
            number_list(&keepers)
        );
        let settings = group.settings();
        let name = |node: &u16| format!("{} ({node})", settings.member(*node).map_or("", |member| &member.name));
        found.push(Finding::new(FindingCode::RecordsUnmerged, text).about(keepers.iter().map(name)));
    }
    if !differing.is_empty() {
        let text = format!(
            "The nodes' policies differ: {}. On each node that is wrong, run `holdfast config adopt NODE` with the number of a \
             correct one, and restart it.",
            list(&differing)
        );
        found.push(Finding::new(FindingCode::PolicyDiffers, text).about(differing.iter().map(name)));
    }
    for of_node in lost.chunk_by(|a, b| a.removed == b.removed) {
        let node = of_node.first().and_then(|difference| difference.removed).unwrap_or_default();
        let text = format!(
            "Node {node} is gone, and its policy is not in force: {}. Run `holdfast config adopt {node}` on each node and restart \
             it, or run `holdfast config discard {node}` once.",
            list(of_node)
        );
        found.push(Finding::new(FindingCode::PolicyLeftBehind, text).about(of_node.iter().map(name)));
    }
    found
}

/// A promotion without proof, and clones.
fn of_pair(group: &Group) -> Vec<Finding> {
    let settings = group.settings();
    let name = |node: u16| format!("{} ({node})", settings.member(node).map_or("", |member| &member.name));
    let mut found = Vec::new();
    if let (Some(since_ms), Some(other)) = (group.unproven_promotion_ms(), group.other_data().map(name)) {
        let text = format!(
            "This machine became active although {other} may have messages and changes that it lacks, such as a disabled account. \
             Start {other}: they are merged. If it is permanently lost, check recent changes of accounts and access, then run \
             `holdfast pair leave`."
        );
        found.push(Finding::new(FindingCode::PromotedUnproven, text).about([other]).since(Some(since_ms)));
    }
    if group.is_active_beside_strangers() {
        let text = "This machine is active, and a server of another pair answers at the other node's address. If that one was restored, both \
                    accept messages: stop this server, run `holdfast pair invite` there and `holdfast pair join --set-data-aside INVITATION` \
                    here. If that machine was reinstalled or is another one, run `holdfast pair leave` here.";
        found.push(Finding::new(FindingCode::PairMadeAnew, text));
    }
    let cloned: Vec<String> = group.cloned_nodes().into_iter().map(name).collect();
    if !cloned.is_empty() {
        let text = format!(
            "Two machines run as {}, as after cloning a virtual machine. Stop the server on the copy, and empty its data directory. If the copy \
             was promoted, first bring its messages back with `holdfast merge --data-dir`.",
            cloned.join(" and ")
        );
        found.push(Finding::new(FindingCode::NodeCloned, text).about(cloned));
    }
    found
}

fn of_address(alarm: AddressAlarm) -> Finding {
    let code = match alarm.kind {
        AddressAlarmKind::Down => FindingCode::VirtualIpDown,
        AddressAlarmKind::NotReady => FindingCode::VirtualIpNotReady,
        AddressAlarmKind::HookFailed => FindingCode::HookFailed,
        AddressAlarmKind::HooksWithheld => return Finding::new(FindingCode::HooksWithheld, sentence(&alarm.text)),
    };
    Finding::new(code, sentence(&alarm.text)).about([alarm.node])
}

fn list(differences: &[PolicyDifference]) -> String {
    differences.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
}

/// The difference without words, for every language: `auth.password_chars_min: 12 (2, 3) ≠ 18 (1)`.
fn name(difference: &PolicyDifference) -> String {
    let values = difference
        .values
        .iter()
        .map(|(value, nodes)| format!("{} ({})", value.as_deref().unwrap_or("—"), number_list(nodes)));
    format!("{}: {}", difference.name, values.collect::<Vec<_>>().join(" ≠ "))
}
