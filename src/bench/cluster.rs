//! A Holdfast cluster that the benchmark starts as an operator would: by the program's commands and its admin API.
//!
//! Must never leave a process or a directory behind.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::{Duration, Instant};

use serde::Deserialize;
use serde_json::{Value, json};

use super::client::{Call, Endpoint, Http, Trust, text};
use super::error::BenchError;
use super::pair::{Place, environment};
use super::process::{Launch, Process};
use super::progress::Progress;
use super::server::{Scratch, Server, serve_args, set_up, unlimited_sends};
use super::{BenchOptions, Scenario};
use crate::limits::{
    BENCH_PROTECTED_SECONDS_MAX, BENCH_REBALANCE_SECONDS_MAX, BENCH_RETRIES_MAX, BENCH_STATUS_MS, BENCH_TRY_MS_MAX,
};

/// The cluster as one node sees it: a part of `GET /api/v1/admin/cluster`.
#[derive(Clone, Debug, Deserialize)]
struct Status {
    condition: String,
    summary: String,
    member: u64,
    serves: bool,
    leader: Option<u64>,
    term: u64,
    file_copies: usize,
    nodes: Vec<NodeStatus>,
}

#[derive(Clone, Debug, Default, Deserialize)]
struct NodeStatus {
    this: bool,
    voter: bool,
    replica: bool,
    trouble: Option<String>,
    applied_index: u64,
    file_bytes: u64,
}

impl Status {
    fn applied_index(&self) -> Option<u64> {
        self.nodes.iter().find(|node| node.this).map(|node| node.applied_index)
    }

    fn is_of_replica(&self) -> bool {
        self.nodes.iter().any(|node| node.this && node.replica)
    }

    /// Whether there are `count` nodes, as many of them vote as can, and each has its share of the files.
    fn is_balanced(&self, count: usize) -> bool {
        let voters = self.nodes.iter().filter(|node| node.voter).count();
        self.condition == "protected"
            && self.nodes.len() == count
            && voters == count - (count + 1) % 2
            && self.nodes.iter().all(|node| node.trouble.is_none())
    }
}

/// How the files are shared.
#[derive(Clone, Debug)]
pub(crate) struct Shares {
    /// The copies of each file.
    pub copies: usize,
    /// The bytes in each node's share, in the order of the nodes.
    pub file_bytes: Vec<u64>,
}

/// What a node joins as.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Role {
    /// It votes as soon as that makes three or five.
    Voter,
    /// A read replica.
    Replica {
        /// The index of the node that it follows.
        upstream: usize,
    },
}

/// Who leads, and in which term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Leadership {
    /// The leader's index among the nodes.
    pub node: usize,
    /// The Raft term.
    pub term: u64,
}

/// The leadership, if every node serves and has applied the same records, and all but the replicas vote and agree on the
/// leader.
fn agreed(statuses: &[Status]) -> Option<Leadership> {
    let node = statuses.iter().position(|status| status.leader == Some(status.member))?;
    let view = |status: &Status| (status.leader, status.term, status.applied_index());
    let in_sync = |status: &Status| {
        let members = status.nodes.iter().filter(|node| node.voter || node.replica).count();
        let agrees = if status.is_of_replica() {
            status.applied_index() == statuses[node].applied_index()
        } else {
            view(status) == view(&statuses[node])
        };
        status.condition == "protected" && status.serves && members == statuses.len() && agrees
    };
    statuses.iter().all(in_sync).then_some(Leadership { node, term: statuses[node].term })
}

#[derive(Debug)]
struct Node {
    server: Server,
    url: String,
}

/// A running cluster. Dropping it kills all nodes, then removes their data.
#[derive(Debug)]
pub(crate) struct Cluster {
    nodes: Vec<Node>,
    admin: Rc<str>,
    /// The node that was set up; it invites the others.
    first: NodeLaunch,
    scratch: Scratch,
}

/// How one node is started, and how commands are run on it.
#[derive(Debug)]
struct NodeLaunch {
    serve: Launch,
    data: PathBuf,
    url: String,
}

impl NodeLaunch {
    fn new(options: &BenchOptions, data: PathBuf) -> Result<Self, BenchError> {
        let place = Place::free(1)?[0];
        let mut env = environment(place, options.no_tls);
        if options.scenario == Scenario::Grow {
            env.extend([unlimited_sends(), ("HOLDFAST_FILES_CACHE_MIB".to_owned(), "0".to_owned())]);
        }
        let serve = Launch {
            program: options.program()?,
            args: serve_args(&data, &place.client.to_string(), options.no_tls),
            env,
            log: data.with_extension("log"),
        };
        Ok(Self { serve, data, url: place.url(options.no_tls) })
    }

