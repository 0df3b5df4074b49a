//! A cluster of real server processes, formed with the operator's commands.

use std::path::Path;
use std::time::{Duration, Instant};

use rustix::process::Signal;
use serde_json::Value;

use super::pair::{admin_get, admin_status, state_of};
use super::people::{Owner, Person};
use super::server::{Options, Server, free_port};
use super::wait::{PATIENCE, until};

const POLL: Duration = Duration::from_millis(20);
/// How long the logs must stay as they are to count as quiet.
const QUIET: Duration = Duration::from_millis(500);

/// A cluster under test. All its nodes are killed when this is dropped.
pub(crate) struct Cluster {
    /// Node `i` has number `i + 1`, unless it has joined again.
    pub(crate) nodes: Vec<Server>,
    /// The owner, signed in on node 0; see [`Cluster::person`] for another node.
    pub(crate) owner: Owner,
    /// A public channel of the owner's.
    pub(crate) channel: String,
}

impl Cluster {
    /// Starts `count` nodes without TLS for clients, and waits until they are protected.
    pub(crate) async fn start(count: usize) -> Self {
        Self::start_with(vec![Options::plain(); count]).await
    }

    /// Starts one node for each of `options`, and waits until they are protected.
    pub(crate) async fn start_with(mut options: Vec<Options>) -> Self {
        let (first, owner) = Server::start_set_up(with_fixed_port(options.remove(0))).await;
        let channel = owner.channel("public", &[]).await;
        let mut nodes = form(&first, options).await;
        nodes.insert(0, first);
        Self { nodes, owner, channel }
    }

    /// The cluster as this node sees it; `None` when it does not answer.
    pub(crate) async fn status(&self, index: usize) -> Option<Value> {
        cluster_status(self.nodes[index].data()).await
    }

    /// Waits until this node's status fulfils a condition, and returns it.
    pub(crate) async fn until_status(&self, index: usize, what: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        until_statuses(&[&self.nodes[index]], what, |all| all[0].clone().filter(&wanted)).await
    }

    /// Waits until a node leads and serves, and returns its index.
    pub(crate) async fn leader(&self) -> usize {
        until_statuses(&self.servers(), "a node leads", leader_of).await
    }

    /// Waits until a voter serves and follows the leader, and returns its index.
    pub(crate) async fn follower(&self) -> usize {
        until_statuses(&self.servers(), "a voter follows", |all| {
            let leader = &all[leader_of(all)?].as_ref()?["member"];
            let follows = |status: &Value| {
                let votes = listed(status).iter().any(|node| node["this"] == true && node["voter"] == true);
                votes && status["serves"] == true && status["leader"] == *leader && status["member"] != *leader
            };
            all.iter().position(|status| status.as_ref().is_some_and(follows))
        })
        .await
    }

    /// Waits until every member serves and says "protected", and no change of the voters is left to make.
    pub(crate) async fn protected(&self) {
        until_statuses(&self.servers(), "the cluster is protected", |all| is_settled(all, 3).then_some(())).await;
    }

    /// The same person on this node.
    pub(crate) fn person(&self, index: usize, person: &Person) -> Person {
        Person { api: self.nodes[index].api().with_token(person.token()), ..person.clone() }
    }

    /// Kills all nodes at once and compares the members that were running: their logs and states are equal. No node has panicked.
    pub(crate) async fn assert_same(mut self) {
        let running: Vec<usize> = (0..self.nodes.len()).filter(|index| self.nodes[*index].runs()).collect();
        let servers: Vec<&Server> = running.iter().map(|index| &self.nodes[*index]).collect();
        let members = until_statuses(&servers, "all running nodes answer, and one leads", |all| {
            let known = listed(all[leader_of(all)?].as_ref()?);
            let mut members = Vec::new();
            for (index, status) in running.iter().zip(all) {
                let number = &status.as_ref()?["member"];
                members.extend(known.iter().any(|node| node["number"] == *number).then_some(*index));
            }
            Some(members)
        })
        .await;
        self.quiet_logs(&members).await;
        // All in one moment, so that none notices the loss of another and logs it.
        running.iter().for_each(|index| self.nodes[*index].signal(Signal::KILL));
        for node in &mut self.nodes {
            node.kill9();
            node.assert_no_panic();
            node.assert_no_mismatch();
        }
        let mut ends = Vec::new();
        for node in members.iter().map(|index| &self.nodes[*index]) {
            let log = node.command(&["log", "verify", "--json"]).run().await.json();
            assert_eq!(log["clean"], true, "{log}");
            ends.push((log["last_index"].clone(), log["chain_hash"].clone(), state_of(node.data())));
        }
        assert!(ends.iter().all(|end| *end == ends[0]), "nodes {members:?} differ: {ends:?}");
    }

    /// Waits until these nodes have applied equally long logs, and nothing more is written.
    async fn quiet_logs(&self, members: &[usize]) {
        let mut seen = (Value::Null, Instant::now());
        until("the logs are equally long and quiet", async || {
            let mut ends = Vec::new();
            for index in members {
                let status = admin_status(self.nodes[*index].data()).await?;
                ends.extend([status["durable_index"].clone(), status["applied_index"].clone()]);
            }
            if ends.iter().any(|end| *end != seen.0) {
                seen = (ends.swap_remove(0), Instant::now());
                return None;
            }
            (seen.1.elapsed() >= QUIET).then_some(())
        })
        .await;
    }

