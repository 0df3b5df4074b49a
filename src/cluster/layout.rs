//! The layout row: what the leader makes of the membership, and each node's copy of it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use holdfast_core::cluster::{Cluster, ClusterLayout, ClusterSeat, FileHolder, Leaving, UpdateCluster};
use holdfast_core::command::{Actor, Command, Envelope};
use holdfast_core::failover::Member;
use holdfast_core::keys::Key;
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_store::node::Node;
use tokio::time::{sleep, timeout};

use crate::limits::{self, CLUSTER_VOTERS_MAX, ms};
use crate::membership::{Facts, OrderRefusal, majority, voters};
use crate::service::Shared;

/// The cluster's rows as this node has applied them, kept in memory so that nobody waits for the disk.
#[derive(Clone, Default)]
pub(crate) struct Stored {
    pub(crate) members: Arc<Cluster>,
    pub(crate) layout: Arc<ClusterLayout>,
}

impl Stored {
    pub(crate) fn read(node: &Node) -> Result<Self, ViewError> {
        let state = node.projection();
        let members = state.row(Key::Cluster)?.unwrap_or_default();
        Ok(Self { members, layout: state.row(Key::ClusterLayout)?.unwrap_or_default() })
    }
}

impl Shared {
    pub(crate) fn layout(&self) -> Arc<ClusterLayout> {
        self.stored.lock().layout.clone()
    }

    /// Reads the rows again, and gives the layout. It never goes back to an earlier version.
    pub(crate) async fn refresh(&self) -> Arc<ClusterLayout> {
        let node = self.node.clone();
        // A state that cannot be read stops the node by itself.
        if let Ok(read) = self.blocking(move || Stored::read(&node)).await {
            let mut stored = self.stored.lock();
            if read.layout.version >= stored.layout.version {
                *stored = read;
            }
        }
        self.layout()
    }

    /// Logs a new layout, which has the version of the one that it replaces.
    pub(crate) async fn write_layout(&self, layout: ClusterLayout) -> Result<(), OrderRefusal> {
        let command = Command::UpdateCluster(UpdateCluster { layout: Some(layout), rollout: None });
        let envelope = Envelope { actor: Some(Actor::system()), command: Some(command) };
        let answer = timeout(ms(limits::CLUSTER_CHANGE_MS_MAX), self.node.propose(&envelope)).await;
        self.refresh().await;
        matches!(answer, Ok(Ok(answer)) if answer.outcome.is_ok()).then_some(()).ok_or(OrderRefusal::NoLeader)
    }
}

/// Keeps this node's copy current, until it is dropped.
pub(crate) async fn keep_current(shared: Arc<Shared>) {
    let mut seen = None;
    loop {
        let applied = shared.node.applied_index();
        if seen.replace(applied) != Some(applied) {
            shared.refresh().await;
        }
        sleep(ms(limits::CLUSTER_HEALTH_MS)).await;
    }
}

/// The membership with the read replicas among its seats.
pub(crate) fn with_replicas(mut members: Cluster, layout: &ClusterLayout) -> Cluster {
    let replicas: Vec<_> =
        layout.replicas.iter().filter(|seat| members.seat(seat.number as Member).is_none()).collect();
    members.seats.extend(replicas.into_iter().cloned());
    members
}

/// The copies of each file that a layout should have with these members. Learners that are about to vote count already: otherwise
/// the nodes would remove copies that they need again a moment later.
pub(crate) fn copies(layout: &ClusterLayout, members: &Cluster) -> u32 {
    let stays = |seat: &&ClusterSeat| seat.leaving() == Leaving::No && layout.holder(seat.number as Member).is_some();
    let staying = members.seats.iter().filter(stays).count();
    let voting = if staying >= CLUSTER_VOTERS_MAX { CLUSTER_VOTERS_MAX } else { voters(members).len() };
    let wanted = if layout.copies_wanted == 0 { majority(voting) as u32 } else { layout.copies_wanted };
    wanted.max(limits::CLUSTER_COPIES_MIN).min(layout.holders.len() as u32)
}

/// What the leader knows of the nodes' disks.
#[derive(Default)]
pub(crate) struct Disks {
    /// The sizes of those that respond, in MiB.
    pub(crate) sizes: BTreeMap<Member, u64>,
    /// Nodes that have been silent for so long that others take over their files.
    pub(crate) away: BTreeSet<Member>,
}

/// The layout that fits the membership. Voters and learners hold files; a node that leaves stops doing so when it stops voting.
pub(crate) fn fitted(layout: &ClusterLayout, facts: &Facts, disks: &Disks) -> ClusterLayout {
    let voting = voters(&facts.members);
    let holder = |seat: &ClusterSeat| {
        let node = seat.number as Member;
        let stays = voting.contains(&node) || seat.leaving() == Leaving::No;
        let (known, told) = (layout.holder(node).map(|holder| holder.weight), disks.sizes.get(&node).copied());
        let is_close =
            |known: &u64| told.is_none_or(|told| told.abs_diff(*known) * 100 < known * limits::CLUSTER_WEIGHT_PERCENT);
        let weight = known.filter(is_close).or(told)?;
        (stays && facts.listed.contains(&node) && !disks.away.contains(&node)).then(|| FileHolder {
            number: seat.number,
            zone: seat.zone.clone(),
            weight,
        })
    };
    let mut new = ClusterLayout { holders: facts.members.seats.iter().filter_map(holder).collect(), ..layout.clone() };
    new.copies = copies(&new, &facts.members);
    let is_gone = |number: u32| facts.retired.contains(&(number as Member));
    new.replicas.retain(|seat| !is_gone(seat.number) && facts.members.seat(seat.number as Member).is_none());
    new.replicas.iter_mut().for_each(|seat| seat.upstreams.retain(|number| !is_gone(*number)));
    new
}

