//! This node's links to the others: a control link for requests and reports, and one for messages outside the log.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use holdfast_core::failover::Member;
use holdfast_peer::link::{Link, LinkError};
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, MissedTickBehavior, sleep, timeout};

use crate::NodeTrouble;
use crate::identity::Remembered;
use crate::limits::{self, ms};
use crate::service::Shared;
use crate::wire::{Body, Frame, Greeting, Position, Rejection, Report};

type Call = (Body, oneshot::Sender<Body>);

/// What is known of another node.
#[derive(Clone, Default)]
pub(crate) struct Peer {
    /// While its control link is up.
    calls: Option<mpsc::Sender<Call>>,
    /// While its link for gossip is up.
    gossip: Option<mpsc::Sender<Bytes>>,
    remembered: Remembered,
    is_rolled_back: bool,
    pub(crate) heard: Option<Instant>,
    pub(crate) report: Report,
}

impl Peer {
    pub(crate) fn is_reached(&self) -> bool {
        self.calls.is_some() && self.heard.is_some_and(|at| at.elapsed() < ms(limits::CLUSTER_SILENT_MS))
    }

    pub(crate) fn trouble(&self) -> Option<NodeTrouble> {
        match (self.is_reached(), self.is_rolled_back) {
            (true, _) => self.report.trouble.map(|_| self.report.trouble()),
            (false, true) => Some(NodeTrouble::RolledBack),
            (false, false) => Some(NodeTrouble::Unreachable),
        }
    }
}

#[derive(Default)]
pub(crate) struct Peers {
    known: Mutex<BTreeMap<Member, Peer>>,
    /// Grows whenever another node may have missed gossip.
    pub(crate) gaps: AtomicU64,
}

impl Peers {
    pub(crate) fn get(&self, member: Member) -> Peer {
        self.known.lock().get(&member).cloned().unwrap_or_default()
    }

    fn update<T>(&self, member: Member, change: impl FnOnce(&mut Peer) -> T) -> T {
        change(self.known.lock().entry(member).or_default())
    }

    pub(crate) fn is_reached(&self, member: Member) -> bool {
        self.known.lock().get(&member).is_some_and(Peer::is_reached)
    }

    /// Sends a request on the control link; `None`: there is no answer in time.
    pub(crate) async fn call(&self, member: Member, request: Body, patience: Duration) -> Option<Body> {
        let (answer, answered) = oneshot::channel();
        self.known.lock().get(&member)?.calls.as_ref()?.try_send((request, answer)).ok()?;
        timeout(patience, answered).await.ok()?.ok()
    }

    pub(crate) fn tell_all(&self, message: &Bytes) {
        for queue in self.known.lock().values().filter_map(|peer| peer.gossip.as_ref()) {
            if queue.try_send(message.clone()).is_err() {
                self.gaps.fetch_add(1, Ordering::Relaxed);
            }
        }
    }
}

impl Shared {
    pub(crate) fn greeting(&self) -> Frame {
        // A node that knows its loss votes accordingly, and may catch up. One without any log has lost the membership too.
        let end = self.log_end();
        let Position { epoch: last_epoch, index: last_index } =
            self.lost_end().filter(|_| end.index > 0).unwrap_or(end);
        let (starts, nonce) = (self.starts, self.nonce);
        Body::Greeting(Greeting { starts, nonce, last_index, last_epoch, settings: self.host.settings() }).into()
    }

    /// Reads the other node's greeting. If either side rejects the other, the link ends.
    pub(crate) async fn hear_greeting(&self, member: Member, link: &mut Link) -> Result<(), LinkError> {
        let first = timeout(ms(limits::CLUSTER_SILENT_MS), link.receiver().receive::<Frame>()).await;
        let greeting = match first.map_err(|_| LinkError::HandshakeTimeout)??.body {
            Some(Body::Greeting(greeting)) => greeting,
            Some(Body::Rejection(rejection)) => {
                self.note_rejection(rejection).await;
                return Err(LinkError::Closed);
            }
            _ => return Err(LinkError::WrongClass),
        };
        let judged = self.peers.update(member, |peer| {
            let is_answering = peer.is_reached();
            let judged = peer.remembered.judge(&greeting, is_answering);
            let is_rolled_back = judged == Err(Rejection { rolled_back: true });
            if !std::mem::replace(&mut peer.is_rolled_back, is_rolled_back) && is_rolled_back {
                tracing::error!(member, "a node has returned with less than it acknowledged, and is refused");
            }
            judged
        });
        if let Err(rejection) = judged {
            link.sender().send(&Frame::from(Body::Rejection(rejection))).await?;
            link.sender().close().await?;
            return Err(LinkError::Closed);
        }
        self.host.learn_settings(greeting.settings).await;
        Ok(())
    }

