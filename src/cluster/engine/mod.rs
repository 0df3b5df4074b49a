//! openraft behind our own types. Nothing outside this folder names it: its API still changes between versions.

mod log_store;
mod network;
mod requests;
pub(crate) mod runtime;
mod state_machine;
#[cfg(test)]
mod tests;
mod types;

use std::sync::Arc;

use futures_util::{FutureExt as _, StreamExt as _};
use holdfast_core::cluster::Cluster;
use holdfast_core::failover::Member;
use holdfast_core::ids::Hlc;
use openraft::async_runtime::WatchReceiver as _;
use openraft::raft::WriteOption;
use openraft::{ChangeMembers, Config, Instant as _, Raft, ReadPolicy, ServerState, SnapshotPolicy};

pub(crate) use types::Proposal;

use crate::limits::{self, ms};
use crate::membership::Change;
use crate::service::Shared;
use crate::wire::Position;
use log_store::LogStore;
use state_machine::StateMachine;
use types::{Types, epoch_of, members_of, seats_of};

/// The Raft engine of one node.
pub(crate) struct Engine {
    raft: Raft<Types, StateMachine>,
    log: LogStore,
}

/// What the engine knows at the moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct EngineView {
    /// The term, and the node that this one has voted for in it.
    pub(crate) epoch: u64,
    pub(crate) leader: Option<Member>,
    /// This node is the leader, and no other can have been elected since a majority last answered.
    pub(crate) has_majority: bool,
    /// The membership in force, committed or not.
    pub(crate) members: Cluster,
    pub(crate) members_are_committed: bool,
    /// Why the engine has stopped.
    pub(crate) failure: Option<String>,
}

fn config() -> Result<Config, String> {
    let config = Config {
        heartbeat_interval: limits::RAFT_HEARTBEAT_MS,
        election_timeout_min: limits::RAFT_ELECTION_MS_MIN,
        election_timeout_max: limits::RAFT_ELECTION_MS_MAX,
        // Without it, a node that returns deposes the leader.
        enable_pre_vote: Some(true),
        // Without it, a leader that has lost its majority blocks elections through the followers that it still reaches.
        quorum_loss_probe_interval: Some(limits::RAFT_QUORUM_PROBE_MS),
        // A restarted leader must not resume its term: followers may have records of it that its own disk never got, and the logs fork.
        enable_leader_restore: Some(false),
        // Until the node has checked that it may stand.
        enable_elect: false,
        // A follower that knows it has lost records catches up again, and does not vote for a shorter log meanwhile.
        allow_log_reversion: Some(true),
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: u64::MAX,
        max_payload_entries: limits::RAFT_BATCH_RECORDS_MAX as u64,
        backoff: Some(format!("{}ms {1}ms {1}ms", limits::CLUSTER_RETRY_MS, limits::RAFT_HEARTBEAT_MS)),
        ..Config::default()
    };
    config.validate().map_err(|error| error.to_string())
}

impl Engine {
    /// Starts the engine on the node's log and state.
    pub(crate) async fn start(shared: &Arc<Shared>) -> Result<Self, String> {
        let is_damaged = || shared.node.log().damage().known().is_some();
        let was_damaged = is_damaged();
        match Self::start_on(shared, was_damaged).await {
            Err(_) if !was_damaged && is_damaged() => Self::start_on(shared, true).await,
            started => started,
        }
    }

    /// Of a damaged log the engine sees only what is not applied yet.
    async fn start_on(shared: &Arc<Shared>, is_damaged: bool) -> Result<Self, String> {
        let (node, host) = (&shared.node, shared.host.clone());
        let purged = if is_damaged {
            let applied = node.projection().applied();
            Position { epoch: applied.epoch, index: applied.index }
        } else {
            let before = node.log().position_at(node.log().first_index() - 1).map_err(|error| error.to_string())?;
            Position { epoch: before.epoch, index: before.index }
        };
        let log = LogStore::new(Arc::new(node.clone()), shared.vote.clone(), purged, Box::new(move || host.now_ms()));
        let machine = StateMachine::new(node.clone(), log.clone()).map_err(|error| error.to_string())?;
        let network = network::Network(shared.clone());
        let started = Raft::new(shared.me.into(), Arc::new(config()?), network, log.clone(), machine);
        Ok(Self { raft: Box::pin(started).await.map_err(|error| error.to_string())?, log })
    }

