//! One life of a simulated node: the server's parts, clients that talk to it, and an operator.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use holdfast::blobs::BlobHash;
use holdfast::core::chat::Reply;
use holdfast::core::cluster::Leaving;
use holdfast::core::command::{Actor, Command, Envelope, LEVEL, SendMessage};
use holdfast::core::event::Event;
use holdfast::core::ids::{ChannelId, UserId};
use holdfast::core::keys::Key;
use holdfast::core::rows::{ChannelHead, File, PairMember};
use holdfast::core::view::ViewExt as _;
use holdfast::node::{Answer, EventSink, Node, NodeOptions, Published};
use holdfast::replication::pki::{PeerTls, SharedAllowed};
use holdfast::replication::wire::ListedBlob;
use holdfast::replication::{Face, Group, Hooks, Identity, PairOptions, PairService, settle};
use parking_lot::Mutex;
use tokio::task::spawn_local;
use tokio::time::sleep;

use super::history::{History, Seen};
use crate::sim::founding::{self, CLUSTER, Organisation};
use crate::sim::invariants::files::stored_at;
use crate::sim::wires::{self, WiredNet, Wires};
use crate::support::random::Random;

/// A defect made on purpose, which the checker must notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mutant {
    /// A crash loses records that were acknowledged.
    AckBeforeFsync,
    SkippedBarrier,
    /// A forwarded command is logged again.
    TicketTakenTwice,
    ForgottenVote,
}

/// What an operator does at a node.
#[derive(Clone, Debug)]
pub(crate) enum Order {
    Admit(usize),
    Mark(Vec<usize>, Leaving),
    Transfer,
    Trim(u64),
}

/// A node that runs.
#[derive(Clone)]
pub(crate) struct Running {
    pub(crate) node: Node,
    pub(crate) group: Group,
    pub(crate) runtime: tokio::runtime::Handle,
    pub(crate) orders: tokio::sync::mpsc::UnboundedSender<Order>,
}

#[derive(Default)]
pub(crate) struct Slot {
    pub(crate) running: Option<Running>,
    /// It has asked to be started again.
    pub(crate) restarts: bool,
    pub(crate) acknowledged: u64,
}

/// What the nodes share with the rig. Node `i` has the number `i + 1`.
pub(crate) struct World {
    pub(crate) seed: u64,
    pub(crate) mutant: Option<Mutant>,
    pub(crate) dirs: Vec<PathBuf>,
    pub(crate) organisation: Organisation,
    pub(crate) wires: Wires,
    pub(crate) slots: Vec<Mutex<Slot>>,
    pub(crate) history: Mutex<History>,
    pub(crate) is_loaded: Mutex<bool>,
}

pub(crate) fn name(me: usize) -> String {
    format!("raft{me}")
}

pub(crate) fn member(me: usize) -> PairMember {
    PairMember {
        number: me as u32 + 1,
        addresses: vec![format!("{}:7401", name(me))],
        client_url: format!("https://{}", name(me)),
        fingerprint: vec![me as u8; 32].into(),
        name: name(me),
        level: LEVEL,
        ..PairMember::default()
    }
}

pub(crate) fn file_of(send: u64) -> (ListedBlob, String) {
    let content = format!("the file of send {send}");
    (ListedBlob { hash: BlobHash(*blake3::hash(content.as_bytes()).as_bytes()), size: content.len() as u64 }, content)
}

/// Stands for the sockets of a node.
struct Events {
    world: Arc<World>,
    last: Mutex<Option<u64>>,
}

impl EventSink for Events {
    fn start_from(&self, _pos: u64) {}

    fn publish(&self, events: &[Published], _pos: u64, _wakes: &mut Vec<std::task::Waker>) {
        for published in events {
            if let Event::MessageCreated { message } = &published.event {
                let previous = self.last.lock().replace(message.seq);
                self.world.history.lock().event(previous, Seen { pos: published.pos, seq: message.seq });
            }
        }
    }
}

pub(crate) async fn live(world: Arc<World>, me: usize) -> turmoil::Result {
    if !world.dirs[me].join("pair/settings.bin").exists() {
        return std::future::pending().await;
    }
    let (place, listed) = (founding::place(&world.dirs[me], me), member(me));
    settle(&place)?;
    let judge = world.clone();
    let on_fatal = Arc::new(move |reason: &str| {
        judge.history.lock().violations.push(format!("node {} stopped: {reason}", me + 1))
    });
    let service = PairService::open(PairOptions {
        identity: Identity {
            member: me as u16 + 1,
            cluster: CLUSTER,
            client_url: listed.client_url.clone(),
            level: LEVEL,
        },
        place: place.clone(),
        listen: "0.0.0.0:7401".to_owned(),
        addresses: listed.addresses,
        net: Arc::new(WiredNet { me: wires::host(&name(me)), wires: world.wires.clone() }),
        tls: Some(PeerTls::Plain(SharedAllowed::default())),
        face: Face::alone(listed.client_url),
        hooks: Hooks::default(),
        close_sessions: Box::new(|| {}),
        on_fatal: on_fatal.clone(),
    })?;
    let (node, _) = Node::start(NodeOptions {
        data: place.data,
        cluster: place.cluster,
        origin: place.origin,
        alone: service.is_alone(),
        events: service.node_events(),
        sink: Arc::new(Events { world: world.clone(), last: Mutex::default() }),
        execution: place.execution,
        on_fatal,
    })?;
    let (runtime, group) = service.with_node(node.clone())?;
    let (orders, mut ordered) = tokio::sync::mpsc::unbounded_channel();
    let running = Running { node, group: group.clone(), runtime: tokio::runtime::Handle::current(), orders };
    world.slots[me].lock().running = Some(running.clone());
    spawn_local(runtime.run());
    for client in 0..2 {
        spawn_local(Client { world: world.clone(), me, at: running.clone() }.work(client));
    }
    spawn_local(async move {
        while let Some(order) = ordered.recv().await {
            spawn_local(operate(running.clone(), order));
        }
    });
    group.restart_wanted().await;
    world.slots[me].lock().restarts = true;
    std::future::pending().await
}

