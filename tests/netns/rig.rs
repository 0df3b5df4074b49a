//! A cluster on a [`Lan`], with messages and files being sent through all nodes, and the checks that end every test.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast::bench::client::{Endpoint, Trust};
use serde_json::Value;
use tokio::task::JoinHandle;

use crate::netns::lan::{Lan, Place, on_a_lan_of};
use crate::support::files::{self, FileSender};
use crate::support::load::Senders;
use crate::support::pair::message;
use crate::support::people::client_id;
use crate::support::raft::{self, Cluster, listed};
use crate::support::{Api, Book, Load, Options, PATIENCE, Person, Server, Site, Ws, until};

const CLIENT_PORT: u16 = 8443;
/// The load of one node. Five unoptimised nodes must keep up with it on two cores.
const SENDERS: Senders = Senders { ws: 1, http: 1, gap: Duration::from_millis(100) };
/// Between two files.
const FILE_GAP: Duration = Duration::from_millis(500);

/// Runs a test on a network with so many machines for nodes.
pub(crate) fn on_machines<F: Future<Output = ()>>(count: usize, test: impl FnOnce(Rc<Lan>) -> F + Send + 'static) {
    on_a_lan_of((0..count).map(place).chain([Place::C]).collect(), test);
}

/// The machine of a node.
pub(crate) fn place(index: usize) -> Place {
    Place::Node(u8::try_from(index).unwrap())
}

/// How a node runs on its machine.
pub(crate) fn options(lan: &Lan, index: usize) -> Options {
    let launcher = ["ip", "netns", "exec", &lan.namespace(place(index))].map(str::to_owned).to_vec();
    let site = Site { host: place(index).address(), port: CLIENT_PORT, launcher };
    Options { site, env: vec![("HOLDFAST_SERVER_BEHIND_PROXY".to_owned(), "true".to_owned())], ..Options::plain() }
}

fn endpoint(index: usize) -> Endpoint {
    Endpoint::new(&format!("http://{}:{CLIENT_PORT}", place(index).address()), &Trust::AnyCertificate).unwrap()
}

/// A file whose message was acknowledged.
pub(crate) struct SentFile {
    pub(crate) message: Value,
    pub(crate) content: Vec<u8>,
}

/// Senders at work.
struct Traffic {
    loads: Vec<Load>,
    files: JoinHandle<Vec<SentFile>>,
    stop: Rc<Cell<bool>>,
}

/// A cluster under load. Node `i` runs on machine `i` and has the number `i + 1`, unless it has joined again.
pub(crate) struct Rig {
    pub(crate) cluster: Cluster,
    /// The nodes that belong to the cluster: not those that were replaced.
    pub(crate) members: Vec<usize>,
    /// The acknowledged files, except those of the running senders.
    pub(crate) files: Vec<SentFile>,
    lan: Rc<Lan>,
    pub(crate) files_channel: String,
    book: Book,
    traffic: Option<Traffic>,
    /// Seeds the files, so that their contents differ.
    seed: Rc<Cell<u64>>,
}

impl Rig {
    /// Forms a cluster of so many nodes and starts the load.
    pub(crate) async fn start(lan: &Rc<Lan>, count: usize) -> Self {
        Self::start_with(lan, (0..count).map(|index| options(lan, index)).collect()).await
    }

    /// The same with options for each node.
    pub(crate) async fn start_with(lan: &Rc<Lan>, nodes: Vec<Options>) -> Self {
        let members = (0..nodes.len()).collect();
        let cluster = Cluster::start_with(nodes).await;
        let files_channel = cluster.owner.channel("public", &[]).await;
        let mut rig = Self {
            cluster,
            members,
            files: Vec::new(),
            lan: lan.clone(),
            files_channel,
            book: Book::default(),
            traffic: None,
            seed: Rc::default(),
        };
        rig.recovered().await;
        rig
    }

    pub(crate) fn node(&mut self, index: usize) -> &mut Server {
        &mut self.cluster.nodes[index]
    }

    /// The owner on a node.
    pub(crate) fn owner(&self, index: usize) -> Person {
        let owner = &self.cluster.owner;
        Person { api: Api::new(endpoint(index)).with_token(owner.token()), ..owner.clone() }
    }

    /// The members other than these.
    pub(crate) fn without(&self, nodes: &[usize]) -> Vec<usize> {
        self.members.iter().copied().filter(|index| !nodes.contains(index)).collect()
    }

    /// A node's status now.
    pub(crate) async fn status(&self, index: usize) -> Value {
        self.cluster.until_status(index, "it answers", |_| true).await
    }

