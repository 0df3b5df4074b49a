//! One bundle updates a whole cluster, node by node, and all nodes go back if one does not get ready. People write all the time.

use std::path::{Path, PathBuf};
use std::process::Child;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::machine::{FIRST, install, key, script, start_helper};
use super::pair::let_restart;
use super::releases::{Release, small_program};
use crate::support::load::Senders;
use crate::support::pair::admin_get;
use crate::support::raft::Cluster;
use crate::support::{Call, Load, Options, Server, Site, until};

const ROUTE: &str = "/api/v1/admin/update";

/// Three managed installations.
struct Machines {
    cluster: Cluster,
    roots: Vec<PathBuf>,
}

impl Machines {
    async fn begin(&self, version: &str, bundle: &Path) {
        self.cluster.protected().await;
        let api = self.cluster.person(1, &self.cluster.owner).api;
        let upload = Call::new("PUT", &format!("{ROUTE}/bundle"))
            .raw("application/octet-stream", std::fs::read(bundle).unwrap());
        api.send(upload).await.expect(200);
        let wish = json!({"version": version, "without_backup": true});
        assert_eq!(api.post("/admin/update", wish.clone()).await.expect(202)["rollout"]["phase"], "preparing");
        api.post("/admin/update", wish).await.refused(409, "update_running");
    }

    /// Does what the service managers do until the rolling update is in this phase, and gives it. Only one helper works at a time.
    async fn until_phase(&mut self, phase: &str) -> Value {
        let (mut helper, deadline) = (None::<(usize, Child)>, Instant::now() + Duration::from_secs(480));
        loop {
            helper.take_if(|(_, child)| child.try_wait().unwrap().is_some());
            for (index, (root, node)) in self.roots.iter().zip(&mut self.cluster.nodes).enumerate() {
                if helper.is_none() && root.join("var/lib/holdfast/update/wanted.json").exists() {
                    helper = Some((index, start_helper(root)));
                }
                if !node.runs() {
                    assert_eq!(helper.as_ref().map(|(at, _)| *at), Some(index), "a node stopped out of turn");
                    _ = node.wait_exit(Duration::from_secs(1)).await;
                    node.spawn();
                }
            }
            let rollout = admin_get(self.cluster.nodes[0].data(), ROUTE).await.unwrap_or_default()["rollout"].take();
            if rollout["phase"] == phase && helper.is_none() {
                for node in &mut self.cluster.nodes {
                    node.ready().await;
                }
                return rollout;
            }
            assert!(Instant::now() < deadline && rollout["phase"] != "failed", "{rollout}");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    async fn all_run(&self, version: &str, before: Option<&str>) {
        for node in &self.cluster.nodes {
            let is_so = |view: &Value| view["version"] == version && view["before"].as_str() == before;
            until("the node runs the version", async || admin_get(node.data(), ROUTE).await.filter(is_so)).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_bundle_updates_all_nodes_or_none() {
    let place = tempfile::Builder::new().prefix("holdfast-cluster-").tempdir().unwrap();
    let (roots, signing) = (["a", "b", "c"].map(|name| place.path().join(name)).to_vec(), place.path().join("key"));
    let line = key(&signing, "release").await;
    let options = |root: &PathBuf| {
        install(root, &line);
        Options { site: Site::default().runs(&root.join("opt/holdfast/current/bin/holdfast")), ..Options::plain() }
    };
    let cluster = Cluster::start_with(roots.iter().map(options).collect()).await;
    roots.iter().zip(&cluster.nodes).for_each(|(root, node)| let_restart(root, node.data()));
    let endpoints: Vec<_> = cluster.nodes.iter().map(Server::endpoint).collect();
    let senders = Senders { ws: 1, http: 1, gap: Duration::from_millis(100) };
    let load = Load::start(&endpoints, &cluster.owner, (&cluster.channel, senders));
    let mut machines = Machines { cluster, roots };
    let pack = async |version: &str| {
        let release = Release { version, program: &small_program(), keys: &line, system: None };
        release.pack(&place.path().join(version), &[&signing]).await
    };
    let bundle = pack("0.2.0").await;

    // On the leader, whose turn is last, the new version ends at once.
    let leader = machines.cluster.leader().await;
    let (root, restart) = (machines.roots[leader].clone(), machines.roots[leader].join("restart"));
    let stop = std::fs::read_to_string(&restart).unwrap();
    let program = root.join("opt/holdfast/0.2.0/bin/holdfast");
    script(
        &restart,
        &format!("rm -f {0}; printf '#!/bin/sh\\nexit 1\\n' > {0}; chmod 755 {0}\n{stop}", program.display()),
    );
    machines.begin("0.2.0", &bundle).await;
    let rollout = machines.until_phase("rolled_back").await;
    assert_eq!(
        (&rollout["nodes"][2], &rollout["error"]["code"]),
        (&json!(leader + 1), &json!("update_not_ready")),
        "{rollout}"
    );
    machines.all_run(FIRST, None).await;

    let_restart(&root, machines.cluster.nodes[leader].data());
    machines.begin("0.3.0", &pack("0.3.0").await).await;
    machines.until_phase("done").await;
    machines.all_run("0.3.0", Some(FIRST)).await;
    let api = machines.cluster.person(2, &machines.cluster.owner).api;
    assert_eq!(api.post("/admin/update/accept", json!({})).await.expect(200)["rollout"]["phase"], "accepted");
    machines.all_run("0.3.0", None).await;
    assert_eq!(api.get("/admin/pair").await.expect(200)["settings"]["level_held"], Value::Null);

    load.until_more(5).await;
    let Machines { cluster, .. } = machines;
    let book = load.stop().await;
    cluster.owner.say(&cluster.channel, "after all the others").await;
    book.check(&cluster.owner, &cluster.channel).await;
    cluster.assert_same().await;
}
