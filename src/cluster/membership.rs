//! Who should vote. Pure: the leader asks for the next step again and again, so a new leader completes what the last one began.
//!
//! - The number of voters is 1, 3 or 5, except within one joint change.
//! - A learner becomes a voter only when it is in sync and has its share of the files.
//! - A node that leaves stays a member until the others have its files, unless an admin gives it up.
//! - No change leaves a set of voters whose majority is not in sync.

use std::collections::BTreeSet;

use holdfast_core::cluster::{Cluster, ClusterSeat, Leaving, VoterSet};
use holdfast_core::failover::Member;

use crate::limits::CLUSTER_VOTERS_MAX;
use crate::placement::{is_drained, seats_of};

/// Why the leader does not carry out an operator's order. Nothing has changed, except possibly after `NoLeader`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
#[repr(i32)]
pub enum OrderRefusal {
    /// No leader with a majority has answered.
    NoLeader = 1,
    /// There is no node with this number.
    NotFound = 2,
    /// The voters would be an even number.
    EvenVoters = 3,
    /// The node that should lead, or the majority of the remaining voters, is not in sync.
    NotReady = 4,
    /// The other node has not become the leader.
    TransferFailed = 5,
    /// No voter would be left to serve.
    AllDrained = 6,
    /// No voter or learner is in this zone.
    ZoneNotFound = 7,
    /// The node that was asked takes no part in the cluster.
    Refused = 8,
    /// The node is no read replica.
    NoReplica = 9,
    /// A read replica cannot be replaced.
    Replica = 10,
    /// A read replica cannot follow itself, or only replicas that depend on it.
    OwnUpstream = 11,
    /// The number that a new member is to get belongs to another machine.
    NumberTaken = 12,
}

/// One record of the membership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Change {
    /// Adds learners, or changes what is noted of nodes.
    Seats(Vec<ClusterSeat>),
    /// A joint change; those who leave become learners.
    Voters(BTreeSet<Member>),
    /// Removes a learner.
    Drop(Member),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Change(Change),
    /// Removes a learner's certificate and addresses from the settings.
    Retire(Member),
    /// The leader is no voter any more.
    HandOver,
}

/// What the leader decides by.
#[derive(Clone, Debug, Default)]
pub(crate) struct Facts {
    pub(crate) me: Member,
    pub(crate) members: Cluster,
    /// The members that the settings list, without the read replicas.
    pub(crate) listed: BTreeSet<Member>,
    /// Nodes whose number the settings have retired.
    pub(crate) retired: BTreeSet<Member>,
    /// Nodes that are in sync and have their share of the files.
    pub(crate) ready: BTreeSet<Member>,
    /// Nodes that may have the last copy of a file.
    pub(crate) needed: BTreeSet<Member>,
    /// The node that makes the backups has been unfit for a while.
    pub(crate) backups_are_overdue: bool,
}

/// The membership of a new cluster: this node alone votes. The `departed` are removed by its first leader.
#[must_use]
pub fn founding_record(me: Member, departed: &[Member]) -> Cluster {
    let seat = |number: Member, leaving: Leaving| ClusterSeat {
        number: number.into(),
        leaving: leaving.into(),
        backups: number == me,
        ..ClusterSeat::default()
    };
    let mut seats: Vec<_> =
        departed.iter().map(|number| seat(*number, Leaving::Removed)).chain([seat(me, Leaving::No)]).collect();
    seats.sort_by_key(|seat| seat.number);
    Cluster { voters: vec![VoterSet { numbers: vec![me.into()] }], seats, ..Cluster::default() }
}

pub(crate) const fn majority(voters: usize) -> usize {
    voters / 2 + 1
}

/// The voters; during a joint change, those that it leads to.
pub(crate) fn voters(members: &Cluster) -> BTreeSet<Member> {
    members.voters.last().into_iter().flat_map(|set| &set.numbers).map(|number| *number as Member).collect()
}

impl Facts {
    fn seat(&self, member: Member) -> Option<ClusterSeat> {
        self.members.seat(member).cloned()
    }

    /// A voter that has joined again under a new number is replaced by itself.
    fn leaving(&self, member: Member) -> Leaving {
        match self.seat(member).map_or(Leaving::No, |seat| seat.leaving()) {
            Leaving::No if self.retired.contains(&member) => Leaving::Replaced,
            marked => marked,
        }
    }

    fn nodes(&self) -> impl DoubleEndedIterator<Item = Member> {
        self.members.seats.iter().map(|seat| seat.number as Member)
    }

