//! The links that other nodes open to this one.

use std::pin::pin;
use std::sync::Arc;

use futures_util::stream::FuturesUnordered;
use futures_util::{StreamExt as _, stream};
use holdfast_core::failover::{Epoch, Member};
use holdfast_peer::link::{Link, LinkError, LinkReceiver, LinkSender};
use holdfast_store::node::Consensus as _;
use tokio::sync::mpsc;

use crate::engine::Engine;
use crate::forward::{self, Submission};
use crate::membership::OrderRefusal;
use crate::service::Shared;
use crate::wire::{Append, Body, Frame};
use crate::{barrier, limits, replica, steward};

/// Serves one link to its end. Requests are answered in any order; forwarded commands and gossip keep theirs.
pub(crate) async fn serve(shared: &Arc<Shared>, member: Member, mut link: Link) -> Result<(), LinkError> {
    if !shared.has_started() || shared.refusal().is_some() {
        return Ok(());
    }
    shared.hear_greeting(member, &mut link).await?;
    link.sender().send(&shared.greeting()).await?;
    let (mut sender, mut receiver) = link.split();
    let mut answers = FuturesUnordered::new();
    while shared.refusal().is_none() {
        let Frame { id, body } = tokio::select! {
            biased;
            Some(answer) = answers.next() => {
                sender.send::<Frame>(&answer).await?;
                continue;
            }
            frame = receiver.receive::<Frame>() => frame?,
        };
        match body {
            Some(Body::Append(first)) => {
                let engine = shared.engine.get().ok_or(LinkError::Closed)?;
                return take_records(shared, engine, (member, first), (sender, receiver)).await;
            }
            Some(Body::Follow(follow)) => return Box::pin(replica::feed(shared, follow, (sender, receiver))).await,
            Some(Body::Forward(first)) if Epoch(first.epoch).member() != shared.me => {
                return Box::pin(forward::relay(shared, first, receiver)).await;
            }
            Some(Body::Forward(commands)) => {
                let from = if commands.replica == 0 { member } else { commands.replica as Member };
                _ = shared.relay.sequencer.send(Submission::Commands(from, commands)).await;
            }
            Some(Body::Gossip(message)) => _ = shared.gossip.send((member, message)).await,
            Some(Body::Report(_)) => sender.send(&Frame::from(Body::Report(shared.report()))).await?,
            Some(Body::Rejection(rejection)) => shared.note_rejection(rejection).await,
            // An engine that waits for its disk answers nothing, and the asking node gives up by itself.
            Some(request) if answers.len() < limits::CLUSTER_QUEUE_MAX => answers.push(async move {
                let answer = answer(shared, member, request).await;
                Frame { id, body: Some(answer.unwrap_or(Body::Outcome(OrderRefusal::NoLeader.into()))) }
            }),
            _ => {}
        }
    }
    Ok(())
}

async fn answer(shared: &Shared, member: Member, request: Body) -> Option<Body> {
    if let Body::RelayReadIndex(hops) = request {
        return barrier::read_index(shared, hops).await.map(Body::ReadIndex);
    }
    let engine = shared.engine.get()?;
    match request {
        Body::Heartbeat(append) if !shared.may_follow(member, &append) => None,
        Body::Canvass(canvass) if !shared.may_vote_for(canvass.last) => None,
        Body::Heartbeat(append) => engine.heartbeat(append).await.map(Body::Appended),
        Body::Canvass(canvass) => engine.vote(canvass).await.map(Body::Voted),
        Body::Transfer(transfer) => engine.accept_transfer(transfer).await.then_some(Body::Outcome(0)),
        Body::AskReadIndex(()) => engine.read_index().await.map(Body::ReadIndex),
        Body::Fill(fill) => {
            let position = fill.position?;
            if shared.relay.published_index() < position.index {
                shared.request_fill(member, position);
                return None;
            }
            engine.confirm_snapshot(fill).await.map(Body::Voted)
        }
        Body::Order(order) => {
            let outcome = Box::pin(steward::carry_out(shared, engine, &order)).await;
            Some(Body::Outcome(outcome.err().map_or(0, i32::from)))
        }
        _ => None,
    }
}

/// Takes records until the link ends, a batch does not fit, or this node begins to fill itself: its log must not grow then.
async fn take_records(
    shared: &Shared,
    engine: &Engine,
    (leader, first): (Member, Append),
    (mut sender, mut receiver): (LinkSender, LinkReceiver),
) -> Result<(), LinkError> {
    let (batches, mut queued) = mpsc::channel(1);
    let mut answers = pin!(engine.append(stream::poll_fn(move |cx| queued.poll_recv(cx))));
    let receiving = async {
        let mut batch = first;
        while !shared.is_filling() && shared.refusal().is_none() && shared.may_follow(leader, &batch) {
            // If the engine takes no more, its last answer still has to go out.
            _ = batches.send(batch).await;
            let Some(Body::Append(next)) = receiver.receive::<Frame>().await?.body else { break };
            batch = next;
        }
        Ok(())
    };
    let answering = async {
        while let Some(appended) = answers.next().await {
            sender.send(&Frame::from(Body::Appended(appended))).await?;
        }
        // Closing with unread batches would reset the link and lose that answer, so the leader hangs up.
        sender.close().await?;
        std::future::pending().await
    };
    tokio::select! {
        biased;
        failed = answering => failed,
        ended = receiving => ended,
    }
}