    /// Waits until one of these nodes leads and serves, and gives it.
    pub(crate) async fn leader_among(&self, nodes: &[usize]) -> usize {
        until("one of the nodes leads", async || {
            for &index in nodes {
                let status = self.cluster.status(index).await.unwrap_or_default();
                if status["serves"] == true && status["leader"] == status["member"] {
                    return Some(index);
                }
            }
            None
        })
        .await
    }

    /// Transfers the leadership to this node.
    pub(crate) async fn make_leader(&self, index: usize) {
        let number = (index + 1).to_string();
        until("the node takes the leadership", async || {
            let leader = self.leader_among(&self.members).await;
            if leader != index {
                self.cluster.nodes[leader].command(&["cluster", "transfer", &number]).run().await;
            }
            (leader == index).then_some(())
        })
        .await;
    }

    /// Waits until `observer` reports this trouble of a node.
    pub(crate) async fn reports(&self, observer: usize, index: usize, trouble: &str) {
        let reported = |status: &Value| {
            let mut nodes = listed(status).iter();
            status["condition"] != "protected"
                && nodes.any(|node| node["number"] == index + 1 && node["trouble"] == trouble)
        };
        self.cluster.until_status(observer, trouble, reported).await;
    }

    /// Starts a node on the next free machine, in place of the member `old`. It may not have the data yet.
    pub(crate) async fn replace(&mut self, old: usize) -> usize {
        self.replace_number(old, old + 1).await
    }

    /// The same for a node that has joined again, and so has another number.
    pub(crate) async fn replace_number(&mut self, old: usize, number: usize) -> usize {
        self.members = self.without(&[old]);
        let inviter = &self.cluster.nodes[self.leader_among(&self.members).await];
        let invited = inviter.command(&["cluster", "replace", &number.to_string(), "--json"]).run().await.json();
        let index = self.cluster.nodes.len();
        let mut new = Server::prepare(options(&self.lan, index));
        raft::join_with(&mut new, invited["invitation"].as_str().unwrap()).await;
        self.cluster.nodes.push(new);
        self.members.push(index);
        index
    }

    /// Starting this node fails with this reason.
    pub(crate) async fn does_not_start(&mut self, index: usize, reason: &str) {
        let node = self.node(index);
        node.spawn();
        assert_eq!(node.wait_exit(PATIENCE).await, Some(1));
        assert!(node.stderr().contains(reason));
    }

    /// Joins a node again with its data directory, as the refusals advise.
    pub(crate) async fn join_again(&mut self, index: usize) {
        self.node(index).kill9();
        let inviter = self.leader_among(&self.without(&[index])).await;
        let invitation = raft::invite(self.node(inviter)).await;
        raft::join_with(self.node(index), &invitation).await;
    }

    /// Loses all packets between these two sets of nodes. Clients still reach both.
    pub(crate) fn part(&self, some: &[usize], others: &[usize]) {
        for &one in some {
            others.iter().for_each(|other| self.lan.part(place(one), place(*other)));
        }
    }

    /// Sends a message through the first node, again if an election comes between.
    pub(crate) async fn say(&self, body: &str) {
        self.say_at(0, body).await;
    }

    /// The same through this node.
    pub(crate) async fn say_at(&self, index: usize, body: &str) {
        let (path, message) = (format!("/channels/{}/messages", self.cluster.channel), message(&client_id(), body));
        let send =
            async || Some(self.owner(index).api.post(&path, message.clone()).await).filter(|sent| sent.status != 503);
        let answer = until("the message is acknowledged", send).await;
        assert!([200, 201].contains(&answer.status), "{answer}");
    }

    /// Each of these nodes acknowledges new messages and a file.
    pub(crate) async fn goes_on(&mut self, nodes: &[usize]) {
        for &index in nodes {
            let load = Load::start(&[endpoint(index)], &self.cluster.owner, (&self.cluster.channel, SENDERS));
            load.until_more(2).await;
            self.book.messages.extend(load.stop().await.messages);
            self.files.push(send_file(vec![self.owner(index).api], &self.files_channel, &self.seed).await);
        }
    }

    /// These nodes, on which `sockets` were open, have lost the majority: they acknowledge nothing and send their
    /// clients away, but still answer reads.
    pub(crate) async fn is_minority(&self, nodes: &[usize], sockets: Vec<Ws>) {
        let path = format!("/channels/{}/messages", self.cluster.channel);
        let check = async |(&index, mut socket): (&usize, Ws)| {
            let api = self.owner(index).api;
            // The first comes while the node may not have noticed yet.
            api.post(&path, message(&client_id(), "to a minority")).await.refused(503, "not_active");
            assert_eq!(socket.closed().await, Some(4010));
            assert_eq!(api.try_get("/readyz").await.unwrap().status, 503);
            api.post(&path, message(&client_id(), "to a minority")).await.refused(503, "not_active");
            let history = self.owner(index).history(&self.cluster.channel).await;
            assert!(!history.is_empty() && history.iter().all(|message| message["body"] != "to a minority"));
        };
        join_all(nodes.iter().zip(sockets).map(check)).await;
    }