    /// The voters after all changes that are possible now.
    fn target(&self) -> Result<BTreeSet<Member>, OrderRefusal> {
        let current = voters(&self.members);
        let is_spare =
            |node: &Member| !current.contains(node) && self.ready.contains(node) && self.leaving(*node) == Leaving::No;
        let mut spares: Vec<Member> = self.nodes().rev().filter(is_spare).collect();
        let mut target: BTreeSet<Member> =
            current.iter().copied().filter(|node| self.leaving(*node) != Leaving::Removed).collect();
        let mut outgoing: Vec<Member> =
            target.iter().copied().filter(|node| self.leaving(*node) == Leaving::Replaced).collect();
        outgoing.sort_by_key(|node| self.ready.contains(node));
        for old in outgoing {
            if let Some(new) = spares.pop() {
                target.remove(&old);
                target.insert(new);
            }
        }
        if target.len().is_multiple_of(2) {
            target.insert(spares.pop().ok_or(OrderRefusal::EvenVoters)?);
        }
        while target.len() + 2 <= CLUSTER_VOTERS_MAX && spares.len() >= 2 {
            target.extend(spares.split_off(spares.len() - 2));
        }
        let is_sound = target == current || target.intersection(&self.ready).count() >= majority(target.len());
        if is_sound { Ok(target) } else { Err(OrderRefusal::NotReady) }
    }

    /// The record that marks these nodes as leaving, if they can.
    pub(crate) fn mark(&self, nodes: &[Member], leaving: Leaving) -> Result<Change, OrderRefusal> {
        let mut seats = seats_of(&self.members, nodes)?;
        seats.iter_mut().for_each(|seat| seat.set_leaving(leaving));
        let mut after = self.clone();
        for seat in &mut after.members.seats {
            if nodes.contains(&(seat.number as Member)) {
                seat.leaving = leaving.into();
            }
        }
        after.target().map(|_| Change::Seats(seats))
    }

    pub(crate) fn next_step(&self) -> Option<Step> {
        let current = voters(&self.members);
        if self.members.voters.len() > 1 {
            return Some(Step::Change(Change::Voters(current)));
        }
        if !current.contains(&self.me) {
            return Some(Step::HandOver);
        }
        if let Some(new) = self.listed.iter().find(|node| self.seat(**node).is_none()) {
            return Some(Step::Change(Change::Seats(vec![self.new_seat(*new)])));
        }
        let has_left = |node: &Member| !current.contains(node) && self.leaving(*node) != Leaving::No;
        if let Some(gone) = self.nodes().filter(has_left).find(|node| !self.needed.contains(node)) {
            return Some(if self.listed.contains(&gone) {
                Step::Retire(gone)
            } else {
                Step::Change(Change::Drop(gone))
            });
        }
        match self.target() {
            Ok(target) if target != current => Some(Step::Change(Change::Voters(target))),
            _ => self.name_backup_node().map(Step::Change),
        }
    }

    /// A node that joins to replace another is in the same zone.
    fn new_seat(&self, member: Member) -> ClusterSeat {
        let current = voters(&self.members);
        let learners =
            self.nodes().filter(|node| !current.contains(node) && self.leaving(*node) == Leaving::No).count();
        let old = current.iter().filter(|node| self.leaving(**node) == Leaving::Replaced).nth(learners);
        let ClusterSeat { zone, preferred, .. } = old.and_then(|old| self.seat(*old)).unwrap_or_default();
        ClusterSeat { number: member.into(), zone, preferred, ..ClusterSeat::default() }
    }