    pub(crate) fn view(&self) -> EngineView {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let members = members_of(metrics.membership_config.membership());
        let unchallenged = ms(limits::RAFT_ELECTION_MS_MAX + limits::RAFT_ELECTION_MS_MIN);
        let is_alone = metrics.membership_config.voter_ids().eq([metrics.id]);
        let is_confirmed = is_alone || metrics.last_quorum_acked.is_some_and(|at| at.elapsed() < unchallenged);
        EngineView {
            epoch: epoch_of(&metrics.vote.leader_id),
            leader: metrics.current_leader.map(|leader| leader as Member),
            has_majority: metrics.state == ServerState::Leader && is_confirmed,
            members,
            members_are_committed: metrics.membership_config.log_id() == metrics.committed_membership_config.log_id(),
            failure: metrics.running_state.as_ref().err().map(ToString::to_string),
        }
    }

    /// Whether this node is the leader of `epoch`. Once that is false for an epoch that it has led, it stays so.
    pub(crate) async fn leads_in(&self, epoch: u64) -> bool {
        let leads = move |state: &openraft::RaftState<Types>| {
            state.server_state == ServerState::Leader && epoch_of(&state.vote_ref().leader_id) == epoch
        };
        self.raft.with_raft_state(leads).await.unwrap_or(false)
    }

    /// The membership in force, after every change that has returned.
    pub(crate) async fn members(&self) -> Option<Cluster> {
        self.raft.with_raft_state(|state| members_of(state.membership_state.effective().membership())).await.ok()
    }

    /// The end of the log, durable or not.
    pub(crate) fn last(&self) -> Position {
        self.log.last()
    }

    /// The highest clock reading in the log.
    pub(crate) fn clock(&self) -> Hlc {
        self.log.clock()
    }

    /// Appends all of these records (`true`) or none. Does not wait until they are committed.
    pub(crate) async fn write(&self, proposals: &[Proposal]) -> bool {
        let Ok(mut results) = self.raft.client_write_many(proposals.iter().cloned(), WriteOption::default()).await
        else {
            return false;
        };
        // The engine takes requests in order, so it has refused the write by now if it ever does.
        if self.raft.with_raft_state(|_| ()).await.is_err() {
            return false;
        }
        let first = tokio::task::coop::unconstrained(results.next()).now_or_never();
        !matches!(first, Some(Some(Ok(Err(openraft::errors::ClientWriteError::ForwardToLeader(_))) | Err(_))))
    }

    /// The commit index, after a majority has confirmed that this node still leads.
    pub(crate) async fn read_index(&self) -> Option<u64> {
        self.raft.get_read_log_id(ReadPolicy::ReadIndex).await.ok().map(|(read, _)| read.index())
    }

    /// Changes the membership and waits until that is committed.
    pub(crate) async fn change(&self, change: Change) -> Result<(), String> {
        let change = match change {
            Change::Seats(seats) => ChangeMembers::SetNodes(seats_of(&seats)),
            Change::Voters(voters) => ChangeMembers::ReplaceAllVoters(voters.into_iter().map(u64::from).collect()),
            Change::Drop(learner) => ChangeMembers::RemoveNodes([u64::from(learner)].into()),
        };
        let changing = Box::pin(self.raft.change_membership(change, true));
        let changed = tokio::time::timeout(ms(limits::CLUSTER_CHANGE_MS_MAX), changing).await;
        changed.map_err(|_| "it was not committed in time".to_owned())?.map(drop).map_err(|error| error.to_string())
    }

    /// Begins a leadership transfer.
    pub(crate) async fn transfer(&self, to: Member) {
        // A stopped engine shows in the view.
        drop(self.raft.trigger().transfer_leader(to.into()).await);
    }

    pub(crate) fn set_may_stand(&self, may_stand: bool) {
        // Setting it wakes the engine.
        if self.raft.runtime_config().is_elect_enabled() != may_stand {
            self.raft.runtime_config().elect(may_stand);
        }
    }

    /// Has the engine give up the applied records up to `index`; followers that lack them get a snapshot. `false`: not yet.
    pub(crate) async fn purge(&self, index: u64) -> bool {
        let reaches = move |at: Option<types::LogId>| at.is_some_and(|at| at.index >= index);
        let patience = Some(ms(limits::RAFT_PURGE_MS_MAX));
        self.raft.trigger().snapshot().await.is_ok()
            && self.raft.wait(patience).metrics(move |now| reaches(now.snapshot), "snapshot").await.is_ok()
            && self.raft.trigger().purge_log(index).await.is_ok()
            && self.raft.wait(patience).metrics(move |now| reaches(now.purged), "purge").await.is_ok()
    }
}
