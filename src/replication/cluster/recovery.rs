//! Whether a forced recovery is allowed, and what it would lose. A stopped and a running node pass the same guard, which asks the voters.

use std::sync::Arc;

use holdfast_cluster::VoteFile;
use holdfast_core::cluster::Cluster;
use holdfast_core::entry::EntryKind;
use holdfast_core::failover::{Epoch, Member};
use holdfast_core::keys::Key;
use holdfast_core::view::ViewExt as _;
use holdfast_store::oplog::{self, LogPosition};
use holdfast_store::projection::{Options, Projection};
use prost::Message as _;
use serde::Serialize;

use super::founding::{Order, is_cluster_node, order};
use super::survey::{PeerStatus, Response, STATUS_PATH, Survey};
use crate::contacts::Contacts;
use crate::desk::DeskError;
use crate::rejoin::Place;
use crate::settings::SettingsCache;

/// What a forced recovery on this node would mean.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
pub struct RecoveryReport {
    /// The term of the last record in this node's log. Recover on the surviving node where it is highest.
    pub last_term: u64,
    /// The index of that record. It decides between nodes with the same term.
    pub last_index: u64,
    /// Its time, in Unix milliseconds. What the others acknowledged later is lost unless they return.
    pub last_record_ms: u64,
    /// The running node with the newest log, if that is newer than this node's. Recover there instead.
    pub newer_node: Option<Member>,
    /// Records that another node is known to have applied and this one lacks.
    pub records_known_lost: u64,
    /// Files that this node lacks; null: not known.
    pub files_missing: Option<u64>,
    /// The nodes that are removed from the cluster.
    pub removed: Vec<Member>,
    /// The same in words.
    pub text: String,
}

/// What the node that is to be recovered knows by itself.
#[derive(Clone, Default)]
pub(super) struct Survivor {
    pub(super) number: Member,
    /// False if it is refused, has lost its vote, or waits for lost records.
    pub(super) can_vote: bool,
    /// One set, or two during a joint change; none if they are not known.
    pub(super) voters: Vec<Vec<Member>>,
    pub(super) peers: Vec<Member>,
    pub(super) end: LogPosition,
    /// The highest index that it has seen another node apply.
    pub(super) known_index: u64,
}

impl Survivor {
    /// Asks the other nodes, and decides. Blocks for some seconds if one is silent.
    /// `count_missing_files` reads every file's row, so it is called only if a recovery is allowed.
    pub(super) fn assess(
        &self,
        place: &Place,
        contacts: &Contacts,
        count_missing_files: impl FnOnce() -> Result<Option<u64>, DeskError>,
    ) -> Result<RecoveryReport, DeskError> {
        let (known_index, newer_node) = self.decide(&Self::ask_peers(place, contacts)?)?;
        Ok(self.report(known_index, newer_node, count_missing_files()?))
    }