/// Whether an order has worked shows in the status.
async fn operate(at: Running, order: Order) {
    let cluster = at.group.cluster().unwrap();
    match order {
        Order::Admit(new) if at.group.settings().member(new as u16 + 1).is_none() => {
            let command = Some(Command::UpdatePair(at.group.change(|update| update.members.push(member(new)))));
            _ = at.node.propose(&Envelope { actor: Some(Actor::system()), command }).await;
        }
        Order::Admit(_) => {}
        Order::Mark(nodes, leaving) => {
            _ = cluster.mark(&nodes.iter().map(|node| *node as u16 + 1).collect::<Vec<_>>(), leaving).await
        }
        Order::Transfer => _ = cluster.transfer(None).await,
        Order::Trim(below) => _ = cluster.trim_log(below).await,
    }
}

struct Client {
    world: Arc<World>,
    me: usize,
    at: Running,
}

impl Client {
    async fn work(self, client: u64) {
        let mut random =
            Random::new(self.world.seed, (self.me as u64 * 2 + client) << 32 | crate::sim::clock::elapsed_ms());
        loop {
            sleep(Duration::from_millis(random.skewed(1, 500))).await;
            match random.between(0, 10) {
                _ if !*self.world.is_loaded.lock() => {}
                0 => self.send(true).await,
                1..=5 => self.send(false).await,
                6 | 7 => self.read_strongly().await,
                _ => self.read_in_session().await,
            }
        }
    }

    async fn send(&self, has_file: bool) {
        let (world, send) = (&self.world, self.world.history.lock().begin_send());
        let (blob, content) = file_of(send.id);
        let mut files = Vec::new();
        if has_file && self.at.node.serves() {
            let path = stored_at(&world.dirs[self.me], &blob.hash);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, content).unwrap();
            let voters = || self.at.group.cluster_status().unwrap().nodes.iter().filter(|one| one.voter).count();
            let voters_before = voters();
            if self.at.group.both_have(&[blob]).await.is_err() {
                return;
            }
            // Learners hold files too.
            let holders = world.dirs.iter().filter(|dir| stored_at(dir, &blob.hash).exists()).count();
            let voters = voters_before.min(voters());
            world
                .history
                .lock()
                .require(2 * holders > voters, || format!("a file has {holders} copies with {voters} voters"));
            files.push(File {
                hash: blob.hash.0.to_vec().into(),
                name: "a".to_owned(),
                bytes: blob.size,
                ..File::default()
            });
        }
        let (has_file, client_id) = (!files.is_empty(), u128::from(send.id).to_be_bytes().to_vec().into());
        let message = SendMessage {
            channel: world.organisation.channel,
            client_id,
            body: send.id.to_string(),
            files,
            extras: None,
        };
        let actor = Some(Actor::user_only(UserId(world.organisation.people[0])));
        let envelope = Envelope { actor, command: Some(Command::SendMessage(message)) };
        if let Ok(Answer { outcome, pos }) = self.at.node.propose(&envelope).await {
            let Ok(Reply::Sent(message)) = outcome else { panic!("{outcome:?}") };
            world.slots[self.me].lock().acknowledged += 1;
            let mut history = world.history.lock();
            history.acknowledge(send, Seen { pos, seq: message.seq });
            history.files.extend(has_file.then_some(send.id));
        }
        if world.mutant == Some(Mutant::TicketTakenTwice) {
            _ = self.at.node.propose(&envelope).await;
        }
    }

    fn look(&self) -> Seen {
        let head =
            self.at.node.projection().row::<ChannelHead>(Key::ChannelHead(ChannelId(self.world.organisation.channel)));
        Seen { seq: head.unwrap().map_or(0, |head| head.last_seq), pos: self.at.node.position() }
    }

    async fn read_strongly(&self) {
        let floor = self.world.history.lock().newest;
        if self.world.mutant == Some(Mutant::SkippedBarrier) || self.at.node.barrier().await.is_ok() {
            self.world.history.lock().read("strong", floor, self.look());
        }
    }

    async fn read_in_session(&self) {
        let floor = self.world.history.lock().session;
        if self.at.node.reach(floor.pos).await.is_ok() {
            self.world.history.lock().read("session", floor, self.look());
        }
    }
}
