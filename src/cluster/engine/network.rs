//! The engine's requests to other nodes. Records have a pipelined link of their own; heartbeats and votes share the control link, so
//! they never wait behind records.

use std::sync::Arc;

use futures_util::future::BoxFuture;
use futures_util::stream::BoxStream;
use futures_util::{Stream, StreamExt as _, stream};
use holdfast_core::cluster::ClusterSeat;
use holdfast_core::failover::Member;
use holdfast_peer::link::{LinkError, LinkReceiver, LinkSender};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, stream_append_sequential};
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, TransferLeaderRequest, TransferLeaderResponse,
    VoteRequest, VoteResponse,
};
use openraft::type_config::alias::SnapshotOf;
use openraft::{RaftNetworkFactory, RaftNetworkV2};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::types::{Types, Vote, log_id_of, position_of, vote_of, wire_vote};
use crate::limits::{self, ms};
use crate::service::Shared;
use crate::wire::{Append, Appended, Body, Canvass, Directive, Frame};

type Sent<T> = Result<T, RPCError<Types>>;

pub(super) struct Network(pub(super) Arc<Shared>);

impl RaftNetworkFactory<Types> for Network {
    type Network = Client;

    async fn new_client(&mut self, target: u64, _seat: &ClusterSeat) -> Client {
        Client { shared: self.0.clone(), target: target as Member, is_heartbeat: false, idle: Mutex::new(None) }
    }

    async fn new_heartbeat_client(&mut self, target: u64, seat: &ClusterSeat) -> Client {
        Client { is_heartbeat: true, ..self.new_client(target, seat).await }
    }
}

pub(super) struct Client {
    shared: Arc<Shared>,
    target: Member,
    is_heartbeat: bool,
    /// The link for records, between two sessions. Never locked: the mutex only makes it `Sync`, which the engine demands.
    idle: Mutex<Option<(LinkSender, LinkReceiver)>>,
}

fn unreachable(why: impl ToString) -> RPCError<Types> {
    RPCError::Unreachable(Unreachable::from_string(why))
}

impl Client {
    async fn call(&self, request: Body) -> Option<Body> {
        self.shared.peers.call(self.target, request, ms(limits::CLUSTER_CALL_MS_MAX)).await
    }

    async fn canvass(&self, request: VoteRequest<Types>, is_pre_vote: bool) -> Sent<VoteResponse<Types>> {
        let (vote, last) = (wire_vote(&request.vote), request.last_log_id.as_ref().map(position_of));
        let is_transfer = request.leadership_transfer_from.is_some();
        match self.call(Body::Canvass(Canvass { vote, last, is_transfer, is_pre_vote })).await {
            Some(Body::Voted(voted)) => {
                Ok(VoteResponse::new(vote_of(voted.vote), voted.last.map(log_id_of), voted.granted))
            }
            _ => Err(unreachable("no answer")),
        }
    }
}

impl RaftNetworkV2<Types> for Client {
    type SnapshotData = ();

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Sent<AppendResult<Types>> {
        match self.call(Body::Heartbeat(append_of(request))).await {
            Some(Body::Appended(appended)) => Ok(result_of(appended)),
            _ => Err(unreachable("no answer")),
        }
    }

    fn stream_append<'s, S>(
        &'s mut self,
        requests: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Sent<BoxStream<'s, Sent<AppendResult<Types>>>>>
    where
        S: Stream<Item = AppendEntriesRequest<Types>> + Send + Unpin + 'static,
    {
        if self.is_heartbeat {
            return stream_append_sequential(self, requests, option);
        }
        Box::pin(async move {
            // The engine's pause after a failure is inside its stream: failing before the first request would spin.
            let mut requests = requests.peekable();
            if std::pin::Pin::new(&mut requests).peek().await.is_none() {
                return Ok(stream::empty().boxed());
            }
            let (sender, receiver) = match self.idle.get_mut().take() {
                Some(link) => link,
                None if !self.shared.peers.is_reached(self.target) => return Err(unreachable("it does not respond")),
                None => self.shared.connect(self.target).await.map_err(unreachable)?.split(),
            };
            let session = Session { client: self, sender, receiver, requests, has_ended: false, in_flight: 0 };
            Ok(stream::unfold(Some(session), |session| async move { session?.advance().await }).boxed())
        })
    }

    async fn vote(&mut self, request: VoteRequest<Types>, _: RPCOption) -> Sent<VoteResponse<Types>> {
        self.canvass(request, false).await
    }

    async fn pre_vote(&mut self, request: VoteRequest<Types>, _: RPCOption) -> Sent<VoteResponse<Types>> {
        self.canvass(request, true).await
    }

