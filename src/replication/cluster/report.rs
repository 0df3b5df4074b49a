//! A cluster in the shape of a pair's status, for the routes and figures that both share.

use holdfast_base::clock::now_seconds;
use holdfast_cluster::{ClusterCondition, ClusterNode, ClusterStatus};
use holdfast_core::chat::files::{ALL, usage};

use crate::copies::PairFiles;
use crate::report::{MemberReport, PairCondition, PairStatus, PairingReport};
use crate::service::Group;

impl Group {
    /// The cluster as this node sees it; `None`: it belongs to none.
    #[must_use]
    pub fn cluster_status(&self) -> Option<ClusterStatus> {
        self.cluster().map(holdfast_cluster::Cluster::status)
    }

    /// The leader counts as the active node.
    pub(crate) fn as_pair(&self, status: ClusterStatus) -> PairStatus {
        let (context, node) = (&self.context, &self.node);
        let (validity, seconds) = (context.renewal.validity(), now_seconds());
        let applied = || status.nodes.iter().filter(|one| one.voter || one.this).map(|one| one.applied_index);
        let (slowest, furthest) = (applied().min().unwrap_or(0), applied().max().unwrap_or(0));
        let is_leader = status.leader == Some(status.member);
        let all = usage(node.projection(), ALL).unwrap_or_default();
        let pending = status.nodes.iter().map(|one| one.files_missing).max().unwrap_or(0);
        let missing_here = context.cluster_files.share().missing;
        let is_automatic = status.tolerated_for_writes > 0;
        PairStatus {
            condition: PairCondition::Cluster(status.condition),
            paired: true,
            member: status.member,
            role: if is_leader { "active" } else { "standby" },
            epoch: status.term,
            active: status.leader,
            protected: status.condition == ClusterCondition::Protected,
            files: PairFiles {
                total: all.files,
                total_bytes: all.bytes,
                pending,
                missing_here,
                lost: status.files_lost,
                ..PairFiles::default()
            },
            exposed_since_ms: status.exposed_since_ms,
            exposed_from: None,
            isolated: status.condition == ClusterCondition::ReadOnly,
            automatic_failover: is_automatic,
            automatic_failover_obstacle: (!is_automatic).then(|| "another failure would leave no majority".to_owned()),
            switchover: false,
            lag_records: furthest.saturating_sub(if is_leader { slowest } else { node.applied_index() }),
            lag_seconds: 0,
            standby_index: if is_leader { slowest } else { 0 },
            has_room: node.accepting(),
            disk_answers: self.disk_answers(),
            peer_takes_records: true,
            state_differs: node.state_mismatches() > 0,
            committed_index: node.committed_index(),
            pairing: PairingReport {
                version: context.settings.latest().version(),
                state: if is_automatic { "paired" } else { "solo" },
                active: status.leader.unwrap_or(0),
            },
            members: status.nodes.into_iter().map(|one| self.as_member(one)).collect(),
            notices: context.notices.latest(),
            quarantine: self.quarantine(),
            certificate_days_left: validity.map(|validity| validity.days_left(seconds)),
            certificate_warning: validity.and_then(|validity| validity.warning(seconds)),
            summary: status.summary,
        }
    }

    fn as_member(&self, node: ClusterNode) -> MemberReport {
        MemberReport {
            number: node.number.into(),
            kind: "data",
            name: node.name,
            client_url: node.client_url,
            this: node.this,
            heard_ms_ago: node.heard_ms_ago.filter(|_| !node.this),
            clock_ahead_ms: self.context.hello_of(node.number).map(|said| said.ahead_ms),
            links: Vec::new(),
        }
    }
}