    /// A follower makes the backups if there is one: the leader has enough to do.
    fn name_backup_node(&self) -> Option<Change> {
        let named = self.members.seats.iter().find(|seat| seat.backups);
        let is_candidate = |node: &Member| {
            let is_available = self.ready.contains(node) && !is_drained(&self.members, *node);
            *node != self.me && is_available && self.leaving(*node) == Leaving::No
        };
        let best = self.nodes().rev().find(is_candidate).unwrap_or(self.me);
        let stays = |seat: &ClusterSeat| {
            let must_move = seat.number == u32::from(self.me) || seat.drained || self.backups_are_overdue;
            seat.number == u32::from(best) || !must_move
        };
        if named.is_some_and(stays) {
            return None;
        }
        let old = named.map(|seat| ClusterSeat { backups: false, ..seat.clone() });
        Some(Change::Seats(old.into_iter().chain([ClusterSeat { backups: true, ..self.seat(best)? }]).collect()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Node 1 leads, all nodes are ready, and the last one makes the backups.
    fn facts(voting: &[Member], learning: &[Member]) -> Facts {
        let all: BTreeSet<Member> = voting.iter().chain(learning).copied().collect();
        let seat = |node: &Member| ClusterSeat {
            number: (*node).into(),
            backups: all.last() == Some(node),
            ..ClusterSeat::default()
        };
        let voters = vec![VoterSet { numbers: voting.iter().copied().map(u32::from).collect() }];
        let members = Cluster { voters, seats: all.iter().map(seat).collect(), ..Cluster::default() };
        Facts { me: 1, members, listed: all.clone(), ready: all, ..Facts::default() }
    }

    fn marked(mut facts: Facts, node: Member, leaving: Leaving) -> Facts {
        facts.members.seats.iter_mut().find(|seat| seat.number == u32::from(node)).unwrap().leaving = leaving.into();
        facts
    }

    fn to(voters: &[Member]) -> Option<Step> {
        Some(Step::Change(Change::Voters(voters.iter().copied().collect())))
    }

    #[test]
    fn learners_are_promoted_in_twos_up_to_five_voters() {
        assert_eq!(facts(&[1], &[2]).next_step(), None);
        assert_eq!(facts(&[1], &[2, 3]).next_step(), to(&[1, 2, 3]));
        assert_eq!(facts(&[1], &[2, 3, 4]).next_step(), to(&[1, 2, 3]));
        assert_eq!(facts(&[1, 2, 3], &[4, 5]).next_step(), to(&[1, 2, 3, 4, 5]));
        assert_eq!(facts(&[1, 2, 3, 4, 5], &[6, 7]).next_step(), None);
        assert_eq!(Facts { ready: [1, 3].into(), ..facts(&[1], &[2, 3]) }.next_step(), None);
    }

    #[test]
    fn a_replaced_voter_stays_until_a_learner_is_ready_and_is_then_retired_and_dropped() {
        assert_eq!(marked(facts(&[1, 2, 3], &[]), 2, Leaving::Replaced).next_step(), None);
        assert_eq!(marked(facts(&[1, 2, 3], &[4]), 2, Leaving::Replaced).next_step(), to(&[1, 3, 4]));
        let rejoined = Facts { retired: [2].into(), listed: [1, 3, 4].into(), ..facts(&[1, 2, 3], &[4]) };
        assert_eq!(rejoined.next_step(), to(&[1, 3, 4]));
        let left = marked(facts(&[1, 3, 4], &[2]), 2, Leaving::Replaced);
        assert_eq!(left.next_step(), Some(Step::Retire(2)));
        assert_ne!(Facts { needed: [2].into(), ..left.clone() }.next_step(), Some(Step::Retire(2)));
        assert_eq!(Facts { listed: [1, 3, 4].into(), ..left }.next_step(), Some(Step::Change(Change::Drop(2))));
        assert_eq!(marked(facts(&[2, 3, 4], &[1]), 1, Leaving::Replaced).next_step(), Some(Step::HandOver));
    }

    #[test]
    fn a_removal_needs_an_odd_number_of_voters_with_a_majority_in_sync() {
        let remove = |facts: Facts, nodes: &[Member]| facts.mark(nodes, Leaving::Removed).err();
        assert_eq!(remove(facts(&[1, 2, 3], &[]), &[3]), Some(OrderRefusal::EvenVoters));
        assert_eq!(remove(facts(&[1], &[]), &[1]), Some(OrderRefusal::EvenVoters));
        assert_eq!(remove(facts(&[1, 2, 3], &[]), &[9]), Some(OrderRefusal::NotFound));
        assert_eq!(remove(facts(&[1, 2, 3], &[4]), &[3]), None);
        assert_eq!(remove(facts(&[1, 2, 3], &[4]), &[4]), None);
        assert_eq!(remove(facts(&[1, 2, 3, 4, 5], &[]), &[4, 5]), None);
        let two_down = Facts { ready: [1, 4, 5].into(), ..facts(&[1, 2, 3, 4, 5], &[]) };
        assert_eq!(remove(two_down, &[4, 5]), Some(OrderRefusal::NotReady));
    }

    #[test]
    fn a_new_leader_completes_a_joint_change() {
        let mut joint = facts(&[1, 2, 3], &[4]);
        joint.members.voters.push(VoterSet { numbers: vec![1, 3, 4] });
        assert_eq!(joint.next_step(), to(&[1, 3, 4]));
    }

    #[test]
    fn backups_move_from_the_leader_and_from_a_node_that_stays_unfit() {
        let named = |facts: Facts| match facts.next_step() {
            Some(Step::Change(Change::Seats(seats))) => seats.iter().find(|seat| seat.backups).map(|seat| seat.number),
            _ => None,
        };
        assert_eq!(named(facts(&[1], &[])), None);
        assert_eq!(named(Facts { me: 3, ..facts(&[1, 2, 3], &[]) }), Some(2));
        let away = Facts { ready: [1, 2].into(), ..facts(&[1, 2, 3], &[]) };
        assert_eq!(named(away.clone()), None);
        assert_eq!(named(Facts { backups_are_overdue: true, ..away }), Some(2));
        let mut drained = facts(&[1, 2, 3], &[]);
        drained.members.seats[2].drained = true;
        assert_eq!(named(drained), Some(2));
    }

    #[test]
    fn only_a_replacement_takes_the_zone_of_the_node_that_leaves() {
        let zone_of_new = |mut facts: Facts| {
            facts.members.seats[1].zone = "east".to_owned();
            facts.listed.insert(9);
            let Some(Step::Change(Change::Seats(seats))) = facts.next_step() else { panic!("no new seat") };
            seats[0].zone.clone()
        };
        assert_eq!(zone_of_new(marked(facts(&[1, 2, 3], &[]), 2, Leaving::Replaced)), "east");
        assert_eq!(zone_of_new(marked(facts(&[1, 2, 3], &[4]), 2, Leaving::Replaced)), "");
        assert_eq!(zone_of_new(facts(&[1, 2, 3], &[])), "");
    }
}
