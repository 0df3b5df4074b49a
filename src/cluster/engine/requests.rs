//! The requests of other nodes' engines.

use futures_util::{Stream, StreamExt as _, future};
use openraft::async_runtime::WatchReceiver as _;
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult, TransferLeaderRequest, VoteRequest};
use openraft::{Snapshot, SnapshotMeta};

use super::Engine;
use super::types::{Types, log_id_of, position_of, vote_of, wire_vote};
use crate::wire::{Append, Appended, Canvass, Directive, Voted};

impl Engine {
    /// Takes records in order, and answers each batch once it is durable. Ends after the first batch that does not fit.
    pub(crate) fn append<S: Stream<Item = Append> + Send + 'static>(&self, batches: S) -> impl Stream<Item = Appended> {
        let requests = batches.scan((), |(), append| future::ready(request_of(append)));
        self.raft.stream_append(requests).filter_map(|result| future::ready(result.ok().map(appended_of)))
    }

    pub(crate) async fn heartbeat(&self, append: Append) -> Option<Appended> {
        self.raft.append_entries(request_of(Append { records: Vec::new(), ..append })?).await.ok().map(appended_of)
    }

    pub(crate) async fn vote(&self, canvass: Canvass) -> Option<Voted> {
        let (vote, own) = (vote_of(canvass.vote), self.raft.metrics().borrow_watched().vote);
        // The wire has only a flag. A transfer begins the term after that of the leader that ordered it.
        let is_authorised = canvass.is_transfer && vote.leader_id.term == own.leader_id.term + 1;
        let request = VoteRequest {
            vote,
            last_log_id: canvass.last.map(log_id_of),
            leadership_transfer_from: is_authorised.then_some(own),
        };
        let response =
            if canvass.is_pre_vote { self.raft.pre_vote(request).await } else { self.raft.vote(request).await };
        let response = response.ok()?;
        let last = response.last_log_id.as_ref().map(position_of);
        Some(Voted { vote: wire_vote(&response.vote), last, granted: response.vote_granted })
    }

    pub(crate) async fn accept_transfer(&self, transfer: Directive) -> bool {
        let request = TransferLeaderRequest::new(vote_of(transfer.vote), transfer.to, transfer.position.map(log_id_of));
        matches!(self.raft.handle_transfer_leader(request).await, Ok(Ok(())))
    }

    /// Answers a leader whose snapshot this node has applied already. The engine only looks at the vote then.
    pub(crate) async fn confirm_snapshot(&self, fill: Directive) -> Option<Voted> {
        let meta = SnapshotMeta { last_log_id: fill.position.map(log_id_of), last_membership: Default::default() };
        let response =
            self.raft.install_full_snapshot(vote_of(fill.vote), Snapshot { meta, snapshot: () }).await.ok()?;
        Some(Voted { vote: wire_vote(&response.vote), last: None, granted: false })
    }
}

/// `None`: a record is of a kind that this build does not know.
fn request_of(append: Append) -> Option<AppendEntriesRequest<Types>> {
    Some(AppendEntriesRequest {
        vote: vote_of(append.vote),
        prev_log_id: append.previous.map(log_id_of),
        leader_commit: append.committed.map(log_id_of),
        entries: append.records.into_iter().map(|record| record.into_entry().map(Into::into)).collect::<Option<_>>()?,
    })
}

fn appended_of(result: AppendResult<Types>) -> Appended {
    match result {
        Ok(matching) => Appended { matching: matching.as_ref().map(position_of), ..Appended::default() },
        Err(AppendError::Conflict { log_id: at, .. }) => {
            Appended { conflict: Some(position_of(&at)), ..Appended::default() }
        }
        Err(AppendError::HigherVote(vote)) => Appended { higher_vote: Some(wire_vote(&vote)), ..Appended::default() },
    }
}
