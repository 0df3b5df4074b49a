//! With `HOLDFAST_TEST_FOLLOWER`, every server that a test starts is a follower in a new cluster of three.
//!
//! Forming a cluster takes seconds, so the nodes start from copies of a template: the data directories of a cluster that
//! is not set up. The peer addresses are part of those, so a template is locked while its copies run, and there are as
//! many templates as concurrent clusters. The test gets node 1, which has the setup link.

use std::fs::File;
use std::path::{Path, PathBuf};

use super::raft::{cluster_status, form, listed, with_fixed_port};
use super::server::{Options, Server, Site};
use super::wait::until;

const NODES: usize = 3;
/// Below the range of `free_port`. Each node has a loopback address of its own.
const PEER_PORT: u16 = 11_444;

/// Whether the tests run against a follower.
pub(super) fn is_requested() -> bool {
    std::env::var_os("HOLDFAST_TEST_FOLLOWER").is_some()
}

/// The nodes that the test does not see. They are killed when this is dropped.
pub(super) struct OtherNodes {
    pub(super) nodes: Vec<Server>,
    /// Last, so that it is unlocked only when the nodes are gone.
    _template: Template,
}

impl OtherNodes {
    /// Starts those that do not run.
    pub(super) fn spawn(&mut self) {
        for node in &mut self.nodes {
            if !node.runs() {
                node.spawn();
            }
        }
    }
}

impl Server {
    /// Whether this is a follower in a cluster, and not a single server.
    pub(crate) fn is_follower(&self) -> bool {
        self.others.is_some()
    }

    /// This server, and the other nodes of its cluster.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(self.others.iter().flat_map(|others| &others.nodes))
    }

    /// The node that makes the backups.
    pub(crate) async fn backup_node(&self) -> &Self {
        if !self.is_follower() {
            return self;
        }
        let number = until("a node makes the backups", async || {
            let status = cluster_status(self.data()).await?;
            listed(&status).iter().find(|node| node["makes_backups"] == true)?["number"].as_u64()
        });
        self.nodes().nth(number.await as usize - 1).unwrap()
    }

    /// Waits until a follower knows that the other nodes' disks are full too. Until then it leaves the clients to them.
    pub(crate) async fn serves_on_full_disks(&self) {
        let is_full = |node: &serde_json::Value| node["trouble"] == "disk_full";
        until("the node serves although all disks are full", async || {
            if !self.is_follower() {
                return Some(());
            }
            let status = cluster_status(self.data()).await?;
            (status["serves"] == true && listed(&status).iter().all(is_full)).then_some(())
        })
        .await;
    }

    /// Stops the other nodes of its cluster. They start again with this one.
    pub(crate) async fn stop_other_nodes(&mut self) {
        for node in self.others.iter_mut().flat_map(|others| &mut others.nodes) {
            node.stop().await;
        }
    }
}

/// How many nodes a server of a test has.
pub(super) fn nodes_per_server() -> u32 {
    if is_requested() { NODES as u32 } else { 1 }
}

/// Node 1 of a cluster that does not run yet. The other nodes have the same configuration, and start with it.
pub(super) async fn prepare(options: Options) -> Server {
    let template = Template::take().await;
    let mut elsewhere = Options { site: Site::default(), ..options.clone() };
    // Nobody searches there, and indexing is much of an unoptimised node's work.
    elsewhere.env.push(("HOLDFAST_SEARCH_INDEX".to_owned(), "false".to_owned()));
    // On the same disk as node 1, so that a test that fills it fills them all.
    let data = |index| options.data.as_ref().map(|data| data.with_extension(format!("node-{}", index + 1)));
    let nodes =
        (1..NODES).map(|index| template.copy(index, Options { data: data(index), ..elsewhere.clone() })).collect();
    let mut server = template.copy(0, options);
    server.others = Some(OtherNodes { nodes, _template: template });
    server
}

/// Waits until this node serves as a follower. If it has won the election, it transfers the leadership.
pub(super) async fn follow(server: &Server) {
    until("the node serves as a follower", async || {
        let status = cluster_status(server.data()).await?;
        if status["leader"] == status["member"] {
            // Refused until another node is in sync.
            server.command(&["cluster", "transfer"]).run().await;
            return None;
        }
        (status["serves"] == true && status["condition"] == "protected").then_some(())
    })
    .await;
}

struct Template {
    dir: PathBuf,
    /// The first three bytes of the nodes' addresses.
    network: String,
    _lock: File,
}

impl Template {
    /// Locks the first one that is free, and builds it unless this run of the tests already has.
    async fn take() -> Self {
        let pool = Path::new(env!("CARGO_TARGET_TMPDIR")).join("follower");
        std::fs::create_dir_all(&pool).unwrap();
        let lock = |number: u8| {
            let file = File::create(pool.join(format!("{number}.lock"))).unwrap();
            file.try_lock().is_ok().then_some((number, file))
        };
        let (number, lock) = (1..=u8::MAX).find_map(lock).expect("a free template");
        let run = std::env::var("NEXTEST_RUN_ID").unwrap_or_else(|_| std::process::id().to_string());
        // Runs in other checkouts are unlikely to use the same addresses.
        let network = format!("127.{}.{number}", blake3::hash(run.as_bytes()).as_bytes()[0]);
        let template = Self { dir: pool.join(number.to_string()), network, _lock: lock };
        let stamp = template.dir.join("run");
        if !std::fs::read_to_string(&stamp).is_ok_and(|built_by| built_by == run) {
            template.build().await;
            std::fs::write(stamp, run).unwrap();
        }
        template
    }

    async fn build(&self) {
        if self.dir.exists() {
            std::fs::remove_dir_all(&self.dir).unwrap();
        }
        std::fs::create_dir(&self.dir).unwrap();
        let mut first = self.prepare(0, with_fixed_port(Options::default()));
        first.restart().await;
        let others = (1..NODES).map(|index| self.with_address(index, Options::default())).collect();
        let mut nodes = form(&first, others).await;
        nodes.insert(0, first);
        for (index, node) in nodes.iter_mut().enumerate() {
            node.stop().await;
            copy_directory(node.data(), &self.dir.join(index.to_string()));
        }
    }

    fn with_address(&self, index: usize, mut options: Options) -> Options {
        options.env.push(("HOLDFAST_PAIR_LISTEN".to_owned(), format!("{}.{}:{PEER_PORT}", self.network, index + 1)));
        options
    }

    fn prepare(&self, index: usize, options: Options) -> Server {
        Server::prepare(self.with_address(index, options))
    }

    fn copy(&self, index: usize, options: Options) -> Server {
        let server = self.prepare(index, options);
        copy_directory(&self.dir.join(index.to_string()), server.data());
        server
    }
}

/// Copies a data directory with its modes. The unused part of a log segment takes no room in the copy.
pub(crate) fn copy_directory(from: &Path, to: &Path) {
    let mut copy = std::process::Command::new("cp");
    let done = copy.args(["--archive", "--sparse=always", "--no-target-directory"]).args([from, to]).output().unwrap();
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
}