    /// Opens a WebSocket on each of these nodes.
    pub(crate) async fn sockets(&self, nodes: &[usize]) -> Vec<Ws> {
        let connect = async |index: &usize| {
            until("a WebSocket opens", async || Ws::try_connect(&self.owner(*index).api).await.ok()).await
        };
        join_all(nodes.iter().map(connect)).await
    }

    /// Waits until all members serve and are protected, then spreads the load over them again: senders leave a failed node.
    pub(crate) async fn recovered(&mut self) {
        self.stop_traffic().await;
        self.protected().await;
        self.start_traffic().await;
    }

    /// Starts senders at every member. They turn to the next one when theirs fails.
    pub(crate) async fn start_traffic(&mut self) {
        let rotated = |first: usize| [&self.members[first..], &self.members[..first]].concat();
        let load = |first| {
            let nodes: Vec<Endpoint> = rotated(first).into_iter().map(endpoint).collect();
            Load::start(&nodes, &self.cluster.owner, (&self.cluster.channel, SENDERS))
        };
        let loads: Vec<Load> = (0..self.members.len()).map(load).collect();
        let stop = Rc::new(Cell::new(false));
        let nodes = self.members.iter().map(|index| self.owner(*index).api).collect();
        let files = send_files(nodes, self.files_channel.clone(), self.seed.clone(), stop.clone());
        let files = tokio::task::spawn_local(files);
        for load in &loads {
            load.until_more(2).await;
        }
        self.traffic = Some(Traffic { loads, files, stop });
    }

    async fn protected(&self) {
        self.cluster.protected().await;
        let votes = |status: &Value| listed(status).iter().any(|node| node["this"] == true && node["voter"] == true);
        for &index in &self.members {
            self.cluster
                .until_status(index, "it votes and serves", |status| votes(status) && status["serves"] == true)
                .await;
        }
    }

    /// Lets every sender finish its message, which needs a majority.
    pub(crate) async fn stop_traffic(&mut self) {
        let Some(traffic) = self.traffic.take() else { return };
        traffic.stop.set(true);
        for book in join_all(traffic.loads.into_iter().map(Load::stop)).await {
            self.book.messages.extend(book.messages);
        }
        self.files.extend(traffic.files.await.unwrap());
    }

    /// Every member has each acknowledged message and file once, at its position; chain and state hashes agree.
    pub(crate) async fn finish(mut self) {
        self.stop_traffic().await;
        self.protected().await;
        for index in self.members.clone() {
            // After a write of its own, a node has applied all earlier ones.
            self.goes_on(&[index]).await;
            self.check(&self.owner(index)).await;
        }
        eprintln!("{} messages and {} files were acknowledged", self.book.acknowledged(), self.files.len());
        self.cluster.assert_same().await;
    }

    async fn check(&self, owner: &Person) {
        self.book.check(owner, &self.cluster.channel).await;
        let history = owner.history(&self.files_channel).await;
        let mut acknowledged: Vec<&Value> = self.files.iter().map(|file| &file.message).collect();
        acknowledged.sort_by_key(|message| message["seq"].as_u64());
        let key =
            |message: &Value| [&message["seq"], &message["client_id"], &message["files"][0]["id"]].map(Value::clone);
        assert_eq!(history.iter().map(key).collect::<Vec<_>>(), acknowledged.into_iter().map(key).collect::<Vec<_>>());
        for file in &self.files {
            let answer = files::read(&owner.api, &self.files_channel, &file.message).await;
            assert!(answer.status == 200 && answer.body == file.content, "{} for {}", answer.status, file.message);
        }
    }
}

async fn send_file(nodes: Vec<Api>, channel: &str, seed: &Cell<u64>) -> SentFile {
    seed.set(seed.get() + 1);
    let (message, content) = FileSender::new(nodes, channel, seed.get()).send().await;
    SentFile { message, content }
}

/// Sends files until `stop`, beginning each at the next node.
async fn send_files(mut nodes: Vec<Api>, channel: String, seed: Rc<Cell<u64>>, stop: Rc<Cell<bool>>) -> Vec<SentFile> {
    let mut sent = Vec::new();
    while !stop.get() {
        sent.push(send_file(nodes.clone(), &channel, &seed).await);
        nodes.rotate_left(1);
        tokio::time::sleep(FILE_GAP).await;
    }
    sent
}