    /// Tells the follower to fill itself until it has reached the snapshot's position, which includes its restart.
    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: SnapshotOf<Types, ()>,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        let position = snapshot.meta.last_log_id.as_ref().map(position_of);
        let filled = async {
            self.shared.relay.wait_until_published(position.map_or(0, |position| position.index)).await;
            loop {
                if let Some(Body::Voted(voted)) =
                    self.call(Body::Fill(Directive { vote: wire_vote(&vote), position, to: 0 })).await
                {
                    return SnapshotResponse::new(vote_of(voted.vote));
                }
                sleep(ms(limits::CLUSTER_PAUSE_MS)).await;
            }
        };
        tokio::select! {
            biased;
            closed = cancel => Err(closed.into()),
            response = filled => Ok(response),
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        _: RPCOption,
    ) -> Sent<TransferLeaderResponse<Types>> {
        let (vote, position) = (wire_vote(request.from_leader()), request.last_log_id().map(position_of));
        match self.call(Body::Transfer(Directive { vote, position, to: *request.to_node_id() })).await {
            Some(Body::Outcome(0)) => Ok(Ok(())),
            _ => Err(unreachable("it has not accepted the transfer")),
        }
    }
}

/// A run of requests on one link. After anything but success the link is dropped, with the requests that are on their way.
struct Session<'a, S> {
    client: &'a mut Client,
    sender: LinkSender,
    receiver: LinkReceiver,
    requests: S,
    has_ended: bool,
    in_flight: usize,
}

impl<S: Stream<Item = AppendEntriesRequest<Types>> + Unpin> Session<'_, S> {
    /// The next result, and the session if it goes on.
    async fn advance(mut self) -> Option<(Sent<AppendResult<Types>>, Option<Self>)> {
        match self.next_answer().await {
            Ok(Some(appended)) => {
                let result = result_of(appended);
                let rest = result.is_ok().then_some(self);
                Some((Ok(result), rest))
            }
            Ok(None) => {
                *self.client.idle.get_mut() = Some((self.sender, self.receiver));
                None
            }
            Err(error) => Some((Err(unreachable(error)), None)),
        }
    }

    /// Sends requests until one is answered; `None`: all are.
    async fn next_answer(&mut self) -> Result<Option<Appended>, LinkError> {
        let (mut busy_since, mut needs_flush) = (Instant::now(), true);
        while !self.has_ended || self.in_flight > 0 {
            let takes_more = !self.has_ended && self.in_flight < limits::RAFT_IN_FLIGHT_MAX && !needs_flush;
            tokio::select! {
                biased;
                flushed = self.sender.flush(), if needs_flush => needs_flush = flushed.map(|()| false)?,
                frame = self.receiver.receive::<Frame>() => {
                    let (Some(Body::Appended(appended)), 1..) = (frame?.body, self.in_flight) else {
                        return Err(LinkError::WrongClass);
                    };
                    self.in_flight -= 1;
                    return Ok(Some(appended));
                }
                request = self.requests.next(), if takes_more => match request {
                    Some(request) => {
                        self.sender.queue(&Frame::from(Body::Append(append_of(request))))?;
                        if self.in_flight == 0 {
                            busy_since = Instant::now();
                        }
                        (self.in_flight, needs_flush) = (self.in_flight + 1, true);
                    }
                    None => self.has_ended = true,
                },
                () = sleep(ms(limits::CLUSTER_PAUSE_MS)) => {
                    let is_stuck = self.in_flight > 0 && busy_since.elapsed() > ms(limits::RAFT_APPEND_MS_MAX);
                    if is_stuck || !self.client.shared.peers.is_reached(self.client.target) {
                        return Err(LinkError::Closed);
                    }
                }
            }
        }
        Ok(None)
    }
}

fn append_of(request: AppendEntriesRequest<Types>) -> Append {
    Append {
        vote: wire_vote(&request.vote),
        previous: request.prev_log_id.as_ref().map(position_of),
        committed: request.leader_commit.as_ref().map(position_of),
        records: request.entries.into_iter().map(|record| record.entry.into()).collect(),
    }
}

fn result_of(appended: Appended) -> AppendResult<Types> {
    match (appended.higher_vote, appended.conflict) {
        (Some(vote), _) => Err(AppendError::HigherVote(vote_of(vote))),
        (_, Some(conflict)) => Err(AppendError::Conflict { log_id: log_id_of(conflict), hint: None }),
        _ => Ok(appended.matching.map(log_id_of)),
    }
}
