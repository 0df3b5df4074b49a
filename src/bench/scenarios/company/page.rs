//! One open page of the web client: what it fetches, what it writes over its WebSocket, and how it returns after a failure.
//!
//! Must make the requests of the real client. `tests/web/requests.mjs` compares `start.txt` with those of a browser.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeSet, HashMap, HashSet};
use std::net::IpAddr;
use std::rc::Rc;
use std::time::{Duration, Instant};

use hyper::Method;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::sync::{Notify, RwLock, Semaphore};
use tokio::task::JoinSet;

use super::organisation::{Employee, message};
use crate::client::{Call, Http};
use crate::error::BenchError;
use crate::follow::{Found, follow, is_passing};
use crate::limits::{BENCH_OPENING_MAX, BENCH_PAGE_MAX, BENCH_TAKEOVER_PAGES_MAX};
use crate::nodes::{NodeIndex, Nodes, Reach};
use crate::scan::as_number;
use crate::socket::{Hello, SharedBuffer, Socket, Turn, shared_buffer};
use crate::stats::{Latency, Stats, add};

/// What a page fetches when it is opened, and when it could not resume.
pub(crate) const START: &str = include_str!("start.txt");
/// The line of [`START`] that is requested for each visible row of the sidebar that has a message.
const LAST_MESSAGE: &str = "/channels/{row}/messages?limit=1";
const VISIBLE_ROWS: usize = 10;
/// What a page fetches after it has resumed at the same node, whose settings a restart may have changed.
const RESUME: [&str; 2] = ["/ai", "/calls"];
/// What the page of release 0.3.0 fetches after every resume.
const BASELINE_RESUME: [&str; 6] = ["/notifications", "/ai", "/calls", "/planned", "/moderation", "/drafts"];
/// The request of [`START`] that release 0.3.0 does not have.
const NEWER_THAN_BASELINE: &str = "/me/keywords";
/// The request for the notifications that a page has missed.
const CATCH_UP: &str = "notifications";
pub(crate) const SOCKET_QUERY: &str = "?notifications=true&selective=true";
/// Between two pings to a single server, and to a node of several.
const PING_SECONDS: [u64; 2] = [25, 5];
/// How long somebody who leaves is away: long enough for the others to be told.
const AWAY: Duration = Duration::from_secs(2);
/// People whose labels one request asks for.
const NAMESAKES_MAX: usize = 80;

/// An acknowledged message.
pub(super) struct Written {
    pub(super) token: Rc<str>,
    /// Where it is read back.
    pub(super) path: String,
    pub(super) body: Value,
}

/// What all pages share.
pub(super) struct Office {
    nodes: Rc<Nodes>,
    buffer: SharedBuffer,
    general: u64,
    /// The servers are those of `--baseline`, and the pages behave like those of release 0.3.0.
    is_baseline: bool,
    /// Bounds the pages that are loading or looking for a node. Each keeps its place until it is done, so they finish one after the other.
    /// Thousands that wait in `follow` would take the load generator's thread with their polling.
    arrivals: Semaphore,
    /// Bounds the pages that are connecting to a standby.
    takeovers: Semaphore,
    /// Bounds the HTTP connections. The load generator has no open files to spare for idle ones.
    lines: Semaphore,
    /// Locked while a single server is started again, at another address.
    pub(super) address: RwLock<()>,
    pub(super) stats: Stats,
    pub(super) bytes: Cell<u64>,
    pub(super) frames: Cell<u64>,
    /// Requests that are under way or put off.
    pub(super) busy: Cell<u64>,
    pub(super) written: RefCell<Vec<Written>>,
    /// They hold the office, so its owner must end them.
    pub(super) tasks: RefCell<JoinSet<()>>,
}