    fn servers(&self) -> Vec<&Server> {
        self.nodes.iter().collect()
    }
}

/// The same options with a client port that stays across restarts: the other nodes and the clients remember it.
pub(crate) fn with_fixed_port(mut options: Options) -> Options {
    if options.site.port == 0 {
        options.site.port = free_port();
    }
    options
}

/// Turns a running server, set up or not, into a cluster, and returns the other nodes once it is protected (with fewer than three
/// nodes: once all serve). `first` restarts, so start it [`with_fixed_port`].
pub(crate) async fn form(first: &Server, others: Vec<Options>) -> Vec<Server> {
    first.command(&["cluster", "create"]).run().await.expect(0);
    let mut joined = Vec::new();
    for options in others {
        joined.push(join(first, options).await);
    }
    let servers: Vec<&Server> = std::iter::once(first).chain(&joined).collect();
    until_statuses(&servers, "the new cluster has settled", |all| is_settled(all, all.len()).then_some(())).await;
    joined
}

/// Invites a new node on `inviter`, joins it and starts it. It may not be in sync yet.
pub(crate) async fn join(inviter: &Server, options: Options) -> Server {
    let mut node = Server::prepare(with_fixed_port(options));
    join_with(&mut node, &invite(inviter).await).await;
    node
}

/// `holdfast cluster invite`, once the node serves.
pub(crate) async fn invite(inviter: &Server) -> String {
    until_statuses(&[inviter], "the inviter serves", |all| (all[0].as_ref()?["serves"] == true).then_some(())).await;
    let made = inviter.command(&["cluster", "invite", "--json"]).run().await.json();
    made["invitation"].as_str().unwrap().to_owned()
}

/// Adds a read replica that follows the nodes with these numbers. It may not be in sync yet.
pub(crate) async fn join_replica(inviter: &Server, options: Options, upstreams: &[&str]) -> Server {
    let follow = upstreams.iter().flat_map(|upstream| ["--follow", upstream]);
    let arguments: Vec<&str> = ["cluster", "invite", "--json", "--replica"].into_iter().chain(follow).collect();
    let made = inviter.command(&arguments).run().await.json();
    let mut node = Server::prepare(with_fixed_port(options));
    join_with(&mut node, made["invitation"].as_str().unwrap()).await;
    node
}

/// `holdfast cluster join` on a server that does not run; then starts it.
pub(crate) async fn join_with(node: &mut Server, invitation: &str) {
    node.command(&["cluster", "join", "--yes", invitation]).run().await.expect(0);
    node.start_again().await;
}

/// The cluster as the node on `data` sees it; `None` when it does not answer or is in no cluster.
pub(crate) async fn cluster_status(data: &Path) -> Option<Value> {
    admin_get(data, "/api/v1/admin/cluster").await.filter(|status| status["condition"].is_string())
}

/// Waits until `probe` makes something of the statuses of these servers. Panics with the last ones at the deadline.
async fn until_statuses<T>(servers: &[&Server], what: &str, probe: impl Fn(&[Option<Value>]) -> Option<T>) -> T {
    let deadline = Instant::now() + PATIENCE;
    loop {
        let mut statuses = Vec::new();
        for server in servers {
            statuses.push(cluster_status(server.data()).await);
        }
        if let Some(found) = probe(&statuses) {
            return found;
        }
        assert!(Instant::now() < deadline, "waited {PATIENCE:?} in vain: {what}; {:#}", serde_json::json!(statuses));
        tokio::time::sleep(POLL).await;
    }
}

/// The nodes that a status lists.
pub(crate) fn listed(status: &Value) -> &[Value] {
    status["nodes"].as_array().unwrap()
}

/// The index of the serving leader with the highest term.
fn leader_of(statuses: &[Option<Value>]) -> Option<usize> {
    let answers = statuses.iter().enumerate().filter_map(|(index, status)| Some((index, status.as_ref()?)));
    let leaders = answers.filter(|(_, status)| status["serves"] == true && status["leader"] == status["member"]);
    leaders.max_by_key(|(_, status)| status["term"].as_u64()).map(|(index, _)| index)
}

/// Whether the leader lists at least `nodes_min` nodes, as many of them vote as can, and all serve and agree.
fn is_settled(statuses: &[Option<Value>], nodes_min: usize) -> bool {
    let Some(leader) = leader_of(statuses).and_then(|index| statuses[index].as_ref()) else { return false };
    let nodes = listed(leader);
    let voters = nodes.iter().filter(|node| node["voter"] == true).count();
    let agrees = |status: &Value| {
        let is_protected = status["condition"] == "protected" || voters < 3;
        is_protected && status["serves"] == true && status["changing"] == false && status["leader"] == leader["member"]
    };
    let is_ready = |node: &Value| {
        let answers = statuses.iter().flatten().any(|status| status["member"] == node["number"] && agrees(status));
        answers && node["leaving"] == false && node["trouble"].is_null()
    };
    let is_joining = statuses.iter().flatten().any(|status| status["condition"] == "joining");
    let full = nodes.iter().filter(|node| node["replica"] == false).count();
    nodes.len() >= nodes_min && voters + 1 >= full && !is_joining && nodes.iter().all(is_ready)
}