    fn ask_peers(place: &Place, contacts: &Contacts) -> Result<Vec<(Member, Response)>, DeskError> {
        let Some(survey) = Survey::open(&place.data.join("pair"), contacts)? else { return Ok(Vec::new()) };
        let ask = || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            let responses = runtime.block_on(survey.ask(STATUS_PATH));
            // A name lookup may still hang.
            runtime.shutdown_background();
            Ok::<_, std::io::Error>(responses)
        };
        // The caller's thread may belong to another runtime.
        let asked = std::thread::scope(|scope| scope.spawn(ask).join());
        asked.unwrap_or_else(|panic| std::panic::resume_unwind(panic)).map_err(DeskError::failed)
    }

    /// Refuses, or returns the highest index that any node is known to have applied, and the node with a newer log.
    fn decide(&self, responses: &[(Member, Response)]) -> Result<(u64, Option<Member>), DeskError> {
        let needless = |text: String| Err(DeskError::new("cluster_has_majority", text));
        if self.peers.is_empty() {
            return needless("this node is the only one of its cluster: there is nothing to recover".to_owned());
        }
        let mut statuses = Vec::new();
        for (node, response) in responses {
            let Response::Status(status) = response else {
                return needless(format!(
                    "this node was removed, and node {node} is running: join this one again, or recover there"
                ));
            };
            statuses.push((*node, status));
        }
        let last = |status: &PeerStatus| (status.last_term, status.last_index);
        let newest = statuses.iter().copied().max_by_key(|(_, status)| last(status));
        let newer = newest.filter(|(_, status)| last(status) > (Epoch(self.end.epoch).number(), self.end.index));
        if self.has_majority(&statuses, newer.map(|(_, status)| status)) {
            let advice = match self.can_vote {
                true => "start this node if it is stopped; `holdfast cluster replace` replaces a lost node",
                false => "join this node again",
            };
            return needless(format!("a majority of the voters is available, so nothing needs to be forced: {advice}"));
        }
        if self.end.index == 0 {
            let text = "this node has not received the cluster's data: recover on another one";
            return Err(DeskError::new("cluster_node_not_ready", text));
        }
        let applied = statuses.iter().flat_map(|(_, status)| &status.nodes).map(|node| node.applied_index);
        Ok((applied.fold(self.known_index, u64::max), newer.map(|(node, _)| node)))
    }

    /// Whether the voters that respond are a majority, with this node. A `newer` log knows better who votes.
    fn has_majority(&self, statuses: &[(Member, &PeerStatus)], newer: Option<&PeerStatus>) -> bool {
        let informed = newer.or(statuses.first().map(|(_, status)| *status).filter(|_| self.voters.is_empty()));
        let voters = informed.map_or_else(
            || self.voters.clone(),
            |status| vec![status.nodes.iter().filter(|node| node.voter).map(|node| node.number).collect()],
        );
        let others = statuses
            .iter()
            .filter(|(_, status)| status.condition != "refused" && !status.awaits_lost_records)
            .map(|(node, _)| *node);
        let available: Vec<Member> = others.chain(self.can_vote.then_some(self.number)).collect();
        let is_majority =
            |set: &Vec<Member>| 2 * set.iter().filter(|node| available.contains(node)).count() > set.len();
        statuses.iter().any(|(_, status)| status.has_majority()) || !voters.is_empty() && voters.iter().all(is_majority)
    }

    fn report(&self, known_index: u64, newer_node: Option<Member>, files_missing: Option<u64>) -> RecoveryReport {
        let (last_term, last_index) = (Epoch(self.end.epoch).number(), self.end.index);
        let (last_record_ms, records_known_lost) = (self.end.hlc.unix_ms(), known_index.saturating_sub(last_index));
        let time = jiff::Timestamp::from_second((last_record_ms / 1_000) as i64).unwrap_or_default();
        let mut text = format!(
            "this node becomes the only voter and the other nodes ({}) are removed. Its log ends in term {last_term} at record \
             {last_index} ({time}); whatever the others acknowledged after that is lost, unless they join again with their data",
            crate::number_list(&self.peers)
        );
        if records_known_lost > 0 {
            text += &format!("; at least {records_known_lost} such records exist");
        }
        text += &match files_missing {
            Some(0) => String::new(),
            Some(count) => {
                format!("; {count} files are not on this node, and must come from a backup or a node that joins again")
            }
            None => "; so are files that only they have".to_owned(),
        };
        text += &match newer_node {
            Some(node) => format!(". Node {node} has a newer log: recover there instead."),
            None => {
                ". If other nodes remain, recover on the one with the highest term, then the highest record.".to_owned()
            }
        };
        RecoveryReport {
            last_term,
            last_index,
            last_record_ms,
            newer_node,
            records_known_lost,
            files_missing,
            removed: self.peers.clone(),
            text,
        }
    }
}

/// The voters by a stopped node's state and the log after it. What is damaged is left out: it must not prevent a recovery.
fn stored_voters(place: &Place) -> Vec<Vec<Member>> {
    let options = Options::new(&place.data, place.cluster, Arc::new(|_| {}));
    let state = place.data.join("state").exists().then(|| Projection::open(&options).ok()).flatten();
    let applied = state.as_ref().and_then(|state| state.projection.row::<Cluster>(Key::Cluster).ok().flatten());
    let tail = oplog::dump(&place.data.join("log"), state.map_or(0, |state| state.applied.index) + 1);
    let logged =
        tail.into_iter().flatten().map_while(Result::ok).filter(|entry| entry.kind == EntryKind::Members).last();
    let members = logged.and_then(|entry| Cluster::decode(entry.payload).ok()).map(Arc::new).or(applied);
    let sets = members.iter().flat_map(|members| &members.voters);
    sets.map(|set| set.numbers.iter().map(|number| *number as Member).collect()).collect()
}