impl Office {
    pub(super) fn new(nodes: Rc<Nodes>, general: u64, is_baseline: bool) -> Rc<Self> {
        Rc::new(Self {
            nodes,
            buffer: shared_buffer(),
            general,
            is_baseline,
            arrivals: Semaphore::new(BENCH_OPENING_MAX),
            takeovers: Semaphore::new(BENCH_TAKEOVER_PAGES_MAX),
            lines: Semaphore::new(BENCH_OPENING_MAX),
            address: RwLock::default(),
            stats: Stats::new(Latency::Answer),
            bytes: Cell::default(),
            frames: Cell::default(),
            busy: Cell::default(),
            written: RefCell::default(),
            tasks: RefCell::default(),
        })
    }

    /// Does something in the background. The office is busy until it ends.
    pub(super) fn spawn(self: &Rc<Self>, work: impl Future<Output = Result<(), BenchError>> + 'static) {
        add(&self.busy, 1);
        let office = self.clone();
        self.tasks.borrow_mut().spawn_local(async move {
            office.stats.fault_if(work.await);
            office.busy.set(office.busy.get() - 1);
        });
    }
}

/// The parts of a list of conversations, people or messages that a page needs.
#[derive(Deserialize)]
struct Listed {
    pos: Option<String>,
    items: Vec<Item>,
}

#[derive(Deserialize)]
struct Item {
    id: Option<String>,
    sender_id: Option<String>,
    channel: Option<Channel>,
}

#[derive(Deserialize)]
struct Channel {
    id: String,
    last_seq: u64,
    direct_user_ids: Vec<String>,
}

/// The same of an event or an answer.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Frame {
    id: Option<String>,
    pos: Value,
    ok: Value,
    error: Option<Value>,
    message: Option<Item>,
}

/// One page.
pub(super) struct Page {
    office: Rc<Office>,
    pub(super) employee: Employee,
    pub(super) node: Cell<NodeIndex>,
    /// The standby that its node has named.
    standby: Cell<Option<NodeIndex>>,
    /// Its WebSocket's own address: one has too few ports for a large company.
    source: IpAddr,
    pos: Cell<Option<u64>>,
    /// What the last pong has said of its notifications.
    notified_pos: Cell<Option<u64>>,
    /// The people whose accounts it has fetched.
    known: RefCell<HashSet<u64>>,
    /// The people in its sidebar and its open conversation.
    shown: RefCell<BTreeSet<u64>>,
    outgoing: RefCell<Vec<Value>>,
    /// The sends without an answer, by request id: when each was due, and the request.
    sends: RefCell<HashMap<String, (Instant, Value)>>,
    /// How far it has read the general channel.
    read_seq: Cell<u64>,
    is_leaving: Cell<bool>,
    wake: Notify,
}

impl Page {
    pub(super) fn new(office: &Rc<Office>, employee: Employee, node: NodeIndex, source: IpAddr) -> Rc<Self> {
        Rc::new(Self {
            office: office.clone(),
            employee,
            node: Cell::new(node),
            standby: Cell::default(),
            source,
            pos: Cell::default(),
            notified_pos: Cell::default(),
            known: RefCell::default(),
            shown: RefCell::default(),
            outgoing: RefCell::default(),
            sends: RefCell::default(),
            read_seq: Cell::default(),
            is_leaving: Cell::default(),
            wake: Notify::new(),
        })
    }

    /// Loads the page, and keeps it connected from then on.
    pub(super) fn open(self: &Rc<Self>) {
        let page = self.clone();
        self.office.spawn(async move {
            let office = page.office.clone();
            let _place = office.arrivals.acquire().await;
            page.load().await?;
            let socket = page.connect(Reach::Only(page.node.get())).await?.socket;
            office.tasks.borrow_mut().spawn_local(async move {
                page.office.stats.fault_if(page.listen(socket).await);
            });
            Ok(())
        });
    }

    /// Loads the page, connects, and closes it again.
    pub(super) fn visit(self: &Rc<Self>) {
        let page = self.clone();
        self.office.spawn(async move {
            let _place = page.office.arrivals.acquire().await;
            page.load().await?;
            page.connect(Reach::Only(page.node.get())).await?;
            page.outgoing.take();
            page.known.take();
            Ok(())
        });
    }

