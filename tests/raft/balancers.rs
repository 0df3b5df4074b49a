//! The manual's HAProxy and nginx configurations, run by Debian's packages in front of three nodes.

use std::path::Path;
use std::process::{Child, Command};

use holdfast::bench::client::{Endpoint, Trust};

use super::conversion::SENDERS;
use crate::support::files::{read, send_file};
use crate::support::load::Senders;
use crate::support::raft::Cluster;
use crate::support::server::free_port;
use crate::support::{Api, Book, Load, Options, Person, until};

/// A load balancer's process. It is killed when this is dropped.
struct Balancer(Child);

impl Drop for Balancer {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The manual's block that begins with this line, with the test's addresses and certificates in place of the examples.
fn configuration(first_line: &str, cluster: &Cluster, (port, dir): (u16, &Path)) -> String {
    let block = |manual: &str| {
        let text = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("docs").join(manual)).unwrap();
        let blocks = text.split("```").filter_map(|block| Some(block.split_once('\n')?.1.to_owned()));
        blocks.into_iter().find(|block| block.starts_with(first_line)).unwrap()
    };
    let mut text = block("CLUSTER.md");
    assert_eq!(text, block("CLUSTER.zh-CN.md"));
    let tls = cluster.nodes[0].data().join("tls");
    std::fs::copy(tls.join("node.pem"), dir.join("chat.pem")).unwrap();
    std::fs::copy(tls.join("ca.pem"), dir.join("holdfast-ca.pem")).unwrap();
    for (node, number) in cluster.nodes.iter().zip(11..) {
        text = text.replace(&format!("10.0.0.{number}:8443"), &node.address());
    }
    assert!(!text.contains("10.0.0."), "{text}");
    let (dir, address) = (format!("{}/", dir.display()), format!("127.0.0.1:{port} ssl"));
    let text =
        text.replace("chat.example.lan", "localhost").replace("/etc/haproxy/", &dir).replace("/etc/nginx/", &dir);
    text.replace(":443 ssl", &address).replace(" 443 ssl", &format!(" {address}"))
}

/// Messages and files pass while each node in turn is drained, and while each is dead.
async fn survives_every_node(start: impl FnOnce(&Cluster, (u16, &Path)) -> Balancer) {
    let (port, dir) = (free_port(), tempfile::tempdir().unwrap());
    let url = format!("https://127.0.0.1:{port}");
    let env = [("BEHIND_PROXY", "true"), ("PUBLIC_URL", &url)];
    let env = env.map(|(name, value)| (format!("HOLDFAST_SERVER_{name}"), value.to_owned())).into();
    let mut cluster = Cluster::start_with(vec![Options { env, ..Options::default() }; 3]).await;
    let _balancer = start(&cluster, (port, dir.path()));
    let endpoint = Endpoint::new(&url, &Trust::CaFile(dir.path().join("holdfast-ca.pem"))).unwrap();
    let owner = Person { api: Api::new(endpoint.clone()).with_token(cluster.owner.token()), ..cluster.owner.clone() };
    let is_ready = async || (owner.api.try_get("/readyz").await.ok()?.status == 200).then_some(());
    until("the balancer answers", is_ready).await;
    let files = owner.channel("public", &[]).await;
    let file = send_file(&owner, &files, "film", &vec![7; 3 << 20]).await;
    let mut loads = Vec::new();
    // Each kind of client on its own, so that neither hides that the other is stuck.
    let mut goes_on = async |channel: &str| {
        for (ws, http) in [(1, 0), (0, 1)] {
            let senders = Senders { ws, http, ..SENDERS };
            let load = Load::start(std::slice::from_ref(&endpoint), &owner, (channel, senders));
            load.until_more(3).await;
            loads.push(load.stop().await);
        }
    };
    for index in 0..3 {
        let (number, other) = ((index + 1).to_string(), (index + 1) % 3);
        cluster.nodes[other].command(&["cluster", "drain", &number]).run().await.expect(0);
        cluster.until_status(index, "it is drained", |status| status["serves"] == false).await;
        goes_on(&cluster.channel).await;
        cluster.nodes[index].kill9();
        goes_on(&cluster.channel).await;
        cluster.nodes[index].start_again().await;
        cluster.nodes[other].command(&["cluster", "undrain", &number]).run().await.expect(0);
        cluster.protected().await;
    }
    until("the balancer answers", is_ready).await;
    assert_eq!(read(&owner.api, &files, &file).await.body.len(), 3 << 20);
    cluster.owner.say(&cluster.channel, "after all the others").await;
    let book = loads.into_iter().reduce(Book::and).unwrap();
    book.check(&cluster.owner, &cluster.channel).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn haproxy_passes_clients_to_the_nodes_that_serve() {
    survives_every_node(|cluster, (port, dir)| {
        let path = dir.join("haproxy.cfg");
        std::fs::write(&path, configuration("defaults", cluster, (port, dir))).unwrap();
        Balancer(Command::new("/usr/sbin/haproxy").arg("-db").arg("-f").arg(path).spawn().unwrap())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nginx_passes_clients_to_the_nodes_that_serve() {
    survives_every_node(|cluster, (port, dir)| {
        let (path, site) = (dir.join("nginx.conf"), configuration("upstream", cluster, (port, dir)));
        let main = "daemon off; master_process off; pid nginx.pid; error_log stderr; events {}";
        std::fs::write(&path, format!("{main} http {{ access_log off; {site} }}")).unwrap();
        Balancer(
            Command::new("/usr/sbin/nginx").args(["-e", "stderr", "-p"]).arg(dir).arg("-c").arg(path).spawn().unwrap(),
        )
    })
    .await;
}
