//! Read replicas. A replica has no engine: it takes committed records from one upstream, which may be another replica, and sends its
//! writes and barriers the same way. Its log is therefore never truncated.
//!
//! Each replica reports its path to a voter or learner, and takes no upstream whose path is empty or leads through itself. So a ring
//! turns round at a break, and no loop lasts longer than one report.

use std::sync::Arc;

use bytes::Bytes;
use holdfast_core::entry::Entry;
use holdfast_core::failover::Member;
use holdfast_peer::link::{LinkError, LinkReceiver, LinkSender};
use holdfast_store::limits::BATCHES_WAITING_ALONE_MAX;
use holdfast_store::node::{Consensus as _, LogTask};
use tokio::sync::{Semaphore, oneshot};
use tokio::time::sleep;

use crate::limits::{self, ms};
use crate::membership::voters;
use crate::service::Shared;
use crate::status::is_fit;
use crate::wire::{Append, Body, Follow, Frame, Position, Record};
use crate::{NodeTrouble, batch};

/// A node that could be the upstream.
struct Candidate {
    trouble: Option<NodeTrouble>,
    /// It, its upstream and so on; empty if it is a replica without one.
    path: Vec<u32>,
}

/// The path through the first candidate that is in sync, or else through the first that at least receives records.
fn choose(me: Member, candidates: &[Candidate]) -> Vec<u32> {
    let usable = || candidates.iter().filter(|one| !one.path.is_empty() && !one.path.contains(&me.into()));
    let behind = || usable().find(|one| one.trouble == Some(NodeTrouble::Behind));
    usable().find(|one| is_fit(one.trouble)).or_else(behind).map(|one| one.path.clone()).unwrap_or_default()
}

impl Shared {
    /// The node that this replica follows.
    pub(crate) fn upstream(&self) -> Option<Member> {
        self.health.lock().path.first().map(|node| *node as Member)
    }

    /// Without a list: the voters, those of its own zone first. Before its state has the layout: anybody.
    fn upstreams(&self) -> Vec<Member> {
        let (layout, members) = (self.layout(), self.view().members);
        let Some(own) = layout.replica(self.me) else { return self.others().collect() };
        if !own.upstreams.is_empty() {
            return own.upstreams.iter().map(|node| *node as Member).collect();
        }
        let mut voting: Vec<Member> = voters(&members).into_iter().collect();
        let spread = usize::from(self.me) % voting.len().max(1);
        voting.rotate_left(spread);
        voting.sort_by_key(|node| members.seat(*node).is_none_or(|seat| seat.zone != own.zone));
        voting
    }

    /// Nodes with a later layout. It may name other upstreams, which a replica that is cut off could not learn from its own.
    fn better_informed(&self) -> Vec<Member> {
        let version = self.layout().version;
        self.others().filter(|node| self.peers.get(*node).report.layout > version).collect()
    }

    /// Chooses the upstream anew.
    fn choose_upstream(&self) -> Option<Member> {
        let candidate = |node: Member| {
            let peer = self.peers.get(node);
            let is_fed = !peer.report.is_replica || !peer.report.path.is_empty();
            let path = std::iter::once(node.into()).chain(peer.report.path.iter().copied());
            Candidate { trouble: peer.trouble(), path: if is_fed { path.collect() } else { Vec::new() } }
        };
        let among = |nodes: Vec<Member>| choose(self.me, &nodes.into_iter().map(&candidate).collect::<Vec<_>>());
        let listed = Some(among(self.upstreams())).filter(|path| !path.is_empty());
        let path = listed.unwrap_or_else(|| among(self.better_informed()));
        self.health.lock().path = path;
        self.upstream()
    }
}

/// Takes records, until it is dropped.
pub(crate) async fn follow(shared: Arc<Shared>) {
    let handed = shared.node.applied_index();
    let mut follower =
        Follower { shared: &shared, handed, batches: Arc::new(Semaphore::new(BATCHES_WAITING_ALONE_MAX)) };
    loop {
        if let Some(upstream) = shared.choose_upstream().filter(|_| !shared.is_filling())
            && let Err(error) = follower.take_from(upstream).await
        {
            tracing::debug!(upstream, %error, "no more records from the upstream");
        }
        sleep(ms(limits::CLUSTER_HEALTH_MS)).await;
    }
}

struct Follower<'a> {
    shared: &'a Shared,
    /// The last record that the apply thread has got.
    handed: u64,
    batches: Arc<Semaphore>,
}

