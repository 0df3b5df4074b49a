//! A Holdfast cluster that the benchmark starts as an operator would: by the program's commands and its admin API.
//!
//! Must never leave a process or a directory behind.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::{Duration, Instant};

use serde::Deserialize;
use serde_json::{Value, json};

use super::BenchOptions;
use super::client::{Call, Endpoint, Http, Trust, text};
use super::error::BenchError;
use super::pair::{Place, environment};
use super::process::{Launch, Process};
use super::progress::Progress;
use super::server::{Scratch, Server, serve_args, set_up};
use crate::limits::{BENCH_PROTECTED_SECONDS_MAX, BENCH_RETRIES_MAX, BENCH_STATUS_MS, BENCH_TRY_MS_MAX};

/// The cluster as one node sees it: a part of `GET /api/v1/admin/cluster`.
#[derive(Clone, Debug, Deserialize)]
struct Status {
    condition: String,
    summary: String,
    member: u64,
    serves: bool,
    leader: Option<u64>,
    term: u64,
    nodes: Vec<NodeStatus>,
}

#[derive(Clone, Debug, Deserialize)]
struct NodeStatus {
    this: bool,
    voter: bool,
    applied_index: u64,
}

impl Status {
    fn applied_index(&self) -> Option<u64> {
        self.nodes.iter().find(|node| node.this).map(|node| node.applied_index)
    }
}

/// Who leads, and in which term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Leadership {
    /// The leader's index among the nodes.
    pub node: usize,
    /// The Raft term.
    pub term: u64,
}

/// The leadership, if every node votes, serves, agrees on the leader and has applied the same records.
fn agreed(statuses: &[Status]) -> Option<Leadership> {
    let node = statuses.iter().position(|status| status.leader == Some(status.member))?;
    let view = |status: &Status| (status.leader, status.term, status.applied_index());
    let in_sync = |status: &Status| {
        let voters = status.nodes.iter().filter(|node| node.voter).count();
        status.condition == "protected"
            && status.serves
            && voters == statuses.len()
            && view(status) == view(&statuses[node])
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
    _scratch: Scratch,
}

/// How one node is started, and how commands are run on it.
struct NodeLaunch {
    serve: Launch,
    data: PathBuf,
    url: String,
}

impl NodeLaunch {
    fn new(options: &BenchOptions, place: Place, data: PathBuf) -> Result<Self, BenchError> {
        let serve = Launch {
            program: options.program()?,
            args: serve_args(&data, &place.client.to_string(), options.no_tls),
            env: environment(place, options.no_tls),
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
        let places = Place::free(count)?;
        let launch = |node: usize| NodeLaunch::new(options, places[node], scratch.path().join(format!("node-{node}")));
        let first = launch(0)?;
        let mut nodes = vec![first.start()?];
        let url = nodes[0].server.ready().await?;
        let admin = set_up(&Endpoint::new(&url, &Trust::AnyCertificate)?, &first.data).await?;
        first.command(&["create"]).await?;
        for node in 1..count {
            let joining = launch(node)?;
            let invitation = first.command(&["invite"]).await?;
            joining.command(&["join", text(&invitation, "/invitation")?, "--yes"]).await?;
            nodes.push(joining.start()?);
            nodes[node].server.ready().await?;
        }
        let mut cluster = Self { nodes, admin: admin.clone(), _scratch: scratch };
        cluster.in_sync(progress).await?;
        Ok((cluster, admin))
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

    /// Waits until the cluster is protected and all nodes have applied the same records. No load may be running.
    ///
    /// # Errors
    /// That did not happen in time, or a node ended.
    pub(crate) async fn in_sync(&mut self, progress: &mut Progress) -> Result<Leadership, BenchError> {
        let deadline = Instant::now() + Duration::from_secs(BENCH_PROTECTED_SECONDS_MAX);
        loop {
            let (mut summaries, mut statuses) = (Vec::new(), Vec::new());
            for node in 0..self.count() {
                let name = format!("node {}", node + 1);
                self.process(node).check_running(&name)?;
                let status = self.status(node).await;
                summaries
                    .push(format!("{name}: {}", status.as_ref().map_or_else(|error| error, |status| &status.summary)));
                statuses.extend(status);
            }
            if let Some(leadership) = agreed(&statuses).filter(|_| statuses.len() == self.count()) {
                return Ok(leadership);
            }
            if Instant::now() > deadline {
                let op = format!("wait {BENCH_PROTECTED_SECONDS_MAX} s until the cluster is in sync");
                return Err(BenchError::Protocol { op, detail: summaries.join("; ") });
            }
            progress.say(|| format!("waiting until the cluster is in sync; {}", summaries.join("; ")));
            tokio::time::sleep(Duration::from_millis(BENCH_STATUS_MS)).await;
        }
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
            nodes: (1..=3)
                .map(|number| NodeStatus { this: number == member, voter: true, applied_index: 90 })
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
