//! Raft assumes that no disk forgets. These checks hold when one does: a node that has lost records helps no shorter log to win an
//! election, and a node whose applied records the leader lacks takes nothing on top of them.

use crate::membership::{majority, voters};
use crate::service::Shared;
use crate::wire::{Append, Position};

/// The least that a candidate's log must hold for the vote of a node that has lost records up to `lost_end`. `ends` are the ends of all
/// logs: if every one is known and none reaches that far, the longest has all that is left.
fn vote_floor(lost_end: Option<Position>, ends: &[Option<Position>]) -> Option<Position> {
    let longest = ends.iter().copied().max().flatten().filter(|_| !ends.contains(&None));
    lost_end.map(|lost_end| longest.map_or(lost_end, |longest| longest.min(lost_end)))
}

/// Whether a log with a record at `other` cannot have the one at `applied`: epochs never fall along a log.
fn excludes(other: Position, applied: Position) -> bool {
    other.index <= applied.index && other.epoch > applied.epoch
        || other.index >= applied.index && other.epoch < applied.epoch
}

impl Shared {
    pub(crate) fn log_end(&self) -> Position {
        let end = self.node.log().last_position();
        Position { epoch: end.epoch, index: end.index }
    }

    pub(crate) fn lost_end(&self) -> Option<Position> {
        self.node.lost_end().map(|lost| Position { epoch: lost.epoch, index: lost.index })
    }

    /// The ends of the logs of all voters and learners; `None` for one that is not known. The settings name them, as a shortened log
    /// may have an old membership.
    fn log_ends(&self) -> Vec<Option<Position>> {
        let layout = self.layout();
        let peers = self.others().filter(|node| layout.replica(*node).is_none()).map(|node| self.peers.get(node));
        let ends = peers.map(|peer| peer.report.last.filter(|_| peer.is_reached()));
        ends.chain([Some(self.candidate_end())]).collect()
    }

    /// The end of the log with which this node could stand. A learner cannot, so nobody must wait for its records.
    pub(crate) fn candidate_end(&self) -> Position {
        let is_voter = self.view().members.voters.iter().any(|set| set.numbers.contains(&self.me.into()));
        if is_voter { self.log_end() } else { Position::default() }
    }

    /// Whether this node may vote for a log that ends here, its own included.
    pub(crate) fn may_vote_for(&self, last: Option<Position>) -> bool {
        self.lost_end().is_none_or(|lost_end| last >= vote_floor(Some(lost_end), &self.log_ends()))
    }

    /// Whether the voters that respond are a majority, but elect nobody because some wait for records that they have lost.
    pub(crate) fn awaits_lost_records(&self) -> bool {
        let (ends, voting) = (self.log_ends(), voters(&self.view().members));
        let longest = ends.iter().copied().max().flatten();
        let lost_end =
            |node: &u16| if *node == self.me { self.lost_end() } else { self.peers.get(*node).report.lost_end };
        let reached = || voting.iter().filter(|node| **node == self.me || self.peers.is_reached(**node));
        let willing = reached().filter(|node| longest >= vote_floor(lost_end(node), &ends)).count();
        (willing + 1..=reached().count()).contains(&majority(voting.len()))
    }

    /// Whether this request of a current leader shows that it lacks a record that this node has applied.
    pub(crate) fn is_contradicted_by(&self, append: &Append) -> bool {
        let applied = self.node.projection().applied();
        let applied = Position { epoch: applied.epoch, index: applied.index };
        let mut positions = append.previous.into_iter().chain(append.records.iter().map(crate::wire::Record::position));
        append.vote.epoch > applied.epoch && positions.any(|other| excludes(other, applied))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(epoch: u64, index: u64) -> Position {
        Position { epoch, index }
    }

    #[test]
    fn a_loss_is_given_up_only_when_every_log_is_known_to_lack_it() {
        let (lost, short, longer) = (Some(at(2, 20)), Some(at(2, 10)), Some(at(2, 15)));
        assert_eq!(vote_floor(None, &[short, None]), None);
        assert_eq!(vote_floor(lost, &[short, longer, None]), lost);
        assert_eq!(vote_floor(lost, &[short, longer, Some(at(2, 25))]), lost);
        assert_eq!(vote_floor(lost, &[short, longer, short]), longer);
    }

    #[test]
    fn only_a_record_out_of_epoch_order_excludes_an_applied_one() {
        let others = [at(1, 9), at(2, 10), at(2, 11), at(3, 11), at(3, 10), at(3, 5), at(1, 10)];
        assert_eq!(others.map(|other| excludes(other, at(2, 10))), [false, false, false, false, true, true, true]);
    }
}