/// What a forced recovery of this stopped node would mean. Changes nothing.
///
/// # Errors
/// [`DeskError`]: it belongs to no cluster, has no data, cannot be read, or has a majority when it is started.
pub fn recovery_report(place: &Place) -> Result<RecoveryReport, DeskError> {
    if !is_cluster_node(&place.data) {
        return Err(DeskError::no_cluster());
    }
    let dir = place.data.join("pair");
    let survivor = Survivor {
        number: place.origin.node,
        can_vote: VoteFile::open(&dir).ok().flatten().is_some_and(|vote| vote.ballot().refused.is_empty()),
        voters: stored_voters(place),
        peers: SettingsCache::open(&dir).map_err(DeskError::failed)?.latest().peers(place.origin.node),
        end: oplog::read_last_position(&place.data.join("log")).map_err(DeskError::failed)?,
        ..Survivor::default()
    };
    survivor.assess(place, &Contacts::open(&dir), || Ok(None))
}

/// Has the next start of this stopped node make it the only voter.
///
/// # Errors
/// As [`recovery_report`].
pub fn order_recovery(place: &Place) -> Result<RecoveryReport, DeskError> {
    let report = recovery_report(place)?;
    order(place, &Order::Found { departed: report.removed.clone() }).map_err(DeskError::failed)?;
    Ok(report)
}

#[cfg(test)]
mod tests {
    use super::super::survey::PeerNode;
    use super::*;

    /// Node 1 of three voters and the replicas 4 and 5. Its log ends in term 1 at record 100.
    fn survivor() -> Survivor {
        let end = LogPosition { epoch: Epoch::default().next(1).0, index: 100, ..LogPosition::default() };
        Survivor {
            number: 1,
            can_vote: true,
            voters: vec![vec![1, 2, 3]],
            peers: vec![2, 3, 4, 5],
            end,
            ..Survivor::default()
        }
    }

    fn response(from: Member, condition: &str, (last_term, last_index): (u64, u64)) -> (Member, Response) {
        let node = |number| PeerNode { number, this: number == from, voter: number <= 3, applied_index: 0 };
        let (condition, nodes) = (condition.to_owned(), (1..=5).map(node).collect());
        (
            from,
            Response::Status(PeerStatus {
                condition,
                awaits_lost_records: false,
                leader: Some(2),
                last_term,
                last_index,
                nodes,
            }),
        )
    }

    #[test]
    fn only_voters_that_take_part_count() {
        let is_allowed = |survivor: &Survivor, running: &[(Member, &str)]| {
            let responses: Vec<_> = running.iter().map(|(node, state)| response(*node, state, (1, 100))).collect();
            survivor.decide(&responses).is_ok()
        };
        let (sound, refused) = (survivor(), Survivor { can_vote: false, ..survivor() });
        assert!(is_allowed(&sound, &[(4, "read_only"), (5, "read_only")]));
        assert!(is_allowed(&sound, &[(2, "refused")]));
        assert!(!is_allowed(&sound, &[(2, "read_only")]));
        assert!(is_allowed(&refused, &[(2, "read_only")]));
        assert!(
            !is_allowed(&refused, &[(2, "exposed")]),
            "node 2 has a majority with a node that this one cannot reach"
        );
        assert!(!is_allowed(&Survivor { voters: vec![vec![1]], ..survivor() }, &[]));
        assert!(!is_allowed(&Survivor { voters: Vec::new(), ..survivor() }, &[(2, "read_only")]));
        assert!(refused.decide(&[(2, Response::Removed)]).is_err());
    }

    #[test]
    fn logs_are_compared_by_term_first() {
        let newer = |last| survivor().decide(&[response(4, "read_only", last)]).unwrap().1;
        assert_eq!([(2, 90), (1, 101), (1, 100), (0, 500)].map(newer), [Some(4), Some(4), None, None]);
    }
}
