//! Keeps a participant in a call as the web client does: one link to the host, an idle one to the spare, and a search of all nodes
//! when the host is lost.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::link::{self, Link, ServerFrame};
use super::peer::SharedDevice;
use super::{CallNode, JoinOptions};
use crate::BenchError;

/// After this time without a heartbeat, the host is looked for elsewhere.
const HEARTBEAT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// How often missing links are opened.
const RETRY_INTERVAL: Duration = Duration::from_millis(250);
/// The errors after which a page tries again.
const TEMPORARY_ERRORS: [&str; 4] = ["not_active", "busy", "media_timeout", "rate_limited"];

/// What the participant tells the server.
#[derive(Clone, Copy, Default)]
pub(super) struct Controls {
    pub muted: bool,
    pub camera: bool,
}

/// What the server has told the participant.
#[derive(Default)]
pub(super) struct Status {
    pub host: Option<u64>,
    pub joins: u64,
    pub has_spare: bool,
    pub participants: Vec<Value>,
    pub error: Option<String>,
}

pub(super) struct Session {
    options: Arc<JoinOptions>,
    device: SharedDevice,
    controls: watch::Receiver<Controls>,
    status: Arc<Mutex<Status>>,
    device_name: String,
    /// By node number.
    links: BTreeMap<u64, Link>,
    /// The node of the joined link.
    host: Option<u64>,
    /// The nodes to which a link is being opened; `None` stands for the URL of the options.
    opening: BTreeSet<Option<u64>>,
    attempts: JoinSet<(Option<u64>, Result<Link, BenchError>)>,
}

impl Session {
    pub(super) fn new(
        options: JoinOptions,
        device: SharedDevice,
        controls: watch::Receiver<Controls>,
        status: Arc<Mutex<Status>>,
    ) -> Self {
        Self {
            options: Arc::new(options),
            device,
            controls,
            status,
            device_name: uuid::Uuid::new_v4().simple().to_string(),
            links: BTreeMap::new(),
            host: None,
            opening: BTreeSet::new(),
            attempts: JoinSet::new(),
        }
    }

    /// Runs until the sender of the controls is dropped, then hangs up.
    pub(super) async fn run(mut self) {
        if let Err(code) = self.take_part().await {
            self.status.lock().error = Some(code);
            // The media connection stays open, so that a test can see that the server has ended it.
            while self.controls.changed().await.is_ok() {}
        } else if let Some(link) = self.joined_link() {
            link.socket.send(json!({"type": "leave"})).await;
            while link.socket.receive().await.is_some() {}
        }
    }

    /// Fails with the code of a permanent error.
    async fn take_part(&mut self) -> Result<(), String> {
        let mut retry = tokio::time::interval(RETRY_INTERVAL);
        self.open(None);
        loop {
            tokio::select! {
                Some((node, frame)) = next_frame(&mut self.links) => self.handle_frame(node, frame)?,
                Some(Ok((node, result))) = self.attempts.join_next() => {
                    self.opening.remove(&node);
                    self.add_link(result)?;
                }
                changed = self.controls.changed() => match changed {
                    Ok(()) => self.send_state(json!({"type": "state"})).await,
                    Err(_) => return Ok(()),
                },
                _ = retry.tick() => self.open_missing_links(),
            }
            self.follow_host().await;
            let mut status = self.status.lock();
            status.host = self.host;
            status.has_spare = self
                .live_route()
                .and_then(|route| route.spare.as_ref())
                .is_some_and(|spare| self.links.contains_key(&spare.node));
        }
    }

    fn joined_link(&mut self) -> Option<&mut Link> {
        self.links.get_mut(&self.host?)
    }

    /// The route of the joined link, while its node says that it hosts the call.
    fn live_route(&self) -> Option<&link::Route> {
        let link = self.links.get(&self.host?)?;
        (link.route.hosting && link.route_received.elapsed() < HEARTBEAT_TIMEOUT).then_some(&link.route)
    }

    fn add_link(&mut self, result: Result<Link, BenchError>) -> Result<(), String> {
        match result {
            Ok(link) => {
                self.links.entry(link.node).or_insert(link);
            }
            Err(BenchError::Refused { code, .. }) if self.host.is_none() && is_permanent(&code) => return Err(code),
            Err(error) => self.device.lock().failure = Some(error),
        }
        Ok(())
    }

    fn handle_frame(&mut self, node: u64, frame: Option<ServerFrame>) -> Result<(), String> {
        match frame {
            Some(ServerFrame::Route(route)) => {
                self.links.entry(node).and_modify(|link| (link.route, link.route_received) = (route, Instant::now()));
            }
            Some(ServerFrame::Participants { items }) => self.status.lock().participants = items,
            Some(ServerFrame::Error { code }) if self.host == Some(node) && is_permanent(&code) => return Err(code),
            Some(ServerFrame::Error { .. }) | None => {
                self.links.remove(&node);
                self.host = self.host.filter(|host| *host != node);
            }
            Some(ServerFrame::Answer { .. } | ServerFrame::Other) => {}
        }
        Ok(())
    }

    /// Moves to a link that hosts a later generation than the joined one.
    async fn follow_host(&mut self) {
        let joined = self.joined_link().map(|link| link.route.generation);
        let Some(link) = self.links.values().find(|link| link.route.hosting && Some(link.route.generation) > joined)
        else {
            return;
        };
        link.peer.attach_tracks();
        let previous = self.host.replace(link.node);
        self.links.retain(|node, _| Some(*node) != previous);
        let is_rejoin = self.status.lock().joins > 0;
        self.send_state(json!({"type": "join", "device": self.device_name, "rejoin": is_rejoin})).await;
        self.status.lock().joins += 1;
    }

    /// Adds the controls to `frame` and sends it on the joined link.
    async fn send_state(&mut self, mut frame: Value) {
        let Controls { muted, camera } = *self.controls.borrow();
        for (name, value) in [("muted", muted), ("camera", camera), ("screen", false)] {
            frame[name] = value.into();
        }
        if let Some(link) = self.joined_link() {
            link.socket.send(frame).await;
        }
    }

    fn open_missing_links(&mut self) {
        if self.opening.contains(&None) {
            return;
        }
        let wanted = self.live_route().map_or(&*self.options.nodes, |route| route.spare.as_slice()).to_vec();
        if self.live_route().is_some() {
            self.links.retain(|node, _| self.host == Some(*node) || wanted.iter().any(|spare| spare.node == *node));
        } else if wanted.is_empty() && self.links.is_empty() {
            self.open(None);
        }
        for node in wanted {
            if !self.links.contains_key(&node.node) {
                self.open(Some(node));
            }
        }
    }

    fn open(&mut self, node: Option<CallNode>) {
        let number = node.as_ref().map(|node| node.node);
        if self.opening.insert(number) {
            let (options, device) = (self.options.clone(), self.device.clone());
            self.attempts.spawn(async move { (number, Box::pin(Link::open(&options, node.as_ref(), device)).await) });
        }
    }
}

fn is_permanent(code: &str) -> bool {
    !TEMPORARY_ERRORS.contains(&code)
}

/// The next frame of any link, with its node; `None` without links. Cancel safe.
async fn next_frame(links: &mut BTreeMap<u64, Link>) -> Option<(u64, Option<ServerFrame>)> {
    let mut frames = FuturesUnordered::new();
    for link in links.values_mut() {
        frames.push(async move { (link.node, link::receive(&mut link.socket).await) });
    }
    frames.next().await
}