    fn start(&self) -> Result<Node, BenchError> {
        Ok(Node { server: Server::launch(self.serve.clone(), self.data.clone())?, url: self.url.clone() })
    }

    /// Runs `holdfast cluster ARGS`.
    async fn command(&self, args: &[&str]) -> Result<Value, BenchError> {
        let mut launch = self.serve.with_args(["cluster"].iter().chain(args).copied());
        launch.args.extend(["--data".into(), self.data.clone().into(), "--json".into()]);
        Ok(serde_json::from_str(&launch.output().await?).unwrap_or_default())
    }
}

fn data_in(scratch: &Scratch, node: usize) -> PathBuf {
    scratch.path().join(format!("node-{node}"))
}

impl Cluster {
    /// Sets up one server, makes it a cluster, joins the others and waits until all `count` are in sync. Also returns the
    /// owner's token.
    ///
    /// # Errors
    /// A node did not start or join, or the cluster was not protected in time.
    pub(crate) async fn start(
        options: &BenchOptions,
        count: usize,
        progress: &mut Progress,
    ) -> Result<(Self, Rc<str>), BenchError> {
        progress.say(|| format!("starting a cluster of {count}"));
        let scratch = Scratch::new()?;
        let first = NodeLaunch::new(options, data_in(&scratch, 0))?;
        let mut nodes = vec![first.start()?];
        let url = nodes[0].server.ready().await?;
        let admin = set_up(&Endpoint::new(&url, &Trust::AnyCertificate)?, &first.data).await?;
        first.command(&["create"]).await?;
        let mut cluster = Self { nodes, admin: admin.clone(), first, scratch };
        for node in 1..count {
            cluster.add(options, Role::Voter).await?;
            cluster.nodes[node].server.ready().await?;
        }
        cluster.in_sync(progress).await?;
        Ok((cluster, admin))
    }

    /// Invites one more node, joins it and starts it. Returns the moment of the start, without waiting for it.
    ///
    /// # Errors
    /// A command failed.
    pub(crate) async fn add(&mut self, options: &BenchOptions, role: Role) -> Result<Instant, BenchError> {
        let joining = NodeLaunch::new(options, self.data_of(self.count()))?;
        let invitation = match role {
            Role::Voter => self.first.command(&["invite"]).await?,
            Role::Replica { upstream } => {
                let status = self.status(upstream).await;
                let status = status
                    .map_err(|detail| BenchError::Protocol { op: "ask a node for its number".to_owned(), detail })?;
                self.first.command(&["invite", "--replica", "--follow", &status.member.to_string()]).await?
            }
        };
        joining.command(&["join", text(&invitation, "/invitation")?, "--yes"]).await?;
        let started = Instant::now();
        self.nodes.push(joining.start()?);
        Ok(started)
    }

    /// The number of nodes.
    pub(crate) fn count(&self) -> usize {
        self.nodes.len()
    }

    /// The URL of a node.
    pub(crate) fn url(&self, node: usize) -> &str {
        &self.nodes[node].url
    }

    /// The data directory of a node.
    pub(crate) fn data(&self, node: usize) -> &Path {
        self.nodes[node].server.data()
    }

    /// The same, also of a node that has yet to be added.
    pub(crate) fn data_of(&self, node: usize) -> PathBuf {
        data_in(&self.scratch, node)
    }

    /// The process ids, in the order of the nodes.
    pub(crate) fn pids(&self) -> Vec<u32> {
        self.nodes.iter().map(|node| node.server.pid()).collect()
    }

    /// The process of a node.
    pub(crate) fn process(&mut self, node: usize) -> &mut Process {
        self.nodes[node].server.process()
    }

    async fn call(&self, node: usize, call: Call<'_>) -> Result<Value, BenchError> {
        Http::connect(&Endpoint::new(self.url(node), &Trust::AnyCertificate)?).await?.call(call).await
    }

    async fn status(&self, node: usize) -> Result<Status, String> {
        let asking = self.call(node, Call::get("/api/v1/admin/cluster", &self.admin));
        let answer = tokio::time::timeout(Duration::from_millis(BENCH_TRY_MS_MAX), asking).await;
        let answer = answer.map_err(|_| "no response".to_owned())?.map_err(|error| error.to_string())?;
        serde_json::from_value(answer).map_err(|error| error.to_string())
    }

    /// Waits until `look` finds what is wanted. Until then it says what it sees instead.
    async fn wait_until<T>(
        &mut self,
        (what, seconds_max): (&str, u64),
        progress: &mut Progress,
        look: impl AsyncFn(&Self) -> Result<T, String>,
    ) -> Result<T, BenchError> {
        let deadline = Instant::now() + Duration::from_secs(seconds_max);
        loop {
            (0..self.count()).try_for_each(|node| self.process(node).check_running(&format!("node {}", node + 1)))?;
            let detail = match look(self).await {
                Ok(found) => return Ok(found),
                Err(detail) => detail,
            };
            if Instant::now() > deadline {
                return Err(BenchError::Protocol { op: format!("wait {seconds_max} s until {what}"), detail });
            }
            progress.say(|| format!("waiting until {what}; {detail}"));
            tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        }
    }