    /// Makes a request over a new connection, in the background.
    pub(super) fn request(self: &Rc<Self>, method: Method, path: String) {
        let page = self.clone();
        self.office
            .spawn(async move { page.over_http(async |http| page.call(http, method, &path).await.map(drop)).await });
    }

    /// Fetches a poll, and votes for one option.
    pub(super) fn vote(self: &Rc<Self>, poll: String, option: usize) {
        let page = self.clone();
        self.office.spawn(async move {
            page.over_http(async |http| {
                page.call(http, Method::GET, &poll).await?;
                let path = format!("/api/v1{poll}/vote");
                let call = Call { method: Method::PUT, ..Call::get(&path, &page.employee.person.token) };
                let state = http.call_bytes(&call, &[], json!({"options": [option]}).to_string().into()).await?;
                add(&page.office.bytes, state.len() as u64);
                Ok(())
            })
            .await
        });
    }

    /// Queues a request for the WebSocket.
    pub(super) fn ask(&self, mut request: Value) {
        if request["id"].is_null() {
            request["id"] = request["op"].clone();
        }
        self.outgoing.borrow_mut().push(request);
        self.wake.notify_one();
    }

    /// Sends a message that was due at this time.
    pub(super) fn send(&self, channel: u64, due: Instant) {
        let mut request = message();
        let id = request["client_id"].as_str().unwrap_or_default().to_owned();
        (request["id"], request["op"], request["channel_id"]) = (json!(id), json!("send"), json!(channel.to_string()));
        add(&self.office.stats.unanswered, 1);
        self.sends.borrow_mut().insert(id, (due, request.clone()));
        self.ask(request);
    }

    /// Moves its read mark in the general channel by one message.
    pub(super) fn read_on(&self) {
        add(&self.read_seq, 1);
        self.ask(json!({"op": "read", "channel_id": self.office.general.to_string(), "seq": self.read_seq.get()}));
    }

    /// Closes the page, and opens it again a moment later.
    pub(super) fn leave(&self) {
        if !self.is_leaving.replace(true) {
            add(&self.office.busy, 1);
            self.wake.notify_one();
        }
    }

    async fn over_http<T>(&self, work: impl AsyncFnOnce(&mut Http) -> Result<T, BenchError>) -> Result<T, BenchError> {
        let _line = self.office.lines.acquire().await;
        work(&mut Http::connect(&self.office.nodes.endpoint_of(self.node.get())).await?).await
    }

    async fn call(&self, http: &mut Http, method: Method, path: &str) -> Result<bytes::Bytes, BenchError> {
        let path = format!("/api/v1{path}");
        let call = Call { method, ..Call::get(&path, &self.employee.person.token) };
        let body = http.call_bytes(&call, &[], bytes::Bytes::new()).await?;
        add(&self.office.bytes, body.len() as u64);
        Ok(body)
    }

    fn shown(&self) -> Vec<String> {
        self.shown.borrow().iter().map(u64::to_string).collect()
    }

    async fn load(&self) -> Result<(), BenchError> {
        self.over_http(async |http| {
            let mut rows = Vec::<String>::new();
            for line in START.lines().filter(|line| !(self.office.is_baseline && *line == NEWER_THAN_BASELINE)) {
                if line == LAST_MESSAGE {
                    for row in &rows {
                        self.call(http, Method::GET, &line.replace("{row}", row)).await?;
                    }
                    continue;
                }
                let shown: Vec<String> = self.shown().into_iter().take(NAMESAKES_MAX).collect();
                let path = line.replace("{channel}", &self.office.general.to_string());
                let body = self.call(http, Method::GET, &path.replace("{shown}", &shown.join(","))).await?;
                let Ok(listed) = serde_json::from_slice::<Listed>(&body) else { continue };
                self.learn(line, &listed);
                if line == "/channels" {
                    let channels = listed.items.into_iter().filter_map(|item| item.channel);
                    rows = channels.filter(|row| row.last_seq > 0).map(|row| row.id).take(VISIBLE_ROWS).collect();
                }
            }
            let unknown = self
                .shown
                .borrow()
                .iter()
                .filter(|id| self.known.borrow_mut().insert(**id))
                .map(u64::to_string)
                .collect::<Vec<_>>();
            for ids in unknown.chunks(BENCH_PAGE_MAX as usize) {
                self.call(http, Method::GET, &format!("/users?ids={}&limit={}", ids.join(","), ids.len())).await?;
            }
            Ok(())
        })
        .await
    }