/// Whether some path of upstreams leads from a replica to a voter or learner.
fn is_fed(layout: &ClusterLayout, seat: &ClusterSeat, seen: &mut BTreeSet<u32>) -> bool {
    let is_new = seen.insert(seat.number);
    let feeds = |number: &u32| layout.replica(*number as Member).is_none_or(|next| is_fed(layout, next, seen));
    is_new && (seat.upstreams.is_empty() || seat.upstreams.iter().any(feeds))
}

/// Gives a read replica these upstreams, and adds it if it is new.
pub(crate) fn set_upstreams(
    layout: &mut ClusterLayout,
    (replica, upstreams): (Member, &[u32]),
    is_member: impl Fn(u32) -> bool,
) -> Result<(), OrderRefusal> {
    let mut seat = layout.replica(replica).cloned().unwrap_or_default();
    (seat.number, seat.upstreams) = (replica.into(), Vec::new());
    for upstream in upstreams {
        if *upstream == seat.number {
            return Err(OrderRefusal::OwnUpstream);
        } else if !is_member(*upstream) {
            return Err(OrderRefusal::NotFound);
        } else if !seat.upstreams.contains(upstream) {
            seat.upstreams.push(*upstream);
        }
    }
    if !is_fed(layout, &seat, &mut BTreeSet::new()) {
        return Err(OrderRefusal::OwnUpstream);
    }
    layout.replicas.retain(|other| other.number != seat.number);
    layout.replicas.push(seat);
    layout.replicas.sort_by_key(|seat| seat.number);
    Ok(())
}

#[cfg(test)]
mod tests {
    use holdfast_core::cluster::{COPIES_ALL, VoterSet};

    use super::*;

    fn facts(voting: u32, nodes: Member) -> Facts {
        let seats = (1..=nodes).map(|node| ClusterSeat { number: node.into(), ..ClusterSeat::default() }).collect();
        let members =
            Cluster { voters: vec![VoterSet { numbers: (1..=voting).collect() }], seats, ..Cluster::default() };
        Facts { me: 1, members, listed: (1..=nodes).collect(), ..Facts::default() }
    }

    fn disks(sizes: &[u64]) -> Disks {
        Disks { sizes: (1..).zip(sizes.iter().copied()).collect(), ..Disks::default() }
    }

    fn shape(layout: &ClusterLayout) -> (u32, Vec<u32>) {
        (layout.copies, layout.holders.iter().map(|holder| holder.number).collect())
    }

    #[test]
    fn a_majority_of_the_voters_and_at_least_two_nodes_hold_each_file() {
        let copies = |copies_wanted, voting, nodes| {
            fitted(&ClusterLayout { copies_wanted, ..Default::default() }, &facts(voting, nodes), &disks(&[9; 5]))
                .copies
        };
        assert_eq!(
            [(1, 1), (1, 2), (3, 3), (3, 4), (3, 5), (5, 5)].map(|(voting, nodes)| copies(0, voting, nodes)),
            [1, 2, 2, 2, 3, 3]
        );
        assert_eq!((copies(2, 5, 5), copies(COPIES_ALL, 3, 4)), (2, 4));
    }

    #[test]
    fn a_node_holds_files_from_its_first_report_until_it_is_away_or_has_left() {
        let first = fitted(&ClusterLayout::default(), &facts(3, 4), &disks(&[100; 3]));
        assert_eq!(shape(&first), (2, vec![1, 2, 3]));
        assert_eq!(fitted(&first, &facts(3, 4), &disks(&[109])), first, "silence and small changes move nothing");
        assert_eq!(fitted(&first, &facts(3, 4), &disks(&[200])).holders[0].weight, 200);
        assert_eq!(shape(&fitted(&first, &facts(3, 3), &Disks { away: [2].into(), ..disks(&[]) })), (2, vec![1, 3]));
        let mut leaving = facts(3, 4);
        leaving.members.seats[2..].iter_mut().for_each(|seat| seat.set_leaving(Leaving::Removed));
        assert_eq!(shape(&fitted(&first, &leaving, &disks(&[100; 4]))), (2, vec![1, 2, 3]));
    }

    #[test]
    fn upstreams_are_other_members_and_go_with_them() {
        let mut layout = ClusterLayout::default();
        let mut set = |replica, upstreams: &[u32]| set_upstreams(&mut layout, (replica, upstreams), |node| node <= 5);
        assert_eq!((set(4, &[4]), set(4, &[9])), (Err(OrderRefusal::OwnUpstream), Err(OrderRefusal::NotFound)));
        assert_eq!((set(5, &[4, 1, 4]), set(4, &[])), (Ok(()), Ok(())));
        assert_eq!((set(4, &[5]), set(5, &[4])), (Ok(()), Err(OrderRefusal::OwnUpstream)), "a loop needs a voter");
        assert_eq!(layout.replica(5).unwrap().upstreams, [4, 1]);
        let after = fitted(&layout, &Facts { retired: [4].into(), ..facts(3, 3) }, &Disks::default());
        assert_eq!(after.replicas, [ClusterSeat { number: 5, upstreams: vec![1], ..ClusterSeat::default() }]);
    }
}