    /// Opens a link to another node.
    pub(crate) async fn connect(&self, member: Member) -> Result<Link, LinkError> {
        if self.refusal().is_some() {
            return Err(LinkError::Closed);
        }
        let dialled = self.host.dial(member).await;
        if matches!(&dialled, Err(LinkError::Refused(refused)) if refused.code == LinkError::MemberRetired(self.me).own_code())
        {
            self.note_removal().await;
        }
        let mut link = dialled?;
        link.sender().send(&self.greeting()).await?;
        self.hear_greeting(member, &mut link).await?;
        Ok(link)
    }
}

/// Keeps the links to all other members, until it is dropped.
pub(crate) async fn keep_linked(shared: Arc<Shared>) {
    let (mut tasks, mut linked) = (JoinSet::new(), BTreeMap::<Member, AbortHandle>::new());
    loop {
        let others: Vec<Member> =
            shared.host.members().iter().map(|one| one.number).filter(|one| *one != shared.me).collect();
        for (gone, task) in linked.extract_if(.., |member, _| !others.contains(member)) {
            task.abort();
            shared.peers.known.lock().remove(&gone);
        }
        for member in others {
            linked.entry(member).or_insert_with(|| tasks.spawn(keep_links_to(shared.clone(), member)));
        }
        while tasks.try_join_next().is_some() {}
        sleep(ms(limits::CLUSTER_HEALTH_MS)).await;
    }
}

async fn keep_links_to(shared: Arc<Shared>, member: Member) {
    loop {
        // A dial into a network that is cut must not delay the next one when it is back.
        if let Ok(Ok(link)) = timeout(ms(limits::CLUSTER_SILENT_MS), shared.connect(member)).await {
            let gossiping = async {
                loop {
                    _ = gossip(&shared, member).await;
                    sleep(ms(limits::CLUSTER_PAUSE_MS)).await;
                }
            };
            tokio::select! {
                biased;
                Err(error) = control(&shared, member, link) => tracing::debug!(member, %error, "the control link ended"),
                () = gossiping => {}
            }
            shared.peers.update(member, |peer| (peer.calls, peer.gossip) = (None, None));
        }
        sleep(ms(limits::RAFT_HEARTBEAT_MS)).await;
    }
}

/// Sends requests and reports, and takes their answers.
async fn control(shared: &Shared, member: Member, link: Link) -> Result<(), LinkError> {
    let (mut sender, mut receiver) = link.split();
    let (queue, mut calls) = mpsc::channel::<Call>(limits::CLUSTER_QUEUE_MAX);
    shared.peers.update(member, |peer| peer.calls = Some(queue));
    let (mut open, mut last_id, mut heard) = (HashMap::<u64, oneshot::Sender<Body>>::new(), 0, Instant::now());
    let mut reports = tokio::time::interval(ms(limits::CLUSTER_REPORT_MS));
    reports.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        let request = tokio::select! {
                    biased;
                    frame = receiver.receive::<Frame>() => {
                        let Frame { id, body: Some(body) } = frame? else { continue };
                        if let Body::Report(report) = body {
                            heard = Instant::now();
                            shared.peers.update(member, |peer| {
                                let applied = Position { epoch: report.applied_epoch, index: report.applied };
        peer.remembered.applied = peer.remembered.applied.max(applied);
                                (peer.heard, peer.report) = (Some(heard), report);
                            });
                        } else if let Some(answer) = open.remove(&id) {
                            _ = answer.send(body);
                        }
                        continue;
                    }
                    _ = reports.tick() => {
                        if heard.elapsed() >= ms(limits::CLUSTER_SILENT_MS) || shared.refusal().is_some() {
                            return Err(LinkError::Silent { ms: limits::CLUSTER_SILENT_MS });
                        }
                        open.retain(|_, answer| !answer.is_closed());
                        Frame::from(Body::Report(Report::default()))
                    }
                    Some((request, answer)) = calls.recv() => {
                        last_id += 1;
                        open.insert(last_id, answer);
                        Frame { id: last_id, body: Some(request) }
                    }
                };
        timeout(ms(limits::CLUSTER_SILENT_MS), sender.send(&request)).await.map_err(|_| LinkError::Closed)??;
    }
}

async fn gossip(shared: &Shared, member: Member) -> Result<(), LinkError> {
    let (mut sender, mut receiver) = shared.connect(member).await?.split();
    let (queue, mut messages) = mpsc::channel(limits::CLUSTER_QUEUE_MAX);
    shared.peers.update(member, |peer| peer.gossip = Some(queue));
    shared.peers.gaps.fetch_add(1, Ordering::Relaxed);
    loop {
        tokio::select! {
            biased;
            ended = receiver.receive::<Frame>() => return ended.map(drop),
            Some(message) = messages.recv() => sender.send(&Frame::from(Body::Gossip(message))).await?,
        }
    }
}