    /// Notes the position and the people in a response of the start.
    fn learn(&self, path: &str, listed: &Listed) {
        let number = |id: &String| id.parse::<u64>().ok();
        if path == "/channels" {
            self.pos.set(listed.pos.as_ref().and_then(number));
        } else if path.starts_with("/users") {
            self.known.borrow_mut().extend(listed.items.iter().filter_map(|item| item.id.as_ref().and_then(number)));
        }
        for item in &listed.items {
            let peers = item.channel.iter().flat_map(|channel| &channel.direct_user_ids);
            self.shown.borrow_mut().extend(peers.chain(&item.sender_id).filter_map(number));
        }
    }

    fn hello(&self) -> Hello<'_> {
        Hello { token: &self.employee.person.token, pos: self.pos.get(), source: Some(self.source) }
    }

    async fn connect(&self, reach: Reach) -> Result<Found, BenchError> {
        let found = follow(&self.office.nodes, (&self.hello(), SOCKET_QUERY), &self.office.buffer, &|| reach).await?;
        Ok(self.welcomed(found))
    }

    fn welcomed(&self, found: Found) -> Found {
        self.node.set(found.node);
        self.standby.set(found.answer["standby"].as_str().and_then(|url| self.office.nodes.index_of(url)));
        self.ask(json!({"op": "watch", "user_ids": self.shown()}));
        found
    }

    /// Waits at the standby until that takes over. `None` if there is none, or it does not.
    async fn await_takeover(&self) -> Option<Found> {
        let (node, nodes) = (self.standby.take()?, &self.office.nodes);
        let place = self.office.takeovers.acquire().await;
        // A browser also asks the node that it has lost, which refuses the connection.
        drop(nodes.endpoint_of(self.node.get()).connect(None).await);
        let (endpoint, query) = (nodes.endpoint_of(node), format!("{SOCKET_QUERY}&takeover=true"));
        let mut socket = Socket::open(&endpoint, (Some(self.source), &query), &self.office.buffer).await.ok()?;
        drop(place);
        let answer = socket.greet(&self.hello()).await.ok()?;
        nodes.prefer(node);
        Some(self.welcomed(Found { node, socket, answer }))
    }

    /// Looks for any node that serves.
    async fn search(&self) -> Result<Found, BenchError> {
        let _place = self.office.arrivals.acquire().await;
        let found = self.connect(Reach::Any).await?;
        if self.office.nodes.count() > 1 {
            // A browser asks this first, to learn whether the node serves.
            self.over_http(async |http| self.call(http, Method::GET, "/server").await).await?;
        }
        Ok(found)
    }

    async fn listen(self: &Rc<Self>, mut socket: Socket) -> Result<(), BenchError> {
        let every = Duration::from_secs(PING_SECONDS[usize::from(self.office.nodes.count() > 1)]);
        let mut pings = tokio::time::interval_at((Instant::now() + every).into(), every);
        while !self.is_leaving.get() {
            for request in self.outgoing.take() {
                socket.out.text(request.to_string().as_bytes());
            }
            let turn = tokio::select! {
                turn = socket.turn(|_, payload| self.hear(payload)) => turn,
                _ = pings.tick() => {
                    self.ask(json!({"op": "ping"}));
                    continue;
                }
                () = self.wake.notified() => continue,
            };
            if is_passing(&turn) {
                drop(socket);
                socket = Box::pin(self.come_back()).await?;
            } else if let Turn::Closed(code) = turn? {
                return Err(BenchError::Protocol {
                    op: "keep a page open".to_owned(),
                    detail: format!("closed: {code:?}"),
                });
            }
        }
        drop(socket);
        tokio::time::sleep(AWAY).await;
        self.is_leaving.set(false);
        self.known.take();
        self.open();
        self.office.busy.set(self.office.busy.get() - 1);
        Ok(())
    }

    /// Finds a node that serves, and catches up.
    async fn come_back(self: &Rc<Self>) -> Result<Socket, BenchError> {
        drop(self.office.address.read().await);
        let (lost, notified_pos) = (self.node.get(), self.notified_pos.take().min(self.pos.get()));
        let Found { socket, answer, .. } = match self.await_takeover().await {
            Some(found) => found,
            None => self.search().await?,
        };
        if answer["resumed"] == true {
            let (page, pause) = (self.clone(), Duration::from_millis(answer["pause_ms"].as_u64().unwrap_or(0)));
            self.office.spawn(async move {
                tokio::time::sleep(pause).await;
                page.catch_up(lost, notified_pos).await
            });
        } else {
            add(&self.office.stats.refetches, 1);
            let _place = self.office.arrivals.acquire().await;
            self.load().await?;
        }
        add(&self.office.stats.reconnects, 1);
        Ok(socket)
    }

    /// Fetches what a resume does not replay. `lost` is the node of the previous connection.
    async fn catch_up(&self, lost: NodeIndex, notified_pos: Option<u64>) -> Result<(), BenchError> {
        let paths: &[&str] = if self.office.is_baseline { &BASELINE_RESUME } else { &RESUME };
        if !self.office.is_baseline {
            add(&self.office.busy, 1);
            self.ask(json!({"op": CATCH_UP, "pos": notified_pos.unwrap_or(0).to_string()}));
            if self.node.get() != lost {
                return Ok(());
            }
        }
        self.over_http(async |http| {
            for path in paths {
                self.call(http, Method::GET, path).await?;
            }
            Ok(())
        })
        .await
    }

    fn hear(self: &Rc<Self>, payload: &[u8]) -> Result<(), BenchError> {
        let unexpected = || BenchError::Protocol {
            op: "use a page's WebSocket".to_owned(),
            detail: String::from_utf8_lossy(payload).into_owned(),
        };
        let frame: Frame = serde_json::from_slice(payload)
            .ok()
            .filter(|frame: &Frame| frame.error.is_none())
            .ok_or_else(unexpected)?;
        if let Some(pos) = as_number(&frame.pos) {
            self.pos.set(self.pos.get().max(Some(pos)));
        }
        if frame.id.as_deref() == Some("ping") {
            self.notified_pos.set(as_number(&frame.ok["notified_pos"]));
        } else {
            add(&self.office.frames, 1);
            add(&self.office.bytes, payload.len() as u64);
        }
        if frame.id.as_deref() == Some(CATCH_UP) {
            self.office.busy.set(self.office.busy.get() - 1);
        }
        if let Some((due, request)) = frame.id.and_then(|id| self.sends.borrow_mut().remove(&id)) {
            let (stats, channel) = (&self.office.stats, request["channel_id"].as_str().unwrap_or_default());
            stats.acknowledge(stats.ns(due));
            stats.unanswered.set(stats.unanswered.get() - 1);
            let path = format!("/api/v1/channels/{channel}/messages/{}", frame.ok["seq"]);
            let token = self.employee.person.token.clone();
            self.office.written.borrow_mut().push(Written { token, path, body: request["body"].clone() });
        }
        let sender = frame.message.and_then(|message| message.sender_id?.parse().ok());
        if let Some(unknown) = sender.filter(|sender| self.known.borrow_mut().insert(*sender)) {
            self.request(Method::GET, format!("/users/{unknown}"));
        }
        Ok(())
    }
}