impl Follower<'_> {
    /// Returns when another upstream is better. Only waiting for the link is interrupted by that, never a write.
    async fn take_from(&mut self, upstream: Member) -> Result<(), LinkError> {
        let shared = self.shared;
        let mut outdated = std::pin::pin!(async {
            while shared.choose_upstream() == Some(upstream) && !shared.is_filling() {
                sleep(ms(limits::CLUSTER_HEALTH_MS)).await;
            }
        });
        let mut link = tokio::select! {
            biased;
            () = &mut outdated => return Ok(()),
            link = shared.connect(upstream) => link?,
        };
        let end = shared.node.log().last_position();
        let follow = Follow { index: end.index, chain: Bytes::copy_from_slice(&end.chain) };
        link.sender().send(&Frame::from(Body::Follow(follow))).await?;
        tracing::info!(upstream, "this replica follows another node");
        loop {
            let frame = tokio::select! {
                biased;
                () = &mut outdated => return Ok(()),
                frame = link.receiver().receive::<Frame>() => frame?,
            };
            let Some(Body::Append(Append { records, .. })) = frame.body else {
                shared.request_fill(upstream, Position::default());
                return Ok(());
            };
            // The upstream has confirmed by now that all of the own log is committed.
            while self.handed < end.index {
                let (log, rest) = (shared.node.log().clone(), self.handed + 1..end.index + 1);
                self.apply(shared.blocking(move || batch::read(&log, rest)).await?).await?;
            }
            let entries: Option<Vec<Entry>> = records.into_iter().map(Record::into_entry).collect();
            let is_next =
                |entries: &Vec<Entry>| entries.iter().zip(self.handed + 1..).all(|(entry, index)| entry.index == index);
            self.append(entries.filter(is_next).ok_or(LinkError::Closed)?).await?;
        }
    }

    async fn append(&mut self, entries: Vec<Entry>) -> Result<(), LinkError> {
        if entries.is_empty() {
            return Ok(());
        }
        let (done, durable) = oneshot::channel();
        self.shared.node.log_task(LogTask::Append(entries.clone()), Box::new(move || _ = done.send(())));
        durable.await.map_err(|_| LinkError::Closed)?;
        self.apply(entries).await
    }

    async fn apply(&mut self, entries: Vec<Entry>) -> Result<(), LinkError> {
        let permit = self.batches.clone().acquire_owned().await.map_err(|_| LinkError::Closed)?;
        self.handed = entries.last().ok_or(LinkError::Closed)?.index;
        self.shared.node.apply_committed(entries, permit);
        Ok(())
    }
}

/// The upstream's side: sends what this node has applied after the end of a replica's log.
pub(crate) async fn feed(
    shared: &Shared,
    Follow { index, chain }: Follow,
    (mut sender, mut receiver): (LinkSender, LinkReceiver),
) -> Result<(), LinkError> {
    let feeding = async {
        shared.relay.wait_until_published(index).await;
        let log = shared.node.log().clone();
        let is_prefix = shared.blocking(move || log.chain_hash_at(index).is_ok_and(|own| own[..] == chain[..])).await;
        let (mut records, mut next) = (is_prefix.then(Vec::new), index + 1);
        while let Some(batch) = records {
            next += batch.len() as u64;
            sender.send(&Frame::from(Body::Append(Append { records: batch, ..Append::default() }))).await?;
            // Records gather meanwhile, which saves reads here and fsyncs there.
            let pause = sleep(ms(limits::REPLICA_BATCH_MS));
            tokio::join!(pause, shared.relay.wait_until_published(next));
            let (log, range) = (shared.node.log().clone(), next..shared.relay.published_index() + 1);
            records = shared.blocking(move || batch::read(&log, range)).await.ok();
        }
        sender.send(&Frame::from(Body::Outcome(0))).await?;
        std::future::pending().await
    };
    tokio::select! {
        biased;
        ended = receiver.receive::<Frame>() => ended.map(drop),
        failed = feeding => failed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn through(trouble: Option<NodeTrouble>, path: &[u32]) -> Candidate {
        Candidate { trouble, path: path.to_vec() }
    }

    #[test]
    fn the_first_upstream_in_sync_is_taken_unless_it_depends_on_this_replica() {
        assert_eq!(choose(5, &[through(None, &[4, 1]), through(None, &[2])]), [4, 1]);
        assert_eq!(choose(5, &[through(Some(NodeTrouble::Behind), &[4, 1]), through(None, &[2])]), [2]);
        assert_eq!(choose(5, &[through(None, &[6, 5, 1]), through(Some(NodeTrouble::Behind), &[2])]), [2]);
        let none = [through(None, &[]), through(Some(NodeTrouble::Unreachable), &[1]), through(None, &[6, 5, 1])];
        assert!(choose(5, &none).is_empty());
    }
}