    /// Waits until the cluster is protected and all nodes have applied the same records. No load may be running.
    ///
    /// # Errors
    /// That did not happen in time, or a node ended.
    pub(crate) async fn in_sync(&mut self, progress: &mut Progress) -> Result<Leadership, BenchError> {
        let look = async |cluster: &Self| {
            let (mut summaries, mut statuses) = (Vec::new(), Vec::new());
            for node in 0..cluster.count() {
                let status = cluster.status(node).await;
                let summary = status.as_ref().map_or_else(|error| error, |status| &status.summary);
                summaries.push(format!("node {}: {summary}", node + 1));
                statuses.extend(status);
            }
            agreed(&statuses).filter(|_| statuses.len() == cluster.count()).ok_or_else(|| summaries.join("; "))
        };
        self.wait_until(("the cluster is in sync", BENCH_PROTECTED_SECONDS_MAX), progress, look).await
    }

    /// Waits until every node has its share of the files. Load may be running.
    ///
    /// # Errors
    /// That did not happen in time, or a node ended.
    pub(crate) async fn balanced(&mut self, progress: &mut Progress) -> Result<Shares, BenchError> {
        let look = async |cluster: &Self| {
            let status = cluster.status(0).await?;
            let file_bytes = status.nodes.iter().map(|node| node.file_bytes).collect();
            let shares = Shares { copies: status.file_copies, file_bytes };
            status.is_balanced(cluster.count()).then_some(shares).ok_or(status.summary)
        };
        self.wait_until(("every node has its files", BENCH_REBALANCE_SECONDS_MAX), progress, look).await
    }

    /// Waits until every node's search index is complete.
    ///
    /// # Errors
    /// That did not happen in time, or a node ended.
    pub(crate) async fn indexed(&mut self, progress: &mut Progress) -> Result<(), BenchError> {
        let look = async |cluster: &Self| {
            for node in 0..cluster.count() {
                let found = cluster.call(node, Call::get("/api/v1/search", &cluster.admin)).await;
                let index = &found.map_err(|error| error.to_string())?["index"];
                if index["complete"] != true && index["off"] != true {
                    return Err(format!("node {}: {index}", node + 1));
                }
            }
            Ok(())
        };
        self.wait_until(("the search indexes are complete", BENCH_PROTECTED_SECONDS_MAX), progress, look).await
    }

    /// Asks `leader` to transfer the leadership until it does, and returns the refusals before that.
    ///
    /// # Errors
    /// It did not respond, or kept refusing.
    pub(crate) async fn transfer(&self, leader: usize) -> Result<Vec<BenchError>, BenchError> {
        let call = Call::post("/api/v1/admin/cluster/transfer", Some(&self.admin), json!({}));
        let mut refusals = Vec::new();
        loop {
            match self.call(leader, call.clone()).await {
                Err(error @ BenchError::Refused { .. }) if refusals.len() < BENCH_RETRIES_MAX as usize => {
                    refusals.push(error)
                }
                result => return result.map(|_| refusals),
            }
            tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        }
    }

    /// Ends all nodes at once, with SIGTERM.
    ///
    /// # Errors
    /// One did not end well.
    pub(crate) async fn end(&mut self) -> Result<(), BenchError> {
        futures_util::future::try_join_all(self.nodes.iter_mut().map(|node| node.server.end())).await.map(drop)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn statuses() -> Vec<Status> {
        let status = |member| Status {
            condition: "protected".to_owned(),
            summary: String::new(),
            member,
            serves: true,
            leader: Some(2),
            term: 7,
            file_copies: 2,
            nodes: (1..=3)
                .map(|number| NodeStatus {
                    this: number == member,
                    voter: true,
                    applied_index: 90,
                    ..NodeStatus::default()
                })
                .collect(),
        };
        (1..=3).map(status).collect()
    }

    #[test]
    fn a_cluster_is_in_sync_only_when_every_node_agrees() {
        assert_eq!(agreed(&statuses()), Some(Leadership { node: 1, term: 7 }));
        let changes: [fn(&mut Status); 6] = [
            |status| status.condition = "exposed".to_owned(),
            |status| status.serves = false,
            |status| status.leader = Some(3),
            |status| status.term = 6,
            |status| status.nodes[0].voter = false,
            |status| status.nodes[2].applied_index = 89,
        ];
        for change in changes {
            let mut statuses = statuses();
            change(&mut statuses[2]);
            assert_eq!(agreed(&statuses), None, "{statuses:?}");
        }
    }
}
